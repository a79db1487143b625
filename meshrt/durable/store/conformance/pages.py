"""Checks of the pages of large states."""

from collections.abc import Iterable
from functools import partial

from meshrt.durable.store.conformance.checking import expect, expect_failure
from meshrt.durable.store.conformance.nodes import Node, Nodes
from meshrt.durable.store.conformance.rows import entry, page, state
from meshrt.durable.store.interface import PAGES, READ_BYTES, JournalRange, JournalRow, Version
from meshrt.durable.store.queries import entity_removal, state_table


def _ids(ids: Iterable[int], key: bytes = b"k") -> list[tuple[str, bytes, str, int]]:
    return [("Cart", key, PAGES, id) for id in ids]


async def _stored(node: Node, key: bytes = b"k") -> list[JournalRow]:
    return list(await node.store.read_journal("Cart", key, PAGES, 0, 1000))


async def check_pages_are_inserted_replaced_and_dropped(nodes: Nodes) -> None:
    node = await nodes.join(1)
    await node.apply(pages=[page(9), page(2), page(5), page(2, key=b"z")], journal=[entry(2)])
    expect(await _stored(node), [page(2), page(5), page(9)])
    new = [page(1, b"\0'\\"), page(5, bytes(range(256)) * 4096)._replace(checksum=7)]
    await node.apply(pages=new, dropped_pages=_ids([2]))
    expect(await _stored(node), [*new, page(9)])
    await node.apply(dropped_pages=_ids([1, 5, 9]))
    expect((await _stored(node), await _stored(node, b"z")), ([], [page(2, key=b"z")]))
    expect(await node.positions(), [2])


async def check_changes_of_pages_can_be_repeated(nodes: Nodes) -> None:
    node = await nodes.join(1)
    await node.apply(pages=[page(1), page(2)])
    # A commit repeats the changes of one that has failed, so it may drop a page that never existed.
    for _ in range(2):
        dropped = [*_ids([2, 4]), *_ids([1], b"missing")]
        await node.apply(pages=[page(1, b"new"), page(3)], dropped_pages=dropped)
        expect(await _stored(node), [page(1, b"new"), page(3)])


async def check_fenced_commit_changes_no_page(nodes: Nodes) -> None:
    node, other = await nodes.join_two()
    first = node.next_commit(pages=[page(1, b"first")], dropped_pages=_ids([2]))
    await node.apply(pages=first.pages, dropped_pages=first.dropped_pages)
    await node.apply(pages=[page(1), page(2)])
    expect(await node.store.commit(first), None)
    await other.store.evict(1, node.member.seq)
    expect(await node.commit(pages=[page(1, b"late"), page(3)], dropped_pages=_ids([2])), None)
    expect(await _stored(other), [page(1), page(2)])


async def check_pages_change_only_together_with_their_state(nodes: Nodes) -> None:
    node = await nodes.join(1)
    await node.apply(states=[state(b"k")], pages=[page(1), page(2)], journal=[entry(0)])
    commit = node.next_commit(
        states=[state(b"k", b"new")], pages=[page(1, b"new"), page(3)], dropped_pages=_ids([2])
    )
    expect(await node.store.commit(commit._replace(consumed=[(404, 0)])), None)
    with expect_failure():
        await node.store.commit(commit._replace(journal=[entry(0)]))
    expect((await node.states(b"k"), await _stored(node)), ([state(b"k")], [page(1), page(2)]))


async def check_cleared_entity_keeps_only_the_pages_of_the_same_commit(nodes: Nodes) -> None:
    node = await nodes.join(1)
    cleared = [("Cart", b"k")]
    await node.apply(pages=[*map(page, range(1, 5)), page(1, key=b"z")])
    # An activation that could not read the old state does not know which ids it has used.
    new = [page(2, b"new"), page(7)]
    await node.apply(cleared=cleared, pages=new, dropped_pages=_ids([3]))
    expect(await _stored(node), new)
    await node.apply(cleared=cleared, states=[state(b"k", None)])
    expect((await _stored(node), await _stored(node, b"z")), ([], [page(1, key=b"z")]))


async def check_deletion_by_an_operator_removes_the_pages(nodes: Nodes) -> None:
    node = await nodes.join(1)
    await node.apply(states=[state(b"k")], pages=[page(1), page(2), page(1, key=b"z")])
    version = (await node.store.view(Version())).version.claims
    expect(await entity_removal.delete_entities(node.store, "Cart", [b"k"], {}, 0, version), True)
    expect((await _stored(node), await _stored(node, b"z")), ([], [page(1, key=b"z")]))


async def check_checksum_of_pages_shows_a_change(nodes: Nodes) -> None:
    node = await nodes.join(1)
    checksum = partial(state_table.checksum_of_pages, node.store, "Cart", b"k")
    await node.apply(pages=[page(1), page(2)])
    before = await checksum()
    await node.apply(pages=[page(1, key=b"z")], journal=[entry(0)])
    expect(await checksum(), before)
    await node.apply(pages=[page(2)._replace(checksum=7)])
    expect(await checksum() == before, False)


async def check_sparse_pages_are_read_in_limited_batches(nodes: Nodes) -> None:
    node = await nodes.join(1)
    pages = [page(id, bytes(READ_BYTES // 2)) for id in (3, 4, 1000, 2**40, 2**62)]
    await node.apply(pages=pages)
    whole = JournalRange("Cart", b"k", PAGES, 0, 5)
    for start, expected in (0, pages[:2]), (5, pages[2:4]), (2**40 + 1, pages[4:]):
        expect(await node.store.read_journals([whole._replace(start=start)]), [expected])
