"""Remote spawn requests and their failure modes."""

import pytest

from meshrt.cluster.state import effects as do
from meshrt.cluster.state.effects import NOCONNECTION
from meshrt.cluster.terms.primitives import PidTriple
from meshrt.cluster.wire.messages import Exit, Spawn, SpawnReply, WireReason
from tests.unit.cluster.state.node_lab import SETTINGS, FakeConnection, Lab

PEER = "p@h"
FUNCTION = ("worker", 1, "(Int)")
CRASH = WireReason("error", "crash")


def ask(lab: Lab, *, linked: bool) -> tuple[int, Spawn]:
    """Request a spawn on the peer for process 1. Return the key of the call and the request."""
    key = lab.key()
    lab.cluster.spawns.start(key, PEER, 1, linked, FUNCTION, (5,), lab.now)
    (request,) = lab.sent(Spawn)
    return key, request


def reply(lab: Lab, peer: FakeConnection, request: Spawn) -> list[do.Effect]:
    lab.hear(peer, SpawnReply(request.request, True, 50, ""))
    return lab.take()


def test_reply_resolves_the_spawn_once() -> None:
    lab = Lab()
    peer = lab.peer(PEER)
    key, request = ask(lab, linked=False)
    assert request == Spawn(request.request, lab.own(1), False, *FUNCTION, (5,))
    assert reply(lab, peer, request) == [do.Resolve(key, PidTriple(PEER, 1, 50))]
    assert reply(lab, peer, request) == []


def test_link_is_established_before_the_child_can_signal() -> None:
    lab = Lab()
    peer = lab.peer(PEER)
    key, request = ask(lab, linked=True)
    child = PidTriple(PEER, 1, 50)
    lab.hear(peer, SpawnReply(request.request, True, 50, ""), Exit(child, lab.own(1), CRASH, True))
    assert lab.take() == [
        do.AddLink(1, child),
        do.Resolve(key, child),
        do.SignalExit(1, child, CRASH, True),
    ]


def test_rejected_spawn_is_logged_and_returns_no_pid() -> None:
    lab = Lab()
    peer = lab.peer(PEER)
    key, request = ask(lab, linked=True)
    lab.hear(peer, SpawnReply(request.request, False, 0, "no such function"))
    assert lab.take() == [
        do.Report(f"spawn on {PEER} failed: no such function"),
        do.Resolve(key, WireReason("error", "refused: no such function")),
    ]


def test_spawn_on_a_disconnected_node_returns_no_pid() -> None:
    lab = Lab()
    key = lab.key()
    lab.cluster.spawns.start(key, PEER, 1, True, FUNCTION, (), lab.now)
    assert lab.results() == {key: NOCONNECTION}


def test_node_loss_fails_a_pending_spawn() -> None:
    for linked in (False, True):
        lab = Lab()
        peer = lab.peer(PEER)
        key, _ = ask(lab, linked=linked)
        lab.lose(peer)
        assert lab.results() == {key: NOCONNECTION}


def test_linked_child_is_signalled_if_the_requester_exits_before_the_reply() -> None:
    for linked in (False, True):
        lab = Lab()
        peer = lab.peer(PEER)
        _, request = ask(lab, linked=linked)
        lab.cluster.process_exited(1, CRASH, lab.now)
        signal = Exit(lab.own(1), PidTriple(PEER, 1, 50), CRASH, True)
        assert reply(lab, peer, request) == [do.Transmit(peer, signal)] * linked


@pytest.mark.parametrize("linked", [False, True])
def test_child_is_killed_if_the_reply_arrives_after_the_timeout(linked: bool) -> None:
    lab = Lab()
    peer = lab.peer(PEER)
    peer.last_received = 1e9
    key, request = ask(lab, linked=linked)
    lab.wait(SETTINGS.spawn_time)
    assert lab.results() == {key: NOCONNECTION}
    signal = Exit(lab.own(1), PidTriple(PEER, 1, 50), WireReason("killed", "killed"), False)
    assert reply(lab, peer, request) == [do.Transmit(peer, signal)]


def test_withdrawn_spawn_is_never_resolved() -> None:
    lab = Lab()
    peer = lab.peer(PEER)
    key = lab.key()
    number = lab.cluster.spawns.start(key, PEER, 1, False, FUNCTION, (), lab.now)
    assert number is not None
    lab.cluster.spawns.withdraw(number)
    lab.take()
    lab.lose(peer)
    assert lab.results() == {}


def test_incoming_spawn_starts_and_links_a_process() -> None:
    lab = Lab()
    peer = lab.peer(PEER)
    request = Spawn(3, PidTriple(PEER, 1, 9), True, *FUNCTION, (5,))
    lab.hear(peer, request)
    assert lab.take() == [do.StartProcess(peer, request)]
    lab.cluster.link_before_start(peer, request, 2)
    lab.cluster.process_started(peer, request, 2, "")
    assert lab.take() == [do.Transmit(peer, SpawnReply(3, True, 2, ""))]
    # The requester exits before it receives the reply.
    lab.hear(peer, Exit(request.requester, lab.own(2), CRASH, True))
    assert lab.take() == [do.SignalExit(2, request.requester, CRASH, True)]


def test_spawn_with_a_forged_requester_is_rejected() -> None:
    lab = Lab()
    peer = lab.peer(PEER)
    for requester in (PidTriple("x@h", 1, 9), PidTriple(PEER, 2, 9), lab.own(1)):
        lab.hear(peer, Spawn(3, requester, True, *FUNCTION, (5,)))
        assert lab.sent(SpawnReply) == [
            SpawnReply(3, False, 0, "the requester is on a different node")
        ]
