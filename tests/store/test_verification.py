"""`meshc store verify`, on a store that `ledger.mpl` has filled."""

import sqlite3
from contextlib import closing
from functools import partial
from pathlib import Path
from typing import Any

import pytest
import trio

from meshrt.cluster.terms.stored import encode_term
from meshrt.durable.entities.admin.verification import Verifier
from meshrt.durable.store.checksums import with_checksum
from meshrt.durable.store.interface import JournalRow, Message, RequestRow, StateRow, encode_key
from meshrt.durable.store.opening import existing_store
from meshrt.durable.store.shards import shard_of
from meshrt.durable.store.transfer import snapshot_of
from meshrt.durable.workflows.rules import limits
from meshrt.durable.workflows.rules.streams import rows_of
from tests.store.stores import Store, joined, using

pytestmark = pytest.mark.slow

LEDGER = Path(__file__).with_name("ledger.mpl")
ACCOUNT, AUDIT = "Main.Account", "@workflow Main.audit"
TABLES = {StateRow: "states", Message: "messages", RequestRow: "requests", JournalRow: "journal"}


class Ledger:
    """The store of the program, and the findings that the test's changes must cause."""

    def __init__(self, store: Store) -> None:
        self.store = store
        self.expected: list[tuple[str, object, str]] = []

    def literal(self, value: object) -> str:
        if isinstance(value, bytes):
            return f"x'{value.hex()}'" if self.store.is_sqlite else f"'\\x{value.hex()}'"
        return "NULL" if value is None else repr(value)

    def change(self, statement: str, key: str, *findings: tuple[str, str]) -> None:
        """Run a statement for the rows of one key. Each finding is a table and part of a reason."""
        joint = "AND" if "WHERE" in statement else "WHERE"
        self.store.sql(f"{statement} {joint} key = {self.literal(encode_key(key))}")
        self.expected += [(table, key, reason) for table, reason in findings]

    def add(self, row: Any, key: object = None, reason: str = "") -> None:
        """Insert a row with a valid checksum."""
        values = with_checksum(row)._asdict()
        if isinstance(row, StateRow):
            values |= {"life": 0, "age": 0}
        elif isinstance(row, Message):
            del values["id"]
        table, literals = TABLES[type(row)], ", ".join(map(self.literal, values.values()))
        self.store.sql(f"INSERT INTO ~{table} ({', '.join(values)}) VALUES ({literals})")
        self.expected += [(table, key, reason)] * bool(reason)

    def add_state(self, type_: str, key: Any, state_type: str, value: object, reason: str) -> None:
        data = value if isinstance(value, bytes) else encode_term(value)
        self.add(StateRow(*located(type_, key), state_type, data, b""), key, reason)

    def add_cast(self, key: str, handler: str, signature: str, data: bytes, reason: str) -> None:
        self.add(Message(*located(ACCOUNT, key), 0, None, handler, signature, data), key, reason)

    def check(self) -> dict[str, Any]:
        """Assert that the command reports exactly the expected findings, and return its report."""
        report = self.store.verify(LEDGER)
        findings = [(row["table"], row["key"], row["reason"]) for row in report["findings"]]
        for table, key, reason in self.expected:
            matches = [row for row in findings if row[:2] == (table, key) and reason in row[2]]
            assert matches, ((table, key, reason), findings)
            findings.remove(matches[0])
        assert not findings
        return report


def located(type_: str, key: Any) -> tuple[str, bytes, str]:
    return type_, encode_key(key), shard_of(type_, encode_key(key))


