"""The result of `Sim.build`, which a test can create before its simulation starts."""

from collections.abc import Callable
from typing import Any

from meshrt.values import Panic


class BuildEntry:
    """The entry point of the build in `path`. If `function` is None, it is `main`."""

    def __init__(self, path: str, function: Callable[[], Any] | None) -> None:
        self.path = path
        self.function = function

    def __reduce__(self) -> tuple[Any, ...]:
        return BuildEntry, (self.path, self.function)

    def __call__(self) -> None:
        raise Panic(
            f'the result of `Sim.build("{self.path}")` cannot be called. Pass it directly to '
            "`Sim.start` or `Sim.deploy`"
        )
