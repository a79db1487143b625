"""Tests of typed parameters on a PostgreSQL server."""

from typing import Any

import pytest

from meshrt.sql.parameters import to_parameter
from meshrt.sql.read_only.postgres import PrimaryOpener
from meshrt.sql.timestamps import parse_timestamp
from meshrt.std import repo
from meshrt.values import Err, Ok
from tests.support.postgres.pooler import pgbouncer
from tests.unit.sql.pools import row
from tests.unit.sql.postgres_calls import InProcess, opened

pytestmark = pytest.mark.external


def test_prepared_statement_is_used_only_for_its_types(
    postgres: str, in_process: InProcess
) -> None:
    def main(me: Any) -> Any:
        db = yield from opened(me, postgres)
        less = []
        for type_name in ["Int"] * 8 + ["String"] * 8:
            values = [to_parameter(n if type_name == "Int" else str(n), type_name) for n in (9, 10)]
            less.append((yield from db.query(me, "SELECT $1 < $2 AS b", values))._0[0]["b"])
        sql = "SELECT parameter_types FROM pg_prepared_statements WHERE custom_plans > 0"
        return less, (yield from db.query(me, sql, []))._0[0]["parameter_types"]

    assert in_process(main) == (["t"] * 8 + ["f"] * 8, "{integer,integer}")


def test_repo_does_not_round_a_float(postgres: str, in_process: InProcess) -> None:
    def main(me: Any) -> Any:
        db = yield from opened(me, postgres)
        yield from db.execute(me, "CREATE TABLE t (n INTEGER)", [])
        return (yield from repo.insert(me, db, "t", row(n=to_parameter(1.5, "Float"))))

    assert isinstance(in_process(main), Err)


MORNING = to_parameter(parse_timestamp("2024-01-01 06:00"), "DateTime")


@pytest.mark.parametrize("zone", ["UTC", "America/Los_Angeles", "Asia/Tokyo"])
def test_datetime_keeps_its_time_beside_every_type(
    postgres: str, in_process: InProcess, zone: str
) -> None:
    conditions = [
        *("day < $1", "day <> $1", "day NOT IN ($1, $1)", "day = $1::date", "note = $1"),
        *("day < coalesce($1, day)", "day < $1 AND zoned = $1 AND naive = $1"),
        *("zoned = $1 AND $1 = naive AND day < $1", "naive = $1 AND zoned BETWEEN $1 AND $1"),
        "zoned = $1 AND $1 IS NOT NULL AND zoned < $1 + interval '1 s' AND length('= $1') = 4",
    ]

    def main(me: Any) -> Any:
        db = yield from opened(me, postgres)
        yield from db.execute(me, f"SET TimeZone = '{zone}'", [])
        columns = "day date, naive timestamp, zoned timestamptz, note text"
        yield from db.execute(me, f"CREATE TABLE t ({columns})", [])
        yield from db.execute(me, "INSERT INTO t VALUES ($1, $2, $3, $4)", [MORNING] * 4)
        for condition in conditions * 6:
            count = yield from db.execute(me, f"SELECT * FROM t WHERE {condition}", [MORNING])
            assert count == Ok(1), condition

    in_process(main)


def test_datetime_follows_a_change_of_its_column_behind_a_pooler(
    postgres: str, in_process: InProcess
) -> None:
    sql = "SELECT * FROM t WHERE at < $1"

    def main(me: Any) -> Any:
        db, other = (yield from opened(me, url)), (yield from opened(me, url))
        assert (yield from db.execute(me, sql, [MORNING]))._0.startswith("42P01")
        yield from other.execute(me, "CREATE TABLE t AS SELECT timestamp '2024-01-01' AS at", [])
        assert (yield from db.execute(me, sql, [MORNING])) == Ok(1)
        yield from other.execute(me, "ALTER TABLE t ALTER at TYPE date", [])
        assert (yield from db.execute(me, sql, [MORNING])) == Ok(1)

    with pgbouncer(postgres, "transaction") as url:
        in_process(main)


@pytest.mark.parametrize("is_read_only", [False, True])
def test_connection_is_usable_after_a_description_times_out(
    postgres: str, in_process: InProcess, is_read_only: bool
) -> None:
    def main(me: Any) -> Any:
        owner = yield from opened(me, postgres)
        for sql in ("CREATE TABLE t (day date)", "BEGIN", "LOCK TABLE t"):
            yield from owner.execute(me, sql, [])
        if is_read_only:
            db = (yield from PrimaryOpener(postgres, 1.0)(me, 30.0))._0
        else:
            db = (yield from opened(me, postgres)).session
            db.read_timeout = 0.01
        assert isinstance((yield from db.query(me, "SELECT day < $1 FROM t", [MORNING])), Err)
        db.read_timeout = 30.0
        count = yield from db.execute(me, "SELECT WHERE DATE '2024-01-01' < $1", [MORNING])
        return count, db.in_transaction

    assert in_process(main) == (Ok(1), False)


def test_incomplete_pipeline_closes_the_connection(postgres: str, in_process: InProcess) -> None:
    def main(me: Any) -> Any:
        db = yield from opened(me, postgres)
        result = yield from db.query(me, "SELECT $1", [MORNING] * 70_000)
        return result.__class__, db.session.usable

    assert in_process(main) == (Err, False)
