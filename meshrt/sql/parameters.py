"""Typed parameters: the conversion of Mesh values to the Strings that the drivers bind.

The compiler inserts a call of `to_parameter` where a library function accepts an SQL value.
"""

from __future__ import annotations

from meshrt.values import List, Map, Some, display
from meshrt.values.sql_strings import NULL, Blob, Typed

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

# The lazy imports of this module, for `meshrt.node.preload`.
__mesh_preload__ = ("meshrt.sql.timestamps",)

__mesh_preemptible__ = True


def to_parameter(value: Any, type_name: str, *inner: str) -> Any:
    """Convert a value, or the values of a List or Map, to Strings.

    The other arguments name its type from the outside in, as in `"List", "Option", "Int"`.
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
        case "Bytes":
            return Blob(value)
        case "DateTime":
            from meshrt.sql.timestamps import timestamp_text

            # As a `timestamptz`, PostgreSQL would shift it to the session's time zone for a
            # `timestamp` column. It therefore takes its type from the context, like any String.
            return timestamp_text(value)
        case "String" | "Json":
            return value
    return Typed(display(value), type_name)
