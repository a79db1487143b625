"""TLS sockets for the reactor.

The handshake is non-blocking, so a stalled client does not delay other clients. The reactor cannot
see decrypted data that is buffered inside OpenSSL, so each read drains that buffer.
"""

import ssl
from collections.abc import Callable
from functools import partial
from time import monotonic
from typing import Any, Final

from meshrt.process.sockets.reactor import READ, WRITE, Reactor
from meshrt.system import log
from meshrt.system.os_errors import system_text
from meshrt.system.tls_errors import clear_tls_errors
from meshrt.values.panic import StartupFailure
lazy from meshrt.process.sockets.renewal import Renewable

HANDSHAKE: Final = 10.0
"""The time for a client's TLS handshake with an HTTP, WebSocket or TCP server.

Limit (web, seconds): The server closes the connection.
"""

HALF_CLOSE: Final[int] = getattr(ssl, "OP_IGNORE_UNEXPECTED_EOF", 0)
"""The option with which OpenSSL 3 can still send after an EOF without `close_notify`."""


def context(certificate: str, key: str, *, is_http: bool = True) -> Renewable[ssl.SSLContext]:
    """Return a server context that follows the PEM files of a certificate chain and its key.

    With `is_http`, it announces HTTP/1.1 (ALPN). Otherwise it lets clients half-close. If the files
    cannot be loaded, report the reason on standard error and raise `StartupFailure`.
    """
    try:
        return Renewable(partial(_load, certificate, key, is_http), (certificate,), key, _report)
    except (OSError, ValueError) as failure:
        reason = str(failure) if isinstance(failure, ssl.SSLError) else system_text(failure)
        log.report(
            "error", "mesh.crash", f"Failed to load TLS certificates: {reason}", prefix=log.PREFIX
        )
        raise StartupFailure from None


def _report(text: str) -> None:
    log.report("warning", "mesh.http", text, prefix=log.PREFIX)


def _load(certificate: str, key: str, is_http: bool) -> ssl.SSLContext:
    server_context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
    server_context.minimum_version = ssl.TLSVersion.TLSv1_2
    if is_http:
        server_context.set_alpn_protocols(["http/1.1"])
    else:
        server_context.options |= HALF_CLOSE
    # Prevent OpenSSL from prompting for the password of an encrypted key.
    server_context.load_cert_chain(certificate, key, password=_no_password)
    return server_context


def _no_password() -> str:
    raise ValueError("the private key is encrypted")


class EncryptedSocket:
    """A wrapper for `SSLSocket` that raises BlockingIOError like an ordinary non-blocking
    socket.
    """

    __slots__ = (
        *("_stream", "close", "fileno", "getpeername"),
        *("getsockopt", "setsockopt", "shutdown"),
    )

    def __init__(self, stream: ssl.SSLSocket) -> None:
        # With this option, `SSLEOFError` means a reset, which must not look like EOF.
        if stream.context.options & HALF_CLOSE:
            stream.suppress_ragged_eofs = False  # type: ignore[attr-defined]
        self._stream = stream
        self.close = stream.close
        self.fileno = stream.fileno
        self.getpeername = stream.getpeername
        self.getsockopt = stream.getsockopt
        self.setsockopt = stream.setsockopt
        self.shutdown = stream.shutdown

    def notify_close(self, data: Any) -> int:
        """Behave like `send`, but send `close_notify` instead of `data`.

        The peer can then tell the end of the data from a truncation (RFC 8446, section 6.1).
        """
        try:
            self._stream.unwrap()
        except ssl.SSLWantWriteError:
            raise BlockingIOError from None
        except OSError:
            # The record is sent or the connection is lost. The peer's answer is not needed.
            clear_tls_errors()
        return len(data)

    def recv(self, size: int) -> bytes:
        """Return the available data, or `b""` at EOF. The result may be longer than `size`."""
        stream = self._stream
        try:
            data = stream.recv(size)
            while stream.pending():
                data += stream.recv(size)
        except ssl.SSLWantReadError, ssl.SSLWantWriteError:
            raise BlockingIOError from None
        except ssl.SSLZeroReturnError:
            return b""
        except OSError:
            clear_tls_errors()
            raise
        return data

    def send(self, data: Any) -> int:
        """Send as much of `data` as possible, and return the number of bytes sent."""
        taken = 0
        view = memoryview(data)
        try:
            # Each call writes one TLS record.
            while taken < len(view):
                taken += self._stream.send(view[taken:])
        except ssl.SSLWantReadError, ssl.SSLWantWriteError:
            if not taken:
                raise BlockingIOError from None
        except OSError:
            clear_tls_errors()
            raise
        return taken


class Handshake:
    """A server-side TLS handshake in progress. Calls `on_success(socket)` when it completes.

    The handshake is a key of `pending` until it completes or fails.
    """

    __slots__ = ("_on_success", "_pending", "_reactor", "_stream", "due")

    def __init__(
        self,
        reactor: Reactor,
        stream: ssl.SSLSocket,
        on_success: Callable[[EncryptedSocket], object],
        pending: dict[Handshake, None],
    ) -> None:
        self.due = monotonic() + HANDSHAKE
        self._on_success = on_success
        self._reactor = reactor
        self._stream = stream
        self._pending = pending
        reactor.add(stream.fileno(), self, READ)
        pending[self] = None

    def ready(self, _events: int) -> None:
        """Continue the handshake."""
        try:
            self._stream.do_handshake()
        except ssl.SSLWantReadError:
            self._reactor.change(self._stream.fileno(), READ)
        except ssl.SSLWantWriteError:
            self._reactor.change(self._stream.fileno(), WRITE)
        except OSError:
            # The client does not speak TLS, or does not trust the certificate.
            clear_tls_errors()
            self.close()
        else:
            self._unregister()
            self._on_success(EncryptedSocket(self._stream))

    def overdue(self, _now: float) -> None:
        """Abort the handshake after a timeout."""
        self.close()

    def close(self) -> None:
        """Abort the handshake and close the socket."""
        self._unregister()
        self._stream.close()

    def _unregister(self) -> None:
        self._pending.pop(self, None)
        self._reactor.remove(self._stream.fileno())
