"""The error for a computed `let` that needs a dictionary at two types (E0093).

    let show = twice(fn x -> "${x}" end)
    show(1)
    show("a")

The value is computed once, so it gets its dictionaries once, and the first use determines their
types (`meshc.types.dictionaries.passing.keep_monomorphic`). The second use then fails to unify.
This module tells that failure from an ordinary mismatch.
"""

from __future__ import annotations

from collections.abc import Iterator
from typing import NamedTuple

from meshc.diagnostics.diagnostic import Label
from meshc.source import Span
from meshc.syntax import tree
from meshc.syntax.walk import descendants
from meshc.types.terms.print import show
from meshc.types.terms.term import TVar, Type, children
from meshc.types.terms.unify import reason


class MonomorphicLet(NamedTuple):
    """A variable in the type of `let name`, which is not generalized. `span` is the pattern's."""

    name: str
    span: Span
    variable: TVar

    def explains(self, expected: Type, actual: Type, use: tree.Node) -> bool:
        """Return whether two types differ in `use` because another use has bound the variable."""
        bound_at = reason(self.variable)
        return (
            bound_at is not None
            and not use.span.start <= bound_at.start < use.span.end
            and bound_at in _binding_spans([expected, actual])
            and any(isinstance(n, tree.Name) and n.name == self.name for n in descendants(use))
        )

    def labels(self) -> list[Label]:
        """Return the labels for the `let` and for the use that has determined its type."""
        first_use = reason(self.variable) or self.span
        return [
            Label(self.span, "this value is computed once, with the impls for one type"),
            Label(first_use, f"that type is {show(self.variable)} because of this"),
        ]


def _binding_spans(types: list[Type]) -> Iterator[Span | None]:
    """Yield the span that bound each outermost variable in `types`."""
    stack = list(types)
    while stack:
        part = stack.pop()
        if isinstance(part, TVar):
            yield reason(part)
        else:
            stack += children(part)
