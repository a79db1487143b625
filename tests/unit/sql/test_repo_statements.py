"""Tests for the SQL that `Repo` generates for PostgreSQL, and for its handling of the results."""

from typing import Any

import pytest

from meshrt.sql import orm
from meshrt.sql.expression import column, operation, value
from meshrt.std import query, repo
from meshrt.values import Err, List, Map, Ok, Panic
from tests.unit.sql.pools import RecordingPool, finished, row

ROW = row(id="7", a="1")
ROWS = List.of(ROW, row(id="8", a="2"))
FIELDS = row(a="1", b="2")
EXPRESSIONS = Map.from_pairs([("n", operation(column("n"), "+", value("5"))), ("m", value("6"))])
QUERY = (
    query.from_("s")
    .adding("joins", "JOIN u ON true")
    .adding("conditions", '"x" = ', *value("9").pieces)
    .adding("groups", '"g"')
    .with_changes(limit=3)
)
CONDITIONS = QUERY.with_changes(joins=(), limit=None)
NOTHING: Map = Map()

STATEMENTS: list[tuple[str, tuple[Any, ...], str, list[str], Any]] = [
    (
        "all",
        (QUERY,),
        'SELECT * FROM "s" JOIN u ON true WHERE "x" = $1 GROUP BY "g" LIMIT 3',
        ["9"],
        Ok(ROWS),
    ),
    (
        "one",
        (QUERY,),
        'SELECT * FROM "s" JOIN u ON true WHERE "x" = $1 GROUP BY "g" LIMIT 1',
        ["9"],
        Ok(ROW),
    ),
    ("get", ("t", "7"), 'SELECT * FROM "t" WHERE "id" = $1 LIMIT 1', ["7"], Ok(ROW)),
    ("get_by", ("t", "a", "1"), 'SELECT * FROM "t" WHERE "a" = $1 LIMIT 1', ["1"], Ok(ROW)),
    (
        "count",
        (QUERY.with_changes(groups=()),),
        'SELECT COUNT(*) FROM "s" JOIN u ON true WHERE "x" = $1',
        ["9"],
        Ok(7),
    ),
    (
        "exists",
        (QUERY,),
        'SELECT EXISTS(SELECT 1 FROM "s" JOIN u ON true WHERE "x" = $1 LIMIT 1)',
        ["9"],
        Ok(False),
    ),
    (
        "insert",
        ("t", FIELDS),
        'INSERT INTO "t" ("a", "b") VALUES ($1, $2) RETURNING *',
        ["1", "2"],
        Ok(ROW),
    ),
    (
        "insert_expr",
        ("t", EXPRESSIONS),
        'INSERT INTO "t" ("n", "m") VALUES (("n" + $1), $2) RETURNING *',
        ["5", "6"],
        Ok(ROW),
    ),
    (
        "update",
        ("t", "7", FIELDS),
        'UPDATE "t" SET "a" = $1, "b" = $2 WHERE "id" = $3 RETURNING *',
        ["1", "2", "7"],
        Ok(ROW),
    ),
    ("delete", ("t", "7"), 'DELETE FROM "t" WHERE "id" = $1 RETURNING *', ["7"], Ok(ROW)),
    (
        "update_where",
        ("t", FIELDS, CONDITIONS),
        'UPDATE "t" SET "a" = $1, "b" = $2 WHERE "x" = $3 RETURNING *',
        ["1", "2", "9"],
        Ok(ROW),
    ),
    (
        "update_where_expr",
        ("t", EXPRESSIONS, CONDITIONS),
        'UPDATE "t" SET "n" = ("n" + $1), "m" = $2 WHERE "x" = $3 RETURNING *',
        ["5", "6", "9"],
        Ok(ROW),
    ),
    (
        "delete_where_returning",
        ("t", CONDITIONS),
        'DELETE FROM "t" WHERE "x" = $1 RETURNING *',
        ["9"],
        Ok(ROWS),
    ),
    (
        "insert_or_update",
        ("t", row(k="1", v="2"), List.of("k"), List.of("v")),
        'INSERT INTO "t" ("k", "v") VALUES ($1, $2) ON CONFLICT ("k") DO UPDATE '
        'SET "v" = EXCLUDED."v" RETURNING *',
        ["1", "2"],
        Ok(ROW),
    ),
    (
        "insert_or_update_expr",
        ("t", row(k="1", v="2"), List.of("k", "l"), EXPRESSIONS),
        'INSERT INTO "t" ("k", "v") VALUES ($1, $2) ON CONFLICT ("k", "l") DO UPDATE '
        'SET "n" = ("n" + $3), "m" = $4 RETURNING *',
        ["1", "2", "5", "6"],
        Ok(ROW),
    ),
    ("query_raw", ("SELECT $1, $1", List.of("x")), "SELECT $1, $1", ["x"], Ok(ROWS)),
]


