"""The SQL for the table and the relation of a view, as far as all databases share it.

The versions of a view share a table. The *relation* is a read-only SQL view of the columns of one
version. The table's columns have prefixes, so that none collides with `key` or `address`.

The table keeps a removed column, which no relation shows. A row keeps its old value there until the
next commit of its state, which resets every column that the writing version lacks. A version gets a
table of its own if the shared one would have too many columns, or if the key's type differs.

A commit writes the row in the statement that writes the state, so a view adds no round trip. SQLite
and PostgreSQL leave a row alone if its values are unchanged. Only commits write rows, except that
`meshc entities delete` removes those of a shard without an owner. A load reads neither the row nor
the state's mark.
"""

import hashlib
import json
import re
from abc import ABC, abstractmethod
from collections.abc import Awaitable, Callable, Iterable, Mapping, Sequence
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
_PLACEHOLDERS: Final = {"String": "", "Bytes": "", "DateTime": "1970-01-01T00:00:00.000Z"}

# The start of the name of an added column. Until 0.6.0, the letter was `d`.
_ADDED: Final = re.compile(r"[sd][0-9a-f]+_")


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
    columns = definition.columns
    return ViewLayout(definition, id, columns, tuple(_original_names(columns).values()))


def shared_layout(definition: ViewDefinition, others: Sequence[ViewLayout]) -> ViewLayout:
    """Return the layout of a version in the table of `others`, of which the first take precedence.

    A column is identified by its name and its type, whatever code computes it.
    """
    _, table, original, _ = others[0]
    known = {column.shape: name for column, name in _original_names(original).items()}
    for other in reversed(others):
        known.update(zip((c.shape for c in other.definition.columns), other.names, strict=True))
    names = tuple(known.get(column.shape) or _added_name(column) for column in definition.columns)
    return ViewLayout(definition, table, original, names)


def _original_names(original: Sequence[Column]) -> dict[Column, str]:
    # The prefix keeps a name unique if PostgreSQL truncates it.
    return {column: f"c{number}_{column.name}" for number, column in enumerate(original, 1)}


def _added_name(column: Column) -> str:
    return f"s{hashlib.sha256(json.dumps(column.shape).encode()).hexdigest()[:24]}_{column.name}"


def encode_layout(layout: ViewLayout, *, is_mixed: bool) -> str:
    """Return the column `layout` of the catalogue, which also holds `Entry.is_mixed`."""
    return json.dumps([*layout, is_mixed])


def decode_layout(text: str, corrupt: Callable[[str], Exception]) -> tuple[ViewLayout, bool]:
    """Invert `encode_layout`. Raises `corrupt(reason)` if the text is invalid."""
    try:
        (name, key_type, columns, indexes, digest), table, original, *rest = json.loads(text)
        columns, original = (tuple(Column(*c) for c in part) for part in (columns, original))
        definition = ViewDefinition(name, key_type, columns, tuple(map(tuple, indexes)), digest)
        # Until 0.6.0, a column was identified by its digest, so no view was mixed.
        known = _original_names(original)
        names, is_mixed = rest or ([known.get(c, f"d{c.digest}_{c.name}") for c in columns], False)
        names = tuple(name for name, _ in zip(names, columns, strict=True))
    except ValueError, TypeError:
        raise corrupt("a view has an invalid layout") from None
    return ViewLayout(definition, table, original, names), is_mixed


def stored_columns(layout: ViewLayout) -> dict[str, Column]:
    """Return the columns of a version by their names in the table."""
    return dict(zip(layout.names, layout.definition.columns, strict=True))


def stored_names(layout: ViewLayout) -> dict[str, str]:
    """Return the name in the table for each name in the relation."""
    names = {column.name: name for name, column in stored_columns(layout).items()}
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


def added_by_others(layout: ViewLayout, names: Iterable[str]) -> tuple[str, ...]:
    """Return `ViewChanges.others`, given the names of all columns in the table."""
    # PostgreSQL may have truncated a name.
    own = {name.partition("_")[0] for name in layout.names}
    return tuple(name for name in names if _ADDED.match(name) and name.partition("_")[0] not in own)


