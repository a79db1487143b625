"""The migration from schema 6, and the import of version 3 of an export. Mesh 0.6.0 wrote both."""

import re
import shutil
import signal
import sqlite3
from collections.abc import Callable
from contextlib import aclosing
from pathlib import Path
from typing import Any

import pytest
import trio
lazy import psycopg

from meshrt.durable.store import migration, schema
from meshrt.durable.store.bulk.contents import PREVIOUS_MESSAGES, STATES
from meshrt.durable.store.conformance.rows import page
from meshrt.durable.store.distributed.store import DistributedStore
from meshrt.durable.store.interface import StoreError, StoreFailure, StoreUnavailable
from meshrt.durable.store.opening import command_store, is_distributed
from meshrt.durable.store.tables import SqlStore
from tests.store.stores import Store, joined, using
from tests.support import forking
from tests.support.cockroach import distributed
from tests.upgrade.depot_nodes import CRATE, DEPOT, FINISHED, STORED_TOKEN, Depot, meshc
from tests.upgrade.stores import STORES, renew_request_ids, restore, unpack

# The statement with which Mesh 0.6.0 joins, without its conditions.
OLD_JOIN = "INSERT INTO ~members SELECT 9, 'old', '[]', 0, 0, 0, 9, '[]', '[]', ''"

SQLITE_LAYOUT = """
SELECT tables.name, columns.*
FROM sqlite_master AS tables, pragma_table_info(tables.name) AS columns
WHERE tables.name NOT GLOB '*_view_[0-9]*' AND tables.name GLOB '_mesh_store*'
UNION ALL SELECT name, sql, 0, 0, 0, 0, 0 FROM sqlite_master
WHERE type = 'index' AND tbl_name NOT GLOB '*_view_[0-9]*'"""
SERVER_LAYOUT = """
SELECT table_name::text, concat_ws(' ', ordinal_position, column_name, data_type, is_nullable,
    column_default, generation_expression)
FROM information_schema.columns WHERE regexp_like(table_name, '^_mesh_store(?!_view_[0-9])')
UNION ALL SELECT tablename, indexdef FROM pg_indexes
WHERE regexp_like(tablename, '^_mesh_store(?!_view_[0-9])')
UNION ALL SELECT relname, reloptions::text FROM pg_class
WHERE relkind = 'r' AND regexp_like(relname, '^_mesh_store(?!_view_[0-9])')"""


