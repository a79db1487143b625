"""The counts of the unfinished runs in some shards. A state is a `RunRow.state`."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final, NamedTuple

from meshrt.store import shard_pages
from meshrt.store.interface import Positions
from meshrt.store.statements import Row
from meshrt.store.tables import SqlStore

_PAGE_SIZE: Final = 4096

# This is a loose index scan, like `tables.distinct_types`.
_NEXT_TYPE: Final = "SELECT min(type) FROM _mesh_store_runs WHERE state = $1 AND type >"
_GROUPS: Final = f"""
WITH RECURSIVE types (type) AS (
    SELECT ({_NEXT_TYPE} '') UNION ALL
    SELECT ({_NEXT_TYPE} types.type) FROM types WHERE type IS NOT NULL)
SELECT type, $1 AS state FROM types WHERE type IS NOT NULL"""

# With a plain `state` and outdated statistics, PostgreSQL would read that state in all shards.
_COUNT: Final = """
WITH page AS (
    SELECT shard, state, key, type, since FROM _mesh_store_runs
    WHERE shard = $1 AND expiry = 0 AND state || '' = $4 AND key > $5
    ORDER BY key LIMIT $2 + 0)
SELECT shard, state, (SELECT key FROM page ORDER BY key DESC LIMIT 1) AS last_key, type,
    count(*) AS size, min(since) AS since
FROM page GROUP BY shard, state, type"""


class Group(NamedTuple):
    """The runs of one entity type that have one state."""

    type: str
    state: str


class RunCount(NamedTuple):
    """The number of runs in a page of a shard, and their earliest `since`."""

    shard: str
    state: str
    last_key: bytes
    type: str
    size: int
    since: int

    @property
    def position(self) -> Row:
        """The position at which the count of the shard continues."""
        return self.state, self.last_key


async def groups(store: SqlStore, states: Sequence[str]) -> list[Group]:
    """Return the groups of `states` that have a run, on any member. It reads one run of each."""
    return await store.select_each(Group, _GROUPS, [(state,) for state in states])


async def count_page(store: SqlStore, after: Positions) -> tuple[list[RunCount], Positions]:
    """Count the next runs. A position is a state, and the key after which its runs are counted."""
    return await shard_pages.read_page(store, RunCount, _COUNT, after, _PAGE_SIZE)
