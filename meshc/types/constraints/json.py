"""Which types have a JSON form: the traits `ToJson` and `FromJson` that `deriving(Json)`
stands for, and `JsonKey`, which the keys of a Map need.

Encoding takes everything that a value in a `json { … }` literal may be; decoding the same
without `()`. Type arguments have to be encodable like everything else.
"""

from __future__ import annotations

from meshc.types.constraints.solver import Context
from meshc.types.terms.term import TCon, TTuple, Type
from meshrt.library_types import LIBRARY_TYPES

JSON_TRAITS = frozenset({"ToJson", "FromJson", "JsonKey"})


def json_parts(cx: Context, type_: TCon | TTuple, trait: str) -> list[tuple[Type, str]] | None:
    """What has to have which trait for a known type to have `trait`, one of JSON_TRAITS; None
    when it cannot have it."""
    if isinstance(type_, TTuple):
        return [] if trait == "ToJson" and not type_.items else None
    derives = cx.world.derives(type_)
    if derives is None:
        has_form = trait in LIBRARY_TYPES[type_.name].traits
    else:
        has_form = "Json" in derives and trait != "JsonKey"
    if has_form and type_.module is None and type_.name == "Map":
        key, value = type_.args
        return [(key, "JsonKey"), (value, trait)]
    return [(arg, trait) for arg in type_.args] if has_form else None


def json_advice(cx: Context, type_: Type) -> list[str]:
    """What helps where a type has no JSON form."""
    if isinstance(type_, TCon) and cx.world.derives(type_) is not None:
        return [f"add `Json` to the `deriving(…)` clause of `{type_.name}`"]
    if isinstance(type_, TCon) and type_.name == "Map":
        return ["the keys of a JSON object are Strings"]
    return [
        "JSON has a form for Int, Float, Decimal, Bool, String, DateTime, Json, Option<T>, "
        "List<T>, Map<String, T> and types with `deriving(Json)`"
    ]
