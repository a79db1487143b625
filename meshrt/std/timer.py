"""`Timer`: sleeping, delayed and periodic messages, and a monotonic clock."""

lazy from collections.abc import Callable, Generator
lazy from typing import Any

from meshrt.library.functions import mesh
from meshrt.system.uptime import uptime_ns
lazy from meshrt.process.api import Pid, Process
lazy from meshrt.process.behaviours.delayed_messages import cancel_timer, spawn_after, start_timer
lazy from meshrt.process.core.unique_ids import new_id


@mesh("Timer.sleep", "(Int) -> ()", suspends=True)
def sleep(me: Process, ms: int) -> Generator[Any, Any]:
    """Suspend the calling process for `ms` milliseconds.

    Returns immediately if `ms` is 0 or less.

    Example: Timer.sleep(100)
    """
    if ms > 0:
        yield from me.sleep(ms)


@mesh("Timer.send_after", "(Pid<T>, Int, T) -> ()", process=True)
def send_after(pid: Pid, ms: int, message: object) -> None:
    """Send a message after `ms` milliseconds.

    A negative delay counts as 0. The timer is freed if the receiver exits. It cannot be cancelled;
    use `Timer.start` for that.

    Example: Timer.send_after(self(), 10, "tea is ready")
             receive do message -> message end  # => "tea is ready"
    """
    _start(pid, ms, message, 0)


@mesh("Timer.apply_after", "(Int, () -> T) -> ()", process=True)
def apply_after(ms: int, function: Callable[[], object]) -> None:
    """Call a function after `ms` milliseconds, in a new process without a link.

    A negative delay counts as 0. The functions start in the order of their deadlines. The call
    cannot be cancelled, and keeps the program alive even if the caller exits. It is lost if the
    node stops; a cast to an entity with `after:` is not.

    Example: let me = self()
             Timer.apply_after(10, fn -> send(me, "tea is ready") end)
             receive do message -> message end  # => "tea is ready"
    """
    spawn_after(ms, function)


@mesh("Timer.start", "(Pid<T>, Int, T) -> Int", process=True)
def start(pid: Pid, ms: int, message: object) -> int:
    """Send a message after `ms` milliseconds, and return a timer ID for `Timer.cancel`.

    Example: let timer = Timer.start(worker, 30000, "time is up")
    """
    return _start(pid, ms, message, new_id())


@mesh("Timer.send_every", "(Pid<T>, Int, T) -> Int", process=True)
def send_every(pid: Pid, ms: int, message: object) -> int:
    """Send a message every `ms` milliseconds, and return a timer ID for `Timer.cancel`.

    The interval is at least 1 ms, and the first message is sent after one interval. The timer stops
    when the receiver exits, and keeps the program alive until then. For a task that a cluster must
    run once at each time, use `@workflow(cron: …)`.

    Example: let ticker = Timer.send_every(worker, 1000, "tick")
    """
    return _start(pid, max(ms, 1), message, new_id(), repeats=True)


def _start(pid: Pid, ms: int, message: object, number: int, *, repeats: bool = False) -> int:
    return start_timer(pid, ms, message, number, repeats=repeats)


@mesh("Timer.cancel", "(Int) -> Bool", process=True)
def cancel(number: int) -> bool:
    """Cancel a timer from `Timer.start` or `Timer.send_every`.

    Returns `false` if the ID is unknown or from another node, a one-shot timer has already fired,
    or the receiver has exited.

    Example: let timer = Timer.start(worker, 30000, "time is up")
             Timer.cancel(timer)  # => true
    """
    return cancel_timer(number)


@mesh("Timer.now_ms", "() -> Int")
def now_ms() -> int:
    """Return the milliseconds since the program started, from a monotonic clock.

    Use it to measure durations. For wall-clock time, use `DateTime.utc_now`. Each node has its
    own start, but the key of a sharded service keeps its clock when it moves.

    Example: let elapsed_ms = Timer.now_ms() - started_ms
    """
    return uptime_ns() // 1_000_000


@mesh("Timer.now_us", "() -> Int")
def now_us() -> int:
    """Return the microseconds since the program started, from a monotonic clock.

    Example: let elapsed_us = Timer.now_us() - started_us
    """
    return uptime_ns() // 1_000
