"""The checks of `meshrt.durable.store.conformance` on every store, and details of some stores."""

import inspect
import pkgutil
import re
from collections.abc import Callable, Iterator
from contextlib import aclosing
from functools import partial
from importlib import import_module
from itertools import count, repeat
from pathlib import Path
from typing import Any

import pytest
import trio

from meshrt.durable.store import queries
from meshrt.durable.store.conformance import messages
from meshrt.durable.store.conformance.nodes import Nodes
from meshrt.durable.store.conformance.rows import CASTS, SHARDS, TIMERS, message
from meshrt.durable.store.conformance.scratch import Scratch
from meshrt.durable.store.conformance.suite import CHECKS, Check, scratch_for
from meshrt.durable.store.interface import (
    Version,
)
from meshrt.durable.store.opening import MemoryStore
from meshrt.durable.store.postgres.store import PostgresStore
from meshrt.durable.store.sqlite.store import SqliteProcessStore, SqliteStore
from meshrt.durable.store.tables import SqlStore
from tests.support.cockroach import distributed
from tests.support.postgres import databases
from tests.support.postgres.pooler import pgbouncer

_schemas = count()


@pytest.fixture(scope="module")
def database(request: pytest.FixtureRequest) -> Iterator[tuple[Any, str]]:
    """Yield a connection to one database for all tests, and its URL."""
    with databases.database(*request.getfixturevalue("postgres_server")) as url:
        connection = databases.connect(url)
        yield connection, url
        connection.finish()


@pytest.fixture(scope="module")
def pooler(database: tuple[Any, str]) -> Iterator[str]:
    with pgbouncer(database[1], "transaction") as url:
        yield url


@pytest.fixture(scope="module")
def scratches() -> dict[str, Scratch]:
    """Return the scratch spaces of distributed SQL by engine. Their tables are slow to create."""
    return {}


def distributed_store(request: pytest.FixtureRequest, engine: str) -> Callable[[], SqlStore]:
    """Return the function that connects to an empty store, as `meshc store check` does."""
    spaces = request.getfixturevalue("scratches")
    creates_tables = request.node.originalname == f"test_{next(iter(CHECKS))}"
    if engine in spaces and not creates_tables:
        trio.run(spaces[engine].empty)
        return spaces[engine].connect
    server = "cockroach_server" if engine == "cockroach" else "database"
    scratch = scratch_for(distributed(request.getfixturevalue(server)[1]))

    async def create() -> None:
        await scratch.create()
        if not creates_tables:
            async with aclosing(scratch.connect()) as store:
                await store.open()

    trio.run(create)
    spaces[engine] = scratch
    return scratch.connect


@pytest.fixture(
    params=[
        "memory",
        "file",
        pytest.param("child", marks=pytest.mark.slow),
        pytest.param("postgres", marks=pytest.mark.external),
        pytest.param("pgbouncer", marks=pytest.mark.external),
        # The store for distributed SQL, on PostgreSQL and on CockroachDB.
        pytest.param("plain", marks=pytest.mark.external),
        pytest.param("cockroach", marks=pytest.mark.external),
    ]
)
def connect(request: pytest.FixtureRequest, tmp_path: Path) -> Callable[[], SqlStore]:
    """Return a function that connects to the test's store."""
    if request.param == "memory":
        store = MemoryStore()
        return lambda: store
    if request.param in ("plain", "cockroach"):
        return distributed_store(request, request.param)
    if request.param == "postgres":
        connection, url = request.getfixturevalue("database")
        schema = f"store_{next(_schemas)}"
        databases.run(connection, f"CREATE SCHEMA {schema}")
        separator = "&" if "?" in url else "?"
        return partial(PostgresStore, f"{url}{separator}options=-csearch_path%3D{schema}")
    if request.param == "pgbouncer":
        # PgBouncer rejects a search path in the URL.
        connection, _ = request.getfixturevalue("database")
        databases.run(connection, "DROP SCHEMA public CASCADE; CREATE SCHEMA public")
        return partial(PostgresStore, request.getfixturevalue("pooler"))
    kind = SqliteStore if request.param == "file" else SqliteProcessStore
    return partial(kind, str(tmp_path / "a ?#%41 store.db"))


def conformance(check: Check) -> Callable[..., None]:
    """Return a test that runs a check on each kind of store."""

    async def run(nodes: Nodes) -> None:
        async with aclosing(nodes):
            await check(nodes)

    def test(connect: Callable[[], SqlStore]) -> None:
        trio.run(run, Nodes(connect))

    return test


globals().update({f"test_{name}": conformance(check) for name, check in CHECKS.items()})


