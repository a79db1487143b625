"""The imports of a project's own Python files, which are read without being executed."""

from __future__ import annotations

import ast
import sys
import warnings
from contextlib import suppress
from functools import cache
from importlib.util import find_spec, resolve_name
from pathlib import Path
from typing import Final, NamedTuple

_EXEMPT: Final = sys.stdlib_module_names | {"mesh", "meshc", "meshrt"}


class Uses(NamedTuple):
    """The names that some code imports, and those of them whose state it evidently changes."""

    imported: set[str]
    changed: set[str]


@cache
def own_locations(package: str) -> list[Path]:
    """Return the paths of a top-level package without suffixes, or none if it is a library."""
    if package in _EXEMPT:
        return []
    try:
        spec = find_spec(package)
    except (ImportError, ValueError):
        return []
    if spec is None or not (spec.submodule_search_locations or str(spec.origin).endswith(".py")):
        return []
    locations = spec.submodule_search_locations or [str(spec.origin).removesuffix(".py")]
    paths = map(Path, locations)
    return [path for path in paths if path.parent.name not in ("site-packages", "dist-packages")]


@cache
def packages_of(dotted: str) -> Uses:
    """Return the top-level packages that a name reaches through own files, including its own."""
    names = Uses(set(), set())
    stack = [dotted]
    while stack:
        if (name := stack.pop()) and name not in names.imported:
            uses = _read_module(name)
            names.imported.add(name)
            names.changed.update(uses.changed)
            stack += [name.rpartition(".")[0], *sorted(uses.imported)]
    return Uses(*({name.partition(".")[0] for name in part} - _EXEMPT for part in names))


@cache
def _read_module(module: str) -> Uses:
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
                return _uses_in(ast.parse(file.read_bytes()), parent)
    return Uses(set(), set())


def _uses_in(module: ast.Module, package: str) -> Uses:
    """Find all imports, and changes such as `stripe.api_key = key` and `cloudinary.config(…)`."""
    bindings: list[tuple[str, str]] = []
    targets: set[str] = set()
    stack: list[ast.AST] = [module]
    while stack:
        match node := stack.pop():
            case ast.Import(names):
                bindings += ((n.asname or n.name.partition(".")[0], n.name) for n in names)
            case ast.ImportFrom(source, names, level):
                with suppress(ImportError):
                    base = resolve_name("." * level + (source or ""), package)
                    bindings += ((n.asname or n.name, f"{base}.{n.name}") for n in names)
            case ast.Assign([ast.Attribute(target) | ast.Subscript(target), *_]) | ast.Expr(
                ast.Call(target)
            ):
                targets.add(ast.unparse(target).partition(".")[0])
            case ast.If(ast.Name("TYPE_CHECKING") | ast.Attribute(attr="TYPE_CHECKING"), _, other):
                stack += other
            case _ if not isinstance(node, ast.expr):
                stack += ast.iter_child_nodes(node)
    changed = {name for variable, name in bindings if variable in targets}
    return Uses({name for _, name in bindings}, changed)
