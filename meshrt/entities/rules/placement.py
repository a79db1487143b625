"""Placement: the node on which a shard belongs.

Every member computes the same placement from the same rows, so there is no coordinator. Placement
is only a preference. The claims in the store decide which member owns a shard.
"""

from __future__ import annotations

from collections.abc import Iterator
from functools import lru_cache
from zlib import crc32

from meshrt.entities.rules.membership import Membership
from meshrt.node.placement import rank_nodes
from meshrt.store.interface import Address
from meshrt.store.shards import shards_of


def pin_of(address: Address) -> int:
    """Return the number that stands for an entity in `Member.pins`. A collision only delays."""
    type_, key = address
    return crc32(key, crc32(type_.encode(errors="replace")))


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
    claims = membership.claims
    local_node = membership.me.node
    return [
        shard
        for shard, node in _placement(membership, leaving=True)
        if node == local_node and (shard not in claims or claims[shard].owner is None)
    ]


def shards_to_release(membership: Membership, now: float) -> list[str]:
    """Return the shards of this member that belong on another node that can take them now."""
    claims = membership.claims
    me = membership.me
    return [
        shard
        for shard, node in _placement(membership, leaving=False)
        if node != me.node
        and shard in claims
        and claims[shard].owner == me.id
        and (me.leaving or membership.is_isolated or membership.is_settled(node, now))
    ]
