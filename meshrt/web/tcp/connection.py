"""TCP connections: the transport of a socket's `Session`, for servers and clients.

Input goes from the reactor to the session, through a `LineSplitter` if the program asked for lines.
One read can hold 65,536 lines, so they are split only while the session accepts more.

The two directions close separately. EOF, a bad line and a shutdown close only the input, so that
the owner can still reply. The output closes when the socket's process exits, after a flush.
"""

import socket
import ssl
from collections.abc import Callable, Generator, Iterator
from contextlib import suppress
from time import monotonic
from typing import Any, Final

import trio

from meshrt.process.core.process import Process
from meshrt.process.core.run_state import per_run
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.timers import Timer
from meshrt.process.observe.runtime_metrics import TCP_CONNECTIONS, Sample, collector
from meshrt.process.sockets.connection import CHUNK, STALLED, Connection, report_cut
from meshrt.process.sockets.reactor import NEVER, current_reactor
from meshrt.process.sockets.session import Session
from meshrt.web.client import errors
from meshrt.web.tcp.lines import LineError, LineSplitter

_HOLD: Final = "TCP connection"

# Keepalive detects a dead peer after 30 + 3 * 10 seconds. `TCP_KEEPALIVE` is for macOS.
_OPTIONS: Final = {
    "TCP_NODELAY": 1,
    "TCP_KEEPIDLE": 30,
    "TCP_KEEPALIVE": 30,
    "TCP_KEEPINTVL": 10,
    "TCP_KEEPCNT": 3,
}

_open: Final[dict[TcpConnection, None]] = per_run({})


