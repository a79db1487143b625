"""The queries with which a member finds runs. A state is a `RunRow.state`."""

from collections.abc import Sequence
from typing import Final, NamedTuple

from meshrt.durable.store.interface import NEVER
from meshrt.durable.store.statements import Parameters, literals, via
from meshrt.durable.store.tables import SqlStore

PAGE_SIZE: Final = 256
"""The maximum number of runs that a paged query returns."""


_SELECT: Final = "SELECT type, key, since, member, queue, priority FROM _mesh_store_runs"
_BY_STATE: Final = _SELECT + via("runs_by_state")

# This is a loose index scan, like `SqlStore.distinct_types`. With `state = $1`, PostgreSQL could
# filter the primary key instead.
_NEXT_TYPE: Final = f"""
SELECT CASE WHEN state = $1 THEN type END FROM _mesh_store_runs
WHERE (state, type, since) >= ($1, {{}}, {NEVER}) ORDER BY state, type, since LIMIT 1"""
_LANES: Final = f"""
WITH RECURSIVE types (type) AS (
    SELECT ({_NEXT_TYPE.format("''")}) UNION ALL
    SELECT ({_NEXT_TYPE.format("types.type")}) FROM types WHERE type IS NOT NULL)
SELECT type, $1 AS state FROM types WHERE type IS NOT NULL"""


class IndexedRun(NamedTuple):
    """A run, with the fields of `RunRow`."""

    type: str
    key: bytes
    since: int
    member: int
    queue: str
    priority: int


class Lane(NamedTuple):
    """The runs of one entity type that have one state."""

    type: str
    state: str


class JournalSpan(NamedTuple):
    """The journal of a run, with its `RunRow.state`, its first position and its next one."""

    type: str
    state: str
    stream: str
    base: int
    stop: int


def _one_of(states: Sequence[str]) -> str:
    return f"state IN ({literals(states)})"


async def lanes(store: SqlStore, states: Sequence[str]) -> list[Lane]:
    """Return the lanes of `states` that have a run, on any member. It reads one run of each."""
    if store.HAS_RECURSION:
        return sorted(await store.select_each(Lane, _LANES, [(state,) for state in states]))
    types = [await store.distinct_types("_mesh_store_runs", _one_of([state])) for state in states]
    return sorted(Lane(name, s) for s, names in zip(states, types, strict=True) for name in names)


async def waiting_runs(
    store: SqlStore,
    member: int,
    lane: tuple[str, str],
    after: tuple[int, bytes],
    cohort: str = "",
    *,
    is_excluded: bool = False,
) -> list[IndexedRun]:
    """Return the next page of a lane in the member's shards, ordered by `since` and `key`.

    Their cohorts start with `cohort`, or with `is_excluded`, do not.
    """
    parameters = Parameters([*lane, *after, cohort])
    in_cohort = f"substr(cohort, 1, {len(cohort)}) {'<>' if is_excluded else '='} $5"
    select = f"""
        {_BY_STATE} WHERE type = $1 AND state = $2 AND (since, key) > ($3, $4) AND {in_cohort}
        AND {await store.in_shards_of(member, lane[0], parameters)}"""
    sql = store.first_rows(select, "since, key", PAGE_SIZE)
    runs = await store.select_records(IndexedRun, sql, *parameters)
    return sorted(runs, key=lambda run: (run.since, run.key))


async def first_runs(store: SqlStore, state: str, types: Sequence[str]) -> list[IndexedRun]:
    """Return the first page of the runs in a state that have one of `types`, on any member."""
    parameters = Parameters()
    sql = f"""
        {_BY_STATE} WHERE {_one_of([state])} AND type IN ({parameters.add(*types)})
        ORDER BY type, since, key LIMIT {PAGE_SIZE}"""
    return await store.select_records(IndexedRun, sql, *parameters)


async def runs_without_member(store: SqlStore, state: str) -> list[IndexedRun]:
    """Return all runs in a state whose `member` does not exist."""
    is_lost = "member NOT IN (SELECT id FROM _mesh_store_members)"
    sql = f"{_BY_STATE} WHERE {_one_of([state])} AND {is_lost}"
    return await store.select_records(IndexedRun, sql)


async def journal_spans(store: SqlStore, uids: Sequence[str]) -> list[JournalSpan]:
    """Return the journals of those of one to a few thousand runs that exist."""
    parameters = Parameters()
    sql = f"""
        SELECT type, state, stream, min(position) AS base, max(position) + 1 AS stop
        FROM _mesh_store_journal JOIN _mesh_store_runs USING ({store.ENTITY})
        WHERE {store.in_buckets()} AND length(stream) = 32 AND stream IN ({parameters.add(*uids)})
        GROUP BY type, state, stream"""
    return await store.select_records(JournalSpan, sql, *parameters)


async def owns_run(store: SqlStore, member: int, states: Sequence[str]) -> bool:
    """Return whether the member's shards have a run in one of `states`."""
    sql = f"{_BY_STATE} WHERE {_one_of(states)} AND {store.IS_OWNER} LIMIT 1"
    return bool(await store.select(sql, member))


async def children(store: SqlStore, uid: str, after: tuple[str, bytes]) -> list[IndexedRun]:
    """Return the next page of the unfinished runs that a run has started, by type and key."""
    sql = f"""
        {_SELECT}{via("runs_by_parent")} WHERE parent <> '' AND parent = $1
        AND (type, key) > ($2, $3)"""
    sql = store.first_rows(sql, "type, key", PAGE_SIZE)
    return await store.select_records(IndexedRun, sql, uid, *after)


async def has_child(store: SqlStore, uid: str, type: str, key: bytes) -> bool:
    """Return whether a run is one of the `children` of the run `uid`."""
    sql = f"""SELECT 1 FROM _mesh_store_runs
        WHERE {store.in_buckets(key)} AND type = $1 AND key = $2 AND parent = $3"""
    return bool(await store.select(sql, type, key, uid))
