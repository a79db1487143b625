"""The files of a measurement: preparing them for the recorder, and reading the result."""

import dis
import marshal
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from itertools import groupby
from pathlib import Path
from types import CodeType

from coverage import Coverage

from tests.branch_coverage.recorder import HITS_FILE, LAYOUT_FILE, key_of

_EXCEPTION_TESTS = {"CHECK_EXC_MATCH", "CHECK_EG_MATCH", "WITH_EXCEPT_START"}
"""The instructions after which Python branches on whether it has handled an exception."""


@dataclass(frozen=True)
class Block:
    """Consecutive statements that no process has run. The line numbers are inclusive."""

    path: Path
    first_line: int
    last_line: int
    statements: int


@dataclass(frozen=True)
class FileCoverage:
    """The result for one source file. A branch is one outcome of a condition or of a loop."""

    path: Path
    statements: int
    branches: int
    missed_blocks: list[Block]
    missed_branches: list[int]
    """The line of each branch that no process has taken."""


def _code_objects(code: CodeType) -> Iterator[CodeType]:
    yield code
    for constant in code.co_consts:
        if isinstance(constant, CodeType) and constant.co_name != "__annotate__":
            yield from _code_objects(constant)


def _compile(path: Path) -> list[CodeType]:
    return list(_code_objects(compile(path.read_bytes(), path, "exec", dont_inherit=True)))


def prepare(directory: Path, sources: Iterable[Path]) -> None:
    """Create the files of a measurement of `sources`, which are absolute paths, in `directory`.

    The layout maps each path to the position of its line 0, and to that of each code object.
    """
    layout, size = {}, 0
    for path in sources:
        lines, codes = size, {}
        size += path.read_bytes().count(b"\n") + 2
        for code in _compile(path):
            codes[key_of(code)] = size
            size += len(code.co_code)
        layout[str(path)] = lines, codes
    (directory / LAYOUT_FILE).write_bytes(marshal.dumps(layout))
    (directory / HITS_FILE).write_bytes(bytes(size))


def _conditions(code: CodeType) -> Iterator[tuple[int, dis.Positions]]:
    """Yield the offset and the source range of each conditional jump that the source contains."""
    offsets = {offset for offset, _, _ in code.co_branches()}
    previous = ""
    for instruction in dis.get_instructions(code) if offsets else ():
        if instruction.offset in offsets and previous not in _EXCEPTION_TESTS:
            yield instruction.offset, instruction.positions
        if instruction.opname not in ("TO_BOOL", "EXTENDED_ARG", "COPY"):
            previous = instruction.opname


def read(directory: Path) -> Iterator[FileCoverage]:
    """Yield the result of the measurement in `directory` for each of its source files."""
    layout = marshal.loads((directory / LAYOUT_FILE).read_bytes())
    hits = (directory / HITS_FILE).read_bytes()
    # coverage.py knows which lines are statements, and leaves out those of protocols and overloads.
    analyser = Coverage(data_file=None, config_file=False)
    for name, (lines, codes) in layout.items():
        path = Path(name)
        count = path.read_bytes().count(b"\n") + 2
        analyser.get_data().add_lines({name: [n for n in range(count) if hits[lines + n]]})
        _, statements, excluded, missed, _ = analyser.analysis2(name)
        runs = [
            list(run) for is_missed, run in groupby(statements, missed.__contains__) if is_missed
        ]
        # The compiler copies the condition of a `while` and the body of a `finally`.
        taken: dict[tuple[dis.Positions, int], bool] = {}
        for code in _compile(path):
            for offset, source in _conditions(code):
                for side in (0, 1) if source.lineno not in (None, *excluded) else ():
                    is_hit = bool(hits[codes[key_of(code)] + offset + side])
                    taken[source, side] = taken.get((source, side), False) or is_hit
        yield FileCoverage(
            path,
            len(statements),
            len(taken),
            [Block(path, run[0], run[-1], len(run)) for run in runs],
            sorted(source.lineno for (source, _), is_taken in taken.items() if not is_taken),
        )
    analyser.get_data().close(force=True)
