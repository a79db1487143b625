"""The CPU time of OS processes, and limits for it that scale with the speed of the machine.

Prefer counting function calls. These limits are for work that a count cannot see, such as loops in
C code. They only need to distinguish linear work from quadratic or exponential work.
"""

import os
from functools import cache
from time import process_time

from tests.support.os_processes import descendants, status_fields

_REFERENCE_SECONDS = 0.005
"""CPU time of the calibration loop on the reference machine."""


def cpu_seconds(*pids: int) -> float:
    """Return the CPU time of processes and their descendants, or 0 without `/proc`."""
    ticks = (status_fields(pid)[11:15] for pid in {*pids, *descendants(*pids)})
    return sum(int(count) for counts in ticks for count in counts) / os.sysconf("SC_CLK_TCK")


def scaled(seconds: float) -> float:
    """Convert a CPU time limit from the reference machine to this one. It never gets shorter."""
    return seconds * _slowdown()


@cache
def _slowdown() -> float:
    start = process_time()
    total = 0
    for number in range(100_000):
        total += number % 7
    return max(1.0, (process_time() - start) / _REFERENCE_SECONDS)
