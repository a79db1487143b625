"""The global name registration protocol.

A vote decides each registration. The process's home node owns the entry, and removes it when the
process exits.
"""

import pytest

from meshrt.cluster.state import effects as do
from meshrt.cluster.state.name_ballots import Ballot, Ballots
from meshrt.cluster.terms.primitives import PidTriple
from meshrt.cluster.wire.messages import (
    HomeReply,
    Message,
    RegisterAbort,
    RegisterAtHome,
    RegisterCommit,
    Registered,
    RegisterRequest,
    RegisterVote,
    RegistrySync,
    Unregister,
    UnregisterAtHome,
    WireReason,
)
from tests.unit.cluster.state.node_lab import CREATION, NAME, SETTINGS, FakeConnection, Lab, entry

LOW, HIGH = "a@h", "z@h"
NORMAL = WireReason("normal", "normal")


def grant(lab: Lab, peer: FakeConnection) -> RegisterRequest:
    """Grant the pending vote request on behalf of `peer`, and return the request."""
    (request,) = lab.sent(RegisterRequest, peer)
    lab.hear(peer, RegisterVote(request.ballot, True))
    return request


# ------------------------------------------------------------------- single node


def test_registration_is_immediate_without_peers() -> None:
    lab = Lab()
    first, second = lab.register("svc", 1), lab.register("svc", 2)
    assert lab.results() == {first: 0, second: 1}
    assert lab.cluster.whereis("svc") == lab.own(1)
    assert lab.names() == {"svc": lab.own(1)}


@pytest.mark.parametrize(("name", "number"), [("", 1), ("svc", 99)])
def test_empty_name_or_dead_process_is_rejected(name: str, number: int) -> None:
    lab = Lab()
    key = lab.register(name, number)
    assert lab.results() == {key: 1}


def test_pid_from_an_earlier_incarnation_is_rejected() -> None:
    lab = Lab()
    key = lab.key()
    lab.cluster.names.register("svc", PidTriple(NAME, CREATION - 1, 1), key, lab.now)
    assert lab.results() == {key: 1}


def test_names_are_removed_when_their_process_exits() -> None:
    lab = Lab()
    lab.register("one", 1)
    lab.register("two", 1)
    lab.register("other", 2)
    lab.alive.discard(1)
    lab.cluster.process_exited(1, NORMAL, lab.now)
    assert lab.names() == {"other": lab.own(2)}


def test_unregister_frees_the_name() -> None:
    lab = Lab()
    lab.register("svc", 1)
    lab.take()
    first, second = lab.key(), lab.key()
    lab.cluster.names.unregister("svc", first, lab.now)
    lab.cluster.names.unregister("svc", second, lab.now)
    assert lab.results() == {first: 0, second: 1}
    again = lab.register("svc", 2)
    assert lab.results() == {again: 0}


def test_names_registered_before_start_adopt_the_new_node_name() -> None:
    lab = Lab()
    lab.cluster.stop("test", lab.now)
    key = lab.key()
    lab.cluster.names.register("svc", lab.cluster.own_pid(1), key, lab.now)
    lab.take()
    lab.cluster.start("n@h", 7, lab.now)
    assert lab.cluster.whereis("svc") == PidTriple("n@h", 7, 1)
    peer = lab.connection(LOW)
    (sync,) = lab.sent(RegistrySync, peer)
    assert [item.pid for item in sync.entries] == [PidTriple("n@h", 7, 1)]


# -------------------------------------------------------------------- registering


def test_register_returns_after_all_peers_vote_and_acknowledge() -> None:
    lab = Lab()
    low, high = lab.peer(LOW), lab.peer(HIGH)
    key = lab.register("svc", 1)
    # The node with the lowest name votes first, and queues competing requests. The others follow.
    (request,) = lab.sent(RegisterRequest)
    assert request.wait
    lab.hear(low, RegisterVote(request.ballot, True))
    (request,) = lab.sent(RegisterRequest, high)
    assert not request.wait
    assert lab.cluster.whereis("svc") is None
    lab.hear(high, RegisterVote(request.ballot, True))
    commits = lab.sent(RegisterCommit)
    assert [commit.entry.name for commit in commits] == ["svc", "svc"]
    lab.hear(low, Registered(request.ballot))
    assert lab.results() == {}
    lab.hear(high, Registered(request.ballot))
    assert lab.results() == {key: 0}


