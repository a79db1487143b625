"""The sockets below the connection pools: a network backend for `httpcore2`.

The package's own backend for Trio has a timeout for each read and write, and passes through Trio's
loop even if the socket is ready. That is a quarter of the cost of a small request. Here, only
`exchange.attempt` and `Progress` have timeouts, so all methods ignore their `timeout` argument.
"""

import os
import socket
import ssl
from typing import Any, Final

import httpcore2
import trio
from trio.lowlevel import checkpoint_if_cancelled, notify_closing, wait_readable, wait_writable

from meshrt.system.forking import close_on_fork
from meshrt.web.client.progress import OPENING

_READ_SIZE: Final = 65536

# The seconds after which the next address of a host is tried in parallel (RFC 8305, section 5).
_ATTEMPT_DELAY: Final = 0.25

_FAILURES: Final = (trio.BrokenResourceError, trio.ClosedResourceError)


class Backend(httpcore2.AsyncNetworkBackend):
    """The source of the pools' connections."""

    async def connect_tcp(
        self, host: str, port: int, *_options: object, **_named: object
    ) -> httpcore2.AsyncNetworkStream:
        """Connect to a host name or an IP address. Raises `httpcore2.ConnectError`."""
        try:
            tcp = _TcpStream(await _connect(host, port))
        except OSError as error:
            raise httpcore2.ConnectError(error) from error
        try:
            # If the cancellation took effect in `httpcore2`, before the first request, the pool
            # would never use or close the connection.
            await checkpoint_if_cancelled()
        except BaseException:
            await tcp.aclose()
            raise
        return _PoolStream(tcp, tcp)


async def _connect(host: str, port: int) -> socket.socket:
    """Return a connected socket that is non-blocking and has `TCP_NODELAY`. Raises OSError."""
    family = socket.AF_INET6 if ":" in host else socket.AF_INET
    try:
        socket.inet_pton(family, host)
    except OSError:
        pass
    else:
        return await _connect_to(family, (host, port))
    # `trio.open_tcp_stream` would not reveal when the lookup is over.
    progress = OPENING.get()
    progress.enter("resolve")
    entries = await trio.socket.getaddrinfo(host, port, type=socket.SOCK_STREAM)
    progress.enter("connect")
    return await _connect_to_any([(entry[0], entry[4]) for entry in entries])


async def _connect_to_any(targets: list[tuple[int, tuple[object, ...]]]) -> socket.socket:
    """Return the first connection to one of the families and addresses, as RFC 8305 describes.

    Raises the OSError of the last attempt."""
    connected: list[socket.socket] = []
    failures: list[OSError] = []

    async def attempt(family: int, address: tuple[object, ...], has_failed: trio.Event) -> None:
        try:
            connected.append(await _connect_to(family, address))
            nursery.cancel_scope.cancel()
        except OSError as error:
            failures.append(error)
            has_failed.set()

    # The other family gets the second attempt, in case the network drops all packets of the first.
    others = [target for target in targets if target[0] != targets[0][0]]
    try:
        async with trio.open_nursery() as nursery:
            for family, address in dict.fromkeys([targets[0], *others[:1], *targets]):
                has_failed = trio.Event()
                nursery.start_soon(attempt, family, address, has_failed)
                with trio.move_on_after(_ATTEMPT_DELAY):
                    await has_failed.wait()
        if not connected:
            raise failures[-1]
        return connected.pop(0)
    finally:
        # The tracebacks of the failures refer to the list.
        failures.clear()
        for sock in connected:
            sock.close()


async def _connect_to(family: int, address: tuple[object, ...]) -> socket.socket:
    sock = socket.socket(family)
    close_on_fork(sock)
    try:
        sock.setblocking(False)
        sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        try:
            sock.connect(address)
        except BlockingIOError:
            await wait_writable(sock)
        if number := sock.getsockopt(socket.SOL_SOCKET, socket.SO_ERROR):
            raise OSError(number, os.strerror(number))
    except BaseException:
        sock.close()
        raise
    return sock


class _TcpStream(trio.abc.Stream):
    """A TCP connection. Unlike Trio's, it has no checkpoint in a write that fits, or in `aclose`.

    Each read has one, so a fast server cannot keep other tasks or a timeout waiting.
    """

    def __init__(self, sock: socket.socket) -> None:
        self._socket = sock

    async def send_all(self, data: bytes | bytearray | memoryview) -> None:
        rest = memoryview(data)
        while rest:
            try:
                rest = rest[self._socket.send(rest) :]
            except BlockingIOError:
                pass
            except OSError as error:
                raise trio.BrokenResourceError from error
            if rest:
                await self.wait_send_all_might_not_block()

    async def wait_send_all_might_not_block(self) -> None:
        await wait_writable(self._descriptor())

    async def receive_some(self, max_bytes: int | None = None) -> bytes:
        while True:
            await wait_readable(self._descriptor())
            try:
                return self._socket.recv(max_bytes or _READ_SIZE)
            except BlockingIOError:
                pass
            except OSError as error:
                raise trio.BrokenResourceError from error

    async def aclose(self) -> None:
        if self._socket.fileno() >= 0:
            notify_closing(self._socket)
            self._socket.close()

    def is_readable(self) -> bool:
        """Return whether the server has sent data or closed the connection."""
        try:
            self._socket.recv(1, socket.MSG_PEEK)
        except OSError as error:
            return not isinstance(error, BlockingIOError)
        return True

    def _descriptor(self) -> int:
        if (descriptor := self._socket.fileno()) < 0:
            raise trio.ClosedResourceError
        return descriptor


class _PoolStream(httpcore2.AsyncNetworkStream):
    """The adapter of `stream` for a pool. `stream` is `tcp`, or TLS on top of it."""

    def __init__(self, stream: trio.abc.Stream, tcp: _TcpStream) -> None:
        self._stream = stream
        self._tcp = tcp

    async def read(self, max_bytes: int, timeout: float | None = None) -> bytes:
        try:
            return bytes(await self._stream.receive_some(max_bytes))
        except _FAILURES as error:
            raise httpcore2.ReadError(error) from error

    async def write(self, buffer: bytes, timeout: float | None = None) -> None:
        try:
            if buffer:
                await self._stream.send_all(buffer)
        except _FAILURES as error:
            raise httpcore2.WriteError(error) from error

    async def aclose(self) -> None:
        await self._stream.aclose()

    async def start_tls(
        self,
        ssl_context: ssl.SSLContext,
        server_hostname: str | None = None,
        timeout: float | None = None,
    ) -> httpcore2.AsyncNetworkStream:
        try:
            tls = trio.SSLStream(
                self._stream, ssl_context, server_hostname=server_hostname, https_compatible=True
            )
            await tls.do_handshake()
            # The reason is that of `Backend.connect_tcp`.
            await checkpoint_if_cancelled()
        except BaseException as error:
            await self._tcp.aclose()
            if isinstance(error, _FAILURES):
                raise httpcore2.ConnectError(error) from error
            raise
        return _PoolStream(tls, self._tcp)

    def get_extra_info(self, info: str) -> Any:
        return self._tcp.is_readable() if info == "is_readable" else None
