"""The SQL for the table and the relation of a view, as far as all databases share it.

Versions of a view with the same rows share a table. The *relation* is a read-only SQL view of the
columns of one version. The table's columns have prefixes, so that none collides with `key` or
`address`.
"""

import json
from abc import ABC, abstractmethod
from collections.abc import Awaitable, Callable, Mapping, Sequence
from typing import Any, Final

from meshrt.durable.store.interface import (
    Column,
    Index,
    ViewChanges,
    ViewDefinition,
    ViewLayout,
    decode_key,
)
from meshrt.durable.store.statements import Row, Statement
from meshrt.values.calendar.civil import from_microseconds
from meshrt.values.calendar.iso8601 import format_instant

PREFIX: Final = "_mesh_store_view_"
"""The start of the name of a view's table. Its id follows."""

Conversions = Mapping[str, Callable[[Any], Any]]

Introspect = Callable[[str], Awaitable[list[Row]]]
"""`SqlStore.introspect`."""

# The value of a required column in a row that was written without it. No relation shows it.
_PLACEHOLDERS: Final = {"String": "''", "Bytes": "''", "DateTime": "'1970-01-01T00:00:00.000Z'"}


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


def removal(
    id: int, key_type: str | None, keys: Sequence[bytes], in_buckets: str
) -> list[Statement]:
    """Return the statements for `write_if` that delete the rows of some entities.

    `in_buckets` is the result of `SqlStore.in_buckets` for `keys`.
    """
    values = [value for key in keys if (value := row_key(key, key_type)) is not None]
    marks = ", ".join(f"${number}" for number in range(1, len(values) + 1))
    sql = f"DELETE FROM {table_name(id)} WHERE {{guard}} AND {in_buckets} AND key IN ({marks})"
    return [(sql, values)] if values else []


def own_layout(id: int, definition: ViewDefinition) -> ViewLayout:
    """Return the layout of a version that has created its table."""
    return ViewLayout(definition, id, definition.columns)


def decode_layout(text: str, corrupt: Callable[[str], Exception]) -> ViewLayout:
    """Decode the column `layout` of the catalogue. Raises `corrupt(reason)` if it is invalid."""
    try:
        (name, key_type, columns, indexes, digest), table, original = json.loads(text)
        columns, original = (tuple(Column(*c) for c in part) for part in (columns, original))
        definition = ViewDefinition(name, key_type, columns, tuple(map(tuple, indexes)), digest)
    except ValueError, TypeError:
        raise corrupt("a view has an invalid layout") from None
    return ViewLayout(definition, table, original)


def column_name(layout: ViewLayout, column: Column) -> str:
    """Return the name that a column has in the table."""
    # The prefix keeps a name unique if PostgreSQL truncates it.
    if column in layout.original:
        return f"c{layout.original.index(column) + 1}_{column.name}"
    return f"d{column.digest}_{column.name}"


def stored_names(layout: ViewLayout) -> dict[str, str]:
    """Return the name in the table for each name in the relation."""
    names = {column.name: column_name(layout, column) for column in layout.definition.columns}
    return names if layout.definition.key_type is None else {"key": "key", **names}


def indexes_of(layout: ViewLayout) -> list[Index]:
    """Return the indexes that a version declares."""
    names = stored_names(layout)
    return [tuple(names[name] for name in index) for index in layout.definition.indexes]


def index_creation(name: str, table: str, index: Index) -> str:
    """Return the statement that creates an index."""
    return f"CREATE INDEX {name} ON {table} ({', '.join(map(quote, index))})"


def selection(layout: ViewLayout) -> str:
    """Return the select list of a version's relation."""
    names = stored_names(layout)
    return ", ".join(f"{quote(column)} AS {quote(name)}" for name, column in names.items())


def upsert_of(layout: ViewLayout, rows: str) -> str:
    """Return `insertion_of`, which also replaces existing rows."""
    changes = ", ".join(f"{column} = excluded.{column}" for column in _written_columns(layout))
    return f"{insertion_of(layout, rows)} ON CONFLICT (key) DO UPDATE SET {changes}"


def insertion_of(layout: ViewLayout, rows: str) -> str:
    """Return the statement that inserts the result of the query `rows`.

    The query has `{unused}` after its last column, for the original columns that the version lacks.
    """
    rows = rows.replace("{unused}", "".join(f", {_placeholder(each)}" for each in _unused(layout)))
    columns = ", ".join(_written_columns(layout))
    return f"INSERT INTO {table_name(layout.table)} (key, {columns}) {rows}"


def _unused(layout: ViewLayout) -> list[Column]:
    return [column for column in layout.original if column not in layout.definition.columns]


def _written_columns(layout: ViewLayout) -> list[str]:
    columns = [*layout.definition.columns, *_unused(layout)]
    return ["address", *[quote(column_name(layout, column)) for column in columns]]


