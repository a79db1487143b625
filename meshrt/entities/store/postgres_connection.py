"""Statements with binary parameters on a PostgreSQL connection, for the store.

`meshrt.sql.postgres.session` serves Mesh processes and exchanges text. The store runs in a Trio
task, and exchanges arrays of bytes. It keeps no prepared statements, so it works through a
connection pooler.
"""

from __future__ import annotations

import re
from struct import Struct
from typing import Any, Final

from psycopg import OperationalError, pq
from psycopg.adapt import Transformer
from trio.lowlevel import wait_readable, wait_writable

from meshrt.entities.store.interface import StoreError, StoreFailure, StoreUnavailable
from meshrt.sql.postgres.connecting import ConnectionFailed, connect
from meshrt.system.forking import close_on_fork

_CONNECT_TIMEOUT: Final = 10.0

# The URL can override these. They detect a server that has become unreachable within 3 seconds.
_DEFAULTS: Final = {
    "connect_timeout": "3",
    "tcp_user_timeout": "3000",
    "keepalives_idle": "1",
    "keepalives_interval": "1",
    "keepalives_count": "2",
    "fallback_application_name": "mesh store",
}

# A stricter isolation level would only add serialization failures, which are retried. JIT
# compilation takes longer than any of the statements. Through a pooler, the settings would affect
# other clients, so they are skipped. A pooler invents its process ID.
_CONFIGURE: Final = """
SELECT set_config('default_transaction_isolation', 'read committed', false),
    set_config('jit', 'off', false)
WHERE pg_backend_pid() = $1"""

# libpq reports no SQLSTATE for a failed connection.
_MISCONFIGURED: Final = re.compile(
    r"authentication|password|does not exist|invalid |pg_hba|permission denied|certificate|^URL "
    r"|does not support SSL|unsupported startup parameter"
)

# The SQLSTATE classes for connection errors, rollbacks, unavailable locks and operator actions.
_TRANSIENT: Final = ("08", "40", "55", "57", "53300", "25006")
_REMEDIES: Final = {
    "53100": "Free some disk space on the database server",
    "42501": "Grant the user of MESH_STORE the right to create and use tables",
    "3F000": "Create the schema that is first in the search path",
}

_OIDS: Final = {int: 20, str: 25, bytes: 17}
_ARRAY_OIDS: Final = {int: 1016, str: 1009, bytes: 1001}
_pack_length: Final = Struct("!i").pack
_pack_integer: Final = Struct("!iq").pack
_pack_header: Final = Struct("!iiiii").pack
_NULL: Final = _pack_length(-1)


class Connection:
    """A connection that opens on first use, and again after any failure or cancellation.

    `name` is the store's name in messages. Unless `read_only` is true, a standby is rejected,
    because its reads may be stale.
    """

    def __init__(self, url: str, name: str, read_only: bool) -> None:
        self._url = url
        self._name = name
        self._defaults = _DEFAULTS | ({} if read_only else {"target_session_attrs": "read-write"})
        self._connection: pq.abc.PGconn | None = None
        self._rows = Transformer()
        close_on_fork(self)

    def descriptors(self) -> list[int]:
        """Return the file descriptor of the socket, if it is open."""
        connection = self._connection
        return [connection.socket] if connection and connection.status == pq.ConnStatus.OK else []

    async def run(self, sql: str, parameters: Any) -> list[tuple[Any, ...]]:
        """Run a statement and return its rows. Raises `StoreError`.

        A parameter is an `int`, a `str`, `bytes`, or an array given as `(type, items)`. If
        `parameters` is None, `sql` may be several statements, which form one transaction.
        """
        try:
            connection = self._connection or await self._connect()
            if parameters is None:
                connection.send_query(sql.encode())
            else:
                types, values = [*zip(*map(_encode, parameters), strict=True)] or [(), ()]
                connection.send_query_params(sql.encode(), values, types, [1] * len(types), 1)
            result = await self._result(connection)
            if result.status == pq.ExecStatus.FATAL_ERROR:
                raise self._error(result)
            self._rows.set_pgresult(result)
            return self._rows.load_rows(0, result.ntuples, tuple)
        except BaseException as error:
            self.close()
            if isinstance(error, OperationalError):
                reason = str(error).strip().partition("\n")[0]
                raise StoreUnavailable(f"{self._name} is unavailable: {reason}") from None
            if isinstance(error, UnicodeError):
                raise StoreFailure(f"cannot use {self._name}: a name is not valid UTF-8") from None
            raise

    async def _connect(self) -> pq.abc.PGconn:
        try:
            connection = await connect(self._url, _CONNECT_TIMEOUT, self._defaults)
        except ConnectionFailed as error:
            reason = str(error).removeprefix("connection failed: ")
            if _MISCONFIGURED.search(reason):
                raise StoreFailure(
                    f"cannot connect to {self._name}: {reason}. Check MESH_STORE"
                ) from None
            raise StoreUnavailable(f"{self._name} is unavailable: {reason}") from None
        self._connection = connection
        if connection.parameter_status(b"server_encoding") not in (b"UTF8", b"SQL_ASCII"):
            raise StoreFailure(f"cannot use {self._name}: the database's encoding must be UTF8")
        await self.run(_CONFIGURE, [connection.backend_pid])
        return connection

    async def _result(self, connection: pq.abc.PGconn) -> pq.abc.PGresult:
        """Send the request, and return the last result once the transaction has finished."""
        while connection.flush():
            await wait_writable(connection.socket)
        last = None
        while True:
            while connection.is_busy():
                await wait_readable(connection.socket)
                connection.consume_input()
            result = connection.get_result()
            if result is None:
                assert last is not None
                return last
            if result.status == pq.ExecStatus.FATAL_ERROR:
                return result
            last = result

    def _error(self, result: pq.abc.PGresult) -> StoreError:
        state = (result.error_field(pq.DiagnosticField.SQLSTATE) or b"08").decode()
        message = result.error_field(pq.DiagnosticField.MESSAGE_PRIMARY) or b"connection lost"
        reason = message.decode("utf-8", "replace")
        if state.startswith(_TRANSIENT):
            return StoreUnavailable(f"{self._name} is unavailable: {reason}")
        remedy = _REMEDIES.get(state, "Check the database server's log")
        return StoreFailure(f"cannot use {self._name}: {reason}. {remedy}")

    def close(self) -> None:
        """Close the connection. A statement that the server has received may still take effect."""
        if self._connection is not None:
            self._connection.finish()
            self._connection = None


def _encode(value: Any) -> tuple[int, bytes]:
    """Return a parameter's type OID and binary format (`array_recv` in PostgreSQL's source)."""
    if not isinstance(value, tuple):
        return _OIDS[type(value)], _items(type(value), [value])[4:]
    kind, items = value
    return _ARRAY_OIDS[kind], _pack_header(1, 0, _OIDS[kind], len(items), 1) + _items(kind, items)


def _items(kind: type, items: Any) -> bytes:
    if kind is int:
        return b"".join([_pack_integer(8, item) for item in items])
    if kind is str:
        items = map(str.encode, items)
    return b"".join([_NULL if item is None else _pack_length(len(item)) + item for item in items])
