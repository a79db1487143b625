"""Checks of views."""

from contextlib import suppress
from typing import Any

import trio

from meshrt.durable.store import pace
from meshrt.durable.store.conformance.checking import Violation, expect
from meshrt.durable.store.conformance.nodes import Nodes
from meshrt.durable.store.conformance.rows import (
    CENTS,
    published_view,
    state,
    tombstone,
)
from meshrt.durable.store.interface import (
    Column,
    StoreError,
    Version,
    ViewChanges,
    ViewDefinition,
    encode_key,
)
from meshrt.durable.store.queries import entity_removal, view_catalogue, view_hosts
from meshrt.durable.store.tables import SqlStore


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
    impossible = dict.fromkeys([encode_key("\0"), encode_key("\ud800"), encode_key(5)])
    expect(await write({b"sa": (1,), b"sb": (2,), b"sc": (3,), **impossible}, "first"), True)
    expect(await write({b"sa": (4,), b"sb": None}, "second"), True)
    expect(await contents(), [("a", 4), ("c", 3), ("second",)])
    await node.apply(states=[state(b"sc")])
    marks = f"""SELECT type, view_id FROM _mesh_store_states
        WHERE {store.in_buckets()} AND key IN ($1, $2, $3)"""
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


async def check_relation_of_an_incomplete_view_fails_until_it_is_replaced(nodes: Nodes) -> None:
    store = (await nodes.join(1)).store
    await published_view(store, "Cart", CENTS)
    (old,) = await view_catalogue.read(store)
    expect(await store.select('SELECT * FROM "order"'), [])
    await view_catalogue.withdraw(store, old)
    for clause in "", "WHERE key = 'a'", "JOIN (SELECT 1) AS other ON cents IS NOT NULL":
        with suppress(StoreError):
            rows = await store.select(f'SELECT count(*) FROM "order" {clause}')
            raise Violation("an error for an incomplete view without rows", rows)
    await view_catalogue.create(store, "Cart", CENTS._replace(columns=(Column("n", "Int", False),)))
    # Without transactional DDL, a replacement takes three attempts.
    for _ in range(3):
        (new,) = [view for view in await view_catalogue.read(store) if view.id != old.id]
        await view_catalogue.publish(store, new)
    expect(await store.select('SELECT n FROM "order"'), [])


async def _stale_keys(store: SqlStore, view: view_catalogue.Entry) -> list[bytes]:
    states, cursor = await view_catalogue.find_stale(store, view, view_catalogue.Cursor(), 1)
    if cursor is None:
        raise Violation("a cursor for the view's table", cursor)
    rows, cursor = await view_catalogue.find_stale(store, view, cursor, 1)
    expect(cursor, None)
    return states + rows


async def check_fill_of_a_view_finds_the_stale_rows_and_keeps_their_failures(nodes: Nodes) -> None:
    node = await nodes.join(1)
    store = node.store
    changes = await published_view(store, "Cart", CENTS)
    await view_catalogue.withdraw(store, *await view_catalogue.read(store))
    (view,) = await view_catalogue.read(store)
    keys = [b"scurrent", b"sdeleted", b"sorphan"]
    await node.apply(
        states=[*map(state, keys)], views=[changes._replace(rows=[(key, (1,)) for key in keys])]
    )
    await node.apply(
        states=[state(b"sstale"), tombstone(b"sorphan"), state(b"sz")._replace(type="Other")]
    )
    version = (await store.view(Version())).version.claims
    expect(await entity_removal.delete_entities(store, "Cart", [b"sdeleted"], {}, 0, version), True)
    expect(await _stale_keys(store, view), [b"sstale", b"sorphan"])
    expect(await view_catalogue.count_page(store, view, view_catalogue.Count()), (2, 1, 0, None))
    for error in "first", "a\0é":
        failures = [view_catalogue.Failure(key, error) for key in (b"scurrent", b"sstale")]
        await view_catalogue.record_failures(store, view, failures)
    expect(await view_catalogue.read_failures(store, view, 9), [(b"sstale", "a\\0é")])


async def check_catalogue_has_the_hosts_the_use_and_the_problems_of_views(nodes: Nodes) -> None:
    store = (await nodes.join(1)).store
    expect(await view_hosts.has_views(store), False)
    await published_view(store, "Cart", CENTS)
    await view_catalogue.create(store, "Other", CENTS._replace(name="other"))
    expect(await view_hosts.has_views(store), True)
    for view in reversed(await view_catalogue.read(store)):
        await view_catalogue.record_use(store, view.id)
        await view_catalogue.record_problem(store, view, f"{view.name} é")
        expect((await view_catalogue.read(store))[-1].problem, f"{view.name} é")
    hosted = [("Cart", view.id, "order"), ("Plain", 0, "")]
    expect(await view_hosts.register(store, 1, hosted), True)
    expect(await view_catalogue.read_hosts(store, 1), [(1, "n1@host:1", *row) for row in hosted])
    names = "order", "missing", "_mesh_store_runs"
    expect([await view_catalogue.is_foreign(store, name) for name in names], [False, False, True])


