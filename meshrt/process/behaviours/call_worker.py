"""Call workers: processes that run a single function while the caller waits for the result."""

from abc import ABC, abstractmethod

from meshrt.process.core.pid import Pid
from meshrt.process.core.reason import Reason
from meshrt.process.core.system_messages import EXIT, system_message


class CallWorker(ABC):
    """The base class for the role of a call worker."""

    __slots__ = ()

    @property
    @abstractmethod
    def caller(self) -> Pid:
        """The waiting process, which may be on another node."""

    def exit_message(self, sender: Pid, reason: Reason, linked: bool) -> object:
        """Convert a trapped exit signal to a message."""
        return system_message(EXIT, sender, reason.text)
