"""The ids of keys that were deleted, or that have stopped because they were idle.

A key takes its ids back when it starts again, so a late repetition does not run. If its shard gets
another owner first, the region gives the key a slot, and a copy of the table leaves with that slot.
The table stays here until the move is confirmed, so a move that fails has nothing to undo.

A table with young ids is never dropped. It needs no more memory than it did in its running key.

The next node holds the requests of such a key until the slot arrives, but `keys()` does not list
it.
"""

from collections import OrderedDict
from collections.abc import Iterator
from time import monotonic
from typing import Final, NamedTuple

from meshrt.cluster.sharding.finished_ids import YOUNG_SECONDS, FinishedIds, KnownIds
from meshrt.cluster.sharding.protocol.ownership import Key, shard_of
from meshrt.cluster.terms.primitives import ProtocolError
from meshrt.cluster.wire.messages import WireIds
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.timers import Timer

MAX_OLD_BYTES: Final = 16 << 20
"""The memory for the ids of deleted keys after their first five minutes, for each service on a
node.

Limit (sharded services, bytes): The node forgets the oldest ones, and a repeated request then runs
again.

An id is old after `YOUNG_SECONDS`.
"""

# The approximate memory of a table and of each id, besides the bytes that the table counts.
_TABLE_OVERHEAD, _ID_OVERHEAD = 600, 150
# The shortest time in seconds between two searches for old tables.
_INTERVAL: Final = 1


class _Young(NamedTuple):
    due: float
    is_deleted: bool


class StoppedIds:
    """The tables of the stopped keys of one service on this node.

    Attributes:
        by_shard: The same tables by key, for each shard that has any.
    """

    def __init__(self) -> None:
        self.by_shard: dict[int, dict[Key, FinishedIds]] = {}
        self._young = OrderedDict[Key, _Young]()
        # The approximate memory of each table that is kept beyond its time.
        self._old = OrderedDict[Key, int]()
        self._old_bytes = 0
        self._timer: Timer | None = None

    def __len__(self) -> int:
        return len(self._young) + len(self._old)

    def __contains__(self, key: Key) -> bool:
        return key in self._young or key in self._old

    def tables(self) -> Iterator[FinishedIds]:
        """Yield all tables, in an order that is unrelated to their sizes."""
        for tables in self.by_shard.values():
            yield from tables.values()

    def add(self, key: Key, ids: FinishedIds, *, is_deleted: bool) -> None:
        """Keep the ids of `key` while they are young, and longer if a handler has deleted it."""
        self.take(key)
        if ids.has_young or (is_deleted and ids):
            self.by_shard.setdefault(shard_of(key), {})[key] = ids
            self._young[key] = _Young(monotonic() + YOUNG_SECONDS, is_deleted)
            if self._timer is None:
                self._start_timer()

    def take(self, key: Key) -> FinishedIds | None:
        """Remove and return the ids of `key`, if they are still here."""
        if key not in self:
            return None
        if self._young.pop(key, None) is None:
            self._old_bytes -= self._old.pop(key)
        shard = shard_of(key)
        ids = self.by_shard[shard].pop(key)
        if not self.by_shard[shard]:
            del self.by_shard[shard]
        return ids

    def discard(self, key: Key) -> None:
        """Drop the ids of `key`, if there are any."""
        if (ids := self.take(key)) is not None:
            ids.close()

    def pack(self, key: Key) -> WireIds | None:
        """Return a copy of the ids of `key` for another node, or None if there are none."""
        if key not in self:
            return None
        known = self.by_shard[shard_of(key)][key].capture()
        is_deleted = key in self._old or self._young[key].is_deleted
        return WireIds(known.data, int(1000 * (monotonic() - known.origin)), is_deleted)

    def on_arrival(self, key: Key, record: WireIds) -> None:
        """Keep the ids that a peer has sent. Raises `ProtocolError` if they are malformed."""
        try:
            ids = FinishedIds(KnownIds(monotonic() - record.age_ms / 1000, record.data))
        except ValueError:
            raise ProtocolError("malformed request ids") from None
        # Both nodes can have a table after a partition, or after a move that was given up.
        if key in self and self.by_shard[shard_of(key)][key].last_use >= ids.last_use:
            return
        self.add(key, ids, is_deleted=record.is_deleted)
        if key in self and not ids.has_young:
            # Otherwise frequent moves would exempt a table from `MAX_OLD_BYTES` forever.
            self._retire(key)

    def _start_timer(self) -> None:
        due = max(next(iter(self._young.values())).due, monotonic() + _INTERVAL)
        self._timer = scheduler.timers.start(due, self._expire)
        scheduler.wake()

    def _expire(self, _timer: Timer) -> None:
        self._timer, now = None, monotonic()
        while self._young and self._young[key := next(iter(self._young))].due <= now:
            self._retire(key)
        if self._young:
            self._start_timer()

    def _retire(self, key: Key) -> None:
        """Drop a table that has no young id, unless its key was deleted and there is room."""
        if not self._young[key].is_deleted:
            self.discard(key)
            return
        del self._young[key]
        ids = self.by_shard[shard_of(key)][key]
        size = _TABLE_OVERHEAD + len(ids) * _ID_OVERHEAD + ids.id_bytes + ids.reply_bytes
        self._old[key] = size
        self._old_bytes += size
        while self._old_bytes > MAX_OLD_BYTES:
            self.discard(next(iter(self._old)))
