"""Placement of keys on nodes by rendezvous hashing.

A node's rank for a key depends only on the key and the node's name. When a node is lost, the next
one replaces it and the others stay in the same order. Adding nodes to a view of the cluster can
only replace the top choice with a higher-ranked node.
"""

from collections.abc import Iterable
from hashlib import blake2b
from typing import Final


class _Hashing:
    """The parameters of the hash function. A simulation varies them before the first use.

    Attributes:
        salt: Up to 16 bytes. All nodes of a cluster must have the same.
    """

    salt = b""


HASHING: Final = _Hashing()


def rank_nodes(key: str, nodes: Iterable[str]) -> list[str]:
    """Return `nodes` in order of preference for `key`."""
    return [node for _, node in score_nodes(key, nodes)]


def score_nodes(key: str, nodes: Iterable[str]) -> list[tuple[bytes, str]]:
    """Return `nodes` with their scores for `key`, in order of preference. The lowest is first."""
    start = blake2b(key.encode("utf-8", "replace"), digest_size=8, salt=HASHING.salt)

    def score(node: str) -> tuple[bytes, str]:
        hasher = start.copy()
        hasher.update(node.encode())
        return hasher.digest(), node

    return sorted(map(score, nodes))
