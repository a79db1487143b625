"""The queries that read the queues of runs in order. Their cost is independent of the lengths."""

from typing import Final, NamedTuple

from meshrt.durable.store.interface import NEVER
from meshrt.durable.store.statements import Parameters, via
from meshrt.durable.store.tables import SqlStore

# A query must repeat the condition of a partial index word for word. The concatenation keeps the
# planners from using it for another index, and so do the comparisons of whole rows.
_IN_LANE: Final = "state || '' IN ('ready', 'suspect', 'isolated')"
_AT_LIMITER: Final = "state || '' = 'queued'"

_NEXT_LANE: Final = f"""
SELECT type, state, queue FROM _mesh_store_runs{via("runs_by_lane")}
WHERE {_IN_LANE} AND (type, state, queue, priority) >= ($1, $2, $3, {NEVER})"""

_PAGE: Final = """
SELECT priority, since, ticket, key, type, state, queue FROM _mesh_store_runs{index}
WHERE {condition} AND ({queue}, priority, since, ticket, key) >= ({values}, $1, $2, $3, $4)
AND ({queue}) <= ({values})"""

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
    sql = store.first_rows(_NEXT_LANE, "type, state, queue", 1)
    return next(iter(await store.select_records(Lane, sql, *after)), None)


async def in_lane(
    store: SqlStore,
    member: int,
    lane: tuple[str, str, str],
    start: _Rank,
    size: int,
) -> list[QueuedRun]:
    """Return the first `size` runs of a lane in the member's shards, from the rank `start` on."""
    parameters = Parameters([*start, *lane])
    condition = f"{_IN_LANE} AND {await store.in_shards_of(member, lane[0], parameters)}"
    sql = _page(store, "runs_by_lane", condition, "type, state, queue", "$5, $6, $7", size)
    return sorted(await store.select_records(QueuedRun, sql, *parameters))


async def at_limiter(store: SqlStore, limiter: str, start: _Rank, size: int) -> list[QueuedRun]:
    """Return the first `size` runs that wait for a limiter, from the rank `start` on."""
    sql = _page(store, "runs_by_limiter", _AT_LIMITER, "queue", "$5", size)
    return sorted(await store.select_records(QueuedRun, sql, *start, limiter))


def _page(store: SqlStore, index: str, condition: str, queue: str, values: str, size: int) -> str:
    """Return the query for a page of the runs whose columns `queue` have `values`."""
    select = _PAGE.format(index=via(index), condition=condition, queue=queue, values=values)
    rows = store.first_rows(select, f"{queue}, priority, since, ticket, key", size)
    return f"SELECT {', '.join(QueuedRun._fields)} FROM ({rows}) AS page"
