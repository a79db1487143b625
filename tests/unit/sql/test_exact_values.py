"""Tests that values are stored and read exactly, or else cause an error."""

import pickle
import random
import struct
from math import isfinite
from typing import Any

import pytest

from meshrt.cluster.terms.codec import TermCodec
from meshrt.process.multicore import serialization
from meshrt.sql.row_decoding import RowMismatch, decode_row, row_column, row_float, row_optional
from meshrt.sql.sqlite.database import Database
from meshrt.sql.timestamps import parse_timestamp, timestamp_text
from meshrt.std import datetime as dates
from meshrt.std import repo
from meshrt.values import Err, List, Ok
from meshrt.values.calendar.civil import FIRST, LAST
from meshrt.values.sql_strings import EMPTY, NULL, Blob, Typed
from meshrt.values.to_string import positional_text
from tests.unit.sql.pools import SqlitePool, finished, memory_database, row

TABLE = "CREATE TABLE t (r REAL, n NUMERIC(30, 2), s TEXT, i INTEGER)"

# SQLite 3.40 parses this string as an adjacent float.
HARD = "0.390514"
LONG = "12345678901234567.89"


def stored(database: Database, sql: str, *parameters: str) -> Any:
    found = database.select(sql, parameters)
    return found[1] if isinstance(found, tuple) else found


@pytest.mark.slow
def test_floats_of_all_magnitudes_round_trip_in_sqlite() -> None:
    pool = SqlitePool(TABLE)
    generator = random.Random(1)
    numbers = [struct.unpack("d", generator.randbytes(8))[0] for _ in range(1500)]
    texts = [*map(positional_text, filter(isfinite, numbers)), "inf", "-inf", "NaN"]
    for text in texts:
        assert pool.database.execute("INSERT INTO t (r, s) VALUES (?, ?)", [text] * 2) == Ok(1)
    rows = finished(pool.query(None, "SELECT r, s FROM t", []))._0
    assert [positional_text(row_float(each["r"])) for each in rows] == texts
    assert [each["s"] for each in rows] == texts


@pytest.mark.parametrize(
    "sql",
    [
        "INSERT INTO t VALUES (?1, 0, ?2, 0)",
        "INSERT INTO main.\"T\" (s, i, [R]) VALUES ('', max(1, 2), 0), ($2, 0, $1)",
        "UPDATE t SET i = max(1, 2), r = :a, s = :b WHERE i = 0",
        "INSERT INTO t (r, s) SELECT CAST(? AS REAL), ?",
    ],
)
def test_a_float_is_exact_in_a_real_column_and_stays_text_in_a_text_column(sql: str) -> None:
    database = SqlitePool(TABLE, "INSERT INTO t (i) VALUES (0)").database
    assert isinstance(database.execute(sql, [HARD, f"{HARD}0"]), Ok)
    assert stored(database, "SELECT r, s FROM t WHERE r > 0") == [(float(HARD), f"{HARD}0")]


@pytest.mark.parametrize(
    "condition", ["r = ?2", "u.r >= ?2 AND r <= ?2", "r IN (?1, ?2)", "r BETWEEN ?2 AND ?2"]
)
def test_a_comparison_finds_the_exact_float(condition: str) -> None:
    database = SqlitePool(TABLE).database
    database.execute("INSERT INTO t (r) VALUES (?)", [HARD])
    assert stored(database, f"SELECT count(*) FROM t u WHERE {condition}", "0", HARD) == [(1,)]


@pytest.mark.parametrize(
    ("sql", "value"),
    [
        ("INSERT INTO t (n) VALUES (?)", LONG),
        ("UPDATE t SET s = 'x', n = ?", LONG),
        ("INSERT INTO t (n) VALUES (?)", "1234567890123456800.00"),
        ("INSERT INTO t (i) VALUES (?)", "9223372036854775809"),
        ("INSERT INTO t (r) VALUES (?)", "9" * 5000),
    ],
)
def test_sqlite_does_not_round_a_long_number_silently(sql: str, value: str) -> None:
    database = SqlitePool(TABLE).database
    assert "SQLite would round the value for column" in database.execute(sql, [value])._0  # type: ignore[attr-defined]
    assert stored(database, "INSERT INTO t (s) VALUES (?) RETURNING s", value) == [(value,)]
    assert stored(database, "SELECT 1 FROM t WHERE n = ?", value) == []


def test_invalid_unicode_is_an_error_in_sqlite() -> None:
    database = memory_database()
    assert "not valid UTF-8" in stored(database, "SELECT CAST(x'ff61' AS TEXT)")._0
    assert "not valid Unicode" in stored(database, "SELECT ?", "\udcff")._0