@pytest.mark.slow
def test_checks_call_every_public_function_of_the_queries(monkeypatch: pytest.MonkeyPatch) -> None:
    uncalled = set()

    def watch(owner: Any, module: str) -> None:
        for name, value in [*vars(owner).items()]:
            if name.startswith("_") or getattr(value, "__module__", "") != module:
                continue
            if inspect.isclass(value) and not issubclass(value, tuple):
                watch(value, module)
            elif inspect.isfunction(value):
                uncalled.add(label := f"{module}.{value.__qualname__}")

                def call(
                    *args: Any, _label: str = label, _function: Any = value, **named: Any
                ) -> Any:
                    uncalled.discard(_label)
                    return _function(*args, **named)

                monkeypatch.setattr(owner, name, call)

    for info in pkgutil.iter_modules(queries.__path__, f"{queries.__name__}."):
        watch(import_module(info.name), info.name)
    assert len(uncalled) > 80
    for check in CHECKS.values():
        conformance(check)(repeat(MemoryStore()).__next__)
    assert uncalled == set(), "Add a check to meshrt/durable/store/conformance"


@pytest.mark.external
def test_searches_by_key_on_distributed_sql_name_their_buckets(
    request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch
) -> None:
    """Only CockroachDB derives them from the constraint. PostgreSQL would scan the table."""
    from meshrt.durable.store.distributed import connection

    statements = set()
    adapted = connection.adapted

    def record(sql: str, is_cockroach: bool) -> str:
        statements.add(sql)
        return adapted(sql, is_cockroach)

    monkeypatch.setattr(connection, "adapted", record)
    for check in [*CHECKS.values()][1:]:
        conformance(check)(distributed_store(request, "plain"))
    table = r"_mesh_store_(?:claims|states|messages|requests|journal|runs|view_\d)"
    searches = [
        search
        for sql in statements
        # The nested query of a filter by content precedes the bucket of the outer one.
        for search in re.split(rf"(?:FROM|UPDATE|JOIN) {table}(?! AS entity)", sql)[1:]
        if re.search(r"\b(key|name|stream)\b(, [a-z]+)*\)? (=|<|>|IN|BETWEEN)", search)
    ]
    assert len(searches) > 100
    # The other indexes with a key start with the shard.
    assert [each for each in searches if not re.search(r"bucket|shard( =| IN|, key)", each)] == []


def detail(check: Check) -> Callable[..., None]:
    """Return a test of SQLite and PostgreSQL, for behaviour that the interface does not promise."""
    kinds = ["memory", pytest.param("postgres", marks=pytest.mark.external)]
    return pytest.mark.parametrize("connect", kinds, indirect=True)(conformance(check))


@detail
async def test_receipt_has_ids_on_request(nodes: Nodes) -> None:
    node = await nodes.join(1)
    receipt = await node.apply(messages=[message(b"a"), message(b"b")], wants_ids=True)
    assert receipt.ids == [each.id for each in await node.due()]


@detail
async def test_view_has_only_the_changed_claims(nodes: Nodes) -> None:
    first, second = await nodes.join_two()
    versions = [Version()]

    async def changed() -> list[str]:
        view = await second.store.view(versions[-1])
        assert view.is_complete == (len(versions) == 1)
        versions.append(view.version)
        return [claim.name for claim in view.claims]

    assert await changed() == []
    await first.apply(claim={"a": 1, "b": 1})
    assert await changed() == ["a", "b"]
    await first.apply(release=["a"])
    await second.store.evict(1, first.member.seq - 1)
    assert await changed() == ["a"]
    await second.store.evict(1, first.member.seq)
    assert await changed() == ["b"]
    await second.apply(claim={"a": 1, "b": 3}, release=["c"])
    assert await changed() == []


@detail
async def test_scan_of_casts_reads_one_message_of_each_foreign_shard(nodes: Nodes) -> None:
    node, other = await nodes.join_two()
    keys = await messages.store_casts(node, other)
    pages = await node.scan(CASTS, "abz")
    expected = [*keys["a"], *keys["b"], b"foreign000", b"free000", *keys["z"]]
    assert [key for page in pages for key in page.keys] == expected
    assert [page.rows for page in pages] == [256, 256, 3]


@detail
async def test_scan_of_timers_fills_its_pages(nodes: Nodes) -> None:
    node = await nodes.join(1)
    keys = await messages.store_timers(node)
    pages = await node.scan(TIMERS, SHARDS)
    assert [key for page in pages for key in page.keys] == keys
    assert [page.rows for page in pages] == [513, 1024, 567]
