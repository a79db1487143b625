"""`Entity.database()` on each kind of store."""

import os
import sqlite3
import subprocess
import sys
from collections.abc import Iterator
from contextlib import closing
from pathlib import Path
from typing import Any, NamedTuple
from urllib.parse import urlsplit

import pytest
import trio

from meshrt.durable.entities import runtime, view_waits
from meshrt.durable.entities.database import DATABASE
from meshrt.durable.entities.definition import EntityType
from meshrt.durable.entities.rules.view import View
from meshrt.durable.entities.views.keeper import Keeper
from meshrt.durable.store import pools
from meshrt.process.api import Process, Suspending
from meshrt.process.core.entity_runtime import ENTITIES
from meshrt.process.core.reason import KILLED
from meshrt.process.core.spawning import spawn
from meshrt.process.core.test_mode import TEST_MODE
from meshrt.sql.read_only import sqlite as read_only_sqlite
from meshrt.sql.read_only.statements import Kind, kind_of
from meshrt.values import Err, Ok
from meshrt.values.panic import Panic
from tests.support.cockroach import distributed
from tests.support.postgres.pooler import pgbouncer
from tests.support.postgres.replication import replicated_pair
from tests.unit.durable.entities.driving import Steps, increment, result_of
from tests.unit.durable.entities.view_cluster import Parts

COUNT = "SELECT count(*) FROM _mesh_store_states"
ENDLESS = "WITH RECURSIVE n (i) AS (SELECT 1 UNION ALL SELECT i FROM n) SELECT count(*) FROM n"
EXPIRED = "the query or its transaction did not finish within {} ms (MESH_QUERY_TIMEOUT_MS)"

EXTERNAL = [pytest.param(kind, marks=pytest.mark.external) for kind in ("postgres", "pooler")]
COCKROACH = pytest.param("cockroach", marks=pytest.mark.external)
each_store = pytest.mark.parametrize("store", ["memory", "sqlite", *EXTERNAL], indirect=True)
every_engine = pytest.mark.parametrize(
    "store", ["memory", "sqlite", *EXTERNAL, COCKROACH], indirect=True
)


