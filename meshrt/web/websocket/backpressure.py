"""Backpressure for WebSocket sends.

A small amount of output is buffered, so that a brief delay does not block the sender. Beyond that,
the sender is parked until the buffer is flushed. A sender that cannot be parked (see
`meshrt.process.scheduling.parking`) continues, and the peer is disconnected if the buffer exceeds a
hard limit.

A sender rarely has to wait, so `Ws.send` parks instead of being a suspending function.
"""

from collections.abc import Generator
from typing import Any, Final, Protocol

from meshrt.process.core.suspending import Suspending
from meshrt.process.scheduling.parking import parkable
from meshrt.process.sockets.connection import UNSENT as UNSENT
from meshrt.system import log
from meshrt.web.websocket.frames import CloseFrame
lazy from meshrt.process.core.process import Process

PEER_TIMEOUT: Final = 10.0
"""The time for which a WebSocket peer may make no progress while output or a ping waits.

Limit (web, seconds): Mesh drops the connection, and the owner receives `Close` with code 1008 or
1006.
"""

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

    def wait(self, me: Process) -> Generator[Any, Any]:
        """Wait until the buffer is flushed or the connection is closed."""
        waiting = me.awaiting = self._waiting
        waiting.append(me)
        yield

    def clear(self) -> None:
        """Mark the buffer as empty and resume all waiting processes."""
        self.since = 0.0
        waiting, self._waiting = self._waiting, []
        for process in waiting:
            process.resume(waiting, None)


class Peer(Protocol):
    """The client of a server's connection.

    `unsent` counts the bytes that wait to be written."""

    backlog: Backlog
    unsent: int

    @property
    def behind(self) -> int:
        """The number of bytes that wait for this peer to read."""

    def drop_slow_peer(self) -> None:
        """Drop this peer because it is too slow, and resume the waiting senders."""

    def send_message(self, message: str | bytes) -> bool:
        """Send a text or binary message, and return whether the connection accepted it."""


def report_slow_peer(number: int, process: Process | None) -> None:
    """Log that a connection, which `process` serves, was dropped because its peer is too slow."""
    label = getattr(process, "label", "")
    log.report(
        "warning",
        "mesh.http",
        f"WebSocket connection {number} dropped: the peer is not reading ({label})",
        prefix=log.PREFIX,
    )


def wait(peer: Peer) -> None:
    """Park the running process until the peer's buffer is flushed or the peer disconnects."""
    if parkable() is None:
        drop_if_full(peer)
    else:
        _wait(peer)


def drop_if_full(peer: Peer) -> None:
    """Drop a peer that is more than `UNSENT` bytes behind."""
    if peer.behind > UNSENT:
        peer.drop_slow_peer()


@Suspending
def _wait(me: Process, peer: Peer) -> Generator[Any, Any]:
    return peer.backlog.wait(me)
