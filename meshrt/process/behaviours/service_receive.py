"""Services with a `receive`, which take messages besides calls and casts."""

from __future__ import annotations

from meshrt.process.behaviours.service import Service
from meshrt.process.core.mailbox import EXIT
from meshrt.process.core.pid import Pid
from meshrt.process.core.reason import Reason


class ReceivingService(Service):
    """A service that takes messages: `other(process, state, message)` is iterated for each that is
    no request, and gives the new state."""

    __slots__ = ()

    def exit_message(self, sender: Pid, reason: Reason, linked: bool) -> object:
        """What an exit signal becomes when a process of the service traps exits: as for an
        actor."""
        return (EXIT, sender, reason.text)
