"""Transactions on an SQLite file, and the child process that runs them for a node.

A node that is paused in the middle of a transaction would hold the write lock and block all other
nodes. The child has its own process group, so it keeps running. It reads a whole request before it
takes the lock, and releases the lock before it replies.

The file has a write-ahead log with `synchronous = FULL`, and only its owner can read it.

Requests and replies are `marshal` data with a length prefix. A list of steps has no reply, and
belongs to the next request. This module imports little, so that the child starts quickly.
"""

import marshal
import os
import signal
import sqlite3
import time
import weakref
from contextlib import suppress
lazy import re
lazy from collections.abc import Callable, Sequence
lazy from typing import Any

type Step = tuple[str, Sequence[tuple[Any, ...]]]
"""A statement, and its parameters for each execution."""

type Reply = list[list[tuple[Any, ...]]] | tuple[int, str]
"""The rows of each step, or SQLite's primary result code and message."""


MEMORY = ":memory:"

HEADER = 8
"""The size of the little-endian length prefix, in bytes."""

_LOCK_TIMEOUT = 2.0
"""The wait of a node, `meshc entities` or `meshc workflows` for SQLite's write lock.

Limit (store, seconds): A node tries again, while calls wait. A command fails.
"""

_LOCK_INTERVAL = 0.001
"""The seconds between two attempts to take the lock.

SQLite's own busy handler backs off to 100 ms, so a node that commits continuously would starve the
others.
"""

# The size to which the write-ahead log shrinks after a long query has let it grow. It is below
# `meshrt.sql.read_only.sqlite.MAX_WAL_BYTES`.
_WAL_BYTES = 32 << 20


class Database:
    """A connection to an existing file. It opens on first use, and again after a failure.

    `clock()` is the value of the SQL function `store_time()`. It defaults to the system's time.
    """

    def __init__(self, path: str, read_only: bool, clock: Callable[[], int] | None = None) -> None:
        self._path = path
        self._clock = clock or _system_time
        self._read_only = read_only
        self._connection: sqlite3.Connection | None = None
        self._has_written = False
        self._file: os.stat_result | None = None

    @property
    def connection(self) -> sqlite3.Connection | None:
        """The connection, if it is open."""
        return self._connection

    def run(self, writes: bool, steps: Sequence[Step], max_bytes: int = 0) -> Reply:
        """Run the steps in one transaction, and return the rows of the first one and of queries.

        If `writes` is true, the first step is a guard. The others run only if it returns a row.
        With `max_bytes`, the last column of each row is its size, and a step stops at that total.
        """
        due = time.monotonic() + _LOCK_TIMEOUT
        while True:
            try:
                return self._transact(writes, steps, max_bytes)
            except (OSError, sqlite3.Error, OverflowError, UnicodeError) as error:
                failure = failure_of(error)
            if failure[0] == sqlite3.SQLITE_BUSY and time.monotonic() < due:
                time.sleep(_LOCK_INTERVAL)
                continue
            if self._path != MEMORY:
                self.close()
            return failure

    def _transact(self, writes: bool, steps: Sequence[Step], max_bytes: int) -> Reply:
        connection = self._connection or self._connect()
        if writes and not (self._has_written or self._read_only):
            # The journal mode is stored in the file, which must not change if it is then refused.
            connection.execute("PRAGMA journal_mode = WAL")
            self._has_written = True
        results: list[list[tuple[Any, ...]]] = []
        with connection:
            # A single query is a transaction of its own.
            if writes or sum([len(executions) for _, executions in steps]) > 1:
                connection.execute("BEGIN IMMEDIATE" if writes else "BEGIN")
            for sql, executions in steps:
                if writes and results and not results[0]:
                    break
                if writes and results and not sql.startswith(("SELECT", "PRAGMA")):
                    connection.executemany(sql, executions)
                else:
                    results.append(_rows(connection, sql, executions, max_bytes))
        # SQLite keeps writing to a deleted file, whose contents would be lost at exit.
        if self._file is not None and not os.path.samestat(self._file, os.stat(self._path)):
            raise OSError(0, "the file was replaced")
        return results

    def _connect(self) -> sqlite3.Connection:
        if self._path != MEMORY:
            self._file = os.stat(self._path)
        access = f"query_only = {'ON' if self._read_only else 'OFF'}"
        connection = connect(self._path, f"journal_size_limit = {_WAL_BYTES}", access)
        self._has_written = False
        connection.create_function("store_time", 0, self._clock)
        connection.create_function("first_match", 2, _first_match)
        self._connection = connection
        if self._path == MEMORY:
            # The data must outlive the nodes of a test, so no node can close this connection.
            self._finalizer = weakref.finalize(self, connection.close)
            self._finalizer.atexit = False
        return connection

    def close(self) -> None:
        """Close the connection."""
        if self._connection is not None:
            if self._path == MEMORY:
                self._finalizer.detach()
            self._connection.close()
            self._connection = None


