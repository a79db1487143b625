"""Tests for the WebSocket server over real sockets."""

from __future__ import annotations

import socket
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path

import pytest
from websockets.sync.client import connect
from websockets.typing import Origin, Subprotocol

from tests.cluster.mesh_programs import Program, killing_programs
from tests.support.websocket_frames import client_frame
from tests.web.http_client import SECONDS, Client, port_of
from tests.web.websocket_client import Peer, handshake

PROGRAM = Path(__file__).parent / "programs" / "ws.mpl"
PROTOCOL_ERROR = b"\x03\xeaprotocol error"


@pytest.fixture(scope="module")
def server() -> Iterator[Program]:
    with killing_programs():
        yield Program(PROGRAM)


@pytest.fixture(scope="module")
def ports(server: Program) -> tuple[int, int]:
    return port_of(server), port_of(server)


@pytest.fixture
def port(ports: tuple[int, int]) -> int:
    return ports[0]


def test_server_handles_messages_ping_and_close(server: Program, port: int) -> None:
    with Peer(port, "/a?b=c") as peer:
        server.expect("joined /a?b=c x")
        assert peer.heard() == "welcome"
        peer.say("grün")
        peer.say("b" * 100_000)
        assert (peer.heard(), peer.heard()) == ("echo grün", "echo " + "b" * 100_000)
        peer.say("binary")
        assert peer.frame() == (2, "grün".encode())
        peer.send(client_frame(9, b"are you there"))
        assert peer.frame() == (10, b"are you there")
        peer.send(client_frame(8, b"\x0f\xa0enough"))
        assert peer.closed() == b"\x0f\xa0"
    server.expect("left 4000 [enough] -1")


def test_server_accepts_ipv6_connections(port: int) -> None:
    try:
        socket.create_server(("::1", 0), family=socket.AF_INET6).close()
    except OSError:
        pytest.skip("there is no IPv6 here")
    with socket.create_connection(("::1", port), SECONDS) as client:
        client.sendall(handshake())
        assert client.recv(1000).startswith(b"HTTP/1.1 101 ")


def test_on_close_receives_the_code_for_disconnect_panic_and_close(server: Program, port: int) -> None:
    with Peer(port) as peer:
        pass
    server.expect("left 1006 [] -1")
    with Peer(port) as peer:
        peer.say("panic")
        assert peer.closed() == b"\x03\xf3internal error"
    server.expect("left 1011 [internal error] -1")
    assert "it was said" in server.error("WS on_message panicked").string
    with Peer(port) as peer:
        peer.say("bye")
        assert peer.closed() == b"\x03\xe8"
    server.expect("left 1000 [] -1")


@pytest.mark.parametrize(
    ("target", "payload"),
    [("/reject", b"\x03\xf0rejected"), ("/panic", b"\x03\xf3internal error")],
)
def test_rejection_or_panic_in_on_connect_closes_the_connection(server: Program, port: int, target: str, payload: bytes) -> None:
    with Peer(port, target) as peer:
        peer.say("hello")
        assert peer.closed() == payload
    server.expect(f"joined {target} x")
    with Peer(port) as peer:
        assert peer.heard() == "welcome"
    server.expect("left 1006 [] -1")


def test_broadcast_reaches_room_members(port: int) -> None:
    with Peer(port, "/room") as a, Peer(port, "/room") as b, Peer(port, "/room") as c:
        # The echo proves that the client has joined the room.
        for peer in (a, b, c):
            peer.say("here")
            assert peer.heard() == "echo here"
        a.say("others")
        assert (b.heard(), c.heard()) == ("to others", "to others")
        b.say("leave")
        b.say("all")
        assert (a.heard(), c.heard()) == ("to all", "to all")
        b.say("x")
        assert b.heard() == "echo x"


def test_callbacks_may_omit_optional_parameters(server: Program, ports: tuple[int, int]) -> None:
    with Peer(ports[1]) as peer:
        assert peer.heard() == "short"
        peer.say("hi")
        assert peer.heard() == "hi!"
    server.expect("short left")


