"""The state of the scheduler, shared by its parts, and what the rest of the runtime asks of it.

A process that can go on is in `QUEUE`; the dispatcher takes it from there and calls its
`step` with the value that its `yield` returns. One that was pre-empted is in `background`, as is
work of the runtime's own for which others should not wait.
Everything here happens in Trio's thread, and nothing in it switches: no locks are needed.

Trio is imported by the parts that need it (`carrier`, `dispatcher`, `trio_call`, `lifecycle`) and
not here: a compiler that reads the library's signatures does without.
"""

from __future__ import annotations

import threading
from collections import OrderedDict, deque
from collections.abc import Awaitable, Callable
from typing import TYPE_CHECKING, Any, Final, Protocol

from meshrt.process.core.run_state import per_run
from meshrt.process.core.timers import Timers

if TYPE_CHECKING:
    import trio
    from greenlet import greenlet

    from meshrt.process.core.pid import Pid

QUEUE: Final[deque[Any]] = per_run(deque())
ready: Final = QUEUE.append

# How many messages that had to wait an actor takes before it gives up the processor.
BUDGET: Final = 128

# Why a greenlet went back to the dispatcher with a process in it.
PREEMPTED: Final = "pre-empted"
BLOCKED: Final = "blocked"


class Runnable(Protocol):
    """An entry of the run queue: a process or a `Posted` callback."""

    out: Any

    @property
    def step(self) -> Callable[[Any], Any]:
        """The function that the dispatcher calls with `out`."""


class Posted:
    """A callback in the run queue, shaped like a process."""

    __slots__ = ("callback", "out")

    def __init__(self, callback: Callable[[], object]) -> None:
        self.callback = callback
        self.out = None

    def step(self, _out: object) -> None:
        """Call the callback. What it raises is a defect of the runtime, and reported."""
        try:
            self.callback()
        except Exception as failure:
            from meshrt.crash_report import report

            report(failure)


class Sockets(Protocol):
    """Who waits for sockets: the dispatcher sees to it that this is not late because of actors that
    compute."""

    def pending(self) -> object:
        """Whether one is ready."""

    def look(self) -> object:
        """Make those runnable that wait for those that are ready."""


class Hooks:
    """Operations of the scheduler that need Trio or the running program. `lifecycle` provides them.

    Attributes:
        admit: Take the first step of a new process, which is its argument.
        wake_task: Reschedule the dispatcher's Trio task.
        in_turn: Call `action(*arguments)` from a Trio task, and step the processes that this makes
            runnable.
        stop: Stop the program at once, because `SystemExit` or `KeyboardInterrupt` left a process.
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
    """The one scheduler of this operating-system process.

    Attributes:
        running: The process that is being stepped.
        resumed: The last process that continued after it was preempted.
        parked: The dispatcher's Trio task while it sleeps.
        wake_deadline: The monotonic time at which the dispatcher wakes up, or None.
        turn: The number of turns of the dispatcher, including those of `hooks.in_turn`.
        worker: The greenlet that steps processes.
        idle: Greenlets that can replace the worker.
        main_greenlet: The greenlet of Trio's loop.
        starting: The number of processes whose Trio task has not started yet.
        operations: The number of pending Trio operations of processes.
        at_breakpoint: The number of processes at a breakpoint.
        thread: The identifier of the thread that runs processes.
        token: The token of Trio's loop while it runs.
        hooks: The operations that `lifecycle` provides.
    """

    __slots__ = (
        "_holds",
        "_last_hooks",
        "_shutdown_hooks",
        "_wait_checks",
        "at_breakpoint",
        "background",
        "ending",
        "hooks",
        "idle",
        "main",
        "main_greenlet",
        "nursery",
        "operations",
        "parked",
        "resumed",
        "running",
        "sockets",
        "starting",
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
        """Forget the program that ran."""
        self.timers.clear()
        self.background.clear()
        self.idle.clear()
        self.running: Any = None
        self.resumed: Any = None
        self.parked: Any = None
        self.wake_deadline: float | None = None
        self.sockets: Sockets | None = None
        self.turn = 0
        self.main = None
        self.thread = threading.get_ident()
        self.token: trio.lowlevel.TrioToken | None = None
        self.starting = 0
        self.at_breakpoint = 0
        self.operations = 0
        self.ending = False
        self._holds: dict[str, int] = {}
        self._last_hooks: list[Callable[[], Awaitable[object]]] = []
        self._shutdown_hooks: list[Callable[[], Awaitable[object]]] = []

    def wake(self) -> None:
        """Let the dispatcher look at the run queue. After every change from outside of it."""
        task = self.parked
        if task is not None:
            self.parked = None
            self.hooks.wake_task(task)

    def post(self, callback: Callable[[], object]) -> None:
        """Call `callback()` in the dispatcher's turn, after everything that is runnable now."""
        ready(Posted(callback))
        self.wake()

    def hold(self, reason: str) -> None:
        """Keep the program alive after `main` has returned, until `release(reason)`."""
        self._holds[reason] = self._holds.get(reason, 0) + 1

    def release(self, reason: str) -> None:
        """Take back one `hold(reason)`; nothing happens if there is none."""
        held = self._holds.pop(reason, 0)
        if held > 1:
            self._holds[reason] = held - 1
        self.wake()

    @property
    def held(self) -> bool:
        """Whether something holds the program alive."""
        return bool(self._holds)

    def before_shutdown(self, hook: Callable[[], Awaitable[object]]) -> None:
        """Await `hook()` when the program is to end, while all processes still run: to finish what
        others wait for. All hooks together get 10 seconds."""
        self._last_hooks.append(hook)

    @property
    def last_hooks(self) -> list[Callable[[], Awaitable[object]]]:
        """What `before_shutdown` was given."""
        return self._last_hooks

    def at_shutdown(self, hook: Callable[[], Awaitable[object]]) -> None:
        """Await `hook()` on the way out, when all processes have ended: to flush what is
        queued. All hooks together get 5 seconds."""
        self._shutdown_hooks.append(hook)

    @property
    def shutdown_hooks(self) -> list[Callable[[], Awaitable[object]]]:
        """What `at_shutdown` was given."""
        return self._shutdown_hooks

    def needs_trio(self) -> bool:
        """Whether a process may be waiting for something that a turn of Trio's loop brings."""
        return bool(self.starting or self.operations or self._holds or self.sockets or self.ending)

    def add_wait_check(self, check: Callable[[], bool]) -> None:
        """Register a test for timed waits that have no timer of their own. The program is not
        quiescent while `check()` is true. The registration holds for all runs."""
        self._wait_checks.append(check)

    def is_quiescent(self) -> bool:
        """Whether all processes are in a `receive` that only a message from another process
        could end: nothing is runnable, sleeping, in a timed wait, or in a Trio operation."""
        return not (
            QUEUE
            or self.background
            or self.starting
            or self.operations
            or self.timers.keep_alive()
            or any(check() for check in self._wait_checks)
        )


def _no_program(*_what: object) -> None:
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
