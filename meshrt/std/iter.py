"""`Iter`: lazy iterators.

Every function also accepts any iterable: a list, a map (as key-value pairs), a set, a range, a
queue, or a type that implements Iterable or Iterator.

Each element passes through all stages before the next one is read. A stage stops reading as soon as
it has enough elements. Only `Iter.batch` reads ahead.
"""

from itertools import islice
lazy from collections.abc import Callable, Iterator
lazy from typing import Any

from meshrt.library.functions import mesh
from meshrt.values import NONE, List, Panic, Some, Variant, wrap
from meshrt.values.collections.iter import Iter, cursor_of, depth_of
from meshrt.values.collections.unboxed import float_sum
lazy from meshrt.process.behaviours.batching import batches

__mesh_preemptible__ = True


@mesh("Iter.from", "(C) -> Iter<T> where C: Iterable<T>")
def from_items(source: Any) -> Iter:
    """Create an iterator over a collection. A map yields its key-value pairs.

    Cost: O(1), then amortized O(1) for each element.

    Example: List.collect(Iter.from(%{"a" => 1}))  # => [("a", 1)]
    """
    return source if source.__class__ is Iter else Iter(cursor_of(source))


@mesh("Iterable.iter", "(C) -> Iter<T> where C: Iterable<T>")
def iter_of(source: Any) -> Iter:
    """Create an iterator over a collection.

    Cost: O(1), then amortized O(1) for each element.

    Example: [1, 2].iter().count()  # => 2
    """
    return from_items(source)


@mesh("Iter.next", "(Iter<T>) -> Option<T>")
@mesh("Iterator.next", "(C) -> Option<T> where C: Iterable<T>")
def next_of(source: Any) -> Variant:
    """Advance an iterator and return its next element, or `None` if it is exhausted.

    Cost: O(1), plus the work of the adapters for one element.

    Example: Iter.from([7, 8]).next()  # => Some(7)
    """
    following = getattr(source, "mesh_next", None)
    if following is not None:
        option: Variant = following(source)
        return option
    for item in cursor_of(source):
        return Some(item)
    return NONE


@mesh("Iter.map", "(C, (T) -> U) -> Iter<U> where C: Iterable<T>")
def map_items(source: Any, function: Callable[[Any], Any]) -> Iter:
    """Lazily apply `function` to each element.

    Cost: O(1), then O(1) for each element that it reads.

    Example: Iter.sum(Iter.map([1, 2], fn n -> n * 2 end))  # => 6
    """
    return Iter(_map_items(cursor_of(source), function), depth_of(source) + 1)


def _map_items(cursor: Iterator[Any], function: Callable[[Any], Any]) -> Iterator[Any]:
    for item in cursor:
        yield function(item)


@mesh("Iter.filter", "(C, (T) -> Bool) -> Iter<T> where C: Iterable<T>")
def filter_items(source: Any, predicate: Callable[[Any], bool]) -> Iter:
    """Lazily select the elements that satisfy `predicate`.

    Cost: O(1), then O(1) for each element that it reads.

    Example: Iter.count(Iter.filter([1, 2, 3], fn n -> n > 1 end))  # => 2
    """
    return Iter(_filter_items(cursor_of(source), predicate), depth_of(source) + 1)


def _filter_items(cursor: Iterator[Any], predicate: Callable[[Any], bool]) -> Iterator[Any]:
    for item in cursor:
        if predicate(item):
            yield item


@mesh("Iter.take", "(C, Int) -> Iter<T> where C: Iterable<T>")
def take(source: Any, count: int) -> Iter:
    """Yield at most the first `count` elements, without reading any further.

    Cost: O(1), then O(1) for each element that it reads.

    Example: List.collect(Iter.take(Iter.from([7, 8, 9]), 2))  # => [7, 8]
    """
    return Iter(islice(cursor_of(source), max(count, 0)), depth_of(source) + 1)


@mesh("Iter.skip", "(C, Int) -> Iter<T> where C: Iterable<T>")
def skip(source: Any, count: int) -> Iter:
    """Skip the first `count` elements. They are consumed when the first element is requested.

    Cost: O(1), then O(1) for each element that it reads.

    Example: List.collect(Iter.skip(Iter.from([7, 8, 9]), 2))  # => [9]
    """
    return Iter(_skip_items(cursor_of(source), count), depth_of(source) + 1)


def _skip_items(cursor: Iterator[Any], count: int) -> Iterator[Any]:
    for item in cursor:
        if count > 0:
            count -= 1
        else:
            yield item


