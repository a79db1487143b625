"""Values of a program whose types nobody has declared, as Python code has such values, and back."""

from __future__ import annotations

from meshrt.process.core.pid import Pid
from meshrt.python.convert import to_int
from meshrt.values import NONE, Atom, List, Map, Set, Some

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable
    from typing import Any


def plain(value: Any, address: Callable[[Pid], Any] | None = None) -> Any:
    """A value with lists, dicts, sets and None in place of Mesh's own, at any depth outside of
    structs. `address` makes of processes what Python code gets."""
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


def owned(value: Any) -> Any:
    """What a process gets for a value of Python's: lists, maps and sets of the program in place of
    Python's. None is `()`."""
    cls = value.__class__
    if hasattr(cls, "mesh_address"):
        return value.pid
    if cls is int:
        return to_int(value)
    if cls is tuple:
        return tuple([owned(item) for item in value])
    if cls is list:
        return List.adopt([owned(item) for item in value])
    if cls is dict:
        return Map.from_pairs([(owned(key), owned(item)) for key, item in value.items()])
    if cls is set or cls is frozenset:
        return Set.from_iterable([owned(item) for item in value])
    return value
