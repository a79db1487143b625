"""Statements with binary parameters on a PostgreSQL connection, for the store.

`meshrt.sql.postgres.session` serves Mesh processes and exchanges text. The store runs in a Trio
task, and exchanges arrays of bytes. It prepares its statements only on a direct connection, so it
also works through a connection pooler.

A direct connection has its settings for the session. Through a pooler, a statement that sets them
for the transaction precedes each statement, in the same round trip.

The kernel of a frozen server still accepts connections, and a replaced primary may still run. An
address that has missed a deadline is therefore tried last. When the store has moved to another
address, the pools of queries close their connections to the previous one.
"""

from collections.abc import Sequence
from contextlib import suppress
from itertools import batched
from struct import Struct
from typing import Any, Final, NamedTuple

import trio
from psycopg import OperationalError, pq
from psycopg.adapt import Transformer
from trio.lowlevel import wait_readable, wait_writable

from meshrt.durable.store.interface import StoreError, StoreFailure, StoreUnavailable
from meshrt.sql.postgres.connecting import ConnectionFailed, address_of, connect
from meshrt.sql.postgres.failover import (
    FAST_FAILURE,
    REJECT_STANDBY,
    Address,
    abandon,
    avoid,
    is_misconfigured,
)
from meshrt.system.forking import close_on_fork

_CONNECT_TIMEOUT: Final = 10.0
"""The time for connecting to the store's database server, with 2 seconds for each address by
default.

Limit (store, seconds): The node tries again, while calls wait.
"""

_DEFAULTS: Final = FAST_FAILURE | {"fallback_application_name": "mesh store"}

# The settings that every transaction needs. Below `on`, `synchronous_commit` would acknowledge a
# commit that a crash or a failover loses. A warning is the only sign of a cancelled wait for the
# replica. The statistics of a queue are always outdated, so a plan must use only index lookups. JIT
# compilation takes longer than any of the statements. A direct connection has these settings for
# its session. Through a pooler, that would affect other clients, so they precede each statement in
# its transaction.
_SETTINGS: Final = """
SELECT set_config('lock_timeout', {lock_timeout}::text, {is_local}),
    set_config('client_min_messages', 'warning', {is_local}), set_config('jit', 'off', {is_local}),
    set_config('enable_seqscan', 'off', {is_local}),
    set_config('enable_bitmapscan', 'off', {is_local}),
    set_config('enable_hashjoin', 'off', {is_local}),
    set_config('enable_mergejoin', 'off', {is_local}),
    set_config('synchronous_commit', CASE current_setting('synchronous_commit')
        WHEN 'remote_apply' THEN 'remote_apply' ELSE 'on' END, {is_local})"""

# A stricter isolation level would only add serialization failures, which are retried. Planning
# takes longer than the statements.
# A pooler invents its process ID, so the statement has no effect there.
_CONFIGURE: Final = f"""{_SETTINGS.format(lock_timeout="$2", is_local="false")},
    set_config('default_transaction_isolation', 'read committed', false),
    set_config('plan_cache_mode', 'force_generic_plan', false)
WHERE pg_backend_pid() = $1"""

# Each combination of the parts of a commit is a statement. The rare ones are not worth keeping.
_MAX_PREPARED: Final = 128

# The server function that warns when it stops waiting for the replica. The text is translated.
_REPLICA_WAIT: Final = b"SyncRepWaitForLSN"

_LOCK_NOT_AVAILABLE: Final = "55P03"
_DISK_FULL: Final = "53100"
_HAS_DEPENDENTS: Final = "2BP01"

# The SQLSTATE classes for connection errors, rollbacks, unavailable locks and operator actions.
_TRANSIENT: Final = ("08", "40", "55", "57", "53300", "25006")
_REMEDIES: Final = {
    _DISK_FULL: "Free some disk space on the database server",
    "42501": "Grant the user of MESH_STORE the right to create and use tables",
    _HAS_DEPENDENTS: "Drop those objects, and create them again once the view is complete",
    "3F000": "Create the schema that is first in the search path",
}

_OIDS: Final = {int: 20, str: 25, bytes: 17, type(None): 0}
_ARRAY_OIDS: Final = {int: 1016, str: 1009, bytes: 1001}
_pack_length: Final = Struct("!i").pack
_pack_integer: Final = Struct("!iq").pack
_pack_header: Final = Struct("!iiiii").pack
_NULL: Final = _pack_length(-1)

