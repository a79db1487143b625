"""Checks of journals and run rows."""

from functools import partial

from meshrt.durable.store.conformance.checking import expect, expect_failure
from meshrt.durable.store.conformance.nodes import Nodes
from meshrt.durable.store.conformance.rows import (
    entry,
    run_row,
)
from meshrt.durable.store.interface import (
    NEVER,
    READ_BYTES,
    JournalRange,
)
from meshrt.durable.store.tables import JOURNAL_ROWS


async def check_journal_is_read_in_order_within_its_limits(nodes: Nodes) -> None:
    node = await nodes.join(1)
    read = partial(node.store.read_journal, "Cart", b"k")
    rows = [entry(position, b"\0%d" % position) for position in (0, 1, 2, 10, 2**62)]
    others = [entry(1, key=b"k\0"), entry(1, stream="signal é"), entry(1)._replace(type="Café")]
    await node.apply(journal=[*rows[::-1], *others])
    expect(await read("steps", 0, 100), rows)
    expect(await read("steps", 2, 2), rows[2:4])
    expect(await read("signal é", 0, 100), others[1:2])
    expect(await read("steps", 0, 0), [])
    expect(await read("step", 0, 100), [])
    sizes = READ_BYTES + 1, READ_BYTES // 2, READ_BYTES // 2, 1
    large = [entry(n, bytes(size), stream="large") for n, size in enumerate(sizes)]
    await node.apply(journal=large)
    expect((await read("large", 0, 100), await read("large", 1, 100)), (large[:1], large[1:3]))


async def check_journal_row_is_never_replaced(nodes: Nodes) -> None:
    node = await nodes.join(1)
    await node.apply(journal=[entry(0, b"first")])
    with expect_failure():
        await node.apply(journal=[entry(1), entry(0, b"second")], runs=[run_row()])
    expect(await node.store.read_journal("Cart", b"k", "steps", 0, 9), [entry(0, b"first")])
    expect(await node.runs(), [])


async def check_read_of_many_journals_answers_the_first_ranges(nodes: Nodes) -> None:
    node = await nodes.join(1)
    small = [entry(0), entry(1)]
    other = [entry(5, key=b"z")._replace(type="Other")]
    large = [entry(n, bytes(READ_BYTES // 2), stream="large") for n in range(3)]
    await node.apply(journal=[*small, *other, *large])
    steps = JournalRange("Cart", b"k", "steps", 0, 9)
    missing = steps._replace(key=b"missing")
    read = node.store.read_journals
    ranges = [JournalRange("Other", b"z", "steps", 0, 1), missing, steps, steps._replace(start=1)]
    expect(await read([*ranges, missing]), [other, [], small, small[1:], []])
    ranges = [missing, steps._replace(stream="large"), missing, steps]
    expect(await read(ranges), [[], large[:2]])
    expect(await read([steps._replace(limit=JOURNAL_ROWS - 1), steps, steps]), [small, small[:1]])
    expect(await read([]), [])


async def check_trim_deletes_the_earlier_rows_of_one_stream(nodes: Nodes) -> None:
    node = await nodes.join(1)
    await node.apply(journal=[*map(entry, range(4)), entry(0, key=b"z"), entry(0, stream="s")])
    for before, appended, expected in [
        (2, [], [2, 3]),
        (1, [], [2, 3]),
        (3, [4], [3, 4]),
        (NEVER, [5], [5]),
        (6, [6], [6]),
    ]:
        trims = [("Cart", b"k", "steps", before), ("Cart", b"missing", "steps", NEVER)]
        await node.apply(trims=trims, journal=list(map(entry, appended)))
        expect(await node.positions(), expected)
    expect(await node.positions(b"z"), [0])
    expect(await node.positions(stream="s"), [0])


async def check_cleared_entity_can_start_a_new_journal_in_the_same_commit(nodes: Nodes) -> None:
    node = await nodes.join(1)
    cleared = [("Cart", b"k")]
    journal = [*map(entry, range(4)), entry(0, key=b"z"), entry(0, stream="s")]
    await node.apply(journal=journal, runs=[run_row(), run_row(b"z")])
    await node.apply(trims=[("Cart", b"k", "steps", 2)], runs=[run_row(state="waiting")])
    expect(await node.runs(), [run_row(state="waiting"), run_row(b"z")])
    new = [entry(0, b"new"), entry(2, b"new")]
    await node.apply(cleared=cleared, journal=new, runs=[run_row(state="queued")])
    expect(await node.store.read_journal("Cart", b"k", "steps", 0, 9), new)
    expect(await node.runs(), [run_row(state="queued"), run_row(b"z")])
    await node.apply(trims=[("Cart", b"k", "steps", 1)])
    expect((await node.positions(), await node.positions(stream="s")), ([2], []))
    await node.apply(cleared=cleared)
    expect((await node.positions(), await node.positions(b"z")), ([], [0]))
    expect(await node.runs(), [run_row(b"z")])
    expect(await node.store.select("SELECT * FROM _mesh_store_trims"), [])
