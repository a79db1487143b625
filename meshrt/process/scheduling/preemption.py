"""Pre-emption of actors that compute.

A timer signal comes every 5 ms of work, in a program with sockets more often. If its handler finds
that a process runs emitted code, it leaves the greenlet from inside the handler, with the whole
stack in it: the actor goes on right there when the handler returns. So emitted code contains
nothing for it, and a loop without calls can be interrupted like any other code. With sockets, while
others wait, a first signal spares who has just begun: those that are left wait longer than the
others.

CPython runs signal handlers between bytecodes of the main thread, at function entries, after
calls and at loop back edges. That suits emitted code; it does not suit the runtime in the
middle of a change. Therefore every frame from the signal down to the step has to be emitted
(its globals have `__mesh__`), or of library code that has said that it may be interrupted
(`__mesh_preemptible__` in its globals), or of a function that is `preemptible`,
`preemptible_in_callback` or `preemptible_passthrough` (`meshrt.values.preemption_marks`).

Signals reach Python's main thread only, and Windows has no such timer. Without it, an actor that
computes keeps the CPU until `thread_preemption` is started.
"""

from __future__ import annotations

import signal
import threading
from collections.abc import Iterator
from contextlib import contextmanager
from time import monotonic
from types import CodeType, FrameType
from typing import Final

from greenlet import getcurrent

from meshrt.process.core.carrier import Carrier, terminate
from meshrt.process.core.entry_points import call_plain
from meshrt.process.core.greenlet_guard import may_switch
from meshrt.process.core.process import Process
from meshrt.process.core.reason import ExitSignal
from meshrt.process.core.scheduler import PREEMPTED, QUEUE, Posted, Sockets, scheduler
from meshrt.process.core.suspending import Suspending
from meshrt.process.scheduling.stall_detector import note_python_code, note_signal
from meshrt.values.preemption_marks import (
    FOREIGN,
    PREEMPTIBLE,
    PREEMPTIBLE_IN_CALLBACK,
    PREEMPTIBLE_PASSTHROUGH,
)

# Seconds that an actor may compute before others have a turn.
TICK = 0.005

# Seconds between two signals of a program with sockets: whoever waits for one has its turn then.
LOOK = 0.001

# Seconds until the next try when two signals found the same process in code that must not be
# interrupted: such code is short, but one that calls it all the time is met there nearly always,
# so it takes many tries.
_RETRY = 0.00003

# How many times as long as it takes to leave a greenlet there is no signal afterwards.
_REST = 5

# How far down the frames are looked at. Below so many emitted ones there has been a signal
# before; and to walk a stack of 100,000 frames at each tick would leave no time to run.
_DEPTH = 200

PREEMPTIBLE_IN_CALLBACK.update(
    {
        Carrier.run_processes.__code__,
        Carrier.main.__code__,
        terminate.__code__,
        Suspending.__call__.__code__,
        call_plain.__code__,
    }
)


class _State:
    """The state of the preemption timer.

    Attributes:
        step: The code of the function that steps processes.
        available: Whether the signal handler is installed.
        armed: Whether the timer runs.
        armed_at: The time at which the timer was last started.
        left_at: The time at which a process was last preempted.
        seen: The process that the last signal found, in a program with sockets.
        looks: The number of signals that have found `seen` since it was last preempted.
        spared: The number of processes that were not preempted because their turn had just begun.
        met: The process that a signal last found outside of a safepoint.
    """

    __slots__ = (
        "armed",
        "armed_at",
        "available",
        "left_at",
        "looks",
        "met",
        "seen",
        "spared",
        "step",
    )

    def __init__(self) -> None:
        self.step: CodeType | None = None
        self.reset()

    def reset(self) -> None:
        """Return to the state without a timer."""
        self.available = False
        self.armed = False
        self.armed_at = 0.0
        self.left_at = 0.0
        self.seen: Process | None = None
        self.looks = 0
        self.spared = 0
        self.met: Process | None = None


_state: Final = _State()


def set_step(code: CodeType) -> None:
    """`code` is the function that steps processes: what is below it is not looked at."""
    _state.step = code


@contextmanager
def possible() -> Iterator[None]:
    """Make use of the timer signal, if there is one. To be left before Trio's loop is: Python
    tells Trio of signals through a file descriptor that Trio closes when it ends."""
    if not hasattr(signal, "setitimer") or (
        threading.current_thread() is not threading.main_thread()
    ):
        yield
        return
    previous = signal.signal(signal.SIGALRM, _on_tick)
    _state.available = True
    try:
        yield
    finally:
        _state.reset()
        signal.setitimer(signal.ITIMER_REAL, 0)
        # The last one may be on its way to another thread, and would end a program that does not
        # handle it.
        if previous not in (signal.SIG_DFL, None):
            signal.signal(signal.SIGALRM, previous)


