"""Column types of `Repo.preload` rows, whose values are strings, rows or lists of rows.

Such a row has type `Map<String, Any>`. The result of `Map.get` on it takes the type that the
context requires, and is checked at run time (`meshrt.sql.row_decoding.loaded_column`). A value that
remains `Any` can only be printed and compared.
"""

from functools import partial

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
    value_type = cx.fresh()
    _decide(cx, value_type, span)
    return value_type


def shape(type_: Type | None) -> tuple[str, ...] | None:
    """Return the type names for the run-time check of a column, outermost first.

    Return None if `type_` is not a valid column type.
    """
    pruned = prune(type_) if type_ is not None else None
    if pruned in (STRING, ANY):
        return (pruned.name,)
    if isinstance(pruned, TCon) and pruned.built_in in ("List", "Map"):
        inner = shape(pruned.args[-1])
        return None if inner is None else (pruned.name, *inner)
    return None


def _decide(cx: Context, type_: Type, span: Span) -> None:
    """Require `type_` to be a valid column type, and schedule defaults for its unknown parts."""
    pruned = prune(type_)
    if isinstance(pruned, TVar):
        resume, default = partial(_decide, cx, span=span), partial(_default, cx, pruned, span)
        cx.wait(Deferred(pruned, (), resume, default, defaults_last=True), span)
    elif isinstance(pruned, TCon) and pruned.built_in == "List":
        _decide(cx, pruned.args[0], span)
    elif isinstance(pruned, TCon) and pruned.built_in == "Map":
        cx.unify(pruned.args[0], STRING, span)
        _decide(cx, pruned.args[1], span)
    elif pruned not in (STRING, ANY) and not fits_anything(pruned):
        cx.error(
            "E0001",
            f"expected String, Map or List, found {show(pruned)}",
            span,
            label=f"{show(pruned)} is not a valid column type",
            helps=[_COLUMN_HELP],
        )


def _default(cx: Context, variable: TVar, span: Span) -> None:
    """Default an unknown column type to a list of rows if it is iterated over, or else to `Any`."""
    rows = any(isinstance(bound, ItemBound) for bound in variable.bounds or ())
    cx.unify(variable, list_of(map_of(STRING, cx.fresh())) if rows else ANY, span)
