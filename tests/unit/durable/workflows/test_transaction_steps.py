"""Transaction steps on SQLite, from Mesh and from Python."""

import sqlite3
from collections.abc import Callable, Iterator, Sequence
from contextlib import closing
from datetime import datetime
from decimal import Decimal
from functools import partial
from pathlib import Path
from typing import Any
from zoneinfo import ZoneInfo

import pytest

from meshrt.durable.workflows.engine.steps import current_context
from meshrt.durable.workflows.operations import api, transaction_steps
from meshrt.process.api import Process
from meshrt.process.behaviours.step_key import KeyRefused, StepKey
from meshrt.process.core.suspending import Suspending
from meshrt.python import CallRejected, Mismatch, Step, current_step, fake_step
from meshrt.python.calls.callers import Caller
from meshrt.python.steps.databases import database_of, finish, resolve
from meshrt.sql import step_results
from meshrt.sql.handle import Handle
from meshrt.sql.pool import Pool
from meshrt.sql.step_results import Undecided
from meshrt.system.wall_clock import wall_clock
from meshrt.values import Err, Ok, Panic
from meshrt.values.stream_event import Reset
from tests.unit.durable.workflows.program import HOUR, Program, panic, receive
from tests.unit.durable.workflows.stream_helpers import emit, read

DAY = 24 * HOUR

transaction = Suspending(transaction_steps.transaction)


class Session:
    """A session without a thread. `faults` has errors that replace the replies to statements."""

    dialect = "sqlite"
    is_aborted = False
    usable = True

    def __init__(self, connection: sqlite3.Connection) -> None:
        self._connection = connection
        self.faults: dict[str, str] = {}
        self.test = self.reset = self.end = lambda: None

    @property
    def in_transaction(self) -> bool:
        return self._connection.in_transaction

    def query(self, _me: Process, sql: str, parameters: Sequence[str]) -> Any:
        yield from ()
        try:
            rows = self._connection.execute(sql.replace("$", "?"), parameters).fetchall()
        except sqlite3.Error as error:
            return Err(str(error))
        if sql in self.faults:
            return Err(self.faults.pop(sql))
        return Ok([dict(enumerate(map(str, row))) for row in rows])

    execute = query


class Database:
    """The application's database, with the table `effects`."""

    def __init__(self, connection: sqlite3.Connection) -> None:
        self.connection = connection
        self.session = Session(connection)
        self.pool = Handle(self.session, "PgConn")  # type: ignore[arg-type]
        self.calls = 0

    def count(self, table: str = "effects") -> int:
        return int(self.connection.execute(f"SELECT count(*) FROM {table}").fetchone()[0])

    def add(self, then: Callable[[], Any] = lambda: "added") -> Any:
        self.calls += 1
        self.connection.execute("INSERT INTO effects VALUES (1)")
        return then()

    def in_mesh(self, then: Callable[[], Any] = lambda: Ok("added")) -> Any:
        return transaction(self.pool, lambda _connection: self.add(then))

    def in_python(self) -> Any:
        return Ok(current_step().transaction(self.connection, self.add))


@pytest.fixture
def db(tmp_path: Path) -> Iterator[Database]:
    with closing(sqlite3.connect(tmp_path / "app.db", isolation_level=None)) as connection:
        connection.executescript("PRAGMA synchronous = OFF; CREATE TABLE effects (n)")
        yield Database(connection)


def failing_once(function: Callable[[], Any]) -> Callable[[], Any]:
    """Return a step's function whose first attempt fails after `function`."""
    reasons = ["lost"]

    def run() -> Any:
        result = function()
        return api.retry(reasons.pop()) if reasons else result

    return run


def attempt(number: int, *, is_over: bool = False) -> Step:
    """Return an attempt of a step, for the code that needs no runtime."""
    key = StepKey("a-1", store="store", attempt=str(number), started=wall_clock.now())
    return Step(number, key, Caller(key, number, {}, is_over=lambda: is_over))


