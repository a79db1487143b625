"""Thread-safe pid handles for Python code."""

import threading
from collections.abc import Callable
from contextlib import suppress
from functools import partial
from typing import Any

import trio

from meshrt.process.core.dead_letters import send_from, sender_site
from meshrt.process.core.held_effects import held_messages, send_held
from meshrt.process.core.message_types import with_type
from meshrt.process.core.pid import Pid
from meshrt.process.core.process import Process
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.suspending import Suspending
from meshrt.python.conversion.convert import wrong
from meshrt.python.errors import Mismatch
lazy from meshrt.python.hosting.cluster_calls import in_cluster

_AMBIGUOUS = ("DateTime", "Json", "Message")


class PidHandle:
    """A handle through which Python code sends messages to a process.

    `convert` turns a Python value into a message, and raises `Mismatch` if the value does not have
    the process's message type, whose descriptor is `type_`. If Python code reads the mailbox,
    `message_types` collects the descriptor of `T` for each `Pid<T>` that the handle was passed as.
    """

    __slots__ = ("_convert", "_token", "_type", "message_types", "pid")

    mesh_address = True

    def __init__(self, pid: Pid, convert: Callable[[Any], Any], type_: Any = None) -> None:
        self.pid = pid
        self._type = type_
        self._convert = convert
        self.message_types: list[Any] | None = None
        self._token = scheduler.token

    def send(self, message: Any) -> None:
        """Send a message from any thread. Does nothing if the process has exited.

        With a global name, or in a client, this waits up to 5 seconds until the message is in the
        mailbox, and raises `MeshCallError` otherwise.
        """
        mesh_message = self._convert(message)
        if hasattr(self.pid, "is_python_actor") or is_ambiguous([self._type]):
            mesh_message = with_type(self.pid, mesh_message, self._type)
        is_in_scheduler = scheduler.token is not None and threading.get_ident() == scheduler.thread
        if self.pid.is_routed and not is_in_scheduler:
            _deliver(self.pid, mesh_message)
            return
        pid = self.pid
        if is_in_scheduler and held_messages() is not None:
            send_held(pid, mesh_message)
            return
        send: Callable[[object], None] = pid.send
        if pid.__class__ is not Process or not pid.number:
            send = partial(send_from, sender_site(), pid)
        if threading.get_ident() == scheduler.thread:
            scheduler.hooks.in_turn(send, mesh_message)
            return
        if self._token is None:
            return
        with suppress(trio.RunFinishedError):
            self._token.run_sync_soon(scheduler.post, lambda: send(mesh_message))

    def __eq__(self, other: object) -> bool:
        return other.__class__ is PidHandle and other.pid == self.pid

    def __hash__(self) -> int:
        return hash(self.pid)

    def __repr__(self) -> str:
        return str(self.pid)


def _deliver(pid: Any, message: object) -> None:
    in_cluster(lambda _result: None, Suspending(pid.deliver), None, (message,))


def is_ambiguous(types: list[Any]) -> bool:
    """Return whether descriptors mention a type that may have the class of `Int` or `String`."""
    return any(
        is_ambiguous(list(part)) if isinstance(part, tuple) else part in _AMBIGUOUS
        for part in types
    )


def to_pid(value: Any, message: Any = None) -> Pid:
    """Convert a pid or a `PidHandle` to a pid whose messages have the descriptor `message`.

    Raises `Mismatch` for any other value, and if Python could not tell the messages apart.
    """
    if isinstance(value, Pid):
        return value
    if not isinstance(value, PidHandle):
        wrong(value, "Pid")
    types = value.message_types
    if types is not None and message not in types:
        if types and is_ambiguous([message, *types]):
            raise Mismatch("a mailbox for DateTime or Json cannot receive another type as well")
        types.append(message)
    return value.pid
