"""Module variables that one step sets and another only reads, found without executing any code.

Two steps may run in different workers, so the reader would miss the value. A cache is no such
variable, because each step that reads it can also fill it.
"""

from __future__ import annotations

import ast
from collections.abc import Iterable
from functools import cache
from typing import Final, NamedTuple

from meshrt.python.workers.import_graph import bindings_in, parse_module

# The methods of the built-in collections that store a value.
_STORING: Final = frozenset({"add", "append", "extend", "insert", "setdefault", "update"})

_DEFINITIONS: Final = (ast.FunctionDef, ast.AsyncFunctionDef, ast.ClassDef)


class _Accesses(NamedTuple):
    """The dotted names that some code mentions, and those of them that it evidently changes."""

    read: set[str]
    written: set[str]


def passed_between(steps: Iterable[tuple[str, ...]]) -> list[str]:
    """Return the dotted names of such variables. A step is given as the names that it calls."""
    accesses = [_reached_from(names) for names in steps]
    written: set[str] = set().union(*(step.written for step in accesses))
    return sorted({name for step in accesses for name in step.read - step.written} & written)


def _reached_from(names: Iterable[str]) -> _Accesses:
    """Return the accesses of some functions and their callees to own top-level objects."""
    reached = _Accesses(set(), set())
    stack = [*names]
    while stack:
        if (name := _origin(stack.pop())) and name not in reached.read:
            reached.read.add(name)
            accesses = _accesses_of(name)
            reached.written.update(filter(None, map(_origin, sorted(accesses.written))))
            stack += sorted(accesses.read)
    return reached


def _origin(dotted: str) -> str:
    """Return the top-level object of an own module to which a name belongs, or ""."""
    seen: set[str] = set()
    while dotted not in seen:
        seen.add(dotted)
        parts = dotted.split(".")
        ends = range(len(parts), 0, -1)
        end = next((end for end in ends if parse_module(".".join(parts[:end]))), len(parts))
        if end == len(parts):
            break
        if (source := _imports_of(".".join(parts[:end])).get(parts[end])) is None:
            return ".".join(parts[: end + 1])
        # The cut ends the search if an import extends the name in each round.
        dotted = ".".join([*source.split("."), *parts[end + 1 :]][:16])
    return ""


@cache
def _imports_of(module: str) -> dict[str, str]:
    """Return the dotted name of each variable that an import statement of a module binds."""
    parsed = parse_module(module)
    assert parsed is not None
    return {
        binding.variable: binding.value
        for node in ast.walk(parsed.tree)
        for binding in bindings_in(node, parsed.package)
    }


@cache
def _accesses_of(dotted: str) -> _Accesses:
    """Return the accesses in the body of a top-level function or class."""
    module, _, name = dotted.rpartition(".")
    parsed = parse_module(module)
    assert parsed is not None
    definitions = [d for d in parsed.tree.body if isinstance(d, _DEFINITIONS) and d.name == name]
    nodes = [node for definition in definitions for node in ast.walk(definition)]
    declared = {name for node in nodes if isinstance(node, ast.Global) for name in node.names}
    assigned = {n.id for n in nodes if isinstance(n, ast.Name) and isinstance(n.ctx, ast.Store)}
    local = {node.arg for node in nodes if isinstance(node, ast.arg)} | assigned
    changed: list[ast.AST] = [ast.Name(name) for name in sorted(declared & assigned)]
    for node in nodes:
        match node:
            case ast.Attribute(ctx=ast.Store()) | ast.Subscript(ctx=ast.Store()):
                changed.append(node)
            case ast.Call(ast.Attribute(owner, method)) if method in _STORING:
                changed.append(owner)

    def qualified(expressions: list[ast.AST]) -> set[str]:
        paths = filter(None, map(_path, expressions))
        return {".".join([module, *path]) for path in paths if path[0] not in local - declared}

    return _Accesses(qualified(nodes), qualified(changed))


def _path(node: ast.AST) -> list[str]:
    """Return the parts of an expression such as `a.b[key].c`, or none for any other."""
    match node:
        case ast.Name(name):
            return [name]
        case ast.Attribute(owner, name) if path := _path(owner):
            return [*path, name]
        case ast.Subscript(owner):
            return _path(owner)
    return []
