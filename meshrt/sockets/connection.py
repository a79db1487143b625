"""A stream socket in the reactor: what has come, what is to be sent, and how it ends.

Reading is paused while nobody wants more, so that a client can send ahead a little only. What
cannot be sent at once is kept, and sent when the client reads on.
"""

from __future__ import annotations

import socket
from time import monotonic
from typing import TYPE_CHECKING, Any, ClassVar, Final

from meshrt.sockets.reactor import BROKEN, NEVER, READ, WRITE, Reactor

if TYPE_CHECKING:
    from collections.abc import Callable

CHUNK: Final = 65536
"""How many bytes are read at once."""

# What a client may go on sending after its connection was given up, in seconds and bytes.
_LINGER: Final = 2.0
_LINGER_BYTES: Final = 64 << 20

STALLED: Final = 60.0
"""Seconds for which a client may leave what it was sent unread."""


# Never changed: whoever has something to send makes a new one.
_NOTHING: Final = bytearray()


class Connection:
    """A connection that the reactor watches. `due` is when `overdue` is called; `ended` says that
    the client sends no more.

    `receive` and `transmit` are those of the socket: they raise BlockingIOError, or another OSError
    when the connection is lost. They are called often, so read first, which makes the call
    faster."""

    __slots__ = (
        "_discard",
        "_events",
        "_number",
        "_reactor",
        "buffer",
        "due",
        "ended",
        "receive",
        "socket",
        "transmit",
        "unsent",
    )

    stalled: ClassVar[float] = STALLED
    """Seconds for which it may leave what it was sent unread."""

    receive: Callable[[int], bytes]
    transmit: Callable[[Any], int]
    unsent: bytearray

    def __init__(self, reactor: Reactor, stream: Any, seconds: float) -> None:
        self.socket = stream
        self.receive = stream.recv
        self.transmit = stream.send
        self.buffer = b""
        self.unsent = _NOTHING
        self.ended = False
        self.due = monotonic() + seconds
        self._discard = 0
        self._reactor = reactor
        self._number = number = stream.fileno()
        self._events = READ
        reactor.add(number, self, READ)

    # What a kind of connection says.

    def received(self) -> None:
        """There is more in `buffer`."""

    def finished(self) -> None:
        """The client sends no more, or the connection is lost."""

    def flushed(self) -> None:
        """Everything has been sent."""

    def lost(self) -> None:
        """The socket is closed."""

    # What the reactor says.

    def ready(self, events: int) -> None:
        # Nearly always there is something to read, and nothing else.
        if events != READ or self._events != READ:
            if events & WRITE and self.unsent:
                self._flush()
            if self._events < 0 or not events & ~WRITE:
                return
            if not self._events & READ:
                # Nobody reads at present, and nobody will get an answer.
                if events & BROKEN:
                    self.close()
                return
        receive = self.receive
        try:
            data = receive(CHUNK)
        except BlockingIOError:
            return
        except OSError:
            self.close()
            return
        if data and not self._discard:
            self.buffer = self.buffer + data if self.buffer else data
            self.received()
        else:
            self.came(data)

    def came(self, data: bytes) -> None:
        """Deal with what was read; nothing means that the client sends no more."""
        if self._discard:
            self._discard -= len(data)
            if not data or self._discard <= 0:
                self.close()
        elif data:
            self.buffer = self.buffer + data if self.buffer else data
            self.received()
        else:
            self.ended = True
            self.watch(False)
            self.finished()

    def overdue(self, now: float) -> None:
        self.close()

    def watch(self, reading: bool) -> None:
        """Whether to read what comes."""
        events = (READ if reading and not self.ended else 0) | (WRITE if self.unsent else 0)
        if events != self._events >= 0:
            self._events = events
            self._reactor.change(self._number, events)

    @property
    def reading(self) -> bool:
        """Whether what comes is read."""
        return self._events & READ != 0

    @property
    def expecting(self) -> bool:
        """Whether more may have come than was read."""
        return bool(self.buffer) or not self.reading

    @property
    def finishing(self) -> bool:
        """Whether it is given up, and only ends in good order."""
        return self._discard != 0 or self.closed

    @property
    def closed(self) -> bool:
        """Whether the socket is closed."""
        return self._events < 0

    def send(self, data: bytes) -> None:
        """Send `data`, now or as soon as the client takes it. Nothing happens when the connection
        is closed."""
        if self.unsent:
            self.unsent += data
            return
        if self._events < 0:
            return
        transmit = self.transmit
        try:
            sent = transmit(data)
        except BlockingIOError:
            sent = 0
        except OSError:
            self.close()
            return
        if sent < len(data):
            self.unsent = bytearray(memoryview(data)[sent:])
            self.watch(self.reading)

    def _flush(self) -> None:
        try:
            sent = self.transmit(self.unsent)
        except BlockingIOError:
            return
        except OSError:
            self.close()
            return
        if self.due != NEVER:
            self.due = max(self.due, monotonic() + self.stalled)
        # Cheap, for a bytearray forgets its beginning without moving the rest.
        del self.unsent[:sent]
        if not self.unsent:
            self.unsent = _NOTHING
            self.watch(self.reading)
            if self._discard:
                self.finish()
            else:
                self.flushed()

    def finish(self, lingering: bool = True) -> None:
        """Send what is left and close the connection.

        Where more of the client's has come than was read, or may be on its way, the system would
        send a reset, by which the client loses the answer: `lingering` gives it time to read that
        first."""
        if self._events < 0:
            return
        if self.unsent:
            self.buffer = b""
            self._discard = _LINGER_BYTES
            self.due = monotonic() + STALLED
            self.watch(True)
            return
        if not lingering or self.ended:
            self.close()
            return
        try:
            self.socket.shutdown(socket.SHUT_WR)
        except OSError:
            self.close()
            return
        self.buffer = b""
        self._discard = _LINGER_BYTES
        self.due = monotonic() + _LINGER
        self.watch(True)

    def detach(self) -> Any:
        """Give the socket away: it is open, and nobody watches it any more."""
        self._events = -1
        self._reactor.remove(self._number)
        return self.socket

    def close(self) -> None:
        """Close the socket at once."""
        if self._events >= 0:
            self._events = -1
            self._reactor.remove(self._number)
            self.socket.close()
            self.buffer = b""
            self.unsent = _NOTHING
            self.lost()
