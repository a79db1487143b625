"""Unauthenticated traffic on a node's port affects neither the program nor the cluster."""

import signal
import socket
import ssl
from contextlib import ExitStack
from pathlib import Path

import pytest

from meshrt.cluster.wire.handshake import Identity, Initiator
from meshrt.cluster.wire.peer_log import BURST
from meshrt.cluster.wire.self_signed import client_context
from tests.cluster.mesh_programs import TIMEOUT, Member

pytestmark = pytest.mark.slow

GARBAGE = (
    b"",
    b"GET / HTTP/1.1\r\nHost: x\r\n\r\n",
    b"\x16\x03\x01\xff\xff" + b"\xff" * 100_000,
    b"\xff" * 65_536,
)
INSIDE_TLS = (
    b"\xff\xff\xff\xff",
    b"\xff\xff\xff\xff" + b"x" * 100_000,
    b"\x00\x00\x10\x00" + b"\x00" * 4095,
)


# Otherwise the number of log lines would depend on the duration of the test.
ONE_BURST = {"meshrt.cluster.wire.peer_log.SECONDS_PER_LINE": 3600}


def address_of(node: Member) -> tuple[str, int]:
    return "127.0.0.1", int(node.name.rpartition(":")[2])


def resident(node: Member) -> int:
    """Return the node's resident memory, in bytes."""
    lines = Path(f"/proc/{node.process.pid}/status").read_text().splitlines()
    (line,) = [line for line in lines if line.startswith("VmRSS:")]
    return int(line.split()[1]) * 1024


def in_tls(node: Member) -> ssl.SSLSocket:
    plain = socket.create_connection(address_of(node), TIMEOUT)
    return client_context().wrap_socket(plain, server_hostname="x")


def send(stream: socket.socket, data: bytes) -> None:
    try:
        stream.sendall(data)
    except OSError:
        # The node has closed the connection, as it should.
        return


def test_node_survives_hundreds_of_garbage_connections(member: type[Member]) -> None:
    a, b, late = member("a", constants=ONE_BURST), member("b"), member("late")
    assert a.call("connect", b.name) == "0"
    a.watch(b)
    before = resident(a)
    with ExitStack() as opened:
        for i in range(200):
            stream = opened.enter_context(socket.create_connection(address_of(a), TIMEOUT))
            send(stream, GARBAGE[i % len(GARBAGE)])
        for data in INSIDE_TLS * 5:
            send(opened.enter_context(in_tls(a)), data)
        # A member can connect even when idle connections exceed the handshake limit.
        for _ in range(80):
            opened.enter_context(socket.create_connection(address_of(a), TIMEOUT))
        assert late.call("connect", a.name) == "0"
        assert a.nodes() == [b.name, late.name]
        assert resident(a) - before < 40 * 2**20
    assert not [line for line in a.unseen() if "nodedown" in line]
    assert len(a.errors) <= BURST
    assert "Traceback" not in "\n".join(a.errors)


def test_cookie_mismatch_logging_is_rate_limited(member: type[Member]) -> None:
    a, b = member("a", constants=ONE_BURST), member("b")
    assert a.name
    with ExitStack() as opened:
        streams = [opened.enter_context(in_tls(a)) for _ in range(50)]
        for i, stream in enumerate(streams):
            stranger = Initiator(Identity(f"s{i}@h", 1, "wrong"), b"", None)
            stranger.start()
            stream.sendall(stranger.data_to_send())
            stranger.receive(stream.recv(4096))
            send(stream, stranger.data_to_send())
        assert {stream.recv(4096) for stream in streams} == {b""}
    assert b.call("connect", a.name) == "0"
    a.end(signal.SIGKILL)
    assert len(a.errors) == BURST
    assert "cookie mismatch" in a.errors[0]
