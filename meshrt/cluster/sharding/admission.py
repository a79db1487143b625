"""The admission of a new node to the rounds of its peers.

No round can finish while two nodes have different views. A new node that reaches only some members
would therefore stall all moves, including those of a member that is stopping. So it withholds its
first marker until it is connected to every node in the views of its peers.

A peer without a marker has no sharded service, or is new as well and is about to send one. If no
peer has a marker, the node therefore sends its own, and waits a moment before it starts any key.

The entity runtime also reads each marker, and refuses a joining build whose entity is a sharded
service on a peer. A member sends its marker before its session is ready, so the wait of
`Node.start_from_env` includes it. The exception is a node without peers that has never had a key,
which withholds its marker like a new node. Its peer may then only log a warning.
"""

from math import inf
from time import monotonic
from typing import Final

from meshrt.cluster.state.joins import abbreviate_nodes
lazy from meshrt.cluster.node.driver import Node
lazy from meshrt.cluster.state.session import Session
lazy from meshrt.cluster.wire.connection import Connection

MARKER_TIMEOUT: Final = 1.0
"""The seconds in which the first marker of a new peer must arrive."""


class Admission:
    """The sessions on which this node has not sent a marker yet."""

    def __init__(self, node: Node) -> None:
        self._node = node
        self._held: dict[Connection, Session] = {}
        # The members that have disconnected from this node, with the time until which they count.
        self._lost: dict[str, float] = {}
        self._marker_due = -inf

    def __contains__(self, connection: Connection) -> bool:
        return connection in self._held

    @property
    def is_waiting(self) -> bool:
        """Whether the node may be in a cluster in whose rounds it takes no part yet."""
        now = monotonic()
        if self._lost:
            self._lost = {name: until for name, until in self._lost.items() if until > now}
        return bool(self._held or self._lost) or now < self._marker_due

    def hold(self, session: Session) -> None:
        """Withhold the marker on a new session."""
        self._held[session.connection] = session
        self._lost.pop(session.name, None)

    def on_marker(self) -> None:
        """Note that a peer that has got this node's marker has sent one too."""
        self._marker_due = -inf

    def on_closed(self, connection: Connection) -> None:
        """Remove a session. Unless its node has stopped, the cluster may still be there."""
        session = self._held.pop(connection, None)
        if session is not None and session.shard_view is not None and not session.has_stopped:
            self._lost[session.name] = monotonic() + 2 * self._node.cluster.settings.ticktime

    def on_unreachable(self, name: str) -> None:
        """Stop waiting for a lost member, because no node answers at its address."""
        self._lost.pop(name, None)

    def obstacle(self) -> str:
        """Return why the node cannot take part yet, as a clause for operators, or ""."""
        if not self.is_waiting:
            return ""
        sessions = [*self._held.values()]
        views = [session.shard_view for session in sessions if session.shard_view is not None]
        members = {member.name for view in views for member in view.members}
        if not views:
            members = {*self._lost}
        missing = sorted(members - {self._node.cluster.name, *(item.name for item in sessions)})
        if missing:
            return f"it is not connected to {abbreviate_nodes(missing)}"
        # A peer sends its marker, if it has one, before its session becomes ready.
        if not views and (self._node.is_joining or not all(item.ready for item in sessions)):
            return "it is connecting to its peers"
        return ""

    def take_sessions(self) -> list[Session]:
        """Return the held sessions if the node can take part now, and stop holding them."""
        if not self._held or self.obstacle():
            return []
        sessions, self._held, self._lost = [*self._held.values()], {}, {}
        if all(session.shard_view is None for session in sessions):
            self._marker_due = monotonic() + MARKER_TIMEOUT
        return sessions
