"""Checks of concurrent operations, which an engine with too weak an isolation fails.

A race cannot be forced through the interface. The checks therefore repeat it, and make one of the
transactions long enough to overlap with the others.
"""

from functools import partial

from meshrt.durable.store.conformance.checking import expect, expect_one_of
from meshrt.durable.store.conformance.nodes import Nodes, together
from meshrt.durable.store.conformance.rows import entry, message, references, state
from meshrt.durable.store.interface import Member, StateRow, Version
from meshrt.durable.store.queries import entity_removal, message_table, schema_table


async def check_concurrent_joins_with_one_name_have_one_winner(nodes: Nodes) -> None:
    stores = [nodes.connect() for _ in range(4)]
    # Another check has the race of the creation, which a weak isolation could lose first.
    for store in stores:
        await store.open()
    # Each join finds no namesake and then inserts its own row, which is a write skew.
    types = tuple(map(str, range(50_000)))
    for first in range(1, 20, 4):
        joins = [
            partial(store.join, Member(id, "n", types)) for id, store in enumerate(stores, first)
        ]
        winners = [id for id, life in enumerate(await together(*joins), first) if life]
        expect_one_of(winners, *([id] for id in range(first, first + 4)))
        await stores[0].evict(winners[0], 0)


async def check_deletion_never_follows_a_concurrent_claim(nodes: Nodes) -> None:
    node = await nodes.join(1)
    operator = nodes.connect()

    async def claim_and_load(key: bytes, delay: int) -> list[StateRow]:
        for _ in range(delay):
            await node.time()
        await node.apply(claim={key.decode(): 1})
        return await node.states(key)

    for delay in range(5):
        key = b"%d" % delay
        await node.apply(states=[state(key)], journal=[entry(n, key=key) for n in range(1000)])
        version = (await operator.view(Version())).version.claims
        is_deleted, loaded = await together(
            partial(entity_removal.delete_entities, operator, "Cart", [key], {}, 0, version),
            partial(claim_and_load, key, delay),
        )
        expect_one_of((is_deleted, loaded), (True, []), (False, [state(key)]))


async def check_read_sees_all_of_a_commit_or_none_of_it(nodes: Nodes) -> None:
    writer, reader = await nodes.join_two()
    keys = [b"%d" % n for n in range(100)]

    async def values() -> set[bytes | None]:
        return {row.state for row in await reader.states(*keys)}

    old: set[bytes | None] = set()
    for value in b"a", b"b", b"c", b"d", b"e":
        write = partial(writer.apply, states=[state(key, value) for key in keys])
        expect_one_of((await together(write, values))[1], old, {value})
        old = await values()
        expect(old, {value})


async def check_message_is_either_consumed_or_discarded(nodes: Nodes) -> None:
    node = await nodes.join(1)
    operator = nodes.connect()
    await operator.open()
    for _ in range(10):
        await node.apply(messages=[message(b"")])
        receipt, discarded = await together(
            partial(node.commit, consumed=references(await node.due())),
            partial(message_table.delete, operator, message_table.MessageFilter()),
        )
        expect_one_of((receipt is not None, len(discarded)), (True, 0), (False, 1))


async def check_concurrent_records_of_schemas_have_one_winner(nodes: Nodes) -> None:
    rivals = await nodes.join_two()
    for version in range(10):
        rows = [schema_table.SchemaRow("digest", f"{version} {n}", 0) for n in range(2)]
        records = [
            partial(
                schema_table.record, node.store, version, node.member.id, row, 0, {"digest": ""}
            )
            for node, row in zip(rivals, rows, strict=True)
        ]
        outcome = await together(*records), await schema_table.read(rivals[0].store, ["digest"])
        expect_one_of(outcome, ([True, False], rows[:1]), ([False, True], rows[1:]))
