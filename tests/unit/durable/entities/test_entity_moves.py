"""Shards that move while turns are running, in a simulated cluster."""

from typing import Any

import pytest

from meshrt.durable.entities.rules import host
from meshrt.durable.entities.rules.caller import Call
from meshrt.durable.entities.rules.protocol import OK, PANICKED
from meshrt.durable.store.shards import SHARDING
from tests.unit.durable.entities.entity_box import (
    BOX,
    cast_all,
    neighbour,
    shard,
    writes_box,
)
from tests.unit.durable.entities.entity_cluster import Cluster, Node


def start_slow_turn(node: Node, caller: Node, handler: str = "add", *arguments: Any) -> Call:
    """Start a turn of `BOX` on `node` that runs until it is released."""
    node.holds = lambda turn: turn.key == "a"
    call = caller.call(BOX, handler, *arguments)
    node.cluster.until(lambda: node.host.owner.running)
    return call


def move(source: Node, target: Node) -> None:
    source.begin_leaving()
    source.cluster.until(lambda: shard(BOX) in target.host.owner.epochs)


@pytest.mark.parametrize(
    ("request_", "outcome", "state"),
    [
        (("add", 1), (OK, 1), (1, 2)),
        (("get",), (OK, ()), (2,)),
        (("crash",), (PANICKED, "crash"), (2,)),
    ],
)
def test_move_neither_abandons_nor_repeats_a_turn(
    cluster: Cluster, pair: tuple[Node, Node], request_: Any, outcome: Any, state: Any
) -> None:
    old, new = pair
    slow = start_slow_turn(old, new, *request_)
    queued = old.call(BOX, "add", 2)
    move(old, new)
    for caller in pair:
        assert cluster.outcome(caller.call(neighbour(BOX), "add", 1))[0] == OK
    cluster.run(1.2)
    assert (slow.status, queued.status, queued.route and queued.route[0]) == (None, None, new.name)
    old.release_turns()
    assert cluster.outcome(slow) == outcome
    assert (cluster.outcome(queued), cluster.stored(BOX)) == ((OK, len(state)), state)
    assert [sum(turn.key == "a" for turn in node.started) for node in pair] == [1, 1]
    cluster.settle()


def test_rebalance_for_a_new_node_waits_for_no_turn(cluster: Cluster, node: Node) -> None:
    node.holds = lambda _turn: True
    calls = [node.call(("Box", str(key)), "add", 1) for key in range(16)]
    newcomer = cluster.start("n2")
    cluster.until(lambda: newcomer.host.held)
    assert node.host.membership.me.pins
    node.release_turns()
    assert [cluster.outcome(call) for call in calls] == [(OK, 1)] * 16
    assert (len(node.started), len(newcomer.started)) == (16, 0)
    cluster.settle()


def test_casts_keep_their_order_across_a_move(cluster: Cluster, pair: tuple[Node, Node]) -> None:
    old, new = pair
    old.holds = lambda turn: turn.key == "a"
    cast_all(old, *((BOX, "add", number) for number in range(3)))
    cluster.until(lambda: old.host.owner.running)
    move(old, new)
    cast_all(new, (BOX, "add", 3), (neighbour(BOX), "add", 1))
    cluster.until(lambda: cluster.stored(neighbour(BOX)))
    assert ("Box", b"sa") not in new.host.inbox.busy
    old.release_turns()
    cluster.settle()
    assert cluster.stored(BOX) == (0, 1, 2, 3)
    assert [sum(turn.key == "a" for turn in node.started) for node in pair] == [1, 3]


