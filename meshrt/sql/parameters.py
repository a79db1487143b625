"""Typed parameters: the conversion of Mesh values to the Strings that the drivers bind.

The compiler inserts a call of `to_parameter` where a library function accepts an SQL value. It
omits the call for an Int or Float that goes straight to a driver.

A typed parameter is a String of the class `Typed`, which PostgreSQL receives with its OID. A list
is also a `Typed`, whose text is JSON, so it can be sent and recorded like any other parameter.
`postgres.arrays` and `sqlite.lists` convert it for their databases.
"""

lazy import json
lazy from collections.abc import Sequence
lazy from typing import Any

from meshrt.values import List, Map, Panic, Some, display
from meshrt.values.sql_strings import NULL, Blob, Typed
from meshrt.values.to_string import positional_text
lazy from meshrt.sql.timestamps import timestamp_text

# The lazy imports of this module, for `meshrt.cluster.node.preload`.
__mesh_preload__ = ("json", "meshrt.sql.timestamps")

__mesh_preemptible__ = True

_TYPE_NAMES = {int: "Int", float: "Float", bool: "Bool"}
_NUMBERS = (int, float)

_new_string = str.__new__


def to_parameter(value: Any, type_name: str | dict[str, Any], *inner: Any) -> Any:
    """Convert a value, or the values of a List or Map, to Strings.

    The other arguments name its type from the outside in, as in `"List", "Option", "Int"`.
    `"List"` is a list of parameters, and `"Array"` is a list that becomes one parameter.
    Generic code passes the dictionary of `SqlValue` in place of the last name.
    """
    match type_name:
        case "List":
            return List.adopt([to_parameter(item, *inner) for item in value])
        case "Map":
            return Map.from_pairs(
                [(key, to_parameter(item, *inner)) for key, item in value.pairs()]
            )
        case "Option":
            return to_parameter(value._0, *inner) if isinstance(value, Some) else NULL
        case "Array":
            return list_parameter([to_parameter(item, *inner) for item in value], inner[-1])
        case "DateTime":
            return instant_parameter(value)
        case dict():
            return type_name["value"](value)
    return scalar_parameter(value)


def scalar_parameter(value: Any) -> str:
    """Convert any scalar but a DateTime, which has the class of an Int."""
    if isinstance(value, str):
        return value
    if value.__class__ in _NUMBERS:
        # This saves the calls of the last line. PostgreSQL takes `6` for an integer column, but not
        # `6.0`.
        typed = _new_string(Typed, value if value.__class__ is int else positional_text(value))
        typed.type_name = _TYPE_NAMES[value.__class__]
        return typed
    if isinstance(value, bytes):
        return Blob(value)
    return Typed(display(value), _TYPE_NAMES.get(value.__class__, "Decimal"))


def instant_parameter(instant: Any) -> str:
    """Convert a DateTime."""
    return Typed(timestamp_text(instant), "DateTime")


def type_of(parameter: str) -> str:
    """Return the name of the type from which a parameter was converted."""
    if isinstance(parameter, Typed):
        return parameter.type_name
    return "Bytes" if isinstance(parameter, Blob) else "String"


def list_parameter(items: Sequence[str], declared: object = "String") -> Typed:
    """Combine parameters into one. `declared` names their type, in case all of them are NULL.

    Panics if the items are lists or differ in type, which `Sql.value` hides from the compiler.
    """
    names = sorted({type_of(item) for item in items if item is not NULL}) or [str(declared)]
    if len(names) > 1 or names[0] in Typed.LISTS:
        found = " and ".join(names)
        raise Panic(f"the items of a list parameter must be single values of one type, not {found}")
    name = f"{names[0]}[]"
    texts = [
        None if item is NULL else f"\\x{item.data.hex()}" if isinstance(item, Blob) else item
        for item in items
    ]
    return Typed(json.dumps(texts, ensure_ascii=False), name if name in Typed.LISTS else "String[]")


def list_texts(parameter: Typed) -> list[str | None]:
    """Return the text of each item of a list parameter, or None for NULL."""
    texts: list[str | None] = json.loads(parameter)
    return texts


def list_items(parameter: Typed) -> list[str]:
    """Return the parameters that `list_parameter` has combined."""
    name = parameter.type_name.removesuffix("[]")

    def item(text: str) -> str:
        if name == "Bytes":
            return Blob(bytes.fromhex(text[2:]))
        return text if name == "String" else Typed(text, name)

    return [NULL if text is None else item(text) for text in list_texts(parameter)]
