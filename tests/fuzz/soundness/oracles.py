"""The oracles of the soundness fuzzer, which decide whether a program reveals a bug.

Each of these is a *finding*:

* The compiler crashes, exceeds its CPU time, or rejects a program that is known to be valid.
* An assertion of the checked build fails, a run reports an internal error, or Python crashes.
* The optimized build and the checked build differ in their output, panics or exit status.
* The output differs from that of a model, or from that of the same program in one module.
* A law that the program checks itself is violated. For example, each call must run the impl of its
  receiver's type, and a request must get its own reply.

A result is *inconclusive* if the checked build reaches its CPU time limit, overflows the stack or
runs out of memory. So is a failed assertion or an internal error if the source contains an
unchecked escape.
"""

import gc
import re
import signal
import tempfile
import traceback
from collections.abc import Iterator, Mapping
from contextlib import chdir, contextmanager
from pathlib import Path
from typing import NamedTuple

from meshc.build.pipeline import Analysis, CompilationFailed, analyse_program, program_of
from meshc.build.program import Program
from meshc.diagnostics import render
from meshc.discovery import ProjectError, discover
from meshc.optimize.pipeline import ALL_PASSES
from tests.checked_build.assertions import PREFIX
from tests.checked_build.launcher import CHECKED_BUILD
from tests.fuzz.soundness.cases import Case
from tests.fuzz.soundness.execution import Run, execute
from tests.fuzz.soundness.layout import split
from tests.fuzz.soundness.values import VIOLATED
from tests.support.cpu_time import scaled

COMPILER_TIMEOUT = "compiler timeout"
"""The signature of an input that takes too long to compile."""

# The CPU time limits. Compiling a typical input takes 30 ms, and running it takes 5 ms.
_COMPILE_SECONDS = 1.5
_CHECKED_SECONDS = 0.1
_OTHER_SECONDS = 2.0

# The documented ways in which a value escapes the type checker.
_UNCHECKED_ESCAPE = re.compile(r"\bPid\b(?!<)|\bPtr\b|\bAny\b|\bProcess\.(whereis|self)\b")


_INTERNAL_ERROR = re.compile(r"(?:internal error|a value of the wrong type): (.*)|^Traceback", re.M)
_EXHAUSTED = ("stack overflow", "out of memory")


class Verdict(NamedTuple):
    """The result for one input.

    Attributes:
        outcome: "ran", "rejected", "inconclusive" (it reached a limit) or "finding".
        signature: For a finding, a description that is the same for similar findings.
        details: For a finding, the messages and outputs.
    """

    outcome: str
    signature: str = ""
    details: str = ""


class _Decided(BaseException):
    """Ends the examination. It is no `Exception`, so that the compiler cannot handle it."""

    def __init__(self, outcome: str, signature: str = "", details: str = "") -> None:
        self.verdict = Verdict(outcome, signature, details)


def files_of(case: Case) -> dict[str, str]:
    """Return the files of an input by relative path."""
    if case.layout is None:
        return {"main.mpl": case.source}
    return split(case.source, case.layout).files


def examine(case: Case) -> Verdict:
    """Compile and run an input, and apply all oracles."""
    try:
        _examine(case)
    except _Decided as decided:
        return decided.verdict
    return Verdict("ran")


def _examine(case: Case) -> None:
    project = None if case.layout is None else split(case.source, case.layout)
    is_valid = case.is_valid and (project is None or project.is_valid)
    analysis = _analyse(files_of(case), is_valid=is_valid)
    programs = [_generate(analysis, CHECKED_BUILD), _generate(analysis, frozenset())]
    if project is not None:
        single = _analyse({"main.mpl": case.source}, is_valid=case.is_valid)
        programs.append(_generate(single, ALL_PASSES))
    checked, *others = execute(programs, [_CHECKED_SECONDS, _OTHER_SECONDS, _OTHER_SECONDS])
    _check_errors(checked, case, "")
    if not others or any(message in checked.errors for message in _EXHAUSTED):
        raise _Decided("inconclusive")
    if case.has_laws and (law := re.search(f"{VIOLATED}.*", checked.output)):
        raise _Decided("finding", f"{law[0]} ({case.origin})", checked.output)
    if case.expected is not None:
        _compare("the model", case.expected, checked.output)
    if any(_behaviour(run) != _behaviour(checked) for run in others):
        # A run sees some state of the earlier runs in its OS process, such as the monitor counter.
        others = [execute([program], [_OTHER_SECONDS])[0] for program in programs[1:]]
    _check_errors(others[0], case, " when optimized")
    _compare("the optimized build", _behaviour(others[0]), _behaviour(checked))
    if project is not None:
        expected = project.rename(others[1].output, checked.output)
        _compare("the same program in one module", expected, checked.output)


