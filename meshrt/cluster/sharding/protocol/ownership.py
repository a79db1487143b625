"""Shard ownership by rendezvous hashing (Thaler and Ravishankar, 1998).

A key hashes to one of 1,024 shards. The owner of a shard is a function of the *view*, which lists
the connected nodes, so there is no directory.

A node is eligible for the shards below its *level*. Of the eligible hosts of a service, the first
by rendezvous hash owns the shard. If none is eligible, all hosts compete, and those that are
leaving come last. A node that raises its level from 0 to 1,024 thus takes its shards gradually.
"""

from functools import lru_cache
from typing import Final
from zlib import crc32

from meshrt.cluster.placement import score_nodes
from meshrt.cluster.wire.messages import ShardMember

SHARDS: Final = 1024

MAX_KEY_BYTES: Final = 4096
"""The size of a key, in UTF-8.

Limit (sharded services, bytes): The request fails with `Refused`.

This bounds the messages that list keys.
"""

Key = str | int

View = tuple[ShardMember, ...]
"""The nodes that have sharded services, sorted by name."""

# Added to a node's score, so that any node of a better class comes first.
_NOT_ELIGIBLE: Final = 1 << 64
_LEAVING: Final = 2 << 64


def shard_of(key: Key) -> int:
    """Return the shard of `key`. Raises ValueError if it is too long or is not valid Unicode."""
    data = str(key).encode()
    if len(data) > MAX_KEY_BYTES:
        raise ValueError(f"it has {len(data)} bytes, and the limit is {MAX_KEY_BYTES}")
    return crc32(data) % SHARDS


class Owners(list[str]):
    """The owner of each shard among `hosts`, or "" if there are none."""

    def __init__(self, hosts: View) -> None:
        self.hosts = hosts
        self._shards: dict[str, frozenset[int]] = {}
        candidates = zip(*map(_ranks, hosts), strict=True)
        super().__init__([name for _, name in map(min, candidates)] or [""] * SHARDS)

    def shards_of(self, name: str) -> frozenset[int]:
        """Return the shards of the node `name`."""
        if name not in self._shards:
            self._shards[name] = frozenset(i for i, owner in enumerate(self) if owner == name)
        return self._shards[name]


@lru_cache(maxsize=64)
def intern_view(view: View) -> View:
    """Return one object for all equal views, which makes their comparison fast."""
    return view


def owners_in(view: View, service: str) -> Owners:
    """Return the owners of the shards of `service`. Services with the same hosts share them."""
    return _owners_among(tuple([member for member in view if service in member.services]))


_owners_among: Final = lru_cache(maxsize=64)(Owners)


def _ranks(host: ShardMember) -> list[tuple[int, str]]:
    """Return the rank of `host` for each shard. The lowest rank wins."""
    penalty = _NOT_ELIGIBLE + _LEAVING * host.is_leaving
    return _scores(host.name, 0)[: host.level] + _scores(host.name, penalty)[host.level :]


@lru_cache(maxsize=256)
def _scores(node: str, penalty: int) -> list[tuple[int, str]]:
    digests = (score_nodes(str(shard), [node])[0][0] for shard in range(SHARDS))
    return [(int.from_bytes(digest) + penalty, node) for digest in digests]
