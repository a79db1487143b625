"""A pool of read-only connections. A query has no effect, so the pool can repeat it."""

from math import ceil
from time import monotonic
from typing import Any, Final
lazy from collections.abc import Sequence

from meshrt.sql.pool import Pool
from meshrt.sql.read_only.session import FailedQuery, Policy, ReadOnlySession
from meshrt.values import Err, Ok
from meshrt.values.preemption_marks import preemptible_in_callback
lazy from meshrt.process.api import Process
lazy from meshrt.sql.database import Dialect
lazy from meshrt.sql.instrument import Steps
lazy from meshrt.sql.pool import Opener

_MAX_LOSSES: Final = 3
"""The connections that one query on `Entity.database()` may lose.

Limit (views, connections): The query fails when it loses the last of them, because it may be what
crashes the server.
"""


class ReadOnlyPool(Pool):
    """A pool that opens up to `size` connections on demand. `opener` must make them read-only."""

    def __init__(
        self, name: str, dialect: Dialect, opener: Opener, size: int, policy: Policy
    ) -> None:
        def open_session(me: Process, seconds: float) -> Steps:
            result = yield from opener(me, seconds)
            return Ok(ReadOnlySession(result._0, policy)) if isinstance(result, Ok) else result

        timeout = ceil(policy.timeout * 1000)
        super().__init__(name, dialect, open_session, 0, size, timeout)
        self._policy = policy

    @preemptible_in_callback
    def query(self, me: Process, sql: str, parameters: Sequence[str]) -> Steps:
        """Run a query. It holds no connection while it waits to be repeated."""
        due, losses, is_first = monotonic() + self._policy.timeout, 0, True
        while True:
            session: Any = self._take_idle() or (yield from self._take(me))
            if isinstance(session, Err):
                return session
            try:
                result: Any = yield from session.query_once(me, sql, parameters)
                if not isinstance(result, Err):
                    return result  # type: ignore[no-any-return]
                is_lost = not session.usable
            finally:
                self._return(session)
            if is_lost:
                # After a failover, the other connections lead to the same server.
                self._close_idle()
                losses += 1
                if losses < _MAX_LOSSES and monotonic() < due:
                    continue
            query = FailedQuery(sql, result, due, is_first)
            if (failure := (yield from self._policy.treat(me, query))) is not None:
                return failure
            is_first = False

    def execute(self, me: Process, sql: str, parameters: Sequence[str]) -> Steps:
        """Run a query like `query`. Return `Ok(0)`, because it affects no row, or `Err`."""
        result = yield from self.query(me, sql, parameters)
        return result if isinstance(result, Err) else Ok(0)
