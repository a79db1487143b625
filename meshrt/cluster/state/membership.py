"""Cluster membership: forming the full mesh, reconnecting, and handling partitions.

*Full mesh.* After each handshake, both sides send the names of their other peers, and each dials
the nodes that it is not connected to. Failed dials are retried with exponential backoff. Nodes that
were lost or have stopped are redialled too, because they may return (healing). A node is forgotten
after an hour of failed dials unless it is a static peer, or immediately after `Node.disconnect`.

*Overlapping partitions.* If A loses B while C is still connected to both, the cluster is no longer
a full mesh and the replicas of the global names would diverge. As in OTP's `global`
(`prevent_overlapping_partitions`, OTP 25), the cluster then splits into disjoint groups:

1. A node that loses a peer notifies all other peers. A node that cannot reach a newly announced
   member does the same.
2. A node that is connected to both ends of a missing connection allows the two a grace period to
   reconnect.
3. It then drops one of them, which `partial_partitions` chooses, and reports that as another
   missing connection. The result is a set of disjoint full meshes.

A dropped node is not redialled while the other end of the broken connection is still connected.
That end is notified of the drop, and reunites the cluster when it reaches the node again, or if it
has just done so. The other members are notified too, because they may have chosen a different group
from older information and must then choose again.

*Other sources of names.* DNS discovery and the store of entities keep naming the nodes of the other
groups. Neither side of a drop connects to the other on their word, because that would make the
groups overlap again.
"""

import math
from collections.abc import Iterable
from dataclasses import dataclass

from meshrt.cluster.state.effects import Dial, Emit, Report, Transmit
from meshrt.cluster.state.joins import abbreviate_nodes
from meshrt.cluster.state.partial_partitions import Pair, PartialPartitions, pair_of
from meshrt.cluster.state.session import Cause, Session, Sessions
from meshrt.cluster.state.settings import Settings
from meshrt.cluster.wire.messages import LostPeer, NodeInfo, PeerList
from meshrt.cluster.wire.names import is_valid

MAX_PEERS = 1024
"""The peers that a node introduces to a new node.

Limit (clusters, nodes): The new node does not learn of the others from this node.
"""
MAX_DIALS = 128
"""The known peers that a node dials at once.

Limit (clusters, nodes): Further dials wait.

Each dial uses a socket, and file descriptors are limited.
"""
FIRST_PAUSE = 0.5
MAX_PAUSE = 60.0
MAX_STATIC_PAUSE = 5.0
GIVE_UP_AFTER = 3600.0
"""The time for which a node redials a lost peer.

Limit (clusters, seconds): It forgets the peer, unless `MESH_PEERS` or the discovery seed lists it.
"""
DIALLING = math.inf
PROBE = -1
"""The attempt number of a dial that only checks whether a node is alive."""
NEVER_CONNECTED = 0
"""The `LostPeer.creation` of a peer that could not be reached."""
DROPPED = 0xFFFF_FFFF
"""The `LostPeer.creation` of a peer that was dropped because the recipient cannot reach it."""


@dataclass(slots=True)
class Redial:
    """The backoff state of a node that should be dialled.

    Attributes:
        at: The time of the next dial.
        pause: The delay after the next failure, in seconds.
        until: The time after which the node is forgotten.
        is_listed: Whether a peer is connected to the node, and has not yet been notified that this
            node cannot reach it.
    """

    at: float
    pause: float
    until: float
    is_listed: bool = False


@dataclass(slots=True)
class Dropped:
    """A node that was dropped because `members` cannot reach it.

    The node that drops a peer is responsible for redialling it later.

    Attributes:
        members: In the order of the reports. Later ones may only have dropped the node as well.
        is_alive: Whether the node has answered the last probe.
    """

    creation: int
    members: list[str]
    is_alive: bool = True


