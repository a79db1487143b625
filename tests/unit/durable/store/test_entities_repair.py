"""`meshc entities retry`, `discard`, `delete` and `set-package`, beside a scripted member."""

import json
import os
import shlex
import signal
import sys
from collections.abc import Awaitable, Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from types import SimpleNamespace
from typing import Any

import pytest
import trio

from meshrt.durable.entities.admin import deletion, messages
from meshrt.durable.entities.admin.views import NOT_HOSTED
from meshrt.durable.entities.pages.terms import Extent, root_row
from meshrt.durable.entities.rules.membership import Membership
from meshrt.durable.entities.rules.placement import pin_of
from meshrt.durable.entities.rules.protocol import Request
from meshrt.durable.entities.rules.quarantine import MAX_CRASHES
from meshrt.durable.entities.rules.replies import Replies
from meshrt.durable.entities.rules.settings import Settings
from meshrt.durable.store.checksums import is_intact, journal_row, with_checksum
from meshrt.durable.store.conformance.rows import CENTS, published_view
from meshrt.durable.store.interface import (
    DELETE,
    HELD,
    NEVER,
    PAGES,
    Commit,
    JournalRow,
    Member,
    Message,
    RequestRow,
    Retry,
    RunRow,
    StateRow,
    StoreFailure,
    StoreUnavailable,
    decode_key,
    encode_key,
    encode_sender,
)
from meshrt.durable.store.postgres.store import PostgresStore
from meshrt.durable.store.queries import view_catalogue, view_hosts
from meshrt.durable.store.shards import shard_of, shards_of
from meshrt.durable.store.sqlite.store import SqliteStore
from meshrt.durable.store.tables import SqlStore

CART = "Main.Cart"


def state(key: str, value: bytes | None = b"\x01", kind: str = "Int", replies: bytes = b"") -> Any:
    data = encode_key(key)
    return with_checksum(StateRow(CART, data, shard_of(CART, data), kind, value, replies))


def cast(key: str, handler: str = "add", due: int = 0, timer: bytes | None = None) -> Message:
    data = encode_key(key)
    return Message(CART, data, shard_of(CART, data), due, timer, handler, "", b"\x90")


class Program:
    """A member that the test scripts, and the command that runs beside it."""

    def __init__(self, store: SqlStore, command: Any, patch: pytest.MonkeyPatch) -> None:
        self.store, self._command, self._patch = store, command, patch
        self.me = Member(1, "a", (CART,))
        trio.run(store.join, self.me)

    async def commit(self, **fields: Any) -> None:
        self.me = self.me._replace(seq=self.me.seq + 1)
        assert await self.store.commit(Commit(self.me, **fields)) is not None

    def write(self, **fields: Any) -> None:
        trio.run(lambda: self.commit(**fields))

    def rows(self, sql: str) -> list[Any]:
        return trio.run(self.store.select, sql)

    def keys(self) -> list[Any]:
        return list(map(decode_key, trio.run(self.store.keys, CART, None, 100)))

    def ids(self) -> list[int]:
        return [id for (id,) in self.rows("SELECT id FROM _mesh_store_messages ORDER BY id")]

    def run(self, line: str) -> tuple[int, str]:
        result: tuple[int, str] = self._command(*shlex.split(line))
        return result

    def report(self, line: str) -> Any:
        return json.loads(self.run(f"{line} --json")[1])

    def answer(self, text: str, **meanwhile: Any) -> None:
        """Give the command a terminal, and commit while it waits for the answer."""

        def commit() -> None:
            self.write(**meanwhile)
            trio.run(self.store.aclose)

        def readline() -> str:
            # The command's Trio loop occupies this thread, and a connection belongs to one thread.
            with ThreadPoolExecutor(1) as pool:
                pool.submit(commit).result()
            return text

        trio.run(self.store.aclose)
        self._patch.setattr(sys, "stdin", SimpleNamespace(isatty=lambda: True, readline=readline))
        self._patch.setattr(sys.stderr, "isatty", lambda: True)

    def before(self, method: str, action: Callable[[], Awaitable[None]]) -> None:
        """Run `action` before each call of a method of the command's store."""
        original = getattr(type(self.store), method)

        async def wrapper(store: SqlStore, *arguments: Any) -> Any:
            if store is not self.store:
                await action()
            return await original(store, *arguments)

        self._patch.setattr(type(self.store), method, wrapper)

    async def requests(self) -> list[Any]:
        sql = "SELECT id, key FROM _mesh_store_messages WHERE handler = $1"
        return await self.store.select(sql, DELETE)

    async def serve(self) -> None:
        """Handle the requests to delete an entity."""
        requests = await self.requests()
        tombstones = [state(str(decode_key(key)), None) for _, key in requests]
        await self.commit(states=tombstones, consumed=[(id, 0) for id, _ in requests])