class TcpConnection(Connection):
    """A connection that keeps the program alive until it closes. It implements `Transport`.

    Args:
        stream: A connected, non-blocking socket.
        wrap: The program's function from a `Frame` to a message of the owner.
        has_lines: Whether `Text` frames are lines, in both directions.
        on_release: Is called with the connection when its owner needs no more time.

    Attributes:
        session: The socket's session, whose owner the creator must set.
        has_closed: Is set when the connection closes.
    """

    __slots__ = (
        *("_is_aborted", "_is_paused", "_lines", "_notify_close", "_on_release", "_reason"),
        *("_flushers", "_read_deadline", "has_closed", "session"),
    )

    stalled = STALLED

    def __init__(
        self,
        stream: Any,
        wrap: Callable[..., Any],
        *,
        has_lines: bool,
        on_release: Callable[[TcpConnection], object] = lambda _connection: None,
    ) -> None:
        reactor = current_reactor()
        super().__init__(reactor, stream, NEVER)
        _configure(stream)
        self._lines = LineSplitter() if has_lines else None
        self._is_paused = self._is_aborted = False
        # The reason for `Close`, which follows the buffered lines. It is "" after EOF.
        self._reason: str | None = None
        self._notify_close = getattr(stream, "notify_close", None)
        # The deadline for the owner's next read, if lines remain after the connection has closed.
        self._read_deadline: Timer | None = None
        self._flushers: dict[Process, None] = {}
        self._on_release = on_release
        self.session = Session(self, self.label("TCP"), wrap)
        self.has_closed = trio.Event()
        _open[self] = None
        scheduler.hold(_HOLD)
        reactor.before_close[_wait_until_closed] = None

    # Input.

    def on_data(self) -> None:
        data, self.buffer = self.buffer, b""
        if self._lines is None:
            self.session.receive(data)
        else:
            self._lines.feed(data)
            self._deliver()

    def on_eof(self) -> None:
        self.end_input("")

    def on_lost(self, error: OSError | None) -> None:
        # The kernel keeps the input that arrived before a reset.
        try:
            while self._reason is None and (data := self.receive(CHUNK)):
                self.handle_read(data)
        except OSError as failure:
            error = error or failure
        # A peer that has closed normally resets the connection when it gets more output.
        if error is None or isinstance(error, BrokenPipeError):
            self.end_input("")
        elif isinstance(error, ssl.SSLEOFError):
            self.end_input("connection lost")
        else:
            self.end_input(f"connection lost: {errors.text_of(error)}")
        self.close()

    def set_reading(self, is_reading: bool) -> None:
        self._is_paused = not is_reading
        self._deliver()

    def end_input(self, reason: str) -> None:
        """Deliver the buffered lines, and then `Close(reason)`. The first reason counts."""
        if self._reason is None:
            self._reason = reason
        self._deliver()

    def _abandon_input(self, reason: str) -> None:
        """Deliver `Close(reason)` instead of any further input. The owner can still reply."""
        if self._lines is not None:
            self._lines = LineSplitter()
        self._reason = reason
        self._deliver()

    def _cut_input(self, reason: str, cause: str) -> None:
        """Discard input that the owner should have got, and tell the log and the peer."""
        report_cut(self.session.socket.label, cause)
        self.abort()
        self._abandon_input(reason)

    def _deliver(self) -> None:
        """Pass on the input that the session accepts, and read again if it accepts more."""
        lines = self._lines
        while lines and not self._is_paused:
            try:
                line = lines.next_line(at_eof=self._reason == "")
            except LineError as error:
                self._cut_input(str(error), str(error))
                return
            if line is None:
                break
            self.session.receive(line)
        if self._read_deadline is not None:
            scheduler.timers.cancel(self._read_deadline)
            self._read_deadline = None
        if self._reason is not None and not (lines and self._is_paused):
            self.session.end(self._reason, is_half_open=True)
        elif self._reason is not None and self.closed:
            # An owner that skips its frames would wait for `Close` forever.
            cause = "its owner has not read the remaining lines"
            self._read_deadline = scheduler.timers.start(
                monotonic() + self.stalled, lambda _: self._cut_input("connection lost", cause)
            )
        if not self.finishing:
            self.watch(self._reason is None and not self._is_paused)

    # Output.

    def send_message(self, message: str | bytes) -> None:
        if self._discard or self._events < 0:
            return
        if isinstance(message, str) and self._lines is not None:
            self.send_shared(message, _line)
        elif message:
            self.send_shared(message, str.encode if isinstance(message, str) else bytes)

    def on_written(self) -> None:
        if not self.unsent:
            self._resume_flushers()
        elif self.due == NEVER:
            self.due = monotonic() + self.stalled

    def flush(self, me: Process) -> Generator[Any, Any]:
        """Wait until the pending output is written, or the connection closes as in `overdue`."""
        if self.unsent:
            self._flushers[me] = None
            me.awaiting = self
            try:
                yield
            finally:
                del self._flushers[me]

    def on_flushed(self) -> None:
        self.due = NEVER
        self._resume_flushers()

    def _resume_flushers(self) -> None:
        for process in self._flushers:
            process.resume(self, None)

    def overdue(self, now: float) -> None:
        if self.finishing:
            self.close_when_sent(now)
        elif not self.postpone(now):
            self.drop_slow_peer()

    def drop_slow_peer(self) -> None:
        report_cut(self.session.socket.label, "the peer reads too slowly")
        self.end_input("does not read")
        self.reset()

    # Closing.

    def abort(self) -> None:
        """Replace the normal close with a reset, which still follows the pending output."""
        self._is_aborted = True

    def leave(self, _code: int, reason: str) -> None:
        self._abandon_input(reason)
        if not self.finishing:
            self.finish()

    def disconnect(self, code: int, _reason: str) -> None:
        self.leave(code, "closed")

    def finish(self, lingering: bool = True) -> None:
        if self._is_aborted and not (self.unsent or self.closed):
            self.reset_when_sent()
            return
        if self._notify_close is not None and not self.unsent:
            # A placeholder byte makes TLS's last record wait for room like any other output.
            self.transmit, self._notify_close = self._notify_close, None
            self.send(b"\0")
        super().finish(lingering)

    def on_closed(self) -> None:
        del _open[self]
        self.has_closed.set()
        self._resume_flushers()
        scheduler.release(_HOLD)
        self.end_input("closed")

    def release(self) -> None:
        self._on_release(self)


def _line(text: str) -> bytes:
    return (text + "\n").encode()


def _configure(stream: Any) -> None:
    # A system may lack an option, or reject it for a connection that is already reset.
    with suppress(OSError):
        stream.setsockopt(socket.SOL_SOCKET, socket.SO_KEEPALIVE, 1)
        for name, value in _OPTIONS.items():
            if hasattr(socket, name):
                stream.setsockopt(socket.IPPROTO_TCP, getattr(socket, name), value)


async def _wait_until_closed() -> None:
    while _open:
        await next(iter(_open)).has_closed.wait()


@collector
def _samples() -> Iterator[Sample]:
    yield TCP_CONNECTIONS, (), len(_open)
