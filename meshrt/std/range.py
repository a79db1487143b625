"""`Range`: half-open ranges of Ints.

A range also has the functions of `Iter`, as in `(1..10).sum()` and `(1..10).skip(2)`. They read one
number at a time. `Range.map` and `Range.filter` return lists, so write `numbers.iter().map(f)` for
a lazy result.
"""

lazy from collections.abc import Callable
lazy from typing import Any

from meshrt.library.functions import mesh
from meshrt.values import INT_MAX, List, Panic, Range
from meshrt.values.collections.chunked import list_in_chunks

__mesh_preemptible__ = True


@mesh("Range.new", "(Int, Int) -> Range")
def new(start: int, stop: int) -> Range:
    """Create the range from `start` up to, but not including, `stop`.

    Cost: O(1).

    Example: Range.to_list(Range.new(2, 5))  # => [2, 3, 4]
    """
    return Range(start, stop)


@mesh("Range.to_list", "(Range) -> List<Int>")
def to_list(numbers: Range) -> List:
    """Return the numbers of the range as a list.

    Cost: O(n).

    Example: Range.to_list(2..5)  # => [2, 3, 4]
    """
    return numbers.to_list()


@mesh("Range.map", "(Range, (Int) -> U) -> List<U>")
def map_numbers(numbers: Range, function: Callable[[int], Any]) -> List:
    """Apply `function` to each number and return the list of results.

    Cost: O(n).

    Example: Range.map(Range.new(0, 3), fn n -> n * n end)  # => [0, 1, 4]
    """
    return List.adopt([function(number) for number in numbers])


@mesh("Range.filter", "(Range, (Int) -> Bool) -> List<Int>")
def filter_numbers(numbers: Range, predicate: Callable[[int], bool]) -> List:
    """Return the numbers that satisfy `predicate`.

    Cost: O(n).

    Example: Range.filter(Range.new(0, 5), fn n -> n > 2 end)  # => [3, 4]
    """
    return List.adopt([number for number in numbers if predicate(number)])


@mesh("Range.length", "(Range) -> Int")
def length(numbers: Range) -> int:
    """Return the number of elements, capped at the largest Int.

    Cost: O(1).

    Example: Range.length(2..5)  # => 3
    """
    return min(numbers.size(), INT_MAX)


@mesh("Range.is_empty", "(Range) -> Bool")
def is_empty(numbers: Range) -> bool:
    """Return whether the range is empty.

    Cost: O(1).

    Example: Range.is_empty(5..5)  # => true
    """
    return numbers.start >= numbers.stop


@mesh("Range.step", "(Range, Int) -> List<Int>")
def step(numbers: Range, by: int) -> List:
    """Return the numbers of the range in steps of `by`.

    A negative step counts down from the last number. Panics if `by` is 0.

    Cost: O(k) for a result of k elements.

    Example: Range.step(0..10, 3)  # => [0, 3, 6, 9]
    """
    return List.adopt(list_in_chunks(lazy_step(numbers, by), numbers.size() // abs(by)))


def lazy_step(numbers: Range, by: int) -> range:
    """Return `Range.step` lazily, for a loop that may exit early."""
    if not by:
        raise Panic("Range.step: the step must not be 0")
    return range(numbers.start, numbers.stop)[::by]
