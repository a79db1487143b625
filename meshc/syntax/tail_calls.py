"""Tail call detection.

The tail positions are the last expression of a block, both branches of `if`, the bodies of `case`
and `receive` arms and of `after`, the operand of `return`, and the right operand of the last `and`
or `or`. Calls inside closures do not count. Neither do calls inside loops, which would have to exit
the loop first.
"""

from collections.abc import Callable, Iterator

from meshc.syntax import tree
from meshc.syntax.branching import branch_blocks, has_branch_value, selectors
from meshc.syntax.walk import children


def tail_callees(
    body: tree.Block, behind: Callable[[tree.Binary], bool] | None = None
) -> Iterator[tree.Expr]:
    """Yield the callee expressions of the calls and pipes in tail position of `body`.

    If the predicate `behind` accepts a binary operation, its right operand is a tail position too.
    """
    # (node, in tail position, inside a loop)
    stack: list[tuple[tree.Node, bool, bool]] = [(body, True, False)]
    while stack:
        node, tail, looped = stack.pop()
        match node:
            case tree.Closure() | tree.FunctionDef():
                continue
            case tree.Block():
                *first, last = node.statements or (None,)
                stack.extend((s, False, looped) for s in first if s is not None)
                if last is not None:
                    stack.append((last, tail, looped))
            case tree.Return():
                if node.value is not None:
                    stack.append((node.value, not looped, looped))
            case tree.Binary() if node.op in ("and", "or") or (tail and behind and behind(node)):
                stack.append((node.left, False, looped))
                stack.append((node.right, tail, looped))
            case tree.Call() | tree.Pipe():
                if tail:
                    yield node.callee
                stack.extend((child, False, looped) for child in children(node))
            case _ if isinstance(node, tree.Branching):
                stack.extend((selector, False, looped) for selector in selectors(node))
                stack.extend((block, tail, looped) for block in branch_blocks(node) if block)
            case _:
                looped = looped or isinstance(node, tree.Loop)
                stack.extend((child, False, looped) for child in children(node))


def final_statements(start: tree.Node) -> Iterator[tree.Node]:
    """Yield the statements that can produce the value of a block or expression.

    The search enters the branches of `if`, `case` and `receive`. It yields an `if` without `else`
    as a whole, because its branches do not produce its value.
    """
    stack = [start]
    while stack:
        node = stack.pop()
        if isinstance(node, tree.Block):
            stack += node.statements[-1:]
        elif isinstance(node, tree.Branching) and has_branch_value(node):
            stack += filter(None, branch_blocks(node))
        else:
            yield node


def results_of(body: tree.Node) -> list[tree.Node]:
    """Return the final statements of a function's body, and the operands of its `return`s."""
    results = list(final_statements(body))
    stack = [body]
    while stack:
        node = stack.pop()
        if isinstance(node, tree.Return) and node.value is not None:
            results += final_statements(node.value)
        if not isinstance(node, tree.Closure | tree.FunctionDef):
            stack += children(node)
    return [node for node in results if not isinstance(node, tree.Return)]
