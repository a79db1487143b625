"""Replies, results and reads that arrive too late or from elsewhere, in a simulated cluster."""

from math import inf
from typing import Any

import pytest

from meshrt.cluster.terms.stored import encode_term
from meshrt.durable.entities.rules import protocol
from meshrt.durable.entities.rules.protocol import (
    OK,
    PANICKED,
    REDIRECTED,
    REFUSED,
    UNAVAILABLE,
    UNKNOWN,
    Reply,
)
from meshrt.durable.store.interface import encode_key
from tests.unit.durable.entities.entity_box import BOX, OTHER, ask, cast_all, shard
from tests.unit.durable.entities.entity_cluster import Cluster, Node, behaviour

ADDRESS = (BOX[0], encode_key(BOX[1]))


def deliver(receiver: Node, sender: str, item: protocol.Item, store_id: str = "") -> None:
    (batch,) = protocol.batches(store_id or receiver.host.store_id, sender, [item])
    receiver.host.receive(batch, receiver.now())


@pytest.mark.parametrize("change", [{"member": 1}, {"attempt": 2}, {"node": "n9"}])
def test_reply_to_another_request_is_ignored(
    cluster: Cluster, pair: tuple[Node, Node], change: dict[str, Any]
) -> None:
    owner, caller = pair
    call = caller.call(BOX, "add", 1)
    reply = Reply(caller.host.membership.me.id, call.number, 1, OK, encode_term("stale"))
    fields = {name: value for name, value in change.items() if name != "node"}
    deliver(caller, change.get("node", owner.name), reply._replace(**fields))
    assert cluster.outcome(call) == (OK, 1)


def test_reply_with_a_status_of_a_later_release_leaves_the_outcome_unknown(
    cluster: Cluster, pair: tuple[Node, Node]
) -> None:
    owner, caller = pair
    call = caller.call(BOX, "add", 1)
    reply = Reply(caller.host.membership.me.id, call.number, 1, 99, b"later")
    deliver(caller, owner.name, reply)
    assert cluster.outcome(call) == (UNKNOWN, "later")


@pytest.mark.parametrize(("type", "store_id"), [("Unknown", ""), ("Box", "another store")])
def test_request_for_another_type_or_store_is_redirected(
    pair: tuple[Node, Node], type: str, store_id: str
) -> None:
    owner, caller = pair
    caller.call(BOX, "add", 1)
    request = caller.host.outbox.pop(owner.name)[-1]
    deliver(owner, caller.name, request._replace(type=type), store_id)
    assert owner.host.outbox[caller.name][-1].status == REDIRECTED


def test_delayed_copy_of_an_answered_request_has_no_effect(
    cluster: Cluster, pair: tuple[Node, Node]
) -> None:
    owner, caller = pair
    first = caller.call(BOX, "add", 1)
    copy = caller.host.outbox[owner.name][-1]
    cluster.outcome(first)
    # This call lets the owner drop the first reply.
    ask(caller, "add", 2)
    deliver(owner, caller.name, copy)
    assert ask(owner, "get") == (OK, (1, 2))


def test_node_whose_peer_has_another_store_refuses_calls_until_it_disconnects(
    cluster: Cluster, pair: tuple[Node, Node]
) -> None:
    owner, other = pair
    deliver(owner, other.name, protocol.CLAIMS_CHANGED, "another store")
    assert owner.call(BOX, "add", 1).status == REFUSED
    other.kill()
    cluster.tick()
    assert ask(owner, "add", 1) == (OK, 1)


def test_timeout_says_whether_the_call_was_sent(cluster: Cluster, pair: tuple[Node, Node]) -> None:
    owner, caller = pair
    owner.holds = lambda _turn: True
    assert ask(caller, "add", 1, timeout=0.1) == (UNKNOWN, "it timed out")
    cluster.disconnect(owner.name, caller.name)
    cluster.tick()
    assert ask(caller, "add", 1, timeout=0.1) == (UNAVAILABLE, "no owner could be reached in time")


