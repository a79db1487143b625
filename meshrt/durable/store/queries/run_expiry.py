"""The search for the finished runs of some shards by `RunRow.expiry`."""

from collections.abc import Sequence
from typing import Final, NamedTuple

from meshrt.durable.store import shard_pages
from meshrt.durable.store.interface import Positions
from meshrt.durable.store.statements import Row
from meshrt.durable.store.tables import SqlStore

PAGE_SIZE: Final = 1024
"""The number of runs in a page."""

_SELECT: Final = """
SELECT shard, expiry, type, key FROM _mesh_store_runs WHERE shard = $1 AND expiry <> 0"""


class FinishedRun(NamedTuple):
    """A run, with the fields of `RunRow`."""

    shard: str
    expiry: int
    type: str
    key: bytes

    @property
    def size(self) -> int:
        """The number of entries of the index."""
        return 1

    @property
    def position(self) -> Row:
        """The run's place in the index of its shard."""
        return self.expiry, self.key


def start_of(shards: Sequence[str]) -> Positions:
    """Return the first `after` for `due_runs`."""
    return dict.fromkeys(shards, (0, b""))


async def due_runs(
    store: SqlStore, after: Positions, now: int
) -> tuple[list[FinishedRun], Positions]:
    """Return a page of the runs whose expiry has come, and the `after` of the next page."""
    sql = f"""{_SELECT} AND (expiry, key) > ($4, $5) AND expiry <= $3 + 0
        ORDER BY expiry, key LIMIT $2 + 0"""
    return await shard_pages.read_page(store, FinishedRun, sql, after, PAGE_SIZE, now)


async def first_runs(store: SqlStore, shards: Sequence[str]) -> list[FinishedRun]:
    """Return the run with the earliest expiry in each of the shards that has one."""
    sql = f"{_SELECT} ORDER BY expiry, key LIMIT 1"
    return await store.select_each(FinishedRun, sql, [(shard,) for shard in shards])
