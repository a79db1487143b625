"""The join barrier: a new peer becomes visible once each side has met the other side's peers.

Global names travel only from their home node, and messages are never relayed. A single connection
is therefore not enough to use a cluster, as in OTP before `global:sync`.

Each side of a new session sends its peer list and then its names. When a node has merged the names
of the peer and of all nodes in that list, it sends `Meshed`. The session becomes ready when the
peer and those nodes have sent `Meshed` too. It also waits for the sessions of those nodes, whose
lists may name another newcomer, so they enter `Node.list()` together. Sending `Meshed` never
depends on receiving one, so nodes that join concurrently cannot deadlock.

A failed dial does not end the wait, because the other node may succeed in the opposite direction.
The wait for a node ends when the peer loses that node as well, or after a timeout.
"""

from collections.abc import Iterable
from dataclasses import dataclass, field
from math import inf

from meshrt.cluster.state.effects import Emit, Report, Transmit
from meshrt.cluster.state.session import Session, Sessions
from meshrt.cluster.wire.messages import Meshed

_MAX_LOGGED_NODES = 3


@dataclass(slots=True)
class Join:
    """The progress of a session that is not ready yet.

    Attributes:
        unsynced: The nodes whose global names are missing.
        unconfirmed: The nodes whose `Meshed` is missing.
        members: The nodes in the peer's list, which must not become visible after it.
        has_confirmed: Whether this node has sent its own `Meshed`.
    """

    unsynced: set[str]
    unconfirmed: set[str]
    members: set[str] = field(default_factory=set)
    deadline: float = inf
    has_confirmed: bool = False


class Joins:
    """The sessions that wait for the mesh. `timeout` is in seconds from the peer's snapshot."""

    def __init__(self, emit: Emit, sessions: Sessions, timeout: float) -> None:
        self._emit = emit
        self._sessions = sessions
        self._timeout = timeout
        self._joins: dict[Session, Join] = {}

    def on_session_opened(self, session: Session) -> None:
        """Start the wait for a new peer."""
        self._joins[session] = Join({session.name}, {session.name})

    def on_peer_list(self, session: Session, names: Iterable[str]) -> None:
        """Wait for the nodes `names` too, if they are the first peer list of `session`."""
        if session.is_synced:
            return
        join = self._joins[session]
        for name in names:
            join.members.add(name)
            other = self._sessions.find(name)
            if other is None or not other.is_synced:
                join.unsynced.add(name)
            if other is None or (not other.ready and name in self._joins[other].unconfirmed):
                join.unconfirmed.add(name)

    def on_synced(self, session: Session, now: float) -> None:
        """Record that the global names of a peer have been merged."""
        self._joins[session].deadline = now + self._timeout
        for join in self._joins.values():
            join.unsynced.discard(session.name)
        self._advance(now)

    def on_meshed(self, session: Session, now: float) -> None:
        """Handle a peer's `Meshed`."""
        if session.is_synced:
            self._stop_waiting({session.name}, self._joins.values(), now)

    def on_lost_peer(self, session: Session, name: str, now: float) -> None:
        """Handle a report that the peer of `session` is no longer connected to `name`."""
        if session in self._joins and self._sessions.find(name) is None:
            self._stop_waiting({name}, [self._joins[session]], now)

    def on_session_closed(self, session: Session, now: float) -> None:
        """Stop waiting for a peer that has left."""
        self._joins.pop(session, None)
        self._stop_waiting({session.name}, self._joins.values(), now)

    def clear(self) -> None:
        """Abandon all joins, before the node closes its sessions to stop."""
        self._joins.clear()

    def tick(self, now: float) -> None:
        """Continue without the nodes that have not responded in time."""
        for join in [join for join in self._joins.values() if join.deadline <= now]:
            synced = self._synced()
            late = [join, *(other for name, other in synced.items() if name in join.members)]
            unsynced = {name for other in late for name in other.unsynced}
            if unsynced:
                missing = abbreviate_nodes(sorted(unsynced))
                text = f"continuing without {missing} after {self._timeout:g} s"
                self._emit(Report(f"connect: {text}. Their global names are missing"))
            for other in late:
                other.members.clear()
            nodes = unsynced.union(*(other.unconfirmed for other in late))
            self._stop_waiting(nodes, synced.values(), now)

    def _synced(self) -> dict[str, Join]:
        return {session.name: join for session, join in self._joins.items() if session.is_synced}

    def next_deadline(self) -> float | None:
        """Return the time at which `tick` must next run, or None."""
        if not self._joins:
            return None
        deadline = min(join.deadline for join in self._joins.values())
        return deadline if deadline < inf else None

    def _stop_waiting(self, nodes: set[str], joins: Iterable[Join], now: float) -> None:
        for join in joins:
            join.unsynced -= nodes
            join.unconfirmed -= nodes
        self._advance(now)

    def _advance(self, now: float) -> None:
        for session, join in self._joins.items():
            if not join.unsynced and not join.has_confirmed:
                join.has_confirmed = True
                self._emit(Transmit(session.connection, Meshed()))
        ready = self._synced()
        waiting = {name for name, join in ready.items() if join.unsynced or join.unconfirmed}
        while waiting:
            ready = {name: join for name, join in ready.items() if name not in waiting}
            waiting = {name for name, join in ready.items() if join.members & waiting}
        for session in list(self._joins):
            if session.name in ready:
                del self._joins[session]
                self._sessions.on_joined(session, now)


def abbreviate_nodes(names: list[str]) -> str:
    """Return the first few of `names`, for a log line."""
    return ", ".join(names[:_MAX_LOGGED_NODES]) + (", …" if names[_MAX_LOGGED_NODES:] else "")
