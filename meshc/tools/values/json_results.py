"""The conversion of a value of any sendable type to JSON, in the form that `json_values` reads.

A value without such a form, such as a pid or an infinite `Float`, becomes a string.
"""

from base64 import b64encode
from collections.abc import Iterable, Sequence
from math import isfinite
from typing import Any

from meshc.lower.pyast.names import slot_name
from meshc.tools.values.json_values import Declarations
from meshc.types.environment.declarations import BUILT_IN_STRUCTS, BUILT_IN_SUMS, StructInfo
from meshc.types.terms.print import show_stored
from meshc.types.terms.term import TCon, TTuple, Type, prune, substitute
from meshrt.values import NONE, Panic
from meshrt.values.json.datetimes import json_datetime
from meshrt.values.json.encode import json_array, json_object, json_string, json_value
from meshrt.values.to_string import inspect


def json_of(value: Any, type_: Type, types: Declarations) -> str:
    """Return `value` as JSON text. For a type that derives `Json`, that is `Json.encode(value)`."""
    type_ = prune(type_)
    if isinstance(type_, TTuple):
        return _items(value, type_.items, types) if type_.items else "null"
    if not isinstance(type_, TCon):
        return _untyped(value)
    match type_.built_in, type_.args:
        case "Int" | "U64" | "U128" | "I128" | "Decimal" | "Json", _:
            return str(value)
        case "Float", _ if not isfinite(value):
            return json_string(inspect(value))
        case "DateTime", _:
            return json_datetime(value)
        case "Bytes", _:
            return json_string(b64encode(value).decode())
        case "BytesError", _:
            return json_string(value.message)
        case "Atom", _:
            return json_string(value.name)
        case "Name" | "Group" | "Signal" | "Stream", _:
            return json_string(value.text)
        case "Option", (item,):
            return "null" if value is NONE else json_of(value._0, item, types)
        case "List" | "Queue" | "Set", (item,):
            return json_array([json_of(element, item, types) for element in value])
        case "Map", (key, item) if show_stored(key) == "String":
            return json_object([(k, json_of(v, item, types)) for k, v in value.pairs()])
        case "Map", pair_types:
            return json_array([_items(pair, pair_types, types) for pair in value.pairs()])
        case "Range", _:
            return f"[{value.start},{value.stop}]"
        case "Run", _:
            return json_object([(n, json_string(getattr(value, n))) for n in ("workflow", "id")])
    return _declared(value, type_, types)


def _items(values: Iterable[Any], item_types: Sequence[Type], types: Declarations) -> str:
    return json_array([json_of(v, t, types) for v, t in zip(values, item_types, strict=True)])


def _declared(value: Any, type_: TCon, types: Declarations) -> str:
    if type_.module is None:
        info = BUILT_IN_SUMS.get(type_.name) or BUILT_IN_STRUCTS.get(type_.name)
    else:
        info = types.get(type_.stored_name)
    if info is None:
        return _untyped(value)
    mapping = dict(zip(info.variables, type_.args, strict=True))
    if isinstance(info, StructInfo):
        return json_object(
            [
                (name, json_of(getattr(value, slot_name(name)), substitute(field, mapping), types))
                for name, field in info.fields.items()
            ]
        )
    payload = [substitute(part, mapping) for part in info.variants[value.mesh_name].payload]
    fields = _items([getattr(value, f"_{at}") for at in range(len(payload))], payload, types)
    return json_object([("tag", json_string(value.mesh_name)), ("fields", fields)])


def _untyped(value: Any) -> str:
    try:
        return json_value(value)
    except Panic, TypeError:
        return json_string(inspect(value))