@pytest.fixture(params=["sqlite", pytest.param("postgres", marks=pytest.mark.external)])
def program(
    request: pytest.FixtureRequest, entities: Any, monkeypatch: pytest.MonkeyPatch
) -> Iterator[Program]:
    """Return a member without claims, whose store has three entities and five messages."""
    is_postgres = request.param == "postgres"
    setting = request.getfixturevalue("postgres") if is_postgres else "sqlite:store.db"
    monkeypatch.setenv("MESH_STORE", setting)
    monkeypatch.setenv("MESH_LEASE_MS", "600000")
    for module in (messages, deletion):
        monkeypatch.setattr(module, "BATCH", 2)
        monkeypatch.setattr(module, "PAGE", 2)
        monkeypatch.setattr(module, "POLL_INTERVAL", 0.001)
    store = PostgresStore(setting) if is_postgres else SqliteStore("store.db")
    program = Program(store, entities, monkeypatch)
    program.write(
        states=[state("a1"), state("a2", kind="Old"), state("b")._replace(checksum=0)],
        messages=[
            *(cast("a1"), cast("a2", "pay"), cast("b")),
            *(cast("a1"), cast("a1", due=NEVER, timer=b"expiry")),
        ],
        requests=[RequestRow(CART, encode_key("a1"), b"id", b"", b"")],
    )
    retries = [Retry(1, 2**42, 1, "no stock"), Retry(2, 2**42, 2, "100%")]
    program.write(retries=[*retries, Retry(3, NEVER, 1, "set aside", MAX_CRASHES)])
    yield program
    trio.run(store.aclose)


def test_filters_select_messages(program: Program) -> None:
    for line, expected in {
        "failed": [1, 2, 3],
        "failed --limit 1": [1],
        "failed Main.Cart a1": [1],
        "failed Main.Cart c": [],
        "failed --id 3 --id 4 --id 1": [1, 3],
        "failed --handler add --status retrying": [1],
        "failed --error %": [2],
        "retry --status set-aside --dry-run": [3],
        "discard --all --dry-run": [1, 2, 3],
        "discard Main.Cart --status pending --dry-run": [4, 5],
        "discard --timer expiry --status any --dry-run": [5],
    }.items():
        assert [each["id"] for each in program.report(line)["messages"]] == expected, line
    found = [(each["status"], each["due"]) for each in program.report("failed")["messages"]]
    assert found[1:] == [("retrying", "2109-05-15T07:35:11.104Z"), ("set-aside", "never")]
    assert program.report("show Main.Cart a1")["messages"][-1]["due"] == "never"


@pytest.mark.slow
def test_nothing_changes_without_a_selection_and_a_confirmation(program: Program) -> None:
    for line, (expected, message) in {
        "retry": (2, "or pass --all"),
        "discard --status any --yes": (2, "or pass --all"),
        "discard --error '' --all --yes": (2, "the value is empty"),
        "discard --id 1 --id 4 --yes": (1, "no message with the id 4 matches"),
        "failed Kart": (1, "no type Kart. The stored types are: Main.Cart"),
        "retry Kart": (1, "no type Kart"),
        "delete Kart --all --yes": (1, "no type Kart"),
        "retry --handler Pay": (0, "these handlers: add, pay"),
        "discard --all": (1, "Pass --yes"),
        "discard --all --yes --dry-run": (0, "selected: 3\ndiscarded: 0"),
        "retry --all --dry-run": (0, "selected: 3\nretried: 0"),
        "delete Main.Cart --yes": (1, "Pass a KEY, a filter or --all"),
        "delete Main.Cart c --yes": (1, "no matching Main.Cart with the key c"),
        "delete Main.Cart b": (1, "Pass --yes"),
        "delete Main.Cart --all --yes --dry-run": (0, "deleted: 0"),
        "set-package shop": (1, "Pass --yes"),
        "set-package shop --yes --dry-run": (0, "changed: false"),
        "set-package 'a b' --yes": (2, "not a package name"),
    }.items():
        status, text = program.run(line)
        assert status == expected and message in text, line
    program.answer("\n")
    assert program.run("delete Main.Cart --all")[0] == 1
    assert program.ids() == [1, 2, 3, 4, 5] and len(program.keys()) == 3
    assert program.rows("SELECT package FROM _mesh_store") == [("",)]


