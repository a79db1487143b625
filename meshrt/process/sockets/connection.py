"""Buffered, non-blocking stream sockets that the reactor drives.

Reading pauses while the application does not need more input, which limits how far a client can
send ahead. Output that the socket does not accept immediately is buffered until the socket is
writable again. The buffer refers to large data instead of copying it, so connections can share it.

A graceful close lingers, so that the client can read the last response. A close that discards
output is always a reset, so that the peer cannot mistake it for the end of the data.
"""

import socket
import struct
import sys
from contextlib import suppress
from itertools import accumulate
from time import monotonic
from typing import Any, ClassVar, Final
lazy from collections.abc import Callable

import trio

from meshrt.process.core.run_state import per_run
from meshrt.process.sockets.batch import WRITES, Batch
from meshrt.process.sockets.progress import NO_TRAFFIC, read_traffic, time_left
from meshrt.process.sockets.reactor import BROKEN, NEVER, READ, WRITE, Reactor
from meshrt.system import log

if sys.platform == "linux":
    import fcntl
    import termios


CHUNK: Final = 65536
"""The maximum number of bytes in one read."""

# Limits for a lingering close: how long, in seconds, and how many bytes of input are discarded.
_LINGER: Final = 2.0
_LINGER_BYTES: Final = 64 << 20

# The seconds for which a closing connection waits for the kernel's output even without progress.
_MAX_LINGER: Final = 60.0

STALLED: Final = 60.0
"""The time for which a client of an HTTP server, or a TCP peer, may neither read its pending output
nor upload.

Limit (web, seconds): Mesh resets the connection, and the output is lost.
"""

UNSENT: Final = 16 << 20
"""The output that waits for the peer of a WebSocket or a TCP socket.

Limit (web, bytes): The next `send` resets the connection, and the output is lost. With TCP, call
`Tcp.flush` between the parts.
"""

BEFORE_SEND: Final[list[Callable[[Connection, bytes], None]]] = []
"""Hooks that see the data of each `send`, even on a closed connection."""

# Sizes of output in bytes: below which a slow peer gets a copy, up to which pieces are joined for
# one write, and above which a connection does not wait for its batch.
_COPIED: Final = 512
_JOINED: Final = 256 << 10
_BATCHED: Final = 1 << 20

# The seconds between two checks of the last output at the program's exit.
_EXIT_POLL_INTERVAL: Final = 0.02

# The connections that are closing gracefully.
_finishing: Final[dict[Connection, None]] = per_run({})


def format_address(host: str, port: int) -> str:
    """Return `host:port`, with brackets around an IPv6 address."""
    host = host.removeprefix("::ffff:")
    return f"[{host}]:{port}" if ":" in host else f"{host}:{port}"


def report_cut(label: str, cause: str) -> None:
    """Log that a limit has cut the connection `label` short."""
    log.report("warning", "mesh.http", f"{label} dropped: {cause}", prefix=log.PREFIX)


def reset_on_close(stream: Any, resets: bool = True) -> None:
    """Make the close of a socket a reset, so that the peer cannot take its input for complete."""
    # The connection may be reset or closed already.
    with suppress(OSError):
        stream.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", resets, 0))


def is_sending(stream: Any) -> bool:
    """Return whether the peer has not acknowledged all output. Only Linux reveals this."""
    if sys.platform != "linux":
        return False
    return any(fcntl.ioctl(stream.fileno(), termios.TIOCOUTQ, bytes(4)))


def _count_joined(pieces: list[bytes | bytearray | memoryview]) -> int:
    """Return the number of leading pieces for one write, which is at least 1."""
    sizes = enumerate(accumulate(map(len, pieces)))
    return next((count for count, size in sizes if count and size > _JOINED), len(pieces))