# The elements of an array that `encode_gradually` encodes between two checkpoints.
_ELEMENTS_PER_STEP: Final = 8192


class _Encoded(NamedTuple):
    """A parameter in its binary format."""

    oid: int
    data: bytes


class Connection:
    """A connection that closes after a failure or a cancellation, and can be opened again.

    `name` is the store's name in messages. Unless `read_only` is true, a standby is rejected,
    because its reads may be stale. A statement waits for a lock for `lock_timeout` milliseconds.
    `options` replace the defaults for the options of libpq that the URL does not have.
    """

    # The SQLSTATEs of the failures that leave the connection usable.
    _RECOVERABLE: tuple[str, ...] = (_LOCK_NOT_AVAILABLE,)

    def __init__(
        self,
        url: str,
        name: str,
        read_only: bool,
        lock_timeout: int,
        options: dict[str, str] | None = None,
    ) -> None:
        self._url = url
        self._name = name
        self._defaults = _DEFAULTS | ({} if read_only else {"target_session_attrs": "read-write"})
        self._defaults |= options or {}
        self._connection: pq.abc.PGconn | None = None
        self._lock_timeout = lock_timeout
        self._rotation = 0
        # The address of the last connection that has worked.
        self._address: Address | None = None
        self._read_only = read_only
        # The names of the prepared statements, or None if the connection may be a pooler's.
        self._prepared: dict[tuple[str, tuple[int, ...]], bytes] | None = None
        self._is_unconfirmed = False
        self._rows = Transformer()
        close_on_fork(self)

    def descriptors(self) -> list[int]:
        """Return the file descriptor of the socket, if it is open."""
        connection = self._connection
        return [connection.socket] if connection and connection.status == pq.ConnStatus.OK else []

    async def connect(self) -> None:
        """Open the connection within 10 seconds, unless it is open. Raises `StoreError`."""
        if self._connection is not None:
            return
        try:
            with trio.fail_after(_CONNECT_TIMEOUT):
                connection = await connect(
                    self._url, _CONNECT_TIMEOUT, self._defaults, self._rotation, fails_over=True
                )
                address = address_of(connection)
                self._connection = connection
                self._prepared = None
                connection.notice_handler = self._on_notice
                try:
                    await self._configure(connection)
                except StoreError:
                    # A pooler accepts a login even if its server is down or a standby.
                    avoid(address)
                    raise
        except trio.TooSlowError:
            raise StoreUnavailable(f"{self._name} is unavailable: connection timed out") from None
        except ConnectionFailed as error:
            reason = str(error).removeprefix("connection failed: ")
            if is_misconfigured(reason):
                raise StoreFailure(
                    f"cannot connect to {self._name}: {reason}. Check MESH_STORE"
                ) from None
            raise StoreUnavailable(f"{self._name} is unavailable: {reason}") from None
        if connection.parameter_status(b"server_encoding") not in (b"UTF8", b"SQL_ASCII"):
            self.close()
            raise StoreFailure(f"cannot use {self._name}: the database's encoding must be UTF8")
        if self._address and self._address != address and not self._read_only:
            abandon(self._address)
        self._address = address

    async def _configure(self, connection: pq.abc.PGconn) -> None:
        """Run the first statement of a new connection."""
        if connection.parameter_status(b"crdb_version") is not None:
            self.close()
            raise StoreFailure(
                f"cannot use {self._name}: the server is CockroachDB. To use the experimental "
                "store for distributed SQL, start MESH_STORE with cockroachdb://"
            )
        if await self.run(_CONFIGURE, [connection.backend_pid, self._lock_timeout]):
            self._prepared = {}

    async def detach(self) -> pq.abc.PGconn:
        """Open a connection that the caller uses and closes. Raises `StoreError`."""
        await self.connect()
        connection = self._connection
        self._connection = None
        assert connection is not None
        return connection

    def _on_notice(self, notice: pq.abc.PGresult) -> None:
        if notice.error_field(pq.DiagnosticField.SOURCE_FUNCTION) == _REPLICA_WAIT:
            self._is_unconfirmed = True

    async def run(self, sql: str, parameters: Any, lock_timeout: int = 0) -> list[tuple[Any, ...]]:
        """Run a statement on the open connection, and return its rows. Raises `StoreError`.

        A parameter is an `int`, a `str`, `bytes`, or an array given as `(type, items)`. If
        `parameters` is None, `sql` may be several statements, which form one transaction.
        `lock_timeout` raises the connection's lock timeout for this transaction.
        """
        self._is_unconfirmed = False
        try:
            result = await self._execute(sql, parameters, lock_timeout)
            if result.status != pq.ExecStatus.FATAL_ERROR:
                self._rows.set_pgresult(result)
                rows = self._rows.load_rows(0, result.ntuples, tuple)
        except BaseException as error:
            raise self._abandon(error) from None
        if result.status == pq.ExecStatus.FATAL_ERROR:
            failure = self._error(result)
            if sqlstate(result) not in self._RECOVERABLE:
                self.close()
            raise failure
        if self._is_unconfirmed:
            # The server reports success after a cancelled wait, although a failover may undo it.
            raise StoreUnavailable(f"{self._name} is unavailable: its replica has not confirmed")
        return rows

    def _abandon(self, error: BaseException) -> BaseException:
        """Close the connection after an exception, and return the one that the caller gets."""
        if isinstance(error, trio.Cancelled) and self._connection is not None:
            # The server has missed a deadline.
            avoid(address_of(self._connection))
        self.close()
        if isinstance(error, OperationalError):
            reason = str(error).strip().partition("\n")[0]
            return StoreUnavailable(f"{self._name} is unavailable: {reason}")
        if isinstance(error, UnicodeError):
            return StoreFailure(f"cannot use {self._name}: a name is not valid UTF-8")
        return error

    async def start(self, sql: str) -> None:
        """Connect, and send a long statement outside of a transaction. Raises `StoreError`."""
        await self.connect()
        if self._prepared is not None:
            await self.run("SET statement_timeout = 0", None)
        assert self._connection is not None
        # `is_running` reports a lost connection.
        with suppress(OperationalError):
            self._connection.send_query(sql.encode())

    def is_running(self) -> bool:
        """Return whether the statement of `start` is running, or else close the connection.

        Raises `StoreError` once if the statement has failed.
        """
        if (connection := self._connection) is None:
            return False
        try:
            connection.flush()
            connection.consume_input()
            if connection.is_busy():
                return True
            result = connection.get_result()
        except OperationalError:
            result = None
        self.close()
        if result is None:
            raise StoreUnavailable(f"{self._name} is unavailable: connection lost")
        if result.status == pq.ExecStatus.FATAL_ERROR:
            raise self._error(result)
        return False

    def preamble(self, lock_timeout: int) -> str:
        """Return the statement that configures one transaction."""
        timeout = max(lock_timeout, self._lock_timeout)
        # After a read from a standby, a commit on the primary would overwrite newer states.
        check = "" if self._read_only else f", {REJECT_STANDBY}"
        return _SETTINGS.format(lock_timeout=timeout, is_local="true") + check

    async def _execute(self, sql: str, parameters: Any, lock_timeout: int) -> pq.abc.PGresult:
        connection = self._connection
        prepared = self._prepared
        assert connection is not None
        if parameters is None:
            connection.send_query(f"{self.preamble(lock_timeout)}; {sql}".encode())
            return await self._result(connection)
        types, values = encode_parameters(parameters)
        if prepared is None or lock_timeout:
            connection.enter_pipeline_mode()
            connection.send_query_params(self.preamble(lock_timeout).encode(), None)
            connection.send_query_params(sql.encode(), values, types, [1] * len(types), 1)
            connection.pipeline_sync()
            return await self._result(connection)
        name = prepared.get((sql, types))
        if name is None and len(prepared) < _MAX_PREPARED:
            name = b"mesh_%d" % len(prepared)
            connection.send_prepare(name, sql.encode(), types)
            if (result := await self._result(connection)).status == pq.ExecStatus.FATAL_ERROR:
                return result
            prepared[sql, types] = name
        if name is None:
            connection.send_query_params(sql.encode(), values, types, [1] * len(types), 1)
        else:
            connection.send_query_prepared(name, values, [1] * len(types), 1)
        return await self._result(connection)

    async def _result(self, connection: pq.abc.PGconn) -> pq.abc.PGresult:
        """Send the request, and return its result once the transaction has finished."""
        while connection.flush():
            await wait_writable(connection.socket)
        last = None
        while True:
            while connection.is_busy():
                await wait_readable(connection.socket)
                connection.consume_input()
            result = connection.get_result()
            if result is not None and result.status == pq.ExecStatus.PIPELINE_SYNC:
                connection.exit_pipeline_mode()
                continue
            if result is None:
                if connection.status != pq.ConnStatus.OK:
                    raise OperationalError("connection lost")
                # In a pipeline, this only separates the results of two statements.
                if connection.pipeline_status:
                    continue
                assert last is not None
                return last
            is_error = result.status == pq.ExecStatus.FATAL_ERROR
            if is_error and sqlstate(result) not in self._RECOVERABLE:
                return result
            if last is None or self._supersedes(result):
                last = result

    def _supersedes(self, result: pq.abc.PGresult) -> bool:
        """Return whether the caller gets `result` instead of the request's earlier results."""
        return True

    def _error(self, result: pq.abc.PGresult) -> StoreError:
        state = sqlstate(result)
        message = result.error_field(pq.DiagnosticField.MESSAGE_PRIMARY) or b"connection lost"
        dependents = result.error_field(pq.DiagnosticField.MESSAGE_DETAIL)
        if state == _HAS_DEPENDENTS and dependents:
            message += b" (%s)" % dependents.replace(b"\n", b", ")
        return statement_error(self._name, state, message.decode("utf-8", "replace"))

    def close(self) -> None:
        """Close the connection. A statement that the server has received may still take effect."""
        if self._connection is not None:
            self._connection.finish()
            self._connection = None


