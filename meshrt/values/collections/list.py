"""`List`: an immutable sequence as a view on a shared, growing buffer.

A list is `items[start:stop]` of a Python list that it may share with other versions. Nobody
changes a slot that some version can see; two kinds of free slots may be filled:

* behind the last item: a version whose `stop` is the end of the buffer is the newest at
  that end, and appending to it appends to the buffer, in amortised O(1). Appending to a
  version that is not the newest copies.
* before the first item: a slot that holds `GAP` belongs to no version yet, so `x :: xs`
  stores `x` there. Where the buffer begins with the list, it is copied to one with a gap as long
  as the list itself: amortised O(1) again. Where the slot is taken, as in `x :: rest` after
  `old :: rest`, a short list is copied, and a long one gets a `ListPrefix`, which stands for a
  buffer.

`tail` and `drop` only move `start`. A view keeps its whole buffer alive: appending to a
list whose dead prefix is much longer than itself copies it, so that a list used as a queue
stays small, and `take` copies always.

Check and change of a buffer must not be separated by another actor that shares it: this
module does not allow pre-emption. Equality and hashing of elements may be code of the program;
what calls it changes nothing, and works on values of its own.

Reading `start`, `stop` and `items` from emitted code is fine: `xs.start == xs.stop` is the
quickest test for emptiness and `xs.items[xs.start]` the quickest `head`. But there must be no call
between reading two of them that have to fit together: others may use the list meanwhile, and
`prepend` may move it to another buffer.
"""

from __future__ import annotations

from _operator import eq
from itertools import chain, islice

from meshrt.values.collections.chunked import joined
from meshrt.values.collections.list_prefix import GAP, ListPrefix
from meshrt.values.native import is_plain
from meshrt.values.panic import Panic
from meshrt.values.preemption_marks import preemptible, preemptible_in_callback
from meshrt.values.structural import LEAVES, equal, structural_hash
from meshrt.values.to_string import separated

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator
    from typing import Any, ClassVar, Final

# Up to so many elements a list is copied in the time that a `ListPrefix` takes.
_SHORT: Final = 128
FEW: Final = 32
_ROOM: Final = (GAP,) * (_SHORT + 4)

# Elements of these classes agree under Python's list comparison, which takes an object as
# equal to itself: true of all but NaN.
_COMPARED_BY_C = LEAVES - {float}


