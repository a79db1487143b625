"""Which nodes a key stands for.

Each node has a rank for each key, which depends on nothing else. So when a node is lost, the next
takes its place and all others keep theirs; and whoever knows more nodes than another never names a
lower one.
"""

from __future__ import annotations

from collections.abc import Iterable
from hashlib import blake2b


def ranked(key: str, nodes: Iterable[str]) -> list[str]:
    """The nodes in the order in which they stand in for `key`."""
    start = blake2b(key.encode("utf-8", "replace"), digest_size=8)

    def rank(node: str) -> tuple[bytes, str]:
        own = start.copy()
        own.update(node.encode())
        return own.digest(), node

    return sorted(nodes, key=rank)
