"""A parameter of a SQLite statement compares like a literal of the other operand's type."""

import sqlite3
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from typing import Any

import pytest

from meshrt.sql.parameters import to_parameter
from meshrt.sql.sqlite.binding import register_functions
from meshrt.sql.sqlite.database import Database
from meshrt.sql.sqlite.plans import Plans
from meshrt.values import Ok
from meshrt.values.decimal import parsed_decimal
from tests.unit.sql.pools import SqlitePool, memory_database


@pytest.fixture(scope="module")
def database() -> Iterator[sqlite3.Connection]:
    with closing(sqlite3.connect(":memory:")) as connection:
        connection.executescript("""
            CREATE TABLE t (key TEXT PRIMARY KEY, n INTEGER);
            CREATE INDEX by_n ON t (n);
            INSERT INTO t VALUES ('007', 2), ('7', 7), ('10', 10), ('8', NULL);
            CREATE VIEW doubled AS SELECT key, n * 2 AS twice FROM t;
            CREATE TABLE untyped AS SELECT n + 0 AS v FROM t;
            CREATE INDEX by_v ON untyped (v);
            CREATE INDEX by_lower ON t (lower(key))""")
        yield connection


def rows(database: sqlite3.Connection, sql: str, *parameters: str) -> list[Any]:
    register_functions(database)
    return run(database, Plans(database, True, is_private=False), sql, *parameters)


def run(database: sqlite3.Connection, plans: Plans, sql: str, *parameters: str) -> list[Any]:
    form, values = plans.checked(sql, plans[sql], bool(parameters)).bind(parameters)
    return database.execute(form.text, values).fetchall()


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
        "SELECT key FROM t WHERE coalesce(n, ?) < 8",
        "SELECT key FROM t WHERE max(n, ?) = 10",
        "SELECT key FROM t WHERE n * 2 < +?",
        "SELECT key FROM t WHERE nullif(n + 0, ?) IS NULL",
        "SELECT key FROM t WHERE n * 2 > CASE WHEN n > 5 THEN ? ELSE ? END",
        "SELECT key FROM t ORDER BY ifnull(n, ?), key",
        "SELECT count(DISTINCT coalesce(n, ?)) FROM t",
        "SELECT ? IN (SELECT n + 0 FROM t ORDER BY n)",
        "SELECT key FROM t WHERE n + 0 IN (SELECT 2 UNION SELECT ?)",
        "SELECT key FROM t WHERE (n + 0, 1) IN (VALUES (?, 1))",
        "WITH p AS (SELECT ? AS most) SELECT key FROM t, p WHERE n * 2 < most",
        "WITH p (most) AS (VALUES (?)) SELECT key FROM t, p WHERE n * 2 < most",
        "SELECT key FROM doubled WHERE twice < ?",
        "SELECT * FROM untyped WHERE v = ?",
        "SELECT * FROM untyped WHERE v IN (?, ?)",
        "SELECT * FROM untyped WHERE v IN (?, 3)",
        "SELECT value FROM json_each('[2, 70]') WHERE value < ?",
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
        "SELECT * FROM t WHERE lower(key) = ?",
        "SELECT * FROM untyped WHERE v IN (?, 3)",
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
            *(
                "(key < 'g') = ?",
                "(done, 1) = (?, 1)",
                "CASE WHEN done = ? THEN 1 END",
                "iif(?, 1, done)",
            ),
        ):
            sql = f"SELECT key FROM t WHERE {condition} ORDER BY key"
            assert rows(database, sql, text) == rows(database, sql.replace("?", f" {text} ")), sql
        assert rows(database, "SELECT key FROM t WHERE key = ?", text) == [(text,)]
        for column in ("key", "done"):
            plan = rows(database, f"EXPLAIN QUERY PLAN SELECT * FROM t WHERE {column} = ?", text)
            assert plan[0][-1].startswith("SEARCH")


def test_result_stays_text_beside_text(database: sqlite3.Connection) -> None:
    sql = "SELECT key FROM t WHERE coalesce(nullif(key, '8'), ?) = '007' ORDER BY key"
    assert rows(database, sql, "007") == [("007",), ("8",)]


@pytest.mark.parametrize(
    ("condition", "parameter", "message"),
    [
        ("n < ?", "1,000", "has the wrong type"),
        ("n * 2 BETWEEN 0 AND ?", "", "has the wrong type"),
        ("lower(key) > ?", to_parameter(7, "Int"), "has the wrong type"),
        ("coalesce(json_extract(key, '$'), ?) < json_extract(key, '$')", "7", "cannot tell"),
        ("coalesce(key, ?) < 5", "7", "cannot tell"),
    ],
)
def test_comparison_without_a_certain_meaning_is_rejected(
    condition: str, parameter: str, message: str
) -> None:
    rows = "INSERT INTO t VALUES ('1', NULL), ('2', 2)"
    database = SqlitePool("CREATE TABLE t (key TEXT, n INTEGER)", rows).database
    result: Any = database.execute(f"DELETE FROM t WHERE key = '1' OR {condition}", [parameter])
    assert message in result._0
    assert selected(database, "SELECT count(*) FROM t") == [(2,)]