@pytest.fixture
def ledger(store: Store, tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Ledger:
    monkeypatch.chdir(tmp_path)
    result = store.meshc("run", LEDGER)
    assert result.returncode == 0, result.stderr
    return Ledger(store)


def damage_entities(ledger: Ledger) -> None:
    change, add_state, add_cast = ledger.change, ledger.add_state, ledger.add_cast
    for table, key in ("states", "a1"), ("messages", "a2"), ("requests", "a3"):
        change(f"UPDATE ~{table} SET checksum = 1", key, (table, "checksum does not match"))
    change("UPDATE ~states SET deleted = 1", "a4", ("states", "`deleted`"))
    add_state(ACCOUNT, "corrupt", "Main.Balance", b"\xc1", "the stored data is corrupt")
    add_state(ACCOUNT, "retyped", "Bool", True, "no `upgrade` for it")
    add_state(ACCOUNT, 7, "Int", 1, "the key does not have the type")
    add_state(ACCOUNT, "upgraded", "Int", 5000, "")
    add_state(ACCOUNT, "impure", "String", "text", "")
    add_state(ACCOUNT, "impure and corrupt", "String", b"\xc1", "the stored data is corrupt")
    add_state("Other.Cart", "k", "Int", b"\xc1", "")
    ledger.add(StateRow("Other.Cart", b"sz", "shard:x", "Int", b"", b""), "z", "has the shard")
    ledger.add(StateRow("Other.Cart", b"?", "", "Int", b"", b""), "<invalid key 3f>", "is invalid")
    add_cast("m1", "gone", "()", encode_term(()), "has no handler gone()")
    add_cast("m2", "expire", "(String)", encode_term(("x",)), "has no handler expire(String)")
    add_cast("m3", "expire", "(Int)", encode_term((1, 2)), "takes 1 arguments")
    add_cast("m4", "(upgrade)", "", encode_term(()), "")
    ledger.add(RequestRow(ACCOUNT, b"sq", b"new", b"", b"\xc1", 0, 2**62), "q", "its reply cannot")
    ledger.add(RequestRow(ACCOUNT, b"sq", b"expired", b"", b"\xc1", 0, 1))
    ledger.store.sql("INSERT INTO ~claims VALUES ('lease:x', NULL, -1, 0)")
    ledger.expected.append(("claims", None, "its epoch"))
    ledger.store.sql("UPDATE ~schemas SET checksum = 1")
    ledger.expected.append(("schemas", None, "checksum does not match"))


def damage_runs(ledger: Ledger) -> None:
    change, signals = ledger.change, "stream LIKE '% note %'"
    change("UPDATE ~journal SET checksum = 1 WHERE position = 1", "r3", ("journal", "checksum"))
    change("DELETE FROM ~runs", "r5", ("runs", "the row is missing"))
    change("UPDATE ~runs SET state = 'completed'", "r6", ("runs", "but the record of the run has"))
    orphans = [("journal", "it belongs to no run")] * 2
    change("DELETE FROM ~states", "r7", ("runs", "there is no record"), *orphans)
    select = f"SELECT stream FROM ~journal WHERE key = {ledger.literal(b'sr8')} AND {signals}"
    ((stream,),) = ledger.store.sql(select)
    change(f"DELETE FROM ~journal WHERE {signals}", "r8")
    ledger.add(JournalRow(AUDIT, b"sr8", stream, 0, b"\xc1"), "r8", "the unread signal")
    ledger.add(JournalRow(AUDIT, b"sr8", stream[:32], 9, b"\xc1"), "r8", "corrupt")
    ledger.add(JournalRow(AUDIT, b"sr8", rows_of(stream[:32], "s"), 1, b"\xc1"), "r8", "emitted")
    ledger.add(JournalRow(AUDIT, b"sr8", f"{stream[:32]}/result", 0, b"\xc1"), "r8", "the result")
    ledger.store.sql(
        f"INSERT INTO ~trims VALUES ('{AUDIT}', {ledger.literal(b'sr8')}, '{stream}', 5)"
    )
    ledger.expected.append(("journal", "r8", "hides its rows"))
    ledger.add_state(AUDIT, "no run", "WorkflowRun", (), "")
    ledger.add_state(AUDIT, "no record", "WorkflowRun", (1,), "not the record of a run")
    start = encode_term((("(Int)", "Int", b"\xc1", ()),))
    ledger.add(Message(*located(AUDIT, "s"), 0, None, "start", "", start), "s", "of the run cannot")
    ledger.add_state(limits.TYPE, "Main.double", "StepLimiter", ("a",), "state of a limiter")


def test_verify_reports_each_damaged_row_and_no_other(ledger: Ledger) -> None:
    damage_entities(ledger)
    damage_runs(ledger)
    if ledger.store.is_sqlite:
        ledger.change("UPDATE ~states SET state = 5", "a5", ("states", "an integer instead of"))
        ledger.change(
            "UPDATE ~messages SET trace = CAST(x'ff' AS text)", "a6", ("messages", "UTF-8")
        )
    members = ledger.store.sql("SELECT claims_version FROM _mesh_store")
    report = ledger.check()
    assert report["not_hosted"] == [{"type": "Other.Cart", "rows": 1}]
    assert not Path("effect").exists()
    assert ledger.store.sql("SELECT claims_version FROM _mesh_store") == members


def test_views_of_an_empty_store_are_incomplete_after_an_import(ledger: Ledger) -> None:
    store = ledger.store
    assert store.meshc("store", "export", "export").returncode == 0
    ((id_,),) = store.sql("SELECT id FROM ~views")
    for table in (*TABLES.values(), "runs", f"view_{id_}"):
        store.sql(f"DELETE FROM ~{table}")
    assert store.sql("SELECT * FROM funded") == []
    assert store.meshc("store", "import", "export").returncode == 0
    with pytest.raises(Exception, match=r"no such table|is incomplete"):
        store.sql("SELECT * FROM funded")
    result = store.meshc("run", LEDGER, "--", "query")
    assert result.stdout == "19\n", result.stderr
    ledger.check()


@pytest.mark.parametrize("store", ["sqlite"], indirect=True)
def test_verify_continues_after_a_corrupt_page(ledger: Ledger) -> None:
    result = ledger.store.meshc("store", "verify", LEDGER)
    assert result.returncode == 0 and result.stdout.endswith("): no problems\n")
    ledger.change("UPDATE ~requests SET checksum = 1", "a3")
    with closing(sqlite3.connect(ledger.store.path)) as database:
        sql = "SELECT rootpage FROM sqlite_master WHERE name = '_mesh_store_runs'"
        ((page,),), ((size,),) = database.execute(sql), database.execute("PRAGMA page_size")
    with ledger.store.path.open("r+b") as file:
        file.seek((page - 1) * size)
        file.write(b"\xff" * size)
    result = ledger.store.meshc("store", "verify", LEDGER)
    lines = [line for line in result.stdout.splitlines() if not line.startswith("database: ")]
    assert result.returncode == 1 and result.stdout.startswith("database: ")
    assert lines[0].startswith("runs: it cannot be read to the end")
    assert lines[1:-1] == ['requests Main.Account "a3" (id first): its checksum does not match']


@pytest.mark.parametrize("store", ["postgres"], indirect=True)
@pytest.mark.external
def test_verify_reads_each_row_a_constant_number_of_times(store: Store) -> None:
    count = 300
    using(store, joined)
    numbers = f"FROM generate_series(1, {count}) AS n"
    store.sql(
        f"""INSERT INTO ~messages
            (type, key, shard, due, timer, handler, signature, arguments, attempts, checksum)
        SELECT 'T', n::text::bytea, '', 1, 't', '', '', '', 0, 0 {numbers};
        INSERT INTO ~journal SELECT 'T', n::text::bytea, 's', 1, '', 0 {numbers};
        INSERT INTO ~trims SELECT 'T', n::text::bytea, 's', 1 {numbers}"""
    )
    opened = trio.run(partial(existing_store, store.setting, read_only=True))
    trio.run(opened.aclose)
    with snapshot_of(opened) as snapshot:
        verifier = Verifier(snapshot, {}, lambda _count: None)
        verifier.run(lambda _finding: None)
        reads = snapshot.query(
            """SELECT relname::text, seq_tup_read FROM pg_stat_xact_user_tables
            WHERE relname IN ('_mesh_store_messages', '_mesh_store_journal')"""
        )
        # The scans of tables that follow a lookup must still avoid the indexes.
        assert snapshot.query("SHOW enable_indexscan") == [("off",)]
    # Each table is scanned once for its rows, and once for their number.
    assert dict(reads) == {"_mesh_store_messages": 2 * count, "_mesh_store_journal": 2 * count}
