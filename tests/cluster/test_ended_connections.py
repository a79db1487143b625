"""Closed connections are freed by reference counting, without the cyclic garbage collector.

In a running program, the collector rarely scans long-lived objects, and it cannot see the memory
that OpenSSL allocates for a connection.
"""

import gc
import socket
import ssl
from collections.abc import Callable, Iterator
from dataclasses import replace
from weakref import ref

import pytest
import trio
import trio.testing

from meshrt.cluster.wire.dialling import DialFailed, dial
from meshrt.cluster.wire.handshake import Rejection
from meshrt.cluster.wire.messages import Ping
from meshrt.cluster.wire.names import parse
from meshrt.cluster.wire.transport import TlsConnection
from tests.cluster.connected_nodes import TWO, Node, connect, nodes, raw_tcp, read_to_end, run
from tests.support.tiers import examples

CONNECTIONS = examples(20)


@pytest.fixture(autouse=True)
def without_collector() -> Iterator[None]:
    """Disable the garbage collector, so that only reference counting frees objects."""
    gc.collect()
    gc.disable()
    try:
        yield
    finally:
        gc.enable()


def _count(cls: type) -> int:
    # `isinstance` would raise an error for a dead weak proxy.
    return sum(1 for found in gc.get_objects() if issubclass(type(found), cls))


def _cut(connection: TlsConnection) -> None:
    # Shut down the socket underneath TLS, as happens when the peer's OS process is killed.
    socket.socket.shutdown(connection._stream._socket, socket.SHUT_RDWR)


@pytest.mark.parametrize(
    "end",
    [
        TlsConnection.close,
        TlsConnection.abort,
        _cut,
        lambda connection: connection._stream._socket.send(b"not a frame"),
    ],
    ids=["closed", "aborted", "cut", "protocol error"],
)
def test_both_sides_of_a_closed_connection_are_freed(
    end: Callable[[TlsConnection], object],
) -> None:
    async def connect_and_close(a: Node, b: Node, nursery: trio.Nursery) -> None:
        lost = len(a.owner.lost)
        got = len(a.owner.messages)
        b.owner.on_messages = lambda connection, messages: connection.send(messages[0])
        connection = await connect(a, b, nursery)
        connection.send(Ping(1))
        await a.owner.until(lambda: len(a.owner.messages) > got)
        end(connection)
        await a.owner.until(lambda: len(a.owner.lost) > lost)
        await b.owner.until(lambda: len(b.owner.lost) > lost)
        a.connections.clear()
        b.connections.clear()

    async def test() -> None:
        async with nodes(*TWO) as ((a, b), nursery):
            before = _count(TlsConnection), _count(ssl.SSLSocket)
            for _ in range(CONNECTIONS):
                await connect_and_close(a, b, nursery)
            # Wait until the tasks that served the last connection have also exited.
            await trio.testing.wait_all_tasks_blocked()
            after = _count(TlsConnection), _count(ssl.SSLSocket)
            assert after == before

    run(test)


def test_connection_aborted_before_it_runs_is_freed() -> None:
    async def test() -> None:
        async with nodes(*TWO) as ((a, b), _):
            connection = await dial(a.wire, b.name)
            connection.abort("not needed")
            await b.owner.until(lambda: bool(b.owner.lost))
            gone = ref(connection._stream)
            del connection
            assert gone() is None

    run(test)


def test_sockets_of_failed_handshakes_are_freed() -> None:
    async def dial_rejected(a: Node, b: Node) -> None:
        with pytest.raises(DialFailed):
            await dial(a.wire, b.name)

    async def no_tls(b: Node) -> None:
        stream = await raw_tcp(b)
        await stream.send_all(b"GET / HTTP/1.1\r\n\r\n")
        await read_to_end(stream)
        await stream.aclose()

    async def test() -> None:
        async with nodes(*TWO) as ((a, b), _):
            before = _count(ssl.SSLSocket)
            for _ in range(3):
                await no_tls(b)
                await dial_rejected(replace_cookie(a, "another"), b)
                b.rejection = (Rejection.ALREADY_CONNECTED, "no")
                await dial_rejected(replace_cookie(a, "secret"), b)
                b.rejection = None
            with trio.fail_after(60):
                while b.listener.unauthenticated_count:
                    await trio.lowlevel.checkpoint()
            await trio.testing.wait_all_tasks_blocked()
            assert _count(ssl.SSLSocket) == before

    run(test)


def replace_cookie(node: Node, cookie: str) -> Node:
    node.wire = replace(node.wire, identity=replace(node.wire.identity, cookie=cookie))
    return node


def test_failed_dial_leaks_no_exceptions() -> None:
    async def test() -> None:
        a = Node(TWO[0])
        b = Node(TWO[1])
        b.listener.close()
        a.listener.close()
        # Other test modules may keep exceptions, for example as parameters.
        before = _count(OSError)
        for name in (b.name, parse(f"b@localhost:{b.name.port}")):
            with pytest.raises(DialFailed, match="cannot connect"):
                await dial(a.wire, name)
        await trio.testing.wait_all_tasks_blocked()
        assert _count(OSError) == before

    run(test)
