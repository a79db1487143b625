"""`List`: searching, slicing and aggregation."""

lazy from collections.abc import Callable
lazy from typing import Any

from meshrt.library.functions import mesh
from meshrt.values import NONE, List, Some, Variant, equal, wrap
from meshrt.values.collections.sorting import index_of_extreme
from meshrt.values.native import is_plain

__mesh_preemptible__ = True


@mesh("List.is_empty", "(List<T>) -> Bool")
def is_empty(items: List) -> bool:
    """Return whether the list is empty.

    Cost: O(1).

    Example: List.is_empty([])  # => true
    """
    return items.start == items.stop


@mesh("List.at", "(List<T>, Int) -> Option<T>")
def at(items: List, index: int) -> Variant:
    """Return the element at a zero-based index, or `None` if the index is out of bounds.

    Cost: O(1), or O(log n) after an update of a shared list.

    Example: List.at([7, 8], 2)  # => None
    """
    return Some(items.items[items.start + index]) if items.stop - items.start > index >= 0 else NONE


@mesh("List.prepend", "(List<T>, T) -> List<T>")
def prepend(items: List, item: Any) -> List:
    """Return the list with `item` added at the front, like `item :: items`.

    Cost: amortized O(1) on a list that only grows, amortized O(log n) otherwise, O(n) in the worst
    case.

    Example: List.prepend([2, 3], 1)  # => [1, 2, 3]
    """
    return items.prepend(item)


@mesh("List.slice", "(List<T>, Int, Int) -> List<T>")
def slice_items(items: List, start: int, stop: int) -> List:
    """Return the elements from `start` up to, but not including, `stop`.

    Both indexes are clamped to the bounds of the list.

    Cost: O(k) for a result of k elements, or O(1) if it extends to the end of the list.

    Example: List.slice([5, 6, 7, 8], 1, 3)  # => [6, 7]
    """
    return items.between(start, stop)


@mesh("List.set", "(List<T>, Int, T) -> List<T>")
def set_item(items: List, index: int, item: Any) -> List:
    """Return the list with the element at `index` replaced by `item`.

    Panics if the index is out of bounds.

    Cost: amortized O(1) if the old list is not used again, amortized O(log n) otherwise.

    Example: List.set([7, 8], 1, 9)  # => [7, 9]
    """
    return items.with_item(index, item)


@mesh("List.repeat", "(T, Int) -> List<T>")
def repeat(item: Any, count: int) -> List:
    """Return a list that contains `item` `count` times.

    Cost: O(k) for a result of k elements.

    Example: List.repeat("a", 3)  # => ["a", "a", "a"]
    """
    return List.adopt([item] * count)


@mesh("List.count", "(List<T>, (T) -> Bool) -> Int")
def count(items: List, predicate: Callable[[Any], bool]) -> int:
    """Count the elements that satisfy `predicate`.

    Cost: O(n).

    Example: List.count([1, 2, 3], fn n -> n > 1 end)  # => 2
    """
    number = 0
    for item in items.to_python():
        if predicate(item):
            number += 1
    return number


@mesh("List.index_of", "(List<T>, T) -> Option<Int> where T: Eq")
def index_of(items: List, item: Any) -> Variant:
    """Return the index of the first element that equals `item`, or `None`.

    Cost: O(n).

    Example: List.index_of(["a", "b", "b"], "b")  # => Some(1)
    """
    return Some(at) if (at := index_in(items, item)) >= 0 else NONE


def index_in(items: Any, item: Any) -> int:
    """Return the index of `item` in a Mesh list or a Python list, or -1 if it is absent."""
    if item.__class__ is str or is_plain(item):
        try:
            if items.__class__ is list:
                return items.index(item)
            start = items.start
            return items.items.index(item, start, items.stop) - start  # type: ignore[no-any-return]
        except ValueError:
            return -1
    for place, other in enumerate(items):
        if equal(other, item):
            return place
    return -1


@mesh("List.find_index", "(List<T>, (T) -> Bool) -> Option<Int>")
def find_index(items: List, predicate: Callable[[Any], bool]) -> Variant:
    """Return the index of the first element that satisfies `predicate`, or `None`.

    Later elements are not tested.

    Cost: O(n).

    Example: List.find_index([5, 6, 7], fn n -> n > 5 end)  # => Some(1)
    """
    for place, item in enumerate(items):
        if predicate(item):
            return Some(place)
    return NONE


