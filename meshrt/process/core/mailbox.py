"""Mailboxes: the FIFO queues of unread messages.

Most messages are handed directly to a waiting process. A process therefore starts with `EMPTY`, a
shared empty tuple, and allocates a deque (600 bytes) only when a message must be queued. The deque
is not subclassed by default, because that would slow down its method calls. A process that has
exited has the mailbox `CLOSED`, which discards messages.

A selective receive pops messages until one matches, and then restores the others in order. It does
not scan the deque in place, because indexing into a deque takes linear time. A process that
skips many messages gets an `indexed_mailbox`.
"""

from collections import deque
from typing import Any, Final


class Signal:
    """The base of a behaviour's control messages, which even a full mailbox accepts."""

    __slots__ = ()


class Skipped(list[Any]):
    """The messages that a selective `receive` has set aside.

    Generated code holds the list in a local variable. A mailbox that must see later additions
    therefore changes the class of the list, which a plain `list` does not allow.
    """

    __slots__ = ()


class CustomMailbox(deque[Any]):
    """A mailbox that keeps track of skipped messages."""

    def on_skip(self, skipped: Skipped) -> None:
        """Handle the message that a selective `receive` has just added to `skipped`."""


class _Closed(tuple[Any, ...]):
    """A mailbox that is always empty.

    It has no `append`, so that `Process.send` detects the null pid outside of its fast path.
    """

    __slots__ = ()

    def extend(self, messages: object) -> None:
        """Discard `messages`."""


EMPTY: Final[tuple[Any, ...]] = ()
CLOSED: Final = _Closed()
