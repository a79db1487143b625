"""SQLite stores a DateTime as text that sorts and compares by time."""

from datetime import datetime, timedelta
from typing import Any

import pytest
import trio
from hypothesis import given
from hypothesis import strategies as st

from meshrt.durable.store.conformance.rows import published_view, state
from meshrt.durable.store.interface import Column, ViewDefinition, encode_key
from meshrt.durable.store.opening import MemoryStore
from meshrt.sql.parameters import instant_parameter
from meshrt.sql.sqlite.database import Database
from meshrt.sql.timestamps import parse_timestamp, sqlite_timestamp, timestamp_text
from meshrt.std import query, repo
from meshrt.values import Atom, Err, Ok
from meshrt.values.calendar.civil import FIRST, LAST, from_microseconds
from tests.docs.code_blocks import BLOCKS, ROOT
from tests.unit.durable.store.costs import without_autovacuum
from tests.unit.sql.pools import SqlitePool, finished, memory_database, row

SCHEMA = "CREATE TABLE t (id INTEGER PRIMARY KEY, at TIMESTAMPTZ)", "CREATE INDEX by_time ON t (at)"

STORED = [
    "0001-01-01 00:00:00",
    "1969-12-31 23:59:59.999999",
    "2026-01-02 23:00:00",
    "2026-01-02 23:00:00.000001",
    "2026-01-02 23:00:00.123000",
    "2026-01-02 23:00:00.123456",
    "2026-01-02 23:00:01",
    "9999-12-31 23:59:59.999999",
]
"""Times in the form that Mesh writes, in ascending order."""


def parameter(text: str) -> str:
    return instant_parameter(parse_timestamp(text))


def column(database: Database, sql: str, *parameters: str) -> list[Any]:
    """Run a statement, and return the last value of each row."""
    found = database.select(sql, parameters)
    assert isinstance(found, tuple), found
    return [values[-1] for values in found[1]]


@pytest.fixture
def pool() -> Any:
    """A pool whose table has the times of `STORED`, in reverse order."""
    pool: Any = SqlitePool(*SCHEMA)
    for text in reversed(STORED):
        assert isinstance(finished(repo.insert(None, pool, "t", row(at=parameter(text)))), Ok)
    return pool


