"""Heartbeats and failure detection, under a virtual clock."""

from typing import Any

import pytest

from meshrt.cluster.state import effects as do
from meshrt.cluster.wire.messages import Ping, Pong
from tests.unit.cluster.state.node_lab import SETTINGS, FakeConnection, Lab

T = SETTINGS.ticktime
PEER = "p@h"


def reports(lab: Lab) -> list[str]:
    return [effect.text for effect in lab.every(do.Report)]


def run(lab: Lab, connection: FakeConnection, seconds: float, *, answers: bool) -> int:
    """Advance the clock, and return the number of pings sent. Reply to them if `answers` is set."""
    pings = 0
    end = lab.now + seconds
    while (due := lab.cluster.next_deadline(lab.now)) is not None and due <= end:
        lab.now = max(due, lab.now)
        lab.cluster.tick(lab.now)
        for effect in lab.take():
            if isinstance(effect, do.Transmit) and isinstance(effect.message, Ping):
                pings += 1
                connection.last_sent = lab.now
                if answers:
                    lab.hear(connection, Pong(0))
            elif isinstance(effect, do.Report):
                lab.cluster._emit(effect)
                return pings
    lab.now = end
    return pings


def test_idle_connection_is_pinged_four_times_per_tick_time() -> None:
    lab = Lab()
    connection = lab.peer(PEER, dialled=True)
    pings = run(lab, connection, 10 * T, answers=True)
    assert 38 <= pings <= 42
    assert lab.cluster.nodes() == [PEER]


def test_accepting_side_pings_only_when_the_dialling_side_stops() -> None:
    lab = Lab()
    connection = lab.peer(PEER)
    for _ in range(40):
        assert run(lab, connection, T / 4, answers=True) == 0
        lab.hear(connection, Ping(0))
        assert lab.sent(Pong) == [Pong(0)]
        connection.last_sent = lab.now
    assert 20 <= run(lab, connection, 10 * T, answers=True) <= 28
    assert lab.cluster.nodes() == [PEER]


def test_heartbeats_to_all_peers_share_timer_wakeups() -> None:
    lab = Lab()
    count = 40
    for number in range(count):
        # Stagger the connections, so that each heartbeat has a different phase.
        lab.wait(T / 4 / count)
        lab.peer(f"p{number}@h", dialled=True)
    wakeups = pings = 0
    end = lab.now + 10 * T
    while (due := lab.cluster.next_deadline(lab.now)) is not None and due <= end:
        lab.now = max(due, lab.now)
        lab.cluster.tick(lab.now)
        wakeups += 1
        for ping in lab.every(do.Transmit):
            connection: Any = ping.connection
            pings += 1
            connection.last_sent = lab.now
            lab.hear(connection, Pong(0))
    assert len(lab.cluster.nodes()) == count
    assert 38 * count <= pings <= 42 * count
    assert wakeups <= 2 * 40 + 2


def test_busy_connection_needs_no_pings() -> None:
    lab = Lab()
    connection = lab.peer(PEER)
    for _ in range(100):
        lab.wait(T / 10)
        connection.last_sent = lab.now
        lab.hear(connection, Pong(0))
    assert lab.sent(Ping) == []


@pytest.mark.parametrize("dialled", [False, True])
def test_peer_that_only_answers_pings_survives_one_way_traffic_and_a_stall(dialled: bool) -> None:
    for stalls_at in range(100, 120):
        lab = Lab()
        connection = lab.peer(PEER, dialled=dialled)
        for step in range(200):
            connection.last_sent = lab.now
            is_stalled = stalls_at <= step < stalls_at + 24
            run(lab, connection, T / 40, answers=not is_stalled)
            if step == stalls_at + 23:
                # After 3/5 of the tick time, the peer answers the pings that have waited.
                lab.hear(connection, Pong(0))
        assert lab.cluster.nodes() == [PEER]


def test_ping_triggers_a_pong() -> None:
    lab = Lab()
    connection = lab.peer(PEER)
    lab.hear(connection, Ping(42))
    assert lab.sent(Pong) == [Pong(42)]


def test_unresponsive_peer_is_lost_after_the_tick_time() -> None:
    lab = Lab()
    connection = lab.peer(PEER)
    lab.cluster.monitor_node(1, PEER)
    began = lab.now
    run(lab, connection, 10 * T, answers=False)
    assert T <= lab.now - began <= T + T / 4
    assert lab.cluster.nodes() == []
    assert connection.closed


def test_any_received_data_resets_the_heartbeat_timeout() -> None:
    lab = Lab()
    connection = lab.peer(PEER)
    for _ in range(30):
        run(lab, connection, T / 2, answers=False)
        # Data arrives without completing a message, such as a fragment of a large one.
        connection.last_received = lab.now
    assert lab.cluster.nodes() == [PEER]


def test_peer_is_lost_if_its_send_queue_stays_full() -> None:
    lab = Lab()
    connection = lab.peer(PEER)
    connection.full = True
    began = lab.now
    while lab.cluster.nodes():
        lab.wait(T / 8)
        lab.hear(connection, Pong(0))
        assert lab.now - began < 2 * T
    assert lab.now - began >= T
    assert [text for text in reports(lab) if "write timeout" in text]


def test_local_pause_does_not_time_out_peers() -> None:
    lab = Lab()
    connection = lab.peer(PEER, dialled=True)
    run(lab, connection, 2 * T, answers=True)
    # After a long suspension, the node's timers fire before it reads its sockets.
    lab.now += 5 * T
    lab.cluster.tick(lab.now)
    assert lab.cluster.nodes() == [PEER]
    # Failure detection still works after the pause.
    run(lab, connection, T / 2, answers=True)
    assert lab.cluster.nodes() == [PEER]
    began = lab.now
    run(lab, connection, 5 * T, answers=False)
    assert lab.cluster.nodes() == []
    assert lab.now - began >= T


def test_session_opened_later_also_times_out() -> None:
    lab = Lab()
    first = lab.peer(PEER)
    run(lab, first, 3 * T + 0.1, answers=True)
    lab.lose(first)
    lab.wait(T / 8)
    second = lab.peer("q@h")
    began = lab.now
    run(lab, second, 5 * T, answers=False)
    assert lab.cluster.nodes() == []
    assert T <= lab.now - began <= T + T / 4
