"""Tests for connection pools: checkout, checkin, timeouts, transactions and reconnection."""

import gc
import sqlite3
import sys
from collections.abc import Callable, Generator
from contextlib import closing
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

import pytest

from meshrt.process.api import Suspending, spawn
from meshrt.process.core.reason import KILLED
from meshrt.sql import pool as pools
from meshrt.sql.handle import Handle
from meshrt.sql.pool import Pool, open_pool
from meshrt.std import migration, pg, repo
from meshrt.values import Err, Map, Ok, display
from tests.support import forking
from tests.support.postgres.gate import Gate

InProcess = Callable[[Callable[..., Any]], Any]


@pytest.fixture(params=["sqlite", pytest.param("postgres", marks=pytest.mark.external)])
def url(request: pytest.FixtureRequest, tmp_path: Path) -> str:
    """Return the URL of a SQLite or a PostgreSQL database."""
    if request.param == "sqlite":
        return f"sqlite:{tmp_path / 'db'}"
    address: str = request.getfixturevalue("postgres")
    return address


def opened(
    me: Any, url: str, least: int = 0, most: int = 1, timeout: int = 60_000
) -> Generator[Any, Any, Pool]:
    result: Any = yield from open_pool(me, url, least, most, timeout)
    assert result.__class__ is Ok, display(result)
    pool: Pool = result._0
    return pool


def checkout(me: Any, pool: Pool) -> Generator[Any, Any, Handle]:
    result: Any = yield from pool.checkout(me)
    assert result.__class__ is Ok, display(result)
    handle: Handle = result._0
    return handle


def received(me: Any) -> Generator[Any, Any, Any]:
    if me.mailbox:
        return me.mailbox.popleft()
    me.waiting = True
    return (yield)


def wait_for_waiters(me: Any, pool: Pool, count: int) -> Generator[Any, Any]:
    """Wait until `count` processes are queued for a connection."""
    while len(pool._waiters) < count:
        yield from me.sleep(1)


def test_pool_runs_statements_and_queries(in_process: InProcess, url: str) -> None:
    def main(me: Any) -> Any:
        pool = yield from opened(me, url)
        return [
            (yield from pool.execute(me, "CREATE TABLE t (n integer)", [])),
            (yield from pool.execute(me, "INSERT INTO t VALUES ($1), ($2)", ["1", "2"])),
            (yield from pool.query(me, "SELECT n FROM t WHERE n > $1", ["1"])),
            (yield from pool.query(me, "SELECT n FROM nowhere", [])).__class__ is Err,
            pool._count,
        ]

    assert display(in_process(main)[2]) == "Ok([%{n => 2}])"


def test_multiple_statements_and_wrong_parameter_counts_are_rejected(
    in_process: InProcess, url: str
) -> None:
    """No part of a rejected statement may run."""
    two = "CREATE TABLE a (x integer); CREATE TABLE b (x integer)"

    def main(me: Any) -> Any:
        pool = yield from opened(me, url)
        refused = [
            (yield from pool.execute(me, two, [])),
            (yield from migration.execute(me, pool, two)),
            (yield from pool.query(me, "SELECT 1; SELECT 2", [])),
            (yield from pool.execute(me, "CREATE TABLE c (x integer)", ["1"])),
        ]
        yield from pool.execute(me, "CREATE TABLE a (x integer);", [])
        for parameters in ([], ["1"], ["1", "2", "3"]):
            sql = "INSERT INTO a VALUES ($1), ($2)"
            refused.append((yield from pool.execute(me, sql, parameters)))
        handle = yield from checkout(me, pool)
        refused.append((yield from handle.query(me, "SELECT x FROM a WHERE x = $1", [])))
        return refused, (yield from handle.query(me, "SELECT count(*) AS n FROM a", []))

    refused, rows = in_process(main)
    assert [answer.__class__ for answer in refused] == [Err] * 8
    assert display(rows) == "Ok([%{n => 0}])"


