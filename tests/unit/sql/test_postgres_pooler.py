"""Tests for connections through a real PgBouncer, mostly in transaction mode."""

from collections.abc import Iterator
from typing import Any

import pytest

pytest.importorskip("psycopg")

from meshrt.process.api import Suspending
from meshrt.program import migrations
from meshrt.std import pg
from meshrt.values import Err, List, Ok, display
from tests.support.postgres.databases import run
from tests.support.postgres.pooler import pgbouncer
from tests.unit.sql.database_programs import PROGRAMS, printed
from tests.unit.sql.postgres_calls import InProcess, opened

pytestmark = pytest.mark.external


@pytest.fixture
def pooled(postgres: str, control: Any) -> Iterator[str]:
    with pgbouncer(postgres, "transaction") as url:
        yield url


@pytest.mark.parametrize("detected", [True, False])
def test_each_client_gets_the_rows_of_its_own_query(
    in_process: InProcess, pooled: str, control: Any, detected: bool
) -> None:
    def main(me: Any) -> Any:
        clients = [(yield from opened(me, pooled)), (yield from opened(me, pooled))]
        # Two open transactions make the pooler open two server connections.
        for sql in ("BEGIN", "COMMIT"):
            for db in clients:
                yield from db.execute(me, sql, [])
                assert db.session.pooled
        answers = set()
        for number in [0, 1] * 8 + [0, 0, 1, 1] * 4:
            db = clients[number]
            db.session.pooled = detected
            found = yield from db.query(me, f"SELECT {number} + $1 AS n", ["10"])
            answers.add((number, display(found)))
        left = "SELECT count(*) AS n FROM pg_prepared_statements"
        return answers, display((yield from db.query(me, left, [])))

    answers, prepared = in_process(main)
    assert answers == {(0, "Ok([%{n => 10}])"), (1, "Ok([%{n => 11}])")}
    assert prepared == "Ok([%{n => 0}])" or not detected


def test_values_round_trip_under_another_date_style(pooled: str, control: Any) -> None:
    run(control, f"ALTER DATABASE {control.db.decode()} SET DateStyle = German")
    assert printed("round_trips", pooled) == (PROGRAMS / "round_trips.out").read_text()


def test_floats_that_the_server_rounds_are_an_error(
    in_process: InProcess, pooled: str, control: Any
) -> None:
    run(control, f"ALTER DATABASE {control.db.decode()} SET extra_float_digits = 0")

    def main(me: Any) -> Any:
        db = yield from opened(me, pooled)
        floats = yield from db.query(me, "SELECT 0.1::float8 + 0.2", [])
        return floats, (yield from db.query(me, "SELECT 1 AS n", []))

    floats, others = in_process(main)
    assert "extra_float_digits" in floats._0
    assert display(others) == "Ok([%{n => 1}])"


def test_a_migration_holds_its_lock_only_while_it_runs(pooled: str, control: Any) -> None:
    locks = (
        "SELECT count(*) AS n FROM pg_locks JOIN pg_database d ON d.oid = database"
        " WHERE locktype = 'advisory' AND datname = current_database()"
    )
    seen = []

    def up(me: Any, pool: Any) -> Any:
        seen.append(display((yield from pool.query(me, locks, []))))
        return Ok(0)

    first = migrations.Migration(1, "first")
    assert migrations.apply(pooled, first, Suspending(up))
    assert not migrations.apply(pooled, first, Suspending(up))
    assert seen == ["Ok([%{n => 1}])"]
    assert control.exec_(locks.encode()).get_value(0, 0) == b"0"


def test_listening_fails_in_transaction_mode(
    in_process: InProcess, pooled: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("meshrt.sql.postgres.listener._PROBE_POLLS", 10)
    result = in_process(lambda me: pg.listen(me, pooled, List.of("jobs"), me, lambda event: event))
    assert isinstance(result, Err)
    assert "pooler in transaction mode" in result._0


def test_listening_works_in_session_mode(
    in_process: InProcess, postgres: str, control: Any, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("meshrt.sql.postgres.listener._PROBE_POLLS", 5000)

    def main(me: Any) -> Any:
        assert isinstance((yield from pg.listen(me, url, List.of("jobs"), me, lambda e: e)), Ok)
        run(control, "NOTIFY jobs, 'tea'")
        return (yield from me.receive())

    with pgbouncer(postgres, "session") as url:
        assert in_process(main) == Ok(("jobs", "tea"))
