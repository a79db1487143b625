"""Warnings about duplicate keys in literals (W0010)."""

from collections.abc import Hashable, Iterable

from meshc.diagnostics.diagnostic import Label
from meshc.syntax.tree import Span
from meshc.types.constraints.solver import Context


def check_keys(cx: Context, keys: Iterable[tuple[Hashable, Span]]) -> None:
    """Report each key that is equal to an earlier one. `keys` are values with their positions."""
    seen: dict[Hashable, Span] = {}
    for key, span in keys:
        if key in seen:
            cx.error(
                "W0010",
                "duplicate key",
                span,
                label="this entry replaces the earlier one",
                labels=[Label(seen[key], "the value of this entry is lost")],
                warning=True,
            )
        seen[key] = span
