"""Cluster membership: forming a full mesh, reconnecting, and preventing overlapping partitions."""

from itertools import pairwise

import pytest

from meshrt.cluster.state import effects as do
from meshrt.cluster.state import partial_partitions
from meshrt.cluster.state.membership import (
    DROPPED,
    FIRST_PAUSE,
    GIVE_UP_AFTER,
    MAX_PAUSE,
    MAX_PEERS,
    MAX_STATIC_PAUSE,
)
from meshrt.cluster.state.session import Outcome
from meshrt.cluster.state.settings import Settings
from meshrt.cluster.wire.messages import (
    Goodbye,
    LostPeer,
    Meshed,
    PeerList,
    Ping,
    Pong,
    RegistrySync,
)
from tests.support.environment import only_variables
from tests.unit.cluster.state.node_lab import NAME, SETTINGS, FakeConnection, Lab

GRACE = partial_partitions.GRACE * SETTINGS.ticktime


def dialled(lab: Lab) -> list[str]:
    """Fail all pending dials, and return the names of the nodes that were dialled."""
    dials = lab.every(do.Dial)
    for dial in dials:
        lab.cluster.sessions.dial_failed(
            dial.name, dial.attempt, Outcome.NO_ANSWER, "refused", lab.now
        )
    lab.take()
    return [dial.name for dial in dials]


def keep_alive(lab: Lab, seconds: float, *peers: FakeConnection) -> list[str]:
    """Advance the clock while `peers` stay responsive. Return the nodes that were sent
    `Goodbye`.
    """
    left = []
    end = lab.now + seconds
    while lab.now < end:
        lab.wait(min(0.5, end - lab.now))
        for effect in lab.take():
            if isinstance(effect, do.Transmit) and isinstance(effect.message, Goodbye):
                left.append(effect.connection.peer.name)
        for peer in peers:
            if not peer.closed:
                lab.hear(peer, Pong(0))
    return left


# ----------------------------------------------------------------------- full mesh


def test_new_peer_receives_the_peer_list() -> None:
    lab = Lab()
    assert lab.sent(PeerList, lab.connection("a@h")) == [PeerList(())]
    assert lab.sent(PeerList, lab.connection("b@h")) == [PeerList(("a@h",))]


def test_unknown_nodes_in_a_peer_list_are_dialled() -> None:
    lab = Lab()
    lab.peer("known@h")
    peer = lab.peer("p@h")
    lab.hear(peer, PeerList(("new@h", "known@h", NAME, "no name", "new@h")))
    lab.wait(0.0)
    assert [dial.name for dial in lab.every(do.Dial)] == ["new@h"]


def test_long_peer_list_is_truncated() -> None:
    lab = Lab()
    peer = lab.peer("p@h")
    lab.hear(peer, PeerList(tuple(f"n{i}@h" for i in range(2048))))
    found = []
    lab.wait(0.0)
    while some := dialled(lab):
        found += some
        lab.wait(0.0)
    assert len(found) == len(set(found)) == MAX_PEERS


@pytest.mark.slow
def test_dials_are_retried_with_backoff_until_a_deadline() -> None:
    lab = Lab()
    peer = lab.peer("p@h")
    lab.hear(peer, PeerList(("new@h",)))
    times = []
    while lab.now < 1000.0 + GIVE_UP_AFTER + 200:
        lab.wait(0.25)
        times += [lab.now] * len(dialled(lab))
        lab.hear(peer, Pong(0))
    pauses = [after - before for before, after in pairwise(times)]
    assert pauses[0] == pytest.approx(FIRST_PAUSE, abs=0.3)
    assert pauses == sorted(pauses)
    assert pauses[-1] == pytest.approx(MAX_PAUSE, abs=0.3)
    assert times[-1] <= 1000.0 + GIVE_UP_AFTER + MAX_PAUSE


# -------------------------------------------------------------------- reconnection


@pytest.mark.slow
def test_lost_and_stopped_nodes_are_redialled_but_disconnected_ones_are_not() -> None:
    lab = Lab()
    lab.lose(lab.peer("y1@h"))
    lab.hear(lab.peer("y2@h"), Goodbye("stop", True))
    lab.hear(lab.peer("y3@h"), Goodbye("disconnect", False))
    times: dict[str, list[float]] = {}
    lab.take()
    while lab.now < 1000.0 + GIVE_UP_AFTER + 200:
        lab.wait(0.25)
        for name in dialled(lab):
            times.setdefault(name, []).append(lab.now)
    assert times["y1@h"] == times["y2@h"]
    assert "y3@h" not in times