def upsert_of(layout: ViewLayout, others: Sequence[str], rows: str, differs: str) -> str:
    """Return `insertion_of`, which also replaces the existing rows that differ.

    `differs` is the template of the condition that the lists of values `{old}` and `{new}` differ.
    The insertion omits the columns `others`, so they get their defaults.
    """
    columns = [*_written_columns(layout), *map(quote, others)]
    changes = ", ".join(f"{column} = excluded.{column}" for column in columns)
    condition = differs.format(
        old=", ".join(f"{table_name(layout.table)}.{column}" for column in columns),
        new=", ".join(f"excluded.{column}" for column in columns),
    )
    insertion = insertion_of(layout, rows)
    return f"{insertion} ON CONFLICT (key) DO UPDATE SET {changes} WHERE {condition}"


def insertion_of(layout: ViewLayout, rows: str) -> str:
    """Return the statement that inserts the result of the query `rows`.

    The query has `{unused}` after its last column, for the original columns that the version lacks.
    """
    unused = "".join(f", {_placeholder(column)}" for column in _unused(layout).values())
    rows = rows.replace("{unused}", unused)
    columns = ", ".join(_written_columns(layout))
    return f"INSERT INTO {table_name(layout.table)} (key, {columns}) {rows}"


def _unused(layout: ViewLayout) -> dict[str, Column]:
    original = _original_names(layout.original)
    return {name: column for column, name in original.items() if name not in layout.names}


def _written_columns(layout: ViewLayout) -> list[str]:
    return ["address", *map(quote, (*layout.names, *_unused(layout)))]


def unused_values(layout: ViewLayout) -> list[str | None]:
    """Return the values of `{unused}`, for a statement that has them as parameters instead."""
    return [_placeholder_text(column) for column in _unused(layout).values()]


def _placeholder_text(column: Column) -> str | None:
    return None if column.is_nullable else _PLACEHOLDERS.get(column.type, "0")


def _placeholder(column: Column) -> str:
    text = _placeholder_text(column)
    return "NULL" if text is None else f"'{text}'"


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
            written = values if view.positions is None else [values[at] for at in view.positions]
            row = [key, address, *written]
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
        COLUMNS: The template of the query of the column names of the table `{table}`, in order.
        WITH_STATE: The template of the query `{rows}` with the further column `of_state`. That is
            the `{value}` of the state with the type `$1` and the key in the column `address`.
            `{in_bucket}` is the result of `SqlStore.in_bucket_of` for that column.
        EXCLUSION: The prefix of a condition of `change_schema_if` that makes such changes serial.
        PATIENCE: The statements after which the next ones wait for short queries to finish.
        DROPS_IN_PAGES: Whether dropping a large table would delay commits.
        IS_TRANSACTIONAL: Whether `change_schema_if` is atomic. Otherwise the relation is missing
            for a moment while one version replaces another.
        UPDATES_ROWS: Whether a commit updates an existing row. Otherwise it replaces the whole row.
        INDEX_PREFIX: The columns with which each index starts.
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
    UPDATES_ROWS = True
    INDEX_PREFIX: Index = ()
    _STORAGE = ""
    _PRIMARY_KEY = "PRIMARY KEY (key)"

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
            *[self._declaration(name, column) for name, column in stored_columns(layout).items()],
            self._PRIMARY_KEY,
        ]
        statements = [f"CREATE TABLE {table} ({', '.join(columns)}) {self._STORAGE}"]
        for number, index in enumerate(indexes_of(layout), 1):
            statements.append(index_creation(f"{table}_{number}", table, self.INDEX_PREFIX + index))
        return statements

    def extension(self, table: int, columns: Mapping[str, Column]) -> list[str]:
        """Return the statements that add columns to a view's table. They rewrite no row."""
        additions = [
            f"ALTER TABLE {table_name(table)} ADD {self._declaration(name, column)} "
            f"DEFAULT {_placeholder(column)}"
            for name, column in columns.items()
        ]
        return [*self.PATIENCE, *additions]

    def _declaration(self, name: str, column: Column) -> str:
        constraint = "" if column.is_nullable else " NOT NULL"
        return f"{quote(name)} {self.TYPES[column.type]}{constraint}"

    def filter_creation(self, id: int, name: str) -> list[str]:
        """Return the statements that create any filter that the relation of a version needs."""
        return []

    def filter_destruction(self, id: int) -> list[str]:
        """Return the statements that drop the objects that only the version `id` needs."""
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
