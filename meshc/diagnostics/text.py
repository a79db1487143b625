"""Text renderer for diagnostics: a headline and an annotated source excerpt.

The layout follows the ariadne library. A report is a list of rows. A row is a list of (style, text)
segments, each drawn in one colour. A *cell* is a terminal column to the right of the gutter.

Column numbers in the header count characters, and underlines are measured in cells.
"""

from meshc.diagnostics.diagnostic import Diagnostic
from meshc.diagnostics.excerpts import Excerpt
from meshc.records import dataclass
from meshc.source import Source, Span
from meshrt.system.redaction import hide_url_credentials
from meshrt.system.terminal import apply_style, cell_width, escape_controls

_BAR_WIDTH = 4  # Width of the column for multi-line labels.

_RED, _YELLOW, _BLUE = "31", "33", "34"
_MARGIN, _GUTTER, _SOURCE, _HELP = "38;5;246", "38;5;240", "38;5;249", "38;5;115"
_PLAIN = ""

_Row = list[tuple[str, str]]


@dataclass(slots=True)
class _Label:
    """A label with its display position. Lines are 1-based, cells 0-based, `end` exclusive."""

    first: int
    start: int
    last: int
    end: int
    text: str
    style: str
    where: tuple[int, int]

    @property
    def several_lines(self) -> bool:
        return self.last > self.first

    @property
    def anchor(self) -> int:
        return (self.start + self.end) // 2


def clamp(span: Span, text: str) -> Span:
    """Clamp `span` to `text`, and widen it to one character if it is empty.

    An empty span covers the next character, or the last character at the end of the text.
    """
    size = len(text)
    start = min(max(span.start, 0), size)
    end = min(max(span.end, start), size)
    if start == end and size:
        start = min(start, size - 1)
        end = start + 1
    return Span(start, end)