def test_return_of_a_stopped_node_is_announced() -> None:
    lab = Lab()
    peer = lab.peer("p@h")
    lab.hear(lab.peer("z@h", 7), Goodbye("stop", True))
    assert lab.sent(LostPeer) == []
    lab.connection("z@h", 8)
    assert lab.sent(PeerList, peer) == [PeerList(("z@h",))]


def test_disconnect_cancels_reconnection() -> None:
    lab = Lab()
    lab.lose(lab.peer("z@h"))
    assert not lab.cluster.disconnect("z@h", lab.now)
    lab.take()
    lab.wait(100.0)
    assert lab.every(do.Dial) == []


def test_peer_list_does_not_undo_an_explicit_disconnect() -> None:
    lab = Lab()
    peer, left = lab.peer("p@h"), lab.peer("y@h")
    lab.peer("z@h")
    assert lab.cluster.disconnect("z@h", lab.now)
    lab.hear(left, Goodbye("disconnect", False))
    lab.take()
    lab.hear(peer, PeerList(("y@h", "z@h")))
    lab.wait(1.0)
    assert lab.every(do.Dial) == []
    # An explicit connect, or a restart of the other node, lifts the restriction.
    lab.connect("z@h")
    assert [dial.name for dial in lab.every(do.Dial)] == ["z@h"]
    lab.lose(lab.peer("z@h", 2, dialled=True))
    lab.hear(lab.peer("q@h"), PeerList(("z@h",)))
    lab.wait(0.0)
    assert [dial.name for dial in lab.every(do.Dial)] == ["z@h"]


def test_loss_and_return_of_a_peer_are_announced() -> None:
    lab = Lab()
    peer = lab.peer("p@h")
    lost = lab.peer("z@h", 7)
    lab.lose(lost)
    assert lab.sent(LostPeer) == [LostPeer("z@h", 7)]
    back = lab.connection("z@h", 7)
    assert lab.sent(PeerList, peer) == [PeerList(("z@h",))]
    lab.hear(back, RegistrySync((), True), Meshed(), Goodbye("disconnect", False))
    assert lab.sent(LostPeer) == []


# ----------------------------------------------------------------- disjoint groups


def broken(lab: Lab) -> tuple[FakeConnection, FakeConnection]:
    """Add two peers, and have the first report that it has lost the second."""
    low, high = lab.peer("a@h"), lab.peer("b@h")
    lab.hear(low, LostPeer("b@h", 1))
    return low, high


def test_higher_named_side_of_a_broken_connection_is_dropped() -> None:
    lab = Lab()
    low, high = broken(lab)
    lab.wait(0.0)
    assert lab.sent(Ping, high)
    left = keep_alive(lab, 2 * GRACE, low, high)
    assert left == ["b@h"]
    assert lab.cluster.nodes() == ["a@h"]
    # The dropped node is not redialled while the lower-named node is connected.
    keep_alive(lab, 50.0, low)
    assert lab.every(do.Dial) == []


def test_no_node_is_dropped_if_the_connection_recovers_in_the_grace_period() -> None:
    lab = Lab()
    low, high = broken(lab)
    keep_alive(lab, GRACE / 2, low, high)
    lab.hear(low, PeerList(("b@h",)))
    assert keep_alive(lab, 5 * GRACE, low, high) == []


def test_newcomer_that_does_not_send_its_order_still_loses_a_tie() -> None:
    lab = Lab()
    member, newcomer = lab.peer("b@h"), lab.peer("a@h")
    lab.hear(member, LostPeer("a@h", 1))
    assert keep_alive(lab, 2 * GRACE, member, newcomer) == ["a@h"]


def test_slow_answers_postpone_a_drop_for_a_limited_time() -> None:
    lab = Lab()
    low, high = broken(lab)
    end = lab.now + partial_partitions.MAX_DELAY
    while lab.now < end + 2 * GRACE:
        assert lab.now >= end or lab.cluster.nodes() == ["a@h", "b@h"]
        lab.wait(0.5)
        lab.hear(low, Pong(0))
        # `high` sends data, but is too far behind to answer the pings.
        lab.hear(high, Ping(0))
    assert lab.cluster.nodes() == ["a@h"]


def test_own_stall_restarts_the_grace_period() -> None:
    lab = Lab()
    low, high = broken(lab)
    keep_alive(lab, GRACE / 2, low, high)
    lab.now += 2 * GRACE
    assert keep_alive(lab, GRACE / 2, low, high) == []
    assert keep_alive(lab, 2 * GRACE, low, high) == ["b@h"]