@pytest.mark.parametrize("language", ["in_mesh", "in_python"])
def test_repeated_step_returns_the_recorded_result(
    program: Program, db: Database, language: str
) -> None:
    run = program.run(program.step("post", failing_once(getattr(db, language))))
    program.advance(HOUR)
    assert (run.result, db.calls, db.count()) == (Ok(Ok("added")), 1, 1)


def test_step_can_emit_only_outside_of_its_transaction(program: Program, db: Database) -> None:
    inside = program.step("inside", lambda: db.in_mesh(lambda: Ok(emit("a")())), retries=0)
    assert "cannot emit during its transaction" in program.run(inside).record.error
    post = program.step("post", failing_once(lambda: [db.in_mesh(), emit("a")()][0]))
    run = program.run(post, name="other")
    program.advance(HOUR)
    assert (read(program, run), db.count()) == (["a", Reset(1), "a"], 1)


def test_function_of_a_transaction_cannot_use_the_pool(program: Program, db: Database) -> None:
    def connect(*_arguments: object) -> Any:
        return Ok(db.session)
        yield

    pool = Pool("app", "sqlite", connect, 0, 2, 1000)
    insert = partial(Suspending(pool.execute), "INSERT INTO effects VALUES (1)", [])
    run = program.run(
        program.step("post", lambda: transaction(pool, lambda _: insert()), retries=0)
    )
    assert "Use the function's connection" in run.record.error
    assert (db.count(), pool.barred) == (0, set())


def test_commit_without_a_reply_is_resolved_by_the_next_attempt(
    program: Program, db: Database
) -> None:
    step = program.step("post", db.in_mesh)
    program.start(program.workflow(step), "creates the table")
    db.session.faults["COMMIT"] = "connection lost"
    run = program.run(step)
    assert "connection lost" in run.record.error
    program.advance(HOUR)
    assert (run.result, db.count(), program.crashes) == (Ok(Ok("added")), 2, [])


def test_err_rolls_back_and_binds_the_other_attempts(program: Program, db: Database) -> None:
    outcomes = [Ok("added"), Err("declined")]
    run = program.run(program.step("post", failing_once(partial(db.in_mesh, outcomes.pop))))
    program.advance(HOUR)
    assert (run.result, db.count()) == (Ok(Err("declined")), 0)


def test_resumed_compensation_repeats_a_transaction_that_has_returned_err(
    program: Program, db: Database
) -> None:
    outcomes = [Ok("added"), Err("declined"), Err("declined")]

    def post() -> Any:
        result = db.in_mesh(outcomes.pop)
        return api.retry("lost") if api.attempt_number() == 1 else result

    refund = program.step("refund", post)
    run = program.run(partial(api.on_failure, refund), lambda: Err("not shipped"))
    for calls in (1, 2):
        program.advance(HOUR)
        assert (run.state, db.calls, db.count()) == ("blocked", calls, 0)
        run.resume()
    program.advance(HOUR)
    assert (run.state, db.calls, db.count(), len({*refund.keys})) == ("completed", 3, 1, 1)


@pytest.mark.parametrize("language", ["in_mesh", "in_python"])
def test_result_of_a_compensation_is_kept_until_its_run_has_finished(
    program: Program, db: Database, monkeypatch: pytest.MonkeyPatch, language: str
) -> None:
    monkeypatch.setattr(step_results, "_PURGE_PERIOD", 1)
    answers = [Ok(None), Err("timeout")]
    refund = program.step("refund", lambda: [getattr(db, language)(), answers.pop()][-1])
    run = program.run(partial(api.on_failure, refund), lambda: Err("not shipped"))
    daily = program.workflow(program.step("post", db.in_mesh), name="daily")

    def is_kept_after(days: range) -> bool:
        for day in days:
            program.advance(DAY + HOUR)
            program.start(daily, str(day))
        return (refund.keys[0],) in db.connection.execute("SELECT step FROM _mesh_step_results")

    assert is_kept_after(range(3))
    refund.is_slow = True
    run.resume()
    program.advance(2 * HOUR)
    refund.finish()
    assert (run.state, db.count()) == ("completed", 1 + 3)
    assert not is_kept_after(range(3, 6))


