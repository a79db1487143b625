"""Delayed preemption, which makes the order of processes in a short test program repeatable.

The preemption timer measures wall time. On a loaded machine it can therefore interrupt a process
anywhere, for example between `spawn` and `Process.monitor`. Tests of preemption itself, and the
stress tests, must not use this module.
"""

from collections.abc import Callable
from time import thread_time
from types import FrameType

from meshrt.process.core.scheduler import scheduler
from meshrt.process.scheduling.preemption import _on_tick
from meshrt.process.scheduling.stall_detector import note_signal
from tests.support.cpu_time import scaled

_DELAY = 0.15
"""The CPU time in seconds, on the reference machine, for which no process is preempted."""


def late_tick_handler() -> Callable[[int, FrameType | None], None]:
    """Return a replacement for `preemption._on_tick` that first lets the program use `_DELAY`."""
    delay = scaled(_DELAY)
    due: float | None = None

    def on_tick(number: int, frame: FrameType | None) -> None:
        nonlocal due
        if due is None:
            due = thread_time() + delay
        if scheduler.running is None or thread_time() > due:
            _on_tick(number, frame)
        else:
            note_signal()

    return on_tick
