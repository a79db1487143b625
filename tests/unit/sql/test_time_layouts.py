"""SQLite sorts, groups and identifies timestamps by time if their text has several layouts."""

from __future__ import annotations

import sqlite3
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from typing import Any

import pytest

from meshrt.sql.parameters import instant_parameter
from meshrt.sql.sqlite.binding import Binder
from meshrt.sql.sqlite.parameter_types import ParameterTypeError
from meshrt.sql.sqlite.statement_scanner import statement
from meshrt.sql.timestamps import parse_timestamp

EARLY, LATE = "2026-01-02T01:00:00.123Z", "2026-01-02T01:00:00.123456Z"
RANKS = {
    LATE: 2,
    "2026-01-02 02:00:00": 3,
    EARLY: 1,
    "2026-01-02T03:00:00+01:00": 3,
    "2026-01-02T01:00:00Z": 0,
    "2026-01-02 03:00:00.5": 4,
    None: None,
}
NEWEST = "SELECT at FROM t ORDER BY at DESC LIMIT 1"


class Connection(sqlite3.Connection):
    """A connection on which `run` is a statement of Mesh, and `execute` one of another program."""

    def __init__(self, path: Path | str = ":memory:") -> None:
        super().__init__(path, isolation_level=None)
        self.execute("PRAGMA synchronous = OFF")
        self.binder = Binder(self, True)

    def run(self, sql: str, *times: str) -> list[Any]:
        parameters = [instant_parameter(parse_timestamp(text)) for text in times]
        return self.binder.run(statement(sql), parameters, list)

    def instructions(self, sql: str, *times: str) -> int:
        calls: list[None] = []
        self.set_progress_handler(lambda: calls.append(None), 10)
        self.run(sql, *times)
        self.set_progress_handler(None, 0)
        return 10 * len(calls)

    def fill(self, options: str = "") -> None:
        self.executescript(f"""
            CREATE TABLE t (id INTEGER PRIMARY KEY, at DATETIME, done DATETIME) {options};
            WITH n (id) AS (SELECT 1 UNION ALL SELECT id + 1 FROM n LIMIT 10000)
            INSERT INTO t (id, at)
            SELECT id, iif(id = 7000, '{EARLY}', '2025-01-01T00:00:00.000Z') FROM n;
            CREATE INDEX by_time ON t (at)""")


@pytest.fixture
def db(tmp_path: Path) -> Iterator[Connection]:
    with closing(Connection(tmp_path / "db")) as connection:
        yield connection


@pytest.fixture
def other(tmp_path: Path) -> Iterator[Connection]:
    with closing(Connection(tmp_path / "db")) as connection:
        yield connection


@pytest.mark.parametrize(
    "sql",
    [
        "SELECT id FROM t ORDER BY at DESC NULLS FIRST, id LIMIT 5",
        "SELECT id, count(*) FROM t GROUP BY id ORDER BY t.at, id",
        "SELECT id, at AS stamp FROM t ORDER BY stamp, 1",
        "SELECT -id AS at FROM t ORDER BY at",
        "SELECT * FROM t ORDER BY 2, 1",
        "SELECT a.* FROM t a JOIN t b ON a.at < b.at ORDER BY at, id",
        "SELECT id, max(at) FROM t",
        "SELECT min(at), count(DISTINCT at), max(at) FILTER (WHERE id < 4) FROM t",
        "SELECT at, count(*) FROM t GROUP BY 1 ORDER BY max(at)",
        "SELECT DISTINCT at FROM t ORDER BY at",
        "SELECT at FROM t UNION SELECT at FROM t ORDER BY 1",
        "SELECT * FROM t UNION ALL SELECT * FROM t ORDER BY at, id",
        "SELECT * FROM (SELECT NULL AS stamp UNION ALL SELECT at FROM t) ORDER BY stamp",
        "SELECT id, rank() OVER (ORDER BY at) FROM t ORDER BY id",
        "SELECT * FROM main.newest",
        "WITH RECURSIVE c AS (SELECT * FROM renamed) SELECT * FROM c ORDER BY stamp, number",
        "DELETE FROM t WHERE id NOT IN (SELECT number FROM newest) RETURNING id",
        "INSERT INTO t SELECT 9, max(at) FROM t RETURNING at",
        "UPDATE t SET at = (SELECT max(at) FROM t) WHERE id = 1 RETURNING at",
    ],
)
def test_irregular_column_behaves_like_numbers(db: Connection, sql: str) -> None:
    def table(cursor: sqlite3.Cursor) -> Any:
        rows = [[ranks[parse_timestamp(v)] if isinstance(v, str) else v for v in r] for r in cursor]
        return cursor.description, rows

    ranks = {parse_timestamp(text): rank for text, rank in RANKS.items() if text}
    with closing(Connection()) as reference:
        for each, values in ((db, RANKS), (reference, RANKS.values())):
            each.executescript("""
                CREATE TABLE t (id INTEGER PRIMARY KEY, at DATETIME);
                CREATE INDEX by_time ON t (at);
                CREATE VIEW renamed (number, stamp) AS SELECT * FROM t;
                CREATE VIEW newest AS SELECT * FROM renamed ORDER BY stamp DESC, 1 LIMIT 4""")
            each.executemany("INSERT INTO t (at) VALUES (?)", zip(values))
        assert db.binder.run(statement(sql), [], table) == table(reference.execute(sql))


