"""Tests for the WebSocket server over real sockets."""

import signal
import socket
import sys
from collections.abc import Iterator
from contextlib import suppress
from pathlib import Path
from queue import SimpleQueue
from threading import Thread
from typing import NamedTuple

import pytest
from websockets.exceptions import ConnectionClosed
from websockets.sync.client import connect
from websockets.sync.server import ServerConnection, serve
from websockets.typing import Origin, Subprotocol

from tests.cluster.mesh_programs import Program, killing_programs
from tests.support.websocket_frames import client_frame
from tests.web.http_client import TIMEOUT, Client, port_of
from tests.web.tcp_peer import read_to_end
from tests.web.websocket_client import PATIENT_SHUTDOWN, Peer, handshake

PROGRAM = Path(__file__).parent / "programs" / "ws.mpl"
PROTOCOL_ERROR = b"\x03\xeaprotocol error"


class Served(NamedTuple):
    program: Program
    port: int


@pytest.fixture(scope="module")
def server() -> Iterator[Program]:
    with killing_programs():
        yield Program(PROGRAM)


@pytest.fixture(scope="module")
def ports(server: Program) -> tuple[int, int]:
    return port_of(server), port_of(server)


@pytest.fixture(scope="module")
def sockets() -> Iterator[Served]:
    with killing_programs():
        program = Program(PROGRAM.with_name("sockets.mpl"))
        yield Served(program, port_of(program))


@pytest.fixture(params=["callbacks", "pids"])
def either(request: pytest.FixtureRequest) -> Served:
    """Return the server with callbacks, or the one whose sockets are pids."""
    if request.param == "callbacks":
        return Served(request.getfixturevalue("server"), request.getfixturevalue("port"))
    served: Served = request.getfixturevalue("sockets")
    return served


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


def test_on_close_receives_the_code_for_disconnect_and_panic(server: Program, port: int) -> None:
    with Peer(port) as peer:
        pass
    server.expect("left 1006 [] -1")
    with Peer(port) as peer:
        peer.send_text("panic")
        assert peer.wait_for_close() == b"\x03\xf3internal error"
    server.expect("left 1011 [internal error] -1")
    assert "it was said" in server.error("WS on_message panicked").string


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


def test_options_enable_origins_and_subprotocols(ports: tuple[int, int]) -> None:
    with connect(
        f"ws://127.0.0.1:{ports[1]}/",
        origin=Origin("https://app.example"),
        subprotocols=[Subprotocol("v1"), Subprotocol("v2")],
        proxy=None,
    ) as client:
        assert client.subprotocol == "v2"
        assert client.recv(TIMEOUT) == "short"


def test_another_origin_is_forbidden(either: Served) -> None:
    server, port = either
    with Client(port) as client:
        client.send(handshake(Origin="https://app.example"))
        assert client.read_response().status == 403
    server.error("WS upgrade failed: origin https://app.example is not allowed")


def test_a_broken_connection_gets_no_status_code(either: Served) -> None:
    server, port = either
    with Peer(port) as peer:
        assert peer.receive_text() == "welcome"
        peer.socket.shutdown(socket.SHUT_WR)
        assert peer.frame() == (8, b"")
    server.expect("left 1006 [] -1")


@pytest.mark.parametrize(
    ("data", "payload"),
    [
        (b"\x81\x01a", PROTOCOL_ERROR),
        (client_frame(1, b"\xff"), b"\x03\xefinvalid UTF-8"),
        (client_frame(1, b"a", last=False) + client_frame(1, b"b"), PROTOCOL_ERROR),
        (b"\x81\xff" + (1 << 40).to_bytes(8, "big"), b"\x03\xf1message too big"),
    ],
)
def test_protocol_violation_closes_the_connection(
    either: Served, data: bytes, payload: bytes
) -> None:
    server, port = either
    with Peer(port) as peer:
        peer.send(client_frame(1, b"before") + data + client_frame(1, b"after"))
        assert (peer.receive_text(), peer.receive_text()) == ("welcome", "echo before")
        assert peer.wait_for_close() == payload
    server.expect(f"left {int.from_bytes(payload[:2])} [{payload[2:].decode()}] -1")


def test_binary_message_closes_a_connection_with_callbacks(server: Program, port: int) -> None:
    with Peer(port) as peer:
        peer.send(client_frame(1, b"before") + client_frame(2, b"a") + client_frame(1, b"after"))
        assert (peer.receive_text(), peer.receive_text()) == ("welcome", "echo before")
        assert peer.wait_for_close() == b"\x03\xebbinary messages are not accepted"
    server.expect("left 1003 [binary messages are not accepted] -1")


def test_ping_flood_triggers_backpressure_without_blocking_others(either: Served) -> None:
    port = either.port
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
def test_invalid_handshake_is_rejected_with_400(either: Served, data: bytes, reason: str) -> None:
    server, port = either
    with Client(port) as client:
        client.send(data)
        response = client.read_response()
        assert (response.status, response.body) == (400, f"Bad Request: {reason}")
        assert response.fields["content-type"] == "text/plain"
        if server.path != PROGRAM:
            # For an HTTP server, this is an ordinary response.
            return
        assert client.read_to_end() == b""
    assert server.error("WS upgrade failed: (.*)").group(1) == reason


