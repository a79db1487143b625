"""`meshc store export` and `meshc store import`."""

import json
import os
import re
import signal
import sqlite3
import subprocess
from contextlib import closing
from pathlib import Path

import pytest
import trio

from meshc.cli import main
from meshrt.durable.store.bulk import export_format
from meshrt.durable.store.bulk.contents import TABLES
from meshrt.durable.store.conformance.rows import message
from meshrt.durable.store.interface import (
    HELD,
    Claim,
    StoreUnavailable,
    encode_key,
)
from meshrt.durable.store.opening import command_store
from meshrt.durable.store.sqlite import database as sqlite_database
from meshrt.durable.store.tables import SqlStore
from meshrt.durable.store.transfer import snapshot_of
from tests.store.exports import Command, on_progress, resealed, rows_of
from tests.store.stores import Store, joined, using
from tests.support import forking
from tests.support.full_disk import file_size_limit
from tests.support.postgres.gate import Gate
from tests.support.postgres.pooler import pgbouncer

DERIVED = {
    # An export has only the package name. The store that receives it has its own identity.
    "_mesh_store": (
        "schema_version",
        "identifier",
        "claims_version",
        "leases_version",
        "schemas_version",
        "controls_version",
    ),
    # No program of the old store is a member of the new one. A claim that had an owner is not
    # `released`, so the next holder of a lease waits as it does after an eviction.
    "_mesh_store_members": None,
    "_mesh_store_claims": ("owner",),
    "_mesh_store_stamps": None,
    # See `with_derived_columns`. The default of `view_id` makes the nodes fill the views again.
    "_mesh_store_states": ("life", "age", "deleted", "view_id"),
    "_mesh_store_views": None,
    "_mesh_store_view_hosts": None,
    "_mesh_store_view_failures": None,
    # These rows only skip the index entries of deleted rows, and a new table has none.
    "_mesh_store_trims": None,
}
"""The columns that an export leaves out, by table. None means all columns."""


WIDE_INTEGERS = """
@entity service Vault do
  fn init(_name :: String) -> List<(U64, U128, I128)> = []

  call Add(items :: List<(U64, U128, I128)>) :: String do |state|
    (state ++ items, "${state}")
  end
end

fn main() do
  let a = U64.parse("%d")?
  let b = U128.parse("%d")?
  let c = I128.parse("%d")?
  println(Vault.add("a", [(a, b, c)]))
  Ok(())
end
"""


@pytest.mark.slow
def test_wide_integers_survive_an_export_and_an_import(tmp_path: Path) -> None:
    extremes = 2**64 - 1, 2**128 - 1, -(2**127)
    program, file = tmp_path / "vault.mpl", tmp_path / "export"
    program.write_text(WIDE_INTEGERS % extremes)
    source, target = Store(tmp_path / "source.db"), Store(tmp_path / "target.db")
    assert source.meshc("run", program).stdout == "[]\n"
    assert source.meshc("store", "export", file).returncode == 0
    assert target.meshc("store", "import", file).returncode == 0
    assert target.meshc("run", program).stdout == f"[{extremes}]\n"


def test_every_column_is_exported_or_listed_as_derived(tmp_path: Path) -> None:
    store = Store(tmp_path / "store.db")
    using(store, joined)
    columns = store.sql(
        """SELECT entry.name, info.name FROM sqlite_master AS entry, pragma_table_info(entry.name)
        AS info WHERE entry.type = 'table' AND entry.name <> 'sqlite_sequence'"""
    )
    listed = [(table.sql_name, column.name) for table in TABLES for column in table.columns]
    listed += [("_mesh_store", "package")]
    for name, derived in DERIVED.items():
        all_columns = [column for table, column in columns if table == name]
        listed += [(name, column) for column in derived or all_columns]
    assert sorted(listed) == sorted(columns)


