"""Backpressure for WebSocket sends.

A small amount of output is buffered, so that a brief delay does not block the sender. Beyond that,
the sender is parked until the buffer is flushed. A sender that cannot be parked (see
`meshrt.process.scheduling.parking`) continues, and the peer is disconnected if the buffer exceeds a
hard limit.
"""

from __future__ import annotations

from collections.abc import Generator, Sequence
from time import monotonic
from typing import TYPE_CHECKING, Any, Final, Protocol

import trio

from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.suspending import Suspending
from meshrt.process.scheduling.parking import parkable
from meshrt.system.stdio import write_error
from meshrt.web.websocket.frames import CloseFrame

if TYPE_CHECKING:
    from meshrt.process.core.process import Process
    from meshrt.process.core.timers import Timer

PEER_TIMEOUT: Final = 10.0
"""Seconds for which a peer may read nothing, leave a ping without a pong, or block a room."""

UNSENT: Final = 16 << 20
"""The hard limit on buffered output when the sender cannot be parked, in bytes."""

SLOW_PEER: Final = CloseFrame(1008, "does not read", b"")
"""The close code and reason for a peer that reads too slowly."""


class Backlog:
    """The processes that wait for a peer's output buffer to be flushed.

    `since` is the monotonic time, in seconds, at which the buffer became non-empty, or 0 if it is
    empty.
    """

    __slots__ = ("_waiting", "since")

    def __init__(self) -> None:
        self.since = 0.0
        self._waiting: list[Process] = []

    def wait(self, me: Process) -> Generator[Any, Any, None]:
        """Wait until the buffer is flushed or the connection is closed."""
        waiting = me.awaiting = self._waiting
        waiting.append(me)
        yield

    def clear(self) -> None:
        """Mark the buffer as empty and resume all waiting processes."""
        self.since = 0.0
        waiting, self._waiting = self._waiting, []
        for process in waiting:
            process.answer(waiting, None)


class Reader(Protocol):
    """A consumer of messages that can apply backpressure."""

    backlog: Backlog

    @property
    def behind(self) -> int:
        """The number of bytes that are buffered for this consumer."""

    def give_up(self) -> None:
        """Drop this consumer because it is too slow, and resume the waiting senders."""


class Peer(Reader, Protocol):
    """The other end of a server's or a client's connection.

    `unsent` is true while data waits to be written. `protocol` is the negotiated subprotocol."""

    protocol: str | None

    @property
    def unsent(self) -> object: ...

    def send_message(self, message: str | bytes) -> bool:
        """Send a text or binary message, and return whether the connection accepted it."""

    def leave(self, code: int, reason: str) -> None:
        """Start the closing handshake."""


def report_slow_peer(number: int) -> None:
    """Log that a connection was dropped because its peer is too slow."""
    write_error(
        f"[mesh-rt] WebSocket connection {number} dropped: the peer is not reading\n",
        report=True,
    )


def wait(peer: Reader) -> None:
    """Park the running process until the peer's buffer is flushed or the peer disconnects."""
    if parkable() is None:
        _limit(peer)
    else:
        _wait(peer)


def wait_for_all(peers: Sequence[Reader]) -> None:
    """Wait like `wait` for several members of a room.

    A member that has not caught up after `PEER_TIMEOUT` is dropped, so that it cannot stall the
    room.
    """
    if parkable() is None:
        for peer in peers:
            _limit(peer)
    else:
        _wait_for_all(peers)


def let_others_run() -> None:
    """Let other processes and Trio's tasks run, if the running process can be parked."""
    if parkable() is not None:
        checkpoint()


def _limit(peer: Reader) -> None:
    if peer.behind > UNSENT:
        peer.give_up()


def _steps(me: Process, peer: Reader) -> Generator[Any, Any, None]:
    return peer.backlog.wait(me)


def catching_up(me: Process, peers: Sequence[Reader]) -> Generator[Any, Any, None]:
    """Implement `wait_for_all` as a generator, for callers that can suspend directly."""
    began = monotonic()

    def late() -> list[Reader]:
        # A peer with a newer backlog has caught up, and has received other messages since.
        return [peer for peer in peers if 0 < peer.backlog.since <= began]

    def too_late(_timer: Timer) -> None:
        for peer in late():
            peer.give_up()

    timer = scheduler.timers.start(began + PEER_TIMEOUT, too_late)
    try:
        while behind := late():
            yield from behind[0].backlog.wait(me)
    finally:
        scheduler.timers.cancel(timer)


checkpoint: Final = Suspending(lambda me: me.trio(trio.lowlevel.checkpoint))
"""A function that parks the running process for one iteration of Trio's loop."""

_wait: Final = Suspending(_steps)
_wait_for_all: Final = Suspending(catching_up)