def test_a_commit_that_fails_after_returning_is_an_error() -> None:
    database = SqlitePool(
        "CREATE TABLE a (id INTEGER PRIMARY KEY)",
        "CREATE TABLE b (a REFERENCES a DEFERRABLE INITIALLY DEFERRED)",
    ).database
    result = database.execute("INSERT INTO b VALUES (1), (2), (3) RETURNING a", [])
    assert result == Err("FOREIGN KEY constraint failed")


def test_a_second_statement_is_not_dropped() -> None:
    result = memory_database().execute("CREATE TABLE a (x); CREATE TABLE b (x)", [])
    assert result == Err("cannot run several statements at once")


def test_a_struct_does_not_get_the_id_of_the_wrong_table() -> None:
    sql = "SELECT * FROM (SELECT 1 id, 7 key, NULL n) a, (SELECT 2 id, 7 key, '' n) b"
    (joined,) = finished(SqlitePool().query(None, sql, []))._0
    assert row_column(joined, "key", int) == 7
    for read, name in ((row_column, "id"), (row_optional, "n")):
        with pytest.raises(RowMismatch, match=f"ambiguous column: {name} "):
            read(joined, name, str)


def test_preload_distinguishes_an_empty_key_from_null_and_rejects_an_ambiguous_one() -> None:
    pool = SqlitePool("CREATE TABLE beds (id TEXT)", "INSERT INTO beds VALUES ('')")

    def preloaded(sql: str) -> Any:
        rows = finished(pool.query(None, sql, []))._0
        metadata = List.of("belongs_to:bed:Bed:bed_id:beds")
        return finished(repo.preload(None, pool, rows, List.of("bed"), metadata))

    rows = preloaded("SELECT NULL AS bed_id UNION ALL SELECT ''")._0
    assert [len(each["bed"]) for each in rows] == [0, 1]
    assert "ambiguous column: bed_id" in preloaded("SELECT 1 AS bed_id, 2 AS bed_id")._0


def test_number_outside_the_float_range_is_an_error() -> None:
    assert isinstance(decode_row("1" + "0" * 400, row_float), Err)


def test_null_blobs_and_typed_parameters_survive_serialization() -> None:
    codec = TermCodec(lambda _: None, lambda _: None)
    values = {"empty": EMPTY, "null": NULL, "blob": Blob(b"a", "a"), "typed": Typed("7", "Int")}
    for copy in (
        codec.decode(codec.pack(List.of(row(**values))))[0].values(),
        codec.decode(codec.pack(List.of(*values.values()))),
        codec.decode(codec.pack(tuple(values.values()))),
        [codec.decode(codec.pack(Ok(value)))._0 for value in values.values()],
        pickle.loads(serialization.encode([*values.values()])),
    ):
        empty, null, blob, typed = copy
        assert (typed, typed.type_name) == ("7", "Int")
        assert (empty is EMPTY, null is NULL, blob, blob.data) == (True, True, "a", b"a")


@pytest.mark.parametrize(
    ("text", "expected"),
    [
        ("2024-03-10 06:00:00+00", "2024-03-10T06:00:00.000Z"),
        ("2024-03-10 06:00:00.123456-03:30", "2024-03-10T09:30:00.123456Z"),
        ("1890-01-01 00:53:28+00:53:28", "1890-01-01T00:00:00.000Z"),
    ],
)
def test_postgresql_timestamptz_is_parsed(text: str, expected: str) -> None:
    assert dates.from_iso8601(text) == dates.from_iso8601(expected) == Ok(parse_timestamp(text))


def test_microseconds_survive_serialization() -> None:
    codec = TermCodec(lambda _: None, lambda _: None)
    for text in ("1969-12-31T23:59:59.999999Z", "+262142-12-31T23:59:59.999999Z"):
        instant = parse_timestamp(text)
        for copy in codec.decode(codec.pack(instant)), pickle.loads(serialization.encode(instant)):
            assert (type(copy), dates.to_iso8601(copy)) == (type(instant), text)


def test_timestamps_round_trip_and_invalid_ones_are_rejected() -> None:
    assert dates.parse("1970-01-01 01:00:00+01", "%Y-%m-%d %H:%M:%S%z") == Ok(0)
    assert parse_timestamp("1970-01-01 00:00:01.5") == 1500
    assert parse_timestamp("1970-01-02") == 86_400_000
    for instant in (FIRST, -1, LAST):
        assert parse_timestamp(timestamp_text(instant)) == instant
        assert parse_timestamp(dates.to_iso8601(instant)) == instant
    for text in ("infinity", "", "10.03.2024 06:00:00 CET", "2024-02-30", "1710050400"):
        assert parse_timestamp(text) is None
