"""Suspected peers: those that are unresponsive but not yet considered lost.

Such a peer may be stopped, swapped out or partitioned, and it may recover until the tick time
expires. An operation that needs a reply from every peer checks them every `INTERVAL` seconds. A
peer that has sent nothing since the last check is pinged. If it has still sent nothing at the next
check, it is suspected until data arrives.
"""

from collections.abc import Collection

from meshrt.cluster.state.effects import Emit, Transmit
from meshrt.cluster.state.session import Session, Sessions
from meshrt.cluster.wire.messages import Ping

INTERVAL = 1.0
"""The seconds between two checks. A peer becomes suspected after two checks."""


class SuspectedPeers:
    """The set of suspected peers."""

    def __init__(self, emit: Emit, sessions: Sessions) -> None:
        self._emit = emit
        self._sessions = sessions
        self._pinged: dict[Session, float] = {}
        self._silent: set[str] = set()
        self._checked_at = 0.0

    def check_peers(self, now: float) -> bool:
        """Check all peers, and return whether any has newly become suspected."""
        in_time = now - self._checked_at < 2 * INTERVAL
        self._checked_at = now
        before, self._pinged = self._pinged, {}
        silent = set()
        for session in self._sessions.all():
            pinged_at = before.get(session, now)
            is_ping_pending = session in before and not _has_received_since(session, pinged_at)
            if is_ping_pending and (in_time or session.name in self._silent):
                silent.add(session.name)
                self._pinged[session] = pinged_at
            elif is_ping_pending or not _has_received_since(session, now - INTERVAL):
                # If this node was stalled, a pong may be waiting unread, so ping instead of
                # suspecting the peer.
                self._emit(Transmit(session.connection, Ping(0)))
                self._pinged[session] = now
        fallen = not silent <= self._silent
        self._silent = silent
        return fallen

    def all_suspected(self, names: Collection[str]) -> bool:
        """Return whether all of the nodes in `names` are suspected."""
        return len(names) <= len(self._silent) and all(map(self._is_silent, names))

    def _is_silent(self, name: str) -> bool:
        session = self._sessions.find(name) if name in self._silent else None
        return session is not None and not _has_received_since(
            session, self._pinged.get(session, 0.0)
        )


def _has_received_since(session: Session, since: float) -> bool:
    return session.connection.last_received > since
