"""Counts of the work that a store performs."""

from collections.abc import AsyncIterator
from contextlib import asynccontextmanager

from meshrt.durable.store.conformance.nodes import Node
from meshrt.durable.store.interface import (
    Member,
)
from meshrt.durable.store.postgres.store import PostgresStore
from meshrt.durable.store.sqlite.store import SqliteStore
from meshrt.durable.store.tables import CLEARED_TABLES, SqlStore

MEMBER = Member(1, "a", ("Cart",))


# The numbers of buffers and of tuples that the session has read from the store's relations.
_READ = """
SELECT sum(pg_stat_get_xact_blocks_fetched(oid))::bigint,
    sum(pg_stat_get_xact_tuples_returned(oid))::bigint
FROM pg_class
WHERE relname ~ '^_mesh_store_(cla|mes|fai|sta|req|cas|due|tim|tom|exp|jou|tri|run|view_[0-9])'"""


@asynccontextmanager
async def counting(store: SqlStore) -> AsyncIterator[list[int]]:
    """Count SQLite's instructions in tens, or PostgreSQL's buffers and tuples."""
    counts = [0]
    if isinstance(store, SqliteStore):

        def count() -> None:
            counts[0] += 1

        connection = store._database._connection
        assert connection is not None
        connection.set_progress_handler(count, 10)
        yield counts
        connection.set_progress_handler(None, 0)
    else:
        # The server resets its counters only between transactions.
        await store.select("BEGIN")
        (before,) = await store.select(_READ)
        yield counts
        (after,) = await store.select(_READ)
        counts[:] = [end - start for start, end in zip(before, after, strict=True)]
        await store.select("COMMIT")


def assert_constant(small: dict[str, list[int]], large: dict[str, list[int]]) -> None:
    grown = {
        name: (small[name], large[name])
        for name in small
        if any(more > 1.5 * less + 20 for less, more in zip(small[name], large[name], strict=True))
    }
    assert not grown, grown


async def without_autovacuum(store: SqlStore) -> Node:
    store.timeout = 60
    await store.join(MEMBER)
    if isinstance(store, PostgresStore):
        for table in (*CLEARED_TABLES, "requests"):
            await store.select(f"ALTER TABLE _mesh_store_{table} SET (autovacuum_enabled = off)")
    return Node(store, MEMBER)
