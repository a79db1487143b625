"""Bounded mailboxes, which implement `Process.limit`.

Only a process with a limit gets this mailbox class, so sending to any other process costs nothing
extra. Local sends, inlined sends and messages from other nodes all end in `append`.

A message to a waiting process bypasses the mailbox. If a selective `receive` skips that message, it
counts towards the limit from then on, and `_BoundedSkipped` enforces the limit.

The same class counts the unread frames of sockets (`flow_control`). A socket limits these itself,
so a full mailbox never drops them. It also indexes the events of a subscriber that has fallen
behind (`unread_events`).
"""

from collections.abc import Iterable, Iterator
from math import inf
from time import monotonic
from typing import Any, Final

from meshrt.process.behaviours.flow_control import CountedMessages, Window
from meshrt.process.behaviours.service import Request, Server
from meshrt.process.behaviours.unread_events import UnreadEvents
from meshrt.process.core.mailbox import CustomMailbox, Signal, Skipped
from meshrt.process.core.process import OBSERVERS, Process, current
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.system_messages import SystemMessage
from meshrt.system import log
from meshrt.values.failure import MAILBOX_FULL

# The minimum time between two warnings about one mailbox, in seconds.
_LOG_INTERVAL: Final = 1.0


class BoundedMailbox(CustomMailbox):
    """A mailbox that rejects all but system messages while `limit` messages are unread.

    It takes over the messages of the current mailbox of `process`, and has no limit at first.

    Attributes:
        counted: The unread frames, or None if no socket has counted any.
        events: The index of the unread events, or None if no subscription has needed it.
        withdrawn: The number of withdrawn events that are still queued or skipped.
        dropped: The number of messages and casts that were dropped.
        warned: The same as in `mailbox_watch.WatchedMailbox`.
    """

    def __init__(self, process: Process) -> None:
        previous = process.plain_mailbox()
        super().__init__(previous)
        self.process = process
        self.limit: float = getattr(previous, "limit", inf)
        self.dropped: int = getattr(previous, "dropped", 0)
        self.warned: bool = getattr(previous, "warned", False)
        self.counted: CountedMessages | None = getattr(previous, "counted", None)
        self.events: UnreadEvents | None = getattr(previous, "events", None)
        self.withdrawn = 0
        self._next_warning = -inf
        # Whether the message that `receive` is examining came from this queue.
        self._popped = False

    def would_drop(self, message: object) -> bool:
        """Return whether a `send` of `message` would exceed the limit now."""
        process = self.process
        return not process.waiting and process.unread >= self.limit and not self._keeps(message)

    def append(self, message: Any) -> None:
        unread = len(self) + len(self.process.skipped) - self.withdrawn
        if unread >= self.limit and not self._keeps(message):
            self._reject(message)
            return
        if not len(self):
            self._popped = False
        super().append(message)
        if self.events is not None:
            self.events.add(message)

    def extend(self, messages: Iterable[Any]) -> None:
        for message in messages:
            self.append(message)

    def extendleft(self, messages: Iterable[Any]) -> None:
        super().extendleft(messages)
        if self.events is not None:
            self.events.restore()

    def __iter__(self) -> Iterator[Any]:
        self._compact()
        return super().__iter__()

    def __reversed__(self) -> Iterator[Any]:
        self._compact()
        return super().__reversed__()

    def remove(self, message: Any) -> None:
        self._compact()
        super().remove(message)

    def _compact(self) -> None:
        if self.events is not None and self is self.process.mailbox:
            self.events.compact()

    def popleft(self) -> Any:
        if self.events is None:
            message = super().popleft()
        elif len(self):
            self.events.take(message := super().popleft())
        else:
            # `receive` has seen a message and then yielded its turn, in which that was withdrawn.
            self.process.waiting = True
            return self.process.block()
        self._popped = True
        if self.counted is not None:
            self.counted.take(message)
        return message

    def on_skip(self, skipped: Skipped) -> None:
        """Drop the newest message if the one that was just skipped exceeds the limit."""
        skipped.__class__ = _BoundedSkipped
        if self.counted is not None:
            self.counted.skip(skipped[-1])
        if self.events is not None:
            self.events.skip(skipped[-1])
        was_queued, self._popped = self._popped, False
        if was_queued or self.process.unread <= self.limit or self._keeps(skipped[-1]):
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
            scheduler.post(lambda: message.fail(MAILBOX_FULL))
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


def unread_events(process: Process, event: SystemMessage) -> list[SystemMessage]:
    """Return the unread messages of `process` that equal the event `(tag, topic)`.

    The first call for a process that has unread messages takes linear time. Later ones do not.
    """
    return _events_of(process).find(event) if process.unread else []


def is_skipped(process: Process, message: SystemMessage) -> bool:
    """Return whether a selective `receive` has set aside a result of `unread_events`."""
    return _events_of(process).is_skipped(message)


def withdraw_events(process: Process, event: SystemMessage) -> bool:
    """Discard the result of `unread_events`, and return whether it had any messages."""
    if has_events := bool(unread_events(process, event)):
        _events_of(process).withdraw(event)
    return has_events


def _events_of(process: Process) -> UnreadEvents:
    mailbox = _bounded_mailbox(process)
    if mailbox.events is None:
        mailbox.events = UnreadEvents(process)
    return mailbox.events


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
