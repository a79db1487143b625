"""A statement runs in the scheduler's thread only if it is short, and waits for nothing."""

import re
import sqlite3
from collections.abc import Callable, Iterator
from contextlib import closing
from itertools import count
from math import inf
from pathlib import Path
from typing import Any

import pytest

from meshrt.sql.parameters import to_parameter
from meshrt.sql.pool import open_pool
from meshrt.sql.sqlite import session
from meshrt.sql.sqlite.database import Database
from meshrt.sql.sqlite.plans import CACHE_SIZE
from meshrt.std import repo
from meshrt.values import Err, Map, Ok

SCHEMA = (
    "CREATE TABLE t (id INTEGER PRIMARY KEY, name TEXT UNIQUE, n INTEGER, at DEFAULT CURRENT_TIME)",
    "CREATE INDEX by_n ON t (n)",
    "CREATE TABLE counted (id INTEGER PRIMARY KEY AUTOINCREMENT, n)",
    "CREATE TABLE parent (id INTEGER PRIMARY KEY, n)",
    "CREATE TABLE child (id INTEGER PRIMARY KEY, parent REFERENCES parent)",
    "CREATE TABLE grandchild (child REFERENCES child)",
    "CREATE TABLE watched (n)",
    "CREATE TRIGGER watch AFTER INSERT ON watched BEGIN UPDATE t SET n = 0; END",
    "CREATE VIEW total AS SELECT count(*) AS n FROM t",
    "CREATE VIEW padded AS SELECT zeroblob(n) AS data FROM t",
    "INSERT INTO t (id, name, n) VALUES (1, 'a', 1), (2, 'b', 1)",
    "INSERT INTO parent VALUES (1, 1)",
)
INSERT = "INSERT INTO counted (n) VALUES (1)"
TRIGGER = "CREATE TRIGGER slow AFTER INSERT ON counted BEGIN UPDATE t SET n = 0; END"


def run(database: Database, *statements: str) -> None:
    for sql in statements:
        assert isinstance(database.execute(sql, ()), Ok), sql


@pytest.fixture
def memory() -> Iterator[Database]:
    with closing(Database(":memory:", strict=True)) as database:
        run(database, *SCHEMA)
        yield database


@pytest.fixture(params=["DELETE", "WAL"])
def pair(request: pytest.FixtureRequest, tmp_path: Path) -> Iterator[tuple[Database, Database]]:
    first, second = (Database(str(tmp_path / "db"), strict=True) for _ in range(2))
    with closing(first), closing(second):
        run(first, "PRAGMA synchronous = OFF", f"PRAGMA journal_mode = {request.param}", *SCHEMA)
        yield first, second


@pytest.mark.parametrize(
    ("sql", "rows"),
    [
        (INSERT, 1),
        ("; INSERT INTO t (name) VALUES (lower('C')) RETURNING *", 1),
        ("INSERT INTO t (name) VALUES ('a') ON CONFLICT (name) DO UPDATE SET n = n + 1", 1),
        ("INSERT OR REPLACE INTO t (id, name) VALUES (1, 'b')", 1),
        ("INSERT INTO parent (n) VALUES (2) RETURNING *", 1),
        ("INSERT INTO child (parent) VALUES (1)", 1),
        ("UPDATE t SET n = n + 1 WHERE name = 'a' RETURNING *", 1),
        ("UPDATE t SET n = 5 WHERE id = 9", 0),
        ("WITH one AS (SELECT 1) UPDATE t SET n = 5 WHERE id = 1", 1),
        ("DELETE FROM t WHERE id IN (1, 2, 3)", 2),
    ],
)
def test_write_without_a_loop_over_stored_rows_runs_inline(
    memory: Database, sql: str, rows: int
) -> None:
    assert memory.execute_inline(sql, ()) == Ok(rows)


