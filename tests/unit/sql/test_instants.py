"""SQLite compares a DateTime with a timestamp by time, whichever form the text has."""

from __future__ import annotations

import sqlite3
from collections.abc import Iterator
from contextlib import closing
from datetime import UTC, datetime
from typing import Any

import pytest

from meshrt.sql.parameters import instant_parameter
from meshrt.sql.sqlite.binding import Binder
from meshrt.sql.sqlite.parameter_types import ParameterTypeError
from meshrt.sql.sqlite.statement_scanner import statement
from meshrt.sql.timestamps import parse_timestamp

TEXTS = [
    *("2026-01-02", "2026-01-02 00:00:00", "2026-01-02 23:00", "2026-01-02T01:00:00Z"),
    *("2026-01-02T01:00:00.123Z", "2026-01-02T01:00:00.123456Z", "2026-01-02 01:00:00.5"),
    *("2026-01-01T13:00:00-12:00", "2026-01-03T13:00:00+14:00", "2026-01-01T23:59:59.999999Z"),
    *("0001-01-01T00:00:00.000Z", "9999-12-31T23:59:59.999999Z", "1969-12-31T23:59:59.500Z"),
]


def seconds(text: str) -> float:
    time = datetime.fromisoformat(text)
    return time.replace(tzinfo=time.tzinfo or UTC).timestamp()


def table(values: list[Any]) -> sqlite3.Connection:
    connection = sqlite3.connect(":memory:")
    connection.execute("CREATE TABLE t (id INTEGER PRIMARY KEY, at TIMESTAMPTZ, note TEXT)")
    connection.execute("CREATE INDEX by_time ON t (at)")
    connection.executemany("INSERT INTO t (at) VALUES (?)", [(v,) for v in (*values, None)])
    return connection


@pytest.fixture
def database() -> Iterator[sqlite3.Connection]:
    with closing(table(TEXTS)) as connection:
        yield connection


def rows(
    database: sqlite3.Connection, sql: str, *texts: str, is_canonical: bool = False
) -> list[Any]:
    parameters = [instant_parameter(parse_timestamp(text)) for text in texts]
    bound = Binder(database, True, is_canonical).bind(statement(sql), parameters)
    return database.execute(*bound).fetchall()


@pytest.mark.parametrize("is_canonical", [False, True])
@pytest.mark.parametrize(
    "condition",
    [
        *("at < ?1", "t.at>=?1", "?1 <= at", "at = (?1)", "at <> ?1", "NOT at > ?1", "at IS ?1"),
        *("at BETWEEN ?1 AND ?1", "at NOT BETWEEN ?1 AND ?1", "?1 BETWEEN at AND at"),
        *("at IN (?1, NULL)", "?1 IN (SELECT at FROM t AS u WHERE u.id = t.id)", "?1 IN ()"),
        *("(at, id) > (?1, 1)", "(id, at) > (4, ?1)", "(?1, id) IN (SELECT at, id FROM t)"),
        *("at > (SELECT ?1)", "at IN (SELECT ?1)", "at > CASE WHEN id > 1 THEN ?1 END"),
        *("max(at, ?1) > ?1", "min(?1, at, at) = at", "nullif(at, ?1) IS NULL"),
        "(WITH p (since) AS (SELECT ?1) SELECT at > since FROM p)",
        *("at < coalesce(?1, at)", "at < ?1 = 0", "CASE at WHEN ?1 THEN 1 END"),
        *("?1 IS NULL OR at > ?1", "(SELECT at FROM t AS u WHERE u.id = t.id AND at < ?1) < ?1"),
    ],
)
def test_timestamps_compare_like_numbers(condition: str, is_canonical: bool) -> None:
    sql = f"SELECT id, {condition} FROM t ORDER BY id"
    stored = [text for text in TEXTS if text.endswith("Z") or not is_canonical]
    with closing(table(stored)) as database, closing(table([*map(seconds, stored)])) as reference:
        for text in TEXTS:
            expected = reference.execute(sql, [seconds(text)]).fetchall()
            assert rows(database, sql, text, is_canonical=is_canonical) == expected, text


@pytest.mark.parametrize("now", ["CURRENT_TIMESTAMP", "datetime('now', '+0 days')"])
def test_current_time_compares_with_another_form(database: sqlite3.Connection, now: str) -> None:
    assert rows(database, f"SELECT strftime('%Y-%m-%dT%H:%M:%SZ') = {now}") == [(1,)]
    assert rows(database, f"SELECT CURRENT_TIMESTAMP = {now}", is_canonical=True) == [(1,)]


@pytest.mark.parametrize(
    "condition", ["at < ?1", "?1 = at", "at BETWEEN ?1 AND ?1", "(at, id) > (?1, 7)"]
)
def test_comparison_uses_the_index(database: sqlite3.Connection, condition: str) -> None:
    (plan,) = rows(database, f"EXPLAIN QUERY PLAN SELECT * FROM t WHERE {condition}", TEXTS[0])
    assert plan[-1].startswith("SEARCH")


@pytest.mark.parametrize("value", [1_800_000_000, 2461042.5, "", "01/02/2027"])
def test_value_that_is_not_a_timestamp_is_not_deleted(value: object) -> None:
    with closing(table([value])) as database, pytest.raises(sqlite3.OperationalError):
        rows(database, "DELETE FROM t WHERE at < ?", TEXTS[0])


def test_definition_is_not_rewritten(database: sqlite3.Connection) -> None:
    sql = "CREATE VIEW past AS SELECT * FROM t WHERE at < CURRENT_TIMESTAMP"
    rows(database, sql)
    assert rows(database, "SELECT sql FROM sqlite_master WHERE name = 'past'") == [(sql,)]


@pytest.mark.parametrize(
    ("operand", "text"), [("CAST(? AS TIMESTAMP)", TEXTS[0]), ("?", "10000-01-01")]
)
def test_time_that_sqlite_would_misread_is_rejected(
    database: sqlite3.Connection, operand: str, text: str
) -> None:
    with pytest.raises(ParameterTypeError):
        rows(database, f"DELETE FROM t WHERE at > {operand}", text)
