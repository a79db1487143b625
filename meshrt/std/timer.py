"""`Timer`: waiting, messages that come later, and how long something takes."""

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

# When the program began: what uses this module imports it at its start.
_BEGAN = monotonic_ns()

# By which a program knows its timers.
_numbers = count(1)

# Of timers whose receiver is on another node: who waits for its end.
_watchers: dict[int, Process] = {}


@mesh("Timer.sleep", "(Int) -> ()", suspends=True)
def sleep(me: Process, ms: int) -> Generator[Any, Any, None]:
    """Suspends the calling process for so many milliseconds; 0 or less returns at once.

    Example: Timer.sleep(1) == ()
    """
    if ms > 0:
        yield from me.sleep(ms)


@mesh("Timer.send_after", "(Pid<T>, Int, T) -> ()", process=True)
def send_after(pid: Pid, ms: int, message: object) -> None:
    """Sends a message after so many milliseconds (a negative number counts as 0). Cannot be
    cancelled; `Timer.start` can.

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
    """Sends a message after so many milliseconds, as `Timer.send_after` does: a number by which
    `Timer.cancel` knows the timer.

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
    """Sends a message again and again, every so many milliseconds (at least 1), for the first time
    after that time: a number by which `Timer.cancel` knows the timer. It ends with the receiver,
    and keeps the program running until then.

    Example: Timer.cancel(Timer.send_every(Process.self(), 1000, "look after the tea"))
    """
    from meshrt.process import Process, scheduler, spawn

    pid.check(message)
    number = next(_numbers)
    seconds = max(ms, 1) / 1000

    def tick(timer: Timer) -> None:
        if pid.maybe_alive:
            pid.send(message)
            # A node that was held up does not send all at once what it has missed.
            due = max(timer.due, monotonic() - seconds) + seconds
            scheduler.timers.start(due, tick, pid=pid, number=number)

    scheduler.timers.start(monotonic() + seconds, tick, pid=pid, number=number)
    if pid.__class__ is not Process:
        from meshrt.process.core.run_state import per_run

        # Registered here, so that a program without processes does not import them.
        per_run(_watchers)[number] = spawn(_end_with, pid, number)
    scheduler.wake()
    return number


def _end_with(me: Process, pid: Pid, number: int) -> Generator[Any, Any, None]:
    """Cancel the timer when `pid`, a process of another node, has ended."""
    me.watch(pid)
    yield from me.receive()
    del _watchers[number]
    cancel(number)


@mesh("Timer.cancel", "(Int) -> Bool", process=True)
def cancel(number: int) -> bool:
    """Stops the timer that `Timer.start` or `Timer.send_every` has given a number: false if it has
    sent its message, or there is none.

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
    """The milliseconds since the program began: to measure with, since it never goes back. The time
    of day is `DateTime.utc_now`.

    Example: Timer.now_ms() <= Timer.now_ms()
    """
    return (monotonic_ns() - _BEGAN) // 1_000_000


@mesh("Timer.now_us", "() -> Int")
def now_us() -> int:
    """The microseconds since the program began: to measure with, since it never goes back.

    Example: Timer.now_us() <= Timer.now_us()
    """
    return (monotonic_ns() - _BEGAN) // 1_000
