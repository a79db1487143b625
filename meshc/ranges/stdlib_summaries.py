"""Summaries of standard library functions for interval analysis.

A summary specifies which arguments the Ints in the result come from, and which values a callback
receives. A function without a summary may return anything.

For a function in `PARAMETRIC`, the signature determines which arguments the result comes from.
`tests/unit/lower/test_range_summaries.py` calls each summarized function with the largest Int.
"""

from collections.abc import Callable
from functools import cache
from typing import NamedTuple

from meshc.ranges.domain import ANYTHING, AbstractValue, Value, join, negative
from meshc.ranges.intervals import SIZE
from meshc.types.constraints.stdlib_signatures import library_signature
from meshc.types.terms.term import TFun, free_variables
from meshrt.library.types import LIBRARY_TYPES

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

PARAMETRIC = frozenset(
    {
        *(f"List.{name}" for name in (
            "append", "at", "chunk", "concat", "dedup", "drop", "filter", "find", "flatten", "get",
            "head", "last", "max", "min", "new", "nth", "prepend", "repeat", "reverse", "set",
            "slice", "sort", "sort/1", "sort_by", "tail", "take", "uniq", "unzip", "windows", "zip",
        )),
        *(f"Map.{name}" for name in (
            "delete", "find", "from_list", "get", "get_or", "keys", "merge", "new", "put", "take",
            "to_list", "values",
        )),
        *(f"Set.{name}" for name in (
            "add", "difference", "from_list", "insert", "intersection", "new", "remove", "to_list",
            "union",
        )),
        *(f"Queue.{name}" for name in ("new", "peek", "pop", "push", "try_pop")),
        *(f"Option.{name}" for name in ("expect", "ok_or", "unwrap", "unwrap_or")),
        *(f"Result.{name}" for name in ("expect", "unwrap", "unwrap_or")),
        *("filter", "head", "tail"),
    }
)  # fmt: skip
"""Functions whose result contains only values of a type parameter that they received.

The signature does not prove this, because `List.sum` also has the type `(List<T>) -> T`.
"""

MONOMORPHIC_SOURCES = {
    "Range.new": (0, 1),
    **dict.fromkeys(("Range.filter", "Range.step"), (0,)),
    **dict.fromkeys(("Tuple.first", "Tuple.second", "Tuple.nth"), (0,)),
}
"""The `source_positions` of functions whose signatures do not relate arguments to the result."""


@cache
def source_positions(name: str) -> tuple[int, ...] | None:
    """Return the positions of the arguments that all Ints in a function's result come from.

    For a function in `PARAMETRIC`, these are the arguments that can supply a value of one of the
    result's type variables (Wadler, "Theorems for free!", 1989). Return None for a function without
    a summary.
    """
    signature = library_signature(name) if name in PARAMETRIC else None
    if signature is None:
        return MONOMORPHIC_SOURCES.get(name)
    returned = set(free_variables([signature.result]))
    positions = []
    for at, parameter in enumerate(signature.params):
        if isinstance(parameter, TFun):
            # The abstract value of a function does not describe its results.
            if returned.intersection(free_variables([parameter.result])):
                return None
        elif returned.intersection(free_variables([parameter])):
            positions.append(at)
    return tuple(positions)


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
