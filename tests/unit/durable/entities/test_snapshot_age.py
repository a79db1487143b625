"""The metric of the oldest snapshot, which keeps PostgreSQL from removing deleted rows."""

from types import SimpleNamespace
from typing import Any

import pytest
import trio

from meshrt.durable.entities.backlog import SnapshotTally
from meshrt.durable.store.opening import MemoryStore
from meshrt.durable.store.postgres.store import PostgresStore
from meshrt.durable.store.tables import OldestSnapshot


async def ages(tally: SnapshotTally, store: Any) -> list[float]:
    assert await tally.count_page(store, bool)
    return [value for _, _, value in tally.samples(float)]


def test_sqlite_has_no_age() -> None:
    clock: Any = None
    assert trio.run(ages, SnapshotTally(clock), MemoryStore()) == []


def test_snapshot_with_a_hidden_start_ages_from_its_first_sighting() -> None:
    snapshots = [("7", 0), ("7", 0), ("8", 0), ("8", 900_000)]
    clock: Any = SimpleNamespace(now=iter([10, 70, 130, 190]).__next__)

    async def oldest_snapshot() -> OldestSnapshot:
        return OldestSnapshot(*snapshots.pop(0))

    tally, store = SnapshotTally(clock), SimpleNamespace(oldest_snapshot=oldest_snapshot)
    assert [trio.run(ages, tally, store) for _ in range(4)] == [[0], [60], [0], [900]]


@pytest.mark.external
@pytest.mark.parametrize("is_visible", [True, False])
def test_open_transaction_holds_the_horizon(postgres: str, is_visible: bool) -> None:
    async def main() -> None:
        store, other = PostgresStore(postgres), PostgresStore(postgres)
        await store.open()
        await other.select("BEGIN ISOLATION LEVEL REPEATABLE READ")
        await other.select("SELECT 1 FROM _mesh_store, pg_sleep(0.05)")
        if not is_visible:
            await store.select("SET ROLE pg_signal_backend")

        async def after_a_commit() -> OldestSnapshot:
            await store.select("SELECT txid_current()")
            return await store.oldest_snapshot()

        first, second = await after_a_commit(), await after_a_commit()
        assert first.horizon == second.horizon
        assert (first.age >= 50) == is_visible
        await other.select("COMMIT")
        # A transaction of another test may hold the horizon for a moment.
        with trio.fail_after(60):
            while (await after_a_commit()).horizon == first.horizon:
                pass
        await store.aclose()
        await other.aclose()

    trio.run(main)
