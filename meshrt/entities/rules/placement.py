"""Placement: the shard of a key, and the node on which a shard belongs.

Every member computes the same placement from the same rows, so there is no coordinator. Placement
is only a preference. The claims in the store decide which member owns a shard.
"""

from __future__ import annotations

from collections.abc import Iterator
from functools import cache, lru_cache
from typing import Final
from zlib import crc32

from meshrt.entities.rules.membership import Membership
from meshrt.node.placement import rank_nodes
from meshrt.store.interface import Address


class _Sharding:
    """The numbers of shards. A simulation reduces them before the first use.

    Attributes:
        count: The shards of each entity type. Stored rows depend on it.
        handover: The shards that a rebalancing member closes at a time.
    """

    count = 256
    handover = 32


SHARDING: Final = _Sharding()

WORKFLOW_PREFIX: Final = "@workflow "
"""The start of the name of the entity type that has the runs of a workflow.

Such a type has a quarter of the shards. A program may have dozens of workflows, and each member
reads all claims whenever one changes.
"""


@cache
def shards_of(type_name: str) -> tuple[str, ...]:
    """Return the names of the claims of an entity type."""
    count = SHARDING.count // 4 if type_name.startswith(WORKFLOW_PREFIX) else SHARDING.count
    return tuple(shard_name(type_name, number) for number in range(count))


def shard_name(type_name: str, number: int) -> str:
    """Return the name of a claim. Unlike `shards_of`, this caches nothing for an unknown type."""
    return f"shard:{type_name}:{number}"


def shard_of(type_name: str, key: bytes) -> str:
    """Return the name of the claim that covers an entity."""
    shards = shards_of(type_name)
    return shards[crc32(key) % len(shards)]


def pin_of(address: Address) -> int:
    """Return the number that stands for an entity in `Member.pins`. A collision only delays."""
    return crc32(address[1], crc32(address[0].encode(errors="replace")))


def is_pinned(membership: Membership, address: Address) -> bool:
    """Return whether a previous owner of the entity's shard may still commit a turn of it."""
    return bool(membership.pins) and pin_of(address) in membership.pins


@lru_cache(maxsize=1024)
def _homes(type_name: str, nodes: tuple[str, ...]) -> tuple[str, ...]:
    if len(nodes) == 1:
        return nodes * len(shards_of(type_name))
    return tuple(rank_nodes(shard, nodes)[0] for shard in shards_of(type_name))


def _placement(membership: Membership, leaving: bool) -> Iterator[tuple[str, str]]:
    """Yield each shard of this member's types with its node.

    A type whose hosts are all leaving is placed among those if `leaving` is set, and is otherwise
    skipped. Isolated members host nothing.
    """
    members = [membership.me, *membership.others()]
    members = [member for member in members if member.id not in membership.isolated]
    for name in membership.me.types:
        hosts = [member for member in members if name in member.types]
        staying = [member for member in hosts if not member.leaving]
        if staying or (leaving and hosts):
            nodes = tuple(sorted(member.node for member in staying or hosts))
            yield from zip(shards_of(name), _homes(name, nodes), strict=True)


def shards_to_claim(membership: Membership) -> list[str]:
    """Return the shards without an owner that belong on this member.

    The last hosts of a type serve it while they leave, because their own shutdown may call it.
    """
    claims, local_node = membership.claims, membership.me.node
    return [
        shard
        for shard, node in _placement(membership, leaving=True)
        if node == local_node and (shard not in claims or claims[shard].owner is None)
    ]


def shards_to_release(membership: Membership, now: float) -> list[str]:
    """Return the shards of this member that belong on another node that can take them now."""
    claims, me = membership.claims, membership.me
    return [
        shard
        for shard, node in _placement(membership, leaving=False)
        if node != me.node
        and shard in claims
        and claims[shard].owner == me.id
        and (me.leaving or membership.is_isolated or membership.is_settled(node, now))
    ]