@mesh("List.filter_map", "(List<T>, (T) -> Option<U>) -> List<U>")
def filter_map(items: List, function: Callable[[Any], Any]) -> List:
    """Apply `function` to each element, and return the values of the `Some` results.

    Cost: O(n).

    Example: List.filter_map(["1", "x", "3"], String.to_int)  # => [1, 3]
    """
    values = items.to_python()
    return List.adopt(
        [option._0 for item in values if (option := function(item)).__class__ is Some]
    )


@mesh("List.find_map", "(List<T>, (T) -> Option<U>) -> Option<U>")
def find_map(items: List, function: Callable[[Any], Variant]) -> Variant:
    """Apply `function` to each element until it returns `Some`, and return that result.

    Returns `None` if no call does.

    Cost: O(n).

    Example: List.find_map(["x", "2", "3"], String.to_int)  # => Some(2)
    """
    for item in items:
        option = function(item)
        if option.__class__ is Some:
            return option
    return NONE


@mesh("List.take_while", "(List<T>, (T) -> Bool) -> List<T>")
def take_while(items: List, predicate: Callable[[Any], bool]) -> List:
    """Return the longest prefix whose elements all satisfy `predicate`.

    Cost: O(k) for a result of k elements.

    Example: List.take_while([1, 2, 9, 1], fn n -> n < 5 end)  # => [1, 2]
    """
    return items.take(_first_without(items, predicate))


@mesh("List.drop_while", "(List<T>, (T) -> Bool) -> List<T>")
def drop_while(items: List, predicate: Callable[[Any], bool]) -> List:
    """Remove the longest prefix whose elements all satisfy `predicate`.

    Cost: O(k) for k dropped elements.

    Example: List.drop_while([1, 2, 9, 1], fn n -> n < 5 end)  # => [9, 1]
    """
    return items.drop(_first_without(items, predicate))


def _first_without(items: List, predicate: Callable[[Any], bool]) -> int:
    for place, item in enumerate(items):
        if not predicate(item):
            return place
    return len(items)


# ---------------------------------------------------------------- sum, minimum and maximum


@mesh("List.sum", "(List<T>) -> T where T: Number")
def total(items: List) -> Any:
    """Return the sum of a list of Ints, Floats or Decimals, or 0 if it is empty.

    Ints wrap around on overflow.

    Cost: O(n).

    Example: List.sum([1, 2, 3])  # => 6
    """
    # Floats are added in order, as in `Iter.sum`. `sum` uses compensated summation, which can
    # produce a different result.
    values = items.to_python()
    if values and values[0].__class__ is float:
        result = 0.0
        for value in values:
            result += value
        return result
    return wrap(sum(values))


@mesh("List.min", "(List<T>) -> Option<T> where T: Ord")
def least(items: List) -> Variant:
    """Return the smallest element, or `None` if the list is empty.

    NaN is ignored unless all elements are NaN.

    Cost: O(n).

    Example: List.min([3, 1, 2])  # => Some(1)
    """
    values = items.to_python()
    return Some(values[index_of_extreme(min, values)]) if values else NONE


@mesh("List.max", "(List<T>) -> Option<T> where T: Ord")
def greatest(items: List) -> Variant:
    """Return the largest element, or `None` if the list is empty.

    NaN is ignored unless all elements are NaN.

    Cost: O(n).

    Example: List.max(["b", "c", "a"])  # => Some("c")
    """
    values = items.to_python()
    return Some(values[index_of_extreme(max, values)]) if values else NONE


@mesh("List.min_by", "(List<T>, (T) -> U) -> Option<T> where U: Ord")
def least_by(items: List, key: Callable[[Any], Any]) -> Variant:
    """Return the first element with the smallest `key`, or `None` if the list is empty.

    Cost: O(n).

    Example: List.min_by(["bb", "c", "a"], String.length)  # => Some("c")
    """
    return _by(items, key, min)


@mesh("List.max_by", "(List<T>, (T) -> U) -> Option<T> where U: Ord")
def greatest_by(items: List, key: Callable[[Any], Any]) -> Variant:
    """Return the first element with the largest `key`, or `None` if the list is empty.

    Cost: O(n).

    Example: List.max_by(["bb", "cc", "a"], String.length)  # => Some("bb")
    """
    return _by(items, key, max)


def _by(items: List, key: Callable[[Any], Any], choose: Callable[[Any], Any]) -> Variant:
    values = items.to_python()
    keys = [key(item) for item in values]
    return Some(values[index_of_extreme(choose, keys)]) if values else NONE