@given(st.datetimes(), st.sampled_from([1, 1000, 1_000_000]))
def test_stored_form_is_that_of_django(time: datetime, unit: int) -> None:
    time = time.replace(microsecond=time.microsecond // unit * unit)
    instant = from_microseconds((time - datetime(1970, 1, 1)) // timedelta(microseconds=1))
    # Django's adapter is `str`.
    assert sqlite_timestamp(timestamp_text(instant)) == str(time)
    assert parse_timestamp(str(time)) == instant


@pytest.mark.parametrize("instant", [FIRST, FIRST + 1, LAST])
def test_year_outside_1_to_9999_round_trips(instant: int) -> None:
    assert parse_timestamp(sqlite_timestamp(timestamp_text(instant))) == instant


def test_datetimes_sort_and_compare_by_time(pool: Any) -> None:
    def times(rows: Any) -> list[str]:
        ordered = query.order_by(rows, Atom("at"), Atom("asc"))
        return [each["at"] for each in finished(repo.all_(None, pool, ordered))._0]

    rows = query.from_("t")
    assert times(rows) == STORED
    for at, text in enumerate(STORED):
        for operator, expected in ("lt", STORED[:at]), ("eq", [text]), ("gte", STORED[at:]):
            found = times(query.where_op(rows, Atom("at"), Atom(operator), parameter(text)))
            assert found == expected


def test_datetime_compares_with_the_times_that_sqlite_computes(pool: Any) -> None:
    sql = "SELECT at FROM t WHERE at {} datetime('2026-01-03T01:00:00+02:00') ORDER BY at"
    for operator, expected in ("<", STORED[:2]), ("=", STORED[2:3]), (">", STORED[3:]):
        assert column(pool.database, sql.format(operator)) == expected
    (now,) = column(pool.database, "INSERT INTO t (at) VALUES (CURRENT_TIMESTAMP) RETURNING at")
    assert column(pool.database, "SELECT at FROM t WHERE at = ?", parameter(now)) == [now]


@pytest.mark.parametrize(
    ("clauses", "access"),
    [
        ("ORDER BY at DESC LIMIT 10", "SCAN"),
        ("WHERE at < ?1 ORDER BY at DESC LIMIT 10", "SEARCH"),
        ("WHERE at BETWEEN ?1 AND ?1 ORDER BY at", "SEARCH"),
        ("WHERE at = ?1", "SEARCH"),
    ],
)
def test_query_uses_the_index_although_rows_have_microseconds(
    pool: Any, clauses: str, access: str
) -> None:
    parameters = [parameter(STORED[3])] if "?" in clauses else []
    # A sort without the index would be a second step.
    (step,) = column(pool.database, f"EXPLAIN QUERY PLAN SELECT * FROM t {clauses}", *parameters)
    assert step.startswith(access) and "INDEX by_time" in step


def test_view_of_entities_sorts_and_searches_by_its_index() -> None:
    definition = ViewDefinition("sale", "Int", (Column("at", "DateTime", False),), (("at",),), "")
    times = (datetime.fromisoformat(text) - datetime(1970, 1, 1) for text in reversed(STORED))
    rows = [(encode_key(n), (time // timedelta(microseconds=1),)) for n, time in enumerate(times)]
    store: Any = MemoryStore()
    database = memory_database(strict=True)

    async def fill() -> None:
        node = await without_autovacuum(store)
        view = (await published_view(store, "Cart", definition))._replace(rows=rows)
        assert await node.commit(states=[state(key) for key, _ in rows], views=[view])
        database._connection.deserialize(store.connection().serialize())
        await store.aclose()

    trio.run(fill)
    for sql, parameters, expected in (
        ("SELECT at FROM sale ORDER BY at", [], STORED),
        ("SELECT at FROM sale WHERE at >= ? ORDER BY at", [parameter(STORED[3])], STORED[3:]),
    ):
        assert column(database, sql, *parameters) == expected
        (step,) = column(database, f"EXPLAIN QUERY PLAN {sql}", *parameters)
        assert "INDEX" in step


def test_time_in_a_string_is_text(pool: Any) -> None:
    text = "2026-01-02T01:00:00Z"
    assert column(pool.database, "SELECT at FROM t WHERE at > ?", text) == STORED[-1:]
    assert column(pool.database, "INSERT INTO t (at) VALUES (?) RETURNING at", text) == [text]


@pytest.mark.parametrize(
    ("stored", "placeholder"),
    [
        ("2026-01-02", "date(?)"),
        ("2026-01-02 23:00:00.000000", "substr(? || '.000000', 1, 26)"),
        ("2026-01-02 23:00:00.250000", "substr(? || '.000000', 1, 26)"),
    ],
)
def test_documented_placeholder_matches_another_form(stored: str, placeholder: str) -> None:
    assert f"`{placeholder}`" in (ROOT / "docs/topics/databases.md").read_text()
    database, time = SqlitePool(*SCHEMA).database, parameter(stored)
    insert = f"INSERT INTO t (at) VALUES ({placeholder}) RETURNING at"
    assert column(database, insert, time) == [stored]
    assert column(database, f"SELECT at FROM t WHERE at = {placeholder}", time) == [stored]


def test_datetime_is_not_ordered_beside_a_number(pool: Any) -> None:
    result = pool.database.execute("DELETE FROM t WHERE id < ?", [parameter(STORED[2])])
    assert isinstance(result, Err) and "a time that is compared with a number" in result._0


def earlier_forms(stored: str) -> list[str]:
    """Return the strings that 0.3.0 and 0.4.0 wrote for a time."""
    time = datetime.fromisoformat(stored)
    return [
        time.isoformat(separator, precision) + suffix
        for separator, suffix in (("T", "Z"), (" ", ""))
        for precision, unit in (("seconds", 10**6), ("milliseconds", 1000), ("microseconds", 1))
        if time.microsecond % unit == 0
    ]


def test_documented_update_converts_the_forms_of_earlier_releases() -> None:
    blocks = BLOCKS[ROOT / "docs/CHANGELOG.md"]
    (update,) = (b.text for b in blocks if "SET at =" in b.text)
    cases: list[tuple[Any, Any]] = [(old, new) for new in STORED for old in earlier_forms(new)]
    # A changeset stored its input unchanged.
    cases += [
        ("2026-01-03 01:00:00+02", "2026-01-02 23:00:00"),
        ("2026-01-02 20:00:00.123-03", "2026-01-02 23:00:00.123000"),
        ("2026-01-03T01:00+02", "2026-01-02 23:00:00"),
        ("2026-01-02T23:00", "2026-01-02 23:00:00"),
        ("2026-01-03T01:00+02:00", "2026-01-02 23:00:00"),
        ("2026-01-03T01:00:00+02:00", "2026-01-02 23:00:00"),
        ("2026-01-02T20:00:00.5-03:00", "2026-01-02 23:00:00.500000"),
        ("2026-01-02T23:00:59.999999999Z", "2026-01-02 23:00:59.999999"),
    ]
    skipped = [
        "2026-01-02",
        "2026-01-02 12:00:00.5+0200",
        "2026-13-01T00:00:00Z",
        "",
        "now",
        2461042,
    ]
    cases += [(other, other) for other in (None, *skipped)]
    database = SqlitePool(*SCHEMA).database
    database._connection.executemany("INSERT INTO t (at) VALUES (?)", [[old] for old, _ in cases])
    for _ in range(2):
        assert isinstance(database.execute(update, ()), Ok)
        assert column(database, "SELECT at FROM t ORDER BY id") == [new for _, new in cases]
    (search,) = (b.text for b in blocks if b.text.startswith("SELECT at FROM t"))
    assert column(database, f"{search} ORDER BY id") == skipped
