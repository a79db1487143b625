"""Which peers do not answer just now: they are stopped, swapped out or cut off, but not lost yet.

Until the tick time has passed nobody knows what will become of such a peer. Whoever needs an answer
of all peers looks at them every `INTERVAL` seconds meanwhile: one of whom nothing came since the
last time gets a ping, and one of whom nothing came since that ping is silent, until something
comes.
"""

from __future__ import annotations

from collections.abc import Collection

from meshrt.node.state.effects import Emit, Transmit
from meshrt.node.state.session import Session, Sessions
from meshrt.node.wire.messages import Ping

INTERVAL = 1.0
"""Seconds between two looks: a peer counts as silent after two of them."""


class SuspectedPeers:
    """The silent peers."""

    def __init__(self, emit: Emit, sessions: Sessions) -> None:
        self._emit = emit
        self._sessions = sessions
        self._pinged: dict[Session, float] = {}
        self._silent: set[str] = set()
        self._looked_at = 0.0

    def look(self, now: float) -> bool:
        """Judge all peers: whether one has fallen silent."""
        in_time = now - self._looked_at < 2 * INTERVAL
        self._looked_at = now
        before, self._pinged = self._pinged, {}
        silent = set()
        for session in self._sessions.all():
            pinged_at = before.get(session, now)
            unanswered = session in before and not _heard(session, pinged_at)
            if unanswered and (in_time or session.name in self._silent):
                silent.add(session.name)
                self._pinged[session] = pinged_at
            elif unanswered or not _heard(session, now - INTERVAL):
                # If this node was held up, the answer may be there and not have been read.
                self._emit(Transmit(session.connection, Ping(0)))
                self._pinged[session] = now
        fallen = not silent <= self._silent
        self._silent = silent
        return fallen

    def excuses(self, names: Collection[str]) -> bool:
        """Whether all of these are silent."""
        return len(names) <= len(self._silent) and all(map(self._is_silent, names))

    def _is_silent(self, name: str) -> bool:
        session = self._sessions.find(name) if name in self._silent else None
        return session is not None and not _heard(session, self._pinged.get(session, 0.0))


def _heard(session: Session, since: float) -> bool:
    return session.connection.last_received > since