# Sockets as pids.


def test_owner_receives_frames_and_close(sockets: Served) -> None:
    with Peer(sockets.port) as peer, Peer(sockets.port) as other:
        assert peer.receive_text() == other.receive_text() == "welcome"
        peer.send(b"".join(client_frame(1, b"%d" % n) for n in range(200)))
        assert [peer.receive_text() for _ in range(200)] == [f"echo {n}" for n in range(200)]
        peer.send(client_frame(2, b"\xff", last=False) + client_frame(0, b"\x00"))
        assert peer.frame() == (2, b"\xff\x00")
        peer.send_text("label")
        assert peer.receive_text() == f"WebSocket 127.0.0.1:{peer.socket.getsockname()[1]}"
        peer.send_text("all")
        assert peer.receive_text() == other.receive_text() == "to all"
        peer.send(client_frame(8, b"\x0f\xa0enough"))
        assert peer.wait_for_close() == b"\x0f\xa0"
        sockets.program.expect("left 4000 [enough] -1")


@pytest.mark.parametrize(
    ("command", "payload", "line"),
    [
        ("quit", b"\x03\xe8", None),
        ("panic", b"\x03\xf3internal error", None),
        ("bye", b"\x03\xe8", "left 1000 [] -1"),
        ("kill", b"\x03\xf3internal error", "left 1011 [internal error] -1"),
        ("long", b"\x03\xe8" + f"a{'é' * 59}…".encode(), f"left 1000 [a{'é' * 59}…] -1"),
    ],
)
def test_owner_closes_the_socket(
    sockets: Served, command: str, payload: bytes, line: str | None
) -> None:
    with Peer(sockets.port, "/rooms/actor") as peer:
        peer.send_text(command)
        if command == "quit":
            assert peer.receive_text() == "last"
        assert peer.wait_for_close() == payload
    if line:
        sockets.program.expect(line)


def test_handler_and_middleware_decide_about_the_upgrade(sockets: Served) -> None:
    for target, status in [("/rooms/none", 404), ("/rooms/actor", 101)]:
        with Client(sockets.port) as client:
            client.send(handshake(target))
            found, fields = client.read_head()
            assert (found, "x-seen" in fields) == (status, True)
    with Peer(sockets.port, "/rooms/panic") as peer:
        assert peer.wait_for_close() == b"\x03\xf3internal error"
    sockets.program.error("could not start the owner")


def test_owner_learns_the_subprotocol(sockets: Served) -> None:
    with connect(
        f"ws://127.0.0.1:{sockets.port}/",
        origin=Origin("https://ok.example"),
        subprotocols=[Subprotocol("v1")],
        proxy=None,
    ) as client:
        client.send("protocol")
        assert [client.recv(TIMEOUT) for _ in range(2)] == ["welcome", "Some(v1)"]


def test_route_can_lower_the_message_limit(sockets: Served) -> None:
    with Peer(sockets.port, "/rooms/small") as peer:
        peer.send_text("12345")
        assert peer.receive_text() == "echo 12345"
        peer.send_text("123456")
        assert peer.wait_for_close() == b"\x03\xf1message too big"
    sockets.program.expect("left 1009 [message too big] -1")


def test_client_that_is_16_mib_behind_is_dropped(sockets: Served) -> None:
    with Peer(sockets.port) as peer:
        peer.send_text("much")
        sockets.program.error(r"dropped: the peer is not reading \(WebSocket 127")
        sockets.program.expect("left 1008 [does not read] -1")


@pytest.mark.slow
def test_paused_socket_stays_open_until_its_client_has_gone() -> None:
    constants = {
        "meshrt.web.websocket.connection.PING_INTERVAL": 0.1,
        "meshrt.web.websocket.owned.PEER_TIMEOUT": 0.1,
        "meshrt.process.sockets.session.GRACE": 0.1,
        "meshrt.process.sockets.session.PATIENCE": 0.1,
    }
    with killing_programs():
        program = Program(PROGRAM.with_name("sockets.mpl"), constants=constants)
        port = port_of(program)
        with Peer(port) as peer:
            assert peer.receive_text() == "welcome"
            peer.send(client_frame(1, b"sleep") + client_frame(1, b"unread") * 100)
            # The pongs would not be read.
            assert [peer.frame()[0] for _ in range(3)] == [9] * 3
        with Peer(port, "/rooms/actor") as peer:
            reply = ""
            while reply != "0 sleeping":
                peer.send_text("count")
                reply = peer.receive_text()


