"""The registry of `@cluster` functions and clustered route handlers.

Other nodes request them by name.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Final


class DeclaredWork:
    """The clustered work that the program declares.

    Attributes:
        works: The arity and replication count of each `@cluster` function, by name.
        routes: The names of the clustered route handlers.
        wanted: Whether the program takes part in clustered work when it runs as a node.
        begin: The callback that starts the work when a server begins to listen, because `main` does
            not return in that case.
    """

    __slots__ = ("begin", "routes", "wanted", "works")

    def __init__(self) -> None:
        self.works: dict[str, tuple[int, int]] = {}
        self.routes: set[str] = set()
        self.wanted = False
        self.begin: Callable[[], object] = _nothing


def _nothing() -> None:
    """Do nothing. This is the default for `DeclaredWork.begin`."""


DECLARED: Final = DeclaredWork()


def declare_works(works: Mapping[str, tuple[int, int]], routes: tuple[str, ...]) -> None:
    """Register the `@cluster` functions and clustered routes of a module."""
    DECLARED.works.update(works)
    DECLARED.routes.update(routes)
    DECLARED.wanted = True
