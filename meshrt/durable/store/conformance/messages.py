"""Checks of stored casts and timers."""

from meshrt.durable.store.conformance.checking import expect, expect_between, expect_one_of
from meshrt.durable.store.conformance.nodes import Node, Nodes
from meshrt.durable.store.conformance.rows import (
    CASTS,
    OTHER_SHARD,
    SHARD,
    SHARDS,
    TIMERS,
    arguments,
    message,
    references,
    request,
    state,
)
from meshrt.durable.store.interface import (
    NEVER,
    READ_BYTES,
    Receipt,
    Retry,
    Scan,
)
from meshrt.durable.store.queries import message_counts


async def check_commit_needs_each_consumed_message_with_its_checksum(nodes: Nodes) -> None:
    node = await nodes.join(1)
    await node.apply(messages=[message(b"")._replace(checksum=2**32 - n) for n in (1, 2, 3)])
    kept, discarded, replaced = references(await node.due())
    await node.store.write(
        "DELETE FROM _mesh_store_messages WHERE id = $1 AND {guard}", discarded[0]
    )
    # After a failover, another message can have the id of one that the replica lacked.
    lost = replaced[0], 7
    expect(await node.commit(consumed=[kept, discarded]), None)
    expect(await node.commit(consumed=[lost, kept]), None)
    expect(await node.store.missing_messages([lost, kept, discarded]), [lost[0], discarded[0]])
    await node.apply(consumed=[kept, replaced])
    expect(await node.due(), [])


async def check_receipt_has_the_ids_of_messages_without_an_earlier_cast(nodes: Nodes) -> None:
    node = await nodes.join(1)
    old = [message(b"", key=b"busy"), message(b"", key=b"done"), message(b"", 5, key=b"timer")]
    expect(await node.apply(messages=old), Receipt([]))
    keys = [b"busy", b"done", b"timer", b"", b"", b"busy"]
    receipt = await node.apply(
        states=[state(b"k")],
        requests=[request(b"id")],
        consumed=references(await node.due(b"done")),
        messages=[message(b"new", key=key) for key in keys],
        claim={SHARD: 1},
        wants_ids=True,
    )
    ids = [each.id for each in await node.due(b"done", b"timer", b"", now=0)]
    expect(len(ids), 4)
    expect_one_of(receipt.ids, [0, *ids, 0], [])


async def check_fetch_orders_and_limits_each_kind_for_each_entity(nodes: Nodes) -> None:
    node = await nodes.join(1)
    casts = [message(b"%d" % n, key=(b"k", b"")[n % 2]) for n in range(300)]
    timers = [message(b"late", 1001), message(b"b", 1000), message(b"c", 1000), message(b"a", 9)]
    others = [message(b"other", due)._replace(type="Other") for due in (0, 1)]
    await node.apply(messages=[*others, *casts, *timers, message(b"longer", key=b"k\0")])
    expect(arguments(await node.due()), [*arguments(casts[::2]), b"a", b"b", b"c"])
    expect(arguments(await node.due(b"k", b"x", b"", limit=2)), b"0 2 1 3 a b".split())


