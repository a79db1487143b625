"""Checks of views."""

from __future__ import annotations

from typing import Any

from meshrt.store.conformance.checking import expect
from meshrt.store.conformance.nodes import Nodes
from meshrt.store.conformance.rows import (
    CENTS,
    published_view,
    state,
)
from meshrt.store.interface import (
    Column,
    ViewDefinition,
    encode_key,
)
from meshrt.store.queries import view_catalogue, view_hosts


async def check_commit_writes_and_deletes_the_rows_of_views_unless_it_is_fenced(
    nodes: Nodes,
) -> None:
    node = await nodes.join(1)
    store = node.store
    carts = await published_view(store, "Cart", CENTS)
    # A view without a key may have a column of that name.
    single = ViewDefinition("group", None, (Column("key", "String", False),), (("key",),), "")
    cafe = await published_view(store, "Café $1 '{guard}", single)

    async def write(rows: dict[bytes, Any], label: str) -> bool:
        states = [state(key) for key in rows]
        states += [state(b"")._replace(type=type) for type in (cafe.type, "Plain")]
        views = [carts._replace(rows=[*rows.items()]), cafe._replace(rows=[(b"", (label,))])]
        return await node.commit(states=states, views=views) is not None

    async def contents() -> list[Any]:
        orders = await store.select('SELECT * FROM "order" ORDER BY key')
        return orders + await store.select('SELECT * FROM "group"')

    # The last three keys cannot have a row.
    impossible = dict.fromkeys(map(encode_key, ["\0", "\ud800", 5]))
    expect(await write({b"sa": (1,), b"sb": (2,), b"sc": (3,), **impossible}, "first"), True)
    expect(await write({b"sa": (4,), b"sb": None}, "second"), True)
    expect(await contents(), [("a", 4), ("c", 3), ("second",)])
    await node.apply(states=[state(b"sc")])
    marks = "SELECT type, view_id FROM _mesh_store_states WHERE key IN ($1, $2, $3)"
    expect(
        sorted(await store.select(marks, b"", b"sa", b"sc")),
        sorted([("Cart", carts.id), ("Cart", 0), (cafe.type, cafe.id), ("Plain", 0)]),
    )
    await store.evict(1, node.member.seq)
    expect(await write({b"sa": None, b"sd": (5,)}, "third"), False)
    expect(await contents(), [("a", 4), ("c", 3), ("second",)])


async def check_view_is_changed_only_by_a_member_that_has_read_its_generation(nodes: Nodes) -> None:
    first, second = await nodes.join_two()
    for node in first, second:
        await view_catalogue.create(node.store, "Cart", CENTS)
    (outdated,) = await view_catalogue.read(first.store)
    expect(await view_catalogue.withdraw(second.store, outdated), True)
    await view_catalogue.publish(first.store, outdated)
    expect(await view_catalogue.withdraw(first.store, outdated), False)
    (entry,) = await view_catalogue.read(first.store)
    expect((entry.is_complete, entry.relation, entry.generation), (0, None, 1))
    # A member that has registered since the decision to drop the table keeps it.
    expect(await view_hosts.register(second.store, 2, [("Cart", entry.id, "order")]), True)
    expect(await view_catalogue.withdraw(first.store, entry, retires=True), False)
    await view_catalogue.drop(first.store, entry)
    expect(len(await view_catalogue.read(first.store)), 1)
    await first.store.evict(2, 0)
    expect(await view_hosts.register(second.store, 2, [("Cart", entry.id, "order")]), False)
    await view_catalogue.drop(first.store, entry)
    expect(await view_catalogue.read(first.store), [])
