"""Types of the messages that Python code reads.

A `DateTime` is an `int` and a `Json` is a `str`, so only the sender knows what they are. If a
message may have one outside of a declared field, the sender therefore attaches the descriptor of
its type (`meshrt.python.marshalling`). Mesh code never receives such a message.
"""

from __future__ import annotations

from collections.abc import Callable
from typing import Any, Final, TypeVar

from meshrt.process.core.pid import Pid
from meshrt.process.core.process import Process

F = TypeVar("F", bound=Callable[..., Any])

HAS_PYTHON_ACTORS: Final[set[bool]] = set()
"""A flag for emitted code, which is empty unless Python code may read a mailbox."""


class TypedMessage:
    """A message with the descriptor of its type."""

    __slots__ = ("content", "type")

    def __init__(self, content: object, type_: object) -> None:
        self.content = content
        self.type = type_

    def mesh_copy(self, copy_part: Callable[[Any], Any]) -> TypedMessage:
        """Return a copy for another thread."""
        return TypedMessage(copy_part(self.content), self.type)


def python_actor(entry: F) -> F:
    """Mark an entry point for `spawn_entry` whose mailbox is read only by Python code."""
    entry.mesh_prepare = lambda process: setattr(process, "is_python_actor", True)  # type: ignore[attr-defined]
    HAS_PYTHON_ACTORS.add(True)
    return entry


def with_type(pid: Pid, message: object, type_: object) -> object:
    """Return the object to send to `pid` for a message with the descriptor `type_`."""
    if hasattr(pid, "is_python_actor"):
        return TypedMessage(message, type_)
    mark_ambiguous(pid)
    return message


def mark_ambiguous(pid: Pid) -> Pid:
    """Record that `pid` may get a `DateTime` or `Json` without its type, and return it."""
    if isinstance(pid, Process):
        pid.has_ambiguous_messages = True
    return pid
