"""Races, server settings and connection errors of the PostgreSQL store."""

import json
from collections.abc import Awaitable, Callable, Iterator
from functools import partial
from typing import Any

import pytest
import trio

from meshrt.durable.store import tables
from meshrt.durable.store.conformance.nodes import Node
from meshrt.durable.store.conformance.rows import message, references, request, state
from meshrt.durable.store.interface import (
    Claim,
    Commit,
    Member,
    Receipt,
    StateRow,
    StoreFailure,
    StoreUnavailable,
    Version,
)
from meshrt.durable.store.postgres.store import PostgresStore
from tests.support.free_ports import free_ports
from tests.support.postgres import databases
from tests.support.postgres.databases import run
from tests.support.postgres.gate import Gate
from tests.support.postgres.pooler import pgbouncer
from tests.support.postgres.replication import wait_for

pytestmark = pytest.mark.external

MEMBER = Member(1, "a@host:1", ("Cart",))
COMMIT = Commit(
    MEMBER._replace(seq=1), [StateRow("Cart", b"k", "s", "Int", b"", b"")], claim={"s": 1}
)


@pytest.fixture
def admin(postgres: str) -> Iterator[Any]:
    connection = databases.connect(postgres)
    yield connection
    connection.finish()


@pytest.fixture
def connect(postgres: str) -> Iterator[Callable[..., PostgresStore]]:
    stores = []

    def connect(url: str = postgres, read_only: bool = False) -> PostgresStore:
        stores.append(PostgresStore(url, read_only=read_only))
        return stores[-1]

    yield connect
    for store in stores:
        trio.run(store.aclose)


def value(admin: Any, sql: str) -> str:
    return str(admin.exec_(sql.encode()).get_value(0, 0).decode())


def race(admin: Any, *calls: Callable[[], Awaitable[Any]]) -> list[Any]:
    """Start the calls in order, so that all take their snapshots before the first finishes."""
    results: list[Any] = [None] * len(calls)
    waiting = """
        SELECT pg_stat_clear_snapshot();
        SELECT count(*) FROM pg_stat_activity
        WHERE datname = current_database() AND wait_event_type = 'Lock'"""

    async def call(index: int) -> None:
        results[index] = await calls[index]()

    async def main() -> None:
        run(admin, "BEGIN; SELECT FROM _mesh_store FOR UPDATE")
        async with trio.open_nursery() as nursery:
            for index in range(len(calls)):
                nursery.start_soon(call, index)
                while int(value(admin, waiting)) <= index:
                    await trio.sleep(0.001)
            run(admin, "ROLLBACK")

    trio.run(main)
    return results


@pytest.mark.parametrize("isolation", ["read committed", "serializable"])
def test_statements_that_wait_for_each_other(admin: Any, connect: Any, isolation: str) -> None:
    run(
        admin, f"ALTER DATABASE {admin.db.decode()} SET default_transaction_isolation='{isolation}'"
    )
    a, b, c = connect(), connect(), connect()
    for store in (a, b, c):
        store.timeout, store.lock_timeout = 60, 60_000
    trio.run(a.open)
    # A program that is not a node sees a member that joined after its first snapshot.
    assert race(admin, partial(a.join, MEMBER), partial(b.join, Member(2, "", ()))) == [1, None]
    # Neither a repetition nor an eviction succeeds.
    calls = partial(a.commit, COMMIT), partial(b.commit, COMMIT), partial(c.evict, 1, 0)
    assert race(admin, *calls) == [Receipt([]), None, None]
    assert trio.run(a.view, Version()).claims == [Claim("s", 1, 1, False)]
    # A claim that waits for an eviction is fenced, and such a join begins a new life.
    late = Commit(MEMBER._replace(seq=2), claim={"late": 1})
    calls = partial(c.evict, 1, 1), partial(a.commit, late), partial(b.join, Member(3, "b", ()))
    assert race(admin, *calls) == [None, None, 3]
    assert trio.run(a.view, Version()).claims == [Claim("s", None, 1, False)]


