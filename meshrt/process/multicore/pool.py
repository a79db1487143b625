"""The scheduling policy for batches, without I/O or a clock.

Workers take batches in FIFO order. The main OS process normally runs none, so that its actors stay
responsive. To guarantee progress, it runs a batch locally in two cases: while no workers are
available, and when no worker has taken or finished a batch for `STALL_TIMEOUT` seconds because
other jobs are very long. Each time the length of the stall doubles, one more batch may run locally.
"""

from collections import deque
from collections.abc import Callable, Iterable
from itertools import count
from math import log2
from typing import Any, Final

# Seconds without progress in any worker before a batch runs locally.
STALL_TIMEOUT: Final = 1.0


new_key: Final = count(1).__next__
"""Return a unique cache key for a serialized function."""


class Batch:
    """A group of calls to one function.

    Attributes:
        key: The key of the function in the workers' caches.
        function: The serialized function.
        calls: The serialized arguments of each call.
        deliver: The callback that receives `(seconds, outcomes)`. If it receives None, the
            submitter must run the batch locally and then call `Pool.done_here`.
        is_short: Whether the batch is expected to finish quickly.
    """

    __slots__ = ("abandoned", "calls", "deliver", "function", "is_short", "key")

    def __init__(
        self,
        key: int,
        function: bytes,
        calls: bytes,
        deliver: Callable[[Any], object],
        *,
        is_short: bool = False,
    ) -> None:
        self.is_short = is_short
        self.key = key
        self.function = function
        self.calls = calls
        self.deliver = deliver
        self.abandoned = False

    def clear(self) -> None:
        """Drop the data of a finished batch, to which an idle worker's task may still refer."""
        self.function = self.calls = b""
        self.deliver = lambda _reply: None


class Pool:
    """The queue of batches and the state of the workers.

    Attributes:
        waiting: The batches that have not been started.
        workers: The number of available workers.
        starting: Whether the workers are still starting.
        local_batches: The number of batches that are running locally.
    """

    def __init__(self) -> None:
        self.waiting: deque[Batch] = deque()
        self.workers = 0
        self.starting = False
        self.local_batches = 0
        self._last_progress = 0.0

    def submit(self, batch: Batch, now: float) -> None:
        """Append a batch to the queue."""
        if not self.waiting:
            self._last_progress = now
        self.waiting.append(batch)

    def take(self, now: float) -> Batch | None:
        """Return the next batch for an idle worker, or None if the queue is empty."""
        self._last_progress = now
        return self.waiting.popleft() if self.waiting else None

    def record_completion(self, now: float) -> None:
        """Record that a worker has finished a batch."""
        self._last_progress = now

    def restore_skipped(self, batches: Iterable[Batch]) -> None:
        """Requeue the batches that a worker had not started when it exited."""
        self.waiting.extendleft(batch for batch in batches if not batch.abandoned)

    @property
    def has_plenty(self) -> bool:
        """Whether the queue has at least one batch for each worker."""
        return len(self.waiting) >= self.workers

    def withdraw(self, batch: Batch) -> bool:
        """Cancel a batch, and return whether it was still in the queue."""
        batch.abandoned = True
        try:
            self.waiting.remove(batch)
        except ValueError:
            return False
        return True

    def take_here(self, now: float) -> Batch | None:
        """Return the next batch if it should run locally, and otherwise None."""
        if not self.waiting or self.local_batches >= self._max_local(now):
            return None
        self.local_batches += 1
        return self.waiting.popleft()

    def done_here(self) -> None:
        """Record that a local batch has finished."""
        self.local_batches -= 1

    def next_check(self) -> float | None:
        """Return the time at which to call `take_here` again, or None if the queue is empty."""
        if not self.waiting:
            return None
        return self._last_progress + STALL_TIMEOUT * (1 << self.local_batches) - self._ahead()

    def _max_local(self, now: float) -> int:
        quiet = (now - self._last_progress + self._ahead()) / STALL_TIMEOUT
        return 1 + int(log2(quiet)) if quiet >= 1 else 0

    def _ahead(self) -> float:
        return 0 if self.workers and not self.starting else STALL_TIMEOUT
