"""Sort keys that let Python's native comparison order composite values as Mesh does.

Comparing two structs with `order` takes a microsecond, and a sort needs many comparisons. Where
possible, each value is therefore converted to a key once. A struct or tuple becomes the sequence of
its fields, and a variant becomes its tag followed by its payload. A built-in class such as
`Decimal` provides its key with the function `mesh_sort_key`.
"""

from _operator import attrgetter, itemgetter
from math import isnan
lazy from collections.abc import Callable
lazy from typing import Any, Final

from meshrt.values.adt import Struct, Variant
from meshrt.values.collections.chunked import list_in_chunks
from meshrt.values.collections.list import List
from meshrt.values.native import is_plain

__mesh_preemptible__ = True

_LEAVES = frozenset({int, str, bool})

_ARITY, _TAG = attrgetter("mesh_arity"), attrgetter("mesh_tag")

# The maximum nesting depth of a key. For a recursive type, building whole keys would cost more than
# `order`, which usually reads only a prefix.
_DEPTH: Final = 4


class _NoKey(Exception):
    """A signal that the values have no native sort keys and must be compared with `order`."""


def in_c_order(values: list[Any]) -> list[Any] | None:
    """Return natively comparable keys for values of the same static type, or None if impossible.

    The result is `values` itself if Python already orders them as `order` does.
    """
    if not values:
        return values
    first = values[0]
    # If any value is NaN, the sum is NaN.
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
    """Build sort keys for values of the same static type.

    Return None if a value contains NaN, has a user-defined order, or is nested too deeply.
    """
    try:
        return _keys(values, _DEPTH)
    except _NoKey:
        return None


def _keys(values: list[Any], depth: int) -> list[Any]:
    """Build keys for tuples and structs column by column, since most columns need no conversion."""
    first = values[0]
    cls = first.__class__
    if cls in _LEAVES or (cls is float and not isnan(sum(values))):
        return values
    if key_of := getattr(cls, "mesh_sort_key", None):
        return _column(values, key_of)
    if depth:
        if cls is tuple:
            return _rows(values, [*map(itemgetter, range(len(first)))], depth)
        if issubclass(cls, Struct) and cls.mesh_order is None and cls.__match_args__:
            return _rows(values, [*map(attrgetter, cls.__match_args__)], depth)
        if issubclass(cls, Variant) and cls.mesh_order is None and not any(_column(values, _ARITY)):
            return _column(values, _TAG)
    return [_key(value, depth) for value in values]


def _rows(values: list[Any], parts: list[Any], depth: int) -> list[Any]:
    columns = [_keys(_column(values, part), depth - 1) for part in parts]
    return list_in_chunks(zip(*columns, strict=True), len(values))


def _column(values: list[Any], part: Callable[[Any], Any]) -> list[Any]:
    return list_in_chunks(map(part, values), len(values))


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
    elif key_of := getattr(cls, "mesh_sort_key", None):
        return key_of(value)
    else:
        raise _NoKey
    if not depth:
        raise _NoKey
    return [part if part.__class__ in _LEAVES else _key(part, depth - 1) for part in parts]
