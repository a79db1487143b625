"""The rules for the keys of one node, with processes that only record their requests."""

import pytest

from meshrt.cluster.sharding.protocol.entries import (
    Down,
    Entry,
    Message,
    Monitor,
)
from meshrt.cluster.sharding.protocol.region import MAX_WAITING
from meshrt.cluster.sharding.protocol.slots import Lost
from tests.unit.cluster.sharding.recording_node import (
    ADD,
    OTHER,
    OWN,
    PEER_KEYS,
    C,
    Node,
    publication,
    request,
    saved,
    stopped,
)


def test_host_can_refuse_a_request_that_would_wait_in_a_slot() -> None:
    node = Node()
    node.send(OWN, request("token"))
    assert not node.refused
    node.processes[OWN].is_closing = True
    node.send(OWN, request("token"))
    assert (node.refused, node.region.slots) == ([("token", "no room")], {})


def test_announced_key_waits_for_its_slot_and_gets_its_requests_in_order() -> None:
    node = Node()
    node.meet()
    node.send(OWN, request("fourth", 3))
    node.send(OTHER, request("other", 3))
    node.finish(OWN)
    node.send(OWN, request("fifth", 3))
    assert [*node.processes] == [OTHER]
    snapshot = saved(b"state", request("first"))
    node.region.on_slot("b", OWN, [request("second", 2), request("third", 2)], snapshot)
    assert node.processes[OWN].events == ["first", "second", "third", "fourth", "fifth"]
    assert node.processes[OWN].id == 7


def test_announced_key_is_listed_before_its_slot_arrives() -> None:
    node = Node()
    node.meet()
    node.finish(OWN)
    assert node.region.listed_keys() == [OWN]


def test_slot_leaves_in_the_round_after_its_exit_and_small_states_leave_first() -> None:
    node = Node()
    large, small, busy, *_ = PEER_KEYS
    for key in (large, small, busy):
        node.send(key, request("start"))
    node.meet()
    assert sorted(node.announced["b"]) == [large, small, busy]
    node.region.on_exit(large, saved(bytes(100_000)))
    node.region.on_exit(small, saved())
    assert node.region.needs_round
    assert not [*node.region.leaving_slots("b")]
    node.meet()
    assert not [*node.region.leaving_slots("b")]
    node.finish()
    assert [key for key, _ in node.region.leaving_slots("b")] == [small, large]
    assert node.processes[busy].events == ["start", "move"]


def test_publications_and_monitors_take_their_place_among_the_requests_of_both_nodes() -> None:
    node = Node()
    node.meet()
    node.finish(OWN)
    for entry in (request("b", 2, serial=1), request("d", 2, serial=2), request("f", 3, serial=3)):
        node.send(OWN, entry)
    down = Entry(Down(7, 1, None, "normal", "normal"), C, None, 1, 0, "down")
    published = [publication("a", 2, 1), publication("c", 2, 2), publication("e", 3, 3)]
    node.region.on_slot("b", OWN, [down, *published], saved())
    assert node.processes[OWN].events == [*"abcdef", "down"]


def test_state_that_the_host_does_not_take_waits_with_its_requests_and_can_move_on() -> None:
    node = Node()
    node.meet()
    node.finish(OWN)
    node.takes_states = False
    node.region.on_slot("b", OWN, [request("first", 1)], saved())
    node.send(OWN, request("second", 2))
    assert (node.processes, node.refused, node.region.has_unread_state) == ({}, [], True)
    node.takes_states = True
    node.meet()
    node.finish()
    assert (node.processes[OWN].events, node.region.has_unread_state) == (
        ["first", "second"],
        False,
    )


def test_key_whose_state_was_lost_starts_without_a_request_but_a_stopped_one_does_not() -> None:
    node = Node()
    node.meet()
    node.finish(OWN, OTHER)
    node.region.on_slot("b", OWN, [], Lost(7, 10, 1, []))
    node.region.on_slot("b", OTHER, [], stopped())
    assert [*node.processes] == [OWN]


def test_entries_behind_an_exit_signal_keep_their_order_for_the_next_process() -> None:
    node = Node()
    node.meet()
    node.finish(OWN)
    waiting = [request("exit", 2), request("a", 2), publication("b", 2, 1)]
    node.region.on_slot("b", OWN, waiting, saved())
    node.send(OWN, request("c", 2, serial=1))
    assert node.processes[OWN].events == ["exit"]
    node.region.on_exit(OWN, stopped())
    assert node.processes[OWN].events == [*"abc"]


def test_next_process_gets_the_queued_requests_of_one_that_has_stopped() -> None:
    node = Node()
    node.send(OWN, request("stop"))
    node.processes[OWN].is_closing = True
    node.send(OWN, request("later", 1))
    node.region.on_exit(OWN, stopped(request("queued")))
    assert node.processes[OWN].events == ["queued", "later"]


def test_restarted_key_gets_only_the_start_of_a_long_backlog_at_first() -> None:
    node = Node()
    node.send(OWN, request("crash"))
    texts = [str(number) for number in range(100)]
    node.region.on_exit(OWN, stopped(*map(request, texts)))
    node.send(OWN, request("later", 1))
    assert node.processes[OWN].events == texts[:32]
    node.region.resume(OWN)
    assert node.processes[OWN].events == [*texts, "later"]


