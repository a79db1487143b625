"""The state of the scheduler, shared by its parts, and what the rest of the runtime asks of it.

A process that can go on is in `QUEUE`; the dispatcher takes it from there and calls its
`step` with the value that its `yield` returns. One that was pre-empted is in `background`, as is
work of the runtime's own for which others should not wait.
Everything here happens in Trio's thread, and nothing in it switches: no locks are needed.

Trio is imported by the parts that need it (`seat`, `dispatcher`, `operation`, `program`) and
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


class Scheduler:
    """The one scheduler of this operating-system process.

    `running` is the process that is being stepped, `resumed` the last that went on after it had
    been pre-empted. `parked` is the dispatcher's Trio task while it sleeps, `wake_deadline` until
    when at most (monotonic; None: for ever). `turn` counts its turns, also those that other Trio
    tasks take for it by `in_turn(action, …)`. `worker` is the greenlet that steps processes, `idle`
    are greenlets that can take over, `main_greenlet` is the greenlet of Trio's loop. `starting`
    counts processes whose Trio task has yet to begin, `operations` the Trio operations of
    processes. `at_breakpoint` is the number of processes at a breakpoint. `stop` ends the
    program, for a `SystemExit` that reached the end of a process; `end(status)` does it in order,
    as after `main`. `thread` is the one in which all of that happens, and `token` stands for Trio's
    loop there, while it runs.
    """

    __slots__ = (
        "_holds",
        "_last_hooks",
        "_shutdown_hooks",
        "_wait_checks",
        "admit",
        "at_breakpoint",
        "background",
        "check_lifetime",
        "end",
        "ending",
        "idle",
        "in_turn",
        "main",
        "main_greenlet",
        "nursery",
        "operations",
        "parked",
        "resumed",
        "running",
        "sockets",
        "starting",
        "stop",
        "thread",
        "timers",
        "token",
        "turn",
        "wake_deadline",
        "wake_task",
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
        # The parts that use Trio put themselves here when a program starts.
        self.admit: Callable[[Any], Any] = _no_program
        self.wake_task: Callable[[Any], None] = _no_program
        self.in_turn: Callable[..., None] = _no_program
        self.stop: Callable[[BaseException], None] = _no_program
        self.end: Callable[[int], None] = _no_program
        self.check_lifetime: Callable[[], None] = _nothing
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
            self.wake_task(task)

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


def _nothing() -> None:
    """No program, no lifetime."""


scheduler: Final = Scheduler()
