"""Pending remote calls and their failure modes."""

from math import inf

import pytest

from meshrt.cluster.node import api
from meshrt.cluster.state import effects as do
from meshrt.cluster.state.calls import DISCONNECTED, TIMED_OUT
from meshrt.cluster.wire.messages import Call, CallReply, CallStatus, Request, Send
from meshrt.process.core.function_references import identified
from meshrt.process.core.process import Process
from meshrt.process.core.spawning import spawn
from tests.unit.cluster.state.node_lab import CREATION, NAME, FakeConnection, Lab
from tests.unit.cluster.state.scripted_peers import Line, Steps, with_peers

PEER = "p@h"
FUNCTION = ("work", 1, "(Int)", "String")
TIMEOUT = 3.0


def ask(lab: Lab, node: str = PEER, timeout: float = TIMEOUT) -> int:
    """Record a call to `node` as pending, and return its key."""
    key = lab.key()
    lab.cluster.calls.expect(key, lab.cluster.sessions.find(node), lab.now + timeout)
    return key


@pytest.mark.parametrize(
    "reply", [(CallStatus.OK, "five", ""), (CallStatus.FAILED, None, "panic: five")]
)
def test_reply_resolves_the_call_once(reply: tuple[CallStatus, object, str]) -> None:
    lab = Lab()
    peer = lab.peer(PEER)
    key = ask(lab)
    answer = CallReply(key, *reply)
    lab.hear(peer, answer)
    assert lab.take() == [do.Resolve(key, answer)]
    lab.hear(peer, answer)
    assert lab.take() == []


def test_node_loss_fails_a_pending_call() -> None:
    lab = Lab()
    peer, other = lab.peer(PEER), lab.peer("q@h")
    key = ask(lab)
    lab.lose(other)
    assert lab.results() == {}
    lab.lose(peer)
    assert lab.results() == {key: DISCONNECTED}


def test_reply_after_the_timeout_is_dropped() -> None:
    lab = Lab()
    peer = lab.peer(PEER)
    key = ask(lab)
    lab.wait(TIMEOUT - 0.5)
    assert lab.results() == {}
    lab.wait(0.5)
    assert lab.results() == {key: TIMED_OUT}
    lab.hear(peer, CallReply(key, CallStatus.OK, "five", ""))
    assert lab.take() == []


def test_reply_from_a_different_peer_is_ignored() -> None:
    lab = Lab()
    peer = lab.peer(PEER)
    other: FakeConnection = lab.peer("q@h")
    key = ask(lab)
    answer = CallReply(key, CallStatus.OK, "five", "")
    lab.hear(other, answer)
    assert lab.take() == []
    lab.hear(peer, answer)
    assert lab.results() == {key: answer}


def test_call_without_a_timeout_waits_until_the_node_is_lost() -> None:
    lab = Lab()
    peer = lab.peer(PEER)
    key = ask(lab, timeout=inf)
    assert lab.cluster.calls.next_deadline() is None
    lab.lose(peer)
    assert lab.results() == {key: DISCONNECTED}


def test_finished_calls_neither_accumulate_nor_hide_a_pending_one() -> None:
    lab = Lab()
    peer = lab.peer(PEER)
    slow = ask(lab)
    for _ in range(1000):
        lab.hear(peer, CallReply(ask(lab), CallStatus.OK, "five", ""))
    assert len(lab.results()) == 1000
    assert len(lab.cluster.calls._deadlines) < 100
    lab.wait(TIMEOUT)
    assert lab.results() == {slow: TIMED_OUT}


def test_incoming_calls_bypass_the_state_machine_in_order() -> None:
    lab = Lab()
    peer = lab.peer(PEER)
    call = Call(3, 1, *FUNCTION, (5,))
    request = Request(4, 1, 2, CREATION, "Main.Till", "peek", "() -> Int", ())
    lab.hear(peer, call, Send(2, CREATION, "between"), request)
    assert lab.served == [(peer, call), (peer, request)]
    assert lab.take() == []


def test_peer_cannot_answer_a_call_to_the_local_node() -> None:
    lab = Lab()
    peer = lab.peer(PEER)
    key = ask(lab, NAME)
    lab.hear(peer, CallReply(key, CallStatus.OK, "five", ""))
    assert lab.take() == []
    assert lab.cluster.calls.finish(None, key)
    assert not lab.cluster.calls.finish(None, key)


def test_call_to_the_local_node_times_out() -> None:
    lab = Lab()
    key = ask(lab, NAME)
    lab.wait(TIMEOUT)
    assert lab.results() == {key: TIMED_OUT}


def test_call_to_the_local_node_fails_when_the_node_stops() -> None:
    lab = Lab()
    key = ask(lab, NAME)
    lab.cluster.stop("test", lab.now)
    assert lab.results() == {key: DISCONNECTED}


def test_call_has_the_types_of_messages() -> None:
    key = "<sent> for T1"
    expected = (1, ((key, ("value", "DateTime")),))

    def test(me: Process, _node: object, _hung: Line, peer: Line) -> Steps:
        function = identified(lambda _: "", FUNCTION, (), (key,), "DateTime")
        spawn(api.call, peer.peer.name, 60, function, (1,))
        while not any(isinstance(sent, Call) for sent in peer.sent):
            yield me.yield_turn()
        assert [sent.args for sent in peer.sent if isinstance(sent, Call)] == [expected]

    with_peers(test)
