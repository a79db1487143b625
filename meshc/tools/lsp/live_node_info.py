"""Process statistics from a running node, for hovers over actors and services.

A background thread queries the node, so LSP requests never block on the network. A request waits
briefly for fresh data, and only if the previous query succeeded. Otherwise, the data becomes
available to a later request.
"""

from threading import Condition, Thread
from time import monotonic
from typing import Final

from meshc.tools.dashboard.observe_client import query_definitions
from meshc.tools.dashboard.replies import DefinitionStatistics
from meshrt.cluster.admin.admin_client import AdminRequestError
from meshrt.cluster.wire.cookies import NoCookie, configured_cookie, read_cookie

_MAX_WAIT: Final = 0.07  # Seconds that an LSP request waits for fresh data.
_FRESH: Final = 1.0  # Age in seconds after which the data is refreshed.
_STALE: Final = 5.0  # Age in seconds after which the data is no longer shown.
_TIMEOUT: Final = 2.0  # Timeout of a query to the node, in seconds.


class LiveNodeInfo:
    """Cached process statistics of the node `name`.

    If `cookie_file` is empty, the cookie comes from the environment.
    """

    def __init__(self, name: str, cookie_file: str) -> None:
        self.name = name
        self._cookie_file = cookie_file
        self._changed = Condition()
        self._statistics: dict[str, DefinitionStatistics] | None = None
        self._queried_at = self._replied_at = 0.0
        self._needs_refresh = True
        self._is_over = False
        Thread(target=self._live, name="node_info", daemon=True).start()

    def close(self) -> None:
        """Stop the background thread."""
        with self._changed:
            self._is_over = True
            self._changed.notify_all()

    def of(self, module: str, name: str) -> str | None:
        """Return a summary of a definition's processes, or None if there is no recent data."""
        now = monotonic()
        with self._changed:
            if now - self._replied_at > _FRESH:
                self._needs_refresh = True
                self._changed.notify_all()
                if self._statistics is not None:
                    self._changed.wait_for(lambda: self._queried_at >= now, _MAX_WAIT)
            if self._statistics is None or now - self._replied_at > _STALE:
                return None
            stats = self._statistics.get(
                f"{module}.{name}", DefinitionStatistics(live=0, mailbox=0, restarts=0)
            )
        return (
            f"On `{self.name}`: {stats.live} running, longest mailbox {stats.mailbox}, "
            f"restarts {stats.restarts}"
        )

    def _live(self) -> None:
        while True:
            with self._changed:
                self._changed.wait_for(lambda: self._needs_refresh or self._is_over)
                if self._is_over:
                    return
                self._needs_refresh = False
            asked_at = monotonic()
            stats = self._query_node()
            with self._changed:
                self._statistics = stats
                self._queried_at, self._replied_at = asked_at, monotonic()
                self._changed.notify_all()

    def _query_node(self) -> dict[str, DefinitionStatistics] | None:
        try:
            cookie = read_cookie(self._cookie_file) if self._cookie_file else configured_cookie()
            if cookie is None:
                return None
            return query_definitions(self.name, cookie, _TIMEOUT)
        except AdminRequestError, NoCookie:
            return None
