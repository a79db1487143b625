"""The sockets below the connection pools: a network backend for `httpcore2`.

The package's own backend for Trio has a timeout for each read and write, and passes through Trio's
loop even if the socket is ready. That is a quarter of the cost of a small request. Here, only
`exchange.attempt` has a timeout, so all methods ignore their `timeout` argument.
"""

import os
import socket
import ssl
from typing import Any, Final

import httpcore2
import trio
from trio.lowlevel import checkpoint_if_cancelled, notify_closing, wait_readable, wait_writable

from meshrt.system.forking import close_on_fork

_READ_SIZE: Final = 65536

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
        # A name can have several addresses, which Trio tries in parallel (RFC 8305).
        stream = await trio.open_tcp_stream(host, port)
        connected = socket.socket(fileno=stream.socket.detach())
        close_on_fork(connected)
        connected.setblocking(False)
        return connected
    sock = socket.socket(family)
    close_on_fork(sock)
    try:
        sock.setblocking(False)
        sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        try:
            sock.connect((host, port))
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
