"""The fields that a later release appends to the items of a batch and to kept replies."""

from unittest.mock import Mock

import msgpack
import pytest

from meshrt.cluster.terms.stored import UnreadableState
from meshrt.durable.entities.rules.protocol import Notice, Reply, Request, parse_batch
from meshrt.durable.entities.rules.replies import Replies

OF_MEMBER = Request("T", b"k", "h", "s", b"d", member=1, number=4, floor=3)
OF_CLIENT = OF_MEMBER._replace(client=2, client_number=5)


@pytest.mark.parametrize("item", [OF_MEMBER, Reply(1, 2, 3, 0, b""), Notice("T", b"k", True)])
def test_item_may_have_more_fields_but_not_fewer(item: Request | Reply | Notice) -> None:
    _, _, items = parse_batch(("store", "node", ((*item, "later"), item[:-1])))
    assert [(type(parsed), parsed) for parsed in items] == [(type(item), item)]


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
