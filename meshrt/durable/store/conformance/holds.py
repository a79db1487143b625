"""Checks of the casts that have failed or are held."""

from meshrt.durable.store.conformance.checking import expect, expect_between, expect_one_of
from meshrt.durable.store.conformance.nodes import Node, Nodes
from meshrt.durable.store.conformance.rows import CASTS, SHARD, SHARDS, TIMERS, arguments, message
from meshrt.durable.store.interface import HELD, NEVER, Channel, Message, Retry, StalledCast
from meshrt.durable.store.queries import message_counts, message_table
from meshrt.durable.store.queries.message_table import MessageFilter

_ANN = Channel("Cart", SHARD, b"k", b"Shop\0sann")
_BOB = _ANN._replace(sender=b"Shop\0i\xff")


def _cast(channel: Channel, data: bytes, due: int = 0) -> Message:
    return message(data, due, key=channel.key)._replace(sender=channel.sender)


async def _store_hold(node: Node) -> list[Message]:
    """Store a cast of `_ANN` that has failed, two that it holds, and a pending one of `_BOB`."""
    await node.apply(messages=[*[_cast(_ANN, b"a" * n) for n in (1, 2, 3)], _cast(_BOB, b"b")])
    casts = await node.due()
    held = [Retry(each.id, HELD, 0, "") for each in casts[1:3]]
    await node.apply(retries=[Retry(casts[0].id, 2000, 1, "boom"), *held])
    return casts


async def check_stalled_casts_are_read_by_channel_and_by_id(nodes: Nodes) -> None:
    node = await nodes.join(1)
    store = node.store
    first, second, third, other = await _store_hold(node)
    expect([each.sender for each in (first, other)], [_ANN.sender, _BOB.sender])
    expect(
        await store.stalled_casts([_BOB, _ANN], 2),
        [StalledCast(*_ANN, first.id, 2000, 1), StalledCast(*_ANN, second.id, HELD, 2)],
    )
    expect(await store.read_messages([third.id, other.id + 1]), [third._replace(due=HELD)])


async def check_fetch_reports_stalled_casts_and_reads_no_held_one(nodes: Nodes) -> None:
    node = await nodes.join(1)
    await node.apply(
        claim={SHARD: 1}, messages=[_cast(_BOB._replace(key=b"x"), b""), message(b"", 5)]
    )
    casts, _ = await node.store.fetch("Cart", [(SHARD, b"x")], 1000, 9)
    expect(casts.has_stalled, False)
    await node.store.write("DELETE FROM _mesh_store_messages WHERE {guard}")
    *_, other = await _store_hold(node)
    casts, timers = await node.store.fetch("Cart", [(SHARD, b"k")], 2000, 9)
    expect(arguments([*casts.messages, *timers.messages]), [b"b", b"a"])
    expect((casts.has_stalled, timers.has_stalled), (True, True))
    await node.apply(consumed=[(other.id, other.checksum)])
    expect(await node.store.due_queues(1000), [])
    for queue in CASTS, TIMERS:
        expect([page.keys for page in await node.scan(queue, SHARDS)], [[]])
    receipt = await node.apply(messages=[_cast(_ANN, b"new")], wants_ids=True)
    expect_one_of(receipt.ids, [0], [])


async def check_scan_of_stalled_casts_skips_the_rest_of_each_channel(nodes: Nodes) -> None:
    node = await nodes.join(1)
    channels = [_ANN._replace(key=b"%03d" % n) for n in range(300)]
    casts = [_cast(channel, b"", due) for channel in channels for due in (NEVER, HELD)]
    long = [_cast(channels[0], b"", HELD)] * 2000
    await node.apply(messages=[*casts, *long, _cast(_BOB, b""), message(b"", 5)])
    found: list[StalledCast] = []
    total = 0
    while True:
        page, rows = await node.store.scan_stalled(found[-1].channel if found else None)
        found += page
        total += rows
        expect_between(total, 0, 1000)
        if not page:
            break
    expect([(each.channel, each.due) for each in found], [(each, NEVER) for each in channels])


async def check_held_casts_are_listed_and_counted(nodes: Nodes) -> None:
    node = await nodes.join(1)
    first, second, third, _ = await _store_hold(node)
    held = await message_table.matching_ids(node.store, MessageFilter("held"))
    expect(sorted(held), [second.id, third.id])
    holds = await message_table.holds(node.store, [_ANN, _BOB])
    expect(holds, [("Cart", b"k", _ANN.sender, first.id, 2)])
    count = message_counts.Count(1000, lambda _shard: True)
    while not await count.read_page(node.store):
        pass
    sizes = [sum(each.size for each in kind) for kind in (count.due, count.failed, count.held)]
    expect(sizes, [1, 1, 2])
