"""Checks of the queries with which an operator inspects and repairs entities."""

from meshrt.durable.store.conformance.checking import expect, expect_between
from meshrt.durable.store.conformance.nodes import Node, Nodes
from meshrt.durable.store.conformance.rows import (
    SHARD,
    entry,
    expiries,
    message,
    request,
    run_row,
    state,
    tombstone,
)
from meshrt.durable.store.interface import DELETE, NEVER, REWRITE, Retry, Version
from meshrt.durable.store.queries import entity_removal, header, message_table, state_table
from meshrt.durable.store.queries.message_table import MessageFilter


async def check_header_has_the_package_the_time_and_the_claimed_names(nodes: Nodes) -> None:
    node = await nodes.join(1)
    store = node.store
    expect(await header.replace_package(store, "", "shop"), True)
    expect(await header.replace_package(store, "", "blog"), False)
    expect(await header.recorded_package(store), "shop")
    before = await node.time()
    expect_between(await header.current_time(store), before, await node.time())
    await node.apply(claim={SHARD: 1, "lease:a": 1})
    expect(sorted(await header.claim_names(store)), ["lease:a", SHARD])


async def check_states_are_listed_and_counted_without_tombstones(nodes: Nodes) -> None:
    node = await nodes.join(1)
    store = node.store
    rows = [
        state(b""),
        state(b"aa", b"\0\xff"),
        state(b"ab", bytes(30))._replace(state_type="Old"),
        state(b"b"),
    ]
    rows += [tombstone(b"ac"), tombstone(b"a")._replace(type="Gone")]
    await node.apply(states=rows, messages=[message(b"")._replace(type="Cast")])
    expect(await state_table.count_states(store), [("Cart", "Int", 3), ("Cart", "Old", 1)])
    first = await state_table.list_states(store, "Cart", None, 2)
    expect(first, [(b"", "Int", 5, 0, b"state"), (b"aa", "Int", 2, 0, b"\0\xff")])
    expect(
        await state_table.list_states(store, "Cart", b"", 9, "Old"),
        [(b"ab", "Old", 30, 0, bytes(24))],
    )
    for start, keys, prefix, expected in [
        (b"ab", [], b"", [b"ab", b"b"]),
        (b"a", [], b"a", [b"aa", b"ab"]),
        (b"", [b"b", b"ac"], b"", [b"b"]),
    ]:
        entities = await state_table.list_entities(store, "Cart", start, 9, keys, prefix)
        expect([entity.key for entity in entities], expected)
    expect(await state_table.keys_between(store, "Cart", b"", b"b", 9), [b"aa", b"ab"])
    expect(await state_table.find_entities(store, "Cart", [b"aa", b"ac"]), first[1:])
    expect(await state_table.entity_types(store), {"Cart", "Gone"})
    types = "Cart", "Gone", "Cast", "Missing"
    expect(
        [await state_table.has_state(store, type) for type in types], [True, False, False, False]
    )
    expect([await state_table.has_rows(store, type) for type in types], [True, True, True, False])


async def _store_messages(node: Node) -> list[int]:
    """Store two casts, a timer, a retry, a message that is set aside and an internal cast."""
    messages = [message(b"0"), message(b"1")._replace(handler="other")]
    messages += [message(b"2", 5, b"name")._replace(sent=9), message(b"3"), message(b"4", key=b"z")]
    await node.apply(messages=[*messages, message(b"5")._replace(type="@internal")])
    stored = await message_table.read(
        node.store, await message_table.matching_ids(node.store, MessageFilter())
    )
    ids = [each.id for each in sorted(stored, key=lambda each: each.arguments)]
    expect(len(ids), 6)
    await node.apply(retries=[Retry(ids[3], 7, 1, "100% é"), Retry(ids[4], NEVER, 9, "boom", 3)])
    return ids


async def check_messages_are_selected_by_each_filter(nodes: Nodes) -> None:
    node = await nodes.join(1)
    ids = await _store_messages(node)
    for criteria, expected in [
        (MessageFilter("pending", "Cart"), [0, 1, 2]),
        (MessageFilter("failed"), [3, 4]),
        (MessageFilter("retrying"), [3]),
        (MessageFilter("set-aside"), [4]),
        (MessageFilter(keys=[b"z", b"missing"]), [4]),
        (MessageFilter(ids=ids[1:3]), [1, 2]),
        (MessageFilter(handler="other"), [1]),
        (MessageFilter(timer=b"name"), [2]),
        (MessageFilter(error="% é"), [3]),
        (MessageFilter(spares_internal=True), [0, 1, 2, 3, 4]),
    ]:
        found = await message_table.matches(node.store, criteria, 0, NEVER)
        expect([match.id for match in found], sorted(ids[n] for n in expected))


