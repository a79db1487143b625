"""How deep programs may be nested: passes recurse over trees, which needs a higher limit than
Python's own; where even that is not enough, the deepest place of the tree is reported."""

from __future__ import annotations

import sys
from collections.abc import Iterator
from contextlib import contextmanager

from meshc.syntax import tree
from meshc.syntax.tree import Span
from meshc.syntax.walk import children

ORIGINAL_LIMIT = sys.getrecursionlimit()
"""That of programs, and of `compile()`, whose C code trusts it to protect the stack."""
TREE_LIMIT = 60_000


@contextmanager
def recursion_limit(limit: int) -> Iterator[None]:
    """Another limit for the time of a `with` block, or of the calls of a function."""
    before = sys.getrecursionlimit()
    sys.setrecursionlimit(limit)
    try:
        yield
    finally:
        sys.setrecursionlimit(before)


def deepest(root: tree.Node) -> Span:
    """The span of the first of the nodes that are furthest from the root."""
    found, depth = root, 0
    stack: list[tuple[tree.Node, int]] = [(root, 0)]
    while stack:
        node, at = stack.pop()
        if at > depth or (at == depth and node.span < found.span):
            found, depth = node, at
        stack += [(child, at + 1) for child in children(node)]
    return found.span
