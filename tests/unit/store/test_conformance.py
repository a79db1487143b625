"""The behaviour that `meshrt.store.interface` requires, checked on every store."""

from __future__ import annotations

from collections.abc import Awaitable, Callable, Iterator
from functools import partial, wraps
from itertools import count
from pathlib import Path
from typing import Any

import pytest
import trio

from meshrt.store.interface import (
    ID_LIFETIME,
    NEVER,
    READ_BYTES,
    Claim,
    Column,
    Commit,
    Fetched,
    JournalRange,
    Loaded,
    Member,
    Message,
    Queue,
    Receipt,
    RequestRow,
    Retry,
    Scan,
    StateRow,
    StoreFailure,
    Version,
    ViewDefinition,
    encode_key,
)
from meshrt.store.opening import memory_store
from meshrt.store.postgres.store import PostgresStore
from meshrt.store.queries import controls, message_counts, view_catalogue, view_hosts
from meshrt.store.shards import shards_of
from meshrt.store.sqlite.store import SqliteProcessStore, SqliteStore
from meshrt.store.tables import JOURNAL_ROWS, SqlStore
from tests.support.postgres import databases
from tests.support.postgres.pooler import pgbouncer
from tests.unit.store.rows import (
    CENTS,
    OTHER_SHARD,
    SHARD,
    Node,
    entry,
    message,
    published_view,
    references,
    request,
    run_row,
    state,
    together,
)

SHARDS = shards_of("Cart")[:2]
CASTS, TIMERS = Queue("Cart", is_timers=False), Queue("Cart", is_timers=True)

_schemas = count()


@pytest.fixture(scope="module")
def database(request: pytest.FixtureRequest) -> Iterator[tuple[Any, str]]:
    """Yield a connection to one database for all tests, and its URL."""
    with databases.database(*request.getfixturevalue("postgres_server")) as url:
        connection = databases.connect(url)
        yield connection, url
        connection.finish()


@pytest.fixture(scope="module")
def pooler(database: tuple[Any, str]) -> Iterator[str]:
    with pgbouncer(database[1], "transaction") as url:
        yield url


@pytest.fixture(
    params=[
        "memory",
        "file",
        pytest.param("child", marks=pytest.mark.slow),
        pytest.param("postgres", marks=pytest.mark.external),
        pytest.param("pgbouncer", marks=pytest.mark.external),
    ]
)
def connect(request: pytest.FixtureRequest, tmp_path: Path) -> Callable[[], SqlStore]:
    """Return a function that connects to the test's store."""
    if request.param == "memory":
        store = memory_store()
        return lambda: store
    if request.param == "postgres":
        connection, url = request.getfixturevalue("database")
        schema = f"store_{next(_schemas)}"
        databases.run(connection, f"CREATE SCHEMA {schema}")
        separator = "&" if "?" in url else "?"
        return partial(PostgresStore, f"{url}{separator}options=-csearch_path%3D{schema}")
    if request.param == "pgbouncer":
        # PgBouncer rejects a search path in the URL.
        connection, _ = request.getfixturevalue("database")
        databases.run(connection, "DROP SCHEMA public CASCADE; CREATE SCHEMA public")
        return partial(PostgresStore, request.getfixturevalue("pooler"))
    kind = SqliteStore if request.param == "file" else SqliteProcessStore
    return partial(kind, str(tmp_path / "a ?#%41 store.db"))


class Nodes:
    """The connections of one test."""

    def __init__(self, connect: Callable[[], SqlStore]) -> None:
        self._connect = connect
        self.stores: list[SqlStore] = []

    def connect(self) -> SqlStore:
        self.stores.append(self._connect())
        return self.stores[-1]

    async def join(self, id: int) -> Node:
        node = Node(self.connect(), Member(id, f"n{id}@host:1", ("Cart", "Café")))
        assert await node.store.join(node.member) is not None
        return node


def conformance(test: Callable[[Nodes], Awaitable[None]]) -> Callable[..., None]:
    """Run an asynchronous test on each kind of store."""

    async def run(nodes: Nodes) -> None:
        try:
            await test(nodes)
        finally:
            for store in nodes.stores:
                await store.aclose()

    @wraps(test)
    def wrapper(connect: Callable[[], SqlStore]) -> None:
        trio.run(run, Nodes(connect))

    del wrapper.__wrapped__
    return wrapper


def arguments(messages: list[Message]) -> list[bytes]:
    return [each.arguments for each in messages]


async def pages(node: Node, queue: Queue, now: int = 1000) -> list[Scan]:
    found = [await node.store.scan(node.member.id, SHARDS, queue, None, now)]
    while found[-1].cursor is not None:
        assert len(found) < 10
        found.append(await node.store.scan(node.member.id, SHARDS, queue, found[-1].cursor, now))
    return found


async def expire(store: SqlStore, *ids: bytes) -> None:
    for id in ids:
        await store.write(
            "UPDATE _mesh_store_requests SET expiry = 1 WHERE id = $1 AND {guard}", id
        )


@conformance
async def test_concurrent_first_use_creates_one_store_and_one_life(nodes: Nodes) -> None:
    stores = [nodes.connect() for _ in range(3)]
    created: list[None] = []
    for store in stores:
        store.on_created = partial(created.append, None)
    assert len(set(await together(*(store.open for store in stores)))) == 1
    joins = [partial(store.join, Member(id, f"n{id}", ())) for id, store in enumerate(stores, 1)]
    assert set(await together(*joins)) in ({1}, {2}, {3})
    assert len(created) == 1


