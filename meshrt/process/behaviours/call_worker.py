"""What a process is that runs one function for another process, which waits for the result."""

from __future__ import annotations

from meshrt.process.core.mailbox import EXIT
from meshrt.process.core.pid import Pid
from meshrt.process.core.reason import Reason


class CallWorker:
    """The role of such a process. `caller` is the other one, of this or another node."""

    __slots__ = ("caller",)

    def __init__(self, caller: Pid) -> None:
        self.caller = caller

    def exit_message(self, sender: Pid, reason: Reason, linked: bool) -> object:
        """What an exit signal becomes when the process traps exits."""
        return (EXIT, sender, reason.text)
