"""How a self tail call gives its parameters their new values.

The assignments are made one after another, in an order in which none needs the old value of a
parameter that has changed, if there is such an order; CPython then appends to a text in place
(`text = text + …`, and nothing else, is what it looks for). A parameter that becomes a changed
version of itself gives the old version up: the library's `…_owned` methods may then change it in
place (`meshrt.values.collections.uniqueness`).
"""

from __future__ import annotations

import ast
from collections.abc import Collection, Sequence

from meshc.lower.core import Lowerer, Statements
from meshc.lower.pyast.builder import KEYED, MATCHED, METHOD
from meshc.lower.pyast.queries import is_pure, is_stable, is_unnoticed, loaded_names
from meshc.lower.pyast.rewriting import (
    assigned,
    is_name,
    occurrences,
    replace,
    rewritten,
    stored_names,
)
from meshc.lower.pyast.walking import walk
from meshc.syntax import tree

_OWNED_FUNCTIONS = {
    ("meshrt.std.list", "append"): "append_owned",
    ("meshrt.std.list", "concat"): "concat_owned",
    ("meshrt.std.list_search", "set_item"): "replaced_owned",
    ("meshrt.std.map", "put"): "put_owned",
    ("meshrt.std.map", "update"): "update_owned",
    ("meshrt.std.set", "add"): "add_owned",
    ("meshrt.std.set", "insert"): "add_owned",
}
_OWNED_METHODS = {
    "add": "add_owned",
    "append": "append_owned",
    "concat": "concat_owned",
    "delete": "delete_owned",
    "put": "put_owned",
    "remove": "delete_owned",
    "replaced": "replaced_owned",
}
"""What is called in place of a method where the value is given up
(`meshrt.values.collections.uniqueness`)."""


def update(
    f: Lowerer,
    params: Sequence[str],
    nodes: Sequence[object],
    values: Sequence[ast.expr],
    *,
    observed: bool = False,
) -> Statements:
    """The assignments of `values`, lowered from `nodes` where those are expressions. If the
    parameters are `observed`, other code reads them at any time."""
    moves = [
        (param, value, node)
        for param, value, node in zip(params, values, nodes, strict=True)
        if not is_name(value, param)
    ]
    if observed and moves:
        return [f.py.assign_many([param for param, _, _ in moves], [v for _, v, _ in moves])]
    out: Statements = []
    moves = _sequence(f, moves, out)
    loads = [loaded_names(value) for _, value, _ in moves]
    start = 0
    while start < len(moves):
        # A group ends where no value behind it needs a parameter that it changes.
        stop = start + 1
        at = start
        while at < stop:
            for later in range(len(moves) - 1, stop - 1, -1):
                if moves[at][0] in loads[later]:
                    stop = later + 1
                    break
            at += 1
        group = moves[start:stop]
        if len(group) == 1:
            param, value, node = group[0]
            out.append(f.py.assign(param, in_place(f, param, value, node)))
        else:
            out.append(f.py.assign_many([m[0] for m in group], [m[1] for m in group]))
        start = stop
    return out


def without_early_growth(before: Statements, values: list[ast.expr]) -> Statements:
    """The statements that compute the arguments of a tail call, but for those that only keep a
    longer list in a variable because a later argument needs statements. That goes back into
    `values`, where it shows how the parameter grows: nobody can notice when `fresh ++ rest` is
    made."""
    kept: Statements = []
    for place, statement in enumerate(before):
        match assigned(statement):
            case name, ast.Call(
                ast.Attribute(whole, "concat" | "prepend") as method, [more]
            ) as value if isinstance(method, METHOD) and is_stable(whole) and is_stable(more):
                places = [at for at, each in enumerate(values) if is_name(each, name)]
                later = before[place + 1 :]
                is_only_there = len(places) == 1 and occurrences([*before, *values], [name]) == 2
                if is_only_there and not any(stored_names(s) & loaded_names(value) for s in later):
                    values[places[0]] = value
                    continue
        kept.append(statement)
    return kept


_Move = tuple[str, ast.expr, object]


def _sequence(f: Lowerer, moves: list[_Move], out: Statements) -> list[_Move]:
    """Make the assignments that can be made one after another: the old value of each such
    parameter is needed by no other, and what can fail or be noticed keeps its order. The others
    remain."""
    left = list(moves)
    loads = {param: loaded_names(value) for param, value, _ in moves}
    quiet = {param for param, value, _ in moves if _is_quiet(f, param, value)}
    at = 0
    while at < len(left):
        param, value, node = left[at]
        waits = any(param in loads[other] for other, _, _ in left if other != param)
        overtakes = any(earlier not in quiet for earlier, _, _ in left[:at])
        if waits or (overtakes and param not in quiet):
            at += 1
            continue
        out.append(f.py.assign(param, in_place(f, param, value, node)))
        del left[at]
        at = 0
    return left


