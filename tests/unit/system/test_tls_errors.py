"""A failed write does not break the other TLS connections of its thread."""

import socket
import ssl
import struct
from collections.abc import Callable, Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import ExitStack
from select import select
from types import SimpleNamespace

import pytest
import trio

from meshrt.cluster.wire.self_signed import client_context, make_credentials
from meshrt.cluster.wire.tls import StreamBroken, TlsStream
from meshrt.process.sockets.tls import EncryptedSocket

TIMEOUT = 30

type Connect = Callable[[], tuple[ssl.SSLSocket, ssl.SSLSocket]]


@pytest.fixture
def connect() -> Iterator[Connect]:
    """Provide a function that returns a non-blocking server socket and its client."""
    context = make_credentials().server_context
    with ExitStack() as sockets, ThreadPoolExecutor(1) as pool:
        listener = sockets.enter_context(socket.create_server(("127.0.0.1", 0)))

        def pair() -> tuple[ssl.SSLSocket, ssl.SSLSocket]:
            plain = socket.create_connection(listener.getsockname(), TIMEOUT)
            client = pool.submit(client_context().wrap_socket, plain)
            server = context.wrap_socket(listener.accept()[0], server_side=True)
            server.setblocking(False)
            return sockets.enter_context(server), sockets.enter_context(client.result())

        yield pair


def cluster_stream(sock: ssl.SSLSocket) -> TlsStream:
    context = SimpleNamespace(wrap_socket=lambda sock, **_options: sock)
    return TlsStream(sock, context, server_side=True)


def send_to_node(sock: ssl.SSLSocket) -> None:
    with pytest.raises(StreamBroken):
        trio.run(cluster_stream(sock).send, b"lost")


def send_to_node_now(sock: ssl.SSLSocket) -> None:
    assert cluster_stream(sock).send_now(b"lost") == 0


def send_to_client(sock: ssl.SSLSocket) -> None:
    with pytest.raises(OSError):
        EncryptedSocket(sock).send(b"lost")


def notify_client(sock: ssl.SSLSocket) -> None:
    EncryptedSocket(sock).notify_close(b"")


@pytest.mark.parametrize("write", [send_to_node, send_to_node_now, send_to_client, notify_client])
def test_write_after_a_reset_does_not_break_another_connection(
    connect: Connect, write: Callable[[ssl.SSLSocket], None]
) -> None:
    (healthy, _), (broken, peer) = connect(), connect()
    peer.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    peer.close()
    assert select([broken], [], [], TIMEOUT)[0]
    write(broken)
    with pytest.raises(ssl.SSLWantReadError):
        healthy.recv(1)
