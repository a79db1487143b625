"""Listening sockets and the accept loop."""

import errno
import os
import socket
import ssl
import sys
from collections.abc import Callable
from contextlib import suppress
from functools import partial
from time import monotonic
from typing import Any, Final, NoReturn

import trio

from meshrt.process.core.scheduler import scheduler
from meshrt.process.sockets.reactor import NEVER, READ, Reactor
from meshrt.process.sockets.tls import Handshake
from meshrt.system import log
from meshrt.system.descriptors import connection_limit, is_exhausted
from meshrt.system.os_errors import system_text
from meshrt.values.panic import StartupFailure
lazy from meshrt.process.sockets.renewal import Renewable
lazy from meshrt.process.sockets.rotation import Rotation

# The length of the accept queue, and the maximum number of connections accepted per event.
_BACKLOG: Final = 1024
_ACCEPT_BATCH: Final = 64

_LAST_PORT: Final = 65535

_NO_IPV6: Final = {errno.EAFNOSUPPORT, errno.EADDRNOTAVAIL}

# The minimum time between two warnings about the connection limit, in seconds.
_WARNING_INTERVAL: Final = 60.0

SHARED_LISTEN: Final[list[Callable[[int, str], socket.socket]]] = []
"""In a node of the launcher, the replacement for `listen` that shares ports. See `sharing`."""


def listen(port: int, address: str = "") -> socket.socket:
    """Return a socket that listens on `port` of `address`, or of all IPv6 and IPv4 addresses.

    Port 0 selects a free port. Raises OSError, OverflowError if `port` is out of range, or
    TypeError if `address` cannot be encoded.
    """
    _check_arguments(port, address)
    if address:
        family = socket.AF_INET6 if ":" in address else socket.AF_INET
        return socket.create_server((address, port), family=family, backlog=_BACKLOG)
    if socket.has_dualstack_ipv6():
        try:
            return socket.create_server(
                ("", port), family=socket.AF_INET6, backlog=_BACKLOG, dualstack_ipv6=True
            )
        except OSError as failure:
            if failure.errno not in _NO_IPV6:
                raise
    return socket.create_server(("", port), backlog=_BACKLOG)


def _check_arguments(port: int, address: str) -> None:
    """Raise the errors of `bind` after which `socket.create_server` leaves its socket open."""
    if "\0" in address:
        raise TypeError("host name must not contain null character")
    if not address.isascii():
        try:
            address.encode("idna")
        except UnicodeError:
            raise TypeError("encoding of hostname failed") from None
    if not 0 <= port <= _LAST_PORT:
        raise OverflowError(f"bind(): port must be 0-{_LAST_PORT}.")


def listen_error(failure: OSError | OverflowError | TypeError) -> str:
    """Return the reason for an exception of `listen`."""
    if isinstance(failure.__context__, socket.gaierror):
        # `create_server` converts this to an OSError whose number is not an errno.
        return "unknown host"
    # Python raises TypeError for an address that cannot be encoded.
    return "invalid address" if isinstance(failure, TypeError) else system_text(failure)


def require_ip_address(kind: str, address: str, port: int) -> None:
    """Fail like `announce` unless `address` is an IPv4 or IPv6 literal without a zone."""
    with suppress(OSError, ValueError):
        socket.inet_pton(socket.AF_INET6 if ":" in address else socket.AF_INET, address)
        return
    _fail(kind, address, port, "invalid address. Use an IP address, such as 127.0.0.1 or ::1")


def _fail(kind: str, address: str, port: int, reason: str) -> NoReturn:
    text = f"Failed to start {kind} server on {address}:{port}: {reason}"
    log.report("error", "mesh.crash", text, prefix=log.PREFIX)
    raise StartupFailure from None


def announce(
    kind: str,
    address: str,
    reactor: Reactor,
    port: int,
    connected: Callable[[Any], object],
    tls: Renewable[ssl.SSLContext] | None = None,
    only: str = "",
    *,
    may_share: bool = True,
) -> Listener:
    """Start a listener on `port` of the address `only`, or of all addresses, and log it to stderr.

    In the log line, `kind` names the server and `address` represents the wildcard address. If the
    port cannot be opened, log the reason and raise `StartupFailure`. With `may_share`, the nodes of
    a launcher accept connections from the same socket.
    """
    if only:
        address = f"[{only}]" if ":" in only else only
    try:
        stream = (SHARED_LISTEN[0] if SHARED_LISTEN and may_share else listen)(port, only)
    except (OSError, OverflowError, TypeError) as failure:
        _fail(kind, address, port, listen_error(failure))
    listener = Listener(reactor, stream, connected, tls)
    port = listener.port
    log.report(
        "info", "mesh.http", f"{kind} server listening on {address}:{port}", prefix=log.PREFIX
    )
    return listener


