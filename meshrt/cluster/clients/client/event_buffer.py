"""The bounded buffer between the source of a subscription and its readers, in any threads."""

import threading
from collections import deque
from collections.abc import Callable
from concurrent.futures import Future, InvalidStateError
from contextlib import suppress
from typing import Any, Final, NamedTuple

from meshrt.process.behaviours.group_relay import TOO_SLOW
from meshrt.values.panic import Panic

CAPACITY: Final = 100_000
"""The unread messages of a client's subscription to a group. In Python, `subscribe(capacity=…)`
changes it.

Limit (clients, messages): Further messages are dropped. Python raises `MessagesMissed` at the gap,
and a Mesh client logs a warning.
"""

MAX_BYTES: Final = 16 << 20
"""The size of the unread messages of a client's subscription to a group.

Limit (clients, bytes): Further messages are dropped, and the subscription reports a gap.
"""


class Gap(NamedTuple):
    """The place of lost messages."""

    reason: str


class EventBuffer:
    """A queue of messages and gaps. When it is full, it drops messages until it is half empty.

    Attributes:
        has_joined: Whether the source has been a member of the group.
        rejoin_reason: The reason for the gap that precedes a further join.
        is_ended: Whether no further message will arrive.
        failure: The reason why the source has ended, or None.
        cancel: A function that stops the source. It takes no lock, so a finalizer may call it.
        is_connected: A function that returns whether the source has a connection, if it needs one.
    """

    def __init__(self, capacity: int = CAPACITY) -> None:
        self._capacity = capacity
        self._lock = threading.Lock()
        self._items: deque[tuple[Any, int]] = deque()
        self._count = self._bytes = 0
        self._is_dropping = False
        self._waiters: list[Future[None]] = []
        self.has_joined = self.is_ended = False
        self.rejoin_reason = "the client has reconnected"
        self.failure: Panic | None = None
        self.cancel: Callable[[], object] = lambda: None
        self.is_connected: Callable[[], bool] = lambda: True

    def put(self, message: object, size: int = 0) -> None:
        """Append a message of `size` bytes, or a gap if there is no room."""
        with self._lock:
            share = 2 if self._is_dropping else 1
            self._is_dropping = (
                self._count * share >= self._capacity or self._bytes * share >= MAX_BYTES
            )
            if self._is_dropping:
                self._append_gap(TOO_SLOW)
            elif not self.is_ended:
                self._items.append((message, size))
                self._count += 1
                self._bytes += size
        self._wake()

    def notify(self, reason: str | None) -> None:
        """Record a gap, or with None that the source has joined the group."""
        if reason is None and not self.has_joined:
            self.has_joined = True
            return
        with self._lock:
            self._append_gap(reason or self.rejoin_reason)
        self._wake()

    def _append_gap(self, reason: str) -> None:
        if not (self.is_ended or (self._items and self._items[-1][0].__class__ is Gap)):
            self._items.append((Gap(reason), 0))

    def end(self, failure: Panic) -> None:
        """Record that the source has ended. The buffered messages stay readable."""
        with self._lock:
            if not self.is_ended:
                self.failure, self.is_ended = failure, True
        self._wake()

    def close(self) -> None:
        """Stop the source, and discard the buffered messages."""
        with self._lock:
            self.failure, self.is_ended = None, True
            self._items.clear()
        self.cancel()
        self._wake()

    def take(self) -> Any:
        """Remove and return the oldest message or `Gap`. Raises IndexError if there is none."""
        with self._lock:
            item, size = self._items.popleft()
            if item.__class__ is not Gap:
                self._count -= 1
            self._bytes -= size
        return item

    def readable(self) -> Future[None]:
        """Return a future that is done when the buffer has an item or has ended."""
        future: Future[None] = Future()
        with self._lock:
            if self._items or self.is_ended:
                future.set_result(None)
            else:
                self._waiters = [*(other for other in self._waiters if not other.done()), future]
        return future

    def _wake(self) -> None:
        if self._waiters:
            with self._lock:
                waiters, self._waiters = self._waiters, []
            for waiter in waiters:
                # The reader may have cancelled its wait.
                with suppress(InvalidStateError):
                    waiter.set_result(None)
