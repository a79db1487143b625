"""Reply addresses: pids that pass one message to a waiting caller, like Erlang's aliases.

An address is a `Process` without code, so sends, monitors and links need no special case, on this
node or on others. It is in `ADDRESSES` and not in `PROCESSES`. It is therefore never listed, and
does not keep the program alive.

It exits with the reason `normal` when it gets the reply, and with `shutdown` when the caller stops
waiting. Neither reason crashes a linked process.
"""

from typing import Any, Final, Protocol
lazy from collections.abc import Generator

from meshrt.process.core.dead_letters import record_dead_letter
from meshrt.process.core.instrument import preemption_point
from meshrt.process.core.mailbox import CLOSED
from meshrt.process.core.pid import Pid
from meshrt.process.core.process import ADDRESSES, NAMES, OBSERVERS, Process
from meshrt.process.core.reason import NORMAL, SHUTDOWN, Reason
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.spawning import reserve_number
from meshrt.values.failure import NO_PROCESS, Cause, Failure

_initialize: Final = Process.__init__


class Waiter(Protocol):
    """A request that awaits its reply. `caller` is None if the caller is not a local process."""

    caller: Process | None

    def answer(self, value: object, /) -> None:
        """Pass the reply to the caller."""

    def on_exit(self, reason: Reason, /) -> None:
        """Fail the request, because a process that should have replied has exited."""


class ReplyAddress(Process):
    """A pid that passes its first message to `waiter`, which is None once the address has exited.

    An exit signal that would terminate a process, or the exit of a process that the address
    watches, fails the request instead.
    """

    __slots__ = ("waiter",)

    def __init__(self, waiter: Waiter, number: int | None = None) -> None:
        if number is None:
            number = reserve_number()
        _initialize(self, number, None)
        self.waiter: Waiter | None = waiter
        ADDRESSES[number] = self

    @preemption_point
    def send(self, message: object) -> None:
        waiter = self.waiter
        if OBSERVERS:
            for observer in OBSERVERS:
                observer.reply_sent(self, message, waiter.caller if waiter else None)
        if waiter is not None:
            self.expire(NORMAL)
            waiter.answer(message)

    def send_all(self, messages: tuple[Any, ...]) -> None:
        for message in messages:
            self.send(message)

    def expire(self, reason: Reason = SHUTDOWN) -> None:
        """Exit with `reason`, without telling the waiter. Further calls do nothing."""
        if self.waiter is None:
            return
        self.waiter = None
        self.mailbox = CLOSED
        self.exit_reason = reason
        ADDRESSES.pop(self.number, None)
        timers = scheduler.timers.by_receiver
        if (
            self._monitors is not None
            or self._links is not None
            or self._callbacks is not None
            or (NAMES.held and self in NAMES.held)
            or (timers and self in timers)
        ):
            # The sender may be iterating over a table that `close` changes, such as a group.
            scheduler.post(self.close)

    def interrupt(self, reason: Reason) -> None:
        if (waiter := self.waiter) is not None:
            self.expire()
            waiter.on_exit(reason)

    def down(self, ref: int, target: Pid, reason: Reason) -> None:
        self.interrupt(reason)

    def cast(self, handler: tuple[str, str, str], arguments: tuple[Any, ...]) -> None:
        if self.alive:
            record_dead_letter(self, "wrong_service")

    def call(
        self, me: Pid, handler: tuple[str, str, str], arguments: tuple[Any, ...], ms: int | None
    ) -> Generator[Any, Any, tuple[Any, Failure | None]]:
        yield from ()
        if not self.alive:
            return None, NO_PROCESS
        return None, Failure(Cause.NO_SERVICE, "the process is not a service")
