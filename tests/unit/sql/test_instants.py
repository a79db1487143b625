"""SQLite compares and sorts timestamps by time, whichever form the text has."""

from __future__ import annotations

import sqlite3
from collections.abc import Iterator
from contextlib import closing
from datetime import UTC, datetime, timedelta
from itertools import combinations
from random import Random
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
    return Binder(database, True, is_canonical).run(statement(sql), parameters, list)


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
    plan = rows(database, f"EXPLAIN QUERY PLAN SELECT * FROM t WHERE {condition}", TEXTS[0])
    assert not any(step[-1].startswith("SCAN") for step in plan)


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


@pytest.mark.parametrize("value", [1_900_000_000, 2461042.5])
@pytest.mark.parametrize(
    "condition",
    ["at > ?1", "at = ?1", "at BETWEEN ?1 AND ?1", "at > '2026-01-02' AND ?1 NOTNULL"],
)
@pytest.mark.parametrize("order", ["", "ORDER BY at LIMIT 1", "ORDER BY at DESC LIMIT 1"])
def test_index_does_not_hide_a_number(value: float, condition: str, order: str) -> None:
    with closing(table([value, TEXTS[0]])) as database, pytest.raises(sqlite3.OperationalError):
        rows(database, f"SELECT * FROM t WHERE {condition} {order}", TEXTS[0])


SORTING = [
    *(
        f"SELECT id FROM t ORDER BY at {direction}, id {limit}"
        for direction in ("", "DESC", "ASC NULLS LAST", "DESC NULLS FIRST")
        for limit in ("", "LIMIT 2;", "LIMIT 1 OFFSET 2", "LIMIT 2, 1", "LIMIT -1 OFFSET 1")
    ),
    *("SELECT * FROM t ORDER BY 2, 1", "SELECT id, at AS since FROM t ORDER BY since, id LIMIT 3"),
    *("SELECT max(at) FROM t", "SELECT min(at) first FROM t WHERE id > 1 OR id IS NULL"),
    *("SELECT min(DISTINCT at), max(at) FILTER (WHERE id > 1), count(*) FROM t",),
    "SELECT id % 2 AS odd, max(at) AS at FROM t GROUP BY odd ORDER BY at, odd",
    "SELECT id % 2, coalesce(max(at), 0) FROM t GROUP BY 1 HAVING max(at) > min(at) ORDER BY 2, 1",
    *("SELECT -id AS at FROM t ORDER BY at", "SELECT id FROM t ORDER BY id % 2, at DESC, id"),
    "SELECT a.* FROM t a JOIN t AS b ON b.id = a.id + 1 ORDER BY at, a.id LIMIT 3",
    "SELECT a.id, b.id FROM t a JOIN t b ON a.at < b.at ORDER BY 1, 2",
    "SELECT max(a.at, b.at) AS later FROM t a, t b ORDER BY a.id, b.id",
    "SELECT rank() OVER (ORDER BY at), max(at) OVER (ORDER BY id ROWS 1 PRECEDING) FROM t ORDER BY id",
    "SELECT id, t.at FROM t UNION ALL SELECT -id, at FROM t ORDER BY t.at DESC, 1 LIMIT 5",
    "SELECT (SELECT id FROM t b WHERE b.at < a.at ORDER BY at DESC, id LIMIT 1) AS n FROM t a ORDER BY id",
    "SELECT id FROM t WHERE at < (SELECT max(at) FROM t) ORDER BY id",
    "SELECT group_concat(id) || '' AS ids FROM (SELECT * FROM t ORDER BY at, id)",
    "WITH p (since) AS (SELECT at FROM t) SELECT * FROM p ORDER BY since LIMIT 3",
    "SELECT id FROM (SELECT a.id, a.at x, b.at y FROM t a, t b) WHERE x = y ORDER BY id",
    "UPDATE t SET id = -id WHERE id IN (SELECT id FROM t ORDER BY at, id LIMIT 3) RETURNING id",
]


def result_of(cursor: sqlite3.Cursor) -> list[Any]:
    """Return the names of the columns and all values, with each timestamp as a number."""
    values = [seconds(v) if v in TEXTS else v for row in cursor for v in row]
    return [column[0] for column in cursor.description] + values


@pytest.mark.parametrize("sql", SORTING)
def test_timestamps_sort_like_numbers(sql: str) -> None:
    random = Random(sql)
    for count in [1, 2, 2, 3, 5, 13] * 2:
        stored = random.choices(random.sample(TEXTS, count), k=6)
        numbers = [*map(seconds, stored)]
        with closing(table(numbers)) as reference:
            expected = result_of(reference.execute(sql))
        for values in (stored, numbers) if count == 13 else (stored,):
            with closing(table(values)) as database:
                assert Binder(database, True).run(statement(sql), [], result_of) == expected, values


@pytest.mark.parametrize("function", [min, max])
def test_row_beyond_the_limit_can_come_first(function: Any) -> None:
    query = statement(f"SELECT {function.__name__}(at) FROM t")
    with closing(table([])) as database:
        binder = Binder(database, True)
        for pair in combinations(TEXTS, 2):
            database.executemany("REPLACE INTO t (id, at) VALUES (?, ?)", enumerate(pair))
            assert binder.run(query, [], result_of)[1] == function(map(seconds, pair)), pair


def test_string_is_a_time_beside_a_timestamp_column(database: sqlite3.Connection) -> None:
    sql = "SELECT id FROM t WHERE at < ? ORDER BY id"
    for text in TEXTS:
        assert Binder(database, True).run(statement(sql), [text], list) == rows(database, sql, text)


@pytest.mark.parametrize("others", [[], [TEXTS[3]]])
def test_equal_times_keep_the_order_of_the_index(others: list[str]) -> None:
    with closing(table([TEXTS[2]] * 3 + others)) as database:
        assert rows(database, "SELECT id FROM t ORDER BY at DESC LIMIT 2") == [(3,), (2,)]


def test_failed_check_does_not_repeat_a_write(database: sqlite3.Connection) -> None:
    first = "SELECT id FROM t ORDER BY at DESC LIMIT 3"
    assert database.in_transaction
    rows(database, f"UPDATE t SET note = coalesce(note, '') || iif(id < 5, 'x', ({first}))")
    assert rows(database, "SELECT DISTINCT note FROM t") == [("x",), ("12",)]


@pytest.mark.parametrize(
    "sql",
    [
        "SELECT * FROM t WHERE ?1 NOTNULL ORDER BY at DESC NULLS FIRST LIMIT 5",
        "SELECT * FROM t WHERE at > ?1 ORDER BY at, id LIMIT 5",
        "SELECT * FROM t WHERE at < ?1 ORDER BY at DESC LIMIT 5",
        "SELECT * FROM t WHERE at >= ?1 AND at < datetime(?1, '+3 days')",
        "SELECT * FROM t WHERE at BETWEEN ?1 AND datetime(?1, '+3 days') ORDER BY at DESC",
        "SELECT * FROM t WHERE at = ?1",
        "SELECT (SELECT max(at) FROM t), ?1",
    ],
)
def test_cost_of_a_page_does_not_depend_on_the_table(sql: str) -> None:
    def instructions(days: int) -> int:
        times = [str(datetime(2026, 1, 2) + timedelta(day)) for day in range(-days, days)]
        counted: list[None] = []
        with closing(table(times)) as database:
            database.set_progress_handler(lambda: counted.append(None), 10)
            rows(database, sql, TEXTS[0])
        return len(counted)

    assert instructions(1000) < 1.2 * instructions(20)