@pytest.mark.parametrize("options", ["", "WITHOUT ROWID"])
@pytest.mark.parametrize("value", ["?", "trim(?)"])
def test_other_connection_sees_the_second_layout(
    db: Connection, other: Connection, options: str, value: str
) -> None:
    db.fill(options)
    for time in (EARLY, LATE, EARLY, LATE):
        other.run(f"UPDATE t SET at = {value} WHERE id = 5000", time)
        assert db.run(NEWEST) == other.run(NEWEST) == [(time,)]


def test_other_connection_sees_the_first_timestamp(db: Connection, other: Connection) -> None:
    db.fill()
    sql = "SELECT id FROM t WHERE done > at"
    assert db.run(sql) == []
    other.run("UPDATE t SET done = '2026-01-02 02:00:00' WHERE id = 5000")
    assert db.run(sql) == [(5000,)]


def test_other_connection_sees_a_copied_layout(db: Connection, other: Connection) -> None:
    db.fill()
    db.run(NEWEST)
    other.run("REPLACE INTO t SELECT * FROM (SELECT 5000, ?, NULL)", LATE)
    assert db.run(NEWEST) == [(LATE,)]


def test_layout_of_a_trigger_is_expected(db: Connection) -> None:
    db.fill()
    db.run("""CREATE TRIGGER touch AFTER DELETE ON t
        BEGIN UPDATE t SET at = datetime('2026-01-02 02:00') WHERE id = 5000; END""")
    db.run(NEWEST)
    db.run("DELETE FROM t WHERE id = 1")
    assert db.run(NEWEST) == [("2026-01-02 02:00:00",)]


def test_write_without_a_new_layout_keeps_the_schema_version(db: Connection) -> None:
    db.fill()
    version = db.run("PRAGMA schema_version")
    db.run("UPDATE t SET done = coalesce(NULL, done), at = coalesce(at, ?) WHERE id = 1", LATE)
    db.run("REPLACE INTO t SELECT * FROM t WHERE id = 1")
    assert db.run("PRAGMA schema_version") == version


def test_rows_of_another_program_are_found(db: Connection) -> None:
    db.fill()
    db.run(NEWEST)
    db.execute("INSERT INTO t (at) VALUES (?)", [LATE])
    assert db.run(NEWEST) == [(LATE,)]
    db.execute("DELETE FROM t WHERE at = ?", [LATE])
    db.run(NEWEST)
    db.execute("UPDATE t SET at = ? WHERE id = 5000", [LATE])
    assert [db.run(NEWEST) for _ in range(11)][-1] == [(LATE,)]


def test_rollback_restores_the_second_layout(db: Connection) -> None:
    db.fill()
    db.run("UPDATE t SET at = ? WHERE id = 5000", LATE)
    for sql in ("BEGIN", "DELETE FROM t WHERE id = 5000", NEWEST, "ROLLBACK"):
        db.run(sql)
    assert db.run(NEWEST) == [(LATE,)]


