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


def check_pattern_fields(cx: Context, pattern: tree.PStruct) -> None:
    """Warn of the repeated fields of a struct pattern, and reject two tests of one field."""
    tested: set[str] = set()
    others = []
    for name, part in pattern.fields:
        if _only_binds(cx, part) or name not in tested:
            others.append((name, part.span))
        else:
            message = f"field `{name}` is matched against two patterns"
            cx.error("E0009", message, part.span, label="second pattern", helps=["keep only one"])
        if not _only_binds(cx, part):
            tested.add(name)
    check_fields_once(cx, others, "pattern")


def _only_binds(cx: Context, pattern: tree.Pattern) -> bool:
    while isinstance(pattern, tree.PAs):
        pattern = pattern.pattern
    if isinstance(pattern, tree.PName):
        return not names_variant(cx, pattern.name)
    return isinstance(pattern, tree.PWildcard)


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