class List:
    """An immutable Mesh list. Make one with `List.of`, `List.from_iterable` or
    `List.adopt`. It has no `__init__`, whose call would take as long as all the rest."""

    __slots__ = ("items", "start", "stop")

    mesh_hash: ClassVar[None] = None

    items: Any
    start: int
    stop: int

    @staticmethod
    def of(*items: Any) -> List:
        """The list of the arguments."""
        return List.adopt(list(items))

    @staticmethod
    def from_iterable(items: Iterable[Any]) -> List:
        return List.adopt(list(items))

    @staticmethod
    def adopt(buffer: list[Any]) -> List:
        """A list over `buffer`, which the caller gives up."""
        made = List()
        made.items = buffer
        made.start = 0
        made.stop = len(buffer)
        return made

    # ------------------------------------------------------------------ growing

    def append(self, item: Any) -> List:
        """This list with `item` behind it."""
        items = self.items
        start = self.start
        stop = self.stop
        if stop != len(items) or start == stop or (start > 64 and start > 64 + 2 * (stop - start)):
            items = items[start:stop]
            start = 0
        items.append(item)
        made = List()
        made.items = items
        made.start = start
        made.stop = len(items)
        return made

    def prepend(self, item: Any) -> List:
        """`item :: self`."""
        items = self.items
        start = self.start
        stop = self.stop
        if start == stop:
            items = [item]
            start = 0
            stop = 1
        elif (slot := items[start - 1]) is GAP:
            start -= 1
            items[start] = item
        elif slot is item and start > 0:
            # What was taken off is put back.
            start -= 1
        elif stop - start <= _SHORT:
            if start > 2:
                # Slots before the list are copied too, for the item and two more.
                items = items[start - 3 : stop]
                items[0] = items[1] = GAP
                items[2] = item
                start = 2
            else:
                room = stop - start + 4
                items = [*_ROOM[:room], item, *items[start:stop]]
                start = room
            stop = len(items)
        elif items.__class__ is list and (not start or start > 64 + 2 * (stop - start)):
            self._make_room()
            return self.prepend(item)
        else:
            items = ListPrefix(item, start, items)
            start -= 1
        made = List()
        made.items = items
        made.start = start
        made.stop = stop
        return made

    def _make_room(self) -> None:
        """Move this list, so that whatever is put before it, it need not be copied again."""
        size = self.stop - self.start
        self.items = [GAP] * (size + 4) + self.items[self.start : self.stop]
        self.start = size + 4
        self.stop = size + self.start

    def replaced(self, index: int, item: Any) -> List:
        """This list with `item` at `index`; a panic if there is nothing."""
        if not 0 <= index < self.stop - self.start:
            raise Panic(f"List.set: index {index} out of bounds (len {len(self)})")
        items = self.to_python()
        items[index] = item
        return view(items, 0, len(items))

    def concat(self, other: List) -> List:
        """`self ++ other`: amortised O(shorter one), where the longer one is the newest version
        at the end that grows."""
        start = self.start
        stop = self.stop
        if start == stop:
            return other
        if other.start == other.stop:
            return self
        size = stop - start
        items = self.items
        if size == 1:
            return other.prepend(items[start])
        if 4 * size < other.stop - other.start:
            return other._behind(items[start:stop])
        if stop != len(items) or start > 64 + 2 * size:
            items = items[start:stop]
            start = 0
        items += other.items[other.start : other.stop]
        return view(items, start, len(items))

    def extended(self, added: list[Any]) -> List:
        """This list with the items of `added` behind it, which the caller gives up."""
        return self.concat(List.adopt(added)) if added else self

    def prepended(self, added: list[Any]) -> List:
        """This list with the items of `added` before it, the last one first: as one
        after the other is put there. The caller gives `added` up."""
        if not added:
            return self
        added.reverse()
        return List.adopt(added) if self.start == self.stop else self._behind(added)

    def _behind(self, first: list[Any]) -> List:
        """`first ++ self`. The caller gives `first` up."""
        items = self.items
        start = self.start
        stop = self.stop
        size = stop - start
        count = len(first)
        if size and items.__class__ is list and start >= count and items[start - 1] is GAP:
            # So are all slots before that one.
            items[start - count : start] = first
            return view(items, start - count, stop)
        if size > _SHORT and size > 4 * count:
            rest = self
            while first:
                rest = rest.prepend(first.pop())
            return rest
        gap = size + count
        return view([GAP] * gap + first + items[start:stop], gap, 2 * gap)

    # ------------------------------------------------------------------ by the only owner
    # The compiler has shown that nobody will look at this version, or at another one of its buffer,
    # again. An empty list may be anybody's.

    def append_in_place(self, item: Any) -> List:
        start, stop = self.start, self.stop
        if start == stop or (start > 64 and start > 64 + 2 * (stop - start)):
            return self.append(item)
        self.items.append(item)
        self.stop = stop + 1
        return self

    def prepend_in_place(self, item: Any) -> List:
        if not self.start:
            return self.prepend(item)
        self.start = start = self.start - 1
        self.items[start] = item
        return self

    def replaced_in_place(self, index: int, item: Any) -> List:
        at = self.start + index
        if index < 0 or at >= self.stop:
            return self.replaced(index, item)
        self.items[at] = item
        return self

    def tail_in_place(self) -> List:
        if self.start == self.stop:
            return self.tail()
        self.start += 1
        return self

    def drop_in_place(self, count: int) -> List:
        if not 0 <= count < self.stop - self.start:
            return self.drop(count)
        self.start += count
        return self

    def extended_in_place(self, added: list[Any]) -> List:
        if self.start == self.stop or self.start > 64:
            return self.extended(added)
        self.items += added
        self.stop += len(added)
        return self

    def prepended_in_place(self, added: list[Any]) -> List:
        if self.stop - self.start <= 4 * len(added):
            return List.adopt(added[::-1] + self.to_python())
        result = self
        for item in added:
            result = result.prepend_in_place(item)
        return result

    def concat_in_place(self, other: List) -> List:
        return self.extended_in_place(other.items[other.start : other.stop])

    # `a <> b` where the checker left open whether they are lists or strings.
    __add__ = concat

    # ------------------------------------------------------------------ reading

    def __len__(self) -> int:
        return self.stop - self.start

    def __bool__(self) -> bool:
        return self.start != self.stop

    @preemptible  # What lies between start and stop does not change.
    def __iter__(self) -> Iterator[Any]:
        start, stop = self.start, self.stop
        if stop - start <= _SHORT:
            return iter(self.items[start:stop])  # type: ignore[no-any-return]
        items = self.items
        if items.__class__ is not list:
            return chain.from_iterable(items.pieces(start, stop))
        left: Any = iter(items)
        if start:
            left.__setstate__(start)
        return islice(left, stop - start)

    @preemptible_in_callback
    def __contains__(self, item: Any) -> bool:
        if item.__class__ in _COMPARED_BY_C:
            return item in self.to_python()
        for other in self.to_python():  # noqa: SIM110 - a generator would be another frame
            if equal(item, other):
                return True
        return False

    def __getitem__(self, index: Any) -> Any:
        """For Python code: the item at `index`, which may count from the end, or a slice as a
        Python list. Raises IndexError if there is no such item."""
        if index.__class__ is slice:
            return self.to_python()[index]
        at = (self.start if index >= 0 else self.stop) + index
        if not self.start <= at < self.stop:
            raise IndexError(index)
        return self.items[at]

    def tail(self) -> List:
        """All but the first item; a panic if there is none."""
        start = self.start
        if start == self.stop:
            raise Panic("List.tail: empty list")
        rest = List()
        rest.items = self.items
        rest.start = start + 1
        rest.stop = self.stop
        return rest

    def take(self, count: int) -> List:
        """The first `count` items, or fewer where there are not so many. A `FEW` are copied in any
        case."""
        if count >= self.stop - self.start:
            return self if count > FEW else List.adopt(self.items[self.start : self.stop])
        return List.adopt(self.items[self.start : self.start + count]) if count > 0 else EMPTY_LIST

    def drop(self, count: int) -> List:
        """All but the first `count` items."""
        if count <= 0:
            return self
        start = self.start + count
        if start >= self.stop:
            return EMPTY_LIST
        rest = List()
        rest.items = self.items
        rest.start = start
        rest.stop = self.stop
        return rest

    def between(self, first: int, last: int) -> List:
        """The items from `first` up to, not including, `last`, as far as there are such."""
        start = self.start
        if start + last >= self.stop:
            return self.drop(first)
        if first < 0:
            first = 0
        if last <= first:
            return EMPTY_LIST
        return List.adopt(self.items[start + first : start + last])

    def to_python(self) -> list[Any]:
        """The items as a new Python list."""
        items: list[Any] = self.items[self.start : self.stop]
        return items

    # ------------------------------------------------------------------ as a value

    @preemptible_in_callback
    def __eq__(self, other: object) -> bool:
        if other.__class__ is not List:
            # Python code compares it with its own.
            return other.__class__ is list and self.to_python() == other
        return equal(self, other)

    @preemptible_in_callback
    def __ne__(self, other: object) -> bool:
        return not self == other

    @preemptible_in_callback
    def __hash__(self) -> int:
        return structural_hash(self)

    def __reduce__(self) -> tuple[Any, ...]:
        return List.adopt, (self.to_python(),)

    def __repr__(self) -> str:
        return f"List.of({', '.join(map(repr, self))})"

    mesh_parts = to_python

    def mesh_pairs(self, other: List) -> Iterable[tuple[Any, Any]] | None:
        size = self.stop - self.start
        if size != other.stop - other.start:
            return None
        mine = self.mesh_parts()
        others = other.mesh_parts()
        if size:
            cls = mine[0].__class__
            if cls in _COMPARED_BY_C or (cls is tuple and is_plain(mine[0])):
                return () if mine == others else None
            if cls is float:
                return () if all(map(eq, mine, others)) else None
        return zip(mine, others)  # noqa: B905 - of one length

    @preemptible_in_callback
    def mesh_tokens(self) -> list[Any]:
        parts = self.mesh_parts()
        if parts:
            cls = parts[0].__class__
            if cls is int or cls is str:
                return [f"[{joined(cls.__str__, parts)}]"]
        return separated("[", parts, "]")


# CPython finds a function of a class faster than a static method.
List.adopt = List.adopt  # type: ignore[method-assign]


def view(items: Any, start: int, stop: int) -> List:
    """The list `items[start:stop]`, which shares the buffer."""
    made = List()
    made.items = items
    made.start = start
    made.stop = stop
    return made


EMPTY_LIST: Final = List.adopt([])