def test_retry_makes_failed_messages_due_and_keeps_a_suspect_isolated(program: Program) -> None:
    assert program.report("retry --all")["retried"] == 3
    sql = f"""
        SELECT id, crashes FROM _mesh_store_messages
        WHERE due BETWEEN 1 AND {program.store.NOW} ORDER BY id"""
    assert program.rows(sql) == [(1, 0), (2, 0), (3, MAX_CRASHES - 1)]


def test_discard_removes_only_what_it_has_shown_and_still_matches(program: Program) -> None:
    retries = [Retry(4, 9, 1, "new"), Retry(2, NEVER, 3, "set aside")]
    program.answer("y\n", retries=retries, messages=[cast("b")])
    status, text = program.run("discard --status retrying")
    assert status == 0 and "selected: 2\ndiscarded: 1\n" in text and "Discard 2 messages?" in text
    assert program.ids() == [2, 3, 4, 5, 6]


def test_interrupted_discard_reports_what_it_has_removed(program: Program) -> None:
    async def interrupt() -> None:
        signal.raise_signal(signal.SIGINT)

    program.before("write", interrupt)
    status, text = program.run("discard --all --status any --yes")
    assert status == 130 and text.endswith("interrupted: discarded 2 of 5\n")
    assert program.ids() == [3, 4, 5]


