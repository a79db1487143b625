"""SQLite compares timestamps by time, and stores those of a column in one form."""

from __future__ import annotations

import sqlite3
from collections.abc import Iterator
from contextlib import closing, suppress
from datetime import UTC, datetime
from itertools import permutations
from pathlib import Path
from typing import Any

import pytest

from meshrt.sql.parameters import instant_parameter
from meshrt.sql.sqlite.binding import Binder
from meshrt.sql.sqlite.parameter_types import ParameterTypeError
from meshrt.sql.sqlite.statement_scanner import statement
from meshrt.sql.timestamps import parse_timestamp
from tests.support import tiers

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


def run(database: sqlite3.Connection, sql: str, *parameters: str) -> list[Any]:
    return Binder(database, True).run(statement(sql), parameters, list)


@pytest.mark.parametrize("declared", ["DATETIME", "INTEGER", "DATE", ""])
@pytest.mark.parametrize("condition", ["at > ?1", "at = ?1", "at BETWEEN ?1 AND ?1"])
def test_index_does_not_hide_a_number(
    database: sqlite3.Connection, declared: str, condition: str
) -> None:
    database.execute(f"CREATE TABLE u (at {declared} UNIQUE)")
    database.executemany("INSERT INTO u VALUES (?)", [[TEXTS[1]], [1_900_000_000]])
    with pytest.raises(sqlite3.OperationalError, match="user-defined function"):
        rows(database, f"SELECT * FROM u WHERE {condition}", TEXTS[0])


def test_column_of_numbers_is_not_compared_with_a_timestamp() -> None:
    with closing(table([1_900_000_000])) as database, pytest.raises(sqlite3.OperationalError):
        run(database, "DELETE FROM t WHERE at < ?", TEXTS[0])


@pytest.mark.parametrize(
    "write",
    [
        "REPLACE INTO t (id, at) VALUES ({id}, {value})",
        "INSERT OR REPLACE INTO main.t AS u VALUES ({id}, coalesce({value}, NULL), '')",
        'REPLACE INTO "T" (id, "AT") SELECT {id}, {value} AS at WHERE true RETURNING (1)',
        "REPLACE INTO t (id, note, at) SELECT *, {value} FROM (SELECT {id}, '')",
        "INSERT INTO t (id) VALUES ({id}) ON CONFLICT (id) DO UPDATE SET at = {value}",
        "UPDATE OR ABORT t SET note = '', at = {value} WHERE id = {id}",
        "WITH p (v) AS (SELECT {value}) UPDATE t SET (note, at) = ('', v) FROM p WHERE id = {id}",
    ],
)
def test_column_sorts_by_time_whichever_value_comes_first(write: str) -> None:
    values = [
        ("?", [instant_parameter(parse_timestamp("2026-01-02 01:00"))]),
        ("datetime('2026-01-02 02:00')", []),
        ("?", ["2026-01-02T03:00:00.000Z"]),
        ("'2026-01-02 04:00:00'", []),
    ]
    # Each value comes first in six consecutive orders.
    for order in [*permutations(enumerate(values, 201))][:: 1 if tiers.ALL else 6]:
        with closing(table([None] * 204)) as database:
            database.execute("DROP INDEX by_time")
            for key, (value, parameters) in order:
                run(database, write.format(id=key, value=value), *parameters)
            hours = database.execute(
                "SELECT strftime('%H', at) FROM t WHERE at NOTNULL ORDER BY at"
            )
            assert [hour for (hour,) in hours] == ["01", "02", "03", "04"]


def test_conversion_keeps_the_microseconds() -> None:
    with closing(table([TEXTS[1]])) as database:
        for text in TEXTS[1:]:
            rows(database, "INSERT INTO t (at) VALUES (?)", text)
        stored = run(database, "SELECT at FROM t WHERE at NOTNULL ORDER BY at")
        assert [seconds(text) for (text,) in stored] == sorted(map(seconds, TEXTS))


@pytest.mark.parametrize("first", [TEXTS[1], TEXTS[4]])
@pytest.mark.parametrize(
    "source",
    [
        *("DEFAULT VALUES", "(id) VALUES (2), (3) ON CONFLICT (id) DO NOTHING", "(id) SELECT 2 n;"),
        "(id) SELECT id + 1 FROM t UNION SELECT 99 ORDER BY 1",
        "VALUES (2, '2026-01-02T03:00:00+02:00'), (3, CURRENT_TIMESTAMP)",
        """(at) SELECT value FROM json_each('["2026-01-02 01:00", "2026-01-02T01:00Z"]')""",
    ],
)
def test_defaults_and_computed_values_get_the_form_of_the_first_row(
    database: sqlite3.Connection, first: str, source: str
) -> None:
    database.execute(
        "CREATE TABLE u (id UNIQUE, next AS (id + 1), at TEXT DEFAULT CURRENT_TIMESTAMP)"
    )
    assert run(database, "INSERT INTO u VALUES (1, ?) RETURNING at", first) == [(first,)]
    run(database, f"INSERT INTO u {source}")
    assert run(database, "SELECT substr(at, 11, 1), count(*) > 1 FROM u GROUP BY 1") == [
        (first[10], 1)
    ]


def test_update_of_all_rows_changes_the_form() -> None:
    with closing(table([TEXTS[3]])) as database:
        run(database, "UPDATE t SET at = datetime(at)")
        assert run(database, "SELECT max(at) FROM t") == [("2026-01-02 01:00:00",)]


