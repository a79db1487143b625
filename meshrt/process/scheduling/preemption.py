"""Signal-based preemption of CPU-bound actors.

A timer signal fires every 5 ms while there is work, and more often if the program uses sockets. If
a process is running emitted code, the signal handler switches out of the greenlet, which retains
the whole stack. The actor resumes when the handler returns. Emitted code thus needs no yield
points, and even a loop without calls can be preempted. With sockets, the first signal does not
preempt a process that has just started its turn while others are runnable, because preempted
processes have lower priority.

The timer measures wall time, so it can fire at the very start of a turn. A process that is not yet
known to be CPU-bound therefore gets a grace period of CPU time before it is preempted. A short turn
is never interrupted, however loaded the machine is.

CPython runs signal handlers in the main thread between bytecodes: at function entries, after calls
and at loop back edges. That is safe for emitted code, but not for runtime code in the middle of an
update. Every frame between the signal and the dispatcher's step must therefore be one of these:

* emitted code, which has `__mesh__` in its globals;
* standard library code that has `__mesh_preemptible__` in its globals;
* a function marked `preemptible`, `preemptible_in_callback` or `preemptible_passthrough` (see
  `meshrt.values.preemption_marks`).

Only Python's main thread receives signals, and Windows has no interval timer. Without the timer, a
CPU-bound actor holds the CPU until `thread_preemption` is started.

Outside of such a safepoint, the handler sets the budget of the process to zero, so that its next
`receive` or inline query yields. If it has not yielded by the next signal, the timer fires every 30
µs until it hits a safepoint. In the next time slice of that process, the retries start at the first
signal, because it would otherwise get twice the CPU time of all others together. Retries would make
a large publication five times as slow, so the handler sets `scheduler.overrun` instead, and the
publisher is preempted afterwards.
"""

import signal
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from time import monotonic, thread_time
from types import CodeType, FrameType
from typing import Final

from greenlet import getcurrent

from meshrt.process.core.carrier import Carrier, terminate
from meshrt.process.core.entry_points import call_plain
from meshrt.process.core.greenlet_guard import may_switch
from meshrt.process.core.process import Process
from meshrt.process.core.reason import PROGRAM_END, ExitSignal
from meshrt.process.core.scheduler import PREEMPTED, QUEUE, Posted, Sockets, scheduler
from meshrt.process.core.spawning import TERMINATING
from meshrt.process.core.suspending import Suspending
from meshrt.process.scheduling.stall_detector import note_python_code, note_signal
from meshrt.system.short_writes import completing_writes
from meshrt.values.panic import Panic
from meshrt.values.preemption_marks import (
    CALLS_IN_PLACE,
    FOREIGN,
    PREEMPTIBLE,
    PREEMPTIBLE_IN_CALLBACK,
    PREEMPTIBLE_PASSTHROUGH,
    preemptible_in_callback,
)

# The time slice of an actor, in seconds.
TICK = 0.005

# The signal interval in seconds for a program with sockets. Each signal checks for ready sockets.
POLL_INTERVAL = 0.001

# The CPU time in seconds for which a process may continue its turn after the first signal that
# could have preempted it.
GRACE = 0.001

# The retry delay in seconds after two signals find the same process outside of a safepoint.
# Non-preemptible code is short, but a process that calls it in a loop is almost always inside it,
# so many attempts are needed.
_RETRY = 0.00003

# After a slow greenlet switch, the next signal is delayed by this multiple of its duration.
_REST = 5

_ABORT_SECONDS = 1.0
"""The time for which a `:here` call of `main` can delay the start of a shutdown.

Limit (python, seconds): The Python code gets an exception, as it would after Ctrl-C in a Python
program.
"""

# The maximum number of frames to inspect. An earlier signal has checked the deeper ones, and
# walking a stack of 100,000 frames on every tick would leave no time to run.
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
        is_deciding: Whether the signal handler is inspecting a process.
        armed_at: The time at which the timer was last started.
        preempted_at: The CPU time at which a process was last preempted.
        seen: The process that the last signal found, in a program with sockets.
        seen_count: The number of signals that have found `seen` since it was last preempted.
        spared: The number of processes that were not preempted because their turn had just begun.
        last_unsafe: The process that a signal last found outside of a safepoint.
        grace_ends: The CPU time at which the grace period of the current turn ends, if it has one.
        abort_at: The time from which a `:here` call of `main` is aborted, after a stop signal.
    """

    __slots__ = (
        "abort_at",
        "armed",
        "armed_at",
        "available",
        "grace_ends",
        "is_deciding",
        "last_unsafe",
        "preempted_at",
        "seen",
        "seen_count",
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
        self.is_deciding = False
        self.armed_at = 0.0
        self.preempted_at = 0.0
        self.seen: Process | None = None
        self.seen_count = 0
        self.spared = 0
        self.last_unsafe: Process | None = None
        self.grace_ends: float | None = None
        self.abort_at: float | None = None


_state: Final = _State()


def set_step(code: CodeType) -> None:
    """Set the code object of the dispatcher's step loop, at which stack inspection stops."""
    _state.step = code


