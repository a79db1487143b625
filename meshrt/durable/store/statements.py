"""Statements, their parameters and their untyped rows."""

from collections.abc import Iterable, Sequence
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


def literals(names: Iterable[str]) -> str:
    """Return some of the runtime's own names as strings of SQL, separated by commas.

    The names must need no escaping. Pass anything that comes from a user as a parameter.
    """
    return ", ".join(map(repr, names))


def via(index: str) -> str:
    """Return the comment that follows a table's name, and names the index that a query needs.

    It becomes a hint on CockroachDB and SQLite, where the statistics of a queue can favour a scan.
    """
    return f"/*@_mesh_store_{index}*/"
