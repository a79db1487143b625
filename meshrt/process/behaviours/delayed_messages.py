"""Delayed and periodic messages, which implement the timers of `Timer`."""

from __future__ import annotations

from collections.abc import Generator
from time import monotonic
from typing import Any, Final

from meshrt.process.core.dead_letters import send_from, sender_site
from meshrt.process.core.pid import Pid
from meshrt.process.core.process import Process
from meshrt.process.core.reason import NOCONNECTION, SHUTDOWN
from meshrt.process.core.run_state import per_run
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.spawning import spawn
from meshrt.process.core.timers import Timer

# For each remote receiver of timers, the process that monitors it.
_watchers: Final[dict[Pid, Process]] = per_run({})

# A remote receiver is not monitored for a one-shot timer of up to this many milliseconds. The
# monitor would cost more than the memory that it could free.
_SHORT: Final = 1000


class Delivery:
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
            send_from(self.site, pid, self.message)
        else:
            pid.send(self.message)
        if interval and pid.maybe_alive:
            # After a stall, skip the missed ticks instead of sending them in a burst.
            due = max(timer.due, monotonic() - interval) + interval
            scheduler.timers.start(due, self, pid=pid, number=timer.number)
        else:
            _unwatch_if_unused(pid)


def start_timer(pid: Pid, ms: int, message: object, number: int, *, repeats: bool = False) -> int:
    """Start a timer with the ID `number` unless the receiver has exited, and return the ID."""
    pid.check(message)
    site = ""
    if not isinstance(pid, Process):
        site = sender_site()
        if (repeats or ms > _SHORT) and pid not in _watchers:
            _watchers[pid] = spawn(_watch, pid)
    elif not pid.maybe_alive:
        pid.record_drop()
        return number
    seconds = max(ms, 0) / 1000
    action = Delivery(message, seconds if repeats else 0, site)
    scheduler.timers.start(monotonic() + seconds, action, pid=pid, number=number)
    scheduler.wake()
    return number


def _watch(me: Process, pid: Pid) -> Generator[Any, Any, None]:
    """Cancel the timers of the remote process `pid` when it exits."""
    me.watch(pid)
    *_, reason = yield from me.receive()
    del _watchers[pid]
    for timer in [*scheduler.timers.by_receiver.get(pid, ())]:
        assert isinstance(timer.action, Delivery)
        # A lost node may reconnect before a one-shot timer is due.
        if timer.action.interval or reason != NOCONNECTION.text:
            if not pid.maybe_alive:
                pid.record_drop(timer.action.site)
            scheduler.timers.cancel(timer)


def _unwatch_if_unused(pid: Pid | None) -> None:
    """Stop monitoring a remote receiver if it has no timers left."""
    if _watchers and pid in _watchers and pid not in scheduler.timers.by_receiver:
        _watchers.pop(pid).interrupt(SHUTDOWN)


def cancel_timer(number: int) -> bool:
    """Cancel the timer with the ID `number`. Return False if there is none."""
    timer = scheduler.timers.numbered.get(number)
    if timer is None:
        return False
    scheduler.timers.cancel(timer)
    _unwatch_if_unused(timer.pid)
    return True
