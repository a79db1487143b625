"""Remote function calls and their failure modes."""

from __future__ import annotations

import pytest

from meshrt.node.state import effects as do
from meshrt.node.wire.messages import Call, CallReply
from tests.unit.node_state.node_lab import NAME, FakeConnection, Lab

PEER = "p@h"
FUNCTION = ("work", 1, "(Int)", "String")
TIMEOUT = 3.0


def ask(lab: Lab, node: str = PEER) -> tuple[int, Call]:
    """Simulate `Node.call`, and return the key of the call and the request message."""
    key = lab.key()
    lab.cluster.call(key, node, 1, FUNCTION, (5,), TIMEOUT, lab.now)
    for effect in lab.take():
        if isinstance(effect, do.StartCall):
            return key, effect.call
        if isinstance(effect, do.Transmit) and isinstance(effect.message, Call):
            return key, effect.message
    raise AssertionError("no request was sent")


def failure(text: str) -> CallReply:
    return CallReply(0, False, None, text)


@pytest.mark.parametrize("reply", [(True, "five", ""), (False, None, "panic: five")])
def test_reply_resolves_the_call_once(reply: tuple[bool, object, str]) -> None:
    lab = Lab()
    peer = lab.peer(PEER)
    key, request = ask(lab)
    assert request == Call(request.request, 1, *FUNCTION, (5,))
    answer = CallReply(request.request, *reply)
    lab.hear(peer, answer)
    assert lab.take() == [do.Resolve(key, answer)]
    lab.hear(peer, answer)
    assert lab.take() == []


def test_call_to_a_disconnected_node_returns_noconnection() -> None:
    lab = Lab()
    key = lab.key()
    assert lab.cluster.call(key, PEER, 1, FUNCTION, (5,), TIMEOUT, lab.now) is None
    assert lab.results() == {key: failure("noconnection")}


def test_node_loss_fails_a_pending_call() -> None:
    lab = Lab()
    peer, other = lab.peer(PEER), lab.peer("q@h")
    key, _ = ask(lab)
    lab.lose(other)
    assert lab.results() == {}
    lab.lose(peer)
    assert lab.results() == {key: failure("noconnection")}


def test_reply_after_the_timeout_is_dropped() -> None:
    lab = Lab()
    peer = lab.peer(PEER)
    key, request = ask(lab)
    lab.wait(TIMEOUT - 0.5)
    assert lab.results() == {}
    lab.wait(0.5)
    assert lab.results() == {key: failure("timeout")}
    lab.hear(peer, CallReply(request.request, True, "five", ""))
    assert lab.take() == []


def test_reply_from_a_different_peer_is_ignored() -> None:
    lab = Lab()
    peer = lab.peer(PEER)
    other: FakeConnection = lab.peer("q@h")
    key, request = ask(lab)
    answer = CallReply(request.request, True, "five", "")
    lab.hear(other, answer)
    assert lab.take() == []
    lab.hear(peer, answer)
    assert lab.results() == {key: answer}


def test_withdrawn_call_is_never_resolved() -> None:
    lab = Lab()
    peer = lab.peer(PEER)
    number = lab.cluster.call(lab.key(), PEER, 1, FUNCTION, (), TIMEOUT, lab.now)
    assert number is not None
    lab.cluster.withdraw_call(number)
    lab.take()
    lab.lose(peer)
    assert lab.results() == {}


def test_incoming_call_is_started_and_replied_to() -> None:
    lab = Lab()
    peer = lab.peer(PEER)
    request = Call(3, 1, *FUNCTION, (5,))
    lab.hear(peer, request)
    assert lab.take() == [do.StartCall(peer, request)]
    answer = CallReply(3, True, "five", "")
    lab.cluster.call_ended(peer, answer)
    assert lab.take() == [do.Transmit(peer, answer)]


def test_call_to_the_local_node_needs_no_connection() -> None:
    lab = Lab()
    key, request = ask(lab, NAME)
    answer = CallReply(request.request, True, "five", "")
    lab.cluster.call_ended(None, answer)
    assert lab.take() == [do.Resolve(key, answer)]
    key, _ = ask(lab, NAME)
    lab.wait(TIMEOUT)
    assert lab.results() == {key: failure("timeout")}


def test_call_to_the_local_node_fails_when_the_node_stops() -> None:
    lab = Lab()
    key, _ = ask(lab, NAME)
    lab.cluster.stop("test", lab.now)
    assert lab.results() == {key: failure("noconnection")}
