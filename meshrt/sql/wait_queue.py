"""A FIFO queue of processes that wait for an exclusive resource."""

from collections import deque
from collections.abc import Callable, Generator
from contextlib import suppress
from math import inf
from time import monotonic
from typing import Any

from meshrt.process.api import Process, scheduler
from meshrt.process.core.timers import Timer


class _Waiter[T]:
    """A queue entry. `due` is its monotonic deadline in seconds, and `value` the granted
    resource.
    """

    __slots__ = ("due", "process", "value")

    def __init__(self, process: Process, due: float) -> None:
        self.process = process
        self.due = due
        self.value: T | None = None


class WaitQueue[T]:
    """A FIFO queue of waiting processes.

    If a process exits after it was granted a value but before it resumed, `take_back(value)` is
    called.
    """

    __slots__ = ("_take_back", "_timer", "_waiters")

    def __init__(self, take_back: Callable[[T], object]) -> None:
        self._waiters: deque[_Waiter[T]] = deque()
        self._take_back = take_back
        self._timer: Timer | None = None

    def __len__(self) -> int:
        return len(self._waiters)

    def wait(self, me: Process, due: float = inf) -> Generator[Any, Any, T | None]:
        """Wait for a value and return it, or return None if the deadline `due` passes first."""
        waiter: _Waiter[T] = _Waiter(me, due)
        me.awaiting = waiter
        self._waiters.append(waiter)
        if self._timer is None and due != inf:
            self._start_timer(due)
        scheduler.operations += 1
        had = False
        try:
            value: T | None = yield
            had = True
        finally:
            scheduler.operations -= 1
            if not had:
                self._leave(waiter)
        return value

    def _leave(self, waiter: _Waiter[T]) -> None:
        if waiter.value is not None:
            self._take_back(waiter.value)
        else:
            with suppress(ValueError):
                self._waiters.remove(waiter)

    def wake_first(self, value: T) -> bool:
        """Pass `value` to the first waiter. Return False if no process is waiting."""
        while self._waiters:
            waiter = self._waiters.popleft()
            # Skip a process that is being terminated.
            if waiter.process.awaiting is waiter:
                waiter.value = value
                waiter.process.resume(waiter, value)
                return True
        return False

    def _start_timer(self, due: float) -> None:
        # All waiters share one timer, because timeouts are rare.
        self._timer = scheduler.timers.start(due, self._dismiss)

    def _dismiss(self, _timer: Timer) -> None:
        """Time out the waiters whose deadlines have passed, and restart the timer for the rest."""
        self._timer = None
        now = monotonic()
        for waiter in [waiter for waiter in self._waiters if waiter.due <= now]:
            self._waiters.remove(waiter)
            waiter.process.resume(waiter, None)
        left = min((waiter.due for waiter in self._waiters), default=inf)
        if left != inf:
            self._start_timer(left)