def test_registering_a_known_name_fails_immediately() -> None:
    lab = Lab()
    lab.peer(LOW, 1, entry("svc", LOW))
    key = lab.register("svc", 1)
    assert lab.results() == {key: 1}


def test_registration_aborts_when_the_owner_votes_against_it() -> None:
    lab = Lab()
    low, high = lab.peer(LOW), lab.peer(HIGH)
    key = lab.register("svc", 1)
    request = grant(lab, low)
    (asked,) = lab.sent(RegisterRequest, high)
    # The peer committed its own registration before it voted, so the commit arrives first.
    lab.hear(high, RegisterCommit(9, entry("svc", HIGH)))
    lab.hear(high, RegisterVote(asked.ballot, False, entry("svc", HIGH)))
    effects = lab.take()
    assert do.Resolve(key, 1) in effects
    aborts = [e.message for e in effects if isinstance(e, do.Transmit)]
    assert RegisterAbort(request.ballot, "svc") in aborts
    assert lab.cluster.whereis("svc") == PidTriple(HIGH, 1, 1)


def test_registration_retries_when_another_attempt_holds_the_lock() -> None:
    lab = Lab()
    low, high = lab.peer(LOW), lab.peer(HIGH)
    key = lab.register("svc", 1)
    first = grant(lab, low)
    (asked,) = lab.sent(RegisterRequest, high)
    lab.hear(high, RegisterVote(asked.ballot, False, None))
    assert {abort.ballot for abort in lab.sent(RegisterAbort)} == {first.ballot}
    lab.wait(1.0)
    second = grant(lab, low)
    assert second.ballot != first.ballot
    grant(lab, high)
    for peer in (low, high):
        lab.hear(peer, Registered(second.ballot))
    assert lab.results() == {key: 0}


def test_late_vote_for_an_earlier_attempt_is_ignored() -> None:
    lab = Lab()
    low, high, third = lab.peer(LOW), lab.peer(HIGH), lab.peer("t@h")
    lab.register("svc", 1)
    first = grant(lab, low)
    lab.hear(high, RegisterVote(first.ballot, False, None))
    lab.take()
    lab.wait(1.0)
    second = grant(lab, low)
    # `third` granted the first attempt, which has since been aborted.
    lab.hear(third, RegisterVote(first.ballot, True))
    lab.hear(high, RegisterVote(second.ballot, True))
    assert lab.sent(RegisterCommit) == []
    lab.hear(third, RegisterVote(second.ballot, True))
    assert len(lab.sent(RegisterCommit)) == 3


def test_vote_of_a_lost_node_is_not_required() -> None:
    lab = Lab()
    low, high = lab.peer(LOW), lab.peer(HIGH)
    key = lab.register("svc", 1)
    lab.take()
    lab.lose(low)
    (request,) = lab.sent(RegisterRequest, high)
    lab.lose(high)
    assert lab.results() == {key: 0}
    assert request.entry.pid == lab.own(1)


def test_registration_times_out_without_a_majority() -> None:
    lab = Lab()
    peer = lab.peer(LOW)
    peer.last_received = 1e9
    key = lab.register("svc", 1)
    lab.take()
    lab.wait(SETTINGS.register_time)
    effects = lab.take()
    assert do.Resolve(key, 2) in effects
    text = "global name svc undecided after 5 s: no response from a@h"
    assert do.Report(text) in effects


