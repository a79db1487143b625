"""Which function values do the same in another process: the compiler has marked their code."""

from __future__ import annotations

from collections.abc import Callable
from types import CodeType, FunctionType
from typing import Any, Final

from meshrt.process.core.suspending import Suspending

# The flag of the code of a function inside another one.
_NESTED: Final = 0x10

# By the identity of the code, which is kept: equal code of two modules may call different
# functions.
_known: dict[int, tuple[CodeType, bool]] = {}


def is_portable(function: Callable[..., Any]) -> bool:
    """Whether a function value does the same in another process of the program."""
    if function.__class__ is Suspending:
        function = function.generator
    if function.__class__ is not FunctionType:
        return False
    code = function.__code__
    known = _known.get(id(code))
    if known is None:
        marks = function.__globals__.get("__mesh_portable__", ())
        line = -code.co_firstlineno if code.co_flags & _NESTED else code.co_firstlineno
        parameters = code.co_varnames[: code.co_argcount + code.co_kwonlyargcount]
        marked = (line, *parameters) in marks
        known = _known[id(code)] = code, marked
    return known[1]
