"""The monotonic clock of `Timer.now_ms`."""

from collections.abc import Callable
from time import monotonic_ns

# The start time of the program, which imports this module at startup if it uses it.
_STARTED_AT = monotonic_ns()

OFFSETS: list[Callable[[], int]] = []
"""Functions that return the nanoseconds by which the clock of the running process is ahead."""


def node_uptime_ns() -> int:
    """Return the nanoseconds since the program started."""
    return monotonic_ns() - _STARTED_AT


def uptime_ns() -> int:
    """Return the nanoseconds since the program started, by the clock of the running process."""
    now = monotonic_ns() - _STARTED_AT
    for offset in OFFSETS:
        now += offset()
    return now
