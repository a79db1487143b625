"""Sequence diagrams of a trace, for a terminal and in Mermaid syntax.

A diagram has a column for each machine. If the program runs on one machine, it has a column for
each process instead. The text of an event comes from the program, so it is untrusted.
"""

from __future__ import annotations

import re
from itertools import groupby
from typing import Final, NamedTuple

from meshrt.sim.results import TEST, Event
from meshrt.system.terminal import cell_width, safe_line

_RECENT: Final = 30
"""The number of rows at the end of the trace that a diagram shows."""
_EARLIER: Final = 20
"""The maximum number of faults and notes that it shows from before those rows."""
_CONTEXT: Final = 24
"""The number of further rows that it shows around those faults, in equal shares."""
_UNFOLDED: Final = 10
"""The number of final events that are never folded, because their order may be the bug."""
_REPEATING: Final = ("message", "note", "output")
_REDUNDANT_LOG: Final = re.compile(
    r"mesh node: (lost |partition:|discovery:|\S+ (joined|left)|.* closed during the handshake$)"
    r"|Mesh panic at |  process: <|  in \S+ at \S+:\d+$"
)
"""The log lines that a diagram leaves out, because it shows peers and panics as events."""
_NARROWEST, _WIDEST = 12, 36
"""The limits of a column's width, in cells."""
_MAX_TEXT: Final = 160
"""The number of characters of an event's text that a diagram shows at most."""
_ASCII: Final = str.maketrans("│─►◄●┆", "|-><*:")


class _Row(NamedTuple):
    """A message (with a target), a local event (with a source only) or a fault (with neither).

    A row without a time summarizes events that are not shown. `events` is their number.
    """

    time: float | None
    text: str
    source: str = ""
    target: str = ""
    events: int = 1


