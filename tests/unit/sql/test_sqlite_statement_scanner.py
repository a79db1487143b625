"""Tests for the scanner that splits, rewrites and classifies SQLite statements."""

import sqlite3
from contextlib import closing, suppress

import pytest
from hypothesis import given
from hypothesis import strategies as st

from meshrt.sql.sqlite.statement_scanner import statement

TRIGGER = "create trigger t after insert on a begin delete from b; delete from c; end"

FIRST = [
    ("select 1", "select 1"),
    ("select 1; select 2", "select 1"),
    ("select 1;", "select 1"),
    (";; select 1; rubbish '", " select 1"),
    (
        "select ';', \";\", `;`, [;] /* ; */ -- ;\n; drop table x",
        "select ';', \";\", `;`, [;] /* ; */ -- ;\n",
    ),
    ("select 'it''s; me'; x", "select 'it''s; me'"),
    (f"{TRIGGER}; select 2", TRIGGER),
    ("create table a (b); select 2", "create table a (b)"),
    ("", ""),
    ("select 'open; and never closed", "select 'open; and never closed"),
]


@pytest.mark.parametrize(("sql", "first"), FIRST)
def test_first_statement_is_extracted(sql: str, first: str) -> None:
    assert statement(sql).text == first


ALONE = [
    ("select 1", True),
    ("select 1; -- done\n ; /* ; select 2 */", True),
    (f"{TRIGGER};", True),
    ("", True),
    ("select 1; select 2", False),
    ("select 1; '", False),
    (f"{TRIGGER}; select 2", False),
]


@pytest.mark.parametrize(("sql", "alone"), ALONE)
def test_following_statement_is_detected(sql: str, alone: bool) -> None:
    assert statement(sql).is_single is alone


PLACEHOLDERS = [
    ("select ?, ?", "select ?, ?", 2),
    ("select ?2, ?", "select ?2, ?", 3),
    ("select $2, $1, $2", "select ?2, ?1, ?2", 2),
    ("select :a, @b, :a, ?", "select ?1, ?2, ?1, ?", 3),
    ("select '?', \"$1\", a$1, x -- ?", "select '?', \"$1\", a$1, x -- ?", 0),
    ("select 1", "select 1", 0),
]


@pytest.mark.parametrize(("sql", "text", "count"), PLACEHOLDERS)
def test_placeholders_are_numbered(sql: str, text: str, count: int) -> None:
    found = statement(sql)
    assert (found.text, found.parameters) == (text, count)


NAMES = [
    ('select "a" from "b c"', "select `a` from `b c`"),
    ('select "a""b`c"', 'select `a"b``c`'),
    ('select "", \'"a"\', ["a"] -- "a"', 'select ``, \'"a"\', ["a"] -- "a"'),
    ('select "a', 'select "a'),
    ('select "a""', 'select "a""'),
]


@pytest.mark.parametrize(("sql", "text"), NAMES)
def test_strict_mode_rewrites_quoted_identifiers_with_backticks(sql: str, text: str) -> None:
    assert statement(sql, strict=True).text == text
    assert statement(sql).text == sql


@pytest.mark.parametrize(
    ("sql", "text"),
    [
        (
            "create table t (id BIGSERIAL PRIMARY KEY)",
            "create table t (id INTEGER PRIMARY KEY AUTOINCREMENT)",
        ),
        (
            'create table t ("a" serial  primary key, b)',
            "create table t (`a` INTEGER  primary key AUTOINCREMENT, b)",
        ),
        ("create table t (serial primary key)", "create table t (serial primary key)"),
        ("create table t (a, serial text)", "create table t (a, serial text)"),
    ],
)
def test_strict_mode_rewrites_serial_keys_as_autoincrement(sql: str, text: str) -> None:
    assert statement(sql, strict=True).text == text
    assert statement(sql).text == sql


BRIEF = [
    ("select a from t where id = ?", True, True),
    ("/* all */ SELECT a FROM t WHERE id IN (?, ?) AND (b = 1)", True, True),
    ("select replace(a, 'x', 'y') from t", True, True),
    ("with x as (select 1) select * from x", True, True),
    ("with x as (select 1) delete from t where a in x", False, True),
    ("insert into t select 1", False, True),
    ("create table u as select 1", False, False),
    ("pragma foreign_keys = off", False, False),
]


@pytest.mark.parametrize(("sql", "selects", "uses_rows"), BRIEF)
def test_queries_and_writes_are_detected(sql: str, selects: bool, uses_rows: bool) -> None:
    found = statement(sql)
    assert (found.selects, found.uses_rows) == (selects, uses_rows)


@given(st.text(alphabet="'\"`[]-/* ;?$:1a\n", max_size=40), st.booleans())
def test_any_input_yields_one_statement_with_the_right_parameter_count(
    sql: str, strict: bool
) -> None:
    found = statement(sql, strict)
    # Invalid SQL raises OperationalError, which is expected. A ProgrammingError would indicate
    # multiple statements or a wrong parameter count.
    with (
        closing(sqlite3.connect(":memory:")) as connection,
        connection,
        suppress(sqlite3.OperationalError),
    ):
        connection.execute(found.text, [""] * found.parameters)


def test_long_statement_is_scanned_correctly() -> None:
    found = statement(f"select ?, '{'x' * 10_000}'; select 2")
    assert (found.parameters, len(found.text)) == (1, 10_012)
