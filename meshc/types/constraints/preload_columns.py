"""Columns of rows that `Repo.preload` gives: a text, a row or a list of rows.

Such a row is a `Map<String, Any>`. What `Map.get` gives there has the type that the context
demands, which the running program checks (`meshrt.sql.row_decoding.loaded_column`). Nothing else is
known of an `Any`, so it can only be printed and compared.
"""

from __future__ import annotations

from meshc.syntax.tree import Span
from meshc.types.constraints.iteration import ItemBound
from meshc.types.constraints.solver import Context, Deferred
from meshc.types.terms.print import show
from meshc.types.terms.term import ANYTHING, STRING, TCon, TVar, Type, list_of, map_of, prune

ANY = TCon("Any")

_WORDS = (
    "a column is a String, a row is a Map<String, String> or, with loaded rows inside, a "
    "Map<String, Any>"
)


def column_type(cx: Context, declared: Type, span: Span) -> Type:
    """The type of a value taken out of a map whose values have the type `declared`."""
    if prune(declared) != ANY:
        return declared
    found = cx.fresh()
    _decide(cx, found, span)
    return found


def shape(type_: Type | None) -> tuple[str, ...] | None:
    """What the running program compares a column of that type with, from the outside in; None if
    the type is that of no column."""
    known = prune(type_) if type_ is not None else None
    if known in (STRING, ANY):
        return (known.name,)
    if isinstance(known, TCon) and known.module is None and known.name in ("List", "Map"):
        inner = shape(known.args[-1])
        return None if inner is None else (known.name, *inner)
    return None


def _decide(cx: Context, type_: Type, span: Span) -> None:
    """Demand that a type be that of a column, and that all of it be decided."""
    known = prune(type_)
    if isinstance(known, TVar):
        waiting = Deferred(
            known,
            (),
            lambda found: _decide(cx, found, span),
            lambda: _default(cx, known, span),
        )
        waiting.late = True
        cx.open.append(waiting)
        cx.bound(known, waiting, span)
    elif isinstance(known, TCon) and known.module is None and known.name == "List":
        _decide(cx, known.args[0], span)
    elif isinstance(known, TCon) and known.module is None and known.name == "Map":
        cx.unify(known.args[0], STRING, span)
        _decide(cx, known.args[1], span)
    elif known not in (STRING, ANY) and not (isinstance(known, TCon) and known.name in ANYTHING):
        cx.error(
            "E0001",
            f"expected String, Map or List, found {show(known)}",
            span,
            label=f"no column has type {show(known)}",
            helps=[_WORDS],
        )


def _default(cx: Context, variable: TVar, span: Span) -> None:
    """Whatever is gone through is a list of rows."""
    rows = any(isinstance(bound, ItemBound) for bound in variable.bounds or ())
    cx.unify(variable, list_of(map_of(STRING, cx.fresh())) if rows else ANY, span)