@pytest.mark.external
@pytest.mark.parametrize("program", ["postgres"], indirect=True)
def test_discard_does_not_wait_for_a_locked_message_while_it_holds_locks(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    import psycopg

    monkeypatch.setattr(messages, "_LOCK_TIMEOUT", 0.0)
    with psycopg.connect(os.environ["MESH_STORE"]) as other:
        other.execute("SELECT FROM _mesh_store_messages WHERE id = 2 FOR UPDATE")
        status, text = program.run("discard --all --yes")
    assert status == 1 and "keeps the message 2 locked" in text and "discarded 1 of 3" in text


def test_filters_select_entities(program: Program) -> None:
    for line, expected in {
        "b": ["b"],
        "--all": ["a1", "a2", "b"],
        "--prefix a": ["a1", "a2"],
        "--prefix a --state-type Int": ["a1"],
    }.items():
        found = program.report(f"delete Main.Cart {line} --dry-run")["entities"]
        assert [each["key"] for each in found] == expected


def test_delete_without_an_owner_removes_states_and_named_timers(program: Program) -> None:
    # A killed command has left its request behind.
    program.write(messages=[cast("b", DELETE)])
    report = program.report("delete Main.Cart --all --yes")
    assert (report["deleted"], report["timers_to_delete"], report["casts_to_keep"]) == (3, 1, 4)
    assert program.rows("SELECT key FROM _mesh_store_states") == []
    assert program.ids() == [1, 2, 3, 4]
    assert program.rows("SELECT id FROM _mesh_store_requests") == [(b"id",)]


def test_delete_without_an_owner_removes_the_journal_and_the_run_row(program: Program) -> None:
    keys = [encode_key(key) for key in ("a1", "b")]
    program.write(
        journal=[JournalRow(CART, key, "steps", n, b"") for key in keys for n in (0, 1)],
        runs=[RunRow(CART, key, "", "queued", 0, 0, "") for key in keys],
    )
    program.write(trims=[(CART, keys[0], "steps", 1)])
    assert program.report("delete Main.Cart a1 --yes")["deleted"] == 1
    for table, count in {"journal": 2, "runs": 1, "trims": 0}.items():
        assert program.rows(f"SELECT key FROM _mesh_store_{table}") == [(keys[1],)] * count


def test_delete_without_an_owner_removes_the_rows_of_views(program: Program) -> None:
    view = trio.run(published_view, program.store, CART, CENTS)
    rows = [(encode_key(key), (5,)) for key in ("a1", "a2")]
    program.write(states=[state("a1"), state("a2")], views=[view._replace(rows=rows)])
    assert program.report("delete Main.Cart a1 --yes")["deleted"] == 1
    assert program.rows('SELECT * FROM "order"') == [("a2", 5)]


def test_views_shows_the_progress_and_its_obstacles(program: Program) -> None:
    assert program.run("views") == (0, "views: (none)\n")

    async def fill() -> None:
        store = program.store
        view = await published_view(store, CART, CENTS)
        await program.commit(states=[state("a1")], views=[view._replace(rows=[(b"sa1", None)])])
        await view_hosts.register(store, program.me.id, [(CART, 0, "")])
        (entry,) = await view_catalogue.read(store)
        assert await view_catalogue.withdraw(store, entry)
        failures = [view_catalogue.Failure(key, "no\0") for key in (b"sa1", b"sb", b"sgone")]
        await view_catalogue.record_failures(store, entry, failures)

    trio.run(fill)
    status, text = program.run("views")
    assert status == 1
    assert [line.split() for line in text.splitlines()] == [
        ["views:"],
        ["name", "type", "complete", "filled", "total", "other_build", "waiting_for", "problem"],
        ["order", CART, "false", "1", "3", "0", "a", *NOT_HOSTED.split()],
        ["failed:"],
        ["view", "type", "key", "error"],
        ["order", CART, '"b"', "no\\0"],
    ]


def test_delete_keeps_the_replies_for_a_member_in_a_tombstone(program: Program) -> None:
    def replies(member: int) -> bytes:
        kept = Replies()
        kept.add(Request(CART, b"", "add", "", b"")._replace(member=member), b"reply")
        membership = Membership(Settings())
        membership.members[member] = Member(member, "", ())
        return kept.encode(membership)

    program.write(states=[state("a1", replies=replies(1)), state("a2", replies=replies(2))])
    assert program.report("delete Main.Cart --prefix a --yes")["deleted"] == 2
    addresses = [(CART, encode_key(key)) for key in ("a1", "a2")]
    (row,) = trio.run(program.store.load, addresses, []).states
    assert is_intact(row) and (row.state, row.replies) == (None, replies(1))
    assert program.rows("SELECT key FROM _mesh_store_states WHERE deleted = 1") == [(row.key,)]


def test_delete_without_members_keeps_the_replies_for_a_client(program: Program) -> None:
    request = Request(CART, b"", "add", "", b"")._replace(client=7, client_number=1)
    kept = Replies()
    kept.add(request, b"reply")
    program.write(states=[state("a1", replies=kept.encode(Membership(Settings())))])
    program.rows("DELETE FROM _mesh_store_members")
    assert program.report("delete Main.Cart --prefix a --yes")["deleted"] == 2
    addresses = [(CART, encode_key(key)) for key in ("a1", "a2")]
    (row,) = trio.run(program.store.load, addresses, []).states
    assert (row.state, Replies(row.replies).find(request)) == (None, b"reply")


def test_delete_keeps_entities_that_appear_or_change_during_the_question(program: Program) -> None:
    program.answer("yes\n", states=[state("a1", b"\x02"), state("a3")])
    status, text = program.run("delete Main.Cart --all")
    assert status == 1 and "deleted: 2\nkept: 1\n" in text and "it has changed" in text
    assert program.keys() == ["a1", "a3"]


def test_delete_keeps_an_entity_of_which_only_a_page_changes(program: Program) -> None:
    def page(data: bytes) -> JournalRow:
        return journal_row((CART, encode_key("a1")), PAGES, 1, data)

    program.write(states=[state("a1", root_row(Extent(1, 3), b"\x01"))], pages=[page(b"old")])
    program.answer("yes\n", pages=[page(b"new")])
    assert "deleted: 2\nkept: 1\n" in program.run("delete Main.Cart --all")[1]
    assert program.keys() == ["a1"]
    program.answer("yes\n")
    assert "deleted: 1\n" in program.run("delete Main.Cart --all")[1]
    assert program.rows(f"SELECT 1 FROM _mesh_store_journal WHERE stream = '{PAGES}'") == []


def test_delete_keeps_an_entity_that_was_upgraded_in_the_meantime(program: Program) -> None:
    program.before("view", lambda: program.commit(states=[state("a2")]))
    assert program.report("delete Main.Cart --state-type Old --yes")["kept"] == 1


def test_delete_goes_through_a_member_that_claims_the_shard_first(program: Program) -> None:
    program.before("write_if", lambda: program.commit(claim=dict.fromkeys(shards_of(CART), 1)))
    program.before("view", program.serve)
    assert program.report("delete Main.Cart --all --yes")["deleted"] == 3
    # Only the member writes a tombstone without replies.
    assert program.rows("SELECT count(*) FROM _mesh_store_states WHERE deleted = 1") == [(3,)]
    assert program.ids() == [1, 2, 3, 4, 5]


def test_delete_waits_for_a_pin(program: Program) -> None:
    program.me = program.me._replace(pins=(pin_of((CART, encode_key("a1"))),))
    program.write()
    assert program.report("delete Main.Cart --prefix a --yes --timeout-ms 20")["kept"] == 1
    assert program.keys() == ["a1", "b"]


def test_delete_evicts_a_crashed_owner_without_storing_a_request(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def check() -> None:
        assert not await program.requests()

    monkeypatch.setenv("MESH_LEASE_MS", "100")
    program.write(claim=dict.fromkeys(shards_of(CART), 1))
    program.before("view", check)
    assert program.report("delete Main.Cart b --yes")["deleted"] == 1
    assert program.keys() == ["a1", "a2"]


def test_delete_takes_over_from_an_owner_that_leaves(program: Program) -> None:
    async def leave() -> None:
        await program.commit(release=shards_of(CART) if await program.requests() else ())

    program.write(claim=dict.fromkeys(shards_of(CART), 1))
    program.before("view", leave)
    assert program.report("delete Main.Cart b --yes")["deleted"] == 1
    assert program.keys() == ["a1", "a2"] and program.ids() == [1, 2, 3, 4, 5]


def test_delete_withdraws_a_request_behind_a_backlog(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def let_time_pass() -> None:
        await program.commit()
        now[0] += 100 * len(await program.requests())

    now = [0]
    clock = SimpleNamespace(**vars(trio) | {"current_time": lambda: now[0]})
    monkeypatch.setattr(deletion, "trio", clock)
    program.write(claim=dict.fromkeys(shards_of(CART), 1))
    program.before("view", let_time_pass)
    status, text = program.run("delete Main.Cart a1 --yes")
    assert status == 1 and "older casts are waiting" in text
    status, text = program.run("delete Main.Cart --all --yes")
    assert status == 1 and "no owner deleted an entity of Main.Cart within 15 s" in text
    assert program.ids() == [1, 2, 3, 4, 5]


def test_delete_withdraws_a_request_that_has_failed(program: Program) -> None:
    async def fail() -> None:
        retries = [Retry(id, 9, 1, "rejected") for id, _ in await program.requests()]
        await program.commit(retries=retries)

    program.write(claim=dict.fromkeys(shards_of(CART), 1))
    program.before("view", fail)
    assert program.report("delete Main.Cart b --yes")["failed"][0]["error"] == "rejected"
    assert program.ids() == [1, 2, 3, 4, 5]


def test_terminated_delete_withdraws_its_requests(program: Program) -> None:
    async def terminate() -> None:
        await program.commit()
        if await program.requests():
            signal.raise_signal(signal.SIGTERM)

    program.write(claim=dict.fromkeys(shards_of(CART), 1))
    program.before("view", terminate)
    assert program.run("delete Main.Cart --all --yes")[0] == 143
    assert program.ids() == [1, 2, 3, 4, 5]


def test_delete_withdraws_requests_whose_insertion_got_no_reply(
    program: Program, monkeypatch: pytest.MonkeyPatch
) -> None:
    async def write(store: SqlStore, sql: str, *parameters: Any) -> Any:
        rows = await original(store, sql, *parameters)
        if "INSERT" in sql:
            raise StoreUnavailable("connection lost")
        return rows

    original = SqlStore.write
    monkeypatch.setattr(SqlStore, "write", write)
    program.write(claim=dict.fromkeys(shards_of(CART), 1))
    program.before("view", program.commit)
    status, text = program.run("delete Main.Cart b --yes")
    assert status == 1 and "connection lost" in text and program.ids() == [1, 2, 3, 4, 5]


def test_set_package_lets_a_renamed_program_open_the_store(program: Program) -> None:
    program.store.package = "shop"
    trio.run(program.store.open)
    program.store.package = "market"
    with pytest.raises(StoreFailure, match="meshc entities set-package market"):
        trio.run(program.store.open)
    status, text = program.run("set-package market --yes")
    assert status == 0 and "old_package: shop\n" in text and "1 program as running" in text
    trio.run(program.store.open)


def test_held_casts_are_shown_with_their_holder_and_can_be_discarded(program: Program) -> None:
    sent = cast("a")._replace(sender=encode_sender(("Main.Shop", encode_key(7))))
    program.report("discard --all --status any --yes")
    program.write(messages=[sent] * 3)
    first, *later = program.ids()
    program.write(retries=[Retry(first, 5, 1, "boom"), *[Retry(n, HELD, 0, "") for n in later]])
    failed = program.report("failed")
    (holder,) = failed["messages"]
    sender = {"sender_type": "Main.Shop", "sender_key": 7}
    assert failed["held"] == [
        {"type": CART, "key": "a", **sender, "held_by": holder["id"], "casts": 2}
    ]
    shown = program.report(f"show {CART} a")
    assert [row["status"] for row in shown["messages"]] == ["retrying", "held", "held"]
    assert shown["held"] == failed["held"]
    assert program.report("retry --all")["retried"] == 1
    assert program.report(f"discard {CART} --status held --yes")["discarded"] == 2
    assert program.ids() == [first] and "held" not in program.report("failed")
