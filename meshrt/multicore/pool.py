"""Which piece of work is done by which process: rules without clock, sockets and processes.

Pieces are done in the order in which they come, by workers as they become free. This process only
watches over them, so that its actors keep their turns; but there must always be some progress. So a
piece is done here, beside the actors, as long as workers are missing; and when for `PATIENCE`
seconds no worker has taken a piece or finished one, because the jobs of others take very long. Each
time that this has lasted twice as long there may be one more.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Callable, Iterable
from itertools import count
from math import log2
from typing import Any, Final

# Seconds without news of workers until a piece is done here.
PATIENCE: Final = 1.0


_keys = count(1)


def new_key() -> int:
    """A key for a function that is written down."""
    return next(_keys)


class Batch:
    """Calls of one function. `function` is written down, as `key`; `calls` are the arguments of
    each. `deliver(reply)` gets `(seconds, outcomes)`, or None: whoever asked has to do it here, and
    to call `Pool.done_here` in the end. `brief`: it should not take long."""

    __slots__ = ("abandoned", "brief", "calls", "deliver", "function", "key")

    def __init__(
        self,
        key: int,
        function: bytes,
        calls: bytes,
        deliver: Callable[[Any], object],
        *,
        brief: bool = False,
    ) -> None:
        self.brief = brief
        self.key = key
        self.function = function
        self.calls = calls
        self.deliver = deliver
        self.abandoned = False


class Pool:
    """`workers` are ready, and one more is `starting`; `here` pieces are done by this process;
    `waiting` has those that nobody has begun."""

    def __init__(self) -> None:
        self.waiting: deque[Batch] = deque()
        self.workers = 0
        self.starting = False
        self.here = 0
        self._heard = 0.0

    def submit(self, batch: Batch, now: float) -> None:
        """Add a piece to the waiting ones."""
        if not self.waiting:
            self._heard = now
        self.waiting.append(batch)

    def take(self, now: float) -> Batch | None:
        """The next piece, for a worker that is free."""
        self._heard = now
        return self.waiting.popleft() if self.waiting else None

    def heard(self, now: float) -> None:
        """A worker has finished a piece."""
        self._heard = now

    def restore_skipped(self, batches: Iterable[Batch]) -> None:
        """A worker that had these has ended before it has begun them."""
        self.waiting.extendleft(batch for batch in batches if not batch.abandoned)

    @property
    def has_plenty(self) -> bool:
        """Whether there is something for every worker that may be free next."""
        return len(self.waiting) >= self.workers

    def withdraw(self, batch: Batch) -> bool:
        """Nobody wants the piece any more: whether it was still waiting."""
        batch.abandoned = True
        try:
            self.waiting.remove(batch)
        except ValueError:
            return False
        return True

    def take_here(self, now: float) -> Batch | None:
        """The next piece if it is to be done here."""
        if not self.waiting or self.here >= self._most_here(now):
            return None
        self.here += 1
        return self.waiting.popleft()

    def done_here(self) -> None:
        """One of those is done."""
        self.here -= 1

    def next_look(self) -> float | None:
        """When `take_here` may have one next; None as long as nothing waits."""
        if not self.waiting:
            return None
        return self._heard + PATIENCE * (1 << self.here) - self._ahead()

    def _most_here(self, now: float) -> int:
        quiet = (now - self._heard + self._ahead()) / PATIENCE
        return 1 + int(log2(quiet)) if quiet >= 1 else 0

    def _ahead(self) -> float:
        return 0 if self.workers and not self.starting else PATIENCE
