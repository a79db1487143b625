"""`List`: immutable sequences. Callbacks run eagerly, in the calling process and in list order.

Callbacks are called from Python loops, never from C functions such as `map` and `filter`. Recursion
through a callback therefore uses Python's stack, which has a checked limit, and not the C stack.
`sort` is the unavoidable exception.

Loops that never exit early iterate over `to_python()`, which is faster than the list's iterator.
"""

lazy from collections.abc import Callable
lazy from typing import Any

from meshrt.library.functions import mesh
from meshrt.values import EMPTY_LIST, NONE, List, Panic, Some, Variant
from meshrt.values.collections.chunked import list_in_chunks
lazy from meshrt.values.collections.iter import cursor_of
lazy from meshrt.values.collections.sorting import ascending, by_comparison, by_keys

__mesh_preemptible__ = True


@mesh("List.new", "() -> List<T>")
def new() -> List:
    """Return an empty list.

    Cost: O(1).

    Example: List.new().append("tea")  # => ["tea"]
    """
    return EMPTY_LIST


@mesh("List.length", "(List<T>) -> Int")
def length(items: List) -> int:
    """Return the number of elements.

    Cost: O(1).

    Example: List.length(["a", "b"])  # => 2
    """
    return items.stop - items.start


@mesh("List.append", "(List<T>, T) -> List<T>")
def append(items: List, item: Any) -> List:
    """Return the list with `item` added at the end.

    Cost: amortized O(1) on a list that only grows, amortized O(log n) otherwise, O(n) in the worst
    case.

    Example: List.append([1, 2], 3)  # => [1, 2, 3]
    """
    return items.append(item)


@mesh("List.concat", "(List<T>, List<T>) -> List<T>")
def concat(items: List, more: List) -> List:
    """Concatenate two lists, like `++`.

    Cost: amortized O(min(n, m)) for lists of n and m elements, O(n + m) in the worst case.

    Example: List.concat([1, 2], [3])  # => [1, 2, 3]
    """
    return items.concat(more)


@mesh("List.head", "(List<T>) -> T")
def head(items: List) -> Any:
    """Return the first element. Panics if the list is empty.

    Cost: O(1), or O(log n) after an update of a shared list.

    Example: List.head([7, 8])  # => 7
    """
    if items.start == items.stop:
        raise Panic("List.head: empty list")
    return items.items[items.start]


@mesh("List.tail", "(List<T>) -> List<T>")
def tail(items: List) -> List:
    """Return the list without its first element. Panics if the list is empty.

    Cost: O(1).

    Example: List.tail([7, 8, 9])  # => [8, 9]
    """
    return items.tail()


@mesh("List.last", "(List<T>) -> T")
def last(items: List) -> Any:
    """Return the last element. Panics if the list is empty.

    Cost: O(1), or O(log n) after an update of a shared list.

    Example: List.last([7, 8])  # => 8
    """
    if items.start == items.stop:
        raise Panic("List.last: empty list")
    return items.items[items.stop - 1]


@mesh("List.get", "(List<T>, Int) -> T")
def get(items: List, index: int) -> Any:
    """Return the element at a zero-based index.

    Panics if the index is out of bounds; `List.at` returns an Option instead.

    Cost: O(1), or O(log n) after an update of a shared list.

    Example: List.get(["a", "b"], 1)  # => "b"
    """
    at = items.start + index
    if index < 0 or at >= items.stop:
        raise Panic(f"List.get: index {index} out of bounds (len {len(items)})")
    return items.items[at]


@mesh("List.nth", "(List<T>, Int) -> T")
def nth(items: List, index: int) -> Any:
    """Return the element at a zero-based index, or panic.

    Kept for compatibility. Use `List.get`, which is the same function.

    Cost: O(1), or O(log n) after an update of a shared list.

    Example: List.nth(["a", "b"], 0)  # => "a"
    """
    at = items.start + index
    if index < 0 or at >= items.stop:
        raise Panic(f"List.nth: index {index} out of bounds (len {len(items)})")
    return items.items[at]


