"""`ListPrefix`: the slots of a list that begins otherwise than the buffer on which it goes on.

Where `b :: rest` finds that the slot before `rest` holds what some other version sees, a long list
is not copied for it. The new list has a `ListPrefix` in place of a buffer: some slots of its own,
and the buffer of `rest` for those that follow, which may be a `ListPrefix` too. A slot has the same
number in both, so whoever reads `xs.items[xs.start]` need not know. In effect that is a cons cell,
with room for what is put before it later.

Where there are several fronts one behind another, the first keeps what is read beyond its own
slots: so going through the list takes time in proportion to what is read.
"""

from __future__ import annotations

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Iterator
    from typing import Any, Final

# In slots that belong to no version yet.
GAP: Final = type("Gap", (), {"__slots__": ()})()


class ListPrefix:
    """`item` in the slot before `start`, then the slots of `rest` from `start` on. It has as much
    of a Python list as `List` needs of its buffer."""

    __slots__ = ("at", "end", "join", "rest", "slots")

    join: int
    rest: Any

    def __init__(self, item: Any, start: int, rest: Any) -> None:
        while rest.__class__ is ListPrefix and start >= rest.join:
            rest = rest.rest
        self.at = start - 4
        # The first one is always free: the slot before any version can be looked at.
        self.slots = [GAP, GAP, GAP, item]
        self.join = start
        self.rest = rest
        # The buffer at the end grows there, as it does for lists without a front.
        self.end: list[Any] = rest.end if rest.__class__ is ListPrefix else rest

    def __getitem__(self, index: Any) -> Any:
        if index.__class__ is slice:
            return self._piece(index.start, index.stop)
        if index < self.join:
            return self.slots[index - self.at]
        rest = self.rest
        if rest.__class__ is list:
            return rest[index]
        self._read(index + 1)
        return self.slots[index - self.at]

    def _piece(self, start: int, stop: int) -> list[Any]:
        rest = self.rest
        if rest.__class__ is not list:
            self._read(stop)
            return self.slots[start - self.at : stop - self.at]
        join = self.join
        if start >= join:
            return rest[start:stop]
        own = self.slots[start - self.at : stop - self.at]
        return own + rest[join:stop] if stop > join else own

    def _read(self, stop: int) -> None:
        """Have the slots before `stop` here; twice as many as before, if there are more."""
        size = len(self.slots)
        done = self.at + size
        if stop <= done:
            return
        stop = max(stop, done + size)
        slots = self.slots
        items = self.rest
        while done < stop:
            if items.__class__ is not ListPrefix:
                slots += items[done:stop]
                return
            slots += items.slots[done - items.at : stop - items.at]
            done = self.at + len(slots)
            items = items.rest

    def __setitem__(self, index: int, item: Any) -> None:
        """Fill a free slot, the one before a version."""
        self.slots[index - self.at] = item
        if index == self.at:
            room = len(self.slots)
            self.slots[:0] = [GAP] * room
            self.at -= room

    def pieces(self, start: int, stop: int) -> Iterator[list[Any]]:
        """The slots from `start` to `stop`, in pieces that grow, for those who stop early."""
        size = 16
        while start < stop:
            piece = self[start : min(start + size, stop)]
            yield piece
            start += size
            size *= 2

    def index(self, item: Any, start: int, stop: int) -> int:
        """As that of a Python list."""
        place: int = self[start:stop].index(item)
        return start + place

    def __len__(self) -> int:
        return len(self.end)

    def append(self, item: Any) -> None:
        """Behind the last slot."""
        self.end.append(item)

    def __iadd__(self, items: list[Any]) -> ListPrefix:
        self.end += items
        return self
