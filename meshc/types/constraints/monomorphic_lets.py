"""The error for a computed `let` that needs a dictionary at two types (E0093).

    let show = twice(fn x -> "${x}" end)
    show(1)
    show("a")

The value is computed once, so it gets its dictionaries once, and the first use determines their
types (`meshc.types.dictionaries.passing.keep_monomorphic`). The second use then fails to unify.
This module recognizes a mismatch in such a type. It cannot tell whether the use would be valid for
a generic value, so the error states only the two types, and its advice is conditional.
"""

from collections.abc import Iterator
from typing import NamedTuple

from meshc.diagnostics.diagnostic import Label
from meshc.source import Span
from meshc.syntax import tree
from meshc.syntax.walk import descendants
from meshc.types.terms.print import show
from meshc.types.terms.term import TVar, Type, built_in_name, children, prune
from meshc.types.terms.unify import reason


class MonomorphicLet(NamedTuple):
    """A variable in the `type` of `let name`, which is not generalized. `span` is the pattern's."""

    name: str
    span: Span
    type: Type
    variable: TVar

    def explains(self, expected: Type, actual: Type, use: tree.Node) -> bool:
        """Return whether two types differ in `use` because another use has bound the variable."""
        bound_at, bound_to = reason(self.variable), prune(self.variable)
        return (
            bound_at is not None
            and not use.span.start <= bound_at.start < use.span.end
            and any(isinstance(n, tree.Name) and n.name == self.name for n in descendants(use))
            # One use can bind several variables, so the span alone does not identify this one.
            and any(
                reason(part) == bound_at and prune(part) is bound_to
                for part in _conflicting_parts(expected, actual)
            )
        )

    def labels(self) -> list[Label]:
        """Return the labels for the `let` and for the use that has determined its type."""
        first_use = reason(self.variable) or self.span
        return [
            Label(self.span, "this value is computed once, with the impls for one type"),
            Label(first_use, f"that type is {show(self.variable)} because of this"),
        ]

    def advice(self) -> str:
        """Return help on using the value at both types."""
        if built_in_name(self.type) == "Pid":
            remedy = f"make it an untyped pid: `let {self.name} :: Pid = …`"
        else:
            remedy = (
                "write one `let` for each type, or make it a function, which computes the value "
                "again at each use"
            )
        return f"if `{self.name}` needs both types, {remedy}"


def _conflicting_parts(expected: Type, actual: Type) -> Iterator[Type]:
    """Yield the parts of both types that contain their first difference, outermost first."""
    pair: tuple[Type, Type] | None = expected, actual
    while pair is not None:
        yield from pair
        parts = zip(children(prune(pair[0])), children(prune(pair[1])), strict=False)
        pair = next(((left, right) for left, right in parts if show(left) != show(right)), None)
