"""Sequence diagrams of the selected events, for a terminal and in Mermaid syntax.

A diagram has a lifeline for each machine. If the program runs on one machine, it has a lifeline for
each process instead. The text of an event comes from the program, so it is untrusted.
"""

import re
from collections.abc import Sequence
from itertools import accumulate
from typing import Final

from meshrt.sim.report.selection import Row, is_problem, select
from meshrt.sim.results import TEST, Event, Failure
from meshrt.system.terminal import cell_width, safe_line

_HEIGHT: Final = 42
"""The maximum number of lines of a diagram, without its heading."""
_TYPICAL_WIDTH: Final = 72
"""The cells that the selection assumes for a line of text, so that no terminal changes it."""
_MAX_LINES: Final = 4
"""The maximum number of lines of one event."""
_MAX_TEXT: Final = 220
"""The number of characters of an event's text that a diagram shows at most."""
_LONG_ID: Final = re.compile(r"\b(?!\d+\b)([0-9a-f]{8})[0-9a-f]{24}\b")
_LOG_TIME: Final = re.compile(r"^\d{4}-\d\d-\d\dT[\d:.]+Z (?=\[)")
# The commands for an operator would displace the reason why a run is blocked.
_LOG_ADVICE: Final = re.compile(r"\. Fix the cause and run `meshc workflows .*")
_ASCII: Final = str.maketrans("│─►◄●┆✗", "|-><*:x")


def rows_of(trace: Sequence[Event], failure: Failure) -> list[Row]:
    """Return the rows of the diagram that explains `failure`."""

    def height(row: Row) -> int:
        return len(_wrap([*f"{row.event.machine}: {_text(row)}"], _TYPICAL_WIDTH))

    return select(trace, failure, height, _HEIGHT)


def draw(rows: Sequence[Row], width: int, ascii_only: bool = False) -> list[str]:
    """Return the lines of a diagram, each at most `width` terminal cells wide (but at least 40).

    The lifelines are on the left, and are left out if they would take more than a third of that.
    With `ascii_only`, it uses no box-drawing characters and escapes all other non-ASCII text.
    """
    if not rows:
        return []
    names, routes = _routes(rows)
    margin = max(len(f"{rows[-1].event.time:.3f}"), len("time"))
    room = max(width, 40) - margin - 2
    titles = [f"{name:2} " for name in names]
    if sum(map(len, titles)) > room // 3:
        titles = []
    columns = dict(
        zip(names, accumulate(map(len, titles), initial=0), strict=False) if titles else ()
    )
    lifelines = "".join("│".ljust(len(title)) for title in titles)
    lines = []

    def write(time: str, graph: str, text: str) -> None:
        graph = graph.translate(_ASCII) if ascii_only else graph
        lines.append(f"{time:>{margin}}  {graph}{text}".rstrip())

    if columns:
        write("time", "".join(titles), "")
    for row, (source, target) in zip(rows, routes, strict=True):
        if row.omitted:
            write("", lifelines.replace("│", "┆"), _omission(row))
        graph, text = [*lifelines], _text(row)
        if source:
            text = f"{_label(row.event, source, target)} {text}"
        if not source:
            graph = [*"─" * (len(lifelines) - 1 if columns else 2), " "]
        elif columns and target:
            start, end = sorted((columns[source], columns[target]))
            graph[start:end] = "─" * (end - start)
            head = "✗" if row.event.kind == "lost" else "►" if end == columns[target] else "◄"
            graph[columns[source]], graph[columns[target]] = "●", head
        elif columns:
            graph[columns[source]] = "✗" if is_problem(row.event) else "●"
        first, *others = _wrap(_cells(text, ascii_only), room - len(graph) - 2)
        write(f"{row.event.time:.3f}", "".join(graph), "".join(first))
        for part in others:
            write("", lifelines, "  " + "".join(part))
    return lines


