"""Typing rules for `while`, `for`, `break` and `continue`."""

from collections.abc import Sequence
from functools import partial

from meshc.syntax import tree
from meshc.types.constraints.coercions import coerce, expect_coercible
from meshc.types.constraints.errors import WATCH_HELP, Origin
from meshc.types.constraints.impl_lookup import fits
from meshc.types.constraints.iteration import ItemBound, item_type
from meshc.types.constraints.rule_table import infer
from meshc.types.constraints.solver import Context, Deferred
from meshc.types.constraints.traits import bound_names, note_implicit
from meshc.types.environment.scopes import Env
from meshc.types.expressions.blocks import infer_block, is_never
from meshc.types.expressions.duplicate_bindings import check_bound_once
from meshc.types.expressions.loop_variables import check_loop_names, check_loop_pattern
from meshc.types.expressions.lost_updates import check_while
from meshc.types.expressions.operators import expect_bool
from meshc.types.expressions.patterns import pattern_bindings
from meshc.types.expressions.unused_values import UNUSED, is_dropped
from meshc.types.terms.print import show
from meshc.types.terms.term import (
    ERROR,
    NEVER,
    UNIT,
    TCon,
    TTuple,
    TVar,
    Type,
    built_in_name,
    children,
    list_of,
    map_of,
    prune,
)


def infer_while(cx: Context, env: Env, node: tree.While, hint: Type | None) -> Type:
    condition = infer(cx, env, node.condition)
    expect_bool(cx, node.condition, condition, "condition")
    infer_block(cx, Env(env, env.frame, True), node.body, UNUSED)
    check_while(cx, env, node)
    cx.discarded.append(node.body)
    return UNIT


def infer_for(cx: Context, env: Env, node: tree.For, hint: Type | None) -> Type:
    iterable = infer(cx, env, node.iterable)
    note_implicit(cx, node, "Iterable", iterable)
    inner = Env(env, env.frame, True)
    items = [cx.fresh() for _ in node.names or (node.pattern,)]
    for name, item in zip(node.names, items, strict=False):
        inner.names[name] = item
    if node.braces and len(items) > 1 and not _is_iterable_but_map(iterable):
        expected = map_of(items[0], items[1])
        failure = cx.unify(expected, iterable, node.iterable.span)
        if failure is not None:
            _not_iterable(cx, node, iterable, "a map")
            for item in items:
                cx.unify(item, ERROR, node.iterable.span)
    elif len(items) == 1 and _has_iterable_bound(iterable):
        cx.add_constraint(
            iterable, ItemBound(items[0], span=node.iterable.span), node.iterable.span
        )
    else:

        def default() -> None:
            cx.unify(iterable, list_of(cx.fresh()), node.iterable.span)

        waiting = Deferred(iterable, tuple(items), partial(_iterate, cx, node, items), default)
        cx.wait(waiting, node.iterable.span, items[:1])
    check_loop_names(cx, node, items[0])
    if node.pattern is not None:
        errors = cx.errors
        check_bound_once(cx, [node.pattern])
        origin = Origin(node.iterable.span, "its items have type {}", items[0])
        inner.names.update(pattern_bindings(cx, node.pattern, items[0], origin))
        if cx.errors == errors:
            check_loop_pattern(cx, node, node.pattern)
    if node.guard is not None:
        expect_bool(cx, node.guard, infer(cx, inner, node.guard), "filter")
    if is_dropped(hint):
        infer_block(cx, inner, node.body, UNUSED)
        cx.discarded.append(node.body)
        return UNIT
    body = infer_block(cx, inner, node.body)
    return list_of(cx.fresh() if is_never(body) else body)


def _is_iterable_but_map(iterable: Type) -> bool:
    pruned = prune(iterable)
    return isinstance(pruned, TCon) and pruned.built_in != "Map"


def _has_iterable_bound(iterable: Type) -> bool:
    """Return whether a type is a variable with an Iterable or Iterator bound."""
    pruned = prune(iterable)
    return isinstance(pruned, TVar) and (
        not {"Iterable", "Iterator"}.isdisjoint(bound_names(pruned))
        or any(isinstance(bound, ItemBound) and bound.is_written for bound in pruned.bounds or ())
    )


def _iterate(cx: Context, node: tree.For, items: Sequence[Type], iterable: Type) -> None:
    """Unify the types of the loop variables with the item type of the now known iterable."""
    span = node.iterable.span
    is_over_keys = built_in_name(iterable) == "Map" and node.pattern is None
    element = children(iterable)[0] if is_over_keys else item_type(cx, iterable, span)
    pair = TTuple(tuple(items))
    if len(items) > 1 and element is not None and element is not ERROR:
        if fits(pair, element, converts=True) and coerce(cx, pair, element, span) is None:
            return
        element = None
    if element is None:
        expected_text = "a map or pairs" if len(items) > 1 else "a list, map, set or range"
        _not_iterable(cx, node, iterable, expected_text)
        element = ERROR
    for item in items:
        label = "its items have type {found}, but the loop uses them as {expected}"
        expect_coercible(cx, item, element, span, label, helps=[])


def _not_iterable(cx: Context, node: tree.For, iterable: Type, expected_text: str) -> None:
    helps = []
    if built_in_name(iterable) == "Watch":
        helps = [WATCH_HELP, "`Watch.subscribe` sends this process the later values as messages"]
    elif isinstance(iterable, TCon) and iterable.module is not None and len(node.names) == 1:
        helps = [f"add `impl Iterable for {iterable.name}`"]
    cx.error(
        "E0001",
        f"expected {expected_text}, found {show(iterable)}",
        node.iterable.span,
        label=f"`for` cannot iterate over a value of type {show(iterable)}",
        helps=helps,
    )


def infer_jump(cx: Context, env: Env, node: tree.Break | tree.Continue, hint: Type | None) -> Type:
    if not env.in_loop:
        code, word = ("E0032", "break") if isinstance(node, tree.Break) else ("E0033", "continue")
        label = "not inside a `while` or `for` of this function"
        cx.error(code, f"`{word}` outside of loop", node.span, label=label)
    return NEVER
