"""Cluster membership: forming the full mesh, reconnecting, and handling partitions.

*Full mesh.* After each handshake, both sides send the names of their other peers, and each dials
the nodes that it is not connected to. Failed dials are retried with exponential backoff. Nodes that
were lost or have stopped are redialled too, because they may return (healing). A node is forgotten
after an hour of failed dials, or immediately if it disconnected from this node only.

*Overlapping partitions.* If A loses B while C is still connected to both, the cluster is no longer
a full mesh and the replicas of the global names would diverge. As in OTP's `global`
(`prevent_overlapping_partitions`, OTP 25), the cluster then splits into disjoint groups:

1. A node that loses a peer notifies all other peers. A node that cannot reach a newly announced
   member notifies the peers that are connected to it.
2. A node that is connected to both ends of a missing connection pings the other end, and allows the
   two a grace period to reconnect.
3. If both are alive and still disconnected, it selects a group. It visits the members in name order
   and adds each one that has no known missing connection to those already added. It disconnects
   from the rest. For a single broken connection, this drops the end with the higher name.

All nodes compute the same group, so the result is a set of disjoint full meshes.

A dropped node is not redialled while the other end of the broken connection is still connected.
That end is notified of the drop, and reunites the cluster when it reaches the node again, or if it
has just done so. The other members are notified too, because they may have chosen a different group
from older information and must then choose again.

*Other sources of names.* DNS discovery and the store of entities keep naming the nodes of the other
groups. Neither side of a drop connects to the other on their word, because that would make the
groups overlap again.
"""

from __future__ import annotations

import math
from collections.abc import Iterable
from dataclasses import dataclass, field

from meshrt.node.state.effects import Emit, Report, Transmit
from meshrt.node.state.session import Cause, Session, Sessions
from meshrt.node.state.settings import Settings
from meshrt.node.wire.messages import LostPeer, PeerList, Ping
from meshrt.node.wire.names import InvalidName, parse

