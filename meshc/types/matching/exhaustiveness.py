"""Exhaustiveness (E0012) and redundancy (W0001) checks for `case` arms and function clauses.

A missing case is an error for a `case`, and a warning for a function's clauses. A `receive` need
not be exhaustive.
"""

from collections.abc import Sequence
from contextlib import suppress

from meshc.diagnostics.diagnostic import Fix
from meshc.syntax import tree
from meshc.syntax.tree import Span
from meshc.syntax.walk import descendants
from meshc.types.constraints.solver import Context
from meshc.types.matching.decision_tree import Decision, TreeTooLarge, decide
from meshc.types.matching.missing_patterns import missing_patterns
from meshc.types.matching.normalized_patterns import Shape, Shapes
from meshc.types.terms.print import show
from meshc.types.terms.term import BOOL, ERROR, TVar, Type, prune

_LIMIT = 50_000
"""The work of checking that one match is exhaustive.

Limit (language, steps): The compiler warns (E0012) that the match is too complex to check. Add a
`_` arm.

Only contrived matches come near it.
"""


def check_arms(cx: Context, node: tree.Case, subject: Type) -> None:
    """Report missing and redundant arms of a `case` whose patterns are well typed."""
    arms = node.arms
    if len(arms) == 1 and arms[0].guard is None and is_irrefutable(cx, arms[0].pattern):
        return
    shapes = Shapes(cx.refs, cx.world.modules.__getitem__)
    decision = _decide(shapes, [[arm.pattern] for arm in arms], [arm.guard for arm in arms])
    span = Span(node.span.start, node.subject.span.end)
    if decision is None:
        if arms[-1].guard is not None or not is_irrefutable(cx, arms[-1].pattern):
            _report_unchecked(cx, span, show(subject), "arm")
        return
    for at, arm in enumerate(arms):
        if at not in decision.reached:
            report_redundant(cx, arm.pattern.span, at)
    if decision.failures:
        missing = [row[0] for row in missing_patterns(shapes, decision, 1)]
        fix = missing_arms(cx, node, subject, missing)
        if is_complete(cx, arms):
            _report_short_lists(cx, span, missing, fix)
        else:
            _report_missing(cx, span, show(subject), missing, fix)


def check_no_arms(cx: Context, node: tree.Case, subject: Type) -> None:
    """Report a `case` without arms, unless its subject has a sum type without variants."""
    pruned = prune(subject)
    if pruned is ERROR:
        return
    missing = ["_"]
    if (info := cx.world.sum(pruned)) is not None:
        missing = [variant.pattern for variant in info.variants.values()]
    elif pruned == BOOL:
        missing = ["true", "false"]
    if missing:
        of = "a value of unknown type" if isinstance(pruned, TVar) else show(pruned)
        span = Span(node.span.start, node.subject.span.end)
        _report_missing(cx, span, of, missing, missing_arms(cx, node, subject, missing))


def check_clauses(cx: Context, clauses: Sequence[tree.FunctionDef], params: Sequence[Type]) -> None:
    """Warn when the clauses of a function do not cover all arguments."""
    last = clauses[-1].clause
    if last.guard is None and all(is_irrefutable(cx, param.pattern) for param in last.params):
        return
    shapes = Shapes(cx.refs, cx.world.modules.__getitem__, cons_is_any=True)
    rows = [[param.pattern for param in definition.clause.params] for definition in clauses]
    decision = _decide(shapes, rows, [definition.clause.guard for definition in clauses])
    of = ", ".join(show(type_) for type_ in params)
    if len(params) != 1:
        of = f"({of})"
    if decision is None:
        _report_unchecked(cx, clauses[0].name_span, of, "clause")
        return
    if not decision.failures:
        return
    rows_left = missing_patterns(shapes, decision, len(params)) if params else [[]]
    missing = [", ".join(row) for row in rows_left]
    if len(params) != 1:
        missing = [f"({patterns})" for patterns in missing]
    _report_missing(cx, clauses[0].name_span, of, missing, None)


def check_state_pattern(
    cx: Context, pattern: tree.Pattern, state: Type, noun: str = "state"
) -> None:
    """Report a well-typed pattern between a handler's bars if some value does not match it."""
    if missing := unmatched_by(cx, pattern):
        bars = "state" if noun == "state" else "state, names"
        cx.error(
            "E0012",
            f"this pattern does not match every {noun} of type {show(state)}",
            pattern.span,
            label=f"missing: {', '.join(missing)}",
            helps=[f"name the {noun}, as in `|{bars}|`, and match it with `case`"],
        )


def unmatched_by(cx: Context, pattern: tree.Pattern) -> list[str]:
    """Return patterns for the values that a well-typed pattern does not match, if there are any."""
    parts = pattern.items if isinstance(pattern, tree.PTuple) else (pattern,)
    if all(is_irrefutable(cx, part) for part in parts):
        return []
    shapes = Shapes(cx.refs, cx.world.modules.__getitem__)
    decision = _decide(shapes, [[pattern]], [None])
    if decision is None:
        return ["_"]
    return [row[0] for row in missing_patterns(shapes, decision, 1)] if decision.failures else []


