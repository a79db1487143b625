"""Races, server settings and connection errors of the PostgreSQL store."""

from __future__ import annotations

import json
from collections.abc import Awaitable, Callable, Iterator
from functools import partial
from typing import Any

import pytest
import trio

from meshrt.entities.store import tables
from meshrt.entities.store.interface import (
    Claim,
    Commit,
    Member,
    StateRow,
    StoreFailure,
    StoreUnavailable,
)
from meshrt.entities.store.postgres import PostgresStore
from tests.postgres import databases
from tests.postgres.databases import run
from tests.postgres.pooler import pgbouncer
from tests.support.free_ports import free_ports

pytestmark = pytest.mark.external

MEMBER = Member(1, "a@host:1", ("Cart",))
COMMIT = Commit(MEMBER._replace(seq=1), [StateRow("Cart", b"k", "s", "Int", b"", b"")], claim=["s"])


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
    trio.run(a.open)
    # A program that is not a node sees a member that joined after its first snapshot.
    assert race(admin, partial(a.join, MEMBER), partial(b.join, Member(2, "", ()))) == [1, None]
    # A repetition succeeds, and an eviction does not.
    calls = partial(a.commit, COMMIT), partial(b.commit, COMMIT), partial(c.evict, 1, 0)
    assert race(admin, *calls) == [True, True, None]
    assert trio.run(a.view, None).claims == [Claim("s", 1, 1, False)]
    # A claim that waits for an eviction is fenced, and such a join begins a new life.
    late = Commit(MEMBER._replace(seq=2), claim=["late"])
    calls = partial(c.evict, 1, 1), partial(a.commit, late), partial(b.join, Member(3, "b", ()))
    assert race(admin, *calls) == [None, False, 3]
    assert trio.run(a.view, None).claims == [Claim("s", None, 1, False)]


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
    trio.run(store.evict, 1, 1)
    assert value(admin, "SELECT string_agg(setting, ' ') FROM seen") == "on on on"
    assert trio.run(store.select, "SHOW synchronous_commit") == [("off",)]


def test_polls_are_not_jit_compiled(admin: Any, connect: Any) -> None:
    run(admin, f"ALTER DATABASE {admin.db.decode()} SET jit = on")
    store = connect()
    trio.run(store.open)
    assert trio.run(store.select, "SHOW jit") == [("off",)]
    # Through a pooler the setting is skipped, so the estimate must stay low as well.
    (plan,) = json.loads(value(admin, f"EXPLAIN (FORMAT JSON) {tables._MEMBERS}"))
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
    for change, text in ("identifier = 'new'", "was replaced"), ("schema_version = 2", "newer"):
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
    from meshrt.entities.store import postgres_connection

    async def reject(*_arguments: object) -> None:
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
        assert sorted(trio.run(store.load, [row[:2] for row in rows], [])[0]) == rows
