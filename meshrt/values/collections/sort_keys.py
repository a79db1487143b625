"""Keys by which C code orders composite values as the language does.

To compare two structs by `order` takes a microsecond, and to sort a list takes many comparisons. So
each value is turned into a Python list once, where that is possible: a struct or a tuple into its
parts, a variant into the number of its declaration and its payload.
"""

from __future__ import annotations

from _operator import attrgetter, itemgetter
from math import isnan

from meshrt.values.adt import Struct, Variant
from meshrt.values.collections.chunked import PIECE
from meshrt.values.collections.list import List
from meshrt.values.native import is_plain

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Final

__mesh_preemptible__ = True

_LEAVES = frozenset({int, str, bool})

_ARITY, _TAG = attrgetter("mesh_arity"), attrgetter("mesh_tag")

# How deep values may be: those of recursive types are larger than what `order` looks at.
_DEPTH: Final = 4


class _NoKey(Exception):
    """Only `order` can tell."""


def in_c_order(values: list[Any]) -> list[Any] | None:
    """What C code orders as `order` does the values, which are of one static type: they themselves,
    or a key for each. None if there is no such thing."""
    if not values:
        return values
    first = values[0]
    # Where there is a NaN, the sum is one.
    if first.__class__ is float:
        return None if isnan(sum(values)) and any(map(isnan, values)) else values
    if first.__class__ is not tuple:
        return values if first.__class__ in _LEAVES else keys_for(values)
    for at, part in enumerate(first):
        if part.__class__ is float:
            for value in values:
                if value[at] != value[at]:
                    return keys_for(values)
        elif part.__class__ not in _LEAVES and not is_plain(part):
            return keys_for(values)
    return values


def keys_for(values: list[Any]) -> list[Any] | None:
    """Keys for values of one static type. None if there is a NaN, an order of the program's own, or
    much that would have to be looked at."""
    try:
        return _keys(values, _DEPTH)
    except _NoKey:
        return None


def _keys(values: list[Any], depth: int) -> list[Any]:
    """Tuples and structs are taken column by column: most columns are keys as they are."""
    first = values[0]
    cls = first.__class__
    if cls in _LEAVES or (cls is float and not isnan(sum(values))):
        return values
    if len(values) <= 2 * PIECE and depth:
        if cls is tuple:
            return _rows(values, [*map(itemgetter, range(len(first)))], depth)
        if issubclass(cls, Struct) and cls.mesh_order is None and cls.__match_args__:
            return _rows(values, [*map(attrgetter, cls.__match_args__)], depth)
        if issubclass(cls, Variant) and cls.mesh_order is None and not any(map(_ARITY, values)):
            return [*map(_TAG, values)]
    return [_key(value, depth) for value in values]


def _rows(values: list[Any], parts: list[Any], depth: int) -> list[Any]:
    return list(zip(*[_keys([*map(part, values)], depth - 1) for part in parts], strict=True))


def _key(value: Any, depth: int) -> Any:
    cls = value.__class__
    if cls in _LEAVES or (cls is float and value == value):
        return value
    if cls is tuple:
        parts = value
    elif cls is List:
        parts = value.to_python()
        first = parts[0].__class__ if parts else int
        if first in _LEAVES or (first is float and not isnan(sum(parts))):
            return parts
        if first is tuple and is_plain(parts[0]):
            return parts
        if depth < _DEPTH:
            raise _NoKey
    elif issubclass(cls, Struct) and cls.mesh_order is None:
        parts = cls.mesh_parts(value)
    elif issubclass(cls, Variant) and cls.mesh_order is None:
        parts = (cls.mesh_tag, *cls.mesh_parts(value))
    else:
        raise _NoKey
    if not depth:
        raise _NoKey
    return [part if part.__class__ in _LEAVES else _key(part, depth - 1) for part in parts]
