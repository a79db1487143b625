"""Flow control for large requests, in a simulated cluster."""

import pytest

from meshrt.durable.entities.rules import owner, window
from meshrt.durable.entities.rules.caller import Call
from meshrt.durable.entities.rules.protocol import OK, UNAVAILABLE
from tests.unit.durable.entities.entity_box import BOX, OTHER, ask
from tests.unit.durable.entities.entity_cluster import Cluster, Node

VALUE = bytes(10_000)


@pytest.fixture(autouse=True)
def small_limits(monkeypatch: pytest.MonkeyPatch) -> None:
    """Make room for four values in a window, and for less than one among the small requests."""
    monkeypatch.setattr(window, "WINDOW", 40_000)
    monkeypatch.setattr(owner, "MAX_UNANSWERED", 5000)


def fill(node: Node, count: int = 10, timeout: float = 30) -> list[Call]:
    """Send large requests to entities whose turns do not finish."""
    node.holds = lambda turn: turn.key.isdigit()
    return [node.call(("Box", str(key)), "drop", VALUE, timeout=timeout) for key in range(count)]


def sent(calls: list[Call]) -> int:
    return sum(call.attempt for call in calls)


def test_large_requests_wait_for_room_and_are_sent_once(cluster: Cluster, node: Node) -> None:
    calls = fill(node)
    cluster.run(1)
    assert sent(calls) == 4
    node.holds = lambda _turn: False
    # An answer makes room at once, and not with the next view of the members.
    assert cluster.outcome(calls[0])[0] == OK and sent(calls) > 4
    assert ({cluster.outcome(call)[0] for call in calls}, sent(calls)) == ({OK}, 10)


@pytest.mark.parametrize("size", [0, 1500, 100_000])
def test_requests_of_another_size_do_not_wait(node: Node, size: int) -> None:
    fill(node)
    assert ask(node, "drop", bytes(size))[0] == OK


def test_one_entity_leaves_room_for_the_others(cluster: Cluster, node: Node) -> None:
    node.holds = lambda turn: turn.key == "a"
    calls = [node.call(BOX, "drop", VALUE) for _ in range(10)]
    assert (cluster.outcome(node.call(OTHER, "drop", VALUE))[0], sent(calls)) == (OK, 2)


def test_call_of_a_handler_does_not_wait_for_its_callers(cluster: Cluster, node: Node) -> None:
    fill(node)
    call = node.call(BOX, "drop", VALUE)
    call.is_nested = True
    assert cluster.outcome(call)[0] == OK


def test_waiting_call_times_out_without_an_effect(cluster: Cluster, node: Node) -> None:
    fill(node)
    call = node.call(BOX, "add", VALUE, timeout=1)
    status, text = cluster.outcome(call)
    assert (status, call.attempt) == (UNAVAILABLE, 0) and "other large requests" in text


def test_request_keeps_its_room_after_its_caller_has_given_up(cluster: Cluster, node: Node) -> None:
    for call in fill(node, 4):
        node.host.caller.close(call)
    later = node.call(BOX, "drop", VALUE)
    cluster.run(1)
    assert later.attempt == 0
    node.holds = lambda _turn: False
    assert cluster.outcome(later)[0] == OK


def test_expired_requests_behind_stuck_turns_free_their_room(cluster: Cluster, node: Node) -> None:
    node.holds = lambda turn: turn.key != "a"
    for key in "bc":
        node.call(("Box", key), "get")
        for _ in range(2):
            node.call(("Box", key), "drop", VALUE, timeout=0.2)
    assert ask(node, "drop", VALUE, timeout=2)[0] == OK


@pytest.mark.parametrize("is_killed", [False, True])
def test_lost_connection_frees_the_room(
    cluster: Cluster, pair: tuple[Node, Node], is_killed: bool
) -> None:
    host, caller = pair
    host.holds = lambda _turn: True
    calls = [caller.call(BOX, "add", VALUE) for _ in range(4)]
    cluster.run(0.1)
    if is_killed:
        host.kill()
    else:
        cluster.disconnect(host.name, caller.name)
        cluster.connect(host.name, caller.name)
    host.holds = lambda _turn: False
    assert sorted(cluster.outcome(call) for call in calls) == [(OK, n) for n in range(1, 5)]
    assert not caller.host.caller._windows.in_flight
