"""Read-only connections to the primary PostgreSQL server. A standby may lack recent commits."""

from time import monotonic
from typing import Any, Final

import trio

from meshrt.sql.postgres.failover import FAST_FAILURE, avoid, is_misconfigured
from meshrt.sql.postgres.lazy_open import NOT_INSTALLED, ReadOnly, open_session
from meshrt.values import Err
lazy from meshrt.process.api import Process
lazy from meshrt.sql.instrument import Steps

# Unlike `read-write`, `primary` accepts a role whose transactions are read-only by default.
_DEFAULTS: Final = FAST_FAILURE | {
    "target_session_attrs": "primary",
    "fallback_application_name": "mesh queries",
}

# The seconds for one attempt. A pooler whose server is down lets its clients wait for minutes.
_ATTEMPT: Final = 5.0

# The first and the longest interval between two attempts to connect, in seconds.
_FIRST_INTERVAL: Final = 0.02
_MAX_INTERVAL: Final = 0.5


class PrimaryOpener:
    """The `Opener` for the addresses of `url`. Each statement is limited to `timeout` seconds.

    With the `quorum_check` of `ReadOnlyPostgresSession`, it accepts any server that answers it.
    """

    def __init__(self, url: str, timeout: float, quorum_check: str = "") -> None:
        self._url = url
        self._timeout = timeout
        self._quorum_check = quorum_check

    def __call__(self, me: Process, seconds: float) -> Steps:
        """Connect. After a transient failure, try again for up to `seconds`."""
        due, interval = monotonic() + seconds, _FIRST_INTERVAL
        while True:
            result = yield from self._connect(me, min(due, monotonic() + _ATTEMPT))
            if not isinstance(result, Err):
                return result
            is_lasting = result._0 == NOT_INSTALLED or is_misconfigured(result._0)
            if is_lasting or monotonic() + 2 * interval >= due:
                return result
            yield from me.trio(trio.sleep, interval)
            interval = min(2 * interval, _MAX_INTERVAL)

    def _connect(self, me: Process, due: float) -> Steps:
        options = ReadOnly(self._timeout, self._quorum_check, _DEFAULTS)
        result: Any = yield from open_session(me, self._url, due - monotonic(), options)
        if not isinstance(result, Err) and (result._0.pooled or self._quorum_check):
            is_primary = False
            try:
                is_primary = yield from result._0.test(me, due - monotonic())
            finally:
                if not is_primary:
                    result._0.close()
            if not is_primary:
                # A pooler accepts a login even if its server is down, so libpq would stay with it.
                avoid(result._0.address)
                if self._quorum_check:
                    return Err("the server does not reach the other servers of the database")
                return Err("the connection pooler does not reach the primary server")
        return result  # type: ignore[no-any-return]