async def check_fetch_names_the_entities_that_the_byte_limit_has_cut_off(nodes: Nodes) -> None:
    node = await nodes.join(1)
    half = bytes(READ_BYTES // 2)
    keys = [b"c", b"b", b"a"]
    casts = [message(half, key=key) for key in (b"c", b"b", b"b", b"a")]
    # Timers that are not due do not count, and large casts do not crowd out the others.
    timers = [message(half * 2, 1001, key=b"c"), message(b"timer", 1, key=b"a")]
    await node.apply(messages=casts + timers)
    found = await node.store.fetch("Cart", [(SHARD, key) for key in keys], 1000, 10)
    expect(
        [([each.key for each in kind.messages], kind.skipped) for kind in found],
        [
            ([b"c", b"b"], [b"b", b"a"]),
            ([b"a"], []),
        ],
    )


async def check_due_queues_are_those_with_a_due_message(nodes: Nodes) -> None:
    node = await nodes.join(1)
    expect(await node.store.due_queues(1000), [])
    dues = {"A": (0, 0), "Café": (0, 1000, 2000), "a": (1001,), "b": (5,), "c": (NEVER,)}
    await node.apply(
        messages=[message(b"", due)._replace(type=type) for type in dues for due in dues[type]]
    )
    expected = [("A", False), ("Café", False), ("Café", True), ("b", True)]
    expect(await node.store.due_queues(1000), expected)


async def store_casts(node: Node, other: Node) -> dict[str, list[bytes]]:
    """Store casts in five shards, and return the keys by shard. `node` owns "a", "b" and "z"."""
    # The first page stops at the empty key, and the second in the shard of the other member.
    sizes = {"a": 255, "b": 256, "foreign": 300, "free": 300, "z": 2}
    keys = {shard: [f"{shard}{n:03}".encode() for n in range(sizes[shard])] for shard in sizes}
    keys["b"][0] = b""
    casts = [message(b"", key=key)._replace(shard=shard) for shard in keys for key in keys[shard]]
    unrelated = [message(b"", 1)._replace(shard="a"), message(b"")._replace(type="D", shard="a")]
    await node.apply(claim=dict.fromkeys("abz", 1), messages=[*casts, *casts[::-1], *unrelated])
    await other.apply(claim={"foreign": 1})
    return keys


async def check_scan_of_casts_finds_each_entity_of_the_member_once(nodes: Nodes) -> None:
    node, other = await nodes.join_two()
    expect(await node.scan(CASTS, "abz"), [Scan([], 0, None)])
    keys = await store_casts(node, other)
    found = [key for page in await node.scan(CASTS, "abz") for key in page.keys]
    own = [key for key in found if key not in keys["foreign"] + keys["free"]]
    expect(sorted(own), sorted(keys["a"] + keys["b"] + keys["z"]))


async def store_timers(node: Node) -> list[bytes]:
    """Store timers, and return the keys of those in `SHARDS` that are due, the oldest first."""
    keys = [b"%04d" % n for n in range(2100)]
    timers = [message(b"", 7, key=key) for key in keys]
    timers += [message(b"", due, key=key) for due, key in ((1000, b"last"), (3, b""), (4, b""))]
    timers.append(message(b"", 2, key=b"first")._replace(shard=SHARDS[0]))
    unrelated = [message(b"", 1001), message(b""), message(b"", 1)._replace(shard=OTHER_SHARD)]
    await node.apply(messages=timers + unrelated)
    return [b"first", b"", *keys, b"last"]


async def check_scan_of_timers_pages_through_equal_due_times(nodes: Nodes) -> None:
    node = await nodes.join(1)
    expect(await node.scan(TIMERS, SHARDS), [Scan([], 0, None)])
    keys = await store_timers(node)
    found = [key for page in await node.scan(TIMERS, SHARDS) for key in page.keys]
    expect(sorted(set(found)), sorted(keys))
    oldest, *_, newest = [key for key in found if key != b"first"]
    expect((oldest, newest), (b"", b"last"))
    expect(await node.store.scan(1, SHARDS, TIMERS, 7, 1000), Scan([b"last"], 1, None))


async def check_due_and_failed_messages_of_some_shards_are_counted(nodes: Nodes) -> None:
    node = await nodes.join(1)
    kinds = [(0, 50, 0), (40, 10, 0), (900, 5, 1), (1001, 1, 0), (2000, 1, 2), (NEVER, 1, 9)]
    messages = [message(b"", due)._replace(sent=at, attempts=tries) for due, at, tries in kinds]
    # Each kind needs several pages, also within one entity.
    messages *= 41
    await node.apply(messages=messages + [each._replace(shard=OTHER_SHARD) for each in messages])
    count = message_counts.Count(1000, lambda shard: shard != OTHER_SHARD)
    while not await count.read_page(node.store):
        pass
    expect({(each.type, each.shard) for each in count.due + count.failed}, {("Cart", SHARD)})
    expect(sum(each.size for each in count.due), 123)
    expect(sum(each.size for each in count.failed), 123)
    expect(min(each.oldest for each in count.due), 40)
    expect(sum(each.set_aside for each in count.failed), 41)


async def check_crashes_are_recorded_without_moving_the_message(nodes: Nodes) -> None:
    node = await nodes.join(1)
    await node.apply(messages=[message(b"a"), message(b"b"), message(b"c", 5)])
    first, second, timer = await node.due()
    await node.apply(crashes=[(first.id, 2), (timer.id, 1), (timer.id + 1, 1)])
    expect(await node.due(), [first._replace(crashes=2), second, timer._replace(crashes=1)])
    await node.apply(crashes=[(first.id, 0)], retries=[Retry(timer.id, 6, 1, "", 3)])
    expect(await node.due(), [first, second, timer._replace(due=6, attempts=1, crashes=3)])


async def check_message_ids_are_not_reused(nodes: Nodes) -> None:
    node = await nodes.join(1)
    await node.apply(claim={SHARD: 1}, messages=[message(b"first")])
    (first,) = await node.due()
    await node.apply(consumed=references([first]), messages=[message(b"second")])
    (second,) = await node.due()
    expect(second.arguments, b"second")
    expect_between(second.id, first.id + 1, NEVER)


async def check_message_keeps_its_trace_context_through_a_retry(nodes: Nodes) -> None:
    node = await nodes.join(1)
    await node.apply(messages=[message(b"a")._replace(trace="context"), message(b"b")])
    traced, _ = await node.due()
    await node.apply(retries=[Retry(traced.id, 5, 1, "")])
    expect([row.trace for row in await node.due()], ["", "context"])


async def check_cancellation_affects_only_timers_of_earlier_commits(nodes: Nodes) -> None:
    node = await nodes.join(1)
    old = [message(name, 1, name) for name in (b"replaced", b"kept")]
    old += [message(b"cleared", 1, b"replaced", b"x"), message(b"unnamed", 1, None, b"x")]
    await node.apply(claim={SHARD: 1}, messages=old)
    await node.apply(
        consumed=references((await node.due())[:1]),
        cancelled=[("Cart", b"k", b"replaced")],
        cleared=[("Cart", b"x")],
        messages=[message(b"new", 1, b"replaced"), message(b"new x", 1, b"t", b"x")],
    )
    expect(arguments(await node.due(b"k", b"x")), [b"kept", b"new", b"unnamed", b"new x"])
    await node.apply(cancelled=[("Cart", b"k", b"replaced")])
    expect(arguments(await node.due(b"k", b"x")), [b"kept", b"unnamed", b"new x"])


async def check_retry_postpones_a_message_and_accepts_any_error_text(nodes: Nodes) -> None:
    node = await nodes.join(1)
    await node.apply(claim={SHARD: 1}, messages=[message(b"m")])
    (stored,) = await node.due()
    await node.apply(retries=[Retry(stored.id, 2000, 1, "a\0b \udc80 é")])
    expect(await node.due(), [])
    expect(await node.due(now=2000), [stored._replace(due=2000, attempts=1)])
    errors = await node.store.select("SELECT error FROM _mesh_store_messages")
    expect(errors, [("a\\0b \\udc80 é",)])