class Membership:
    """The policy that decides which nodes to dial and which to disconnect."""

    def __init__(self, emit: Emit, sessions: Sessions, settings: Settings) -> None:
        self._emit = emit
        self._sessions = sessions
        self._settings = settings
        self._join_order = 0
        self.partitions = PartialPartitions(emit, sessions, settings.ticktime)
        self._redials: dict[str, Redial] = {}
        self._static: set[str] = set()
        # For each missing connection that one end was prompted to dial, the time until which the
        # prompt is not repeated.
        self._prompted: dict[Pair, float] = {}
        self._announced: set[str] = set()
        # Nodes that were explicitly disconnected by either side. Peer lists do not trigger dials to
        # them.
        self._unwanted: set[str] = set()
        self._dropped: dict[str, Dropped] = {}
        # The creation of each node that has dropped this one, and will redial it.
        self._dropped_by: dict[str, int] = {}

    def clear(self) -> None:
        """Discard all state when the node stops."""
        self._redials.clear()
        self._static.clear()
        self._prompted.clear()
        self._announced.clear()
        self._unwanted.clear()
        self._dropped.clear()
        self._dropped_by.clear()

    def add_static_peer(self, name: str, now: float) -> None:
        """Dial `name` now, and whenever it is missing."""
        self._static.add(name)
        if self._sessions.find(name) is None:
            self._redials[name] = Redial(DIALLING, FIRST_PAUSE, math.inf)
            self._sessions.want(name, now)

    def introduce(self, name: str, now: float) -> None:
        """Dial `name` once, unless the two nodes are disconnected on purpose."""
        if name in self._unwanted or not is_valid(name):
            return
        if name not in self._dropped and name not in self._dropped_by:
            self._sessions.want(name, now)

    def untried_nodes(self) -> list[str]:
        """Return the nodes from peer lists whose first dial has not finished."""
        redials = self._redials.items()
        return [
            name for name, redial in redials if redial.is_listed and redial.pause == FIRST_PAUSE
        ]

    def is_separated(self, name: str, creation: int) -> bool:
        """Return whether this node has dropped that incarnation of `name`, or was dropped by it."""
        dropped = self._dropped.get(name)
        if dropped is not None and dropped.creation == creation:
            return True
        return self._dropped_by.get(name) == creation

    # ------------------------------------------------------------------- session events

    def on_session_opened(self, session: Session) -> None:
        """Send the peer list to a new peer. If it was reported as lost, announce its return."""
        self._redials.pop(session.name, None)
        self._unwanted.discard(session.name)
        self._dropped_by.pop(session.name, None)
        dropped = self._dropped.get(session.name)
        if dropped is not None and dropped.creation == session.creation:
            # The creation check rules out a second node with the same name.
            del self._dropped[session.name]
        others = [peer for peer in self._sessions.all() if peer is not session]
        if not others:
            self._join_order = 0
        info = self._node_info()
        self._emit(Transmit(session.connection, info))
        if any(peer.ready for peer in others):
            # This estimate applies until the peer has announced an order of its own.
            session.join_order = _next_order(info)
        peer_names = tuple(peer.name for peer in others[:MAX_PEERS])
        self._emit(Transmit(session.connection, PeerList(peer_names)))
        if session.name in self._announced:
            self._announced.discard(session.name)
            for peer in others:
                self._emit(Transmit(peer.connection, PeerList((session.name,))))

    def on_node_info(self, session: Session, info: NodeInfo) -> None:
        """Record a peer's details. If this node is joining, take the order after all others."""
        session.join_order, session.roles = info.join_order or session.join_order, info.roles
        if not self._join_order:
            self._join_order = _next_order(info)
            for peer in self._sessions.all():
                self._emit(Transmit(peer.connection, self._node_info()))

    def _node_info(self) -> NodeInfo:
        last_order = max(self._join_order, *(peer.join_order for peer in self._sessions.all()))
        return NodeInfo(self._join_order, last_order, self._settings.roles)

    def on_session_closed(self, session: Session, cause: Cause, now: float) -> None:
        """Handle a closed session: report the loss and schedule a redial, depending on `cause`."""
        name = session.name
        for pairs in (self.partitions.breaks, self._prompted):
            for pair in [pair for pair in pairs if name in pair]:
                del pairs[pair]
        self._reconsider_dropped(name, now)
        if cause is Cause.LOST:
            self._announce(name, session.creation)
        elif cause is Cause.STOPPED:
            # The peer has notified the other members itself, but a newcomer may be waiting for it.
            for peer in self._sessions.all():
                if not peer.ready:
                    self._emit(Transmit(peer.connection, LostPeer(name, session.creation)))
            self._notify_on_reconnect(name)
        else:
            self._redials.pop(name, None)
            if name in self._dropped:
                # By then, the two ends of the broken connection have stopped dialling each other.
                self._redial_at(name, now + GIVE_UP_AFTER)
            self._check_for_dropped(name, now)
            return
        # The node with the lower name dials first, so the other one rarely needs to.
        pause = FIRST_PAUSE if self._sessions.own_name < name else 2 * FIRST_PAUSE
        first = 0.0 if self._sessions.own_name < name else FIRST_PAUSE
        self._redials[name] = Redial(now + first, pause, now + GIVE_UP_AFTER)

    def dropped_by(self, session: Session, now: float) -> None:
        """Record that the peer of `session` has dropped this node to keep the groups disjoint."""
        if len(self._dropped_by) >= MAX_PEERS:
            self._dropped_by.clear()
        self._dropped_by[session.name] = session.creation
        if session.name in self._static:
            self._redial_at(session.name, now + MAX_STATIC_PAUSE)

    def _redial_at(self, name: str, at: float) -> None:
        """Dial `name` at the time `at` or earlier."""
        redial = self._redials.setdefault(name, Redial(at, FIRST_PAUSE, at + GIVE_UP_AFTER))
        redial.at = min(redial.at, at)

    def _announce(self, name: str, creation: int) -> None:
        for peer in self._sessions.all():
            self._emit(Transmit(peer.connection, LostPeer(name, creation)))
        self._notify_on_reconnect(name)

    def _notify_on_reconnect(self, name: str) -> None:
        """Remember to notify the other peers when `name` reconnects."""
        _remember(self._announced, name)

    def _reconsider_dropped(self, departed_node: str, now: float) -> None:
        """Reconsider the nodes that were dropped because of `departed_node`, a former member."""
        for name in list(self._dropped):
            self._reconsider(name, departed_node, now)

    def _reconsider(self, name: str, member: str, now: float) -> None:
        """Remove `member` from the reasons for dropping `name`, and redial if none remain."""
        dropped = self._dropped.get(name)
        if dropped is not None and member in dropped.members:
            dropped.members.remove(member)
            self._check_for_dropped(name, now)

    def _check_for_dropped(self, name: str, now: float) -> None:
        """Redial a dropped node if no reason for the drop remains.

        It cannot be dialled while another node with the same name is connected.
        """
        dropped = self._dropped.get(name)
        if dropped is None or dropped.members or self._sessions.find(name) is not None:
            return
        del self._dropped[name]
        self._redial_at(name, now + FIRST_PAUSE)

    def dial_failed(self, name: str, now: float, *, name_in_use: bool, was_slow: bool) -> None:
        """Schedule a retry with backoff, if `name` should be part of the mesh.

        A rejection because of a duplicate name is not reported, since other members should not drop
        the peer for that.
        """
        redial = self._redials.get(name)
        if redial is None:
            return
        is_static = name in self._static
        if now >= redial.until and not is_static:
            self._forget(name)
            return
        # A report makes work for every member, which would delay a mesh that is forming slowly.
        recently = now - 2 * self._settings.connect_time
        is_forming = was_slow and any(peer.opened_at > recently for peer in self._sessions.all())
        is_persistent = redial.pause >= (MAX_PAUSE if is_forming else 4 * FIRST_PAUSE)
        if redial.is_listed and is_persistent and not name_in_use:
            redial.is_listed = False
            self._announce(name, NEVER_CONNECTED)
        # A slow dial has waited already. A recovered node must connect within the grace period.
        longest = FIRST_PAUSE if was_slow else MAX_STATIC_PAUSE if is_static else MAX_PAUSE
        redial.at = now + min(redial.pause, longest)
        redial.pause = min(2 * redial.pause, MAX_PAUSE)

    def on_answer(self, name: str, creation: int) -> None:
        """Record that a dial or a probe has reached a node that claims to be `name`."""
        if name in self._dropped:
            self._dropped[name].is_alive = True
        if self._dropped_by.get(name, creation) != creation:
            del self._dropped_by[name]

    def peers_of(self, session: Session, peer_names: Iterable[str], now: float) -> list[str]:
        """Handle a peer list: the peer of `session` is connected to the nodes in `peer_names`.

        Returns those that this node is connected to or will dial.
        """
        expected = []
        for name in peer_names:
            pair = pair_of(session.name, name)
            self.partitions.remove(pair)
            self._prompted.pop(pair, None)
            if name == self._sessions.own_name or name in self._unwanted:
                continue
            if self._sessions.find(name) is None:
                if name not in self._redials:
                    if len(self._redials) >= MAX_PEERS or not is_valid(name):
                        continue
                    self._redials[name] = Redial(now, FIRST_PAUSE, now)
                redial = self._redials[name]
                redial.at, redial.until = min(redial.at, now), now + GIVE_UP_AFTER
                redial.is_listed = True
                self._dropped_by.pop(name, None)
            expected.append(name)
        return expected

    def lost_by(self, session: Session, lost: LostPeer, now: float) -> None:
        """Handle a report that the peer of `session` has lost or cannot reach the node `lost`."""
        other = self._sessions.find(lost.name)
        if other is session:
            return
        unmet = lost.creation in (NEVER_CONNECTED, DROPPED)
        if other is None:
            if lost.creation == DROPPED:
                # Each of the two nodes dropped it because of the other, so both could in fact reach
                # it.
                self._reconsider(lost.name, session.name, now)
            foreign = lost.name != self._sessions.own_name and is_valid(lost.name)
            if unmet and foreign:
                self._notify_on_reconnect(lost.name)
            return
        pair = pair_of(session.name, lost.name)
        if unmet:
            # Rate-limit this. The recipient replies with `LostPeer` while it cannot connect either,
            # so the three nodes would exchange messages in a loop.
            if self._prompted.get(pair, 0.0) <= now:
                self._prompted[pair] = now + MAX_PAUSE
                self._emit(Transmit(other.connection, PeerList((session.name,))))
        elif other.creation != lost.creation:
            return
        if not self.partitions.breaks:
            for name, dropped in self._dropped.items():
                dropped.is_alive = False
                self._emit(Dial(name, PROBE))
        self.partitions.add(pair, now)

    def forget(self, name: str) -> None:
        """Stop dialling `name` after an explicit disconnect by either side."""
        self._forget(name)
        _remember(self._unwanted, name)

    # --------------------------------------------------------------------------- time

    def tick(self, now: float) -> list[Session]:
        """Start the dials that are due. Return the sessions to close to keep the groups
        disjoint.
        """
        due_dials = [item for item in self._redials.items() if item[1].at <= now]
        due_dials.sort(key=lambda item: item[1].at)
        for name, redial in due_dials[: self._room_for_dials()]:
            if name in self._dropped_by:
                # A static peer that has restarted no longer knows that it must redial this node.
                redial.at = now + MAX_STATIC_PAUSE
                self._emit(Dial(name, PROBE))
            else:
                redial.at = DIALLING
                self._sessions.want(name, now)
        alive = (dropped for dropped in self._dropped.values() if dropped.is_alive)
        suspects = (name for dropped in alive for name in dropped.members[:1])
        leaving = self.partitions.tick(self._join_order, suspects, now)
        for session, members in leaving.items():
            self._dropped[session.name] = Dropped(session.creation, members)
            self._notify_on_reconnect(session.name)
            for peer in self._sessions.all():
                if peer in leaving:
                    continue
                # Other members may have a different view, and must not stay connected to both ends
                # of the now missing connection. A report that the two ends have reconnected may
                # also be in flight on the closing session, so prompt them to repeat it.
                creation = DROPPED if peer.name in members else session.creation
                self._emit(Transmit(peer.connection, LostPeer(session.name, creation)))
            text = f"{session.name}, which is not connected to {abbreviate_nodes(members)}"
            self._emit(Report(f"partition: disconnecting {text}"))
        return list(leaving)

    def next_deadline(self) -> float | None:
        """Return the time at which `tick` must next run, or None."""
        times = []
        if self._redials and self._room_for_dials():
            times = [redial.at for redial in self._redials.values() if redial.at != DIALLING]
        if (check_at := self.partitions.next_deadline()) is not None:
            times.append(check_at)
        return min(times, default=None)

    def _room_for_dials(self) -> int:
        under_way = sum(redial.at == DIALLING for redial in self._redials.values())
        return max(0, MAX_DIALS - under_way)

    def _forget(self, name: str) -> None:
        self._redials.pop(name, None)
        self._announced.discard(name)
        self._dropped.pop(name, None)


def _next_order(info: NodeInfo) -> int:
    # A hostile peer must not cause an order that does not fit into a message.
    return min(info.last_order + 1, 2**63 - 1)


def _remember(names: set[str], name: str) -> None:
    """Add `name` to a set that peers must not be able to grow without limit."""
    if len(names) >= MAX_PEERS:
        names.clear()
    names.add(name)
