"""Run-time lookup of the functions that the compiler has marked as portable to a worker."""

from collections.abc import Callable
from types import CodeType, FunctionType
from typing import Any, Final

from meshrt.process.core.suspending import Suspending

# `inspect.CO_NESTED`: the code flag of a nested function.
_NESTED: Final = 0x10

# Keyed by identity, because equal code in two modules may call different functions. Each entry
# references the code object, so that its ID is not reused.
_portability_cache: dict[int, tuple[CodeType, bool]] = {}


def is_portable(function: Callable[..., Any]) -> bool:
    """Return whether a function value behaves the same in a worker OS process."""
    if function.__class__ is Suspending:
        function = function.generator
    if function.__class__ is not FunctionType:
        return False
    code = function.__code__
    cache_entry = _portability_cache.get(id(code))
    if cache_entry is None:
        marks = function.__globals__.get("__mesh_portable__", ())
        line = -code.co_firstlineno if code.co_flags & _NESTED else code.co_firstlineno
        parameters = code.co_varnames[: code.co_argcount + code.co_kwonlyargcount]
        marked = (line, *parameters) in marks
        cache_entry = _portability_cache[id(code)] = code, marked
    return cache_entry[1]
