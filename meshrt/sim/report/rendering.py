"""The report of a failed run, and its trace as text. All functions are pure."""

import shlex
import textwrap
from collections.abc import Callable, Sequence
from typing import Final

from meshrt.sim.coverage import Coverage
from meshrt.sim.report import diagram
from meshrt.sim.report.explanation import explain
from meshrt.sim.report.regression import as_mesh
from meshrt.sim.report.selection import last_rows
from meshrt.sim.results import Event, Options, Position, Result, settings_text
from meshrt.system.redaction import hide_passwords
from meshrt.system.terminal import escape_controls, escape_lines, safe_line

_LAST_EVENTS: Final = 6


def describe(
    result: Result,
    *,
    seed: int,
    passed: int,
    replay: str,
    files: Sequence[str],
    source_line: Callable[[Position], str] = lambda _position: "",
    regression: Options | None = None,
    has_sought_regression: bool = False,
    needs_more_seeds: bool = False,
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
        regression, has_sought_regression, needs_more_seeds: As in `Verdict`.
        width: The available terminal cells. Code, commands and paths are never wrapped.
        ascii_only: Whether the terminal lacks box-drawing characters.
    """
    failure = result.failure
    assert failure is not None
    place = "{}:{}: ".format(*failure.position) if failure.position else ""
    summary = f"Seed {seed} failed at {failure.time:.3f} s of virtual time"
    if passed:
        summary += f", after {passed} passing {'seed' if passed == 1 else 'seeds'}"
    summary += f".{_fault_summary(result)}"
    script = regression.script if regression else None
    if regression:
        summary += _regression_advice(regression, needs_more_seeds)
    elif has_sought_regression:
        summary += (
            " No fixed sequence of these faults repeated the failure, so keep `Sim.chaos` as the"
            " regression test."
        )
    paragraphs = [
        textwrap.wrap(summary, max(width, 40) - 2),
        [f"  {line}" for line in as_mesh(script)] if script else [],
        *explain(result.trace, failure, source_line, width - 2, ascii_only),
        textwrap.wrap(blocked_text(result.coverage), max(width, 40) - 2, break_long_words=False),
        [f"Replay: {replay}"]
        + [f"{'Diagram' if path.endswith('.mmd') else 'Trace'}: {path}" for path in files],
    ]
    body = "\n\n".join("\n".join(map(escape_controls, lines)) for lines in paragraphs if lines)
    heading = escape_controls(place) + escape_lines(hide_passwords(failure.message.rstrip()))
    return f"{heading}\n\n{textwrap.indent(body, '  ')}"


def blocked_text(coverage: Coverage | None) -> str:
    """Return a sentence with the first blocked run of a workflow and its reason, or ""."""
    for (seed, run), reason in coverage.blocked_runs.items() if coverage else ():
        return f"The run {run} is blocked at the end of seed {seed}: {safe_line(reason)}"
    return ""


def last_events(trace: Sequence[Event], width: int, ascii_only: bool) -> list[str]:
    """Return the lines of a diagram of the last events of a truncated run."""
    return diagram.draw(last_rows(trace, _LAST_EVENTS), width, ascii_only)


def _fault_summary(result: Result) -> str:
    """Return the sentence about the faults that the failure needs, with a leading space."""
    summary = ""
    if result.faults:
        count = len(result.faults)
        summary = f" The failure occurs with {count} of the seed's {result.planned} random faults"
    elif result.planned:
        summary = " The failure occurs without any of the random faults"
    if result.timeouts:
        start = f"{summary}, and with" if summary else " The seed has"
        summary = f"{start} short timeouts ({settings_text(result.timeouts)})"
    return summary and f"{summary}."


def _regression_advice(run: Options, needs_more_seeds: bool) -> str:
    """Return the sentences that introduce the statements of a regression test."""
    action = "replace `Sim.chaos` with:"
    if run.timeouts:
        action = f"give each `Sim.start` these variables, and {action}"
    if needs_more_seeds:
        action = f"give `Sim.run` at least {run.seed + 1} seeds, and {action}"
    return f" For a regression test, which has been seen to fail with seed {run.seed}, {action}"


def seed_argument(options: Options) -> str:
    """Return the argument of `--sim-seed` that selects a run."""
    if options.faults is None:
        return str(options.seed)
    anchors = {number: f"={digest}.{count}" for number, digest, count in options.anchors}
    faults = ",".join(f"{number}{anchors.get(number, '')}" for number in sorted(options.faults))
    return f"{options.seed}:{faults or 'none'}"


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
