"""The limiter of a step: a queue of runs, and the permits for `concurrency:` and `rate:`.

One entity for each step grants permits in the order of the requests. A run holds its permit until
the attempt is over. For the rate, a permit counts from its grant until one second after the step
has started. A slow node therefore delays starts, but never lets them bunch up.

The state has only both ends of the queue. The rest is in pages, which are rows of their own.

The runs of an absent workflow can neither use nor release a permit. If another workflow shares the
queue, the limiter therefore forgets them. A permit is valid only on the hosts that its workflow had
at the grant, so a forgotten holder must renew it. A forgotten waiter is told to queue again.
"""

from __future__ import annotations

from typing import Final, NamedTuple, Protocol

from meshrt.workflows.rules.positional import Positional
from meshrt.workflows.rules.requests import Request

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


class Waiter(NamedTuple):
    """A ticket, which is unique, and the entity type and id of the run."""

    ticket: str
    type: str
    id: str


class LimiterState(Positional, required=12):
    """The stored state. Times are in milliseconds since the Unix epoch.

    Attributes:
        starting, running: The holders whose steps have not started, and those whose steps run.
        expiries: The times at which the recent starts stop counting, in order.
        front, back: The parts of the queue before and after its pages.
        timer, granted_at: The times of the next `Tick` or 0, and of the last grant.
        only_type: The entity type of all holders and waiters, or "" if they may have several.
    """

    concurrency: int = 0
    rate: int = 0
    starting: tuple[Waiter, ...] = ()
    running: tuple[Waiter, ...] = ()
    expiries: tuple[int, ...] = ()
    front: tuple[Waiter, ...] = ()
    back: tuple[Waiter, ...] = ()
    first_page: int = 0
    next_page: int = 0
    is_refilling: bool = False
    timer: int = 0
    granted_at: int = 0
    only_type: str = ""


class Acquire(Request[None], tag="acquire"):
    """The message for `Limiter.acquire`."""

    waiter: Waiter
    concurrency: int
    rate: int


class Renew(Request[None], tag="renew"):
    """The message for `Limiter.renew`."""

    ticket: str
    waiter: Waiter


class Start(Request[None], tag="start"):
    """The message for `Limiter.start`."""

    ticket: str
    concurrency: int
    rate: int


class Release(Request[None], tag="release"):
    """The message for `Limiter.release`."""

    ticket: str


class Refill(Request[None], tag="refill"):
    """The message for `Limiter.refill`, with the number of the page."""

    page: int


class Tick(Request[None], tag="tick"):
    """The message for `Limiter.tick`."""


class Effects(Protocol):
    """The effects of a limiter's turn, which are committed with its state."""

    def grant(self, waiter: Waiter) -> None:
        """Tell a run that it has the permit. A run that does not need it releases it."""

    def is_absent(self, type: str) -> bool:
        """Return whether a workflow has no host, and the steps of its former hosts have stopped."""

    def dismiss(self, waiter: Waiter) -> None:
        """Tell a run that it has lost its place in the queue."""

    def write_page(self, number: int, waiters: tuple[Waiter, ...]) -> None:
        """Store a page of the queue."""

    def request_page(self, number: int) -> None:
        """Arrange a call of `refill` with a stored page."""

    def set_timer(self, ms: int) -> None:
        """Arrange a call of `tick`, and replace any earlier one."""