def _placeholder(column: Column) -> str:
    return "NULL" if column.is_nullable else _PLACEHOLDERS.get(column.type, "'0'")


def split_changes(view: ViewChanges, conversions: Conversions) -> tuple[list[Row], list[str | int]]:
    """Return the rows of the table to write, and the keys to delete."""
    definition = view.layout.definition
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
    """Convert a time since the Unix epoch to the text of `Sql.from_datetime`."""
    return format_instant(from_microseconds(microseconds))


class Dialect(ABC):
    """The statements about views that differ between the databases.

    Attributes:
        TYPES: The SQL type for each `Column.type`.
        HAS_TABLE: The template of the condition that the table `{table}` exists.
        RELATION: The template of the id of the version that the relation `{name}` shows. The
            value is 0 for any other object of that name, and NULL if there is none.
        COLUMNS: The query of the names of the columns of the table `$1`, in their order.
        WITH_STATE: The template of the query `{rows}` with the further column `of_state`. That is
            the `{value}` of the state with the type `$1` and the key in the column `address`.
            `{in_bucket}` is the result of `SqlStore.in_bucket_of` for that column.
        EXCLUSION: The prefix of a condition of `change_schema_if` that makes such changes serial.
        PATIENCE: The statements after which the next ones wait for short queries to finish.
        DROPS_IN_PAGES: Whether dropping a large table would delay commits.
        IS_TRANSACTIONAL: Whether `change_schema_if` is atomic. Otherwise versions share no table,
            because queries would fail while one relation replaces another.
    """

    TYPES: Mapping[str, str]
    HAS_TABLE: str
    RELATION: str
    COLUMNS: str
    # `LIMIT` forces one index lookup for each row.
    WITH_STATE = """
        SELECT *, (
            SELECT {value} FROM _mesh_store_states
            WHERE {in_bucket} AND type = $1 AND key = address LIMIT 1
        ) AS of_state FROM ({rows}) AS found"""
    EXCLUSION = ""
    PATIENCE: Sequence[str] = ()
    DROPS_IN_PAGES: bool
    IS_TRANSACTIONAL = True
    _STORAGE = ""
    _PRIMARY_KEY = "PRIMARY KEY (key)"
    _INDEX_PREFIX: Index = ()

    @abstractmethod
    def literal(self, text: str) -> str:
        """Return an SQL expression for a string, without any character that needs escaping."""

    def creation(self, layout: ViewLayout) -> list[str]:
        """Return the statements that create a view's table.

        Its column `address` has the key as `_mesh_store_states` does.
        """
        table = table_name(layout.table)
        columns = [
            f"key {self.TYPES[layout.definition.key_type or 'Int']} NOT NULL",
            f"address {self.TYPES['Bytes']} NOT NULL",
            *[self._declaration(layout, column) for column in layout.original],
            self._PRIMARY_KEY,
        ]
        statements = [f"CREATE TABLE {table} ({', '.join(columns)}) {self._STORAGE}"]
        for number, index in enumerate(indexes_of(layout), 1):
            statements.append(
                index_creation(f"{table}_{number}", table, self._INDEX_PREFIX + index)
            )
        return statements

    def extension(self, layout: ViewLayout, columns: Sequence[Column]) -> list[str]:
        """Return the statements that add columns to a view's table. They rewrite no row."""
        additions = [
            f"ALTER TABLE {table_name(layout.table)} ADD {self._declaration(layout, column)} "
            f"DEFAULT {_placeholder(column)}"
            for column in columns
        ]
        return [*self.PATIENCE, *additions]

    def _declaration(self, layout: ViewLayout, column: Column) -> str:
        constraint = "" if column.is_nullable else " NOT NULL"
        return f"{quote(column_name(layout, column))} {self.TYPES[column.type]}{constraint}"

    def filter_creation(self, id: int, name: str) -> list[str]:
        """Return the statements that create any filter that the relation of a version needs."""
        return []

    def filter_destruction(self, id: int) -> list[str]:
        """Return the statements that undo `filter_creation`."""
        return []

    @abstractmethod
    async def publication(
        self, introspect: Introspect, id: int, layout: ViewLayout, shown: int | None
    ) -> list[str]:
        """Return the statements that create the relation, or replace that of version `shown`."""

    def unpublication(self, id: int, name: str) -> list[str]:
        """Return the statements that drop the relation, which shows the version `id`."""
        return [f"DROP VIEW {quote(name)}"]

    @abstractmethod
    def withdrawal(self, name: str) -> list[str]:
        """Return the statements that make queries of an incomplete view's relation fail."""

    def destruction(self, id: int) -> list[str]:
        """Return the statements that undo `creation`."""
        return [f"DROP TABLE IF EXISTS {table_name(id)}"]
