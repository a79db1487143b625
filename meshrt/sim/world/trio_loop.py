"""Trio's loop in virtual time. This is the only module of the package that uses Trio's internals.

Each incarnation calls `trio.run` in its own greenlet. Where the loop would wait for I/O, it
switches to the event loop of the simulation, so it needs no file descriptor and no system call.
"""

from importlib import import_module
from typing import Any, Final, NoReturn

import trio

from meshrt.sim import patches
from meshrt.sim.kernel import Incarnation, sim

PRIVATE_NAMES: Final = {
    "trio._core._run": (
        "GLOBAL_RUN_CONTEXT",
        "TheIOManager",
        "_ALLOW_DETERMINISTIC_SCHEDULING",
        "_r",
    ),
    "trio._core._wakeup_socketpair": ("WakeupSocketpair",),
}

# The virtual seconds that an iteration of the loop takes, so that a busy task cannot stop time.
_ITERATION: Final = 2e-6

_contexts: Final[dict[Incarnation, dict[str, Any]]] = {}

# For each loop, its runner and the tasks that have yet to run in its current iteration.
_runners: Final[dict[Incarnation, Any]] = {}
_batches: Final[dict[Incarnation, list[object]]] = {}


class UnsupportedTrio(ImportError):
    """The installed version of Trio lacks a private name that the simulation needs."""


def private_module(module: str) -> Any:
    """Return a module of Trio that has its `PRIVATE_NAMES`. Raises `UnsupportedTrio`."""
    try:
        trio_module = import_module(module)
        for name in PRIVATE_NAMES[module]:
            getattr(trio_module, name)
    except (ImportError, AttributeError) as error:
        message = f"simulation does not support Trio {trio.__version__} ({error})"
        raise UnsupportedTrio(f"{message}. Install Trio 0.35") from None
    return trio_module


def wait_in_place(until: float) -> bool:
    """Suspend the running incarnation until the time `until`, unless its loop has work before then.

    This is much cheaper than a wait in Trio. Returns whether the time has come and the loop still
    has no work. Otherwise the caller must wait for the rest of the time in the usual way.
    """
    incarnation = sim.running
    runner = _runners[incarnation]
    if incarnation.inbox or runner.runq or _batches[incarnation]:
        return False
    deadline = runner.deadlines.next_deadline()
    if deadline <= until:
        return False
    incarnation.suspend(until)
    return bool(until <= sim.now < deadline) and not incarnation.inbox


def note_wait() -> None:
    """Mark the running task as Trio does after a wait, so that it can omit a checkpoint."""
    trio.lowlevel.current_task().custom_sleep_data = None


async def sleep_until(until: float) -> None:
    """Let the running task wait until the time `until`, in place if possible."""
    if wait_in_place(until):
        note_wait()
    else:
        await trio.sleep_until(until)


class _Clock(trio.abc.Clock):
    """The clock of an incarnation's loop, which suspends the incarnation instead of sleeping."""

    def start_clock(self) -> None:
        _runners[sim.running] = private_module("trio._core._run").GLOBAL_RUN_CONTEXT.runner

    def current_time(self) -> float:
        return sim.now

    def deadline_to_sleep_time(self, deadline: float) -> float:
        incarnation = sim.running
        if not incarnation.inbox:
            incarnation.suspend(deadline)
        return 0


class _IOManager:
    """The replacement for epoll. Its events are the callbacks of `Incarnation.post`."""

    def get_events(self, _timeout: float) -> None:
        sim.now += _ITERATION

    def process_events(self, _events: None) -> None:
        sim.yield_to_due_events()
        inbox = sim.running.inbox
        while inbox:
            inbox.pop(0)()

    def wait_readable(self, _file: object) -> NoReturn:
        sim.fail("not simulated", "not simulated: waiting for a file descriptor")

    wait_writable = wait_readable

    def close(self, _file: object = None) -> None:
        pass

    notify_closing = close


class _Wakeup:
    """The replacement for the socket pair through which `TrioToken.run_sync_soon` wakes a loop."""

    def __init__(self) -> None:
        self.incarnation, self.lot = sim.running, trio.lowlevel.ParkingLot()

    def wakeup_thread_and_signal_safe(self) -> None:
        self.incarnation.post(self.lot.unpark_all)

    async def wait_woken(self) -> None:
        await self.lot.park()

    def close(self) -> None:
        pass

    wakeup_on_signals = close


class _TaskOrder:
    """The replacement for the generator with which Trio shuffles its sorted runnable tasks."""

    def shuffle(self, tasks: list[object]) -> None:
        _batches[sim.running] = tasks
        if len(tasks) > 1:
            sim.running.random.shuffle(tasks)


@patches.once
def _patch_trio() -> None:
    core = private_module("trio._core._run")
    core.TheIOManager = _IOManager
    core._ALLOW_DETERMINISTIC_SCHEDULING = True
    core._r = _TaskOrder()
    # Trio has stored the class itself as a factory, so only its methods can be replaced.
    wakeup = private_module("trio._core._wakeup_socketpair").WakeupSocketpair
    for name, method in vars(_Wakeup).items():
        if callable(method):
            patches.replace(wakeup, name, method)
    run: Any = patches.replace(trio, "run", lambda main, *rest: run(main, *rest, clock=_Clock()))
    last: dict[str, Any] = {}

    @patches.on_switch
    def switch_context(incarnation: Incarnation) -> None:
        # Trio keeps the running loop and task in a thread-local object.
        nonlocal last
        context = vars(core.GLOBAL_RUN_CONTEXT)
        last.clear()
        last.update(context)
        last = _contexts.setdefault(incarnation, {})
        context.clear()
        context.update(last)