def connect(path: str, *settings: str, timeout: float = 0) -> sqlite3.Connection:
    """Open an existing file with further pragmas. Raises `sqlite3.Error`.

    A statement waits for a lock for `timeout` seconds.
    """
    uri = MEMORY
    if path != MEMORY:
        escaped = "".join(f"%{byte:02x}" for byte in os.fsencode(path))
        # A reader does not use `mode=ro`, which would leave the WAL files behind.
        uri = f"file:{escaped}?mode=rw"
    # The garbage collector may close a store in memory from any thread.
    connection = sqlite3.connect(
        uri, timeout=timeout, isolation_level=None, check_same_thread=path != MEMORY, uri=True
    )
    try:
        durability = "synchronous = FULL", "fullfsync = ON"
        for setting in ("trusted_schema = OFF", "foreign_keys = ON", *durability, *settings):
            connection.execute(f"PRAGMA {setting}")
    except sqlite3.Error:
        connection.close()
        raise
    return connection


def failure_of(error: Exception) -> tuple[int, str]:
    """Return SQLite's primary result code for an exception, and its message."""
    if isinstance(error, OSError):
        return sqlite3.SQLITE_CANTOPEN, str(error.strerror)
    return getattr(error, "sqlite_errorcode", sqlite3.SQLITE_ERROR) & 255, str(error)


def _rows(
    connection: sqlite3.Connection, sql: str, executions: Sequence[tuple[Any, ...]], max_bytes: int
) -> list[tuple[Any, ...]]:
    rows = []
    size = 0
    for parameters in executions:
        for row in (cursor := connection.execute(sql, parameters)):
            rows.append(row)
            if max_bytes and (size := size + row[-1]) >= max_bytes:
                cursor.close()
                return rows
    return rows


def _first_match(data: bytes, pattern: str) -> str | None:
    match = re.search(pattern, data.decode("latin-1"))
    return None if match is None else match[0]


def _system_time() -> int:
    return int(time.time() * 1000)


def frame(message: Any) -> bytes:
    """Encode a request or a reply."""
    data = marshal.dumps(message)
    return len(data).to_bytes(HEADER, "little") + data


def serve(path: str) -> None:
    """Run the requests from the socket that is standard input, until it closes."""
    # An init system may signal all processes of a service, but the node needs its store to stop.
    for number in (signal.SIGINT, signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, signal.SIG_IGN)
    # Without an adapter, `sqlite3` searches for one for each `bytes` parameter, which takes a
    # quarter of the time of a row. Adapters are global, so only this process registers it.
    sqlite3.register_adapter(bytes, bytes.__bytes__)
    database = Database(path, read_only=False)
    earlier: list[Step] = []
    with suppress(OSError), open(0, "rb") as requests, open(0, "wb", closefd=False) as replies:
        while size := int.from_bytes(requests.read(HEADER), "little"):
            data = requests.read(size)
            if len(data) < size:
                break
            if isinstance(request := marshal.loads(data), list):
                earlier += request
                continue
            writes, steps, max_bytes = request
            replies.write(frame(database.run(writes, [*earlier, *steps], max_bytes)))
            earlier.clear()
            replies.flush()
    database.close()
