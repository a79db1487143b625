"""Recursion limits for deeply nested programs.

Compiler passes recurse over the AST, so they need a higher limit than Python's default. If a
program exceeds even that, the compiler reports an error at the most deeply nested node.
"""

import sys
from collections.abc import Iterator
from contextlib import contextmanager

from meshc.syntax import tree
from meshc.syntax.tree import Span
from meshc.syntax.walk import children

ORIGINAL_LIMIT = sys.getrecursionlimit()
"""The limit for running programs and for `compile()`, which relies on it to protect the C stack."""

TREE_LIMIT = 60_000
"""The depth of an expression, such as a long chain of operators. Each level takes several recursive
calls of the compiler.

Limit (language, calls): The compiler reports P0001. Move subexpressions into `let` bindings.
"""


@contextmanager
def recursion_limit(limit: int) -> Iterator[None]:
    """Set Python's recursion limit temporarily. Use as a context manager or a decorator."""
    before = sys.getrecursionlimit()
    sys.setrecursionlimit(limit)
    try:
        yield
    finally:
        sys.setrecursionlimit(before)


def deepest(root: tree.Node) -> Span:
    """Return the span of the most deeply nested node, or of the first one if there is a tie."""
    deepest_node, depth = root, 0
    stack: list[tuple[tree.Node, int]] = [(root, 0)]
    while stack:
        node, at = stack.pop()
        if at > depth or (at == depth and node.span < deepest_node.span):
            deepest_node, depth = node, at
        stack += [(child, at + 1) for child in children(node)]
    return deepest_node.span
