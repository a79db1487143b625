"""The shutdown flag, with which a program controls its own shutdown.

Setting the flag does not stop the program. HTTP servers drain and return, and the program exits
when it has finished, even if it has started a node.
"""

from collections.abc import Generator
from typing import Any, Final

from meshrt.process.core.process import Process
from meshrt.process.core.run_state import per_run
from meshrt.process.core.scheduler import scheduler


class ShutdownFlag:
    """The flag of one run.

    Attributes:
        catches_signals: Whether SIGINT and SIGTERM set the flag instead of stopping the program.
        signal: The number of the last signal that has set the flag, or 0.
    """

    __slots__ = ("_waiting", "catches_signals", "is_set", "signal")

    def __init__(self) -> None:
        self._waiting: dict[Process, None] = {}
        self.reset()

    def reset(self) -> None:
        """Unset the flag and stop catching signals, as the test runner does after each test."""
        self.is_set = self.catches_signals = False
        self.signal = 0

    def clear(self) -> None:
        """Discard the state of a run."""
        self._waiting = {}
        self.reset()

    @property
    def is_settled(self) -> bool:
        """Whether the flag is set, and all processes that waited for it have continued."""
        return self.is_set and not self._waiting

    def set(self) -> None:
        """Set the flag, and resume the processes that wait for it."""
        self.is_set = True
        for process in self._waiting:
            process.resume(self, None)
        # The program may have finished already.
        scheduler.wake()

    def wait(self, me: Process) -> Generator[Any, Any]:
        """Suspend `me` until the flag is set."""
        if self.is_set:
            return
        waiting = self._waiting
        waiting[me] = None
        me.awaiting = self
        try:
            yield
        finally:
            del waiting[me]


SHUTDOWN_FLAG: Final = per_run(ShutdownFlag())
