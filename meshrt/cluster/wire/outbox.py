"""The outbox: a batching buffer for small messages at the tail of a connection's queue.

Looking up the connection for a pid costs several times as much as encoding a small message. A pid
therefore caches the outbox of the connection that it last used, and appends to it directly while it
is open. The contents are sent as one `SendMany`.

The connection's writer opens the outbox when a message arrives while others are queued. It closes
the outbox when another kind of message is queued, before each write, when the outbox is full, and
when the connection closes. An open outbox is thus always the tail of a queue that is about to be
written, so appending needs no further bookkeeping.
"""

from collections.abc import Callable
from typing import Any, Final, NamedTuple

SMALL_TERM: Final = 1000
"""Only terms smaller than this many bytes enter an outbox.

Even inside three enclosing arrays, such a term cannot reach the decoder's nesting limit.
"""

MAX_MESSAGES: Final = 63
"""The maximum number of messages in an outbox.

This keeps it below 64 KiB, so it fits into one frame and backpressure is applied promptly.
"""


class Batch(NamedTuple):
    """The contents of a closed outbox.

    `receivers` alternates process numbers with message counts. `data` is the concatenation of
    `length` encoded terms.
    """

    creation: int
    receivers: list[int]
    length: int
    data: bytes


class Outbox:
    """A buffer of messages for processes on one incarnation of a node.

    `room` is the number of messages that may still be added, or 0 if the outbox is closed. To add a
    message, encode it with `pack` and check that it is smaller than `SMALL_TERM`. Then decrement
    `room`, call `turn` unless `to` is already the receiver, and call `add` with the bytes.
    """

    __slots__ = ("_numbers", "_starts", "_terms", "add", "creation", "pack", "room", "to")

    def __init__(self, pack: Callable[[Any], bytes]) -> None:
        self.pack = pack
        self.room = 0
        self.creation = 0
        self.to: object = None
        self._terms: list[bytes] = []
        self._numbers: list[int] = []
        self._starts: list[int] = []
        self.add = self._terms.append

    @property
    def size(self) -> int:
        """The number of buffered bytes."""
        return sum(map(len, self._terms))

    def open(self, creation: int) -> None:
        """Open the outbox for the incarnation `creation`. It must be empty."""
        self.creation = creation
        self.room = MAX_MESSAGES

    def turn(self, to: object, number: int) -> None:
        """Address subsequent messages to the process `number`, whose pid is `to`."""
        self.to = to
        numbers = self._numbers
        if not numbers or numbers[-1] != number:
            numbers.append(number)
            self._starts.append(len(self._terms))

    def close(self) -> Batch | None:
        """Close the outbox and return its contents, or None if it is empty."""
        self.room = 0
        terms = self._terms
        if not terms:
            return None
        numbers, starts, count = self._numbers, self._starts, len(terms)
        receivers = [numbers[0], count]
        if len(numbers) > 1:
            ends = [*starts[1:], count]
            receivers = []
            for number, start, end in zip(numbers, starts, ends, strict=True):
                receivers += (number, end - start)
        batch = Batch(self.creation, receivers, count, b"".join(terms))
        terms.clear()
        numbers.clear()
        starts.clear()
        self.to = None
        return batch


NO_OUTBOX: Final = Outbox(bytes)
"""A placeholder outbox that is always closed."""
