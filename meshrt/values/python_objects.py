"""Panics for exceptions that the special methods of Python objects raise."""

from __future__ import annotations

import sys

from meshrt.values.panic import Panic

TYPE_CHECKING = False
if TYPE_CHECKING:
    from types import FrameType
    from typing import Any

# The library modules that use values as keys of Python dicts and sets.
_HASHING = ("meshrt.values.", *(f"meshrt.std.{name}" for name in ("iter", "list", "map", "set")))

# The number of values that `_holds_object` examines.
_SEARCH_LIMIT = 10_000


def object_panic(operation: str, value: object, failure: Exception) -> Exception:
    """Return the exception to raise when `operation` on the Python object `value` raised `failure`.

    As a panic, it cannot pass for a failure of Mesh itself, and a `StopIteration` cannot end a loop
    of the library."""
    if isinstance(failure, Panic | RecursionError | MemoryError):
        return failure
    cause = f"{type(failure).__name__}: {failure}"
    panic = Panic(f"{operation} a Python `{type(value).__name__}` raised {cause}")
    panic.__cause__ = failure
    return panic


def object_text(value: object) -> str:
    """Return `str(value)` for a Python object. Panics if that raises."""
    try:
        return str(value)
    except Exception as failure:
        raise object_panic("printing", value, failure)  # noqa: B904 - it has its cause


def is_from_key(failure: BaseException, frames: list[FrameType]) -> bool:
    """Return whether `failure` comes from a Python object that the library used as a key.

    `frames` are those below the innermost emitted frame. A dict calls `__hash__` and `__eq__` in
    too many places to guard each, and methods written in C leave no frame. So this function looks
    for such an object among the variables of the library."""
    if "meshrt.python" not in sys.modules:
        return False
    library = [f for f in frames if str(f.f_globals.get("__name__")).startswith(_HASHING)]
    if library and isinstance(failure, TypeError) and "unhashable type" in str(failure):
        return True
    return _holds_object([value for frame in library for value in frame.f_locals.values()])


def _holds_object(values: list[Any]) -> bool:
    """Return whether `values` contain, at any depth, a Python object with its own equality."""
    for value in values:
        cls: Any = type(value)
        if cls is tuple or cls is list:
            values += value[: max(_SEARCH_LIMIT - len(values), 0)]
        elif hasattr(cls, "mesh_parts"):
            values += cls.mesh_parts(value)[: max(_SEARCH_LIMIT - len(values), 0)]
        elif cls.__module__.partition(".")[0] not in ("builtins", "meshrt") and (
            cls.__eq__ is not object.__eq__ or cls.__hash__ is not object.__hash__
        ):
            return True
    return False
