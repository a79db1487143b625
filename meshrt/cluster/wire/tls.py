"""A TLS stream for Trio that uses a non-blocking `SSLSocket` directly.

`trio.SSLStream` uses memory buffers and takes locks for every operation. On loopback, that accounts
for half of the round-trip time and costs 90% of the throughput of individually sent messages. Here
OpenSSL works on the socket itself and Trio only waits for readiness. One task may receive while
another sends.
"""

import select
import socket
import ssl
import sys
from collections.abc import Awaitable, Callable
from typing import Any

import trio
from trio.lowlevel import wait_readable, wait_writable

from meshrt.cluster.wire.self_signed import SERVER_NAME, hash_of
from meshrt.system.forking import close_on_fork
from meshrt.system.tls_errors import clear_tls_errors

Wait = Callable[[Any], Awaitable[None]]

RECEIVE_SIZE = 16_384
"""The size of a TLS record, which is the most that one OpenSSL read returns.

A larger buffer would be allocated and shrunk on every call, which only fragments the heap.
"""

_BUSY_RETRY_DELAY = 0.001


class StreamBroken(Exception):
    """The stream failed because of a reset, a TLS error or a local close."""


class TlsStream:
    """A TLS connection. On the client, `handshake` sets `peer_certificate_hash`."""

    def __init__(self, sock: socket.socket, context: ssl.SSLContext, *, server_side: bool) -> None:
        sock.setblocking(False)
        sock.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.peer_certificate_hash = b""
        self._socket = context.wrap_socket(
            sock,
            server_side=server_side,
            server_hostname=None if server_side else SERVER_NAME,
            do_handshake_on_connect=False,
        )
        close_on_fork(self._socket)
        self._server_side = server_side
        self._poll: Callable[[float], object] | None = None
        if sys.platform != "win32" and hasattr(select, "poll"):
            readable = select.poll()
            readable.register(self._socket, select.POLLIN)
            self._poll = readable.poll

    @property
    def peer_address(self) -> str:
        """The peer's IP address, or "" if the connection is closed."""
        try:
            return str(self._socket.getpeername()[0])
        except OSError:
            return ""

    async def handshake(self) -> None:
        """Perform the TLS handshake. Raises `StreamBroken`."""
        await self._retry(self._socket.do_handshake)
        if not self._server_side:
            certificate = self._socket.getpeercert(binary_form=True)
            if certificate is None:
                raise StreamBroken("the peer presented no certificate")
            self.peer_certificate_hash = hash_of(certificate)

    async def receive(self) -> bytes:
        """Receive some bytes, or b"" at the end of the stream. Raises `StreamBroken`.

        Does not yield to other tasks if data is already available.
        """
        return await self._retry(self._receive)

    async def receive_later(self) -> bytes:
        """Like `receive`, but wait first. Use this after `receive_now` has returned None."""
        return await self._retry(self._receive, wait_readable)

    def receive_now(self) -> bytes | None:
        """Like `receive`, but return None instead of waiting."""
        # Usually there is no data. `poll` detects that in 0.5 µs, whereas OpenSSL takes several.
        # This is safe because OpenSSL buffers nothing: it does not read ahead, and returns whole
        # records.
        if self._poll is not None and not self._poll(0):
            return None
        try:
            return self._socket.recv(RECEIVE_SIZE)
        except ssl.SSLWantReadError, ssl.SSLWantWriteError, BlockingIOError:
            return None
        except (OSError, ValueError) as error:
            clear_tls_errors()
            raise StreamBroken(_reason(error)) from None

    def _receive(self) -> bytes:
        return self._socket.recv(RECEIVE_SIZE)

    async def send(self, data: bytes) -> None:
        """Send all of `data`. Raises `StreamBroken`."""
        while data:
            data = data[await self.send_some(data) :]

    async def send_some(self, data: bytes | memoryview) -> int:
        """Send a prefix of `data` and return its length. Raises `StreamBroken`.

        If the call is cancelled, nothing has been sent. Does not yield to other tasks if the socket
        is writable.
        """
        return await self._retry(lambda: self._socket.send(data))

    def send_now(self, data: bytes) -> int:
        """Like `send_some`, but return 0 instead of waiting or raising.

        The next `send_some` reports any error. The unsent bytes must be the next data that is sent.
        """
        try:
            return self._socket.send(data)
        except ssl.SSLWantReadError, ssl.SSLWantWriteError, BlockingIOError:
            return 0
        except OSError, ValueError:
            clear_tls_errors()
            return 0

    def end_sending(self) -> None:
        """Half-close the connection.

        This uses only a TCP shutdown, because after a TLS shutdown OpenSSL treats further data from
        the peer as a protocol violation. From now on, `receive` is only useful to wait for the peer
        to close.
        """
        try:
            self._socket.shutdown(socket.SHUT_WR)
        except OSError:
            # The peer has already reset the connection.
            return

    def close(self) -> None:
        """Close the socket immediately. This is idempotent."""
        if self._socket.fileno() != -1:
            trio.lowlevel.notify_closing(self._socket)
            self._socket.close()

    async def _retry[T](self, operation: Callable[[], T], wait: Wait | None = None) -> T:
        """Retry a socket operation until it no longer blocks. `wait`, if given, is awaited
        first.
        """
        while True:
            if wait is None:
                try:
                    return operation()
                except ssl.SSLWantReadError, BlockingIOError:
                    wait = wait_readable
                except ssl.SSLWantWriteError:
                    wait = wait_writable
                except (OSError, ValueError) as error:
                    clear_tls_errors()
                    raise StreamBroken(_reason(error)) from None
            try:
                await wait(self._socket)
            except trio.BusyResourceError:
                # TLS needs the other direction of the socket, which another task is already waiting
                # for.
                await trio.sleep(_BUSY_RETRY_DELAY)
            except trio.ClosedResourceError, OSError, ValueError:
                raise StreamBroken("closed") from None
            wait = None


def _reason(error: Exception) -> str:
    if isinstance(error, ssl.SSLZeroReturnError | ssl.SSLEOFError):
        return "closed by the peer"
    if isinstance(error, ssl.SSLCertVerificationError):
        return f"TLS error: {error.reason} ({error.verify_message})"
    if isinstance(error, ssl.SSLError):
        return f"TLS error: {error.reason or 'protocol violation'}"
    if isinstance(error, OSError) and error.strerror:
        return error.strerror
    return str(error) or type(error).__name__
