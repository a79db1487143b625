"""Per-run state: module-level containers that live for one run of a program.

An OS process has one runtime, so the state of a run is in module globals, which are also the
fastest to read. It can still run several programs in a row, for example in tests or when Python
code starts and stops the runtime. A module therefore registers such state here, and
`lifecycle.run` clears it before and after each run.

Do not register state that code may create outside of a run and use in the next one.
docs/topics/mesh-in-python.md lists the process-wide state.
"""

from typing import Final, Protocol


class Clearable(Protocol):
    """A container that can return to its initial state."""

    def clear(self) -> None:
        """Discard the contents."""


REGISTERED: Final[dict[int, Clearable]] = {}
"""The registered containers by `id`, in the order of registration."""


def per_run[C: Clearable](container: C) -> C:
    """Register `container` to be cleared before and after each run, and return it.

    Registering the same container again has no effect."""
    REGISTERED[id(container)] = container
    return container


class RunLocal[T]:
    """A variable that is None at the start of each run.

    Unlike Trio's `RunVar`, it can be read from any thread and outside of a run."""

    __slots__ = ("value",)

    def __init__(self) -> None:
        self.value: T | None = None
        per_run(self)

    def clear(self) -> None:
        """Reset the value to None."""
        self.value = None


def clear_run_state() -> None:
    """Clear all registered containers."""
    # In reverse order, because a finalizer may add to the run queue, which is registered early.
    for container in reversed([*REGISTERED.values()]):
        container.clear()