@pytest.mark.parametrize(
    "sql",
    [
        "DELETE FROM t",
        "UPDATE t SET at = 0",
        "UPDATE t SET at = 0 WHERE n = 1",
        "INSERT INTO counted (n) SELECT n FROM t",
        "INSERT INTO watched VALUES (1)",
        "INSERT INTO counted (n) VALUES (randomblob(9))",
        "DELETE FROM parent WHERE id = 1",
        "INSERT INTO child (parent) VALUES (1) RETURNING *",
        "WITH s(i) AS (SELECT 1 UNION SELECT i FROM s) INSERT INTO parent (n) SELECT i FROM s",
        "CREATE INDEX by_time ON t (at)",
        "VACUUM",
        "SELECT * FROM total",
        "SELECT * FROM padded",
        "SELECT * FROM t WHERE name LIKE '%a%'",
        "SELECT name -> 'a' FROM t",
        "SELECT * FROM json_each('[1]')",
        "SELECT x'ff' FROM t WHERE name LIKE 'a'",
    ],
)
def test_statement_that_may_be_slow_is_not_started(memory: Database, sql: str) -> None:
    run(memory, "BEGIN", INSERT)
    changes = memory._connection.total_changes
    assert memory.execute_inline(sql, ()) is None
    assert memory.select_inline(sql, ()) is None
    assert memory.in_transaction
    assert memory._connection.total_changes == changes


def test_write_with_nested_loops_over_lists_is_not_started(memory: Database) -> None:
    run(memory, "CREATE TABLE grid (x, y, n, PRIMARY KEY (x, y)) WITHOUT ROWID", "BEGIN")
    sql = "UPDATE grid SET n = 0 WHERE x IN (1, 2, 3) AND y IN (1, 2, 3)"
    assert memory.execute_inline(sql, ()) is None


def test_write_of_a_long_value_is_not_started(memory: Database) -> None:
    sql = "INSERT INTO counted (n) VALUES (?)"
    assert memory.execute_inline(sql, ["a"]) == Ok(1)
    assert memory.execute_inline(sql, ["a" * 1_000_000]) is None


def test_settings_that_add_a_loop_take_effect(memory: Database) -> None:
    delete, insert = (
        "DELETE FROM parent WHERE id = 7",
        "INSERT INTO parent VALUES (2, 2) RETURNING *",
    )
    run(memory, "PRAGMA foreign_keys = OFF", "BEGIN")
    assert memory.execute_inline(delete, ()) == Ok(0)
    run(memory, "COMMIT", "PRAGMA foreign_keys = ON", "BEGIN")
    assert memory.execute_inline(delete, ()) is None
    run(memory, "PRAGMA defer_foreign_keys = ON")
    assert memory.execute_inline(insert, ()) is None


def test_interrupted_query_keeps_the_work_of_its_transaction(memory: Database) -> None:
    endless = "WITH s(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM s) SELECT max(i) FROM s"
    assert memory.execute_inline("BEGIN", ()) == Ok(0)
    assert memory.execute_inline(INSERT, ()) == Ok(1)
    assert memory.select_inline(endless, ()) is None
    assert memory.execute_inline("COMMIT", ()) == Ok(0)
    assert memory.select_inline("SELECT sum(n) AS n FROM counted", ()) == (["n"], [(1,)])


def test_error_of_an_inline_write_is_final(memory: Database) -> None:
    run(memory, "BEGIN", INSERT)
    found = memory.execute_inline("INSERT OR ROLLBACK INTO t (id) VALUES (1)", ())
    assert found == Err("UNIQUE constraint failed: t.id")
    assert memory.execute_inline("ROLLBACK", ()) is None
    assert memory.select_inline(INSERT, ()) == Err("current transaction is aborted")


def test_schema_is_read_again_after_an_error_has_rolled_it_back(memory: Database) -> None:
    run(memory, TRIGGER, "BEGIN", "DROP TRIGGER slow")
    assert memory.execute_inline(INSERT, ()) == Ok(1)
    assert isinstance(memory.execute("INSERT OR ROLLBACK INTO t (id) VALUES (1)", ()), Err)
    run(memory, "ROLLBACK")
    assert memory.execute_inline(INSERT, ()) is None


def test_file_is_written_inline_only_between_begin_and_commit(pair: tuple[Database, ...]) -> None:
    database, other = pair
    assert database.execute_inline(INSERT, ()) is None
    assert database.execute_inline("BEGIN", ()) == Ok(0)
    assert other.execute_inline("BEGIN", ()) is None
    assert not other.in_transaction
    assert database.execute_inline(INSERT, ()) == Ok(1)
    assert database.execute_inline("COMMIT", ()) is None
    run(database, "COMMIT")
    assert other.select("SELECT n FROM counted", ()) == (["n"], [(1,)])


