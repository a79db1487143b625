"""The check of a build against a store, on rows that are written by hand."""

import os
import shlex
from collections.abc import Iterator
from functools import cache, partial
from math import inf
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import msgpack
import pytest
import trio

from meshc.cli import main
from meshrt.cluster.terms.codec import DISUSED_FIELDS, LIST, RETIRED_FIELDS, STRUCT, VARIANT
from meshrt.cluster.terms.stored import encode_term
from meshrt.durable.entities.admission import BuildRefused, Candidate, Round
from meshrt.durable.entities.schemas import step
from meshrt.durable.entities.schemas.start_up import admit
from meshrt.durable.entities.schemas.step import SchemaStep
from meshrt.durable.entities.schemas.tasks import Rounds, Task, complete
from meshrt.durable.schema.model import Schema
from meshrt.durable.store.checksums import with_checksum
from meshrt.durable.store.interface import (
    NEVER,
    REWRITE,
    Commit,
    JournalRow,
    Member,
    Message,
    RequestRow,
    RunRow,
    StateRow,
    StoreFailure,
    StoreUnavailable,
    encode_key,
)
from meshrt.durable.store.postgres.store import PostgresStore
from meshrt.durable.store.queries import row_pages
from meshrt.durable.store.shards import SCHEDULES, shard_of
from meshrt.durable.store.sqlite.store import SqliteStore
from meshrt.durable.store.tables import SqlStore
from meshrt.durable.workflows.deployment.evidence import add_sources
from meshrt.durable.workflows.rules import journal
from meshrt.durable.workflows.rules.journal import Entry, Operation
from meshrt.durable.workflows.rules.named_schedule import NamedSchedule, SetSchedule
from meshrt.durable.workflows.rules.record import (
    COMPLETED,
    WAITING,
    Parent,
    Record,
    Result,
    SignalCount,
    Signals,
    Start,
    StreamCount,
    Streams,
    signal_name,
)
from meshrt.durable.workflows.rules.streams import rows_of
from tests.support import forking
from tests.unit.durable.schema.programs import contract, edited

SHOP = """
type Plan do
  Free
  Paid
end
struct Item do
  plan :: Plan
end
struct Cart do
  items :: List<Item>
  saved :: Item? = None
  note :: String = "none"
end
@entity service Shop do
  fn init(_key :: String) = Cart { items: [] }
  cast Add(item :: Item) do |cart| cart end
end
@step fn charge(cents :: Int) -> Plan = Free
@workflow fn order(cents :: Int) -> Bool do
  let _ = charge(cents)
  let approval :: Signal<Item> = Signal.of("approval")
  let _ = Workflow.receive(approval, 1000)
  true
end
"""
TYPE, RUNS = "Main.Shop", "@workflow Main.order"

# Edits of the program.
NO_PAID = "  Paid\n", ""
NEW_DEFAULT = '"none"', '"empty"'
NO_NOTE = '  note :: String = "none"\n', ""
MEMO = "note ::", "memo ::"
INT_NOTE = 'String = "none"', "Int = 0"
MORE_PARAMETERS = "order(cents :: Int)", "order(cents :: Int, n :: Int)"
RENAMED = "service Shop", "service Market"
NO_HANDLER = "  cast Add(item :: Item) do |cart| cart end\n", ""


@cache
def build(*edits: str) -> Schema:
    return Schema.from_json(contract(edited(SHOP, *edits)).to_json())


def plan(name: str) -> Any:
    return {VARIANT: "Main.Plan", 0: build().sums["Main.Plan"].variants[name].wire_name}


def struct(name: str, **values: Any) -> Any:
    declared = build().structs[name]
    fields = {declared.fields[field].key: value for field, value in values.items()}
    return {STRUCT: declared.wire_name} | fields


def item(name: str) -> Any:
    return struct("Main.Item", plan=plan(name))


def cart(key: str, *plans: str, type_: str = TYPE, **fields: Any) -> StateRow:
    value = struct("Main.Cart", items={LIST: list(map(item, plans))}, **fields)
    return state(type_, key, "Main.Cart", msgpack.packb(value))