def test_nested_repo_transaction_rolls_back_independently(in_process: InProcess, url: str) -> None:
    """`Repo` calls on the transaction's connection are part of that transaction."""

    def main(me: Any) -> Any:
        pool = yield from opened(me, url)
        yield from pool.execute(me, "CREATE TABLE t (n integer)", [])

        def inner(me: Any, connection: Any) -> Any:
            yield from repo.insert(me, connection, "t", Map.from_pairs([("n", "2")]))
            return Err("no")

        def outer(me: Any, connection: Any) -> Any:
            yield from repo.insert(me, connection, "t", Map.from_pairs([("n", "1")]))
            undone = yield from repo.transaction(me, connection, Suspending(inner))
            return Ok(undone)

        return [
            (yield from repo.transaction(me, pool, Suspending(outer))),
            (yield from pool.query(me, "SELECT n FROM t", [])),
            (yield from pg.begin(me, pool)).__class__ is Err,
            (yield from pg.transaction(me, pool, lambda _: Ok(1))),
        ]

    assert [display(answer) for answer in in_process(main)] == [
        "Ok(Err(no))",
        "Ok([%{n => 1}])",
        "true",
        "Ok(1)",
    ]


def test_concurrent_read_then_write_transactions_all_commit(
    in_process: InProcess, tmp_path: Path
) -> None:
    """With deferred transactions, SQLite would fail all but one of them immediately."""

    def add_one(me: Any, boss: Any, pool: Pool) -> Any:
        def body(me: Any, connection: Any) -> Any:
            rows: Any = yield from connection.query(me, "SELECT n FROM t", [])
            n = int(rows._0[0].get("n"))
            yield from me.sleep(1)
            return (yield from connection.execute(me, "UPDATE t SET n = $1", [str(n + 1)]))

        boss.send((yield from repo.transaction(me, pool, Suspending(body))))

    def main(me: Any) -> Any:
        pool = yield from opened(me, f"sqlite:{tmp_path / 'db'}", most=4)
        yield from pool.execute(me, "CREATE TABLE t (n integer)", [])
        yield from pool.execute(me, "INSERT INTO t VALUES (0)", [])
        for _ in range(8):
            spawn(add_one, me, pool)
        answers = []
        for _ in range(8):
            answers.append((yield from received(me)))
        return answers, (yield from pool.query(me, "SELECT n FROM t", []))

    answers, rows = in_process(main)
    assert answers == [Ok(1)] * 8
    assert display(rows) == "Ok([%{n => 8}])"


def test_sqlite_reports_multiple_statements_and_missing_parameters(in_process: InProcess) -> None:
    def main(me: Any) -> Any:
        pool = yield from opened(me, "sqlite::memory:")
        return [
            (yield from pool.execute(me, "SELECT 1; SELECT 2", [])),
            (yield from pool.query(me, "SELECT $1, $2", ["1"])),
        ]

    assert in_process(main) == [
        Err("cannot run several statements at once"),
        Err("the statement has 2 parameter(s), 1 given"),
    ]


def test_waiters_get_connections_in_fifo_order(in_process: InProcess, url: str) -> None:
    def visitor(me: Any, boss: Any, pool: Pool, n: int) -> Any:
        handle = yield from checkout(me, pool)
        boss.send(n)
        yield from pool.checkin(me, handle)

    def main(me: Any) -> Any:
        pool = yield from opened(me, url)
        handle = yield from checkout(me, pool)
        for n in range(5):
            spawn(visitor, me, pool, n)
            yield from wait_for_waiters(me, pool, n + 1)
        yield from pool.checkin(me, handle)
        order = []
        for _ in range(5):
            order.append((yield from received(me)))
        return order

    assert in_process(main) == [0, 1, 2, 3, 4]


def test_checkout_times_out(in_process: InProcess, url: str) -> None:
    def visitor(me: Any, boss: Any, pool: Pool) -> Any:
        boss.send((yield from pool.checkout(me)))

    def main(me: Any) -> Any:
        pool = yield from opened(me, url, timeout=0)
        handle = yield from checkout(me, pool)
        for _ in range(3):
            spawn(visitor, me, pool)
        order = []
        for _ in range(3):
            order.append((yield from received(me)))
        yield from pool.checkin(me, handle)
        return [*order, (yield from pool.checkout(me)).__class__]

    assert in_process(main) == [*[Err("pool checkout timeout")] * 3, Ok]