def _is_quiet(f: Lowerer, param: str, value: ast.expr) -> bool:
    """Whether it does not matter when the value is computed: of numbers, tables with plain keys, or
    a list that grows by one item."""
    if is_unnoticed(rewritten(value, _operands)):
        return True
    changed = in_place(f, param, value)
    return (
        isinstance(changed, ast.Call)
        and isinstance(changed.func, ast.Attribute)
        and changed.func.attr == "append_owned"
        and is_pure(changed.func.value)
        and is_pure(changed.args[0])
    )


def _operands(node: ast.AST) -> ast.expr | None:
    """What is given to a method of a table with plain keys, which cannot fail."""
    if isinstance(node, ast.Call) and isinstance(node.func, KEYED):
        return rewritten(ast.Tuple([node.func.value, *node.args], ast.Load()), _operands)
    return None


def in_place(f: Lowerer, param: str, value: ast.expr, node: object = None) -> ast.expr:
    """The value in the form that may change the old value of `param`, which is given up: nothing
    reads it between the value and the assignment. `node` is what was lowered, if known."""
    before = f.py.beside(value)
    changed = _in_place(f, param, value, node)
    f.py.back(before)
    return changed


def _in_place(f: Lowerer, param: str, value: ast.expr, node: object) -> ast.expr:
    if isinstance(value, ast.Call) and not value.keywords:
        function = value.func
        if isinstance(function, ast.Name):
            known = next((k for k, n in f.module.names.imports.items() if n == function.id), None)
            owned = _OWNED_FUNCTIONS.get(known) if known is not None else None
            if owned is not None and is_name(value.args[0], param):
                return f.py.method(value.args[0], owned, value.args[1:])
        elif isinstance(function, METHOD) and is_name(function.value, param):
            owned = _OWNED_METHODS.get(function.attr)
            if owned == "concat_owned" and (single := only_item(value.args[0])) is not None:
                return f.py.method(function.value, "append_owned", [single])
            if owned is not None:
                return replace(value, func=replace(function, attr=owned))
    elif isinstance(value, ast.JoinedStr):
        first, *rest = value.values
        if isinstance(first, ast.FormattedValue) and is_name(first.value, param) and rest:
            return f.py.binary(first.value, "+", f.py.formatted(_parts(rest)))
    elif _is_text(f, node):
        pieces = _pieces(value)
        if len(pieces) > 2 and is_name(pieces[0], param):
            more = pieces[1]
            for piece in pieces[2:]:
                more = f.py.binary(more, "+", piece)
            return f.py.binary(pieces[0], "+", more)
    return value


_ASKING = ("head", "last")


def asked_item(f: Lowerer, node: ast.AST) -> tuple[str, str] | None:
    """`head` or `last`, and the variable of which `List.head` or `List.last` asks for that item."""
    if isinstance(node, ast.Call) and isinstance(node.func, ast.Name) and len(node.args) == 1:
        of = node.args[0]
        for which in _ASKING:
            known = f.module.names.imports.get(("meshrt.std.list", which))
            if node.func.id == known and isinstance(of, ast.Name):
                return which, of.id
    return None


def asked_of_nothing(f: Lowerer, node: ast.AST) -> ast.expr:
    """What a function, asked for an item in `node`, does where there is none: it panics."""
    assert isinstance(node, ast.Call)
    before = f.py.beside(node)
    panics = f.py.call(node.func, [f.py.name(f.runtime("meshrt.values", "EMPTY_LIST"))])
    f.py.back(before)
    return panics


def tail_checks(f: Lowerer, statement: ast.stmt, lists: Collection[str]) -> Statements:
    """What panics if a statement asks for the tail of one of some lists, and that is empty: for
    loops that take items off without the call."""
    py = f.py
    out: Statements = []
    for node in walk(statement):
        match node:
            case ast.Attribute(ast.Name(name) as of, "tail") if name in lists and not isinstance(
                node, MATCHED
            ):
                before = py.beside(node)
                is_empty = py.compare(py.attribute(of, "start"), "==", py.attribute(of, "stop"))
                fails = py.method(py.name(f.runtime("meshrt.values", "EMPTY_LIST")), "tail", [])
                out.append(py.if_(is_empty, [py.expression(fails)]))
                py.back(before)
    return out


def only_item(value: ast.expr) -> ast.expr | None:
    """The item of a list literal with one item."""
    if (
        isinstance(value, ast.Call)
        and isinstance(value.func, METHOD)
        and value.func.attr == "adopt"
        and isinstance(value.args[0], ast.List)
        and len(value.args[0].elts) == 1
    ):
        return value.args[0].elts[0]
    return None


def _is_text(f: Lowerer, node: object) -> bool:
    return isinstance(node, tree.Binary) and f.type_name(node) == "String"


def _pieces(value: ast.expr) -> list[ast.expr]:
    """What a sum adds up, from left to right."""
    pieces: list[ast.expr] = []
    while isinstance(value, ast.BinOp) and isinstance(value.op, ast.Add):
        pieces.append(value.right)
        value = value.left
    pieces.append(value)
    return pieces[::-1]


def _parts(values: Sequence[ast.expr]) -> list[str | ast.expr]:
    return [
        str(value.value)
        if isinstance(value, ast.Constant)
        else value.value
        if isinstance(value, ast.FormattedValue)
        else value
        for value in values
    ]
