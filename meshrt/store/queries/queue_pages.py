"""The queries that read the queues of runs in order. Their cost is independent of the lengths."""

from __future__ import annotations

from typing import Final, NamedTuple

from meshrt.store.tables import SqlStore

# A query must repeat the condition of a partial index word for word.
_IN_LANE: Final = "state IN ('ready', 'suspect', 'isolated')"
_AT_LIMITER: Final = "state = 'queued'"

_PAGE: Final = """
SELECT priority, since, ticket, key, type FROM _mesh_store_runs
WHERE {condition} AND (priority, since, ticket, key) >= ($1, $2, $3, $4)
ORDER BY priority, since, ticket, key LIMIT {size}"""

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
    # SQLite would read past all rows of `after` for one comparison of the three columns.
    conditions = (
        "type = $1 AND state = $2 AND queue > $3",
        "type = $1 AND state > $2",
        "type > $1",
    )
    parts = [
        f"""SELECT * FROM (
            SELECT type, state, queue FROM _mesh_store_runs WHERE {_IN_LANE} AND {condition}
            ORDER BY type, state, queue LIMIT 1) AS part"""
        for condition in conditions
    ]
    sql = f"SELECT * FROM ({' UNION ALL '.join(parts)}) AS lane ORDER BY type, state, queue LIMIT 1"
    return next(iter(await store.select_records(Lane, sql, *after)), None)


async def in_lane(
    store: SqlStore,
    member: int,
    lane: tuple[str, str, str],
    start: _Rank,
    size: int,
) -> list[QueuedRun]:
    """Return the first `size` runs of a lane in the member's shards, from the rank `start` on."""
    condition = f"{_IN_LANE} AND type = $5 AND state = $6 AND queue = $7 AND {_IN_SHARD}"
    sql = _PAGE.format(condition=condition, size=size)
    return sorted(await store.select_records(QueuedRun, sql, *start, *lane, member))


async def at_limiter(store: SqlStore, limiter: str, start: _Rank, size: int) -> list[QueuedRun]:
    """Return the first `size` runs that wait for a limiter, from the rank `start` on."""
    sql = _PAGE.format(condition=f"{_AT_LIMITER} AND queue = $5", size=size)
    return sorted(await store.select_records(QueuedRun, sql, *start, limiter))
