"""Instruments that cost something and are off unless the environment asks for them.

`MESH_CRASH=full`: each mailbox keeps the last message that its process looked at, for the
report of a failure. `MESH_MAILBOX_WARN=n`: a process in whose mailbox `n` messages wait is
reported, once.

They replace `Process.send` while a program runs, so that without them sending costs nothing
more.
"""

from __future__ import annotations

import os
from collections import deque
from typing import Any, Final

from meshrt.process.core.mailbox import CLOSED, EMPTY
from meshrt.process.core.process import Process
from meshrt.process.core.run_state import RunLocal
from meshrt.process.core.scheduler import ready
from meshrt.process.observe.interception import replace_delivery
from meshrt.process.observe.process_info import position
from meshrt.system.stdio import write_error

# The mailbox length at which to warn.
_limit: Final[RunLocal[int]] = RunLocal()


class WatchedMailbox(deque[Any]):
    """A mailbox that remembers: `last` is the message looked at last, once there is one."""

    __slots__ = ("last", "warned")

    last: Any

    def __init__(self) -> None:
        super().__init__()
        self.warned = False

    def popleft(self) -> Any:
        self.last = message = super().popleft()
        return message


def _send(self: Process, message: object) -> None:
    mailbox = self.mailbox
    if mailbox is CLOSED:
        return
    if mailbox is EMPTY:
        mailbox = self.mailbox = WatchedMailbox()
    if self.waiting:
        self.waiting = False
        self.out = mailbox.last = message
        ready(self)
        return
    mailbox.append(message)
    limit = _limit.value
    if limit is not None and self.unread >= limit and not mailbox.warned:
        mailbox.warned = True
        _warn(self)


def _warn(process: Process) -> None:
    function, file, line = position(process)
    where = f" in {function} at {file}:{line}" if function else ""
    waiting = process.unread
    write_error(f"Mesh warning: {process}{where} has {waiting} messages waiting\n", report=True)


def install() -> None:
    """Enable the instruments that the environment asks for, until the run ends."""
    limit = os.environ.get("MESH_MAILBOX_WARN", "")
    _limit.value = int(limit) if limit.isdecimal() and int(limit) > 0 else None
    if _limit.value is not None or os.environ.get("MESH_CRASH") == "full":
        replace_delivery(_send)
