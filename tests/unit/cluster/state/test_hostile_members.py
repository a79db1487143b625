"""Resource limits that protect a node from a malicious or faulty member.

A member knows the cookie, so it may run any public function. These tests cover the other ways in
which it could exhaust the node's resources.
"""

from typing import Any

import pytest

from meshrt.cluster.remote.remote_pid import MAX_REASON_LENGTH, reason_from_wire, text_to_wire
from meshrt.cluster.state import effects as do
from meshrt.cluster.state import name_locks
from meshrt.cluster.state.membership import MAX_DIALS
from meshrt.cluster.state.name_locks import NameLocks
from meshrt.cluster.state.name_table import MAX_NAME_LENGTH
from meshrt.cluster.state.session import Outcome
from meshrt.cluster.wire.messages import (
    HomeReply,
    LostPeer,
    Meshed,
    PeerList,
    Ping,
    Pong,
    RegisterAtHome,
    RegisterCommit,
    RegisterRequest,
    RegisterVote,
    RegistrySync,
    WireReason,
)
from tests.unit.cluster.state.node_lab import FakeConnection, Lab, entry

NO_ROUTER: Any = None
LONG = "x" * (MAX_NAME_LENGTH + 1)


def test_name_length_limit_applies_to_every_message_type() -> None:
    lab = Lab()
    z = lab.peer("z@h")
    lab.hear(z, RegisterAtHome(1, LONG, 1))
    assert lab.sent(HomeReply, z) == [HomeReply(1, 1)]
    lab.hear(z, RegisterCommit(2, entry(LONG, "z@h")), RegisterCommit(3, entry("é" * 2049, "z@h")))
    lab.peer("y@h", 1, entry(LONG, "y@h"))
    assert lab.names() == {}
    lab.hear(z, RegisterRequest(4, entry(LONG, "z@h"), True))
    assert lab.sent(RegisterVote, z) == [RegisterVote(4, False)]
    # A name at the limit is accepted, since a snapshot chunk of 1,024 such names fits in a message.
    lab.hear(z, RegisterCommit(5, entry("x" * MAX_NAME_LENGTH, "z@h")))
    assert len(lab.names()) == 1


def test_locks_and_wait_queues_are_limited(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(name_locks, "MAX_LOCKS", 3)
    monkeypatch.setattr(name_locks, "MAX_WAITING", 2)
    table = NameLocks()
    assert [table.acquire(f"n{i}", ("z@h", i), wait=True) for i in range(5)] == [
        True,
        True,
        True,
        False,
        False,
    ]
    assert [table.acquire("n0", ("y@h", i), wait=True) for i in range(3)] == [None, None, False]
    # A repeated request does not take a second position in the queue.
    assert table.acquire("n0", ("y@h", 0), wait=True) is None
    assert table.release("n0", ("z@h", 0)) == ("y@h", 0)
    assert table.release("n0", ("y@h", 0)) == ("y@h", 1)
    assert table.release("n0", ("y@h", 1)) is None
    assert table.acquire("n9", ("y@h", 9), wait=True) is True


def test_invalid_node_names_in_lost_peer_messages_are_ignored() -> None:
    lab = Lab()
    z = lab.peer("z@h")
    lab.hear(z, LostPeer("x" * 100_000, 0), LostPeer("no name", 0), LostPeer("real@h", 0))
    assert lab.cluster._membership._announced == {"real@h"}


def dials(lab: Lab) -> list[do.Dial]:
    lab.wait(0.0)
    return lab.every(do.Dial)


def test_concurrent_dials_from_a_peer_list_are_limited() -> None:
    lab = Lab()
    peer = lab.peer("p@h")
    lab.hear(peer, PeerList(tuple(f"n{i}@h" for i in range(MAX_DIALS + 30))))
    first = dials(lab)
    assert len(first) == MAX_DIALS
    assert dials(lab) == []
    # An explicit `Node.connect` is exempt from the limit on automatic dials.
    lab.connect("mine@h")
    assert [dial.name for dial in dials(lab)] == ["mine@h"]
    for dial in first[:10]:
        lab.cluster.sessions.dial_failed(dial.name, dial.attempt, Outcome.NO_ANSWER, "", lab.now)
    following = dials(lab)
    assert len(following) == 10
    assert not {dial.name for dial in following} & {dial.name for dial in first}
    # Successful dials also free their slots.
    for dial in first[10:20]:
        connection = FakeConnection(dial.name, 1, lab.now, dialled=True)
        lab.cluster.connection_up(connection, lab.now)
        lab.hear(connection, RegistrySync((), True), Meshed())
    assert len(dials(lab)) == 10


def test_queued_dials_are_eventually_started() -> None:
    lab = Lab()
    names = {f"n{i}@h" for i in range(3 * MAX_DIALS)}
    lab.hear(lab.peer("p@h"), PeerList(tuple(sorted(names))))
    seen = set()
    for _ in range(3):
        for dial in dials(lab):
            seen.add(dial.name)
            lab.cluster.sessions.dial_failed(
                dial.name, dial.attempt, Outcome.NO_ANSWER, "", lab.now
            )
    assert seen == names


def test_pongs_are_not_queued_while_the_send_queue_is_full() -> None:
    lab = Lab()
    peer = lab.peer("p@h")
    peer.full = True
    lab.hear(peer, *(Ping(i) for i in range(1000)))
    assert lab.sent(Pong) == []
    peer.full = False
    lab.hear(peer, Ping(7))
    assert lab.sent(Pong) == [Pong(7)]


def test_incoming_exit_reasons_are_truncated_and_validated() -> None:
    reason: Any = reason_from_wire(WireReason("error", "x" * 1_000_000), NO_ROUTER)
    assert len(reason.text) == MAX_REASON_LENGTH
    assert reason_from_wire(WireReason("made up", "x"), NO_ROUTER).kind == "error"


def test_outgoing_exit_reasons_are_truncated_and_sanitized() -> None:
    assert text_to_wire("an end") == "an end"
    assert text_to_wire("grüße") == "grüße"
    assert text_to_wire("half \ud800") == "half ?"
    long = "x" * (MAX_REASON_LENGTH + 1)
    cut = text_to_wire(long)
    assert cut == "x" * (MAX_REASON_LENGTH - 1) + "…"
    # The truncated string is cached, so that all recipients share it.
    assert text_to_wire(long) is cut