def test_majority_does_not_wait_for_an_unresponsive_peer() -> None:
    lab = Lab()
    silent, high = lab.peer(LOW), lab.peer(HIGH)
    key = lab.register("svc", 1)
    lab.take()
    for _ in range(3):
        lab.wait(0.9)
        high.last_received = lab.now
    # The request went to the unresponsive peer first, and then fell back to the next peer.
    grant(lab, high)
    commits = [e for e in lab.every(do.Transmit) if isinstance(e.message, RegisterCommit)]
    assert {commit.connection for commit in commits} == {silent, high}
    (ballot,) = {e.message.ballot for e in commits if isinstance(e.message, RegisterCommit)}
    lab.hear(high, Registered(ballot))
    assert lab.results() == {key: 0}


def test_node_that_joins_during_a_vote_is_included() -> None:
    lab = Lab()
    low = lab.peer(LOW)
    key = lab.register("svc", 1)
    (request,) = lab.sent(RegisterRequest)
    high = lab.peer(HIGH)
    lab.hear(low, RegisterVote(request.ballot, True))
    # `high` joined after the attempt started, so it votes in the second phase.
    (asked,) = lab.sent(RegisterRequest, high)
    lab.hear(high, RegisterVote(asked.ballot, True))
    assert len(lab.sent(RegisterCommit)) == 2
    lab.hear(low, Registered(asked.ballot))
    lab.hear(high, Registered(asked.ballot))
    assert lab.results() == {key: 0}


def test_registration_aborts_if_the_process_exits_during_the_vote() -> None:
    lab = Lab()
    low = lab.peer(LOW)
    key = lab.register("svc", 1)
    (request,) = lab.sent(RegisterRequest)
    lab.alive.discard(1)
    lab.cluster.process_exited(1, NORMAL, lab.now)
    effects = lab.take()
    assert do.Resolve(key, 1) in effects
    assert do.Transmit(low, RegisterAbort(request.ballot, "svc")) in effects
    lab.hear(low, RegisterVote(request.ballot, True))
    assert lab.take() == []


def test_ballots_can_be_removed_during_iteration() -> None:
    ballots = Ballots()
    for number in (1, 2, 3):
        ballots.add(Ballot(number, entry("svc", NAME), lambda _code: None, 0.0))
    seen = []
    for ballot in ballots.of_process(entry("svc", NAME).pid.number):
        seen.append(ballot.number)
        ballots.remove(ballot)
        if ballot.number == 1:
            other = ballots.get(2)
            assert other is not None
            ballots.remove(other)
    assert seen == [1, 3]


# -------------------------------------------------------------------------- voting


def ask(lab: Lab, peer: FakeConnection, ballot: int, *, wait: bool = True) -> list[RegisterVote]:
    """Request this node's vote on `svc` on behalf of `peer`, and return any votes sent back."""
    lab.hear(peer, RegisterRequest(ballot, entry("svc", peer.peer.name), wait))
    return lab.sent(RegisterVote, peer)


def test_vote_is_granted_to_one_attempt_at_a_time() -> None:
    lab = Lab()
    y, z = lab.peer("y@h"), lab.peer("z@h")
    assert ask(lab, y, 1) == [RegisterVote(1, True)]
    assert ask(lab, z, 1, wait=False) == [RegisterVote(1, False)]
    assert ask(lab, z, 2) == []
    lab.hear(y, RegisterAbort(1, "svc"))
    assert lab.sent(RegisterVote, z) == [RegisterVote(2, True)]


def test_queued_request_is_denied_once_the_name_is_taken() -> None:
    lab = Lab()
    y, z = lab.peer("y@h"), lab.peer("z@h")
    ask(lab, y, 1)
    ask(lab, z, 2)
    lab.hear(y, RegisterCommit(1, entry("svc", "y@h")))
    effects = [e.message for e in lab.every(do.Transmit)]
    assert Registered(1) in effects
    assert RegisterVote(2, False, entry("svc", "y@h")) in effects
    assert ask(lab, z, 3) == [RegisterVote(3, False, entry("svc", "y@h"))]