def test_shard_moves_back_during_a_turn(cluster: Cluster, pair: tuple[Node, Node]) -> None:
    old, new = pair
    slow = start_slow_turn(old, old, "add", 1)
    move(old, new)
    waiting = old.call(BOX, "add", 2)
    cluster.run(0.1)
    new.kill()
    old.host.membership.me = old.host.membership.me._replace(leaving=False)
    cluster.until(lambda: shard(BOX) in old.host.owner.epochs and not old.host.membership.me.pins)
    old.release_turns()
    assert [cluster.outcome(call) for call in (slow, waiting)] == [(OK, 1), (OK, 2)]
    assert len(old.started) == 2
    cluster.settle()


def test_pin_ends_with_its_member(cluster: Cluster, pair: tuple[Node, Node]) -> None:
    old, new = pair
    slow = start_slow_turn(old, new, "add", 1)
    move(old, new)
    waiting = new.call(BOX, "add", 2, id=b"x")
    old.kill()
    assert [cluster.outcome(call)[0] for call in (slow, waiting)] == [OK, OK]
    assert sorted(cluster.stored(BOX)) == [1, 2]
    cluster.settle()


def test_finished_turn_stays_pinned_until_its_commit_succeeds(
    cluster: Cluster, pair: tuple[Node, Node]
) -> None:
    old, new = pair
    old.store.reject("commit", writes_box)
    rejected = old.call(BOX, "add", 1)
    cluster.until(lambda: "resolve" in old.store.operations)
    move(old, new)
    waiting = new.call(BOX, "add", 2)
    cluster.run(0.1)
    old.store.repair()
    assert [cluster.outcome(call) for call in (rejected, waiting)] == [(OK, 1), (OK, 2)]
    cluster.settle()


def test_view_is_durable_while_another_member_has_pins(
    cluster: Cluster, pair: tuple[Node, Node]
) -> None:
    old, new = pair
    start_slow_turn(old, old, "add", 1)
    move(old, new)
    views: list[bool] = []
    new.store.reject(
        "view", lambda _version, _member, is_durable, _leases: views.append(is_durable)
    )
    old.release_turns()
    cluster.run(0.3)
    assert (views[0], views[-1]) == (True, False)


@pytest.mark.parametrize("abandons", [False, True])
def test_member_leaves_only_after_its_turns(
    cluster: Cluster, pair: tuple[Node, Node], abandons: bool
) -> None:
    old, new = pair
    slow = start_slow_turn(old, new, "add", 1)
    old.host.is_closed = True
    move(old, new)
    cluster.run(0.3)
    assert not old.writer.has_left
    if abandons:
        old.host.owner.abandon_departing(cluster.now)
        assert old.host.owner.abandoned == list(old.started)
    old.release_turns()
    cluster.until(lambda: old.writer.has_left)
    assert (cluster.outcome(slow), cluster.stored(BOX), len(new.started)) == (
        (OK, 1),
        (1,),
        abandons,
    )


def test_handover_does_not_wait_for_heartbeats(cluster: Cluster, pair: tuple[Node, Node]) -> None:
    old, new = pair
    slow = start_slow_turn(old, old, "add", 1)
    old.begin_leaving()
    for node in pair:
        node.configure(lease=100)
    cluster.until(lambda: len(new.host.held) == 8, 0.2)
    old.release_turns()
    assert cluster.outcome(slow) == (OK, 1)
    cluster.until(lambda: not new.host.membership.pins, 0.1)


def test_rebalance_closes_a_few_shards_at_a_time(
    cluster: Cluster, node: Node, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(SHARDING, "handover", 1)
    monkeypatch.setattr(host, "_HANDOVER_INTERVAL", 0.5)
    newcomer = cluster.start("n2")
    cluster.until(lambda: newcomer.host.held)
    cluster.run(0.3)
    assert len(newcomer.host.held) == 1
    cluster.until(lambda: len(newcomer.host.held) == 2, 1)


def test_evicted_member_abandons_its_turns(cluster: Cluster, node: Node) -> None:
    start_slow_turn(node, node, "add", 1)
    cluster.until(lambda: node.started)
    node.writer.discard("evicted")
    assert node.host.owner.abandoned == list(node.started)
