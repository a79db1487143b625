"""Who says more than the other side reads has to wait.

A little may wait to be read, so that a moment's delay holds up nobody. Then whoever says more waits
until all of that has been sent. Where no process can be parked
(`meshrt.process.scheduling.parking`) nobody waits: then there is a limit.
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

PATIENCE: Final = 10.0
"""Seconds for which the other side may read nothing, owe a pong, or hold up a room."""

UNSENT: Final = 16 << 20
"""How many bytes may wait to be read where nobody can wait for that."""

GIVEN_UP: Final = CloseFrame(1008, "does not read", b"")
"""How a connection ends whose other side does not keep up."""


class Backlog:
    """What the other side has yet to take: `since` when there is any (seconds, monotonic; 0 if
    there is none), and the processes that wait until all of it has been sent."""

    __slots__ = ("_waiting", "since")

    def __init__(self) -> None:
        self.since = 0.0
        self._waiting: list[Process] = []

    def wait(self, me: Process) -> Generator[Any, Any, None]:
        """Wait until all has been sent, or never will be."""
        waiting = me.awaiting = self._waiting
        waiting.append(me)
        yield

    def clear(self) -> None:
        """That has happened."""
        self.since = 0.0
        waiting, self._waiting = self._waiting, []
        for process in waiting:
            process.answer(waiting, None)


class Reader(Protocol):
    """Who has to keep up."""

    backlog: Backlog

    @property
    def behind(self) -> int:
        """How many bytes it has yet to take."""

    def give_up(self) -> None:
        """It does not keep up: let nobody wait for it any more."""


class Peer(Reader, Protocol):
    """The other end of a server's or a client's connection.

    `unsent` is true while data waits to be written. `protocol` is the negotiated subprotocol."""

    protocol: str | None

    @property
    def unsent(self) -> object: ...

    def say(self, message: str | bytes) -> bool:
        """Send a text or binary message, and return whether the connection accepted it."""

    def leave(self, code: int, reason: str) -> None:
        """End the connection."""


def tell(number: int) -> None:
    """Say that a connection is given up."""
    write_error(
        f"[mesh-rt] WebSocket connection {number} given up: the other side does not read\n",
        report=True,
    )


def wait(peer: Reader) -> None:
    """Let the running process wait until the other side has been sent what was said, or is gone."""
    if parkable() is None:
        _limit(peer)
    else:
        _wait(peer)


def wait_for_all(peers: Sequence[Reader]) -> None:
    """As `wait`, for those in a room. They may not hold up the others for long: who has not kept up
    after `PATIENCE` is given up."""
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
    """What `wait_for_all` does, for a process that can be told to wait."""
    began = monotonic()

    def late() -> list[Reader]:
        # Those with a later backlog have kept up: that is what others have said since.
        return [peer for peer in peers if 0 < peer.backlog.since <= began]

    def too_late(_timer: Timer) -> None:
        for peer in late():
            peer.give_up()

    timer = scheduler.timers.start(began + PATIENCE, too_late)
    try:
        while behind := late():
            yield from behind[0].backlog.wait(me)
    finally:
        scheduler.timers.cancel(timer)


checkpoint: Final = Suspending(lambda me: me.trio(trio.lowlevel.checkpoint))
"""Parks the running process for one turn of Trio's loop."""

_wait: Final = Suspending(_steps)
_wait_for_all: Final = Suspending(catching_up)
