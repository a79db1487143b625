"""The CPU time of OS processes, and limits for it that scale with the speed of the machine.

Prefer counting function calls. These limits are for work that a count cannot see, such as loops in
C code. They only need to distinguish linear work from quadratic or exponential work.
"""

from __future__ import annotations

import os
from contextlib import suppress
from functools import cache
from pathlib import Path
from time import process_time

_REFERENCE_SECONDS = 0.005
"""CPU time of the calibration loop on the reference machine."""


def cpu_seconds(*pids: int) -> float:
    """Return the CPU time of processes and their descendants, or 0 without `/proc`."""
    total = 0.0
    for pid in pids:
        with suppress(OSError):
            fields = Path(f"/proc/{pid}/stat").read_text().rpartition(")")[2].split()
            total += sum(map(int, fields[11:15])) / os.sysconf("SC_CLK_TCK")
            for children in Path(f"/proc/{pid}/task").glob("*/children"):
                total += cpu_seconds(*map(int, children.read_text().split()))
    return total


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
