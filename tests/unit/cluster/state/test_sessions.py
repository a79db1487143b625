"""The session state machine: connecting and disconnecting two nodes."""

import pytest

from meshrt.cluster.state import effects as do
from meshrt.cluster.state.session import (
    CONNECTED,
    NO_ANSWER,
    NOT_STARTED,
    REFUSED,
    RETRY_AFTER,
    TRANSITIONS,
    Event,
    Outcome,
    Rejection,
    State,
)
from meshrt.cluster.wire.messages import (
    Goodbye,
    Meshed,
    NodeInfo,
    PeerList,
    Ping,
    Pong,
    RegistrySync,
)
from tests.unit.cluster.state.node_lab import NAME, SETTINGS, FakeConnection, Lab

LOWER, HIGHER = "a@h", "z@h"
JOINED = RegistrySync((), True), Meshed()


def test_connect_returns_after_the_registry_sync_and_the_join_barrier() -> None:
    lab = Lab()
    key = lab.connect(HIGHER)
    (dial,) = lab.every(do.Dial)
    assert dial.name == HIGHER
    connection = lab.connection(HIGHER, dialled=True)
    assert [type(message) for message in lab.sent(object)] == [NodeInfo, PeerList, RegistrySync]  # type: ignore[type-var]
    lab.hear(connection, RegistrySync((), False))
    assert lab.results() == {}
    lab.hear(connection, RegistrySync((), True))
    assert lab.results() == {}
    assert lab.cluster.nodes() == []
    lab.hear(connection, Meshed())
    assert lab.results() == {key: CONNECTED}
    assert lab.cluster.nodes() == [HIGHER]
    again = lab.connect(HIGHER)
    assert lab.results() == {again: CONNECTED}


def test_several_callers_share_one_dial() -> None:
    lab = Lab()
    keys = [lab.connect(HIGHER), lab.connect(HIGHER)]
    assert len(lab.every(do.Dial)) == 1
    connection = lab.connection(HIGHER, dialled=True)
    lab.hear(connection, *JOINED)
    assert lab.results() == dict.fromkeys(keys, CONNECTED)


@pytest.mark.parametrize(
    ("outcome", "code"), [(Outcome.NO_ANSWER, NO_ANSWER), (Outcome.REFUSED, REFUSED)]
)
def test_failed_dial_returns_an_error_code_and_is_logged(outcome: Outcome, code: int) -> None:
    lab = Lab()
    key = lab.connect(HIGHER)
    (dial,) = lab.every(do.Dial)
    lab.cluster.sessions.dial_failed(HIGHER, dial.attempt, outcome, "because", lab.now)
    effects = lab.take()
    assert do.Resolve(key, code) in effects
    assert do.Report(f"cannot connect to {HIGHER}: because") in effects
    assert lab.cluster.next_deadline(lab.now) is None


def test_failure_of_a_superseded_dial_is_ignored() -> None:
    lab = Lab()
    first = lab.connect(LOWER)
    (dial,) = lab.every(do.Dial)
    # The peer has the lower name, so its concurrent dial is accepted.
    connection = lab.connection(LOWER)
    lab.cluster.sessions.dial_failed(LOWER, dial.attempt, Outcome.SUPERSEDED, "connecting", lab.now)
    lab.hear(connection, *JOINED)
    assert lab.results() == {first: CONNECTED}


def test_connect_fails_if_the_node_is_not_started() -> None:
    lab = Lab()
    lab.cluster.stop("test", lab.now)
    lab.take()
    key = lab.connect(HIGHER)
    assert lab.results() == {key: NOT_STARTED}


def test_connect_to_the_local_node_succeeds_without_a_session() -> None:
    lab = Lab()
    key = lab.connect(NAME)
    assert lab.results() == {key: CONNECTED}
    assert lab.cluster.nodes() == []
    assert lab.refuses(NAME) is Rejection.OWN_NAME


def test_lower_name_wins_simultaneous_dials() -> None:
    lab = Lab()
    lab.connect(HIGHER)
    lab.connect(LOWER)
    assert lab.refuses(HIGHER) is Rejection.CONNECTING
    assert lab.refuses(LOWER) is None


