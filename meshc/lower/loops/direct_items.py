"""Lists that are asked for an item without a call, which would take longer than all else:

    List_head(coins)            coins.items[coins.start] if coins.start != coins.stop else List_head(coins)

`List.get` is written out in loops only, where it pays to read more.
"""

from __future__ import annotations

import ast
from collections.abc import Callable

from meshc.lower.core import Lowerer
from meshc.lower.loops.items import item_at
from meshc.lower.python.expressions import is_stable, is_unnoticed
from meshc.lower.python.rewriting import Statements, all_rewritten, is_name, replace, rewritten


def with_direct_items(f: Lowerer, body: Statements) -> Statements:
    """The statements of a function with such lists. It comes last, since others look for the calls."""
    imports = f.module.names.imports
    head, get = (imports.get(("meshrt.std.list", name)) for name in ("head", "get"))

    def of_list(node: ast.AST, name: str | None) -> ast.Call | None:
        """The node, if it calls that function for a variable, or a field of one."""
        if name is None or not isinstance(node, ast.Call) or not is_name(node.func, name):
            return None
        items = node.args[0]
        return node if is_stable(items) and not is_name(items, "EMPTY_LIST") else None

    def unless_missing(
        node: ast.AST, name: str | None, rule: Callable[[ast.AST], ast.AST | None]
    ) -> ast.AST | None:
        """An item whose place has been checked, with the call that says that there is none as it is."""
        if not isinstance(node, ast.IfExp) or of_list(node.orelse, name) is None:
            return None
        parts = {part: rewritten(getattr(node, part), rule) for part in ("test", "body")}
        return ast.IfExp(**{**vars(node), **parts})

    def heads(node: ast.AST) -> ast.AST | None:
        known = unless_missing(node, head, heads)
        if known is not None:
            return known
        call = of_list(node, head)
        return None if call is None else _head(f, call)

    def items(node: ast.AST) -> ast.AST | None:
        if isinstance(node, ast.Lambda | ast.FunctionDef):
            return node
        known = unless_missing(node, get, items)
        if known is not None:
            return known
        if isinstance(node, ast.comprehension):
            # Python's grammar has no walrus where a comprehension takes its items from.
            return replace(node, ifs=[rewritten(test, items) for test in node.ifs])
        call = of_list(node, get)
        return None if call is None or not is_unnoticed(call.args[1]) else _item(f, call)

    def loops(node: ast.AST) -> ast.AST | None:
        if isinstance(node, ast.Lambda | ast.FunctionDef):
            return node
        return (
            rewritten(node, items) if isinstance(node, ast.For | ast.While | ast.ListComp) else None
        )

    if head is not None:
        body = all_rewritten(body, heads)
    return body if get is None else all_rewritten(body, loops)


def _head(f: Lowerer, call: ast.Call) -> ast.expr:
    py = f.py
    place = py.beside(call)
    start, stop = (py.attribute(call.args[0], end) for end in ("start", "stop"))
    item = py.subscript(py.attribute(call.args[0], "items"), start)
    answer = py.choose(py.compare(start, "!=", stop), item, call)
    py.back(place)
    return answer


def _item(f: Lowerer, call: ast.Call) -> ast.expr:
    py = f.py
    place = py.beside(call)
    found, index = call.args
    start, stop = (py.attribute(found, end) for end in ("start", "stop"))
    answer = item_at(
        f,
        py.binary(stop, "-", start),
        index,
        lambda at: py.subscript(py.attribute(found, "items"), py.binary(start, "+", at)),
        lambda at: py.call(call.func, [found, at]),
    )
    py.back(place)
    return answer
