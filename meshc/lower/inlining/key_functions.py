"""Inlining of key functions for `sort_by`, `group_by`, `min_by` and `max_by`.

    people.sort_by(fn one -> one.age end)

becomes

    items = people.to_python()
    List.adopt(by_plain_keys(items, [one.age for one in items]))

This saves a call per element. The static types also show whether Python can compare the keys
natively, which the runtime would otherwise have to determine on each call.
"""

import ast
from collections.abc import Callable, Sequence

from meshc.lower.core import Lowerer, Statements
from meshc.lower.inlining.callbacks import InlinedCallback, inlinable_callback
from meshc.lower.pyast.native_types import is_plain_type
from meshc.lower.pyast.option_result import EITHER
from meshc.lower.stdlib_inliner import Variant, construct_variant, python_list
from meshc.syntax import tree
from meshc.types.terms.term import TFun, Type, prune

Mapper = Callable[[ast.expr, InlinedCallback], ast.expr]
"""A function that lowers mapping a callback over a Python list to a new Python list."""


def with_keys(
    f: Lowerer, name: str, args: Sequence[tree.Expr | ast.expr], mapped: Mapper, out: Statements
) -> ast.expr | None:
    """Inline a call to a function in `WITH_KEYS`, or return None if that is not possible."""
    function = inlinable_callback(f, args[1], 1)
    if function is None:
        return None
    py = f.py
    items = f.spill(python_list(f, f.value(args[0], out)), out, "items")
    keys = mapped(items, function)
    if name == "List.group_by":
        return py.call(f.runtime("meshrt.std.list_groups", "group_by_keys"), [items, keys])
    is_plain = is_plain_type(_result(f, args[1]), ordered=True)
    if name == "List.sort_by":
        sort = f.runtime(
            "meshrt.values.collections.sorting", "by_plain_keys" if is_plain else "by_keys"
        )
        return f.adopt_list(py.call(sort, [items, keys]))
    keys = f.spill(keys, out, "keys")
    which = "min" if name == "List.min_by" else "max"
    if is_plain:
        place = py.method(keys, "index", [py.call(which, [keys])])
    else:
        place = py.call(
            f.runtime("meshrt.values.collections.sorting", "index_of_extreme"),
            [py.name(which), keys],
        )
    some = construct_variant(f, Variant("Some", py.subscript(items, place)))
    return EITHER(items, some, construct_variant(f, Variant("NONE", None)), **py.place)


def _result(f: Lowerer, function: tree.Expr | ast.expr) -> Type | None:
    type_ = f.type_of(function)
    type_ = None if type_ is None else prune(type_)
    return prune(type_.result) if isinstance(type_, TFun) else None
