"""The commands and the schema check, on the large states that `folders.mpl` has stored."""

import json
from pathlib import Path
from typing import Any

import msgpack
import pytest

from meshc.cli import main
from meshc.cli.entities import paged_state
from meshc.tools.values.term_text import term_text
from meshrt.cluster.terms.codec import LIST, MAP
from meshrt.durable.entities.pages.terms import REFERENCE, Extent, array_of, page_row, root_row
from meshrt.durable.store.bulk.transaction import Transaction
from meshrt.durable.store.checksums import journal_row
from meshrt.durable.store.interface import PAGES, encode_key
from meshrt.durable.store.tables import SqlStore
from tests.store.exports import Command, on_progress, rows_of
from tests.store.stores import Store, using
from tests.support import forking
from tests.support.cockroach import distributed

pytestmark = pytest.mark.slow

FOLDERS = Path(__file__).with_name("folders.mpl")
TYPE = "Main.Folders"
ADDRESS = TYPE, encode_key(500)


@pytest.fixture(
    params=[
        "sqlite",
        *[pytest.param(k, marks=pytest.mark.external) for k in ("postgres", "plain", "cockroach")],
    ]
)
def folder(
    request: pytest.FixtureRequest, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> Store:
    """Return a store of each kind, whose folder 500 has as many notes and a history."""
    if request.param == "sqlite":
        store = Store(tmp_path / "folders.db")
    elif request.param == "plain":
        store = Store(distributed(request.getfixturevalue("postgres")))
    else:
        store = Store(request.getfixturevalue(request.param))
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("MESH_STORE", store.setting)
    assert ask(store, "record 500") == "500 true true"
    return store


on_sqlite = pytest.mark.parametrize("folder", ["sqlite"], indirect=True)


def ask(store: Store, line: str, program: Path = FOLDERS) -> str:
    done = forking.meshc(["run", str(program)], Path.cwd(), store.environment, f"{line}\n")
    assert done.returncode == 0, done.stderr
    return done.stdout.strip()


def edited(name: str, *edits: tuple[str, str]) -> Path:
    text = FOLDERS.read_text()
    for old, new in edits:
        assert old in text
        text = text.replace(old, new)
    Path(name).write_text(text)
    return Path(name).absolute()


@pytest.fixture
def entities(capsys: pytest.CaptureFixture[str]):
    def run(*arguments: object) -> Any:
        status = main(["entities", *map(str, arguments), "--json"])
        output = capsys.readouterr()
        return output.err if status else json.loads(output.out)

    return run


def test_rollback_keeps_a_large_field_whose_types_the_old_build_lacks(folder: Store) -> None:
    text = FOLDERS.read_text()
    old = edited(
        "old.mpl",
        (text[text.index("struct Event") : text.index("struct Folder")], ""),
        (text[text.index("fn events") : text.index("fn note")], ""),
        ("  history :: List<Event> = []\n", ""),
        ("  Opened\n", ""),
        ("%{folder | history: events()}", "folder"),
        ("folder.history == events()", "false"),
    )
    assert ask(folder, "add 500", old) == "501 true false"
    assert ask(folder, "add 500") == "502 true true"


@pytest.mark.parametrize("variant", ["Archived", "Opened"])
@on_sqlite
def test_build_without_a_variant_that_only_a_page_has_is_refused(
    folder: Store, variant: str
) -> None:
    unfit = edited("unfit.mpl", (f"\n  {variant}\n", "\n"), (f" {variant}\n", " Draft\n"))
    result = folder.meshc("compat", unfit)
    assert result.returncode == 1 and variant in result.stdout + result.stderr
    assert "Main.Folders 500" in result.stdout + result.stderr


def test_pages_pass_through_an_export_that_is_a_snapshot(
    folder: Store, command: Command, monkeypatch: pytest.MonkeyPatch
) -> None:
    before = rows_of(folder)
    on_progress(monkeypatch, lambda: ask(folder, "add 500"))
    assert command(folder, "export", "export")[0] == 0
    assert rows_of(folder) != before
    copy = Store(Path("copy.db").absolute())
    assert command(copy, "import", "export")[0] == 0
    assert rows_of(copy) == before
    assert copy.verify(FOLDERS)["findings"] == []
    assert ask(copy, "add 500") == "501 true true"


@pytest.mark.parametrize(
    ("damage", "table", "reason", "refusal"),
    [
        ("DELETE FROM ~journal WHERE position = 3", "states", "page 3 is missing", "page 3 is"),
        (
            "UPDATE ~journal SET checksum = 0 WHERE position = 3",
            "journal",
            "its checksum does not match",
            "page 3 of the stored state cannot be read: its checksum",
        ),
        ("DELETE FROM ~states", "journal", "its pages belong to no state", "has no Main.Folders"),
    ],
)
@on_sqlite
def test_missing_and_damaged_pages_are_reported(
    folder: Store, entities, damage: str, table: str, reason: str, refusal: str
) -> None:
    folder.sql(damage)
    (finding,) = folder.verify(FOLDERS)["findings"]
    assert (finding["table"], finding["key"]) == (table, 500) and reason in finding["reason"]
    assert refusal in entities("show", TYPE, 500)


@pytest.mark.parametrize("is_hosted", [True, False])
@on_sqlite
def test_orphaned_and_outdated_pages_are_reported(folder: Store, is_hosted: bool) -> None:
    program = FOLDERS if is_hosted else edited("other.mpl", ("Folders", "Other"))

    def reason_with(id: int, data: bytes) -> str:
        async def write(store: SqlStore) -> None:
            sql = "INSERT OR REPLACE INTO _mesh_store_journal SELECT $1, $2, $3, $4, $5, $6"
            await store.write(f"{sql} WHERE {{guard}}", *journal_row(ADDRESS, PAGES, id, data))

        folder.sql("UPDATE _mesh_store SET package = ''")
        using(folder, write)
        folder.sql("UPDATE _mesh_store SET package = ''")
        (finding,) = folder.verify(program)["findings"]
        return str(finding["reason"])

    sql = "SELECT position, data FROM ~journal WHERE instr(data, CAST('Note 234' AS blob))"
    ((id, data),) = folder.sql(sql)
    assert "not of the same version" in reason_with(id, data.replace(b"\xa8Note 234", b"\xa1x"))
    assert "page 9999 belongs to no collection" in reason_with(9999, data)


def test_list_counts_the_pages_and_show_joins_them_in_one_snapshot(
    folder: Store, entities, monkeypatch: pytest.MonkeyPatch
) -> None:
    ((root,),) = folder.sql("SELECT length(state) FROM ~states")
    ((count, pages),) = folder.sql("SELECT count(*), sum(length(data)) FROM ~journal")
    assert count > 10
    assert entities("list", TYPE)["entities"][0]["bytes"] == root + pages
    read_pages = Transaction.pages

    def add_and_read(*arguments: Any) -> Any:
        ask(folder, "add 500")
        return read_pages(*arguments)

    monkeypatch.setattr(Transaction, "pages", add_and_read)
    report = entities("show", TYPE, 500)
    notes = ", ".join(
        f'Main.Note {{ text: "Note {n}", status: {"Archived" if n == 234 else "Draft"} }}'
        for n in range(500)
    )
    events = ", ".join(f"Main.Event {{ number: {n}, status: Opened }}" for n in range(1000))
    assert f"[{notes}]" in report["state"] and f"[{events}]" in report["state"]
    assert "state_note" not in report


def test_show_reads_only_the_first_page_of_each_collection_of_a_huge_state(
    folder: Store, entities, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(paged_state, "_WHOLE_BYTES", 1000)
    report = entities("show", TYPE, 500)
    assert '[Main.Note { text: "Note 0"' in report["state"] and "Note 234" not in report["state"]
    assert report["state"].count(" }, …]") == 2 and "cut off" in report["state_note"]
    monkeypatch.setattr(paged_state, "_ABBREVIATED_BYTES", 1)
    state = entities("show", TYPE, 500)["state"]
    assert (state.count(" }, …]"), state.count("[…]")) == (1, 1)


def test_abbreviation_marks_only_the_collections_that_continue() -> None:
    def reference(kind: int, first: int) -> bytes:
        return msgpack.packb({REFERENCE: [kind, first]})

    pages = {
        1: page_row("", 9, array_of([b"\x01", reference(LIST, 2), b"\x02", reference(LIST, 3)])),
        2: page_row("", 0, array_of([b"\x07", b"\x08"])),
        4: b"\x01",
    }
    root = root_row(Extent(4, 100), reference(MAP, 1))
    assert term_text(root, pages.get) == "%{1 => [7, 8], 2 => […], …}"
    assert "corrupt" in term_text(root_row(Extent(1, 1), reference(LIST, 4)), pages.get)
