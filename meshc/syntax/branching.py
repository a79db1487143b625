"""The parts of the expressions that choose between blocks, such as `if` and `case`.

The analyses of tail calls, results, ranges and coverage read these expressions through this module.
"""

from typing import assert_never

from meshc.syntax import tree
from meshc.syntax.walk import children


def branch_blocks(node: tree.Branching) -> list[tree.Block | None]:
    """Return the blocks that `node` chooses from, in source order. None is a missing `else`."""
    match node:
        case tree.If():
            return [node.then, node.orelse]
        case tree.Case():
            return [arm.body for arm in node.arms]
        case tree.Receive():
            after = [] if node.after_body is None else [node.after_body]
            return [*(arm.body for arm in node.arms), *after]
        case _:
            assert_never(node)


def has_branch_value(node: tree.Branching) -> bool:
    """Return whether `node` evaluates to the value of the chosen block, and not always to `()`."""
    match node:
        case tree.If():
            return node.has_else()
        case tree.Case() | tree.Receive():
            return True
        case _:
            assert_never(node)


def selectors(node: tree.Branching) -> list[tree.Node]:
    """Return the expressions that choose the block: conditions, subjects, guards and timeouts."""
    parts = (part.guard if isinstance(part, tree.Arm) else part for part in children(node))
    return [part for part in parts if part is not None and not isinstance(part, tree.Block)]