@contextmanager
def enabled() -> Iterator[None]:
    """Enable preemption within this context, if the timer signal is available.

    Exit the context before Trio's loop stops. Python reports signals through a wakeup descriptor,
    which Trio closes on exit.
    """
    if not hasattr(signal, "setitimer") or (
        threading.current_thread() is not threading.main_thread()
    ):
        yield
        return
    previous = signal.signal(signal.SIGALRM, _on_tick)
    _state.available = True
    try:
        with completing_writes():
            yield
    finally:
        _state.reset()
        signal.setitimer(signal.ITIMER_REAL, 0)
        # Do not restore the default action. A signal may still be pending for another thread, and
        # would terminate the program.
        if previous not in (signal.SIG_DFL, None):
            signal.signal(signal.SIGALRM, previous)


def arm() -> None:
    """Start the timer at the beginning of a dispatcher turn that has work.

    The timer runs until a signal finds the dispatcher idle. In a program with sockets, it is
    postponed while no process is CPU-bound, because a signal also wakes Trio and costs as much as
    two requests.
    """
    computing = scheduler.background or scheduler.resumed is not None
    if not _state.available or (_state.armed and (computing or scheduler.sockets is None)):
        return
    now = monotonic()
    if not _state.armed or now - _state.armed_at > POLL_INTERVAL / 2:
        _state.armed = True
        _state.armed_at = now
        signal.setitimer(signal.ITIMER_REAL, _interval(), _interval())


def watch_sockets(sockets: Sockets | None) -> None:
    """Register the socket poller, so that ready sockets preempt CPU-bound processes."""
    scheduler.sockets = sockets
    _state.armed = False
    arm()


def abort_main_if_blocked() -> None:
    """Stop `main` if it is about to keep the shutdown from starting, by blocking in a `:here` call.

    The Python code gets an exception, as it would after Ctrl-C in a Python program.
    """
    _state.abort_at = monotonic() + _ABORT_SECONDS


def _must_abort(process: Process, frame: FrameType | None) -> bool:
    """Return whether to abort the `:here` call that `process` is executing at `frame`."""
    if _state.abort_at is None or process is not scheduler.main or scheduler.draining:
        return False
    while frame is not None and frame.f_code not in FOREIGN:
        # The runtime may be in the middle of an update.
        if frame.f_globals.get("__name__", "").startswith("meshrt."):
            return False
        frame = frame.f_back
    return monotonic() >= _state.abort_at


def _interval() -> float:
    return TICK if scheduler.sockets is None else min(POLL_INTERVAL, TICK)


def record_preemption() -> None:
    """Delay the next tick if the last preemption was slow, to leave time for computing.

    A switch of greenlets copies the C stack, which may be deep. The cost is CPU time, because a
    stall of the OS process would otherwise disable preemption for five times as long.
    """
    cost = thread_time() - _state.preempted_at
    if _state.available and cost > TICK / 10:
        signal.setitimer(signal.ITIMER_REAL, TICK + _REST * cost, _interval())


def _pause() -> None:
    scheduler.running = _state.grace_ends = None
    scheduler.main_greenlet.switch(None)


PAUSE = Posted(_pause)
"""A run queue entry that makes the dispatcher check timers and sockets before the next process."""


def _on_tick(_number: int, frame: FrameType | None) -> None:
    # An audit hook makes each access to a frame slow. Nested handlers would then never return,
    # because each has a longer stack to inspect.
    if not _state.available or _state.is_deciding:
        return
    try:
        _state.is_deciding = True
        process = _process_to_preempt(frame)
    finally:
        _state.is_deciding = False
    if process is not None:
        preempt(process)


def _process_to_preempt(frame: FrameType | None) -> Process | None:
    if FOREIGN:
        note_signal()
    process = scheduler.running
    if process is None:
        if scheduler.parked is not None:
            _state.armed = False
            signal.setitimer(signal.ITIMER_REAL, 0)
        _state.last_unsafe = _state.seen = None
        if FOREIGN:
            note_python_code(None, 0.0)
        return None
    if not _is_computing(process):
        return None
    sockets = scheduler.sockets
    if sockets is not None:
        if process is not _state.seen:
            _state.seen = process
            _state.seen_count = 0
            if QUEUE and process is not scheduler.resumed:
                # The turn has just started and will probably finish before the next signal.
                # Preempting now would delay this process and barely help the others in the queue.
                _state.spared += 1
                if _state.spared * POLL_INTERVAL >= TICK:
                    _state.spared = 0
                    QUEUE.appendleft(PAUSE)
                return None
        _state.seen_count += 1
        if _state.seen_count * POLL_INTERVAL < TICK and not sockets.pending():
            return None
    leaves = can_preempt(frame)
    if FOREIGN and note_python_code(None if leaves else frame, _state.armed_at):
        if _must_abort(process, frame):
            # The clean-up of the Python code must not be aborted too.
            _state.abort_at = None
            raise ExitSignal(PROGRAM_END)
        return None
    if not leaves:
        # A resumed process without a budget has already had a chance to yield in an earlier turn.
        if not process.budget and (process is _state.last_unsafe or process is scheduler.resumed):
            if scheduler.publishing:
                # Retries would make a large publication five times as slow. It yields afterwards.
                scheduler.overrun = process
            else:
                signal.setitimer(signal.ITIMER_REAL, _RETRY, _interval())
            return None
        # Clear the budget so that the process yields voluntarily at its next check, which refills
        # it.
        _state.last_unsafe = process
        process.budget = 0
        QUEUE.appendleft(PAUSE)
        return None
    return process if process is scheduler.resumed or not _is_in_grace_period() else None


