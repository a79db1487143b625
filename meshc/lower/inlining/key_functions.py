"""Library functions that first ask a function for the key of each element get the keys from a loop:

    people.sort_by(fn one -> one.age end)

becomes

    items = people.to_python()
    List.adopt(by_plain_keys(items, [one.age for one in items]))

That saves a call for each element, and the types tell whether C code can compare the keys, which
the library would have to find out each time.
"""

from __future__ import annotations

import ast
from collections.abc import Callable, Sequence

from meshc.lower.core import Lowerer, Statements
from meshc.lower.inlining.callbacks import InlinedCallback, each
from meshc.lower.inlining.search_combinators import distinct
from meshc.lower.pyast.native_types import is_plain_type
from meshc.lower.pyast.option_result import EITHER
from meshc.lower.stdlib_inliner import Variant, made, python_list
from meshc.syntax import tree
from meshc.types.terms.term import TFun, Type, prune

WITH_KEYS = frozenset({"List.group_by", "List.max_by", "List.min_by", "List.sort_by"})

Mapper = Callable[[ast.expr, InlinedCallback], ast.expr]
"""Gives the Python list of what a function makes of the items of another."""


def with_keys(
    f: Lowerer,
    name: str,
    args: Sequence[tree.Expr | ast.expr],
    type_: Type | None,
    mapped: Mapper,
    out: Statements,
) -> ast.expr | None:
    """One of `WITH_KEYS`, whose result has that type; None where it has to be called."""
    function = each(f, args[1], 1)
    if function is None:
        return None
    py = f.py
    items = f.saved(python_list(f, f.value(args[0], out)), out, "items")
    keys = mapped(items, function)
    if name == "List.group_by":
        return py.call(f.runtime("meshrt.std.list_groups", "grouped"), [items, keys])
    is_plain = is_plain_type(_result(f, args[1]), ordered=True)
    if name == "List.sort_by":
        sort = f.runtime(
            "meshrt.values.collections.sorting", "by_plain_keys" if is_plain else "by_keys"
        )
        return f.adopted(py.call(sort, [items, keys]))
    keys = f.saved(keys, out, "keys")
    which = "min" if name == "List.min_by" else "max"
    if is_plain:
        place = py.method(keys, "index", [py.call(which, [keys])])
    else:
        place = py.call(
            f.runtime("meshrt.values.collections.sorting", "place_of"), [py.name(which), keys]
        )
    found = made(f, Variant("Some", py.subscript(items, place)))
    return distinct(f, EITHER(items, found, made(f, Variant("NONE", None)), **py.place), type_)


def _result(f: Lowerer, function: tree.Expr | ast.expr) -> Type | None:
    type_ = f.type_of(function)
    type_ = None if type_ is None else prune(type_)
    return prune(type_.result) if isinstance(type_, TFun) else None