class _Report:
    """Renderer for one diagnostic."""

    def __init__(self, diagnostic: Diagnostic) -> None:
        self.diagnostic = diagnostic
        self.rows: list[_Row] = []
        is_error = diagnostic.severity == "error"
        self.colour = _RED if is_error else _YELLOW
        self.excerpts: dict[Source, dict[int, Excerpt]] = {}
        self.groups = self.grouped_labels()
        shown_lines = [label.last for _, labels in self.groups for label in labels]
        self.width = len(str(max(shown_lines)))
        self.bar_column = any(label.several_lines for _, labels in self.groups for label in labels)

    # ------------------------------------------------------------ labels

    def grouped_labels(self) -> list[tuple[Source, list[_Label]]]:
        """Return the labels grouped by file and sorted by position, primary file first."""
        d = self.diagnostic
        parse_error = d.code.startswith("P")
        primary_style = _PLAIN if parse_error else self.colour
        other = _BLUE if d.severity == "error" else _YELLOW
        groups: dict[Source, list[_Label]] = {}
        if d.label or not d.labels:
            groups[d.source] = [_place(d.source, d.span, d.label, primary_style)]
            styles = [other] * len(d.labels)
        else:
            # The primary span has no text, so the first secondary label takes its style.
            styles = [primary_style] + [other] * (len(d.labels) - 1)
        for label, style in zip(d.labels, styles, strict=True):
            source = label.source or d.source
            groups.setdefault(source, []).append(_place(source, label.span, label.text, style))
        for source, labels in groups.items():
            self.excerpts[source] = _quote(source, labels)
            labels.sort(key=lambda label: (label.first, label.start, label.last))
            _separate(labels)
        return list(groups.items())

    # ------------------------------------------------------------ rows

    def draw(self) -> list[_Row]:
        d = self.diagnostic
        kind = d.severity.capitalize()
        code = f"[{d.code}] " if d.code else ""
        self.rows.append(
            [(self.colour, f"{code}{kind}:"), (_PLAIN, f" {hide_url_credentials(d.message)}")]
        )
        for index, (source, labels) in enumerate(self.groups):
            line, column = labels[0].where if index else self.primary_position()
            corner = "├" if index else "╭"
            if index:
                self.gutter()
            self.rows.append(
                [
                    (_MARGIN, " " * (self.width + 2) + f"{corner}─["),
                    (_PLAIN, f" {source.path}:{line}:{column} "),
                    (_MARGIN, "]"),
                ]
            )
            self.rows.append([(_GUTTER, " " * (self.width + 2) + "│")])
            self.draw_lines(source, labels)
        self.advice("Help", d.helps)
        self.advice("Note", d.notes)
        self.rows.append([(_MARGIN, "─" * (self.width + 2) + "╯")])
        return self.rows

    def primary_position(self) -> tuple[int, int]:
        d = self.diagnostic
        return d.source.position(clamp(d.span, d.source.text).start)

    def row(self, *pieces: tuple[str, str], bar: str = "│") -> None:
        """Append a row without a line number."""
        self.rows.append([(_GUTTER, " " * (self.width + 2) + f"{bar} "), *pieces])

    def gutter(self) -> None:
        self.row((_PLAIN, " " * _BAR_WIDTH)) if self.bar_column else self.row()

    def draw_lines(self, source: Source, labels: list[_Label]) -> None:
        """Draw the source lines that have labels, together with those labels."""
        lines = sorted({label.first for label in labels} | {label.last for label in labels})
        previous = None
        for line in lines:
            opened = next((x for x in labels if x.several_lines and x.first < line <= x.last), None)
            if previous is not None and line > previous + 1:
                if opened:
                    self.row((opened.style, "┆   "), bar="┆")
                else:
                    self.gutter()
            self.draw_line(source, line, labels, opened)
            previous = line

    def draw_line(
        self, source: Source, line: int, labels: list[_Label], opened: _Label | None
    ) -> None:
        excerpt = self.excerpts[source][line]
        starting = next((x for x in labels if x.several_lines and x.first == line), None)
        closing = opened if opened is not None and opened.last == line else None
        single = [x for x in labels if not x.several_lines and x.first == line]
        bar: _Row = []
        if self.bar_column:
            if starting is not None:
                bar = [(starting.style, "╭─▶ ")]
            elif closing is not None:
                bar = [(closing.style, "├─▶ ")]
            else:
                bar = [(opened.style if opened else _PLAIN, "│   " if opened else "    ")]
        number = str(line).rjust(self.width)
        coloured = _colour_segments(excerpt.text, single, starting, closing)
        self.rows.append([(_MARGIN, f" {number} │ "), *bar, *coloured])
        continuing = starting or opened
        below: _Row = []
        if self.bar_column:
            below = [(continuing.style, "│   ") if continuing else (_PLAIN, "    ")]
        if single:
            self.draw_labels(sorted(single, key=lambda x: x.anchor), below)
        if closing is not None:
            length = _BAR_WIDTH + excerpt.width + 3
            self.row((closing.style, "│"), (_PLAIN, " " * (length - 1)))
            arrow = "╰" + "─" * (length - 1)
            self.row((closing.style, arrow), (_PLAIN, f" {closing.text}" if closing.text else ""))

    def draw_labels(self, labels: list[_Label], bar: _Row) -> None:
        """Draw the underlines and arrows for one line. `labels` must be sorted by anchor."""
        length = max(label.end for label in labels) + 2
        underline = [(_PLAIN, " ")] * length
        for label in labels:
            for cell in range(label.start, label.end):
                underline[cell] = (label.style, "─")
        with_text = [label for label in labels if label.text]
        for label in with_text:
            underline[label.anchor] = (label.style, "┬")
        self.row(*bar, *underline)
        for index, label in enumerate(with_text):
            if index:
                waiting = [(_PLAIN, " ")] * length
                for later in with_text[index:]:
                    waiting[later.anchor] = (later.style, "│")
                self.row(*bar, *waiting)
            arrow = "╰" + "─" * (length - label.anchor - 1)
            first, *more = label.text.split("\n")
            self.row(
                *bar, (_PLAIN, " " * label.anchor), (label.style, arrow), (_PLAIN, f" {first}")
            )
            for line in more:
                self.row(*bar, (_PLAIN, " " * (length + 1) + line))

    def advice(self, word: str, texts: list[str]) -> None:
        for index, text in enumerate(texts, start=1):
            self.gutter()
            heading = f"{word} {index}: " if len(texts) > 1 else f"{word}: "
            indent = " " * _BAR_WIDTH if self.bar_column else ""
            first, *more = hide_url_credentials(text).split("\n")
            self.row((_PLAIN, indent), (_HELP, heading[:-2]), (_PLAIN, f": {first}"))
            for line in more:
                self.row((_PLAIN, indent + " " * len(heading) + line))