def test_node_is_not_dropped_while_it_repairs_its_connections_one_by_one() -> None:
    lab = Lab()
    peers = [lab.peer(f"{name}@h") for name in "abcdef"]
    lab.hear(peers[0], *(LostPeer(f"{name}@h", 1) for name in "bcdef"))
    for name in "bcdef":
        assert keep_alive(lab, GRACE / 2, *peers) == []
        lab.hear(peers[0], PeerList((f"{name}@h",)))


def test_handshake_that_timed_out_is_repeated_without_backoff() -> None:
    lab = Lab()
    lab.lose(lab.peer("z@h"))
    for _ in range(5):
        lab.wait(FIRST_PAUSE)
        (dial,) = lab.every(do.Dial)
        lab.wait(SETTINGS.connect_time)
        lab.cluster.sessions.dial_failed(dial.name, dial.attempt, Outcome.REFUSED, "", lab.now)


@pytest.mark.parametrize(("is_forming", "failures"), [(False, 3), (True, 8)])
def test_timeouts_are_reported_later_while_other_handshakes_succeed(
    is_forming: bool, failures: int
) -> None:
    lab = Lab(Settings(ticktime=600.0))
    lab.hear(lab.peer("p@h"), PeerList(("z@h",)))
    for failure in range(1, failures + 1):
        lab.wait(FIRST_PAUSE)
        (dial,) = lab.every(do.Dial)
        if is_forming:
            lab.peer(f"n{failure}@h")
        lab.wait(SETTINGS.connect_time)
        lab.cluster.sessions.dial_failed(dial.name, dial.attempt, Outcome.REFUSED, "", lab.now)
        assert bool(lab.sent(LostPeer)) == (failure == failures)


def test_no_node_is_dropped_if_one_side_is_dead() -> None:
    lab = Lab()
    low, high = broken(lab)
    # `high` is unresponsive. If it is dead, the heartbeat timeout will remove it here too.
    assert keep_alive(lab, SETTINGS.ticktime * 0.9, low) == []
    assert keep_alive(lab, SETTINGS.ticktime, low) == []
    assert high.closed
    assert lab.cluster.nodes() == ["a@h"]


def test_loss_report_about_an_older_incarnation_is_ignored() -> None:
    lab = Lab()
    low, high = lab.peer("a@h"), lab.peer("b@h", 2)
    lab.hear(low, LostPeer("b@h", 1))
    assert keep_alive(lab, 5 * GRACE, low, high) == []


def test_dropping_a_node_is_announced_to_the_other_peers() -> None:
    lab = Lab()
    low, high = broken(lab)
    third = lab.peer("c@h")
    for _ in range(16):
        lab.wait(GRACE / 8)
        for peer in (low, high, third):
            lab.hear(peer, Pong(0))
    transmitted = [effect for effect in lab.take() if isinstance(effect, do.Transmit)]
    news = [(e.connection, e.message) for e in transmitted if isinstance(e.message, LostPeer)]
    # `low` receives `DROPPED`, because it may have reconnected to the dropped node by now.
    assert news == [(low, LostPeer("b@h", DROPPED)), (third, LostPeer("b@h", 1))]
    lab.connection("b@h")
    assert lab.sent(PeerList, low) == [PeerList(("b@h",))]


def test_late_joiner_is_notified_of_an_unreachable_node() -> None:
    lab = Lab()
    lab.lose(lab.peer("z@h"))
    lab.take()
    transmitted = []
    for second in range(40):
        if second == 20:
            # This peer joins after the loss was announced.
            lab.hear(lab.peer("a@h"), PeerList(("z@h",)))
        lab.wait(1.0)
        dials = [effect for effect in lab.take() if isinstance(effect, do.Dial)]
        for dial in dials:
            failed = (dial.name, dial.attempt, Outcome.NO_ANSWER, "refused", lab.now)
            lab.cluster.sessions.dial_failed(*failed)
            transmitted += lab.sent(LostPeer)
        for peer in lab.cluster.sessions.all():
            lab.hear(peer.connection, Pong(0))  # type: ignore[arg-type]
    assert transmitted == [LostPeer("z@h", 0)]


def test_node_is_redialled_if_both_peers_dropped_it_for_each_other() -> None:
    lab = Lab()
    low, high = broken(lab)
    assert keep_alive(lab, 2 * GRACE, low, high) == ["b@h"]
    lab.hear(low, LostPeer("b@h", DROPPED))
    lab.wait(FIRST_PAUSE)
    assert [dial.name for dial in lab.every(do.Dial)] == ["b@h"]


def test_connecting_to_a_node_is_announced_to_a_peer_that_lost_it() -> None:
    lab = Lab()
    peer = lab.peer("a@h")
    lab.hear(peer, LostPeer("b@h", 0))
    lab.take()
    lab.connection("b@h")
    assert lab.sent(PeerList, peer) == [PeerList(("b@h",))]


