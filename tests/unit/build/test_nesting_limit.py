"""Excessive nesting is reported with a position, whichever pass reaches its limit."""

from __future__ import annotations

import sys
from pathlib import Path

import pytest

from meshc.build.pipeline import CompilationFailed, compile_program
from meshc.discovery import discover

# A depth that meshc accepts but CPython's compiler rejects.
DEEP = 12_000 if sys.version_info >= (3, 13) else 2_000
beyond_python = pytest.mark.skipif(
    sys.version_info >= (3, 14), reason="CPython accepts any depth that meshc accepts"
)


@pytest.mark.slow
@pytest.mark.parametrize(
    ("expression", "column"),
    [
        ("a" + ".f()" * 30_000, 11),
        pytest.param("-" * DEEP + "1", DEEP + 10, marks=beyond_python),
        ("-" * 30_000 + "1", 30_010),
        pytest.param("not " * DEEP + "true", 4 * DEEP + 11, marks=beyond_python),
    ],
    ids=["methods", "minus", "more-minus", "not"],
)
def test_excessive_nesting_is_reported_with_a_position(
    tmp_path: Path, expression: str, column: int
) -> None:
    file = tmp_path / "deep.mpl"
    file.write_text(f"fn main() do\n  let x = {expression}\nend\n")
    with pytest.raises(CompilationFailed) as failure:
        compile_program(discover(str(file)))
    found = [d for d in failure.value.diagnostics if "nested too deeply" in d.message]
    assert [d.code for d in found] == ["P0001"]
    assert found[0].source.position(found[0].span.start) == (2, column)


def test_nesting_within_the_limit_compiles(tmp_path: Path) -> None:
    file = tmp_path / "long.mpl"
    file.write_text(f'fn main() do\n  let x = {"-" * 400}1\n  println("${{x}}")\nend\n')
    compile_program(discover(str(file)))