def test_deferred_transaction_takes_its_lock_in_the_thread(pair: tuple[Database, ...]) -> None:
    database, other = pair
    assert database.execute_inline("BEGIN DEFERRED", ()) == Ok(0)
    assert database.execute_inline(INSERT, ()) is None
    run(other, TRIGGER)
    run(database, "UPDATE t SET n = 2")
    assert database.execute_inline("UPDATE t SET n = 3 WHERE id = 1", ()) == Ok(1)
    assert database.execute_inline(INSERT, ()) is None


def test_write_to_a_temporary_table_is_not_taken_for_the_lock(pair: tuple[Database, ...]) -> None:
    database, _ = pair
    run(database, "CREATE TEMP TABLE notes (n)", "BEGIN DEFERRED", "INSERT INTO notes VALUES (1)")
    assert database.execute_inline(INSERT, ()) is None


def test_trigger_from_another_connection_ends_inline_writes(pair: tuple[Database, ...]) -> None:
    database, other = pair
    run(database, "BEGIN")
    assert database.execute_inline(INSERT, ()) == Ok(1)
    run(database, "COMMIT")
    run(other, TRIGGER)
    run(database, "BEGIN")
    assert database.execute_inline(INSERT, ()) is None


def test_attached_file_is_not_written_inline(memory: Database, tmp_path: Path) -> None:
    run(memory, f"ATTACH '{tmp_path}/db' AS file", "CREATE TABLE file.kept (n)", "BEGIN")
    assert memory.execute_inline("INSERT INTO kept VALUES (1)", ()) is None
    assert memory.execute_inline("COMMIT", ()) is None


def test_inline_writes_beyond_the_page_cache_do_not_touch_the_file(tmp_path: Path) -> None:
    with closing(Database(str(tmp_path / "db"))) as database:
        run(database, "CREATE TABLE t (data)", "BEGIN")
        size = (tmp_path / "db").stat().st_size
        for _ in range(50):
            assert database.execute_inline("INSERT INTO t VALUES (?)", ["a" * 100_000]) == Ok(1)
        assert (tmp_path / "db").stat().st_size == size
        assert database.select("PRAGMA cache_spill", ()) != (["cache_spill"], [(0,)])


def test_busy_timeout_of_the_program_survives_an_inline_statement(memory: Database) -> None:
    run(memory, "PRAGMA busy_timeout = 123")
    assert memory.execute_inline(INSERT, ()) == Ok(1)
    assert memory.select("PRAGMA busy_timeout", ()) == (["timeout"], [(123,)])


def test_repeated_statement_is_all_that_sqlite_runs(pair: tuple[Database, ...]) -> None:
    database, _ = pair
    sql, traced = "UPDATE t SET n = ? WHERE id = ?", list[str]()
    for _ in range(2):
        traced.clear()
        database._connection.set_trace_callback(traced.append)
        run(database, "BEGIN")
        for n in range(3):
            assert database.execute_inline(sql, [to_parameter(n, "Int"), "1"]) == Ok(1)
        run(database, "COMMIT")
    others = [text for text in traced if not re.search("busy_timeout|cache_spill|UPDATE", text)]
    assert others == ["BEGIN IMMEDIATE", "PRAGMA schema_version", "COMMIT"]


def test_caches_are_bounded(memory: Database) -> None:
    for n in range(CACHE_SIZE + 10):
        memory.select(f"SELECT {n}", ())
    assert len(memory._plans) == CACHE_SIZE
    sql = f"SELECT {', '.join('?' * 7)}"
    for n in range(128):
        memory.select(sql, [("a", "1")[int(bit)] for bit in f"{n:07b}"])
    assert len(memory._plans[sql]._forms) == 64


@pytest.mark.parametrize("number", [1.5, 0.1 + 0.2, 3.0, -0.0, 2.0**53, 1e18 + 128, 1e-320, 1e300])
@pytest.mark.parametrize("declared", ["REAL", "NUMERIC", "TEXT", ""])
def test_float_is_bound_like_a_decimal_with_its_text(number: Any, declared: str) -> None:
    text = to_parameter(number, "Float")
    with closing(Database(":memory:")) as database:
        run(database, f"CREATE TABLE t (x {declared})")
        found = [
            repr(database.select("INSERT INTO t VALUES (?) RETURNING x", [parameter]))
            for parameter in (text, type(text)(text, "Decimal"), number)
        ]
    assert found[0] == found[1] == found[2]