def test_import_restores_every_row_and_exports_the_same_bytes(
    source: Store, store: Store, command: Command
) -> None:
    assert command(store, "import", "export")[0] == 0
    assert rows_of(store) == rows_of(source)
    if not store.is_sqlite:
        assert store.sql("SELECT 1 FROM pg_stats WHERE tablename = '~states' LIMIT 1")
        for table, column in ("states", "type"), ("journal", "stream"):
            store.sql(f'ALTER TABLE ~{table} ALTER {column} TYPE text COLLATE "und-x-icu"')
    assert command(store, "export", "copy")[0] == 0
    assert Path("copy").read_bytes() == Path("export").read_bytes()
    header = "SELECT identifier, package FROM _mesh_store"
    ((identifier, package),) = store.sql(header)
    assert package == "shop" and identifier != source.sql(header)[0][0]
    assert store.sql("SELECT key FROM ~states WHERE deleted = 1") == [(b"?",)]

    async def resume(opened: SqlStore) -> None:
        node = await joined(opened)
        assert await node.claims("lease:free", "lease:held") == [
            Claim("lease:free", None, 1, True),
            Claim("lease:held", None, 1, False),
            Claim("shard:b:1", None, 1, False),
        ]
        await node.commit(messages=[message(b"5")], claim={"lease:held": 2})
        assert [(row.id, row.arguments) for row in await node.due(now=0)] == [(1, b"1"), (5, b"5")]
        assert (await node.claims("lease:held"))[0].epoch == 2

    using(store, resume)


def test_documented_format_is_the_actual_one(tmp_path: Path, command: Command) -> None:
    page = (Path(__file__).parents[2] / "docs/reference/store-export.md").read_text()
    Path("example").write_text(example := page.split("```")[1].removeprefix("text\n"))
    store = Store(tmp_path / "store.db")
    assert (command(store, "import", "example")[0], command(store, "export", "copy")[0]) == (0, 0)
    assert Path("copy").read_text() == example
    for table in TABLES:
        (row,) = re.findall(rf"^\| `{table.name}` \|.*\|(.*)\|$", page, re.M)
        names = [name for name in re.findall("`(.*?)`", row) if name != "null"]
        assert names == [column.name for column in table.columns]


def test_only_line_feeds_separate_the_lines_of_an_export(source: Store) -> None:
    text = Path("export").read_text("utf-8")
    assert text.splitlines() == text.split("\n")[:-1]


def test_keys_are_readable_and_no_number_exceeds_a_double(source: Store) -> None:
    def number(text: str) -> int:
        assert abs(int(text)) < 2**53
        return int(text)

    lines = [
        json.loads(line, parse_int=number) for line in Path("export").read_bytes().splitlines()
    ]
    assert [
        row["key"] for row in lines[1:-1] if (row["table"], row.get("type")) == ("states", "b")
    ] == [
        None,
        {"base64": "Pw=="},
        {"integer": "-9223372036854775808"},
        7,
        {"integer": "9007199254740992"},
        *("", "7", 'a\0"\n\u2028é'),
        {"base64": "c+2ggA=="},
    ]


