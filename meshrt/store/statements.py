"""Statements, their parameters and their untyped rows."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Any

Row = tuple[Any, ...]
Statement = tuple[str, Sequence[Any]]


class Parameters(list[Any]):
    """The parameters of a statement under construction."""

    def add(self, *values: Any) -> str:
        """Add parameters, and return their placeholders, separated by commas."""
        first = len(self) + 1
        self.extend(values)
        return ", ".join(f"${number}" for number in range(first, len(self) + 1))
