"""The test mode, which `meshc test`, the pytest plugin and the simulator switch on."""

from collections.abc import Callable, Generator
from typing import Any, Final, Protocol

from meshrt.process.core.run_state import per_run
from meshrt.process.core.timers import Timers
lazy from meshrt.process.core.process import Process


class SimulatedCluster(Protocol):
    """The machines that a test can start. Their store then takes the place of the test's own."""

    def check_access(self, subject: str) -> None:
        """Fail the test if this program must not use its store for `subject`."""

    def check_restart(self) -> None:
        """Fail the test if `Entity.restart` is not available."""

    def advance(self, me: Process, ms: int) -> Generator[Any, Any, bool]:
        """Implement `Entity.advance`, or return False if the test has started no machine."""


class _TestMode:
    """The state of the test mode.

    Attributes:
        is_active: Whether entities use an in-memory store and a clock that tests control.
        stubs: The function values that replace steps in the running test, by the name of the step.
        timers: The timers that `Entity.advance` fires, by their value of `wall_clock.advanced`.
        cluster: The machines of the simulation in which this program runs, or None.
    """

    def __init__(self) -> None:
        self.is_active = False
        self.stubs: dict[str, Callable[..., Any]] = per_run({})
        self.timers = per_run(Timers())
        self.cluster: SimulatedCluster | None = None


TEST_MODE: Final = _TestMode()
