"""Checks of opening a store, of its members and of their claims."""

from functools import partial

from meshrt.durable.store.conformance.checking import expect, expect_failure, expect_one_of
from meshrt.durable.store.conformance.nodes import Nodes, Observer, together
from meshrt.durable.store.conformance.rows import (
    SHARD,
    state,
)
from meshrt.durable.store.interface import (
    Claim,
    Member,
    Version,
)
from meshrt.durable.store.queries import controls


async def check_concurrent_first_use_creates_one_store_and_one_life(nodes: Nodes) -> None:
    stores = [nodes.connect() for _ in range(3)]
    created: list[None] = []
    for store in stores:
        store.on_created = partial(created.append, None)
    expect(len(set(await together(*(store.open for store in stores)))), 1)
    joins = [partial(store.join, Member(id, f"n{id}", ())) for id, store in enumerate(stores, 1)]
    expect_one_of(set(await together(*joins)), {1}, {2}, {3})
    expect(len(created), 1)


async def check_store_belongs_to_the_first_package(nodes: Nodes) -> None:
    store = nodes.connect()
    for store.package in ("", "shop", "", "shop"):
        await store.open()
    store.package = "blog"
    with expect_failure("package 'shop', but this program is 'blog'"):
        await store.join(Member(1, "a", ()))
    store.package = "shop"
    expect((await store.view(None)).members, [])


async def check_node_names_are_unique(nodes: Nodes) -> None:
    first = nodes.connect()
    second = nodes.connect()
    await together(first.open, second.open)
    for id in range(1, 10, 2):
        twins = Member(id, "n", ()), Member(id + 1, "n", ())
        lives = await together(partial(first.join, twins[0]), partial(second.join, twins[1]))
        expect_one_of(lives, [id, None], [None, id + 1])
        expect([await first.join(twins[0]), await second.join(twins[1])], lives)
        await first.evict(id if lives[0] else id + 1, 0)


async def check_life_lasts_until_the_last_member_is_gone(nodes: Nodes) -> None:
    store = nodes.connect()
    expect(await store.join(Member(7, "a", ())), 7)
    expect(await store.join(Member(3, "b", ())), 7)
    await store.evict(7, 0)
    expect(await store.join(Member(3, "changed", ("Cart",))), 7)
    expect((await store.view(None)).members, [Member(3, "b", ())])
    await store.evict(3, 0)
    expect((await store.view(None)).members, [])
    expect(await store.join(Member(2**63 - 1, "c", ())), 2**63 - 1)


async def check_program_that_is_not_a_node_is_the_only_member(nodes: Nodes) -> None:
    first = nodes.connect()
    second = nodes.connect()
    await together(first.open, second.open)
    for id in range(1, 20, 2):
        alone = Member(id, "", ())
        node = Member(id + 1, "n", ())
        lives = await together(partial(first.join, alone), partial(second.join, node))
        expect_one_of(lives, [id, None], [None, id + 1])
        expect([await first.join(alone), await second.join(node)], lives)
        await first.evict(id if lives[0] else id + 1, 0)


async def check_durable_reads_change_nothing(nodes: Nodes) -> None:
    node = await nodes.join(1)
    node.member = node.member._replace(pins=(1,))
    await node.apply(states=[state(b"k")], claim={SHARD: 1})
    plain = await node.store.view(Version())
    expect((await node.store.view(Version(), 1))[:3], plain[:3])
    expect((await node.store.view(plain.version, 1, True))[:3], (*plain[:2], ()))
    expect(await node.store.keys("Cart", None, 9, 1), [b"k"])
    await node.apply()


async def check_view_has_the_controls_only_after_a_change(nodes: Nodes) -> None:
    operator = nodes.connect()
    await controls.write(operator, {"pause é": 1})
    node = await nodes.join(1)
    view = await node.store.view(Version(), 1)
    expect(view.controls, {"pause é": 1})
    await node.apply(claim={SHARD: 1})
    view = await node.store.view(view.version, 1)
    expect(view.controls, None)
    for name, value, expected in [
        ("limit", -(2**63), {"limit": -(2**63), "pause é": 1}),
        ("limit", 0, {"limit": 0, "pause é": 1}),
        ("pause é", None, {"limit": 0}),
        ("missing", None, {"limit": 0}),
        ("limit", None, {}),
    ]:
        await controls.write(operator, {name: value})
        view = await node.store.view(view.version, 1)
        expect(view.controls, expected)
        expect(await operator.read_controls(), expected)
        expect(list(view.claims), [])
    await controls.write(operator, {"a": 1, "b": 2})
    await controls.write(operator, {"a": None, "b": 3, "c": 4})
    expect(await operator.read_controls(), {"b": 3, "c": 4})


