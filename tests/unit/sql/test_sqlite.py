"""Tests for the synchronous SQLite layer: values, row counts and errors."""

import sqlite3
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path

import pytest
from hypothesis import given
from hypothesis import strategies as st

from meshrt.sql.rows import table_of, text_of
from meshrt.sql.sqlite.database import Database, open_database
from meshrt.values import Err, Ok, display


@pytest.fixture
def database() -> Iterator[Database]:
    with closing(Database(":memory:")) as database:
        yield database


def shown(database: Database, sql: str, *parameters: str) -> str:
    """Run a query and return its displayed rows or error."""
    found = database.select(sql, parameters)
    return display(table_of(*found) if isinstance(found, tuple) else found)


VALUES = [
    ("NULL", ""),
    ("7", "7"),
    ("-9223372036854775808", "-9223372036854775808"),
    ("2.0", "2.0"),
    ("1.5", "1.5"),
    ("1e20", "1.0e+20"),
    ("1e15", "1.0e+15"),
    ("123456789012345.0", "123456789012345.0"),
    ("1.25e-7", "1.25e-07"),
    ("0.1 + 0.2", "0.30000000000000004"),
    ("-0.0", "-0.0"),
    ("9e999", "Inf"),
    ("-9e999", "-Inf"),
    ("'a b'", "a b"),
    ("'a' || char(0) || 'b'", "a\0b"),
    ("x'6162ff0063'", "\\x6162ff0063"),
    ("x'6162'", "ab"),
]


@pytest.mark.parametrize(("expression", "text"), VALUES)
def test_values_are_returned_as_strings(database: Database, expression: str, text: str) -> None:
    assert shown(database, f"SELECT {expression} AS v") == f"[%{{v => {text}}}]"


@given(st.integers(-(10**9), 10**9), st.integers(-30, 30))
def test_reals_use_the_sqlite_format_when_it_is_exact(digits: int, power: int) -> None:
    value = digits * 10.0**power
    with closing(sqlite3.connect(":memory:")) as connection, connection:
        (text,) = connection.execute("SELECT printf('%!.15g', ?)", (value,)).fetchone()
    assert float(text_of(value)) == value
    assert text_of(value) == text or float(text) != value


def test_column_order_is_preserved_and_duplicate_names_are_numbered(database: Database) -> None:
    assert shown(database, "SELECT 1 AS b, 2 AS a, 3 AS b") == "[%{b:1 => 1, a => 2, b => 3}]"
    found = shown(database, 'SELECT 1 AS a, 2 AS "a:1", 3 AS a, 4 AS a')
    assert found == "[%{a:2 => 1, a:1 => 2, a:3 => 3, a => 4}]"


def test_parameters_are_bound_as_text_and_must_all_be_present(database: Database) -> None:
    sql = "SELECT typeof(?) AS a, ? = 1 AS b"
    assert shown(database, sql, "1", "1") == "[%{a => text, b => 1}]"
    assert shown(database, sql, "1") == "Err(the statement has 2 parameter(s), 1 given)"
    assert shown(database, "SELECT ?2 AS a, :x AS b", "1", "2", "3") == "[%{a => 2, b => 3}]"


COUNTS = [
    ("CREATE TABLE t (id INTEGER PRIMARY KEY, name TEXT UNIQUE)", 0),
    ("INSERT INTO t (name) VALUES ('a'), ('b'), ('c')", 3),
    ("CREATE TABLE other (id)", 0),
    ("SELECT * FROM t", 0),
    ("UPDATE t SET name = name || '!' WHERE id > 1", 2),
    ("UPDATE t SET name = 'x' WHERE id > 9", 0),
    ("WITH least AS (SELECT min(id) AS id FROM t) DELETE FROM t WHERE id IN least", 1),
    ("INSERT INTO t (name) VALUES ('d'), ('e') RETURNING id", 2),
    ("DELETE FROM t", 4),
    ("-- nothing", 0),
]


def test_execute_returns_the_number_of_affected_rows(database: Database) -> None:
    assert [database.execute(sql, ()) for sql, _ in COUNTS] == [Ok(count) for _, count in COUNTS]


def create_family(database: Database) -> None:
    """Create a row in `parent`, and a row in `child` that references it with a cascade."""
    database.execute("CREATE TABLE parent (id INTEGER PRIMARY KEY)", ())
    database.execute("CREATE TABLE child (id REFERENCES parent ON DELETE CASCADE)", ())
    assert database.execute("INSERT INTO parent VALUES (1)", ()) == Ok(1)
    assert database.execute("INSERT INTO child VALUES (1)", ()) == Ok(1)


def test_pragma_disables_foreign_keys(database: Database) -> None:
    database.execute("PRAGMA foreign_keys = OFF", ())
    create_family(database)
    assert database.execute("INSERT INTO child VALUES (2)", ()) == Ok(1)
    assert database.execute("DELETE FROM parent", ()) == Ok(1)
    assert shown(database, "SELECT id FROM child") == "[%{id => 1}, %{id => 2}]"


