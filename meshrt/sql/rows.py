"""Result rows. Each row is a `Map` from column names to strings.

The map is deferred: it holds the driver's values until the program reads it as a map.
`deriving(Row)` takes those values directly, so a number reaches a struct without becoming text.

That applies to integers and to SQLite's floats. PostgreSQL's other types arrive as text, because a
row must keep the server's spelling.
"""

from functools import lru_cache
from math import inf
lazy from collections.abc import Callable, Iterable, Sequence
lazy from typing import Any

from meshrt.values import Ok, Variant
from meshrt.values.collections.list import List
from meshrt.values.collections.map import Map
from meshrt.values.sql_strings import EMPTY, NULL, Blob

# This module touches no shared state, so a process may be preempted inside it.
__mesh_preemptible__ = True


class Columns:
    """The column names of a result, which are the layout of its rows.

    If several columns have the same name, the last retains it. The others become `name:1`, `name:2`
    and so on.

    Attributes:
        pickers: The functions with which `row_decoding` selects the fields of each struct.
    """

    __slots__ = ("names", "pickers")

    def __init__(self, names: Sequence[str]) -> None:
        self.names = names if len(set(names)) == len(names) else _distinct_names(names)
        self.pickers: dict[tuple[str, ...], Callable[[Any], Any]] = {}

    def entries_of(self, record: Sequence[Any]) -> dict[str, str]:
        """Return the Strings for the values that a driver has returned."""
        entries = {}
        for name, value in zip(self.names, record):  # noqa: B905 - a keyword doubles its cost
            kind = type(value)
            entries[name] = (
                (value or EMPTY) if kind is str else f"{value}" if kind is int else text_of(value)
            )
        return entries


@lru_cache(1_000)
def columns_of(*names: str | bytes) -> Columns:
    """Return the layout for these names. Raises `UnicodeDecodeError` unless bytes are UTF-8."""
    return Columns([name if isinstance(name, str) else name.decode() for name in names])


def table_of(names: Iterable[str | bytes], records: Iterable[Sequence[Any]]) -> List:
    """Return a `List` of rows for a driver's records, whose values `text_of` must accept."""
    return List.adopt(Map.deferred(columns_of(*names), records))


def _distinct_names(names: Sequence[str]) -> list[str]:
    """Return distinct names for the columns."""
    last = {name: at for at, name in enumerate(names)}
    numbers = dict.fromkeys(names, 0)
    distinct = []
    for at, name in enumerate(names):
        new = name
        while new in last and last[new] != at:
            numbers[name] += 1
            new = f"{name}:{numbers[name]}"
        distinct.append(new)
    return distinct


def text_of(value: Any) -> str:
    """Return the String for None, text, a number or bytes, which read as text if they are UTF-8."""
    kind = value.__class__
    if kind is bytes:
        try:
            return Blob(value, value.decode())
        except UnicodeDecodeError:
            return Blob(value)
    if value is None:
        return NULL
    if kind is str:
        return value  # type: ignore[no-any-return]
    return _real(value) if kind is float else str(value)


def _real(value: float) -> str:
    """Format a float in SQLite's style, with a point, but with all the digits that identify it."""
    if 1e-4 <= abs(value) < 1e15:
        return repr(value)
    if value in (inf, -inf):
        return "Inf" if value > 0 else "-Inf"
    text = f"{value:.15g}"
    digits, exponent, power = (text if float(text) == value else repr(value)).partition("e")
    return f"{digits if '.' in digits else f'{digits}.0'}{exponent}{power}"


def convert_rows(query_result: Variant, from_row: Callable[..., Any]) -> Variant:
    """Map `from_row` over the rows in `Ok(rows)`. An `Err` is returned unchanged."""
    if isinstance(query_result, Ok):
        return Ok(List.adopt([from_row(row) for row in query_result._0]))
    return query_result
