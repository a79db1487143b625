"""Mailbox size warnings.

With `MESH_MAILBOX_WARN=n`, a warning is logged once for each process whose mailbox reaches `n`
messages. This replaces `Process.send` for the duration of the run, so it is free when disabled.
"""

from collections import deque
from typing import Any, Final

from meshrt.process.core.mailbox import CLOSED, EMPTY
from meshrt.process.core.process import Process
from meshrt.process.core.run_state import RunLocal
from meshrt.process.core.scheduler import ready
from meshrt.process.observe.interception import replace_delivery
from meshrt.process.observe.process_info import position
from meshrt.system import log

# The mailbox length at which to warn.
_limit: Final[RunLocal[int]] = RunLocal()


class WatchedMailbox(deque[Any]):
    """A mailbox that records whether its size has been reported."""

    __slots__ = ("warned",)

    def __init__(self) -> None:
        super().__init__()
        self.warned = False


def _send(self: Process, message: object) -> None:
    mailbox = self.mailbox
    if mailbox is CLOSED:
        self.record_drop()
        return
    if mailbox is EMPTY:
        mailbox = self.mailbox = WatchedMailbox()
    if self.waiting:
        self.waiting = False
        self.resume_value = message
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
    log.report("warning", "mesh.runtime", f"{process}{where} has {waiting} messages waiting")


def install(limit: int) -> None:
    """Warn of each mailbox that reaches `limit` messages, for the rest of the run."""
    _limit.value = limit
    replace_delivery(_send)