def test_locks_of_a_lost_node_are_released() -> None:
    lab = Lab()
    y, z = lab.peer("y@h"), lab.peer("z@h")
    ask(lab, y, 1)
    ask(lab, y, 2)
    assert ask(lab, z, 3) == []
    lab.lose(y)
    assert lab.sent(RegisterVote, z) == [RegisterVote(3, True)]
    key = lab.register("svc", 1)
    lab.take()
    lab.hear(z, RegisterAbort(3, "svc"))
    assert len(lab.sent(RegisterRequest, z)) == 1
    assert key not in lab.results()


def test_local_attempt_queues_after_a_remote_attempt() -> None:
    """This node has the lowest name, so both attempts contend for its lock."""
    lab = Lab()
    z = lab.peer("z@h")
    assert ask(lab, z, 1) == [RegisterVote(1, True)]
    key = lab.register("svc", 1)
    assert lab.take() == []
    lab.hear(z, RegisterCommit(1, entry("svc", "z@h")))
    assert lab.results() == {key: 1}


# ----------------------------------------------------------------------- replicas


def test_only_the_home_node_can_add_or_remove_an_entry() -> None:
    lab = Lab()
    y, z = lab.peer("y@h"), lab.peer("z@h", 1, entry("svc", "z@h", registration=4))
    assert lab.cluster.whereis("svc") == PidTriple("z@h", 1, 1)
    # A third node cannot change another node's entries.
    lab.hear(y, RegisterCommit(1, entry("other", "z@h")))
    lab.hear(y, Unregister(0, "svc", 4))
    assert list(lab.names()) == ["svc"]
    # A stale removal does not affect a newer registration.
    lab.hear(z, RegisterCommit(2, entry("svc", "z@h", registration=5)), Unregister(0, "svc", 4))
    assert list(lab.names()) == ["svc"]
    lab.hear(z, Unregister(9, "svc", 5))
    assert lab.sent(Registered, z)[-1] == Registered(9)
    assert lab.names() == {}


def test_entry_from_another_incarnation_is_ignored() -> None:
    lab = Lab()
    lab.peer("z@h", 2, entry("svc", "z@h"))
    assert lab.names() == {}


def test_snapshot_does_not_resurrect_names_of_a_lost_node() -> None:
    lab = Lab()
    z = lab.peer("z@h", 1, entry("svc", "z@h"))
    lab.lose(z)
    assert lab.names() == {}
    # Another peer may still have the entry, but a snapshot counts only for the sender's processes.
    lab.peer("y@h", 1, entry("svc", "z@h"))
    assert lab.names() == {}
    lab.peer("z@h", 1)
    assert lab.names() == {}


def test_names_of_a_lost_node_are_removed_without_a_broadcast() -> None:
    lab = Lab()
    lab.peer("y@h", 1, entry("mine", "y@h"))
    z = lab.peer("z@h", 1, entry("svc", "z@h"))
    lab.lose(z)
    assert list(lab.names()) == ["mine"]
    assert lab.sent(Unregister) == []


def test_large_snapshot_is_sent_in_chunks() -> None:
    lab = Lab()
    for i in range(2500):
        lab.register(f"name {i}", 1)
    lab.take()
    peer = lab.connection(HIGH)
    pieces = lab.sent(RegistrySync, peer)
    assert [(len(piece.entries), piece.last) for piece in pieces] == [
        (1024, False),
        (1024, False),
        (452, True),
    ]


# ---------------------------------------------------------------------- conflicts


def test_newer_local_registration_loses_on_merge() -> None:
    lab = Lab()
    lab.register("svc", 1)
    lab.take()
    old = lab.connection(HIGH)
    lab.take()
    lab.hear(old, RegistrySync((entry("svc", HIGH, time=1),), True))
    effects = lab.take()
    assert do.Notify(1, "global_conflict", "svc") in effects
    assert [e for e in effects if isinstance(e, do.Transmit) and isinstance(e.message, Unregister)]
    assert [e for e in effects if isinstance(e, do.Report) and "svc" in e.text]
    assert lab.cluster.whereis("svc") == PidTriple(HIGH, 1, 1)


