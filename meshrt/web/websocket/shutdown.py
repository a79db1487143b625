"""Graceful shutdown of WebSocket connections.

As with HTTP requests, the message in progress is handled to completion and later messages are
dropped. Then `on_close` is called. All of this must fit in the grace period of `before_shutdown`.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import TYPE_CHECKING, Any, Final

import trio

from meshrt.process.core.run_state import RunLocal, per_run
from meshrt.process.core.scheduler import scheduler
from meshrt.process.observe.runtime_metrics import WEBSOCKETS, Sample, collector

if TYPE_CHECKING:
    from typing import Protocol

    class ActiveConnection(Protocol):
        """A connection whose process runs the program's callbacks."""

        def depart(self) -> None:
            """Stop delivering messages because the program is shutting down."""


AWAY: Final = 1001
"""The close code "going away"."""

_connections: Final[dict[Any, None]] = per_run({})
# Exists once the shutdown has begun, and is set when the last connection has closed.
_all_closed: Final[RunLocal[trio.Event]] = RunLocal()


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
        connection.depart()
    if not _connections:
        _all_closed.value.set()
    await _all_closed.value.wait()