@pytest.mark.parametrize(("name", "arguments", "sql", "parameters", "result"), STATEMENTS)
def test_function_generates_the_expected_sql_and_result(
    name: str, arguments: tuple[Any, ...], sql: str, parameters: list[str], result: Any
) -> None:
    pool = RecordingPool(Ok(ROWS))
    assert finished(function(name)(None, pool, *arguments)) == result
    assert pool.recorded == [(sql, parameters)]


@pytest.mark.parametrize("name", [name for name, *_ in STATEMENTS])
def test_database_errors_are_propagated(name: str) -> None:
    arguments = next(arguments for other, arguments, *_ in STATEMENTS if other == name)
    pool = RecordingPool(Err("42P01\t\t\t\tno table"))
    assert finished(function(name)(None, pool, *arguments)) == Err("42P01\t\t\t\tno table")


def test_affected_row_count_is_returned() -> None:
    pool = RecordingPool(Ok(3), Ok(4))
    assert finished(repo.delete_where(None, pool, "t", CONDITIONS)) == Ok(3)
    assert finished(repo.execute_raw(None, pool, "VACUUM", List.of())) == Ok(4)
    assert pool.recorded == [('DELETE FROM "t" WHERE "x" = $1', ["9"]), ("VACUUM", [])]


ALL = query.from_("t")
REJECTED = [
    ("insert", ("t", NOTHING), "insert: no fields provided"),
    ("insert_expr", ("t", NOTHING), "insert_expr: no fields provided"),
    ("update", ("t", "1", NOTHING), "update: no fields provided"),
    ("update_where", ("t", NOTHING, CONDITIONS), "update_where: no fields provided"),
    ("update_where_expr", ("t", NOTHING, CONDITIONS), "update_where_expr: no fields provided"),
    ("insert_or_update", ("t", NOTHING, "k", "v"), "insert_or_update: no fields provided"),
    ("insert_or_update", ("t", FIELDS, "", "v"), "insert_or_update: no conflict targets provided"),
    ("insert_or_update", ("t", FIELDS, "k", ""), "insert_or_update: no update fields provided"),
    (
        "insert_or_update_expr",
        ("t", NOTHING, "k", EXPRESSIONS),
        "insert_or_update_expr: no fields provided",
    ),
    (
        "insert_or_update_expr",
        ("t", FIELDS, "", EXPRESSIONS),
        "insert_or_update_expr: no conflict targets provided",
    ),
    (
        "insert_or_update_expr",
        ("t", FIELDS, "k", NOTHING),
        "insert_or_update_expr: no update fields provided",
    ),
    ("update_where", ("t", FIELDS, ALL), "update_where: no WHERE conditions"),
    ("update_where_expr", ("t", EXPRESSIONS, ALL), "update_where_expr: no WHERE conditions"),
    ("delete_where", ("t", ALL), "delete_where: no WHERE conditions"),
    ("delete_where_returning", ("t", ALL), "delete_where_returning: no WHERE conditions"),
]


@pytest.mark.parametrize(("name", "arguments", "message"), REJECTED)
def test_invalid_arguments_are_rejected_before_any_statement_runs(
    name: str, arguments: tuple[Any, ...], message: str
) -> None:
    pool = RecordingPool()
    assert finished(function(name)(None, pool, *arguments)) == Err(message)
    assert pool.recorded == []