def test_shutdown_sends_close_to_the_owner_and_1001_to_the_client() -> None:
    with killing_programs():
        program = Program(PROGRAM.with_name("sockets.mpl"))
        with Peer(port_of(program)) as peer:
            assert peer.receive_text() == "welcome"
            program.process.send_signal(signal.SIGTERM)
            assert peer.wait_for_close() == b"\x03\xe9"
        assert program.end()[:2] == (143, ["left 1001 [] -1"])


BOTH_SERVERS = """
fn hear(text :: String) do
  println(text)
  if text == "slow" do
    let _ = IO.read_line()
  end
end

actor owner(socket :: Pid<Frame>) do
  receive do
    Text(text) ->
      hear(text)
      send(socket, Text("heard ${text}"))
      owner(socket)
    frame -> println("${frame}")
  end
end

fn heard(conn :: Int, text :: String) do
  hear(text)
  Ws.send(conn, "heard ${text}")
end

fn left(_ :: Int, code :: Int, _ :: String) = println("Close(${code})")

fn upgrade(request) = Ws.upgrade(request, fn frame -> frame end, fn s -> spawn(owner, s) end)

fn main() do
  Ws.serve(fn _ -> 1 end, heard, left, 0)
  HTTP.router() |> HTTP.on_get("/", upgrade) |> HTTP.serve(0)
end
"""


@pytest.mark.parametrize("server", [0, 1], ids=["callbacks", "owner"])
def test_shutdown_delivers_frames_until_the_close_frame_of_the_client(
    tmp_path: Path, server: int
) -> None:
    (tmp_path / "main.mpl").write_text(BOTH_SERVERS)
    with killing_programs():
        program = Program(tmp_path / "main.mpl", constants=PATIENT_SHUTDOWN)
        port = (port_of(program), port_of(program))[server]
        with Peer(port) as idle, Peer(port) as busy:
            busy.send_text("slow")
            program.expect("slow")
            program.process.send_signal(signal.SIGTERM)
            assert idle.wait_for_close() == b"\x03\xe9"
            program.expect("Close(1001)")
            program.write("go on")
            assert busy.receive_text() == "heard slow"
            assert busy.frame() == (8, b"\x03\xe9")
            # There are more frames than an owner may leave unread.
            late = [f"late {number}" for number in range(100)]
            frames = [client_frame(1, text.encode()) for text in late]
            busy.send(b"".join(frames) + client_frame(8, b"\x03\xe8"))
            assert busy.read_to_end() == b""
        assert program.end()[:2] == (143, [*late, "Close(1001)"])


@pytest.mark.slow
@pytest.mark.parametrize("server", [0, 1], ids=["callbacks", "owner"])
def test_shutdown_does_not_wait_for_a_silent_client(tmp_path: Path, server: int) -> None:
    (tmp_path / "main.mpl").write_text(BOTH_SERVERS)
    with killing_programs():
        program = Program(tmp_path / "main.mpl")
        with Peer((port_of(program), port_of(program))[server]) as silent:
            silent.send_text("hello")
            program.expect("hello")
            program.process.send_signal(signal.SIGTERM)
            assert program.end()[:2] == (143, ["Close(1001)"])


@pytest.mark.skipif(sys.platform != "linux", reason="only Linux reveals unacknowledged output")
def test_close_waits_for_the_output_in_the_kernel() -> None:
    constants = {
        "meshrt.web.websocket.connection.PING_INTERVAL": 0.1,
        "meshrt.process.sockets.connection._LINGER": 0.0,
    }
    with killing_programs(), socket.socket() as slow_reader:
        program = Program(PROGRAM.with_name("sockets.mpl"), constants=constants)
        port = port_of(program)
        slow_reader.settimeout(TIMEOUT)
        slow_reader.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4096)
        slow_reader.connect(("127.0.0.1", port))
        slow_reader.sendall(handshake() + client_frame(1, b"tail"))
        program.expect("sent")
        # The check of deadlines that sends this ping has also seen the other connection.
        with Peer(port, "/rooms/actor") as peer:
            assert peer.frame()[0] == 9
        slow_reader.sendall(client_frame(1, b"more"))
        assert b"~" * 20000 in read_to_end(slow_reader)


def test_client_writes_its_frames_before_the_program_exits(tmp_path: Path) -> None:
    received: SimpleQueue[int] = SimpleQueue()

    def count(connection: ServerConnection) -> None:
        frames = 0
        with suppress(ConnectionClosed):
            for _ in connection:
                frames += 1
        received.put(frames)

    with killing_programs(), serve(count, "127.0.0.1", 0) as listener:
        Thread(target=listener.serve_forever, daemon=True).start()
        url = f"ws://127.0.0.1:{listener.socket.getsockname()[1]}"
        (tmp_path / "main.mpl").write_text(f"""
fn main() do
  let socket = Ws.connect("{url}", fn frame -> frame end).unwrap()
  for _ in 0..200 do
    send(socket, Text("x".repeat(60000)))
  end
  exit(0)
end
""")
        assert Program(tmp_path / "main.mpl").end() == (0, [], "")
        assert received.get(timeout=TIMEOUT) == 200