def test_dropped_node_is_redialled_when_the_conflicting_peer_leaves() -> None:
    lab = Lab()
    low, high = broken(lab)
    keep_alive(lab, 2 * GRACE, low, high)
    lab.hear(low, Goodbye("disconnect", False))
    lab.take()
    lab.wait(1.0)
    assert [dial.name for dial in lab.every(do.Dial)] == ["b@h"]


@pytest.mark.parametrize("reason_goes_first", [True, False])
def test_dropped_node_is_still_redialled_after_a_duplicate_joins_and_leaves(
    reason_goes_first: bool,
) -> None:
    lab = Lab()
    low, high = broken(lab)
    keep_alive(lab, 2 * GRACE, low, high)
    twin = lab.peer("b@h", 2)
    for peer in (low, twin) if reason_goes_first else (twin, low):
        lab.hear(peer, Goodbye("given up", False))
    lab.take()
    lab.wait(1.0)
    assert [dial.name for dial in lab.every(do.Dial)] == ["b@h"]


def test_node_with_the_most_broken_connections_is_dropped() -> None:
    """With a-c, b-c and c-d broken, dropping only c leaves a full mesh."""
    lab = Lab()
    peers = {name: lab.peer(f"{name}@h") for name in "abcd"}
    for one, other in ("ac", "bc", "cd"):
        lab.hear(peers[one], LostPeer(f"{other}@h", 1))
    left = keep_alive(lab, 2 * GRACE, *peers.values())
    assert left == ["c@h"]
    assert lab.cluster.nodes() == ["a@h", "b@h", "d@h"]


def test_unreachable_node_is_reported_to_the_peer_that_listed_it() -> None:
    lab = Lab()
    peer = lab.peer("p@h")
    lab.hear(peer, PeerList(("new@h",)))
    announced = []
    for _ in range(20):
        lab.wait(0.25)
        for effect in lab.take():
            if isinstance(effect, do.Dial):
                lab.cluster.sessions.dial_failed(
                    effect.name, effect.attempt, Outcome.NO_ANSWER, "refused", lab.now
                )
            elif isinstance(effect, do.Transmit) and isinstance(effect.message, LostPeer):
                announced.append(effect.message)
    assert announced == [LostPeer("new@h", 0)]


def test_listed_node_is_not_reported_as_unreachable_before_it_is_dialled() -> None:
    lab = Lab()
    lab.lose(lab.peer("z@h", 7))
    peer = lab.peer("p@h")
    lab.hear(peer, PeerList(("z@h",)))
    assert lab.sent(LostPeer, peer) == []


def test_unreachable_node_receives_the_name_of_the_peer_that_dialled_it() -> None:
    lab = Lab()
    low, high = lab.peer("a@h"), lab.peer("b@h", 7)
    lab.hear(low, LostPeer("b@h", 0))
    assert lab.sent(PeerList, high) == [PeerList(("a@h",))]
    assert keep_alive(lab, 2 * GRACE, low, high) == ["b@h"]


# ------------------------------------------------------------------------ settings


def test_settings_are_read_from_environment_variables() -> None:
    with only_variables():
        assert Settings.from_environment() == Settings()
    with only_variables(MESH_NET_TICKTIME_MS="1500"):
        assert Settings.from_environment() == Settings(ticktime=1.5)
    with only_variables(MESH_JOIN_TIMEOUT_MS="0"):
        assert Settings.from_environment() == Settings(join_time=0.0)


@pytest.mark.parametrize("roles", ["web gpu", "web,", "GPU", "x" * 65])
def test_invalid_roles_are_rejected(roles: str) -> None:
    with only_variables(MESH_NODE_ROLES=roles), pytest.raises(ValueError, match="`web,gpu`"):
        Settings.from_environment()


def test_starting_node_stops_waiting_for_a_peer_that_stops_but_not_for_a_lost_one() -> None:
    lab, met = Lab(), list[str]()
    lab.cluster.on_met = met.append
    lab.lose(lab.connection("y@h", 1))
    lab.hear(lab.connection("z@h", 1), Goodbye("exiting", True))
    assert met == ["z@h"]


def test_static_peer_is_never_forgotten() -> None:
    lab = Lab()
    lab.cluster.join("z@h", lab.now)
    for _ in range(2):
        for _ in range(int(GIVE_UP_AFTER / MAX_STATIC_PAUSE) + 5):
            lab.wait(MAX_STATIC_PAUSE)
            assert dialled(lab) == ["z@h"]
        lab.lose(lab.peer("z@h"))
