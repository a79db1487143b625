"""What a loop that changes a long list at its ends has in its place (`List.stack`, `List.deque`).
Nothing is copied, so a loop of few rounds costs no more than its changes."""

from __future__ import annotations

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Iterable, Sequence
    from typing import Any

    from meshrt.values.collections.list import List

__mesh_preemptible__ = True


class TransientStack:
    """Used like a Python list whose last item is the first of the Mesh list, as far as emitted code
    does that."""

    __slots__ = ("_below", "_top")

    def __init__(self, below: List) -> None:
        self._below = below
        self._top: list[Any] = []

    def __len__(self) -> int:
        return len(self._top) + len(self._below)

    def __getitem__(self, index: int) -> Any:
        """The item at `index`, which is negative."""
        beyond = -index - len(self._top)
        return self._top[index] if beyond <= 0 else self._below[beyond - 1]

    def __delitem__(self, index: int | slice) -> None:
        """Take the last item off, or those from a negative index on."""
        count = -index.start if index.__class__ is slice else 1
        beyond = count - len(self._top)
        if beyond > 0:
            self._below = self._below.drop(beyond)
        del self._top[-count:]

    def __setitem__(self, index: int | slice, items: Any) -> None:
        """Put another item, or others, in the place of what `del` would take off."""
        del self[index]
        if index.__class__ is slice:
            self._top += items
        else:
            self._top.append(items)

    def pop(self) -> None:
        del self[-1]

    def append(self, item: Any) -> None:
        self._top.append(item)

    def extend(self, items: Iterable[Any]) -> None:
        self._top.extend(items)

    def __iadd__(self, items: Sequence[Any]) -> TransientStack:
        self._top += items
        return self

    def clear(self) -> None:
        self._below = self._below.take(0)
        self._top.clear()

    def closed(self) -> List:
        """The Mesh list; the stack is given up."""
        return self._below.prepended(self._top)


class TransientDeque:
    """Used like a `collections.deque`, as far as emitted code does that. It is a view on the buffer
    of a list, and follows the same rules as that (`meshrt.values.collections.list`)."""

    __slots__ = ("_items", "_start", "_stop")

    def __init__(self, items: List) -> None:
        self._take(items)

    def _take(self, items: List) -> None:
        self._items = items.items
        self._start = items.start
        self._stop = items.stop

    def __len__(self) -> int:
        return self._stop - self._start

    def __bool__(self) -> bool:
        return self._start != self._stop

    def __getitem__(self, index: int) -> Any:
        """The item at `index`; -1 is the last one."""
        return self._items[index + (self._start if index >= 0 else self._stop)]

    def __setitem__(self, index: int, item: Any) -> None:
        """Put another item in the place of the first one."""
        assert index == 0
        self._start += 1
        self.appendleft(item)

    def popleft(self) -> None:
        self._start += 1

    def appendleft(self, item: Any) -> None:
        self._take(self.closed().prepend(item))

    def append(self, item: Any) -> None:
        if self._stop != len(self._items) or self._start > 64 + 2 * (self._stop - self._start):
            self._copy()
        self._items.append(item)
        self._stop += 1

    def extend(self, items: Iterable[Any]) -> None:
        for item in items:
            self.append(item)

    def _copy(self) -> None:
        """Have a buffer for oneself, without what is gone."""
        self._items = self._items[self._start : self._stop]
        self._start = 0
        self._stop = len(self._items)

    def clear(self) -> None:
        self._start = self._stop

    def closed(self) -> List:
        """The Mesh list; the deque is given up."""
        from meshrt.values.collections.list import view

        return view(self._items, self._start, self._stop)
