"""Garbage collector thresholds for Mesh programs.

Mesh values are immutable, so reference cycles are rare and arise mainly from processes and
closures. Programs also create many long-lived objects, which frequent collections would scan
repeatedly. A program with processes also has `meshrt.process.scheduling.gc_pacer`.
"""

import gc

YOUNG_OBJECTS = 100_000
"""The net number of allocations after which Python starts a collection."""

PAUSE_BUCKETS = (0.001, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1.0, 2.5, 5.0, 10.0)
"""The bounds of the histogram of pauses, in seconds."""


def set_collector() -> None:
    """Run the cycle collector after every 100,000 allocations instead of every 2,000."""
    gc.set_threshold(YOUNG_OBJECTS, 20, 50)
