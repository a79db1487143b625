"""`Changeset`, the values of type Changeset: input on its way into a table."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from typing import Any

from meshrt.sql.constraint_errors import OTHER, refusal
from meshrt.sql.fragment import ByDialect, Text, parameter
from meshrt.sql.handle import message
from meshrt.sql.row_decoding import BOOLS, RowMismatch, row_bytes, row_datetime, row_float
from meshrt.system.stdio import write_error
from meshrt.values import Map, display
from meshrt.values.decimal import parsed_decimal
from meshrt.values.number import parsed_int
from meshrt.values.sql_strings import NULL, Blob


def _timestamp(text: str) -> str:
    """Validate a timestamp. The text stays as it is, so that it keeps its microseconds."""
    row_datetime(text)
    return text


# Each parser returns None or raises `RowMismatch` if the text is no value of the type.
_PARSERS: dict[str, Callable[[str], Any]] = {
    "BIGINT": parsed_int,
    "DOUBLE PRECISION": row_float,
    "NUMERIC": parsed_decimal,
    "BOOLEAN": lambda text: BOOLS.get(text.lower()),
    "BYTEA": lambda text: Blob(row_bytes(text)),
    "TIMESTAMPTZ": _timestamp,
}


class Changeset:
    """Input for a row. `data` has the stored values, `changes` the new ones, and `errors` the first
    error of each field. All three map field names to Strings. `booleans` are the fields that were
    parsed as a Bool."""

    __slots__ = ("booleans", "changes", "data", "errors")

    def __init__(
        self, data: Map, changes: Map, errors: Map, booleans: frozenset[str] = frozenset()
    ) -> None:
        self.data = data
        self.changes = changes
        self.errors = errors
        self.booleans = booleans

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Changeset) and self._parts() == other._parts()

    def __hash__(self) -> int:
        return hash(self._parts())

    def _parts(self) -> tuple[Map, Map, Map, frozenset[str], frozenset[str]]:
        nulls = frozenset(name for name, value in self.changes.pairs() if value is NULL)
        return (self.data, self.changes, self.errors, nulls, self.booleans)

    def mesh_display(self) -> str:
        return f"Changeset(changes: {display(self.changes)}, errors: {display(self.errors)})"

    def with_error(self, field: str, message: str) -> Changeset:
        """The changeset with one more error, unless the field has one."""
        if field in self.errors:
            return self
        errors = self.errors.put(field, message)
        return Changeset(self.data, self.changes, errors, self.booleans)

    def new_value(self, field: str) -> str | None:
        """The new value of a field; None if it stays as it is, or will have none."""
        value: str | None = self.changes.get(field, None)
        return None if value is NULL else value

    def columns(self) -> list[tuple[str, Text]]:
        """The changes as they are written into a table."""
        return [(name, self._written(name, value)) for name, value in self.changes.pairs()]

    def _written(self, name: str, value: str) -> Text:
        if value is NULL:
            return ("NULL",)
        if name in self.booleans:
            # SQLite would keep `true` as a text, and take it for false.
            return (ByDialect(parameter(value), parameter("1" if BOOLS[value] else "0")),)
        return parameter(value)

    def refused(self, error: str, table: str) -> Changeset:
        """The changeset with what the database says against it. What is no fault of the input
        becomes "database error" there; a line on standard error tells the operator more."""
        field, text = refusal(error, table)
        if text == OTHER:
            for name, value in self.changes.pairs():
                # No text of PostgreSQL has one.
                if "\0" in value and not isinstance(value, Blob):
                    return self.with_error(name, "is invalid")
            write_error(f"[mesh-rt] changeset for {table}: {message(error)}\n", report=True)
        return self.with_error(field, text)


def cast(data: Map, params: Map, allowed: Iterable[str], types: Iterable[str]) -> Changeset:
    """Take the allowed fields from `params`, and parse those that `types` lists as `field:SQLTYPE`.

    `SQLTYPE NULL` marks an optional column. A blank input for it is NULL, unless the type has an
    empty value, as TEXT does.
    """
    changes, errors = Map(), Map()
    booleans: set[str] = set()
    type_of = dict(entry.split(":", 1) for entry in types if ":" in entry)
    for name in allowed:
        if name in params:
            parsed = _parsed(params.get(name), type_of.get(name, ""))
            if parsed is None:
                errors = errors.put(name, "is invalid")
            else:
                changes = changes.put(name, display(parsed))
            if isinstance(parsed, bool):
                booleans.add(name)
    return Changeset(data, changes, errors, frozenset(booleans))


def _parsed(text: str, type_: str) -> Any:
    """Return the value of an input, or None if it is invalid for the type."""
    parse = _PARSERS.get(type_.removesuffix(" NULL"))
    if parse is None:
        return text
    if type_.endswith(" NULL") and not text.strip() and not isinstance(text, Blob):
        return NULL
    try:
        return parse(text)
    except RowMismatch:
        return None
