"""Indexing of a collection whose type is generic."""

lazy from typing import Any

from meshrt.std.list import get
from meshrt.values import List, Map

__mesh_preemptible__ = True


def get_indexed(collection: Map | List, index: Any) -> Any:
    """Return `collection[index]`. Panics for a missing key or an index that is out of bounds."""
    return collection[index] if isinstance(collection, Map) else get(collection, index)