def _analyse(files: Mapping[str, str], *, is_valid: bool) -> Analysis:
    with tempfile.TemporaryDirectory() as directory, chdir(directory):
        for name, text in files.items():
            Path(name).parent.mkdir(parents=True, exist_ok=True)
            Path(name).write_text(text)
        with _compiling(is_valid=is_valid):
            return analyse_program(discover("."))


def _generate(analysis: Analysis, disabled: frozenset[str]) -> Program:
    with _compiling(is_valid=False):
        return program_of(analysis, disabled)


@contextmanager
def _compiling(*, is_valid: bool) -> Iterator[None]:
    """Turn the compiler's diagnostics, crashes and timeouts into verdicts."""

    def expire(*_: object) -> None:
        raise _Decided("finding", COMPILER_TIMEOUT, "".join(traceback.format_stack(limit=8)))

    previous = signal.signal(signal.SIGVTALRM, expire)
    # A collection would charge the garbage of earlier inputs to this one.
    was_collecting = gc.isenabled()
    gc.disable()
    signal.setitimer(signal.ITIMER_VIRTUAL, scaled(_COMPILE_SECONDS))
    try:
        try:
            yield
        except CompilationFailed as failure:
            error = next(d for d in failure.diagnostics if d.severity == "error")
            text = render(error)
            if is_valid:
                signature = f"valid program rejected: {error.code} {_generalize(error.message)}"
                raise _Decided("finding", signature, text) from None
            raise _Decided("rejected") from None
    except ProjectError as error:
        outcome = "finding" if is_valid else "rejected"
        raise _Decided(outcome, "valid program rejected", str(error)) from None
    except Exception as error:
        frame = traceback.extract_tb(error.__traceback__)[-1]
        place = f"{Path(frame.filename).name}, {frame.name}"
        signature = f"compiler crash: {type(error).__name__} in {place}"
        raise _Decided("finding", signature, traceback.format_exc(limit=-4)) from None
    finally:
        signal.setitimer(signal.ITIMER_VIRTUAL, 0)
        signal.signal(signal.SIGVTALRM, previous)
        if was_collecting:
            gc.enable()


def _check_errors(run: Run, case: Case, when: str) -> None:
    """Report a failed assertion or an internal error, unless an unchecked escape explains it."""
    if assertion := re.search(f"{PREFIX}.*?: expected (.*?), found (.*)", run.errors):
        signature = f"assertion: {_classify(assertion[1], assertion[2], case.origin)}"
    elif error := _INTERNAL_ERROR.search(run.errors):
        signature = f"internal error{when}: {_generalize(error[1] or 'traceback')}"
    elif run.status in (-signal.SIGSEGV, -signal.SIGABRT):
        signature = f"interpreter crash{when}"
    else:
        return
    if _UNCHECKED_ESCAPE.search(case.source):
        raise _Decided("inconclusive")
    raise _Decided("finding", signature, run.errors)


def _classify(expected: str, value: str, origin: str) -> str:
    """Describe a failed assertion without the names and numbers of its program."""
    if value.startswith(("(:down, ", "(:exit, ")) and value.count(",") > 1:
        return "a system message has a user's type"
    if not expected.startswith("the type "):
        return "wrong " + re.sub(r"^(the|a) | [^a-z].*", "", expected)
    for pattern, name in (("Json", "Json"), ("Never", "Never"), (r"T\d", "type variable")):
        if re.search(rf"\b{pattern}", expected):
            return f"wrong {name}"
    return f"wrong type ({origin})"


def _generalize(message: str) -> str:
    """Remove the names and numbers of a program from a message."""
    message = re.split(r" \(|\(\)|: (?=\S+ ->)", message)[0]
    return re.sub(r"`[^`]*`|'[^']*'|\b[\w.]*\d[\w.]*|(?<= )[A-Z]\w*(<.*>)?", "_", message)[:100]


def _behaviour(run: Run) -> str:
    panics = re.findall(r"Mesh panic at .*", run.errors)
    # The number in the name of a closure depends on which closures become lambdas.
    output = re.sub(r"(?<=#Function<closure)_\d+", "", run.output)
    return "\n".join([output, *panics, f"exit status {run.status}"])


def _compare(reference: str, expected: str, actual: str) -> None:
    if actual != expected:
        details = f"{reference}:\n{expected[-1000:]}\nthe checked build:\n{actual[-1000:]}"
        raise _Decided("finding", f"output differs from {reference}", details)
