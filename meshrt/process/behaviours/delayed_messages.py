"""Delayed and periodic messages and delayed calls, which implement the timers of `Timer`."""

from collections import deque
from collections.abc import Callable, Container, Generator
from functools import partial
from time import monotonic
from typing import Any, Final

from meshrt.process.core.dead_letters import send_from, sender_site
from meshrt.process.core.entry_points import code_of
from meshrt.process.core.held_effects import held_effects, perform
from meshrt.process.core.key_role import KeyRole, key_role
from meshrt.process.core.pid import Pid
from meshrt.process.core.process import Process
from meshrt.process.core.reason import NOCONNECTION, SHUTDOWN
from meshrt.process.core.run_state import per_run
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.spawning import spawn, spawn_unowned
from meshrt.process.core.suspending import call
from meshrt.process.core.timers import Timer
from meshrt.system.crash.report import check_end
from meshrt.values.preemption_marks import preemptible_in_callback

# For each remote receiver of timers, the process that monitors it.
_watchers: Final[dict[Pid, Process]] = per_run({})

DELAYED_CALLS: Final[dict[Timer, None]] = per_run({})
"""The pending timers of `spawn_after`, oldest first."""

# The functions of `spawn_after` whose timers have fired, oldest first. New processes start in any
# order, so each takes its function from here.
_due_functions: Final[deque[Callable[[], object]]] = per_run(deque())

# A remote receiver is not monitored for a one-shot timer of up to this many seconds. The
# monitor would cost more than the memory that it could free.
_SHORT: Final = 1.0


class Delivery:
    """The action of a timer that sends `message`. `interval` is in seconds, or 0 to send once.

    `site` is the source line that started the timer, if the receiver is remote. `starter` is the
    key that started it for another receiver, if any.
    """

    __slots__ = ("interval", "message", "site", "starter")

    def __init__(
        self, message: object, interval: float, site: str, starter: KeyRole | None
    ) -> None:
        self.starter = starter
        self.message = message
        self.interval = interval
        self.site = site

    def __call__(self, timer: Timer) -> None:
        pid, interval = timer.pid, self.interval
        assert pid is not None
        if self.site:
            send_from(self.site, pid, self.message)
        else:
            if (role := key_role(pid)) is not None:
                role.on_timer(self.message)
            pid.send(self.message)
        if interval and pid.maybe_alive:
            # After a stall, skip the missed ticks instead of sending them in a burst.
            due = max(timer.due, monotonic() - interval) + interval
            self.start(pid, due, timer.number)
        else:
            _unwatch_if_unused(pid)

    def start(self, pid: Pid, due: float, number: int) -> None:
        """Send the message to `pid` at the monotonic time `due`. `number` is the timer's ID."""
        timer = scheduler.timers.start(due, self, pid=pid, number=number)
        if self.starter is not None:
            self.starter.add_timer(timer)


def start_timer(pid: Pid, ms: int, message: object, number: int, *, repeats: bool = False) -> int:
    """Start a timer with the ID `number` unless the receiver has exited, and return the ID."""
    pid.check(message)
    if (role := key_role(scheduler.running)) is not None:
        role.mark_changed()
    seconds = max(ms, 0) / 1000
    schedule(pid, seconds, seconds if repeats else 0, message, number, can_hold=True)
    return number


def schedule(
    pid: Pid, delay: float, interval: float, message: object, number: int, *, can_hold: bool = False
) -> None:
    """Start a timer of the running process. `delay` and `interval` are in seconds.

    With `can_hold`, a key holds the timer like a send. The delay still counts from this call.
    """
    running = scheduler.running
    starter = key_role(running)
    if starter is not None and pid in (running, running.key_pid):
        pid, starter = running, None
    site = "" if isinstance(pid, Process) else sender_site()
    timer = Delivery(message, interval, site, starter), pid, monotonic() + delay, number
    held = held_effects() if can_hold else None
    if held is None or (isinstance(pid, Process) and not pid.alive):
        _start(*timer)
    else:
        held.timers.add(number)
        held.add(_start_held, held.timers, *timer)


def _start(delivery: Delivery, pid: Pid, due: float, number: int) -> None:
    if not isinstance(pid, Process):
        if (delivery.interval or due - monotonic() > _SHORT) and pid not in _watchers:
            _watchers[pid] = spawn_unowned(_watch, pid)
    elif not pid.maybe_alive:
        pid.record_drop()
        return
    delivery.start(pid, due, number)
    scheduler.wake()


def _start_held(wanted: set[int], delivery: Delivery, pid: Pid, due: float, number: int) -> None:
    if number in wanted:
        _start(delivery, pid, due, number)


def _watch(me: Process, pid: Pid) -> Generator[Any, Any]:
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
    held = held_effects()
    if number and held is not None and number in held.timers:
        held.timers.remove(number)
        return True
    if (timer := scheduler.timers.numbered.get(number)) is None:
        return False
    if held is not None:
        # The timer must not fire after the result `true`, so a panic starts it again instead.
        assert isinstance(timer.action, Delivery) and timer.pid is not None
        held.undo.append(partial(_start, timer.action, timer.pid, timer.due, number))
    cancel_delivery(timer)
    return True


def cancel_delivery(timer: Timer) -> None:
    """Cancel a timer whose action is a `Delivery`."""
    scheduler.timers.cancel(timer)
    _unwatch_if_unused(timer.pid)


def spawn_after(ms: int, function: Callable[[], object]) -> None:
    """Call `function` in a new process after `ms` milliseconds. A key holds the timer."""
    due = monotonic() + max(ms, 0) / 1000

    def fire(timer: Timer) -> None:
        del DELAYED_CALLS[timer]
        _due_functions.append(function)
        spawn(_call_oldest)

    def start() -> None:
        DELAYED_CALLS[scheduler.timers.start(due, fire, awaited=True)] = None
        scheduler.wake()

    perform(start)


@preemptible_in_callback
def _call_oldest(me: Process) -> Generator[Any, Any]:
    function = _due_functions.popleft()
    check_end((yield from call(me, function)), code_of(function, ()), of_main=False)


def cancel_delayed_calls(kept: Container[Timer]) -> None:
    """Cancel the timers of `spawn_after` that are not in `kept`, after killing their processes."""
    _due_functions.clear()
    for timer in [timer for timer in DELAYED_CALLS if timer not in kept]:
        del DELAYED_CALLS[timer]
        scheduler.timers.cancel(timer)
