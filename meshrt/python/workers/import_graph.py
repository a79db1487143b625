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


class ParsedModule(NamedTuple):
    """The syntax tree of a file, and the package of its relative imports."""

    tree: ast.Module
    package: str


class Binding(NamedTuple):
    """An imported name. `import a.b` binds the `variable` `a` to the `value` `a`."""

    variable: str
    value: str
    imported: str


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
def parse_module(module: str) -> ParsedModule | None:
    """Parse an own module. Return None for any other name, or if the file is invalid."""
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
                return ParsedModule(ast.parse(file.read_bytes()), parent)
    return None


def bindings_in(node: ast.AST, package: str) -> list[Binding]:
    """Return the bindings of an import statement in `package`, or none for any other node."""
    match node:
        case ast.Import(names):
            tops = [(n, n.name.partition(".")[0]) for n in names]
            return [
                Binding(n.asname or top, n.name if n.asname else top, n.name) for n, top in tops
            ]
        case ast.ImportFrom(source, names, level):
            with suppress(ImportError):
                base = resolve_name("." * level + (source or ""), package)
                return [Binding(n.asname or n.name, *[f"{base}.{n.name}"] * 2) for n in names]
    return []


@cache
def _read_module(module: str) -> Uses:
    """Find all imports, and changes such as `stripe.api_key = key` and `cloudinary.config(…)`."""
    if (parsed := parse_module(module)) is None:
        return Uses(set(), set())
    bindings: list[Binding] = []
    targets: set[str] = set()
    stack: list[ast.AST] = [parsed.tree]
    while stack:
        match node := stack.pop():
            case ast.Import() | ast.ImportFrom():
                bindings += bindings_in(node, parsed.package)
            case ast.Assign([ast.Attribute(target) | ast.Subscript(target), *_]) | ast.Expr(
                ast.Call(target)
            ):
                targets.add(ast.unparse(target).partition(".")[0])
            case ast.If(ast.Name("TYPE_CHECKING") | ast.Attribute(attr="TYPE_CHECKING"), _, other):
                stack += other
            case _ if not isinstance(node, ast.expr):
                stack += ast.iter_child_nodes(node)
    changed = {binding.imported for binding in bindings if binding.variable in targets}
    return Uses({binding.imported for binding in bindings}, changed)
