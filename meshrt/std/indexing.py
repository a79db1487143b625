"""Indexing of a collection whose type is generic."""

lazy from typing import Any

from meshrt.std.list import get
from meshrt.std.map import get_or_zero
from meshrt.values import List, Map

__mesh_preemptible__ = True


def get_indexed(collection: Map | List, index: Any, zero: Any) -> Any:
    """Return `collection[index]`. See `get_or_zero` for `zero`."""
    if isinstance(collection, Map):
        return get_or_zero(collection, index, zero)
    return get(collection, index)