def test_comparison_that_is_not_evaluated_is_accepted(database: sqlite3.Connection) -> None:
    assert rows(database, "SELECT count(*) FROM t WHERE ?1 = '' OR n < ?1", "") == [(4,)]


def selected(database: Database, sql: str, *parameters: str) -> Any:
    found = database.select(sql, parameters)
    return found[1] if isinstance(found, tuple) else found


@pytest.mark.parametrize("strict", [False, True])
def test_writes_compare_parameters_like_queries(strict: bool) -> None:
    database = memory_database(strict)
    database.execute("CREATE TABLE t (n INTEGER, s TEXT, v)", [])
    database.execute("INSERT INTO t (n) VALUES (1), (200), (300)", [])
    update = "UPDATE t SET v = ?1, s = ?1, n = max(n, ?2) WHERE n + 0 > ?3"
    assert database.execute(update, ["007", "250", "100"]) == Ok(2)
    assert database.execute("DELETE FROM t WHERE n * 2 < ?", ["100"]) == Ok(1)
    assert selected(database, "SELECT * FROM t") == [(250, "007", "007"), (300, "007", "007")]


def test_boolean_column_stores_a_number_but_a_key_is_not_a_boolean() -> None:
    database = SqlitePool("CREATE TABLE t (id INTEGER PRIMARY KEY, done BOOLEAN, s TEXT)").database
    database.execute("INSERT INTO t VALUES (1, ?1, ?2)", ["true", "true"])
    assert selected(database, "SELECT * FROM t WHERE done AND ?", "true") == [(1, 1, "true")]
    database.execute("UPDATE t SET done = coalesce(?, done)", ["false"])
    assert selected(database, "SELECT done FROM t") == [(0,)]
    assert selected(database, "SELECT * FROM t WHERE id = ?", "true") == []


@pytest.mark.parametrize(
    ("value", "type_name", "text"),
    [
        (0.1 + 0.2, "Float", "0.30000000000000004"),
        (parsed_decimal("1.50"), "Decimal", "1.50"),
        (True, "Bool", "true"),
    ],
)
def test_typed_value_is_exact_in_a_text_column(value: Any, type_name: str, text: str) -> None:
    database, parameter = (
        SqlitePool("CREATE TABLE t (s TEXT)").database,
        to_parameter(value, type_name),
    )
    database.execute("INSERT INTO t VALUES (?)", [parameter])
    assert selected(database, "SELECT s FROM t WHERE s = ?", parameter) == [(text,)]


def test_typed_decimal_is_not_rounded_silently() -> None:
    database = SqlitePool("CREATE TABLE t (n NUMERIC)").database
    long = to_parameter(parsed_decimal("12345678901234567.89"), "Decimal")
    assert "would round" in selected(database, "INSERT INTO t VALUES (?)", long)._0
    assert "would round" in selected(database, "DELETE FROM t WHERE n = ?", long)._0
    price = to_parameter(parsed_decimal("1.50"), "Decimal")
    assert selected(database, "SELECT ? || '-' || ?", price, price) == [("1.50-1.50",)]


def test_changes_of_the_schema_take_effect(tmp_path: Path) -> None:
    first, second = (Database(str(tmp_path / "db")) for _ in range(2))
    typed, untyped = "CREATE TABLE t (v INTEGER)", "CREATE TABLE t AS SELECT 70 + 0 AS v"

    def small_rows(database: Database, *statements: str) -> Any:
        for sql in statements:
            assert isinstance(database.execute(sql, []), Ok)
        return selected(first, "SELECT v FROM t WHERE v < ?", "7")

    assert small_rows(first, typed, "CREATE VIEW broken AS SELECT * FROM missing") == []
    assert small_rows(second, "DROP TABLE t", untyped) == []
    assert small_rows(first, "BEGIN DEFERRED", "SAVEPOINT s", "DROP TABLE t", typed) == []
    assert small_rows(first, "ROLLBACK TO s") == []
    first.close()
    second.close()


def test_transaction_sees_a_schema_change_that_precedes_its_lock(tmp_path: Path) -> None:
    def change_schema(sql: str) -> None:
        if sql == "BEGIN IMMEDIATE":
            second.execute("CREATE TABLE t AS SELECT 70 + 0 AS v")

    first, second = (sqlite3.connect(tmp_path / "db", isolation_level=None) for _ in range(2))
    with closing(first), closing(second):
        plans = Plans(first, True, is_private=False)
        first.set_trace_callback(change_schema)
        run(first, plans, "BEGIN IMMEDIATE")
        assert run(first, plans, "SELECT v FROM t WHERE v < ?", "7") == []


def test_schema_check_does_not_start_the_snapshot_of_a_deferred_transaction(tmp_path: Path) -> None:
    first, second = (Database(str(tmp_path / "db")) for _ in range(2))
    with closing(first), closing(second):
        for sql in ("PRAGMA journal_mode = WAL", "CREATE TABLE t (v)", "BEGIN DEFERRED"):
            assert isinstance(first.execute(sql, []), Ok)
        assert selected(first, "SELECT ?", "a") == [("a",)]
        assert second.execute("INSERT INTO t VALUES (1)", []) == Ok(1)
        assert first.execute("INSERT INTO t VALUES (?)", ["2"]) == Ok(1)
