"""A long transaction on an SQLite file.

An import writes to the store's own file, and not to another one that it renames. A node that
starts during it therefore waits for the lock, instead of creating an empty store.
"""

import os
import sqlite3
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from operator import methodcaller
from typing import Any, Final

from meshrt.durable.store.bulk.contents import Table
from meshrt.durable.store.bulk.transaction import Transaction
from meshrt.durable.store.sqlite.database import connect, failure_of
from meshrt.durable.store.sqlite.store import FIND_TABLES, SqliteStore, creation, translate
from meshrt.durable.store.statements import Row

_LOCK_TIMEOUT: Final = 5.0
"""The wait of `meshc store` for a lock on SQLite.

Limit (store, seconds): The command fails.
"""

# The size of the transaction's cache in KiB.
_CACHE_SIZE: Final = 16 << 10


class SqliteTransaction(Transaction):
    """A transaction on the file of `store`."""

    store: SqliteStore
    _connection: sqlite3.Connection

    def __init__(self, store: SqliteStore) -> None:
        super().__init__(store)
        self._is_open = self._is_new_file = False

    @contextmanager
    def _errors(self) -> Iterator[None]:
        try:
            yield
        except (OSError, sqlite3.Error) as error:
            raise self.store.error(*failure_of(error)) from None

    def _connect(self, *settings: str) -> None:
        with self._errors():
            self._file = os.stat(self.store.path)
            cache = f"cache_size = -{_CACHE_SIZE}"
            self._connection = connect(self.store.path, cache, *settings, timeout=_LOCK_TIMEOUT)
            self._is_open = True
        self._connection.text_factory = methodcaller("decode", "utf-8", "surrogateescape")

    def begin_reading(self) -> None:
        self._connect("query_only = ON")
        self.query("BEGIN")
        self.query(FIND_TABLES)

    def begin_writing(self) -> None:
        # A new file keeps its rollback journal until the commit. A write-ahead log would take as
        # much space as the data.
        with self._errors():
            self._is_new_file = self.store.create_file()
        self._connect()
        self.query("BEGIN IMMEDIATE")
        if not self.query(FIND_TABLES):
            for statement in creation():
                self.query(statement)

    def exclude_writers(self) -> None:
        """Do nothing, because the transaction has had the write lock from its start."""

    def query(self, sql: str, *parameters: Any) -> list[Row]:
        with self._errors():
            return self._connection.execute(translate(sql), parameters).fetchall()

    def count(self, table: Table) -> int:
        return int(self.query(f"SELECT count(*) FROM {table.sql_name} NOT INDEXED")[0][0])

    def rows(self, table: Table) -> Iterator[Row]:
        order = ", ".join(map(str, range(1, table.key_length + 1)))
        # SQLite would take the quoted name of a missing column for a string.
        columns = ", ".join(f'stored."{column.name}"' for column in table.columns)
        with self._errors():
            sql = f"SELECT {columns} FROM {table.sql_name} AS stored ORDER BY {order}"
            # `yield from` would close the cursor, which fails once the connection is closed.
            for row in self._connection.execute(sql):  # noqa: UP028
                yield row

    def insert(self, table: Table, rows: Sequence[Row]) -> None:
        with self._errors():
            self._connection.executemany(_insertion(table, ["?"] * len(table.columns)), rows)

    def insert_damaged(self, table: Table, row: Row) -> bool:
        marks = ["CAST(? AS text)" if isinstance(value, str) else "?" for value in row]
        values = [
            value.encode(errors="surrogateescape") if isinstance(value, str) else value
            for value in row
        ]
        # A column converts some values to its own type, and ignoring a NULL returns no row.
        sql = _insertion(table, marks).replace("INSERT", "INSERT OR IGNORE")
        return self.query(f"{sql} RETURNING {table.sql_columns}", *values) == [row]

    def last_message_id(self) -> int:
        sql = """
            SELECT CAST(seq AS integer) FROM sqlite_sequence WHERE name = '_mesh_store_messages'
            UNION ALL SELECT max(id) FROM _mesh_store_messages"""
        return max([0, *(number or 0 for (number,) in self.query(sql))])

    def skip_message_ids(self, last: int) -> None:
        last = max(last, self.last_message_id())
        self.query("DELETE FROM sqlite_sequence WHERE name = '_mesh_store_messages'")
        self.query("INSERT INTO sqlite_sequence VALUES ('_mesh_store_messages', $1)", last)

    def structural_damage(self) -> list[str]:
        return [text for (text,) in self.query("PRAGMA integrity_check") if text != "ok"]

    def prepare_commit(self, tables: Sequence[Table]) -> None:
        with self._errors():
            if not os.path.samestat(self._file, os.stat(self.store.path)):
                raise OSError(0, "the file was replaced")

    def commit(self) -> None:
        self.query("COMMIT")
        self._is_new_file = False
        # Without this, a reader would block the first node. That node also sets the mode.
        with suppress(sqlite3.Error):
            self._connection.execute("PRAGMA journal_mode = WAL")

    def close(self) -> None:
        if not self._is_open:
            return
        self._is_open = False
        with suppress(sqlite3.Error, OSError):
            self._connection.rollback()
            if self._is_new_file:
                # A node may have taken the lock since the rollback, and created a store.
                self._connection.execute("BEGIN EXCLUSIVE")
                status = os.stat(self.store.path)
                if not status.st_size and os.path.samestat(self._file, status):
                    os.unlink(self.store.path)
        self._connection.close()


def _insertion(table: Table, marks: Sequence[str]) -> str:
    return f"INSERT INTO {table.sql_name} ({table.sql_columns}) VALUES ({', '.join(marks)})"