def test_connection_returns_to_the_pool_exactly_once(in_process: InProcess, url: str) -> None:
    """It returns on `checkin`, on `close`, when the process exits, and on garbage collection."""

    def killed(me: Any, pool: Pool, handles: list[Handle]) -> Any:
        handles.append((yield from checkout(me, pool)))
        yield from received(me)

    def main(me: Any) -> Any:
        pool = yield from opened(me, url)
        handles = [(yield from checkout(me, pool))]
        yield from pool.checkin(me, handles[0])
        yield from pool.checkin(me, handles[0])
        handles.append((yield from checkout(me, pool)))
        yield from pool.checkin(me, handles[0])
        assert pool._idle == []
        handles[1].close()
        handles[1].close()
        borrower = spawn(killed, pool, handles)
        while len(handles) < 3:
            yield from me.sleep(1)
        borrower.interrupt(KILLED)
        yield from checkout(me, pool)
        gc.collect()
        handles.append((yield from checkout(me, pool)))
        stale = yield from handles[2].query(me, "SELECT 1", [])
        return [stale, len(pool._idle), pool._count]

    assert in_process(main) == [Err("connection is closed"), 0, 1]


def test_open_transaction_is_rolled_back_when_its_connection_is_released(
    in_process: InProcess, url: str
) -> None:
    def killed(me: Any, pool: Pool) -> Any:
        handle = yield from checkout(me, pool)
        yield from handle.run(me, "BEGIN")
        yield from handle.execute(me, "INSERT INTO t VALUES (2)", [])
        me.interrupt(KILLED)
        yield from received(me)

    def main(me: Any) -> Any:
        pool = yield from opened(me, url)
        yield from pool.execute(me, "CREATE TABLE t (n integer)", [])
        handle = yield from checkout(me, pool)
        yield from handle.run(me, "BEGIN")
        yield from handle.execute(me, "INSERT INTO t VALUES (1)", [])
        yield from pool.checkin(me, handle)
        found = [(yield from pool.query(me, "SELECT n FROM t", []))]
        spawn(killed, pool)
        yield from me.sleep(1)
        yield from pool.execute(me, "BEGIN", [])
        found.append((yield from pool.query(me, "SELECT n FROM t", [])))
        return [*found, (yield from pool.execute(me, "INSERT INTO t VALUES (3)", []))]

    assert [display(answer) for answer in in_process(main)] == ["Ok([])", "Ok([])", "Ok(1)"]


def test_closed_pool_rejects_waiters_and_new_queries(in_process: InProcess, url: str) -> None:
    def visitor(me: Any, boss: Any, pool: Pool) -> Any:
        boss.send((yield from pool.checkout(me)))

    def main(me: Any) -> Any:
        pool = yield from opened(me, url, least=2, most=2)
        handles = [(yield from checkout(me, pool)), (yield from checkout(me, pool))]
        spawn(visitor, me, pool)
        yield from wait_for_waiters(me, pool, 1)
        pool.close()
        pool.close()
        answers = [(yield from received(me)), (yield from pool.query(me, "SELECT 1", []))]
        still = yield from handles[0].query(me, "SELECT 1 AS n", [])
        for handle in handles:
            yield from pool.checkin(me, handle)
        return [*answers, display(still), pool._count, pool._idle]

    closed = Err("pool is closed")
    assert in_process(main) == [closed, closed, "Ok([%{n => 1}])", 0, []]


@pytest.mark.parametrize(
    ("url", "reason"),
    [
        ("sqlite:{}/no/file", "unable to open database file: {}/no/file"),
        pytest.param(
            "postgres://ann@127.0.0.1:1/x",
            "connection failed: Connection refused (os error 111)",
            marks=pytest.mark.external,
        ),
        ("x", "URL must start with postgres:// or postgresql://, or be sqlite:PATH for a file"),
    ],
)
def test_connection_errors_are_reported_on_open_or_first_use(
    in_process: InProcess, tmp_path: Path, url: str, reason: str
) -> None:
    if url.startswith("postgres:"):
        pytest.importorskip("psycopg")
    url, reason = url.format(tmp_path), reason.format(tmp_path)

    def main(me: Any) -> Any:
        eager = yield from open_pool(me, url, 1, 1, 1000)
        pool = yield from opened(me, url)
        return [eager, (yield from pool.query(me, "SELECT 1", []))]

    assert in_process(main) == [Err(f"pool open: {reason}"), Err(f"pool connect: {reason}")]


