"""In a chain of changes of a table or a list, whatever reads that as it was comes first:

    stock.put(a, 1).put(b, stock.get(b) - 1)        value = stock.get(b, 0) - 1
                                                    stock.put(a, 1).put(b, value)

Nobody can notice when a plain key is put, or an item whose index has been checked. On the right the
old version is not needed any more, so it can be changed in place; on the left the two versions
would take their dict from one another.
"""

from __future__ import annotations

import ast

from meshc.lower.core import Lowerer, Statements
from meshc.lower.pyast.builder import KEYED, METHOD
from meshc.lower.pyast.queries import is_stable, loaded_names
from meshc.lower.pyast.rewriting import mentions, replace

_CHANGES = ("add", "delete", "put", "remove")


def read_first(f: Lowerer, values: list[ast.expr], out: Statements) -> list[ast.expr]:
    """The arguments of a change of a table, which is the first of them."""
    table, *others = values
    first = table
    while (change := _change(first)) is not None:
        first = change.value
    if first is table or not is_stable(first) or not mentions(others, *loaded_names(first)):
        return values
    table = _with_names(f, table, first, out)
    return [table, *(f.saved(value, out) for value in others)]


def _change(value: ast.expr) -> ast.Attribute | None:
    """The method that a value calls, if that changes a table with plain keys, or sets an item of a
    list."""
    method = value.func if isinstance(value, ast.Call) else None
    if isinstance(method, METHOD) and method.attr == "replaced":
        return method
    return method if isinstance(method, KEYED) and method.attr in _CHANGES else None


def _with_names(f: Lowerer, table: ast.expr, first: ast.expr, out: Statements) -> ast.expr:
    """The changes of `first` with variables for their arguments."""
    method = _change(table)
    if method is None:
        return table
    assert isinstance(table, ast.Call)
    method = replace(method, value=_with_names(f, method.value, first, out))
    changed = replace(table, func=method, args=[f.saved(value, out) for value in table.args])
    if method.attr == "replaced":
        before = f.py.beside(table)
        out.append(_checked(f, first, changed.args[0]))
        f.py.back(before)
    f.module.value_types[changed] = f.type_of(table)
    return changed


def _checked(f: Lowerer, items: ast.expr, index: ast.expr) -> ast.stmt:
    """What panics as `List.set` does."""
    py = f.py
    size = py.call("len", [items])
    is_index = ast.Compare(py.constant(0), [ast.LtE(), ast.Lt()], [index, size], **py.place)
    fails = py.call(f.runtime("meshrt.values.collections.unboxed", "no_item"), [items, index])
    return py.if_(py.not_(is_index), [py.expression(fails)])
