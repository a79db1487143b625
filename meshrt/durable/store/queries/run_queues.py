"""The depth of the queues in which runs wait, from the column `queue` of their index."""

from collections.abc import Sequence
from typing import NamedTuple

from meshrt.durable.store.statements import literals
from meshrt.durable.store.tables import SqlStore


class QueueRow(NamedTuple):
    """The runs with one entity type, state and `queue_without_key`, and their earliest `since`."""

    type: str
    state: str
    queue: str
    runs: int
    since: int


class KeyRow(NamedTuple):
    """The runs with one `RunRow.queue` of the form `~STEP KEY`, and their earliest `since`.

    Attributes:
        keys: The number of such queues that the step has.
    """

    step: str
    queue: str
    runs: int
    since: int
    keys: int


def queue_without_key(store: SqlStore) -> str:
    """Return the SQL expression for `RunRow.queue`, with `STEP` in place of `~STEP KEY`."""
    step = f"substr(queue, 2, {store.POSITION}(queue || ' ', ' ') - 2)"
    return f"CASE WHEN substr(queue, 1, 1) = '~' THEN {step} ELSE queue END"


async def totals(store: SqlStore, states: Sequence[str]) -> list[QueueRow]:
    """Count the runs in `states`. This reads their index entries, but returns no row for a key."""
    sql = f"""
        SELECT type, state, {queue_without_key(store)} AS name, count(*), min(since)
        FROM _mesh_store_runs WHERE state IN ({literals(states)}) GROUP BY state, type, name"""
    return store.records(QueueRow, await store.select(sql))


async def deepest_keys(store: SqlStore, state: str, limit: int) -> list[KeyRow]:
    """Return for each step the `limit` keys with the most runs in a state, the deepest first."""
    sql = f"""
        SELECT step, queue, runs, since, keys FROM (
            SELECT *, count(*) OVER (PARTITION BY step) AS keys,
                row_number() OVER (PARTITION BY step ORDER BY runs DESC, since, queue) AS number
            FROM (
                SELECT {queue_without_key(store)} AS step, queue, count(*) AS runs,
                    min(since) AS since
                FROM _mesh_store_runs WHERE state = $1 AND substr(queue, 1, 1) = '~' GROUP BY queue
            ) AS counted
        ) AS ranked WHERE number <= $2 ORDER BY number"""
    return store.records(KeyRow, await store.select(sql, state, limit))
