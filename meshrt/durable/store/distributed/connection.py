"""A connection whose statements are serializable, and are repeated after a conflict."""

import random
import secrets
from collections.abc import Sequence
from typing import Any, Final

import trio
from psycopg import OperationalError, pq

from meshrt.durable.store.distributed.errors import DuplicateKey, UnmetCondition
from meshrt.durable.store.distributed.schema import adapted
from meshrt.durable.store.distributed.statements import PLACEHOLDER
from meshrt.durable.store.interface import StoreError, StoreUnavailable
from meshrt.durable.store.postgres.connection import Connection, encode_parameters, sqlstate
from meshrt.durable.store.statements import Row, Statement
from meshrt.sql.postgres.failover import SPREAD, avoid

# These SQLSTATEs prove that the transaction was rolled back. 40003, an ambiguous result, does not.
_CONFLICTS: Final = ("40001", "40P01")
_DIVISION_BY_ZERO: Final = "22012"
_UNIQUE_VIOLATION: Final = "23505"

# CockroachDB reports the loss of another server as a system error or an internal error.
SERVER_ERRORS: Final = ("58", "XX")

# The first and the greatest limit of the random delay before a repetition, in seconds.
_FIRST_DELAY: Final = 0.002
_MAX_DELAY: Final = 0.25

_MAX_MESSAGE: Final = 16 << 20
"""The size of a statement on CockroachDB. The casts of one turn can have about half of it.

Limit (store, bytes): The turn fails, unless you raise `sql.conn.max_read_buffer_message_size`. A
larger state can still be committed, but not through a connection pooler.

This is CockroachDB's default limit for a message. Version 19.2 drops the connection without a
reason.
"""

# The characters of a statement that is prepared if its transaction does not fit in a message.
_LONG_STATEMENT: Final = 16 << 10

_SEPARATOR: Final = ";\n"
_BEGIN: Final = "BEGIN ISOLATION LEVEL SERIALIZABLE"
# A pipeline must not write, because it would hold its locks while this node is paused.
_BEGIN_READING: Final = f"{_BEGIN} READ ONLY".encode()


