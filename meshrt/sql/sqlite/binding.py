"""The binding of parameters in SQLite, which depends on the columns that they meet."""

from __future__ import annotations

import re
import sqlite3
from collections.abc import Callable, Sequence
from contextlib import closing
from functools import lru_cache, partial
from typing import Any, Final, TypeVar

from meshrt.sql.sqlite.instants import rewrite_times
from meshrt.sql.sqlite.numbers import Uses, as_number, exact_number
from meshrt.sql.sqlite.parameter_types import BOOLEANS, MISMATCH, Kind, Rewriter, kind_of
from meshrt.sql.sqlite.schema import Storage, Tables, read_tables
from meshrt.sql.sqlite.statement_scanner import MAX_CACHED_LENGTH, Statement, numbered_tokens
from meshrt.sql.sqlite.time_columns import Column, TimeColumns, form_of
from meshrt.sql.sqlite.time_editor import Times
from meshrt.values.sql_strings import NULL, Blob, Typed

T = TypeVar("T")

_DEFINITIONS: Final = ("create", "alter", "drop", "attach", "detach")
_QUERIES: Final = ("select", "with", "values", "insert", "replace", "update", "delete", "explain")
_CREATE_AS: Final = re.compile(r"(?i)\s*create\s+(?:temp\w*\s+)?table\s[^(]*\bas\b")
_NAME: Final = r"""(?:[\w$]+|"[^"]*"|`[^`]*`|\[[^\]]*\])"""
_TARGET: Final = re.compile(
    rf"(?i)\b(?:into|update(?:\s+or\s+\w+)?|delete\s+from)\s+({_NAME}(?:\.{_NAME})?)"
)

# Unless a parameter is a timestamp, a statement can meet two forms only if it has such a part.
_MAY_MIX_FORMS: Final = re.compile(
    r"(?is)[<>=]\s*+[^?\d'=>]|'\d{4}-|time|.select|\bin\s*\((?!\?)"
    r"|\b(?:into|is|between|when|min|max|nullif|coalesce|ifnull|iif)\b"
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
        self._time_columns = TimeColumns(connection)
        # The `schema_version` of `_tables`, or None if they must be read again.
        self._version: int | None = None
        # Whether `_tables` were read in a transaction, whose rollback may restore older ones.
        self._is_uncommitted = False
        # The `total_changes` at the start of a deferred transaction, or None outside of one.
        self._unlocked_changes: int | None = None
        self._cached_uses = lru_cache(500)(partial(Uses, self._tables))
        self._cached_rewrite = lru_cache(500)(_rewrite)
        self._cached_times = lru_cache(500)(rewrite_times)

    def run(
        self, statement: Statement, parameters: Sequence[str], read: Callable[[sqlite3.Cursor], T]
    ) -> T:
        """Execute a statement, and return the result of `read` for its cursor.

        Raises `InexactNumber`, `ParameterTypeError` and `sqlite3.Error`.
        """
        connection, keyword = self._connection, statement.keyword
        if not connection.in_transaction:
            is_deferred = keyword in ("begin", "savepoint") and statement.text != "BEGIN IMMEDIATE"
            self._unlocked_changes = connection.total_changes if is_deferred else None
        typed, values = self._bind_values(statement, parameters)
        sql, written = self._bind_times(statement, typed, parameters)
        if keyword in _DEFINITIONS or (keyword == "rollback" and self._is_uncommitted):
            self._version = None
        if written and not connection.in_transaction:
            # No other connection may change the form between its lookup and the write.
            connection.execute("BEGIN IMMEDIATE").close()
            try:
                return self.run(statement, parameters, read)
            finally:
                # SQLite has undone a failed statement. If the commit fails, this rolls back.
                with connection:
                    pass
        if written:
            self._time_columns.scan(written)
            sql, written = self._bind_times(statement, typed, parameters)
        with closing(connection.execute(sql, values)) as cursor:
            result = read(cursor)
            if cursor.rowcount:
                self._time_columns.scan(written)
        return result

    def _bind_times(
        self, statement: Statement, sql: str, parameters: Sequence[str]
    ) -> tuple[str, list[Column]]:
        """Apply `rewrite_times` with the forms that the columns have now."""
        if statement.keyword not in _QUERIES and not _CREATE_AS.match(sql):
            return sql, []
        instants, strings = [], []
        for number, text in enumerate(parameters, 1):
            if isinstance(text, Typed) and text.type_name == "DateTime":
                instants.append((f"?{number}", bool(form_of(text))))
            elif form := form_of(text):
                strings.append((f"?{number}", form))
        if not (instants or strings or _MAY_MIX_FORMS.search(statement.text)):
            return sql, []
        self._refresh()
        uses, known = self._uses(statement.text), self._time_columns
        names = uses.names
        columns = [c for c in known.of(names) if "into" in names or c.name.lower() in names]
        if not (
            columns or instants or names.keys() & {"current_timestamp", "datetime", "strftime"}
        ):
            return sql, []
        if columns and self._unlocked_changes == self._connection.total_changes:
            self._lock_target(statement)
        rewrite = self._cached_times if len(sql) <= MAX_CACHED_LENGTH else rewrite_times
        forms = tuple((column, known.form(column)) for column in columns)
        return rewrite(sql, uses, Times(tuple(instants), tuple(strings), forms, self._is_canonical))

    def _lock_target(self, statement: Statement) -> None:
        """Take the write lock for a deferred transaction, which cannot wait for it after a read."""
        code = "".join(token for token in numbered_tokens(statement.text) if token[0] != "'")
        if target := _TARGET.search(code):
            try:
                self._connection.execute(f"DELETE FROM {target[1]} WHERE 0").close()
            except sqlite3.OperationalError as error:
                # The target may be a view, or may not exist.
                if error.sqlite_errorcode != sqlite3.SQLITE_ERROR:
                    raise

    def _uses(self, sql: str) -> Uses:
        return self._cached_uses(sql) if len(sql) <= MAX_CACHED_LENGTH else Uses(self._tables, sql)

    def _bind_values(
        self, statement: Statement, parameters: Sequence[str]
    ) -> tuple[str, list[Any]]:
        sql, keyword = statement.text, statement.keyword
        is_missing = self._version is None and bool(parameters)
        if is_missing or keyword in ("begin", "savepoint") or any(map(_needs_schema, parameters)):
            self._refresh()
        if not parameters:
            return sql, []
        is_cached = len(sql) <= MAX_CACHED_LENGTH
        uses = self._uses(sql)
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
                self._tables, self._time_columns = read_tables(connection)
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