MAX_PEERS = 1024
MAX_DIALS = 128
"""The maximum number of concurrent dials. Each uses a socket, and file descriptors are limited."""
FIRST_PAUSE = 0.5
MAX_PAUSE = 60.0
GIVE_UP_AFTER = 3600.0
DIALLING = math.inf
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
        known_to: The peers that are connected to the node and have not yet been notified that this
            node cannot reach it.
    """

    at: float
    pause: float
    until: float
    known_to: set[str] = field(default_factory=set)


@dataclass(slots=True)
class Break:
    """A connection between two other members that was reported as lost.

    `reported_at` is the time of the report. At `due`, the group is split if both members are alive.
    """

    reported_at: float
    due: float


@dataclass(slots=True)
class Dropped:
    """A node that was dropped because `members` cannot reach it.

    The node that drops a peer is responsible for redialling it later.
    """

    creation: int
    members: set[str]


class Membership:
    """The policy that decides which nodes to dial and which to disconnect."""

    def __init__(self, emit: Emit, sessions: Sessions, settings: Settings) -> None:
        self._emit = emit
        self._sessions = sessions
        self._settings = settings
        self._grace = settings.ticktime / 4
        self._redials: dict[str, Redial] = {}
        self._breaks: dict[tuple[str, str], Break] = {}
        # For each missing connection that one end was prompted to dial, the time until which the
        # prompt is not repeated.
        self._prompted: dict[tuple[str, str], float] = {}
        self._announced: set[str] = set()
        # Nodes that were explicitly disconnected by either side. Peer lists do not trigger dials to
        # them.
        self._unwanted: set[str] = set()
        self._dropped: dict[str, Dropped] = {}
        # The creation of each node that has dropped this one, and will redial it.
        self._dropped_by: dict[str, int] = {}
        # Nodes that were lost or have stopped while healing is disabled.
        self._abandoned: set[str] = set()

    def clear(self) -> None:
        """Discard all state when the node stops."""
        self._redials.clear()
        self._breaks.clear()
        self._prompted.clear()
        self._announced.clear()
        self._unwanted.clear()
        self._dropped.clear()
        self._dropped_by.clear()
        self._abandoned.clear()

    def expect(self, name: str, at: float) -> None:
        """Dial `name` with backoff from the time `at`, unless it has connected by then."""
        if self._sessions.find(name) is None:
            self._redials.setdefault(name, Redial(at, FIRST_PAUSE, at + GIVE_UP_AFTER))

    def introduce(self, name: str, now: float) -> None:
        """Dial `name` once, unless the two nodes are disconnected on purpose."""
        if name in self._unwanted or name in self._abandoned or not _dialable(name):
            return
        if name not in self._dropped and name not in self._dropped_by:
            self._sessions.want(name, now)

    def untried_nodes(self) -> list[str]:
        """Return the nodes from peer lists whose first dial has not finished."""
        redials = self._redials.items()
        return [name for name, redial in redials if redial.known_to and redial.pause == FIRST_PAUSE]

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
        self._abandoned.discard(session.name)
        self._dropped_by.pop(session.name, None)
        dropped = self._dropped.get(session.name)
        if dropped is not None and dropped.creation == session.creation:
            # The creation check rules out a second node with the same name.
            del self._dropped[session.name]
        others = [peer for peer in self._sessions.all() if peer is not session]
        peer_names = tuple(peer.name for peer in others[:MAX_PEERS])
        self._emit(Transmit(session.connection, PeerList(peer_names)))
        if session.name in self._announced:
            self._announced.discard(session.name)
            for peer in others:
                self._emit(Transmit(peer.connection, PeerList((session.name,))))

    def on_session_closed(self, session: Session, cause: Cause, now: float) -> None:
        """Handle a closed session: report the loss and schedule a redial, depending on `cause`."""
        name = session.name
        for pairs in (self._breaks, self._prompted):
            for pair in [pair for pair in pairs if name in pair]:
                del pairs[pair]
        self._reconsider_dropped(name, now)
        if cause is Cause.LOST:
            self._announce(name, session.creation)
        elif cause is Cause.STOPPED:
            # The peer has notified the other members itself.
            self._notify_on_reconnect(name)
        else:
            self._redials.pop(name, None)
            self._check_for_dropped(name, now)
            return
        if self._settings.heal:
            # The node with the lower name dials first, so the other one rarely needs to.
            pause = FIRST_PAUSE if self._sessions.own_name < name else 2 * FIRST_PAUSE
            first = 0.0 if self._sessions.own_name < name else FIRST_PAUSE
            self._redials[name] = Redial(now + first, pause, now + GIVE_UP_AFTER)
        else:
            if len(self._abandoned) >= MAX_PEERS:
                self._abandoned.clear()
            self._abandoned.add(name)

    def dropped_by(self, session: Session) -> None:
        """Record that the peer of `session` has dropped this node to keep the groups disjoint."""
        if len(self._dropped_by) >= MAX_PEERS:
            self._dropped_by.clear()
        self._dropped_by[session.name] = session.creation

    def _announce(self, name: str, creation: int) -> None:
        for peer in self._sessions.all():
            self._emit(Transmit(peer.connection, LostPeer(name, creation)))
        self._notify_on_reconnect(name)

    def _notify_on_reconnect(self, name: str) -> None:
        """Remember to notify the other peers when `name` reconnects."""
        if len(self._announced) >= MAX_PEERS:
            self._announced.clear()
        self._announced.add(name)

    def _reconsider_dropped(self, departed_node: str, now: float) -> None:
        """Reconsider the nodes that were dropped because of `departed_node`, a former member."""
        for name in list(self._dropped):
            self._reconsider(name, departed_node, now)

    def _reconsider(self, name: str, member: str, now: float) -> None:
        """Remove `member` from the reasons for dropping `name`, and redial if none remain."""
        dropped = self._dropped.get(name)
        if dropped is not None and member in dropped.members:
            dropped.members.discard(member)
            self._check_for_dropped(name, now)

    def _check_for_dropped(self, name: str, now: float) -> None:
        """Redial a dropped node if no reason for the drop remains.

        It cannot be dialled while another node with the same name is connected.
        """
        dropped = self._dropped.get(name)
        if dropped is None or dropped.members or self._sessions.find(name) is not None:
            return
        del self._dropped[name]
        if self._settings.heal:
            redial = Redial(now + FIRST_PAUSE, FIRST_PAUSE, now + GIVE_UP_AFTER)
            self._redials.setdefault(name, redial)

    def dial_failed(self, name: str, now: float, *, name_in_use: bool) -> None:
        """Schedule a retry with backoff, if `name` should be part of the mesh.

        A rejection because of a duplicate name is not reported, since other members should not drop
        the peer for that.
        """
        redial = self._redials.get(name)
        if redial is None:
            return
        if now >= redial.until:
            self._forget(name)
            return
        slow = redial.pause > 2 * FIRST_PAUSE
        if slow and not name_in_use:
            if name not in self._announced:
                self._announce(name, NEVER_CONNECTED)
            else:
                self._notify_connected_peers(name, redial)
            redial.known_to.clear()
        redial.at = now + redial.pause
        redial.pause = min(2 * redial.pause, MAX_PAUSE)

    def _notify_connected_peers(self, name: str, redial: Redial) -> None:
        """Report `name` as unreachable to peers that may have joined since the first report."""
        for peer in sorted(redial.known_to):
            session = self._sessions.find(peer)
            if session is not None:
                self._emit(Transmit(session.connection, LostPeer(name, NEVER_CONNECTED)))

    def peers_of(self, session: Session, peer_names: Iterable[str], now: float) -> None:
        """Handle a peer list: the peer of `session` is connected to the nodes in `peer_names`."""
        for name in peer_names:
            pair = _pair(session.name, name)
            self._breaks.pop(pair, None)
            self._prompted.pop(pair, None)
            if name == self._sessions.own_name or self._sessions.find(name) is not None:
                continue
            if name in self._unwanted:
                continue
            if name in self._announced:
                self._emit(Transmit(session.connection, LostPeer(name, NEVER_CONNECTED)))
            redial = self._redials.get(name)
            if redial is not None:
                redial.at = min(redial.at, now)
                redial.known_to.add(session.name)
            elif len(self._redials) < MAX_PEERS and _dialable(name):
                until = now + GIVE_UP_AFTER
                self._redials[name] = Redial(now, FIRST_PAUSE, until, {session.name})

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
            foreign = lost.name != self._sessions.own_name and _dialable(lost.name)
            if unmet and foreign:
                self._notify_on_reconnect(lost.name)
            return
        pair = _pair(session.name, lost.name)
        if unmet:
            # Rate-limit this. The recipient replies with `LostPeer` while it cannot connect either,
            # so the three nodes would exchange messages in a loop.
            if self._prompted.get(pair, 0.0) <= now:
                self._prompted[pair] = now + MAX_PAUSE
                self._emit(Transmit(other.connection, PeerList((session.name,))))
        elif other.creation != lost.creation:
            return
        if self._settings.disjoint:
            self._breaks.setdefault(pair, Break(now, now + self._grace))
            self._emit(Transmit(other.connection, Ping(0)))

    def forget(self, name: str) -> None:
        """Stop dialling `name` after an explicit disconnect by either side."""
        self._forget(name)
        if len(self._unwanted) >= MAX_PEERS:
            self._unwanted.clear()
        self._unwanted.add(name)

    # --------------------------------------------------------------------------- time

    def tick(self, now: float) -> list[Session]:
        """Start the dials that are due. Return the sessions to close to keep the groups
        disjoint.
        """
        due_dials = [item for item in self._redials.items() if item[1].at <= now]
        due_dials.sort(key=lambda item: item[1].at)
        for name, redial in due_dials[: self._room_for_dials()]:
            redial.at = DIALLING
            self._sessions.want(name, now)
        due = [pair for pair, item in self._breaks.items() if item.due <= now]
        if not due:
            return []
        broken = {pair for pair, item in self._breaks.items() if self._both_live(pair, item)}
        for pair in due:
            if pair not in broken:
                self._breaks[pair].due = now + self._grace
        if broken.isdisjoint(due):
            return []
        for pair in sorted(broken):
            del self._breaks[pair]
        group = self._whole_group(broken)
        leaving = [session for session in self._sessions.all() if session.name not in group]
        for session in leaving:
            at_odds = {member for member in group if _pair(session.name, member) in broken}
            self._dropped[session.name] = Dropped(session.creation, at_odds)
            self._notify_on_reconnect(session.name)
            for member in group:
                end = self._sessions.find(member)
                if end is None:
                    continue
                # Other members may have a different view, and must not stay connected to both ends
                # of the now missing connection. A report that the two ends have reconnected may
                # also be in flight on the closing session, so prompt them to repeat it.
                creation = DROPPED if member in at_odds else session.creation
                self._emit(Transmit(end.connection, LostPeer(session.name, creation)))
            text = f"partition: disconnecting {session.name}, which other members cannot reach"
            self._emit(Report(text))
        return leaving

    def next_deadline(self) -> float | None:
        """Return the time at which `tick` must next run, or None."""
        times = []
        if self._room_for_dials():
            times = [redial.at for redial in self._redials.values() if redial.at != DIALLING]
        times += [item.due for item in self._breaks.values()]
        return min(times, default=None)

    def _room_for_dials(self) -> int:
        under_way = sum(redial.at == DIALLING for redial in self._redials.values())
        return max(0, MAX_DIALS - under_way)

    def _both_live(self, pair: tuple[str, str], item: Break) -> bool:
        """Return whether both nodes have sent data since their connection was reported as lost."""
        ends = [self._sessions.find(name) for name in pair]
        return all(end and end.connection.last_received > item.reported_at for end in ends)

    def _whole_group(self, broken: set[tuple[str, str]]) -> list[str]:
        group: list[str] = []
        for name in sorted(session.name for session in self._sessions.all()):
            if all(_pair(name, member) not in broken for member in group):
                group.append(name)
        return group

    def _forget(self, name: str) -> None:
        self._redials.pop(name, None)
        self._announced.discard(name)
        self._dropped.pop(name, None)


def _pair(first: str, other: str) -> tuple[str, str]:
    return (first, other) if first < other else (other, first)


def _dialable(name: str) -> bool:
    try:
        parse(name)
    except InvalidName:
        return False
    return True