def state(type_: str, key: str, state_type: str, data: bytes | None) -> StateRow:
    address = type_, encode_key(key)
    return with_checksum(StateRow(*address, shard_of(*address), state_type, data, b""))


def message(type_: str, key: str, handler: str, types: str, value: Any, due: int = 0) -> Message:
    address, data = (type_, encode_key(key)), msgpack.packb([value])
    return with_checksum(Message(*address, shard_of(*address), due, None, handler, types, data))


def finish(rounds: Round) -> None:
    while trio.run(rounds) is not None:
        pass


class Site:
    """A store, and the members that start on it."""

    def __init__(self, store: SqlStore) -> None:
        self.store = store
        self.log: list[str] = []
        self._writer = Member(1, "writer", ())
        self._last_id = 1
        trio.run(store.join, self._writer)

    def write(self, **rows: Any) -> None:
        self._writer = self._writer._replace(seq=self._writer.seq + 1)
        assert trio.run(self.store.commit, Commit(self._writer, **rows))

    def sql(self, statement: str) -> list[Any]:
        return trio.run(self.store.select, statement)

    def task(self, *edits: str, only_warns: bool = False) -> Task[None]:
        self._last_id += 1
        trio.run(self.store.join, Member(self._last_id, f"n{self._last_id}", ()))
        candidate = Candidate(self._last_id, "", {}, self.log.append)
        return admit(self.store, build(*edits), candidate, only_warns=only_warns)

    def start(self, *edits: str, stays: bool = False, only_warns: bool = False) -> str:
        """Return the refusal of a build, or "" if it is admitted."""
        try:
            trio.run(complete, self.task(*edits, only_warns=only_warns))
        except BuildRefused as refusal:
            return str(refusal)
        finally:
            if not stays:
                trio.run(self.store.evict, self._last_id, 0)
        return ""

    def statements(self, *edits: str) -> int:
        """Admit a build, and return the number of its reads."""
        select, reads = self.store.select, []
        with pytest.MonkeyPatch.context() as patch:
            patch.setattr(self.store, "select", lambda *query: reads.append(0) or select(*query))
            trio.run(complete, self.task(*edits))
        trio.run(self.store.evict, self._last_id, 0)
        return len(reads)


def write_run(site: Site, key: str, status: str, *rows: tuple[str, bytes], **fields: Any) -> None:
    record = Record("u", Start("(Int)", "Bool", b"", 0), state=status, **fields)
    row = state(RUNS, key, "WorkflowRun", encode_term(record.to_term()))
    entries = [with_checksum(JournalRow(*row[:2], name, 1, data)) for name, data in rows]
    site.write(states=[row], runs=[RunRow(*row[:3], status, 0, 0, "")], journal=entries)


