"""What a program declares as work of the whole cluster: `@cluster` functions, and the handlers of
clustered routes. Other nodes ask for it by its name."""

from __future__ import annotations

from collections.abc import Callable, Mapping
from typing import Final


class DeclaredWork:
    """`works` are the `@cluster` functions by name: the number of parameters, and of nodes that
    know of the work. `routes` are names of handlers. `wanted` says that the program takes part in
    clustered work at all, if it is a node. `begin` is called when a server listens, whose `main`
    will not return."""

    __slots__ = ("begin", "routes", "wanted", "works")

    def __init__(self) -> None:
        self.works: dict[str, tuple[int, int]] = {}
        self.routes: set[str] = set()
        self.wanted = False
        self.begin: Callable[[], object] = _nothing


def _nothing() -> None:
    """Nothing is to begin."""


DECLARED: Final = DeclaredWork()


def declare_works(works: Mapping[str, tuple[int, int]], routes: tuple[str, ...]) -> None:
    """Add what a module declares."""
    DECLARED.works.update(works)
    DECLARED.routes.update(routes)
    DECLARED.wanted = True
