"""Admin status requests, and the round-trip measurements for them.

Each request pings all peers, so that the reply contains current round-trip times. A peer that does
not respond quickly has no measurement.
"""

from dataclasses import dataclass
from typing import TYPE_CHECKING

from meshrt.cluster.state.effects import Emit, SendStatus, Transmit
from meshrt.cluster.state.session import Session
from meshrt.cluster.wire.messages import Ping

if TYPE_CHECKING:
    from meshrt.cluster.wire.connection import Connection

PING_TIMEOUT = 1.0
"""The timeout for the peers' pongs, in seconds."""


@dataclass(slots=True)
class Waiting:
    """A pending request. `awaited` holds the sessions that owe a pong for the ping at
    `pinged_at`.
    """

    connection: Connection
    request: int
    awaited: set[Session]
    pinged_at: float


class StatusRequests:
    """The pending status requests, by ping token."""

    def __init__(self, emit: Emit) -> None:
        self._emit = emit
        self._waiting: dict[int, Waiting] = {}
        self._count = 0

    def start(
        self, connection: Connection, request: int, sessions: list[Session], now: float
    ) -> None:
        """Ping all peers for a status request from `connection`."""
        self._count += 1
        self._waiting[self._count] = Waiting(connection, request, set(sessions), now)
        for session in sessions:
            session.round_trip = None
            self._emit(Transmit(session.connection, Ping(self._count)))
        self._reply_if_done(self._count)

    def pong(self, session: Session, token: int, now: float) -> None:
        """Record a peer's round-trip time."""
        waiting = self._waiting.get(token)
        if waiting is not None and session in waiting.awaited:
            session.round_trip = now - waiting.pinged_at
            waiting.awaited.discard(session)
            self._reply_if_done(token)

    def session_closed(self, session: Session) -> None:
        """Stop waiting for a peer whose session has closed."""
        for token, waiting in list(self._waiting.items()):
            waiting.awaited.discard(session)
            self._reply_if_done(token)

    def tick(self, now: float) -> None:
        """Complete the requests whose pings have timed out."""
        for token, waiting in list(self._waiting.items()):
            if now >= waiting.pinged_at + PING_TIMEOUT:
                waiting.awaited.clear()
                self._reply_if_done(token)

    def next_deadline(self) -> float | None:
        """Return the time at which `tick` must next run, or None."""
        requested_at = min((waiting.pinged_at for waiting in self._waiting.values()), default=None)
        return None if requested_at is None else requested_at + PING_TIMEOUT

    def _reply_if_done(self, token: int) -> None:
        waiting = self._waiting[token]
        if not waiting.awaited:
            del self._waiting[token]
            self._emit(SendStatus(waiting.connection, waiting.request))
