"""`Queue`: a persistent first-in, first-out queue, implemented as a `List`."""

lazy from collections.abc import Iterator
lazy from typing import Any, ClassVar

from meshrt.values.collections.list import EMPTY_LIST, List
from meshrt.values.to_string import separated_tokens

__mesh_preemptible__ = True

_new = object.__new__


class Queue:
    """An immutable Mesh queue: `push` and `pop` cost as much as `List.append` and `List.tail`."""

    __slots__ = ("items",)

    mesh_hash: ClassVar[None] = None

    def __init__(self, items: List = EMPTY_LIST) -> None:
        self.items = items

    def push(self, item: Any) -> Queue:
        """Return this queue with `item` at the back."""
        longer = _new(Queue)
        longer.items = self.items.append(item)
        return longer

    def front(self) -> Any:
        """Return the front item. The queue must not be empty."""
        items = self.items
        return items.items[items.start]

    def rest(self) -> Queue:
        """Return the queue without its front item. The queue must not be empty."""
        rest = _new(Queue)
        rest.items = self.items.tail()
        return rest

    def push_in_place(self, item: Any) -> Queue:
        """Apply `push` in place. The caller must be the only owner."""
        self.items = self.items.append_in_place(item)
        return self

    def rest_in_place(self) -> Queue:
        """Apply `rest` in place. The caller must be the only owner."""
        self.items.start += 1
        return self

    def __len__(self) -> int:
        items = self.items
        return items.stop - items.start

    def __bool__(self) -> bool:
        items = self.items
        return items.start != items.stop

    def __iter__(self) -> Iterator[Any]:
        return iter(self.items)

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Queue) and self.items == other.items

    def __hash__(self) -> int:
        return hash((Queue, self.items))

    def __repr__(self) -> str:
        return f"Queue({self.items!r})"

    def mesh_parts(self) -> list[Any]:
        return self.items.to_python()

    def mesh_pairs(self, other: Queue) -> tuple[tuple[List, List]]:
        return ((self.items, other.items),)

    def mesh_tokens(self) -> list[Any]:
        return separated_tokens("Queue[", self.items.to_python(), "]")
