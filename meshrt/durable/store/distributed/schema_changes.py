"""Changes of the schema on a connection of their own, because DDL can take minutes.

The server receives all statements of a change as one message, and stops at the first error. A node
that is paused thus cannot separate a statement from the check that precedes it.

A change tries its write to the catalogue and rolls it back, runs the DDL, and then repeats the
write. The member reads the catalogue to learn the outcome, and any member continues a change that
has stopped. The next change drops each table that has no version.
"""

from collections.abc import Sequence
from math import inf
from time import monotonic
from typing import Final

import trio
from psycopg import OperationalError, pq
from trio.lowlevel import wait_readable

from meshrt.durable.store.distributed.connection import DistributedConnection
from meshrt.durable.store.distributed.errors import UnmetCondition
from meshrt.durable.store.distributed.schema import PLAIN_DDL
from meshrt.durable.store.distributed.statements import required
from meshrt.durable.store.interface import StoreUnavailable
from meshrt.durable.store.postgres.connection import sqlstate

# The seconds for which opening the connection may delay the member's commits.
_CONNECT_TIMEOUT: Final = 1.0

# The seconds after which a change counts as blocked by a reader.
_USUAL_DURATION: Final = 5.0

# The seconds after which a change is abandoned, because its server may be cut off. They double.
_FIRST_TIMEOUT: Final = 60.0

# A conflict, or an object that another member is creating, renaming, changing or dropping.
_LOST_RACE: Final = ("40", "42P01", "42P07", "42701", "42710", "23505", "55000", "XX000")


class SchemaChanges(DistributedConnection):
    """A connection that is open from the start of a change until its outcome has been read."""

    def __init__(self, url: str, name: str) -> None:
        super().__init__(url, name)
        self._started_at = -inf
        self._timeout = _FIRST_TIMEOUT

    def is_pending(self) -> bool:
        """Return whether a change may be running. Abandon it if it has exceeded its timeout."""
        if self._connection is not None and monotonic() - self._started_at > self._timeout:
            self._timeout *= 2
            self.close()
        return self._connection is not None

    def is_young(self) -> bool:
        """Return whether the last change has neither failed nor begun unusually long ago."""
        return monotonic() - self._started_at < _USUAL_DURATION

    async def begin(self, write: str, before: Sequence[str], after: Sequence[str]) -> None:
        """Send a change that stops unless `write` changes a row. Raises `StoreError`.

        A trial of `write` comes first, then `before`, `write` and `after`. Each is a transaction.
        """
        with trio.move_on_after(_CONNECT_TIMEOUT):
            await self.connect()
        if self._connection is None:
            self._rotation += 1
            raise StoreUnavailable(f"{self._name} is unavailable: connection timed out")
        begin = f"BEGIN ISOLATION LEVEL SERIALIZABLE; {PLAIN_DDL};"
        if not self.is_cockroach:
            # New queries of a relation wait for a statement that waits for its lock.
            begin += "SET LOCAL lock_timeout = 50;"
        checked, _ = required((f"{write} RETURNING 1", ()))
        transactions = [f"{begin} {sql}; COMMIT;" for sql in (*before, checked, *after)]
        self._started_at = monotonic()
        await self.start("\n".join([f"{begin} {checked}; ROLLBACK;", *transactions]))

    async def wait(self, seconds: float) -> None:
        """Wait for the outcome of the change. Raises `StoreError`.

        A lost race and a change that is blocked count as lock timeouts.
        """
        assert self._connection is not None
        try:
            with trio.move_on_after(seconds if self.is_young() else 0) as scope:
                failure = await self._failure(self._connection)
        except OperationalError as error:
            raise self._abandon(error) from None
        if scope.cancelled_caught:
            if self.is_young():
                return
            raise StoreUnavailable(f"{self._name} is still changing a view", is_external=True)
        # The server has answered, so `close` must not record it as failed.
        self._address = None
        self._timeout = _FIRST_TIMEOUT
        self.close()
        if failure is None or isinstance(reason := self._error(failure), UnmetCondition):
            return
        if sqlstate(failure).startswith(_LOST_RACE):
            raise StoreUnavailable(str(reason), is_external=True)
        self._started_at = -inf
        raise reason

    async def _failure(self, connection: pq.abc.PGconn) -> pq.abc.PGresult | None:
        """Wait until the change has finished, and return the result that has stopped it."""
        while True:
            connection.flush()
            connection.consume_input()
            while not connection.is_busy():
                result = connection.get_result()
                if result is None or result.status == pq.ExecStatus.FATAL_ERROR:
                    return result
            await wait_readable(connection.socket)