def arm() -> None:
    """A turn of the dispatcher begins, and there is work. The timer runs until a signal finds none.

    In a program with sockets it is put off while nobody computes: a signal wakes Trio, too, and
    takes as long as two requests."""
    computing = scheduler.background or scheduler.resumed is not None
    if not _state.available or (_state.armed and (computing or scheduler.sockets is None)):
        return
    now = monotonic()
    if not _state.armed or now - _state.armed_at > LOOK / 2:
        _state.armed = True
        _state.armed_at = now
        signal.setitimer(signal.ITIMER_REAL, _interval(), _interval())


def watch_sockets(sockets: Sockets | None) -> None:
    """From now on, see to it that those who wait for sockets are not late."""
    scheduler.sockets = sockets
    _state.armed = False
    arm()


def _interval() -> float:
    return TICK if scheduler.sockets is None else min(LOOK, TICK)


def record_preemption() -> None:
    """Delay the next tick if the last preemption was slow, to leave time for computing.

    A switch of greenlets copies the C stack, which may be deep."""
    cost = monotonic() - _state.left_at
    if _state.available and cost > TICK / 10:
        signal.setitimer(signal.ITIMER_REAL, TICK + _REST * cost, _interval())


def _pause() -> None:
    scheduler.running = None
    scheduler.main_greenlet.switch(None)


_PAUSE = Posted(_pause)
"""In the run queue, lets the dispatcher look at timers and sockets before the next process."""


def _on_tick(_number: int, frame: FrameType | None) -> None:
    if not _state.available:
        return
    if FOREIGN:
        note_signal()
    process = scheduler.running
    if process is None:
        if scheduler.parked is not None:
            _state.armed = False
            signal.setitimer(signal.ITIMER_REAL, 0)
        _state.met = _state.seen = None
        if FOREIGN:
            note_python_code(None, 0.0)
        return
    if not _is_computing(process):
        return
    sockets = scheduler.sockets
    if sockets is not None:
        if process is not _state.seen:
            _state.seen = process
            _state.looks = 0
            if QUEUE and process is not scheduler.resumed:
                # Its turn has just begun, and most are over before the next signal. Others wait as
                # well: left now, it would be late, and nobody much earlier.
                _state.spared += 1
                if _state.spared * LOOK >= TICK:
                    _state.spared = 0
                    QUEUE.appendleft(_PAUSE)
                return
        _state.looks += 1
        if _state.looks * LOOK < TICK and not sockets.pending():
            return
    leaves = can_preempt(frame)
    if FOREIGN and note_python_code(None if leaves else frame, _state.armed_at):
        return
    if not leaves:
        # One that was pre-empted without a budget has had its chance in an earlier turn.
        if not process.budget and (process is _state.met or process is scheduler.resumed):
            signal.setitimer(signal.ITIMER_REAL, _RETRY, _interval())
            return
        # It may come to a place where it lets others go on by itself: that gives it a new budget.
        _state.met = process
        process.budget = 0
        QUEUE.appendleft(_PAUSE)
        return
    preempt(process)


def can_preempt(frame: FrameType | None) -> bool:
    """Return whether a process is running and may be preempted at `frame`.

    This needs as much stack as `preempt`. If one function calls both, a stack overflow therefore
    happens here, before any state has changed."""
    return _is_computing(scheduler.running) and is_safepoint(frame) and may_switch()


def _is_computing(process: object) -> bool:
    return (
        process.__class__ is Process
        # A message must not arrive while the process is about to wait.
        and not process.waiting
        and process.awaiting is None
        and getcurrent() is scheduler.worker
    )


def preempt(process: Process) -> None:
    """Suspend the running `process` until its next turn. Raises its pending exit signal then."""
    _state.looks = 0
    scheduler.background[process] = None
    _state.left_at = monotonic()
    process.switch_out(PREEMPTED)
    if process.pending is not None:
        raise ExitSignal(process.pending)


def is_safepoint(frame: FrameType | None) -> bool:
    """Whether other processes may run while the running one is at `frame`."""
    if frame is None or not (_emitted(frame) or frame.f_code in PREEMPTIBLE):
        return False
    passed = False
    for _ in range(_DEPTH):
        if frame is None:
            return True
        if _emitted(frame):
            if not passed and frame.f_code in FOREIGN:
                return False
            passed = False
        elif frame.f_code in PREEMPTIBLE_IN_CALLBACK:
            passed = True
        elif not passed or frame.f_code not in PREEMPTIBLE_PASSTHROUGH:
            return frame.f_code is _state.step
        frame = frame.f_back
    return True


def _emitted(frame: FrameType) -> bool:
    names = frame.f_globals
    return "__mesh__" in names or "__mesh_preemptible__" in names
