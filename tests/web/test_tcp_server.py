"""`Tcp.serve`, with Python's `socket` and `ssl` as its clients."""

import random
import resource
import signal
import socket
import ssl
import struct
import sys
from collections.abc import Iterator, Mapping
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack, suppress
from pathlib import Path

import pytest

from meshrt.web.tcp.connection import _configure
from meshrt.web.tcp.lines import MAX_LINE
from tests.cluster.mesh_programs import TIMEOUT, Program, killing_programs
from tests.support.certificates import TestAuthority
from tests.support.tiers import slow
from tests.web.http_client import port_of
from tests.web.tcp_peer import LARGE, read_to_end, read_until_reset

PROGRAM = Path(__file__).parent / "programs" / "tcp.mpl"

with_and_without_tls = pytest.mark.parametrize("kind", ["lines", "tls"])


class Server:
    """A running programs/tcp.mpl."""

    def __init__(self, directory: Path, constants: Mapping[str, object] | None = None) -> None:
        authority = TestAuthority(directory)
        certificate, key = authority.files("localhost")
        self.program = Program(PROGRAM, constants=constants, CERTIFICATE=certificate, KEY=key)
        self.ports = {kind: port_of(self.program) for kind in ("lines", "bytes", "tls")}
        self.context = ssl.create_default_context(cafile=authority.path)
        self.context.set_alpn_protocols(["http/1.1"])

    def connect(self, kind: str = "lines") -> socket.socket:
        client = socket.create_connection(("127.0.0.1", self.ports[kind]), TIMEOUT)
        if kind != "tls":
            return client
        # A close without `close_notify` then raises an error.
        return self.context.wrap_socket(
            client, server_hostname="localhost", suppress_ragged_eofs=False
        )

    def megabytes(self, field: str) -> float:
        status = Path(f"/proc/{self.program.process.pid}/status").read_text()
        return int(status.partition(f"{field}:")[2].split()[0]) / 1024


@pytest.fixture(scope="module")
def server(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Server]:
    with killing_programs():
        yield Server(tmp_path_factory.mktemp("tcp"))


def ask(client: socket.socket, line: bytes) -> bytes:
    client.sendall(line + b"\n")
    with client.makefile("rb") as reader:
        return reader.readline().removesuffix(b"\n")


def half_close(client: socket.socket) -> None:
    # The method of `SSLSocket` would also stop decrypting.
    socket.socket.shutdown(client, socket.SHUT_WR)


def reset(client: socket.socket) -> None:
    client.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    client.close()


@with_and_without_tls
def test_half_closed_client_gets_a_reply_to_each_line(server: Server, kind: str) -> None:
    numbers = b"".join(b"%d\n" % number for number in range(500))
    with server.connect(kind) as client:
        client.sendall(b"I am half\n" + numbers + "é\r\n\nlast".encode())
        half_close(client)
        assert read_to_end(client) == numbers + "é\n\nlast\nbye\n".encode()
    server.program.expect("half closed: ")


def test_binary_input_is_unchanged(server: Server) -> None:
    data = random.Random(0).randbytes(3 << 20)
    with server.connect("bytes") as client:
        client.sendall(data)
        half_close(client)
        assert read_to_end(client) == data


@with_and_without_tls
@pytest.mark.parametrize("last", [b"close", b"exit", b"crash"])
def test_pending_output_is_flushed_before_the_close(server: Server, kind: str, last: bytes) -> None:
    with server.connect(kind) as client:
        client.sendall(b"I am flushing\nbig %d\n%s\n" % (LARGE, last))
        if last == b"close":
            # The server is then already closing when it sees the EOF.
            server.program.expect("flushing closed: asked")
        half_close(client)
        assert len(read_to_end(client)) == LARGE + 1


@pytest.mark.parametrize(
    ("data", "reason"),
    [(b"x" * (MAX_LINE + 1), "line longer than 1 MiB"), (b"\xff\nlater\n", "invalid UTF-8")],
    ids=["long", "invalid"],
)
def test_bad_line_resets_the_connection_after_the_earlier_replies(
    server: Server, data: bytes, reason: str
) -> None:
    with server.connect() as client:
        client.sendall(b"I am bad\nfirst\n" + data)
        assert read_until_reset(client) == b"first\nbye\n"
    server.program.error(f"dropped: {reason}")
    server.program.expect(f"bad closed: {reason}")