def test_call_that_was_never_sent_survives_an_eviction(cluster: Cluster) -> None:
    node = cluster.start("n1")
    call = node.call(BOX, "add", 1)
    node.writer.discard("evicted")
    assert cluster.outcome(call) == (OK, 1)


def test_result_of_an_abandoned_turn_is_ignored(cluster: Cluster, node: Node) -> None:
    node.holds = lambda _turn: True
    node.call(BOX, "add", 1)
    cluster.until(lambda: node.started)
    node.writer.discard("evicted")
    (turn,) = node.started
    next(turn.run(turn), None)
    node.host.owner.finish(turn, cluster.now)
    node.release_turns()
    assert ask(node, "get") == (OK, ())


def test_failed_turn_does_not_use_up_its_id(node: Node) -> None:
    calls = [node.call(BOX, "crash", id=b"x"), node.call(BOX, "add", 1, id=b"x")]
    assert [node.cluster.outcome(call) for call in calls] == [(PANICKED, "crash"), (OK, 1)]


def test_tombstone_loads_as_a_new_entity(node: Node) -> None:
    ask(node, "add", 1)
    ask(node, "delete")
    node.host.owner.cache.passivate(inf)
    assert ask(node, "add", 2) == (OK, 1)


def fetch_in_flight(node: Node) -> None:
    """Store a cast for `BOX`, and stop when the store has answered its fetch."""
    node.host.inbox.is_paused = True
    cast_all(node, (BOX, "add", 1))
    node.host.inbox.is_paused = False
    node.cluster.until(lambda: node._step is None)
    node.host.inbox.expect(ADDRESS, True)
    node._step = node.writer._fetch()
    node._step.send(None)
    node._step.send(None)


def test_fetch_for_a_shard_that_has_closed_delivers_nothing(node: Node) -> None:
    fetch_in_flight(node)
    node.host.owner.close([shard(BOX)])
    assert node._step is not None
    with pytest.raises(StopIteration):
        node._step.send(None)
    node._step = None
    assert ADDRESS not in node.host.owner.entities


def test_notice_during_a_fetch_does_not_deliver_a_cast_twice(cluster: Cluster, node: Node) -> None:
    fetch_in_flight(node)
    node.host.inbox.expect(ADDRESS, True)
    node.holds = lambda turn: turn.message is not None
    cluster.run(0.2)
    assert node.host.inbox.busy == {ADDRESS: 1}
    node.release_turns()
    cluster.settle()
    assert cluster.stored(BOX) == (1,)


def test_cast_waits_for_a_node_that_hosts_its_type(cluster: Cluster, node: Node) -> None:
    cast_all(node, (("Later", "a"), "add", 1), (OTHER, "add", 1))
    cluster.run(0.3)
    assert cluster.messages("type") == [("Later",)]
    cluster.start("n2", behaviour("Later", 0, add=lambda _turn, state, n: (state + n, None)))
    cluster.until(lambda: cluster.stored(("Later", "a")) == 1)


def test_closing_a_shard_keeps_the_entities_of_the_others(node: Node) -> None:
    ask(node, "add", 1)
    node.host.owner.close([name for name in node.host.held if name != shard(BOX)])
    assert ADDRESS in node.host.owner.entities


def test_request_with_another_signature_is_refused(pair: tuple[Node, Node]) -> None:
    owner, caller = pair
    call = caller.call(BOX, "add", 1)
    requests = caller.host.outbox[owner.name]
    requests[-1] = requests[-1]._replace(signature="(String)")
    assert owner.cluster.outcome(call) == (REFUSED, "the owner's build has no handler add(String)")


def test_retry_of_a_turn_that_only_sets_a_timer_does_not_run_again(
    cluster: Cluster, pair: tuple[Node, Node]
) -> None:
    owner, caller = pair
    ask(owner, "add", 0)
    call = caller.call(BOX, "schedule", 1, b"timer", 1)
    copy = caller.host.outbox[owner.name][-1]
    cluster.outcome(call)
    cluster.settle()
    deliver(owner, caller.name, copy)
    cluster.settle()
    assert cluster.stored(BOX) == (0, 1)