async def check_versions_of_a_view_share_a_table_with_changing_indexes(nodes: Nodes) -> None:
    node = await nodes.join(1)
    store = node.store
    columns = Column("cents", "Int", False, "a1"), Column("note", "String", True, "b2")
    narrow = CENTS._replace(columns=columns[:1], indexes=(("cents",),))
    await view_catalogue.create(store, "Cart", narrow)

    async def read(definition: ViewDefinition) -> view_catalogue.Entry:
        version = view_catalogue.version_of(definition)
        (view,) = [view for view in await view_catalogue.read(store) if view.version == version]
        return view

    wide = CENTS._replace(columns=columns)
    changes = await published_view(store, "Cart", wide)
    await node.apply(states=[state(b"sa")], views=[changes._replace(rows=[(b"sa", (1, "é"))])])
    expect(await store.select('SELECT key, cents, note FROM "order"'), [("a", 1, "é")])
    await view_catalogue.inherit(store, await read(narrow), await read(wide), is_mixed=False)
    view = await read(narrow)
    expect((view.table, view.is_served), (changes.layout.table, True))
    for indexes in {*view.indexes, ("key", *view.indexes[0])}, set():
        # The deadline of the check limits this wait.
        while not await view_catalogue.change_indexes(store, view, indexes):
            await trio.sleep(pace.POLL_INTERVAL)
    for _ in range(2):
        await view_catalogue.publish(store, await read(narrow), is_patient=True)
    expect(await store.select('SELECT * FROM "order"'), [("a", 1)])


async def check_common_version_shows_the_columns_that_two_versions_share(nodes: Nodes) -> None:
    node = await nodes.join(1)
    store = node.store
    old = CENTS._replace(columns=(*CENTS.columns, Column("tax", "Int", False)))
    new = CENTS._replace(columns=(*CENTS.columns, Column("fee", "Int", False)))
    changes = await published_view(store, "Cart", old)
    await node.apply(states=[state(b"sa")], views=[changes._replace(rows=[(b"sa", (1, 2))])])
    expect((await view_catalogue.without_new_columns(store, "Cart", new)).columns, CENTS.columns)
    await view_catalogue.create(store, "Cart", new)
    others = await view_catalogue.other_columns(store, changes.layout)
    # A store that replaces whole rows has no column to reset.
    expect(len(others), int(store.view_dialect().UPDATES_ROWS))
    entries = await view_catalogue.read(store)
    (source,) = [view for view in entries if view.id == changes.id]
    shared = frozenset.intersection(*[frozenset(view.names) for view in entries])
    await view_catalogue.create_common(store, source, shared, entries)

    async def common() -> view_catalogue.Entry:
        known = [view.id for view in entries]
        (view,) = [view for view in await view_catalogue.read(store) if view.id not in known]
        return view

    await view_catalogue.inherit(store, await common(), source, is_mixed=False)
    for _ in range(1 if view_catalogue.publishes_atomically(store) else 3):
        await view_catalogue.publish(store, await common(), is_patient=True)
    expect(await store.select('SELECT * FROM "order"'), [("a", 1)])


async def check_version_writes_a_table_with_removed_columns_of_all_types(nodes: Nodes) -> None:
    node = await nodes.join(1)
    removed = [Column(type.lower(), type, False) for type in node.store.view_dialect().TYPES]
    await view_catalogue.create(node.store, "Cart", CENTS._replace(columns=tuple(removed)))
    changes = await published_view(node.store, "Cart", CENTS)
    for cents in 1, 1, 2:
        await node.apply(states=[state(b"sa")], views=[changes._replace(rows=[(b"sa", (cents,))])])
    expect(await node.store.select('SELECT * FROM "order"'), [("a", 2)])


async def check_view_with_rows_of_other_code_is_readable_and_mixed(nodes: Nodes) -> None:
    node = await nodes.join(1)
    store = node.store
    old = await published_view(store, "Cart", CENTS)
    await node.apply(states=[state(b"sa")], views=[old._replace(rows=[(b"sa", (1,))])])
    columns = tuple(column._replace(digest="other") for column in CENTS.columns)
    await view_catalogue.create(store, "Cart", CENTS._replace(columns=columns))

    async def read() -> list[view_catalogue.Entry]:
        return sorted(await view_catalogue.read(store), key=lambda view: view.id == old.id)

    await view_catalogue.inherit(store, *await read(), is_mixed=True)
    view, _ = await read()
    new = ViewChanges(view.id, "Cart", view.layout, [(b"sb", (20,))])
    await node.apply(states=[state(b"sb")], views=[new])
    expect(await store.select('SELECT * FROM "order" ORDER BY key'), [("a", 1), ("b", 20)])
    expect(await _stale_keys(store, view), [b"sa"])
    expect(await view_catalogue.count_page(store, view, view_catalogue.Count()), (2, 0, 1, None))
    await view_catalogue.mix(store, view)
    for is_mixed in True, False:
        # The first attempt is outdated.
        await view_catalogue.unmix(store, view)
        view, _ = await read()
        expect((view.is_served, view.is_mixed), (True, is_mixed))
