"""Status requests from CLI tools: the node pings its peers before it replies."""

from types import SimpleNamespace
from typing import Any

import trio

from meshrt.cluster.admin.admin_server import AdminServer, _handle_query
from meshrt.cluster.state import effects as do
from meshrt.cluster.state.status_requests import PING_TIMEOUT
from meshrt.cluster.wire.messages import Call, Message, Ping, Pong, StatusRequest
from tests.unit.cluster.state.node_lab import FakeConnection, Lab


def ask(lab: Lab) -> tuple[FakeConnection, dict[str, Ping]]:
    """Simulate a status request. Return the tool's connection and the ping sent to each peer."""
    tool = FakeConnection("tool@h:1", 1, lab.now)
    lab.cluster.request_status(tool, 7, lab.now)
    pings: dict[str, Ping] = {}
    for effect in lab.every(do.Transmit):
        message: Message = effect.message
        assert isinstance(message, Ping)
        pings[effect.connection.peer.name] = message
    return tool, pings


def test_status_is_sent_immediately_without_peers() -> None:
    lab = Lab()
    tool = FakeConnection("tool@h:1", 1, lab.now)
    lab.cluster.request_status(tool, 7, lab.now)
    assert lab.take() == [do.SendStatus(tool, 7)]


def test_status_is_sent_when_all_peers_have_replied() -> None:
    lab = Lab()
    p, q = lab.peer("p@h"), lab.peer("q@h")
    tool, pings = ask(lab)
    assert set(pings) == {"p@h", "q@h"}
    lab.now += 0.25
    lab.hear(p, Pong(pings["p@h"].token))
    lab.hear(p, Pong(pings["p@h"].token))
    lab.hear(q, Pong(0))
    assert lab.take() == []
    lab.now += 0.25
    lab.hear(q, Pong(pings["q@h"].token))
    assert lab.take() == [do.SendStatus(tool, 7)]
    trips = {session.name: session.round_trip for session in lab.cluster.sessions.all()}
    assert trips == {"p@h": 0.25, "q@h": 0.5}


def test_status_is_sent_after_the_ping_timeout() -> None:
    lab = Lab()
    p, q = lab.peer("p@h"), lab.peer("q@h")
    tool, pings = ask(lab)
    lab.hear(p, Pong(pings["p@h"].token))
    lab.wait(PING_TIMEOUT)
    assert lab.every(do.SendStatus) == [do.SendStatus(tool, 7)]
    assert [session.round_trip for session in lab.cluster.sessions.all()] == [0.0, None]
    # The peer's pong for the next request counts, but its late pong for this one does not.
    tool, later = ask(lab)
    lab.hear(q, Pong(pings["q@h"].token))
    lab.hear(p, Pong(later["p@h"].token))
    assert lab.take() == []
    lab.hear(q, Pong(later["q@h"].token))
    assert lab.take() == [do.SendStatus(tool, 7)]


def test_status_does_not_wait_for_a_lost_peer() -> None:
    lab = Lab()
    peer = lab.peer("p@h")
    tool, _ = ask(lab)
    lab.lose(peer)
    assert lab.every(do.SendStatus) == [do.SendStatus(tool, 7)]


def test_tool_is_disconnected_for_a_second_concurrent_request() -> None:
    """Each request pings all peers, so a tool could otherwise amplify its traffic."""

    async def ask() -> None:
        lab = Lab()
        lab.peer("silent@h")
        host: Any = SimpleNamespace(cluster=lab.cluster, flush=lambda: None)
        server = AdminServer(host)
        first, second = FakeConnection("t@h", 1, lab.now), FakeConnection("u@h", 1, lab.now)
        server.messages_received(first, [StatusRequest(1)])
        server.messages_received(second, [StatusRequest(1)])
        assert len(lab.sent(Ping)) == 2
        server.messages_received(first, [StatusRequest(2)])
        assert lab.sent(Ping) == []
        assert (first.closed, second.closed) == (True, False)
        # No state remains after the tools disconnect.
        server.connection_lost(first, "")
        server.connection_lost(second, "")
        assert server._queried == set()

    trio.run(ask)


def test_failing_query_is_answered_and_does_not_stop_the_node() -> None:
    replies: list[Any] = []
    tool: Any = SimpleNamespace(send=replies.append, close=lambda _reason: None)
    broken_host: Any = None
    query = Call(1, 0, "process", 2, "", "", ("name", 1))
    trio.run(_handle_query, broken_host, tool, "a@h:1", query)
    (reply,) = replies
    assert not reply.ok and reply.text.startswith("internal error: AttributeError")
