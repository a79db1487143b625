"""Bounded mailboxes, which implement `Process.limit`.

Only a process with a limit gets this mailbox class, so sending to any other process costs nothing
extra. Local sends, inlined sends and messages from other nodes all end in `append`.

A message to a waiting process bypasses the mailbox. If a selective `receive` skips that message, it
counts towards the limit from then on, and `_BoundedSkipped` enforces the limit.

The same class counts the unread frames of sockets (`flow_control`). A socket limits these itself,
so a full mailbox never drops them.
"""

from collections.abc import Iterable
from math import inf
from time import monotonic
from typing import Any, Final

from meshrt.process.behaviours.call_failure import OVERLOADED
from meshrt.process.behaviours.flow_control import CountedMessages, Window
from meshrt.process.behaviours.service import Request, Server
from meshrt.process.core.mailbox import CustomMailbox, Signal, Skipped
from meshrt.process.core.process import OBSERVERS, Process, current
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.system_messages import SystemMessage
from meshrt.system import log

# The minimum time between two warnings about one mailbox, in seconds.
_LOG_INTERVAL: Final = 1.0


class BoundedMailbox(CustomMailbox):
    """A mailbox that rejects all but system messages while `limit` messages are unread.

    It takes over the messages of the current mailbox of `process`, and has no limit at first.

    Attributes:
        counted: The unread frames, or None if no socket has counted any.
        dropped: The number of messages and casts that were dropped.
        warned: The same as in `mailbox_watch.WatchedMailbox`.
    """

    def __init__(self, process: Process) -> None:
        previous = process.mailbox
        super().__init__(previous)
        self.process = process
        self.limit: float = getattr(previous, "limit", inf)
        self.dropped: int = getattr(previous, "dropped", 0)
        self.warned: bool = getattr(previous, "warned", False)
        self.counted: CountedMessages | None = getattr(previous, "counted", None)
        self._next_warning = -inf
        # Whether the message that `receive` is examining came from this queue.
        self._popped = False

    def append(self, message: Any) -> None:
        if len(self) + len(self.process.skipped) >= self.limit and not self._keeps(message):
            self._reject(message)
            return
        if not len(self):
            self._popped = False
        super().append(message)

    def extend(self, messages: Iterable[Any]) -> None:
        for message in messages:
            self.append(message)

    def popleft(self) -> Any:
        message = super().popleft()
        self._popped = True
        if self.counted is not None:
            self.counted.take(message)
        return message

    def on_skip(self, skipped: Skipped) -> None:
        """Drop the newest message if the one that was just skipped exceeds the limit."""
        skipped.__class__ = _BoundedSkipped
        if self.counted is not None:
            self.counted.skip(skipped[-1])
        was_queued, self._popped = self._popped, False
        if was_queued or len(self) + len(skipped) <= self.limit or self._keeps(skipped[-1]):
            return
        for at, message in enumerate(reversed(self), 1):
            if not self._keeps(message):
                del self[-at]
                self._reject(message)
                return
        if len(skipped) > self.limit:
            self._reject(skipped.pop())

    def _keeps(self, message: object) -> bool:
        """Return whether the limit does not apply to `message`."""
        return _is_system(message) or (self.counted is not None and message in self.counted)

    def _reject(self, message: object) -> None:
        """Fail a call, or count and log a dropped message."""
        process = self.process
        if isinstance(message, Request) and message.handler.replies:
            assert isinstance(process.role, Server)
            process.role.forget(message)
            # A local caller starts to wait only after it has sent the request.
            scheduler.post(lambda: message.fail(OVERLOADED))
            return
        self.dropped += 1
        now = monotonic()
        if now >= self._next_warning:
            self._next_warning = now + _LOG_INTERVAL
            log.write(
                "warning",
                f"the mailbox of {process} is full (limit {self.limit}); "
                f"messages dropped so far: {self.dropped}",
                logger="mesh.runtime",
            )


class _BoundedSkipped(Skipped):
    """The skipped messages of a process with a limit. Only that process appends to the list."""

    __slots__ = ()

    def append(self, message: Any) -> None:
        super().append(message)
        current().mailbox.on_skip(self)


def _is_system(message: Any) -> bool:
    """Return whether `message` is a stop, an exit or comes from the runtime, and is never lost."""
    if isinstance(message, Request):
        return message.handler.ignores_limit or message.handler.is_control
    return isinstance(message, SystemMessage | Signal)


def set_limit(process: Process, limit: int) -> None:
    """Limit the unread messages of `process`, if it is alive. Queued messages are kept."""
    if process.alive:
        _bounded_mailbox(process).limit = limit


def send_counted(process: Process, message: object, window: Window, size: int) -> None:
    """Send a message that counts towards `window` until it is read, and that is never dropped."""
    if not process.alive:
        return
    mailbox = _bounded_mailbox(process)
    if mailbox.counted is None:
        mailbox.counted = CountedMessages(process)
    mailbox.counted.add(message, window, size)
    bypasses_mailbox = process.waiting
    process.send(message)
    if bypasses_mailbox:
        mailbox.counted.take(message)


def _bounded_mailbox(process: Process) -> BoundedMailbox:
    """Return the mailbox of a live process, after replacing it if it has another class."""
    if not isinstance(process.mailbox, BoundedMailbox):
        process.mailbox = BoundedMailbox(process)
        for observer in OBSERVERS:
            observer.mailbox_created(process)
        if isinstance(process.skipped, Skipped):
            # The process is in a selective `receive`, which holds on to this list.
            process.skipped.__class__ = _BoundedSkipped
    mailbox: BoundedMailbox = process.mailbox
    return mailbox