def test_commits_are_synchronous_although_the_server_is_not(
    admin: Any, connect: Any, postgres: str
) -> None:
    run(admin, f"ALTER DATABASE {admin.db.decode()} SET synchronous_commit = off")
    store = connect()
    trio.run(store.open)
    run(
        admin,
        """CREATE TABLE seen (setting text);
        CREATE FUNCTION see() RETURNS trigger LANGUAGE plpgsql AS
            $$BEGIN INSERT INTO seen SELECT current_setting('synchronous_commit');
            RETURN NULL; END$$;
        CREATE CONSTRAINT TRIGGER see AFTER INSERT OR UPDATE OR DELETE ON _mesh_store_members
            INITIALLY DEFERRED FOR EACH ROW EXECUTE FUNCTION see()""",
    )
    trio.run(store.join, MEMBER)
    trio.run(store.commit, COMMIT)
    trio.run(store.resolve, 1, 1)
    trio.run(store.keys, "Cart", None, 1, 1)
    trio.run(store.evict, 1, 3)
    assert value(admin, "SELECT string_agg(setting, ' ') FROM seen") == "on on on on on"


def test_settings_do_not_affect_the_other_clients_of_a_pooler(
    admin: Any, connect: Any, postgres: str
) -> None:
    run(admin, f"ALTER DATABASE {admin.db.decode()} SET synchronous_commit = off")
    with pgbouncer(postgres, "transaction") as url:
        store = connect(url)
        trio.run(store.join, MEMBER)
        assert trio.run(store.select, "SHOW synchronous_commit") == [("on",)]
        other = databases.connect(url)
        # The pool has two connections, and uses them in turn.
        assert [value(other, "SHOW synchronous_commit") for _ in range(2)] == ["off"] * 2
        other.finish()


def test_polls_are_not_jit_compiled(admin: Any, connect: Any) -> None:
    run(admin, f"ALTER DATABASE {admin.db.decode()} SET jit = on")
    store = connect()
    trio.run(store.open)
    assert trio.run(store.select, "SHOW jit") == [("off",)]
    # Through a pooler the setting is skipped, so the estimate must stay low as well.
    poll = tables.MEMBERS.format(claims=0, leases=0, now=store.NOW)
    (plan,) = json.loads(value(admin, f"EXPLAIN (FORMAT JSON) {poll}"))
    assert plan["Plan"]["Total Cost"] < float(value(admin, "SHOW jit_above_cost"))


def test_full_disk_is_reported_and_the_commit_can_be_repeated(admin: Any, connect: Any) -> None:
    store = connect()
    trio.run(store.join, MEMBER)
    run(
        admin,
        """CREATE FUNCTION fail() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RAISE disk_full; END';
        CREATE TRIGGER fail AFTER INSERT ON _mesh_store_states EXECUTE FUNCTION fail()""",
    )
    with pytest.raises(StoreFailure, match="Free some disk space on the database server"):
        trio.run(store.commit, COMMIT)
    assert trio.run(store.is_current, 1, 0)
    run(admin, "DROP FUNCTION fail CASCADE")
    assert trio.run(store.commit, COMMIT) and trio.run(store.keys, "Cart", None, 9) == [b"k"]


def test_store_reconnects_and_checks_its_identity(admin: Any, connect: Any) -> None:
    store = connect()
    trio.run(store.join, MEMBER)

    def disconnect() -> None:
        ((pid,),) = trio.run(store.select, "SELECT pg_backend_pid()")
        run(admin, f"SELECT pg_terminate_backend({pid})")
        with pytest.raises(StoreUnavailable):
            while True:
                trio.run(store.is_current, 1, 0)

    disconnect()
    assert trio.run(store.commit, COMMIT)
    disconnect()
    for change, text in ("identifier = 'new'", "was replaced"), ("schema_version = 99", "newer"):
        run(admin, f"UPDATE _mesh_store SET {change}")
        with pytest.raises(StoreFailure, match=text):
            trio.run(store.commit, COMMIT)


