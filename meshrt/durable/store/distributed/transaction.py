"""Snapshots and imports on distributed SQL, which has neither portable cursors nor COPY.

A large import cannot be one transaction. It first inserts a header with the version `IMPORTING` and
a new identifier, which keeps every program from opening the store. Each batch then requires that
header, and the last one publishes it. Another import takes over by replacing the identifier, and
deletes the rows, none of which a program has ever used.
"""

import heapq
import secrets
from collections.abc import Awaitable, Callable, Iterable, Iterator, Sequence
from concurrent.futures import ThreadPoolExecutor
from itertools import islice
from typing import Any, Final

import trio

from meshrt.durable.store.bulk.contents import CONTROLS, MESSAGES, SCHEMAS, TABLES, Table
from meshrt.durable.store.distributed import schema
from meshrt.durable.store.distributed.connection import SERVER_ERRORS, DistributedConnection
from meshrt.durable.store.distributed.statements import required, with_rows
from meshrt.durable.store.distributed.store import IMPORTING, DistributedStore
from meshrt.durable.store.interface import StoreError, StoreFailure, StoreUnavailable
from meshrt.durable.store.postgres.transaction import (
    OPTIONS,
    PAGE_ROWS,
    ServerTransaction,
    paged_columns,
    unknown_outcome,
)
from meshrt.durable.store.schema import SCHEMA_VERSION
from meshrt.durable.store.statements import Parameters, Row, Statement

# CockroachDB could abort an ordinary snapshot that meets a commit from a server with a faster
# clock. Every commit of a node writes one of these tables, so this time follows all finished ones.
_SNAPSHOT_TIME: Final = """
SELECT cluster_logical_timestamp()::text, count(*) FROM _mesh_store LEFT JOIN _mesh_store_members
ON true"""

# On PostgreSQL, `DEFERRABLE` waits for a snapshot that no conflict can abort.
_SNAPSHOT: Final = """
BEGIN ISOLATION LEVEL SERIALIZABLE READ ONLY DEFERRABLE; SET LOCAL timezone = UTC;
SET LOCAL idle_in_transaction_session_timeout = 0; SET LOCAL row_security = off"""

_CHANGE_HEADER: Final = f"""
UPDATE _mesh_store SET {{changes}} WHERE identifier = $1 AND schema_version = {IMPORTING}
RETURNING 1"""