async def check_claims_change_owner_only_through_release_or_eviction(nodes: Nodes) -> None:
    first, second = await nodes.join_two()
    observer = Observer(second.store)
    expect(await observer.claims(), [])
    await first.apply(claim={"a": 1, "b": 1})
    await second.apply(claim={"a": 2}, release=["b"])
    await first.apply(claim={"a": 2})
    expect(await observer.claims(), [Claim("a", 1, 1, False), Claim("b", 1, 1, False)])
    await first.apply(release=["a"])
    await second.store.evict(1, first.member.seq - 1)
    expect(await observer.claims(), [Claim("a", None, 1, True), Claim("b", 1, 1, False)])
    await second.store.evict(1, first.member.seq)
    expect(await first.commit(claim={"a": 2}), None)
    await second.apply(claim={"a": 1, "b": 3})
    expect(await observer.claims(), [Claim("a", None, 1, True), Claim("b", None, 1, False)])
    await second.apply(claim={"a": 2, "b": 2})
    expect(await observer.claims(), [Claim("a", 2, 2, False), Claim("b", 2, 2, False)])


async def check_view_has_all_claims_after_their_counter_has_gone_back(nodes: Nodes) -> None:
    node = await nodes.join(1)
    await node.apply(claim={SHARD: 1, "lease:a": 1})
    version = (await node.store.view(Version())).version
    view = await node.store.view(version._replace(claims=version.claims + 1))
    expect((view.is_complete, view.claims), (True, [Claim(SHARD, 1, 1, False)]))
    expect(list((await node.store.view(None)).claims), [])


async def check_view_has_only_the_requested_leases_and_only_after_a_change(nodes: Nodes) -> None:
    node, other = await nodes.join_two()
    name = 'lease:é "\\,{'
    versions = [(await node.store.view(Version())).version]

    async def changed() -> tuple[list[str], object]:
        view = await node.store.view(versions[-1], 1, leases=[name, "lease:new"])
        versions.append(view.version)
        if view.leases is not None:
            expect(view.leases[1:], [Claim("lease:new", None, 0, False)])
        return [claim.name for claim in view.claims], view.leases and view.leases[0][1:]

    await other.apply(claim={name: 1, "lease:other": 1})
    expect(await changed(), ([], (2, 1, False)))
    await other.apply(release=[name])
    expect(await changed(), ([], (None, 1, True)))
    expect(len({version.claims for version in versions}), 1)
    await other.apply(claim={SHARD: 1})
    expect(await changed(), ([SHARD], None))
    await other.apply(claim={name: 2}, release=[SHARD])
    expect(await changed(), ([SHARD], (2, 2, False)))
    await node.store.evict(2, other.member.seq)
    expect_one_of(await changed(), ([], (None, 2, False)), ([SHARD], (None, 2, False)))


async def check_either_a_commit_or_a_concurrent_eviction_takes_effect(nodes: Nodes) -> None:
    node, rival = await nodes.join_two()
    for id in range(10, 20):
        node.member = Member(id, f"n{id}", ())
        await node.store.join(node.member)
        receipt, _ = await together(
            partial(node.commit, claim={str(id): 1}), partial(rival.store.evict, id, 0)
        )
        committed = receipt is not None
        view = await rival.store.view(Version())
        expect(id in [member.id for member in view.members], committed)
        expect(Claim(str(id), id, 1, False) in view.claims, committed)


async def check_concurrent_claims_have_one_winner(nodes: Nodes) -> None:
    first, second = await nodes.join_two()
    names = [f"shard:Cart:{number}" for number in range(256)]
    await together(
        partial(first.commit, claim=dict.fromkeys(names, 1)),
        partial(second.commit, claim=dict.fromkeys(reversed(names), 1)),
    )
    expect_one_of({claim[1:] for claim in await first.claims()}, {(1, 1, False)}, {(2, 1, False)})
