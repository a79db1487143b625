"""The scheduler's shared state, and its interface to the rest of the runtime.

`QUEUE` is the run queue. The dispatcher pops a process and calls its `step` with the value that the
suspended `yield` should return. Preempted processes are in the lower-priority queue `background`,
along with runtime work that should not delay other processes.

All of this runs in Trio's thread without context switches, so it needs no locks.

Only the modules that need Trio import it (`carrier`, `dispatcher`, `trio_call`, `lifecycle`). The
compiler can therefore read the standard library's signatures without loading Trio.
"""

import threading
from collections import OrderedDict, deque
from collections.abc import Awaitable, Callable, Iterator
from contextlib import contextmanager
from functools import partial
from time import monotonic
from typing import Any, Final, Protocol

lazy import trio
lazy from greenlet import greenlet

from meshrt.process.core.instrument import POLICY
from meshrt.process.core.run_state import per_run
from meshrt.process.core.timers import Timer, Timers
lazy from meshrt.process.core.pid import Pid
lazy from meshrt.system.crash.report import report

QUEUE: Final[deque[Any]] = per_run(POLICY[0].new_run_queue() if POLICY else deque())
ready: Final = QUEUE.append

# The number of queued messages that an actor may receive before it yields the CPU.
BUDGET: Final = 128

# The reasons why a greenlet switches back to the dispatcher in the middle of a step.
PREEMPTED: Final = "preempted"
BLOCKED: Final = "blocked"

# The shortest pause between two checks of a timeout after a stop at a breakpoint, in seconds.
_BREAKPOINT_POLL: Final = 0.1


class Runnable(Protocol):
    """An entry of the run queue: a process or a `Posted` callback."""

    resume_value: Any

    @property
    def step(self) -> Callable[[Any], Any]:
        """The function that the dispatcher calls with `resume_value`."""


class Posted:
    """A callback in the run queue, with the same interface as a process."""

    __slots__ = ("callback", "resume_value")

    key_pid = None

    def __init__(self, callback: Callable[[], object]) -> None:
        self.callback = callback
        self.resume_value = None

    def step(self, _value: object) -> None:
        """Run the callback. An exception is reported as a bug in the runtime."""
        try:
            self.callback()
        except Exception as failure:
            report(failure)


class Sockets(Protocol):
    """A socket poller, which the scheduler checks so that CPU-bound actors do not delay I/O."""

    def pending(self) -> object:
        """Return whether any socket is ready."""

    def poll(self) -> object:
        """Wake the processes whose sockets are ready."""


class Hooks:
    """Operations of the scheduler that need Trio or the running program. `lifecycle` provides them.

    Attributes:
        admit: Take the first step of a new process, which is its argument.
        wake_task: Reschedule the dispatcher's Trio task.
        in_turn: Call `action(*arguments)` from a Trio task, and step the processes that this makes
            runnable.
        stop: Stop the program, because `SystemExit` or `KeyboardInterrupt` left a process.
        end: Stop the program with an exit status, as if `main` had returned.
        check_lifetime: Stop the program if it has nothing left to do.
    """

    __slots__ = ("admit", "check_lifetime", "end", "in_turn", "stop", "wake_task")

    def __init__(
        self,
        *,
        admit: Callable[[Any], Any],
        wake_task: Callable[[trio.lowlevel.Task], None],
        in_turn: Callable[..., None],
        stop: Callable[[BaseException], None],
        end: Callable[[int], None],
        check_lifetime: Callable[[], None],
    ) -> None:
        self.admit = admit
        self.wake_task = wake_task
        self.in_turn = in_turn
        self.stop = stop
        self.end = end
        self.check_lifetime = check_lifetime