def test_in_memory_database_has_one_connection(in_process: InProcess) -> None:
    def main(me: Any) -> Any:
        pool = yield from opened(me, "sqlite::memory:", most=5)
        yield from pool.execute(me, "CREATE TABLE t (n)", [])
        yield from checkout(me, pool)
        gc.collect()
        return (yield from pool.query(me, "SELECT n FROM t", []))

    assert display(in_process(main)) == "Ok([])"


def test_replaced_sqlite_file_is_reopened(in_process: InProcess, tmp_path: Path) -> None:
    file = tmp_path / "db"

    def main(me: Any) -> Any:
        pool = yield from opened(me, f"sqlite:{file}", least=2, most=2)
        yield from pool.execute(me, "CREATE TABLE old (n)", [])
        file.rename(tmp_path / "away")
        answers = [(yield from pool.query(me, "SELECT * FROM old", []))]
        file.unlink()
        with closing(sqlite3.connect(tmp_path / "new")) as new, new:
            new.execute("CREATE TABLE t (n)")
        new.close()
        (tmp_path / "new").rename(file)
        handles = [(yield from checkout(me, pool)), (yield from checkout(me, pool))]
        for handle in handles:
            answers.append((yield from handle.execute(me, "INSERT INTO t VALUES (1)", [])))
        return answers

    assert in_process(main) == [Err("no such table: old"), Ok(1), Ok(1)]
    with closing(sqlite3.connect(file)) as connection, connection:
        assert connection.execute("SELECT count(*) FROM t").fetchone() == (2,)
    connection.close()