def test_losing_dial_waits_for_the_incoming_connection() -> None:
    lab = Lab()
    key = lab.connect(LOWER)
    (dial,) = lab.every(do.Dial)
    lab.cluster.sessions.dial_failed(LOWER, dial.attempt, Outcome.SUPERSEDED, "connecting", lab.now)
    assert lab.take() == []
    connection = lab.connection(LOWER)
    lab.hear(connection, *JOINED)
    assert lab.results() == {key: CONNECTED}


def test_losing_dial_is_retried_until_the_connect_timeout() -> None:
    lab = Lab()
    key = lab.connect(LOWER)
    dials = 0
    for _ in range(100):
        for effect in lab.take():
            if isinstance(effect, do.Dial):
                dials += 1
                lab.cluster.sessions.dial_failed(
                    LOWER, effect.attempt, Outcome.SUPERSEDED, "connecting", lab.now
                )
            elif isinstance(effect, do.Resolve):
                assert (effect.key, effect.value) == (key, REFUSED)
                assert lab.now - 1000.0 <= SETTINGS.connect_time + 0.5
                assert dials > 10
                return
        lab.wait(0.3)
    raise AssertionError("the connect never timed out")


def test_peer_is_not_dialled_while_its_handshake_completes() -> None:
    lab = Lab()
    assert lab.cluster.confirm(HIGHER, 1, lab.now) is None
    key = lab.connect(HIGHER)
    assert lab.every(do.Dial) == []
    # The incoming connection fails during the last handshake message, so this node dials.
    lab.wait(0.5)
    assert len(lab.every(do.Dial)) == 1
    connection = lab.connection(HIGHER, dialled=True)
    lab.hear(connection, *JOINED)
    assert lab.results() == {key: CONNECTED}


def test_second_connection_from_the_same_incarnation_is_rejected() -> None:
    lab = Lab()
    first = lab.peer(HIGHER)
    assert lab.refuses(HIGHER) is Rejection.CONNECTED
    assert lab.cluster.confirm(HIGHER, 1, lab.now) is Rejection.CONNECTED
    second = FakeConnection(HIGHER, 1, lab.now)
    lab.cluster.connection_up(second, lab.now)
    (close,) = lab.every(do.Close)
    assert close.connection is second
    lab.hear(first, *JOINED)
    assert lab.cluster.nodes() == [HIGHER]


def test_closed_connection_does_not_block_a_new_one() -> None:
    lab = Lab()
    first = lab.peer(HIGHER)
    first.closed = True
    lab.connection(HIGHER)
    assert lab.cluster.nodes() == []


def test_new_incarnation_replaces_an_unresponsive_one() -> None:
    lab = Lab()
    old = lab.peer(HIGHER, 1)
    lab.cluster.monitor_node(1, HIGHER)
    lab.cluster.links.monitor(2, 7, lab.cluster.sessions.find(HIGHER).triple(5))  # type: ignore[union-attr]
    lab.take()
    assert lab.refuses(HIGHER, 2) is None
    assert lab.cluster.confirm(HIGHER, 2, lab.now) is Rejection.CONNECTING
    assert lab.take() == [do.Transmit(old, Ping(0))]
    lab.wait(RETRY_AFTER)
    assert lab.cluster.confirm(HIGHER, 2, lab.now) is Rejection.CONNECTING
    assert lab.take() == []
    lab.now += SETTINGS.ticktime / 4
    new = lab.connection(HIGHER, 2)
    effects = lab.take()
    kinds = [type(effect) for effect in effects]
    assert kinds[:5] == [do.Report, do.Close, do.SignalDown, do.MembershipChanged, do.Notify]
    assert old.closed
    assert lab.cluster.nodes() == []
    lab.hear(new, *JOINED)
    assert [effect.kind for effect in lab.every(do.Notify)] == ["nodeup"]
    # Losing the old connection has no further effect.
    lab.lose(old)
    assert lab.take() == []
    assert lab.cluster.nodes() == [HIGHER]


def test_responsive_peer_is_not_replaced_by_a_duplicate() -> None:
    lab = Lab()
    first = lab.peer(HIGHER, 1)
    reports = []
    for creation in (2, 3):
        assert lab.cluster.confirm(HIGHER, creation, lab.now) is Rejection.CONNECTING
    for _ in range(5):
        lab.wait(1.0)
        lab.hear(first, Pong(0))
        for creation in (2, 3):
            assert lab.cluster.confirm(HIGHER, creation, lab.now) is Rejection.NAME_IN_USE
        reports += lab.every(do.Report)
    assert len(reports) == 1
    assert HIGHER in reports[0].text
    # An outgoing connection to the duplicate is closed too.
    second = FakeConnection(HIGHER, 2, lab.now, dialled=True)
    lab.cluster.connection_up(second, lab.now)
    assert [close.connection for close in lab.every(do.Close)] == [second]
    assert lab.cluster.nodes() == [HIGHER]


