"""The counts of the stored messages that are due, failed or held. No other timer is read."""

from collections.abc import Callable
from typing import Final, NamedTuple

from meshrt.durable.store import shard_pages
from meshrt.durable.store.interface import HELD, NEVER, Positions
from meshrt.durable.store.schema import IS_STALLED
from meshrt.durable.store.shards import shards_of
from meshrt.durable.store.statements import Row, via
from meshrt.durable.store.tables import SqlStore

_PAGE_SIZE: Final = 10_000
"""The due or failed messages that one statement of a count reads."""

# The only row is the last one of a page, with the totals of that page.
_COUNT: Final = """
SELECT shard, type, due, key, id, count(*) OVER () AS size, min({since}) OVER () AS oldest,
    count(*) FILTER (WHERE due = {never}) OVER () AS set_aside
FROM (
    SELECT shard, type, due, key, id, sent FROM _mesh_store_messages{index}
    WHERE shard = $1 AND {condition} AND ({order}) > ({position}) ORDER BY {order} LIMIT $2 + 0
) AS page ORDER BY {reverse} LIMIT 1"""


def _count_query(index: str, condition: str, *order: str) -> str:
    return _COUNT.format(
        index=via(index),
        condition=condition,
        order=", ".join(order),
        reverse=", ".join(f"{column} DESC" for column in order),
        position=", ".join(("$5", "$6", "$7")[-len(order) :]),
        since="CASE WHEN due > sent THEN due ELSE sent END",
        never=NEVER,
    )


_CASTS: Final = _count_query("casts", "due <= 0 AND type = $4", "key", "id")
_TIMERS: Final = _count_query("due_by_shard", "due <> 0 AND due <= $3 + 0", "due", "key", "id")
_FAILED: Final = _count_query("failed", "attempts > 0 AND type = $4", "key", "id")
_HELD: Final = _count_query("due_by_shard", f"due <> 0 AND due = {HELD}", "key", "id")


class MessageCount(NamedTuple):
    """Some messages of a shard. `due`, `key` and `id` are those of the last one.

    Attributes:
        size: Their number.
        oldest: The earliest time since which one of them has been due.
        set_aside: The number of those that wait for an operator.
    """

    shard: str
    type: str
    due: int
    key: bytes
    id: int
    size: int
    oldest: int
    set_aside: int

    @property
    def position(self) -> Row:
        """The position at which the count of the shard continues."""
        return self.type, self.due, self.key, self.id


class Count:
    """A paged count of the messages that are due at `now`, have failed, or are held.

    It covers the shards for which `should_count` is true. A due retry is in both groups.
    """

    def __init__(self, now: int, should_count: Callable[[str], bool]) -> None:
        self._now = now
        self._should_count = should_count
        self._passes: dict[str, Positions] | None = None
        self.due: list[MessageCount] = []
        self.failed: list[MessageCount] = []
        self.held: list[MessageCount] = []

    async def read_page(self, store: SqlStore) -> bool:
        """Extend one of the counts, and return whether all are complete. Raises `StoreError`."""
        if self._passes is None:
            self._passes = await self._plan(store)
        else:
            sql, positions = next(iter(self._passes.items()))
            counts, self._passes[sql] = await shard_pages.read_page(
                store, MessageCount, sql, positions, _PAGE_SIZE, self._now
            )
            {_FAILED: self.failed, _HELD: self.held}.get(sql, self.due).extend(counts)
        self._passes = {sql: positions for sql, positions in self._passes.items() if positions}
        return not self._passes

    async def _plan(self, store: SqlStore) -> dict[str, Positions]:
        queues = await store.due_queues(self._now)
        types = {
            _CASTS: [queue.type for queue in queues if not queue.is_timers],
            _TIMERS: [queue.type for queue in queues if queue.is_timers],
            _FAILED: await store.distinct_types("_mesh_store_messages", "attempts > 0"),
            _HELD: await store.distinct_types("_mesh_store_messages", IS_STALLED),
        }
        return {
            sql: {
                shard: (name, 0, b"", 0)
                for name in names
                for shard in filter(self._should_count, shards_of(name))
            }
            for sql, names in types.items()
        }
