"""The counts of the unfinished runs in some shards. A state is a `RunRow.state`."""

from typing import Final, NamedTuple

from meshrt.durable.store import shard_pages
from meshrt.durable.store.interface import Positions
from meshrt.durable.store.queries.run_queues import queue_without_key
from meshrt.durable.store.statements import Row, via
from meshrt.durable.store.tables import SqlStore

_PAGE_SIZE: Final = 4096

# With a plain `state` and outdated statistics, PostgreSQL would read that state in all shards.
_COUNT: Final = f"""
WITH page AS (
    SELECT shard, state, key, type, since, {{queue}} AS queue
    FROM _mesh_store_runs{via("runs_by_shard")}
    WHERE shard = $1 AND expiry = 0 AND state || '' = $4 AND key > $5
    ORDER BY key LIMIT $2 + 0)
SELECT shard, state, (SELECT key FROM page ORDER BY key DESC LIMIT 1) AS last_key, type,
    count(*) AS size, min(since) AS since, queue
FROM page GROUP BY shard, state, type, queue"""


class RunCount(NamedTuple):
    """The runs in a page of a shard with one `queue_without_key`, and their earliest `since`."""

    shard: str
    state: str
    last_key: bytes
    type: str
    size: int
    since: int
    queue: str

    @property
    def position(self) -> Row:
        """The position at which the count of the shard continues."""
        return self.state, self.last_key


async def count_page(store: SqlStore, after: Positions) -> tuple[list[RunCount], Positions]:
    """Count the next runs. A position is a state, and the key after which its runs are counted."""
    sql = _COUNT.format(queue=queue_without_key(store))
    return await shard_pages.read_page(store, RunCount, sql, after, _PAGE_SIZE)
