"""The limiter of a step: a queue of runs, and the permits for `concurrency:` and `rate:`.

One entity for each step grants permits in the order of the requests. A run holds its permit until
the attempt is over. For the rate, a permit counts from its grant until one second after the step
has started. A slow node therefore delays starts, but never lets them bunch up.

The state has only both ends of the queue. The rest is in pages, which are rows of their own.
"""

from __future__ import annotations

from typing import Any, Final, Protocol

TYPE: Final = "@step"
"""The entity type of the limiters. The key is the name of the step."""

PAGE_SIZE: Final = 64

STREAM: Final = "queue"
"""The stream of a limiter's journal that has the pages."""

_WINDOW: Final = 1000

# The milliseconds after which the holders are asked whether they still exist, if others wait.
_AUDIT_INTERVAL: Final = 60_000

# The characters of the holders' names at which no further permit is granted, so that the state
# stays within its limit.
_MAX_HOLDERS_SIZE: Final = 150_000

Waiter = tuple[str, str, str]
"""A ticket, which is unique, and the entity type and id of the run."""

EMPTY: Final = (0, 0, (), (), (), (), (), 0, 0, False, 0, 0)
"""The state of a new limiter."""


def stored_pages(state: tuple[Any, ...]) -> range:
    """Return the numbers of the pages that a limiter has in `STREAM`."""
    return range(state[7], state[8])


class Effects(Protocol):
    """The effects of a limiter's turn, which are committed with its state."""

    def grant(self, waiter: Waiter) -> None:
        """Tell a run that it has the permit. A run that does not need it releases it."""

    def write_page(self, number: int, waiters: tuple[Waiter, ...]) -> None:
        """Store a page of the queue."""

    def request_page(self, number: int) -> None:
        """Arrange a call of `refill` with a stored page."""

    def set_timer(self, ms: int) -> None:
        """Arrange a call of `tick`, and replace any earlier one."""


class Limiter:
    """One turn of a limiter, at the wall-clock time `now` in milliseconds."""

    def __init__(self, state: tuple[Any, ...], now: int, effects: Effects) -> None:
        self._now = now
        self._effects = effects
        self._concurrency: int = state[0]
        self._rate: int = state[1]
        # The holders whose steps have not started, and those whose steps run.
        self._starting: tuple[Waiter, ...] = state[2]
        self._running: tuple[Waiter, ...] = state[3]
        # The times at which the recent starts stop counting, in order.
        self._expiries: tuple[int, ...] = state[4]
        self._front: tuple[Waiter, ...] = state[5]
        self._back: tuple[Waiter, ...] = state[6]
        self._first_page: int = state[7]
        self._next_page: int = state[8]
        self._is_refilling: bool = state[9]
        self._timer: int = state[10]
        self._granted_at: int = state[11]

    def acquire(self, waiter: Waiter, concurrency: int, rate: int) -> None:
        """Queue a run. The limits of the latest request apply to all, and 0 means no limit."""
        self._concurrency, self._rate = concurrency, rate
        self._back += (waiter,)
        if len(self._back) >= PAGE_SIZE:
            self._effects.write_page(self._next_page, self._back)
            self._back, self._next_page = (), self._next_page + 1

    def renew(self, ticket: str, waiter: Waiter) -> None:
        """Take back the permit of an attempt that its node has lost, and queue its run first."""
        self.release(ticket)
        self._front = (waiter, *self._front)

    def start(self, ticket: str, concurrency: int, rate: int) -> None:
        """Record that a holder's step has started, and adopt the limits of its build."""
        self._concurrency, self._rate = concurrency, rate
        if started := tuple(waiter for waiter in self._starting if waiter[0] == ticket):
            self._starting = _without(self._starting, ticket)
            self._running += started if self._concurrency else ()
            self._expiries += (self._now + _WINDOW,) if self._rate else ()

    def release(self, ticket: str) -> None:
        """Take a permit back. An unknown ticket is ignored."""
        self._starting = _without(self._starting, ticket)
        self._running = _without(self._running, ticket)

    def refill(self, waiters: tuple[Waiter, ...]) -> None:
        """Take the page that was requested."""
        self._front += waiters
        self._first_page, self._is_refilling = self._first_page + 1, False

    def tick(self) -> None:
        """Handle the timer."""
        self._timer = 0
        if self._has_waiters and self._now - self._granted_at >= _AUDIT_INTERVAL:
            # An operator may have deleted a holder.
            self._granted_at = self._now
            for waiter in self._starting + self._running:
                self._effects.grant(waiter)

    def finish(self) -> tuple[Any, ...]:
        """Grant the permits that are free, and return the new state."""
        # A start that lies in the future comes from the wrong clock of an earlier owner.
        latest = self._now + _WINDOW
        self._expiries = tuple(min(at, latest) for at in self._expiries if at > self._now)
        while self._has_room() and (waiter := self._dequeue()):
            self._starting += (waiter,)
            self._granted_at = self._now
            self._effects.grant(waiter)
        has_pages = self._first_page < self._next_page
        if has_pages and len(self._front) < PAGE_SIZE and not self._is_refilling:
            self._is_refilling = True
            self._effects.request_page(self._first_page)
        if self._has_waiters:
            due = self._expiries[0] if self._expiries else self._now + _AUDIT_INTERVAL
            # A timer that seems overdue may be far ahead, if the clock jumped before its commit.
            if self._timer <= self._now or due < self._timer:
                self._timer = due
                self._effects.set_timer(due - self._now)
        return (
            *(self._concurrency, self._rate, self._starting, self._running, self._expiries),
            *(self._front, self._back, self._first_page, self._next_page, self._is_refilling),
            *(self._timer, self._granted_at),
        )

    @property
    def _has_waiters(self) -> bool:
        return bool(self._front or self._back) or self._first_page < self._next_page

    def _has_room(self) -> bool:
        holders = self._starting + self._running
        if not (self._front or self._back) or 0 < self._concurrency <= len(holders):
            return False
        if 0 < self._rate <= len(self._starting) + len(self._expiries):
            return False
        return sum([len(part) for holder in holders for part in holder]) < _MAX_HOLDERS_SIZE

    def _dequeue(self) -> Waiter | None:
        if not self._front and self._first_page == self._next_page:
            self._front, self._back = self._back, ()
        if not self._front:
            return None
        waiter, self._front = self._front[0], self._front[1:]
        return waiter


def _without(waiters: tuple[Waiter, ...], ticket: str) -> tuple[Waiter, ...]:
    return tuple([waiter for waiter in waiters if waiter[0] != ticket])