class Listener:
    """A listening socket that calls `connected(socket)` for each accepted connection.

    With `tls`, the call happens after the TLS handshake. While the reactor has as many sockets as
    `connection_limit` allows, new connections wait in the accept queue. `extra_connections` raises
    that limit for this listener. `handshakes` holds the TLS handshakes in progress.
    """

    def __init__(
        self,
        reactor: Reactor,
        stream: socket.socket,
        connected: Callable[[Any], object],
        tls: Renewable[ssl.SSLContext] | None = None,
    ) -> None:
        self.due = NEVER
        self.address: str = stream.getsockname()[0]
        self.port: int = stream.getsockname()[1]
        self.extra_connections = 0
        self.handshakes: dict[Handshake, None] = {}
        # The maximum number of further connections, once the listener is closing.
        self._remaining: int | None = None
        self._reactor = reactor
        self._stream = stream
        self._connected = connected
        self._tls = tls
        self._rotation: Rotation | None = getattr(stream, "rotation", None)
        self._sockets = reactor.descriptors()
        self._limit = connection_limit()
        self._next_warning = 0.0
        # Use the C socket type: the Python wrappers `accept` and `socket` add 10 % to a request.
        kind = socket.SocketType if tls is None else socket.socket
        self._socket: Callable[[int], Any] = partial(kind, stream.family, stream.type, 0)
        stream.setblocking(False)
        # Disable Nagle's algorithm, which would delay responses. Accepted sockets inherit this.
        stream.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        reactor.add(stream.fileno(), self, READ)
        self._watching = trio.CancelScope()
        if tls is not None:
            scheduler.nursery.start_soon(self._watch, tls)

    async def _watch(self, tls: Renewable[ssl.SSLContext]) -> None:
        with self._watching:
            await tls.watch()

    def ready(self, _events: int) -> None:
        """Accept a batch of pending connections."""
        if self._remaining is not None:
            self.close_when_empty()
            return
        rotation = self._rotation
        if sys.platform != "win32" and rotation and not rotation.may_accept(monotonic()):
            # The event repeats until a node has accepted. That node may be waiting for this core.
            os.sched_yield()
            return
        self._accept(1 if rotation else _ACCEPT_BATCH)

    def close_when_empty(self) -> None:
        """Accept the connections in the accept queue, which a close would reset, and then close.

        At the connection limit, the listener stays open until it has room for them.
        """
        if self._remaining is None:
            # Linux queues one connection more than the backlog. Later clients cannot delay the end.
            self._remaining = _BACKLOG + 1
        if self._stream.fileno() >= 0 and self._accept(self._remaining):
            self.close()

    @property
    def is_finished(self) -> bool:
        """Whether the listener has closed, and will not call `connected` again."""
        return self._stream.fileno() < 0 and not self.handshakes

    def _accept(self, count: int) -> bool:
        """Accept at most `count` connections. Return False if the listener had to pause."""
        for _ in range(count):
            if len(self._sockets) >= self._limit and self._is_full():
                self._pause()
                return False
            try:
                descriptor, _address = self._stream._accept()  # type: ignore[attr-defined]
            except BlockingIOError:
                break
            except OSError as failure:
                if is_exhausted(failure):
                    self._pause()
                    return False
                # The client disconnected while it was in the accept queue.
                continue
            if self._rotation:
                self._rotation.record_accept(monotonic())
            if self._remaining:
                self._remaining -= 1
            stream = self._socket(descriptor)
            stream.setblocking(False)
            if self._tls is None:
                self._connected(stream)
            else:
                self._start_handshake(stream, self._tls.current())
        return True

    def _is_full(self) -> bool:
        """Return whether the connection limit is reached, and log a warning if so."""
        # An operator may have raised the limit of the running program.
        self._limit = connection_limit() + self.extra_connections
        if len(self._sockets) < self._limit:
            return False
        if monotonic() >= self._next_warning:
            self._next_warning = monotonic() + _WARNING_INTERVAL
            log.report(
                "warning",
                "mesh.http",
                f"connection limit of {self._limit} reached, so new clients must wait; "
                "raise the limit on open files (ulimit -n) to accept more",
                prefix=log.PREFIX,
            )
        return True

    def _pause(self) -> None:
        """Stop accepting for now, or the level-triggered event would cause a busy loop."""
        self._reactor.pause(self._stream.fileno())
        self.due = monotonic()

    def _start_handshake(self, stream: socket.socket, tls: ssl.SSLContext) -> None:
        try:
            wrapped = tls.wrap_socket(stream, server_side=True, do_handshake_on_connect=False)
        except OSError:
            # The client has already disconnected.
            stream.close()
        else:
            Handshake(self._reactor, wrapped, self._connected, self.handshakes)

    def overdue(self, _now: float) -> None:
        """Resume accepting, because file descriptors may be available again."""
        self.due = NEVER
        self._reactor.change(self._stream.fileno(), READ)

    def close(self) -> None:
        """Stop listening. Connections that are still in the accept queue are reset."""
        self._watching.cancel()
        if self._stream.fileno() >= 0:
            self._reactor.remove(self._stream.fileno())
            self._stream.close()