def mermaid(rows: Sequence[Row]) -> str:
    """Return the diagram in Mermaid syntax (https://mermaid.js.org/syntax/sequenceDiagram.html)."""
    names, routes = _routes(rows)
    ids = {name: f"p{number}" for number, name in enumerate(names or [TEST])}
    lines = [f"participant {alias} as {_entities(name)}" for name, alias in ids.items()]
    everyone = "p0" if len(ids) == 1 else f"p0,p{len(ids) - 1}"
    for row, (source, target) in zip(rows, routes, strict=True):
        if row.omitted:
            lines.append(f"Note over {everyone}: {_omission(row)}")
        text = _entities(f"[{row.event.time:.3f}] {_text(row)}")
        if target:
            arrow = "-x" if row.event.kind == "lost" else "->>"
            lines.append(f"{ids[source]}{arrow}{ids[target]}: {text}")
        else:
            lines.append(f"Note over {ids.get(source, everyone)}: {text}")
    return "\n    ".join(["sequenceDiagram", *lines]) + "\n"


def _routes(rows: Sequence[Row]) -> tuple[list[str], list[tuple[str, str]]]:
    """Return the names of the lifelines, and for each row its own and that of its receiver."""
    events = [row.event for row in rows]
    ends = [_ends(event) for event in events]
    machines = {end.partition(" ")[0] for pair in ends for end in pair} - {"", TEST}
    only = "" if len(machines) > 1 else min(machines, default=TEST)

    def lifeline(end: str) -> str:
        machine, _, pid = end.partition(" ")
        return pid if pid and machine == only else machine

    routes = [(lifeline(source), lifeline(target)) for source, target in ends]
    routes = [(source, "" if target == source else target) for source, target in routes]
    # Sorting by length first puts pids in numerical order.
    names = sorted({name for route in routes for name in route} - {""})
    return sorted(names, key=len), routes


def _ends(event: Event) -> tuple[str, str]:
    if event.target:
        return event.source, event.target
    return event.source if event.kind == "timeout" else event.machine, ""


def _label(event: Event, source: str, target: str) -> str:
    """Return the participants of a row, with the pids of a message that stays on one lifeline."""
    if target:
        return f"{source} -> {target}:"
    if event.kind != "message":
        return f"{source}:"
    sender, receiver = (end.partition(" ")[2] for end in _ends(event))
    if event.subject:
        return f"{source}: calls" if event.subject in event.text else f"{source}: gets"
    if source == receiver:
        return f"{source}: to itself:"
    return f"{source}: {sender} -> {receiver}:" if sender else f"{source}: {receiver} gets"


def _omission(row: Row) -> str:
    return f"({row.omitted} event{'s' if row.omitted > 1 else ''} not shown)"


def _text(row: Row) -> str:
    """Return the description of a row. A long text loses its middle, because errors come last."""
    event = row.event
    text = _LONG_ID.sub(r"\1…", safe_line(event.text, 20 * _MAX_TEXT))
    text = _LOG_ADVICE.sub("", _LOG_TIME.sub("", text))
    if len(text) > _MAX_TEXT:
        text = f"{text[: _MAX_TEXT // 2]}…{text[-_MAX_TEXT // 2 :]}"
    verbs = {"note": "note ", "panic": "panic: ", "output": "prints ", "send": "sends "}
    text = verbs.get(event.kind, "") + text
    remarks = [f"in {event.subject}"] if event.subject not in event.text else []
    if event.position and (is_problem(event) or event.kind == "timeout"):
        remarks.append(f"{event.position[0]}:{event.position[1]}")
    remarks += filter(None, [row.remark])
    return text + (f" ({'; '.join(remarks)})" if remarks else "")


def _cells(text: str, ascii_only: bool) -> list[str]:
    """Split text into terminal cells. The second cell of a wide character is an empty string."""
    text = safe_line(text, 2 * _MAX_TEXT)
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


def _wrap(cells: list[str], width: int) -> list[list[str]]:
    """Break text into at most `_MAX_LINES` lines, at spaces where possible."""
    lines: list[list[str]] = []
    while len(cells) > width and len(lines) < _MAX_LINES - 1:
        spaces = (at for at in range(width, width // 2, -1) if cells[at] == " ")
        end = next(spaces, width if cells[width] else width - 1)
        lines.append(cells[:end])
        cells = cells[end + 1 :] if cells[end] == " " else cells[end:]
    return [*lines, _clip(cells, width)]


def _entities(text: str) -> str:
    """Replace the characters that have a meaning in Mermaid or HTML with entity codes."""
    return re.sub(
        r"""[#;:%$&<>"`\\{}]""", lambda c: f"#{ord(c[0])};", safe_line(text, 2 * _MAX_TEXT)
    )
