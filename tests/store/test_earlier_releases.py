"""The refusal of an older store, and the import of an export of Mesh 0.4.0.

`tests/upgrade` repeats these with files that the release wrote.
"""

import time
from pathlib import Path

import pytest

from meshc.cli import main
from meshrt.durable.store.conformance.rows import message
from meshrt.durable.store.interface import (
    ID_LIFETIME,
    NEVER,
    JournalRow,
    RunRow,
    StateRow,
    StoreFailure,
    encode_key,
)
from meshrt.durable.store.tables import SqlStore
from tests.store.exports import Command, resealed, rows_of
from tests.store.stores import Store, joined, using
from tests.support.cockroach import distributed

SHIP = "@workflow Main.ship"
GROUPS = [
    "completed runs of Main.ship: 4 (a, b, c, …)",
    "keys of clustered work: 1 (mail)",
    "limiters: 1 (Main.pack)",
    "undelivered messages for runs of Main.bill: 1 (new)",
    "waiting runs of Main.ship: 1 (e)",
]


@pytest.fixture(
    params=[
        "sqlite",
        pytest.param("postgres", marks=pytest.mark.external),
        pytest.param("distributed", marks=pytest.mark.external),
    ]
)
def old_store(request: pytest.FixtureRequest, tmp_path: Path) -> Store:
    """Return a store of each kind that has the schema version of Mesh 0.4.0."""
    if request.param == "sqlite":
        store = Store(tmp_path / "old.db")
    else:
        url = request.getfixturevalue("postgres")
        store = Store(url if request.param == "postgres" else distributed(url))
    using(store, joined)
    store.sql("UPDATE _mesh_store SET schema_version = 5, package = ''")
    if store.is_sqlite:
        # A backup from `VACUUM INTO` has this mode, and a change of it would be a write.
        store.sql("PRAGMA journal_mode = DELETE")
    return store


def assert_has_both_commands(text: str) -> None:
    assert "was written by an older version of Mesh (schema 5;" in text
    assert "`meshc store export store.jsonl` with Mesh 0.4.0" in text
    assert "`meshc store import store.jsonl` with this version" in text


def test_program_refuses_an_older_store_and_leaves_it_unchanged(old_store: Store) -> None:
    before = old_store.contents()
    with pytest.raises(StoreFailure) as caught:
        using(old_store, joined)
    assert_has_both_commands(str(caught.value))
    assert old_store.contents() == before


@pytest.mark.parametrize(
    "arguments",
    ["entities list", "entities set-package a --yes", "workflows queues", "store export copy"],
)
def test_command_refuses_an_older_store_and_leaves_it_unchanged(
    old_store: Store,
    arguments: str,
    tmp_path: Path,
    monkeypatch: pytest.MonkeyPatch,
    capsys: pytest.CaptureFixture[str],
) -> None:
    before = old_store.contents()
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("MESH_STORE", old_store.setting)
    assert main(arguments.split()) == 1
    assert_has_both_commands(capsys.readouterr().err)
    assert old_store.contents() == before


def export_as_previous_release(source: Store, command: Command) -> None:
    """Write the file `old`. The format of 0.4.0 differs only in its version, and has no senders."""
    assert command(source, "export", "old")[0] == 0
    data = Path("old").read_bytes().replace(b'"version":4', b'"version":2', 1)
    data = data.replace(b',"sender":null', b"")
    Path("old").write_bytes(resealed(data.splitlines(keepends=True)))


def state(type_: str, key: str, data: bytes | None = b"\1") -> StateRow:
    return StateRow(type_, encode_key(key), "s", "T", data, b"")


async def add_schedules(store: SqlStore) -> None:
    node = await joined(store)
    await node.commit(states=[state("@schedule", "Main.ship"), state("@schedules", "daily")])


async def add_runs(store: SqlStore) -> None:
    runs = dict.fromkeys("abcd", "completed") | {"e": "waiting"}
    states = [state("@step", "Main.pack"), state("@cluster", "mail")]
    await (await joined(store, 2)).commit(
        states=[*states, *(state(SHIP, key) for key in runs)],
        runs=[RunRow(SHIP, encode_key(key), "s", name, 1, 0, "") for key, name in runs.items()],
        journal=[JournalRow(SHIP, encode_key("e"), "steps", 1, b"j")],
        messages=[
            message(b"", 5, b"wake")._replace(type=SHIP, key=encode_key("e")),
            message(b"")._replace(type="@workflow Main.bill", key=encode_key("new")),
        ],
    )


def test_export_without_runs_imports(source: Store, store: Store, command: Command) -> None:
    async def add_deleted_run(opened: SqlStore) -> None:
        await (await joined(opened, 2)).commit(states=[state(SHIP, "gone", None)])

    source.sql("UPDATE ~requests SET expiry = 1")
    using(source, add_schedules)
    expected = rows_of(source)
    using(source, add_deleted_run)
    export_as_previous_release(source, command)
    status, text = command(store, "import", "old")
    assert status == 0 and text.startswith("skipped 1 row (states: 1) of workflows\nimported ")
    assert rows_of(store) == expected


def test_runs_are_refused_by_name(source: Store, store: Store, command: Command) -> None:
    using(source, add_runs)
    export_as_previous_release(source, command)
    status, text = command(store, "import", "old")
    assert status == 1 and f"It has {'; '.join(GROUPS)}. Pass --skip-runs" in text
    assert not store.exists()


def test_skipped_runs_are_listed(source: Store, store: Store, command: Command) -> None:
    source.sql("UPDATE ~requests SET expiry = 1")
    using(source, add_schedules)
    expected = rows_of(source)
    using(source, add_runs)
    export_as_previous_release(source, command)
    status, text = command(store, "import", "old", "--skip-runs")
    *skipped, total, imported = text.splitlines()
    assert (status, skipped) == (0, [f"skipped {group}" for group in GROUPS])
    assert total == "skipped 15 rows (states: 7, messages: 2, runs: 5, journal: 1) of workflows"
    assert imported.startswith(f"imported {sum(map(len, expected))} rows")
    assert rows_of(store) == expected


def test_ids_that_runs_have_retained_expire(source: Store, store: Store, command: Command) -> None:
    source.sql(f"UPDATE ~requests SET expiry = {NEVER}")
    export_as_previous_release(source, command)
    earliest = int(time.time() * 1000) + ID_LIFETIME
    assert command(store, "import", "old")[0] == 0
    expiries = store.sql("SELECT expiry FROM ~requests")
    assert len(expiries) == 2 and all(earliest <= expiry < NEVER for (expiry,) in expiries)


def test_runs_of_this_release_are_never_skipped(
    source: Store, store: Store, command: Command
) -> None:
    using(source, add_runs)
    assert command(source, "export", "new")[0] == 0
    assert command(store, "import", "new", "--skip-runs")[0] == 0
    assert rows_of(store) == rows_of(source)


def test_export_from_before_the_previous_release_is_refused(
    source: Store, store: Store, command: Command
) -> None:
    Path("old").write_bytes(Path("export").read_bytes().replace(b'"version":4', b'"version":1'))
    status, text = command(store, "import", "old", "--skip-runs")
    assert status == 1 and "Import it with Mesh 0.4.0, and export that store again" in text
    assert not store.exists()
