"""Name conflicts: a new connection that claims the name of a connected peer.

Either the peer has restarted and this node has not detected the failure yet, or a second node was
misconfigured with the same name. To find out, this node pings the peer and rejects the newcomer
temporarily. If the peer has responded when the newcomer retries, the peer stays. The newcomer is
then rejected and retries with exponential backoff (see `membership`). An unresponsive peer is
replaced long before the tick time expires.

If two nodes with the same name join through different members, each may be admitted by part of the
cluster. This is detected and logged only when one of them dials a member that is connected to the
other.
"""

from meshrt.cluster.state.effects import Emit, Report, Transmit
from meshrt.cluster.state.session import Rejection, Session
from meshrt.cluster.wire.messages import Ping

PING_TIMEOUT = 5.0
"""The seconds that the peer has to respond, capped at a quarter of the tick time."""

MAX_CLAIMS = 64


class DuplicateNodes:
    """The arbiter between a connected peer and newcomers with its name. `ticktime` is in
    seconds.
    """

    def __init__(self, emit: Emit, ticktime: float) -> None:
        self._emit = emit
        self._timeout = min(PING_TIMEOUT, ticktime / 4)

    def refuse(self, session: Session, creation: int, now: float) -> Rejection | None:
        """Return why the authenticated incarnation `creation` cannot replace `session` now.

        Returns None if it can, because the current peer is unresponsive.
        """
        pinged_at = session.claims.get(creation)
        if pinged_at is not None and session.connection.last_received <= pinged_at:
            return Rejection.CONNECTING if now - pinged_at < self._timeout else None
        if len(session.claims) >= MAX_CLAIMS:
            session.claims.clear()
        session.claims[creation] = now
        self._emit(Transmit(session.connection, Ping(0)))
        if pinged_at is None:
            return Rejection.CONNECTING
        if not session.contested:
            session.contested = True
            text = f"rejected a duplicate node named {session.name}: the original is still alive"
            self._emit(Report(text))
        return Rejection.NAME_IN_USE
