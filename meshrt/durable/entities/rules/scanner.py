"""Discovery of the entities that have due messages in the store.

A poll finds the queues with a due message, and a pass over each of them finds the entities. Both
only back up what a member learns from its own commits and from hints, except for timers, which
fall due without any event, and for the casts that applications store in their own transactions.
Such a transaction can commit long after it has drawn the id of its cast, so no pass over casts may
rely on the order of ids. A member also polls when its own timers fall due.

A pass costs time in proportion to the backlog, so the next complete pass waits for a time in
proportion to that cost. Meanwhile, passes over timers cover only those that have fallen due since.

During a long pass over casts, each page also moves the entities of the newest casts to the front. A
transaction with very many starts therefore delays the next one by only a few batches.
"""

from bisect import bisect_left, bisect_right
from collections.abc import Callable, Sequence
from math import ceil
from typing import Final

from meshrt.durable.store.interface import NEVER, Cursor, Queue, Scan

# The seconds of rest for each message that a complete pass has read. They keep the passes over a
# queue at about one percent of the store's time.
_REST_PER_CAST: Final = 0.002
_REST_PER_TIMER: Final = 0.0002

# The longest rests, in seconds. A pass over casts reads only a few thousand messages in vain, and
# the others lead to work.
_MAX_CAST_REST: Final = 8.0
_MAX_TIMER_REST: Final = 200.0

# Timers that fall due within this many seconds share a poll.
_TIMER_RESOLUTION: Final = 0.005

MAX_TIMER_POLLS: Final = 8192
"""The number of polls that are planned for timers. Later timers wait for a regular poll."""


class _Pass:
    """A scan of a queue from `cursor` to its end.

    Attributes:
        is_complete: Whether it began at the start of the queue.
        repeats: Whether a complete pass must follow, because it may have missed an entity.
        reached: The wall-clock time of its first page, which may have finished some shards.
    """

    def __init__(self, cursor: Cursor | None = None) -> None:
        self.cursor = cursor
        self.is_complete = cursor is None
        self.repeats = False
        self.rows = 0
        self.reached = NEVER


class Scanner:
    """The polls and passes of one member.

    Attributes:
        poll_at: The monotonic time of the next poll.
    """

    def __init__(self) -> None:
        self.poll_at = 0.0
        # The monotonic times of the polls for timers, in ascending order.
        self._timer_polls: list[float] = []
        self._is_stale = False
        self._passes: dict[Queue, _Pass] = {}
        self._rests_until: dict[Queue, float] = {}
        # For each queue of timers, the wall-clock time that its last pass has reached.
        self._reached: dict[Queue, int] = {}

    @property
    def is_idle(self) -> bool:
        """Whether the results of the last poll and of the last `restart` are complete."""
        return not (self._is_stale or self._passes)

    @property
    def may_find_casts(self) -> bool:
        """Whether a search for casts is in progress."""
        return self._is_stale or not all(queue.is_timers for queue in self._passes)

    def restart(self) -> None:
        """Search all queues from their start, because more entities can receive messages now."""
        self.poll_at = 0.0
        self._is_stale = True

    def rescan(self, queue: Queue) -> None:
        """Search one queue from its start."""
        if queue in self._passes:
            self._passes[queue].repeats = True
        else:
            self._passes[queue] = _Pass()

    def expect_timer(self, due: float) -> None:
        """Plan a poll for a timer that falls due at the monotonic time `due`."""
        polls = self._timer_polls
        poll_at = ceil(due / _TIMER_RESOLUTION) * _TIMER_RESOLUTION
        index = bisect_left(polls, poll_at)
        if index == len(polls) or polls[index] != poll_at:
            polls.insert(index, poll_at)
            del polls[MAX_TIMER_POLLS:]
            self.poll_at = min(self.poll_at, poll_at)

    def begin_poll(self, now: float, interval: float) -> None:
        """Plan the next poll for the next timer, or at the latest after `interval` seconds."""
        del self._timer_polls[: bisect_right(self._timer_polls, now)]
        self.poll_at = min([now + interval, *self._timer_polls[:1]])

    def on_polled(
        self, queues: Sequence[Queue], now: float, has_backlog: Callable[[str], bool]
    ) -> None:
        """Begin a pass over each of the `queues` that have a due message, unless it is resting.

        `has_backlog` tells whether a pass over the casts of a type would find many known entities.
        """
        # The backlog that justified the rest of any other queue is gone.
        rests = self._rests_until
        self._rests_until = {
            queue: rests[queue]
            for queue in queues
            if queue in rests and (queue.is_timers or has_backlog(queue.type))
        }
        for queue in queues:
            if self._is_stale:
                self.rescan(queue)
            elif queue in self._passes:
                continue
            elif now >= self._rests_until.get(queue, now):
                self._passes[queue] = _Pass()
            elif queue.is_timers:
                self._passes[queue] = _Pass(self._reached[queue])
        self._is_stale = False

    def next_page(self, has_room: Callable[[str], bool]) -> tuple[Queue, Cursor | None] | None:
        """Return the next page to read among the types that have room, or None."""
        for queue, scan in self._passes.items():
            if has_room(queue.type):
                return queue, scan.cursor
        return None

    def postpone(self, queue: Queue) -> None:
        """Let the other queues go before this one. Call this before reading a page."""
        self._passes[queue] = self._passes.pop(queue)

    def on_scanned(self, queue: Queue, page: Scan, now: float, wall: int) -> None:
        """Advance past a page that was read with the wall-clock time `wall`."""
        scan = self._passes[queue]
        scan.cursor = page.cursor
        scan.rows += page.rows
        scan.reached = min(scan.reached, wall)
        if page.cursor is not None:
            return
        del self._passes[queue]
        self._reached[queue] = scan.reached
        if scan.is_complete and queue.is_timers:
            self._rests_until[queue] = now + min(scan.rows * _REST_PER_TIMER, _MAX_TIMER_REST)
        elif scan.is_complete:
            self._rests_until[queue] = now + min(scan.rows * _REST_PER_CAST, _MAX_CAST_REST)
        if scan.repeats:
            self.rescan(queue)
