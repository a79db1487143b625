"""The value of the fixture `mesh`."""

from datetime import timedelta
from typing import Any

import meshrt.python
from meshrt.process.api import Suspending
from meshrt.python.conversion.timeouts import to_timeout
from meshrt.python.hosting.inbound_calls import in_process
lazy from meshrt.durable.entities.testing import advance


class Runtime:
    """The names of `meshrt.python`, and the clock of the test."""

    def __getattr__(self, name: str) -> Any:
        return getattr(meshrt.python, name)

    def advance(self, ms: int | timedelta) -> None:
        """Advance the test's stopped clock, like `Entity.advance`. Raises `MeshPanic`."""
        in_process(lambda result: result, Suspending(advance), to_timeout(ms))
