"""A parameter of a read-only SQLite query compares like a literal of the other operand's type."""

from __future__ import annotations

import sqlite3
from collections.abc import Iterator
from contextlib import closing
from typing import Any

import pytest

from meshrt.sql.read_only.parameter_types import with_typed_comparisons


@pytest.fixture(scope="module")
def database() -> Iterator[sqlite3.Connection]:
    with closing(sqlite3.connect(":memory:")) as connection:
        connection.executescript("""
            CREATE TABLE t (key TEXT PRIMARY KEY, n INTEGER);
            CREATE INDEX by_n ON t (n);
            INSERT INTO t VALUES ('007', 2), ('7', 7), ('10', 10), ('8', NULL)""")
        yield connection


def rows(database: sqlite3.Connection, sql: str, *parameters: str) -> list[Any]:
    values: list[Any] = list(parameters)
    return database.execute(with_typed_comparisons(sql, values), values).fetchall()


@pytest.mark.parametrize(
    "sql",
    [
        "SELECT key FROM t GROUP BY key HAVING sum(n) > ?",
        "SELECT key FROM t GROUP BY key HAVING max(n) FILTER (WHERE n > 0)>=?AND 1",
        "SELECT key FROM t WHERE NOT -n * -1 /* ? */ <> ?",
        "SELECT key FROM t WHERE ? <= coalesce(t.n, 0) + 0.5 ORDER BY key",
        "SELECT ? < n + 1 is_large, ? = 7 FROM t",
        "SELECT key FROM t WHERE n + 0 NOT BETWEEN ? AND (?)",
        "SELECT key FROM t WHERE ? BETWEEN n - 1 AND n + 1",
        "SELECT key FROM t WHERE abs(n) IN (1, ?)",
        "SELECT key FROM t WHERE ? IN (n, n)",
        "SELECT key FROM t WHERE ? IN (n, nullif(n, 7))",
        "SELECT ? IN (SELECT n + 0 FROM t WHERE n > 0)",
        "SELECT key FROM t WHERE (n + 0, key) < (?, 'a''b')",
        "SELECT key FROM t WHERE CASE WHEN n + 0 = ? THEN n ELSE 0 END IS NOT ?",
        "SELECT key FROM t WHERE (SELECT max(n) FROM t AS u WHERE u.n < t.n) = ?",
        "SELECT key, sum(n) AS total FROM t GROUP BY key HAVING total > ?",
        "SELECT * FROM (SELECT m AS k FROM (SELECT n * 2 m FROM t)) AS u WHERE u.`k` > ?",
        "SELECT * FROM (SELECT key, sum(n) AS n FROM t GROUP BY key) WHERE n > ?",
        "WITH u (n) AS (SELECT n + 0 FROM t) SELECT * FROM u WHERE n = ?",
        "SELECT sum(n) OVER (ORDER BY n) > ? FROM t",
        "SELECT CASE n + 0 WHEN 2 THEN 1 WHEN ? THEN 2 END FROM t",
        "SELECT * FROM (SELECT n + 0 AS filter FROM t) WHERE ? = filter ORDER BY 1",
    ],
)
def test_parameter_is_a_number_beside_a_computed_number(
    database: sqlite3.Connection, sql: str
) -> None:
    parameters = ["7"] * sql.replace("/* ? */", "").count("?")
    expected = rows(database, sql.replace("?", " 7 "))
    assert rows(database, sql, *parameters) == expected
    assert database.execute(sql, parameters).fetchall() != expected


@pytest.mark.parametrize(
    "sql",
    [
        "SELECT (SELECT sum(n) FROM t WHERE n + 0 > ?1) > ?2",
        "SELECT sum(n) FILTER (WHERE (n > 5) = ?3) > ?2 FROM t",
        "SELECT ?2 < sum(CASE WHEN n * 2 > ?1 THEN n END) FROM t",
    ],
)
def test_operand_can_contain_comparisons_with_parameters(
    database: sqlite3.Connection, sql: str
) -> None:
    assert rows(database, f"{sql} LIMIT length(?3)", "5", "16", "true") == [(1,)]


@pytest.mark.parametrize("condition", ["NOT n", "n < 0 AND n", "n < 0 OR NOT t.n"])
def test_condition_that_ends_with_a_column_is_computed(
    database: sqlite3.Connection, condition: str
) -> None:
    sql = f"SELECT count(*) FROM (SELECT {condition} AS flag FROM t) WHERE flag = ?"
    assert rows(database, sql, "0") == [(3,)]


@pytest.mark.parametrize("operand", ["key", "lower(key)", "key || ''", "max(key, '')"])
@pytest.mark.parametrize("text", ["007", "7"])
def test_parameter_stays_text_beside_text(
    database: sqlite3.Connection, operand: str, text: str
) -> None:
    sql = f"SELECT key FROM t WHERE {operand} = ?1 AND ?1 = {operand} AND coalesce(n, 0) + 5 >= ?1"
    assert rows(database, sql, text) == [(text,)]


@pytest.mark.parametrize(
    "sql",
    [
        "SELECT sum(n) AS total FROM t WHERE t.n > ?",
        "SELECT * FROM t WHERE key IN (?, '1') ORDER BY n DESC, key DESC",
        "SELECT * FROM t WHERE (n, key) < (?, '1')",
        "SELECT * FROM (SELECT t.n AS m FROM t) WHERE ? = m",
    ],
)
def test_comparison_with_a_column_uses_its_index(database: sqlite3.Connection, sql: str) -> None:
    assert rows(database, f"EXPLAIN QUERY PLAN {sql}", "7")[0][-1].startswith("SEARCH")


@pytest.mark.parametrize("text", ["true", "false"])
def test_boolean_is_a_number_beside_a_number_and_can_use_an_index(text: str) -> None:
    with closing(sqlite3.connect(":memory:")) as database:
        database.executescript("""
            CREATE TABLE t (key TEXT PRIMARY KEY, done BOOLEAN);
            CREATE INDEX by_done ON t (done);
            INSERT INTO t VALUES ('true', 0), ('false', 1), ('1', NULL), ('0', 1)""")
        for condition in (
            *("done = ?", "NOT ?=t.done", "done <> ?", "done IS ?", "done IN (?)"),
            *("(key < 'g') = ?", "(done, 1) = (?, 1)", "CASE WHEN done = ? THEN 1 END"),
        ):
            sql = f"SELECT key FROM t WHERE {condition} ORDER BY key"
            assert rows(database, sql, text) == rows(database, sql.replace("?", f" {text} ")), sql
        assert rows(database, "SELECT key FROM t WHERE key = ?", text) == [(text,)]
        for column in ("key", "done"):
            plan = rows(database, f"EXPLAIN QUERY PLAN SELECT * FROM t WHERE {column} = ?", text)
            assert plan[0][-1].startswith("SEARCH")
