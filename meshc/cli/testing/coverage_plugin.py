"""What tests have reached of the modules of a project, as the reports of coverage.py ask for it."""

from __future__ import annotations

from collections import Counter
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from types import CodeType

from coverage import CoveragePlugin, FileReporter
from coverage.types import TArc

from meshc.source import Source, Span
from meshc.syntax import tree
from meshc.syntax.coverage_branches import Branch, branches, entries
from meshc.syntax.walk import children
from meshrt.system.terminal import escape_controls


@dataclass(frozen=True, slots=True)
class CoveredFile:
    """A module: `lines` can run, `reached` of them have. `ways` are its branches by pairs of lines,
    with whether they were taken."""

    text: str
    lines: frozenset[int]
    reached: frozenset[int]
    ways: dict[TArc, bool]
    unsent: tuple[Branch, ...]
    """The arms of `receive` that no message has reached."""


def covered_file(
    source: Source, module: tree.Module, code: CodeType, hits: Iterable[int]
) -> CoveredFile:
    """A module with what was reached: `hits` are numbers of its line table, that of code for which
    `lower` was told that it is measured."""
    seen = set(hits)
    numbers = entries(source, module)
    ways: dict[TArc, bool] = {}
    begun: dict[int, bool] = {}
    unsent = []
    for number, branch in enumerate(branches(source, module), 1):
        taken = numbers[branch.start] in seen
        line = branch.line
        if line == branch.head or (branch.head and (branch.head, line) in ways):
            # On one line with others: a negative line is an exit, and has no other meaning here.
            line = -number
        elif branch.start.start != branch.start.end:
            begun[line] = taken or begun.get(line, False)
        if branch.head:
            ways[branch.head, line] = taken
        if branch.message and not taken:
            unsent.append(branch)
    bodies: set[int] = set()
    for span in _bodies(module):
        last = source.position(max(span.start, span.end - 1))[0]
        bodies.update(range(source.position(span.start)[0], last + 1))
    lines = (_lines(code) & bodies) | begun.keys()
    # The guard of an arm may stand on the line on which its body begins.
    reached = {line for line in lines if begun.get(line, line in seen)}
    return CoveredFile(source.text, frozenset(lines), frozenset(reached), ways, tuple(unsent))


def _bodies(node: tree.Node) -> Iterator[Span]:
    """Where there is code that runs, not definitions."""
    for child in children(node):
        if isinstance(child, tree.Block | tree.Let):
            yield child.span
        else:
            yield from _bodies(child)


def _lines(code: CodeType) -> set[int]:
    """The lines of all functions below `code`."""
    found = set()
    for inner in code.co_consts:
        if isinstance(inner, CodeType):
            found |= {line for _, _, line in inner.co_lines() if line} - {inner.co_firstlineno}
            found |= _first_line(inner) | _lines(inner)
    return found


def _first_line(code: CodeType) -> set[int]:
    """The line on which a function begins, if some of its body stands there too."""
    from dis import get_instructions

    begun = False
    for instruction in get_instructions(code):
        if begun and instruction.positions and instruction.positions.lineno == code.co_firstlineno:
            return {code.co_firstlineno}
        begun = begun or instruction.opname == "RESUME"
    return set()


class _Reporter(FileReporter):
    """A file for coverage.py. Branches are said to begin at other lines where `heads` has any."""

    def __init__(self, filename: str, file: CoveredFile, heads: dict[int, int]) -> None:
        super().__init__(filename)
        self.file = file
        self.heads = heads

    def relative_filename(self) -> str:
        """Return the escaped name for all reports, which coverage.py also uses as a link."""
        name = escape_controls(super().relative_filename())
        # A name such as `javascript:f().mpl` would become a URL with that scheme.
        return name.replace(":", "\\u003a")

    def source(self) -> str:
        return self.file.text

    def lines(self) -> set[int]:
        return set(self.file.lines)

    def arcs(self) -> set[TArc]:
        return self.translate_arcs(self.file.ways)

    def translate_arcs(self, arcs: Iterable[TArc]) -> set[TArc]:
        return {(self.heads.get(head, head), line) for head, line in arcs}

    def exit_counts(self) -> dict[int, int]:
        return Counter(head for head, _ in self.arcs())

    def missing_arc_description(
        self, start: int, end: int, executed_arcs: Iterable[TArc] | None = None
    ) -> str:
        where = f"at line {end}" if end > 0 else "on that line"
        return f"line {start} never went on {where}"

    def arc_description(self, start: int, end: int) -> str:
        return f"go on at line {end}" if end > 0 else "go on on that line"


class MeshFiles(CoveragePlugin):
    """Tells coverage.py of files, by their absolute paths.

    Its web pages know lines of Python, which go on in two ways at most. With `for_pages` other
    branches count as usual, but stand behind the end of the file. Nothing is hidden by that: the
    arms have lines of their own.
    """

    def __init__(self, files: dict[str, CoveredFile]) -> None:
        self.files = files
        self.for_pages = False

    def file_reporter(self, filename: str) -> FileReporter:
        file = self.files[filename]
        heads: dict[int, int] = {}
        if self.for_pages:
            behind = file.text.count("\n") + 2
            exits = Counter(head for head, _ in file.ways)
            heads = {head: behind + head for head, count in exits.items() if count > 2}
        return _Reporter(filename, file, heads)
