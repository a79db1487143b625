"""The fields that a later release appends to the items of a batch and to kept replies."""

from typing import get_args
from unittest.mock import Mock

import msgpack
import pytest

from meshrt.cluster.terms.stored import UnreadableState
from meshrt.durable.entities.rules import protocol
from meshrt.durable.entities.rules.protocol import Item, Request, batches, parse_batch
from meshrt.durable.entities.rules.replies import Replies

OF_MEMBER = Request("T", b"k", "h", "s", b"d", member=1, number=4, floor=3)
OF_CLIENT = OF_MEMBER._replace(client=2, client_number=5)


@pytest.mark.parametrize("cls", [cls for cls in get_args(Item) if cls is not str])
# Some items start with the same types as others.
@pytest.mark.parametrize("later", [("later",), (True,), (3, 0, b"")])
def test_item_may_have_more_fields_but_not_fewer(cls: type, later: tuple[object, ...]) -> None:
    item = OF_MEMBER if cls is Request else cls(*[kind() for kind in cls.__annotations__.values()])
    ((store, node, (term,)),) = batches("store", "node", [item])
    _, _, items = parse_batch((store, node, (term + later, term[:-1]), *later))
    assert [(type(parsed), parsed) for parsed in items] == [(cls, item)]


def test_item_of_an_unknown_kind_is_skipped() -> None:
    terms = (99, 1, 2), (), ((),), protocol.PAUSING
    assert parse_batch(("store", "node", terms)) == ("store", "node", [protocol.PAUSING])


def add_and_encode(replies: Replies) -> bytes:
    replies.add(OF_MEMBER, b"a")
    replies.add(OF_CLIENT, b"b")
    return replies.encode(Mock(age=30, members={1}, settings=Mock(lease=5), client_floors={2: 0}))


def test_kept_replies_keep_their_bytes() -> None:
    assert add_and_encode(Replies()).hex() == "820192038104c40161fe93038105c401621e"


def test_kept_replies_keep_later_fields() -> None:
    stored = msgpack.packb({1: [3, {}, "later"], -2: [3, {}, 20, "later"]})
    changed = msgpack.packb({1: [3, {4: b"a"}, "later"], -2: [3, {5: b"b"}, 30, "later"]})
    assert add_and_encode(Replies(stored)) == changed


@pytest.mark.parametrize("entry", [[3, {}], [3, {}, "20"], ["3", {}, 20], [3, {4: "a"}, 20]])
def test_damaged_entry_of_a_client_is_unreadable(entry: list[object]) -> None:
    with pytest.raises(UnreadableState):
        Replies(msgpack.packb({-2: entry}))