@pytest.mark.parametrize(
    "reason",
    ["server does not support SSL, but SSL was required", "unsupported startup parameter: options"],
)
def test_unsupported_option_is_a_configuration_error(
    reason: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    from meshrt.durable.store.postgres import connection as postgres_connection

    async def reject(*_arguments: object, **_options: object) -> None:
        raise postgres_connection.ConnectionFailed(reason)

    monkeypatch.setattr(postgres_connection, "connect", reject)
    with pytest.raises(StoreFailure, match=f"{reason}. Check MESH_STORE"):
        trio.run(PostgresStore("postgres://db/shop").open)


def test_connection_errors_hide_the_password(connect: Any, postgres: str) -> None:
    (port,) = free_ports(1)
    server = postgres.partition("@")[2]
    cases = [
        (f"ann:secret@127.0.0.1:{port}/db", StoreUnavailable, "is unavailable: Connection refused"),
        (f"ann:secret@{server}", StoreFailure, "Check MESH_STORE"),
        (f"ann:a@secret@{server}", StoreFailure, "percent-encode"),
        (f"ann:secret%zz@{server}", StoreFailure, "invalid connection string"),
    ]
    for url, kind, text in cases:
        with pytest.raises(kind, match=text) as caught:
            trio.run(connect(f"postgres://{url}").open)
        assert "secret" not in str(caught.value)


def test_read_only_server_is_not_used(admin: Any, connect: Any) -> None:
    trio.run(connect().open)
    run(admin, f"ALTER DATABASE {admin.db.decode()} SET default_transaction_read_only = on")
    with pytest.raises(StoreUnavailable, match="read-only"):
        trio.run(connect().is_current, 1, 0)
    assert trio.run(connect(read_only=True).keys, "Cart", None, 1) == []


def test_large_commit_through_a_pooler_in_transaction_mode(connect: Any, postgres: str) -> None:
    rows = [StateRow("Cart", bytes([n]), "s", "Int", bytes([n]) * 2**20, b"") for n in range(16)]
    with pgbouncer(postgres, "transaction") as url:
        store = connect(url)
        assert trio.run(store.join, MEMBER) == 1
        assert trio.run(store.commit, COMMIT._replace(states=rows))
        assert trio.run(store.load, [row[:2] for row in rows[-2:]], []).states == rows[-2:]


@pytest.mark.parametrize("arrives", [False, True])
def test_commit_on_a_silent_connection_misses_its_deadline_and_is_resolved(
    connect: Any, postgres: str, arrives: bool
) -> None:
    with Gate.before(postgres) as gate:
        store = connect(gate.route(postgres))
        trio.run(store.join, MEMBER)
        # The second commit of this form is prepared, so the server runs it without a round trip.
        assert trio.run(store.commit, COMMIT)
        gate.swallow(requests=not arrives)
        store.timeout = 0.05
        with pytest.raises(StoreUnavailable, match="no answer within"):
            trio.run(store.commit, COMMIT._replace(member=MEMBER._replace(seq=2)))
        if arrives:
            wait_for(postgres, "SELECT FROM _mesh_store_members WHERE seq = 2")
        store.timeout = 60
        assert trio.run(store.resolve, 1, 2) == (4 if arrives else 3)


@pytest.mark.parametrize("stage", ["handshake", "settings"])
def test_silence_during_connection_setup_has_a_deadline(
    connect: Any, postgres: str, stage: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    from meshrt.durable.store.postgres import connection as postgres_connection

    shake_hands = postgres_connection.connect

    async def connect_to_silence(*arguments: Any, **options: Any) -> Any:
        if stage == "handshake":
            gate.cut()
        connection = await shake_hands(*arguments, **options)
        gate.cut()
        return connection

    with Gate.before(postgres) as gate:
        store = connect(gate.route(postgres))
        with monkeypatch.context() as patch, pytest.raises(StoreUnavailable, match="timed out"):
            patch.setattr(postgres_connection, "connect", connect_to_silence)
            patch.setattr(postgres_connection, "_CONNECT_TIMEOUT", 0.3)
            trio.run(store.open)
        gate.restore()
        assert trio.run(store.join, MEMBER) == 1


@pytest.fixture(params=["direct", "pgbouncer"])
def url(request: pytest.FixtureRequest, postgres: str) -> Iterator[str]:
    if request.param == "direct":
        yield postgres
    else:
        with pgbouncer(postgres, "transaction") as pooled:
            yield pooled


def test_locked_row_fails_only_the_operations_that_write_it(
    admin: Any, connect: Any, url: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("meshrt.durable.store.postgres.store._LONG_LOCK_TIMEOUT", 10)
    store = connect(url)
    store.timeout, store.lock_timeout = 60, 10
    node = Node(store, MEMBER)
    trio.run(store.join, MEMBER)
    rows = {"states": [state(b"k")], "requests": [request(b"id")], "claim": {"s": 1}}
    trio.run(partial(node.commit, **rows, messages=[message(b"", 1, b"t")]))
    (timer,) = trio.run(node.due)
    blocked = {
        "_states": [partial(node.commit, states=rows["states"])],
        "_requests": [partial(node.commit, requests=rows["requests"])],
        "_messages": [
            partial(node.commit, consumed=references([timer])),
            partial(node.commit, cancelled=[("Cart", b"k", b"t")]),
            partial(node.commit, crashes=[(timer.id, 1)]),
        ],
        "_claims": [partial(node.commit, release=["s"])],
        "": [partial(node.commit, claim={"t": 1}), partial(store.join, Member(2, "b", ()))],
    }
    for table, operations in blocked.items():
        run(admin, f"BEGIN; SELECT FROM _mesh_store{table} FOR UPDATE")
        for operation in operations:
            with pytest.raises(StoreUnavailable, match="lock timeout"):
                trio.run(operation)
        assert trio.run(partial(node.commit, states=[state(b"other" + table.encode())], purge=0))
        assert trio.run(node.states, b"k") == [state(b"k")] and trio.run(node.due) == [timer]
        run(admin, "ROLLBACK")
    run(admin, "BEGIN; SELECT FROM _mesh_store_members FOR UPDATE")
    for operation in (
        node.commit,
        partial(store.resolve, 1, node.member.seq + 1),
        partial(store.evict, 1, node.member.seq),
        partial(store.view, None, 1),
        partial(store.keys, "Cart", None, 1, 1),
    ):
        with pytest.raises(StoreUnavailable, match="lock timeout"):
            trio.run(operation)
    run(admin, "ROLLBACK")
    assert trio.run(node.commit)


def test_locked_table_fails_only_the_operations_that_use_it(
    admin: Any, connect: Any, url: str
) -> None:
    store = connect(url)
    store.timeout, store.lock_timeout = 60, 10
    node = Node(store, MEMBER)
    trio.run(store.join, MEMBER)
    # The first of the statements is prepared before the table is locked.
    trio.run(node.due)
    run(admin, "BEGIN; LOCK _mesh_store_messages")
    for operation in (
        node.due,
        partial(store.due_queues, 0),
        partial(node.commit, messages=[message(b"")]),
    ):
        with pytest.raises(StoreUnavailable, match="lock timeout"):
            trio.run(operation)
        assert trio.run(partial(node.commit, states=[state(b"k")]))
    run(admin, "ROLLBACK")
    assert trio.run(store.due_queues, 0) == []


def test_store_in_a_later_schema_of_the_search_path_is_not_used(admin: Any, connect: Any) -> None:
    trio.run((running := connect()).open)
    run(admin, "CREATE SCHEMA staging")
    run(admin, f"ALTER DATABASE {admin.db.decode()} SET search_path = staging, public")
    with pytest.raises(StoreFailure, match="schema staging, but the tables are in public"):
        trio.run(connect().open)
    trio.run(running.aclose)
    trio.run(running.open)
