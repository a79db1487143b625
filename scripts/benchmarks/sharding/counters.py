"""The counters that a node of `bench sharding` reads from its runtime."""

from __future__ import annotations

from meshrt.process.core.process import PROCESSES


def process_count() -> int:
    """Return the number of processes. `Process.list` would delay the move that it observes."""
    return len(PROCESSES)
