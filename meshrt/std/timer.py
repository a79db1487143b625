"""`Timer`: sleeping, delayed and periodic messages, and a monotonic clock."""

from __future__ import annotations

from time import monotonic, monotonic_ns

from meshrt.library.functions import mesh

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Generator
    from typing import Any

    from meshrt.process.api import Pid, Process
    from meshrt.process.core.timers import Timer

# The start time of the program, which imports this module at startup if it uses it.
_STARTED_AT = monotonic_ns()

# For each remote receiver of timers, the process that monitors it.
_watchers: dict[Pid, Process] = {}

# A remote receiver is not monitored for a one-shot timer of up to this many milliseconds. The
# monitor would cost more than the memory that it could free.
_SHORT = 1000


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

    A negative delay counts as 0. The timer is freed if the receiver exits. It cannot be cancelled;
    use `Timer.start` for that.

    Example: Timer.send_after(Process.self(), 1, "tea is ready") == ()
    """
    _start(pid, ms, message, 0)


@mesh("Timer.start", "(Pid<T>, Int, T) -> Int", process=True)
def start(pid: Pid, ms: int, message: object) -> int:
    """Send a message after `ms` milliseconds, and return a timer ID for `Timer.cancel`.

    Example: Timer.cancel(Timer.start(Process.self(), 1000, "tea is ready"))
    """
    from meshrt.process.core.unique_ids import new_id

    return _start(pid, ms, message, new_id())


@mesh("Timer.send_every", "(Pid<T>, Int, T) -> Int", process=True)
def send_every(pid: Pid, ms: int, message: object) -> int:
    """Send a message every `ms` milliseconds, and return a timer ID for `Timer.cancel`.

    The interval is at least 1 ms, and the first message is sent after one interval. The timer stops
    when the receiver exits, and keeps the program alive until then. For a task that a cluster must
    run once at each time, use `@workflow(cron: …)`.

    Example: Timer.cancel(Timer.send_every(Process.self(), 1000, "tick"))
    """
    from meshrt.process.core.unique_ids import new_id

    return _start(pid, max(ms, 1), message, new_id(), repeats=True)


class _Delivery:
    """The action of a timer that sends `message`. `interval` is in seconds, or 0 to send once.

    `site` is the source line that started the timer, if the receiver is remote.
    """

    __slots__ = ("interval", "message", "site")

    def __init__(self, message: object, interval: float, site: str) -> None:
        self.message = message
        self.interval = interval
        self.site = site

    def __call__(self, timer: Timer) -> None:
        pid, interval = timer.pid, self.interval
        assert pid is not None
        if self.site:
            from meshrt.process.core.dead_letters import send_from

            send_from(self.site, pid, self.message)
        else:
            pid.send(self.message)
        if interval and pid.maybe_alive:
            from meshrt.process.api import scheduler

            # After a stall, skip the missed ticks instead of sending them in a burst.
            due = max(timer.due, monotonic() - interval) + interval
            scheduler.timers.start(due, self, pid=pid, number=timer.number)
        else:
            _unwatch_if_unused(pid)


def _start(pid: Pid, ms: int, message: object, number: int, *, repeats: bool = False) -> int:
    """Start a timer with the ID `number` unless the receiver has exited, and return the ID."""
    # Imported here so that a program without processes does not load the process runtime.
    from meshrt.process.api import Process, scheduler

    pid.check(message)
    site = ""
    if not isinstance(pid, Process):
        from meshrt.process.api import spawn
        from meshrt.process.core.dead_letters import sender_site
        from meshrt.process.core.run_state import per_run

        site = sender_site()
        if (repeats or ms > _SHORT) and pid not in _watchers:
            per_run(_watchers)[pid] = spawn(_watch, pid)
    elif not pid.maybe_alive:
        pid.record_drop()
        return number
    seconds = max(ms, 0) / 1000
    action = _Delivery(message, seconds if repeats else 0, site)
    scheduler.timers.start(monotonic() + seconds, action, pid=pid, number=number)
    scheduler.wake()
    return number


def _watch(me: Process, pid: Pid) -> Generator[Any, Any, None]:
    """Cancel the timers of the remote process `pid` when it exits."""
    from meshrt.process.api import scheduler
    from meshrt.process.core.reason import NOCONNECTION

    me.watch(pid)
    *_, reason = yield from me.receive()
    del _watchers[pid]
    for timer in [*scheduler.timers.by_receiver.get(pid, ())]:
        assert isinstance(timer.action, _Delivery)
        # A lost node may reconnect before a one-shot timer is due.
        if timer.action.interval or reason != NOCONNECTION.text:
            if not pid.maybe_alive:
                pid.record_drop(timer.action.site)
            scheduler.timers.cancel(timer)


def _unwatch_if_unused(pid: Pid | None) -> None:
    """Stop monitoring a remote receiver if it has no timers left."""
    if _watchers and pid in _watchers:
        from meshrt.process.api import scheduler
        from meshrt.process.core.reason import SHUTDOWN

        if pid not in scheduler.timers.by_receiver:
            _watchers.pop(pid).interrupt(SHUTDOWN)


@mesh("Timer.cancel", "(Int) -> Bool", process=True)
def cancel(number: int) -> bool:
    """Cancel a timer from `Timer.start` or `Timer.send_every`.

    Returns `false` if the ID is unknown or from another node, a one-shot timer has already fired,
    or the receiver has exited.

    Example: not Timer.cancel(0)
    """
    from meshrt.process.api import scheduler

    timer = scheduler.timers.numbered.get(number)
    if timer is None:
        return False
    scheduler.timers.cancel(timer)
    _unwatch_if_unused(timer.pid)
    return True


@mesh("Timer.now_ms", "() -> Int")
def now_ms() -> int:
    """Return the milliseconds since the program started, from a monotonic clock.

    Use it to measure durations. For wall-clock time, use `DateTime.utc_now`.

    Example: Timer.now_ms() <= Timer.now_ms()
    """
    return (monotonic_ns() - _STARTED_AT) // 1_000_000


@mesh("Timer.now_us", "() -> Int")
def now_us() -> int:
    """Return the microseconds since the program started, from a monotonic clock.

    Example: Timer.now_us() <= Timer.now_us()
    """
    return (monotonic_ns() - _STARTED_AT) // 1_000
