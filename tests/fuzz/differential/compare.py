"""Differential check: a program must behave the same with and without the optimizer.

The output must be equal, as must the line and the message of any panic.
`./scripts/check fuzz optimizer --inputs 50000` runs many random programs, and prints the seed and
the source of each one that fails. `./scripts/check fuzz projects` runs those of `projects`, and
`./scripts/check fuzz programs` generates programs whose expected output is known.
"""

import contextlib
import gc
import io
import random
import signal
import traceback
from collections.abc import Collection, Iterable, Iterator
from types import CodeType
from typing import Any, NamedTuple

from meshc.diagnostics import render
from meshc.effects import analyse
from meshc.modules.scope import ModuleScope
from meshc.optimize.pipeline import ALL_PASSES, generate
from meshc.source import Source
from meshc.syntax import parse
from meshc.types import infer
from meshc.types.typed import TypedModule
from meshrt.system.crash.report import message_of, position_of
from meshrt.values.panic import Panic
from tests.fuzz.differential.generator import generate_program

_PATH = "random.mpl"
_SUBSET_SHARE = 0.15
_CPU_SECONDS = 10
# Emitted code lets Python raise the last two, and the crash report presents them as panics.
_PANICS = (Panic, ZeroDivisionError, KeyError)


class Rejected(Exception):
    """The generator produced a program that does not compile."""


class Mismatch(Exception):
    """The optimizer changed the behavior of a program, or an internal error occurred."""


class Outcome(NamedTuple):
    """The standard output of a run, and the line and message of its panic, if any."""

    output: str
    panic: str = ""


def check_random_program(rng: random.Random) -> None:
    """Generate a program and check it. Some programs also run with a random subset of passes."""
    text = generate_program(rng)
    configurations: list[list[str]] = [[]]
    if rng.random() < _SUBSET_SHARE:
        configurations.append(rng.sample(sorted(ALL_PASSES), rng.randint(1, len(ALL_PASSES) // 2)))
    check_program(text, configurations)


def check_program(text: str, configurations: Iterable[Collection[str]] = ((),)) -> None:
    """Compare the unoptimized program with one version for each set of disabled passes.

    Raises:
        Rejected: The program has a syntax or type error.
        Mismatch: The outcomes differ, or the compiler or a run fails with an internal error.
    """
    with _without_gc():
        typed = type_check(text)
        expected = None
        for disabled in (ALL_PASSES, *configurations):
            label = "all" if disabled is ALL_PASSES else ", ".join(sorted(disabled)) or "none"
            try:
                actual = run(compile_typed(typed, disabled))
            except Exception as error:
                trace = traceback.format_exc(limit=-3)
                raise Mismatch(f"internal error (disabled: {label})\n{text}{trace}") from error
            expected = expected or actual
            if actual != expected:
                raise Mismatch(
                    f"wrong result (disabled: {label})\n{text}"
                    f"expected: {expected}\nactual:   {actual}"
                )


def type_check(text: str) -> TypedModule:
    """Parse and check a program. Raises `Rejected`."""
    source = Source(_PATH, text)
    module, errors = parse(source)
    if not errors:
        typed, findings = infer(ModuleScope("Main", source, module, entry=True), {})
        errors = [each for each in findings if each.severity == "error"]
        if not errors:
            return typed
    raise Rejected(f"{render(errors[0])}\n{text}")


def compile_typed(typed: TypedModule, disabled: Collection[str]) -> CodeType:
    """Compile a program without the passes in `disabled`.

    With only some of the passes, closures are also lifted into factories, as for a node.
    """
    effects = analyse([typed])
    effects.sends_functions = 0 < len(disabled) < len(ALL_PASSES)
    return compile(generate(typed, effects, disabled), _PATH, "exec", dont_inherit=True)


def run(code: CodeType) -> Outcome:
    """Run a compiled program in this process. Exceptions other than panics propagate."""
    module: dict[str, Any] = {"__name__": "mesh.main"}
    output = io.StringIO()
    try:
        with contextlib.redirect_stdout(output), _cpu_limit():
            exec(code, module)
            module["__mesh_main__"]()
    except _PANICS as panic:
        message = message_of(panic)
        if message.startswith("internal error"):
            raise
        return Outcome(output.getvalue(), f"line {position_of(panic)[1]}: {message}")
    return Outcome(output.getvalue())


@contextlib.contextmanager
def _cpu_limit() -> Iterator[None]:
    """Raise `TimeoutError` in a miscompiled loop that does not terminate."""

    def expire(*_: object) -> None:
        raise TimeoutError(f"the program used more than {_CPU_SECONDS} s of CPU time")

    previous = signal.signal(signal.SIGVTALRM, expire)
    signal.setitimer(signal.ITIMER_VIRTUAL, _CPU_SECONDS)
    try:
        yield
    finally:
        signal.setitimer(signal.ITIMER_VIRTUAL, 0)
        signal.signal(signal.SIGVTALRM, previous)


@contextlib.contextmanager
def _without_gc() -> Iterator[None]:
    was_enabled = gc.isenabled()
    gc.disable()
    try:
        yield
    finally:
        if was_enabled:
            gc.enable()
