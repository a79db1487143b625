"""Redundancy check for the arms of a `receive` (W0001).

A mailbox holds values of its message type, and system messages of other types. The patterns of
each type are therefore checked as a separate match. A catch-all is redundant only after another
one, because an untyped pid can deliver a value of any type.
"""

from typing import Final

from meshc.syntax import tree
from meshc.syntax.walk import descendants
from meshc.types.constraints.solver import Context
from meshc.types.matching.exhaustiveness import decide_shapes, is_irrefutable, report_redundant
from meshc.types.matching.normalized_patterns import Shapes
from meshc.types.matching.system_messages import ALL_KINDS, alternatives, system_kinds, system_type
from meshc.types.terms.term import Type, fits_anything, prune

_ORDINARY: Final = frozenset({"ordinary"})
"""The kind of every message that is not a system message."""


def check_reachable(cx: Context, node: tree.Receive | tree.Messages) -> None:
    """Warn of the arms that no message can reach.

    The patterns must be well typed, and `TypedModule.bound_kinds` must be final.
    """
    parts = (part for arm in node.arms for part in descendants(arm.pattern))
    # Patterns of an erroneous type need not agree with each other.
    if cx.errors and any(fits_anything(prune(cx.types[p])) for p in parts if p in cx.types):
        return
    bound = _ORDINARY | cx.typed.bound_kinds.get(node, frozenset())
    caught: frozenset[str] = frozenset()
    reached: set[tree.Arm] = set()
    matches: dict[Type | None, list[tuple[tree.Pattern, tree.Arm]]] = {}
    for arm in node.arms:
        for pattern in alternatives(arm.pattern):
            is_wildcard = isinstance(pattern, tree.PWildcard)
            kinds = _ORDINARY | ALL_KINDS if is_wildcard else system_kinds(pattern) or bound
            if kinds <= caught:
                continue
            if not is_irrefutable(cx, pattern):
                matches.setdefault(system_type(pattern), []).append((pattern, arm))
                continue
            reached.add(arm)
            if arm.guard is None:
                caught |= kinds
    shapes = Shapes(cx.refs, cx.world.modules.__getitem__)
    for rows in matches.values():
        columns = [[shapes.shape(pattern)] for pattern, _ in rows]
        decision = decide_shapes(shapes, columns, [arm.guard is not None for _, arm in rows])
        reached.update(
            arm for at, (_, arm) in enumerate(rows) if decision is None or at in decision.reached
        )
    for at, arm in enumerate(node.arms):
        if arm not in reached:
            report_redundant(cx, arm.pattern.span, at)
