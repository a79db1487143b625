"""The queries that find runs. Each raises `StoreError`.

A query about runs only selects candidates. The turn of a run's record makes each decision.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final, cast

from meshrt.store.queries import run_index, state_table
from meshrt.store.tables import SqlStore
from meshrt.workflows.rules import limits
from meshrt.workflows.rules.record import (
    LANES,
    OFFERED,
    QUEUED,
    RETRYING,
    RUNNING,
    LaneState,
)
from meshrt.workflows.rules.slots import Lane

# There is one limiter for each step with a limit.
_MAX_LIMITERS: Final = 10_000


async def waiting_lanes(store: SqlStore) -> list[Lane]:
    """Return the lanes that have a run, on any member."""
    rows = await run_index.lanes(store, LANES)
    return [Lane(row.type, cast(LaneState, row.state)) for row in rows]


async def offered_runs(store: SqlStore, types: Sequence[str]) -> list[run_index.IndexedRun]:
    """Return a page of the runs with these entity types that their owners cannot replay."""
    return await run_index.first_runs(store, OFFERED, types) if types else []


async def limiter_keys(store: SqlStore) -> list[bytes]:
    """Return the keys of all limiters."""
    rows = await state_table.list_entities(store, limits.TYPE, b"", _MAX_LIMITERS, (), b"")
    return [row.key for row in rows]


async def lost_runs(store: SqlStore) -> list[run_index.IndexedRun]:
    """Return the runs whose executors are no longer members. There is at most one for each slot."""
    return await run_index.runs_without_member(store, RUNNING)


async def has_active_runs(store: SqlStore, member: int) -> bool:
    """Return whether the member's shards have a run that continues without any outside event."""
    return await run_index.owns_run(store, member, [RUNNING, *LANES, OFFERED, QUEUED, RETRYING])
