"""Checks of the queries of runs."""

from collections.abc import Iterable
from typing import Any, Final

from meshrt.durable.store.conformance.checking import expect
from meshrt.durable.store.conformance.nodes import Node, Nodes
from meshrt.durable.store.conformance.rows import OTHER_SHARD, SHARD, entry, state
from meshrt.durable.store.interface import Positions, RunRow, tag_stream
from meshrt.durable.store.queries import (
    queue_pages,
    run_counts,
    run_expiry,
    run_index,
    run_lists,
    run_queues,
)
from meshrt.durable.store.queries.run_lists import RunFilter

_UID: Final = "12ab" * 8


def _run(key: bytes, state: str, since: int, **fields: Any) -> RunRow:
    return RunRow("Cart", key, SHARD, state, since, 0, "")._replace(**fields)


def _keys(runs: Iterable[Any]) -> bytes:
    return b" ".join(run.key for run in runs)


async def _owner(nodes: Nodes, *runs: RunRow) -> Node:
    """Store runs, and return the member 1, which owns only `SHARD`."""
    node = await nodes.join(1)
    await node.apply(runs=runs, claim={SHARD: 1})
    return node


async def check_member_finds_the_waiting_runs_of_its_shards(nodes: Nodes) -> None:
    node = await _owner(
        nodes,
        _run(b"a", "waiting", 3, cohort="v1 x"),
        _run(b"b", "waiting", 2, cohort="v2 x"),
        _run(b"c", "waiting", 2, cohort="v1 y"),
        _run(b"foreign", "waiting", 1, shard=OTHER_SHARD),
        _run(b"other", "waiting", 0, type="Other", shard=OTHER_SHARD),
        _run(b"blocked", "blocked", 0, shard=OTHER_SHARD),
    )
    store = node.store
    lanes = await run_index.lanes(store, ["waiting", "missing"])
    expect(lanes, [("Cart", "waiting"), ("Other", "waiting")])
    for after, cohort, is_excluded, expected in [
        ((0, b""), "", False, b"b c a"),
        ((2, b"b"), "", False, b"c a"),
        ((0, b""), "v1", False, b"c a"),
        ((0, b""), "v1", True, b"b"),
    ]:
        runs = await run_index.waiting_runs(
            store, 1, lanes[0], after, cohort, is_excluded=is_excluded
        )
        expect(_keys(runs), expected)
    expect(_keys(await run_index.first_runs(store, "waiting", ["Cart", "No"])), b"foreign b c a")
    expect(await run_index.owns_run(store, 1, ["blocked", "waiting"]), True)
    expect(await run_index.owns_run(store, 1, ["blocked"]), False)


async def check_runs_are_found_by_executor_parent_and_uid(nodes: Nodes) -> None:
    node = await _owner(
        nodes,
        _run(b"k", "running", 1, member=1),
        _run(b"lost", "running", 2, member=2**62, parent=_UID),
        _run(b"z", "waiting", 3, parent=_UID),
    )
    store = node.store
    await node.apply(journal=[entry(0), entry(2, stream=_UID), entry(3, stream=_UID)])
    expect(
        await run_index.runs_without_member(store, "running"), [("Cart", b"lost", 2, 2**62, "", 5)]
    )
    expect(
        await run_index.journal_spans(store, [_UID, "0" * 32]), [("Cart", "running", _UID, 2, 4)]
    )
    expect(_keys(await run_index.children(store, _UID, ("", b""))), b"lost z")
    expect(_keys(await run_index.children(store, _UID, ("Cart", b"lost"))), b"z")
    expect(
        [await run_index.has_child(store, _UID, "Cart", key) for key in (b"k", b"z")], [False, True]
    )


async def check_lanes_and_limiters_are_read_by_rank(nodes: Nodes) -> None:
    ranks = {b"d": (1, 9, 9), b"c": (5, 1, 9), b"a": (5, 2, 1), b"b": (5, 2, 1), b"0": (5, 2, 2)}
    runs = [
        _run(key, state, since, type=type, queue="q", priority=priority, ticket=ticket)
        for type, state in (("Cart", "ready"), ("Job", "queued"))
        for key, (priority, since, ticket) in ranks.items()
    ]
    others = [
        _run(b"foreign", "ready", 0, queue="q", shard=OTHER_SHARD),
        _run(b"role", "ready", 0, queue="r"),
        _run(b"suspect", "suspect", 0),
        _run(b"limited", "queued", 0, queue="r"),
        _run(b"running", "running", 0, queue="q"),
    ]
    store = (await _owner(nodes, *runs, *others)).store
    lanes = [("Cart", "ready", "q"), ("Cart", "ready", "r"), ("Cart", "suspect", "")]
    found = [await queue_pages.next_lane(store, after) for after in [("", "", ""), *lanes]]
    expect(found, [*lanes, None])
    for start, size, expected in ((0, 0, 0, b""), 3, b"d c a"), ((5, 2, 1, b"b"), 9, b"b 0"):
        expect(_keys(await queue_pages.in_lane(store, 1, lanes[0], start, size)), expected)
        expect(_keys(await queue_pages.at_limiter(store, "q", start, size)), expected)


