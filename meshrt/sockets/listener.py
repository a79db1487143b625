"""Accepting connections."""

from __future__ import annotations

import errno
import socket
import ssl
from collections.abc import Callable
from functools import partial
from time import monotonic
from typing import Any, Final

from meshrt.crash_report import system_text
from meshrt.sockets.reactor import NEVER, READ, Reactor
from meshrt.sockets.tls import Handshake
from meshrt.system.stdio import write_error
from meshrt.values.panic import StartupFailure

# How many connections wait for being accepted, and how many are in one round.
_BACKLOG: Final = 1024
_ROUND: Final = 64

_NO_IPV6: Final = {errno.EAFNOSUPPORT, errno.EADDRNOTAVAIL}

# What `accept` says when there are no descriptors or no memory left.
_EXHAUSTED: Final = {errno.EMFILE, errno.ENFILE, errno.ENOBUFS, errno.ENOMEM}


def listen(port: int, address: str = "") -> socket.socket:
    """A socket that listens on `port` of an address, or of all, IPv6 and IPv4; 0 is a free one.
    Raises OSError, and OverflowError if it is no port."""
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


def announce(
    kind: str,
    address: str,
    reactor: Reactor,
    port: int,
    connected: Callable[[Any], object],
    tls: ssl.SSLContext | None = None,
    only: str = "",
) -> Listener:
    """Listen on `port` of the address `only`, or of all, and report that on standard error.

    `kind` names the server in the report, and `address` stands for all addresses there. If the port
    cannot be opened, report the reason and raise `StartupFailure`.
    """
    if only:
        address = f"[{only}]" if ":" in only else only
    try:
        stream = listen(port, only)
    except (OSError, OverflowError, TypeError) as failure:
        # Python raises TypeError for an address that cannot be encoded.
        why = "invalid address" if isinstance(failure, TypeError) else system_text(failure)
        text = f"[mesh-rt] Failed to start {kind} server on {address}:{port}: {why}\n"
        write_error(text, report=True)
        raise StartupFailure from None
    port = stream.getsockname()[1]
    listener = Listener(reactor, stream, connected, tls)
    write_error(f"[mesh-rt] {kind} server listening on {address}:{port}\n", report=True)
    return listener


class Listener:
    """Accepts connections from `stream`, and calls `connected(socket)` for each. With `tls`, when
    the handshake is over."""

    def __init__(
        self,
        reactor: Reactor,
        stream: socket.socket,
        connected: Callable[[Any], object],
        tls: ssl.SSLContext | None = None,
    ) -> None:
        self.due = NEVER
        self._reactor = reactor
        self._stream = stream
        self._connected = connected
        self._tls = tls
        # `accept` and the class `socket` wrap Python's C code in a tenth of the time for a request.
        kind = socket.SocketType if tls is None else socket.socket
        self._socket: Callable[[int], Any] = partial(kind, stream.family, stream.type, 0)
        stream.setblocking(False)
        # Inherited by the connections: an answer does not wait for more to be said.
        stream.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        reactor.add(stream.fileno(), self, READ)

    def ready(self, _events: int) -> None:
        """Somebody has connected."""
        for _ in range(_ROUND):
            try:
                descriptor, _address = self._stream._accept()  # type: ignore[attr-defined]
            except BlockingIOError:
                return
            except OSError as failure:
                if failure.errno in _EXHAUSTED:
                    # Or it would be called again and again.
                    self._reactor.change(self._stream.fileno(), 0)
                    self.due = monotonic()
                    return
                # That client has gone again.
                continue
            stream = self._socket(descriptor)
            stream.setblocking(False)
            if self._tls is None:
                self._connected(stream)
            else:
                self._shake(stream, self._tls)

    def _shake(self, stream: socket.socket, tls: ssl.SSLContext) -> None:
        try:
            wrapped = tls.wrap_socket(stream, server_side=True, do_handshake_on_connect=False)
        except OSError:
            # It has gone again.
            stream.close()
        else:
            Handshake(self._reactor, wrapped, self._connected)

    def overdue(self, _now: float) -> None:
        """There may be descriptors again."""
        self.due = NEVER
        self._reactor.change(self._stream.fileno(), READ)

    def close(self) -> None:
        """Accept no more. Those who wait to be accepted are refused."""
        if self._stream.fileno() >= 0:
            self._reactor.remove(self._stream.fileno())
            self._stream.close()