@pytest.mark.parametrize("options", ["", "WITHOUT ROWID"])
def test_statements_do_not_scan_the_table_each_time(db: Connection, options: str) -> None:
    db.fill(options)
    db.run("CREATE UNIQUE INDEX by_key ON t (id, at)")
    for sql, *times in ([NEWEST], ["REPLACE INTO t (id, at) VALUES (20000, ?)", LATE]):
        assert [db.instructions(sql, *times) for _ in range(3)][-1] < 10_000


@pytest.mark.parametrize("key", ["at", "device, at", "at, device"])
@pytest.mark.parametrize(
    "stored",
    [
        *("2026-01-02T01:00:00Z", "2026-01-02 01:00:00.000000", "2026-01-02T01:00:00.120000+00:00"),
        *("2026-01-02 01:00:00.123000", "2026-01-01 23:00:00-05:00", LATE),
    ],
)
def test_unique_key_has_a_time_only_once(db: Connection, key: str, stored: str) -> None:
    db.run(f"CREATE TABLE t (device, at DATETIME, n DEFAULT 1, UNIQUE ({key}))")
    db.execute("INSERT INTO t VALUES (1, ?, 1)", [stored])
    for source in ("VALUES (1, ?)", "SELECT device, trim(?) FROM t WHERE true"):
        db.run(f"INSERT INTO t (device, at) {source} ON CONFLICT DO UPDATE SET n = n + 1", stored)
    assert db.run("SELECT at, n FROM t") == [(stored, 3)]
    db.run("INSERT INTO t VALUES (1, ?, 0)", "2026-01-02T01:00:00.123001Z")
    with pytest.raises(sqlite3.IntegrityError):
        db.run("UPDATE t SET at = ? WHERE n = 0", stored)


SESSIONS = """CREATE TABLE sessions (
    created DATETIME DEFAULT (datetime('2026-01-02 02:00')), expires DATETIME {})"""


def test_view_compares_by_time(db: Connection) -> None:
    db.run(SESSIONS.format(""))
    db.run("CREATE VIEW active AS SELECT * FROM sessions WHERE expires > created")
    db.run("INSERT INTO sessions (expires) VALUES (?), (?)", EARLY, "2026-01-02 03:00")
    assert db.run("SELECT count(*) FROM active") == [(1,)]
    with pytest.raises(ParameterTypeError, match="several tables have the name sessions"):
        db.run("WITH sessions AS (SELECT 1 AS created, 2 AS expires) SELECT * FROM active")


def test_empty_column_gets_the_form_that_its_constraint_needs(db: Connection) -> None:
    db.run(SESSIONS.format("CHECK (expires > created)"))
    for _ in range(2):
        with pytest.raises(sqlite3.IntegrityError):
            db.run("INSERT INTO sessions (expires) VALUES (?)", EARLY)
        db.run("INSERT INTO sessions (expires) VALUES (?)", "2026-01-02 03:00")


def test_trigger_does_not_run_until_the_column_is_converted(db: Connection) -> None:
    db.run(SESSIONS.format(""))
    db.run("INSERT INTO sessions (expires) VALUES (?)", EARLY)
    db.executescript("""CREATE TABLE ticks (n, note);
        CREATE TRIGGER purge AFTER UPDATE OF n ON ticks
        BEGIN DELETE FROM sessions WHERE expires < created; END""")
    db.run("INSERT INTO ticks VALUES (1, '')")
    db.run("UPDATE ticks SET note = 'unrelated'")
    with pytest.raises(ParameterTypeError, match="purge compares expires and created") as error:
        db.run("UPDATE ticks SET n = 2")
    db.run(str(error.value).partition("once: ")[2])
    db.run("UPDATE ticks SET n = 2")
    assert db.run("SELECT * FROM sessions") == []


def test_constraint_and_foreign_key_compare_microseconds(db: Connection) -> None:
    db.executescript("""PRAGMA foreign_keys = ON;
        CREATE TABLE t (a DATETIME PRIMARY KEY, b DATETIME CHECK (a < b));
        CREATE TABLE u (a DATETIME REFERENCES t)""")
    db.run("INSERT INTO t VALUES (?, ?)", EARLY, LATE)
    db.run("INSERT INTO u VALUES (?)", EARLY)
    with pytest.raises(sqlite3.IntegrityError):
        db.run("INSERT INTO t VALUES (?, ?)", LATE, EARLY)