def test_options_enable_bytes_origins_and_subprotocols(ports: tuple[int, int]) -> None:
    with connect(
        f"ws://127.0.0.1:{ports[1]}/",
        origin=Origin("https://app.example"),
        subprotocols=[Subprotocol("v1"), Subprotocol("v2")],
        proxy=None,
    ) as client:
        assert client.subprotocol == "v2"
        client.send([b"\x89PNG", b"\xff"])
        assert [client.recv(SECONDS) for _ in range(3)] == ["short", b"\x89PNG\xff", "Some(v2)"]


def test_another_origin_is_forbidden(server: Program, port: int) -> None:
    with Client(port) as client:
        client.send(handshake(Origin="https://app.example"))
        assert client.answer().status == 403
    server.error("WS upgrade failed: origin https://app.example is not allowed")


def test_a_broken_connection_gets_no_status_code(server: Program, port: int) -> None:
    with Peer(port, "/broken") as peer:
        server.expect("joined /broken x")
        assert peer.heard() == "welcome"
        peer.socket.shutdown(socket.SHUT_WR)
        assert peer.frame() == (8, b"")
    server.expect("left 1006 [] -1")


@pytest.mark.parametrize(
    ("data", "payload"),
    [
        (b"\x81\x01a", PROTOCOL_ERROR),
        (client_frame(1, b"\xff"), b"\x03\xefinvalid UTF-8"),
        (client_frame(2, b"a"), b"\x03\xebbinary messages are not accepted"),
        (client_frame(1, b"a", last=False) + client_frame(1, b"b"), PROTOCOL_ERROR),
        (b"\x81\xff" + (1 << 40).to_bytes(8, "big"), b"\x03\xf1message too big"),
    ],
)
def test_protocol_violation_closes_the_connection(server: Program, port: int, data: bytes, payload: bytes) -> None:
    with Peer(port) as peer:
        peer.send(client_frame(1, b"before") + data + client_frame(1, b"after"))
        assert (peer.heard(), peer.heard()) == ("welcome", "echo before")
        assert peer.closed() == payload
    server.expect(f"left {int.from_bytes(payload[:2])} [{payload[2:].decode()}] -1")


def test_ping_flood_triggers_backpressure_without_blocking_others(port: int) -> None:
    ping = client_frame(9, b"x" * 125)
    with Peer(port) as flood, Peer(port) as other:
        assert flood.heard() == "welcome"
        sent = 0
        flood.socket.settimeout(0.5)
        with suppress(TimeoutError):
            # The server stops reading once enough unread pongs have accumulated.
            while sent < 1_000_000:
                flood.socket.sendall(ping * 1000)
                sent += 1000
        assert sent < 1_000_000
        other.say("still there")
        assert (other.heard(), other.heard()) == ("welcome", "echo still there")
        flood.socket.settimeout(SECONDS)
        assert flood.take(127 * sent) == (b"\x8a\x7d" + b"x" * 125) * sent


@pytest.mark.parametrize(
    ("data", "reason"),
    [
        (handshake().replace(b"GET", b"POST"), "method must be GET"),
        (handshake(Upgrade=""), "missing or invalid Upgrade header"),
        (handshake(Upgrade="h2c"), "missing or invalid Upgrade header"),
        (handshake(Connection="close"), "missing or invalid Connection header"),
        (handshake(Sec_WebSocket_Key=""), "missing Sec-WebSocket-Key header"),
        (handshake(Sec_WebSocket_Key="short"), "missing Sec-WebSocket-Key header"),
        (
            handshake(Sec_WebSocket_Version="8"),
            "missing or invalid Sec-WebSocket-Version (must be 13)",
        ),
        (handshake(Content_Length="1") + b"a", "method must be GET"),
    ],
)
def test_invalid_handshake_is_rejected_with_400(server: Program, port: int, data: bytes, reason: str) -> None:
    with Client(port) as client:
        client.send(data)
        answer = client.answer()
        assert (answer.status, answer.body) == (400, f"Bad Request: {reason}")
        assert answer.fields["content-type"] == "text/plain"
        assert client.rest() == b""
    assert server.error("WS upgrade failed: (.*)").group(1) == reason