def test_node_rejected_as_a_duplicate_logs_once_and_backs_off() -> None:
    lab = Lab()
    for name in (LOWER, HIGHER):
        lab.lose(lab.peer(name))
    reports, times = [], []
    lab.take()
    while lab.now < 1060.0:
        lab.wait(0.25)
        for effect in lab.take():
            if isinstance(effect, do.Dial):
                times.append(lab.now)
                lab.cluster.sessions.dial_failed(
                    effect.name, effect.attempt, Outcome.NAME_IN_USE, "your name", lab.now
                )
            # The node does not announce these failures to other peers.
            assert not isinstance(effect, do.Transmit)
            if isinstance(effect, do.Report):
                reports.append(effect.text)
    assert len(reports) == 1
    assert reports[0].endswith(": your name")
    assert 4 < len(times) < 20


def test_connection_loss_before_the_sync_fails_connect_without_nodedown() -> None:
    lab = Lab()
    key = lab.connect(HIGHER)
    connection = lab.connection(HIGHER, dialled=True)
    lab.cluster.monitor_node(1, HIGHER)
    lab.take()
    lab.lose(connection)
    effects = lab.take()
    assert do.Resolve(key, REFUSED) in effects
    assert not [effect for effect in effects if isinstance(effect, do.Notify)]


def test_connect_times_out_without_a_registry_sync() -> None:
    lab = Lab()
    key = lab.connect(HIGHER)
    lab.connection(HIGHER, dialled=True).last_received = 1e9
    lab.take()
    lab.wait(SETTINGS.connect_time)
    assert lab.results() == {key: REFUSED}


def test_goodbye_closes_the_session_without_logging() -> None:
    lab = Lab()
    connection = lab.peer(HIGHER)
    lab.cluster.monitor_node(1, HIGHER)
    lab.hear(connection, Goodbye("disconnect", False), *JOINED)
    effects = lab.take()
    assert do.Notify(1, "nodedown", HIGHER) in effects
    assert not [effect for effect in effects if isinstance(effect, do.Report)]
    lab.wait(100.0)
    assert lab.every(do.Dial) == []


def test_stop_resolves_pending_calls_and_resets_the_state() -> None:
    lab = Lab()
    connection = lab.peer(LOWER)
    waiting = lab.connect(HIGHER)
    registering = lab.register("name", 1)
    spawning = lab.key()
    lab.cluster.spawns.start(spawning, LOWER, 1, False, ("f", 0, "()"), (), lab.now)
    lab.take()
    lab.cluster.stop("test", lab.now)
    effects = lab.take()
    goodbyes = [
        e for e in effects if isinstance(e, do.Transmit) and e.message == Goodbye("test", True)
    ]
    assert [effect.connection for effect in goodbyes] == [connection]
    (close,) = [effect for effect in effects if isinstance(effect, do.Close)]
    assert not close.abort
    results = {effect.key: effect.value for effect in effects if isinstance(effect, do.Resolve)}
    assert results[waiting] == NOT_STARTED
    assert results[spawning] is do.NOCONNECTION
    assert registering in results
    assert lab.cluster.next_deadline(lab.now) in (None, lab.cluster._heartbeat_at)
    # The node can be restarted under a different name.
    lab.cluster.start("again@h", 5, lab.now)
    again = lab.connect(LOWER)
    assert len(lab.every(do.Dial)) == 1
    other = lab.connection(LOWER, dialled=True)
    lab.hear(other, *JOINED)
    assert lab.results() == {again: CONNECTED}


def test_discovered_node_connects_like_a_dialled_one() -> None:
    lab = Lab()
    attempt = lab.cluster.meet(HIGHER, 1, lab.now)
    assert attempt is not None
    assert lab.take() == []
    # From here on, the attempt behaves like any other dial.
    assert lab.refuses(HIGHER) is Rejection.CONNECTING
    assert lab.cluster.meet(HIGHER, 1, lab.now) is None
    key = lab.connect(HIGHER)
    assert lab.take() == []
    lab.hear(lab.connection(HIGHER, dialled=True), *JOINED)
    assert lab.results() == {key: CONNECTED}
    assert lab.cluster.meet(HIGHER, 1, lab.now) is None