def test_constraint_rejects_only_the_writes_that_it_cannot_compare(db: Connection) -> None:
    db.executescript(f"""CREATE TABLE t (a DATETIME, b DATETIME CHECK (a <= b), note);
        INSERT INTO t VALUES ('{EARLY}', '{EARLY}', '')""")
    with pytest.raises(ParameterTypeError, match="table t compares a and b"):
        db.run("INSERT INTO t (a, b) VALUES (?, ?)", LATE, EARLY)
    db.run("INSERT INTO t (a) VALUES (?)", LATE)
    db.run("UPDATE t SET note = 'unrelated'")


@pytest.mark.parametrize("update", ["max(at, excluded.at)", "excluded.at WHERE excluded.at > at"])
@pytest.mark.parametrize("times", [(EARLY, LATE), (LATE, EARLY)])
def test_upsert_keeps_the_later_time(db: Connection, update: str, times: tuple[str, str]) -> None:
    db.run("CREATE TABLE t (id PRIMARY KEY, at DATETIME)")
    for time in times:
        db.run(f"INSERT INTO t VALUES (1, ?) ON CONFLICT DO UPDATE SET at = {update}", time)
    assert db.run(NEWEST) == [(LATE,)]


@pytest.mark.parametrize(
    "key",
    ["(lower(name) DESC, at)", "(name COLLATE NOCASE, at) WHERE n > 0", "(n, name, done, at)"],
)
def test_lookup_uses_any_unique_index(db: Connection, key: str) -> None:
    db.fill()
    db.executescript(f"""CREATE TABLE u (name TEXT, n DEFAULT 1, at DATETIME, done DATETIME);
        INSERT INTO u SELECT id, 1, '2026-01-02T00:00:00Z', '2026-01-02T00:00:00Z' FROM t;
        CREATE UNIQUE INDEX by_key ON u {key}""")
    sql = "INSERT OR IGNORE INTO u (name, at, done) VALUES (9999, ?1, ?1)"
    assert [db.instructions(sql, "2026-01-02") for _ in range(2)][-1] < 10_000
    assert db.run("SELECT count(*) FROM u") == [(10_000,)]


@pytest.mark.parametrize("join", ["a JOIN b USING (at)", "a NATURAL JOIN b"])
def test_implicit_join_of_two_forms_is_rejected(db: Connection, join: str) -> None:
    for name in "ab":
        db.run(f"CREATE TABLE {name} (at DATETIME)")
        db.run(f"INSERT INTO {name} VALUES (?)", EARLY)
    assert db.run(f"SELECT * FROM {join}") == [(EARLY,)]
    db.run("UPDATE a SET at = datetime(at)")
    with pytest.raises(ParameterTypeError, match="write ON"):
        db.run(f"SELECT * FROM {join}")


@pytest.mark.parametrize(
    "source",
    [
        "SELECT number FROM s UNION ALL SELECT '007' UNION ALL SELECT 9007199254740993",
        "VALUES ((SELECT number FROM s)), ('007'), (9007199254740993)",
        "SELECT * FROM (SELECT CAST(1 AS INTEGER) UNION ALL SELECT '007')",
    ],
)
def test_conversion_changes_no_other_column(db: Connection, source: str) -> None:
    db.executescript(f"""CREATE TABLE s (number REAL); INSERT INTO s VALUES (1.5);
        CREATE TABLE t (code, at DEFAULT CURRENT_TIMESTAMP);
        CREATE TABLE plain (code); INSERT INTO plain {source}""")
    db.run(f"INSERT INTO t (code) {source}")
    assert db.run("SELECT quote(code) FROM t") == db.run("SELECT quote(code) FROM plain")


def test_hidden_table_does_not_affect_an_insert(db: Connection) -> None:
    db.executescript("CREATE TABLE t (a DATETIME, b); CREATE TEMP TABLE t (b, a)")
    assert db.run("INSERT INTO t VALUES (?, 1) RETURNING b", EARLY) == [(EARLY,)]