WITHOUT_ROWS = [
    ("one", (QUERY,), "not found"),
    ("get", ("t", "7"), "not found"),
    ("get_by", ("t", "a", "7"), "not found"),
    ("count", (QUERY.with_changes(groups=()),), "count returned no rows"),
    ("insert", ("t", FIELDS), "insert: no row returned"),
    ("update", ("t", "7", FIELDS), "update: no row returned (id not found)"),
    ("delete", ("t", "7"), "delete: no row returned (id not found)"),
    ("update_where", ("t", FIELDS, CONDITIONS), "update_where: no rows matched"),
]


@pytest.mark.parametrize(("name", "arguments", "message"), WITHOUT_ROWS)
def test_empty_result_is_an_error(name: str, arguments: tuple[Any, ...], message: str) -> None:
    assert finished(function(name)(None, RecordingPool(), *arguments)) == Err(message)


def function(name: str) -> Any:
    return getattr(repo, {"all": "all_"}.get(name, name))


# ---------------------------------------------------------------- transactions


def recorded(pool: RecordingPool) -> list[str]:
    return [sql for sql, _ in pool.recorded]


def test_transaction_commits_on_ok() -> None:
    pool = RecordingPool()
    given: list[Any] = []
    work = lambda connection: given.append(connection.session) or Ok("done")  # noqa: E731
    assert finished(repo.transaction(None, pool, work)) == Ok("done")
    assert given == [pool]
    assert recorded(pool) == ["checkout", "BEGIN", "COMMIT", "checkin"]


def test_transaction_rolls_back_on_err_or_panic() -> None:
    for work, result in (
        (lambda _: Err("no"), Err("no")),
        (lambda _: 1 // 0, Err("transaction aborted: panic in callback")),
    ):
        pool = RecordingPool()
        assert finished(repo.transaction(None, pool, work)) == result
        assert recorded(pool) == ["checkout", "BEGIN", "ROLLBACK", "checkin"]


def test_failed_commit_is_rolled_back() -> None:
    pool = RecordingPool(Ok(0), Err("40001\t\t\t\tserialization"))
    result = finished(repo.transaction(None, pool, lambda _: Ok(1)))
    assert result == Err("transaction: COMMIT failed")
    assert recorded(pool) == ["checkout", "BEGIN", "COMMIT", "ROLLBACK", "checkin"]


def test_failed_begin_releases_the_connection() -> None:
    pool = RecordingPool(Err("gone"))
    assert finished(repo.transaction(None, pool, lambda _: Ok(1))) == Err("BEGIN: gone")
    assert recorded(pool) == ["checkout", "BEGIN", "checkin"]


@pytest.mark.parametrize(("limit", "offset"), [(-1, 0), (0, -1)])
def test_orm_panics_for_a_computed_negative_limit_or_offset(limit: int, offset: int) -> None:
    with pytest.raises(Panic, match="must not be negative, but is -1"):
        orm.select("t", [], [], [], limit, offset)


def test_cached_sql_is_specific_to_its_dialect_table_and_columns() -> None:
    recorded = []
    for dialect in ("postgresql", "sqlite"):
        pool: Any = RecordingPool(dialect=dialect)
        for table, fields in (("t", row(a="1")), ("t", row(b="2")), ("u", row(a="3"))):
            finished(repo.insert(None, pool, table, fields))
        recorded += pool.recorded
    assert recorded == [
        (f'INSERT INTO "{table}" ("{name}") VALUES ({mark}1) RETURNING *', [text])
        for mark in "$?"
        for table, name, text in ("ta1", "tb2", "ua3")
    ]


def test_copy_of_a_query_has_every_clause() -> None:
    copy = QUERY.with_changes(**{name: name for name in QUERY.__slots__}).with_changes()
    assert [getattr(copy, name) for name in QUERY.__slots__] == [*QUERY.__slots__]
