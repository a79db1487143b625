"""The migration of a store with schema 1, 2 or 4.

`schema_1/store.sql` is a dump of a store that `schema_1/ledger.mpl` wrote with Mesh at commit
0f6f0642, without the claims of unused shards. The program ran with `STEP` set to `ids`, `fail` and
`send`, and the last run was killed. The clock of the first run was 100 years ahead, so that its ids
do not expire. `schema_2/store.sql` has the same rows in the tables that schema 2 created.
"""

from __future__ import annotations

import os
import re
import shutil
import signal
import subprocess
import sys
from collections.abc import Iterator
from functools import partial
from pathlib import Path
from typing import Any

import pytest
import trio

from meshrt.entities.admission import BuildRefused
from meshrt.entities.schemas.start_up import permit_migration
from meshrt.store import schema, tables
from meshrt.store.checksums import is_intact
from meshrt.store.conformance.nodes import Node, together
from meshrt.store.conformance.rows import CENTS
from meshrt.store.interface import (
    Member,
    Queue,
    StoreError,
    StoreFailure,
    StoreUnavailable,
    Version,
    encode_key,
)
from meshrt.store.opening import existing_store
from meshrt.store.postgres.store import PostgresStore
from meshrt.store.queries import view_catalogue
from meshrt.store.schema import SCHEMA_VERSION
from meshrt.store.sqlite.store import SqliteProcessStore
from meshrt.store.tables import SqlStore
from meshrt.store.view_tables import own_layout
from tests.support import forking
from tests.support.postgres import databases
from tests.support.postgres.pooler import pgbouncer
from tests.support.postgres.replication import wait_for
from tests.unit.schema.programs import contract
from tests.unit.store.old_store import OldStore

FIXTURES = Path(__file__).parent
LEDGER = "Main.Ledger"

# An OS process that kills itself before statement number `argv[2]` of the migration's transaction.
KILLED_MIGRATION = """
import os, sys
from meshrt.store import schema
from meshrt.store.sqlite.database import Database

database, started = Database(sys.argv[1], read_only=False), []

def trace(sql):
    started.append(sql)
    if len(started) > int(sys.argv[2]) or sql == "COMMIT":
        os.kill(os.getpid(), 9)

connection = database._connect()
connection.execute("PRAGMA cache_size = 0")
connection.set_trace_callback(trace)
statements = schema.migration(int(sys.argv[3]), "blob", 0).split(";")
database.run(True, [(sql, [()]) for sql in ["SELECT 1", *statements]])
"""


@pytest.fixture(params=[1, 2])
def version(request: pytest.FixtureRequest) -> int:
    return int(request.param)


