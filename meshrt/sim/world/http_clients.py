"""The HTTP, WebSocket and TCP clients on the in-memory network.

Only the stream below `httpcore2` and `websockets` is replaced, so pools, redirects, timeouts and
the wire format are the real ones.
"""

import socket
import ssl
import sys
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from contextvars import ContextVar
from difflib import get_close_matches
from typing import TYPE_CHECKING, Any, Final

import trio
lazy import httpcore2
lazy from httpx2 import Response

from meshrt.sim import addresses, boundaries, patches
from meshrt.sim.kernel import Incarnation, mesh_position, sim
from meshrt.sim.results import Position
from meshrt.sim.world import external, guard, network
from meshrt.sim.world.http_messages import HttpSocket, request_text

if TYPE_CHECKING:
    from meshrt.web.client.instrument import Send
    from meshrt.web.client.requests import Request

# The method and the URL of the request that the current task is sending.
_request: Final[ContextVar[str]] = ContextVar("request", default="")

# The position of each incarnation's last call that connects in another task.
_positions: Final[dict[Incarnation, Position | None]] = {}


def _locate(host: str) -> tuple[str, str]:
    try:
        return addresses.locate(host)
    except socket.gaierror:
        # These names never exist (RFC 6761). For any other, a program that handles the error would
        # pass its test without ever reaching the other system.
        if host.endswith(".invalid"):
            raise
    guard.CALLER[0] = _positions.get(sim.running)
    similar = get_close_matches(host, sim.machines, 1, cutoff=0.8)
    guard.reject(
        f'the host "{host}"',
        f'Start a fake with `Sim.external("{host}", fn -> HTTP.serve(router, 80) end)` before the '
        "first request" + "".join(f'. A machine is named "{name}"' for name in similar),
    )


def _explain_refusal(host: str, name: str, port: int) -> None:
    """Record the likely mistake if the machine `name` refuses a connection although it is up."""
    if servers := external.servers(name):
        text = f"{name} listens on {servers[0].address}:{servers[0].port}, not on {host}:{port}"
    elif name == sim.running.name and host != name:
        text = f'"{host}" is the machine {name} itself, which has no server'
    else:
        return
    sim.record(sim.running.name, "failure", text)


@contextmanager
def _raising(kind: type[Exception]) -> Iterator[None]:
    try:
        yield
    except (OSError, trio.BrokenResourceError, trio.ClosedResourceError) as error:
        raise kind(str(error)) from error


class _Stream(trio.abc.Stream):
    """The client's end of a connection."""

    def __init__(self, host: str, listener: network.Listener | None) -> None:
        self.socket = network.establish(listener, HttpSocket)
        self.socket.host = host
        assert listener is not None
        self._listener = listener

    @classmethod
    async def connect(cls, host: str, port: int) -> _Stream:
        """Connect to a machine. Raises OSError."""
        name, address = _locate(host)
        await network.round_trip(name, HttpSocket)
        listener = network.find_listener(name, address, port) or external.front(name, address, port)
        if listener is None:
            _explain_refusal(host, name, port)
        return cls(host, listener)

    async def start_tls(self) -> None:
        """Perform the reduced handshake, and close the socket if that fails. Raises OSError."""
        sock = self.socket
        try:
            if self._listener.scheme == "https":
                while True:
                    with suppress(BlockingIOError):
                        return sock.do_handshake()
                    await trio.lowlevel.wait_readable(sock)
            await network.round_trip(sock.peer.owner.name, HttpSocket)
            # An external machine has a proxy that terminates TLS.
            if not sock.peer.owner.machine.is_external:
                error = ssl.SSLError()
                error.reason = "WRONG_VERSION_NUMBER"
                raise error
        except BaseException:
            sock.close()
            raise

    async def send_all(self, data: bytes | bytearray | memoryview) -> None:
        self.socket.before_request(bytes(data))
        rest: Any = memoryview(data)
        with _raising(trio.BrokenResourceError):
            while rest:
                await self.wait_send_all_might_not_block()
                rest = rest[self.socket.send(rest) :]

    async def wait_send_all_might_not_block(self) -> None:
        await trio.lowlevel.wait_writable(self.socket)

    async def receive_some(self, max_bytes: int | None = None) -> bytes:
        with _raising(trio.BrokenResourceError):
            while True:
                await trio.lowlevel.wait_readable(self.socket)
                with suppress(BlockingIOError):
                    return self.socket.recv(max_bytes or network.BUFFER_SIZE)

    async def aclose(self) -> None:
        self.socket.close()
        await trio.lowlevel.checkpoint()


