"""Selection of the pattern matching strategy.

A decision tree is preferred. Rows are tried sequentially if the tree would be too large or would
nest too deeply for Python's compiler.
"""

import ast
from collections import ChainMap
from collections.abc import Sequence
from itertools import product

from meshc.lower.core import Destination, Lowerer, Statements
from meshc.lower.matching.decision_tree import Arm, Choice
from meshc.lower.matching.patterns import Match, Way, match, ways
from meshc.lower.matching.sequential import Branch, branches
from meshc.syntax import tree
from meshc.syntax.walk import descendants
from meshc.types.matching.decision_tree import Decision, TreeTooLarge, decide
from meshc.types.matching.normalized_patterns import Shapes


def choose(
    f: Lowerer,
    subject: ast.expr,
    rows: Sequence[Sequence[tree.Pattern]],
    arms: Sequence[Arm],
    dest: Destination,
    out: Statements,
    failure: Statements,
) -> None:
    """Emit code that runs the first arm whose patterns and guard match, or else `failure`.

    If the rows have several columns, `subject` is a tuple with one item per column.
    """
    decision = build_decision_tree(f, rows, arms, is_open=False)
    assertions = f.module.assertions
    if assertions is not None:
        # A decision tree omits the tests that the types make redundant, such as the last arm's.
        if arms and decision is not None and not decision.failures:
            failure = [assertions.raise_unmatched(subject, arms[-1].body)]
    elif decision is not None:
        choice = Choice(f, subject, arms, decision.tree, failure)
        if not choice.is_deep():
            choice.run(dest, out)
            return
    choices = [
        branch
        for row, arm in zip(rows, arms, strict=True)
        for branch in expand_arm(f, row, subject, arm, is_open=assertions is not None)
    ]
    branches(f, choices, dest, out, failure)


def build_decision_tree(
    f: Lowerer, rows: Sequence[Sequence[tree.Pattern]], arms: Sequence[Arm], *, is_open: bool
) -> Decision | None:
    """Return the decision tree for `rows`, or None if it would be much larger than the patterns."""
    modules = f.module.effects.modules
    shapes = Shapes(f.refs, lambda name: modules[name].interface, is_open=is_open)
    columns = [[shapes.shape(pattern) for pattern in row] for row in rows]
    size = sum(1 for row in rows for pattern in row for _ in descendants(pattern))
    try:
        return decide(shapes, columns, [arm.guard is not None for arm in arms], 200 + 20 * size)
    except TreeTooLarge:
        return None


def expand_arm(
    f: Lowerer, row: Sequence[tree.Pattern], subject: ast.expr, arm: Arm, *, is_open: bool
) -> list[Branch]:
    """Expand an arm into branches for sequential matching.

    A guarded arm gets one branch for each way of binding its variables, since the guard may succeed
    for any of them.
    """
    values = subject.elts if len(row) != 1 and isinstance(subject, ast.Tuple) else [subject]
    pairs = list(zip(row, values, strict=True))
    binding_ways: list[Way] = [{}]
    if arm.guard is not None:
        binding_ways = [dict(ChainMap(*parts)) for parts in product(*(ways(f, p) for p in row))]
    return [
        Branch(
            _combine_columns([match(f, p, v, open_=is_open, way=way) for p, v in pairs]),
            arm.guard,
            arm.body,
        )
        for way in binding_ways
    ]


def _combine_columns(parts: Sequence[Match]) -> Match:
    """Combine the matches of several columns."""
    return Match([c for p in parts for c in p.conditions], [b for p in parts for b in p.bindings])