class DistributedConnection(Connection):
    """A connection to any server of a cluster. The caller's deadline limits the repetitions.

    With parameters, `run` can only read. The session has no settings, so it may be a pooler's.

    Attributes:
        is_cockroach: Whether the last server that it has reached is CockroachDB.
    """

    _RECOVERABLE = (*_CONFLICTS, _DIVISION_BY_ZERO, _UNIQUE_VIOLATION)

    def __init__(self, url: str, name: str, options: dict[str, str] | None = None) -> None:
        super().__init__(url, name, False, 0, options)
        self.is_cockroach = False
        self._rotation = SPREAD

    @property
    def server(self) -> str:
        """A name for the server of the open connection."""
        return str(self._address)

    async def _configure(self, connection: pq.abc.PGconn) -> None:
        self.is_cockroach = connection.parameter_status(b"crdb_version") is not None

    async def transact(self, statements: Sequence[Statement]) -> list[Row]:
        """Run statements in one transaction, and return the last rows. Raises `StoreError`.

        The server receives them as one message, so it holds no lock while it waits for this node.
        The protocol allows no parameters in such a message, so libpq quotes the values.
        """
        assert self._connection is not None
        escaping = pq.Escaping(self._connection)

        def bind(sql: str, values: Sequence[Any]) -> str:
            if not values:
                return sql
            sql = adapted(sql, self.is_cockroach)
            return PLACEHOLDER.sub(lambda match: _literal(escaping, values[int(match[1]) - 1]), sql)

        texts = []
        size = len(_transaction(()))
        try:
            for statement in statements:
                texts.append(bind(*statement))
                size += len(texts[-1].encode()) + len(_SEPARATOR)
                if len(texts[-1]) > _LONG_STATEMENT:
                    await trio.lowlevel.checkpoint()
        except (OperationalError, UnicodeError) as error:
            raise self._abandon(error) from None
        if size >= _MAX_MESSAGE:
            return await self._transact_prepared(texts)
        return await self._send(_transaction(texts))

    async def _transact_prepared(self, texts: Sequence[str]) -> list[Row]:
        """Send each long statement in a message of its own, and then run the transaction.

        A prepared statement holds no lock. Its name is unique, because a pooler may change the
        session. The transaction then fails instead of running the statement of another node.
        """
        prefix = f"mesh_{secrets.token_hex(8)}"
        names: list[str] = []
        body = []
        try:
            for text in texts:
                if len(text) <= _LONG_STATEMENT:
                    body.append(text)
                    continue
                name = f"{prefix}_{len(names)}"
                await self._send(f"PREPARE {name} AS {text}")
                names.append(name)
                body.append(f"EXECUTE {name}")
            return await self._send(_transaction(body))
        finally:
            if names and self._connection is not None:
                await self._send("; ".join(f"DEALLOCATE {name}" for name in names))

    async def _send(self, sql: str) -> list[Row]:
        try:
            return await self.run(sql, None)
        except StoreUnavailable as error:
            if not self.is_cockroach or (size := len(sql.encode())) <= _MAX_MESSAGE:
                raise
            raise StoreUnavailable(
                f"{error}. A statement has {size} bytes of SQL, and CockroachDB accepts 16 MiB "
                "by default. Write less at once, or raise sql.conn.max_read_buffer_message_size"
            ) from None

    async def introspect(self, sql: str) -> list[Row]:
        """Run a query of the system catalogue on the open connection. Raises `StoreError`."""
        if not self.is_cockroach:
            return await self.run(sql, ())
        # Otherwise it would wait for every open transaction with DDL, in any database.
        return await self.run(f"BEGIN PRIORITY HIGH; {sql}; COMMIT", None)

    async def _execute(self, sql: str, parameters: Any, lock_timeout: int) -> pq.abc.PGresult:
        connection = self._connection
        assert connection is not None
        max_delay = _FIRST_DELAY
        while True:
            if parameters is None:
                connection.send_query(sql.encode())
            else:
                query = adapted(sql, self.is_cockroach).encode()
                types, values = encode_parameters(parameters)
                connection.enter_pipeline_mode()
                connection.send_query_params(_BEGIN_READING, None)
                connection.send_query_params(query, values, types, [1] * len(types), 1)
                connection.send_query_params(b"COMMIT", None)
                connection.pipeline_sync()
            result = await self._result(connection)
            if connection.transaction_status == pq.TransactionStatus.INERROR:
                connection.send_query(b"ROLLBACK")
                await self._result(connection)
            if result.status != pq.ExecStatus.FATAL_ERROR or sqlstate(result) not in _CONFLICTS:
                return result
            await trio.sleep(random.SystemRandom().uniform(0, max_delay))
            max_delay = min(2 * max_delay, _MAX_DELAY)

    def _supersedes(self, result: pq.abc.PGresult) -> bool:
        # Neither COMMIT nor a skipped statement has a result of interest.
        return result.status in (pq.ExecStatus.TUPLES_OK, pq.ExecStatus.FATAL_ERROR)

    def _error(self, result: pq.abc.PGresult) -> StoreError:
        state = sqlstate(result)
        error = super()._error(result)
        if state.startswith(SERVER_ERRORS):
            reason = result.error_field(pq.DiagnosticField.MESSAGE_PRIMARY) or b""
            text = reason.decode(errors="replace").partition("\n")[0]
            return StoreUnavailable(f"{self._name} is unavailable: {text}")
        kind = {_DIVISION_BY_ZERO: UnmetCondition, _UNIQUE_VIOLATION: DuplicateKey}.get(state)
        return error if kind is None else kind(str(error))

    def is_running(self) -> bool:
        # This closes the connection after the answer, although the server has not failed.
        self._address = None
        return super().is_running()

    def close(self) -> None:
        # A server that is cut off from the others still accepts connections.
        if self._connection is not None and self._address is not None:
            avoid(self._address)
        super().close()


def _transaction(texts: Sequence[str]) -> str:
    return _SEPARATOR.join((_BEGIN, *texts, "COMMIT"))


def _literal(escaping: pq.abc.Escaping, value: object) -> str:
    if isinstance(value, str):
        if "\0" in value:
            raise UnicodeError
        return escaping.escape_literal(value.encode()).decode()
    if isinstance(value, int):
        return f"({value:d})" if value < 0 else f"{value:d}"
    if isinstance(value, bytes):
        return rf"E'\\x{value.hex()}'::bytea"
    assert value is None
    return "NULL"
