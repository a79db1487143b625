"""JSON serializability: the traits `ToJson`, `FromJson` and `JsonKey`.

`deriving(Json)` implements `ToJson` and `FromJson`. The keys of a Map require `JsonKey`. Every type
that is allowed in a `json { … }` literal can be encoded, and all of them except `()` can be
decoded. Type arguments and the components of a tuple must be serializable too.
"""

from meshc.diagnostics.suggest import derive
from meshc.types.constraints.errors import WATCH_HELP
from meshc.types.constraints.solver import Context
from meshc.types.environment.declarations import StructInfo, SumInfo
from meshc.types.terms.term import TCon, TTuple, TVar, Type, all_subterms, built_in_name, prune
from meshrt.library.types import LIBRARY_TYPES

JSON_TRAITS = frozenset({"ToJson", "FromJson", "JsonKey", "Json"})


def json_parts(cx: Context, type_: TCon | TTuple, trait: str) -> list[tuple[Type, str]] | None:
    """Return the (type, trait) requirements for `type_` to implement a trait in `JSON_TRAITS`.

    Return None if the type cannot implement the trait.
    """
    if isinstance(type_, TTuple):
        has_form = trait != "JsonKey" if type_.items else trait == "ToJson"
        return [(item, trait) for item in type_.items] if has_form else None
    derives = cx.world.derives(type_)
    if derives is None:
        has_form = ("FromJson" if trait == "Json" else trait) in LIBRARY_TYPES[type_.name].traits
    else:
        has_form = "Json" in derives and trait != "JsonKey"
    parts = [(arg, "JsonKey") for at, arg in enumerate(type_.args) if _is_key(cx, type_, at, set())]
    values = type_.args[1:] if type_.built_in == "Map" else type_.args
    return [*parts, *((arg, trait) for arg in values)] if has_form else None


def _is_key(cx: Context, con: TCon, at: int, seen: set[TVar]) -> bool:
    """Return whether a type argument is the key of a map, directly or in a field."""
    info = cx.world.type_of(con) if con.module else None
    if not isinstance(info, StructInfo | SumInfo) or info.variables[at] in seen:
        return con.built_in == "Map" and at == 0
    seen.add(variable := info.variables[at])
    return any(
        prune(arg) is variable and _is_key(cx, part, position, seen)
        for part in all_subterms([type_ for _, type_, _ in info.components()])
        if isinstance(part, TCon)
        for position, arg in enumerate(part.args)
    )


def json_help(cx: Context, type_: Type) -> list[str]:
    """Return help for a type that is not JSON-serializable."""
    if built_in_name(type_) == "Watch":
        return [WATCH_HELP, "`HTTP.watch(request, …)` sends a client the value and its changes"]
    derives = cx.world.derives(type_) if isinstance(type_, TCon) else None
    if built_in_name(type_) == "Map" or "Json" in (derives or ()):
        return ["the keys of a JSON object must be Strings"]
    if isinstance(type_, TCon) and derives is not None:
        text = f"add `Json` to `deriving(…)` after the `end` of `{type_.name}`"
        return [derive(text, type_.name, "Json")]
    return [
        "the JSON-serializable types are Int, Float, Decimal, Bool, String, DateTime, Json, "
        "Option<T>, List<T>, Map<String, T>, tuples and types with `deriving(Json)`"
    ]