@pytest.fixture
def store(
    request: pytest.FixtureRequest, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> Iterator[str]:
    """Select a kind of store for a program without entity types, and yield its name."""
    kind = getattr(request, "param", "sqlite")
    monkeypatch.chdir(tmp_path)
    monkeypatch.setattr(runtime, "TYPES", {})
    monkeypatch.setattr(TEST_MODE, "is_active", kind == "memory")
    monkeypatch.setenv("MESH_STORE", "sqlite:store.db")
    monkeypatch.setenv("MESH_QUERY_TIMEOUT_MS", "600000")
    if kind == "pooler":
        with pgbouncer(request.getfixturevalue("postgres"), "transaction") as url:
            monkeypatch.setenv("MESH_STORE", url)
            yield kind
        return
    if kind in ("postgres", "cockroach"):
        monkeypatch.setenv("MESH_STORE", request.getfixturevalue(kind))
    yield kind


def define_counter() -> Any:
    """Make the program host an entity type, and return the client function that changes it."""
    counter = EntityType("Main.Counter", lambda _me, _key: 0, key_type="Int", state_type="Int")
    return counter.call("increment", increment, "() -> Int", inline=True)


def value(me: Process, sql: str, source: Any = DATABASE) -> Steps:
    """Return the first value of a query's result, or the text of its error."""
    result = yield from source.query(me, sql, [])
    return result._0 if isinstance(result, Err) else result._0[0].values()[0]


@pytest.mark.slow
@each_store
def test_query_sees_each_returned_call_and_a_transaction_reads_one_snapshot(store: str) -> None:
    add = define_counter()

    def report(me: Process, connection: Any) -> Steps:
        before = yield from value(me, COUNT, connection)
        yield from add(me, 100)
        nested = (yield from connection.checkout(me))._0
        assert (yield from nested.transact(me, lambda _: Err("undone"))) == Err("undone")
        inner = Suspending(lambda me, nested: nested.query(me, COUNT, []))
        after = (yield from nested.transact(me, inner))._0[0].values()[0]
        return Ok((before, after, (yield from value(me, COUNT))))

    def main(me: Process) -> Steps:
        # PostgreSQL prepares the statement after a few uses.
        for key in range(8):
            assert (yield from value(me, COUNT)) == str(key)
            yield from add(me, key)
            DATABASE.close()
        return (yield from DATABASE.transact(me, Suspending(report)))

    assert result_of(main) == Ok(("8", "8", "9"))


@pytest.mark.parametrize("store", ["memory"], indirect=True)
def test_first_query_of_a_member_does_not_wait_for_the_catalogue(
    store: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    def main(me: Process) -> Steps:
        yield from add(me, 1)
        return (yield from value(me, COUNT))

    add = define_counter()
    monkeypatch.delattr(view_waits, "read_views")
    assert result_of(main) == "1"


WRITES = [
    "DELETE FROM _mesh_store_states",
    "WITH old AS (SELECT 1) DELETE FROM _mesh_store_states",
    "CREATE TEMP TABLE notes (line text)",
    "DROP TABLE _mesh_store_states",
    "BEGIN IMMEDIATE",
    "BEGIN READ WRITE",
    "PRAGMA query_only = OFF",
    "EXPLAIN PRAGMA query_only = OFF",
    "ATTACH 'other.db' AS other",
    "VACUUM INTO 'other.db'",
    "SET TRANSACTION READ WRITE",
    "LOCK TABLE _mesh_store_states",
]
POSTGRES_WRITES = [
    "WITH old AS (DELETE FROM _mesh_store_states RETURNING 1) SELECT * FROM old",
    "EXPLAIN (ANALYZE) DELETE FROM _mesh_store_states",
    "SELECT * FROM _mesh_store_states FOR UPDATE",
    "SELECT 1 AS n INTO notes",
]


@every_engine
def test_writes_are_refused(store: str) -> None:
    add = define_counter()
    is_postgres = store in ("postgres", "pooler")

    def main(me: Process) -> Steps:
        yield from add(me, 1)
        for sql in WRITES + POSTGRES_WRITES * is_postgres:
            assert "is read-only" in (yield from DATABASE.execute(me, sql, []))._0, sql
            write = Suspending(lambda me, connection, sql=sql: connection.execute(me, sql, []))
            assert "is read-only" in (yield from DATABASE.transact(me, write))._0, sql
        assert isinstance((yield from DATABASE.query(me, f"{COUNT}; {WRITES[0]}", [])), Err)
        return (yield from value(me, COUNT))

    assert result_of(main) == "1"
    assert not os.path.exists("other.db")


@pytest.mark.parametrize("store", EXTERNAL, indirect=True)
def test_query_cannot_change_the_settings_of_its_connection(store: str) -> None:
    add = define_counter()

    def change_and_write(me: Process, connection: Any) -> Steps:
        yield from connection.query(
            me, "SELECT set_config('transaction_read_only', NULL, true)", []
        )
        return (yield from connection.query(me, POSTGRES_WRITES[0], []))

    def main(me: Process) -> Steps:
        yield from add(me, 1)
        assert isinstance((yield from DATABASE.transact(me, Suspending(change_and_write))), Err)
        change = "SELECT set_config('search_path', 'pg_catalog', false)"
        assert (yield from value(me, change)) == "pg_catalog"
        in_transaction = Suspending(lambda me, connection: connection.query(me, change, []))
        assert isinstance((yield from DATABASE.transact(me, in_transaction)), Ok)
        return (yield from value(me, COUNT))

    assert result_of(main) == "1"


@pytest.mark.parametrize(
    ("sql", "dialect", "kind"),
    [
        ("-- note\n /* note */ (SELECT 1)", "postgresql", Kind.QUERY),
        ("explain query plan with a as (select 1) select 2", "sqlite", Kind.QUERY),
        ("/* /* */ SELECT */ LOCK t", "postgresql", Kind.OTHER),
        ("/* /* */ PRAGMA a = 1 -- */ SELECT", "sqlite", Kind.OTHER),
        ("--\rLOCK t --\nSELECT", "postgresql", Kind.OTHER),
        ("--\rSELECT\nVACUUM", "sqlite", Kind.OTHER),
        ("/* SELECT", "sqlite", Kind.OTHER),
        ("", "sqlite", Kind.OTHER),
        ("START TRANSACTION READ ONLY;", "postgresql", Kind.BEGIN),
        ("COMMIT PREPARED 'a'", "postgresql", Kind.OTHER),
        ("rollback to savepoint a", "postgresql", Kind.SAVEPOINT),
    ],
)
def test_kind_of_a_statement(sql: str, dialect: Any, kind: Kind) -> None:
    assert kind_of(sql, dialect) is kind


@pytest.mark.external
@pytest.mark.parametrize("store", ["postgres"], indirect=True)
def test_query_is_repeated_after_a_conflict(store: str, postgres: str) -> None:
    # A read-only transaction can change nothing but its session's advisory locks.
    with pytest.importorskip("psycopg").connect(postgres) as database:
        database.execute("""
            CREATE FUNCTION attempt(n bigint) RETURNS text LANGUAGE plpgsql AS $$BEGIN
                IF pg_advisory_unlock(n) THEN RETURN 'repeated'; END IF;
                PERFORM pg_advisory_lock(n);
                RAISE serialization_failure;
            END$$""")

    def report(me: Process, connection: Any) -> Steps:
        assert (yield from value(me, "SELECT attempt(2)", connection)) == "repeated"
        return (yield from connection.query(me, "SELECT attempt(3)", []))

    def main(me: Process) -> Steps:
        assert (yield from value(me, "SELECT attempt(1)")) == "repeated"
        return (yield from DATABASE.transact(me, Suspending(report)))

    # A transaction that has read a snapshot cannot start again.
    assert result_of(main)._0.startswith("40001")


@pytest.mark.external
def test_distributed_server_that_cannot_read_a_table_gets_no_query(
    store: str, postgres: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("MESH_STORE", distributed(postgres))
    monkeypatch.setenv("MESH_QUERY_TIMEOUT_MS", "500")
    with pytest.importorskip("psycopg").connect(postgres) as database:
        database.execute("CREATE TABLE _mesh_store (); COMMIT; BEGIN; LOCK TABLE _mesh_store")
        assert result_of(lambda me: value(me, "SELECT 1")) != "1"


@pytest.mark.slow
@each_store
def test_calls_commit_during_an_endless_query(store: str) -> None:
    add = define_counter()
    results: list[str] = []

    def query(me: Process) -> Steps:
        results.append((yield from value(me, f"{ENDLESS}, _mesh_store")))

    def main(me: Process) -> Steps:
        yield from value(me, COUNT)
        reader = spawn(query)
        for key in range(20):
            yield from add(me, key)
        count = yield from value(me, COUNT)
        assert not results
        reader.interrupt(KILLED)
        return count

    assert result_of(main) == "20"


@every_engine
def test_queries_and_transactions_have_a_deadline(
    store: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    with closing(sqlite3.connect("store.db")) as connection:
        connection.execute("CREATE TABLE notes (line)")
    # A connection must open within the same time, which is slow on PostgreSQL.
    limit = 100 if store in ("memory", "sqlite") else 700
    monkeypatch.setenv("MESH_QUERY_TIMEOUT_MS", str(limit))

    def idle(me: Process, connection: Any) -> Steps:
        while not connection.session.is_aborted:
            yield from me.trio(trio.sleep, 0.01)
        # The database has released the snapshot, although the callback still runs.
        while connection.session._connection.in_transaction:
            yield from me.trio(trio.sleep, 0.01)
        return (yield from connection.query(me, "SELECT 1", []))

    def main(me: Process) -> Steps:
        while (yield from value(me, "SELECT 1")) != "1":
            pass
        # CockroachDB 19.2 has no recursion.
        endless = "SELECT pg_sleep(600)" if store == "cockroach" else ENDLESS
        assert (yield from value(me, endless)) == EXPIRED.format(limit)
        return (yield from DATABASE.transact(me, Suspending(idle)))

    assert result_of(main) == Err(EXPIRED.format(limit))


def test_each_test_has_its_own_database(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(runtime, "TYPES", {})
    monkeypatch.setattr(TEST_MODE, "is_active", True)
    add = define_counter()

    def main(me: Process) -> Steps:
        yield from add(me, 1)
        first = yield from value(me, COUNT)
        ENTITIES.runtime.reset_test()
        return first, (yield from value(me, COUNT))

    assert result_of(main) == ("1", "0")


@pytest.mark.slow
@pytest.mark.parametrize("store", ["sqlite", EXTERNAL[0]], indirect=True)
def test_program_without_types_neither_creates_nor_joins_a_store(store: str) -> None:
    error = result_of(lambda me: value(me, COUNT))
    assert ("there is no store at" if store == "sqlite" else "does not exist") in error
    assert os.listdir() == []
    add = define_counter()
    result_of(lambda me: add(me, 1))
    runtime.TYPES.clear()

    def main(me: Process) -> Steps:
        count = yield from value(me, COUNT)
        return count, runtime.running_driver()

    assert result_of(main) == ("1", None)


def writer() -> sqlite3.Connection:
    connection = sqlite3.connect("store.db", isolation_level=None)
    for setting in ("journal_mode = WAL", "synchronous = OFF", "journal_size_limit = 0"):
        connection.execute(f"PRAGMA {setting}")
    connection.execute("CREATE TABLE IF NOT EXISTS notes (line)")
    return connection


@pytest.mark.slow
def test_reader_that_has_lost_its_file_locks_sees_later_commits(store: str) -> None:
    def write() -> None:
        script = "PRAGMA journal_mode = WAL; CREATE TABLE IF NOT EXISTS notes (line); "
        script += "INSERT INTO notes VALUES (1)"
        code = f"import sqlite3; c = sqlite3.connect('store.db'); c.executescript({script!r})"
        subprocess.run([sys.executable, "-S", "-c", f"{code}; c.close()"], check=True)

    def main(me: Process) -> Steps:
        write()
        counts = []
        for _ in range(2):
            counts.append((yield from value(me, "SELECT count(*) FROM notes")))
            # Closing this descriptor drops the locks, so the next writer deletes the log.
            Path("store.db").read_bytes()
            write()
            write()
        return counts

    assert result_of(main) == ["1", "3"]


def test_queries_pause_until_a_large_log_has_restarted(
    store: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(read_only_sqlite, "MAX_WAL_BYTES", 100_000)
    monkeypatch.setattr(read_only_sqlite, "_MAX_PAUSE", 600)
    with closing(writer()) as connection:

        def restart_log(me: Process) -> Steps:
            yield from me.trio(trio.sleep, 0.05)
            connection.execute("PRAGMA wal_checkpoint")
            connection.execute("INSERT INTO notes VALUES (1)")

        def main(me: Process) -> Steps:
            yield from value(me, "SELECT 1")
            connection.execute("INSERT INTO notes VALUES (zeroblob(200000))")
            spawn(restart_log)
            yield from value(me, "SELECT 1")
            size = os.path.getsize("store.db-wal")
            # Without a writer, the pause ends by itself.
            connection.execute("INSERT INTO notes VALUES (zeroblob(200000))")
            monkeypatch.setattr(read_only_sqlite, "_MAX_PAUSE", 0.01)
            return size < 100_000, (yield from value(me, "SELECT count(*) FROM notes"))

        assert result_of(main) == (True, "3")


@pytest.mark.external
def test_queries_follow_the_primary_through_a_failover(
    store: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    pytest.importorskip("psycopg")

    def select(first: str, second: str, options: str = "") -> None:
        both = first.replace("/postgres?", f",127.0.0.1:{urlsplit(second).port}/postgres?")
        monkeypatch.setenv("MESH_STORE", both + options)

    def main(me: Process) -> Steps:
        before = yield from value(me, "SHOW port")
        pair.promote()
        return before, (yield from value(me, "SHOW port"))

    with replicated_pair() as pair:
        primary, replica = pair.primary.url, pair.replica.url
        ports = str(urlsplit(primary).port), str(urlsplit(replica).port)
        with pgbouncer(replica, "transaction") as first, pgbouncer(primary, "transaction") as last:
            # This represents a pooler that does not report the standby at the login.
            select(first, last, "&target_session_attrs=any")
            assert result_of(lambda me: value(me, "SHOW port")) == ports[0]
        select(replica, primary)
        assert result_of(main) == ports


def define_counter_with_view(digest: str, panics: bool = False) -> Any:
    """Define the counter again, with the view `tally`. Its column is named `digest`."""

    class Tally(NamedTuple):
        number: int

        @staticmethod
        def mesh_parts(row: Any) -> Any:
            return row

    def view(_me: Process, count: int) -> Tally:
        if panics and count == 1:
            raise Panic("no row for 1")
        return Tally(count)

    def report(me: Process, count: int) -> Steps:
        return count, (yield from value(me, f"SELECT sum({digest}) FROM tally"))

    columns = [(digest, "Int", False)]
    counter = EntityType(
        "Main.Counter",
        lambda _me, _key: 0,
        key_type="Int",
        state_type="Int",
        view=View("tally", view, key_type="Int", columns=columns, digest=digest),
    )
    add = counter.call("increment", increment, "() -> Int", inline=True)
    return add, counter.call("report", report, "() -> String", suspends=True)


@pytest.mark.slow
@pytest.mark.parametrize("store", ["sqlite", *EXTERNAL, COCKROACH], indirect=True)
def test_query_waits_for_a_new_or_changed_view(store: str, monkeypatch: pytest.MonkeyPatch) -> None:
    add = define_counter()

    def add_all(me: Process) -> Steps:
        for key in range(5):
            yield from add(me, key)

    result_of(add_all)
    define_counter_with_view("first")
    assert result_of(lambda me: value(me, "SELECT sum(first) FROM tally")) == "5"
    define_counter_with_view("second")
    report = Suspending(lambda me, connection: connection.query(me, "SELECT second FROM tally", []))
    assert len(result_of(lambda me: DATABASE.transact(me, report))._0) == 5

    # A program that finds its views in the store does not need to join it.
    def main(me: Process) -> Steps:
        error = yield from value(me, "SELECT third FROM tally")
        return "third" in error, runtime.running_driver()

    monkeypatch.setattr(runtime, "_START_DELAY", 600)
    assert result_of(main) == (True, None)


@pytest.mark.parametrize("store", ["sqlite", *EXTERNAL], indirect=True)
def test_query_never_omits_a_column_that_is_not_filled_yet(store: str) -> None:
    def define(*names: str) -> Any:
        def view(_me: Process, count: int) -> Parts:
            if count == 1 and "extra" in names:
                raise Panic("no row for 1")
            return Parts([count] * len(names))

        def query(me: Process, count: int, sql: str) -> Steps:
            return count, (yield from value(me, sql))

        columns = [(name, "Int", False, name) for name in names]
        tally = View("tally", view, key_type="Int", columns=columns, digest="")
        counter = EntityType(
            "Main.Counter", lambda *_: 0, key_type="Int", state_type="Int", view=tally
        )
        add = counter.call("increment", increment, "() -> Int", inline=True)
        return add, counter.call("query", query, "(String) -> String", suspends=True)

    add, _ = define("number")
    result_of(lambda me: add(me, 1))
    _, query = define("number", "extra")

    def main(me: Process) -> Steps:
        assert (yield from value(me, "SELECT count(*) * sum(number) FROM tally")) == "1"
        assert (yield from query(me, 2, 'SELECT "number" FROM "tally" WHERE key = 1')) == "1"
        for selection in ("*", "t.*", "extra", '"extra"'):
            # A handler does not wait for the fill.
            error = yield from query(me, 2, f'SELECT {selection} FROM "tally" AS t')
            assert error.startswith("the view tally is incomplete")

    result_of(main)


@pytest.mark.external
@pytest.mark.parametrize("store", ["postgres"], indirect=True)
def test_handler_waits_while_distributed_sql_replaces_the_relation(
    store: str, postgres: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("MESH_STORE", distributed(postgres))
    add, report = define_counter_with_view("count")
    renamings = ["ALTER VIEW spare RENAME TO tally"]

    def lacks_relation(error: str, name: str) -> bool:
        if not (is_missing := pools.lacks_relation(error, name)) or not renamings:
            return is_missing
        database.execute(renamings.pop())
        return is_missing

    def main(me: Process) -> Steps:
        yield from add(me, 1)
        assert (yield from value(me, "SELECT sum(count) FROM tally")) == "1"
        # The test renames the relation, so the member must not create another one.
        monkeypatch.setattr(Keeper, "_needs_relation", lambda *_: False)
        database.execute("ALTER VIEW tally RENAME TO spare")
        return (yield from report(me, 1))

    monkeypatch.setattr(view_waits, "lacks_relation", lacks_relation)
    with pytest.importorskip("psycopg").connect(postgres, autocommit=True) as database:
        assert result_of(main) == "1" and not renamings


@pytest.mark.slow
def test_query_after_a_reload_does_not_see_the_rows_of_the_previous_view(store: str) -> None:
    add, _ = define_counter_with_view("first")

    def main(me: Process) -> Steps:
        yield from add(me, 1)
        before = yield from DATABASE.query(me, "SELECT * FROM tally", [])
        define_counter_with_view("second")
        after = yield from DATABASE.query(me, "SELECT * FROM tally", [])
        return before._0[0]["first"], after._0[0]["second"]

    assert result_of(main) == ("1", "1")


@pytest.mark.slow
@pytest.mark.parametrize("store", ["sqlite", EXTERNAL[0], COCKROACH], indirect=True)
def test_query_of_a_view_that_stays_incomplete_fails(
    store: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    add = define_counter()

    def add_all(me: Process) -> Steps:
        for key in (1, 2, 2):
            yield from add(me, key)

    result_of(add_all)
    _, report = define_counter_with_view("count", panics=True)
    error = "the view tally is incomplete. `meshc entities views` shows its progress"

    def waiting(me: Process) -> Steps:
        # The admission can use up the timeout of the first queries.
        while (yield from value(me, "SELECT * FROM tally")) != error:
            pass

    # This would wait for 10 minutes outside of a handler.
    assert result_of(lambda me: report(me, 2)) == error
    with monkeypatch.context() as short:
        short.setenv("MESH_QUERY_TIMEOUT_MS", "200")
        result_of(waiting)
    runtime.TYPES.clear()
    assert result_of(lambda me: value(me, "SELECT * FROM tally")) == error


@pytest.mark.slow
@pytest.mark.parametrize("store", ["sqlite", EXTERNAL[0]], indirect=True)
def test_first_query_of_a_removed_view_says_that_the_build_lacks_it(
    store: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    add, _ = define_counter_with_view("count")
    result_of(lambda me: add(me, 1))
    define_counter()
    monkeypatch.setattr(runtime, "_START_DELAY", 600)
    assert result_of(lambda me: value(me, "SELECT * FROM tally")) == (
        "this build has no view tally. Its entity type Counter has no view"
    )
