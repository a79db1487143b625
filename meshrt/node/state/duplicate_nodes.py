"""Nodes that come under the name of a connected peer.

Such a newcomer is the peer itself, started again after an end that has not been noticed here; or it
is a second node, to which somebody has given the same name by mistake. So the peer is asked for a
sign of life, and the newcomer to come again. If the peer is alive then, both are: it stays, and the
newcomer is refused, and asks less and less often (see `membership`). A silent peer has to make room
much earlier than the tick time says.

Two such nodes that join a cluster through different members may each be let in by some. That is
noticed, and said, only when one of them dials a member that has the other.
"""

from __future__ import annotations

from meshrt.node.state.effects import Emit, Report, Transmit
from meshrt.node.state.session import Refusal, Session
from meshrt.node.wire.messages import Ping

PATIENCE = 5.0
"""Seconds that a peer has for a sign of life, or a quarter of the tick time if that is less."""

MOST_CLAIMS = 64


class DuplicateNodes:
    """Decides between a connected peer and newcomers. `ticktime` in seconds."""

    def __init__(self, emit: Emit, ticktime: float) -> None:
        self._emit = emit
        self._patience = min(PATIENCE, ticktime / 4)

    def refuse(self, session: Session, creation: int, now: float) -> Refusal | None:
        """Why a newcomer of the incarnation `creation`, which has proved the cookie, cannot take
        the place of `session` now; None if it can, because the peer of `session` is silent."""
        asked = session.claims.get(creation)
        if asked is not None and session.connection.last_received <= asked:
            return Refusal.CONNECTING if now - asked < self._patience else None
        if len(session.claims) >= MOST_CLAIMS:
            session.claims.clear()
        session.claims[creation] = now
        self._emit(Transmit(session.connection, Ping(0)))
        if asked is None:
            return Refusal.CONNECTING
        if not session.contested:
            session.contested = True
            text = f"a second node with the name {session.name} is refused: the first is alive"
            self._emit(Report(text))
        return Refusal.NAME_IN_USE