@mesh("Iter.enumerate", "(C) -> Iter<(Int, T)> where C: Iterable<T>")
def enumerate_items(source: Any) -> Iter:
    """Yield `(index, element)` pairs, counting from 0.

    Cost: O(1), then O(1) for each element that it reads.

    Example: Map.collect(Iter.enumerate(Iter.from([9, 8])))  # => %{0 => 9, 1 => 8}
    """
    return Iter(enumerate(cursor_of(source)), depth_of(source) + 1)


@mesh("Iter.zip", "(C, D) -> Iter<(T, U)> where C: Iterable<T>, D: Iterable<U>")
def zip_items(source: Any, other: Any) -> Iter:
    """Yield pairs of corresponding elements until either iterator is exhausted.

    Cost: O(1), then O(1) for each element that it reads.

    Example: List.collect(Iter.zip(Iter.from([1, 2]), ["a"]))  # => [(1, "a")]
    """
    depth = max(depth_of(source), depth_of(other)) + 1
    return Iter(_zip_items(cursor_of(source), cursor_of(other)), depth)


def _zip_items(cursor: Iterator[Any], other: Iterator[Any]) -> Iterator[Any]:
    for item in cursor:
        for partner in other:
            yield (item, partner)
            break
        else:
            return


@mesh("Iter.count", "(C) -> Int where C: Iterable<T>")
def count(source: Any) -> int:
    """Consume the iterator and return the number of elements.

    Cost: O(n).

    Example: Iter.count(Iter.from(["a", "b"]))  # => 2
    """
    number = 0
    for _ in cursor_of(source):
        number += 1
    return number


@mesh("Iter.sum", "(C) -> T where C: Iterable<T>, T: Number")
def total(source: Any) -> Any:
    """Consume an iterator of Ints, Floats or Decimals and return their sum, or 0 if it is empty.

    Cost: O(n).

    Example: Iter.sum(Iter.from([1, 2, 3]))  # => 6
    """
    return _sum(source, 0)


def total_float(source: Any) -> Any:
    """Implement `Iter.sum` for elements that are known to be Floats. The empty sum is 0.0."""
    return float_sum(source.to_python()) if source.__class__ is List else _sum(source, 0.0)


def total_of(source: Any, zero: Any) -> Any:
    """Implement `Iter.sum` in generic code, which passes the element type's zero or None."""
    return _sum(source, 0 if zero is None else zero)


def _sum(source: Any, start: Any) -> Any:
    result = start
    for item in cursor_of(source):
        result += item
    return wrap(result) if result.__class__ is int else result


@mesh("Iter.any", "(C, (T) -> Bool) -> Bool where C: Iterable<T>")
def any_item(source: Any, predicate: Callable[[Any], bool]) -> bool:
    """Return whether any element satisfies `predicate`, stopping at the first that does.

    Cost: O(n).

    Example: Iter.any(Iter.from([1, 2]), fn n -> n > 1 end)  # => true
    """
    for item in cursor_of(source):  # noqa: SIM110 - callbacks are called from Python
        if predicate(item):
            return True
    return False


@mesh("Iter.all", "(C, (T) -> Bool) -> Bool where C: Iterable<T>")
def all_items(source: Any, predicate: Callable[[Any], bool]) -> bool:
    """Return whether all elements satisfy `predicate`, stopping at the first that does not.

    Cost: O(n).

    Example: Iter.all(Iter.from([1, 2]), fn n -> n > 1 end)  # => false
    """
    for item in cursor_of(source):  # noqa: SIM110 - callbacks are called from Python
        if not predicate(item):
            return False
    return True


@mesh("Iter.find", "(C, (T) -> Bool) -> Option<T> where C: Iterable<T>")
def find(source: Any, predicate: Callable[[Any], bool]) -> Variant:
    """Return the first element that satisfies `predicate`, or `None`.

    Later elements are not consumed.

    Cost: O(n).

    Example: Iter.find(Iter.from([1, 2, 3]), fn n -> n > 1 end)  # => Some(2)
    """
    for item in cursor_of(source):
        if predicate(item):
            return Some(item)
    return NONE


@mesh("Iter.reduce", "(C, U, (U, T) -> U) -> U where C: Iterable<T>")
def reduce(source: Any, initial: Any, function: Callable[[Any, Any], Any]) -> Any:
    """Fold the elements from left to right, starting with `initial`.

    `function` receives the accumulator and an element, and returns the new accumulator.

    Cost: O(n).

    Example: Iter.reduce(Iter.from([1, 2]), "", fn(acc, n) -> "${acc}${n}" end)  # => "12"
    """
    result = initial
    for item in cursor_of(source):
        result = function(result, item)
    return result


