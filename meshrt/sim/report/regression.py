"""Regression tests: the statements that replace `Sim.chaos`. All functions are pure.

The runner suggests statements only after it has seen them fail in place of `Sim.chaos`.

A script has one list of statements for each call of `Sim.chaos` in the source, even if that call
runs several times. If a script fails only with a seed beyond the test's own, the report asks for
more seeds.
"""

from collections.abc import Sequence
from typing import Final

from meshrt.sim.results import (
    MACHINE,
    Fault,
    Options,
    Result,
    Script,
    Statement,
    with_machine,
)
from meshrt.values.printer import format_value

# A regression test should fail within this many seeds. The best script gets some more.
_SEEDS: Final = 10
_MAX_SEEDS: Final = 30

# The milliseconds that make a fault outlast the default lease and heartbeat timeout. The second
# also leaves time for what follows them, such as the grace period of a partial partition.
_EXTENSIONS: Final = (20_000, 90_000)

# The milliseconds that a script leaves for a stop at an event, which it does not wait for.
_DRAIN: Final = 10_000

_HEALED: Final = ("partition", "cut", "outage")


def trials(result: Result, test_seeds: int) -> list[Options]:
    """Return the runs that may repeat the failure of `result` with a script, the best first.

    A fault at an event works in most seeds, unlike one at a time. If the failure needs short
    timeouts, longer faults let the test keep the defaults. The `test_seeds` seeds that the test
    runs by itself come before all others.
    """
    variants = [(extension, ()) for extension in (_EXTENSIONS if result.timeouts else (0,))]
    candidates = {
        Options(0, script=_script(result, extension, is_anchored), timeouts=timeouts): None
        for extension, timeouts in (*variants, (0, result.timeouts))
        for is_anchored in (True, False)
    }
    runs = [options._replace(seed=seed) for options in candidates for seed in range(_SEEDS)]
    exact = next(options for options in candidates if options.timeouts == result.timeouts)
    runs += [exact._replace(seed=seed) for seed in range(_SEEDS, _MAX_SEEDS)]
    return sorted(runs, key=lambda run: run.seed >= test_seeds)


def is_premature(trial: Result, failed: Result) -> bool:
    """Return whether a trial may have failed only because its longer faults were not over yet.

    Such a regression test would also fail with a correct program.
    """
    assert failed.failure is not None
    kind, is_extended = failed.failure.kind, trial.timeouts != failed.timeouts
    expects_repair = kind == "eventually" or (kind != "always" and not failed.is_in_chaos)
    return is_extended and trial.is_in_chaos and expects_repair


def _script(result: Result, extension: int, is_anchored: bool) -> Script:
    """Return the statements for each call of `Sim.chaos`, with faults that last `extension` longer.

    With `is_anchored`, a fault that struck at a random time moves to its victim's last event.
    """
    script = []
    for call, ms in enumerate(result.chaos_calls):
        faults = [fault for fault in result.faults if fault.call == call]
        anchored = [fault for fault in faults if fault.is_aimed or (is_anchored and fault.event)]
        timed = [fault for fault in faults if fault not in anchored]
        statements = [_at_event(fault, ms, extension) for fault in anchored]
        drain = _DRAIN if any(fault.kind == "stop" for fault in anchored) else 0
        statements += _timeline(timed, ms + drain + (extension if faults else 0), extension)
        script.append(tuple(statements))
    return tuple(script)


def _repair(fault: Fault) -> Statement | None:
    if fault.kind in ("crash", "stop", "pause"):
        return Statement("resume" if fault.kind == "pause" else "restart", (MACHINE,))
    if fault.kind == "skew":
        return Statement("skew", (MACHINE, -fault.arguments[1]))
    return Statement("heal", ()) if fault.kind in _HEALED else None


def _sleep(ms: int) -> list[Statement]:
    return [Statement("sleep", (ms,))] if ms > 0 else []


def _at_event(fault: Fault, ms: int, extension: int) -> Statement:
    body = [Statement(fault.kind, fault.arguments)]
    if repair := _repair(fault):
        body += [*_sleep(fault.duration + extension), repair]
    return Statement("at", (fault.event, fault.occurrence, ms - fault.duration), tuple(body))


def _timeline(faults: Sequence[Fault], ms: int, extension: int) -> list[Statement]:
    """Return the statements that inject and repair `faults` at their times, and take `ms`."""
    steps = [(fault.offset, fault, False) for fault in faults]
    steps += [(fault.offset + fault.duration + extension, fault, True) for fault in faults]
    statements: list[Statement] = []
    cuts: dict[Fault, Statement] = {}
    elapsed = 0
    for time, fault, is_repair in sorted(steps, key=lambda step: step[0]):
        statement = _repair(fault) if is_repair else Statement(fault.kind, fault.arguments)
        if statement is None:
            continue
        statement = statement._replace(arguments=with_machine(statement.arguments, fault.machine))
        statements += [*_sleep(time - elapsed), statement]
        elapsed = time
        if fault.kind in _HEALED and is_repair:
            # `Sim.heal` repairs everything, so the other faults have to be injected again.
            del cuts[fault]
            statements += cuts.values()
        elif fault.kind in _HEALED:
            cuts[fault] = statement
    return statements + _sleep(ms - elapsed)


def as_mesh(script: Script) -> list[str]:
    """Return the lines of a script. With several calls of `Sim.chaos`, a comment precedes each."""
    lines = []
    for number, statements in enumerate(script, 1):
        if len(script) > 1:
            lines.append(f"# In place of call {number} of Sim.chaos:")
        lines += _lines(statements) or ["()"]
    return lines


def _lines(statements: Sequence[Statement]) -> list[str]:
    lines = []
    for function, arguments, body in statements:
        name = "Timer.sleep" if function == "sleep" else f"Sim.{function}"
        call = f"{name}({', '.join(map(_literal, arguments))}"
        if body:
            parameter = "machine" if MACHINE in repr(body) else "_"
            lines += [f"{call}, fn {parameter} ->", *(f"  {line}" for line in _lines(body)), "end)"]
        else:
            lines.append(f"{call})")
    return lines


def _literal(value: object) -> str:
    if isinstance(value, tuple):
        return f"[{', '.join(map(_literal, value))}]"
    return "machine" if value == MACHINE else format_value(value)