def test_attached_table_has_its_own_form(database: sqlite3.Connection) -> None:
    database.executescript("ATTACH ':memory:' AS other; CREATE TABLE other.t (at DATETIME)")
    assert run(database, "INSERT INTO other.t VALUES (?) RETURNING at", TEXTS[1]) == [(TEXTS[1],)]


@pytest.mark.parametrize(("literal", "count"), [("0", 1), ("''", 1), ("'infinity'", 0)])
def test_literal_for_null_is_before_or_after_all_times(literal: str, count: int) -> None:
    with closing(table([])) as database:
        assert (
            len(rows(database, f"SELECT * FROM t WHERE ifnull(at, {literal}) < ?", TEXTS[0]))
            == count
        )


def test_form_follows_the_first_write_of_another_connection() -> None:
    with closing(table([None] * 200)) as database:
        database.execute("DROP INDEX by_time")
        binder, time = Binder(database, True), [instant_parameter(0)]
        binder.run(statement("SELECT at < ? FROM t"), time, list)
        database.execute("INSERT INTO t (at) VALUES (?)", [TEXTS[1]])
        stored = binder.run(statement("INSERT INTO t (at) VALUES (?) RETURNING at"), time, list)
        assert stored == [("1970-01-01 00:00:00",)]


@pytest.mark.parametrize("opening", ["BEGIN DEFERRED", "SELECT 1"])
def test_first_timestamp_is_written_under_the_lock(tmp_path: Path, opening: str) -> None:
    def compete(sql: str) -> None:
        if sql.startswith("INSERT"):
            with suppress(sqlite3.OperationalError):
                second.execute("INSERT INTO t VALUES (CURRENT_TIMESTAMP)")

    path = tmp_path / "db"
    first, second = (sqlite3.connect(path, timeout=0, isolation_level=None) for _ in "12")
    with closing(first), closing(second):
        first.executescript("PRAGMA journal_mode = WAL; CREATE TABLE t (at DATETIME)")
        first.set_trace_callback(compete)
        binder = Binder(first, True)
        binder.run(statement(opening), [], list)
        binder.run(statement("INSERT INTO t VALUES (?)"), [TEXTS[4]], list)
        assert first.execute("SELECT * FROM t").fetchall() == [(TEXTS[4],)]
        assert first.in_transaction == opening.startswith("BEGIN")


@pytest.mark.parametrize("operator", ["<", "=", ">="])
@pytest.mark.parametrize(
    "operands",
    [
        "t.at {} u.at",
        "t.at {} ?1",
        "datetime(t.at) {} ?1",
        "t.at {} strftime('%Y-%m-%dT%H:%M:%fZ', ?1)",
    ],
)
def test_columns_and_strings_of_different_forms_compare_by_time(
    operands: str, operator: str
) -> None:
    other = "2026-01-02T02:00:00.000Z"
    with closing(table([f"2026-01-02 0{hour}:00:00" for hour in "123"])) as database:
        database.execute("CREATE TABLE u (at DATETIME)")
        database.execute("INSERT INTO u VALUES (?)", [other])
        sql = f"SELECT id FROM t, u WHERE ?1 NOTNULL AND {operands.format(operator)} ORDER BY id"
        assert run(database, sql, other) == run(
            database, f"SELECT id FROM t WHERE id {operator} 2 AND id < 4"
        )


@pytest.mark.parametrize(
    "sql",
    [
        "SELECT * FROM t a JOIN t b ON a.at < b.at WHERE a.at = ? ORDER BY a.at",
        "SELECT coalesce(at, ?) FROM t WHERE at >= '2026-01-02' ORDER BY 1",
        "SELECT ? FROM t WHERE at BETWEEN '2026-01-01' AND '2026-01-02 23:59:60'",
        "INSERT INTO t (at) VALUES (?), (CURRENT_TIMESTAMP)",
        "SELECT * FROM t WHERE note IN (?, '2026-01-02T01:00:00Z')",
    ],
)
def test_statement_with_one_form_is_unchanged(sql: str) -> None:
    with closing(table([TEXTS[1]])) as database:
        executed: list[str] = []
        database.set_trace_callback(executed.append)
        run(database, sql, TEXTS[1])
        assert executed[-1] == sql.replace("?", repr(TEXTS[1]))


def test_query_that_creates_a_table_compares_by_time(database: sqlite3.Connection) -> None:
    query = "SELECT id FROM t WHERE at < ? ORDER BY id"
    rows(database, f"CREATE TABLE copied AS {query}", TEXTS[3])
    assert rows(database, "SELECT * FROM copied") == rows(database, query, TEXTS[3])


@pytest.mark.parametrize(
    "sql",
    [
        "SELECT id FROM t ORDER BY coalesce(edited, at)",
        "SELECT id FROM t ORDER BY max(ifnull(edited, at), at)",
        "SELECT id, coalesce(edited, at) FROM t ORDER BY 2",
        "SELECT id, CASE id WHEN 2 THEN edited ELSE at END last FROM t ORDER BY last",
        "SELECT id, max(coalesce(edited, at)) AS last FROM t GROUP BY id ORDER BY last",
        "SELECT id, at FROM t WHERE id % 2 UNION SELECT id, edited FROM t WHERE id = 2 ORDER BY at",
    ],
)
def test_columns_of_different_forms_sort_together(sql: str) -> None:
    with closing(table([f"2026-01-02 0{hour}:00:00" for hour in "103"])) as database:
        database.executescript("DELETE FROM t WHERE id = 4; ALTER TABLE t ADD edited DATETIME")
        rows(database, "UPDATE t SET edited = ? WHERE id = 2", "2026-01-02 02:00")
        assert [row[0] for row in run(database, sql)] == [1, 2, 3]
