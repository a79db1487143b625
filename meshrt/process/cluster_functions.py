"""The registry of `@cluster` functions and clustered route handlers.

Other nodes request them by name.
"""

from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from typing import Final


class DeclaredWork:
    """The clustered work that the program declares.

    Attributes:
        works: The arity and replication count of each `@cluster` function, by name.
        routes: The names of the clustered route handlers.
        served: The clustered route handlers of the listening servers, once for each route.
        served_changed: The callback that announces a change of `served` to other nodes.
        is_used: Whether the program has `@cluster` functions or uses `Continuity`.
        begin: The callback that starts the work when a server begins to listen, because `main` does
            not return in that case.
        handler_panicked: The callback that releases the keys of the running process when an HTTP or
            WebSocket handler panics, because the process does not crash in that case.
        handler_returned: The callback that detaches the keys from the running process after an
            HTTP request, because the process may later handle unrelated requests.
    """

    __slots__ = (
        "begin",
        "handler_panicked",
        "handler_returned",
        "is_used",
        "routes",
        "served",
        "served_changed",
        "works",
    )

    def __init__(self) -> None:
        self.works: dict[str, tuple[int, int]] = {}
        self.routes: set[str] = set()
        self.served: list[str] = []
        self.served_changed: Callable[[], object] = lambda: None
        self.is_used = False
        self.begin: Callable[[], object] = lambda: None
        self.handler_panicked: Callable[[], object] = lambda: None
        self.handler_returned: Callable[[], object] = lambda: None


DECLARED: Final = DeclaredWork()


def declare_works(works: Mapping[str, tuple[int, int]]) -> None:
    """Register a module that has the `@cluster` functions `works` or uses `Continuity`."""
    DECLARED.works.update(works)
    DECLARED.is_used = True


def declare_routes(routes: tuple[str, ...]) -> None:
    """Register the handlers of a module's clustered routes."""
    DECLARED.routes.update(routes)


@contextmanager
def offering(routes: list[str]) -> Iterator[None]:
    """Let other nodes run the clustered route handlers `routes` here, until the context exits."""
    DECLARED.served += routes
    DECLARED.served_changed()
    try:
        yield
    finally:
        for route in routes:
            DECLARED.served.remove(route)
        DECLARED.served_changed()