def test_backlog_is_not_sorted_again_for_each_stop(monkeypatch: pytest.MonkeyPatch) -> None:
    sorted_entries: list[Entry] = []
    monkeypatch.setattr(
        Entry, "position", property(lambda entry: sorted_entries.append(entry) or 0)
    )
    node = Node()
    for _ in range(100):
        node.send(OWN, request("exit"))
    for _ in range(99):
        node.region.on_exit(OWN, stopped())
        assert node.processes[OWN].events == ["exit"]
    assert (len(sorted_entries), node.region.slots) == (99, {})


def test_backlog_leaves_with_its_slot_before_the_later_entries() -> None:
    node, key = Node(), PEER_KEYS[0]
    node.send(key, request("crash"))
    texts = [str(number) for number in range(40)]
    node.region.on_exit(key, stopped(*(request(text, 5) for text in texts)))
    node.send(key, request("later", 1))
    _, slot = node.region.take_slot(key)
    assert [entry.context for entry in slot.waiting] == [*texts[32:], "later"]
    assert slot.entries() == slot.waiting


def test_operation_on_a_pid_does_not_start_the_key() -> None:
    node = Node()
    node.send(OWN, Entry(Monitor(7), C, 1))
    node.send(OWN, Entry(Message(7, "text")))
    assert not node.processes


def conflict(side: int, born: int) -> Node:
    """Return a node whose process, born at 50 on a side of 1, has met another one."""
    node = Node()
    node.send(OWN, request("start"))
    node.meet()
    node.finish(OWN)
    node.region.on_slot("b", OWN, [], saved(b"state", request("unread"), born=born, side=side))
    assert len(node.conflicts) == 1
    return node


def test_older_process_wins_between_equal_sides_and_the_losers_mailbox_is_dropped() -> None:
    node = conflict(side=1, born=60)
    assert node.processes[OWN].events == ["start"]
    assert (node.refused, node.conflicts) == ([("unread", "noconnection")], [(OWN, 7)])
    assert conflict(side=1, born=40).processes[OWN].events == ["start", "discard"]


def test_larger_side_wins_although_its_process_is_younger() -> None:
    node = conflict(side=2, born=60)
    node.region.on_exit(OWN, stopped(request("stale")))
    assert (node.processes[OWN].id, node.processes[OWN].events) == (7, ["unread"])
    assert node.refused == [("stale", "noconnection")]


def test_state_that_waits_on_a_node_belongs_to_its_side_after_a_partition() -> None:
    node = Node()
    node.send(OWN, request("start"))
    node.meet()
    node.region.on_announced("b", [OWN])
    node.region.on_slot("b", OWN, [], saved(born=60, side=2))
    node.agreement.on_lost("b", has_stopped=False, now=2, keys=0)
    node.region.on_lost("b", has_stopped=False)
    node.agreement.advance(60, 0)
    assert (node.processes[OWN].events, node.conflicts) == (["start"], [(OWN, 7)])


def test_requests_of_a_lost_peer_are_dropped_but_not_those_of_one_that_has_stopped() -> None:
    node = Node()
    node.meet()
    for sender in ("lost", "stopped"):
        node.send(OWN, request(sender, node=sender))
    node.region.on_lost("lost", has_stopped=False)
    node.region.on_lost("stopped", has_stopped=True)
    node.finish()
    assert node.processes[OWN].events == ["stopped"]


def test_calls_fail_when_too_many_wait_but_casts_monitors_and_other_keys_are_not_affected() -> None:
    node = Node()
    node.meet()
    waiting = request("waiting")
    node.send(OWN, waiting)
    node.region.slots[OWN].waiting *= MAX_WAITING
    node.finish(OWN, OTHER)
    node.send(OWN, request("call"))
    node.send(OWN, Entry(ADD, C, context="cast"))
    node.send(OWN, Entry(Monitor(7), C, 1))
    node.send(OWN, publication("news", 1, 1))
    node.send(OTHER, request("other"))
    assert node.refused == [("call", "overloaded"), ("news", "overloaded")]
    assert len(node.region.slots[OWN].waiting) == MAX_WAITING + 2


def test_stopped_key_with_ids_moves_once_unless_its_slot_comes_back() -> None:
    node, leaving = Node(), PEER_KEYS[0]
    node.with_ids = [OWN, leaving]
    node.meet()
    node.finish()
    assert (node.announced, node.region.is_stopped(leaving)) == ({"b": [leaving]}, True)
    assert [key for key, _ in node.region.leaving_slots("b")] == [leaving]
    node.meet()
    assert node.announced == {}
    node.region.take_back(leaving)
    node.meet()
    assert (node.announced, node.processes) == ({"b": [leaving]}, {})


def test_expected_stopped_key_is_not_listed_and_its_requests_wait() -> None:
    node = Node()
    node.meet()
    node.region.on_announced("b", [OWN, OTHER], is_stopped=True)
    node.finish()
    node.send(OWN, request("repeated"))
    assert (node.region.listed_keys(), node.processes) == ([], {})
    for key in (OWN, OTHER):
        node.region.on_slot("b", key, [], None)
    assert (node.region.listed_keys(), node.processes[OWN].events) == ([OWN], ["repeated"])
