"""The queries that find runs and read their journals. Each raises `StoreError`.

A query about runs only selects candidates. The turn of a run's record makes each decision.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from typing import Final, cast

from meshrt.store.checksums import MISMATCH, is_intact
from meshrt.store.interface import JournalRow
from meshrt.store.queries import run_index, run_lists, state_table
from meshrt.store.tables import SqlStore
from meshrt.terms.stored import UnreadableState
from meshrt.workflows.rules import limits
from meshrt.workflows.rules.journal import Entry
from meshrt.workflows.rules.record import (
    LANES,
    OFFERED,
    QUEUED,
    RETRYING,
    RUNNING,
    LaneState,
    Record,
)
from meshrt.workflows.rules.slots import Lane

JOURNAL_PAGE_SIZE: Final = 2000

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


async def start_journals(
    store: SqlStore, type: str, records: Mapping[bytes, Record]
) -> dict[bytes, list[Entry]]:
    """Return the first entries of some journals by key, with one read. Raises `UnreadableState`."""
    journals: dict[bytes, list[Entry]] = {key: [] for key in records}
    for row in await run_lists.small_journal_rows(store, type, [*records]) if records else ():
        record = records[row.key]
        entries = journals[row.key]
        if (
            row.stream == record.uid
            and record.base + len(entries) == row.position < record.position
        ):
            entries.append(Entry.decode(data_of(row)))
    return journals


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
