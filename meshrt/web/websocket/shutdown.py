"""Graceful shutdown of WebSocket connections.

A client cannot know that the server stops until it sees the close frame, so a server's connection
closes in three steps (RFC 6455, section 7.1.2):

1. The program handles the messages that have arrived. It can still reply to them.
2. The server sends its close frame. The program gets the messages that were in flight.
3. The client's close frame arrives, and the program gets the close event.

All of this must fit in the 10 seconds of `before_shutdown`, so each step has a deadline.
"""

from collections.abc import Iterator
from time import monotonic
from typing import Any, Final, Protocol

import trio

from meshrt.process.core.run_state import RunLocal, per_run
from meshrt.process.core.scheduler import scheduler
from meshrt.process.observe.runtime_metrics import WEBSOCKETS, Sample, collector


class ActiveConnection(Protocol):
    """A connection whose process runs the program's callbacks."""

    def depart(self) -> None:
        """Begin to close because the program is shutting down."""


class ServerConnection(Protocol):
    """A connection that a `Departure` closes."""

    @property
    def is_idle(self) -> bool:
        """Whether the program has handled all messages, and waits for the next one."""

    def go_away(self) -> None:
        """Send the close frame, and continue to deliver messages."""

    def end_input(self) -> None:
        """Deliver the close event, without waiting for the client."""


AWAY: Final = 1001
"""The close code "going away"."""

_BUSY_SECONDS: Final = 4.0
"""The time in which a server that shuts down can reply to the WebSocket messages that have arrived.

Limit (web, seconds): The server sends its close frame, so later replies are lost.
"""

_CLIENT_SECONDS: Final = 2.0
"""The wait of an idle WebSocket for the client's close frame during a shutdown.

Limit (web, seconds): The program gets the close event without that frame.
"""

_INPUT_SECONDS: Final = 8.0
"""The time for which a server that shuts down still reads from a busy WebSocket.

Limit (web, seconds): The program gets the close event, and unread messages are lost.

The rest of the shutdown's time is for the close event.
"""

# The seconds between two checks of a connection.
_INTERVAL: Final = 0.05

_connections: Final[dict[Any, None]] = per_run({})
# Exists once the shutdown has begun, and is set when the last connection has closed.
_all_closed: Final[RunLocal[trio.Event]] = RunLocal()


class Departure:
    """The deadlines of a server's connection, whose shutdown begins at the monotonic time `now`."""

    def __init__(self, connection: ServerConnection, now: float) -> None:
        self._connection = connection
        self._started_at = now
        # This is None until the close frame has been sent.
        self._client_deadline: float | None = None

    def advance(self, now: float) -> bool:
        """Take the step that is due, and return whether another one may follow."""
        connection = self._connection
        if self._client_deadline is None:
            if connection.is_idle or now >= self._started_at + _BUSY_SECONDS:
                self._client_deadline = now + _CLIENT_SECONDS
                connection.go_away()
            return True
        if not connection.is_idle:
            # Reading may be paused, with the client's close frame behind unread messages.
            self._client_deadline = now + _CLIENT_SECONDS
        if now < min(self._client_deadline, self._started_at + _INPUT_SECONDS):
            return True
        connection.end_input()
        return False

    def run(self, _timer: object = None) -> None:
        """Call `advance` now, and then regularly until the connection's shutdown is over."""
        now = monotonic()
        if self._connection in _connections and self.advance(now):
            scheduler.timers.start(now + _INTERVAL, self.run)
            scheduler.wake()


def begin(connection: ActiveConnection) -> None:
    """Register a connection whose callbacks the shutdown must wait for."""
    if _finish not in scheduler.last_hooks:
        # This is the first connection of this program run.
        scheduler.before_shutdown(_finish)
    _connections[connection] = None
    if _all_closed.value is not None:
        # The shutdown began during this connection's handshake.
        if _all_closed.value.is_set():
            _all_closed.value = trio.Event()
            scheduler.before_shutdown(_all_closed.value.wait)
        connection.depart()


def over(connection: ActiveConnection) -> None:
    """Unregister a connection whose callbacks have finished."""
    _connections.pop(connection, None)
    if _all_closed.value is not None and not _connections:
        _all_closed.value.set()


@collector
def _samples() -> Iterator[Sample]:
    yield WEBSOCKETS, (), len(_connections)


async def _finish() -> None:
    _all_closed.value = trio.Event()
    for connection in list(_connections):
        scheduler.hooks.in_turn(connection.depart)
    if not _connections:
        _all_closed.value.set()
    await _all_closed.value.wait()
