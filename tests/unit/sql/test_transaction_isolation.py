"""Tests that no statement silently joins or escapes a transaction."""

from collections.abc import Callable, Generator
from typing import Any

import pytest

from meshrt.process.api import Suspending, spawn
from meshrt.process.core.reason import KILLED
from meshrt.sql import shared_session
from meshrt.sql.pool import open_pool
from meshrt.std import migration, pg, repo, sqlite
from meshrt.values import Err, List, Ok

InProcess = Callable[[Callable[..., Any]], Any]
Steps = Generator[Any, Any, Any]


@pytest.fixture(params=["sqlite", pytest.param("postgres", marks=pytest.mark.external)])
def url(request: pytest.FixtureRequest) -> str:
    if request.param == "sqlite":
        return "sqlite::memory:"
    address: str = request.getfixturevalue("postgres")
    return address


def connected(me: Any, url: str) -> Steps:
    opening = sqlite.open_(me, ":memory:") if url.startswith("sqlite") else pg.connect(me, url)
    db = (yield from opening)._0
    yield from db.execute(me, "CREATE TABLE t (n integer)", [])
    return db


def pooled(me: Any, url: str) -> Steps:
    pool = (yield from open_pool(me, url, 1, 2, 100))._0
    yield from pool.execute(me, "CREATE TABLE t (n integer)", [])
    return pool


def insert(me: Any, db: Any, n: int) -> Steps:
    return (yield from db.execute(me, f"INSERT INTO t VALUES ({n})", []))


def numbers(me: Any, db: Any) -> Steps:
    rows = (yield from db.query(me, "SELECT n FROM t ORDER BY n", []))._0
    return [int(row.get("n")) for row in rows]


def in_background(me: Any, function: Callable[..., Steps], *arguments: object) -> Any:
    """Start a process that sends the result of `function` to `me`."""

    def run(own: Any) -> Steps:
        me.send((yield from function(own, *arguments)))

    return spawn(run)


@pytest.mark.parametrize("begin", ["BEGIN", "/* note */ begin"])
def test_rollback_keeps_the_writes_of_other_processes(
    in_process: InProcess, url: str, begin: str
) -> None:
    def main(me: Any) -> Steps:
        db = yield from connected(me, url)
        for n in (1, 2):
            in_background(me, insert, db, n)
        yield from db.execute(me, begin, [])
        yield from insert(me, db, 3)
        yield from db.run(me, "ROLLBACK")
        assert [(yield from me.receive()), (yield from me.receive())] == [Ok(1), Ok(1)]
        return (yield from numbers(me, db))

    assert in_process(main) == [1, 2]


def test_concurrent_transactions_on_one_connection_take_turns(
    in_process: InProcess, url: str
) -> None:
    def transact(me: Any, db: Any, n: int) -> Steps:
        def body(me: Any, connection: Any) -> Steps:
            yield from insert(me, connection, n)
            return Ok(n) if n % 2 else Err("even")

        return (yield from repo.transaction(me, db, Suspending(body)))

    def main(me: Any) -> Steps:
        db = yield from connected(me, url)
        for n in range(4):
            in_background(me, transact, db, n)
        for _ in range(4):
            yield from me.receive()
        return (yield from numbers(me, db))

    assert in_process(main) == [1, 3]


@pytest.mark.parametrize("is_killed", [False, True])
def test_transaction_is_rolled_back_when_its_process_exits(
    in_process: InProcess, url: str, is_killed: bool, capfd: pytest.CaptureFixture[str]
) -> None:
    def abandon(me: Any, boss: Any, db: Any) -> Steps:
        yield from db.run(me, "BEGIN")
        boss.send((yield from insert(me, db, 1)))
        if is_killed:
            me.interrupt(KILLED)
            yield from me.receive()

    def main(me: Any) -> Steps:
        db = yield from connected(me, url)
        spawn(abandon, me, db)
        yield from me.receive()
        yield from insert(me, db, 2)
        return (yield from numbers(me, db))

    assert in_process(main) == [2]
    assert ("has exited before its COMMIT" in capfd.readouterr().err) != is_killed


def test_wait_for_another_transaction_times_out(
    in_process: InProcess, url: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(shared_session, "_WAIT_SECONDS", 0.001)

    def main(me: Any) -> Steps:
        db = yield from connected(me, url)
        yield from db.run(me, "BEGIN")
        in_background(me, insert, db, 1)
        return (yield from me.receive())

    assert "in a transaction of another process" in in_process(main)._0


def test_closing_a_connection_fails_the_waiting_statements(in_process: InProcess, url: str) -> None:
    def main(me: Any) -> Steps:
        db = yield from connected(me, url)
        in_background(me, insert, db, 1)
        yield from db.run(me, "BEGIN")
        db.close()
        return (yield from me.receive())

    assert in_process(main) == Err("connection is closed")


def test_pool_rejects_a_statement_that_begins_a_transaction(
    in_process: InProcess, url: str
) -> None:
    def main(me: Any) -> Steps:
        pool = yield from pooled(me, url)
        for run in (pool.execute, pool.query):
            assert "use `Repo.transaction`" in (yield from run(me, "BEGIN", []))._0
        return (yield from insert(me, pool, 1))

    assert in_process(main) == Ok(1)


def test_function_of_a_transaction_cannot_use_the_pool(
    in_process: InProcess, url: str, capfd: pytest.CaptureFixture[str]
) -> None:
    def main(me: Any) -> Steps:
        pool = yield from pooled(me, url)
        body = Suspending(lambda me, _: insert(me, pool, 1))
        return (yield from repo.transaction(me, pool, body)), (yield from numbers(me, pool))

    assert in_process(main) == (Err("transaction aborted: panic in callback"), [])
    assert "Use the function's connection" in capfd.readouterr().err


@pytest.mark.parametrize("new", ["unique:true", "unique:true where:n < 0"])
@pytest.mark.parametrize("existing", ["", "unique:true where:n > 9 and n is not null"])
def test_unique_index_is_not_skipped_for_one_that_allows_duplicates(
    in_process: InProcess, url: str, existing: str, new: str
) -> None:
    def main(me: Any) -> Steps:
        pool = yield from pooled(me, url)
        for _ in range(2):
            created = yield from migration.create_index(me, pool, "t", List.of("n"), existing)
            assert created == Ok(0)
        return (yield from migration.create_index(me, pool, "t", List.of("n"), new))

    assert "`idx_t_n` exists, and may allow duplicates" in in_process(main)._0
