"""The SQL for the table and the relation of a view, as far as all databases share it.

Each version of a view has a table, and the *relation* is a read-only SQL view over one of them.
The table's columns are numbered, so that no field collides with `key` or `address`.
"""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Callable, Mapping, Sequence
from typing import Any, Final

from meshrt.calendar.civil import from_microseconds
from meshrt.calendar.iso8601 import format_instant
from meshrt.store.interface import ViewChanges, ViewDefinition, decode_key
from meshrt.store.statements import Row, Statement

PREFIX: Final = "_mesh_store_view_"
"""The start of the name of a view's table. Its id follows."""

Conversions = Mapping[str, Callable[[Any], Any]]


def table_name(id: int) -> str:
    """Return the name of a view's table."""
    return f"{PREFIX}{id}"


def quote(name: str) -> str:
    """Quote an identifier."""
    return '"' + name.replace('"', '""') + '"'


def row_key(key: bytes, key_type: str | None) -> str | int | None:
    """Return the primary key of an entity's row, or None if the entity cannot have a row."""
    try:
        value = decode_key(key)
        if key_type == "String":
            # Encoding rejects lone surrogates.
            return value if isinstance(value, str) and b"\0" not in value.encode() else None
    except ValueError:
        return None
    if key_type == "Int":
        return value if isinstance(value, int) else None
    return 0 if value is None else None


def removal(id: int, key_type: str | None, keys: Sequence[bytes]) -> list[Statement]:
    """Return the statements for `write_if` that delete the rows of some entities."""
    values = [value for key in keys if (value := row_key(key, key_type)) is not None]
    marks = ", ".join(f"${number}" for number in range(1, len(values) + 1))
    sql = f"DELETE FROM {table_name(id)} WHERE {{guard}} AND key IN ({marks})"
    return [(sql, values)] if values else []


def column_names(definition: ViewDefinition) -> list[str]:
    """Return the names that a view's columns have in its table."""
    # The number keeps a name unique if PostgreSQL truncates it.
    return [f"c{n}_{column.name}" for n, column in enumerate(definition.columns, 1)]


def quoted_columns(definition: ViewDefinition) -> dict[str, str]:
    """Return the quoted name in the table for each name in the relation."""
    pairs = zip(definition.columns, column_names(definition), strict=True)
    names = {column.name: quote(name) for column, name in pairs}
    return names if definition.key_type is None else {"key": "key", **names}


def selection(definition: ViewDefinition) -> str:
    """Return the select list of a view's relation."""
    return ", ".join(
        f"{column} AS {quote(name)}" for name, column in quoted_columns(definition).items()
    )


def upsert_of(id: int, definition: ViewDefinition, rows: str) -> str:
    """Return the statement that inserts or replaces the result of the query `rows`."""
    columns = ["address", *[name for name in quoted_columns(definition).values() if name != "key"]]
    changes = ", ".join(f"{column} = excluded.{column}" for column in columns)
    return f"INSERT INTO {table_name(id)} {rows} ON CONFLICT (key) DO UPDATE SET {changes}"


def split_changes(view: ViewChanges, conversions: Conversions) -> tuple[list[Row], list[str | int]]:
    """Return the rows of the table to write, and the keys to delete."""
    definition = view.definition
    converted = [
        (position, conversions[column.type])
        for position, column in enumerate(definition.columns, 2)
        if column.type in conversions
    ]
    rows = []
    deleted = []
    for address, values in view.rows:
        key = row_key(address, definition.key_type)
        if values is not None:
            row = [key, address, *values]
            for position, convert in converted:
                if (value := row[position]) is not None:
                    row[position] = convert(value)
            rows.append(tuple(row))
        elif key is not None:
            deleted.append(key)
    return rows, deleted


def timestamp(microseconds: int) -> str:
    """Convert a time since the Unix epoch to the text of a `DateTime` column."""
    # `Sql.from_datetime` has the same form, so SQLite finds a parameter equal to the column.
    return format_instant(from_microseconds(microseconds))


class Dialect(ABC):
    """The statements about views that differ between the databases.

    Attributes:
        TYPES: The SQL type for each `Column.type`.
        HAS_TABLE: The template of the condition that the table `{table}` exists.
        RELATION: The template of the id of the view whose table the relation `{name}` shows. The
            value is 0 for any other object of that name, and NULL if there is none.
        DROPS_IN_PAGES: Whether dropping a large table would delay commits.
        WITHOUT_CATALOGUE: The prefix that a query of `RELATION` needs in an earlier schema.
    """

    TYPES: Mapping[str, str]
    HAS_TABLE: str
    RELATION: str
    DROPS_IN_PAGES: bool
    WITHOUT_CATALOGUE = ""
    _STORAGE = ""
    _AS_READ: Conversions

    def as_read(self, definition: ViewDefinition, values: Row) -> list[Any]:
        """Convert a result of `View.row` to the values that the database's driver returns."""
        conversions = [self._AS_READ.get(column.type) for column in definition.columns]
        return [
            value if convert is None or value is None else convert(value)
            for convert, value in zip(conversions, values, strict=True)
        ]

    @abstractmethod
    def literal(self, text: str) -> str:
        """Return an SQL expression for a string, without any character that needs escaping."""

    def creation(self, id: int, definition: ViewDefinition) -> list[str]:
        """Return the statements that create a view's table.

        Its column `address` has the key as `_mesh_store_states` does.
        """
        table = table_name(id)
        names = quoted_columns(definition)
        columns = [
            f"key {self.TYPES[definition.key_type or 'Int']} NOT NULL PRIMARY KEY",
            f"address {self.TYPES['Bytes']} NOT NULL",
        ]
        for name, type, is_nullable in definition.columns:
            columns.append(f"{names[name]} {self.TYPES[type]}{'' if is_nullable else ' NOT NULL'}")
        statements = [f"CREATE TABLE {table} ({', '.join(columns)}) {self._STORAGE}"]
        for number, index in enumerate(definition.indexes, 1):
            indexed = ", ".join(names[name] for name in index)
            statements.append(f"CREATE INDEX {table}_{number} ON {table} ({indexed})")
        return statements

    def auxiliary_indexes(self, id: int, definition: ViewDefinition) -> list[str]:
        """Return the idempotent statements that create the indexes that the driver needs."""
        return []

    @abstractmethod
    def publication(self, id: int, definition: ViewDefinition, replaces: bool) -> list[str]:
        """Return the statements that create the relation, or replace that of another version."""

    @abstractmethod
    def withdrawal(self, name: str) -> list[str]:
        """Return the statements that make queries of an incomplete view's relation fail."""

    def destruction(self, id: int) -> list[str]:
        """Return the statements that undo `creation`."""
        return [f"DROP TABLE IF EXISTS {table_name(id)}"]