@pytest.fixture(
    params=[
        "sqlite",
        pytest.param("postgres", marks=pytest.mark.external),
        pytest.param("distributed", marks=pytest.mark.external),
    ]
)
def old(request: pytest.FixtureRequest, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Store:
    """Return a store of each kind whose node was killed."""
    monkeypatch.setattr(migration, "SILENCE", 0)
    place = (
        tmp_path / "old.db" if request.param == "sqlite" else request.getfixturevalue("postgres")
    )
    if request.param != "distributed":
        restore("0.6.0/", Store(place))
        return Store(place)
    with psycopg.connect(str(place)) as connection:
        connection.execute(unpack("0.6.0/depot-distributed.sql"))
    return Store(distributed(str(place)))


def migrate(store: Store, check: Callable[[], object] = lambda: None) -> int:
    """Open a store as a program does, and return the number of migrations that it announces."""
    announced: list[None] = []

    async def run_check() -> None:
        check()

    async def run() -> None:
        async with aclosing(command_store(store.setting, read_only=False)) as opened:
            opened.migrate = migration.Migration(opened, run_check, lambda: announced.append(None))
            await opened.open()

    trio.run(run)
    return len(announced)


def version(store: Store) -> int:
    return int(store.sql("SELECT schema_version FROM _mesh_store")[0][0])


def layout(store: Store) -> list[str]:
    return sorted(map(repr, store.sql(SQLITE_LAYOUT if store.is_sqlite else SERVER_LAYOUT)))


def data(store: Store) -> list[list[tuple[Any, ...]]]:
    return [
        store.sql(f"SELECT {table.sql_columns} FROM {table.sql_name} ORDER BY 1, 2")
        for table in (STATES, PREVIOUS_MESSAGES)
    ]


def test_migrated_tables_equal_new_ones_and_keep_their_rows(old: Store) -> None:
    before = data(old)
    assert (migrate(old), migrate(old), version(old)) == (1, 0, schema.SCHEMA_VERSION)
    assert data(old) == before and all(before)
    migrated = layout(old)
    if old.is_sqlite:
        old = Store(old.path.with_name("new.db"))
    else:
        old.sql("DROP SCHEMA public CASCADE; CREATE SCHEMA public")
    using(old, joined)
    assert layout(old) == migrated


def test_migration_fences_the_old_members_and_keeps_them_from_joining(old: Store) -> None:
    migrate(old)
    assert old.sql("SELECT id FROM ~members") == []
    assert old.sql("SELECT DISTINCT owner, released FROM ~claims") == [(None, 0)]
    refusal = sqlite3.OperationalError if old.is_sqlite else psycopg.errors.NotNullViolation
    with pytest.raises(refusal):
        old.sql(OLD_JOIN)


def test_migration_waits_while_an_old_member_commits(old: Store) -> None:
    with pytest.raises(StoreUnavailable, match="Stop all of them"):
        migrate(old, lambda: old.sql("UPDATE ~members SET seq = seq + 1"))
    assert version(old) == schema.PREVIOUS_SCHEMA


def test_slower_program_does_not_evict_the_members_of_a_migrated_store(old: Store) -> None:
    async def join_and_migrate(store: SqlStore) -> None:
        node = await joined(store)
        assert not await store.migrate_tables()
        await node.apply()

    migrate(old)
    old.sql("UPDATE _mesh_store SET package = ''")
    using(old, join_and_migrate)


@pytest.mark.parametrize("position", range(1, 5))
def test_interrupted_migration_changes_no_data_and_can_be_repeated(
    old: Store, position: int, monkeypatch: pytest.MonkeyPatch
) -> None:
    before = layout(old), data(old), old.sql("SELECT * FROM ~members")
    statements = schema.migration
    change = DistributedStore._change_tables
    changes: list[str] = []

    async def change_and_fail(store: DistributedStore, sql: str) -> None:
        await change(store, sql)
        changes.append(sql)
        if len(changes) == position:
            raise StoreUnavailable("the connection was lost")

    with monkeypatch.context() as patch, pytest.raises(StoreError):
        patch.setattr(
            schema, "migration", lambda kind: [*statements(kind)[:position], "DROP TABLE x"]
        )
        patch.setattr(DistributedStore, "_change_tables", change_and_fail)
        migrate(old)
    assert (version(old), data(old)) == (schema.PREVIOUS_SCHEMA, before[1])
    if not is_distributed(old.setting):
        assert (layout(old), data(old), old.sql("SELECT * FROM ~members")) == before
    assert migrate(old) == 1


@pytest.mark.slow
def test_commands_use_the_old_schema_without_migrating_it(old: Store, tmp_path: Path) -> None:
    project = DEPOT if is_distributed(old.setting) else STORES / "0.6.0/orders"
    commands = [f"store export {tmp_path / 'before'}", "store verify", "compat ."]
    commands += ["entities show Ledger casts", "entities failed", "workflows list"]
    commands += ["entities list Ledger"]
    before = layout(old), data(old)
    for command in commands:
        done = forking.meshc(command.split(), project, old.environment)
        assert done.returncode == 0, (command, done.stderr)
    assert (version(old), layout(old), data(old)) == (schema.PREVIOUS_SCHEMA, *before)
    migrate(old)
    assert old.meshc("store", "export", tmp_path / "after").returncode == 0
    assert (tmp_path / "before").read_bytes() == (tmp_path / "after").read_bytes()


@pytest.mark.slow
def test_no_page_is_written_into_the_old_schema(old: Store, tmp_path: Path) -> None:
    """Mesh 0.6.0 would not search pages for evidence. Only a member or an import writes one."""
    new = Store(tmp_path / "new.db")

    async def write_page(store: SqlStore) -> None:
        await (await joined(store, 404)).apply(pages=[page(1)])

    using(new, write_page)
    assert new.meshc("store", "export", tmp_path / "export").returncode == 0
    old.sql("UPDATE _mesh_store SET package = ''")
    for table in "members", "states", "messages", "requests", "runs", "journal", "controls":
        old.sql(f"DELETE FROM ~{table}")
    # Like a command, this opens the store without migrating it.
    with pytest.raises(StoreFailure, match="schema_7"):
        using(old, write_page)
    refused = old.meshc("store", "import", tmp_path / "export")
    assert refused.returncode == 1 and "set MESH_STORE to" in refused.stderr, refused.stderr
    assert (version(old), old.sql("SELECT 1 FROM ~journal")) == (schema.PREVIOUS_SCHEMA, [])


@pytest.mark.slow
@pytest.mark.parametrize("old", ["sqlite"], indirect=True)
def test_refused_build_leaves_the_store_to_the_old_release(old: Store, tmp_path: Path) -> None:
    source = shutil.copytree(STORES / "0.6.0/orders", tmp_path / "orders") / "main.mpl"
    source.write_text(re.sub(r"\bpacked\b", "sealed", source.read_text()))
    done = forking.meshc(["run", str(source.parent)], tmp_path, old.environment)
    assert done.returncode == 1 and "has not migrated the store" in done.stderr, done.stderr
    assert version(old) == schema.PREVIOUS_SCHEMA


@pytest.mark.slow
@pytest.mark.external
@pytest.mark.parametrize("old", ["distributed"], indirect=True)
def test_node_migrates_a_distributed_store_and_finishes_its_work(old: Store) -> None:
    """The commands of the killed node were `add ann a`, `add ann b`, `put`, `send` and `lease`."""
    renew_request_ids(old)
    node = Depot(old)
    assert [node.ask(f"add ann {entry}") for entry in "bac"] == ["Ok(2)", "Ok(1)", "Ok(3)"]
    assert (node.ask("describe"), node.ask("size ann")) == (CRATE, "[3]")
    assert node.ask("entries casts 2") == "[first, second]"
    assert node.take_lease() > STORED_TOKEN
    assert "[error]" not in node.end(signal.SIGTERM)[2]
    assert meshc(old, "store", "verify").returncode == 0


@pytest.mark.slow
def test_work_in_an_export_of_version_3_finishes(store: Store, tmp_path: Path) -> None:
    """The export is that of the SQLite store of the same release."""
    (tmp_path / "export").write_bytes(unpack("0.6.0/export.jsonl"))
    assert store.meshc("store", "import", tmp_path / "export").returncode == 0
    program = STORES / "0.6.0/orders"
    done = forking.meshc(["run", str(program)], tmp_path, store.environment)
    assert (done.stdout, done.returncode) == (FINISHED, 0), done.stderr
    assert store.verify(program)["findings"] == []
