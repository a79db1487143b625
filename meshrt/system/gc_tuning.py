"""Garbage collector thresholds for Mesh programs.

Mesh values are immutable, so reference cycles are rare and arise mainly from processes and
closures. Programs also create many long-lived objects, which frequent collections would scan
repeatedly.
"""

from __future__ import annotations

import gc


def set_collector() -> None:
    """Run the cycle collector after every 100,000 allocations instead of every 700."""
    gc.set_threshold(100_000, 20, 50)
