"""Placement: the node on which a shard belongs.

Every member computes the same placement from the same rows, so there is no coordinator. Placement
is only a preference. The claims in the store decide which member owns a shard.

If all hosts of a type are leaving, they claim its shards, because their shutdown may still call it.
"""

from collections.abc import Iterable, Iterator
from functools import lru_cache
from heapq import heapify, heappop, heapreplace
from zlib import crc32

from meshrt.cluster.placement import score_nodes
from meshrt.durable.entities.rules.membership import Membership
from meshrt.durable.store.interface import Address, Claim
from meshrt.durable.store.shards import shards_of


def pin_of(address: Address) -> int:
    """Return the number that stands for an entity in `Member.pins`. A collision only delays."""
    type_, key = address
    return crc32(key, crc32(type_.encode(errors="replace")))


def is_pinned(membership: Membership, address: Address) -> bool:
    """Return whether a previous owner of the entity's shard may still commit a turn of it."""
    return bool(membership.pins) and pin_of(address) in membership.pins


@lru_cache(maxsize=1024)
def homes_of(type_name: str, nodes: tuple[str, ...]) -> tuple[str, ...]:
    """Return the node of each shard of a type. No node gets more than the average, rounded up.

    This is rendezvous hashing with bounded loads (after Mirrokni, Thorup and Zadimoghaddam,
    "Consistent Hashing with Bounded Loads", 2018). The pairs of a shard and a node are taken in the
    order of their scores, so a full node passes on the shards that prefer it least.
    """
    shards = shards_of(type_name)
    if len(nodes) == 1:
        return nodes * len(shards)
    room = dict.fromkeys(nodes, -(-len(shards) // len(nodes)))
    choices = [iter(score_nodes(shard, nodes)) for shard in shards]
    pairs = [(*next(choice), number) for number, choice in enumerate(choices)]
    heapify(pairs)
    homes = [""] * len(shards)
    while pairs:
        _, node, number = pairs[0]
        if room[node]:
            room[node] -= 1
            homes[number] = node
            heappop(pairs)
        else:
            heapreplace(pairs, (*next(choices[number]), number))
    return tuple(homes)


class Placement:
    """The differences between the placement and the claims that this member must resolve.

    A changed claim costs constant time. Only a change of the hosts places all shards again.
    """

    def __init__(self, membership: Membership) -> None:
        self._membership = membership
        # The members for which the attributes below hold, or None.
        self._hosts: object = None
        # The node of each shard of this member's types, and whether that node is leaving.
        self._homes: dict[str, tuple[str, bool]] = {}
        self._unclaimed: dict[str, None] = {}
        # The shards of this member, by the other node on which they belong.
        self._misplaced: dict[str, dict[str, None]] = {}

    def update(self, claims: Iterable[Claim], *, is_complete: bool) -> None:
        """Take over the claims of a snapshot, which the membership has already."""
        if is_complete:
            self._hosts = None
        for claim in claims:
            if claim.name in self._homes:
                self._compare(claim.name)

    def shards_to_claim(self) -> Iterator[str]:
        """Yield the shards without an owner that belong on this member.

        The last hosts of a type serve it while they leave, because their own shutdown may call it.
        """
        self._follow_hosts()
        yield from self._unclaimed

    def shards_to_release(self, now: float) -> Iterator[str]:
        """Yield the shards of this member that belong on another node that can take them now."""
        self._follow_hosts()
        membership = self._membership
        for node, shards in self._misplaced.items():
            if membership.me.leaving or membership.is_isolated or membership.is_settled(node, now):
                yield from shards

    def _follow_hosts(self) -> None:
        """Place all shards again if the hosts have changed. Isolated members host nothing."""
        membership = self._membership
        members = [
            member
            for member in (membership.me, *membership.others())
            if member.types and member.id not in membership.isolated
        ]
        hosts = [(member.id, member.node, member.types, member.leaving) for member in members]
        if hosts == self._hosts:
            return
        self._hosts = hosts
        self._homes = {}
        self._unclaimed = {}
        self._misplaced = {}
        for name in membership.me.types:
            candidates = [member for member in members if name in member.types]
            staying = [member for member in candidates if not member.leaving]
            # A member that has not noticed its eviction may share its name with its successor.
            if nodes := tuple(sorted({member.node for member in staying or candidates})):
                for shard, node in zip(shards_of(name), homes_of(name, nodes), strict=True):
                    self._homes[shard] = node, not staying
                    self._compare(shard)

    def _compare(self, shard: str) -> None:
        me = self._membership.me
        claim = self._membership.claims.get(shard)
        owner = None if claim is None else claim.owner
        node, is_leaving = self._homes[shard]
        if node == me.node:
            pending = self._unclaimed
            is_pending = owner is None
        else:
            pending = self._misplaced.setdefault(node, {})
            is_pending = owner == me.id and not is_leaving
        if is_pending:
            pending[shard] = None
        else:
            pending.pop(shard, None)
