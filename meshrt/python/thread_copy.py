"""Copying of values that cross a thread boundary.

Versions of a persistent collection share mutable internals, which are not thread-safe. A struct
that contains a collection is therefore copied. Other values are shared unchanged.
"""

from __future__ import annotations

from typing import Any

from meshrt.values import List, Map, Set, Struct, Variant


def copy_for_thread(value: Any) -> Any:
    """Return an equal value that shares no collection with `value`."""
    cls = value.__class__
    if cls is List:
        return List.adopt([copy_for_thread(item) for item in value])
    if cls is Map:
        return Map.from_pairs(
            [(copy_for_thread(key), copy_for_thread(item)) for key, item in value.pairs()]
        )
    if cls is Set:
        return Set.from_iterable([copy_for_thread(item) for item in value])
    if cls is list:
        return [copy_for_thread(item) for item in value]
    if cls is dict:
        return {copy_for_thread(key): copy_for_thread(item) for key, item in value.items()}
    if cls is tuple:
        return tuple([copy_for_thread(item) for item in value])
    if not isinstance(value, Struct | Variant):
        return value
    parts = cls.mesh_parts(value)
    own = [copy_for_thread(part) for part in parts]
    if all(part is before for part, before in zip(own, parts, strict=True)):
        return value
    return cls(*own)