class Limiter:
    """One turn of a limiter, at the wall-clock time `now` in milliseconds. It modifies `state`."""

    def __init__(self, state: LimiterState, now: int, effects: Effects) -> None:
        self._now = now
        self._effects = effects
        self._state = state

    def acquire(self, waiter: Waiter, concurrency: int, rate: int) -> None:
        """Queue a run. The limits of the latest request apply to all, and 0 means no limit."""
        state = self._state
        state.concurrency = concurrency
        state.rate = rate
        self._note_type(waiter)
        state.back += (waiter,)
        if len(state.back) >= PAGE_SIZE:
            self._effects.write_page(state.next_page, state.back)
            state.back = ()
            state.next_page += 1

    def renew(self, ticket: str, waiter: Waiter) -> None:
        """Take back the permit of an attempt that its node has lost, and queue its run first."""
        self.release(ticket)
        self._note_type(waiter)
        self._state.front = (waiter, *self._state.front)

    def _note_type(self, waiter: Waiter) -> None:
        state = self._state
        is_empty = not (self._has_waiters or state.starting or state.running)
        state.only_type = waiter.type if is_empty or state.only_type == waiter.type else ""

    def start(self, ticket: str, concurrency: int, rate: int) -> None:
        """Record that a holder's step has started, and adopt the limits of its build."""
        state = self._state
        state.concurrency = concurrency
        state.rate = rate
        if started := tuple(waiter for waiter in state.starting if waiter.ticket == ticket):
            state.starting = _without(ticket, state.starting)
            state.running += started if state.concurrency else ()
            state.expiries += (self._now + _WINDOW,) if state.rate else ()

    def release(self, ticket: str) -> None:
        """Take a permit back. An unknown ticket is ignored."""
        state = self._state
        state.starting = _without(ticket, state.starting)
        state.running = _without(ticket, state.running)

    def refill(self, waiters: tuple[Waiter, ...]) -> None:
        """Take the page that was requested."""
        state = self._state
        state.front += waiters
        state.first_page += 1
        state.is_refilling = False

    def tick(self) -> None:
        """Handle the timer, or a survey of the owner's dispatcher."""
        state = self._state
        state.timer = 0
        if self._has_waiters and self._now - state.granted_at >= _AUDIT_INTERVAL:
            # An operator may have deleted a holder.
            state.granted_at = self._now
            for waiter in state.starting + state.running:
                self._effects.grant(waiter)

    def finish(self) -> LimiterState:
        """Grant the permits that are free, and return the new state."""
        state = self._state
        # A start that lies in the future comes from the wrong clock of an earlier owner.
        latest = self._now + _WINDOW
        state.expiries = tuple(min(at, latest) for at in state.expiries if at > self._now)
        absent = self._absent_types()
        state.starting = tuple([holder for holder in state.starting if holder.type not in absent])
        state.running = tuple([holder for holder in state.running if holder.type not in absent])
        while self._has_room() and (waiter := self._dequeue()):
            if waiter.type in absent:
                self._effects.dismiss(waiter)
                continue
            state.starting += (waiter,)
            state.granted_at = self._now
            self._effects.grant(waiter)
        has_pages = state.first_page < state.next_page
        if has_pages and len(state.front) < PAGE_SIZE and not state.is_refilling:
            state.is_refilling = True
            self._effects.request_page(state.first_page)
        if self._has_waiters:
            due = state.expiries[0] if state.expiries else self._now + _AUDIT_INTERVAL
            # A timer that seems overdue may be far ahead, if the clock jumped before its commit.
            if state.timer <= self._now or due < state.timer:
                state.timer = due
                self._effects.set_timer(due - self._now)
        return state

    def _absent_types(self) -> set[str]:
        state = self._state
        if state.only_type:
            return set()
        runs = state.starting + state.running + state.front + state.back
        return {*filter(self._effects.is_absent, sorted({run.type for run in runs}))}

    @property
    def _has_waiters(self) -> bool:
        state = self._state
        return bool(state.front or state.back) or state.first_page < state.next_page

    def _has_room(self) -> bool:
        state = self._state
        holders = state.starting + state.running
        if not (state.front or state.back) or 0 < state.concurrency <= len(holders):
            return False
        if 0 < state.rate <= len(state.starting) + len(state.expiries):
            return False
        return sum([len(part) for holder in holders for part in holder]) < _MAX_HOLDERS_SIZE

    def _dequeue(self) -> Waiter | None:
        state = self._state
        if not state.front and state.first_page == state.next_page:
            state.front = state.back
            state.back = ()
        if not state.front:
            return None
        waiter = state.front[0]
        state.front = state.front[1:]
        return waiter


def _without(ticket: str, waiters: tuple[Waiter, ...]) -> tuple[Waiter, ...]:
    return tuple([waiter for waiter in waiters if waiter.ticket != ticket])
