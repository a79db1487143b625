"""Ordinary programs, on which the optimizer was tuned, return the expected results.

Each program has a function `run(size)`. `expected.toml` has a size for each, and the result that an
independent Python version of the program returned. Never regenerate a result with `meshc`.
"""

import tomllib
from functools import cache
from pathlib import Path
from typing import Any

import pytest

from meshc.build.pipeline import compile_program
from meshc.discovery import discover
from scripts.benchmarks.pairs import run_of

FOLDER = Path(__file__).parent
NAMES = sorted(path.stem for path in FOLDER.glob("*.mpl"))


@cache
def expectations() -> dict[str, Any]:
    return tomllib.loads((FOLDER / "expected.toml").read_text(encoding="utf-8"))


@pytest.mark.slow
@pytest.mark.parametrize("name", NAMES)
def test_program_returns_the_expected_result(name: str) -> None:
    expected = expectations()[name]
    program, _ = compile_program(discover(str(FOLDER / f"{name}.mpl")))
    run = run_of(program.codes)
    assert run(expected["size"]) == expected["result"]


def test_every_expected_result_has_a_program() -> None:
    assert sorted(expectations()) == NAMES