def draw(trace: list[Event], width: int, ascii_only: bool = False) -> list[str]:
    """Return the lines of a diagram, each at most `width` terminal cells wide (but at least 40).

    If the columns do not fit, the diagram becomes a list that names the participants in each row.
    With `ascii_only`, it uses no box-drawing characters and escapes all other non-ASCII text.
    """
    names, rows = _select(trace)
    if not rows:
        return []

    def cells(text: str) -> list[str]:
        return _cells(text, ascii_only)

    def art(text: str) -> list[str]:
        return list(text.translate(_ASCII) if ascii_only else text)

    margin = max(len(f"{trace[-1].time:.3f}"), len("time"))
    room = max(width, 40) - margin - 2
    step = min(room // max(len(names), 1), _WIDEST)
    is_list = step < _NARROWEST
    left = {name: number * step for number, name in enumerate(names)}
    lifelines = [" "] * room if is_list else art("│".ljust(step) * len(names))
    lines = []

    def write(label: str, start: int, drawn: list[str]) -> None:
        line = "".join([*lifelines[:start], *drawn, *lifelines[start + len(drawn) :]])
        lines.append(f"{label:>{margin}}  {line}".rstrip())

    if not is_list:
        titles = ([*_clip(cells(name), step - 1), *" " * step][:step] for name in names)
        write("time", 0, [cell for title in titles for cell in title])
    for row in rows:
        time, text = "" if row.time is None else f"{row.time:.3f}", cells(row.text)
        if row.time is None:
            write("", 0, [*art("┆ "), *text, *" " * room][:room])
        elif not row.source:
            rule = room if is_list else max(step * (len(names) - 1) + 1, min(room, len(text) + 8))
            write(time, 0, _centre_label(text, rule, *art("─")))
        elif is_list:
            route = f"{row.source} -> {row.target}" if row.target else row.source
            write(time, 0, _clip(cells(f"{route}: {row.text}"), room))
        elif row.target:
            start, end = sorted((left[row.source], left[row.target]))
            shaft = _centre_label(text, end - start - 2, *art("─"))
            forward = start == left[row.source]
            write(time, start + 1, shaft + art("►") if forward else art("◄") + shaft)
        else:
            for number, part in enumerate(_wrap(text, room - left[row.source] - 3)):
                marker = art("│ " if number else "● ")
                write("" if number else time, left[row.source], [*marker, *part, " "])
    return lines


def mermaid(trace: list[Event]) -> str:
    """Return the diagram in Mermaid syntax (https://mermaid.js.org/syntax/sequenceDiagram.html)."""
    names, rows = _select(trace)
    ids = {name: f"p{number}" for number, name in enumerate(names or [TEST])}
    lines = [f"participant {alias} as {_entities(name)}" for name, alias in ids.items()]
    everyone = "p0" if len(ids) == 1 else f"p0,p{len(ids) - 1}"
    for row in rows:
        text = _entities(row.text if row.time is None else f"[{row.time:.3f}] {row.text}")
        if row.target:
            lines.append(f"{ids[row.source]}->>{ids[row.target]}: {text}")
        else:
            lines.append(f"Note over {ids.get(row.source, everyone)}: {text}")
    return "\n    ".join(["sequenceDiagram", *lines]) + "\n"


def _select(trace: list[Event]) -> tuple[list[str], list[_Row]]:
    """Return the names of the columns and the rows of the diagram."""
    machines = list(dict.fromkeys(e.machine for e in trace if e.machine not in ("", TEST)))
    only = "" if len(machines) > 1 else (machines or [TEST])[0]
    event_rows = [(e, row) for e in trace if (row := _row(e, only))]
    rows = _fold_repetitions(event_rows)
    # Faults explain the recent events, and each machine's last notes describe its state.
    notes = {(e.machine, e.source): row for e, row in event_rows if e.kind == "note"}
    earlier, recent = rows[:-_RECENT], rows[-_RECENT:]
    last_notes = set(notes.values())
    pinned_notes = [row for row in earlier if row in last_notes][-_EARLIER // 2 :]
    faults = [row for row in earlier if row.time is not None and not row.source]
    pinned = {*pinned_notes, *faults[len(pinned_notes) - _EARLIER :]}
    # A fault often does its damage at once, long before a check notices it.
    centres = [at for at, row in enumerate(earlier) if row in pinned and not row.source]
    reach = _CONTEXT // (2 * len(centres) or 1)
    near = {at + offset for at in centres for offset in range(-reach, reach + 1)}
    rows = []
    for is_pinned, group in groupby(enumerate(earlier), lambda e: e[0] in near or e[1] in pinned):
        run = [row for _, row in group]
        count = sum(row.events for row in run)
        rows += run if is_pinned or count == 1 else [_Row(None, f"{count} events not shown")]
    rows += recent
    used = {name for row in rows for name in (row.source, row.target) if name}
    # Sorting by length first puts pids in numerical order.
    names = sorted(sorted(used), key=len)
    return names if only else list(dict.fromkeys(machines + names)), rows


def _row(event: Event, only: str) -> _Row | None:
    """Return the row of an event, or None if the diagram leaves it out.

    `only` is the machine whose processes have their own columns, or an empty string.
    """
    if event.kind == "start" and event.machine in (TEST, only):
        return None
    if event.kind == "output" and _REDUNDANT_LOG.match(event.text):
        return None
    if event.kind == "panic":
        return _Row(event.time, f"panic: {event.text}", event.machine)
    if event.kind != "message":
        return _Row(event.time, event.text, event.machine)
    ends = (end.partition(" ") for end in (event.source, event.target))
    source, target = (pid if pid and machine == only else machine for machine, _, pid in ends)
    if source != target:
        return _Row(event.time, event.text, source, target)
    if event.machine == only:
        return _Row(event.time, f"to itself: {event.text}", source)
    # An entity call has no arrow if the caller's machine owns the entity, or if the call is lost.
    is_entity_call = event.source.endswith(")") or event.target.endswith(")")
    return _Row(event.time, event.text, source) if is_entity_call and source != TEST else None


def _fold_repetitions(event_rows: list[tuple[Event, _Row]]) -> list[_Row]:
    """Fold repetitions, which are events that differ only in their numbers.

    Between two other events, such as faults, the first and the last of each series remain.
    """
    rows: list[_Row] = []
    for _, group in groupby(
        event_rows[:-_UNFOLDED], lambda pair: pair[0].kind in _REPEATING or pair
    ):
        series = [row for _, row in group]
        shapes = [(row.source, row.target, re.sub(r"\d+", "", row.text)) for row in series]
        numbered = list(zip(shapes, range(len(series)), strict=True))
        endpoints = {*dict(numbered).values(), *dict(reversed(numbered)).values()}
        for is_end, numbers in groupby(range(len(series)), endpoints.__contains__):
            run = [series[number] for number in numbers]
            summary = _Row(None, f"{len(run)} similar events", events=len(run))
            rows += run if is_end or len(run) < 3 else [summary]
    return rows + [row for _, row in event_rows[-_UNFOLDED:]]


def _cells(text: str, ascii_only: bool) -> list[str]:
    """Split text into terminal cells. The second cell of a wide character is an empty string."""
    text = safe_line(text, _MAX_TEXT)
    if ascii_only:
        text = text.replace("…", "...").encode("ascii", "backslashreplace").decode()
    cells: list[str] = []
    for char in text:
        if width := cell_width(char):
            cells += [char, ""][:width]
        elif cells:
            cells[-1 if cells[-1] else -2] += char
    return cells


def _clip(cells: list[str], width: int) -> list[str]:
    """Return at most `width` cells, with an ellipsis in place of the others."""
    if len(cells) <= width:
        return cells
    end = width - 3
    return [*cells[: end if cells[end] else end - 1], *"..."]


def _centre_label(cells: list[str], width: int, fill: str) -> list[str]:
    label = [" ", *_clip(cells, width - 4), " "]
    before = (width - len(label)) // 2
    return [*fill * before, *label, *fill * (width - len(label) - before)]


def _wrap(cells: list[str], width: int) -> list[list[str]]:
    """Break text into at most three lines, at spaces where possible."""
    lines: list[list[str]] = []
    while len(cells) > width and len(lines) < 2:
        spaces = (at for at in range(width, width // 2, -1) if cells[at] == " ")
        end = next(spaces, width if cells[width] else width - 1)
        lines.append(cells[:end])
        cells = cells[end + (cells[end] == " ") :]
    return [*lines, _clip(cells, width)]


def _entities(text: str) -> str:
    """Replace the characters that have a meaning in Mermaid or HTML with entity codes."""
    return re.sub(r"""[#;:%$&<>"`\\{}]""", lambda c: f"#{ord(c[0])};", safe_line(text, _MAX_TEXT))
