"""Python's garbage collector in programs of Mesh.

Values of Mesh do not change, so what refers to itself is rare: a process, a closure. And a program
makes many objects that live long, which the collector would look at again and again.
"""

from __future__ import annotations

import gc


def set_collector() -> tuple[int, int, int]:
    """Let it look for such objects after 100,000 new ones, not 700, from now on: the thresholds
    before."""
    before = gc.get_threshold()
    gc.set_threshold(100_000, 20, 50)
    return before
