"""Typed parameters: the conversion of Mesh values to the Strings that the drivers bind.

The compiler inserts a call of `to_parameter` where a library function accepts an SQL value.
"""

lazy from typing import Any

from meshrt.values import List, Map, Some, display
from meshrt.values.sql_strings import NULL, Blob, Typed
lazy from meshrt.sql.timestamps import timestamp_text

# The lazy imports of this module, for `meshrt.cluster.node.preload`.
__mesh_preload__ = ("meshrt.sql.timestamps",)

__mesh_preemptible__ = True

_TYPE_NAMES = {int: "Int", float: "Float", bool: "Bool"}


def to_parameter(value: Any, type_name: str | dict[str, Any], *inner: Any) -> Any:
    """Convert a value, or the values of a List or Map, to Strings.

    The other arguments name its type from the outside in, as in `"List", "Option", "Int"`.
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
        case "DateTime":
            return instant_parameter(value)
        case dict():
            return type_name["value"](value)
    return scalar_parameter(value)


def scalar_parameter(value: Any) -> str:
    """Convert any scalar but a DateTime, which has the class of an Int."""
    if isinstance(value, str):
        return value
    if isinstance(value, bytes):
        return Blob(value)
    return Typed(display(value), _TYPE_NAMES.get(value.__class__, "Decimal"))


def instant_parameter(instant: Any) -> str:
    """Convert a DateTime."""
    return Typed(timestamp_text(instant), "DateTime")
