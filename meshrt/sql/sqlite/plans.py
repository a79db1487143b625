"""The cache of plans of one connection, which is cleared when the schema changes.

Another connection can change the schema of a file, so `PRAGMA schema_version` is read before a
statement that depends on it. One check is enough for a whole transaction, and for a database that
has no other connection.
"""

import sqlite3
from itertools import count
from typing import Final

from meshrt.sql.sqlite.binding import Form, Plan
from meshrt.sql.sqlite.programs import Effort, effort_of
from meshrt.sql.sqlite.schema import Tables, read_tables
from meshrt.sql.sqlite.statement_scanner import MAX_CACHED_LENGTH, statement

CACHE_SIZE: Final = 500
"""The number of statements whose plans a connection keeps."""

_DEFINITIONS: Final = frozenset(("create", "alter", "drop", "attach", "detach"))

# The statements that can change programs but not tables, such as `PRAGMA foreign_keys = ON`.
_SETTINGS: Final = frozenset(("pragma", "analyze"))

_SEQUENCES: Final = "SELECT rootpage FROM main.sqlite_master WHERE name = 'sqlite_sequence'"


class Plans(dict[str, Plan]):
    """The plan for each text of a statement. A missing plan is created.

    Attributes:
        is_private: Whether no other connection can use the database, and it needs no flush.
        has_attached: Whether the connection may have further databases, with their own locks.
        is_deferred: Whether the open transaction may still lack the write lock.
    """

    def __init__(self, connection: sqlite3.Connection, strict: bool, is_private: bool) -> None:
        self._connection = connection
        self._strict = strict
        self.is_private = is_private
        self.has_attached = self.is_deferred = False
        self._tables: Tables = {}
        self._sequences = 0
        self._serial_numbers = count()
        # The `schema_version` of the tables, or None if they must be read again.
        self._version: int | None = None
        # Whether the open transaction has changed the schema, which its rollback would restore.
        self._is_uncommitted = False
        # Whether the version has been checked, and cannot have changed since.
        self._is_current = False

    def __missing__(self, sql: str) -> Plan:
        plan = Plan(self._connection, self._tables, statement(sql, self._strict), self._strict)
        if len(sql) <= MAX_CACHED_LENGTH:
            if len(self) >= CACHE_SIZE:
                del self[next(iter(self))]
            self[sql] = plan
        return plan

    def checked(self, sql: str, plan: Plan, needs_schema: bool) -> Plan:
        """Return `plan`, or a new one for `sql` if the schema has changed. Raises `sqlite3.Error`.

        Call this before each statement. With `needs_schema` false, the plan may be outdated.
        """
        keyword = plan.statement.keyword
        if not self._connection.in_transaction:
            if self._is_uncommitted:
                # An error can also roll a transaction back.
                self._is_uncommitted = False
                self.forget_schema()
            if not self.is_private:
                # A deferred transaction that has read cannot wait for the write lock, so its check
                # comes before BEGIN instead of before its first statement.
                begins = keyword in ("begin", "savepoint")
                self.is_deferred = begins and plan.statement.text != "BEGIN IMMEDIATE"
                self._is_current = False
                needs_schema = needs_schema or self.is_deferred
        elif self.is_deferred and self._version is not None:
            needs_schema = False
        if needs_schema and not self._is_current and self._refresh():
            plan = self[sql]
        if not plan.statement.uses_rows:
            self._expect_changes(keyword)
        return plan

    def _expect_changes(self, keyword: str) -> None:
        if keyword == "attach":
            self.has_attached, self.is_private = True, False
        if keyword in _DEFINITIONS or (keyword == "rollback" and self._is_uncommitted):
            self._is_uncommitted = self._connection.in_transaction
            self.forget_schema()
        elif keyword in _SETTINGS:
            self.clear()

    def forget_schema(self) -> None:
        """Drop all plans, and read the tables again when a statement needs them."""
        self._version = None
        self._is_current = False
        self.clear()

    def note_write(self) -> None:
        """Record that a statement of a deferred transaction has changed rows."""
        # The rows of a temporary table need no lock on the file.
        self.is_deferred = len(self._connection.execute("PRAGMA database_list").fetchall()) > 1

    def _refresh(self) -> bool:
        """Read the tables again if the schema has changed, and return whether it has."""
        connection = self._connection
        ((version,),) = connection.execute("PRAGMA schema_version").fetchall()
        has_changed: bool = version != self._version
        if has_changed:
            self.forget_schema()
            self._tables = read_tables(connection)
            self._sequences = sum(page for (page,) in connection.execute(_SEQUENCES))
            self._version = version
        self._is_current = self.is_private or connection.in_transaction
        return has_changed

    def uncached(self, sql: str) -> str:
        """Return `sql` with a new comment, so that it bypasses the statement cache of `sqlite3`.

        SQLite does not recompile an EXPLAIN for a new schema, and would read freed memory.
        """
        return f"/* {next(self._serial_numbers)} */ {sql}"

    def classify(self, form: Form, parameters: int) -> Effort:
        """Set and return the effort of a form with so many parameters. Raises `sqlite3.Error`."""
        sql = self.uncached(form.text)
        try:
            form.effort = effort_of(self._connection, sql, parameters, self._sequences)
        except sqlite3.OperationalError as error:
            # Python's own error has no code. It cannot decode a listing that quotes a BLOB.
            if hasattr(error, "sqlite_errorcode"):
                raise
            form.effort = Effort.UNBOUNDED
        return form.effort
