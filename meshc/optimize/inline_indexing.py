"""Lists that are asked for an item without a call, which would take longer than all else:

    List_head(coins)     coins.items[coins.start] if coins.start != coins.stop else List_head(coins)

`List.get` is written out only in loops and the functions that these call, where it pays to read
more.
"""

from __future__ import annotations

import ast
from collections.abc import Callable

from meshc.lower.checks.bounds import item_at
from meshc.lower.core import Lowerer, ModuleContext
from meshc.lower.pyast.queries import all_names, is_stable, is_unnoticed
from meshc.lower.pyast.rewriting import Statements, all_rewritten, is_name, replace, rewritten
from meshc.lower.pyast.walking import walk
from meshc.optimize.buffer_hoisting import with_buffers
from meshc.optimize.hot_code import repeated_functions


def inline_indexing(module: ModuleContext, body: Statements) -> None:
    """Give the functions among the statements of a module such bodies. It comes late, since others
    look for the calls."""
    askers = {module.names.imports.get(("meshrt.std.list", n)) for n in ("head", "last", "get")}
    repeated = repeated_functions(body) if askers != {None} else set()
    for outer in body:
        if isinstance(outer, ast.FunctionDef) and not askers.isdisjoint(all_names(outer)):
            f = module.reopened(outer)
            for node in walk(outer):
                if isinstance(node, ast.FunctionDef):
                    params = [arg.arg for arg in node.args.args]
                    statements = with_buffers(f, params, node.body)
                    node.body = _with_direct_items(
                        f, statements, is_repeated=outer.name in repeated
                    )


def _with_direct_items(f: Lowerer, body: Statements, *, is_repeated: bool) -> Statements:
    imports = f.module.names.imports
    head, last, get = (imports.get(("meshrt.std.list", n)) for n in ("head", "last", "get"))

    def of_list(node: ast.AST, name: str | None) -> ast.Call | None:
        """The node, if it calls that function for a variable, or a field of one."""
        if name is None or not isinstance(node, ast.Call) or not is_name(node.func, name):
            return None
        items = node.args[0]
        return node if is_stable(items) and not is_name(items, "EMPTY_LIST") else None

    def unless_missing(
        node: ast.AST, name: str | None, rule: Callable[[ast.AST], ast.AST | None]
    ) -> ast.AST | None:
        """An item whose place has been checked, with the call that says that there is none as it
        is."""
        if not isinstance(node, ast.IfExp) or of_list(node.orelse, name) is None:
            return None
        parts = {part: rewritten(getattr(node, part), rule) for part in ("test", "body")}
        return ast.IfExp(**{**vars(node), **parts})

    def ends(node: ast.AST) -> ast.AST | None:
        if isinstance(node, ast.FunctionDef):
            return node
        if isinstance(node, ast.Lambda):
            # It stays the same node, by which it is known whether it travels.
            node.body = rewritten(node.body, ends)
            return node
        for name in (head, last):
            known = unless_missing(node, name, ends)
            if known is not None:
                return known
            call = of_list(node, name)
            if call is not None:
                return _end(f, call, is_head=name == head)
        return None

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

    if head or last:
        body = all_rewritten(body, ends)
    return body if get is None else all_rewritten(body, items if is_repeated else loops)


def _end(f: Lowerer, call: ast.Call, *, is_head: bool) -> ast.expr:
    py = f.py
    place = py.beside(call)
    start, stop = (py.attribute(call.args[0], end) for end in ("start", "stop"))
    at = start if is_head else py.binary(stop, "-", py.constant(1))
    item = py.subscript(py.attribute(call.args[0], "items"), at)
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