def test_short_statements_of_a_pool_do_not_reach_its_thread(
    in_process: Callable[..., Any], monkeypatch: pytest.MonkeyPatch
) -> None:
    def main(me: Any) -> Any:
        pool = (yield from open_pool(me, "sqlite::memory:", 1, 1, 1000))._0
        yield from pool.execute(me, SCHEMA[0], [])
        with monkeypatch.context() as patch:
            patch.delattr(session._Worker, "request")
            yield from repo.insert(me, pool, "t", Map({"name": "a"}))
            yield from repo.update(me, pool, "t", "1", Map({"n": "7"}))
            yield from pool.execute(me, "UPDATE t SET n = n + 1 WHERE id = 1", [])
            return (yield from repo.get(me, pool, "t", "1"))._0["n"]

    assert in_process(main) == "8"


def test_sqlite_rolls_back_the_transaction_of_an_interrupted_write() -> None:
    """This is why a write is classified, instead of being tried with a time budget."""
    with closing(sqlite3.connect(":memory:", isolation_level=None)) as connection:
        connection.executescript("CREATE TABLE t (n); BEGIN; INSERT INTO t VALUES (1)")
        connection.set_progress_handler(lambda: True, 100)
        with pytest.raises(sqlite3.OperationalError, match="interrupted"):
            connection.execute(
                "WITH s(i) AS (SELECT 1 UNION ALL SELECT i FROM s) INSERT INTO t SELECT i FROM s"
            )
        assert not connection.in_transaction


def test_short_loop_in_memory_is_committed_inline(memory: Database) -> None:
    assert memory.execute_inline("UPDATE t SET at = 7 WHERE n = 1", ()) == Ok(2)
    assert not memory.in_transaction
    assert memory.select("SELECT sum(at) AS s FROM t", ()) == (["s"], [(14,)])


@pytest.mark.parametrize("returning", ["", " RETURNING id"])
def test_write_that_is_interrupted_at_any_point_has_no_effect(
    memory: Database, returning: str
) -> None:
    sql = f"UPDATE t SET n = n + 1{returning}"
    memory.select_inline(sql, ())

    def interrupt() -> bool:
        nonlocal steps_left
        steps_left -= memory._until != inf
        return steps_left < 0 and memory._until != inf

    memory._connection.set_progress_handler(interrupt, 1)
    for steps in count():
        steps_left = steps
        memory._plans[sql]._unchanged.slow_until = 0.0
        result = memory.select_inline(sql, ())
        assert not memory.in_transaction
        n = 2 if result is None else 3
        assert memory.select("SELECT n FROM t", ()) == (["n"], [(n,), (n,)])
        if result is not None:
            break
    assert steps > 10


@pytest.mark.parametrize(
    "sql",
    [
        "UPDATE OR FAIL t SET name = 'c'",
        "UPDATE OR ABORT t SET name = 'c'",
        "UPDATE OR ROLLBACK t SET name = 'c'",
        "INSERT INTO late SELECT id FROM t",
    ],
)
def test_failing_loop_in_memory_has_the_same_effect_inline(sql: str) -> None:
    late = "CREATE TABLE late (id REFERENCES parent DEFERRABLE INITIALLY DEFERRED)"
    found = []
    for method in (Database.execute, Database.execute_inline):
        with closing(Database(":memory:", strict=True)) as database:
            run(database, *SCHEMA, late)
            error = method(database, sql, ())
            assert isinstance(error, Err)
            assert not database.in_transaction
            found.append(
                (error, database.select("SELECT name FROM t UNION SELECT * FROM late", ()))
            )
    assert found[0] == found[1]


def test_loop_without_a_journal_is_not_started(memory: Database) -> None:
    run(memory, "PRAGMA journal_mode = OFF")
    assert memory.execute_inline("UPDATE t SET at = 7", ()) is None
    run(memory, "PRAGMA journal_mode = MEMORY", "CREATE TEMP TABLE notes (n)")
    run(memory, "PRAGMA temp.journal_mode = OFF")
    assert memory.execute_inline("UPDATE notes SET n = 7", ()) is None


