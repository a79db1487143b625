"""Result rows. Each row is a `Map` from column names to strings."""

from math import inf
lazy from collections.abc import Callable, Iterable, Sequence
lazy from typing import Any

from meshrt.values import Ok, Variant
from meshrt.values.collections.list import List
from meshrt.values.collections.map import Map
from meshrt.values.sql_strings import EMPTY, NULL, Blob, SqlString

# This module touches no shared state, so a process may be preempted inside it.
__mesh_preemptible__ = True


class Columns:
    """The column names of a result, used to build its rows.

    If several columns have the same name, the last retains it. The others become `name:1`, `name:2`
    and so on.
    """

    __slots__ = ("_names",)

    def __init__(self, names: Sequence[str]) -> None:
        self._names = names if len(set(names)) == len(names) else _distinct_names(names)

    def table(self, rows: Sequence[Sequence[str | None]]) -> List:
        """Return a `List` of rows. None becomes `NULL`, and an empty string becomes `EMPTY`."""
        texts = [row if all(row) else [*map(_mark_null_or_empty, row)] for row in rows]
        return List.adopt(Map.with_same_keys(self._names, texts))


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


def _mark_null_or_empty(value: str | None) -> str:
    if value is None:
        return NULL
    return value if value or isinstance(value, SqlString) else EMPTY


def sqlite_table(names: Sequence[str], rows: Iterable[Sequence[Any]]) -> List:
    """Convert rows from Python's `sqlite3` to a `List` of rows."""
    return Columns(names).table([[sqlite_text(value) for value in row] for row in rows])


def sqlite_text(value: Any) -> str:
    """Return the String for a value. A BLOB that is valid UTF-8 reads as that text."""
    kind = value.__class__
    if kind is bytes:
        try:
            return Blob(value, value.decode())
        except UnicodeDecodeError:
            return Blob(value)
    if value is None:
        return NULL
    return _real(value) if kind is float else str(value)


def _real(value: float) -> str:
    """Format a float in SQLite's style, with a point, but with all the digits that identify it."""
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