class Connection:
    """A buffered connection that is registered with the reactor.

    Attributes:
        buffer: The input that has been read but not consumed.
        unsent: The number of bytes that the socket has not accepted yet.
        due: The monotonic time, in seconds, at which `overdue` is called.
        at_eof: Whether the input has reached EOF.
        receive, transmit: The socket's `recv` and `send`. They raise BlockingIOError, or another
            OSError if the connection is lost. Hot paths load them into a local variable first,
            which speeds up the call.
    """

    __slots__ = (
        "_discard",
        "_events",
        "_is_batched",
        "_linger_until",
        "_number",
        "_pieces",
        "_reactor",
        "_traffic",
        "at_eof",
        "buffer",
        "due",
        "receive",
        "socket",
        "transmit",
        "unsent",
    )

    stalled: ClassVar[float] = STALLED
    """The write timeout for this kind of connection, in seconds."""

    receive: Callable[[int], bytes]
    transmit: Callable[[Any], int]

    def __init__(self, reactor: Reactor, stream: Any, seconds: float) -> None:
        self.socket = stream
        self.receive = stream.recv
        self.transmit = stream.send
        self.buffer = b""
        self.unsent = 0
        self._pieces: list[bytes | bytearray | memoryview] = []
        # Whether the output waits for a batch, and not for the peer.
        self._is_batched = False
        self.at_eof = False
        self.due = monotonic() + seconds
        self._discard = 0
        self._linger_until = 0.0
        self._traffic = NO_TRAFFIC
        self._reactor = reactor
        self._number = number = stream.fileno()
        self._events = READ
        reactor.add(number, self, READ)

    # Hooks for subclasses.

    def on_data(self) -> None:
        """Handle new input in `buffer`."""

    def on_eof(self) -> None:
        """Handle EOF: the client has shut down its side, or the connection is lost."""

    def on_flushed(self) -> None:
        """React to the output buffer becoming empty."""

    def on_written(self) -> None:
        """React to the first write of a message. `unsent` counts what the socket has refused."""
        if not self.unsent:
            self.on_flushed()

    def on_lost(self, error: OSError | None) -> None:
        """Close the broken connection. `error` is None if no read or write has revealed it."""
        self.close()

    def on_closed(self) -> None:
        """Clean up after the socket has been closed."""

    def drop_slow_peer(self) -> None:
        """Log that the peer reads too slowly or not at all, and reset the connection."""
        report_cut(self.label("Connection"), "the peer reads too slowly")
        self.reset()

    # Reactor callbacks.

    def ready(self, events: int) -> None:
        # In the common case the socket is only readable, and these checks are skipped.
        if events != READ or self._events != READ:
            if events & WRITE and self.behind:
                self._flush()
            if self._events < 0 or not events & ~WRITE:
                return
            if not self._events & READ:
                # Reading is paused, so only the event mask reveals a broken connection.
                if events & BROKEN:
                    self.on_lost(None)
                return
        receive = self.receive
        try:
            data = receive(CHUNK)
        except BlockingIOError:
            return
        except OSError as error:
            self.on_lost(error)
            return
        if data and not self._discard:
            self.buffer = self.buffer + data if self.buffer else data
            self.on_data()
        else:
            self.handle_read(data)

    def handle_read(self, data: bytes) -> None:
        """Process the result of a read. Empty `data` means EOF."""
        if self._discard:
            self._discard -= len(data)
            if not data and self.unsent:
                # A peer that has only shut down its side still reads the pending output.
                self.at_eof = True
                self.watch(False)
            elif self._discard <= 0 and self.unsent:
                self.drop_slow_peer()
            elif not data or self._discard <= 0:
                self.close()
        elif data:
            self.buffer = self.buffer + data if self.buffer else data
            self.on_data()
        else:
            self.at_eof = True
            self.watch(False)
            self.on_eof()

    def overdue(self, now: float) -> None:
        self.close()

    def postpone(self, now: float, *, counts_input: bool = True) -> bool:
        """Move `due` to `stalled` seconds after the peer's last progress, if that is after `now`.

        Return whether it is. Only progress since the previous call counts.
        """
        before, self._traffic = self._traffic, read_traffic(self.socket)
        seconds = time_left(before, self._traffic, self.stalled, counts_input=counts_input)
        if seconds > 0:
            self.due = now + seconds
        return seconds > 0

    def watch(self, reading: bool) -> None:
        """Resume or pause reading, and wait for writability if output is pending."""
        events = (READ if reading and not self.at_eof else 0) | (WRITE if self.behind else 0)
        if events != self._events >= 0:
            self._events = events
            self._reactor.change(self._number, events)

    def label(self, protocol: str) -> str:
        """Return the name of the connection's process, such as "HTTP 10.0.0.7:51234"."""
        try:
            host, port, *_ = self.socket.getpeername()
        except OSError, ValueError:
            # The peer has disconnected, or the socket is not an IP socket.
            return protocol
        return f"{protocol} {format_address(host, port)}"

    @property
    def behind(self) -> int:
        """The number of bytes that wait for the peer to read."""
        return 0 if self._is_batched else self.unsent

    @property
    def reading(self) -> bool:
        """Whether reading is enabled."""
        return self._events & READ != 0

    @property
    def expecting(self) -> bool:
        """Whether the client may have sent input that has not been consumed."""
        return bool(self.buffer) or not self.reading

    @property
    def finishing(self) -> bool:
        """Whether the connection is closed or is closing gracefully."""
        return self._discard != 0 or self.closed

    @property
    def closed(self) -> bool:
        """Whether the socket is closed."""
        return self._events < 0

    def send(self, data: bytes) -> None:
        """Send `data`, buffering any part that the socket does not accept immediately.

        Does nothing if the connection is closed.
        """
        if BEFORE_SEND:
            for hook in BEFORE_SEND:
                hook(self, data)
        if self.unsent:
            self._append(data)
            return
        if self._events < 0:
            return
        transmit = self.transmit
        try:
            sent = transmit(data)
        except BlockingIOError:
            sent = 0
        except OSError as error:
            self.on_lost(error)
            return
        if sent < len(data):
            self._append(memoryview(data)[sent:])
            self.watch(self.reading)

    def send_shared(self, message: str | bytes, encode: Callable[[Any], bytes]) -> None:
        """Send `encode(message)`, which other connections may get too, now or with a batch."""
        if not self.unsent and len(message) < CHUNK and WRITES.admit():
            self.send(encode(message))
            if self.unsent:
                self.on_written()
        else:
            self.send_batched(message, encode)

    def send_batched(self, message: str | bytes, encode: Callable[[Any], bytes]) -> None:
        """Queue `encode(message)` for the open batch. Does nothing if the connection is closed."""
        if self.unsent > _BATCHED:
            self.write_batched()
        if self._events < 0:
            return
        batch = WRITES.batch
        if batch is None:
            batch = WRITES.batch = Batch()
        data = batch.encode(message, encode)
        if not self.unsent:
            self._is_batched = True
            batch.connections.append(self)
        if self._is_batched:
            self._pieces.append(data)
            self.unsent += len(data)
        else:
            self._append(data)

    def write_batched(self) -> None:
        """Write the output that waits for a batch, if there is any."""
        if not self._is_batched:
            return
        try:
            self._write()
        except OSError as error:
            self.on_lost(error)
            return
        if self.unsent:
            self.watch(self.reading)
        elif self._discard:
            self.finish()
        self.on_written()

    def _append(self, data: bytes | memoryview) -> None:
        pieces = self._pieces
        self.unsent += len(data)
        if len(data) >= _COPIED:
            pieces.append(data)
        elif pieces and isinstance(pieces[-1], bytearray):
            # An object for each short message would take many times the memory that is counted.
            pieces[-1] += data
        else:
            pieces.append(bytearray(data))

    def _write(self) -> None:
        """Write as much output as the socket accepts. Raises OSError if the connection is lost."""
        self._is_batched = False
        pieces = self._pieces
        while pieces:
            count = len(pieces) if self.unsent <= _JOINED else _count_joined(pieces)
            data = pieces[0] if count == 1 else b"".join(pieces[:count])
            try:
                sent = self.transmit(data)
            except BlockingIOError:
                # The pieces stay joined, because TLS rejects a retry that is shorter.
                sent = 0
            self.unsent -= sent
            if sent < len(data):
                pieces[:count] = [memoryview(data)[sent:]]
                return
            del pieces[:count]

    def _flush(self) -> None:
        before = self.unsent
        try:
            self._write()
        except OSError as error:
            self.on_lost(error)
            return
        if self.unsent < before and self.due != NEVER:
            self.due = max(self.due, monotonic() + self.stalled)
        self.watch(self.reading)
        if not self.unsent:
            if self._discard:
                self.finish()
            else:
                self.on_flushed()

    def finish(self, lingering: bool = True) -> None:
        """Flush the pending output and close the connection.

        Closing a socket that has unread or in-flight input causes a TCP reset, and the client can
        then lose the response. With `lingering`, input is discarded for a short time before the
        close, so that the client can read the response.
        """
        if self._events < 0:
            return
        _finishing[self] = None
        self._reactor.before_close.setdefault(wait_for_output)
        if self.unsent:
            self.buffer = b""
            self._discard = _LINGER_BYTES
            self.due = monotonic() + STALLED
            self.watch(True)
            return
        if not lingering or self.at_eof:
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

    def close_when_sent(self, now: float) -> None:
        """Close an overdue connection, unless the kernel is still sending its last output.

        Input after the close would cause a reset, which discards that output. The connection stays
        overdue, so the reactor tries again. A peer cannot delay the close by sending.
        """
        self._linger_until = self._linger_until or now + _MAX_LINGER
        may_drop = self.unsent or now >= self._linger_until
        if not (self.unsent or is_sending(self.socket)):
            self.close()
        elif may_drop and not self.postpone(now, counts_input=False):
            self.drop_slow_peer()

    def set_incomplete(self, is_incomplete: bool) -> None:
        """Set whether the output lacks its end, so that any close must be a reset."""
        reset_on_close(self.socket, is_incomplete)

    def reset_when_sent(self) -> None:
        """Reset the connection as soon as the kernel has sent its output."""
        reset_on_close(self.socket)
        self._discard = _LINGER_BYTES
        self.watch(False)
        self.due = monotonic()
        self.close_when_sent(self.due)

    def detach(self) -> Any:
        """Unregister the socket from the reactor and return it, still open."""
        self._events = -1
        self._reactor.remove(self._number)
        return self.socket

    def reset(self) -> None:
        """Close the socket immediately with a reset, which also discards the kernel's output."""
        reset_on_close(self.socket)
        self.close()

    def close(self) -> None:
        """Close the socket immediately. If that discards buffered output, the peer gets a reset."""
        if self._events >= 0:
            if self._is_batched:
                # A direct write would have preceded the close.
                with suppress(OSError):
                    self._write()
            if self.unsent:
                reset_on_close(self.socket)
            self._events = -1
            _finishing.pop(self, None)
            self._reactor.remove(self._number)
            self.socket.close()
            self.buffer = b""
            self.unsent = 0
            self._pieces.clear()
            self.on_closed()


async def wait_for_output() -> None:
    """Wait until the peers of the closing connections have their output. Log a cancellation.

    The kernel would continue to send after the program's exit, but any input then causes a reset.
    """

    def count_pending() -> int:
        return sum(bool(each.unsent) or is_sending(each.socket) for each in _finishing)

    try:
        while count_pending():
            await trio.sleep(_EXIT_POLL_INTERVAL)
    finally:
        if count := count_pending():
            label = "1 connection" if count == 1 else f"{count} connections"
            report_cut(label, "the program exits before all output has been read")
