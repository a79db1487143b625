"""Membership: this member's snapshot of the store, and failure detection.

A member proves that it is alive by committing. The others evict it when its commit number has
stood still for too long on their own clocks. A premature eviction costs a reload but is safe,
because the evicted member's next commit fails.

A member can be alive in the store although its peers cannot reach it. Each row therefore lists the
members that it has no connection to. The largest connected group hosts the entities, and the other
members are *isolated*.

A member lists another as unreachable one lease after the loss of their connection, or at once if
they were never connected. A program that waits to join allows the whole lease to each member that
it has seen commit, and an isolated member allows it to all.

An announced pause protects a member only while it stays connected. A garbage collection that
outlasts the cluster's tick time closes the connection, so the member is evicted despite its
announcement.
"""

from collections import Counter
from collections.abc import Collection, Mapping, Sequence
from math import inf
from typing import Final

from meshrt.durable.entities.rules.client_floors import ClientFloors
from meshrt.durable.entities.rules.settings import Settings
from meshrt.durable.store.interface import Claim, Member, MembershipSnapshot, Version

_LONGEST_PAUSE: Final = 60.0
"""The time for which a connected node may pause for a full garbage collection, which it announces
to the others.

Limit (entities, seconds): The other nodes evict it, and take over its entities.
"""


