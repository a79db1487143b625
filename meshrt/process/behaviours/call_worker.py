"""Call workers: processes that run a single function while the caller waits for the result."""

from __future__ import annotations

from meshrt.process.core.mailbox import EXIT
from meshrt.process.core.pid import Pid
from meshrt.process.core.reason import Reason


class CallWorker:
    """The role of a call worker. `caller` is the waiting process, which may be on another node."""

    __slots__ = ("caller",)

    def __init__(self, caller: Pid) -> None:
        self.caller = caller

    def exit_message(self, sender: Pid, reason: Reason, linked: bool) -> object:
        """Convert a trapped exit signal to a message."""
        return (EXIT, sender, reason.text)