def _place(source: Source, span: Span, text: str, style: str) -> _Label:
    """Return a label whose `start` and `end` are columns, which `_quote` converts to cells."""
    start, end = clamp(span, source.text)
    first, column = source.position(start)
    last, end_column = source.position(end)
    if end_column == 1 and last > first:
        # The span ends with a newline, so end the label on the previous line.
        last -= 1
        end_column = len(source.line_text(last)) + 1
    text = hide_url_credentials(text)
    return _Label(first, column - 1, last, end_column - 1, text, style, (first, column))


def _quote(source: Source, labels: list[_Label]) -> dict[int, Excerpt]:
    """Return the excerpt of each line on which a label starts or ends, and fit the labels to it."""
    columns: dict[int, list[int]] = {}
    for label in labels:
        columns.setdefault(label.first, []).append(label.start)
        columns.setdefault(label.last, []).append(label.end)
    excerpts = {line: Excerpt(source.line_text(line), columns[line]) for line in columns}
    for label in labels:
        label.start = excerpts[label.first].cell(label.start)
        label.end = excerpts[label.last].cell(label.end)
        if not label.several_lines:
            label.end = max(label.end, label.start + 1)
    return excerpts


def _separate(labels: list[_Label]) -> None:
    """Shrink each multi-line label that overlaps an earlier one to its first line.

    Multi-line labels share a single column, so they cannot overlap.
    """
    busy_until = 0
    for label in labels:
        if not label.several_lines:
            continue
        if label.first <= busy_until:
            label.last, label.end = label.first, label.start + 1
        else:
            busy_until = label.last


def _colour_segments(
    text: str, single: list[_Label], starting: _Label | None, closing: _Label | None
) -> _Row:
    """Split a source line into segments of one colour each."""
    row: _Row = []
    at = 0
    for char in text:
        style = _SOURCE
        for label in single:
            if label.start <= at < label.end:
                style = label.style or _SOURCE
        if starting is not None and at >= starting.start:
            style = starting.style or _SOURCE
        if closing is not None and at < closing.end:
            style = closing.style or _SOURCE
        if row and row[-1][0] == style:
            row[-1] = (style, row[-1][1] + char)
        else:
            row.append((style, char))
        at += cell_width(char)
    return row


def _render_row(row: _Row, color: bool) -> str:
    row = [(style, escape_controls(text)) for style, text in row]
    if not color:
        return "".join(text for _, text in row)
    runs: _Row = []
    for style, text in row:
        if runs and (runs[-1][0] == style or not text.strip()):
            runs[-1] = (runs[-1][0], runs[-1][1] + text)
        elif text:
            runs.append((style, text))
    return "".join(apply_style(text, style) for style, text in runs)


def render(diagnostic: Diagnostic, color: bool = False) -> str:
    """Render a diagnostic as multi-line text, without a trailing newline.

    The primary span is underlined, unless it has no label text and there are secondary labels. In
    that case it only determines the position in the header. The output contains SGR escape
    sequences only if `color` is true.
    """
    return "\n".join(_render_row(row, color) for row in _Report(diagnostic).draw())
