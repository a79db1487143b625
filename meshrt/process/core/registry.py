"""The registry of local process names.

A name refers to one process, and a process can have any number of names. Registering a taken name
fails, even for the process that holds it. Names are released when their process exits.
"""

from collections.abc import Callable


class Names[P]:
    """A registry of processes by name. `held` maps each named process to its names."""

    __slots__ = ("_by_name", "find", "held")

    find: Callable[[str], P | None]

    def __init__(self) -> None:
        self._by_name: dict[str, P] = {}
        self.held: dict[P, dict[str, None]] = {}
        # Look up a name. This is a C method, so a process that polls it in a loop stays
        # preemptible.
        self.find = self._by_name.get

    def register(self, name: str, process: P) -> bool:
        """Register `name` for a live process. Return False if the name is empty or taken."""
        if not name or name in self._by_name:
            return False
        self._by_name[name] = process
        self.held.setdefault(process, {})[name] = None
        return True

    def unregister(self, name: str) -> bool:
        """Release `name`. Return False if it is not registered."""
        process = self._by_name.pop(name, None)
        if process is None:
            return False
        held = self.held[process]
        del held[name]
        if not held:
            del self.held[process]
        return True

    def of(self, process: P) -> list[str]:
        """Return the names of `process`, oldest first."""
        return list(self.held.get(process, ()))

    def release(self, process: P) -> None:
        """Release all names of a process that has exited."""
        for name in self.held.pop(process, ()):
            del self._by_name[name]

    def clear(self) -> None:
        """Remove all names."""
        self._by_name.clear()
        self.held.clear()