@mesh("List.reverse", "(List<T>) -> List<T>")
def reverse(items: List) -> List:
    """Return the elements in reverse order.

    Cost: O(n), or O(k) if `take(k)` follows directly.

    Example: List.reverse([1, 2, 3])  # => [3, 2, 1]
    """
    return List.adopt(items.to_python()[::-1])


def take_reversed(items: List, count: int) -> List:
    """Implement `items.reverse().take(count)` without reading the other elements."""
    return reverse(items.drop(len(items) - max(count, 0)))


@mesh("List.map", "(List<T>, (T) -> U) -> List<U>")
def map_items(items: List, function: Callable[[Any], Any]) -> List:
    """Apply `function` to each element and return the list of results.

    Cost: O(n).

    Example: List.map([1, 2], fn n -> n * 2 end)  # => [2, 4]
    """
    return List.adopt([function(item) for item in items.to_python()])


@mesh("List.filter", "(List<T>, (T) -> Bool) -> List<T>")
def filter_items(items: List, predicate: Callable[[Any], bool]) -> List:
    """Return the elements that satisfy `predicate`.

    Cost: O(n).

    Example: List.filter([1, 2, 3], fn n -> n > 1 end)  # => [2, 3]
    """
    return List.adopt([item for item in items.to_python() if predicate(item)])


@mesh("List.reduce", "(List<T>, U, (U, T) -> U) -> U")
def reduce(items: List, initial: Any, function: Callable[[Any, Any], Any]) -> Any:
    """Fold the elements from left to right, starting with `initial`.

    `function` receives the accumulator and an element, and returns the new accumulator.

    Cost: O(n).

    Example: List.reduce(["a", "b"], "", fn(acc, s) -> acc <> s end)  # => "ab"
    """
    result = initial
    for item in items.to_python():
        result = function(result, item)
    return result


@mesh("List.sort", "(List<T>, (T, T) -> C) -> List<T> where C: Comparison")
def sort(items: List, comparison: Callable[[Any, Any], Any]) -> List:
    """Sort a list with a comparison function.

    The function returns an Ordering, or an Int that is negative, zero or positive. The sort is
    stable. If the function uses `compare`, NaN comes last, also in a descending order.

    Cost: O(n log n).

    Example: List.sort([3, 1, 2], fn(a, b) -> b - a end)  # => [3, 2, 1]
    """

    def compare(a: Any, b: Any) -> int:
        result = comparison(a, b)
        number: int = result if result.__class__ is int else result.mesh_tag - 1
        return number

    return List.adopt(by_comparison(items.to_python(), compare))


@mesh("List.sort/1", "(List<T>) -> List<T> where T: Ord")
def sort_ascending(items: List) -> List:
    """Sort a list in ascending order. NaN comes after every number.

    Cost: O(n log n).

    Example: List.sort([3, 1, 2])  # => [1, 2, 3]
    """
    return List.adopt(ascending(items.to_python()))


@mesh("List.sort_by", "(List<T>, (T) -> U) -> List<T> where U: Ord")
def sort_by(items: List, key: Callable[[Any], Any]) -> List:
    """Sort a list in ascending order of `key`, which is called once for each element.

    The sort is stable. NaN comes after every number.

    Cost: O(n log n).

    Example: List.sort_by(["ccc", "a", "bb"], String.length)  # => ["a", "bb", "ccc"]
    """
    values = items.to_python()
    return List.adopt(by_keys(values, [key(item) for item in values]))


@mesh("List.find", "(List<T>, (T) -> Bool) -> Option<T>")
def find(items: List, predicate: Callable[[Any], bool]) -> Variant:
    """Return the first element that satisfies `predicate`, or `None`.

    Later elements are not tested.

    Cost: O(n).

    Example: List.find([1, 2, 3], fn n -> n > 1 end)  # => Some(2)
    """
    for item in items:
        if predicate(item):
            return Some(item)
    return NONE


