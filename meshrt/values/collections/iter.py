"""`Iter`: a lazy, single-pass, mutable iterator.

An `Iter` wraps a Python iterator, its *cursor*. An adapter reads from the cursor of its source, so
a later use of the source resumes where the adapter stopped. Nothing runs until the first element is
requested.

Python's `iter` works on every Mesh iterable, including user types, for which `implement` installs
`__iter__`. Maps are the exception: `iter` yields their keys, whereas `cursor_of` yields pairs.
"""

lazy from collections.abc import Iterator
lazy from typing import Any

from meshrt.values.adt import CURSORS
from meshrt.values.panic import Panic

__mesh_preemptible__ = True

_MAX_DEPTH = 5000
"""The stages of one iterator, such as `Iter.map` and `Iter.filter`.

Limit (library, stages): Adding another stage panics.

Reading an element recurses through every stage.
"""


class Iter:
    """An iterator. `depth` is the number of adapters between it and its source."""

    __slots__ = ("cursor", "depth")

    mesh_hash = None

    def __init__(self, cursor: Iterator[Any], depth: int = 0) -> None:
        self.cursor = cursor
        self.depth = depth
        if depth > _MAX_DEPTH:
            raise Panic(f"Iter: more than {_MAX_DEPTH} nested adapters")

    def __iter__(self) -> Iterator[Any]:
        return self.cursor

    def __repr__(self) -> str:
        return f"Iter({self.cursor!r})"


def cursor_of(value: Any) -> Iterator[Any]:
    """Return the cursor of an iterator, or a new cursor over a collection."""
    cls = value.__class__
    if cls is Iter:
        cursor: Iterator[Any] = value.cursor
        return cursor
    new: Iterator[Any] = CURSORS.get(cls, iter)(value)
    return new


def depth_of(value: Any) -> int:
    """Return the number of adapters between `value` and its original source."""
    return value.depth if value.__class__ is Iter else 0
