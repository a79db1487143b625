"""Snapshots of syntax error diagnostics.

`errors/NAME.mpl` is an invalid program, and `errors/NAME.txt` is the expected output. Each error
causes one diagnostic, so a program with several errors has them in different statements. After
changing a message, update the snapshots and review the diff from the point of view of a user who
has made that error:

    MESH_UPDATE=1 pytest tests/unit/syntax/test_error_reports.py
    git diff tests/unit/syntax/errors
"""

import os
from pathlib import Path

import pytest

from meshc.diagnostics import render
from meshc.source import Source
from meshc.syntax import parse
from tests.support.tiers import sampled

DIRECTORY = Path(__file__).parent / "errors"
PROGRAMS = sorted(DIRECTORY.glob("*.mpl"))


def reports(path: Path) -> str:
    _, diagnostics = parse(Source(path.name, path.read_text(encoding="utf-8")))
    return "".join(render(diagnostic) + "\n" for diagnostic in diagnostics)


@pytest.mark.parametrize("path", PROGRAMS, ids=lambda path: path.stem)
def test_output_matches_the_snapshot(path: Path) -> None:
    expected = path.with_suffix(".txt")
    found = reports(path)
    if os.environ.get("MESH_UPDATE"):
        expected.write_text(found, encoding="utf-8")
    assert found == expected.read_text(encoding="utf-8")


def test_every_program_has_a_snapshot() -> None:
    assert len(PROGRAMS) >= 40
    assert {path.stem for path in PROGRAMS} == {path.stem for path in DIRECTORY.glob("*.txt")}


@pytest.mark.parametrize("path", sampled(PROGRAMS, 8), ids=lambda path: path.stem)
def test_diagnostics_are_sorted_by_position(path: Path) -> None:
    _, diagnostics = parse(Source(path.name, path.read_text(encoding="utf-8")))
    starts = [diagnostic.span.start for diagnostic in diagnostics]
    assert starts == sorted(set(starts))
    assert all(d.code == "P0001" and d.message.startswith("Parse error: ") for d in diagnostics)
