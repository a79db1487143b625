"""Column types of `Repo.preload` rows, whose values are strings, rows or lists of rows.

Such a row has type `Map<String, Any>`. The result of `Map.get` on it takes the type that the
context requires, and is checked at run time (`meshrt.sql.row_decoding.loaded_column`). A value that
remains `Any` can only be printed and compared.
"""

from __future__ import annotations

from meshc.syntax.tree import Span
from meshc.types.constraints.iteration import ItemBound
from meshc.types.constraints.solver import Context, Deferred
from meshc.types.terms.print import show
from meshc.types.terms.term import (
    STRING,
    TCon,
    TVar,
    Type,
    fits_anything,
    list_of,
    map_of,
    prune,
)

ANY = TCon("Any")

_COLUMN_HELP = (
    "a column is a String, and a row is a Map<String, String>, or a Map<String, Any> if it has "
    "preloaded associations"
)


def column_type(cx: Context, declared: Type, span: Span) -> Type:
    """Return the type of a value read from a map whose value type is `declared`."""
    if prune(declared) != ANY:
        return declared
    found = cx.fresh()
    _decide(cx, found, span)
    return found


def shape(type_: Type | None) -> tuple[str, ...] | None:
    """Return the type names for the run-time check of a column, outermost first.

    Return None if `type_` is not a valid column type.
    """
    known = prune(type_) if type_ is not None else None
    if known in (STRING, ANY):
        return (known.name,)
    if isinstance(known, TCon) and known.built_in in ("List", "Map"):
        inner = shape(known.args[-1])
        return None if inner is None else (known.name, *inner)
    return None


def _decide(cx: Context, type_: Type, span: Span) -> None:
    """Require `type_` to be a valid column type, and schedule defaults for its unknown parts."""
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
    elif isinstance(known, TCon) and known.built_in == "List":
        _decide(cx, known.args[0], span)
    elif isinstance(known, TCon) and known.built_in == "Map":
        cx.unify(known.args[0], STRING, span)
        _decide(cx, known.args[1], span)
    elif known not in (STRING, ANY) and not (isinstance(known, TCon) and fits_anything(known)):
        cx.error(
            "E0001",
            f"expected String, Map or List, found {show(known)}",
            span,
            label=f"{show(known)} is not a valid column type",
            helps=[_COLUMN_HELP],
        )


def _default(cx: Context, variable: TVar, span: Span) -> None:
    """Default an unknown column type to a list of rows if it is iterated over, or else to `Any`."""
    rows = any(isinstance(bound, ItemBound) for bound in variable.bounds or ())
    cx.unify(variable, list_of(map_of(STRING, cx.fresh())) if rows else ANY, span)
