"""Checks of the variable of a `for` loop, which must accept every item (E0101, W0022)."""

import re
from collections.abc import Iterator

from meshc.syntax import tree
from meshc.syntax.tree import Span
from meshc.types.constraints.solver import Context
from meshc.types.matching.exhaustiveness import unmatched_by
from meshc.types.terms.term import Type

_FILTER_HELP = "name the item, and match it with `case` in the body; `continue` skips an item"


def check_loop_pattern(cx: Context, node: tree.For, pattern: tree.Pattern) -> None:
    """Report a well-typed pattern that some item does not match.

    In parentheses, such a pattern asserts a shape as in a `let`, and only causes a warning.
    """
    if missing := unmatched_by(cx, pattern):
        before = cx.source.text[node.span.start : pattern.span.start]
        is_assertion = isinstance(pattern, tree.PTuple) or before.rstrip().endswith("(")
        _report_refutable(cx, pattern.span, missing, warning=is_assertion)


def check_loop_names(cx: Context, node: tree.For, item: Type) -> None:
    """Report the names of a loop that look like patterns. `item` is the type of the first."""
    for at, name in enumerate(node.names):
        is_repeated = name != "_" and name in node.names[:at]
        if not (is_repeated or name[0].isupper()):
            continue
        span = list(_name_spans(cx, node))[at]
        sum_ = None if node.braces else cx.world.sum(item)
        if sum_ is not None and name in sum_.variants and len(sum_.variants) > 1:
            others = [variant.pattern for key, variant in sum_.variants.items() if key != name]
            _report_refutable(cx, span, others, warning=False)
        elif is_repeated:
            message = f"`{name}` is bound twice in this loop"
            advice = "rename one of them; to require equal values, add a `when` filter"
            label = f"this hides the first `{name}`"
            cx.error("W0022", message, span, label=label, helps=[advice], warning=True)
        else:
            message = f"`{name}` is a new variable here, not a variant"
            advice = "write the name in lowercase; to select items, add a `when` filter"
            label = "this matches any value"
            cx.error("W0022", message, span, label=label, helps=[advice], warning=True)


def _name_spans(cx: Context, node: tree.For) -> Iterator[Span]:
    """Yield the span of each of the loop's names."""
    at = node.span.start
    for name in node.names:
        found = re.compile(rf"\b{name}\b").search(cx.source.text, at)
        assert found is not None
        at = found.end()
        yield Span(*found.span())


def _report_refutable(cx: Context, span: Span, missing: list[str], *, warning: bool) -> None:
    cx.error(
        "E0101",
        "the pattern of a `for` loop must match every item",
        span,
        label=f"missing: {', '.join(missing)}",
        helps=[_FILTER_HELP],
        notes=["the loop panics at an item that does not match"] if warning else [],
        warning=warning,
    )
