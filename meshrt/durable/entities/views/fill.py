"""The fill of a view: the search for its stale rows.

A fill begins when no commit can make a row stale. That holds as long as the view's generation stays
the same, so a page without stale rows never needs to be read again.

An entity whose state is unreadable, or whose `view` panics, is logged and recorded. In a complete
view, it keeps the row that the other build has written. A call that repairs or deletes it lets the
next pass finish the fill.
"""

from typing import Final

from meshrt.durable.entities.rules.rewrites import Rewrites
from meshrt.durable.entities.writer import Clock
from meshrt.durable.store.queries import view_catalogue
from meshrt.durable.store.queries.view_catalogue import Cursor, Entry
from meshrt.durable.store.tables import SqlStore

MAX_FAILURES: Final = 10_000
"""The entities of one node whose rows a fill cannot write, as when `view` panics.

Limit (views, entities): The node writes no further rows until fewer entities fail. Fix `view`, or
delete those entities.
"""

REST_FACTOR: Final = 20
"""A count, or a pass that has nothing to show, rests for this multiple of its time in the store."""

_MAX_REST: Final = 60.0
"""The pause of a fill after a search for outdated rows that has written none. It is 20 times the
duration of that search.

Limit (views, seconds): The pause stops growing. The next search notices the entities that you have
repaired or deleted.
"""

# The seconds until the failed entities are first tried again.
_FIRST_RETRY: Final = 10.0

_MAX_RETRY: Final = 3600.0
"""The delay before a fill retries an entity whose row it could not write, which doubles from 10
seconds.

Limit (views, seconds): The delay stops growing, and the fill never gives up. A restarted node
retries at once.
"""


class Fill:
    """The passes of the member with the id `member` over one generation of `view`.

    `pause` is the shortest rest between two passes without progress, in seconds.

    Attributes:
        is_done: Whether the view has no stale row.
        is_stalled: Whether the last pass has rewritten nothing.
        failed_keys: The keys whose turns have failed, which the passes skip until the next retry.
    """

    def __init__(
        self, store: SqlStore, clock: Clock, view: Entry, member: int, pause: float
    ) -> None:
        self._store = store
        self._clock = clock
        self.view = view
        self._member = member
        self._pause = pause
        self.is_done = self.is_stalled = False
        self.failed_keys: set[bytes] = set()
        self.scan_at = now = clock.now()
        # No row before `_first_stale` is stale. `_cursor` is None after the last page of a pass.
        self._first_stale = Cursor()
        self._cursor: Cursor | None = self._first_stale
        self._still_failed: set[bytes] = set()
        self._successes = 0
        self._scan_time = 0.0
        self._retry_delay = _FIRST_RETRY
        self._retry_at = now + _FIRST_RETRY

    def on_failed(self, key: bytes) -> None:
        """Skip an entity whose turn has failed."""
        self.failed_keys.add(key)
        self._still_failed.add(key)

    async def scan(self, rewrites: Rewrites) -> None:
        """Read the next page, and queue its stale entities. `rewrites` must have no work."""
        started_at = self._clock.now()
        cursor = self._cursor
        if cursor is None:
            self._begin_pass(rewrites, started_at)
            return
        keys, self._cursor = await view_catalogue.find_stale(
            self._store, self.view, cursor, self._member
        )
        self._scan_time += self._clock.now() - started_at
        if cursor == self._first_stale and not keys:
            self._first_stale = self._cursor or cursor
            self.is_done = self._cursor is None
        self._still_failed |= self.failed_keys.intersection(keys)
        if len(self.failed_keys) < MAX_FAILURES:
            rewrites.add((self.view.type, key) for key in keys if key not in self.failed_keys)

    def _begin_pass(self, rewrites: Rewrites, now: float) -> None:
        self.is_stalled = rewrites.successes == self._successes
        if self.is_stalled:
            self.scan_at = now + max(self._pause, min(REST_FACTOR * self._scan_time, _MAX_REST))
        self._cursor = self._first_stale
        self._scan_time = 0.0
        self._successes = rewrites.successes
        self.failed_keys = self._still_failed
        self._still_failed = set()
        if self.failed_keys and now >= self._retry_at:
            self._retry_delay = min(2 * self._retry_delay, _MAX_RETRY)
            self._retry_at = now + self._retry_delay
            self.failed_keys = set()
