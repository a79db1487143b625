"""`List`: grouping, chunking and deduplication."""

from _collections import _count_elements  # type: ignore[import-not-found]
from itertools import groupby, islice
lazy from collections.abc import Callable, Iterable
lazy from typing import Any

from meshrt.library.functions import mesh
from meshrt.values import List, Map, Panic, Set, equal
from meshrt.values.collections.chunked import CHUNK_SIZE, dict_from_keys
from meshrt.values.collections.list import view
from meshrt.values.collections.unboxed import groups_of
from meshrt.values.native import are_plain

__mesh_preemptible__ = True

# Up to this many pairs, `zip` is faster than starting two loops.
_FEW = 8


@mesh("List.frequencies", "(List<T>) -> Map<T, Int>")
def frequencies(items: List) -> Map:
    """Count the occurrences of each element. The keys are in order of first occurrence.

    Cost: O(n).

    Example: List.frequencies(["b", "a", "b"])  # => %{"b" => 2, "a" => 1}
    """
    values = items.to_python()
    if are_plain(values):
        return Map(frequencies_of(values))
    result = Map()
    for item in values:
        result = result.put_in_place(item, result.get(item, 0) + 1)
    return result


def frequencies_of(values: Iterable[Any]) -> dict[Any, int]:
    """Count the occurrences of each value. The values must be native keys (`is_plain`)."""
    counts: dict[Any, int] = {}
    if values.__class__ is list and len(values) <= CHUNK_SIZE:
        _count_elements(counts, values)
        return counts
    left = iter(values)
    while piece := list(islice(left, CHUNK_SIZE)):
        _count_elements(counts, piece)
    return counts


@mesh("List.group_by", "(List<T>, (T) -> K) -> Map<K, List<T>>")
def group_by(items: List, key: Callable[[Any], Any]) -> Map:
    """Group the elements by the result of `key`, preserving their order within each group.

    Cost: O(n).

    Example: List.group_by([3, 1, 2, 5], fn n -> n % 2 end)  # => %{1 => [3, 1, 5], 0 => [2]}
    """
    values = items.to_python()
    return group_by_keys(values, [key(item) for item in values])


def group_by_keys(values: list[Any], keys: list[Any]) -> Map:
    """Group `values` by the corresponding elements of `keys`."""
    if are_plain(keys):
        return Map({key: List.adopt(group) for key, group in groups_of(values, keys).items()})
    groups = Map()
    for key, item in zip(keys, values, strict=True):
        group = groups.get(key, None)
        if group is None:
            groups = groups.put_in_place(key, [item])
        else:
            group.append(item)
    return groups.with_values([List.adopt(group) for group in groups.values()])


@mesh("List.uniq", "(List<T>) -> List<T>")
def uniq(items: List) -> List:
    """Remove duplicates, retaining the first occurrence of each element.

    Cost: O(n).

    Example: List.uniq([3, 1, 3, 2, 1])  # => [3, 1, 2]
    """
    return List.adopt(unique(items.to_python()))


def unique(values: list[Any]) -> list[Any]:
    """Remove duplicates from values that all have the same static type."""
    if len(values) < 2:
        return values
    return list(dict_from_keys(values)) if are_plain(values) else Set.of_list(values).keys()


@mesh("List.uniq_by", "(List<T>, (T) -> K) -> List<T>")
def uniq_by(items: List, key: Callable[[Any], Any]) -> List:
    """Remove elements with duplicate keys, retaining the first element for each result of `key`.

    Cost: O(n).

    Example: List.uniq_by(["ab", "cd", "e"], String.length)  # => ["ab", "e"]
    """
    values = items.to_python()
    keys = [key(item) for item in values]
    pairs = zip(keys, values, strict=True)
    if are_plain(keys):
        firsts: dict[Any, Any] = {}
        for item_key, item in pairs:
            if item_key not in firsts:
                firsts[item_key] = item
        return List.adopt(list(firsts.values()))
    seen = Set()
    result = []
    for item_key, item in pairs:
        if item_key not in seen:
            seen = seen.put_in_place(item_key)
            result.append(item)
    return List.adopt(result)


@mesh("List.dedup", "(List<T>) -> List<T> where T: Eq")
def dedup(items: List) -> List:
    """Remove consecutive duplicates.

    Cost: O(n).

    Example: List.dedup([1, 1, 2, 1])  # => [1, 2, 1]
    """
    values = items.to_python()
    if are_plain(values):
        return List.adopt([item for item, _ in groupby(values)])
    result: list[Any] = []
    for item in values:
        if not result or not equal(result[-1], item):
            result.append(item)
    return List.adopt(result)


@mesh("List.partition", "(List<T>, (T) -> Bool) -> (List<T>, List<T>)")
def partition(items: List, predicate: Callable[[Any], bool]) -> tuple[List, List]:
    """Split a list into the elements that satisfy `predicate` and those that do not.

    Cost: O(n).

    Example: List.partition([1, 2, 3, 4], fn n -> n > 2 end)  # => ([3, 4], [1, 2])
    """
    chosen: list[Any] = []
    others: list[Any] = []
    for item in items.to_python():
        (chosen if predicate(item) else others).append(item)
    return List.adopt(chosen), List.adopt(others)


@mesh("List.chunk", "(List<T>, Int) -> List<List<T>>")
def chunk(items: List, size: int) -> List:
    """Split a list into chunks of `size` elements, of which the last may be shorter.

    Panics if `size` is less than 1.

    Cost: O(n).

    Example: List.chunk([1, 2, 3, 4, 5], 2)  # => [[1, 2], [3, 4], [5]]
    """
    _check("List.chunk", size)
    return List.adopt([List.adopt(piece) for piece in _pieces(items.to_python(), size)])


@mesh("List.windows", "(List<T>, Int) -> List<List<T>>")
def windows(items: List, size: int) -> List:
    """Return all sliding windows of `size` consecutive elements.

    The result is empty if the list is shorter than `size`. Panics if `size` is less than 1.

    Cost: O(n).

    Example: List.windows([1, 2, 3, 4], 3)  # => [[1, 2, 3], [2, 3, 4]]
    """
    _check("List.windows", size)
    values = items.to_python()
    # The windows share one buffer.
    return List.adopt([view(values, at, at + size) for at in range(len(values) - size + 1)])


@mesh("List.unzip", "(List<(A, B)>) -> (List<A>, List<B>)")
def unzip(pairs: List) -> tuple[List, List]:
    """Split a list of pairs into a list of first elements and a list of second elements.

    Cost: O(n).

    Example: List.unzip([(1, "a"), (2, "b")])  # => ([1, 2], ["a", "b"])
    """
    both = pairs.to_python()
    if 0 < len(both) <= _FEW:
        firsts, seconds = zip(*both)  # noqa: B905 - pairs
        return List.adopt([*firsts]), List.adopt([*seconds])
    return List.adopt([first for first, _ in both]), List.adopt([second for _, second in both])


def _check(function: str, size: int) -> None:
    if size < 1:
        raise Panic(f"{function}: size {size} is less than 1")


def _pieces(values: list[Any], size: int) -> Iterable[list[Any]]:
    if 0 < len(values) <= size:
        return (values,)
    return (values[at : at + size] for at in range(0, len(values), size))
