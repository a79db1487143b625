"""Deferred imports use the keyword `lazy`, and nothing resolves them by accident.

A module writes `lazy import` for anything that it needs only in annotations or in rare cases.

* Creating a dataclass, a named tuple or a protocol evaluates the annotations of its fields. Quote a
  lazily imported name there. A dataclass also looks up the first name in quotes, so import that one
  under `if TYPE_CHECKING`.
* A lazy import binds its name once, at the first use. A test that replaces such a name must do so
  in the importing module.
* An import stays in a function if the function handles its failure, or if the simulator needs it
  there. This file lists those exceptions.
"""

import ast
import re
from collections.abc import Iterator
from pathlib import Path

import pytest

from meshrt.sim.code.isolates import is_private

pytestmark = pytest.mark.slow

ROOT = Path(__file__).parents[2]

IMPORTS_IN_FUNCTIONS = {
    "meshc.cli.commands.run_debug": "it reports a missing package",
    "meshc.pytest_plugin.hooks": "pytest reads every attribute of a plugin",
    "meshrt.durable.store.conformance.suite": "it reports a missing package",
    "meshrt.durable.store.transfer": "it reports a missing package",
    "meshrt.program.debugger": "the modules exist only once debugpy has changed `sys.path`",
    "meshrt.python.steps.context": "it needs the copy of the running simulated machine",
    "meshrt.sql.postgres.lazy_open": "a thread imports the driver first",
    "meshrt.system.crash.report": "it continues if the import fails",
}
"""The modules with imports in functions, apart from those that simulated machines share."""


@pytest.fixture(scope="module")
def modules() -> dict[str, ast.Module]:
    return {
        ".".join(path.relative_to(ROOT).with_suffix("").parts): ast.parse(path.read_text())
        for package in ("meshc", "meshrt")
        for path in (ROOT / package).rglob("*.py")
        if "templates" not in path.parts
    }


def imports_in_functions(tree: ast.Module) -> Iterator[str]:
    for function in ast.walk(tree):
        if isinstance(function, ast.FunctionDef | ast.AsyncFunctionDef):
            for node in ast.walk(function):
                if isinstance(node, ast.Import):
                    yield from (alias.name for alias in node.names)
                elif isinstance(node, ast.ImportFrom):
                    yield from (f"{node.module}.{alias.name}" for alias in node.names)


def _resolved(field: ast.AnnAssign, head: str) -> set[str]:
    """Return the names that a class with these bases and decorators looks up for a field."""
    if isinstance(field.annotation, ast.Constant) and "dataclass" in head:
        # A dataclass checks whether the first name in a string is `ClassVar`.
        return {*re.findall(r"^\w+", str(field.annotation.value))}
    return {node.id for node in ast.walk(field.annotation) if isinstance(node, ast.Name)}


def lazy_names_in_fields(tree: ast.Module) -> Iterator[str]:
    """Yield the lazily imported names in annotations that the creation of a class evaluates."""
    imports = [node for node in tree.body if getattr(node, "is_lazy", 0)]
    lazy = {alias.asname or alias.name for node in imports for alias in node.names}
    for cls in tree.body:
        if not isinstance(cls, ast.ClassDef):
            continue
        head = " ".join(map(ast.unparse, [*cls.bases, *cls.decorator_list]))
        if cls.decorator_list or re.search("NamedTuple|Protocol|TypedDict", head):
            for field in cls.body:
                if isinstance(field, ast.AnnAssign) and lazy & _resolved(field, head):
                    yield f"{cls.name}.{field.target.id}"


def test_functions_import_only_what_cannot_be_lazy(modules: dict[str, ast.Module]) -> None:
    found = {
        name
        for name, tree in modules.items()
        for imported in imports_in_functions(tree)
        if name.startswith("meshc.") or is_private(name) or not is_private(imported)
    }
    assert found == IMPORTS_IN_FUNCTIONS.keys()


def test_no_record_resolves_a_lazy_import(modules: dict[str, ast.Module]) -> None:
    example = "lazy from a import B\nclass C(NamedTuple):\n    d: list[B]\n    e: 'B'"
    assert [*lazy_names_in_fields(ast.parse(example))] == ["C.d"]
    example = "lazy from a import B\n@dataclass\nclass C:\n    d: 'list[B]'\n    e: 'B | None'"
    assert [*lazy_names_in_fields(ast.parse(example))] == ["C.e"]
    found = [
        f"{name}.{field}" for name, tree in modules.items() for field in lazy_names_in_fields(tree)
    ]
    assert found == [], "use quotes, and for a dataclass also `if TYPE_CHECKING`"
