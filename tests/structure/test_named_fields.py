"""Entities and workflows keep their data in named fields, which mypy can check."""

import ast
from pathlib import Path

import pytest

DURABLE = Path(__file__).parents[2] / "meshrt/durable"


@pytest.mark.parametrize("package", ["entities", "workflows"])
def test_package_has_no_untyped_tuples(package: str) -> None:
    """Define a class, or use `tuple[object, ...]` for values that the runtime only passes on."""
    paths = sorted((DURABLE / package).rglob("*.py"))
    assert paths
    assert [path for path in paths if "tuple[Any, ...]" in path.read_text()] == []


@pytest.mark.slow
@pytest.mark.parametrize("package", ["entities", "store", "workflows"])
def test_package_has_one_assignment_per_line(package: str) -> None:
    places = [
        f"{path}:{node.lineno}"
        for path in (DURABLE / package).rglob("*.py")
        for node in ast.walk(ast.parse(path.read_text()))
        if isinstance(node, ast.Assign) and type(node.targets[0]) is type(node.value) is ast.Tuple
    ]
    assert not places, "write `a, b = x, y` as two statements"
