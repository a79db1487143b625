"""Moves whose confirmation is missing, and the choice between two copies of a key."""

import pytest

from meshrt.cluster.sharding.moves import ArrivedMoves
from meshrt.cluster.sharding.protocol.entries import Entry, Notification
from meshrt.cluster.sharding.protocol.slots import Rank, Saved
from meshrt.cluster.terms.codec import MAX_ARRAY
from meshrt.cluster.wire.messages import Incarnation, ShardArrived
from tests.unit.cluster.sharding.recording_node import (
    OWN,
    PEER_KEYS,
    Node,
    Process,
    publication,
    request,
    saved,
)


def test_copy_that_has_never_changed_loses_although_its_side_is_larger() -> None:
    node = Node()
    node.send(OWN, request("write"))
    node.processes[OWN].has_changed = True
    node.meet()
    node.finish(OWN)
    node.region.on_slot("b", OWN, [], saved(side=5))
    assert (node.processes[OWN].events, node.conflicts) == (["write"], [(OWN, 7)])


def rank(*, side: int = 1, id_: int = 7, moves: int = 0, is_fallback: bool = False) -> Rank:
    return Rank(True, True, side, -10, id_, moves, is_fallback)


@pytest.mark.parametrize(
    ("winner", "loser"),
    [
        pytest.param(rank(moves=2), rank(moves=1), id="the later move between equal sides"),
        pytest.param(rank(side=2), rank(moves=1), id="the larger side if both have changed"),
        pytest.param(rank(moves=1), rank(side=2, is_fallback=True), id="any descendant"),
        pytest.param(rank(side=2, is_fallback=True), rank(id_=8), id="a fallback against init"),
        pytest.param(
            rank(moves=2, is_fallback=True),
            rank(side=2, moves=1, is_fallback=True),
            id="the later of two fallbacks",
        ),
    ],
)
def test_winner_of_two_copies(winner: Rank, loser: Rank) -> None:
    assert winner.beats(loser)
    assert not loser.beats(winner)


LEAVING = PEER_KEYS[0]


def sender(*mailbox: Entry) -> Node:
    """Return a node that has sent a key with `mailbox` to `b`, and has then lost `b`."""
    node = Node()
    node.send(LEAVING, request("start"))
    node.meet()
    node.region.on_exit(LEAVING, saved(b"state", *mailbox))
    node.meet()
    node.finish()
    assert [key for key, _ in node.region.leaving_slots("b")] == [LEAVING]
    node.send(LEAVING, publication("news", 3, 1))
    node.region.on_doubt(LEAVING)
    return node


def continue_alone(node: Node) -> Process:
    node.agreement.on_lost("b", has_stopped=True, now=5, keys=0)
    node.agreement.advance(60, 0)
    return node.processes[LEAVING]


def test_key_whose_move_is_in_doubt_is_announced_and_listed() -> None:
    node = sender()
    node.meet()
    assert (node.announced, node.region.listed_keys()) == ({"b": [LEAVING]}, [LEAVING])


def test_slot_that_has_not_arrived_comes_back_with_all_entries_in_order() -> None:
    node = sender(request("queued"))
    node.send(LEAVING, request("later", 4, serial=1))
    node.region.take_back(LEAVING)
    process = continue_alone(node)
    assert (process.events, process.is_fallback) == (["queued", "news", "later"], False)


def test_slot_that_may_have_arrived_keeps_only_its_state_and_its_notifications() -> None:
    event = Entry(Notification(7, "content", "", ()), context="event")
    node = sender(request("queued"), event)
    node.send(LEAVING, request("later", 4))
    node.region.give_up(LEAVING)
    process = continue_alone(node)
    assert (process.id, process.events, process.is_fallback) == (7, ["event", "later"], True)
    assert node.refused == [("queued", "noconnection"), ("news", "noconnection")]


@pytest.mark.parametrize(("is_fallback", "moves"), [(False, 1), (True, 0)])
def test_arrival_counts_as_a_move_unless_the_key_is_a_fallback(
    is_fallback: bool, moves: int
) -> None:
    node = Node()
    node.meet()
    node.finish(OWN)
    node.region.on_slot("b", OWN, [], Saved(7, 10, 1, [], b"", is_fallback=is_fallback))
    assert node.processes[OWN].moves == moves


def test_early_slot_waits_for_a_later_round_although_its_shard_is_open() -> None:
    node = Node()
    node.meet()
    node.finish()
    node.region.on_announced("b", [OWN], early_round=node.agreement.round)
    node.region.on_slot("b", OWN, [request("queued")], saved())
    assert not node.processes
    node.meet()
    node.finish()
    assert node.processes[OWN].events == ["queued"]


PEER = Incarnation("b", 1)
COMPLETE = ShardArrived((), is_complete=True)


def reconnect(moves: ArrivedMoves, peer: Incarnation = PEER) -> list[ShardArrived]:
    moves.on_lost(PEER)
    return [*moves.on_connected(peer)]


def test_receiver_repeats_the_confirmations_that_the_sender_may_lack() -> None:
    moves = ArrivedMoves()
    assert [*moves.on_connected(PEER)] == []
    assert reconnect(moves) == [COMPLETE]
    for number, round_ in (1, 4), (3, 5), (2, 5):
        assert moves.add(PEER, number, round_) == ShardArrived((number,))
    moves.on_done(PEER, 5)
    for _ in range(2):
        assert reconnect(moves) == [ShardArrived((3, 2)), COMPLETE]


def test_many_confirmations_are_split_into_messages_that_can_be_sent() -> None:
    moves = ArrivedMoves()
    moves.on_connected(PEER)
    for number in range(MAX_ARRAY + 1):
        moves.add(PEER, number, 1)
    assert [len(message.numbers) for message in reconnect(moves)] == [MAX_ARRAY, 1, 0]


def test_receiver_says_nothing_to_a_peer_that_has_restarted_or_that_it_has_forgotten() -> None:
    moves = ArrivedMoves()
    moves.on_connected(PEER)
    assert reconnect(moves, Incarnation("b", 2)) == []
    for creation in range(2000):
        moves.on_connected(other := Incarnation("c", creation))
        moves.on_lost(other)
    assert [*moves.on_connected(PEER)] == []
