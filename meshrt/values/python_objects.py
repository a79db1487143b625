"""Panics for exceptions that the special methods of Python objects raise."""

import sys
lazy from collections.abc import Callable
lazy from types import FrameType
lazy from typing import Any

from meshrt.values.panic import Panic

# The runtime modules that use values as keys of Python dicts and sets.
_HASHING = ("meshrt.values.", *(f"meshrt.std.{name}" for name in ("iter", "list", "map", "set")))

# The number of values that `_holds_object` examines.
_SEARCH_LIMIT = 10_000


def object_panic(operation: str, value: object, failure: Exception) -> Exception:
    """Return the exception to raise when `operation` on the Python object `value` raised
    `failure`.

    Converting it to a panic ensures that it is not reported as an internal error, and that a
    `StopIteration` does not silently terminate a loop in the runtime.
    """
    if isinstance(failure, Panic | RecursionError | MemoryError):
        return failure
    cause = f"{type(failure).__name__}: {failure}"
    panic = Panic(f"{operation} a Python `{type(value).__name__}` raised {cause}")
    panic.__cause__ = failure
    return panic


def object_text(value: object, convert: Callable[[object], str] = str) -> str:
    """Return `convert(value)` for a Python object. Panics if that raises."""
    try:
        return convert(value)
    except Exception as failure:
        raise object_panic("printing", value, failure)  # noqa: B904 - the cause is already set


def is_from_key(failure: BaseException, frames: list[FrameType]) -> bool:
    """Return whether `failure` comes from a Python object that the runtime used as a key.

    `frames` are those below the innermost frame of generated code. Dicts call `__hash__` and
    `__eq__` too often to guard each call, and methods written in C leave no frame. This function
    therefore searches the local variables of the runtime's frames for such an object.
    """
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