@conformance
async def test_store_belongs_to_the_first_package(nodes: Nodes) -> None:
    store = nodes.connect()
    for store.package in ("", "shop", "", "shop"):
        await store.open()
    store.package = "blog"
    with pytest.raises(StoreFailure, match="package 'shop', but this program is 'blog'"):
        await store.join(Member(1, "a", ()))
    store.package = "shop"
    assert (await store.view(None)).members == []


@conformance
async def test_node_names_are_unique(nodes: Nodes) -> None:
    first, second = nodes.connect(), nodes.connect()
    await together(first.open, second.open)
    for id in range(1, 10, 2):
        twins = Member(id, "n", ()), Member(id + 1, "n", ())
        lives = await together(partial(first.join, twins[0]), partial(second.join, twins[1]))
        assert lives in ([id, None], [None, id + 1])
        assert [await first.join(twins[0]), await second.join(twins[1])] == lives
        await first.evict(lives[0] or lives[1], 0)


@conformance
async def test_life_lasts_until_the_last_member_is_gone(nodes: Nodes) -> None:
    store = nodes.connect()
    assert await store.join(Member(7, "a", ())) == 7
    assert await store.join(Member(3, "b", ())) == 7
    await store.evict(7, 0)
    assert await store.join(Member(3, "changed", ("Cart",))) == 7
    assert (await store.view(None)).members == [Member(3, "b", ())]
    await store.evict(3, 0)
    assert (await store.view(None)).members == []
    assert await store.join(Member(2**63 - 1, "c", ())) == 2**63 - 1


@conformance
async def test_program_that_is_not_a_node_is_the_only_member(nodes: Nodes) -> None:
    first, second = nodes.connect(), nodes.connect()
    await together(first.open, second.open)
    for id in range(1, 20, 2):
        alone, node = Member(id, "", ()), Member(id + 1, "n", ())
        lives = await together(partial(first.join, alone), partial(second.join, node))
        assert lives in ([id, None], [None, id + 1])
        assert [await first.join(alone), await second.join(node)] == lives
        await first.evict(lives[0] or lives[1], 0)


@conformance
async def test_commit_stores_every_field(nodes: Nodes) -> None:
    node = await nodes.join(1)
    node.member = node.member._replace(
        leaving=True, types=("Other",), age=5, unreachable=(2, 2**63 - 1), pins=(0, -7)
    )
    rows = [state(b"", b""), state(b"a\0b", bytes(range(256)) * 4096), state(b"gone", None)]
    sent = message(b"\0\xff", 5, b"\0name")._replace(attempts=2, sent=3, crashes=4)
    assert await node.commit(
        states=rows, requests=[request(b"\0")], messages=[sent], claim={SHARD: 1}
    )
    other = nodes.connect()
    assert (await other.view(None)).members == [node.member]
    assert await node.states(b"", b"a", b"a\0b", b"gone") == rows
    wanted = [("Cart", b"k", b"\0"), ("Cart", b"k", b""), ("Other", b"k", b"\0")]
    for entities in [("Other", b"")], []:
        states, (found,), skipped = await other.load(entities, wanted)
        assert (states, found._replace(expiry=0), skipped) == ([], request(b"\0"), [])
    assert [each._replace(id=0) for each in await node.due()] == [sent]
    replaced = StateRow("Cart", b"", OTHER_SHARD, "String", b"new", b"replies", 2**32 - 1)
    newer = RequestRow("Cart", b"k", b"\0", b"other", b"new", 2**32 - 1)
    node.member = node.member._replace(unreachable=(), pins=())
    assert await node.commit(states=[replaced], requests=[newer])
    states, (found,), _ = await other.load([("Cart", b"")], wanted)
    assert (states, found._replace(expiry=0)) == ([replaced], newer)
    assert (await other.view(None)).members == [node.member]


@conformance
async def test_operations_accept_empty_arguments(nodes: Nodes) -> None:
    node = await nodes.join(1)
    await node.commit(messages=[message(b"a"), message(b"b")])
    assert await node.store.load([], []) == Loaded([], [], [])
    assert await node.store.fetch("Cart", [], 1, 1) == (Fetched([], []), Fetched([], []))
    assert await node.store.missing_messages([]) == []
    assert await node.commit(states=[state(b"k")], wants_ids=True) == Receipt([])


@conformance
async def test_durable_reads_change_nothing(nodes: Nodes) -> None:
    node = await nodes.join(1)
    node.member = node.member._replace(pins=(1,))
    await node.commit(states=[state(b"k")], claim={SHARD: 1})
    plain = await node.store.view(Version())
    assert (await node.store.view(Version(), 1))[:3] == plain[:3]
    assert (await node.store.view(plain.version, 1, True))[:3] == (*plain[:2], ())
    assert await node.store.keys("Cart", None, 9, 1) == [b"k"]
    assert await node.commit()


@conformance
async def test_view_has_the_controls_only_after_a_change(nodes: Nodes) -> None:
    operator = nodes.connect()
    await controls.write(operator, {"pause é": 1})
    node = await nodes.join(1)
    view = await node.store.view(Version(), 1)
    assert view.controls == {"pause é": 1}
    await node.commit(claim={SHARD: 1})
    view = await node.store.view(view.version, 1)
    assert view.controls is None
    for name, value, expected in [
        ("limit", -(2**63), {"limit": -(2**63), "pause é": 1}),
        ("limit", 0, {"limit": 0, "pause é": 1}),
        ("pause é", None, {"limit": 0}),
        ("missing", None, {"limit": 0}),
        ("limit", None, {}),
    ]:
        await controls.write(operator, {name: value})
        view = await node.store.view(view.version, 1)
        assert view.controls == expected == await operator.read_controls()
        assert not view.claims
    await controls.write(operator, {"a": 1, "b": 2})
    await controls.write(operator, {"a": None, "b": 3, "c": 4})
    assert await operator.read_controls() == {"b": 3, "c": 4}


