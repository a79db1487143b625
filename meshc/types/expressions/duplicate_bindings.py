"""Detection of names that a clause or arm binds twice (E0023), and of repeated fields (W0023).

Without this check, one of the two values would be silently lost.
"""

from collections.abc import Iterable

from meshc.diagnostics.diagnostic import Label
from meshc.syntax import tree
from meshc.syntax.tree import Span
from meshc.syntax.walk import children
from meshc.types.constraints.solver import Context
from meshc.types.declarations.declarations import names_variant


def check_bound_once(cx: Context, patterns: Iterable[tree.Pattern]) -> None:
    """Report every name that is bound more than once across `patterns`."""
    first: dict[str, Span] = {}
    for pattern in patterns:
        for name, span in _pattern_bindings(cx, pattern):
            earlier = first.setdefault(name, span)
            if earlier is not span:
                cx.error(
                    "E0023",
                    f"`{name}` already defined in this pattern",
                    span,
                    label="bound again here",
                    labels=[Label(earlier, "first bound here")],
                    helps=["rename one of them; to require equal values, use a guard"],
                )


def check_fields_once(cx: Context, fields: Iterable[tuple[str, Span]], place: str) -> None:
    """Warn of every field that occurs again in an update or a struct pattern, the `place`."""
    first: dict[str, Span] = {}
    for name, span in fields:
        earlier = first.setdefault(name, span)
        if earlier is not span:
            cx.error(
                "W0023",
                f"field `{name}` occurs twice in this {place}",
                span,
                label="given again here",
                labels=[Label(earlier, "first given here")],
                helps=["remove one of them"],
                warning=True,
            )


def _pattern_bindings(cx: Context, pattern: tree.Node) -> list[tuple[str, Span]]:
    """Return the names that a pattern binds. For an or-pattern, use its first alternative."""
    if isinstance(pattern, tree.PName):
        return [] if names_variant(cx, pattern.name) else [(pattern.name, pattern.span)]
    if isinstance(pattern, tree.PAs):
        return [*_pattern_bindings(cx, pattern.pattern), (pattern.name, pattern.name_span)]
    if isinstance(pattern, tree.POr):
        for alternative in pattern.alternatives[1:]:
            check_bound_once(cx, [alternative])
        return _pattern_bindings(cx, pattern.alternatives[0])
    return [named for part in children(pattern) for named in _pattern_bindings(cx, part)]
