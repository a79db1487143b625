"""Services with a `receive` block, which handle ordinary messages as well as requests."""

from meshrt.process.behaviours.service import Service
from meshrt.process.core.pid import Pid
from meshrt.process.core.reason import Reason
from meshrt.process.core.system_messages import exit_message


class ReceivingService(Service):
    """A service that also handles ordinary messages.

    The generator function `other(process, state, message)` handles each message that is not a
    request, and returns the new state.
    """

    __slots__ = ()

    def exit_message(self, sender: Pid, reason: Reason, linked: bool) -> object:
        """Convert a trapped exit signal to the same message that an actor would receive."""
        return exit_message(sender, reason)