@pytest.fixture(params=["sqlite", pytest.param("postgres", marks=pytest.mark.external)])
def site(
    request: pytest.FixtureRequest, tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> Iterator[Site]:
    """Provide an empty store whose searches take several pages."""
    monkeypatch.setattr(row_pages, "_END_OF_PAGE", row_pages._END_OF_PAGE.replace("2000", "2"))
    add_sources()
    is_sqlite = request.param == "sqlite"
    url = f"sqlite:{tmp_path}/s.db" if is_sqlite else request.getfixturevalue("postgres")
    monkeypatch.setenv("MESH_STORE", url)
    store = SqliteStore(f"{tmp_path}/s.db") if is_sqlite else PostgresStore(url)
    yield Site(store)
    RETIRED_FIELDS.clear()
    DISUSED_FIELDS.clear()
    trio.run(store.aclose)


only_sqlite = pytest.mark.parametrize("site", ["sqlite"], indirect=True)


def test_data_decides_and_absent_evidence_is_not_searched_again(site: Site) -> None:
    assert site.start() == "" and site.statements() == 1
    damaged = cart("x", "Paid")._replace(checksum=0)
    site.write(
        states=[*(cart(key, "Free") for key in "abcde"), damaged, state(TYPE, "y", "", None)]
    )
    assert site.statements(*NO_PAID) > 2 == site.statements(*NO_PAID)
    # The old build runs again, so it may write the variant after all.
    assert site.start() == ""
    site.write(states=[cart("z", "Free", "Paid")])
    records = site.sql("SELECT * FROM _mesh_store_schemas ORDER BY digest")
    refusal = site.start(*NO_PAID)
    assert 'Main.Plan.Paid was removed (affects at least the entity Main.Shop "z")' in refusal
    assert ("rm -f" in refusal) == isinstance(site.store, SqliteStore)
    assert site.sql("SELECT * FROM _mesh_store_schemas ORDER BY digest") == records
    assert site.start(*NO_PAID, only_warns=True) == "" and "despite a conflict" in site.log[-1]
    assert site.start(*NO_PAID) == refusal


def test_stored_messages_are_evidence_and_those_of_operators_are_not(site: Site) -> None:
    site.start()
    site.write(messages=[message(TYPE, "a", REWRITE, "", None)])
    assert site.start(*RENAMED) == "" == site.start()
    add = partial(message, TYPE, handler="add", types="(Main.Item)")
    site.write(messages=[add(key, value=item("Free")) for key in "abc"])
    assert "handler Add of entity Main.Shop was removed" in site.start(*NO_HANDLER)
    site.write(messages=[add("d", value=item("Paid"), due=10**15)])
    assert 'Main.Shop "d"' in site.start(*NO_PAID)


@only_sqlite
def test_value_inside_an_unknown_field_stops_only_a_build_that_reads_it(site: Site) -> None:
    site.start()
    site.write(states=[cart("a", saved={VARIANT: "Option", 0: "Some", 1: item("Paid")})])
    assert site.start(*NO_PAID, "  saved :: Item? = None\n", "") == ""
    assert "Paid was removed" in site.start(*NO_PAID)


@only_sqlite
def test_defaults_and_retired_fields(site: Site) -> None:
    site.start()
    site.write(states=[cart("a", note="x"), cart("b")])
    assert 'Main.Shop "b"' in site.start(*NEW_DEFAULT) and 'Main.Shop "a"' in site.start(*INT_NOTE)
    assert site.start(*NO_NOTE) == "" and not RETIRED_FIELDS
    assert site.start(*INT_NOTE) == ""
    assert {("Main.Cart", build().structs["Main.Cart"].fields["note"].key)} == RETIRED_FIELDS


@only_sqlite
def test_rollbacks_over_a_removal_are_remembered(site: Site) -> None:
    site.start()
    site.write(states=[cart("a", note="x")])
    assert [site.start(*edits) for edits in (NO_NOTE, MEMO, (), MEMO, (), MEMO)] == [""] * 6


@only_sqlite
def test_start_despite_a_conflict_settles_nothing(site: Site) -> None:
    site.start()
    site.write(states=[cart("c", "Paid", note="x")])
    assert site.start(*NO_PAID, only_warns=True) == "" != site.start(*NO_PAID)
    site.start()
    memo = {
        **struct("Main.Cart", items={LIST: []}),
        build(*MEMO).structs["Main.Cart"].fields["memo"].key: "y",
    }
    for edits, row in (
        (MEMO, state(TYPE, "a", "Main.Cart", msgpack.packb(memo))),
        (NEW_DEFAULT, cart("b")),
    ):
        site.write(states=[row])
        assert site.start(*edits, only_warns=True) == ""
        refusal = site.start(*edits)
        assert refusal and "=warn" not in refusal
        assert site.start() == "" and site.start(*edits) == refusal


def test_build_starts_once_the_conflicting_rows_and_their_ids_are_removed(site: Site) -> None:
    def repair(edits: tuple[str, str], *commands: str) -> None:
        assert site.start(*edits)
        site.sql("DELETE FROM _mesh_store_members")
        for command in commands:
            assert main(["entities", *shlex.split(command), "--yes"]) == 0
        trio.run(site.store.join, site._writer)
        assert site.start(*edits) == "" == site.start()

    site.start()
    timer = message(TYPE, "a", "add", "(Main.Item)", item("Paid"), due=10**15)
    ids = [with_checksum(RequestRow(TYPE, encode_key(key), b"id", b"", b"", 0)) for key in "ab"]
    site.write(states=[cart("a", "Paid")], messages=[timer], requests=ids)
    assert "a stored cast or timer for the entity" in site.start(*NO_HANDLER)
    repair(NO_HANDLER, f"discard {TYPE} --handler add --status any")
    assert site.sql("SELECT 1 FROM _mesh_store_requests")
    site.write(messages=[timer])
    repair(NO_PAID, f"discard {TYPE} --status any", f"delete {TYPE} --all --forget-ids")
    assert not site.sql("SELECT 1 FROM _mesh_store_requests")
    write_run(site, "a", WAITING)
    repair(MORE_PARAMETERS, f"delete '{RUNS}' --all --forget-ids")


@pytest.mark.slow
@only_sqlite
def test_data_that_a_build_leaves_behind_is_staged_and_logged(site: Site, tmp_path: Path) -> None:
    def compat(*edits: str) -> tuple[int, str]:
        (tmp_path / "new.mpl").write_text(edited(SHOP, *edits))
        done = forking.meshc(["compat", "new.mpl"], tmp_path, dict(os.environ))
        return done.returncode, done.stdout

    step = "Int) -> Plan = Free", "Int) -> Int = cents"
    no_shop = "@entity ", "", "_key :: String", ""
    site.start()
    assert compat(*step)[0] == compat(*no_shop)[0] == 0
    site.write(states=[cart("a", note="x")])
    operation = Operation(journal.STEP, "Main.charge", "(Int) -> Main.Plan")
    write_run(site, "r", WAITING, operation=tuple(operation))
    for _ in range(2):
        for edits, example in ((step, 'run Main.order "r"'), (no_shop, 'entity Main.Shop "a"')):
            status, text = compat(*edits)
            assert status == 3 and example in text
        assert site.start(*step, *no_shop) == ""
    assert len(site.log) == 1 and "has data of Main.Shop" in site.log[0]
    site.start(stays=True)
    assert compat(*NEW_DEFAULT)[0] == 0
    status, text = compat("  note ::", "  frozen :: Bool = false\n  note ::")
    assert status == 3 and "a running node lacks it, and may reset it" in text


def test_second_of_two_conflicting_builds_that_start_at_once_is_refused(site: Site) -> None:
    rounds, write_if = Rounds(site.task(*RENAMED)), site.store.write_if

    async def lose_the_race(*statements: Any) -> bool:
        del site.store.write_if
        await complete(first)
        return await write_if(*statements)

    first, site.store.write_if = site.task(), lose_the_race
    with pytest.raises(BuildRefused, match="and a running node has the old definition"):
        finish(rounds)


@only_sqlite
def test_live_record_is_searched_again_by_the_next_start(site: Site) -> None:
    site.start(stays=True)
    assert site.start(*NO_PAID) == ""
    site.write(states=[cart("a", "Paid")])
    site.sql("DELETE FROM _mesh_store_members WHERE id > 1")
    assert "Paid was removed" in site.start(*NO_PAID)


@only_sqlite
def test_repeated_admission_does_not_check_a_running_member_again(
    site: Site, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(step, "SCHEMA_TEXTS", {"mesh.main": ""})
    monkeypatch.setattr(step, "current_schema", partial(build, *NO_PAID))
    begin, candidate = SchemaStep(site.store), Candidate(1, "", {}, site.log.append)
    finish(begin(candidate))
    site.start()
    site.write(states=[cart("a", "Paid")])
    finish(begin(candidate))
    with pytest.raises(BuildRefused):
        finish(begin(candidate._replace(member=2)))
    monkeypatch.setenv("MESH_SCHEMA_CHECK", "warn")
    finish(begin(candidate._replace(member=2)))


@only_sqlite
def test_field_is_disused_while_no_member_declares_it(
    site: Site, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(step, "SCHEMA_TEXTS", {"mesh.main": ""})
    monkeypatch.setattr(step, "TYPES", {"Main.Cart": SimpleNamespace(mesh_bound_class="a.Cart")})
    monkeypatch.setattr(step, "current_schema", partial(build, *NO_NOTE))
    note = "Main.Cart", build().structs["Main.Cart"].fields["note"].key
    site.start()
    begin = SchemaStep(site.store)
    finish(begin(Candidate(1, "", {}, site.log.append)))
    assert {note} == DISUSED_FIELDS and begin.refresh_at < inf
    site.start(stays=True)
    trio.run(begin.refresh)
    assert not DISUSED_FIELDS


def test_stream_of_an_unfinished_run_is_evidence(site: Site) -> None:
    stream = "@step fn charge", 'fn log() -> Stream<Plan> = Stream.of("log")\n@step fn charge'
    site.start(*stream)
    row = rows_of("u", "log"), msgpack.packb([plan("Paid")])
    write_run(site, "a", WAITING, row, streams=Streams((StreamCount("log", "Main.Plan", 1),)))
    assert 'the run Main.order "a"' in site.start(*stream, "Stream<Plan>", "Stream<Int>")
    assert 'the run Main.order "a"' in site.start(*stream, *NO_PAID)
    assert not site.start()


def test_stream_of_a_finished_run_stops_a_build_that_misreads_it(site: Site) -> None:
    stream = "@step fn charge", 'fn log() -> Stream<Cart> = Stream.of("log")\n@step fn charge'
    site.start(*stream)
    row = rows_of("u", "log"), b"\x91" + (cart("", "Paid", note="x").state or b"")
    write_run(site, "a", COMPLETED, row, streams=Streams((StreamCount("log", "Main.Cart", 1),)))
    assert 'the run Main.order "a"' in site.start(*stream, *MEMO)
    assert not site.start(*stream, *NO_PAID)


@pytest.mark.slow
def test_only_unfinished_runs_are_evidence(site: Site) -> None:
    run = partial(write_run, site)

    def refusals() -> list[bool]:
        changes = NO_PAID, MORE_PARAMETERS
        results = [site.start(*edits) for edits in (*changes, ("Signal<Item>", "Signal<Int>"))]
        site.sql("DELETE FROM _mesh_store_schemas")
        for table in ("states", "messages", "journal", "runs"):
            site.sql(f"DELETE FROM _mesh_store_{table}")
        site.start()
        return [bool(refusal) for refusal in results]

    paid, name = msgpack.packb(item("Paid")), signal_name("approval", "Main.Item")
    step = Operation(journal.STEP, "Main.charge")
    entry = "u", Entry(step, journal.RETURNED, msgpack.packb(plan("Paid")), 0, 0).encode()
    unread = Signals(1, (SignalCount(name, 1),))
    site.start()
    run("a", COMPLETED, entry, signals=unread)
    assert refusals() == [False, False, False]
    run("a", WAITING, entry)
    assert 'the run Main.order "a"' in site.start("charge", "bill")
    assert refusals() == [True, True, False]
    run("a", WAITING, (f"u {name}", paid), signals=unread)
    assert refusals() == [True, True, True]
    site.write(messages=[message(RUNS, "a", "signal", "", [name, paid])])
    assert refusals() == [True, False, True]
    site.write(messages=[message(RUNS, "a", "start", "", ["(Int)", "Bool", b"\x91\x01", []])])
    assert refusals() == [False, True, False]


@pytest.mark.parametrize("is_stored_cast", [False, True])
def test_schedule_stops_a_build_that_cannot_start_its_runs(
    site: Site, is_stored_cast: bool
) -> None:
    def write(name: str, workflow: str) -> None:
        start = "(Int)", "Bool", msgpack.packb([item("Paid")]), ()
        term = SetSchedule(workflow, "0 * * * *", "UTC", start).to_term()
        if is_stored_cast:
            site.write(messages=[message(SCHEDULES, name, "schedule", "", term)])
        else:
            data = encode_term(NamedSchedule(term, 0, (), 0).to_term())
            site.write(states=[state(SCHEDULES, name, "NamedSchedule", data)])

    write("other", "Main.other")
    assert (site.start(), site.start(*MORE_PARAMETERS), site.start()) == ("", "", "")
    write("sync/ann", "Main.order")
    for edits in MORE_PARAMETERS, NO_PAID:
        assert 'affects at least the schedule "sync/ann"' in site.start(*edits)


OUTCOMES = (
    "  cast Add",
    "  call Get() :: Cart do |cart| (cart, cart) end\n  cast Add",
    "@step",
    "@workflow fn child() = Cart { items: [] }\n@step",
)
UID = "a" * 32


def refusals_of_outcome(site: Site, status: str) -> list[bool]:
    """Return whether a silent and a loud change are refused, if the run `UID` has `status`."""
    write_run(site, "a", status, (UID, b""))
    refusals = []
    for edits in MEMO, NO_PAID:
        site.sql("DELETE FROM _mesh_store_schemas")
        assert site.start(*OUTCOMES) == ""
        refusals.append(site.start(*OUTCOMES, *edits))
    return [*map(bool, refusals)]


def write_result(site: Site, parent: Parent | None, is_large: bool = False) -> None:
    data = cart("", "Paid", note="x").state
    result = Result(b"", False, row_size=len(data)) if is_large else Result(data, False)
    start = Start("()", "Main.Cart", b"", 0, parent=parent)
    record = Record("c" * 32, start, state=COMPLETED, result=result)
    row = state("@workflow Main.child", "c", "WorkflowRun", encode_term(record.to_term()))
    rows = [with_checksum(JournalRow(*row[:2], record.result_stream, 0, data))] if is_large else []
    site.write(states=[row], runs=[RunRow(*row[:3], COMPLETED, 0, 0, "")], journal=rows)


@pytest.mark.parametrize("is_large", [False, True])
@pytest.mark.parametrize(
    ("status", "base", "is_awaited"),
    [(WAITING, 1, True), (WAITING, 0, False), (COMPLETED, 1, False)],
)
def test_result_stops_a_build_that_misreads_it_or_strands_its_parent(
    site: Site, status: str, base: int, is_awaited: bool, is_large: bool
) -> None:
    write_result(site, Parent(RUNS, "a", UID, base), is_large)
    assert refusals_of_outcome(site, status) == [True, is_awaited]


@only_sqlite
def test_result_counts_while_a_handle_can_read_it(site: Site) -> None:
    site.start(*OUTCOMES)
    write_result(site, None)
    assert "the run Main.child" in site.start(*OUTCOMES, *MEMO, "child()", "child(n :: Int)")
    assert "Main.child" in site.start(*MEMO, "Add(item :: Item)", "Add(run :: Run<Cart>)")
    assert site.start(*OUTCOMES, "note ::", '@stored("note") memo ::') == ""
    assert site.start(*MEMO) == ""


@pytest.mark.parametrize(
    ("id", "expiry", "holder", "status", "refusals"),
    [
        (b"id", NEVER - 1, "", WAITING, [True, False]),
        (b"id", 1, "", WAITING, [False, False]),
        (b"id", 1, f"{UID}-2", WAITING, [True, True]),
        (b"id", 1, f"{UID}-1", WAITING, [False, False]),
        (b"id", NEVER, "", WAITING, [True, True]),
        (b"\xff" + f"{UID}-2".encode(), NEVER, "", WAITING, [True, True]),
        (b"\xff" + f"{UID}-2".encode(), NEVER, "", COMPLETED, [False, False]),
    ],
    ids=["recent", "expired", "held", "passed", "chosen", "retained", "abandoned"],
)
def test_reply_stops_a_build_that_misreads_it_or_strands_its_run(
    site: Site, id: bytes, expiry: int, holder: str, status: str, refusals: list[bool]
) -> None:
    row = RequestRow(TYPE, b"sa", id, b"", cart("", "Paid", note="x").state, holder=holder)
    site.write(requests=[with_checksum(row)])
    site.sql(f"UPDATE _mesh_store_requests SET expiry = {expiry}")
    assert refusals_of_outcome(site, status) == refusals


@only_sqlite
def test_search_includes_the_types_that_have_received_an_unknown_field(site: Site) -> None:
    archive = (
        "@step fn",
        (
            "@entity service Archive do\n  fn init(_key :: String) = Cart { items: [] }\n"
            "  call Put(cart :: Cart) :: Int do |_| (cart, 0) end\nend\n@step fn"
        ),
    )
    # Only the removed field leads to `Plan`.
    moved = "  plan :: Plan", "  cents :: Int", "saved :: Item?", "saved :: Plan?"
    assert site.start(*moved) == site.start(*moved, *archive, "  saved :: Plan? = None\n", "") == ""
    declared = build(*moved).structs["Main.Cart"]
    saved = {declared.fields["saved"].key: {VARIANT: "Option", 0: "Some", 1: plan("Paid")}}
    value = {STRUCT: declared.wire_name, "items": {LIST: []}} | saved
    site.write(states=[state("Main.Archive", "a", "Main.Cart", msgpack.packb(value))])
    refusal = site.start(*moved, *archive, *NO_PAID)
    assert 'Paid was removed (affects at least the entity Main.Archive "a")' in refusal
    assert site.start(*moved, *archive) == ""


@only_sqlite
def test_damaged_record_is_ignored_until_its_build_repairs_it(site: Site) -> None:
    site.start()
    site.write(states=[cart("a", "Paid")])
    site.sql("UPDATE _mesh_store_schemas SET schema = x'ff', absent = '{'")
    assert site.start(*NO_PAID) == "" and "is ignored" in site.log[-1]
    assert site.start() == ""
    assert "Plan.Paid was removed" in site.start(*NO_PAID)


@only_sqlite
def test_search_survives_an_outage_and_only_warn_passes_a_damaged_table(
    site: Site, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def select(sql: str, *parameters: Any) -> Any:
        if "FROM _mesh_store_states AS" in sql and errors:
            raise errors.pop()
        return await SqliteStore.select(site.store, sql, *parameters)

    site.start()
    site.write(states=[cart("a", "Paid")])
    monkeypatch.setattr(site.store, "select", select)
    errors: list[Exception] = [StoreUnavailable("lost")]
    rounds = Rounds(site.task(*NO_PAID))
    for expected in (StoreUnavailable, BuildRefused):
        with pytest.raises(expected):
            finish(rounds)
    errors += [StoreFailure("corrupt")] * 2
    assert "the rows of Main.Shop cannot be checked" in site.start(*NO_PAID)
    assert site.start(*NO_PAID, only_warns=True) == ""
    assert 'Main.Shop "a"' in site.start(*NO_PAID)


@only_sqlite
def test_compat_calls_a_view_breaking_if_its_name_is_taken(
    site: Site, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    (tmp_path / "new.mpl").write_text(
        "struct Tally do\nn :: Int\nend deriving(Row)\n"
        "@entity service Counter do\nfn init() = 0\nfn view(n) = Tally { n }\nend\n"
    )
    command = ["compat", str(tmp_path / "new.mpl")]
    assert main(command) == 0
    site.sql("CREATE TABLE Tally (n bigint)")
    assert main(command) == 1
    assert "breaking: the view tally of Main.Counter cannot be created" in capsys.readouterr().out


@pytest.mark.slow
def test_compat_calls_breaking_exactly_what_would_stop_the_build(
    site: Site, tmp_path: Path
) -> None:
    def compat(*options: str) -> tuple[int, str]:
        done = forking.meshc(["compat", "new.mpl", *options], tmp_path, dict(os.environ))
        return done.returncode, done.stdout + done.stderr

    (tmp_path / "new.mpl").write_text(edited(SHOP, *NO_PAID))
    site.start()
    assert compat()[0] == 0
    site.start(stays=True)
    assert compat()[0] == 3
    site.write(states=[cart("a", "Paid")])
    status, text = compat("--store", os.environ["MESH_STORE"])
    assert status == 1 and "breaking: variant Main.Plan.Paid was removed (affects" in text
    assert "there is no store" in compat("--store", f"sqlite:{tmp_path}/other.db")[1]
    assert compat("--store", "s.db")[0] == 2