async def check_messages_are_read_by_id_and_by_entity(nodes: Nodes) -> None:
    node = await nodes.join(1)
    store = node.store
    expect(await message_table.newest_id(store), 0)
    ids = await _store_messages(node)
    _, second, third, *_, last = sorted(ids)
    expect(await message_table.newest_id(store), last)
    expect([await message_table.id_after(store, second, n) for n in (0, 3, 4)], [third, last, None])
    found = await message_table.matches(store, MessageFilter(), ids[2] - 1, ids[2])
    expect(found, [(ids[2], "Cart", b"k", b"name", "add", "pending")])
    aside = ids[4], "Cart", b"z", NEVER, None, "add", b"4", 9, "boom", None, "set-aside"
    expect(await message_table.read(store, [ids[4], last + 1]), [aside])
    expect(
        [each.id for each in await message_table.messages_for(store, ("Cart", b"k"), 3)], ids[:3]
    )
    casts = await message_table.casts_for(store, ("Cart", b"k"), SHARD, ["other"], 9)
    expect([each.id for each in casts], ids[1:2])
    expect(
        [await message_table.first_cast(store, "Cart", SHARD, key) for key in (b"k", b"z")],
        [ids[0], None],
    )
    expect(
        [await message_table.timers_set_after(store, "Cart", time, b"", 9) for time in (8, 9)],
        [[b"k"], []],
    )


async def check_messages_are_retried_and_discarded(nodes: Nodes) -> None:
    node = await nodes.join(1)
    store = node.store
    ids = await _store_messages(node)
    before = await node.time()
    expect(await message_table.make_due(store, MessageFilter("set-aside"), 3), [ids[4]])
    (retried,) = await node.due(b"z", now=NEVER)
    expect_between(retried.due, before, await node.time())
    expect(retried.crashes, 2)
    expect(sorted(await message_table.delete(store, MessageFilter("failed"))), sorted(ids[3:5]))
    expect(
        sorted(await message_table.matching_ids(store, MessageFilter())), sorted([*ids[:3], ids[5]])
    )


async def check_casts_of_an_operator_follow_the_stored_ones(nodes: Nodes) -> None:
    node = await nodes.join(1)
    store = node.store
    await node.apply(messages=[message(b"first")])
    signal = message(b"\0")._replace(handler="signal", signature="")
    casts = await message_table.insert_casts(store, [signal, signal._replace(key=b"z")])
    request = message(b"last")._replace(handler=DELETE, signature="token", checksum=0)
    deletions = await message_table.insert_casts(store, [request])
    _, cast, deletion, other = stored = await node.due(b"k", b"z")
    expected = [
        ("add", b"first", 7),
        ("signal", b"\0", 7),
        (DELETE, b"last", 0),
        ("signal", b"\0", 7),
    ]
    expect([(each.handler, each.arguments, each.checksum) for each in stored], expected)
    expect(casts, {cast.id: cast.address, other.id: other.address})
    expect(deletions, {deletion.id: deletion.address})
    expect(
        [await message_table.deletion_ids(store, token) for token in ("token", "")],
        [[deletion.id], []],
    )


async def check_rewrites_are_stored_for_a_range_of_states(nodes: Nodes) -> None:
    node = await nodes.join(1)
    store = node.store
    rows = [
        *map(state, [b"a", b"b", b"e", b"f"]),
        tombstone(b"c"),
        state(b"d")._replace(state_type="New"),
    ]
    await node.apply(states=rows, messages=[message(b"", key=b"b")])
    await message_table.insert_rewrites(store, "Cart", b"b", b"e", "Int", b"\0")
    found = await message_table.read_rewrites(store, "Cart", b"", b"z")
    expected = [(key, REWRITE, b"\0") for key in (b"b", b"e")]
    expect(sorted((each.key, each.handler, each.arguments) for each in found), expected)
    await message_table.delete_rewrites(store, "Cart", b"a", b"b")
    expect([each.handler for each in await node.due(b"b", b"e")], ["add", REWRITE])


async def check_entities_are_deleted_unless_a_shard_was_claimed(nodes: Nodes) -> None:
    node = await nodes.join(1)
    store = node.store
    keys = [b"a", b"k", b"z"]
    outdated = (await store.view(Version())).version.claims
    await node.apply(
        states=[state(key) for key in keys],
        messages=[message(b"cast"), message(b"named", 1, b"t"), message(b"kept", 1, b"t", b"z")],
        journal=[entry(0, key=key) for key in keys],
        runs=[run_row(key) for key in keys],
        claim={SHARD: 1},
    )
    kept = tombstone(b"k")._replace(checksum=2**32 - 1)
    for version, is_deleted, states in [
        (outdated, False, [state(key) for key in keys]),
        ((await store.view(Version())).version.claims, True, [kept, state(b"z")]),
    ]:
        expect(
            await entity_removal.delete_entities(store, "Cart", keys[:2], {b"k": kept}, 5, version),
            is_deleted,
        )
        expect(await node.states(*keys), states)
    expect([each.arguments for each in await node.due(*keys)], [b"cast", b"kept"])
    expect([await node.positions(key) for key in keys], [[], [], [0]])
    expect(await node.runs(), [run_row(b"z")])


async def check_requests_of_deleted_entities_are_deleted_in_pages(nodes: Nodes) -> None:
    node = await nodes.join(1)
    owners = {b"1": b"gone", b"2": b"gone", b"3": b"missing", b"4": b"live", b"5": b"named"}
    requests = [request(id)._replace(key=key) for id, key in owners.items()]
    await node.apply(
        states=[tombstone(b"gone"), state(b"live"), state(b"named")], requests=requests
    )
    for keys, is_found, rest in ([], True, 3), ([], True, 2), ([], False, 2), ([b"named"], True, 1):
        expect(await entity_removal.delete_requests(node.store, "Cart", keys, 2), is_found)
        expect(len(await expiries(node.store)), rest)
    expect(list(await expiries(node.store)), [b"4"])
