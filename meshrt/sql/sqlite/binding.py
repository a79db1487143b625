"""The binding of parameters in SQLite, which depends on the columns that they meet."""

from __future__ import annotations

import sqlite3
from collections.abc import Sequence
from functools import lru_cache, partial
from typing import Any, Final

from meshrt.sql.sqlite.instants import CURRENT_TIME, compare_instants
from meshrt.sql.sqlite.numbers import Uses, as_number, exact_number
from meshrt.sql.sqlite.parameter_types import BOOLEANS, MISMATCH, Kind, Rewriter, kind_of
from meshrt.sql.sqlite.schema import Storage, Tables, read_tables
from meshrt.sql.sqlite.statement_scanner import MAX_CACHED_LENGTH, Statement
from meshrt.values.sql_strings import NULL, Blob, Typed

_DEFINITIONS: Final = ("create", "alter", "drop", "attach", "detach")
_QUERIES: Final = ("select", "with", "values", "insert", "replace", "update", "delete", "explain")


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
        self._cached_instants = lru_cache(500)(compare_instants)

    def bind(self, statement: Statement, parameters: Sequence[str]) -> tuple[str, list[Any]]:
        """Return the SQL and the values to pass to `sqlite3`.

        Raises `InexactNumber`, `ParameterTypeError` and `sqlite3.Error`.
        """
        sql, values = self._bind_values(statement, parameters)
        instants = [
            (f"?{at}", text.endswith("Z") and text[4:5] == "-")
            for at, text in enumerate(parameters, 1)
            if isinstance(text, Typed) and text.type_name == "DateTime"
        ]
        if (instants or CURRENT_TIME.search(sql)) and statement.keyword in _QUERIES:
            rewrite = self._cached_instants if len(sql) <= MAX_CACHED_LENGTH else compare_instants
            sql = rewrite(sql, tuple(instants), self._is_canonical)
        return sql, values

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
