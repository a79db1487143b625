"""`Set`: immutable sets that preserve insertion order."""

lazy from typing import Any

from meshrt.library.functions import mesh
from meshrt.values import List, Set
from meshrt.values.collections.iter import cursor_of
from meshrt.values.collections.set import is_contained

__mesh_preemptible__ = True


@mesh("Set.new", "() -> Set<T>")
def new() -> Set:
    """Return an empty set.

    Cost: O(1).

    Example: Set.new().add("tea").to_list()  # => ["tea"]
    """
    return Set()


@mesh("Set.add", "(Set<T>, T) -> Set<T>")
def add(elements: Set, element: Any) -> Set:
    """Return the set with `element` added. An existing element retains its position.

    Cost: amortized O(1) on the version used last, O(n) in the worst case.

    Example: Set.to_list(Set.add(Set.from_list([2, 1]), 2))  # => [2, 1]
    """
    return elements.add(element)


@mesh("Set.insert", "(Set<T>, T) -> Set<T>")
def insert(elements: Set, element: Any) -> Set:
    """Return the set with `element` added.

    Kept for compatibility. Use `Set.add`, which is the same function.

    Cost: amortized O(1) on the version used last, O(n) in the worst case.

    Example: Set.to_list(Set.insert(Set.new(), 2))  # => [2]
    """
    return elements.add(element)


@mesh("Set.remove", "(Set<T>, T) -> Set<T>")
def remove(elements: Set, element: Any) -> Set:
    """Return the set without `element`. A missing element is not an error.

    Cost: amortized O(1) on the version used last, O(n) in the worst case.

    Example: Set.to_list(Set.remove(Set.from_list([2, 1]), 2))  # => [1]
    """
    return elements.remove(element)


@mesh("Set.contains", "(Set<T>, T) -> Bool")
def contains(elements: Set, element: Any) -> bool:
    """Return whether the set contains `element`.

    Cost: O(1) on the version used last, up to O(n) on another version.

    Example: Set.contains(Set.from_list([2, 1]), 1)  # => true
    """
    return element in elements


@mesh("Set.size", "(Set<T>) -> Int")
def size(elements: Set) -> int:
    """Return the number of elements.

    Cost: O(1) on the version used last, up to O(n) on another version.

    Example: Set.size(Set.from_list([2, 1, 2]))  # => 2
    """
    return len(elements)


@mesh("Set.union", "(Set<T>, Set<T>) -> Set<T>")
def union(elements: Set, others: Set) -> Set:
    """Return the union: the elements of the first set, followed by the new ones of the second.

    Cost: amortized O(m) for a second set of m elements, O(n + m) in the worst case.

    Example: Set.to_list(Set.union(Set.from_list([2, 1]), Set.from_list([3, 1])))  # => [2, 1, 3]
    """
    return elements.union(others)


@mesh("Set.intersection", "(Set<T>, Set<T>) -> Set<T>")
def intersection(elements: Set, others: Set) -> Set:
    """Return the elements that are in both sets, in the order of the first.

    Cost: O(n) for a first set of n elements, so pass the smaller set first.

    Example: Set.to_list(Set.intersection(Set.from_list([2, 1]), Set.from_list([1, 3])))  # => [1]
    """
    return elements.intersection(others)


@mesh("Set.difference", "(Set<T>, Set<T>) -> Set<T>")
def difference(elements: Set, others: Set) -> Set:
    """Return the elements of the first set that are not in the second.

    Cost: O(n) for a first set of n elements, or amortized O(m) for m elements that are removed from
    the version used last.

    Example: Set.to_list(Set.difference(Set.from_list([5, 6]), Set.from_list([6])))  # => [5]
    """
    return elements.difference(others)


@mesh("Set.to_list", "(Set<T>) -> List<T>")
def to_list(elements: Set) -> List:
    """Return the elements in insertion order.

    Cost: O(n).

    Example: Set.to_list(Set.from_list([2, 1, 2]))  # => [2, 1]
    """
    return List.adopt(elements.keys())


@mesh("Set.from_list", "(List<T>) -> Set<T>")
def from_list(items: List) -> Set:
    """Create a set from a list. Each element has the position of its first occurrence.

    Cost: O(n).

    Example: Set.from_list([2, 1, 2]).to_list()  # => [2, 1]
    """
    return Set.of_list(items.to_python())


@mesh("Set.collect", "(C) -> Set<T> where C: Iterable<T>")
def collect(source: Any) -> Set:
    """Collect the remaining elements of an iterator into a set.

    Cost: O(n).

    Example: Set.to_list(Set.collect(Iter.from([2, 1, 2])))  # => [2, 1]
    """
    return Set.from_iterable(cursor_of(source))


@mesh("Set.is_subset", "(Set<T>, Set<T>) -> Bool")
def is_subset(elements: Set, others: Set) -> bool:
    """Return whether every element of the first set is in the second.

    Cost: O(n) for a first set of n elements.

    Example: Set.is_subset(Set.from_list([1]), Set.from_list([2, 1]))  # => true
    """
    return is_contained(elements, others)


@mesh("Set.is_empty", "(Set<T>) -> Bool")
def is_empty(elements: Set) -> bool:
    """Return whether the set is empty.

    Cost: O(1) on the version used last, up to O(n) on another version.

    Example: Set.is_empty(Set.new())  # => true
    """
    return not len(elements)
