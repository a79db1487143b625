"""AST queries for code actions."""

from collections.abc import Iterator

from meshc.source import Span
from meshc.syntax import tree
from meshc.syntax.branching import branch_blocks
from meshc.syntax.walk import children
from meshc.tools.ide.workspace import Analysis


def nodes_at(analysis: Analysis, span: Span) -> list[tree.Node]:
    """Return the nodes that enclose a span, innermost first."""
    enclosing: list[tree.Node] = []
    stack: list[tree.Node] = list(analysis.module.tree.items)
    while stack:
        node = stack.pop()
        if node.span.start <= span.start and span.end <= node.span.end:
            enclosing.append(node)
            stack = list(children(node))
            if isinstance(node, tree.Arm) and node.is_bare:
                # This body has the span of the pattern, and no source of its own.
                stack.remove(node.body)
    return enclosing[::-1]


def results(block: tree.Block) -> Iterator[tree.Node]:
    """Yield the expressions in tail position of a block."""
    stack: list[tree.Node] = [block]
    while stack:
        node = stack.pop()
        if isinstance(node, tree.Block) and node.statements:
            stack.append(node.statements[-1])
        elif isinstance(node, tree.Branching) and all(blocks := branch_blocks(node)):
            stack += filter(None, reversed(blocks))
        else:
            yield node
