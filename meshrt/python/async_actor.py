"""What an async function of Python's sees of the process that runs it."""

from __future__ import annotations

from collections import deque
from collections.abc import Iterable
from contextvars import ContextVar
from typing import Any, Final

import trio
from trio.lowlevel import Abort, current_task, reschedule, wait_task_rescheduled

from meshrt.process.core.pid import Pid
from meshrt.process.core.process import Process
from meshrt.process.core.scheduler import scheduler
from meshrt.python.dynamic_convert import plain
from meshrt.python.pid_handle import PidHandle, to_pid

PROCESS: Final[ContextVar[Process]] = ContextVar("mesh process")


class _Inbox(deque[Any]):
    """A mailbox that wakes the Trio task that waits for it."""

    task: trio.lowlevel.Task | None = None

    def append(self, message: Any) -> None:
        super().append(message)
        self._wake()

    def extend(self, messages: Iterable[Any]) -> None:
        super().extend(messages)
        self._wake()

    def _wake(self) -> None:
        task, self.task = self.task, None
        if task is not None:
            # As long as it waits for nothing but messages it does not keep the program alive.
            scheduler.operations += 1
            reschedule(task)


async def receive() -> Any:
    """The next message for the process whose code this is, as Python has such values. Processes in
    it are objects to `send` to."""
    process = PROCESS.get()
    inbox = process.mailbox
    if inbox.__class__ is not _Inbox:
        inbox = process.mailbox = _Inbox(inbox)
    while not inbox:
        inbox.task = current_task()
        scheduler.operations -= 1
        scheduler.wake()

        def leave(_cancel: object) -> Abort:
            inbox.task = None
            scheduler.operations += 1
            return Abort.SUCCEEDED

        await wait_task_rescheduled(leave)
    return plain(inbox.popleft(), PidHandle)


def send(pid: PidHandle | Pid, message: Any) -> None:
    """Put a message into the mailbox of a process, from any thread that runs the program's
    processes or has been given the process by them."""
    (pid if isinstance(pid, PidHandle) else PidHandle(to_pid(pid))).send(message)