@pytest.mark.parametrize(
    "step",
    [
        "UPDATE latest SET at = max(ifnull(at, NEW.end), NEW.end)",
        "UPDATE latest SET at = CASE WHEN NEW.end < at THEN at ELSE NEW.end END",
        "UPDATE latest SET at = (SELECT * FROM newest)",
        "INSERT INTO latest VALUES (1, NEW.end) ON CONFLICT DO UPDATE SET at = excluded.at"
        " WHERE at ISNULL OR excluded.at > at",
    ],
)
def test_trigger_orders_datetimes(db: Connection, step: str) -> None:
    db.executescript(f"""CREATE TABLE t (end DATETIME);
        CREATE TABLE latest (id UNIQUE, at DATETIME);
        CREATE VIEW newest AS SELECT end FROM t ORDER BY end DESC;
        CREATE TRIGGER record AFTER INSERT ON t BEGIN {step}; END;
        INSERT INTO latest VALUES (1, NULL)""")
    db.run("INSERT INTO t VALUES (?), (?)", LATE, EARLY)
    assert db.run("SELECT at = ? FROM latest", LATE) == [(1,)]


@pytest.mark.parametrize(
    "assignment", ["(by, b) = (SELECT 1, ?)", "by = 1, b = ?", "b = strftime('%Y-%m-%dT%H:%MZ', ?)"]
)
def test_each_assignment_is_converted(db: Connection, assignment: str) -> None:
    db.run("CREATE TABLE t (by, a DATETIME, b DATETIME CHECK (a < b))")
    db.run("INSERT INTO t (a) VALUES (?)", LATE)
    with pytest.raises(sqlite3.IntegrityError):
        db.run(f"UPDATE t SET {assignment}", EARLY)


def test_default_that_replaces_null_is_converted(db: Connection) -> None:
    db.run("CREATE TABLE t (at DATETIME NOT NULL DEFAULT CURRENT_TIMESTAMP)")
    db.run("INSERT INTO t VALUES (?)", EARLY)
    assert db.run("REPLACE INTO t VALUES (NULL) RETURNING substr(at, 11, 1)") == [("T",)]


@pytest.mark.parametrize(
    ("sql", "remedy"),
    [
        ("INSERT INTO v VALUES (?)", "write to the table"),
        ("INSERT INTO t (at, n) VALUES (?, 1), (NULL, last_insert_rowid())", "pass the id"),
        ("INSERT INTO t (at, `true`) VALUES (?, 1)", "rename it"),
    ],
)
def test_write_that_cannot_be_converted_is_rejected(db: Connection, sql: str, remedy: str) -> None:
    db.executescript("""CREATE TABLE t (at DATETIME UNIQUE, n, `true`);
        INSERT INTO t (at) VALUES (CURRENT_TIMESTAMP); CREATE VIEW v AS SELECT at FROM t;
        CREATE TRIGGER pass INSTEAD OF INSERT ON v
        BEGIN INSERT INTO t (at) VALUES (NEW.at); END""")
    with pytest.raises(ParameterTypeError, match=remedy):
        db.run(sql, EARLY)


def test_layout_that_a_trigger_copies_is_expected(db: Connection) -> None:
    db.fill()
    db.executescript("""CREATE TABLE u (at DATETIME); CREATE TRIGGER copy AFTER INSERT ON u
        BEGIN UPDATE t SET at = NEW.at WHERE id = 5000; END""")
    for time in (EARLY, LATE):
        db.run("INSERT INTO u VALUES (?)", time)
        assert db.run(NEWEST) == [(time,)]


def test_column_gets_the_form_of_the_literal_in_its_index(db: Connection) -> None:
    db.run("CREATE TABLE t (id, until DATETIME)")
    db.run("CREATE UNIQUE INDEX open ON t (id) WHERE until = '9999-12-31 23:59:59'")
    db.run("INSERT INTO t VALUES (1, ?), (1, '9999-12-31 23:59:59')", EARLY)
    with pytest.raises(sqlite3.IntegrityError):
        db.run("INSERT INTO t VALUES (1, '9999-12-31 23:59:59')")


