"""Channels: bounded queues that the processes of one node share.

A value stays in the queue until a receiver runs and takes it. A sender only wakes the receiver that
has waited longest, and each receiver wakes the next one when it stops waiting. A receiver that is
killed or times out therefore never takes a value with it.
"""

from collections import OrderedDict, deque
from collections.abc import Generator
from enum import StrEnum, auto
from time import monotonic
from typing import Any, Final

from meshrt.process.core.instrument import preemption_point
from meshrt.process.core.process import Process
from meshrt.process.core.scheduler import scheduler
from meshrt.values import Err, Ok, Variant

_SENT: Final = Ok(0)
_FULL: Final = Err("channel full")
_EMPTY: Final = Err("channel empty")
_OVERSIZED: Final = Err("value exceeds the channel byte capacity")


class Policy(StrEnum):
    """The overflow policy of a channel. Each value is the name of its atom."""

    REJECT_NEWEST = auto()
    DROP_OLDEST = auto()
    LATEST_ONLY = auto()


class Channel:
    """A queue of at most `capacity` values.

    Attributes:
        byte_capacity: The limit on the total size of the values, or 0 if sizes are not measured.
        entries: Each queued value with its size, oldest first.
        byte_depth: The sum of those sizes.
        dropped: The number of values that were refused or evicted.
    """

    __slots__ = (
        *("_policy", "_receivers", "byte_capacity", "byte_depth", "capacity", "dropped", "entries"),
    )

    def __init__(self, capacity: int, byte_capacity: int, policy: Policy) -> None:
        self.capacity = capacity
        self.byte_capacity = byte_capacity
        self.entries: deque[tuple[object, int]] = deque()
        self.byte_depth = 0
        self.dropped = 0
        self._policy = policy
        self._receivers: OrderedDict[Process, None] = OrderedDict()

    def mesh_display(self) -> str:
        """Return the display form."""
        return f"#Channel<{self.capacity}>"

    @preemption_point
    def put(self, value: object, size: int) -> Variant:
        """Queue a value of `size` bytes according to the policy, and return a Result."""
        if size > self.byte_capacity:
            self.dropped += 1
            return _OVERSIZED
        entries = self.entries
        while entries and (
            len(entries) >= self.capacity
            or self.byte_depth + size > self.byte_capacity
            or self._policy is Policy.LATEST_ONLY
        ):
            self.dropped += 1
            if self._policy is Policy.REJECT_NEWEST:
                return _FULL
            self._pop()
        entries.append((value, size))
        self.byte_depth += size
        if self._receivers:
            self._wake_first()
        return _SENT

    def take(self, me: Process, seconds: float) -> Generator[Any, Any, Variant]:
        """Remove the oldest value, and return a Result. Suspend `me` for at most `seconds`."""
        receivers = self._receivers
        # One value is reserved for each receiver that is already waiting.
        if len(self.entries) > len(receivers):
            return Ok(self._pop())
        if not seconds:
            return _EMPTY
        timers = scheduler.timers
        timer = timers.start(monotonic() + seconds, lambda _: me.resume(self, None), awaited=True)
        receivers[me] = None
        try:
            while not (self.entries and next(iter(receivers)) is me):
                if timer.action is None:
                    # The receivers ahead may have been woken without having run yet.
                    return Ok(self._pop()) if len(self.entries) >= len(receivers) else _EMPTY
                me.awaiting = self
                yield
            return Ok(self._pop())
        finally:
            timers.cancel(timer)
            del receivers[me]
            self._wake_first()

    def _pop(self) -> object:
        value, size = self.entries.popleft()
        self.byte_depth -= size
        return value

    def _wake_first(self) -> None:
        if self.entries and self._receivers:
            next(iter(self._receivers)).resume(self, None)
