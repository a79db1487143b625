"""Checks of commits, their fence and their resolution."""

from functools import partial
from typing import Any

from meshrt.durable.store.conformance.checking import expect, expect_failure
from meshrt.durable.store.conformance.nodes import Nodes, together
from meshrt.durable.store.conformance.rows import (
    OTHER_SHARD,
    SHARD,
    arguments,
    entry,
    expire,
    expiries,
    message,
    references,
    request,
    run_row,
    state,
)
from meshrt.durable.store.interface import (
    NEVER,
    Commit,
    Fetched,
    Loaded,
    Member,
    Receipt,
    RequestRow,
    Retry,
    StateRow,
)


async def check_commit_stores_every_field(nodes: Nodes) -> None:
    node = await nodes.join(1)
    node.member = node.member._replace(
        leaving=True, types=("Other",), age=5, unreachable=(2, 2**63 - 1), pins=(0, -7)
    )
    rows = [state(b"", b""), state(b"a\0b", bytes(range(256)) * 4096), state(b"gone", None)]
    sent = message(b"\0\xff", 5, b"\0name")._replace(attempts=2, sent=3, crashes=4)
    await node.apply(states=rows, requests=[request(b"\0")], messages=[sent], claim={SHARD: 1})
    other = nodes.connect()
    expect((await other.view(None)).members, [node.member])
    expect(await node.states(b"", b"a", b"a\0b", b"gone"), rows)
    wanted = [("Cart", b"k", b"\0"), ("Cart", b"k", b""), ("Other", b"k", b"\0")]
    for entities in [("Other", b"")], []:
        states, (found,), skipped = await other.load(entities, wanted)
        expect((states, found._replace(expiry=0), skipped), ([], request(b"\0"), []))
    expect([each._replace(id=0) for each in await node.due()], [sent])
    replaced = StateRow("Cart", b"", OTHER_SHARD, "String", b"new", b"replies", 2**32 - 1)
    newer = RequestRow("Cart", b"k", b"\0", b"other", b"new", 2**32 - 1)
    node.member = node.member._replace(unreachable=(), pins=())
    await node.apply(states=[replaced], requests=[newer])
    states, (found,), _ = await other.load([("Cart", b"")], wanted)
    expect((states, found._replace(expiry=0)), ([replaced], newer))
    expect((await other.view(None)).members, [node.member])


async def check_operations_accept_empty_arguments(nodes: Nodes) -> None:
    node = await nodes.join(1)
    await node.apply(messages=[message(b"a"), message(b"b")])
    expect(await node.store.load([], []), Loaded([], [], []))
    expect(await node.store.fetch("Cart", [], 1, 1), (Fetched([], []), Fetched([], [])))
    expect(await node.store.missing_messages([]), [])
    expect(await node.commit(states=[state(b"k")], wants_ids=True), Receipt([]))


async def check_commit_that_arrives_twice_is_applied_once(nodes: Nodes) -> None:
    node = await nodes.join(1)
    other = nodes.connect()
    for seq in range(1, 11):
        commit = Commit(node.member._replace(seq=seq), messages=[message(bytes([seq]))])
        receipts = await together(partial(node.store.commit, commit), partial(other.commit, commit))
        expect(receipts.count(None), 1)
    expect(arguments(await node.due()), [bytes([seq]) for seq in range(1, 11)])


async def check_resolve_finds_an_applied_commit(nodes: Nodes) -> None:
    node = await nodes.join(1)
    await node.apply(states=[state(b"k")])
    expect([await node.store.resolve(1, 1) for _ in range(3)], [3, 3, 3])
    # An eviction that has seen the earlier number comes too late.
    await node.store.evict(1, 1)
    node.member = node.member._replace(seq=3)
    await node.apply()
    expect(await node.states(b"k"), [state(b"k")])


async def check_resolve_stops_a_commit_that_arrives_late(nodes: Nodes) -> None:
    node = await nodes.join(1)
    late = node.next_commit(states=[state(b"late")])
    for _ in range(2):
        expect(await node.store.resolve(1, 1), 2)
        expect(await node.store.commit(late), None)
    node.member = node.member._replace(seq=2)
    await node.apply()
    expect(await node.store.commit(late), None)
    # A late resolution must not disturb the commits after it either.
    expect(await node.store.resolve(1, 1), 3)
    await node.apply()
    expect(await node.states(b"late"), [])


async def check_resolve_agrees_with_a_concurrent_commit(nodes: Nodes) -> None:
    node = await nodes.join(1)
    other = nodes.connect()
    await other.open()
    for round in range(10):
        commit = node.next_commit(states=[state(key := bytes([round]))])
        seq = commit.member.seq
        receipt, resolved = await together(
            partial(node.store.commit, commit), partial(other.resolve, 1, seq)
        )
        expected = (seq + 2, [state(key)]) if receipt else (seq + 1, [])
        expect((resolved, await node.states(key)), expected)
        node.member = node.member._replace(seq=resolved)


async def check_resolve_reports_a_fenced_member(nodes: Nodes) -> None:
    node = await nodes.join(1)
    # A restored backup has an earlier commit number.
    expect(await node.store.resolve(1, 5), 0)
    await node.store.evict(1, 0)
    expect(await node.store.resolve(1, 1), None)


async def check_rejected_commit_writes_nothing(nodes: Nodes) -> None:
    node = await nodes.join(1)
    keys = [b"%d" % n for n in range(5)]
    await node.apply(
        claim={SHARD: 1},
        messages=[message(key, 1, key, key) for key in keys],
        states=[state(b"gone", None)],
        requests=[request(b"old")],
    )
    await node.apply()
    await expire(node.store, b"old")
    stored = await node.due(*keys)

    async def contents() -> list[Any]:
        names = "", "_members", "_claims", "_states", "_messages", "_requests"
        tables = [await node.store.select(f"SELECT * FROM _mesh_store{name}") for name in names]
        return [sorted(rows, key=repr) for rows in tables]

    before = await contents()
    fenced: list[tuple[int, int, list[tuple[int, int]]]] = [
        (1, 1, []),
        (1, 2, []),
        (1, 4, []),
        (2, 1, []),
    ]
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
        expect(await node.store.commit(commit), None)
        expect(await node.store.is_current(id, seq), (id, seq) == (1, 2))
        expect(await contents(), before)


async def check_failed_commit_writes_nothing(nodes: Nodes) -> None:
    node = await nodes.join(1)
    invalid = message(b"")._replace(handler=None)  # type: ignore[arg-type]
    with expect_failure():
        await node.apply(states=[state(b"k")], messages=[invalid])
    expect(await node.states(b"k"), [])
    expect(await node.store.resolve(1, 1), 2)


async def check_fenced_member_changes_no_journal_run_or_retained_request(nodes: Nodes) -> None:
    node = await nodes.join(1)
    retained = request(b"id")._replace(expiry=NEVER)
    await node.apply(journal=[entry(0), entry(0, key=b"z")], runs=[run_row(b"z")])
    await node.apply(requests=[retained])
    await node.store.evict(1, node.member.seq)
    receipt = await node.commit(
        journal=[entry(1)],
        trims=[("Cart", b"k", "steps", 1)],
        cleared=[("Cart", b"z")],
        runs=[run_row()],
        released_requests=[retained[:3]],
    )
    expect(receipt, None)
    expect(await node.positions(), [0])
    expect(await node.positions(b"z"), [0])
    expect((await node.runs(), await expiries(node.store)), ([run_row(b"z")], {b"id": NEVER}))
