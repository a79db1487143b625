"""The binding of parameters in SQLite, which depends on the columns that they meet."""

from __future__ import annotations

import re
import sqlite3
from collections.abc import Callable, Sequence
from contextlib import closing
from functools import lru_cache, partial
from typing import Any, Final, TypeVar

from meshrt.sql.sqlite.instants import TIMESTAMP, Editor, TimeParameters, compare_instants
from meshrt.sql.sqlite.numbers import Uses, as_number, exact_number
from meshrt.sql.sqlite.parameter_types import BOOLEANS, MISMATCH, Kind, Rewriter, kind_of
from meshrt.sql.sqlite.schema import Storage, Tables, read_tables
from meshrt.sql.sqlite.statement_scanner import MAX_CACHED_LENGTH, Statement
from meshrt.sql.sqlite.time_order import sort_instants
from meshrt.values.sql_strings import NULL, Blob, Typed

T = TypeVar("T")

_DEFINITIONS: Final = ("create", "alter", "drop", "attach", "detach")
_QUERIES: Final = ("select", "with", "values", "insert", "replace", "update", "delete", "explain")

# A statement compares or sorts timestamps only if it matches the first pattern. If no parameter is
# a timestamp, it must also match the second.
_COMPARES: Final = re.compile(r"(?i)[<>=]|\b(?:i[ns]|between|when|min|max|nullif|cast|order)\b")
_COMPARES_COLUMNS: Final = re.compile(
    r"(?i)[<>]|=\s*+[^?\d']|'\d{4}-|time|\b(?:is|between|when|min|max|nullif|order|in\s*\((?!\?))"
)


