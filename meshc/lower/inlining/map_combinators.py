"""Inlining of `Map.update` and `Map.merge_with`, which compute a new value from an existing value.

    totals.merge_with(more, fn a, b -> a + b end)

becomes

    for key, b in more.pairs():
        a = totals.get(key, ABSENT)
        totals = totals.put(key, b if a is ABSENT else a + b)
"""

import ast
from collections.abc import Sequence

from meshc.lower.core import Lowerer, Statements
from meshc.lower.inlining.callbacks import InlinedCallback, Scope, inlinable_callback, only_value
from meshc.lower.inlining.pure_constructors import is_pure_construction
from meshc.syntax import tree

Operands = Sequence[tree.Expr | ast.expr]


def inline_map_update(f: Lowerer, args: Operands, out: Statements) -> ast.expr | None:
    """Inline `Map.update`, or return None if that is not possible."""
    function = _of_names(f, args[-1], 1)
    if function is None:
        return None
    table, key, initial = f.values(args[:-1], out)
    table, key = f.spill(table, out, "table"), f.spill(key, out, "key")
    if not is_pure_construction(f, initial):
        initial = f.spill(initial, out)
    value = _next_value(f, Scope(f, function), table, key, initial, out)
    return f.tag_native_keys(f.py.operation(table, "put", [key, value]))


def merged_with(f: Lowerer, args: Operands, out: Statements) -> ast.expr | None:
    """Inline `Map.merge_with`, or return None if that is not possible."""
    function = _of_names(f, args[-1], 2)
    if function is None:
        return None
    py = f.py
    first, other = f.values(args[:-1], out)
    name, key = f.temporary("table"), f.temporary("key")
    out.append(py.assign(name, first))
    table = py.name(name)
    f.module.value_types[table] = f.type_of(first)
    scope = Scope(f, function)
    other_value = scope.names[1]
    assert isinstance(other_value, str)
    body: Statements = []
    value = _next_value(f, scope, table, py.name(key), py.name(other_value), body)
    body.append(
        py.assign(name, f.tag_native_keys(py.operation(table, "put", [py.name(key), value])))
    )
    out.append(py.for_([key, other_value], py.operation(other, "pairs", []), body))
    return table


def _of_names(f: Lowerer, function: tree.Expr | ast.expr, count: int) -> InlinedCallback | None:
    """Return the inlinable form of a callback that does not destructure its arguments, or None."""
    callback = inlinable_callback(f, function, count)
    if callback is None or not all(
        isinstance(p, tree.PName | tree.PWildcard) for p in callback.patterns
    ):
        return None
    return callback


def _next_value(
    f: Lowerer, scope: Scope, table: ast.expr, key: ast.expr, initial: ast.expr, out: Statements
) -> ast.expr:
    """Return the callback applied to the value for `key`, or `initial` if the key is absent.

    This also exits `scope`.
    """
    before = scope.names[0]
    assert isinstance(before, str)
    value = f.temporary("value")
    body = scope.body(value)
    absent = f.py.name(f.runtime("meshrt.values", "ABSENT"))
    lookup = f.tag_native_keys(f.py.operation(table, "get", [key, absent]))
    changed = only_value(body, value)
    if changed is not None:
        is_present = f.py.compare(f.py.walrus(before, lookup), "is not", absent)
        return f.py.choose(is_present, changed, initial)
    out.append(f.py.assign(before, lookup))
    is_present = f.py.compare(f.py.name(before), "is not", absent)
    out.append(f.py.if_(is_present, body, [f.py.assign(value, initial)]))
    return f.py.name(value)