class _PoolStream:
    """A `_Stream` with the interface of `httpcore2.AsyncNetworkStream`."""

    def __init__(self, stream: _Stream, httpcore: Any) -> None:
        self._stream, self._httpcore = stream, httpcore
        self._unsent = b""

    async def write(self, buffer: bytes, timeout: float | None = None) -> None:
        # `read` sends the head and the body together, so that the trace can show them as one event.
        self._unsent += buffer

    async def read(self, max_bytes: int, timeout: float | None = None) -> bytes:
        request, self._unsent = self._unsent, b""
        # A server may respond and close before it has read the whole request.
        with suppress(trio.BrokenResourceError):
            await self._stream.send_all(request)
        with _raising(self._httpcore.ReadError):
            return await self._stream.receive_some(max_bytes)

    async def start_tls(self, **_options: object) -> _PoolStream:
        with _raising(self._httpcore.ConnectError):
            await self._stream.start_tls()
        return self

    async def aclose(self) -> None:
        await self._stream.aclose()

    def get_extra_info(self, info: str) -> bool | None:
        return self._stream.socket.is_readable() if info == "is_readable" else None


class _Observer:
    """The `ClientInstrument` and `ClientObserver` of a machine."""

    async def request_started(self, send: Send, request: Request) -> Response:
        _request.set(request_text(request.method, request.url))
        response = await send(request)
        boundaries.reach(f"after request {response.request.method} {response.url.host}")
        return response

    def stream_requested(self) -> None:
        _positions[sim.running] = mesh_position(sys._getframe())

    def operation_started(self) -> None:
        _request.set("")

    def operation_failed(self, error: str) -> None:
        request = _request.get() or "an HTTP request"
        sim.record(sim.running.name, "failure", f"{request} failed: {error}")


@patches.each_copy("meshrt.web.client.instrument")
def _install(_module: object) -> None:
    from meshrt.web.client.instrument import INSTRUMENTS, OBSERVERS

    INSTRUMENTS.append(_Observer())
    OBSERVERS.append(_Observer())


@patches.each_copy("meshrt.web.client.pool")
def _connect_pools_in_memory(pool: Any) -> None:
    import logging

    async def connect_tcp(_backend: object, host: str, port: int, **_options: object) -> object:
        with _raising(httpcore2.ConnectError):
            return _PoolStream(await _Stream.connect(host, port), httpcore2)

    patches.replace(pool.Backend, "connect_tcp", connect_tcp)
    patches.replace(pool, "shared_tls_context", lambda: ssl.SSLContext(ssl.PROTOCOL_TLS_CLIENT))
    # All machines share these packages, which would log to the machine that imported them first.
    for package in ("httpx2", "httpcore2"):
        logging.getLogger(package).setLevel(logging.CRITICAL)


@patches.each_copy("meshrt.web.websocket.client")
def _connect_websockets_in_memory(client: Any) -> None:
    async def open_tcp_stream(connect: Any) -> _Stream:
        return await _Stream.connect(connect.ws_uri.host, connect.ws_uri.port)

    async def enable_tls(_connect: object, stream: _Stream) -> _Stream:
        await stream.start_tls()
        return stream

    patches.replace(client.connect, "open_tcp_stream", open_tcp_stream)
    patches.replace(client.connect, "enable_tls", enable_tls)


@patches.each_copy("meshrt.web.tcp.client")
def _connect_tcp_in_memory(client: Any) -> None:
    async def open_socket(host: str, port: int, has_tls: bool) -> network.Socket:
        stream = await _Stream.connect(host, port)
        if has_tls:
            await stream.start_tls()
        return stream.socket

    patches.replace(client, "open_socket", open_socket)
