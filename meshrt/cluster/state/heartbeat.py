"""Heartbeats and failure detection.

The design follows Erlang's `net_kernel`. With a tick time of T, a node sends a ping on a connection
on which it has sent nothing, or received nothing, for T/4. Any received byte counts as a heartbeat.
A peer is considered lost if nothing arrives from it for T, or if it accepts no data for T while its
send queue is full. The pongs keep a peer connected even if its own tick time is much longer.

In a large idle cluster, heartbeats are the only work, and wakeups are most of their cost. Normally
only the dialling side pings. The accepting side uses a longer interval, and its pongs serve as its
heartbeats. Pings that are almost due are also sent early, so that they share a wakeup.

If this node itself was stalled (stopped, swapped out or blocked in its event loop), it has not read
its sockets and must not blame its peers. When a tick is late, the timeouts therefore restart, so
that buffered data is read first.
"""

from meshrt.cluster.state.session import Session

TICKS = 4
"""The number of pings per tick time."""


class Heartbeat:
    """The heartbeat scheduler and failure detector. `ticktime` is in seconds."""

    def __init__(self, ticktime: float) -> None:
        self.ticktime = ticktime
        self._due: float | None = None

    def was_stalled(self, now: float) -> bool:
        """Return whether this node was stalled, which shows as a late tick."""
        return self._due is not None and now - self._due >= self.ticktime / TICKS

    def loss_reason(self, session: Session, now: float) -> str | None:
        """Return the reason why the peer is considered lost, or None if it is healthy."""
        connection = session.connection
        received_at = max(connection.last_received, session.alive_from)
        if now - received_at >= self.ticktime:
            return f"heartbeat timeout: no data received for {self.ticktime:g} s"
        left = max(connection.last_sent, session.alive_from)
        if connection.full and now - left >= self.ticktime:
            return f"write timeout: the peer accepted no data for {self.ticktime:g} s"
        return None

    def wants_ping(self, session: Session, now: float) -> bool:
        """Return whether a ping is due or almost due on this session."""
        early = self.ticktime / TICKS / (2 if session.connection.peer.dialled else 4)
        return now - _idle_from(session) >= self._ping_interval(session) - early

    def _ping_interval(self, session: Session) -> float:
        quarter = self.ticktime / TICKS
        return quarter if session.connection.peer.dialled else 1.5 * quarter

    def schedule(self, sessions: list[Session], now: float) -> float | None:
        """Schedule the next check for the earliest possible ping or timeout, and return its
        time.
        """
        if not sessions:
            self._due = None
            return None
        quarter = self.ticktime / TICKS
        due = now + quarter
        for session in sessions:
            received_at = max(session.connection.last_received, session.alive_from)
            due = min(
                due, _idle_from(session) + self._ping_interval(session), received_at + self.ticktime
            )
        # Enforce a minimum delay. A timer that fires slightly early must not cause a busy loop, and
        # checking many sessions together is cheaper.
        self._due = max(due, now + quarter / 4)
        return self._due


def _idle_from(session: Session) -> float:
    """Return the start of the ping interval. Silence in either direction calls for a ping."""
    connection = session.connection
    return max(min(connection.last_sent, connection.last_received), session.pinged_at)
