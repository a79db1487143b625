"""The queries that find runs and read their journals. Each raises `StoreError`.

A query about runs only selects candidates. The turn of a run's record makes each decision.
"""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final, NamedTuple

from meshrt.entities.rules.checksums import MISMATCH, is_intact
from meshrt.entities.rules.serialization import UnreadableState
from meshrt.store.interface import JournalRow
from meshrt.store.tables import SqlStore
from meshrt.workflows.rules.journal import Entry
from meshrt.workflows.rules.record import LANES, OFFERED, QUEUED, RETRYING, RUNNING, Record

PAGE_SIZE: Final = 256
"""The maximum number of runs that a paged query returns."""

JOURNAL_PAGE_SIZE: Final = 2000

# The number of rows of the index that one query counts.
_COUNT_PAGE_SIZE: Final = 2000

Position = tuple[str, int, bytes]
"""The `type`, `since` and `key` of a run, by which the runs with one state are ordered."""

_SELECT: Final = "SELECT type, key, since, member FROM _mesh_store_runs"
_IS_OWNER: Final = "(SELECT owner FROM _mesh_store_claims WHERE name = shard) = $1"


class IndexedRun(NamedTuple):
    """A run, with the fields of `RunRow`."""

    type: str
    key: bytes
    since: int
    member: int


class RunCount(NamedTuple):
    """The number of runs in a shard, and their earliest `since`."""

    type: str
    shard: str
    runs: int
    since: int


class _LaneRow(NamedTuple):
    type: str
    state: str


def _one_of(states: Sequence[str]) -> str:
    return f"state IN ({', '.join(map(repr, states))})"


async def waiting_lanes(store: SqlStore) -> Sequence[tuple[str, str]]:
    """Return the lanes that have a run, on any member."""
    sql = f"SELECT type, state FROM _mesh_store_runs WHERE {_one_of(LANES)} GROUP BY state, type"
    return await store.select_records(_LaneRow, sql)


async def waiting_runs(
    store: SqlStore, member: int, lane: tuple[str, str], after: tuple[int, bytes]
) -> list[IndexedRun]:
    """Return the next page of a lane in the member's shards, ordered by `since` and `key`."""
    sql = f"""
        {_SELECT} WHERE type = $2 AND state = $3 AND (since, key) > ($4, $5) AND {_IS_OWNER}
        ORDER BY since, key LIMIT {PAGE_SIZE}"""
    runs = await store.select_records(IndexedRun, sql, member, *lane, *after)
    return sorted(runs, key=lambda run: (run.since, run.key))


async def offered_runs(store: SqlStore) -> list[IndexedRun]:
    """Return a page of the runs that their owners cannot replay."""
    sql = f"{_SELECT} WHERE {_one_of([OFFERED])} ORDER BY type, since, key LIMIT {PAGE_SIZE}"
    return await store.select_records(IndexedRun, sql)


async def lost_runs(store: SqlStore) -> list[IndexedRun]:
    """Return the runs whose executors are no longer members. There is at most one for each slot."""
    is_lost = "member NOT IN (SELECT id FROM _mesh_store_members)"
    sql = f"{_SELECT} WHERE {_one_of([RUNNING])} AND {is_lost}"
    return await store.select_records(IndexedRun, sql)


async def has_active_runs(store: SqlStore, member: int) -> bool:
    """Return whether the member's shards have a run that continues without any outside event."""
    is_active = _one_of([RUNNING, *LANES, OFFERED, QUEUED, RETRYING])
    sql = f"SELECT 1 FROM _mesh_store_runs WHERE {is_active} AND {_IS_OWNER} LIMIT 1"
    return bool(await store.select(sql, member))


async def count_page(
    store: SqlStore, state: str, after: Position | None
) -> tuple[list[RunCount], Position | None]:
    """Count a page of the runs in a state. Also return the next page's `after`, or None."""
    order = "ORDER BY type, since, key"
    rest = f"WHERE state = $1 AND (type, since, key) > ($2, $3, $4) {order}"
    parameters = state, *(after or ("", 0, b""))
    page = f"SELECT type, shard, since FROM _mesh_store_runs {rest} LIMIT {_COUNT_PAGE_SIZE}"
    sql = f"SELECT type, shard, count(*), min(since) FROM ({page}) AS page GROUP BY type, shard"
    counts = store.records(RunCount, await store.select(sql, *parameters))
    if sum(count.runs for count in counts) < _COUNT_PAGE_SIZE:
        return counts, None
    sql = f"{_SELECT} {rest} LIMIT 1 OFFSET {_COUNT_PAGE_SIZE - 1}"
    last = await store.select_records(IndexedRun, sql, *parameters)
    return counts, next(((run.type, run.since, run.key) for run in last), None)


async def children(store: SqlStore, uid: str, after: tuple[str, bytes]) -> list[IndexedRun]:
    """Return the next page of the unfinished runs that a run has started, by type and key."""
    sql = f"""
        {_SELECT} WHERE parent <> '' AND parent = $1 AND (type, key) > ($2, $3)
        ORDER BY type, key LIMIT {PAGE_SIZE}"""
    return await store.select_records(IndexedRun, sql, uid, *after)


async def extend_journal(
    store: SqlStore, type: str, key: bytes, record: Record, entries: list[Entry]
) -> bool:
    """Append the next page of a run's journal to `entries`, and return whether it is complete.

    Raises `UnreadableState` if an entry is damaged or missing, as it also is after a tail call.
    """
    start = record.base + len(entries)
    if not (limit := min(record.position - start, JOURNAL_PAGE_SIZE)):
        # A query may have completed after its caller's timeout.
        return True
    rows = await store.read_journal(type, key, record.uid, start, limit)
    if [row.position for row in rows] != [*range(start, start + max(len(rows), 1))]:
        raise UnreadableState("an entry is missing")
    entries += [Entry.decode(data_of(row)) for row in rows]
    return record.base + len(entries) == record.position


def data_of(row: JournalRow) -> bytes:
    """Return the contents of a row. Raises `UnreadableState`."""
    if not is_intact(row):
        raise UnreadableState(MISMATCH)
    return row.data
