"""The queries that read the queues of runs in order. Their cost is independent of the lengths."""

from __future__ import annotations

from typing import Final, NamedTuple

from meshrt.store.interface import NEVER
from meshrt.store.tables import SqlStore

# A query must repeat the condition of a partial index word for word. The concatenation keeps the
# planners from using it for another index, and so do the comparisons of whole rows.
_IN_LANE: Final = "state || '' IN ('ready', 'suspect', 'isolated')"
_AT_LIMITER: Final = "state || '' = 'queued'"

_NEXT_LANE: Final = f"""
SELECT type, state, queue FROM _mesh_store_runs
WHERE {_IN_LANE} AND (type, state, queue, priority) >= ($1, $2, $3, {NEVER})
ORDER BY type, state, queue LIMIT 1"""

_PAGE: Final = """
SELECT priority, since, ticket, key, type FROM _mesh_store_runs
WHERE {condition} AND ({queue}, priority, since, ticket, key) >= ({values}, $1, $2, $3, $4)
AND ({queue}) <= ({values}) ORDER BY {queue}, priority, since, ticket, key LIMIT {size}"""

_IN_SHARD: Final = "(SELECT owner FROM _mesh_store_claims WHERE name = shard) = $8"

_Rank = tuple[int, int, int, bytes]


class QueuedRun(NamedTuple):
    """A run, with the fields of `RunRow`. The first four are its *rank*."""

    priority: int
    since: int
    ticket: int
    key: bytes
    type: str


class Lane(NamedTuple):
    """The runs that wait for a slot and have these fields of `RunRow`."""

    type: str
    state: str
    queue: str


async def next_lane(store: SqlStore, after: tuple[str, str, str]) -> Lane | None:
    """Return the first lane after `after` that has a run on any member, or None."""
    return next(iter(await store.select_records(Lane, _NEXT_LANE, *after)), None)


async def in_lane(
    store: SqlStore,
    member: int,
    lane: tuple[str, str, str],
    start: _Rank,
    size: int,
) -> list[QueuedRun]:
    """Return the first `size` runs of a lane in the member's shards, from the rank `start` on."""
    condition = f"{_IN_LANE} AND {_IN_SHARD}"
    sql = _PAGE.format(
        condition=condition, queue="type, state, queue", values="$5, $6, $7", size=size
    )
    return sorted(await store.select_records(QueuedRun, sql, *start, *lane, member))


async def at_limiter(store: SqlStore, limiter: str, start: _Rank, size: int) -> list[QueuedRun]:
    """Return the first `size` runs that wait for a limiter, from the rank `start` on."""
    sql = _PAGE.format(condition=_AT_LIMITER, queue="queue", values="$5", size=size)
    return sorted(await store.select_records(QueuedRun, sql, *start, limiter))
