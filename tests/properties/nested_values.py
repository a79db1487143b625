"""Conversion of nested Python values to Mesh values."""

from typing import Any

from meshrt.values import List


def to_mesh(value: Any) -> Any:
    """Convert every Python list in `value` to a `List`, recursively."""
    if isinstance(value, list):
        return List.from_iterable(map(to_mesh, value))
    if isinstance(value, tuple):
        return tuple(map(to_mesh, value))
    return value