@conformance
async def test_commit_that_arrives_twice_is_applied_once(nodes: Nodes) -> None:
    node = await nodes.join(1)
    other = nodes.connect()
    for seq in range(1, 11):
        commit = Commit(node.member._replace(seq=seq), messages=[message(bytes([seq]))])
        receipts = await together(partial(node.store.commit, commit), partial(other.commit, commit))
        assert receipts.count(None) == 1
    assert arguments(await node.due()) == [bytes([seq]) for seq in range(1, 11)]


@conformance
async def test_resolve_finds_an_applied_commit(nodes: Nodes) -> None:
    node = await nodes.join(1)
    await node.commit(states=[state(b"k")])
    assert [await node.store.resolve(1, 1) for _ in range(3)] == [3, 3, 3]
    # An eviction that has seen the earlier number comes too late.
    await node.store.evict(1, 1)
    node.member = node.member._replace(seq=3)
    assert await node.commit() and await node.states(b"k") == [state(b"k")]


@conformance
async def test_resolve_stops_a_commit_that_arrives_late(nodes: Nodes) -> None:
    node = await nodes.join(1)
    late = node.next_commit(states=[state(b"late")])
    for _ in range(2):
        assert await node.store.resolve(1, 1) == 2
        assert await node.store.commit(late) is None
    node.member = node.member._replace(seq=2)
    assert await node.commit() and await node.store.commit(late) is None
    # A late resolution must not disturb the commits after it either.
    assert await node.store.resolve(1, 1) == 3 and await node.commit()
    assert await node.states(b"late") == []


@conformance
async def test_resolve_agrees_with_a_concurrent_commit(nodes: Nodes) -> None:
    node, other = await nodes.join(1), nodes.connect()
    await other.open()
    for round in range(10):
        commit = node.next_commit(states=[state(key := bytes([round]))])
        seq = commit.member.seq
        receipt, resolved = await together(
            partial(node.store.commit, commit), partial(other.resolve, 1, seq)
        )
        expected = (seq + 2, [state(key)]) if receipt else (seq + 1, [])
        assert (resolved, await node.states(key)) == expected
        node.member = node.member._replace(seq=resolved)


@conformance
async def test_resolve_reports_a_fenced_member(nodes: Nodes) -> None:
    node = await nodes.join(1)
    # A restored backup has an earlier commit number.
    assert await node.store.resolve(1, 5) == 0
    await node.store.evict(1, 0)
    assert await node.store.resolve(1, 1) is None


@conformance
async def test_rejected_commit_writes_nothing(nodes: Nodes) -> None:
    node = await nodes.join(1)
    keys = [b"%d" % n for n in range(5)]
    await node.commit(
        claim={SHARD: 1},
        messages=[message(key, 1, key, key) for key in keys],
        states=[state(b"gone", None)],
        requests=[request(b"old")],
    )
    await node.commit()
    await expire(node.store, b"old")
    stored = await node.due(*keys)

    async def contents() -> list[Any]:
        names = "", "_members", "_claims", "_states", "_messages", "_requests"
        return [await node.store.select(f"SELECT * FROM _mesh_store{name}") for name in names]

    before = await contents()
    fenced = [(1, 1, []), (1, 2, []), (1, 4, []), (2, 1, [])]
    for id, seq, missing in (*fenced, (1, 3, [(stored[-1].id + 100, 7)])):
        commit = Commit(
            Member(id, "n", (), seq=seq),
            states=[state(b"new")],
            requests=[request(b"new")],
            messages=[message(b"new")],
            consumed=references(stored[:1]) + missing,
            retries=[Retry(stored[1].id, 9, 1, "")],
            crashes=[(stored[4].id, 1)],
            cancelled=[("Cart", b"2", b"2")],
            cleared=[("Cart", b"3")],
            claim={"lease:new": 1},
            release=[SHARD],
            purge=9,
            wants_ids=seq != 1,
        )
        assert await node.store.commit(commit) is None
        assert await node.store.is_current(id, seq) == ((id, seq) == (1, 2))
        assert await contents() == before


@conformance
async def test_commit_needs_each_consumed_message_with_its_checksum(nodes: Nodes) -> None:
    node = await nodes.join(1)
    await node.commit(messages=[message(b"")._replace(checksum=2**32 - n) for n in (1, 2, 3)])
    kept, discarded, replaced = references(await node.due())
    await node.store.write(
        "DELETE FROM _mesh_store_messages WHERE id = $1 AND {guard}", discarded[0]
    )
    # After a failover, another message can have the id of one that the replica lacked.
    lost = replaced[0], 7
    assert await node.commit(consumed=[kept, discarded]) is None
    assert await node.commit(consumed=[lost, kept]) is None
    assert await node.store.missing_messages([lost, kept, discarded]) == [lost[0], discarded[0]]
    assert await node.commit(consumed=[kept, replaced]) and await node.due() == []


@conformance
async def test_receipt_has_the_ids_of_messages_without_an_earlier_cast(nodes: Nodes) -> None:
    node = await nodes.join(1)
    old = [message(b"", key=b"busy"), message(b"", key=b"done"), message(b"", 5, key=b"timer")]
    assert await node.commit(messages=old) == Receipt([])
    keys = [b"busy", b"done", b"timer", b"", b"", b"busy"]
    receipt = await node.commit(
        states=[state(b"k")],
        requests=[request(b"id")],
        consumed=references(await node.due(b"done")),
        messages=[message(b"new", key=key) for key in keys],
        claim={SHARD: 1},
        wants_ids=True,
    )
    ids = [each.id for each in await node.due(b"done", b"timer", b"", now=0)]
    assert len(ids) == 4 and receipt == Receipt([0, *ids, 0])