class Binder:
    """The parameters of one connection. With `strict`, a BOOLEAN column stores `true` as 1.

    `is_canonical` means that Mesh has written all timestamps in the database.
    """

    def __init__(
        self, connection: sqlite3.Connection, strict: bool, is_canonical: bool = False
    ) -> None:
        self._is_canonical = is_canonical
        self._connection = connection
        self._strict = strict
        connection.create_function(MISMATCH, 0, _fail)
        self._tables: Tables = {}
        # The `schema_version` of `_tables`, or None if they must be read again.
        self._version: int | None = None
        # Whether `_tables` were read in a transaction, whose rollback may restore older ones.
        self._is_uncommitted = False
        self._cached_uses = lru_cache(500)(partial(Uses, self._tables))
        self._cached_rewrite = lru_cache(500)(_rewrite)
        self._cached_instants = lru_cache(500)(_rewrite_times)

    def run(
        self, statement: Statement, parameters: Sequence[str], read: Callable[[sqlite3.Cursor], T]
    ) -> T:
        """Execute a statement, and return the result of `read` for its cursor.

        Raises `InexactNumber`, `ParameterTypeError` and `sqlite3.Error`.
        """
        sql, values = self._bind_values(statement, parameters)
        optimistic, exact = self._time_statements(statement, sql, parameters)
        if optimistic != exact:
            was_open = self._connection.in_transaction
            try:
                with closing(self._connection.execute(optimistic, values)) as cursor:
                    return read(cursor)
            except sqlite3.OperationalError as error:
                # SQLite has undone the statement, so it can run again.
                is_undone = was_open == self._connection.in_transaction
                if error.sqlite_errorcode != sqlite3.SQLITE_ERROR or not is_undone:
                    raise
        with closing(self._connection.execute(exact, values)) as cursor:
            return read(cursor)

    def _time_statements(
        self, statement: Statement, sql: str, parameters: Sequence[str]
    ) -> tuple[str, str]:
        """Return the optimistic and the exact form of `sql` (`meshrt.sql.sqlite.time_order`)."""
        if statement.keyword not in _QUERIES or not _COMPARES.search(statement.text):
            return sql, sql
        instants, texts = [], []
        for number, text in enumerate(parameters, 1):
            if isinstance(text, Typed) and text.type_name == "DateTime":
                instants.append(f"?{number}")
            if TIMESTAMP.fullmatch(text):
                texts.append(f"?{number}")
        if not (instants or texts or _COMPARES_COLUMNS.search(statement.text)):
            return sql, sql
        self._refresh()
        times = TimeParameters(frozenset(instants), frozenset(texts))
        is_cached = len(statement.text) <= MAX_CACHED_LENGTH
        uses = (
            self._cached_uses(statement.text) if is_cached else Uses(self._tables, statement.text)
        )
        rewrite = self._cached_instants if is_cached else _rewrite_times
        return rewrite(sql, uses, times, self._is_canonical)

    def _bind_values(
        self, statement: Statement, parameters: Sequence[str]
    ) -> tuple[str, list[Any]]:
        sql, keyword = statement.text, statement.keyword
        is_missing = self._version is None and bool(parameters)
        if is_missing or keyword in ("begin", "savepoint") or any(map(_needs_schema, parameters)):
            self._refresh()
        if keyword in _DEFINITIONS or (keyword == "rollback" and self._is_uncommitted):
            self._version = None
        if not parameters:
            return sql, []
        is_cached = len(sql) <= MAX_CACHED_LENGTH
        uses = self._cached_uses(sql) if is_cached else Uses(self._tables, sql)
        values = [self._value(text, uses, number) for number, text in enumerate(parameters, 1)]
        if uses.is_plain and BOOLEANS.keys().isdisjoint(parameters):
            return sql, values
        rewrite = self._cached_rewrite if is_cached else _rewrite
        sql, indexes = rewrite(uses, tuple(map(kind_of, values)), self._strict)
        return sql, values + [BOOLEANS.get(values[at], as_number(values[at])) for at in indexes]

    def _refresh(self) -> None:
        connection = self._connection
        # A deferred transaction that has read cannot wait for the write lock, so the schema is
        # read before BEGIN instead.
        if self._version is None or not connection.in_transaction:
            ((version,),) = connection.execute("PRAGMA schema_version").fetchall()
            if version != self._version:
                self._tables = read_tables(connection)
                self._cached_uses = lru_cache(500)(partial(Uses, self._tables))
                self._version, self._is_uncommitted = version, connection.in_transaction

    def _value(self, text: str, uses: Uses, number: int) -> Any:
        if text is NULL:
            return None
        if isinstance(text, Blob):
            return text.data
        is_typed = isinstance(text, Typed)
        if text in BOOLEANS:
            storages = {use.storage for use in uses.of(number)}
            if is_typed:
                return str(text) if Storage.TEXT in storages else BOOLEANS[text]
            is_stored = self._strict and any(use.is_stored for use in uses.of(number))
            return BOOLEANS[text] if is_stored and storages == {Storage.BOOLEAN} else text
        if isinstance(text, Typed) and text.type_name == "Int":
            return int(text)
        return exact_number(self._connection, str(text), is_typed, uses, number)


def error_message(error: Exception) -> str:
    """Return the message for an error of a statement."""
    # `sqlite3` drops the exception of a function, and the connection has only this one.
    if str(error) == "user-defined function raised exception":
        return (
            "a parameter has the wrong type: it is a String that is compared with a number and is "
            "not a number, a number that is compared with text, or a time that is compared with a "
            "value that is not a timestamp"
        )
    return str(error)


def _fail() -> None:
    raise ValueError


def _needs_schema(text: str) -> bool:
    """Return whether an outdated schema could change the value that a parameter has."""
    is_int = isinstance(text, Typed) and text.type_name == "Int"
    return not is_int and (text in BOOLEANS or as_number(text) is not None)


def _rewrite(uses: Uses, kinds: tuple[Kind, ...], strict: bool) -> tuple[str, list[int]]:
    return Rewriter(uses.sql, kinds, uses.column_storages, strict).rewrite()


def _rewrite_times(
    sql: str, uses: Uses, parameters: TimeParameters, is_canonical: bool
) -> tuple[str, str]:
    columns = uses.column_storages
    sql = compare_instants(Editor(sql, columns), parameters, is_canonical)
    if not any(Storage.TIME in storages for storages in columns.values()):
        return sql, sql
    return (
        sort_instants(Editor(sql, columns), uses.tables, is_canonical, is_optimistic=True),
        sort_instants(Editor(sql, columns), uses.tables, is_canonical, is_optimistic=False),
    )
