"""Memory leak detection for long-lived members of the soak test."""

import statistics
from collections.abc import Mapping

from tests.soak.members import Failed

GROWTH = 1.05
MARGIN = 2_000_000
"""The allowed growth from the second to the last third of the rounds: a factor, plus bytes.

The first third is warm-up, during which tables and allocator heaps fill.
"""
MIN_ROUNDS = 3
"""The minimum number of rounds in each third for a meaningful comparison."""


def judge(memory: Mapping[str, list[int]]) -> str:
    """Check for memory growth, and return a summary. Members with too few rounds are skipped.

    Args:
        memory: Each member's memory usage, in bytes, at the end of each round.

    Raises:
        Failed: A member's memory usage grew by more than the allowed amount.
    """
    shown = []
    for name, sizes in memory.items():
        third = len(sizes) // 3
        if third < MIN_ROUNDS:
            continue
        early, late = statistics.median(sizes[third : 2 * third]), max(sizes[2 * third :])
        text = f"{name} {early / 1e6:.1f} to {late / 1e6:.1f} MB"
        if late > GROWTH * early + MARGIN:
            raise Failed(f"memory grows: {text}: {sizes}")
        shown.append(text)
    return ", ".join(shown)
