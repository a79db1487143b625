"""The selection of runs by their tags, states and failures, and its cost."""

import itertools
from collections.abc import Iterator

import pytest
import trio

from meshrt.durable.store.conformance.nodes import Node
from meshrt.durable.store.conformance.rows import run_row
from meshrt.durable.store.interface import JournalRow, tag_stream
from meshrt.durable.store.opening import MemoryStore
from meshrt.durable.store.postgres.store import PostgresStore
from meshrt.durable.store.queries import run_lists
from meshrt.durable.store.queries.run_lists import RunFilter
from meshrt.durable.store.sqlite.store import SqliteStore
from meshrt.durable.store.tables import SqlStore
from tests.unit.durable.store.costs import assert_constant, counting, without_autovacuum

ANN, BOB, EU = ("tenant", "ann"), ("tenant", "bob"), ("region", "e'u %=")
Run = tuple[bytes, str, bool, list[tuple[str, str]]]


@pytest.fixture(params=["sqlite", pytest.param("postgres", marks=pytest.mark.external)])
def store(request: pytest.FixtureRequest) -> Iterator[SqlStore]:
    is_sqlite = request.param == "sqlite"
    yield (
        store := MemoryStore() if is_sqlite else PostgresStore(request.getfixturevalue("postgres"))
    )
    trio.run(store.aclose)


async def add(node: Node, runs: list[Run], type_: str = "Cart") -> None:
    await node.commit(
        runs=[
            run_row(key, state)._replace(type=type_, failed=int(failed))
            for key, state, failed, _ in runs
        ],
        journal=[
            JournalRow(type_, key, tag_stream(*tag), 0, b"")
            for key, *_, tags in runs
            for tag in tags
        ],
    )


async def keys(store: SqlStore, criteria: RunFilter, size: int) -> list[bytes]:
    found: list[bytes] = []
    after: bytes | None = b""
    while after is not None:
        page, after = await run_lists.matching_keys(store, criteria, after, size)
        found += page
    return found


def test_each_combination_of_conditions_selects_exactly_its_runs(store: SqlStore) -> None:
    states = [("waiting", False), ("ready", False), ("completed", False), ("completed", True)]
    tags = [[], [ANN], [BOB], [ANN, EU], [EU]]
    runs = [(b"%02d" % n, *states[n % 4], tags[n % 5]) for n in range(40)]

    async def main() -> None:
        node = await without_autovacuum(store)
        for type_ in "Bag", "Cart", "Desk":
            await add(node, runs, type_)
        for selected, failed, wanted in itertools.product(
            [None, ["completed"], ["ready", "waiting", "completed"]], [None, True, False], tags
        ):
            expected = [
                key
                for key, state, is_failed, own in runs
                if state in (selected or [state]) and failed in (None, is_failed)
                if set(wanted) <= set(own)
            ]
            criteria = RunFilter("Cart", selected, tags=wanted, failed=failed)
            assert await keys(store, criteria, 4) == expected, criteria
            rows = await run_lists.by_address(store, criteria, ("", b""), 100)
            assert [row.key for row in rows] == expected, criteria
        assert await run_lists.tags_of(store, ("Cart", b"03")) == (EU, ANN)

    trio.run(main)


@pytest.mark.parametrize("statistics", ["none", "stale", "current"])
def test_cost_of_a_page_does_not_depend_on_the_other_runs(store: SqlStore, statistics: str) -> None:
    if isinstance(store, SqliteStore) and statistics != "none":
        pytest.skip("SQLite collects no statistics by itself")
    sizes = (100, 600) if isinstance(store, SqliteStore) else (1500, 6000)
    searches = {
        "rare tag": RunFilter("Cart", tags=[ANN]),
        "state": RunFilter("Cart", ["blocked", "waiting"]),
        "failed": RunFilter("Cart", ["completed"], failed=True),
        "common tag, failed": RunFilter("Cart", ["completed"], tags=[EU], failed=True),
        "rare tag, common state": RunFilter("Cart", ["completed"], tags=[ANN]),
        "common and rare tag": RunFilter("Cart", tags=[EU, ANN]),
    }

    async def main() -> list[dict[str, list[int]]]:
        node, counts, added = await without_autovacuum(store), [], 0
        wanted = [("blocked", False), ("completed", True)]
        await add(node, [(b"z%d" % n, *wanted[n % 2], [ANN, EU]) for n in range(6)])
        for size in sizes:
            if statistics == "stale" and not added:
                await store.select("ANALYZE")
            await add(
                node, [(b"%d" % n, "completed", False, [BOB, EU]) for n in range(added, size)]
            )
            added = size
            if statistics == "current":
                await store.select("ANALYZE")
            counts.append(costs := {})
            for name, criteria in searches.items():
                async with counting(store) as costs[name]:
                    assert await keys(store, criteria, 10)
            for name, criteria in (
                ("all", RunFilter("Cart")),
                ("common", RunFilter("Cart", tags=[EU])),
            ):
                async with counting(store) as costs[name]:
                    assert (await run_lists.matching_keys(store, criteria, b"", 10)).keys
            async with counting(store) as costs["latest with a tag"]:
                assert await run_lists.latest_first(store, RunFilter(tags=[ANN]), None, 10)
            async with counting(store) as costs["tags"]:
                assert await run_lists.tags_of(store, ("Cart", b"z0"))
        return counts

    assert_constant(*trio.run(main))