def test_foreign_keys_are_enforced_and_cascade_by_default(database: Database) -> None:
    create_family(database)
    assert shown(database, "INSERT INTO child VALUES (2)") == "Err(FOREIGN KEY constraint failed)"
    assert database.execute("DELETE FROM parent", ()) == Ok(1)
    assert shown(database, "SELECT id FROM child") == "[]"


@pytest.mark.parametrize(
    ("sql", "children"),
    [
        ("INSERT OR REPLACE INTO parent VALUES (1)", "[]"),
        ("DROP TABLE parent", "[]"),
        ("INSERT INTO parent VALUES (1) ON CONFLICT DO UPDATE SET id = 1", "[%{id => 1}]"),
    ],
)
def test_replace_and_drop_cascade_but_an_upsert_does_not(
    database: Database, sql: str, children: str
) -> None:
    create_family(database)
    assert isinstance(database.execute(sql, ()), Ok)
    assert shown(database, "SELECT id FROM child") == children


def test_returning_clause_produces_rows(database: Database) -> None:
    database.execute("CREATE TABLE t (id INTEGER PRIMARY KEY, name)", ())
    sql = "INSERT INTO t (name) VALUES (?), (?) RETURNING id, name"
    assert shown(database, sql, "a", "b") == "[%{id => 1, name => a}, %{id => 2, name => b}]"
    assert shown(database, "SELECT count(*) AS n FROM t") == "[%{n => 2}]"


ERRORS = [
    ("FOO", (), 'near "FOO": syntax error'),
    ("SELECT * FROM nowhere", (), "no such table: nowhere"),
    ("INSERT INTO t VALUES (1)", (), "UNIQUE constraint failed: t.id"),
    ("SELECT ?", ("a", "b"), "column index out of range"),
    ("SELECT 1 \0", (), "SQL contains null byte"),
    ("SELECT ?", ("a\0",), "parameter contains null byte"),
    ("COMMIT", (), "cannot commit - no transaction is active"),
]


@pytest.mark.parametrize(("sql", "parameters", "message"), ERRORS)
def test_error_is_reported_and_the_database_stays_usable(
    database: Database, sql: str, parameters: tuple[str, ...], message: str
) -> None:
    database.execute("CREATE TABLE t (id INTEGER PRIMARY KEY)", ())
    database.execute("INSERT INTO t VALUES (1)", ())
    assert database.execute(sql, parameters) == Err(message)
    assert database.select(sql, parameters) == Err(message)
    assert database.execute("INSERT INTO t VALUES (2)", ()) == Ok(1)


def test_invalid_path_or_file_is_an_error(tmp_path: Path) -> None:
    missing = str(tmp_path / "no" / "file")
    assert open_database(missing) == Err(f"unable to open database file: {missing}")
    assert open_database("a\0b") == Err("path contains null byte")
    (tmp_path / "text").write_text("This is no database, whatever its name may say." * 20)
    with closing(Database(str(tmp_path / "text"))) as database:
        assert database.select("SELECT * FROM t", ()) == Err("file is not a database")


def test_statement_on_a_closed_database_is_an_error(database: Database) -> None:
    database.close()
    database.close()
    assert database.select("SELECT 1", ()) == Err("connection is closed")
    assert database.execute("SELECT 1", ()) == Err("connection is closed")


# ---------------------------------------------------------------- inline queries

ENDLESS = "SELECT a.id FROM t a, t b, t c, t d WHERE a.id + b.id + c.id + d.id < 0"


def add_numbers(database: Database) -> None:
    """Create a table `t` of 1,000 numbers."""
    database.execute("CREATE TABLE t (id INTEGER PRIMARY KEY)", ())
    sql = "WITH RECURSIVE n(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM n WHERE i < 1000)"
    database.execute(f"INSERT INTO t {sql} SELECT i FROM n", ())


def test_short_query_runs_inline(database: Database) -> None:
    add_numbers(database)
    found = database.select_inline("SELECT id FROM t WHERE id = ?", ["7"])
    assert found == (["id"], [(7,)])
    assert database.select_inline("SELECT FOO", []) == Err("no such column: FOO")


def test_long_query_does_not_run_inline(database: Database) -> None:
    add_numbers(database)
    assert database.select_inline(ENDLESS, []) is None
    assert database.select_inline("SELECT count(*) FROM t", []) is None
    assert database.select_inline("DELETE FROM t", []) is None
    assert database.select("SELECT count(*) FROM t", []) == (["count(*)"], [(1000,)])


def test_query_blocked_by_a_lock_does_not_run_inline(tmp_path: Path) -> None:
    database, other = (Database(str(tmp_path / "db")) for _ in range(2))
    with closing(database), closing(other):
        add_numbers(database)
        assert other.execute("BEGIN EXCLUSIVE", ()) == Ok(0)
        assert database.select_inline("SELECT id FROM t WHERE id = 1", []) is None
        assert other.execute("COMMIT", ()) == Ok(0)
        found = database.select_inline("SELECT id FROM t WHERE id = 2", [])
        assert found == (["id"], [(2,)])
