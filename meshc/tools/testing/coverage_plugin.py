"""A coverage.py plug-in that reports line and branch coverage of Mesh modules."""

from collections import Counter
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from types import CodeType
lazy from dis import get_instructions

from coverage import CoveragePlugin, FileReporter
from coverage.types import TArc

from meshc.source import Source, Span
from meshc.syntax import tree
from meshc.syntax.coverage_branches import Branch, branches, entries
from meshc.syntax.walk import children
from meshrt.system.terminal import escape_controls


@dataclass(frozen=True, slots=True)
class CoveredFile:
    """The coverage of one module.

    Attributes:
        lines: The executable lines.
        reached: The executed lines.
        ways: Whether each branch was taken, keyed by its source and destination lines.
    """

    text: str
    lines: frozenset[int]
    reached: frozenset[int]
    ways: dict[TArc, bool]
    unsent: tuple[Branch, ...]
    """The `receive` arms that never matched a message."""

    def merged(self, other: CoveredFile) -> CoveredFile:
        """Return the coverage of two modules of one file."""
        return CoveredFile(
            self.text,
            self.lines | other.lines,
            self.reached | other.reached,
            self.ways | other.ways,
            tuple(sorted(self.unsent + other.unsent, key=lambda branch: branch.line)),
        )


def covered_file(
    source: Source, module: tree.Module, code: CodeType, hits: Iterable[int]
) -> CoveredFile:
    """Compute the coverage of a module.

    `code` must be compiled with `measured=True`. `hits` are the executed entries of its line table.
    """
    seen = set(hits)
    numbers = entries(source, module)
    ways: dict[TArc, bool] = {}
    begun: dict[int, bool] = {}
    unsent = []
    for number, branch in enumerate(branches(source, module), 1):
        taken = numbers[branch.start] in seen
        line = branch.line
        if line == branch.head or (branch.head and (branch.head, line) in ways):
            # The branch shares its line. Encode it as an exit arc (a negative line), which Mesh
            # coverage does not otherwise use.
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
    # An arm's guard may be on the first line of its body, so prefer the branch data.
    reached = {line for line in lines if begun.get(line, line in seen)}
    return CoveredFile(source.text, frozenset(lines), frozenset(reached), ways, tuple(unsent))


def _bodies(node: tree.Node) -> Iterator[Span]:
    """Yield the spans of executable code, as opposed to definitions."""
    for child in children(node):
        if isinstance(child, tree.Block | tree.Let):
            yield child.span
        else:
            yield from _bodies(child)


def _lines(code: CodeType) -> set[int]:
    """Return the executable lines of all functions nested in `code`, within its file."""
    lines = set()
    for inner in code.co_consts:
        if isinstance(inner, CodeType) and inner.co_filename == code.co_filename:
            lines |= {line for _, _, line in inner.co_lines() if line} - {inner.co_firstlineno}
            lines |= _first_line(inner) | _lines(inner)
    return lines


def _first_line(code: CodeType) -> set[int]:
    """Return a set with the function's first line if that line also contains part of its body."""
    begun = False
    for instruction in get_instructions(code):
        if begun and instruction.positions and instruction.positions.lineno == code.co_firstlineno:
            return {code.co_firstlineno}
        begun = begun or instruction.opname == "RESUME"
    return set()


class _Reporter(FileReporter):
    """The coverage.py reporter for one file. `heads` remaps the source lines of branches."""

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
        where = f"line {end}" if end > 0 else "a branch on the same line"
        return f"line {start} never jumped to {where}"

    def arc_description(self, start: int, end: int) -> str:
        return f"jump to line {end}" if end > 0 else "jump to a branch on the same line"


class MeshFiles(CoveragePlugin):
    """The coverage.py plug-in for Mesh files, which are keyed by absolute path.

    The HTML report supports at most two branches per line, as in Python. With `for_pages`, lines
    with more branches still count in the totals, but are remapped past the end of the file. No
    information is lost, because each arm has its own line.
    """

    def __init__(self, files: dict[str, CoveredFile], *, for_pages: bool = False) -> None:
        self.files = files
        self.for_pages = for_pages

    def file_reporter(self, filename: str) -> FileReporter:
        file = self.files[filename]
        heads: dict[int, int] = {}
        if self.for_pages:
            behind = file.text.count("\n") + 2
            exits = Counter(head for head, _ in file.ways)
            heads = {head: behind + head for head, count in exits.items() if count > 2}
        return _Reporter(filename, file, heads)
