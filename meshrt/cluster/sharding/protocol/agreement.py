"""View agreement, as in virtual synchrony (Birman and Joseph, 1987), for all sharded services.

Suppose that a shard passes from node A to node B, while node C sends requests to one of its keys.

1. Each node that sees the new view starts a *round*. From then on it routes by that view, and it
   sends `ShardView` to its peers. Connections are FIFO, so this marker separates the requests that
   C has sent to A from those that it sends to B. The shard is *closed* on both, so requests wait.
2. A node has *agreed* when all peers have sent its own round and view. No request of an earlier
   round is in transit to it. A now lists the keys that it will send to B, and sends `ShardDone`.
3. With `ShardDone` from all peers, B *opens* the shard. It knows every key that has a process or
   waiting requests elsewhere, so it can start any other key at once.

Shards that keep their owner stay open. A node that joins or leaves changes its level in steps, one
in each round, which bounds the keys that move at one time.

All services share one view and one agreement, because a round costs every node two messages for
each peer. A node starts no round while a new node is still connecting to the others. It follows a
peer's higher round only once it has the same view, or each node that learns of a change late would
cause another round.
"""

from dataclasses import dataclass, field, replace
from math import inf
from typing import Final, Protocol

from meshrt.cluster.sharding.protocol.ownership import SHARDS, Owners, View, intern_view, owners_in
from meshrt.cluster.terms.primitives import ProtocolError
from meshrt.cluster.wire.messages import ShardMember, ShardView

KEYS_PER_STEP: Final = 1000
"""The largest number of keys that one change of a level should move.

Their calls wait for it. Larger steps hardly shorten a move, and lengthen its slowest call.
"""

TAKEOVER_DELAY: Final = 2.0
"""The time in which a lost node can reconnect before others take over its keys.

Limit (sharded services, seconds): Its keys can start from `init` on other nodes. They can start
earlier if an attempt to reconnect fails.
"""

# The pause between two rounds, in seconds for each peer. A round costs each node a message for each
# peer, so a large cluster must combine the changes that follow each other closely.
_PAUSE_PER_PEER: Final = 0.0005
# The limit keeps a hostile peer from making the number of the round overflow.
_MAX_ROUND_JUMP: Final = 2**32


class Observer(Protocol):
    """The receiver of the agreement's events."""

    def round_started(self, marker: ShardView) -> None:
        """Send `marker` on all connections, before any further request."""

    def agreed(self) -> None:
        """Announce the keys that must move, and then send `ShardDone` to each peer."""

    def opened(self, number: int) -> None:
        """Handle the shards that have opened, because all nodes have finished round `number`."""


@dataclass(slots=True)
class Peer:
    """The latest marker of a peer, its own entry in it, and the last round that it has finished."""

    marker: ShardView
    member: ShardMember
    done: int = 0


@dataclass(slots=True)
class ShardTable:
    """The shards of the service `service` on this node.

    Attributes:
        owners: The owners in this node's view, by which it routes.
        open: The shards whose keys may start and take requests.
        opening: The shards that open once all peers have finished the last agreed round.
        companions: The other hosts that have been connected ever since shards last opened.
    """

    service: str
    owners: Owners
    open: set[int] = field(default_factory=set)
    opening: set[int] = field(default_factory=set)
    companions: set[str] = field(default_factory=set)

    @property
    def side(self) -> int:
        """The number of hosts on this node's side, if there has been a partition."""
        return len(self.companions) + 1

    def close_others(self, owners: Owners, name: str) -> None:
        """Close the shards that `owners` does not assign to the node `name`."""
        own_shards = owners.shards_of(name)
        self.open &= own_shards
        self.opening &= own_shards


