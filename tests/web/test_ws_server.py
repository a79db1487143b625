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
from tests.web.http_client import TIMEOUT, Client, port_of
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
        assert peer.receive_text() == "welcome"
        peer.send_text("grün")
        peer.send_text("b" * 100_000)
        assert (peer.receive_text(), peer.receive_text()) == ("echo grün", "echo " + "b" * 100_000)
        peer.send_text("binary")
        assert peer.frame() == (2, "grün".encode())
        peer.send(client_frame(9, b"are you there"))
        assert peer.frame() == (10, b"are you there")
        peer.send(client_frame(8, b"\x0f\xa0enough"))
        assert peer.wait_for_close() == b"\x0f\xa0"
    server.expect("left 4000 [enough] -1")


def test_server_accepts_ipv6_connections(port: int) -> None:
    try:
        socket.create_server(("::1", 0), family=socket.AF_INET6).close()
    except OSError:
        pytest.skip("IPv6 is not available")
    with socket.create_connection(("::1", port), TIMEOUT) as client:
        client.sendall(handshake())
        assert client.recv(1000).startswith(b"HTTP/1.1 101 ")


def test_on_close_receives_the_code_for_disconnect_panic_and_close(
    server: Program, port: int
) -> None:
    with Peer(port) as peer:
        pass
    server.expect("left 1006 [] -1")
    with Peer(port) as peer:
        peer.send_text("panic")
        assert peer.wait_for_close() == b"\x03\xf3internal error"
    server.expect("left 1011 [internal error] -1")
    assert "it was said" in server.error("WS on_message panicked").string
    with Peer(port) as peer:
        peer.send_text("bye")
        assert peer.wait_for_close() == b"\x03\xe8"
    server.expect("left 1000 [] -1")


@pytest.mark.parametrize(
    ("target", "payload"),
    [("/reject", b"\x03\xf0rejected"), ("/panic", b"\x03\xf3internal error")],
)
def test_rejection_or_panic_in_on_connect_closes_the_connection(
    server: Program, port: int, target: str, payload: bytes
) -> None:
    with Peer(port, target) as peer:
        peer.send_text("hello")
        assert peer.wait_for_close() == payload
    server.expect(f"joined {target} x")
    with Peer(port) as peer:
        assert peer.receive_text() == "welcome"
    server.expect("left 1006 [] -1")


def test_broadcast_reaches_room_members(port: int) -> None:
    with Peer(port, "/room") as a, Peer(port, "/room") as b, Peer(port, "/room") as c:
        # The echo proves that the client has joined the room.
        for peer in (a, b, c):
            peer.send_text("here")
            assert peer.receive_text() == "echo here"
        a.send_text("others")
        assert (b.receive_text(), c.receive_text()) == ("to others", "to others")
        b.send_text("leave")
        b.send_text("all")
        assert (a.receive_text(), c.receive_text()) == ("to all", "to all")
        b.send_text("x")
        assert b.receive_text() == "echo x"


def test_callbacks_may_omit_optional_parameters(server: Program, ports: tuple[int, int]) -> None:
    with Peer(ports[1]) as peer:
        assert peer.receive_text() == "short"
        peer.send_text("hi")
        assert peer.receive_text() == "hi!"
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
        assert [client.recv(TIMEOUT) for _ in range(3)] == ["short", b"\x89PNG\xff", "Some(v2)"]


def test_another_origin_is_forbidden(server: Program, port: int) -> None:
    with Client(port) as client:
        client.send(handshake(Origin="https://app.example"))
        assert client.read_response().status == 403
    server.error("WS upgrade failed: origin https://app.example is not allowed")


def test_a_broken_connection_gets_no_status_code(server: Program, port: int) -> None:
    with Peer(port, "/broken") as peer:
        server.expect("joined /broken x")
        assert peer.receive_text() == "welcome"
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
def test_protocol_violation_closes_the_connection(
    server: Program, port: int, data: bytes, payload: bytes
) -> None:
    with Peer(port) as peer:
        peer.send(client_frame(1, b"before") + data + client_frame(1, b"after"))
        assert (peer.receive_text(), peer.receive_text()) == ("welcome", "echo before")
        assert peer.wait_for_close() == payload
    server.expect(f"left {int.from_bytes(payload[:2])} [{payload[2:].decode()}] -1")


def test_ping_flood_triggers_backpressure_without_blocking_others(port: int) -> None:
    ping = client_frame(9, b"x" * 125)
    with Peer(port) as flood, Peer(port) as other:
        assert flood.receive_text() == "welcome"
        sent = 0
        flood.socket.settimeout(0.5)
        with suppress(TimeoutError):
            # The server stops reading once enough unread pongs have accumulated.
            while sent < 1_000_000:
                flood.socket.sendall(ping * 1000)
                sent += 1000
        assert sent < 1_000_000
        other.send_text("still there")
        assert (other.receive_text(), other.receive_text()) == ("welcome", "echo still there")
        flood.socket.settimeout(TIMEOUT)
        assert flood.read_exactly(127 * sent) == (b"\x8a\x7d" + b"x" * 125) * sent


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
def test_invalid_handshake_is_rejected_with_400(
    server: Program, port: int, data: bytes, reason: str
) -> None:
    with Client(port) as client:
        client.send(data)
        response = client.read_response()
        assert (response.status, response.body) == (400, f"Bad Request: {reason}")
        assert response.fields["content-type"] == "text/plain"
        assert client.read_to_end() == b""
    assert server.error("WS upgrade failed: (.*)").group(1) == reason