@pytest.mark.skipif(sys.platform != "linux", reason="other systems discard input at a reset")
@with_and_without_tls
def test_complete_lines_before_a_reset_are_delivered(
    server: Server, kind: str, tmp_path: Path
) -> None:
    with server.connect(kind) as client:
        client.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        client.sendall(f"I am reset\nwait {tmp_path}/go\n".encode() + b"echo\n" * 100)
        server.program.expect("waiting")
        # Reading is paused, so these lines stay in the kernel.
        client.sendall(b"print second\n")
        client.sendall(b"print third\n")
        client.sendall(b"print trunc")
        reset(client)
    (tmp_path / "go").touch()
    server.program.match("reset closed: connection lost.*")
    assert server.program.output[-3:-1] == ["second", "third"]


def test_socket_is_named_after_its_peer(server: Server) -> None:
    with server.connect() as client:
        assert f"TCP 127.0.0.1:{client.getsockname()[1]}" in ask(client, b"name").decode()


def test_sockets_use_keepalive_and_do_not_delay_writes() -> None:
    with socket.socket() as stream:
        _configure(stream)
        assert stream.getsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE)
        assert stream.getsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY)
        assert stream.getsockopt(socket.IPPROTO_TCP, socket.TCP_KEEPCNT) == 3


def test_tls_server_drops_plain_clients_and_does_not_announce_http(server: Server) -> None:
    address = "127.0.0.1", server.ports["tls"]
    with socket.create_connection(address), socket.create_connection(address, TIMEOUT) as plain:
        plain.sendall(b"this is not TLS\n")
        with suppress(ConnectionResetError):
            assert b"this" not in read_to_end(plain)
        with server.connect("tls") as client:
            assert isinstance(client, ssl.SSLSocket)
            assert (ask(client, b"hello"), client.selected_alpn_protocol()) == (b"hello", None)


