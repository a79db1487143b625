"""Copying of values that cross a thread boundary.

Versions of a persistent collection share mutable internals, which are not thread-safe. A value that
contains a collection is therefore copied, and so is a Mesh function that captures one. Other values
are shared, including Python's functions and objects, iterators and routers.
"""

from __future__ import annotations

from _operator import is_
from functools import partial
from types import CellType, FunctionType

from meshrt.process.core.suspending import Suspending
from meshrt.values.containers import container_of
from meshrt.values.structural import LEAVES

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Iterable
    from typing import Any


def copy_for_thread(value: Any) -> Any:
    """Return an equivalent Mesh value that shares no collection with `value`.

    Only the thread that uses the collections of `value` may call this. An opaque library value that
    holds collections provides the method `mesh_copy(copy_part)`.
    """
    return value if value.__class__ in LEAVES else _copy(value, {}, set())


def _copy(value: Any, copies: dict[int, Any], holders: set[int]) -> Any:
    """Copy a part of a value. The other arguments keep the cost linear, and are keyed by `id`.

    `copies` has the result for each visited part. `holders` has parts that reach a collection.
    """
    if id(value) in copies:
        return copies[id(value)]
    cls = value.__class__
    container = container_of(cls)
    if container is None:
        if hasattr(cls, "mesh_copy"):
            return value.mesh_copy(copy_for_thread)
        return _copy_function(value, copies, holders) if _is_mesh_function(value) else value
    parts = [
        part if part.__class__ in LEAVES else _copy(part, copies, holders)
        for part in container.parts(value)
    ]
    can_share = not container.item_size and all(map(is_, parts, container.parts(value)))
    constructor = getattr(value, "mesh_constructor", cls)
    copy = copies[id(value)] = value if can_share else container.rebuild(constructor, parts)
    return copy


def _is_mesh_function(value: Any) -> bool:
    """Return whether `value` is a function that the compiler generated, or wraps one."""
    cls = value.__class__
    if cls is FunctionType:
        return "__mesh__" in value.__globals__ or "__mesh_bindings__" in value.__globals__
    if cls is Suspending:
        return _is_mesh_function(value.generator)
    return cls is partial and _is_mesh_function(value.func)


def _copy_function(function: Any, copies: dict[int, Any], holders: set[int]) -> Any:
    # A recursive closure captures itself, so its copy must exist before its parts are copied. A
    # search therefore decides in advance whether the function needs a copy.
    visited: dict[int, Any] = {}
    if not _reaches_collection(function, visited, copies, holders):
        copies.update(visited)
        return function

    def copy_part(part: Any) -> Any:
        return _copy(part, copies, holders)

    def copy_keywords(keywords: dict[str, Any]) -> dict[str, Any]:
        return {name: copy_part(part) for name, part in keywords.items()}

    if function.__class__ is Suspending:
        return copies.setdefault(id(function), Suspending(copy_part(function.generator)))
    if function.__class__ is partial:
        arguments, keywords = copy_part(function.args), copy_keywords(function.keywords)
        applied = partial(copy_part(function.func), *arguments, **keywords)
        return copies.setdefault(id(function), applied)
    cells = function.__closure__ or ()
    new_cells = tuple([CellType() if _is_bound(cell) else cell for cell in cells])
    copy = FunctionType(function.__code__, function.__globals__, function.__name__, None, new_cells)
    copies[id(function)] = copy
    copy.__qualname__, copy.__annotations__ = function.__qualname__, function.__annotations__
    for cell, new_cell in zip(cells, new_cells, strict=True):
        if new_cell is not cell:
            new_cell.cell_contents = copy_part(cell.cell_contents)
    copy.__defaults__ = copy_part(function.__defaults__)
    copy.__kwdefaults__ = function.__kwdefaults__ and copy_keywords(function.__kwdefaults__)
    return copy


def _reaches_collection(
    value: Any, visited: dict[int, Any], copies: dict[int, Any], holders: set[int]
) -> bool:
    """Return whether `value` is, contains or captures a collection. Add its parts to `visited`."""
    key, cls = id(value), value.__class__
    if key in copies:
        return copies[key] is not value
    if cls in LEAVES or key in visited:
        return False
    container = container_of(cls)
    if key in holders or hasattr(cls, "mesh_copy") or (container and container.item_size):
        return True
    visited[key] = value
    for part in container.parts(value) if container else _captured_values(value):
        if _reaches_collection(part, visited, copies, holders):
            holders.add(key)
            return True
    return False


def _captured_values(value: Any) -> Iterable[Any]:
    """Return the values that a Mesh function captures. Any other value has none."""
    if not _is_mesh_function(value):
        return ()
    if value.__class__ is Suspending:
        return (value.generator,)
    if value.__class__ is partial:
        return (value.func, *value.args, *value.keywords.values())
    variables = [cell.cell_contents for cell in value.__closure__ or () if _is_bound(cell)]
    # A closure in a loop captures the values of its iteration as defaults.
    return (*variables, *(value.__defaults__ or ()), *(value.__kwdefaults__ or {}).values())


def _is_bound(cell: CellType) -> bool:
    """Return whether the enclosing function has assigned a captured variable yet."""
    try:
        cell.cell_contents  # noqa: B018 - an empty cell raises
    except ValueError:
        return False
    return True