def _decide(
    shapes: Shapes,
    rows: Sequence[Sequence[tree.Pattern]],
    guards: Sequence[tree.Expr | None],
) -> Decision | None:
    columns = [[shapes.shape(pattern) for pattern in row] for row in rows]
    return decide_shapes(shapes, columns, [guard is not None for guard in guards])


def decide_shapes(
    shapes: Shapes, rows: Sequence[Sequence[Shape]], guarded: Sequence[bool]
) -> Decision | None:
    """Return the decision tree for `rows`, or None if it is too large.

    Heavily overlapping rows need a second, memoized attempt. It detects whether the match is
    exhaustive, but does not find every missing pattern.
    """
    for memoize in (False, True):
        with suppress(TreeTooLarge):
            return decide(shapes, rows, guarded, _LIMIT, memoize=memoize)
    return None


def is_irrefutable(cx: Context, pattern: tree.Pattern) -> bool:
    """Return whether a pattern is a variable or `_`."""
    return isinstance(pattern, tree.PName | tree.PWildcard) and pattern not in cx.refs


def is_complete(cx: Context, arms: Sequence[tree.Arm]) -> bool:
    """Return whether a `case` with these well-typed arms compiles, perhaps with W0021.

    If no arm has a bracket pattern, `h :: t` is assumed to match every list.
    """
    parts = (part for arm in arms for part in descendants(arm.pattern))
    has_brackets = any(isinstance(part, tree.PList) for part in parts)
    shapes = Shapes(cx.refs, cx.world.modules.__getitem__, cons_is_any=not has_brackets)
    decision = _decide(shapes, [[arm.pattern] for arm in arms], [arm.guard for arm in arms])
    return decision is not None and not decision.failures


def missing_arms(
    cx: Context, node: tree.Case | tree.Messages, subject: Type, missing: Sequence[str]
) -> Fix:
    """Return a fix that inserts the missing arms before the `end` of `node`."""
    text = cx.source.text
    info = cx.world.sum(subject)
    definition = info.definition if info is not None else None
    named = {}
    for variant in definition.variants if definition is not None else ():
        fields = ", ".join(name or "_" for name, _ in variant.fields)
        named[f"{variant.name}({', '.join('_' * len(variant.fields))})"] = (
            f"{variant.name}({fields})"
        )
    missing = [named.get(pattern, pattern) for pattern in missing]
    end = node.span.end - len("end")
    line = text.rfind("\n", 0, end) + 1
    first = text.rfind("\n", 0, node.span.start) + 1
    indent = text[first : len(text) - len(text[first:].lstrip(" \t"))]
    arms = "".join(f'{indent}  {pattern} -> panic("not implemented yet")\n' for pattern in missing)
    if text[line:end].strip():
        return Fix("Add the missing arms", [(Span(end, end), f"\n{arms}{indent}")])
    return Fix("Add the missing arms", [(Span(line, line), arms)])


def _report_missing(cx: Context, span: Span, of: str, missing: list[str], arms: Fix | None) -> None:
    """Report a `case` that lacks `arms`, or warn of missing clauses if `arms` is None."""
    listing = ", ".join(missing)
    if arms is None:
        advice = (
            f"add a clause for {listing}" if len(missing) == 1 else f"add clauses for {listing}"
        )
    elif listing == "_":
        advice = "add a `_` arm"
    else:
        advice = f"add the missing patterns ({listing}), or a `_` arm"
    cx.error(
        "E0012",
        f"non-exhaustive match on {of}",
        span,
        label=f"missing: {listing}",
        helps=[advice],
        fixes=[] if arms is None else [arms],
        warning=arms is None,
    )


def _report_short_lists(cx: Context, span: Span, missing: list[str], arms: Fix) -> None:
    """Warn of a `case` that lacks only the lists that are too short for its `::` patterns."""
    listing = ", ".join(missing)
    cx.error(
        "W0021",
        f"this `case` has no arm for {listing}",
        span,
        label="such a value would cause a panic",
        helps=["`head :: tail` does not match an empty list; add the missing arms, or a `_` arm"],
        fixes=[arms],
        warning=True,
    )


def _report_unchecked(cx: Context, span: Span, of: str, branch_kind: str) -> None:
    """Warn that a match is too complex for the exhaustiveness check."""
    cx.error(
        "E0012",
        f"match on {of} is too complex to check for exhaustiveness",
        span,
        label=f"a value that matches no {branch_kind} would cause a panic",
        helps=[f"add a final `_` {branch_kind} to cover the remaining values"],
        warning=True,
    )


def report_redundant(cx: Context, span: Span, at: int) -> None:
    """Warn that no value reaches the arm with the index `at`, whose pattern has `span`."""
    cx.error(
        "W0001",
        f"redundant match arm (arm {at + 1})",
        span,
        label="earlier arms already cover this pattern",
        helps=["remove this arm, or move it up"],
        warning=True,
    )
