"""Tests that cached prepared statements stay correct when another connection alters a table."""

from typing import Any

import pytest

pytest.importorskip("psycopg")

from meshrt.values import display
from tests.unit.sql.postgres_calls import InProcess, opened

pytestmark = pytest.mark.external

INSERT = "INSERT INTO t VALUES ($1) RETURNING a::text"
COUNT = "SELECT count(*) AS n FROM t WHERE a = $1"
ONE = "Ok([%{n => 1}])"

# Old column type, old value, new column type, new value, statement, expected result.
CHANGES = [
    ("int", "1", "text", "01234", INSERT, "Ok([%{a => 01234}])"),
    ("int", "1", "text", "01", f"WITH i AS ({INSERT}) SELECT a FROM i", "Ok([%{a => 01}])"),
    ("int", "1", "bigint", "3000000000", INSERT, "Ok([%{a => 3000000000}])"),
    ("int", "1", "bigint", "3000000000", COUNT, ONE),
    ("int", "1", "text", "01234", COUNT, ONE),
    ("int", "1", "numeric", "1.5", COUNT, ONE),
    ("real", "1", "float8", "0.1", COUNT, ONE),
    ("numeric", "1", "real", "0.1", COUNT, ONE),
    ("date", "2020-01-01", "timestamp", "2020-01-02 03:04", COUNT, ONE),
    ("text", "a", "char(3)", "b ", COUNT, ONE),
    ("varchar(20)", "a", "varchar(200)", "b", "SELECT a FROM t WHERE a = $1", "Ok([%{a => b}])"),
    ("int", "1", "bigint", "2", "SELECT a FROM t WHERE a = $1", "Ok([%{a => 2}])"),
]


@pytest.mark.parametrize("in_transaction", [False, True])
@pytest.mark.parametrize("change", CHANGES, ids=lambda change: f"{change[0]} to {change[2]}")
def test_results_are_correct_after_a_column_type_changes(
    in_process: InProcess, postgres: str, change: tuple[str, ...], in_transaction: bool
) -> None:
    old_type, old, new_type, new, sql, expected = change

    def main(me: Any) -> Any:
        db = yield from opened(me, postgres)
        other = yield from opened(me, postgres)
        yield from other.execute(me, f"CREATE TABLE t (a {old_type})", [])
        for _ in range(10):
            yield from db.query(me, sql, [old])
        yield from other.execute(me, f"ALTER TABLE t ALTER a TYPE {new_type}", [])
        yield from other.execute(me, INSERT, [new])
        if in_transaction:
            yield from db.execute(me, "BEGIN", [])
        found = []
        for _ in range(10):
            found.append(display((yield from db.query(me, sql, [new]))))
        return found

    assert in_process(main) == [expected] * 10


def test_statement_stays_prepared_after_an_invalid_parameter(
    in_process: InProcess, postgres: str
) -> None:
    def main(me: Any) -> Any:
        db = yield from opened(me, postgres)
        yield from db.execute(me, "CREATE TABLE t (a int)", [])
        for value in [*["1"] * 10, "one", *["1"] * 3]:
            yield from db.query(me, COUNT, [value])
        uses = "SELECT generic_plans + custom_plans AS n FROM pg_prepared_statements"
        return display((yield from db.query(me, uses, [])))

    assert in_process(main) == "Ok([%{n => 8}])"
