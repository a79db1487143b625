"""The ids of keys that were deleted, or that have stopped because they were idle.

A key takes its ids back when it starts again on this node, so a late repetition does not run. The
ids of a key that does not run cannot move, because that key has no slot.

A table with young ids is never dropped. It needs no more memory than it did in its running key.
"""

from collections import OrderedDict
from time import monotonic
from typing import Final, NamedTuple

from meshrt.cluster.sharding.finished_ids import YOUNG_SECONDS, FinishedIds
from meshrt.cluster.sharding.protocol.ownership import Key
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.timers import Timer

MAX_OLD_BYTES: Final = 16 << 20
"""The memory of the tables that a service keeps for more than `YOUNG_SECONDS` after a deletion."""

# The approximate memory of a table and of each id, besides the bytes that the table counts.
_TABLE_OVERHEAD, _ID_OVERHEAD = 600, 150
# The shortest time in seconds between two searches for old tables.
_INTERVAL: Final = 1


class _Young(NamedTuple):
    ids: FinishedIds
    due: float
    is_deleted: bool


class _Old(NamedTuple):
    ids: FinishedIds
    size: int


class StoppedIds:
    """The tables of the stopped keys of one service on this node."""

    def __init__(self) -> None:
        self._young = OrderedDict[Key, _Young]()
        self._old = OrderedDict[Key, _Old]()
        self._old_bytes = 0
        self._timer: Timer | None = None

    def add(self, key: Key, ids: FinishedIds, *, is_deleted: bool) -> None:
        """Keep the ids of `key` while they are young, and longer if a handler has deleted it."""
        self.take(key)
        if ids.has_young or (is_deleted and ids):
            self._young[key] = _Young(ids, monotonic() + YOUNG_SECONDS, is_deleted)
            if self._timer is None:
                self._start_timer()

    def take(self, key: Key) -> FinishedIds | None:
        """Remove and return the ids of `key`, if they are still here."""
        if (young := self._young.pop(key, None)) is not None:
            return young.ids
        if (old := self._old.pop(key, None)) is None:
            return None
        self._old_bytes -= old.size
        return old.ids

    def _start_timer(self) -> None:
        due = max(next(iter(self._young.values())).due, monotonic() + _INTERVAL)
        self._timer = scheduler.timers.start(due, self._expire)
        scheduler.wake()

    def _expire(self, _timer: Timer) -> None:
        self._timer, now = None, monotonic()
        while self._young and next(iter(self._young.values())).due <= now:
            key, (ids, _, is_deleted) = self._young.popitem(last=False)
            if is_deleted:
                size = _TABLE_OVERHEAD + len(ids) * _ID_OVERHEAD + ids.id_bytes + ids.reply_bytes
                self._old[key] = _Old(ids, size)
                self._old_bytes += size
        while self._old_bytes > MAX_OLD_BYTES:
            self.take(next(iter(self._old)))
        if self._young:
            self._start_timer()
