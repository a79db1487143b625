"""Types of the messages that Python code reads.

A `DateTime` is an `int` and a `Json` is a `str`, so only the sender knows what they are. If a
message may have one outside of a declared field, the sender therefore attaches the descriptor of
its type (`meshrt.python.conversion.marshalling`). The descriptor travels to the node of the
receiver. Mesh code never receives such a message.
"""

from collections.abc import Callable
from typing import Any, Final

from meshrt.process.core.pid import Pid
from meshrt.process.core.process import Process
from meshrt.process.core.run_state import per_run
from meshrt.process.core.scheduler import scheduler

HAS_AMBIGUOUS: Final[set[bool]] = per_run(set())
"""A flag for emitted code, which is empty until `mark_ambiguous` has marked a process."""

_MAX_DEPTH: Final = 32


class TypedMessage:
    """A message with the descriptor of its type."""

    __slots__ = ("content", "type")

    def __init__(self, content: object, type_: object) -> None:
        self.content = content
        self.type = type_


def python_actor[F: Callable[..., Any]](entry: F) -> F:
    """Mark an entry point for `spawn_entry` whose mailbox is read only by Python code."""
    entry.mesh_prepare = lambda process: setattr(process, "is_python_actor", True)  # type: ignore[attr-defined]
    return entry


def with_type(pid: Pid, message: object, type_: object) -> object:
    """Return the object to send to `pid` for a message with the descriptor `type_`."""
    if hasattr(pid, "is_python_actor") or not isinstance(pid, Process):
        return TypedMessage(message, type_)
    mark_ambiguous(pid, type_)
    return message


def without_type(message: object) -> object:
    """Return the plain message in a result of `with_type`."""
    return message.content if isinstance(message, TypedMessage) else message


def portable(type_: object, depth: int = 0) -> object:
    """Return a descriptor to send to a peer, or to use for one that a peer has sent.

    It has no functions, and names no module to import. Excessive nesting becomes an unknown type.
    """
    if not isinstance(type_, tuple):
        return type_ if isinstance(type_, str) else None
    if depth == _MAX_DEPTH:
        return "Message"
    is_local = type_[:1] in ((), ("Custom",), ("Object",))
    return None if is_local else tuple([portable(part, depth + 1) for part in type_])


def mark_ambiguous(pid: Pid, type_: object) -> Pid:
    """Return `pid`, which will get messages without their descriptor `type_`, unless it is None."""
    if type_ and isinstance(pid, Process):
        pid.has_ambiguous_messages = True
        HAS_AMBIGUOUS.add(True)
    return pid


def forwarded_type(receiver: Process | None = None) -> str | None:
    """Return the descriptor for a value that the running process has received without a type.

    A closure can run in another process, so it also passes the `receiver` that has created it.
    """
    mark = "has_ambiguous_messages"
    return "Message" if hasattr(scheduler.running, mark) or hasattr(receiver, mark) else None