async def check_runs_are_counted_by_queue(nodes: Nodes) -> None:
    queues = ["~mail a b", "~mail a b", "~mail c", "~mail d", "~pay a", "plain"]
    runs = [_run(b"%d" % n, "queued", n, queue=queue) for n, queue in enumerate(queues)]
    foreign = _run(b"foreign", "queued", 9, queue="plain", shard=OTHER_SHARD)
    store = (await _owner(nodes, *runs, foreign, _run(b"running", "running", 0))).store
    totals = [("mail", 4, 0), ("pay", 1, 4), ("plain", 2, 5)]
    expect(
        sorted(await run_queues.totals(store, ["queued"])), [("Cart", "queued", *t) for t in totals]
    )
    deepest = [
        ("mail", "~mail a b", 2, 0, 3),
        ("mail", "~mail c", 1, 2, 3),
        ("pay", "~pay a", 1, 4, 1),
    ]
    expect(sorted(await run_queues.deepest_keys(store, "queued", 2)), deepest)
    counts, rest = await run_counts.count_page(store, {SHARD: ("queued", b"0")})
    found = sorted((count.queue, count.size, count.since) for count in counts)
    expect((found, rest), ([("mail", 3, 1), ("pay", 1, 4), ("plain", 1, 5)], {}))
    expect({count.position for count in counts}, {("queued", b"5")})


async def check_finished_runs_are_found_by_expiry(nodes: Nodes) -> None:
    due = [
        _run(b"%04d" % n, "completed", 0, expiry=7 + n // 9)
        for n in range(run_expiry.PAGE_SIZE // 2 + 9)
    ]
    others = [_run(b"later", "completed", 0, expiry=1001)]
    others += [_run(b"running", "running", 0), _run(b"z", "failed", 0, expiry=5, shard=OTHER_SHARD)]
    store = (await _owner(nodes, *due, *others)).store
    found: list[run_expiry.FinishedRun] = []
    after: Positions = run_expiry.start_of([SHARD, "empty"])
    for _ in range(2):
        page, after = await run_expiry.due_runs(store, after, 1000)
        found += page
    expect((sorted(run.key for run in found)), [run.key for run in due])
    expect(after, {})
    first = await run_expiry.first_runs(store, [SHARD, "empty", OTHER_SHARD])
    expect(_keys(sorted(first)), b"0000 z")


async def _store_for_lists(nodes: Nodes) -> Node:
    node = await _owner(
        nodes,
        _run(b"aa", "completed", 1, failed=1),
        _run(b"ab", "completed", 2),
        _run(b"b", "waiting", 2, cohort="1"),
        _run(b"c", "waiting", 4, cohort="2"),
        _run(b"d", "waiting", 3, type="Other"),
    )
    tags = [(b"aa", "tier", "a=b"), (b"b", "tier", "a=b"), (b"b", "user", "é"), (b"c", "user", "é")]
    journal = [entry(0, key=key, stream=tag_stream(name, value)) for key, name, value in tags]
    states = [state(b"b", b"\0\xff a needle"), state(b"c", b"hay")]
    await node.apply(journal=[*journal, entry(0, key=b"b")], states=states)
    return node


async def check_runs_are_listed_and_counted(nodes: Nodes) -> None:
    store = (await _store_for_lists(nodes)).store
    expect(await run_lists.run_types(store), ["Cart", "Other"])
    totals = [("Cart", "completed", 2), ("Cart", "waiting", 2), ("Other", "waiting", 1)]
    expect(sorted(await run_lists.count(store, RunFilter())), totals)
    expect(_keys(await run_lists.latest_first(store, RunFilter(), None, 4)), b"c d b ab")
    expect(_keys(await run_lists.latest_first(store, RunFilter(), (2, "Cart", b"b"), 9)), b"ab aa")
    expect(_keys(await run_lists.by_address(store, RunFilter(), ("Cart", b"b"), 9)), b"c d")
    expect(_keys(await run_lists.of_type(store, "Cart", b"aa", 2)), b"ab b")
    found = await run_lists.find(store, [("Cart", b"b"), ("Other", b"d"), ("Cart", b"d")])
    expect(found, [(2, "Cart", b"b", "waiting"), (3, "Other", b"d", "waiting")])
    expect(await run_lists.tags_of(store, ("Cart", b"b")), (("tier", "a=b"), ("user", "é")))
    samples = await run_lists.samples(store, RunFilter("Cart"), "completed", 9)
    expect(sorted(samples), [b"aa", b"ab", b"b", b"c"])
    expect(len(await run_lists.samples(store, RunFilter("Cart"), "waiting", 9)), 3)


async def check_runs_are_selected_by_each_filter(nodes: Nodes) -> None:
    store = (await _store_for_lists(nodes)).store
    for criteria, expected in [
        (RunFilter("Cart"), b"aa ab b c"),
        (RunFilter("Cart", ["waiting", "missing"]), b"b c"),
        (RunFilter("Cart", ["completed"], failed=True), b"aa"),
        (RunFilter("Cart", prefix=b"a"), b"aa ab"),
        (RunFilter("Cart", after=2, before=4), b"ab b"),
        (RunFilter("Cart", content="needle"), b"b"),
        (RunFilter("Cart", tags=[("tier", "a=b")]), b"aa b"),
        (RunFilter("Cart", ["waiting"], tags=[("tier", "a=b"), ("user", "é")]), b"b"),
    ]:
        expect(_keys(await run_lists.by_address(store, criteria, ("", b""), 9)), expected)
        keys, end = await run_lists.matching_keys(store, criteria, b"", 3)
        if end is not None:
            rest, end = await run_lists.matching_keys(store, criteria, end, 3)
            keys += rest
        expect((b" ".join(keys), end), (expected, None))
