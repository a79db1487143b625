"""JSON serializability: the traits `ToJson`, `FromJson` and `JsonKey`.

`deriving(Json)` implements `ToJson` and `FromJson`. The keys of a Map require `JsonKey`. Every type
that is allowed in a `json { … }` literal can be encoded, and all of them except `()` can be
decoded. Type arguments must be serializable too.
"""

from __future__ import annotations

from meshc.types.constraints.solver import Context
from meshc.types.terms.term import TCon, TTuple, Type
from meshrt.library.types import LIBRARY_TYPES

JSON_TRAITS = frozenset({"ToJson", "FromJson", "JsonKey"})


def json_parts(cx: Context, type_: TCon | TTuple, trait: str) -> list[tuple[Type, str]] | None:
    """Return the (type, trait) requirements for `type_` to implement a trait in `JSON_TRAITS`.

    Return None if the type cannot implement the trait.
    """
    if isinstance(type_, TTuple):
        return [] if trait == "ToJson" and not type_.items else None
    derives = cx.world.derives(type_)
    if derives is None:
        has_form = trait in LIBRARY_TYPES[type_.name].traits
    else:
        has_form = "Json" in derives and trait != "JsonKey"
    if has_form and type_.built_in == "Map":
        key, value = type_.args
        return [(key, "JsonKey"), (value, trait)]
    return [(arg, trait) for arg in type_.args] if has_form else None


def json_help(cx: Context, type_: Type) -> list[str]:
    """Return help for a type that is not JSON-serializable."""
    if isinstance(type_, TCon) and cx.world.derives(type_) is not None:
        return [f"add `Json` to the `deriving(…)` clause of `{type_.name}`"]
    if isinstance(type_, TCon) and type_.built_in == "Map":
        return ["the keys of a JSON object must be Strings"]
    return [
        "the JSON-serializable types are Int, Float, Decimal, Bool, String, DateTime, Json, "
        "Option<T>, List<T>, Map<String, T> and types with `deriving(Json)`"
    ]