def test_panic_rolls_back_and_is_retried(program: Program, db: Database) -> None:
    endings = [lambda: Ok("added"), panic]
    run = program.run(program.step("post", lambda: db.in_mesh(endings.pop())))
    assert (db.count(), run.record.error) == (0, "a bug")
    program.advance(HOUR)
    assert (run.result, db.count()) == (Ok(Ok("added")), 1)


@pytest.mark.parametrize(("state", "is_retried"), [("40P01", True), ("23505", False)])
def test_only_a_transient_error_is_retried(
    program: Program, db: Database, state: str, is_retried: bool
) -> None:
    error = db.session.faults["SELECT 1"] = f"{state}\t\t\t\tan error"

    def select(me: Process, connection: Handle) -> Any:
        outcome = yield from connection.execute(me, "SELECT 1", ())
        return outcome if isinstance(outcome, Err) else Ok(None)

    run = program.run(program.step("post", lambda: transaction(db.pool, Suspending(select))))
    program.advance(HOUR)
    assert run.result == Ok(Ok(None) if is_retried else Err(error))


@pytest.mark.parametrize("language", ["in_mesh", "in_python"])
def test_second_transaction_blocks_the_run_also_in_a_later_attempt(
    program: Program, db: Database, language: str
) -> None:
    first = failing_once(post := getattr(db, language))
    run = program.run(program.step("post", lambda: (first(), post())))
    program.advance(HOUR)
    assert (run.state, db.count()) == ("blocked", 1)
    assert "only one recorded transaction" in run.record.error


def test_transaction_within_another_one_panics(program: Program, db: Database) -> None:
    db.connection.execute("BEGIN")
    run = program.run(program.step("post", db.in_mesh, retries=0))
    assert "within another transaction" in run.record.error


@pytest.mark.parametrize("language", ["in_mesh", "in_python"])
def test_result_is_deleted_only_a_day_after_its_step_was_seen_to_be_over(
    program: Program, db: Database, monkeypatch: pytest.MonkeyPatch, language: str
) -> None:
    monkeypatch.setattr(step_results, "_PURGE_PERIOD", 1)
    post = program.step("post", getattr(db, language))
    blocked = program.run(program.step("once", failing_once(db.in_mesh), retries=0))
    program.start(program.workflow(post, receive, name="waits"))
    attempt(1).transaction(db.connection, lambda: "of another store")
    daily = program.workflow(post, name="daily")
    counts = []
    for day in range(4):
        program.advance(DAY + HOUR)
        program.start(daily, str(day))
        counts.append(db.count("_mesh_step_results"))
    assert counts == [4, 4, 4, 4]
    blocked.resume()
    assert (blocked.result, db.count()) == (Ok(Ok("added")), 6)


@pytest.mark.parametrize("is_in_transaction", [False, True])
def test_frozen_attempt_does_not_repeat_a_purged_transaction(
    program: Program, db: Database, monkeypatch: pytest.MonkeyPatch, is_in_transaction: bool
) -> None:
    keys: list[StepKey] = []
    program.run(program.step("post", lambda: (keys.append(current_context().key), db.in_mesh())))
    db.connection.execute("DELETE FROM _mesh_step_results")
    key = keys[0]._replace(attempt="frozen")
    database = database_of(db.connection, is_async=False, alternative="")
    transact = database.transact

    def freeze(work: Any = None) -> Any:
        wall_clock.advance_to(wall_clock.now() + 2 * DAY)
        return work and transact(work)

    def find_none(_keys: Sequence[str]) -> Any:
        yield from ()
        return ()

    if is_in_transaction:
        monkeypatch.setattr(database, "transact", freeze)
    else:
        freeze()
    with pytest.raises(Undecided):
        finish(step_results.run_once(database, key, lambda: resolve(db.add()), find_none))
    assert db.count() == 1


