"""The `Changeset` type: casting and validation of input before it is written to a table."""

from collections.abc import Callable, Iterable
from typing import Any

from meshrt.sql.constraint_errors import OTHER, constraint_violation
from meshrt.sql.fragment import ByDialect, Text, parameter
from meshrt.sql.handle import message
from meshrt.sql.parameters import instant_parameter
from meshrt.sql.row_decoding import BOOLS, RowMismatch, row_bytes, row_datetime, row_float
from meshrt.system import log
from meshrt.values import Map, display
from meshrt.values.decimal import parsed_decimal
from meshrt.values.number import parsed_int
from meshrt.values.sql_strings import NULL, Blob
from meshrt.values.to_string import stored_text

# Each parser returns None or raises `RowMismatch` if the input is invalid for its type.
_PARSERS: dict[str, Callable[[str], Any]] = {
    "BIGINT": parsed_int,
    "DOUBLE PRECISION": row_float,
    "NUMERIC": parsed_decimal,
    "BOOLEAN": lambda text: BOOLS.get(text.lower()),
    "BYTEA": lambda text: Blob(row_bytes(text)),
    "TIMESTAMPTZ": lambda text: instant_parameter(row_datetime(text)),
}


class Changeset:
    """The pending changes to a row. Its three maps have field names as keys and Strings as values.

    Attributes:
        data: The stored values.
        changes: The new values.
        errors: The first error of each field.
        booleans: The fields that were parsed as a Bool.
    """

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

    def mesh_hashed_parts(self) -> tuple[Map, Map, Map]:
        return self.data, self.changes, self.errors

    def _parts(self) -> tuple[Map, Map, Map, frozenset[str], frozenset[str]]:
        nulls = frozenset(name for name, value in self.changes.pairs() if value is NULL)
        return (self.data, self.changes, self.errors, nulls, self.booleans)

    def mesh_contents(self) -> dict[str, Any]:
        """Return the parts that a snapshot shows."""
        *maps, nulls, booleans = self._parts()
        parts = (*maps, tuple(sorted(nulls)), tuple(sorted(booleans)))
        return dict(zip(("data", "changes", "errors", "nulls", "booleans"), parts, strict=True))

    def mesh_display(self) -> str:
        return f"Changeset(changes: {display(self.changes)}, errors: {display(self.errors)})"

    def with_error(self, field: str, message: str) -> Changeset:
        """Return a copy with an error for `field`, unless that field already has an error."""
        if field in self.errors:
            return self
        errors = self.errors.put(field, message)
        return Changeset(self.data, self.changes, errors, self.booleans)

    def new_value(self, field: str) -> str | None:
        """Return the new value of `field`, or None if it is unchanged or set to NULL."""
        value: str | None = self.changes.get(field, None)
        return None if value is NULL else value

    def columns(self) -> list[tuple[str, Text]]:
        """Return the changes as pairs of a column name and an SQL fragment."""
        return [(name, self._value_sql(name, value)) for name, value in self.changes.pairs()]

    def _value_sql(self, name: str, value: str) -> Text:
        if value is NULL:
            return ("NULL",)
        if name in self.booleans:
            # SQLite would store `true` as a string, which evaluates to false.
            return (ByDialect(parameter(value), parameter("1" if BOOLS[value] else "0")),)
        return parameter(value)

    def with_database_error(self, error: str, table: str) -> Changeset:
        """Return a copy with a database error translated to a field error.

        An error that the input did not cause becomes "database error", and its details are logged
        to stderr.
        """
        field, text = constraint_violation(error, table)
        if text == OTHER:
            for name, value in self.changes.pairs():
                # PostgreSQL does not allow NUL characters in text values.
                if "\0" in value and not isinstance(value, Blob):
                    return self.with_error(name, "is invalid")
            log.report(
                "error", "mesh.sql", f"changeset for {table}: {message(error)}", prefix=log.PREFIX
            )
        return self.with_error(field, text)


def cast(data: Map, params: Map, allowed: Iterable[str], types: Iterable[str]) -> Changeset:
    """Take the allowed fields from `params`, and parse those that `types` lists as
    `field:SQLTYPE`.

    `SQLTYPE NULL` marks an optional column. For such a column, empty or whitespace-only input
    becomes NULL, unless the type has an empty value, as TEXT does.
    """
    changes, errors = Map(), Map()
    booleans: set[str] = set()
    type_of = dict(entry.split(":", 1) for entry in types if ":" in entry)
    for name in allowed:
        if name in params:
            parsed = _parse_input(params.get(name), type_of.get(name, ""))
            if parsed is None:
                errors = errors.put(name, "is invalid")
            else:
                changes = changes.put(name, stored_text(parsed))
            if isinstance(parsed, bool):
                booleans.add(name)
    return Changeset(data, changes, errors, frozenset(booleans))


def _parse_input(text: str, type_: str) -> Any:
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
