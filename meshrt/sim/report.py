"""The report of a failed run, and its trace as text. All functions are pure."""

from __future__ import annotations

import shlex
import textwrap
from collections import Counter
from collections.abc import Callable, Iterator, Sequence

from meshrt.sim.explanation import explain
from meshrt.sim.results import Event, Fault, Position, Result
from meshrt.system.redaction import hide_passwords
from meshrt.system.terminal import escape_controls, escape_lines
from meshrt.values.printer import format_value


def describe(
    result: Result,
    *,
    seed: int,
    passed: int,
    replay: str,
    files: Sequence[str],
    source_line: Callable[[Position], str] = lambda _position: "",
    width: int = 100,
    ascii_only: bool = False,
) -> str:
    """Return the report of a failed run. It starts with `FILE:LINE: ` if the position is known.

    Args:
        result: The result of the run, after shrinking.
        seed: The seed of the run.
        passed: The number of seeds that passed before this one.
        replay: The command that repeats the run. See `replay_command`.
        files: The paths of the files that hold the trace and the diagram.
        source_line: A function that returns the code at a position, or "" if it is unknown.
        width: The available terminal cells. Code, commands and paths are never wrapped.
        ascii_only: Whether the terminal lacks box-drawing characters.
    """
    failure = result.failure
    assert failure is not None
    place = "{}:{}: ".format(*failure.position) if failure.position else ""
    summary = f"Seed {seed} failed at {failure.time:.3f} s of virtual time"
    if passed:
        summary += f", after {passed} passing {'seed' if passed == 1 else 'seeds'}"
    needed = len(result.injected_faults)
    summary += "."
    if needed:
        summary += (
            f" The failure occurs with {needed} of the seed's {result.planned} random faults."
            " For a regression test, replace `Sim.chaos` with:"
        )
    elif result.planned:
        summary += " The failure occurs without any of the random faults."
    paragraphs = [
        textwrap.wrap(summary, max(width, 40) - 2),
        [f"  {line}" for line in faults_as_mesh(result.faults)] if needed else [],
        *explain(result.trace, failure, source_line, width - 2, ascii_only),
        [f"Replay: {replay}"]
        + [f"{'Diagram' if path.endswith('.mmd') else 'Trace'}: {path}" for path in files],
    ]
    body = "\n\n".join("\n".join(map(escape_controls, lines)) for lines in paragraphs if lines)
    heading = escape_controls(place) + escape_lines(hide_passwords(failure.message.rstrip()))
    return f"{heading}\n\n{textwrap.indent(body, '  ')}"


def faults_as_mesh(faults: Sequence[Fault]) -> list[str]:
    """Return the statements that inject the same faults at the same times as `Sim.chaos` did.

    The statements take as long as the call that they replace, and they also repair all faults. If
    there were several calls, a comment precedes the statements for each.
    """
    calls: list[list[Fault]] = []
    for fault in faults:
        if fault.function == "chaos":
            calls.append([])
        calls[-1].append(fault)
    lines = []
    for number, (call, *injected) in enumerate(calls, 1):
        if len(calls) > 1:
            lines.append(f"# In place of call {number} of Sim.chaos:")
        elapsed = 0
        for fault in injected:
            # Rounding the offsets instead of the intervals keeps the errors from adding up.
            if (delay := round((fault.time - call.time) * 1000) - elapsed) > 0:
                lines.append(f"Timer.sleep({delay})")
                elapsed += delay
            lines.append(_statement(fault.function, *fault.arguments))
        if (rest := int(str(call.arguments[0])) - elapsed) > 0:
            lines.append(f"Timer.sleep({rest})")
        lines += _missing_repairs(injected)
    return lines


def replay_command(file: str, test_name: str, *options: str) -> str:
    """Return the POSIX shell command that runs one test with `options`. `file` may be empty."""
    # `-k` matches substrings, so a name with control characters is selected by its longest part.
    parts = "".join(char if char.isprintable() else "\n" for char in test_name).split("\n")
    name = max(parts, key=len)
    selection = [f"-k={name}"] if name.startswith("-") else ["-k", name]
    path = [f"./{file}" if file.startswith("-") else file] if file else []
    return shlex.join(["meshc", "test", *path, *selection, *options])


def trace_text(trace: Sequence[Event]) -> str:
    """Return one line for each event, with its virtual time in seconds, machine and kind."""
    width = max((len(event.machine) for event in trace), default=0)
    lines = []
    for time, machine, kind, text, source, target, *_ in trace:
        route = f"{source} -> {target}: " if target else ""
        line = f"{time:11.6f}  {machine:{width}}  {kind:7}  {route}{hide_passwords(text)}"
        lines.append(escape_controls(line) + "\n")
    return "".join(lines)


def _missing_repairs(faults: Sequence[Fault]) -> Iterator[str]:
    """Yield the repairs of the faults that were still in effect when the run failed."""
    network = [fault.function for fault in faults if fault.function in ("partition", "cut", "heal")]
    if network and network[-1] != "heal":
        yield _statement("heal")
    steps = Counter(fault.number for fault in faults)
    for _, number, function, arguments in faults:
        match function, arguments:
            case "crash" | "stop" | "pause", [machine] if steps[number] == 1:
                yield _statement("resume" if function == "pause" else "restart", machine)
            case "skew", [machine, int(ms)] if steps[number] == 1:
                yield _statement("skew", machine, -ms)


def _statement(function: str, *arguments: object) -> str:
    call = f"Sim.{function}({', '.join(map(_literal, arguments))})"
    # `Sim.stop` waits for the shutdown, but `Sim.chaos` does not.
    return f"Job.async(fn -> {call} end)" if function == "stop" else call


def _literal(value: object) -> str:
    if isinstance(value, tuple | list):
        return f"[{', '.join(map(_literal, value))}]"
    return format_value(value)
