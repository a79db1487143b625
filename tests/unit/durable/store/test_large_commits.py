"""Commits that rewrite a whole large state."""

import random
from collections.abc import Callable
from contextlib import aclosing
from functools import partial
from importlib import import_module
from pathlib import Path

import pytest
import trio

from meshrt.durable.store.conformance.nodes import Node, Nodes
from meshrt.durable.store.conformance.rows import page, state
from meshrt.durable.store.interface import PAGES, JournalRow
from meshrt.durable.store.opening import server_store
from meshrt.durable.store.sqlite.store import SqliteProcessStore
from meshrt.durable.store.tables import SqlStore
from tests.support.cockroach import distributed

pytestmark = pytest.mark.slow

# These exceed the limit of CockroachDB for a message, in which each byte takes two characters.
COUNT, SIZE = 2500, 8000

KINDS = [
    "sqlite",
    *[pytest.param(k, marks=pytest.mark.external) for k in ("postgres", "plain", "cockroach")],
]

# The function of each store through which all data of a commit passes.
ENCODERS = {
    "SqliteProcessStore": ("sqlite.store", "frame"),
    "PostgresStore": ("postgres.connection", "_elements"),
    "DistributedStore": ("distributed.connection", "_literal"),
}


@pytest.fixture(params=KINDS)
def connect(request: pytest.FixtureRequest, tmp_path: Path) -> Callable[[], SqlStore | None]:
    if request.param == "sqlite":
        return partial(SqliteProcessStore, str(tmp_path / "store.db"))
    if request.param == "plain":
        return partial(server_store, distributed(request.getfixturevalue("postgres")))
    return partial(server_store, request.getfixturevalue(request.param))


def pages(first: int, count: int = COUNT, size: int = SIZE) -> list[JournalRow]:
    generator = random.Random(first)
    return [page(id, generator.randbytes(size)) for id in range(first, first + count)]


async def stored(node: Node) -> list[JournalRow]:
    rows: list[JournalRow] = []
    read = partial(node.store.read_journal, "Cart", b"k", PAGES)
    while more := await read(rows[-1].position + 1 if rows else 0, 1000):
        rows += more
    return rows


def run(connect, test) -> None:
    async def main() -> None:
        async with aclosing(Nodes(connect)) as nodes:
            node = await nodes.join(1)
            node.store.timeout = 60
            await test(node)

    trio.run(main)


def test_large_commit_is_atomic(connect) -> None:
    async def test(node: Node) -> None:
        old, new = pages(1, size=10), pages(COUNT // 2)
        dropped = [row[:4] for row in old if row.position < COUNT // 2]
        await node.apply(pages=old)
        commit = partial(node.commit, states=[state(b"k")], pages=new, dropped_pages=dropped)
        assert await commit(consumed=[(404, 0)]) is None
        # Nothing of the rejected commit may be left over for the next one.
        await node.apply()
        assert await stored(node) == old
        assert await commit() is not None
        assert await stored(node) == new
        assert await node.states(b"k") == [state(b"k")]

    run(connect, test)


@pytest.mark.parametrize("connect", KINDS[:3], indirect=True)
def test_other_tasks_run_while_a_large_commit_is_encoded(connect, monkeypatch) -> None:
    since_switch = [0]

    def counting(function):
        def count(*arguments):
            result = function(*arguments)
            since_switch[-1] += len(result)
            return result

        return count

    class Switches(trio.abc.Instrument):
        def after_task_step(self, task) -> None:
            since_switch.append(0)

    async def test(node: Node) -> None:
        module, name = ENCODERS[type(node.store).__name__]
        module = import_module(f"meshrt.durable.store.{module}")
        monkeypatch.setattr(module, name, counting(getattr(module, name)))
        trio.lowlevel.add_instrument(Switches())
        await node.apply(pages=pages(1, 25_000, 700))
        assert max(since_switch) < sum(since_switch) / 2

    run(connect, test)


@pytest.mark.external
def test_distributed_store_forgets_the_statements_of_a_large_commit(postgres: str) -> None:
    async def test(node: Node) -> None:
        for consumed in [(404, 0)], []:
            await node.commit(pages=pages(1), consumed=consumed)
            assert await node.store.select("SELECT name FROM pg_prepared_statements") == []

    run(partial(server_store, distributed(postgres)), test)