class Scheduler:
    """The scheduler. There is one instance per OS process.

    Attributes:
        running: The process that is being stepped.
        resumed: The last process that continued after it was preempted.
        parked: The dispatcher's Trio task while it sleeps.
        wake_deadline: The monotonic time at which the dispatcher wakes up, or None.
        turn: The number of turns of the dispatcher, including those of `hooks.in_turn`.
        publishing: Whether a message is being passed to the members of a group or a room.
        overrun: The process whose time slice has expired during a publication.
        worker: The greenlet that steps processes.
        idle: Greenlets that can replace the worker.
        main_greenlet: The greenlet of Trio's loop.
        main_status: The exit status once `main` has panicked or returned `Err`, and 0 before.
        starting: The number of processes whose Trio task has not started yet.
        operations: The number of pending Trio operations of processes.
        at_breakpoint: The number of processes at a breakpoint.
        breakpoint_seconds: The total duration of the stops at breakpoints that are over.
        draining: Whether the shutdown has begun. Servers first finish their requests.
        stop_signal: The number of the signal that has asked the program to stop, or 0.
        stopping: Whether the program has started to stop its supervision trees and services.
        thread: The identifier of the thread that runs processes.
        token: The token of Trio's loop while it runs.
        hooks: The operations that `lifecycle` provides.
    """

    __slots__ = (
        "_holds",
        "_stopped_at",
        "_wait_checks",
        "at_breakpoint",
        "background",
        "breakpoint_seconds",
        "draining",
        "exiting",
        "hooks",
        "idle",
        "last_hooks",
        "main",
        "main_greenlet",
        "main_status",
        "nursery",
        "operations",
        "overrun",
        "parked",
        "publishing",
        "resumed",
        "running",
        "shutdown_hooks",
        "sockets",
        "starting",
        "stop_signal",
        "stopping",
        "thread",
        "timers",
        "token",
        "turn",
        "wake_deadline",
        "worker",
    )

    nursery: trio.Nursery
    main_greenlet: greenlet
    worker: greenlet
    main: Pid | None

    def __init__(self) -> None:
        self.timers = Timers()
        self.background: OrderedDict[Runnable, None] = OrderedDict()
        self.idle: list[greenlet] = []
        self._wait_checks: list[Callable[[], bool]] = []
        self.hooks = _NO_PROGRAM
        self.reset()

    def reset(self) -> None:
        """Discard the state of the previous run."""
        self.timers.clear()
        self.background.clear()
        self.idle.clear()
        self.running: Any = None
        self.resumed: Any = None
        self.parked: Any = None
        self.wake_deadline: float | None = None
        self.sockets: Sockets | None = None
        self.turn = 0
        self.publishing = False
        self.overrun: Pid | None = None
        self.main = None
        self.main_status = 0
        self.thread = threading.get_ident()
        self.token: trio.lowlevel.TrioToken | None = None
        self.starting = 0
        self.at_breakpoint = 0
        self.breakpoint_seconds = self._stopped_at = 0.0
        self.operations = 0
        self.stop_signal = 0
        self.draining = self.stopping = self.exiting = False
        self._holds: dict[str, int] = {}
        self.last_hooks: list[Callable[[], Awaitable[object]]] = []
        self.shutdown_hooks: list[Callable[[], Awaitable[object]]] = []

    def wake(self) -> None:
        """Wake the dispatcher. Call this after changing the run queue from outside the
        dispatcher.
        """
        task = self.parked
        if task is not None:
            self.parked = None
            self.hooks.wake_task(task)

    def post(self, callback: Callable[[], object]) -> None:
        """Schedule `callback()` at the back of the run queue."""
        ready(Posted(callback))
        self.wake()

    def hold(self, reason: str) -> None:
        """Keep the program alive after `main` has returned, until `release(reason)`."""
        self._holds[reason] = self._holds.get(reason, 0) + 1

    def release(self, reason: str) -> None:
        """Release one `hold(reason)`. Does nothing if no such hold exists."""
        held = self._holds.pop(reason, 0)
        if held > 1:
            self._holds[reason] = held - 1
        self.wake()

    def holds(self, reason: str) -> bool:
        """Return whether a `hold(reason)` exists."""
        return reason in self._holds

    @property
    def is_held(self) -> bool:
        """Whether any hold keeps the program alive."""
        return bool(self._holds)

    def before_shutdown(self, hook: Callable[[], Awaitable[object]]) -> None:
        """Register a hook that is awaited at the start of shutdown, while all processes still run.

        Use it to finish in-flight requests. The hooks share a timeout of 10 seconds.
        """
        self.last_hooks.append(hook)

    def at_shutdown(self, hook: Callable[[], Awaitable[object]]) -> None:
        """Register a hook that is awaited after all processes have exited.

        Use it to flush queued output. The hooks share a timeout of 5 seconds.
        """
        self.shutdown_hooks.append(hook)

    def needs_trio(self) -> bool:
        """Return whether a process may be waiting for an event from Trio's loop."""
        waits = self.starting or self.operations or self._holds or self.sockets
        return bool(waits or self.stopping or self.exiting)

    def add_wait_check(self, check: Callable[[], bool]) -> None:
        """Register a check for timed waits that have no timer of their own.

        The program is not quiescent while `check()` is true. The registration persists across runs.
        """
        self._wait_checks.append(check)

    @contextmanager
    def stopped_at_breakpoint(self) -> Iterator[None]:
        """Count the running process as stopped, so that no call times out during the stop."""
        if not self.at_breakpoint:
            self._stopped_at = monotonic()
        self.at_breakpoint += 1
        try:
            yield
        finally:
            self.at_breakpoint -= 1
            if not self.at_breakpoint:
                self.breakpoint_seconds += monotonic() - self._stopped_at

    def time_at_breakpoints(self) -> float:
        """Return `breakpoint_seconds` with the current stop. A timeout does not count this time."""
        current = monotonic() - self._stopped_at if self.at_breakpoint else 0.0
        return self.breakpoint_seconds + current

    def start_timeout(
        self,
        due: float,
        action: Callable[[], None],
        *,
        awaited: bool = True,
        seen: float | None = None,
    ) -> Timer:
        """Start a timer that does not count the time at breakpoints.

        Args:
            due: The deadline without any stop, in monotonic seconds.
            action: The function to call when the timeout expires.
            awaited: Whether a process is waiting for the timer.
            seen: `breakpoint_seconds` at the start of the wait, if that was earlier than now.
        """
        seen = self.breakpoint_seconds if seen is None else seen
        return self.timers.start(due, partial(self._check_timeout, action, seen), awaited=awaited)

    def _check_timeout(self, action: Callable[[], None], seen: float, timer: Timer) -> None:
        if (stopped := self.time_at_breakpoints()) > seen:
            due = max(timer.due + stopped - seen, monotonic() + _BREAKPOINT_POLL)
            self.timers.restart(timer, due, partial(self._check_timeout, action, stopped))
        else:
            action()

    def is_quiescent(self) -> bool:
        """Return whether every process is in a `receive` that only another process could satisfy.

        That is, no process is runnable, sleeping, in a timed wait or in a Trio operation.
        """
        return not (
            QUEUE
            or self.background
            or self.starting
            or self.operations
            or self.timers.keep_alive()
            or any(check() for check in self._wait_checks)
        )


def _no_program(*_arguments: object) -> None:
    raise RuntimeError("no Mesh program is running")


_NO_PROGRAM: Final = Hooks(
    admit=_no_program,
    wake_task=_no_program,
    in_turn=_no_program,
    stop=_no_program,
    end=_no_program,
    check_lifetime=lambda: None,
)

scheduler: Final = Scheduler()

FINISHING_SECONDS: Final = 10.0
"""The time for HTTP requests in flight to finish when the program shuts down.

Limit (processes, seconds): The shutdown continues, and stops their processes.

It is shorter than the grace period of an init system.
"""

ON_FINISH: Final[list[Callable[[], None]]] = []
"""Functions that are called when the program stops because it has nothing left to do."""
