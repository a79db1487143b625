"""Sorting, minimum and maximum in Mesh's order, for values of the same static type.

A sort puts NaN after every number. A minimum or maximum prefers every number to NaN.
"""

# `functools` itself takes two milliseconds to load.
from _functools import cmp_to_key, partial  # type: ignore[import-not-found]
lazy from collections.abc import Callable
lazy from typing import Any

from meshrt.values.collections.chunked import CHUNK_SIZE, sorted_in_chunks
from meshrt.values.collections.sort_keys import in_c_order
from meshrt.values.structural import NanRank, order

__mesh_preemptible__ = True


def ascending(values: list[Any]) -> list[Any]:
    """Return a new list of the values in ascending order."""
    if len(values) <= 2 * CHUNK_SIZE and values and values[0].__class__ is str:
        return sorted(values)
    return by_keys(values, values)


def by_keys(values: list[Any], keys: list[Any]) -> list[Any]:
    """Return the values, stably sorted by the corresponding elements of `keys`."""
    plain = in_c_order(keys)
    if plain is values:
        return sorted_in_chunks(values)
    if plain is None:
        with NanRank(1):
            return sorted(values, key=partial(next, map(cmp_to_key(order), keys)))
    return by_plain_keys(values, plain)


def by_plain_keys(values: list[Any], keys: list[Any]) -> list[Any]:
    """Sort like `by_keys`, with keys that Python compares natively."""
    if len(values) < 2:
        return values[:]
    if len(values) <= 2 * CHUNK_SIZE:
        # `sorted` calls the key function once for each value, in order.
        return sorted(values, key=partial(next, iter(keys)))
    return [values[at] for at in sorted_in_chunks(range(len(keys)), keys.__getitem__)]


def by_comparison(values: list[Any], comparison: Callable[[Any, Any], int]) -> list[Any]:
    """Return the values, stably sorted by a function that returns a number as `order` does."""
    with NanRank(1) as rank:
        result = sorted(values, key=cmp_to_key(comparison))
        return _with_nan_last(result, comparison, rank) if rank.was_used else result


def _with_nan_last(
    values: list[Any], comparison: Callable[[Any, Any], int], rank: NanRank
) -> list[Any]:
    """Move the values with a NaN to the end, if a descending comparison has put one first."""

    def meets_nan(a: Any, b: Any) -> bool:
        rank.was_used = False
        comparison(a, b)
        return rank.was_used

    has_nan = [meets_nan(value, value) for value in values]
    for at in range(1, len(values)):
        if has_nan[at - 1] and not has_nan[at] and meets_nan(values[at - 1], values[at]):
            return by_plain_keys(values, has_nan)
    return values


def index_of_extreme(choose: Callable[[Any], Any], values: list[Any]) -> int:
    """Return the index of the first minimum or maximum, as `choose` is `min` or `max`.

    `values` must not be empty.
    """
    if values[0].__class__ is float:
        # Python also ignores a NaN, unless it is the first value.
        numbers = values if values[0] == values[0] else [n for n in values if n == n]
        return values.index(choose(numbers)) if numbers else 0
    keys = in_c_order(values)
    if keys is not None:
        return keys.index(choose(keys))
    sign = -1 if choose is min else 1
    best = 0
    with NanRank(-sign):
        for place, value in enumerate(values):
            if order(value, values[best]) * sign > 0:
                best = place
    return best
