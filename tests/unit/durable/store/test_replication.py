"""No write or durable read of the PostgreSQL store returns while the replica may lack its data."""

from collections.abc import Awaitable, Callable, Iterator
from contextlib import ExitStack
from functools import partial
from typing import Any
from urllib.parse import urlsplit

import pytest
import trio

from meshrt.durable.store.conformance.nodes import Node
from meshrt.durable.store.conformance.rows import SHARD, state
from meshrt.durable.store.interface import Member, StoreUnavailable, Version
from meshrt.durable.store.postgres.store import PostgresStore
from tests.support.conda_forge import Missing
from tests.support.postgres import databases
from tests.support.postgres.pooler import pgbouncer
from tests.support.postgres.replication import ReplicatedPair, replicated_pair, wait_for

pytestmark = pytest.mark.external

Operation = Callable[[], Awaitable[Any]]


@pytest.fixture(scope="module")
def servers() -> Iterator[ReplicatedPair]:
    pytest.importorskip("psycopg")
    try:
        with replicated_pair() as pair:
            yield pair
    except Missing as reason:
        pytest.skip(f"no PostgreSQL: {reason}")


@pytest.fixture
def pair(servers: ReplicatedPair) -> Iterator[ReplicatedPair]:
    """Yield the servers with an empty database."""
    execute(servers, "DROP SCHEMA public CASCADE; CREATE SCHEMA public; ALTER ROLE mesh RESET ALL")
    yield servers
    if servers.primary.process.poll() is None:
        servers.restore()


@pytest.fixture
def join() -> Iterator[Callable[[str], Node]]:
    """Yield a function that joins the store at a URL as member 1."""
    stores = []

    def join(url: str) -> Node:
        stores.append(store := PostgresStore(url))
        store.timeout = 60
        node = Node(store, Member(1, "a", ("Cart",)))
        assert trio.run(store.join, node.member) == 1
        return node

    yield join
    for store in stores:
        trio.run(store.aclose)


def execute(pair: ReplicatedPair, sql: str) -> None:
    connection = databases.connect(pair.primary.url)
    databases.run(connection, sql)
    connection.finish()


def interrupt(pair: ReplicatedPair, operation: Operation, ending: str = "cancel") -> None:
    """Check that an operation waits for the replica, and fails when `ending` stops the wait."""

    def stop_waiting() -> None:
        pid = pair.wait_for_blocked_commit()
        if ending == "restart":
            pair.restart_primary()
            return
        execute(pair, f"SELECT pg_{ending}_backend({pid})")
        gone = "SELECT WHERE NOT EXISTS (SELECT FROM pg_stat_activity WHERE wait_event = 'SyncRep')"
        wait_for(pair.primary.url, gone)

    async def main() -> None:
        async with trio.open_nursery() as nursery:
            nursery.start_soon(
                partial(trio.to_thread.run_sync, stop_waiting, abandon_on_cancel=True)
            )
            with pytest.raises(StoreUnavailable):
                await operation()

    trio.run(main)


def durable_operations(node: Node) -> list[Operation]:
    """Return each kind of operation that must wait. They follow an unconfirmed first commit."""
    store = node.store

    async def view_without_claims() -> None:
        await store.view((await store.view(Version())).version, 1, is_durable=True)

    return [
        partial(store.view, Version(), 1),
        view_without_claims,
        partial(store.keys, "Cart", None, 9, 1),
        partial(store.resolve, 1, 1),
        partial(store.resolve, 1, 1),
        partial(store.join, node.member),
        partial(store.join, Member(2, "b", ())),
        partial(store.evict, 2, 0),
    ]


def first_commit(node: Node) -> Operation:
    return partial(node.commit, states=[state(b"k")], claim={SHARD: 1})


@pytest.mark.parametrize("is_pooled", [False, True], ids=["direct", "pgbouncer"])
@pytest.mark.parametrize(
    ("ending", "setting"),
    [
        ("cancel", "synchronous_commit = on"),
        ("terminate", "synchronous_commit = on"),
        ("cancel", "synchronous_commit = off"),
        ("cancel", "synchronous_commit = local"),
        ("cancel", "synchronous_commit = remote_write"),
        ("cancel", "synchronous_commit = remote_apply"),
        ("cancel", "client_min_messages = error"),
        ("terminate", "client_min_messages = error"),
    ],
)
def test_operation_fails_if_its_wait_for_the_replica_is_stopped(
    pair: ReplicatedPair, join: Any, ending: str, setting: str, is_pooled: bool
) -> None:
    execute(pair, f"ALTER ROLE mesh SET {setting}")
    with ExitStack() as stack:
        url = pair.primary.url
        node = join(stack.enter_context(pgbouncer(url, "transaction")) if is_pooled else url)
        pair.cut()
        interrupt(pair, first_commit(node), ending)
        # A plain read shows the commit, although the replica lacks it.
        assert trio.run(node.states, b"k") == [state(b"k")]
        for operation in durable_operations(node):
            interrupt(pair, operation, ending)
        pair.restore()
        assert trio.run(node.store.resolve, 1, 1) == 3


