"""A peer whose send buffer stays full must not delay the traffic with another peer."""

from dataclasses import replace
from typing import Any

import pytest

from meshrt.cluster.node.driver import Node
from meshrt.cluster.remote import responsiveness
from meshrt.cluster.state.effects import NOCONNECTION
from meshrt.cluster.wire.messages import CallReply, CallStatus, Request
from meshrt.process.behaviours.service import Service
from meshrt.process.core.process import Process
from meshrt.web.websocket import backpressure, rooms
from meshrt.web.websocket.connection_ids import HIGH_WATER_MARK
from tests.unit.cluster.state.scripted_peers import Line, Steps, with_peers


def test_service_replies_to_a_hung_peer_without_blocking() -> None:
    def test(me: Process, node: Node, hung: Any, healthy: Any) -> Steps:
        service = Service("Main.Store")
        get = service.call("get", lambda _me, state: (state, state))
        store = service.start(42)
        for line in (hung, healthy):
            node.serve(line, Request(1, 5, store.number, 1, "Main.Store", "get", "", ()))
        assert (yield from get(me, store)) == 42
        assert hung.sent[-1] == healthy.sent[-1] == CallReply(1, CallStatus.OK, 42, "")

    with_peers(test)


def test_spawn_times_out_while_the_send_buffer_is_full(capfd: pytest.CaptureFixture[str]) -> None:
    def test(me: Process, node: Node, hung: Line, healthy: Line) -> Steps:
        node.cluster.settings = replace(node.cluster.settings, spawn_time=0.01)
        assert (
            yield from node.spawn(me, hung.peer.name, False, ("f", 0, "()"), ())
        ) is NOCONNECTION

    with_peers(test)
    assert "spawn on a@h:1 failed: timed out after 0.01 s" in capfd.readouterr().err


def test_broadcasts_continue_and_the_backlog_is_bounded(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(responsiveness, "PING_TIMEOUT", 0)
    monkeypatch.setattr(responsiveness, "MAX_SILENCE", 0)
    monkeypatch.setattr(rooms, "_CHECK_INTERVAL", 0.001)
    monkeypatch.setattr(backpressure, "PEER_TIMEOUT", 3600)
    text = "x" * (HIGH_WATER_MARK + 1)

    def test(me: Process, node: Node, hung: Line, healthy: Line) -> Steps:
        # Neither peer answers the ping, so the sender stops waiting for their acknowledgements.
        for _ in range(3):
            rooms.broadcast("hall", text)
        assert hung.messages().count(("hall", text)) == 3
        assert healthy.messages().count(("hall", text)) == 3
        assert not hung.closed
        hung.queued_bytes = responsiveness.MAX_BACKLOG + 1
        rooms.broadcast("hall", text)
        assert hung.closed and not healthy.closed
        yield from ()

    with_peers(test)


def test_peer_is_responsive_again_once_it_sends_anything(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(responsiveness, "PING_TIMEOUT", 0)

    def test(me: Process, node: Node, hung: Line, healthy: Line) -> Steps:
        is_responsive = node.responsiveness.is_responsive
        assert [is_responsive(hung) for _ in range(2)] == [True, False]
        hung.last_received = node.now
        assert is_responsive(hung)
        yield from ()

    with_peers(test)
