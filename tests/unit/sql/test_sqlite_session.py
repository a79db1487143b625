"""Tests for SQLite connections used by concurrent processes."""

import gc
import sqlite3
import subprocess
import sys
import threading
from collections.abc import Callable, Generator
from contextlib import closing
from pathlib import Path
from typing import Any

import pytest

from meshrt.process.api import spawn
from meshrt.process.core.reason import KILLED
from meshrt.process.scheduling import thread_pool
from meshrt.sql.handle import Handle
from meshrt.sql.sqlite.session import SqliteSession, _workers, connect
from meshrt.std.sqlite import close
from meshrt.values import Err, Ok, display
from tests.support import forking

InProcess = Callable[[Callable[..., Any]], Any]

# A query that never finishes and is not attempted inline.
ENDLESS = "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n) SELECT count(*) FROM n"
ENDLESS_SELECT = f"SELECT * FROM ({ENDLESS})"


def opened(me: Any, path: str = ":memory:") -> Generator[Any, Any, Handle]:
    result: Any = yield from connect(me, path)
    assert result.__class__ is Ok
    return Handle(result._0, "SqliteConn")


def wait_for(me: Any, db: Handle, requests: int) -> Generator[Any, Any]:
    """Wait until the worker thread has `requests` pending requests."""
    session = db.session
    assert isinstance(session, SqliteSession)
    while session._worker.waiting < requests:
        yield from me.sleep(1)


def test_statements_of_concurrent_processes_run_sequentially(in_process: InProcess) -> None:
    def writer(me: Any, boss: Any, db: Handle, n: int) -> Any:
        for _ in range(5):
            yield from db.execute(me, "UPDATE t SET n = n + 1, last = ?", [str(n)])
        boss.send(n)

    def main(me: Any) -> Any:
        db = yield from opened(me)
        yield from db.execute(me, "CREATE TABLE t (n, last)", [])
        yield from db.execute(me, "INSERT INTO t VALUES (0, '')", [])
        for n in range(20):
            spawn(writer, me, db, n)
        for _ in range(20):
            if me.mailbox:
                me.mailbox.popleft()
            else:
                me.waiting = True
                yield
        return (yield from db.query(me, "SELECT n FROM t", []))

    assert display(in_process(main)) == "Ok([%{n => 100}])"


def test_query_of_a_killed_process_is_cancelled(in_process: InProcess) -> None:
    def endless(me: Any, db: Handle) -> Any:
        yield from db.query(me, ENDLESS_SELECT, [])

    def main(me: Any) -> Any:
        db = yield from opened(me)
        first, second = spawn(endless, db), spawn(endless, db)
        yield from wait_for(me, db, 2)
        first.interrupt(KILLED)
        second.interrupt(KILLED)
        return (yield from db.query(me, "SELECT abs(-1) AS n", []))

    assert display(in_process(main)) == "Ok([%{n => 1}])"


def test_query_is_stopped_if_its_caller_is_killed_before_sqlite_starts_it(
    in_process: InProcess,
) -> None:
    taken, killed, finished = threading.Event(), threading.Event(), []
    # The bound makes a regression fail this test instead of hanging it.
    long_query = ENDLESS_SELECT.replace("FROM n)", "FROM n WHERE i < 1000000)", 1)

    def caller(me: Any, db: Handle) -> Any:
        def select_late() -> None:
            taken.set()
            killed.wait(30)
            finished.append(db.session._database.select(long_query, []))

        yield from db.session._worker.request(me, select_late, stoppable=True)

    def main(me: Any) -> Any:
        db = yield from opened(me)
        process = spawn(caller, db)
        while not taken.is_set():
            yield from me.sleep(1)
        process.interrupt(KILLED)
        while process.alive:
            yield from me.sleep(1)
        killed.set()
        return (yield from db.query(me, long_query.replace("1000000", "5000"), []))

    assert display(in_process(main)) == "Ok([%{count(*) => 5000}])"
    assert finished == [Err("interrupted")]


def test_write_in_progress_completes_when_its_process_is_killed(in_process: InProcess) -> None:
    held, begun = threading.Event(), threading.Event()

    def hold() -> int:
        begun.set()
        held.wait(30)
        return 1

    def write(me: Any, db: Handle, n: int) -> Any:
        yield from db.execute(me, f"INSERT INTO t VALUES ({n} * hold())", [])

    def main(me: Any) -> Any:
        db = yield from opened(me)
        db.session._database._connection.create_function("hold", 0, hold)
        yield from db.execute(me, "CREATE TABLE t (n)", [])
        writers = [spawn(write, db, 1)]
        while not begun.is_set():
            yield from me.sleep(1)
        writers.append(spawn(write, db, 2))
        yield from wait_for(me, db, 2)
        for writer in writers:
            writer.interrupt(KILLED)
        while any(writer.alive for writer in writers):
            yield from me.sleep(1)
        held.set()
        return (yield from db.query(me, "SELECT n FROM t", []))

    # The second write had not started, so it was dropped.
    assert display(in_process(main)) == "Ok([%{n => 1}])"


