"""In-process test nodes that have only a transport layer, connected over loopback TLS."""

from collections.abc import AsyncIterator, Awaitable, Callable
from contextlib import asynccontextmanager
from typing import Any

import trio
import trio.testing

from meshrt.cluster.terms.codec import TermCodec
from meshrt.cluster.wire.codec import MessageCodec
from meshrt.cluster.wire.connection import PeerInfo
from meshrt.cluster.wire.dialling import Listener, TransportConfig, bind, dial
from meshrt.cluster.wire.handshake import Identity, Rejection
from meshrt.cluster.wire.messages import Message, Ping, SendMany
from meshrt.cluster.wire.names import NodeName, parse
from meshrt.cluster.wire.peer_log import Reporter
from meshrt.cluster.wire.self_signed import make_credentials
from meshrt.cluster.wire.transport import TlsConnection

CREDENTIALS = make_credentials()


class Recorder:
    """A connection owner that records all callbacks. Use `until` to wait for a condition."""

    def __init__(self) -> None:
        self.messages: list[Message] = []
        self.dropped: list[str] = []
        self.lost: list[str] = []
        self._changed = trio.Event()
        self.on_messages: Callable[[Any, list[Message]], None] = lambda c, m: None

    def messages_received(self, connection: Any, messages: list[Message]) -> None:
        for message in messages:
            if isinstance(message, SendMany):
                self.messages += message.iter_sends()
            else:
                self.messages.append(message)
        self.on_messages(connection, messages)
        self._change()

    def message_dropped(self, connection: Any, message: Message, name: str) -> None:
        self.dropped.append(name)
        self._change()

    def connection_lost(self, connection: Any, reason: str) -> None:
        self.lost.append(reason)
        self._change()

    def _change(self) -> None:
        self._changed.set()
        self._changed = trio.Event()

    async def until(self, condition: Callable[[], bool]) -> None:
        with trio.fail_after(60):
            while not condition():
                await self._changed.wait()


class Node:
    """A listening node whose connections are all owned by one `Recorder`."""

    def __init__(self, name: str, cookie: str = "secret", **wire: Any) -> None:
        wanted = parse(name, allow_port_zero=True)
        self.listener: Listener = bind(wanted)
        self.name: NodeName = wanted.with_port(self.listener.port) if not wanted.port else wanted
        self.lines: list[str] = []
        codec = MessageCodec(TermCodec(lambda value: None, lambda triple: triple))
        self.wire = TransportConfig(
            Identity(self.name.text, 7, cookie, flags=5),
            CREDENTIALS,
            codec,
            Reporter(self.lines.append),
            **wire,
        )
        self.owner = Recorder()
        self.connections: list[TlsConnection] = []
        self.rejection: tuple[Rejection, str] | None = None
        self.asked: list[PeerInfo] = []
        self.raw_streams: list[trio.SocketStream] = []

    def decide(self, peer: PeerInfo) -> tuple[Rejection, str] | None:
        self.asked.append(peer)
        return self.rejection

    async def welcome(self, connection: TlsConnection) -> None:
        self.connections.append(connection)
        await connection.run(self.owner)

    async def serve(self) -> None:
        await self.listener.serve(self.wire, self.decide, self.welcome)


@asynccontextmanager
async def nodes(*names: str, **wire: Any) -> AsyncIterator[tuple[list[Node], trio.Nursery]]:
    started = [Node(name, **wire) for name in names]
    try:
        async with trio.open_nursery() as nursery:
            for node in started:
                nursery.start_soon(node.serve)
            yield started, nursery
            nursery.cancel_scope.cancel()
    finally:
        for node in started:
            for stream in node.raw_streams:
                stream.socket.close()


def run(test: Callable[..., Awaitable[None]], *args: Any) -> None:
    async def bounded() -> None:
        with trio.fail_after(60):
            await test(*args)

    trio.run(bounded)


def run_with_mock_clock(test: Callable[[trio.testing.MockClock], Awaitable[None]]) -> None:
    """Run `test` with a mock clock that the test advances.

    To guard against hangs, the clock jumps to the next deadline after 30 idle seconds.
    """
    clock = trio.testing.MockClock(autojump_threshold=30)

    async def bounded() -> None:
        with trio.fail_after(60):
            await test(clock)

    trio.run(bounded, clock=clock)


TWO = ("a@127.0.0.1:0", "b@127.0.0.1:0")


async def connect(a: Node, b: Node, nursery: trio.Nursery) -> TlsConnection:
    connection = await dial(a.wire, b.name)
    a.connections.append(connection)
    nursery.start_soon(connection.run, a.owner)
    return connection


async def raw_tcp(node: Node) -> trio.SocketStream:
    """Open a TCP connection to `node`. It is closed at the latest when `nodes` exits."""
    stream = await trio.open_tcp_stream("127.0.0.1", node.name.port)
    node.raw_streams.append(stream)
    return stream


async def read_to_end(stream: Any) -> bytes:
    received = b""
    try:
        while data := await stream.receive_some(65536):
            received += data
    except trio.BrokenResourceError:
        pass
    return received


async def assert_still_accepts(node: Node, a: Node, nursery: trio.Nursery) -> None:
    connection = await connect(a, node, nursery)
    seen = len(node.owner.messages)
    connection.send(Ping(77))
    await node.owner.until(lambda: len(node.owner.messages) == seen + 1)
