"""Rows as programs have them: a `Map` for each, from column names to texts."""

from __future__ import annotations

from math import inf

from meshrt.values import Ok, Variant
from meshrt.values.collections.list import List
from meshrt.values.collections.map import Map

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable, Iterable, Sequence
    from typing import Any

# What is here works on values of the caller's own, so a process may be pre-empted in it.
__mesh_preemptible__ = True


class Columns:
    """The columns of a result, from which rows are made. Of columns with equal names the last
    counts, in the place of the first."""

    __slots__ = ("_differ", "_names")

    def __init__(self, names: Sequence[str]) -> None:
        self._names = names
        self._differ = len(set(names)) == len(names)

    def table(self, rows: Sequence[Sequence[str | None]]) -> List:
        """A `List` of rows; None is NULL."""
        texts = [["" if v is None else v for v in row] if None in row else row for row in rows]
        if self._differ:
            return List.adopt(Map.alike(self._names, texts))
        return List.adopt([Map.from_pairs(zip(self._names, row, strict=True)) for row in texts])


def sqlite_table(names: Sequence[str], rows: Iterable[Sequence[Any]]) -> List:
    """A `List` of rows from values as Python's `sqlite3` gives them."""
    return Columns(names).table([[sqlite_text(value) for value in row] for row in rows])


def sqlite_text(value: Any) -> str:
    """A value in SQLite's text form. Texts and blobs end at a NUL."""
    kind = value.__class__
    if kind is bytes:
        value = value.decode("utf-8", "replace")
        kind = str
    if kind is str:
        text: str = value
        return text if "\0" not in text else text[: text.index("\0")]
    if value is None:
        return ""
    return _real(value) if kind is float else str(value)


def _real(value: float) -> str:
    """As SQLite's `printf("%!.15g")`: always with a point."""
    if value in (inf, -inf):
        return "Inf" if value > 0 else "-Inf"
    digits, exponent, power = f"{value or 0.0:.15g}".partition("e")
    return f"{digits if '.' in digits else f'{digits}.0'}{exponent}{power}"


def converted(found: Variant, from_row: Callable[..., Any]) -> Variant:
    """`Ok(rows)` with what `from_row` gives for each; an `Err` as it is."""
    if isinstance(found, Ok):
        return Ok(List.adopt([from_row(row) for row in found._0]))
    return found
