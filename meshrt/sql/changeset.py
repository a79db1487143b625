"""`Changeset`, the values of type Changeset: input on its way into a table."""

from __future__ import annotations

from collections.abc import Callable, Iterable
from typing import Any, Final

from meshrt.sql.constraint_errors import OTHER, refusal
from meshrt.sql.fragment import ByDialect, Text, parameter
from meshrt.sql.handle import message
from meshrt.sql.row_decoding import BOOLS
from meshrt.system.stdio import write_error
from meshrt.values import Map, display
from meshrt.values.decimal import parsed_decimal
from meshrt.values.number import parsed_float, parsed_int

# What is written for a text; None if it is no value of the type.
_PARSERS: dict[str, Callable[[str], Any]] = {
    "BIGINT": parsed_int,
    "DOUBLE PRECISION": parsed_float,
    "NUMERIC": parsed_decimal,
    "BOOLEAN": lambda text: BOOLS.get(text.lower()),
}

# Types of columns that may be empty, and what they are otherwise.
_OPTIONAL: Final = {f"{type_} NULL": type_ for type_ in (*_PARSERS, "TEXT")}


class Changeset:
    """`data` is what is in the table already, `changes` are the new values; `errors` has the first
    one of each field. All are maps from names to texts. `emptied` are the fields that become NULL,
    which reads as `""` in `changes`, too; `booleans` are those that were read as a Bool."""

    __slots__ = ("booleans", "changes", "data", "emptied", "errors")

    def __init__(
        self,
        data: Map,
        changes: Map,
        errors: Map,
        emptied: frozenset[str] = frozenset(),
        booleans: frozenset[str] = frozenset(),
    ) -> None:
        self.data = data
        self.changes = changes
        self.errors = errors
        self.emptied = emptied
        self.booleans = booleans

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Changeset) and self._parts() == other._parts()

    def __hash__(self) -> int:
        return hash(self._parts())

    def _parts(self) -> tuple[Map, Map, Map, frozenset[str], frozenset[str]]:
        return (self.data, self.changes, self.errors, self.emptied, self.booleans)

    def mesh_display(self) -> str:
        return f"Changeset(changes: {display(self.changes)}, errors: {display(self.errors)})"

    def with_error(self, field: str, message: str) -> Changeset:
        """The changeset with one more error, unless the field has one."""
        if field in self.errors:
            return self
        errors = self.errors.put(field, message)
        return Changeset(self.data, self.changes, errors, self.emptied, self.booleans)

    def new_value(self, field: str) -> str | None:
        """The new value of a field; None if it stays as it is, or will have none."""
        value: str | None = self.changes.get(field, None)
        return None if field in self.emptied else value

    def columns(self) -> list[tuple[str, Text]]:
        """The changes as they are written into a table."""
        return [(name, self._written(name, value)) for name, value in self.changes.pairs()]

    def _written(self, name: str, value: str) -> Text:
        if name in self.emptied:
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
                if "\0" in value:
                    return self.with_error(name, "is invalid")
            write_error(f"[mesh-rt] changeset for {table}: {message(error)}\n", report=True)
        return self.with_error(field, text)


def cast(data: Map, params: Map, allowed: Iterable[str], types: Iterable[str]) -> Changeset:
    """Take the allowed fields out of `params`. Those that `types` names, as `field:SQLTYPE`, are
    read as such a value and written as the database does it. An empty text is no value for
    `SQLTYPE NULL`."""
    changes, errors = Map(), Map()
    emptied: set[str] = set()
    booleans: set[str] = set()
    type_of = dict(entry.split(":", 1) for entry in types if ":" in entry)
    for name in allowed:
        if name in params:
            value = params.get(name)
            type_ = type_of.get(name, "")
            parse = _PARSERS.get(_OPTIONAL.get(type_, type_))
            if type_ in _OPTIONAL and not (value if parse is None else value.strip()):
                emptied.add(name)
                changes = changes.put(name, "")
                continue
            parsed = value if parse is None else parse(value)
            if parsed is None:
                errors = errors.put(name, "is invalid")
            else:
                changes = changes.put(name, display(parsed))
            if isinstance(parsed, bool):
                booleans.add(name)
    return Changeset(data, changes, errors, frozenset(emptied), frozenset(booleans))