@pytest.mark.slow
def test_import_refuses_a_changed_file_and_leaves_nothing(
    source: Store, store: Store, command: Command, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(export_format, "MAX_LINE", 100_000)
    data = Path("export").read_bytes()
    lines = data.splitlines(keepends=True)
    last = len(lines)

    def edited(old: bytes, new: bytes) -> bytes:
        assert old in data
        return resealed(data.replace(old, new, 1).splitlines(keepends=True))

    cases = [
        (b"", "the input is empty"),
        (b"\x1f\x8b\x08", "line 1: this is not the start"),
        (data.replace(b'"version":4', b'"version":5'), "line 1: a newer version of Mesh"),
        (edited(b'"version":4', b'"version":4.0'), "line 1: the header is invalid"),
        (edited(b'_id":4', b'_id":"9223372036854775807"'), "line 1: the header is invalid"),
        (edited(b'_id":4', b'_id":2'), "exceeds `last_message_id`"),
        (b"".join(lines[:-1]), f"line {last}: the file is truncated"),
        (data[:-1], f"line {last}: the file is truncated"),
        (data + data, f"line {last + 1}: the file continues"),
        (b"".join(lines[:-1]) + data, f"line {last}: the line is neither"),
        (data.replace(b'"epoch":1', b'"epoch":2'), f"line {last}: the lines above do not match"),
        (resealed(lines[:2] + lines[3:]), "the numbers of rows differ"),
        (resealed(lines[:3] + lines[2:]), "line 4: the row is a duplicate or out of order"),
        (resealed([*lines[:2], lines[3], lines[2], *lines[4:]]), "line 4: the row is a duplicate"),
        (resealed([lines[0], lines[2], lines[1], *lines[3:]]), "line 3: the table is unknown or"),
        (edited(b'"epoch":1', b'"epoch":1,"epoch":1'), "line 3: a row of claims must have"),
        (edited(b'"epoch":1', b'"epoch":' + b"[" * 5000), "line 3: the line has too many values"),
        (edited(b"lease:free", b"x" * 100_000), "line 3: the line is longer"),
        (edited(b"lease:free", b"\xff"), "line 3: the line is not valid JSON"),
        (edited(b"lease:free", b"\\ud800"), "line 3: `name` is not a valid text"),
        (edited(b'"AQ=="', b'"A Q=="'), "`state` is not a valid bytes"),
        (edited(b'"key":7', b'"key":true'), "`key` is not a valid key"),
        (edited(b'"key":7', b'"key":[["base64",""]]'), "`key` is not a valid key"),
        (lines[0] + b"[1]\n", "line 2: the line is neither"),
        (data.decode().encode("utf-16"), "If it is UTF-16, convert it to UTF-8"),
    ]
    values = b"true", b"1.0", b'"1"', b"null", b"9007199254740992", b'"9223372036854775808"'
    cases += [
        (edited(b'"epoch":1', b'"epoch":' + value), "line 3: `epoch` is not a valid integer")
        for value in (*values, b'{"damaged":"integer","value":"1"}')
    ]
    for contents, reason in cases if store.is_sqlite else cases[6:11]:
        Path("changed").write_bytes(contents)
        status, text = command(store, "import", "changed")
        assert status == 1 and reason in text, (reason, text)
        assert not store.exists(), reason


def test_import_accepts_windows_line_endings_and_a_byte_order_mark(
    source: Store, store: Store, command: Command
) -> None:
    data = Path("export").read_bytes()
    Path("windows").write_bytes(b"\xef\xbb\xbf" + data.replace(b"\n", b"\r\n"))
    assert command(store, "import", "windows")[0] == 0
    assert command(store, "export", "again")[0] == 0
    assert Path("again").read_bytes() == data


def test_import_needs_a_store_without_data_or_members(
    source: Store, store: Store, command: Command
) -> None:
    async def hold_leases(opened: SqlStore) -> None:
        node = await joined(opened)
        names = "lease:held", "lease:free", "lease:other", "shard:Old:1"
        await node.commit(claim=dict.fromkeys(names, 1))
        await node.commit(release=["lease:held"])
        await node.commit(claim={"lease:held": 2})
        await node.commit(release=["lease:held"])

    def refusal() -> str:
        before = rows_of(store)
        status, text = command(store, "import", "export")
        assert status == 1 and rows_of(store) == before
        return text

    using(store, hold_leases)
    assert "is in use (node-1)" in refusal()
    using(store, lambda opened: opened.evict(1, 4))
    store.sql("UPDATE _mesh_store SET package = 'other'")
    assert "belongs to the package 'other'" in refusal()
    store.sql("UPDATE _mesh_store SET package = ''")
    assert command(store, "import", "export")[0] == 0
    assert store.sql("SELECT name, epoch, released FROM ~claims ORDER BY name") == [
        ("lease:free", 1, 0),
        ("lease:held", 2, 0),
        ("lease:other", 1, 0),
        ("shard:b:1", 1, 0),
    ]
    assert "already has data" in refusal()
    store.sql("DELETE FROM _mesh_store")
    assert "creates the tables itself, so set MESH_STORE to a new file" in refusal()


def test_export_is_a_snapshot_that_delays_no_commit(
    source: Store, store: Store, command: Command, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def write(opened: SqlStore) -> None:
        node = await joined(opened)
        assert await node.commit(messages=[message(b"late")], cleared=[("b", encode_key("k"))])

    command(store, "import", "export")
    on_progress(monkeypatch, lambda: using(store, write))
    status, text = command(store, "export", "copy")
    assert status == 0 and Path("copy").read_bytes() == Path("export").read_bytes()
    assert "(node-1)" in text and "lacks later writes and fencing tokens" in text
    assert command(store, "export", "later")[1].count("(node-1)") == 1


@pytest.mark.parametrize("exists", [False, True])
def test_node_that_starts_during_an_import_waits_for_it(
    source: Store, store: Store, command: Command, monkeypatch: pytest.MonkeyPatch, exists: bool
) -> None:
    def start_node() -> None:
        with pytest.raises(StoreUnavailable, match="lock"):
            using(store, joined)

    monkeypatch.setattr(sqlite_database, "_LOCK_TIMEOUT", 0)
    monkeypatch.setattr("meshrt.durable.store.opening._COMMAND_LOCK_TIMEOUT", 50)
    monkeypatch.setattr("meshrt.durable.store.postgres.store._LONG_LOCK_TIMEOUT", 50)
    if exists:
        using(store, lambda opened: opened.open())
    on_progress(monkeypatch, start_node)
    assert command(store, "import", "export")[0] == 0
    using(store, joined)
    assert rows_of(store) == rows_of(source)


def test_signal_leaves_neither_a_store_nor_a_file(
    source: Store, store: Store, command: Command, monkeypatch: pytest.MonkeyPatch
) -> None:
    before = sorted(os.listdir())
    on_progress(monkeypatch, lambda: signal.raise_signal(signal.SIGTERM))
    assert command(store, "import", "export") == (
        143,
        "meshc store: interrupted: nothing was imported\n",
    )
    on_progress(monkeypatch, lambda: signal.raise_signal(signal.SIGINT))
    assert command(source, "export", "copy") == (
        130,
        "meshc store: interrupted: no file was written\n",
    )
    assert not store.exists() and sorted(os.listdir()) == before
    monkeypatch.setattr(SqlStore, "header_of", lambda *_: signal.raise_signal(signal.SIGINT))
    assert command(source, "export", "copy") == (
        130,
        "meshc store: interrupted: nothing was exported\n",
    )


def test_full_disk_leaves_neither_a_store_nor_a_file(source: Store, command: Command) -> None:
    before, data = sorted(os.listdir()), Path("export").read_bytes()
    with file_size_limit(100_000):
        imported = command(Store(Path("new.db")), "import", "export")
        exported = command(source, "export", "export", "--force")
    assert imported[0] == 1 and "Check the disk" in imported[1]
    assert exported == (1, "meshc store: cannot write export: File too large\n")
    assert sorted(os.listdir()) == before and Path("export").read_bytes() == data


def test_export_is_private_and_replaces_a_file_only_on_request(
    source: Store, command: Command, monkeypatch: pytest.MonkeyPatch
) -> None:
    on_progress(monkeypatch, lambda: Path("other").write_text("mine"))
    for _ in ("the file appears during the export", "it exists before"):
        assert "other exists" in command(source, "export", "other")[1]
        assert Path("other").read_text() == "mine"
    assert command(source, "export", "other", "--force")[0] == 0
    assert os.stat("other").st_mode & 0o777 == 0o600
    assert "the store itself" in command(source, "export", "source.db", "--force")[1]


def test_export_writes_to_the_target_of_a_link_and_to_a_descriptor(
    source: Store, command: Command
) -> None:
    os.symlink("target", "link")
    for _ in ("the target is missing", "it exists"):
        assert "link exists" in command(source, "export", "link")[1]
        assert command(source, "export", "link", "--force")[0] == 0
        assert os.path.islink("link") and Path("target").read_bytes() == Path("export").read_bytes()
    with open("redirected", "w+b") as file:
        assert command(source, "export", f"/dev/fd/{file.fileno()}")[0] == 0
        assert file.read() == Path("export").read_bytes()


def test_import_creates_the_default_store(
    source: Store, command: Command, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.delenv("MESH_STORE")
    assert main(["store", "import", "export"]) == 0
    assert [os.stat(path).st_mode & 0o777 for path in (".mesh", ".mesh/store.db")] == [0o700, 0o600]


def test_damaged_values_are_neither_dropped_nor_repaired(
    source: Store, store: Store, command: Command
) -> None:
    source.sql("UPDATE ~states SET state = 'text', checksum = 1.5 WHERE type = 'a'")
    source.sql("UPDATE ~states SET type = x'62', key = 5 WHERE type = 'B'")
    source.sql("UPDATE ~messages SET handler = CAST(x'ff00' AS text), due = 'soon' WHERE id = 1")
    assert "3 rows with a damaged value" in command(source, "export", "damaged")[1]
    status, text = command(store, "import", "damaged")
    if store.is_sqlite:
        assert (status, command(store, "export", "copy")[0]) == (0, 0)
        assert Path("copy").read_bytes() == Path("damaged").read_bytes()
    else:
        assert "line 7: the row has a damaged value" in text and not store.exists()


def test_export_fails_if_an_index_hides_a_row(source: Store, command: Command) -> None:
    index = "WHERE name = 'sqlite_autoindex__mesh_store_runs_1'"
    with closing(sqlite3.connect(source.path)) as database, database:
        database.execute("CREATE TABLE empty (a, b, PRIMARY KEY (a, b))")
        database.execute("PRAGMA writable_schema = ON")
        page = "SELECT rootpage FROM sqlite_master WHERE name = 'sqlite_autoindex_empty_1'"
        database.execute(f"UPDATE sqlite_master SET rootpage = ({page}) {index}")
        database.execute("DELETE FROM sqlite_master WHERE tbl_name = 'empty'")
    status, text = command(source, "export", "copy")
    assert status == 1 and "an index of _mesh_store_runs" in text and not Path("copy").exists()


def test_store_with_another_schema_is_refused(source: Store, command: Command) -> None:
    for version, reason in (5, "with Mesh 0.4.0"), (99, "Upgrade Mesh"):
        source.sql(f"UPDATE _mesh_store SET schema_version = {version}")
        for arguments in ("export", "copy"), ("import", "export"):
            status, text = command(source, *arguments)
            assert status == 1 and reason in text


@pytest.mark.slow
def test_export_streams_through_a_pipe(source: Store, store: Store) -> None:
    def pipe() -> tuple[int, int]:
        command = [*forking.MESHC, "store"]
        with forking.Popen([*command, "export"], env=source.environment, stdout=-1) as export:
            imported = forking.run([*command, "import"], env=store.environment, stdin=export.stdout)
        return export.returncode, imported.returncode

    source.sql("ALTER TABLE ~journal RENAME data TO lost")
    assert pipe() == (1, 1) and not store.exists()
    source.sql("ALTER TABLE ~journal RENAME lost TO data")
    assert pipe() == (0, 0) and rows_of(store) == rows_of(source)


@pytest.mark.slow
def test_killed_import_leaves_no_store_and_can_be_repeated(
    source: Store, store: Store, command: Command
) -> None:
    lines = Path("export").read_bytes().splitlines(keepends=True)
    row = next(line for line in lines if b'"type":"a"' in line)
    arguments = [*forking.MESHC, "store", "import"]
    with forking.Popen(arguments, env=store.environment, stdin=subprocess.PIPE) as importer:
        assert importer.stdin is not None
        # These rows exceed SQLite's cache, so some are in the file when the last write returns.
        rows = [row.replace(b'"key":"k"', b'"key":%d' % key) for key in range(1000)]
        importer.stdin.write(b"".join([lines[0], *rows]))
        importer.stdin.flush()
        importer.kill()
    assert "has no entity tables" in command(store, "export", "copy")[1]
    assert command(store, "import", "export")[0] == 0
    assert rows_of(store) == rows_of(source)


@pytest.mark.external
def test_commands_work_through_a_pooler(source: Store, postgres: str, command: Command) -> None:
    with pgbouncer(postgres, "transaction") as url:
        assert command(Store(url), "import", "export")[0] == 0
        assert command(Store(url), "export", "copy")[0] == 0
    assert Path("copy").read_bytes() == Path("export").read_bytes()


@pytest.mark.external
@pytest.mark.parametrize("fault", ["swallow", "cut"])
def test_frozen_server_fails_a_transaction_but_a_slow_statement_does_not(
    fault: str, source: Store, postgres: str, command: Command, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr("meshrt.durable.store.postgres.watchdog._INTERVAL", 0.02)
    assert command(Store(postgres), "import", "export")[0] == 0
    with Gate.before(postgres) as gate:
        store = command_store(gate.route(postgres), read_only=True)
        trio.run(store.open)
        trio.run(store.aclose)
        with snapshot_of(store) as snapshot:
            assert snapshot.query("SELECT 1 FROM pg_sleep(0.15)") == [(1,)]
            # After `swallow`, the server still accepts new connections.
            limit = "_DEADLINE" if fault == "swallow" else "_CONNECT_TIMEOUT"
            monkeypatch.setattr(f"meshrt.durable.store.postgres.watchdog.{limit}", 1)
            getattr(gate, fault)()
            with pytest.raises(StoreUnavailable, match="has stopped responding"):
                snapshot.count(TABLES[0])


def test_senders_and_holds_survive_an_export(source: Store, store: Store, command: Command) -> None:
    source.sql(f"UPDATE ~messages SET sender = x'4100ff', due = {HELD} WHERE id = 1")
    assert (command(source, "export", "held")[0], command(store, "import", "held")[0]) == (0, 0)
    assert store.sql("SELECT sender, due FROM ~messages WHERE id = 1") == [(b"A\0\xff", HELD)]
