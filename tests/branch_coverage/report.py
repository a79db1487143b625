"""The tables of the report. Paths are relative to the directory `root`."""

from collections import defaultdict
from collections.abc import Iterator, Sequence
from pathlib import Path

from tests.branch_coverage.measurement import FileCoverage


def _share(missed: int, total: int) -> str:
    return f"{total:10} {100 * (1 - missed / total) if total else 100:5.1f} %"


def packages(files: Sequence[FileCoverage], root: Path) -> Iterator[str]:
    """Yield a line for each top-level package, and for each package directly inside it."""
    groups: defaultdict[tuple[str, ...], list[FileCoverage]] = defaultdict(list)
    for file in files:
        parts = file.path.relative_to(root).parent.parts
        for package in {parts[:1], parts[:2]}:
            groups[package].append(file)
    yield f"{'statements':>10} {'run':>7} {'branches':>10} {'taken':>7}  package"
    for package, group in sorted(groups.items()):
        missed = sum(block.statements for file in group for block in file.missed_blocks)
        statements = _share(missed, sum(file.statements for file in group))
        missed = sum(len(file.missed_branches) for file in group)
        branches = _share(missed, sum(file.branches for file in group))
        yield f"{statements} {branches}  {'.'.join(package)}"


def largest_blocks(files: Sequence[FileCoverage], root: Path, count: int) -> Iterator[str]:
    """Yield a line for each of the `count` blocks with the most statements that nothing has run."""
    blocks = [block for file in files for block in file.missed_blocks]
    yield f"{'statements':>10}  block that nothing runs"
    for block in sorted(blocks, key=lambda block: -block.statements)[:count]:
        path = block.path.relative_to(root)
        yield f"{block.statements:10}  {path}:{block.first_line}-{block.last_line}"