class Membership:
    """The members, the claims and the connections, as this member last saw them.

    Attributes:
        me: This member's row, with the number of its last commit. The id is 0 until it has joined.
        members: The rows of the last snapshot, by id.
        claims: The claims of all shards, by name. There are none until the member has joined.
        wanted_leases: The names of the leases that this member holds or waits for.
        leases: The claims of leases, by name. A name is missing until a snapshot has shown it.
        known: The version after which the next snapshot reads the changes.
        has_snapshot: Whether `members` comes from the store.
        controls: The operator's controls. Each change replaces the mapping.
        connections: For each connected node, the time at which the connection was opened.
        client_floors: The floors that clients have acknowledged.
        isolated: The ids of the members outside of the largest connected group.
        pins: The pins of the other members.
        has_seen_life: Whether another member has committed since this one began to watch.
        age: The seconds since the cluster's life began. Each member advances it by its monotonic
            clock and adopts any greater value from the others, so it outlives the members and needs
            no synchronized clocks. It stands still during a stall, and never runs fast.
    """

    def __init__(self, settings: Settings) -> None:
        self.settings = settings
        self.me = Member(0, "", ())
        self.connections: Mapping[str, float] = {}
        self.client_floors = ClientFloors()
        self.controls: Mapping[str, int] = {}
        self.wanted_leases: Collection[str] = ()
        self.reset()

    def reset(self) -> None:
        """Forget the member's id and its snapshot."""
        self.me = self.me._replace(id=0, types=(), seq=0, age=0, unreachable=(), pins=())
        self.members: dict[int, Member] = {}
        self.claims: dict[str, Claim] = {}
        self.leases: dict[str, Claim] = {}
        self.known = Version()
        self.has_snapshot = False
        self.isolated: frozenset[int] = frozenset()
        self.pins: frozenset[int] = frozenset()
        self.has_seen_life = False
        self.age = self._viewed_at = 0.0
        # The seconds for which each other member has not committed.
        self._silence: dict[int, float] = {}
        # The members that have committed while this one waited to join.
        self._seen_alive: set[int] = set()
        # The time of the last snapshot at which each other member was connected.
        self._connected_at: dict[int, float] = {}
        # The time until which each excused member may be silent.
        self._excused: dict[int, float] = {}

    def update(self, snapshot: MembershipSnapshot, now: float) -> None:
        """Take over a snapshot that the store has just returned."""
        # A long gap means that the store or this member stalled, so others may not have been able
        # to commit either.
        elapsed = min(now - self._viewed_at, 2 * self.settings.heartbeat)
        # Before the join, the rows may belong to an earlier life.
        if self.me.id:
            self.age = max(
                [self.age + elapsed, *(member.age / 1000 for member in snapshot.members)]
            )
        silence = {}
        for member in snapshot.members:
            if member.id == self.me.id:
                continue
            before = self.members.get(member.id)
            if before is not None and before.seq == member.seq:
                silence[member.id] = self._silence.get(member.id, 0.0) + elapsed
            else:
                silence[member.id] = 0.0
                self.has_seen_life |= self.has_snapshot
                if before is not None:
                    self._seen_alive.add(member.id)
        # A program that is refused has no connections, so their absence does not indicate a crash.
        self._seen_alive = set() if self.me.id else self._seen_alive & silence.keys()
        self._silence = silence
        self._viewed_at = now
        self.has_snapshot = True
        self._excused = {id_: until for id_, until in self._excused.items() if until > now}
        self.members = {member.id: member for member in snapshot.members}
        self._apply_changes(snapshot)
        others = self.others()
        self.pins = frozenset(pin for member in others for pin in member.pins)
        self._update_reachability(others, now)

    def _apply_changes(self, snapshot: MembershipSnapshot) -> None:
        self.known = snapshot.version
        if snapshot.is_complete:
            self.claims = {}
        self.claims.update((claim.name, claim) for claim in snapshot.claims)
        if snapshot.leases is not None:
            # Only its own release or its eviction takes a lease from this member.
            own = self.leases.values() if self.me.id in self.members else ()
            self.leases = {claim.name: claim for claim in own if claim.owner == self.me.id}
            self.leases.update((claim.name, claim) for claim in snapshot.leases)
        if snapshot.controls is not None and snapshot.controls != self.controls:
            self.controls = snapshot.controls

    def next_view(self) -> tuple[Version | None, list[str]]:
        """Return the version and the names of the leases for the next `Store.view`."""
        if not self.me.id:
            # An import may still replace the claims.
            return None, []
        leases = self.leases
        names = [n for n in self.wanted_leases if n not in leases or leases[n].owner != self.me.id]
        is_known = all(name in leases for name in names)
        return self.known if is_known else self.known._replace(leases=-1), names

    def _update_reachability(self, others: Sequence[Member], now: float) -> None:
        before = self._connected_at
        self._connected_at = {
            member.id: now if member.node in self.connections else before.get(member.id, -inf)
            for member in others
        }
        # A connection that was lost may return, so it still counts for the time of a lease.
        limit = now - self.settings.lease
        unreachable = tuple(id_ for id_, at in self._connected_at.items() if at <= limit)
        self.me = self.me._replace(unreachable=unreachable)
        self.isolated = (
            _isolated_members([self.me, *others], self.claims) if self.me.id else frozenset()
        )

    @property
    def is_isolated(self) -> bool:
        """Whether this member is outside of the largest connected group."""
        return self.me.id in self.isolated

    def restart_timeouts(self) -> None:
        """Start counting again during a store outage, so that it evicts no member."""
        self._silence.clear()

    def excuse(self, node: str, now: float, seconds: float = inf) -> None:
        """Tolerate the silence of the member on `node`, which pauses or must reconnect."""
        until = now + min(seconds, _LONGEST_PAUSE)
        for member in self.others():
            # A member that has stopped committing must not keep its shards by announcing pauses.
            if member.node == node and self._silence.get(member.id, 0.0) < self.settings.lease:
                self._excused[member.id] = max(self._excused.get(member.id, now), until)

    def others(self) -> list[Member]:
        """Return the other members."""
        return [member for member in self.members.values() if member.id != self.me.id]

    def seen_alive(self) -> list[Member]:
        """Return the other members that have committed while this one has waited to join."""
        return [member for member in self.others() if member.id in self._seen_alive]

    def expired_members(self) -> list[Member]:
        """Return the members to evict."""
        return [
            member
            for member in self.others()
            if self._silence.get(member.id, 0.0) >= self._lease_of(member)
        ]

    def _lease_of(self, member: Member) -> float:
        if member.id in self._excused and member.node in self.connections:
            return inf
        # An isolated member lacks connections because of its own fault.
        if member.node in self.connections or member.id in self._seen_alive or self.is_isolated:
            return self.settings.lease
        return self.settings.disconnected_lease

    def is_settled(self, node: str, now: float) -> bool:
        """Return whether `node` has been connected for long enough to receive shards."""
        opened = self.connections.get(node)
        return opened is not None and now - opened >= self.settings.settling_time


def _isolated_members(members: Sequence[Member], claims: Mapping[str, Claim]) -> frozenset[int]:
    """Return the members outside of the largest group of connected members.

    Members with types count first, because the others may never be admitted. Among groups of equal
    size, the one with the most shards wins, so that the choice is stable.
    """
    if not any(member.unreachable for member in members):
        return frozenset()
    groups: list[list[Member]] = []
    for member in members:
        linked = [
            group
            for group in groups
            if any(
                member.id not in peer.unreachable and peer.id not in member.unreachable
                for peer in group
            )
        ]
        groups = [group for group in groups if group not in linked]
        groups.append([member, *(peer for group in linked for peer in group)])
    if len(groups) == 1:
        return frozenset()
    owned = Counter(claim.owner for claim in claims.values())

    def rank(group: list[Member]) -> tuple[int, int, int, str]:
        host_count = sum(bool(member.types) for member in group)
        claim_count = sum(owned[member.id] for member in group)
        return -host_count, -len(group), -claim_count, min(member.node for member in group)

    return frozenset(member.id for group in sorted(groups, key=rank)[1:] for member in group)