def test_statement_is_queued_before_its_process_yields_its_turn(in_process: InProcess) -> None:
    def later(me: Any, db: Handle) -> Any:
        yield from db.execute(me, "CREATE TABLE t (later)", [])

    def main(me: Any) -> Any:
        db = yield from opened(me)
        spawn(later, db)
        thread_pool._waits.seconds = 1.0
        return (yield from db.execute(me, "CREATE TABLE t (first)", []))

    assert in_process(main) == Ok(0)


def test_closing_twice_returns_the_thread_once(in_process: InProcess) -> None:
    def main(me: Any) -> Any:
        db = yield from opened(me)
        session = db.session
        yield from close(me, db)
        session.end()
        session.reset()
        while session._worker._thread not in thread_pool._free:
            yield from me.sleep(1)
        return session._worker

    worker = in_process(main)
    assert worker.waiting == 0
    assert thread_pool._free.count(worker._thread) == 1


def test_statement_after_close_is_an_error(in_process: InProcess) -> None:
    def main(me: Any) -> Any:
        db = yield from opened(me)
        yield from close(me, db)
        yield from close(me, db)
        return [
            (yield from db.query(me, "SELECT 1", [])),
            (yield from db.execute(me, "SELECT 1", [])),
        ]

    assert in_process(main) == [Err("connection is closed")] * 2


def test_close_succeeds_after_the_file_is_deleted(in_process: InProcess, tmp_path: Path) -> None:
    def main(me: Any) -> Any:
        db = yield from opened(me, str(tmp_path / "db"))
        database = db.session._database
        (tmp_path / "db").unlink()
        yield from close(me, db)
        return database.closed

    assert in_process(main) is True


def test_open_error_includes_the_path(in_process: InProcess, tmp_path: Path) -> None:
    def main(me: Any) -> Any:
        return (yield from connect(me, str(tmp_path / "no" / "file")))

    assert in_process(main) == Err(f"unable to open database file: {tmp_path}/no/file")


def test_unreferenced_connection_is_closed(in_process: InProcess, tmp_path: Path) -> None:
    path = str(tmp_path / "db")

    def forgets(me: Any) -> Any:
        db = yield from opened(me, path)
        yield from db.execute(me, "CREATE TABLE t (n)", [])
        yield from db.execute(me, "BEGIN EXCLUSIVE", [])
        yield from db.execute(me, "INSERT INTO t VALUES (1)", [])

    def main(me: Any) -> Any:
        forgetful = spawn(forgets)
        while forgetful.alive:
            yield from me.sleep(1)
        gc.collect()
        db = yield from opened(me, path)
        # This query blocks until the abandoned transaction has been rolled back.
        return (yield from db.query(me, "SELECT count(*) AS n FROM t", []))

    assert display(in_process(main)) == "Ok([%{n => 0}])"
    assert _workers == {}


def test_program_exit_closes_open_connections(in_process: InProcess, tmp_path: Path) -> None:
    path = str(tmp_path / "db")
    kept = []

    def main(me: Any) -> Any:
        db = yield from opened(me, path)
        kept.append(db)
        yield from db.query(me, "PRAGMA journal_mode = WAL", [])
        yield from db.execute(me, "CREATE TABLE t (n)", [])
        yield from db.execute(me, "BEGIN", [])
        yield from db.execute(me, "INSERT INTO t VALUES (1)", [])

    in_process(main)
    assert _workers == {}
    # Closing the last connection deletes the write-ahead log.
    assert [file.name for file in tmp_path.iterdir()] == ["db"]
    with closing(sqlite3.connect(path)) as connection, connection:
        assert connection.execute("SELECT count(*) FROM t").fetchone() == (0,)


INTERRUPTED = f"""
fn main() do
  case Sqlite.open(":memory:") do
    Ok(db) ->
      Timer.sleep(1)
      println("begun")
      println("${{Sqlite.query(db, "{ENDLESS}", [])}}")
    Err(reason) -> println(reason)
  end
end
"""


@pytest.mark.slow
@pytest.mark.parametrize("status", [130, 143])
def test_signal_stops_a_program_during_a_statement(tmp_path: Path, status: int) -> None:
    (tmp_path / "p.mpl").write_text(INTERRUPTED)
    with forking.Popen(
        [sys.executable, "-m", "meshc", "run", str(tmp_path / "p.mpl")],
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        text=True,
    ) as program:
        assert program.stdout is not None
        assert program.stdout.readline() == "begun\n"
        program.send_signal(status - 128)
        assert program.communicate(timeout=60) == ("", "")
        assert program.returncode == status