@pytest.fixture(params=["sqlite", pytest.param("postgres", marks=pytest.mark.external)])
def old(
    request: pytest.FixtureRequest, version: int, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> Iterator[OldStore]:
    monkeypatch.setattr(tables, "_MIGRATION_SILENCE", 0.0)
    is_sqlite = request.param == "sqlite"
    old = OldStore(
        f"sqlite:{tmp_path}/store.db" if is_sqlite else request.getfixturevalue("postgres"), version
    )
    yield old
    for store in old.stores:
        trio.run(store.aclose)


only_sqlite = pytest.mark.parametrize("old", ["sqlite"], indirect=True)
only_postgres = pytest.mark.parametrize(
    "old", [pytest.param("postgres", marks=pytest.mark.external)], indirect=True
)


def test_migration_keeps_every_row_usable(old: OldStore) -> None:
    before, store, migrations = old.contents(), old.connect(), []
    store.on_migration = partial(migrations.append, None)
    trio.run(store.open)
    assert (old.version(), old.contents(), len(migrations)) == (SCHEMA_VERSION, before, 1)

    async def main() -> None:
        view = await store.view(Version())
        assert view.members == [] and {claim.owner for claim in view.claims} == {None}
        node = Node(store, Member(1, "", (LEDGER,)))
        assert await store.join(node.member) == 1 and len(migrations) == 1
        await node.commit(claim={claim.name: claim.epoch + 1 for claim in view.claims})
        keys = [encode_key(name) for name in ("ann", "cy", "gone")]
        ids = [(LEDGER, keys[0], id) for id in (b"1", b"2")]
        states, requests, _ = await store.load([(LEDGER, key) for key in keys], ids)
        entities = list(dict.fromkeys((row[3], row[2]) for row in before[2]))
        casts, timers = await store.fetch(LEDGER, entities, 2**62, 10)
        rows = [*states, *requests, *casts.messages, *timers.messages]
        assert len(rows) == 10 and all(map(is_intact, rows))
        assert all(each.sent > 0 for each in casts.messages)
        assert await store.due_queues(2**62) == [Queue(LEDGER, False), Queue(LEDGER, True)]
        receipt = await node.commit(messages=timers.messages[:1], purge=0, wants_ids=True)
        assert receipt is not None and receipt.ids == [6]
        # The purge has found the old tombstone.
        assert (await store.load([(LEDGER, key) for key in keys], [])).states == states[:2]

    trio.run(main)


@pytest.mark.parametrize("version", [1, 2, 4])
def test_migrated_schema_equals_a_new_one(old: OldStore) -> None:
    trio.run(old.connect().open)
    migrated = old.schema()
    names = (
        *("_views", "_view_hosts", "_view_failures"),
        "_claims",
        *("_controls", "_stamps"),
        "_members",
        "_states",
        "_messages",
        "_requests",
        "_journal",
        "_trims",
        "_runs",
        "_schemas",
        "",
    )
    old.execute("".join(f"DROP TABLE _mesh_store{name};" for name in names))
    trio.run(old.connect().open)
    assert old.schema() == migrated


@pytest.mark.parametrize("version", [1, 2, 4])
def test_migration_waits_while_an_old_program_commits(
    old: OldStore, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(tables, "_MIGRATION_SILENCE", 1000.0)
    store = old.connect()
    for _ in range(2):
        old.execute("UPDATE _mesh_store_members SET seq = seq + 1")
        with pytest.raises(StoreUnavailable, match=r"older version of Mesh uses it\. Stop all"):
            trio.run(store.open)
        assert old.version() == old.first_version
        store._silent_since -= 1000
    trio.run(store.open)
    assert old.version() == SCHEMA_VERSION


# A build that can read the dump.
NOTES = """
@entity service Ledger do
  fn init(_owner :: String) -> List<String> = []
  cast Note(entry :: String) do |entries| entries end
end
"""


def checking(old: OldStore, source: str, *, only_warns: bool = False) -> SqlStore:
    """Return a store that checks the program `source` before the migration."""
    store = old.connect()
    store.package = "ledger"
    store.check_migration = partial(
        permit_migration, store, contract(source), lambda *_: None, only_warns=only_warns
    )
    return store


@pytest.mark.parametrize("version", [1])
def test_refused_program_leaves_the_old_store_unchanged(old: OldStore, tmp_path: Path) -> None:
    before = old.contents(), old.schema()
    main = 'fn main() = Ledger.note("ann", 1)'
    (tmp_path / "main.mpl").write_text(NOTES.replace("entry :: String", "entry :: Int") + main)
    run = forking.meshc(["run", "main.mpl"], tmp_path, os.environ | {"MESH_STORE": old.setting})
    assert run.returncode == 1 and "no longer has the handler note(String)" in run.stderr
    assert (old.contents(), old.schema()) == before
    # The commands that remove data need a migrated store.
    assert "has not migrated the store" in run.stderr and "meshc entities" not in run.stderr


@pytest.mark.parametrize("version", [1])
def test_check_runs_before_the_wait_and_again_after_it(
    old: OldStore, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(tables, "_MIGRATION_SILENCE", 1000.0)
    store = checking(old, NOTES.replace("cast Note", "cast Remark"))
    with pytest.raises(BuildRefused, match="no longer has the handler note"):
        trio.run(store.open)
    old.execute("CREATE TABLE kept AS SELECT * FROM _mesh_store_messages")
    old.execute("DELETE FROM _mesh_store_messages")
    with pytest.raises(StoreUnavailable, match="needs a migration"):
        trio.run(store.open)
    # The old program sends the casts again, and stops.
    overriding = "" if old.is_sqlite else "OVERRIDING SYSTEM VALUE"
    old.execute(f"INSERT INTO _mesh_store_messages {overriding} SELECT * FROM kept")
    old.execute("DELETE FROM _mesh_store_members")
    with pytest.raises(BuildRefused, match="no longer has the handler note"):
        trio.run(store.open)
    assert old.version() == 1


@pytest.mark.parametrize("version", [1])
def test_build_without_any_stored_type_migrates_only_if_forced(old: OldStore) -> None:
    other = NOTES.replace("Ledger", "Diary")
    with pytest.raises(BuildRefused, match="appears to belong to another application"):
        trio.run(checking(old, other).open)
    assert old.version() == 1
    trio.run(checking(old, other, only_warns=True).open)
    assert old.version() == SCHEMA_VERSION


@pytest.mark.parametrize("version", [2])
def test_program_of_another_package_does_not_migrate(old: OldStore) -> None:
    old.execute("UPDATE _mesh_store SET package = 'diary'")
    with pytest.raises(StoreFailure, match="belongs to the package 'diary'"):
        trio.run(checking(old, NOTES).open)
    assert old.version() == 2


@pytest.mark.parametrize("version", [1])
def test_build_whose_view_name_is_taken_does_not_migrate(old: OldStore) -> None:
    old.execute("CREATE TABLE ledger_size (id bigint)")
    view = "  fn view(entries) -> LedgerSize = LedgerSize { count: entries.length() }\n  cast"
    source = "struct LedgerSize do\n  count :: Int\nend deriving(Row)" + NOTES.replace(
        "  cast", view
    )
    with pytest.raises(BuildRefused, match=r"the view ledger_size of Main\.Ledger cannot be"):
        trio.run(checking(old, source, only_warns=True).open)
    assert old.version() == 1


def test_node_leaves_alone_a_store_that_was_migrated_during_its_check(old: OldStore) -> None:
    first, late = old.connect(), checking(old, NOTES)
    check = late.check_migration

    async def check_second() -> None:
        await first.join(Member(1, "a", ()))
        await check()

    late.check_migration = check_second
    assert trio.run(late.join, Member(2, "b", ())) == 1


@pytest.mark.parametrize("version", [1, 2, 4])
def test_old_program_is_fenced_and_cannot_join_after_the_migration(old: OldStore) -> None:
    # The old program has checked the version just before the migration.
    lists = {1: "", 2: ", '[]', '[]'", 4: ", '[]', '[]', 4, ''"}[old.first_version]
    join = f"INSERT INTO _mesh_store_members SELECT {{}}, '', '[]', 0, 0, 0, 1{lists}"
    old.execute(join.format(1))
    trio.run((store := old.connect()).open)
    assert trio.run(store.select, "SELECT id FROM _mesh_store_members") == []
    with pytest.raises(StoreFailure):
        trio.run(store.write, join.format(2) + " WHERE {guard}")


@only_sqlite
@pytest.mark.parametrize("version", [1])
def test_migration_continues_after_that_of_an_older_version(old: OldStore) -> None:
    store = old.connect()
    old.execute("DELETE FROM _mesh_store_members")
    steps = f"{schema._FROM_VERSION_1.format(now=1)}; {schema._INDEXES}"
    store.on_migration = partial(old.execute, f"{steps}; UPDATE _mesh_store SET schema_version = 2")
    with pytest.raises(StoreUnavailable, match="just migrated by an older version"):
        trio.run(store.open)
    store.on_migration = lambda: None
    trio.run(store.open)
    assert old.version() == SCHEMA_VERSION


def test_command_does_not_write_to_an_old_store(old: OldStore) -> None:
    with pytest.raises(StoreFailure, match="Run the program with this version first"):
        trio.run(partial(existing_store, old.setting, read_only=False))
    assert old.version() == old.first_version


def test_node_that_is_too_late_leaves_the_migrated_store_alone(old: OldStore) -> None:
    first, late = old.connect(), old.connect()
    migrate = late._migrate_tables

    async def migrate_second() -> None:
        await first.join(Member(1, "a", ()))
        await migrate()

    late._migrate_tables = migrate_second  # type: ignore[method-assign]
    assert trio.run(late.join, Member(2, "b", ())) == 1


@pytest.mark.slow
def test_several_nodes_migrate_at_once(old: OldStore) -> None:
    before = old.contents()
    stores = [old.connect(SqliteProcessStore) for _ in range(3)]
    for store in stores:
        # A node repeats a read that has timed out while another node migrates the store.
        store.lock_timeout = 60_000  # type: ignore[attr-defined]
    joins = [partial(store.join, Member(id, f"n{id}", ())) for id, store in enumerate(stores, 1)]
    assert len(set(trio.run(together, *joins))) == 1 and old.contents() == before


@only_postgres
def test_migrations_that_start_together_do_not_deadlock(old: OldStore) -> None:
    stores, blocker = [old.connect(), old.connect()], databases.connect(old.setting)
    errors = []

    async def migrate(store: Any) -> None:
        store.lock_timeout, store.version = 60_000, old.first_version
        try:
            await store._migrate_tables()
        except StoreError as error:
            errors.append(str(error))

    databases.run(blocker, "BEGIN; SELECT FROM _mesh_store_members FOR UPDATE")

    async def release() -> None:
        await trio.to_thread.run_sync(wait_for, old.setting, _WAITING.format(count=2))
        blocker.finish()

    trio.run(together, release, *(partial(migrate, store) for store in stores))
    assert old.version() == SCHEMA_VERSION and len(errors) == 1 and "already exists" in errors[0]


_WAITING = """
SELECT min(pid) FROM pg_stat_activity
WHERE datname = current_database() AND wait_event_type = 'Lock' HAVING count(*) = {count}"""


@only_postgres
def test_migration_works_through_a_pooler(old: OldStore) -> None:
    before = old.contents()
    with pgbouncer(old.setting, "transaction") as url:
        old.stores.append(store := PostgresStore(url))
        assert trio.run(store.join, Member(1, "a", ())) == 1
    assert old.contents() == before


@only_sqlite
@pytest.mark.parametrize("version", [1])
@pytest.mark.slow
def test_sqlite_process_can_be_killed_before_any_statement(old: OldStore) -> None:
    before = old.contents(), old.schema()
    for number in range(2, schema.migration(1, "", 0).count(";") + 6):
        command = [sys.executable, "-c", KILLED_MIGRATION, old.path, str(number), "1"]
        assert subprocess.run(command, check=False).returncode == -signal.SIGKILL
        assert (old.contents(), old.schema()) == before
    trio.run(old.connect(SqliteProcessStore).open)
    assert (old.version(), old.contents()) == (SCHEMA_VERSION, before[0])


@only_postgres
@pytest.mark.parametrize("victim", ["backend", "node"])
def test_migration_can_be_killed_at_any_statement(old: OldStore, victim: str) -> None:
    before, admin = (old.contents(), old.schema()), databases.connect(old.setting)
    # Each schema change counts down, and the one that reaches zero waits for the test's lock.
    old.execute(
        """CREATE SEQUENCE countdown INCREMENT -1 MINVALUE -99 MAXVALUE 99;
        CREATE FUNCTION pause() RETURNS event_trigger LANGUAGE plpgsql AS
            $$BEGIN IF nextval('countdown') = 0 THEN PERFORM pg_advisory_xact_lock(1); END IF;
            END$$;
        CREATE EVENT TRIGGER pause ON ddl_command_end EXECUTE FUNCTION pause()"""
    )
    store = old.connect()
    store.lock_timeout = 60_000  # type: ignore[attr-defined]

    async def kill(scope: trio.CancelScope) -> None:
        (pid,) = await trio.to_thread.run_sync(wait_for, old.setting, _WAITING.format(count=1))
        if victim == "node":
            scope.cancel()
        else:
            databases.run(admin, f"SELECT pg_terminate_backend({pid})")

    async def migrate(scope: trio.CancelScope) -> None:
        with scope, pytest.raises(StoreError):
            await store.open()

    changes = len(re.findall("ALTER|CREATE|DROP", schema.migration(old.first_version, "", 0)))
    databases.run(admin, "SELECT pg_advisory_lock(1)")
    for number in range(changes + 1) if victim == "backend" else [changes // 2]:
        databases.run(admin, f"SELECT setval('countdown', {number}, false)")
        scope = trio.CancelScope()
        trio.run(together, partial(kill, scope), partial(migrate, scope))
        if victim == "backend":
            assert (old.contents(), old.schema()) == before
    admin.finish()
    old.execute("SELECT setval('countdown', -1)")
    trio.run(store.open)
    assert (old.version(), old.contents()) == (SCHEMA_VERSION, before[0])


@pytest.mark.slow
def test_program_continues_with_the_migrated_store(old: OldStore, tmp_path: Path) -> None:
    # The times in the dump must not depend on this machine's clock. No checksum covers them.
    old.execute("UPDATE _mesh_store_messages SET due = 1 WHERE due > 0 AND id < 5")
    shutil.copy(FIXTURES / "schema_1" / "ledger.mpl", tmp_path)
    environment = os.environ | {"MESH_STORE": old.setting, "MESH_LOG": "warning", "STEP": "read"}
    runs = [forking.meshc(["run", "ledger.mpl"], tmp_path, environment) for _ in range(2)]
    for run in runs:
        assert run.stdout.splitlines() == [
            "ids: 1 2",
            "ann: [a, b, due]",
            "bob: [first, second]",
            "cy: [retried]",
            "keys: [ann, bob, cy]",
        ], run.stderr
    assert "entities: migrating the " in runs[0].stderr and runs[1].stderr == ""
    assert old.read("SELECT timer FROM _mesh_store_messages") == [[(b"later",)]]


@pytest.mark.parametrize("version", [4])
def test_view_of_the_previous_release_is_not_taken_for_a_foreign_object(old: OldStore) -> None:
    store = old.connect()
    store.may_migrate = False
    dialect, layout = store.view_dialect(), own_layout(7, CENTS)
    statements = [*dialect.creation(layout), *dialect.filter_creation(7, CENTS.name)]
    insertion = "INSERT INTO _mesh_store_views VALUES (7, 'Cart', 'order', '', '', 1, 1, 0, '')"
    statements += trio.run(dialect.publication, store.introspect, 7, layout, None)
    trio.run(store.change_schema_if, insertion, statements)
    assert [(v.table, v.is_served) for v in trio.run(view_catalogue.read, store)] == [(7, True)]
    assert not trio.run(view_catalogue.is_foreign, store, CENTS.name)
