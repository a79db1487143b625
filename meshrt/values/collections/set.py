"""`Set`: an immutable set that preserves insertion order.

This module is preemptible, because all shared state belongs to `PersistentDict`, which protects it.
"""

lazy from collections.abc import Iterable, Iterator
lazy from typing import Any, ClassVar

from meshrt.values.adt import CURSORS
from meshrt.values.collections.chunked import CHUNK_SIZE, dict_from_keys
from meshrt.values.collections.persistent_dict import PersistentDict
from meshrt.values.collections.unboxed import keys_deleted, keys_in
from meshrt.values.native import are_plain
from meshrt.values.structural import OWN_EQUALITY
from meshrt.values.to_string import separated_tokens

__mesh_preemptible__ = True

# Deleting an element from a shared set takes as long as filtering this many.
_DELETION_COST = 32

_put = PersistentDict.put


class Set(PersistentDict):
    """An immutable Mesh set, stored as a `PersistentDict` whose values are None.

    `Set()` is empty; build others with `add` or `from_iterable`. `Set(entries)` takes ownership of
    a dict, which must not have Floats or computed keys as keys.
    """

    __slots__ = ()

    mesh_hash: ClassVar[None] = None

    @staticmethod
    def from_iterable(items: Iterable[Any]) -> Set:
        return Set.from_pairs((item, None) for item in items)

    @staticmethod
    def of_list(items: list[Any]) -> Set:
        """Create a set from items that all have the same static type."""
        return Set(dict_from_keys(items)) if are_plain(items) else Set.from_iterable(items)

    def put(self, item: Any, value: None = None) -> Set:
        """Return this set with `item` added. An existing item retains its position."""
        return self if self.__contains__(item) else _put(self, item, None)

    add = put

    union = PersistentDict.merge

    def intersection(self, other: Set) -> Set:
        """Return the elements that are in both sets, in this set's order."""
        if not self.matches_natively(other):
            return Set.from_iterable([item for item in self if item in other])
        return Set(keys_in(self.ordered_entries(), other.entries or other.own_entries()))

    def difference(self, other: Set) -> Set:
        """Return the elements that are not in `other`, in this set's order.

        The result may be a version of this set, so it has other owners.
        """
        size = len(self.entries or self.own_entries())
        if size > _DELETION_COST * len(other.entries or other.own_entries()):
            rest = self
            for item in other:
                rest = rest.delete(item)
            return rest
        if not self.matches_natively(other):
            return Set.from_iterable([item for item in self if item not in other])
        entries, others = self.ordered_entries(), other.entries or other.own_entries()
        return Set({key: None for key in entries if key not in others})

    def difference_in_place(self, other: Set) -> Set:
        """Apply `difference` in place to native keys, with the requirements of `put_in_place`."""
        keys_deleted(self.own_entries(), other.own_entries())
        return self

    def __iter__(self) -> Iterator[Any]:
        return iter(self.keys())

    def to_python(self) -> list[Any]:
        """Return the elements in order, as a new Python list."""
        return self.keys()

    def __eq__(self, other: object) -> bool:
        if other.__class__ is not Set:
            # Python code may compare a Mesh set with a Python set.
            return isinstance(other, set | frozenset) and frozenset(self.keys()) == other
        return self.mesh_pairs(other) is not None

    def __hash__(self) -> int:
        """Hash the elements, ignoring their order."""
        # Without an `impl` of Eq or Hash, the dict has no tokens.
        return hash(frozenset(self.keys() if OWN_EQUALITY else self.entries or self.own_entries()))

    def __reduce__(self) -> tuple[Any, ...]:
        return Set.from_iterable, (self.keys(),)

    def __repr__(self) -> str:
        return f"Set.from_iterable({self.to_python()!r})"

    def mesh_pairs(self, other: Set) -> tuple[()] | None:
        size = len(self.entries or self.own_entries())
        is_equal = size == len(other.entries or other.own_entries()) and is_contained(self, other)
        return () if is_equal else None

    def mesh_tokens(self) -> list[Any]:
        return separated_tokens("#{", self.to_python(), "}")


def is_contained(elements: Set, others: Set) -> bool:
    """Return whether every element of the first set is in the second."""
    size = len(elements.entries or elements.own_entries())
    if size <= CHUNK_SIZE and elements.matches_natively(others):
        keys = (elements.entries or elements.own_entries()).keys()
        return keys <= (others.entries or others.own_entries()).keys()
    return size <= len(others) and all(element in others for element in elements)


CURSORS[Set] = Set.iterate_keys
