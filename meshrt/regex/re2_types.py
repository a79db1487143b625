"""The types of RE2's binding. Only annotations use them, so no program loads this module."""

from typing import Any, Protocol

type Span = tuple[int, int]


class Compiled(Protocol):
    """A compiled pattern."""

    def Match(self, anchor: Any, text: bytes, start: int, stop: int) -> list[Span]: ...

    def ok(self) -> bool: ...

    def error(self) -> bytes: ...