def test_older_local_registration_wins_on_merge() -> None:
    lab = Lab()
    lab.register("svc", 1)
    lab.take()
    late = entry("svc", HIGH, registration=8, time=2**62)
    young = lab.peer(HIGH, 1, late)
    assert lab.cluster.whereis("svc") == lab.own(1)
    # The other node withdraws its losing entry, which does not affect the winner.
    lab.hear(young, Unregister(0, "svc", 8))
    assert lab.cluster.whereis("svc") == lab.own(1)


def test_conflict_resolution_does_not_depend_on_arrival_order() -> None:
    for homes in (("y@h", "z@h"), ("z@h", "y@h")):
        lab = Lab()
        for home in homes:
            lab.peer(home, 1, entry("svc", home, time=5))
        assert lab.cluster.whereis("svc") == PidTriple("y@h", 1, 1)


# ------------------------------------------------------ forwarding to the home node


def test_registering_a_remote_pid_is_forwarded_to_its_home_node() -> None:
    lab = Lab()
    z = lab.peer("z@h")
    key = lab.key()
    lab.cluster.names.register("svc", PidTriple("z@h", 1, 5), key, lab.now)
    (request,) = lab.sent(RegisterAtHome)
    assert (request.name, request.number) == ("svc", 5)
    lab.hear(z, HomeReply(request.request, 0))
    assert lab.results() == {key: 0}
    for pid in (PidTriple("z@h", 9, 5), PidTriple("x@h", 1, 5)):
        key = lab.key()
        lab.cluster.names.register("svc", pid, key, lab.now)
        assert lab.results() == {key: 1}


def test_forwarded_request_is_undecided_if_the_home_node_is_lost_or_unresponsive() -> None:
    lab = Lab()
    z = lab.peer("z@h", 1, entry("taken", "z@h"))
    z.last_received = 1e9
    first, second, third = lab.key(), lab.key(), lab.key()
    lab.cluster.names.register("svc", PidTriple("z@h", 1, 5), first, lab.now)
    lab.take()
    lab.wait(2 * SETTINGS.register_time)
    assert lab.results() == {first: 2}
    lab.cluster.names.register("svc", PidTriple("z@h", 1, 5), second, lab.now)
    lab.cluster.names.unregister("taken", third, lab.now)
    assert lab.results() == {}
    lab.lose(z)
    assert lab.results() == {second: 2, third: 2}


def home_reply(lab: Lab, peer: FakeConnection, request: Message) -> list[HomeReply]:
    lab.hear(peer, request)
    return lab.sent(HomeReply, peer)


def test_home_node_handles_forwarded_requests() -> None:
    lab = Lab()
    z = lab.peer("z@h")
    assert home_reply(lab, z, RegisterAtHome(1, "svc", 99)) == [HomeReply(1, 1)]
    assert home_reply(lab, z, RegisterAtHome(2, "", 1)) == [HomeReply(2, 1)]
    lab.hear(z, RegisterAtHome(3, "svc", 1))
    request = grant(lab, z)
    assert request.entry.registrar == "z@h"
    lab.take()
    lab.hear(z, Registered(request.ballot))
    assert lab.sent(HomeReply) == [HomeReply(3, 0)]
    assert home_reply(lab, z, RegisterAtHome(4, "svc", 2)) == [HomeReply(4, 1)]
    # Unregistering requires the matching registration number.
    number = request.entry.registration
    assert home_reply(lab, z, UnregisterAtHome(5, "svc", number + 1)) == [HomeReply(5, 1)]
    lab.hear(z, UnregisterAtHome(6, "svc", number))
    (removal,) = lab.sent(Unregister)
    assert lab.names() == {}
    lab.hear(z, Registered(removal.ballot))
    assert lab.sent(HomeReply) == [HomeReply(6, 0)]
