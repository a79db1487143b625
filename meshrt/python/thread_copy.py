"""Values that go from one thread to another.

Versions of a collection share parts that change, and nothing guards these against other threads. So
a struct with a collection in it is copied where it crosses; all else is as it was.
"""

from __future__ import annotations

from typing import Any

from meshrt.values import List, Map, Set, Struct, Variant


def copy_for_thread(value: Any) -> Any:
    """An equal value that shares no collection with the given one."""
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