def _is_in_grace_period() -> bool:
    """Return whether the running process may continue. A turn's first call starts the period."""
    now = thread_time()
    if _state.grace_ends is None:
        _state.grace_ends = now + GRACE
        # This entry runs as soon as the turn is over, and discards the period.
        QUEUE.appendleft(PAUSE)
    if now >= _state.grace_ends:
        return False
    signal.setitimer(signal.ITIMER_REAL, _state.grace_ends - now + _RETRY, _interval())
    return True


def can_preempt(frame: FrameType | None) -> bool:
    """Return whether a process is running and may be preempted at `frame`."""
    process = scheduler.running
    return _is_computing(process) and is_safepoint(frame) and not _is_before_begin(process, frame)


def _is_before_begin(process: object, frame: FrameType | None) -> bool:
    """Return whether an actor has yet to install its terminate clause.

    An exit signal that is raised there would skip the clause.
    """
    assert isinstance(process, Process) and frame is not None
    return process.on_terminate is None and frame.f_code in TERMINATING


def _is_computing(process: object) -> bool:
    return (
        process.__class__ is Process
        # A message must not arrive while the process is about to wait.
        and not process.waiting
        and process.awaiting is None
        and getcurrent() is scheduler.worker
    )


def preempt(process: Process) -> None:
    """Suspend the running `process` until its next turn. Raises its pending exit signal then.

    Panics if too little stack remains, because the process would otherwise keep the CPU.
    """
    # This call needs as many frames as the rest, so an overflow happens before any state changes.
    if not may_switch():
        raise Panic("stack overflow")
    _state.seen_count = 0
    scheduler.background[process] = None
    _state.preempted_at = thread_time()
    process.switch_out(PREEMPTED)
    if process.pending_exit is not None:
        raise ExitSignal(process.pending_exit)


class Aborted(BaseException):
    """The exception with which `call_bounded` stops a function. Emitted code never catches it."""


@preemptible_in_callback
def call_bounded[T](function: Callable[[], T], ticks: int) -> T:
    """Return `function()`, or raise `Aborted` after it has run for `ticks` timer signals.

    This also works in runtime code that cannot be preempted. No other process runs during the
    call, and the function panics if it waits. Without the timer signal, this is an ordinary call.
    """
    return _call_with_timer(function, ticks) if _state.available else function()


def _call_with_timer[T](function: Callable[[], T], ticks: int) -> T:
    def on_tick(_number: int, frame: FrameType | None) -> None:
        nonlocal ticks
        # Signals do not queue up, so a garbage collection or a stalled OS process counts once.
        ticks -= 1
        if ticks <= 0:
            if is_safepoint(frame, _call_with_timer.__code__):
                raise Aborted
            signal.setitimer(signal.ITIMER_REAL, _RETRY, TICK)

    handler = signal.signal(signal.SIGALRM, on_tick)
    delay, interval = signal.setitimer(signal.ITIMER_REAL, TICK, TICK)
    CALLS_IN_PLACE.append(None)
    try:
        return function()
    finally:
        CALLS_IN_PLACE.pop()
        signal.signal(signal.SIGALRM, handler)
        # A timer that was just expiring reports a delay of 0, which would stop it.
        signal.setitimer(signal.ITIMER_REAL, delay or interval, interval)


def is_safepoint(frame: FrameType | None, bottom: CodeType | None = None) -> bool:
    """Return whether other processes may run while the current process is suspended at `frame`.

    The inspection stops at the function with the code `bottom`, by default the dispatcher's step.
    """
    if frame is None or not (_is_generated_code(frame) or frame.f_code in PREEMPTIBLE):
        return False
    passed = False
    for _ in range(_DEPTH):
        if frame is None:
            return True
        if _is_generated_code(frame):
            if not passed and frame.f_code in FOREIGN:
                return False
            passed = False
        elif frame.f_code in PREEMPTIBLE_IN_CALLBACK:
            passed = True
        elif not passed or frame.f_code not in PREEMPTIBLE_PASSTHROUGH:
            return frame.f_code is (bottom or _state.step)
        frame = frame.f_back
    return True


def _is_generated_code(frame: FrameType) -> bool:
    names = frame.f_globals
    return "__mesh__" in names or "__mesh_preemptible__" in names