@mesh("List.any", "(List<T>, (T) -> Bool) -> Bool")
def any_item(items: List, predicate: Callable[[Any], bool]) -> bool:
    """Return whether any element satisfies `predicate`.

    Cost: O(n).

    Example: List.any([1, 2], fn n -> n > 1 end)  # => true
    """
    for item in items:  # noqa: SIM110 - see the module docstring
        if predicate(item):
            return True
    return False


@mesh("List.all", "(List<T>, (T) -> Bool) -> Bool")
def all_items(items: List, predicate: Callable[[Any], bool]) -> bool:
    """Return whether all elements satisfy `predicate`, which is true for an empty list.

    Cost: O(n).

    Example: List.all([], fn n -> n > 0 end)  # => true
    """
    for item in items:  # noqa: SIM110 - see the module docstring
        if not predicate(item):
            return False
    return True


@mesh("List.contains", "(List<T>, T) -> Bool where T: Eq")
def contains(items: List, item: Any) -> bool:
    """Return whether any element equals `item`.

    Cost: O(n).

    Example: List.contains([(1, "a"), (2, "b")], (2, "b"))  # => true
    """
    return item in items


@mesh("List.zip", "(List<T>, List<U>) -> List<(T, U)>")
def zip_items(items: List, others: List) -> List:
    """Pair up the corresponding elements of two lists, stopping at the end of the shorter one.

    Cost: O(min(n, m)) for lists of n and m elements.

    Example: List.zip([1, 2, 3], ["a", "b"])  # => [(1, "a"), (2, "b")]
    """
    return List.adopt(list_in_chunks(zip(items, others), len(items)))  # noqa: B905 - stops at the shorter


@mesh("List.enumerate", "(List<T>) -> List<(Int, T)>")
def enumerate_items(items: List) -> List:
    """Return `(index, element)` pairs, counting from 0.

    Cost: O(n).

    Example: List.enumerate(["a", "b"])  # => [(0, "a"), (1, "b")]
    """
    return List.adopt(list_in_chunks(enumerate(items), len(items)))


@mesh("List.flat_map", "(List<T>, (T) -> List<U>) -> List<U>")
def flat_map(items: List, function: Callable[[Any], List]) -> List:
    """Map each element to a list, and concatenate the results.

    Cost: O(n + k) for a result of k elements.

    Example: List.flat_map([1, 2], fn n -> [n, n * 10] end)  # => [1, 10, 2, 20]
    """
    results: list[Any] = []
    for item in items.to_python():
        results += function(item).to_python()
    return List.adopt(results)


@mesh("List.flatten", "(List<List<T>>) -> List<T>")
def flatten(lists: List) -> List:
    """Concatenate a list of lists.

    Cost: O(n + k) for a result of k elements.

    Example: List.flatten([[1], [], [2, 3]])  # => [1, 2, 3]
    """
    flat: list[Any] = []
    for items in lists.to_python():
        flat += items.to_python()
    return List.adopt(flat)


@mesh("List.take", "(List<T>, Int) -> List<T>")
def take(items: List, count: int) -> List:
    """Return the first `count` elements, or the whole list if it is shorter.

    Cost: O(k) for a result of k elements.

    Example: List.take([7, 8, 9], 2)  # => [7, 8]
    """
    return items.take(count)


@mesh("List.drop", "(List<T>, Int) -> List<T>")
def drop(items: List, count: int) -> List:
    """Return the list without its first `count` elements.

    Cost: O(1).

    Example: List.drop([7, 8, 9], 2)  # => [9]
    """
    return items.drop(count)


@mesh("List.collect", "(C) -> List<T> where C: Iterable<T>")
def collect(source: Any) -> List:
    """Collect the remaining elements of an iterator into a list.

    Cost: O(n).

    Example: List.collect(Iter.take(Iter.from([7, 8, 9]), 2))  # => [7, 8]
    """
    return List.adopt(list(cursor_of(source)))


@mesh("List.join", "(List<String>, String) -> String")
def join(pieces: List, separator: str) -> str:
    """Join strings with `separator` between them. Alias of `String.join`.

    Cost: O(n + k) for a result of k characters.

    Example: ["a", "b"].join(", ")  # => "a, b"
    """
    return separator.join(pieces.to_python())