def test_rejection_by_a_discovered_node_is_not_retried_or_logged() -> None:
    lab = Lab()
    attempt = lab.cluster.meet(HIGHER, 1, lab.now)
    assert attempt is not None
    lab.cluster.sessions.dial_failed(HIGHER, attempt, Outcome.REFUSED, "cookie", lab.now)
    lab.wait(0.0)
    assert lab.take() == []
    assert lab.cluster.meet(HIGHER, 1, lab.now) not in (None, attempt)


def test_impostor_at_a_discovered_address_does_not_block_connect() -> None:
    lab = Lab()
    attempt = lab.cluster.meet(HIGHER, 1, lab.now)
    assert attempt is not None
    key = lab.connect(HIGHER)
    assert lab.take() == []
    # The host was an impostor, so the pending connect dials the address in the node name.
    lab.cluster.sessions.dial_failed(HIGHER, attempt, Outcome.REFUSED, "no proof", lab.now)
    lab.wait(RETRY_AFTER)
    (dial,) = lab.every(do.Dial)
    assert dial.name == HIGHER
    lab.hear(lab.connection(HIGHER, dialled=True), *JOINED)
    assert lab.results() == {key: CONNECTED}


@pytest.mark.parametrize("outcome", list(Outcome))
def test_unauthenticated_name_claim_triggers_no_dial(outcome: Outcome) -> None:
    lab = Lab()
    attempt = lab.cluster.meet(HIGHER, 1, lab.now)
    assert attempt is not None
    lab.cluster.sessions.dial_failed(HIGHER, attempt, outcome, "no proof", lab.now)
    assert lab.refuses(HIGHER) is None
    lab.wait(60.0)
    effects = lab.take()
    assert [type(effect) for effect in effects] == [do.Report] * (outcome is Outcome.NAME_IN_USE)


def test_simultaneous_discovery_creates_one_connection() -> None:
    """This holds for either interleaving of the two handshakes."""
    for both_meet_first in (False, True):
        lower, higher = Lab(), Lab()
        for lab, name in ((lower, LOWER), (higher, HIGHER)):
            lab.cluster.stop("renamed", lab.now)
            lab.cluster.start(name, 1, lab.now)
        assert lower.cluster.sessions.admit(HIGHER, 1) is None
        assert higher.cluster.sessions.admit(LOWER, 1) is None
        assert higher.cluster.meet(LOWER, 1, higher.now) is not None
        if both_meet_first:
            assert lower.cluster.meet(HIGHER, 1, lower.now) is not None
            # The higher-named node's proof arrives too late, so the lower-named node's dial wins.
            assert lower.cluster.confirm(HIGHER, 1, lower.now) is Rejection.CONNECTING
            assert higher.cluster.confirm(LOWER, 1, higher.now) is None
        else:
            assert lower.cluster.confirm(HIGHER, 1, lower.now) is None
            # The higher-named node's challenge arrives too late.
            assert lower.cluster.meet(HIGHER, 1, lower.now) is None


def test_transition_table_is_complete() -> None:
    """Every state can be entered and left, and handles the `WANTED` event."""
    reached = {after for after, _ in TRANSITIONS.values()} | {State.ABSENT}
    left = {state for (state, _), (after, _) in TRANSITIONS.items() if after is not state}
    assert reached == left == set(State)
    assert {state for state, event in TRANSITIONS if event is Event.WANTED} == set(State)


def test_node_list_is_sorted() -> None:
    lab = Lab()
    for name in (HIGHER, LOWER, "m2@h"):
        lab.peer(name)
    assert lab.cluster.nodes() == [LOWER, "m2@h", HIGHER]


def test_dial_from_before_a_session_is_not_current_during_the_next_dial() -> None:
    lab = Lab()
    lab.connect(LOWER)
    (old,) = lab.every(do.Dial)
    lab.lose(lab.peer(LOWER))
    lab.connect(LOWER)
    (new,) = lab.every(do.Dial)
    assert lab.cluster.sessions.is_dialling(LOWER, new.attempt)
    assert not lab.cluster.sessions.is_dialling(LOWER, old.attempt)