class Agreement:
    """The rounds of one node. Times are in seconds. Call `advance` after each change.

    Attributes:
        member: This node's entry in its next view.
        is_ready: Whether the node may raise its level.
        is_joining: Whether the node expects further peers, so that it must not open any shard.
        is_new: Whether the node has never sent a request or held a key.
        is_agreed: Whether the latest markers of all peers are equal to this node's.
        keys_per_step: The number of this node's keys that should move at a time, given their size.
        opened_level: This node's level in the last round that has opened its shards, if any has.
    """

    def __init__(self, observer: Observer, name: str) -> None:
        self._observer = observer
        self.member = ShardMember(name, 0, False, ())
        self.peers: dict[str, Peer] = {}
        self.tables: dict[str, ShardTable] = {}
        self.round = 0
        self.view: View = ()
        self.is_ready = self.is_joining = self.is_agreed = False
        self.is_new = True
        self.keys_per_step = KEYS_PER_STEP
        self.opened_level: int | None = None
        self._agreed_level = 0
        # The rounds that were last agreed and last opened, and the lowest number of the next one.
        self._agreed = self._opened = self._wanted = 0
        self._is_round_due = False
        self._next_round_at = -inf
        # The time until which each lost host is awaited.
        self._missing: dict[str, float] = {}

    def table(self, service: str) -> ShardTable:
        """Return the table of `service`. The shards of a new table open after the next round."""
        if service not in self.tables:
            self.tables[service] = ShardTable(service, owners_in(self.view, service))
            self.request_round()
        return self.tables[service]

    def update(self, member: ShardMember) -> None:
        """Replace this node's entry."""
        if member != self.member:
            self.member = member
            self.request_round()

    def request_round(self) -> None:
        """Start another round soon, even if the view stays the same."""
        self._wanted = max(self._wanted, self.round + 1)
        self._is_round_due = True

    def postpone(self, until: float) -> None:
        """Start no round before the time `until`, unless a peer is lost."""
        self._next_round_at = max(self._next_round_at, until)

    def close_all(self) -> None:
        """Close all shards until another round has finished."""
        for table in self.tables.values():
            table.open, table.opening = set(), set()
        self.request_round()

    @property
    def is_finished(self) -> bool:
        """Whether each peer has received all that this node has sent before the current round."""
        return self._opened == self.round

    @property
    def finished_round(self) -> int:
        """The last round that all nodes have finished."""
        return self._opened

    @property
    def is_settled(self) -> bool:
        """Whether the current round has opened its shards, and no further round is due."""
        return self._wanted <= self._opened == self.round

    @property
    def awaits_host(self) -> bool:
        """Whether a lost host may still reconnect in time."""
        return bool(self._missing)

    def marker(self, keys: int) -> ShardView:
        """Return the marker of the current round, for a node that runs `keys` keys."""
        return ShardView(self.round, self.view, keys, self.keys_per_step, self.is_new)

    def awaited_nodes(self) -> list[str]:
        """Return the peers that lack this node's marker, or else those that have not finished.

        No peer can finish while one has another marker, so only that one is the cause.
        """
        peers = self.peers.items()
        behind = [name for name, peer in peers if not self._matches(peer)]
        return sorted(behind or [name for name, peer in peers if peer.done != self.round])

    # ---------------------------------------------------------------------------------- events

    def on_connected(self, now: float, keys: int) -> None:
        """Prepare the marker for a new connection."""
        if not self.peers and not self.member.is_leaving:
            # A node with keys keeps them until the peer takes them in steps. One without any joins.
            self.update(replace(self.member, level=SHARDS if keys else 0))
            if self._is_round_due:
                self._start_round(now, keys)

    def on_view(self, name: str, marker: ShardView) -> None:
        """Handle a peer's marker. Raises `ProtocolError`."""
        before, own_name = self.peers.get(name), self.member.name
        member = _sender_in(marker, name, before.marker.round if before else 0)
        marker = replace(marker, members=intern_view(marker.members))
        knew_this_node = before is not None and _lists(before.marker, own_name)
        # A new node that meets its first peer must not start a key that the peer starts too.
        is_merge = not marker.is_new or (self.is_new and not self.peers)
        for table in self.tables.values():
            if is_merge and not knew_this_node:
                # The peer may run any key, or may have sent a request for it to another node.
                table.open, table.opening = set(), set()
            elif marker.members != self.view and _lists(marker, own_name):
                # The peer now sends some requests elsewhere, and later ones must not overtake them.
                table.close_others(owners_in(marker.members, table.service), own_name)
        peer = self.peers[name] = Peer(marker, member, before.done if before else 0)
        self._missing.pop(name, None)
        self._wanted = max(self._wanted, min(marker.round, self.round + _MAX_ROUND_JUMP))
        # A round cannot succeed while the views differ, so first wait for the cause of the change.
        can_follow = marker.round > self.round and marker.members == self.view
        if can_follow or before is None or before.member != member:
            self.request_round()
        self.is_agreed = self.is_agreed and self._matches(peer)

    def on_done(self, name: str, number: int, now: float) -> None:
        """Handle a peer's `ShardDone` for the round `number`. Raises `ProtocolError`."""
        peer = self.peers[name]
        if not peer.done < number == peer.marker.round <= self.round:
            raise ProtocolError("ShardDone for a round that is not agreed")
        peer.done = number
        self._open(now)

    def on_lost(self, name: str, has_stopped: bool, now: float, keys: int) -> None:
        """Remove a peer whose connection has closed, and stop routing to it."""
        peer = self.peers.pop(name)
        if peer.member.services and not has_stopped:
            self._missing[name] = now + TAKEOVER_DELAY
        for table in self.tables.values():
            table.companions.discard(name)
        # The peer may have had the only knowledge of a key that was on its way here.
        self._agreed = 0
        self._start_round(now, keys)

    def on_unreachable(self, name: str) -> None:
        """Stop waiting for a lost host."""
        self._missing.pop(name, None)

    def advance(self, now: float, keys: int) -> None:
        """Take the next steps of the protocol. `keys` is the number of keys on this node."""
        if self._is_round_due and (now >= self._next_round_at or not self.peers):
            self._start_round(now, keys)
        is_current = self._wanted <= self.round
        if is_current and not self.is_agreed and all(map(self._matches, self.peers.values())):
            self.is_agreed, self._agreed = True, self.round
            self._agreed_level = self.member.level
            for table in self.tables.values():
                table.opening = set(table.owners.shards_of(self.member.name))
            self._observer.agreed()
        self._open(now)

    @property
    def step_size(self) -> int:
        """The number of keys that this node should send or receive in one step."""
        sizes = [peer.marker.keys_per_step for peer in self.peers.values() if peer.marker.keys]
        size = self.keys_per_step if self.member.is_leaving else min(sizes, default=KEYS_PER_STEP)
        return max(1, min(size, KEYS_PER_STEP))

    def step_level(self, keys: int) -> None:
        """Change the level towards its goal, by about `step_size` keys."""
        level = self.member.level
        if self.member.is_leaving:
            if any(map(self.has_successor, self.member.services)):
                level = max(0, level - max(1, level * self.step_size // max(1, keys)))
        elif self.is_ready and self.peers and self.member.services:
            most = max(1, keys, *(peer.marker.keys for peer in self.peers.values()))
            # Each level brings only this node's share of the keys in those shards.
            hosts = max(1, sum(bool(peer.marker.keys) for peer in self.peers.values()))
            step = SHARDS * self.step_size * (hosts + 1) // (most * hosts)
            level = min(SHARDS, level + max(1, step))
        self.update(replace(self.member, level=level))

    def successors(self, service: str) -> list[str]:
        """Return the peers that host `service` and are not leaving."""
        members = (peer.member for peer in self.peers.values())
        return [item.name for item in members if service in item.services and not item.is_leaving]

    def has_successor(self, service: str) -> bool:
        """Return whether `service` has any `successors`."""
        return bool(self.successors(service))

    def current_peers(self) -> set[str]:
        """Return the peers that have reached this node's round, with any view."""
        return {name for name, peer in self.peers.items() if peer.marker.round >= self.round}

    def next_deadline(self) -> float:
        """Return the time at which `advance` must next run, which may be infinite."""
        next_round = self._next_round_at if self._is_round_due else inf
        return min([next_round, *self._missing.values()])

    # ---------------------------------------------------------------------------------- rounds

    def _start_round(self, now: float, keys: int) -> None:
        members = [self.member, *(peer.member for peer in self.peers.values())]
        view = intern_view(tuple(sorted(members, key=lambda member: member.name)))
        if view != self.view:
            for table in self.tables.values():
                table.owners = owners_in(view, table.service)
                table.close_others(table.owners, self.member.name)
        self.view = view
        self.is_agreed = self._is_round_due = False
        self.round = max(self._wanted, self.round + 1)
        self._next_round_at = now + _PAUSE_PER_PEER * len(self.peers)
        self._observer.round_started(self.marker(keys))

    def _matches(self, peer: Peer) -> bool:
        return peer.marker.round == self.round and peer.marker.members == self.view

    def _open(self, now: float) -> None:
        """Open the shards of the last agreed round, if all peers have finished it.

        A later round may have begun. Otherwise a slow node would open nothing during a long move.
        """
        self._missing = {name: due for name, due in self._missing.items() if due > now}
        if self._agreed <= self._opened or self._missing or self.is_joining:
            return
        if all(peer.done == self._agreed for peer in self.peers.values()):
            self._opened, self.opened_level = self._agreed, self._agreed_level
            for table in self.tables.values():
                table.open, table.opening = table.opening, set()
                table.companions = {host.name for host in table.owners.hosts} - {self.member.name}
            self._observer.opened(self._opened)


def _lists(marker: ShardView, name: str) -> bool:
    return any(member.name == name for member in marker.members)


def _sender_in(marker: ShardView, name: str, last_round: int) -> ShardMember:
    """Validate the marker of the peer `name`, and return the peer's own entry."""
    by_name = {member.name: member for member in marker.members}
    if marker.round <= last_round:
        raise ProtocolError("ShardView for a round that is out of order")
    if name not in by_name or [member.name for member in marker.members] != sorted(by_name):
        raise ProtocolError("ShardView without its sender, or with members that are out of order")
    if any(member.level > SHARDS for member in marker.members):
        raise ProtocolError("ShardView with a level that is out of range")
    return by_name[name]