def test_invalid_parameter_is_not_blamed_on_the_previous_error(memory: Database) -> None:
    for _ in range(2):
        assert memory.select_inline("SELECT * FROM gone", ()) == Err("no such table: gone")
        found = memory.select_inline("SELECT ?", ["\ud800"])
        assert found == Err("the statement or a parameter is not valid Unicode")


def test_slow_query_is_not_tried_again_at_once(
    memory: Database, monkeypatch: pytest.MonkeyPatch
) -> None:
    clock = count()
    monkeypatch.setattr("meshrt.sql.sqlite.database.thread_time", lambda: 100 * next(clock))
    endless = "WITH s(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM s) SELECT max(i) FROM s"
    traced: list[str] = []
    memory._connection.set_trace_callback(traced.append)
    assert [memory.select_inline(endless, ()) for _ in range(5)] == [None] * 5
    assert traced.count(endless) == 2


def test_explain_is_compiled_for_the_current_schema(pair: tuple[Database, ...]) -> None:
    """SQLite would list the old program, with pointers into the schema that it has freed."""
    database, other = pair
    sql = "EXPLAIN QUERY PLAN SELECT * FROM t WHERE n = 1"
    assert "by_n" in str(database.select(sql, ()))
    run(other, "DROP INDEX by_n")
    run(database, INSERT)
    assert "by_n" not in str(database.select(sql, ()))


def test_query_that_another_connection_has_made_slow_is_interrupted(
    pair: tuple[Database, ...],
) -> None:
    database, other = pair
    sql = "SELECT n FROM parent WHERE id = 1"
    assert database.select_inline(sql, ()) == (["n"], [(1,)])
    slow = "WITH s(i) AS (SELECT 1 UNION ALL SELECT i + 1 FROM s LIMIT 2000000) SELECT i, i FROM s"
    run(other, "DROP TABLE parent", f"CREATE VIEW parent (id, n) AS {slow}")
    assert database.select_inline(sql, ()) is None


def test_long_value_is_read_in_the_thread(memory: Database) -> None:
    run(memory, "BEGIN", "UPDATE parent SET n = zeroblob(2000000)")
    sql = "SELECT n FROM parent WHERE id = 1"
    assert memory.select_inline(sql, ()) is None
    assert memory.execute_inline("UPDATE parent SET n = n WHERE id = 1", ()) == Ok(1)
    assert memory.select(sql, ()) == (["n"], [(bytes(2_000_000),)])


@pytest.mark.parametrize("function", ["last_insert_rowid", "changes"])
def test_loop_that_reads_what_an_interrupt_changes_is_not_started(
    memory: Database, function: str
) -> None:
    sql = f"INSERT INTO counted (n) SELECT (SELECT {function}()) FROM t"
    assert memory.execute_inline(sql, ()) is None


def test_large_transaction_continues_in_the_thread(pair: tuple[Database, ...]) -> None:
    database, _ = pair
    sql, value = "INSERT INTO counted (n) VALUES (?)", ["a" * 200_000]
    for _ in range(2):
        assert database.execute_inline("BEGIN", ()) == Ok(0)
        assert 50 < sum(database.execute_inline(sql, value) == Ok(1) for _ in range(100)) < 100
        run(database, "COMMIT")


def test_many_writes_to_a_small_file_stay_inline(pair: tuple[Database, ...]) -> None:
    database, _ = pair
    run(database, "BEGIN")
    assert all(database.execute_inline(INSERT, ()) == Ok(1) for _ in range(5_000))


@pytest.mark.parametrize("is_disabled", [False, True])
def test_only_the_thread_writes_pages_early(tmp_path: Path, is_disabled: bool) -> None:
    with closing(Database(str(tmp_path / "db"))) as database:
        run(database, *["PRAGMA cache_spill = OFF"] * is_disabled, "CREATE TABLE t (data)")
        size = (tmp_path / "db").stat().st_size
        assert database.execute_inline("BEGIN", ()) == Ok(0)
        run(database, "INSERT INTO t VALUES (zeroblob(4000000))")
        assert ((tmp_path / "db").stat().st_size == size) is is_disabled
        size = (tmp_path / "db").stat().st_size
        database.execute_inline("UPDATE t SET data = data || data WHERE rowid = 1", ())
        assert (tmp_path / "db").stat().st_size == size
