"""Copying of values that cross a thread boundary.

Versions of a persistent collection share mutable internals, which are not thread-safe. A value that
contains a collection is therefore copied. Other values, including Python objects, are shared.
"""

from __future__ import annotations

from _operator import is_

from meshrt.values.containers import container_of
from meshrt.values.structural import LEAVES

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any


def copy_for_thread(value: Any) -> Any:
    """Return an equal Mesh value that shares no collection with `value`.

    An opaque library value that holds collections provides the method `mesh_copy(copy_part)`.
    """
    return value if value.__class__ in LEAVES else _copy(value, {})


def _copy(value: Any, copies: dict[int, Any]) -> Any:
    # `copies` keeps the cost linear if a value contains the same part many times.
    if id(value) in copies:
        return copies[id(value)]
    cls = value.__class__
    container = container_of(cls)
    if container is None:
        return value.mesh_copy(copy_for_thread) if hasattr(cls, "mesh_copy") else value
    parts = [
        part if part.__class__ in LEAVES else _copy(part, copies) for part in container.parts(value)
    ]
    can_share = not container.item_size and all(map(is_, parts, container.parts(value)))
    copy = copies[id(value)] = value if can_share else container.rebuild(cls, parts)
    return copy
