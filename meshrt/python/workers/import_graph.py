"""The imports of a project's own Python files, which are read without being executed."""

from __future__ import annotations

import ast
import sys
import warnings
from collections.abc import Iterator
from contextlib import suppress
from functools import cache
from importlib.util import find_spec, resolve_name
from pathlib import Path


@cache
def own_locations(package: str) -> list[Path]:
    """Return the paths of a top-level package without suffixes, or none if it is a library."""
    if package in sys.stdlib_module_names or package in ("mesh", "meshc", "meshrt"):
        return []
    try:
        spec = find_spec(package)
    except (ImportError, ValueError):
        return []
    if spec is None:
        return []
    locations = spec.submodule_search_locations or [(spec.origin or "").removesuffix(".py")]
    paths = map(Path, locations)
    return [path for path in paths if path.parent.name not in ("site-packages", "dist-packages")]


@cache
def reached_packages(dotted: str) -> frozenset[str]:
    """Return the top-level package of a name, and those that it imports through own files."""
    seen: set[str] = set()
    stack = [dotted]
    while stack:
        if (name := stack.pop()) and name not in seen:
            seen.add(name)
            stack += [name.rpartition(".")[0], *_imports_of(name)]
    return frozenset(name for name in seen if "." not in name) - sys.stdlib_module_names


@cache
def _imports_of(module: str) -> list[str]:
    package, *parts = module.split(".")
    for location in own_locations(package):
        path = location.joinpath(*parts)
        parents = {path / "__init__.py": module, Path(f"{path}.py"): module.rpartition(".")[0]}
        for file, parent in parents.items():
            # The real import reports the errors and warnings of a file.
            with (
                suppress(OSError, SyntaxError, ValueError, RecursionError),
                warnings.catch_warnings(action="ignore"),
            ):
                return list(_imported_names(ast.parse(file.read_bytes()), parent))
    return []


def _imported_names(node: ast.AST, package: str) -> Iterator[str]:
    """Yield the names that the statements in `node` import, including those in functions."""
    children: list[ast.AST] = [*ast.iter_child_nodes(node)]
    if isinstance(node, ast.Import):
        yield from (alias.name for alias in node.names)
    elif isinstance(node, ast.ImportFrom):
        with suppress(ImportError):
            base = resolve_name("." * node.level + (node.module or ""), package)
            yield from (f"{base}.{alias.name}" for alias in node.names)
    elif isinstance(node, ast.If) and ast.unparse(node.test).split(".")[-1] == "TYPE_CHECKING":
        children = [*node.orelse]
    for child in children:
        if not isinstance(child, ast.expr):
            yield from _imported_names(child, package)
