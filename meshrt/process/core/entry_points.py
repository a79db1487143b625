"""Process entry points: the adapter for non-suspending functions, and code lookup."""

from collections.abc import Callable
from types import CodeType
from typing import Any


def call_plain(_process: object, function: Callable[..., Any], *arguments: Any) -> Any:
    """Call a function that does not take the process as its first argument."""
    return function(*arguments)


def adapted_function(entry: Callable[..., Any]) -> Callable[..., Any]:
    """Return the function for an entry point of `FUNCTIONS`.

    The entry point of a non-suspending function is a generated lambda that drops the process.
    """
    if entry.__name__ != "<lambda>":
        return entry
    return entry.__globals__.get(entry.__code__.co_names[0], entry)  # type: ignore[no-any-return]


def code_of(entry: Callable[..., Any], arguments: tuple[Any, ...]) -> CodeType | None:
    """Return the Mesh code object that a process with this entry point and these arguments runs.

    Returns None for a standard library function.
    """
    function = function_of(entry, arguments)
    return None if function is None else function.__code__


def function_of(entry: Callable[..., Any], arguments: tuple[Any, ...]) -> Callable[..., Any] | None:
    """Return the function to which `code_of(entry, arguments)` belongs, or None."""
    if entry is call_plain and arguments:
        entry = arguments[0]
    # Unwrap a `Suspending`. Importing the class here would create an import cycle.
    entry = getattr(entry, "generator", entry)
    if "__mesh__" not in getattr(entry, "__globals__", ()):
        return None
    return entry
