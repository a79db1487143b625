"""The names of local processes.

One process a name, any number of names a process. A taken name is refused, also for the
process that holds it. Names go with their process.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Generic, TypeVar

P = TypeVar("P")


class Names(Generic[P]):
    """A registry of processes by name. `held` has the names of each that has any."""

    __slots__ = ("_by_name", "find", "held")

    find: Callable[[str], P | None]

    def __init__(self) -> None:
        self._by_name: dict[str, P] = {}
        self.held: dict[P, dict[str, None]] = {}
        # The process of a name. C code, so that one who asks all the time can be interrupted.
        self.find = self._by_name.get

    def register(self, name: str, process: P) -> bool:
        """Give the living `process` the name; False if it is empty or taken."""
        if not name or name in self._by_name:
            return False
        self._by_name[name] = process
        self.held.setdefault(process, {})[name] = None
        return True

    def unregister(self, name: str) -> bool:
        """Free the name; False if nobody holds it."""
        process = self._by_name.pop(name, None)
        if process is None:
            return False
        held = self.held[process]
        del held[name]
        if not held:
            del self.held[process]
        return True

    def of(self, process: P) -> list[str]:
        """The names of `process`, the oldest first."""
        return list(self.held.get(process, ()))

    def release(self, process: P) -> None:
        """Free all names of `process`, which has ended."""
        for name in self.held.pop(process, ()):
            del self._by_name[name]

    def clear(self) -> None:
        """Forget everything."""
        self._by_name.clear()
        self.held.clear()
