"""Conversion between Mesh and Python values when no type is declared."""

from __future__ import annotations

from meshrt.process.core.pid import Pid
from meshrt.python.convert import to_int
from meshrt.values import NONE, Atom, List, Map, Set, Some

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable
    from typing import Any


def plain(value: Any, address: Callable[[Pid], Any] | None = None) -> Any:
    """Recursively convert Mesh collections, atoms and options to native Python values.

    Structs are left unchanged. `address`, if given, converts each pid.
    """
    cls = value.__class__
    if cls is List:
        return [plain(item, address) for item in value]
    if cls is tuple:
        return tuple([plain(item, address) for item in value])
    if cls is Map:
        return {plain(key, address): plain(item, address) for key, item in value.pairs()}
    if cls is Set:
        return {plain(item, address) for item in value}
    if cls is Atom:
        return value.name
    if cls is Some:
        return plain(value._0, address)
    if address is not None and isinstance(value, Pid):
        return address(value)
    return None if value is NONE else value


def to_mesh_collections(value: Any) -> Any:
    """Recursively convert Python lists, dicts and sets to Mesh collections. None becomes `()`."""
    cls = value.__class__
    if hasattr(cls, "mesh_address"):
        return value.pid
    if cls is int:
        return to_int(value)
    if cls is tuple:
        return tuple([to_mesh_collections(item) for item in value])
    if cls is list:
        return List.adopt([to_mesh_collections(item) for item in value])
    if cls is dict:
        return Map.from_pairs(
            [(to_mesh_collections(key), to_mesh_collections(item)) for key, item in value.items()]
        )
    if cls is set or cls is frozenset:
        return Set.from_iterable([to_mesh_collections(item) for item in value])
    return value