def test_reads_of_an_evicted_member_wait_for_the_replica(pair: ReplicatedPair, join: Any) -> None:
    node = join(pair.primary.url)
    pair.cut()
    interrupt(pair, first_commit(node))
    interrupt(pair, partial(node.store.evict, 1, 1))
    interrupt(pair, partial(node.store.keys, "Cart", None, 9, 1))


def test_nothing_is_confirmed_after_the_deadline_of_a_commit(
    pair: ReplicatedPair, join: Any, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("meshrt.durable.store.postgres.store._LONG_LOCK_TIMEOUT", 10)
    node = join(pair.primary.url)
    # This prepares the statement, so the next commit reaches the server without a round trip.
    assert trio.run(first_commit(node))
    pair.cut()
    node.store.timeout = 0.05
    with pytest.raises(StoreUnavailable, match="no answer"):
        trio.run(first_commit(node))
    pair.wait_for_blocked_commit()
    node.store.timeout = 60
    # The abandoned backend keeps the member's row locked.
    for operation in partial(node.store.resolve, 1, 2), *durable_operations(node)[:3]:
        with pytest.raises(StoreUnavailable, match="lock timeout"):
            trio.run(operation)
    pair.restore()
    wait_for(pair.primary.url, "SELECT FROM _mesh_store_members WHERE seq = 2")
    assert trio.run(node.store.resolve, 1, 2) == 4


def test_nothing_is_confirmed_after_a_restart_of_the_primary(
    pair: ReplicatedPair, join: Any
) -> None:
    node = join(pair.primary.url)
    pair.cut()
    interrupt(pair, first_commit(node), "restart")
    assert trio.run(node.states, b"k") == [state(b"k")]
    for operation in durable_operations(node):
        interrupt(pair, operation)
    pair.restore()
    assert trio.run(node.store.resolve, 1, 1) == 3


def test_failover_keeps_confirmed_commits_and_undoes_the_other(join: Any, servers: Any) -> None:
    with replicated_pair() as pair:
        node = join(pair.url)
        assert trio.run(partial(node.commit, states=[state(b"confirmed")]))
        pair.cut()
        interrupt(pair, partial(node.commit, states=[state(b"lost")]), "restart")
        interrupt(pair, partial(node.store.resolve, 1, 2), "terminate")
        pair.promote()
        assert trio.run(node.store.resolve, 1, 2) == 3
        assert trio.run(node.store.keys, "Cart", None, 9, 1) == [b"confirmed"]


def test_standby_behind_a_pooler_is_not_read(pair: ReplicatedPair, join: Any) -> None:
    join(pair.primary.url)
    wait_for(pair.replica.url, "SELECT FROM pg_tables WHERE tablename = '_mesh_store'")
    with pgbouncer(pair.replica.url, "transaction") as url:
        # The option stands for a pooler that has cached the login of the primary.
        store = PostgresStore(f"{url}&target_session_attrs=any")
        with pytest.raises(StoreUnavailable, match="recovery is in progress"):
            trio.run(store.load, [("Cart", b"k")], [])
        reader = PostgresStore(url, read_only=True)
        assert trio.run(reader.keys, "Cart", None, 1) == []
        trio.run(reader.aclose)


def test_next_host_is_tried_after_a_pooler_of_a_standby(pair: ReplicatedPair) -> None:
    with pgbouncer(pair.replica.url, "transaction") as url:
        pooler, primary = urlsplit(url), urlsplit(pair.primary.url)
        hosts = f"{pooler.netloc},{primary.hostname}:{primary.port}"
        store = PostgresStore(f"{pooler._replace(netloc=hosts).geturl()}&target_session_attrs=any")
        with pytest.raises(StoreUnavailable, match="recovery is in progress"):
            trio.run(store.open)
        assert trio.run(store.open)
        trio.run(store.aclose)