def statement_error(name: str, state: str, reason: str) -> StoreError:
    """Return the error of the store `name` for an SQLSTATE and the server's message."""
    is_external = state in (_LOCK_NOT_AVAILABLE, _DISK_FULL)
    if state.startswith(_TRANSIENT):
        return StoreUnavailable(f"{name} is unavailable: {reason}", is_external=is_external)
    remedy = _REMEDIES.get(state, "Check the database server's log")
    return StoreFailure(f"cannot use {name}: {reason}. {remedy}", is_external=is_external)


def sqlstate(result: pq.abc.PGresult) -> str:
    """Return the code of a failed statement. An error without one is a lost connection."""
    return (result.error_field(pq.DiagnosticField.SQLSTATE) or b"08").decode()


def encode_parameters(parameters: Sequence[Any]) -> Sequence[Any]:
    """Return a tuple of the parameters' type OIDs, and one of their binary formats."""
    return [*zip(*map(_encode, parameters), strict=True)] or [(), ()]


async def encode_gradually(parameters: Sequence[Any]) -> list[Any]:
    """Return equivalent parameters whose arrays are encoded. Other tasks run in the meantime."""
    encoded = list(parameters)
    for index, value in enumerate(parameters):
        if value.__class__ is tuple:
            kind, items = value
            parts = [_array_header(kind, len(items))]
            for batch in batched(items, _ELEMENTS_PER_STEP, strict=False):
                parts.append(_elements(kind, batch))
                await trio.lowlevel.checkpoint()
            encoded[index] = _Encoded(_ARRAY_OIDS[kind], b"".join(parts))
    return encoded


def _encode(value: Any) -> tuple[int, bytes]:
    """Return a parameter's type OID and binary format (`array_recv` in PostgreSQL's source)."""
    kind = value.__class__
    if kind is int:
        return _OIDS[int], value.to_bytes(8, signed=True)
    if kind is _Encoded:
        return value.oid, value.data
    if kind is not tuple:
        return _OIDS[kind], value.encode() if kind is str else value
    kind, items = value
    count = len(items)
    # The rows of a commit usually have one entity type, one state type and no kept replies.
    is_uniform = count > 1 and items.count(items[0]) == count
    elements = _elements(kind, items[:1]) * count if is_uniform else _elements(kind, items)
    return _ARRAY_OIDS[kind], _array_header(kind, count) + elements


def _array_header(kind: type, count: int) -> bytes:
    return _pack_header(1, 0, _OIDS[kind], count, 1)


def _elements(kind: type, items: Sequence[Any]) -> bytes:
    """Return the elements of an array, each after its length."""
    parts = []
    for item in items:
        if item is None:
            parts.append(_NULL)
        elif kind is int:
            parts.append(_pack_integer(8, item))
        else:
            data = item.encode() if kind is str else item
            parts += _pack_length(len(data)), data
    return b"".join(parts)
