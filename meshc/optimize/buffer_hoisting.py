"""A loop that asks a list for items, which stays the same meanwhile, asks its buffer:

    while True:                                 items, start, size = code.items, code.start,
                                                code.stop - code.start
        step = List_get(code, at)               while True:
        …                                           step = items[start + at] if at >= 0 and at <
                                                    size else List_get(code, at) …

A call takes as long as the rest of a small step. (Versions of a list share a buffer, in which
nobody changes what one of them has: `meshrt.values.collections.list`.)
"""

from __future__ import annotations

import ast
from collections import Counter
from collections.abc import Collection, Iterator

from meshc.lower.checks.bounds import item_at
from meshc.lower.core import Lowerer
from meshc.lower.pyast.rewriting import Statements, replace, rewritten, stored_names
from meshc.lower.pyast.walking import parts_of, walk

_FUNCTIONS = (ast.Lambda, ast.FunctionDef)


def with_buffers(f: Lowerer, params: Collection[str], body: Statements) -> Statements:
    """The statements of a function whose loops ask the buffers of lists."""
    get = f.module.names.imports.get(("meshrt.std.list", "get"))
    if get is None:
        return body
    # A list that changes elsewhere in the function would be copied for that, if a variable still
    # had its buffer.
    stores = Counter(params)
    for statement in body:
        stores.update(
            node.id
            for node in walk(statement)
            if isinstance(node, ast.Name) and isinstance(node.ctx, ast.Store)
        )
    fixed = {name for name, count in stores.items() if count == 1}
    return _block(f, get, fixed, fixed.intersection(params), body)


def _block(f: Lowerer, get: str, fixed: set[str], bound: set[str], body: Statements) -> Statements:
    """Statements before which those of the variables `fixed`, which never change, that are `bound`
    have their values."""
    bound = set(bound)
    out: Statements = []
    for statement in body:
        asked: list[str] = []
        if isinstance(statement, ast.For | ast.While):
            asked = sorted(bound.intersection(_asked(get, statement)))
            for name in asked:
                before, statement = _with_buffer(f, get, name, statement)
                out.append(before)
        if isinstance(statement, ast.For | ast.While | ast.If):
            inner = {
                part: _block(f, get, fixed, bound.difference(asked), getattr(statement, part))
                for part in ("body", "orelse")
            }
            if inner["body"] != statement.body or inner["orelse"] != statement.orelse:
                statement = replace(statement, **inner)
        elif isinstance(statement, ast.Assign):
            bound |= fixed & stored_names(statement)
        out.append(statement)
    return out


def _asked(get: str, loop: ast.stmt) -> Iterator[str]:
    """The variables that a loop asks for items, but for functions in it, which may live longer."""
    stack: list[ast.AST] = [loop]
    while stack:
        node = stack.pop()
        if isinstance(node, _FUNCTIONS):
            continue
        name = _list_of(get, node)
        if name is not None:
            yield name.id
        stack.extend(parts_of(node))


def _list_of(get: str, node: ast.AST) -> ast.Name | None:
    """The variable in `get(variable, index)`."""
    if isinstance(node, ast.Call) and isinstance(node.func, ast.Name) and node.func.id == get:
        return node.args[0] if isinstance(node.args[0], ast.Name) else None
    return None


def _with_buffer(
    f: Lowerer, get: str, name: str, loop: ast.For | ast.While
) -> tuple[ast.stmt, ast.For | ast.While]:
    """What comes before a loop that asks the list `name` for items, and the loop."""
    py = f.py
    items, start, size = (f.temporary(hint) for hint in ("items", "start", "size"))

    def rule(node: ast.AST) -> ast.AST | None:
        if isinstance(node, _FUNCTIONS):
            return node
        if isinstance(node, ast.comprehension):
            # Python's grammar has no walrus where a comprehension takes its items from.
            return replace(node, ifs=[rewritten(test, rule) for test in node.ifs])
        found = _list_of(get, node)
        if found is None or found.id != name:
            return None
        assert isinstance(node, ast.Call)
        place = py.beside(node)
        answer = item_at(
            f,
            py.name(size),
            rewritten(node.args[1], rule),
            lambda at: py.subscript(py.name(items), py.binary(py.name(start), "+", at)),
            lambda at: py.call(node.func, [found, at]),
        )
        py.back(place)
        return answer

    before = py.beside(loop)
    given = py.name(name)
    begin, stop = py.attribute(given, "start"), py.attribute(given, "stop")
    parts = [py.attribute(given, "items"), begin, py.binary(stop, "-", begin)]
    made = py.assign_many([items, start, size], parts)
    py.back(before)
    return made, rewritten(loop, rule)
