"""`send` and `receive` for async Python functions that run as Mesh processes."""

from contextvars import ContextVar
from typing import Any, Final

import trio
from trio.lowlevel import Abort, current_task, reschedule, wait_task_rescheduled

from meshrt.process.behaviours.bounded_mailbox import BoundedMailbox
from meshrt.process.core.message_types import TypedMessage
from meshrt.process.core.pid import Pid
from meshrt.process.core.process import Process
from meshrt.process.core.scheduler import scheduler
from meshrt.python.conversion.marshalling import MESSAGE, handle_of, to_python
from meshrt.python.conversion.pid_handle import PidHandle, is_ambiguous, to_pid

PROCESS: Final[ContextVar[Process]] = ContextVar("mesh process")

MESSAGE_TYPES: Final[ContextVar[list[Any]]] = ContextVar("mesh message types")
"""The `PidHandle.message_types` of a process that Python code has started."""


class _Inbox(BoundedMailbox):
    """A mailbox that wakes the Trio task that is waiting for a message."""

    task: trio.lowlevel.Task | None = None

    def append(self, message: Any) -> None:
        super().append(message)
        task, self.task = self.task, None
        if task is not None:
            # The task did not count as a pending operation while it only waited for messages.
            scheduler.operations += 1
            reschedule(task)


async def receive() -> Any:
    """Wait for the next message of the current process, and return it as a Python value.

    Pids in the message become handles that can be passed to `send`.
    """
    process = PROCESS.get()
    inbox = process.mailbox
    if inbox.__class__ is not _Inbox:
        inbox = process.mailbox = _Inbox(process)
    while not inbox:
        inbox.task = current_task()
        scheduler.operations -= 1
        scheduler.wake()

        def leave(_cancel: object) -> Abort:
            inbox.task = None
            scheduler.operations += 1
            return Abort.SUCCEEDED

        await wait_task_rescheduled(leave)
    return read_message(process, inbox.popleft(), MESSAGE_TYPES.get([]))


def read_message(process: Pid, message: Any, types: list[Any]) -> Any:
    """Convert a message of a process whose handle has these `message_types`.

    Raises `Mismatch` if neither the sender nor the handle has supplied a type that is needed.
    """
    type_: Any = MESSAGE if hasattr(process, "has_ambiguous_messages") else None
    if isinstance(message, TypedMessage):
        message, type_ = message.content, message.type
        if type_ != MESSAGE:
            return to_python(message, type_)
    if types and None not in types:
        type_ = types[0] if is_ambiguous(types) else None
    return to_python(message, type_)


def send(pid: PidHandle | Pid, message: Any) -> None:
    """Send a message to a process.

    Call this from the scheduler's thread, or from any thread that has received the pid from Mesh
    code.
    """
    (pid if isinstance(pid, PidHandle) else handle_of(to_pid(pid))).send(message)
