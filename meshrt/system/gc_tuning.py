"""Python's garbage collector in programs of Mesh.

Values of Mesh do not change, so what refers to itself is rare: a process, a closure. And a program
makes many objects that live long, which the collector would look at again and again.
"""

from __future__ import annotations

import gc


def set_collector() -> None:
    """Make the collector look for cycles after 100,000 new objects instead of 700."""
    gc.set_threshold(100_000, 20, 50)
