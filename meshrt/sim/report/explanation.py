"""The part of a report that explains the failure: a diagram, notes and code. It is pure.

Every sentence states a fact of the trace. None of them guesses at the cause.
"""

import textwrap
from collections.abc import Callable, Iterator, Sequence
from typing import Final

from meshrt.sim.report import diagram
from meshrt.sim.report.selection import Row, is_problem, repeated_notes
from meshrt.sim.results import Event, Failure, Position
from meshrt.system.terminal import safe_line

_MAX_KEYS: Final = 3
_MAX_NOTES: Final = 5
_MAX_NOTE_TEXT: Final = 60
_MAX_CODE_LINES: Final = 7
_MAX_CYCLE_TEXT: Final = 2000


def explain(
    trace: Sequence[Event],
    failure: Failure,
    source_line: Callable[[Position], str],
    width: int,
    ascii_only: bool,
) -> list[list[str]]:
    """Return paragraphs as lists of lines, which may be empty. See `rendering.describe`."""
    rows = diagram.rows_of(trace, failure)
    # The diagram would shorten a long cycle.
    cycles = [event for event in trace if event.kind == "cycle"][-1:]
    sentences = [
        f"At {cycle.time:.3f}, there is {safe_line(cycle.text, _MAX_CYCLE_TEXT)}."
        for cycle in cycles
    ]
    sentences += [fact for key in failure.keys[:_MAX_KEYS] for fact in _facts_about(key, trace)]
    facts = [
        line
        for sentence in sentences
        for line in textwrap.wrap(sentence, max(width, 40), subsequent_indent="  ")
    ]
    return [diagram.draw(rows, width, ascii_only), facts, _code(rows, failure, source_line)]


def _facts_about(key: str, trace: Sequence[Event]) -> Iterator[str]:
    """Describe the notes with a key that the failed check has read."""
    notes = [event for event in trace if event.kind == "note" and event.source == key]
    prefix = f"{key} = "
    heading = f'The check read the notes "{safe_line(key, _MAX_NOTE_TEXT)}".'

    def listed(events: Sequence[Event]) -> str:
        return ", ".join(
            f'"{safe_line(note.text.removeprefix(prefix), _MAX_NOTE_TEXT)}"'
            f" on {note.machine} at {note.time:.3f}"
            for note in events[-_MAX_NOTES:]
        )

    if not notes:
        yield f"{heading} There are none."
    elif len(notes) <= _MAX_NOTES:
        yield f"{heading} They are {listed(notes)}."
    else:
        latest = sorted({note.machine: note for note in notes}.values(), key=lambda note: note.time)
        yield f"{heading} There are {len(notes)}, and each machine's last is {listed(latest)}."
    if repeated := repeated_notes(notes):
        yield f"A note is repeated: {listed([notes[index] for index in repeated])}."


def _code(
    rows: Sequence[Row], failure: Failure, source_line: Callable[[Position], str]
) -> list[str]:
    """Return the source lines of the failed check, of the problems, and of the check's notes."""
    events = [row.event for row in rows]
    positions = [failure.position]
    positions += [e.position for e in events if is_problem(e) or e.kind == "timeout"]
    positions += [e.position for e in events if e.kind == "note" and e.source in failure.keys]
    lines = {
        line.partition(": ")[0]: line
        for position in dict.fromkeys(positions)
        if position is not None
        for line in _excerpt(position, source_line, is_check=position == failure.position)
    }
    return [*lines.values()][:_MAX_CODE_LINES]


def _excerpt(
    position: Position, source_line: Callable[[Position], str], *, is_check: bool
) -> Iterator[str]:
    """Yield a line of code with the rest of the check, or with the statement that was next."""
    file, first = position
    indent = 0
    for number in range(first, first + (3 if is_check else 2)):
        line = source_line((file, number)).rstrip()
        depth = len(line) - len(line.lstrip())
        if not line or depth < indent:
            return
        if number == first:
            indent = depth + 1 if is_check else depth
            margin = depth
        yield f"{file}:{number}: {safe_line(line[margin:], 160)}"
