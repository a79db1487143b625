"""Entry points of processes: the adapter for plain functions, and the code that an entry runs."""

from __future__ import annotations

from collections.abc import Callable
from types import CodeType
from typing import Any


def call_plain(_process: object, function: Callable[..., Any], *arguments: Any) -> Any:
    """Call a function that does not take the process as its first argument."""
    return function(*arguments)


def code_of(entry: Callable[..., Any], arguments: tuple[Any, ...]) -> CodeType | None:
    """Return the Mesh code that a process with this entry and these arguments runs. Return None
    for a library function."""
    if entry is call_plain:
        entry = arguments[0]
    # Unwrap a `Suspending`, whose module is above this one.
    entry = getattr(entry, "generator", entry)
    if "__mesh__" not in getattr(entry, "__globals__", ()):
        return None
    return entry.__code__
