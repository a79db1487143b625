"""Summaries of standard library functions for interval analysis.

A summary specifies which arguments the Ints in the result come from, and which values a callback
receives. A function without a summary may return anything.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import NamedTuple

from meshc.ranges.domain import ANYTHING, AbstractValue, Value, join, negative
from meshc.ranges.intervals import SIZE
from meshrt.library_types import LIBRARY_TYPES

_A_SIZE = AbstractValue(*SIZE)

RESULTS = {
    # These count items in memory, or count one by one. The length of a range does neither.
    **dict.fromkeys(
        (
            f"{owner}.{name}"
            for owner in LIBRARY_TYPES
            if owner != "Range"
            for name in ("length", "size", "count")
        ),
        _A_SIZE,
    ),
    **dict.fromkeys(("List.index_of", "List.find_index", "String.index_of"), _A_SIZE),
    "String.codes": AbstractValue(0, 0x10FFFF),
    **dict.fromkeys(("Bytes.at", "Bytes.to_list"), AbstractValue(0, 255)),
    # A timestamp may be any 64-bit number of milliseconds.
    "DateTime.year": AbstractValue(-(2**32), 2**32),
    **dict.fromkeys(
        (f"DateTime.{part}" for part in ("month", "day", "weekday", "hour", "minute", "second")),
        AbstractValue(0, 59),
    ),
}
"""Functions whose results have fixed bounds for all arguments."""

INDEXED = frozenset({"List.get", "List.nth"})
"""Functions that panic if the second argument is not a valid index into the list."""

SOURCES: dict[str, tuple[int, ...]] = {
    "List.new": (),
    "List.append": (0, 1),
    "List.concat": (0, 1),
    "List.zip": (0, 1),
    "List.find": (0,),
    "List.sort": (0,),
    "List.sort_by": (0,),
    "List.filter": (0,),
    **dict.fromkeys(
        (
            *("List.head", "List.tail", "List.last", "List.get", "List.nth", "List.reverse"),
            *("List.sort/1", "List.flatten", "List.take", "List.drop", "List.at", "List.chunk"),
            *("List.dedup", "List.max", "List.min", "List.repeat", "List.slice", "List.uniq"),
            *("List.unzip", "List.windows", "head", "tail", "filter"),
        ),
        (0,),
    ),
    "List.prepend": (0, 1),
    "List.set": (0, 2),
    "Map.new": (),
    "Map.put": (0, 1, 2),
    "Map.merge": (0, 1),
    "Map.get_or": (0, 2),
    **dict.fromkeys(
        (
            *("Map.get", "Map.find", "Map.delete", "Map.keys", "Map.values", "Map.to_list"),
            *("Map.from_list", "Map.take"),
        ),
        (0,),
    ),
    "Set.new": (),
    **dict.fromkeys(("Set.add", "Set.insert", "Set.union"), (0, 1)),
    **dict.fromkeys(
        ("Set.remove", "Set.intersection", "Set.difference", "Set.to_list", "Set.from_list"), (0,)
    ),
    "Queue.new": (),
    "Queue.push": (0, 1),
    **dict.fromkeys(("Queue.pop", "Queue.try_pop", "Queue.peek"), (0,)),
    "Range.new": (0, 1),
    "Range.filter": (0,),
    "Range.step": (0,),
    **dict.fromkeys(("Option.expect", "Option.unwrap", "Result.expect", "Result.unwrap"), (0,)),
    **dict.fromkeys(("Option.unwrap_or", "Result.unwrap_or", "Option.ok_or"), (0, 1)),
    "Tuple.first": (0,),
    "Tuple.second": (0,),
    "Tuple.nth": (0,),
}
"""For each function, the positions of the arguments that all Ints in its result come from."""


def or_zero(name: str, result: Value) -> Value:
    """Add 0 to the result of `Map.get`, which returns it for a missing key."""
    return join(result, AbstractValue(0, 0)) if name == "Map.get" else result


def _with_sizes(values: list[AbstractValue]) -> Value:
    return join(_A_SIZE, values[0])


def _absolute(values: list[AbstractValue]) -> Value:
    (of,) = values
    if of.low >= 0:
        return of
    both = join(of, negative(of))
    assert both is not None
    if both.high == ANYTHING.high and of.low == ANYTHING.low:
        return ANYTHING  # The absolute value of the minimum Int wraps.
    return AbstractValue(0, both.high)


def _minimum(values: list[AbstractValue]) -> Value:
    a, b = values
    both = join(a, b)
    assert both is not None
    return both._replace(high=min(a.high, b.high))


def _maximum(values: list[AbstractValue]) -> Value:
    a, b = values
    both = join(a, b)
    assert both is not None
    return both._replace(low=max(a.low, b.low))


def _modulo(values: list[AbstractValue]) -> Value:
    """Return the interval of `Int.modulo`, whose result has the sign of the divisor."""
    _, by = values
    return AbstractValue(min(by.low + 1, 0), max(by.high - 1, 0))


TRANSFER_FUNCTIONS: dict[str, Callable[[list[AbstractValue]], Value]] = {
    "Int.modulo": _modulo,
    "List.enumerate": _with_sizes,
    "List.frequencies": _with_sizes,
    "Math.abs": _absolute,
    "Math.min": _minimum,
    "Math.max": _maximum,
}
"""Functions with a custom transfer function over their abstract arguments."""


class CallbackSummary(NamedTuple):
    """The summary of a higher-order function whose last argument is a callback.

    Attributes:
        arity: The number of arguments.
        items: The number of items of the first argument that each callback invocation receives.
        returns: The contents of the result: "items", the callback's "results", "both", an
            "accumulator" that starts as the second argument, or "" for anything.
    """

    arity: int
    items: int
    returns: str


CALLBACKS: dict[str, CallbackSummary] = {
    **dict.fromkeys(
        ("List.map", "map", "List.flat_map", "List.filter_map", "List.find_map"),
        CallbackSummary(2, 1, "results"),
    ),
    **dict.fromkeys(
        (
            *("List.filter", "filter", "List.find", "List.sort_by", "List.max_by", "List.min_by"),
            *("List.uniq_by", "List.partition", "List.take_while", "List.drop_while"),
        ),
        CallbackSummary(2, 1, "items"),
    ),
    "List.group_by": CallbackSummary(2, 1, "both"),
    "List.sort": CallbackSummary(2, 2, "items"),
    **dict.fromkeys(("List.any", "List.all", "Iter.any", "Iter.all"), CallbackSummary(2, 1, "")),
    **dict.fromkeys(("List.reduce", "Iter.reduce", "reduce"), CallbackSummary(3, 1, "accumulator")),
    "Range.map": CallbackSummary(2, 1, "results"),
    "Range.filter": CallbackSummary(2, 1, "items"),
}
