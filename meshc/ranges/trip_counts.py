"""Trip count bounds: a loop that stores one item per iteration is limited by available memory."""

from meshc.syntax import tree
from meshc.syntax.branching import branch_blocks, selectors
from meshc.syntax.walk import children, descendants
from meshc.types.terms.term import UNIT
from meshc.types.typed import TypedModule


def full_lists(module: TypedModule) -> frozenset[tree.For]:
    """Return the `for` expressions that build a list with one item per iteration, if it is used."""
    loops: set[tree.For] = set()
    stack: list[tuple[tree.Node, bool]] = [
        (definition.clause.body, True)
        for function in module.functions
        for definition in function.clauses
    ]
    while stack:
        node, is_used = stack.pop()
        if isinstance(node, tree.Block):
            stack += [(statement, False) for statement in node.statements[:-1]]
            stack += [(statement, is_used) for statement in node.statements[-1:]]
        elif isinstance(node, tree.Branching):
            stack += [(selector, True) for selector in selectors(node)]
            stack += [(block, is_used) for block in branch_blocks(node) if block is not None]
        elif isinstance(node, tree.For):
            is_used = is_used and module.types.get(node, UNIT) != UNIT
            if is_used and node.guard is None and not _skips(node.body):
                loops.add(node)
            stack += [(node.iterable, True), (node.body, is_used)]
        elif isinstance(node, tree.Let):
            stack.append((node.value, not isinstance(node.pattern, tree.PWildcard)))
        elif isinstance(node, tree.Closure | tree.FunctionDef | tree.Loop):
            # The caller of a closure may discard its result.
            stack += [(child, False) for child in children(node)]
        else:
            stack += [(child, True) for child in children(node)]
    return frozenset(loops)


def _skips(body: tree.Node) -> bool:
    """Return whether a loop body contains a `continue`."""
    exits = (node for node in descendants(body) if isinstance(node, tree.LoopExit))
    return any(not isinstance(node, tree.Break) for node in exits)
