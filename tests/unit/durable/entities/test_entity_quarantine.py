"""Casts and calls that crash their nodes, in a simulated cluster."""

from collections.abc import Callable
from math import inf
from typing import Any

import pytest

from meshrt.durable.entities.rules import (
    quarantine,
)
from meshrt.durable.entities.rules.protocol import OK, RETRY_WINDOW, UNKNOWN
from meshrt.durable.entities.rules.turn import Turn
from meshrt.durable.store.interface import (
    HELD,
    NEVER,
    Commit,
)
from tests.unit.durable.entities.entity_box import (
    BOX,
    OTHER,
    ask,
    cast_all,
)
from tests.unit.durable.entities.entity_cluster import Cluster, Node, behaviour

POISON = (BOX, "add", "poison")


def is_poison(turn: Turn) -> bool:
    return turn.request.handler == "add" and b"poison" in turn.request.data


def restart(node: Node, holds: Callable[[Turn], bool]) -> Node:
    node.kill()
    successor = node.cluster.start(node.name)
    successor.holds = holds
    return successor


def suspects(node: Node, crashes: int, *casts: tuple[Any, ...]) -> Node:
    """Store casts that have survived `crashes` crashes, and return a new node that holds them."""
    node.holds = lambda turn: turn.message is not None
    cast_all(node, *casts)
    node.cluster.select(f"UPDATE _mesh_store_messages SET crashes = {crashes}")
    return restart(node, node.holds)


def test_poison_cast_is_set_aside_after_four_crashes(cluster: Cluster, node: Node) -> None:
    started_at: dict[Turn, float] = {}

    def holds(turn: Turn) -> bool:
        is_slow = cluster.now < started_at.setdefault(turn, cluster.now) + 0.2
        return is_poison(turn) or (str(turn.key).startswith("slow") and is_slow)

    others = [("Box", f"{kind} {number}") for kind in ("slow", "quick") for number in range(4)]
    node.holds = holds
    cast_all(node, (BOX, "add", 1), POISON, (BOX, "add", 2), *((each, "add", 1) for each in others))
    crashes = 0
    while cluster.messages("due") != [(NEVER,), (HELD,)]:
        assert cluster.now < 20
        cluster.tick()
        if any(map(is_poison, node.started)):
            node, crashes = restart(node, holds), crashes + 1
    cluster.until(lambda: not node.leftovers())
    assert (crashes, cluster.stored(BOX)) == (4, (1,))
    assert [cluster.stored(each) for each in others] == [(1,)] * 8
    failure = "the cast add (id 2) failed, and holds back its sender's later casts"
    assert f'Box("a"): {failure}: {quarantine.SET_ASIDE}' in node.log
    assert cluster.messages("crashes") == [(quarantine.MAX_CRASHES,), (0,)]


@pytest.mark.parametrize(("crashes", "running"), [(0, 20), (1, 16), (2, 1)])
def test_each_crash_narrows_the_group_of_suspects(
    cluster: Cluster, node: Node, crashes: int, running: int
) -> None:
    node = suspects(node, crashes, *((("Box", str(key)), "add", 1) for key in range(20)))
    cluster.until(lambda: node.started)
    cluster.run(0.2)
    assert len(node.started) == running
    assert cluster.messages("crashes").count((crashes + 1,)) == running
    node.release_turns()
    cluster.settle()
    assert len(node.started) == 20


def test_call_overtakes_a_suspect_that_waits_for_its_group(cluster: Cluster, node: Node) -> None:
    node = suspects(node, 2, (BOX, "add", 1), (OTHER, "add", 1))
    cluster.until(lambda: node.started)
    waiting = OTHER if next(iter(node.started)).key == "a" else BOX
    assert cluster.outcome(node.call(waiting, "get", timeout=1)) == (OK, ())


def test_suspect_does_not_run_until_its_attempt_is_recorded(cluster: Cluster, node: Node) -> None:
    node = suspects(node, 0, (BOX, "add", 1))
    node.store.reject("commit", lambda commit: commit.crashes)
    node.release_turns()
    cluster.until(lambda: "resolve" in node.store.operations)
    cluster.until(lambda: node.log)
    assert not node.started and cluster.outcome(node.call(OTHER, "get")) == (OK, ())
    cluster.run(0.3)
    assert node.store.operations.count("resolve") < 20
    node.store.repair()
    cluster.settle()
    assert cluster.stored(BOX) == (1,)


def test_failure_resets_the_count_of_crashes(cluster: Cluster, node: Node) -> None:
    node = suspects(node, 2, (BOX, "crash"))
    cluster.until(lambda: node.started)
    text = "the cast crash (id 1) may have caused 3 crashes of its node, and runs again"
    assert node.log == [f'Box("a"): {text}']
    node.release_turns()
    cluster.run(0.3)
    assert cluster.messages("attempts, crashes") == [(1, 0)]