def send_until_stalled(client: socket.socket, data: bytes) -> None:
    """Send `data` repeatedly until the server stops reading. Fail after 256 MB."""
    client.settimeout(0.3)
    with pytest.raises(TimeoutError):
        for _ in range((256 << 20) // len(data)):
            client.sendall(data)


@pytest.mark.skipif(sys.platform != "linux", reason="reads /proc")
@pytest.mark.parametrize("count", [50, *slow(5000)])
def test_hostile_clients_in_a_crowd_take_bounded_memory(count: int, tmp_path: Path) -> None:
    limits = resource.getrlimit(resource.RLIMIT_NOFILE)
    with killing_programs(), ExitStack() as stack:
        resource.setrlimit(resource.RLIMIT_NOFILE, (max(limits[0], count + 2000), limits[1]))
        stack.callback(resource.setrlimit, resource.RLIMIT_NOFILE, limits)
        server = Server(tmp_path)
        empty = server.megabytes("VmRSS")
        crowd = []
        for _ in range(count):
            crowd.append(stack.enter_context(server.connect()))
            assert ask(crowd[-1], b"hello") == b"hello"
        idle = server.megabytes("VmRSS")
        slow_reader, flood, endless = crowd[:3]
        ordinary = crowd[33:]
        for client in crowd[3:33]:
            # Each of these lines would take 50 bytes as a frame.
            client.sendall(b"hang" + b"\n" * 60_000)

        def never_read() -> None:
            slow_reader.sendall(b"I am slow\n" + b"big 100000\n" * 5000)
            server.program.expect("slow closed: does not read")

        def send_a_flood() -> None:
            flood.sendall(b"hang\n")
            send_until_stalled(flood, (b"x" * 1000 + b"\n") * 1000)

        def send_an_endless_line() -> None:
            endless.sendall(b"I am endless\n")
            with pytest.raises(ConnectionError):
                for _ in range(1000):
                    endless.sendall(b"x" * (1 << 20))
            server.program.expect("endless closed: line longer than 1 MiB")

        with ThreadPoolExecutor() as pool:
            attacks = list(map(pool.submit, (never_read, send_a_flood, send_an_endless_line)))
            assert all(ask(client, b"during") == b"during" for client in ordinary)
            for attack in attacks:
                attack.result()
        assert all(ask(client, b"after") == b"after" for client in ordinary)
        peak = server.megabytes("VmHWM")
        print(f"{empty:.0f} MB empty, {idle:.0f} MB with {count} clients, {peak:.0f} MB at most")
        assert idle - empty < 5 + count * 0.03
        assert peak - idle < 60


def test_shutdown_closes_each_connection_after_its_pending_output(tmp_path: Path) -> None:
    with killing_programs():
        server = Server(tmp_path)
        with server.connect() as busy, server.connect("tls") as idle:
            assert ask(idle, b"I am idle\nhello") == b"hello"
            busy.sendall(b"I am busy\nbig %d\n" % LARGE)
            assert busy.recv(1) == b"x"
            server.program.process.send_signal(signal.SIGTERM)
            assert read_to_end(idle) == b"bye\n"
            with pytest.raises(ConnectionRefusedError):
                server.connect()
            assert read_to_end(busy) == b"x" * (LARGE - 1) + b"\nbye\n"
        status, lines, _ = server.program.end()
        assert status == 128 + signal.SIGTERM
        assert sorted(lines) == ["busy closed: shutdown", "idle closed: shutdown"]


@pytest.fixture(scope="module")
def impatient(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Server]:
    constants = {
        "meshrt.process.sockets.connection.STALLED": 0.1,
        "meshrt.process.sockets.connection._LINGER": 0.0,
        "meshrt.process.sockets.tls.HANDSHAKE": 0.1,
        "meshrt.process.sockets.session.GRACE": 0.1,
        "meshrt.process.sockets.session.PATIENCE": 0.1,
    }
    with killing_programs():
        yield Server(tmp_path_factory.mktemp("tcp"), constants)


def test_stalled_reader_is_reset_and_an_idle_client_stays(impatient: Server) -> None:
    with impatient.connect() as idle, impatient.connect() as stalled:
        stalled.sendall(b"I am stalled\nbig %d\n" % LARGE)
        impatient.program.expect("stalled closed: does not read")
        with pytest.raises(ConnectionResetError):
            read_to_end(stalled)
        assert ask(idle, b"hello") == b"hello"


@pytest.mark.skipif(sys.platform != "linux", reason="only Linux reveals unacknowledged output")
def test_close_waits_for_the_output_in_the_kernel(impatient: Server) -> None:
    with socket.socket() as slow_reader:
        slow_reader.settimeout(TIMEOUT)
        slow_reader.setsockopt(socket.SOL_SOCKET, socket.SO_RCVBUF, 4096)
        slow_reader.connect(("127.0.0.1", impatient.ports["lines"]))
        slow_reader.sendall(b"I am late\nbig 20000\nclose\n")
        impatient.program.expect("late closed: asked")
        # The check of deadlines that closes this connection has also seen the other one.
        with socket.create_connection(("127.0.0.1", impatient.ports["tls"]), TIMEOUT) as silent:
            assert silent.recv(1) == b""
        slow_reader.sendall(b"more\n")
        assert len(read_to_end(slow_reader)) == 20001


def test_owner_that_skips_its_frames_gets_close_after_a_reset(impatient: Server) -> None:
    with impatient.connect() as client:
        client.sendall(b"I am deaf\nonly close\n" + b"skipped\n" * 100)
        # A close with unread input resets the connection.
        assert client.recv(1) == b"i"
    impatient.program.expect("deaf closed: connection lost")
    impatient.program.error("dropped: its owner has not read the remaining lines")


@with_and_without_tls
def test_half_closed_client_of_a_stuck_owner_is_reset(impatient: Server, kind: str) -> None:
    with impatient.connect(kind) as client:
        assert ask(client, b"first\nhang\nunread") == b"first"
        half_close(client)
        with pytest.raises((ConnectionResetError, ssl.SSLEOFError)):
            read_to_end(client)
    impatient.program.error(r"dropped: its owner has not finished in time .*unread frames: \d")


def test_lines_that_were_read_precede_the_close_of_a_dropped_peer(server: Server) -> None:
    with server.connect() as client:
        client.sendall(b"I am dropped\n" + b"big 4000000\n" * 10 + b"\n" * 100 + b"print kept\n")
        server.program.expect("dropped closed: does not read")
    assert server.program.output[-2] == "kept"
