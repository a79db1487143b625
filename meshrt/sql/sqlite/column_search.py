"""Repeated searches for a value in a SQLite column, without a scan for each one.

A match is verified by its key. After a scan without a match, a search reads only the first rows
and the appended ones. A writer that stores the first match changes the version of the schema,
which makes every connection scan again. Other programs do not, so a scan can also expire.
"""

from __future__ import annotations

import sqlite3
from dataclasses import dataclass
from typing import Any, Final, NamedTuple

from meshrt.sql.fragment import identifier

ROWID: Final = ("_rowid_",)

# The number of rows that every search reads.
_SAMPLE_SIZE: Final = 100

# The average number of rows by which the repeated scans prolong a search.
_ROWS_PER_SEARCH: Final = 1_000


class Key(NamedTuple):
    """A unique key of a column: the SQL of its other terms, and of the rows that it covers."""

    terms: tuple[str, ...]
    condition: str


class Column(NamedTuple):
    """A column of a table.

    Attributes:
        default: The SQL of its default, or "".
        parents: The lower-case table and column of each of its foreign keys.
        is_required: Whether it is NOT NULL.
        row_key: `ROWID`, or the quoted primary key of a table without one.
        leads_index: Whether it is the first column of an index of all rows.
        is_in_store: Whether it is a DateTime of an entity's view.
    """

    database: str
    table: str
    name: str
    default: str
    keys: tuple[Key, ...]
    parents: tuple[tuple[str, str], ...]
    is_required: bool
    row_key: tuple[str, ...]
    leads_index: bool
    is_in_store: bool

    @property
    def relation(self) -> str:
        """The SQL for its table."""
        return f"{identifier(self.database)}.{identifier(self.table)}"


class _Search(NamedTuple):
    column: Column
    condition: str


@dataclass
class _Miss:
    schema_version: int
    last_rowid: int | None
    remaining_searches: int


class ColumnSearch:
    """The searches of one connection. All methods raise `sqlite3.Error`."""

    def __init__(self, connection: sqlite3.Connection) -> None:
        self._connection = connection
        self._matches: dict[_Search, list[Any]] = {}
        self._misses: dict[_Search, _Miss] = {}
        self._uncommitted: dict[_Search, None] = {}

    def first(self, column: Column, condition: str, clauses: str = "") -> Any:
        """Return the first value `v` that meets `condition`, or None. `clauses` select the rows."""
        rows = f"SELECT {identifier(column.name)} AS v FROM {column.relation} {clauses}"
        return self._value(f"SELECT v FROM ({rows}) WHERE {condition} LIMIT 1")

    def find(self, column: Column, condition: str, *, expires: bool = False) -> Any:
        """Return a value `v` that meets `condition`, or None.

        With `expires`, the search counts towards the next scan.
        """
        if (value := self.first(column, condition, f"LIMIT {_SAMPLE_SIZE}")) is not None:
            return value
        search, table = _Search(column, condition), column.relation
        if search in self._matches:
            has_key = " AND ".join(f"{name} = ?" for name in column.row_key)
            value = self._match(search, has_key, *self._matches.pop(search))
            if value is not None:
                return value
        version = self._value(f"PRAGMA {identifier(column.database)}.schema_version")
        has_rowid = column.row_key == ROWID
        last_rowid = self._value(f"SELECT max(_rowid_) FROM {table}") if has_rowid else None
        miss = self._misses.get(search)
        if miss is None or miss.schema_version != version or miss.remaining_searches < expires:
            if (value := self._match(search, "1")) is None:
                searches = self._value(f"SELECT count(*) FROM {table}") // _ROWS_PER_SEARCH
                self._misses[search] = _Miss(version, last_rowid, searches)
                self._uncommitted[search] = None
            return value
        if last_rowid != miss.last_rowid:
            value = self._match(search, "_rowid_ > ?", miss.last_rowid or 0)
        miss.last_rowid = last_rowid
        miss.remaining_searches -= expires
        return value

    def announce(self, column: Column) -> None:
        """Make all connections scan a column again. Call it in the transaction of the write."""
        if self._value(f"SELECT 1 FROM {column.relation} LIMIT 1 OFFSET {_SAMPLE_SIZE}"):
            view = f"{identifier(column.database)}._mesh_schema_change"
            self._value(f"CREATE VIEW IF NOT EXISTS {view} AS SELECT 1")
            self._value(f"DROP VIEW {view}")

    def commit(self) -> None:
        """Keep the results of all scans. Call it outside of a transaction."""
        self._uncommitted.clear()

    def roll_back(self) -> None:
        """Forget the scans since `commit`, because a rollback may restore a match."""
        while self._uncommitted:
            self._misses.pop(self._uncommitted.popitem()[0], None)

    def _match(self, search: _Search, restriction: str, *parameters: Any) -> Any:
        column, condition = search
        key = ", ".join(f"{name} AS key{number}" for number, name in enumerate(column.row_key))
        rows = f"SELECT {identifier(column.name)} AS v, {key} FROM {column.relation}"
        sql = f"SELECT * FROM ({rows} WHERE {restriction}) WHERE {condition} LIMIT 1"
        found = self._connection.execute(sql, parameters).fetchall()
        if not found:
            return None
        self._misses.pop(search, None)
        value, *self._matches[search] = found[0]
        return value

    def _value(self, sql: str) -> Any:
        return next((value for (value,) in self._connection.execute(sql).fetchall()), None)