@conformance
async def test_failed_commit_writes_nothing(nodes: Nodes) -> None:
    node = await nodes.join(1)
    invalid = message(b"")._replace(key=None)
    with pytest.raises(StoreFailure):
        await node.commit(states=[state(b"k")], messages=[invalid])
    assert await node.states(b"k") == [] and await node.store.resolve(1, 1) == 2


@conformance
async def test_load_leaves_rows_beyond_the_byte_limit_for_the_next_load(nodes: Nodes) -> None:
    node = await nodes.join(1)
    half = bytes(READ_BYTES // 2)
    states = [state(b"c", half), state(b"b", None)._replace(replies=half), state(b"a")]
    requests = [request(b"c", half * 3), request(b"b")]
    await node.commit(states=states, requests=requests)
    entities = [("Cart", key) for key in (b"c", b"none", b"b", b"a", b"unknown")]
    ids = [row[:3] for row in requests]
    first = await node.store.load(entities, ids)
    assert first.states == states[:2] and [row.id for row in first.requests] == [b"c"]
    assert first.skipped == [*entities[3:], ids[1]]
    second = await node.store.load(entities[3:], ids[1:])
    assert (second.states, len(second.requests), second.skipped) == (states[2:], 1, [])


@conformance
async def test_requests_expire_by_the_clock_of_the_store(nodes: Nodes) -> None:
    node = await nodes.join(1)
    wanted = [("Cart", b"k", b"id")]
    for _ in range(2):
        before = (await node.store.view(None)).time
        await node.commit(requests=[request(b"id")._replace(expiry=5)])
        (found,) = (await node.store.load([], wanted)).requests
        assert 0 < before <= found.expiry - ID_LIFETIME <= (await node.store.view(None)).time
        await expire(node.store, b"id")
        assert (await node.store.load([], wanted)).requests == []


@conformance
async def test_claims_change_owner_only_through_release_or_eviction(nodes: Nodes) -> None:
    first, second = await nodes.join(1), await nodes.join(2)
    versions = [Version()]

    async def changed() -> list[Claim]:
        view = await second.store.view(versions[-1])
        assert view.is_complete == (len(versions) == 1)
        versions.append(view.version)
        return list(view.claims)

    assert await changed() == []
    await first.commit(claim={"a": 1, "b": 1})
    await second.commit(claim={"a": 2}, release=["b"])
    await first.commit(claim={"a": 2})
    assert await changed() == [Claim("a", 1, 1, False), Claim("b", 1, 1, False)]
    await first.commit(release=["a"])
    await second.store.evict(1, first.member.seq - 1)
    assert await changed() == [Claim("a", None, 1, True)]
    await second.store.evict(1, first.member.seq)
    assert await changed() == [Claim("b", None, 1, False)]
    assert not await first.commit(claim={"a": 2})
    await second.commit(claim={"a": 1, "b": 3})
    assert await changed() == []
    await second.commit(claim={"a": 2, "b": 2})
    assert await changed() == [Claim("a", 2, 2, False), Claim("b", 2, 2, False)]


@conformance
async def test_view_has_all_claims_after_their_counter_has_gone_back(nodes: Nodes) -> None:
    node = await nodes.join(1)
    await node.commit(claim={SHARD: 1, "lease:a": 1})
    version = (await node.store.view(Version())).version
    view = await node.store.view(version._replace(claims=version.claims + 1))
    assert (view.is_complete, view.claims) == (True, [Claim(SHARD, 1, 1, False)])
    assert not (await node.store.view(None)).claims


@conformance
async def test_view_has_only_the_requested_leases_and_only_after_a_change(nodes: Nodes) -> None:
    node, other = await nodes.join(1), await nodes.join(2)
    name, versions = 'lease:é "\\,{', [(await node.store.view(Version())).version]

    async def changed() -> tuple[list[str], object]:
        view = await node.store.view(versions[-1], 1, leases=[name, "lease:new"])
        versions.append(view.version)
        assert view.leases is None or view.leases[1] == Claim("lease:new", None, 0, False)
        return [claim.name for claim in view.claims], view.leases and view.leases[0][1:]

    await other.commit(claim={name: 1, "lease:other": 1})
    assert await changed() == ([], (2, 1, False))
    await other.commit(release=[name])
    assert await changed() == ([], (None, 1, True))
    assert len({version.claims for version in versions}) == 1
    await other.commit(claim={SHARD: 1})
    assert await changed() == ([SHARD], None)
    await other.commit(claim={name: 2}, release=[SHARD])
    assert await changed() == ([SHARD], (2, 2, False))
    await node.store.evict(2, other.member.seq)
    assert await changed() == ([], (None, 2, False))


@conformance
async def test_either_a_commit_or_a_concurrent_eviction_takes_effect(nodes: Nodes) -> None:
    node, rival = await nodes.join(1), await nodes.join(2)
    for id in range(10, 20):
        node.member = Member(id, f"n{id}", ())
        await node.store.join(node.member)
        receipt, _ = await together(
            partial(node.commit, claim={str(id): 1}), partial(rival.store.evict, id, 0)
        )
        committed = receipt is not None
        view = await rival.store.view(Version())
        assert (id in [member.id for member in view.members]) == committed
        assert (Claim(str(id), id, 1, False) in view.claims) == committed


@conformance
async def test_concurrent_claims_have_one_winner(nodes: Nodes) -> None:
    first, second = await nodes.join(1), await nodes.join(2)
    names = [f"shard:Cart:{number}" for number in range(256)]
    await together(
        partial(first.commit, claim=dict.fromkeys(names, 1)),
        partial(second.commit, claim=dict.fromkeys(reversed(names), 1)),
    )
    assert {claim[1:] for claim in await first.claims()} in ({(1, 1, False)}, {(2, 1, False)})


@conformance
async def test_fetch_orders_and_limits_each_kind_for_each_entity(nodes: Nodes) -> None:
    node = await nodes.join(1)
    casts = [message(b"%d" % n, key=(b"k", b"")[n % 2]) for n in range(300)]
    timers = [message(b"late", 1001), message(b"b", 1000), message(b"c", 1000), message(b"a", 9)]
    others = [message(b"other", due)._replace(type="Other") for due in (0, 1)]
    await node.commit(messages=[*others, *casts, *timers, message(b"longer", key=b"k\0")])
    assert arguments(await node.due()) == [*arguments(casts[::2]), b"a", b"b", b"c"]
    assert arguments(await node.due(b"k", b"x", b"", limit=2)) == b"0 2 1 3 a b".split()


@conformance
async def test_fetch_names_the_entities_that_the_byte_limit_has_cut_off(nodes: Nodes) -> None:
    node = await nodes.join(1)
    half, keys = bytes(READ_BYTES // 2), [b"c", b"b", b"a"]
    casts = [message(half, key=key) for key in (b"c", b"b", b"b", b"a")]
    # Timers that are not due do not count, and large casts do not crowd out the others.
    timers = [message(half * 2, 1001, key=b"c"), message(b"timer", 1, key=b"a")]
    await node.commit(messages=casts + timers)
    found = await node.store.fetch("Cart", [(SHARD, key) for key in keys], 1000, 10)
    assert [([each.key for each in kind.messages], kind.skipped) for kind in found] == [
        ([b"c", b"b"], [b"b", b"a"]),
        ([b"a"], []),
    ]


@conformance
async def test_due_queues_are_those_with_a_due_message(nodes: Nodes) -> None:
    node = await nodes.join(1)
    assert await node.store.due_queues(1000) == []
    dues = {"A": (0, 0), "Café": (0, 1000, 2000), "a": (1001,), "b": (5,), "c": (NEVER,)}
    await node.commit(
        messages=[message(b"", due)._replace(type=type) for type in dues for due in dues[type]]
    )
    expected = [("A", False), ("Café", False), ("Café", True), ("b", True)]
    assert await node.store.due_queues(1000) == expected


@conformance
async def test_scan_of_casts_finds_each_entity_of_the_member_once(nodes: Nodes) -> None:
    node, other = await nodes.join(1), await nodes.join(2)
    assert await pages(node, CASTS) == [Scan([], 0, None)]
    # The first page stops at the empty key, and the second in the shard of the other member.
    sizes = {"a": 255, "b": 256, "foreign": 300, "free": 300, "z": 2}
    keys = {shard: [f"{shard}{n:03}".encode() for n in range(sizes[shard])] for shard in sizes}
    keys["b"][0] = b""
    casts = [message(b"", key=key)._replace(shard=shard) for shard in keys for key in keys[shard]]
    unrelated = [message(b"", 1)._replace(shard="a"), message(b"")._replace(type="D", shard="a")]
    await node.commit(claim=dict.fromkeys("abz", 1), messages=[*casts, *casts[::-1], *unrelated])
    await other.commit(claim={"foreign": 1})
    found = await pages(node, CASTS)
    expected = [*keys["a"], *keys["b"], b"foreign000", b"free000", *keys["z"]]
    assert [key for page in found for key in page.keys] == expected
    assert [page.rows for page in found] == [256, 256, 3]


@conformance
async def test_scan_of_timers_pages_through_equal_due_times(nodes: Nodes) -> None:
    node = await nodes.join(1)
    assert await pages(node, TIMERS) == [Scan([], 0, None)]
    keys = [b"%04d" % n for n in range(2100)]
    timers = [message(b"", 7, key=key) for key in keys]
    timers += [message(b"", due, key=key) for due, key in ((1000, b"last"), (3, b""), (4, b""))]
    timers.append(message(b"", 2, key=b"first")._replace(shard=SHARDS[0]))
    unrelated = [message(b"", 1001), message(b""), message(b"", 1)._replace(shard=OTHER_SHARD)]
    await node.commit(messages=timers + unrelated)
    found = await pages(node, TIMERS)
    assert [key for page in found for key in page.keys] == [b"first", b"", *keys, b"last"]
    assert [page.rows for page in found] == [513, 1024, 567]
    assert await node.store.scan(1, SHARDS, TIMERS, 7, 1000) == Scan([b"last"], 1, None)


@conformance
async def test_due_and_failed_messages_of_some_shards_are_counted(nodes: Nodes) -> None:
    node = await nodes.join(1)
    kinds = [(0, 50, 0), (40, 10, 0), (900, 5, 1), (1001, 1, 0), (2000, 1, 2), (NEVER, 1, 9)]
    messages = [message(b"", due)._replace(sent=at, attempts=tries) for due, at, tries in kinds]
    # Each kind needs several pages, also within one entity.
    messages *= 41
    await node.commit(messages=messages + [each._replace(shard=OTHER_SHARD) for each in messages])
    count = message_counts.Count(1000, lambda shard: shard != OTHER_SHARD)
    while not await count.read_page(node.store):
        pass
    assert {(each.type, each.shard) for each in count.due + count.failed} == {("Cart", SHARD)}
    assert sum(each.size for each in count.due) == sum(each.size for each in count.failed) == 123
    assert min(each.oldest for each in count.due) == 40
    assert sum(each.set_aside for each in count.failed) == 41


@conformance
async def test_crashes_are_recorded_without_moving_the_message(nodes: Nodes) -> None:
    node = await nodes.join(1)
    await node.commit(messages=[message(b"a"), message(b"b"), message(b"c", 5)])
    first, second, timer = await node.due()
    assert await node.commit(crashes=[(first.id, 2), (timer.id, 1), (timer.id + 1, 1)])
    assert await node.due() == [first._replace(crashes=2), second, timer._replace(crashes=1)]
    assert await node.commit(crashes=[(first.id, 0)], retries=[Retry(timer.id, 6, 1, "", 3)])
    assert await node.due() == [first, second, timer._replace(due=6, attempts=1, crashes=3)]


@conformance
async def test_message_ids_are_not_reused(nodes: Nodes) -> None:
    node = await nodes.join(1)
    await node.commit(claim={SHARD: 1}, messages=[message(b"first")])
    (first,) = await node.due()
    await node.commit(consumed=references([first]), messages=[message(b"second")])
    (second,) = await node.due()
    assert second.arguments == b"second" and second.id > first.id


@conformance
async def test_cancellation_affects_only_timers_of_earlier_commits(nodes: Nodes) -> None:
    node = await nodes.join(1)
    old = [message(name, 1, name) for name in (b"replaced", b"kept")]
    old += [message(b"cleared", 1, b"replaced", b"x"), message(b"unnamed", 1, None, b"x")]
    await node.commit(claim={SHARD: 1}, messages=old)
    await node.commit(
        consumed=references((await node.due())[:1]),
        cancelled=[("Cart", b"k", b"replaced")],
        cleared=[("Cart", b"x")],
        messages=[message(b"new", 1, b"replaced"), message(b"new x", 1, b"t", b"x")],
    )
    assert arguments(await node.due(b"k", b"x")) == [b"kept", b"new", b"unnamed", b"new x"]
    await node.commit(cancelled=[("Cart", b"k", b"replaced")])
    assert arguments(await node.due(b"k", b"x")) == [b"kept", b"unnamed", b"new x"]


@conformance
async def test_retry_postpones_a_message_and_accepts_any_error_text(nodes: Nodes) -> None:
    node = await nodes.join(1)
    await node.commit(claim={SHARD: 1}, messages=[message(b"m")])
    (stored,) = await node.due()
    assert await node.commit(retries=[Retry(stored.id, 2000, 1, "a\0b \udc80 é")])
    assert await node.due() == []
    assert await node.due(now=2000) == [stored._replace(due=2000, attempts=1)]
    errors = await node.store.select("SELECT error FROM _mesh_store_messages")
    assert errors == [("a\\0b \\udc80 é",)]


def tombstone(key: bytes, shard: str = SHARD) -> StateRow:
    return state(key, None, shard)._replace(replies=b"replies")


@conformance
async def test_purge_deletes_only_expired_requests_and_old_tombstones(nodes: Nodes) -> None:
    node, other = await nodes.join(1), await nodes.join(2)
    other.member = other.member._replace(age=9)
    await other.commit(
        states=[tombstone(b"foreign"), tombstone(b"other shard", OTHER_SHARD)],
        claim={OTHER_SHARD: 1},
    )
    old = [tombstone(b"old"), tombstone(b"rewritten"), state(b"live")]
    requests = [request(b"expired"), request(b"renewed"), request(b"valid")]
    await node.commit(states=[*old, tombstone(b"revived")], requests=requests, claim={SHARD: 1})
    await node.commit(states=[state(b"revived")])
    await expire(node.store, b"expired", b"renewed")
    node.member = node.member._replace(age=10)
    await node.commit(states=[tombstone(b"recent"), state(b"no replies", None)])
    assert [member.age for member in (await node.store.view(None)).members] == [10, 9]
    await node.commit(
        states=[tombstone(b"rewritten")],
        requests=[request(b"renewed")],
        purge=10,
    )
    kept = [b"live", b"other shard", b"recent", b"revived", b"rewritten"]
    assert [row.key for row in await node.states(b"foreign", b"old", b"no replies", *kept)] == kept
    found = await node.store.select("SELECT id FROM _mesh_store_requests ORDER BY id")
    assert found == [(b"renewed",), (b"valid",)]


@conformance
async def test_purge_deletes_the_tombstones_of_an_earlier_life(nodes: Nodes) -> None:
    former = await nodes.join(1)
    former.member = former.member._replace(age=10**9)
    await former.commit(states=[state(b"earlier", None), state(b"live")])
    await former.store.evict(1, 1)
    node = await nodes.join(2)
    await node.commit(states=[tombstone(b"recent")], claim={SHARD: 1})
    await node.commit(purge=0)
    assert [row.key for row in await node.states(b"earlier", b"live", b"recent")] == [
        b"live",
        b"recent",
    ]


@conformance
async def test_tombstone_with_replies_lasts_into_the_next_life(nodes: Nodes) -> None:
    former = await nodes.join(1)
    former.member = former.member._replace(age=10**9)
    await former.commit(states=[state(b"earlier", None)._replace(replies=b"replies")])
    await former.store.evict(1, 1)
    node = await nodes.join(2)
    await node.commit(claim={SHARD: 1})
    await node.commit(purge=-1)
    assert await node.states(b"earlier")
    await node.commit(purge=1)
    assert not await node.states(b"earlier")


@conformance
async def test_keys_are_listed_in_their_natural_order(nodes: Nodes) -> None:
    node = await nodes.join(1)
    texts = ["", "\0", "B", "_", "a", "a\0", "a b", "ab", "é", "\uffff", "\U00010000"]
    for type, natural in ("Text", texts), ("Int", [-(2**63), -1, 0, 9, 10, 256]), ("One", [None]):
        keys = [encode_key(key) for key in natural]
        rows = [*map(state, reversed(keys)), state(b"tombstone", None)]
        await node.commit(states=[row._replace(type=type) for row in rows])
        assert await node.store.keys(type, None, 100) == keys
        assert await node.store.keys(type, keys[0], 2) == keys[1:3]


@conformance
async def test_journal_is_read_in_order_within_its_limits(nodes: Nodes) -> None:
    node = await nodes.join(1)
    read = partial(node.store.read_journal, "Cart", b"k")
    rows = [entry(position, b"\0%d" % position) for position in (0, 1, 2, 10, 2**62)]
    others = [entry(1, key=b"k\0"), entry(1, stream="signal é"), entry(1)._replace(type="Café")]
    assert await node.commit(journal=[*rows[::-1], *others])
    assert await read("steps", 0, 100) == rows
    assert await read("steps", 2, 2) == rows[2:4]
    assert await read("signal é", 0, 100) == others[1:2]
    assert await read("steps", 0, 0) == await read("step", 0, 100) == []
    sizes = READ_BYTES + 1, READ_BYTES // 2, READ_BYTES // 2, 1
    large = [entry(n, bytes(size), stream="large") for n, size in enumerate(sizes)]
    assert await node.commit(journal=large)
    assert (await read("large", 0, 100), await read("large", 1, 100)) == (large[:1], large[1:3])


@conformance
async def test_read_of_many_journals_answers_the_first_ranges(nodes: Nodes) -> None:
    node = await nodes.join(1)
    small = [entry(0), entry(1)]
    other = [entry(5, key=b"z")._replace(type="Other")]
    large = [entry(n, bytes(READ_BYTES // 2), stream="large") for n in range(3)]
    assert await node.commit(journal=[*small, *other, *large])
    steps = JournalRange("Cart", b"k", "steps", 0, 9)
    missing = steps._replace(key=b"missing")
    read = node.store.read_journals
    ranges = [JournalRange("Other", b"z", "steps", 0, 1), missing, steps, steps._replace(start=1)]
    assert await read([*ranges, missing]) == [other, [], small, small[1:], []]
    ranges = [missing, steps._replace(stream="large"), missing, steps]
    assert await read(ranges) == [[], large[:2]]
    assert await read([steps._replace(limit=JOURNAL_ROWS - 1), steps, steps]) == [small, small[:1]]
    assert await read([]) == []


@conformance
async def test_journal_row_is_never_replaced(nodes: Nodes) -> None:
    node = await nodes.join(1)
    await node.commit(journal=[entry(0, b"first")])
    with pytest.raises(StoreFailure):
        await node.commit(journal=[entry(1), entry(0, b"second")], runs=[run_row()])
    assert await node.store.read_journal("Cart", b"k", "steps", 0, 9) == [entry(0, b"first")]
    assert await node.runs() == []


@conformance
async def test_trim_deletes_the_earlier_rows_of_one_stream(nodes: Nodes) -> None:
    node = await nodes.join(1)
    await node.commit(journal=[*map(entry, range(4)), entry(0, key=b"z"), entry(0, stream="s")])
    for before, appended, expected in [
        (2, [], [2, 3]),
        (1, [], [2, 3]),
        (3, [4], [3, 4]),
        (NEVER, [5], [5]),
        (6, [6], [6]),
    ]:
        trims = [("Cart", b"k", "steps", before), ("Cart", b"missing", "steps", NEVER)]
        assert await node.commit(trims=trims, journal=list(map(entry, appended)))
        assert await node.positions() == expected
    assert await node.positions(b"z") == await node.positions(stream="s") == [0]


@conformance
async def test_cleared_entity_can_start_a_new_journal_in_the_same_commit(nodes: Nodes) -> None:
    node, cleared = await nodes.join(1), [("Cart", b"k")]
    journal = [*map(entry, range(4)), entry(0, key=b"z"), entry(0, stream="s")]
    await node.commit(journal=journal, runs=[run_row(), run_row(b"z")])
    await node.commit(trims=[("Cart", b"k", "steps", 2)], runs=[run_row(state="waiting")])
    assert await node.runs() == [run_row(state="waiting"), run_row(b"z")]
    new = [entry(0, b"new"), entry(2, b"new")]
    assert await node.commit(cleared=cleared, journal=new, runs=[run_row(state="queued")])
    assert await node.store.read_journal("Cart", b"k", "steps", 0, 9) == new
    assert await node.runs() == [run_row(state="queued"), run_row(b"z")]
    await node.commit(trims=[("Cart", b"k", "steps", 1)])
    assert (await node.positions(), await node.positions(stream="s")) == ([2], [])
    await node.commit(cleared=cleared)
    assert (await node.positions(), await node.positions(b"z")) == ([], [0])
    assert await node.runs() == [run_row(b"z")]
    assert await node.store.select("SELECT * FROM _mesh_store_trims") == []


async def expiries(store: SqlStore) -> dict[bytes, int]:
    return dict(await store.select("SELECT id, expiry FROM _mesh_store_requests"))


@conformance
async def test_retained_request_expires_only_after_its_release(nodes: Nodes) -> None:
    node, other = await nodes.join(1), await nodes.join(2)
    ids = b"retained", b"released", b"rewritten"
    retained = [request(id)._replace(expiry=NEVER) for id in ids]
    await node.commit(requests=[request(b"plain"), request(b"retained")])
    await node.commit(requests=retained)
    await expire(node.store, b"plain")
    released = [("Cart", b"k", id) for id in (b"released", b"released", b"plain", b"missing")]
    before = (await node.store.view(None)).time
    assert await other.commit(released_requests=released)
    assert await node.commit(requests=retained[2:], released_requests=[retained[2][:3]])
    stored, after = await expiries(node.store), (await node.store.view(None)).time
    assert before <= stored.pop(b"released") - ID_LIFETIME <= after
    assert stored == {b"plain": 1, b"retained": NEVER, b"rewritten": NEVER}
    await node.commit(purge=0)
    loaded = await node.store.load([], [row[:3] for row in retained])
    assert [row.id for row in loaded.requests] == list(ids)


@conformance
async def test_fenced_member_changes_no_journal_run_or_retained_request(nodes: Nodes) -> None:
    node, retained = await nodes.join(1), request(b"id")._replace(expiry=NEVER)
    await node.commit(journal=[entry(0), entry(0, key=b"z")], runs=[run_row(b"z")])
    await node.commit(requests=[retained])
    await node.store.evict(1, node.member.seq)
    receipt = await node.commit(
        journal=[entry(1)],
        trims=[("Cart", b"k", "steps", 1)],
        cleared=[("Cart", b"z")],
        runs=[run_row()],
        released_requests=[retained[:3]],
    )
    assert receipt is None and await node.positions() == await node.positions(b"z") == [0]
    assert (await node.runs(), await expiries(node.store)) == ([run_row(b"z")], {b"id": NEVER})


@conformance
async def test_message_keeps_its_trace_context_through_a_retry(nodes: Nodes) -> None:
    node = await nodes.join(1)
    await node.commit(messages=[message(b"a")._replace(trace="context"), message(b"b")])
    traced, _ = await node.due()
    await node.commit(retries=[Retry(traced.id, 5, 1, "")])
    assert [row.trace for row in await node.due()] == ["", "context"]


@conformance
async def test_commit_writes_and_deletes_the_rows_of_views_unless_it_is_fenced(
    nodes: Nodes,
) -> None:
    node = await nodes.join(1)
    store = node.store
    carts = await published_view(store, "Cart", CENTS)
    # A view without a key may have a column of that name.
    single = ViewDefinition("group", None, (Column("key", "String", False),), (("key",),), "")
    cafe = await published_view(store, "Café $1 '{guard}", single)

    async def write(rows: dict[bytes, Any], label: str) -> object:
        states = [state(key) for key in rows]
        states += [state(b"")._replace(type=type) for type in (cafe.type, "Plain")]
        views = [carts._replace(rows=[*rows.items()]), cafe._replace(rows=[(b"", (label,))])]
        return await node.commit(states=states, views=views)

    async def contents() -> list[Any]:
        orders = await store.select('SELECT * FROM "order" ORDER BY key')
        return orders + await store.select('SELECT * FROM "group"')

    # The last three keys cannot have a row.
    impossible = dict.fromkeys(map(encode_key, ["\0", "\ud800", 5]))
    assert await write({b"sa": (1,), b"sb": (2,), b"sc": (3,), **impossible}, "first")
    assert await write({b"sa": (4,), b"sb": None}, "second")
    assert await contents() == [("a", 4), ("c", 3), ("second",)]
    await node.commit(states=[state(b"sc")])
    marks = "SELECT type, view_id FROM _mesh_store_states WHERE key IN ($1, $2, $3)"
    assert sorted(await store.select(marks, b"", b"sa", b"sc")) == sorted(
        [("Cart", carts.id), ("Cart", 0), (cafe.type, cafe.id), ("Plain", 0)]
    )
    await store.evict(1, node.member.seq)
    assert await write({b"sa": None, b"sd": (5,)}, "third") is None
    assert await contents() == [("a", 4), ("c", 3), ("second",)]


@conformance
async def test_view_is_changed_only_by_a_member_that_has_read_its_generation(nodes: Nodes) -> None:
    first, second = await nodes.join(1), await nodes.join(2)
    for node in first, second:
        await view_catalogue.create(node.store, "Cart", CENTS)
    (outdated,) = await view_catalogue.read(first.store)
    assert await view_catalogue.withdraw(second.store, outdated)
    await view_catalogue.publish(first.store, outdated)
    assert not await view_catalogue.withdraw(first.store, outdated)
    (entry,) = await view_catalogue.read(first.store)
    assert (entry.is_complete, entry.relation, entry.generation) == (0, None, 1)
    # A member that has registered since the decision to drop the table keeps it.
    assert await view_hosts.register(second.store, 2, [("Cart", entry.id, "order")])
    assert not await view_catalogue.withdraw(first.store, entry, retires=True)
    await view_catalogue.drop(first.store, entry)
    assert len(await view_catalogue.read(first.store)) == 1
    await first.store.evict(2, 0)
    assert not await view_hosts.register(second.store, 2, [("Cart", entry.id, "order")])
    await view_catalogue.drop(first.store, entry)
    assert await view_catalogue.read(first.store) == []


@conformance
async def test_request_is_held_while_its_step_is_pending(nodes: Nodes) -> None:
    node = await nodes.join(1)
    uid = "12ab" * 8
    held = [request(b"\0")._replace(holder=f"{uid}-2"), request(f"é{'0' * 32}-{uid}-2x".encode())]
    others = [
        request(b"passed")._replace(holder=f"{uid}-1"),
        request(b"\xff" + f"{uid}-2".encode()),
    ]
    ids = [row.id for row in held + others]
    await node.commit(requests=held + others, journal=[entry(n, stream=uid) for n in (0, 1)])
    await node.commit(requests=[request(b"\0")])
    await expire(node.store, *ids)
    found = await node.store.load([], [("Cart", b"k", id) for id in ids])
    assert [row.id for row in found.requests] == ids[:2]
    await node.commit(purge=0)
    select = "SELECT id, expiry > 1 FROM _mesh_store_requests ORDER BY id"
    assert await node.store.select(select) == [(id, True) for id in ids[:2]]
    await node.commit(cleared=[("Cart", b"k")])
    await expire(node.store, *ids)
    await node.commit(purge=0)
    assert await node.store.select(select) == []
