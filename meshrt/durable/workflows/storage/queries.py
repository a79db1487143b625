"""The queries that find runs. Each raises `StoreError`.

A query about runs only selects candidates. The turn of a run's record makes each decision.
"""

from collections.abc import Sequence
from typing import cast

from meshrt.durable.store.interface import encode_key
from meshrt.durable.store.queries import queue_pages, run_index, state_table
from meshrt.durable.store.tables import SqlStore
from meshrt.durable.workflows.rules import limits
from meshrt.durable.workflows.rules.backlog import Backlog, Rank, Waiter
from meshrt.durable.workflows.rules.record import (
    LANES,
    OFFERED,
    QUEUED,
    RETRYING,
    RUNNING,
    LaneState,
)
from meshrt.durable.workflows.rules.slots import Lane


async def next_lane(store: SqlStore, after: Lane | None) -> Lane | None:
    """Return the lane after `after`, or the first one, that has a run on any member."""
    row = await queue_pages.next_lane(store, after or ("", "", ""))
    return row and Lane(row.type, cast(LaneState, row.state), row.queue)


async def read_lane(store: SqlStore, member: int, lane: Lane, backlog: Backlog) -> None:
    """Add the next page of a lane in the member's shards to its backlog.

    That is a part of the query, so that the member commits nothing in between.
    """
    if (start := backlog.cursor) is not None:
        size = run_index.PAGE_SIZE + 1
        rows = await queue_pages.in_lane(store, member, lane, start, size)
        backlog.extend([Waiter(*row) for row in rows], size)


async def queued_runs(store: SqlStore, limiter: str, start: Rank, size: int) -> list[Waiter]:
    """Return a page of the runs that wait for a limiter."""
    return [Waiter(*row) for row in await queue_pages.at_limiter(store, limiter, start, size)]


async def offered_runs(store: SqlStore, types: Sequence[str]) -> list[run_index.IndexedRun]:
    """Return a page of the runs with these entity types that their owners cannot replay."""
    return await run_index.first_runs(store, OFFERED, types) if types else []


async def limiter_keys(store: SqlStore, after: str, before: str) -> list[bytes]:
    """Return a page of the encoded keys of the limiters between two keys."""
    bounds = encode_key(after), encode_key(before)
    return await state_table.keys_between(store, limits.TYPE, *bounds, run_index.PAGE_SIZE)


async def lost_runs(store: SqlStore) -> list[run_index.IndexedRun]:
    """Return the runs whose executors are no longer members. There is at most one for each slot."""
    return await run_index.runs_without_member(store, RUNNING)


async def has_active_runs(store: SqlStore, member: int) -> bool:
    """Return whether the member's shards have a run that continues without any outside event."""
    return await run_index.owns_run(store, member, [RUNNING, *LANES, OFFERED, QUEUED, RETRYING])
