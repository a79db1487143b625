"""Exit callbacks of a process.

Most processes have one or two callbacks, for which a list is smaller and faster. Others have many,
for example one for each of their subscriptions.
"""

from collections import Counter
from collections.abc import Callable, Hashable, Iterable, Iterator
from typing import Final

FEW_CALLBACKS: Final = 16
"""The most callbacks that a cancellation searches in a list."""


def cleanup[F: Callable[..., object]](callback: F) -> F:
    """Mark an exit callback that only releases resources, and reports the exit to no process."""
    vars(callback)["is_cleanup"] = True
    return callback


class ManyCallbacks[T: Hashable]:
    """A replacement for a list, from which a callback is removed in constant time.

    Callbacks keep their order, except that a repeated one follows its first occurrence.
    """

    __slots__ = ("_counts", "_length")

    def __init__(self, callbacks: Iterable[T]) -> None:
        self._counts = Counter(callbacks)
        self._length = self._counts.total()

    def __len__(self) -> int:
        return self._length

    def __iter__(self) -> Iterator[T]:
        return self._counts.elements()

    def append(self, callback: T) -> None:
        """Add one occurrence of `callback`."""
        self._counts[callback] += 1
        self._length += 1

    def remove(self, callback: T) -> None:
        """Remove one occurrence of `callback`, which must be present."""
        if self._counts[callback] > 1:
            self._counts[callback] -= 1
        else:
            self._counts.pop(callback)
        self._length -= 1
