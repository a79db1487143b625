"""`Timer`: sleeping, delayed and periodic messages, and a monotonic clock."""

from __future__ import annotations

from itertools import count
from time import monotonic, monotonic_ns

from meshrt.library import mesh

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Generator
    from typing import Any

    from meshrt.process import Pid, Process
    from meshrt.process.core.timers import Timer

# The start time of the program, which imports this module at startup if it uses it.
_BEGAN = monotonic_ns()

# The source of timer IDs.
_numbers = count(1)

# For each timer with a remote receiver, the process that monitors the receiver.
_watchers: dict[int, Process] = {}


@mesh("Timer.sleep", "(Int) -> ()", suspends=True)
def sleep(me: Process, ms: int) -> Generator[Any, Any, None]:
    """Suspend the calling process for `ms` milliseconds.

    Returns immediately if `ms` is 0 or less.

    Example: Timer.sleep(1) == ()
    """
    if ms > 0:
        yield from me.sleep(ms)


@mesh("Timer.send_after", "(Pid<T>, Int, T) -> ()", process=True)
def send_after(pid: Pid, ms: int, message: object) -> None:
    """Send a message after `ms` milliseconds.

    A negative delay counts as 0. The timer cannot be cancelled; use `Timer.start` for that.

    Example: Timer.send_after(Process.self(), 1, "tea is ready") == ()
    """
    from meshrt.process import scheduler

    pid.check(message)
    scheduler.timers.start(
        monotonic() + max(ms, 0) / 1000, lambda _timer: pid.send(message), pid=pid
    )
    scheduler.wake()


@mesh("Timer.start", "(Pid<T>, Int, T) -> Int", process=True)
def start(pid: Pid, ms: int, message: object) -> int:
    """Send a message after `ms` milliseconds, and return a timer ID for `Timer.cancel`.

    Example: Timer.cancel(Timer.start(Process.self(), 1000, "tea is ready"))
    """
    from meshrt.process import scheduler

    pid.check(message)
    number = next(_numbers)
    due = monotonic() + max(ms, 0) / 1000
    scheduler.timers.start(due, lambda _timer: pid.send(message), pid=pid, number=number)
    scheduler.wake()
    return number


@mesh("Timer.send_every", "(Pid<T>, Int, T) -> Int", process=True)
def send_every(pid: Pid, ms: int, message: object) -> int:
    """Send a message every `ms` milliseconds, and return a timer ID for `Timer.cancel`.

    The interval is at least 1 ms, and the first message is sent after one interval. The timer stops
    when the receiver exits, and keeps the program alive until then.

    Example: Timer.cancel(Timer.send_every(Process.self(), 1000, "tick"))
    """
    from meshrt.process import Process, scheduler, spawn

    pid.check(message)
    number = next(_numbers)
    seconds = max(ms, 1) / 1000

    def tick(timer: Timer) -> None:
        if pid.maybe_alive:
            pid.send(message)
            # After a stall, skip the missed ticks instead of sending them in a burst.
            due = max(timer.due, monotonic() - seconds) + seconds
            scheduler.timers.start(due, tick, pid=pid, number=number)

    scheduler.timers.start(monotonic() + seconds, tick, pid=pid, number=number)
    if pid.__class__ is not Process:
        from meshrt.process.core.run_state import per_run

        # Imported here so that a program without processes does not load the process runtime.
        per_run(_watchers)[number] = spawn(_end_with, pid, number)
    scheduler.wake()
    return number


def _end_with(me: Process, pid: Pid, number: int) -> Generator[Any, Any, None]:
    """Cancel the timer when the remote process `pid` exits."""
    me.watch(pid)
    yield from me.receive()
    del _watchers[number]
    cancel(number)


@mesh("Timer.cancel", "(Int) -> Bool", process=True)
def cancel(number: int) -> bool:
    """Cancel a timer from `Timer.start` or `Timer.send_every`.

    Returns `false` if the ID is unknown or a one-shot timer has already fired.

    Example: not Timer.cancel(0)
    """
    from meshrt.process import scheduler
    from meshrt.process.core.reason import SHUTDOWN

    timer = scheduler.timers.numbered.get(number)
    if timer is None:
        return False
    scheduler.timers.cancel(timer)
    if number in _watchers:
        _watchers.pop(number).interrupt(SHUTDOWN)
    return True


@mesh("Timer.now_ms", "() -> Int")
def now_ms() -> int:
    """Return the milliseconds since the program started, from a monotonic clock.

    Use it to measure durations. For wall-clock time, use `DateTime.utc_now`.

    Example: Timer.now_ms() <= Timer.now_ms()
    """
    return (monotonic_ns() - _BEGAN) // 1_000_000


@mesh("Timer.now_us", "() -> Int")
def now_us() -> int:
    """Return the microseconds since the program started, from a monotonic clock.

    Example: Timer.now_us() <= Timer.now_us()
    """
    return (monotonic_ns() - _BEGAN) // 1_000
