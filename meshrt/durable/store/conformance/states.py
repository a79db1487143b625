"""Checks of states, tombstones and requests."""

from meshrt.durable.store.conformance.checking import expect, expect_between
from meshrt.durable.store.conformance.nodes import Nodes
from meshrt.durable.store.conformance.rows import (
    OTHER_SHARD,
    SHARD,
    entry,
    expire,
    expiries,
    request,
    state,
    tombstone,
)
from meshrt.durable.store.interface import (
    ID_LIFETIME,
    NEVER,
    READ_BYTES,
    encode_key,
)


async def check_load_leaves_rows_beyond_the_byte_limit_for_the_next_load(nodes: Nodes) -> None:
    node = await nodes.join(1)
    half = bytes(READ_BYTES // 2)
    states = [state(b"c", half), state(b"b", None)._replace(replies=half), state(b"a")]
    requests = [request(b"c", half * 3), request(b"b")]
    await node.apply(states=states, requests=requests)
    entities = [("Cart", key) for key in (b"c", b"none", b"b", b"a", b"unknown")]
    ids = [row[:3] for row in requests]
    first = await node.store.load(entities, ids)
    expect(first.states, states[:2])
    expect([row.id for row in first.requests], [b"c"])
    expect(first.skipped, [*entities[3:], ids[1]])
    second = await node.store.load(entities[3:], ids[1:])
    expect((second.states, len(second.requests), second.skipped), (states[2:], 1, []))


async def check_keys_are_listed_in_their_natural_order(nodes: Nodes) -> None:
    node = await nodes.join(1)
    texts = ["", "\0", "B", "_", "a", "a\0", "a b", "ab", "é", "\uffff", "\U00010000"]
    for type, natural in ("Text", texts), ("Int", [-(2**63), -1, 0, 9, 10, 256]), ("One", [None]):
        keys = [encode_key(key) for key in natural]
        rows = [*map(state, reversed(keys)), state(b"tombstone", None)]
        await node.apply(states=[row._replace(type=type) for row in rows])
        expect(await node.store.keys(type, None, 100), keys)
        expect(await node.store.keys(type, keys[0], 2), keys[1:3])


async def check_requests_expire_by_the_clock_of_the_store(nodes: Nodes) -> None:
    node = await nodes.join(1)
    wanted = [("Cart", b"k", b"id")]
    for _ in range(2):
        before = await node.time()
        await node.apply(requests=[request(b"id")._replace(expiry=5)])
        (found,) = (await node.store.load([], wanted)).requests
        expect_between(found.expiry - ID_LIFETIME, max(before, 1), await node.time())
        await expire(node.store, b"id")
        expect((await node.store.load([], wanted)).requests, [])


async def check_tombstone_with_replies_lasts_into_the_next_life(nodes: Nodes) -> None:
    former = await nodes.join(1)
    former.member = former.member._replace(age=10**9)
    await former.apply(states=[state(b"earlier", None)._replace(replies=b"replies")])
    await former.store.evict(1, 1)
    node = await nodes.join(2)
    await node.apply(claim={SHARD: 1})
    await node.apply(purge=-1)
    expect(len(await node.states(b"earlier")), 1)
    await node.apply(purge=1)
    expect(await node.states(b"earlier"), [])


async def check_purge_deletes_only_expired_requests_and_old_tombstones(nodes: Nodes) -> None:
    node, other = await nodes.join_two()
    other.member = other.member._replace(age=9)
    await other.apply(
        states=[tombstone(b"foreign"), tombstone(b"other shard", OTHER_SHARD)],
        claim={OTHER_SHARD: 1},
    )
    old = [tombstone(b"old"), tombstone(b"rewritten"), state(b"live")]
    requests = [request(b"expired"), request(b"renewed"), request(b"valid")]
    await node.apply(states=[*old, tombstone(b"revived")], requests=requests, claim={SHARD: 1})
    await node.apply(states=[state(b"revived")])
    await expire(node.store, b"expired", b"renewed")
    node.member = node.member._replace(age=10)
    await node.apply(states=[tombstone(b"recent"), state(b"no replies", None)])
    expect([member.age for member in (await node.store.view(None)).members], [10, 9])
    await node.apply(
        states=[tombstone(b"rewritten")],
        requests=[request(b"renewed")],
        purge=10,
    )
    kept = [b"live", b"other shard", b"recent", b"revived", b"rewritten"]
    expect([row.key for row in await node.states(b"foreign", b"old", b"no replies", *kept)], kept)
    found = await node.store.select("SELECT id FROM _mesh_store_requests ORDER BY id")
    expect(found, [(b"renewed",), (b"valid",)])


async def check_request_ids_lists_the_ids_of_one_entity_in_order(nodes: Nodes) -> None:
    node = await nodes.join(1)
    ids = [b"", b"a", b"expired", b"retained", b"\xff"]
    rows = [request(id)._replace(expiry=NEVER if id == b"retained" else 0) for id in ids[::-1]]
    foreign = [request(b"b")._replace(key=b"l"), request(b"c")._replace(type="Other")]
    await node.apply(requests=[*rows, *foreign])
    await expire(node.store, b"expired")
    for after, limit, expected in (None, 2, ids[:2]), (b"", 9, ids[1:]), (b"\xff", 9, []):
        expect(await node.store.request_ids(("Cart", b"k"), after, limit), expected)


async def check_purge_deletes_the_tombstones_of_an_earlier_life(nodes: Nodes) -> None:
    former = await nodes.join(1)
    former.member = former.member._replace(age=10**9)
    await former.apply(states=[state(b"earlier", None), state(b"live")])
    await former.store.evict(1, 1)
    node = await nodes.join(2)
    await node.apply(states=[tombstone(b"recent")], claim={SHARD: 1})
    await node.apply(purge=0)
    expect(
        [row.key for row in await node.states(b"earlier", b"live", b"recent")],
        [
            b"live",
            b"recent",
        ],
    )


async def check_retained_request_expires_only_after_its_release(nodes: Nodes) -> None:
    node, other = await nodes.join_two()
    ids = b"retained", b"released", b"rewritten"
    retained = [request(id)._replace(expiry=NEVER) for id in ids]
    await node.apply(requests=[request(b"plain"), request(b"retained")])
    await node.apply(requests=retained)
    await expire(node.store, b"plain")
    released = [("Cart", b"k", id) for id in (b"released", b"released", b"plain", b"missing")]
    before = await node.time()
    await other.apply(released_requests=released)
    await node.apply(requests=retained[2:], released_requests=[retained[2][:3]])
    stored = await expiries(node.store)
    expect_between(stored.pop(b"released") - ID_LIFETIME, before, await node.time())
    expect(stored, {b"plain": 1, b"retained": NEVER, b"rewritten": NEVER})
    await node.apply(purge=0)
    loaded = await node.store.load([], [row[:3] for row in retained])
    expect([row.id for row in loaded.requests], list(ids))


async def check_request_is_held_while_its_step_is_pending(nodes: Nodes) -> None:
    node = await nodes.join(1)
    uid = "12ab" * 8
    held = [request(b"\0")._replace(holder=f"{uid}-2"), request(f"é{'0' * 32}-{uid}-2x".encode())]
    held.append(request("ü".encode())._replace(holder=f"{uid}-1 {uid}-0"))
    others = [
        request(b"passed")._replace(holder=f"{uid}-1"),
        request(b"\xff" + f"{uid}-2".encode()),
    ]
    ids = [row.id for row in held + others]
    await node.apply(requests=held + others, journal=[entry(n, stream=uid) for n in (0, 1)])
    await node.apply(requests=[request(b"\0")])
    await expire(node.store, *ids)
    found = await node.store.load([], [("Cart", b"k", id) for id in ids])
    expect([row.id for row in found.requests], ids[:3])
    await node.apply(purge=0)
    select = "SELECT id, expiry > 1 FROM _mesh_store_requests ORDER BY id"
    expect(await node.store.select(select), [(id, True) for id in ids[:3]])
    await node.apply(cleared=[("Cart", b"k")])
    await expire(node.store, *ids)
    await node.apply(purge=0)
    expect(await node.store.select(select), [])