def test_graceful_stop_does_not_count_as_a_crash(cluster: Cluster, node: Node) -> None:
    node = suspects(node, 2, (BOX, "add", 1))
    cluster.until(lambda: node.started)
    node.host.is_closed = True
    cluster.until(lambda: not node.host.held)
    # The grace ends while a commit is in flight.
    node.store.reject("commit", lambda _commit: node.host.owner.abandon_departing(cluster.now))
    cluster.until(lambda: node.writer.has_left)
    assert cluster.messages("crashes") == [(2,)]


def test_attempt_that_never_starts_does_not_count(cluster: Cluster, node: Node) -> None:
    node = suspects(node, 2, (BOX, "add", 1))

    def close(commit: Commit) -> None:
        if commit.crashes:
            node.host.is_closed = True
            node.host.rebalance(cluster.now)

    node.store.reject("commit", close)
    cluster.until(lambda: node.writer.has_left)
    assert (cluster.messages("crashes"), node.started) == ([(2,)], {})


@pytest.mark.parametrize("reason", ["first owner", "released", "sent later", "fetched later"])
def test_attempts_are_recorded_only_after_a_failover(
    cluster: Cluster, node: Node, reason: str
) -> None:
    ask(node, "schedule", 2000 if reason == "sent later" else 300, None, 1)
    if reason == "released":
        node.host.is_closed = True
        cluster.until(lambda: node.writer.has_left)
    if reason != "first owner":
        node = restart(node, node.holds)
    if reason == "fetched later":
        node.host.inbox.is_paused = True
        cluster.until(lambda: node.host.held)
        cluster.tick(31)
        node.host.inbox.is_paused = False
    node.holds = lambda _turn: True
    cluster.until(lambda: node.host.owner.running)
    assert cluster.messages("crashes") == [(0,)]


def test_count_of_crashes_applies_without_a_failover(cluster: Cluster, node: Node) -> None:
    ask(node, "schedule", 100, None, 1)
    cluster.select("UPDATE _mesh_store_messages SET crashes = 2")
    node.holds = lambda _turn: True
    cluster.until(lambda: node.host.owner.running)
    assert cluster.messages("crashes") == [(3,)]


# Calls.


def start_caller(cluster: Cluster, hosts: int) -> tuple[Node, list[Node]]:
    """Return a node that hosts no `Box`, and nodes on which no turn finishes."""
    nodes = [cluster.start(f"n{number}") for number in range(hosts)]
    caller = cluster.start("caller", behaviour("Other", ()))
    for node in nodes:
        node.holds = lambda _turn: True
    cluster.run(0.8)
    return caller, nodes


def test_call_fails_after_it_has_crashed_two_owners(cluster: Cluster) -> None:
    caller, nodes = start_caller(cluster, 3)
    call = caller.call(*POISON)
    while call.status is None:
        cluster.tick()
        for node in [node for node in cluster.nodes.values() if node.started]:
            node.kill()
    text = "2 nodes failed while they had the call, which may be the cause"
    assert (call.status, call.value, call.has_crashed_owners) == (UNKNOWN, text, True)
    assert sum(bool(node.started) for node in nodes) == 2
    cluster.settle()


def test_lost_connections_to_one_owner_count_once(cluster: Cluster) -> None:
    caller, (node,) = start_caller(cluster, 1)
    call = caller.call(BOX, "add", 1)
    for _ in range(3):
        cluster.connect("caller", node.name)
        cluster.run(0.05)
    restart(node, lambda _turn: False)
    assert (cluster.outcome(call), call.attempt > 3) == ((OK, 1), True)


def test_calls_of_a_failed_owner_are_resent_gradually(cluster: Cluster) -> None:
    caller, (node,) = start_caller(cluster, 1)
    calls = [caller.call(("Box", str(key)), "add", 1) for key in range(12)]
    cluster.until(lambda: len(node.started) == 12)
    node = restart(node, node.holds)
    cluster.until(lambda: node.started)
    counts = []
    for seconds in (0.1, 0.2, 0.2):
        cluster.run(seconds)
        counts.append(len(node.started))
    assert counts == [1, 2, 4]
    # Neither a new call nor a closed one takes part.
    caller.host.caller.close(calls.pop())
    caller.call(BOX, "get")
    cluster.until(lambda: any(turn.key == "a" for turn in node.started), 0.1)
    node.release_turns()
    assert [cluster.outcome(call) for call in calls] == [(OK, 1)] * 11
    cluster.settle()
    assert len(node.started) == 12


def test_call_is_not_resent_after_the_retry_window(cluster: Cluster) -> None:
    caller, (node,) = start_caller(cluster, 1)
    call = caller.call(BOX, "add", 1, timeout=inf)
    for _ in range(2):
        cluster.run(0.1)
        assert call.status is None
        cluster.tick(RETRY_WINDOW * 0.6)
        cluster.connect("caller", node.name)
    cluster.until(lambda: call.status, 1)
    assert (call.status, call.value) == (UNKNOWN, "the owner did not reply")


def test_cast_from_a_fast_clock_is_a_suspect(cluster: Cluster, node: Node) -> None:
    node.skew = 3_600_000
    node = suspects(node, 0, POISON)
    cluster.until(lambda: node.started)
    assert cluster.messages("crashes") == [(1,)]