@pytest.mark.parametrize("language", ["in_mesh", "in_python"])
def test_step_can_begin_its_transaction_after_days(
    program: Program, db: Database, language: str
) -> None:
    step = program.step("post", getattr(db, language), is_slow=True, retries=0)
    run = program.run(step)
    program.advance(2 * DAY)
    step.finish()
    assert run.result == Ok(Ok("added"))


def test_failed_purge_does_not_fail_the_step(
    db: Database, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    monkeypatch.setattr(step_results, "_PURGE_PERIOD", 1)
    monkeypatch.setattr(step_results, "_DUE", "SELECT nothing")
    assert attempt(1).transaction(db.connection, db.add) == "added"
    assert "cannot delete the old results" in capsys.readouterr().err


def test_python_exception_rolls_back_and_is_raised_unchanged(db: Database) -> None:
    with pytest.raises(KeyError):
        attempt(1).transaction(db.connection, lambda: db.add(lambda: {}["key"]))
    assert attempt(2).transaction(db.connection, db.add) == "added"
    assert db.count() == 1


def test_thread_of_a_stopped_attempt_does_not_commit(db: Database) -> None:
    with pytest.raises(CallRejected):
        attempt(1, is_over=True).transaction(db.connection, db.add)
    assert db.count() == 0


def test_failed_commit_is_a_panic_which_no_declared_result_catches(db: Database) -> None:
    db.connection.executescript(
        """PRAGMA foreign_keys = ON;
        CREATE TABLE t (a PRIMARY KEY, b REFERENCES t DEFERRABLE INITIALLY DEFERRED)"""
    )

    def violate() -> None:
        db.connection.execute("INSERT INTO t VALUES (1, 2)")

    with pytest.raises(Undecided, match="FOREIGN KEY") as failure:
        attempt(1).transaction(db.connection, violate)
    assert isinstance(failure.value, Panic)
    assert not db.connection.in_transaction


def test_python_result_keeps_its_types_and_cannot_run_code(db: Database) -> None:
    with pytest.raises(Mismatch, match="cannot be recorded: found `pathlib"):
        attempt(1).transaction(db.connection, lambda: db.add(Path))
    result = {"a": (Decimal("1.10"), [None, b"b"]), 1: datetime(2030, 1, 1, tzinfo=ZoneInfo("UTC"))}
    for number in 2, 3:
        assert attempt(number).transaction(db.connection, lambda: db.add(lambda: result)) == result
    assert db.count() == 1


def test_function_that_commits_by_itself_is_not_repeated(db: Database) -> None:
    with pytest.raises(Panic, match="a bug"):
        attempt(1).transaction(db.connection, lambda: (db.add(db.connection.commit), panic()))
    with pytest.raises(KeyRefused, match="has committed or rolled back by itself"):
        attempt(2).transaction(db.connection, db.add)
    assert db.count() == 1


def test_function_that_rolls_back_by_itself_has_no_result(db: Database) -> None:
    with pytest.raises(KeyRefused, match="has committed or rolled back by itself"):
        attempt(1).transaction(db.connection, lambda: db.add(db.connection.rollback))


def test_unsuitable_connection_or_function_is_rejected(db: Database) -> None:
    async def later() -> None:
        pass

    with pytest.raises(Mismatch, match="use `atransaction`"):
        attempt(1).transaction(db.connection, later)
    with pytest.raises(Mismatch, match="expected a connection"):
        attempt(1).transaction("sqlite:app.db", db.add)  # type: ignore[arg-type]
    db.connection.execute("BEGIN")
    with pytest.raises(Panic, match=r"already in a transaction\. [^.]* into the function$"):
        attempt(1).transaction(db.connection, db.add)
    assert (db.connection.in_transaction, db.calls) == (True, 0)


def test_step_that_no_workflow_has_called_records_nothing(db: Database) -> None:
    for _ in range(2):
        with fake_step() as step:
            step.transaction(db.connection, db.add)
    assert (db.count(), db.count("sqlite_master")) == (2, 1)