def test_lost_connections_are_replaced(
    in_process: InProcess, postgres: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    """The loss is detected either immediately or by the health check of an idle connection."""
    others = "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE pid <> pg_backend_pid()"

    def main(me: Any) -> Any:
        admin = yield from opened(me, postgres)
        pool = yield from opened(me, postgres, least=3, most=3)
        yield from admin.query(me, f"{others} AND datname = current_database()", [])
        handles, answers = [], []
        for _ in range(3):
            handles.append((yield from checkout(me, pool)))
            answers.append((yield from handles[-1].query(me, "SELECT 1 AS n", [])))
        return answers

    monkeypatch.setattr(pools, "_HEALTH_CHECK_AFTER", 0.0)
    assert [display(answer) for answer in in_process(main)] == ["Ok([%{n => 1}])"] * 3


def test_pool_reconnects_after_a_server_outage(in_process: InProcess, postgres: str) -> None:
    address = urlsplit(postgres)
    gate = Gate(str(address.hostname), address.port or 5432)
    server = f"{address.hostname}:{address.port}"
    assert server in postgres, "MESH_TEST_DATABASE_URL must include the port"

    def main(me: Any) -> Any:
        pool = yield from opened(me, postgres.replace(server, f"127.0.0.1:{gate.port}"), 2, 2)
        answers = [(yield from pool.query(me, "SELECT 1 AS n", []))]
        gate.shut()
        # The first errors depend on timing. Wait until the pool tries to reconnect.
        while (yield from pool.query(me, "SELECT 1", [])) != refused:
            yield from me.sleep(1)
        gate.open()
        for _ in range(3):
            answers.append((yield from pool.query(me, "SELECT 1 AS n", [])))
        return answers

    refused = Err("pool connect: connection failed: Connection refused (os error 111)")
    assert [display(answer) for answer in in_process(main)] == ["Ok([%{n => 1}])"] * 4
    gate.shut()


PROGRAM = """
fn work(url :: String) -> String!String do
  let pool = Pool.open(url, 1, 4, 60000)?
  let _ = Pool.execute(pool, "CREATE TABLE item (id integer, name text)", [])?
  let added = Job.map(Range.to_list(1..21), fn n ->
    Pool.execute(pool, "INSERT INTO item VALUES ($1, 'n' || $2)", ["${n}", "${n}"])
  end)
  println("${List.length(added)} ${List.head(added)}")
  let conn = Pool.checkout(pool)?
  let _ = Pg.begin(conn)?
  let _ = Pg.execute(conn, "DELETE FROM item", [])?
  Pool.checkin(pool, conn)
  let rows = Pool.query(pool, "SELECT count(*) AS n, max(id) AS last FROM item", [])?
  Pool.close(pool)
  println("${Pool.query(pool, "SELECT 1", [])}")
  Ok("${rows}")
end

fn main() do
  println("${work(List.head(Env.args()))}")
end
"""


@pytest.mark.slow
def test_mesh_program_uses_a_pool(url: str, tmp_path: Path) -> None:
    (tmp_path / "p.mpl").write_text(PROGRAM)
    command = [sys.executable, "-m", "meshc", "run", str(tmp_path / "p.mpl"), "--", url]
    done = forking.run(command, capture_output=True, text=True, timeout=60, check=False)
    assert done.stderr == ""
    assert done.stdout == ("20 Ok(Ok(1))\nErr(pool is closed)\nOk([%{n => 20, last => 20}])\n")


ALL_OR_NOTHING = """
fn add(conn, n) = Repo.insert(conn, "t", %{"n" => "${n}"})

fn refused(conn, n) -> Int ! String do
  add(conn, n)?
  Err("no")
end

fn main() do
  let pool = Pool.open(List.head(Env.args()), 1, 1, 60000)?
  Migration.create_table(pool, "t", ["id:BIGSERIAL:PRIMARY KEY", "n:INTEGER:UNIQUE"])?
  Repo.delete(pool, "t", Map.get(add(pool, 0)?, "id"))?
  add(pool, 1)?
  let _ = Repo.transaction(pool, fn conn -> do_nested(conn) end)
  let _ = Repo.transaction(pool, fn conn ->
    let _ = Repo.transaction(conn, fn outer ->
      add(outer, 4)?
      Repo.transaction(outer, fn inner -> refused(inner, 5) end)
    end)
    Ok(0)
  end)
  let _ = Repo.transaction(pool, fn conn ->
    let _ = Pg.execute(conn, "INSERT OR ROLLBACK INTO t (n) VALUES (1)", [])
    add(conn, 6)
  end)
  println("${Pool.query(pool, "SELECT * FROM t", [])?}")
  Ok(())
end

fn do_nested(conn :: PgConn) do
  add(conn, 2)?
  println("${Pg.transaction(conn, fn _ -> Ok(0) end)}")
  refused(conn, 3)
end
"""


@pytest.mark.slow
def test_failed_transactions_leave_no_changes(url: str, tmp_path: Path) -> None:
    (tmp_path / "p.mpl").write_text(ALL_OR_NOTHING)
    command = [sys.executable, "-m", "meshc", "run", str(tmp_path / "p.mpl"), "--", url]
    done = forking.run(command, capture_output=True, text=True, timeout=60, check=False)
    assert done.stderr == ""
    assert done.stdout.splitlines() == [
        "Err(BEGIN: cannot start a transaction within a transaction)",
        "[%{id => 2, n => 1}]",
    ]


def test_pool_without_a_read_timeout_waits_for_a_slow_query(
    postgres: str, in_process: InProcess, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("meshrt.sql.postgres.session._READ_TIMEOUT", 0.0)
    monkeypatch.setattr("meshrt.process.sockets.reactor._SWEEP", 0.01)

    def main(me: Any) -> Generator[Any, Any, Any]:
        pool: Any = yield from open_pool(me, postgres, 1, 1, 60_000, no_read_timeout=True)
        return (yield from pool._0.execute(me, "SELECT pg_sleep(0.2)", []))

    assert in_process(main) == Ok(1)


def test_waiter_does_not_get_a_connection_to_a_replaced_file(
    in_process: InProcess, tmp_path: Path
) -> None:
    file = tmp_path / "db"

    def waiter(me: Any, pool: Pool, parent: Any) -> Any:
        parent.send((yield from pool.query(me, "SELECT * FROM old", [])))

    def main(me: Any) -> Any:
        pool = yield from opened(me, f"sqlite:{file}")
        handle = yield from checkout(me, pool)
        yield from handle.execute(me, "CREATE TABLE old (n)", [])
        spawn(waiter, pool, me)
        yield from wait_for_waiters(me, pool, 1)
        file.rename(tmp_path / "away")
        yield from pool.checkin(me, handle)
        return (yield from received(me))

    assert in_process(main) == Err("no such table: old")