def create_documents(db: Connection, *statements: str) -> None:
    db.executescript(f"""
        CREATE TABLE t (id INTEGER PRIMARY KEY, at DATETIME UNIQUE, c TEXT);
        INSERT INTO t VALUES (1, '2026-01-02 02:00:00', '[[1]]'), (2, '{EARLY}', '[[2]]');
        {";".join(statements)}""")


GENERATED = "ALTER TABLE t ADD g AS (json_array(c))"
APPEND = "ON CONFLICT (id) DO UPDATE SET c = json_insert(c, '$[#]', excluded.c)"


@pytest.mark.parametrize("value", ["json('[3]')", "'[[3]]' -> 0", "json_extract('[[3]]', '$[0]')"])
def test_converted_row_keeps_its_json(db: Connection, value: str) -> None:
    create_documents(db, GENERATED)
    insert = f"INSERT INTO t (id, at, c) VALUES (3, ?, {value})"
    assert db.run(f"{insert} RETURNING at, g", LATE) == [("2026-01-02 01:00:00.123456", "[[3]]")]
    assert db.run(f"{insert} {APPEND} RETURNING c", LATE) == [("[3,[3]]",)]


@pytest.mark.parametrize("change", ["", "UPDATE t SET at = datetime(at)"])
@pytest.mark.parametrize(
    ("value", "expected"),
    [
        ("(SELECT json(c) FROM t ORDER BY at)", "[[[2]]]"),
        ("coalesce((SELECT c -> '$' FROM t ORDER BY at), '')", "[[[2]]]"),
        ("(SELECT json_extract(c, '$[0]') AS item FROM t ORDER BY at)", "[[2]]"),
        ("(SELECT json_extract(c, '$[0][0]') AS n FROM t WHERE n = 1 ORDER BY at)", "[1]"),
        ("(SELECT value FROM t, json_each(c) ORDER BY at)", "[[2]]"),
        ("(SELECT json_group_array(e.value) FROM t, json_each(c) e GROUP BY at)", "[[[2]]]"),
        ("(SELECT coalesce(json('true'), '') FROM t ORDER BY at)", "[true]"),
        ("(SELECT json_extract(c, '$[1]') ISNULL FROM t ORDER BY at)", "[1]"),
        ("(SELECT json(c) FROM t WHERE at = datetime('2026-01-02 02:00') ORDER BY c)", "[[[1]]]"),
        ("(SELECT json_extract(c, '$[0]') AS n FROM t WHERE n NOTNULL ORDER BY at)", "[[2]]"),
        ("coalesce((SELECT coalesce(c -> 0, 1) FROM t ORDER BY at), 2)", "[[2]]"),
        ("(SELECT json_extract(c, '$[0]') FROM t ORDER BY 1 DESC, at)", "[[2]]"),
        ("(SELECT c FROM t ORDER BY at)", '["[[2]]"]'),
    ],
)
def test_sort_keeps_nested_json(db: Connection, change: str, value: str, expected: str) -> None:
    create_documents(db, change)
    assert db.run(f"SELECT json_array({value})") == [(expected,)]


def test_stored_result_of_a_sort_keeps_its_json(db: Connection) -> None:
    create_documents(db)
    insert = "INSERT INTO t VALUES (1, ?, (SELECT json(c) FROM t ORDER BY at))"
    assert db.run(f"{insert} {APPEND} RETURNING c", LATE) == [("[[1],[[2]]]",)]


def test_named_result_of_a_sort_keeps_its_json(db: Connection) -> None:
    create_documents(db, "CREATE VIEW v AS SELECT (SELECT json(c) FROM t ORDER BY at) AS j FROM t")
    assert db.run("SELECT json_array(v.j) FROM v LIMIT 1") == [("[[[2]]]",)]


def test_sorted_json_null_does_not_select_a_default(db: Connection) -> None:
    create_documents(db, "UPDATE t SET at = datetime(at)")
    value = "coalesce((SELECT ifnull(json('null'), 1) FROM t ORDER BY at), 2)"
    sql = f"SELECT json_array({value})"
    assert db.run(sql) == [("[null]",)]
