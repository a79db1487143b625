"""Inlining of search functions, and of `map` and `and_then` on Option and Result.

xs.find(fn x -> x > 2 end).map(fn x -> x * 2 end)       found = NONE
                                                        for x in xs:
                                                            if x > 2:
                                                                found = Some(x)
                                                                break
                                                        if found.__class__ is Some:
                                                            …
"""

import ast
from collections.abc import Sequence

from meshc.lower.core import Lowerer, Statements
from meshc.lower.inlining.callbacks import (
    InlinedCallback,
    Scope,
    inlinable_callback,
    only_value,
    rebuild,
)
from meshc.lower.pyast.native_types import is_plain_type
from meshc.lower.pyast.option_result import EITHER, OK, SOME
from meshc.lower.stdlib_inliner import (
    Variant,
    as_iterable,
    construct_variant,
    known_variant,
    python_list,
)
from meshc.syntax import tree
from meshc.types.terms.term import TCon, Type

_NOTHING = Variant("NONE", None)


def search(
    f: Lowerer, combinator: str, items: ast.expr, function: InlinedCallback, out: Statements
) -> ast.expr:
    """Inline `any`, `all`, `find` or `find_index` as a loop that exits once the result is known."""
    py = f.py
    items = as_iterable(f, items)
    scope = Scope(f, function)
    holds, result_name = (
        f.temporary("holds"),
        f.temporary("every" if combinator == "all" else "found"),
    )
    body = scope.body(holds)
    test = only_value(body, holds)
    body, test = (body, py.name(holds)) if test is None else ([], test)
    names = payload_names = scope.names[0]
    if combinator == "find_index":
        payload_names = f.temporary("at")
        names, items = [payload_names, names], py.call("enumerate", [items])
    if combinator in ("any", "all"):
        otherwise, result = py.constant(combinator == "all"), py.constant(combinator == "any")
    else:
        otherwise = construct_variant(f, _NOTHING)
        result = construct_variant(f, Variant("Some", rebuild(f, payload_names)))
    decides = py.negate(test) if combinator == "all" else test
    body.append(py.if_(decides, [py.assign(result_name, result), py.break_()]))
    out += [py.assign(result_name, otherwise), py.for_(names, items, body)]
    return py.name(result_name)


def leading(
    f: Lowerer, method: str, items: ast.expr, function: InlinedCallback, out: Statements
) -> ast.expr:
    """Inline `take_while` or `drop_while` by counting the prefix and calling `method`."""
    py = f.py
    items = f.spill(items, out, "items")
    scope = Scope(f, function)
    holds, count = f.temporary("holds"), f.temporary("count")
    body = scope.body(holds)
    test = only_value(body, holds)
    body, test = (body, py.name(holds)) if test is None else ([], test)
    body += [py.if_(py.negate(test), [py.break_()]), py.augment(count, "+", py.constant(1))]
    out += [py.assign(count, py.constant(0)), py.for_(scope.names[0], items, body)]
    return py.operation(items, method, [py.name(count)])


def find_map(f: Lowerer, items: ast.expr, function: InlinedCallback, out: Statements) -> ast.expr:
    """Inline `find_map` as a loop that exits at the first `Some`."""
    py = f.py
    items = as_iterable(f, items)
    scope = Scope(f, function)
    option = f.temporary("found")
    body = scope.body(option)
    nothing = construct_variant(f, _NOTHING)
    body.append(py.if_(py.compare(py.name(option), "is not", nothing), [py.break_()]))
    out += [py.assign(option, nothing), py.for_(scope.names[0], items, body)]
    return py.name(option)


def min_or_max(
    f: Lowerer, which: str, operand: tree.Expr | ast.expr, type_: Type | None, out: Statements
) -> ast.expr:
    """Inline `List.min` or `List.max`."""
    py = f.py
    first, named = f.bind_for_reuse(python_list(f, f.value(operand, out)), "items")
    if isinstance(type_, TCon) and type_.args and is_plain_type(type_.args[0], ordered=True):
        best = py.call(which, [named])
    else:
        place = py.call(
            f.runtime("meshrt.values.collections.sorting", "index_of_extreme"),
            [py.name(which), named],
        )
        best = py.subscript(named, place)
    some = construct_variant(f, Variant("Some", best))
    return EITHER(first, some, construct_variant(f, _NOTHING), **f.py.place)


def inline_chained_call(
    f: Lowerer, name: str, args: Sequence[tree.Expr | ast.expr], out: Statements
) -> ast.expr | None:
    """Inline a call to a function in `CHAINED`, or return None if that is not possible."""
    function = inlinable_callback(f, args[1], 1)
    if function is None:
        return None
    py = f.py
    ref = SOME if name.startswith("Option.") else OK
    value = f.value(args[0], out)
    either = known_variant(value)
    if either is None:
        value = f.spill(value, out, "outcome")
        test = py.class_is(value, f.runtime("meshrt.values", ref.name))
        payload: ast.expr | None = py.field(value, "_0", ref)
        failure = value if ref is OK else construct_variant(f, _NOTHING)
    else:
        test, success, other = either
        if success.name != ref.name:
            test, success, other = py.negate(test), other, success
        payload, failure = success.payload, construct_variant(f, other)
    assert payload is not None
    scope = Scope(f, function)
    result = f.temporary("outcome")
    inner = f.temporary("value") if name.endswith(".map") else result
    body = scope.body(inner)
    short = only_value(body, inner)
    if inner != result:
        success = Variant(ref.name, short or py.name(inner))
        body = [*([] if short else body), py.assign(result, construct_variant(f, success))]
    elif short is not None:
        body = [py.assign(result, short)]
    out.append(
        py.if_(test, [py.unpack(scope.names[0], payload), *body], [py.assign(result, failure)])
    )
    return py.name(result)