@mesh("Iter.collect", "(C) -> List<T> where C: Iterable<T>")
def collect(source: Any) -> List:
    """Collect the remaining elements into a list. Alias of `List.collect`.

    Cost: O(n).

    Example: Iter.collect(Iter.from([1, 2]))  # => [1, 2]
    """
    return List.adopt(list(cursor_of(source)))


@mesh("Iter.flat_map", "(C, (T) -> D) -> Iter<U> where C: Iterable<T>, D: Iterable<U>")
def flat_map(source: Any, function: Callable[[Any], Any]) -> Iter:
    """Lazily map each element to an iterable, and yield the elements of each result in order.

    Cost: O(1), then O(1) for each element that it reads or yields.

    Example: List.collect(Iter.flat_map([1, 2], fn n -> [n, n * 10] end))  # => [1, 10, 2, 20]
    """
    return Iter(_flat_map_items(cursor_of(source), function), depth_of(source) + 1)


def _flat_map_items(cursor: Iterator[Any], function: Callable[[Any], Any]) -> Iterator[Any]:
    for item in cursor:
        items = function(item)
        # `yield from` would close the inner cursors by unchecked recursion in C.
        for inner in items if items.__class__ is List else cursor_of(items):  # noqa: UP028
            yield inner


@mesh("Iter.take_while", "(C, (T) -> Bool) -> Iter<T> where C: Iterable<T>")
def take_while(source: Any, predicate: Callable[[Any], bool]) -> Iter:
    """Yield elements as long as they satisfy `predicate`.

    The first element that fails is consumed and discarded.

    Cost: O(1), then O(1) for each element that it reads.

    Example: Iter.sum(Iter.take_while([1, 2, 9, 1], fn n -> n < 5 end))  # => 3
    """
    return Iter(_taken_while(cursor_of(source), predicate), depth_of(source) + 1)


def _taken_while(cursor: Iterator[Any], predicate: Callable[[Any], bool]) -> Iterator[Any]:
    for item in cursor:
        if not predicate(item):
            return
        yield item


@mesh("Iter.chunk", "(C, Int) -> Iter<List<T>> where C: Iterable<T>")
def chunk(source: Any, size: int) -> Iter:
    """Yield lists of `size` elements, of which the last may be shorter.

    Panics if `size` is less than 1.

    Cost: O(1), then O(1) for each element that it reads.

    Example: List.collect(Iter.chunk(0..5, 2))  # => [[0, 1], [2, 3], [4]]
    """
    if size < 1:
        raise Panic(f"Iter.chunk: size {size} is less than 1")
    return Iter(_chunks(cursor_of(source), size), depth_of(source) + 1)


def _chunks(cursor: Iterator[Any], size: int) -> Iterator[List]:
    while len(piece := list(islice(cursor, size))) == size:
        yield List.adopt(piece)
    if piece:
        yield List.adopt(piece)


@mesh("Iter.batch", "(C, Int) -> Iter<List<T>> where C: Iterable<T>", process=True)
def batch(source: Any, ms: int) -> Iter:
    """Group elements by time, and yield each list `ms` milliseconds after its first element.

    A list is never empty. It is yielded at once if it has 1,000 elements, or if the source is
    exhausted. If the consumer is busy, the list keeps growing up to that size, and then the source
    waits. When the first list is requested, a job starts to read the source, so a stalled source
    does not delay a list. The job stops when the consumer exits or drops the iterator, and the
    elements that it has read ahead are discarded. If a step has requested the first list, the job
    also stops when that step returns, fails or is interrupted. If the source panics, the consumer
    gets the earlier elements and then the same panic. Panics if `ms` is negative.

    Cost: O(1), then O(1) for each element that it reads.

    Example: List.collect(Iter.batch(["a", "b", "c"], 60000))  # => [["a", "b", "c"]]
    """
    if ms < 0:
        raise Panic(f"Iter.batch: the window of {ms} ms is negative")
    return Iter(batches(cursor_of(source), ms), depth_of(source) + 1)


@mesh("Iter.iterate", "(T, (T) -> T) -> Iter<T>")
def iterate(first: Any, function: Callable[[Any], Any]) -> Iter:
    """Yield `first`, `function(first)`, `function(function(first))` and so on, indefinitely.

    Cost: O(1), then O(1) for each element.

    Example: List.collect(Iter.take(Iter.iterate(1, fn n -> n * 2 end), 4))  # => [1, 2, 4, 8]
    """
    return Iter(_iterate_values(first, function))


def _iterate_values(value: Any, function: Callable[[Any], Any]) -> Iterator[Any]:
    while True:
        yield value
        value = function(value)