class DistributedTransaction(ServerTransaction):
    """A snapshot of `store`, or an import into it. An import records `store.package`."""

    store: DistributedStore

    def __init__(self, store: DistributedStore) -> None:
        super().__init__(store)
        self._identifier = secrets.token_hex(16)
        # CockroachDB's statement that begins the snapshot, or "" on PostgreSQL.
        self._begin_snapshot = ""

    def _open(self) -> bool:
        """Connect, and return whether the server is CockroachDB."""
        opener = DistributedConnection(self.store.url, self.store.name, OPTIONS)
        self._attach(_wait(opener.detach), self.store.url)
        # An explicit collation would keep a database that sorts bytes from using its indexes.
        sorts_by_language = self.query("SELECT 'a' < 'B'")[0][0]
        self._collation = ' COLLATE "C"' if sorts_by_language else ""
        return opener.is_cockroach

    def _error(self, state: str, reason: str) -> StoreError:
        if "GC threshold" in reason:
            return StoreUnavailable(
                f"{self.store.name} has removed old rows that the snapshot needs. Raise "
                f"gc.ttlseconds of its tables from {schema.HISTORY} to the duration of the command"
            )
        return super()._error("08" if state.startswith(SERVER_ERRORS) else state, reason)

    # Snapshots.

    def begin_reading(self) -> None:
        if self._open():
            # `_SNAPSHOT_TIME` fails at a weaker level, which may be the default of the user.
            self._run_script("SET default_transaction_isolation = 'serializable'")
            self._begin_snapshot = f"BEGIN AS OF SYSTEM TIME '{self.query(_SNAPSHOT_TIME)[0][0]}'"
        self._run_script(self._begin_snapshot or _SNAPSHOT)

    def _read(self, sql: str, *parameters: Any) -> list[Row]:
        if not self._begin_snapshot:
            return super()._read(sql, *parameters)
        try:
            return self.query(sql, *parameters)
        except StoreFailure:
            # Version 19.2 has no savepoints.
            self._run_script(f"ROLLBACK; {self._begin_snapshot}")
            raise

    def look_up(self, sql: str, *parameters: Any) -> list[Row]:
        return self._read(sql, *parameters)

    def rows(self, table: Table) -> Iterator[Row]:
        parts = _parts(table)
        pages = [self._pages(table, part, PAGE_ROWS // len(parts), self._read) for part in parts]
        for row, part in heapq.merge(*pages):
            if row[-1]:
                key = Parameters()
                sql = f"""SELECT {table.sql_columns} FROM {table.sql_name} WHERE {part}
                    AND ({_keys(table).sql_columns}) = ({key.add(*row[: table.key_length])})"""
                yield self._read(sql, *key)[0]
            else:
                yield row[:-1]

    def _pages(
        self, table: Table, part: str, size: int, read: Callable[..., list[Row]]
    ) -> Iterator[tuple[Row, str]]:
        """Yield the rows of `paged_columns` that satisfy the condition `part`, each with it."""
        keys, columns = paged_columns(table, self._collation, "1")
        last = Parameters()
        after = ""
        while page := read(
            f"SELECT {columns} FROM {table.sql_name} WHERE {part} {after} "
            f"ORDER BY {keys} LIMIT {size}",
            *last,
        ):
            yield from ((row, part) for row in page)
            last.clear()
            after = f"AND ({keys}) > ({last.add(*page[-1][: table.key_length])})"

    def last_message_id(self) -> int:
        sql = """SELECT greatest(last_message_id,
            (SELECT coalesce(max(id), 0) FROM _mesh_store_messages)) FROM _mesh_store"""
        return int(self.query(sql)[0][0])

    # Imports.

    def begin_writing(self) -> None:
        if not _wait(lambda: self.store.begin_import(self._identifier)):
            raise StoreFailure(
                f"{self.store.name} already exists. On distributed SQL, an import creates the "
                "store, so set MESH_STORE to an empty database"
            )
        self._open()
        for keys in map(_keys, TABLES):
            sql = f"DELETE FROM {keys.sql_name} WHERE ({keys.sql_columns}) IN ({{rows}})"
            for part in _parts(keys):
                rows = self._pages(keys, part, PAGE_ROWS, self.query)
                self._write_rows(f"{sql} AND {part}", (row[:-1] for row, _ in rows))

    def exclude_writers(self) -> None:
        """Do nothing, because no program can open the store."""

    def _write(self, changes: str, values: Row = (), *statements: Statement) -> None:
        """Change the header with `values` as `$2`, …, and run statements in that transaction."""
        fence = required((_CHANGE_HEADER.format(changes=changes), (self._identifier, *values)))
        if not _wait(lambda: self.store.transact(fence, *statements)):
            raise StoreFailure(f"another import has taken over {self.store.name}")

    def _write_rows(self, sql: str, rows: Iterable[Row]) -> None:
        remaining = iter(rows)
        while statements := with_rows(sql, islice(remaining, PAGE_ROWS)):
            self._write("package = package", (), *statements)

    def insert(self, table: Table, rows: Sequence[Row]) -> None:
        sql = f"INSERT INTO {table.sql_name} ({table.sql_columns}) VALUES {{rows}}"
        self._write_rows(sql, rows)

    def skip_message_ids(self, last: int) -> None:
        # New ids come from the clock. A later export passes this one on.
        self._write("last_message_id = $2", (last,))

    def prepare_commit(self, tables: Sequence[Table]) -> None:
        """Do nothing, because these engines collect statistics by themselves."""

    def commit(self) -> None:
        try:
            self._write(f"schema_version = {SCHEMA_VERSION}, package = $2", (self.store.package,))
        except StoreUnavailable as error:
            raise unknown_outcome(error) from None

    def close(self) -> None:
        super().close()
        _wait(self.store.aclose)


def _parts(table: Table) -> list[str]:
    """Return the conditions that divide a table into parts whose primary key is in key order."""
    if table.name in (SCHEMAS.name, CONTROLS.name):
        return ["true"]
    bucket = "id_bucket" if table.name == MESSAGES.name else "bucket"
    return [f"{bucket} = {number}" for number in schema.BUCKETS]


def _keys(table: Table) -> Table:
    return table._replace(columns=table.columns[: table.key_length])


def _wait[T](operation: Callable[[], Awaitable[T]]) -> T:
    """Run an operation in another thread, because a signal handler must not raise inside Trio."""

    async def run() -> T:
        return await operation()

    with ThreadPoolExecutor(1) as pool:
        return pool.submit(trio.run, run).result()
