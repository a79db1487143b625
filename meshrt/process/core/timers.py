"""The timer heap: all timers of a node in one binary heap, ordered by deadline.

Cancellation is lazy. A cancelled timer stays in the heap until it is due, or until cancelled timers
are the majority and the heap is rebuilt. Starting and cancelling therefore take amortized O(log n)
time for any delay, and memory is proportional to the number of active timers.

After `main` has returned, a timer keeps the program alive if an actor is waiting for it, or if it
delivers a message to a live process. The timers of a receiver are cancelled when it exits.
"""

from collections.abc import Callable
from heapq import heapify, heappop, heappush
from itertools import count

lazy from meshrt.process.core.pid import Pid

# A heap of up to this size is not rebuilt to remove cancelled timers.
_SMALL = 64


class Timer:
    """A one-shot timer.

    Attributes:
        due: The earliest time at which the timer fires, in monotonic seconds.
        action: The callback, which takes the timer. None once the timer has fired or is cancelled.
        awaited: Whether a process is waiting for the timer.
        pid: The receiver, if the timer sends a delayed message.
        number: The reference that the program uses for the timer, or 0.
    """

    __slots__ = ("action", "awaited", "due", "number", "pid")

    def __init__(
        self,
        due: float,
        action: Callable[[Timer], None] | None,
        awaited: bool = False,
        pid: Pid | None = None,
        number: int = 0,
    ) -> None:
        self.due = due
        self.action = action
        self.awaited = awaited
        self.pid = pid
        self.number = number


class Timers:
    """A heap of timers.

    Attributes:
        numbered: The active timers that have a reference, by reference.
        by_receiver: The active timers that send a message, by receiver. No entry is empty.
    """

    __slots__ = ("_awaited", "_heap", "_order", "_running", "by_receiver", "numbered")

    def __init__(self) -> None:
        self._heap: list[tuple[float, int, Timer]] = []
        self._order = count()
        self._running = 0
        self._awaited = 0
        self.by_receiver: dict[Pid, dict[Timer, None]] = {}
        self.numbered: dict[int, Timer] = {}

    def __len__(self) -> int:
        return self._running

    def start(
        self,
        due: float,
        action: Callable[[Timer], None],
        *,
        awaited: bool = False,
        pid: Pid | None = None,
        number: int = 0,
    ) -> Timer:
        """Start a timer that calls `action` at `due` (monotonic seconds)."""
        timer = Timer(due, action, awaited, pid, number)
        heap = self._heap
        try:
            heappush(heap, (due, next(self._order), timer))
        except RecursionError:
            # The first comparison can overflow the stack, after the entry has been appended.
            if heap and heap[-1][2] is timer:
                del heap[-1]
            raise
        self._running += 1
        if awaited:
            self._awaited += 1
        if pid is not None:
            self.by_receiver.setdefault(pid, {})[timer] = None
        if number:
            self.numbered[number] = timer
        return timer

    def restart(self, timer: Timer, due: float, action: Callable[[Timer], None]) -> None:
        """Start a `timer` that has fired again, so that its holder can still cancel it.

        It must have no receiver and no reference.
        """
        timer.due, timer.action = due, action
        heappush(self._heap, (due, next(self._order), timer))
        self._running += 1
        if timer.awaited:
            self._awaited += 1

    def cancel(self, timer: Timer) -> None:
        """Cancel `timer`. Does nothing if it has already fired or been cancelled."""
        if timer.action is None:
            return
        self._stop(timer)
        heap = self._heap
        if len(heap) > _SMALL and len(heap) > 2 * self._running:
            heap[:] = [entry for entry in heap if entry[2].action is not None]
            heapify(heap)

    def cancel_for(self, pid: Pid) -> None:
        """Cancel all timers that send a message to `pid`."""
        for timer in [*self.by_receiver.get(pid, ())]:
            self.cancel(timer)

    def next_due(self) -> float | None:
        """Return the earliest deadline, or None if no timer is active."""
        heap = self._heap
        while heap:
            if heap[0][2].action is not None:
                return heap[0][0]
            heappop(heap)
        return None

    def fire(self, now: float) -> None:
        """Run the timers that are due at `now`, in deadline order."""
        heap = self._heap
        while heap and heap[0][0] <= now:
            timer = heappop(heap)[2]
            action = timer.action
            if action is not None:
                self._stop(timer)
                action(timer)

    def keep_alive(self) -> bool:
        """Return whether any timer keeps the program alive."""
        if self._awaited:
            return True
        lost = []
        has_live_receiver = False
        for pid in self.by_receiver:
            if pid.maybe_alive:
                has_live_receiver = True
                break
            lost.append(pid)
        for pid in lost:
            self.cancel_for(pid)
        return has_live_receiver

    def clear(self) -> None:
        """Remove all timers."""
        self._heap.clear()
        self.by_receiver.clear()
        self.numbered.clear()
        self._running = self._awaited = 0

    def _stop(self, timer: Timer) -> None:
        timer.action = None
        self._running -= 1
        if timer.awaited:
            self._awaited -= 1
        if timer.pid is not None:
            timers = self.by_receiver[timer.pid]
            del timers[timer]
            if not timers:
                del self.by_receiver[timer.pid]
        if timer.number:
            del self.numbered[timer.number]
