"""Values out of the rows of a database: what `deriving(Row)` is made of.

A row is a Map from column names to texts. The compiler emits, for each struct that derives
Row, a function from a row to the struct that is made of the functions here.
"""

from __future__ import annotations

from meshrt.values import NONE, Err, List, Map, Ok, Panic, Some, Variant
from meshrt.values.number import parsed_float, parsed_int

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable
    from typing import Any

    Parse = Callable[[str], Any]

__mesh_preemptible__ = True

BOOLS = {
    **dict.fromkeys(("true", "t", "1", "yes"), True),
    **dict.fromkeys(("false", "f", "0", "no"), False),
}


class RowMismatch(Exception):
    """A row does not have the columns of the wanted type."""


def decode_row(row: Map, decode: Callable[[Map], Any]) -> Variant:
    """`Ok` of the value that `decode` makes of a row, or `Err` of what is wrong with it."""
    try:
        return Ok(decode(row))
    except RowMismatch as mismatch:
        return Err(str(mismatch))


def loaded_column(row: Map, name: str, shape: tuple[str, ...]) -> Any:
    """A column of a row that `Repo.preload` gave. `shape` has the names of the type that it must
    have, from the outside in: `("List", "Map", "String")`."""
    value = row[name]
    if not _has_shape(value, shape):
        raise Panic(f"Map.get: {name} is no {_shown(shape)}")
    return value


def _has_shape(value: Any, shape: tuple[str, ...]) -> bool:
    outermost, inner = shape[0], shape[1:]
    if outermost == "List":
        return isinstance(value, List) and all(_has_shape(item, inner) for item in value)
    if outermost == "Map":
        return isinstance(value, Map) and all(_has_shape(item, inner) for item in value.values())
    return outermost == "Any" or isinstance(value, str)


def _shown(shape: tuple[str, ...]) -> str:
    if len(shape) == 1:
        return shape[0]
    return f"{shape[0]}<{'String, ' if shape[0] == 'Map' else ''}{_shown(shape[1:])}>"


def row_column(row: Map, name: str, parse: Parse) -> Any:
    """The value of a column that has to be there."""
    text = row.get(name, None)
    if text is None:
        raise RowMismatch(f"missing column: {name}")
    return parse(text)


def row_optional(row: Map, name: str, parse: Parse) -> Variant:
    """The value of a column that may be absent or empty."""
    text = row.get(name, None)
    return Some(parse(text)) if text else NONE


def row_string(text: str) -> str:
    return text


def row_int(text: str) -> int:
    number = parsed_int(text)
    if number is None:
        raise _unparsed(text, "Int")
    return number


def row_float(text: str) -> float:
    number = parsed_float(text)
    if number is None:
        raise _unparsed(text, "Float")
    return number


def row_decimal(text: str) -> Any:
    from meshrt.values.decimal import parsed_decimal

    number = parsed_decimal(text)
    if number is None:
        raise _unparsed(text, "Decimal")
    return number


def row_bool(text: str) -> bool:
    value = BOOLS.get(text.strip().lower())
    if value is None:
        raise _unparsed(text, "Bool")
    return value


def _unparsed(text: str, kind: str) -> RowMismatch:
    return RowMismatch(f"cannot parse '{text.strip()}' as {kind}")
