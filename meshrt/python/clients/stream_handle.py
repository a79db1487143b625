"""Typed streams of workflows for Python code."""

from collections.abc import Callable
from dataclasses import dataclass, field
from typing import Any

from meshrt.python.conversion.convert import to_typed_name
from meshrt.values.structs.workflows import Stream


@dataclass(frozen=True, slots=True, repr=False)
class StreamHandle[T]:
    """A `Stream<T>`. `to_mesh` checks and converts a Python value, and `to_python` reverses it."""

    stream: Stream
    to_mesh: Callable[[T], Any] = field(compare=False)
    to_python: Callable[[Any], T] = field(compare=False)

    def __repr__(self) -> str:
        return str(self.stream)


@dataclass(frozen=True, slots=True)
class Reset:
    """The event that the `count` values before it are void, because their step runs again.

    `count` is positive. A reader that keeps the values in a list calls `del values[-count:]`.
    """

    count: int


def to_stream(value: Any, value_type: str | None) -> Any:
    """Return the `Stream` of a handle. Raises `Mismatch` if its type is not `value_type`."""
    stream = value.stream if isinstance(value, StreamHandle) else value
    return to_typed_name(stream, Stream, value_type)
