"""The life of a program: from the first process to the exit status.

A program ends when `main` failed; or when `main` has returned, nothing is runnable, sleeping,
in a timed wait or in a Trio operation, and nothing holds it (a started node does); or at
SIGINT or SIGTERM. Then servers finish the requests under way; all processes that are left get
`shutdown`, and run their terminate clauses; what is queued for other nodes is flushed; and Trio's
nursery is cancelled.
"""

from __future__ import annotations

import gc
import os
import signal
import sys
import threading
from collections.abc import Awaitable, Callable, Iterator
from contextlib import contextmanager, suppress
from types import FrameType
from typing import Any, Final

import trio
from trio.lowlevel import TrioToken, current_trio_token, reschedule

from meshrt.crash_report import report
from meshrt.process.core.carrier import TERMINATE_SECONDS, assign_carrier
from meshrt.process.core.process import PROCESSES, Process
from meshrt.process.core.reason import KILLED, PROGRAM_END, Reason
from meshrt.process.core.run_state import clear_run_state
from meshrt.process.core.scheduler import Hooks, scheduler
from meshrt.process.core.spawning import restart_numbers, spawn
from meshrt.process.scheduling import async_stdio, preemption, thread_offload
from meshrt.process.scheduling.dispatcher import dispatch, in_turn
from meshrt.system.gc_tuning import set_collector
from meshrt.system.recursion_limit import allow_recursion
from meshrt.system.stdio import write_error

# How deep processes may recurse, in calls.
_DEPTH: Final = 150_000

# The environment variables that enable `mailbox_watch`.
_WATCHING: Final = {"MESH_CRASH", "MESH_MAILBOX_WARN"}

# For all that processes are to finish before they end: less than a supervisor of services waits.
_FINISHING_SECONDS: Final = 10.0

# For all shutdown hooks together, and for what has been printed.
_FLUSH_SECONDS: Final = 5.0

# The exit status of a program whose standard output was closed.
_CLOSED_OUTPUT: Final = 1


class _Program:
    """One run of a program."""

    def __init__(self, main: Callable[..., Any], halt: bool) -> None:
        self.main = main
        self.process: Process | None = None
        self.halt = halt
        self.status = 0
        self.ended = trio.Event()
        self.empty = trio.Event()
        self.token: TrioToken | None = None
        self.interrupted = False
        self.signalled = 0

    async def root(self) -> None:
        """The root task of Trio."""
        self.token = scheduler.token = current_trio_token()
        scheduler.hooks = Hooks(
            admit=assign_carrier,
            wake_task=reschedule,
            in_turn=in_turn,
            stop=self.on_request,
            end=self.stop,
            check_lifetime=self.check,
        )
        with _signals(self.on_signal), preemption.possible():
            async with trio.open_nursery() as around:
                around.start_soon(dispatch)
                async with trio.open_nursery() as scheduler.nursery:
                    scheduler.main = self.process = spawn(self.main)
                    await self.ended.wait()
                    await _call_all(scheduler.last_hooks, _FINISHING_SECONDS)
                    await self.end_processes()
                    await self.flush()
                    scheduler.nursery.cancel_scope.cancel()
                around.cancel_scope.cancel()

    def check(self) -> None:
        """Has the program come to its end?"""
        if scheduler.ending:
            # Those that have ended may still have to tell others of it.
            if not PROCESSES and not scheduler.background:
                self.empty.set()
            return
        main = self.process
        if main is None or main.exit_reason is None or main.alive:
            return
        if main.exit_reason.crashing:
            if not self.ended.is_set():
                _tell_signal(main.exit_reason)
            self.stop(1)
        elif (self.halt or not scheduler.held) and scheduler.is_quiescent():
            self.stop(0)

    def stop(self, status: int) -> None:
        """End the program with that status, unless it is ending."""
        if not self.ended.is_set():
            # After a signal it is that which ends the program, whatever comes to an end by itself
            # meanwhile.
            self.status = self.signalled or status
            self.ended.set()

    def on_request(self, request: BaseException) -> None:
        """A process asks the program to end, by `exit(status)` or another SystemExit. No process
        goes any further, whatever is in the queue before Trio gets its turn."""
        self.stop(_status_of(request))
        scheduler.ending = True
        for process in list(PROCESSES.values()):
            process.interrupt(PROGRAM_END)

    def on_signal(self, number: int, _frame: FrameType | None) -> None:
        """SIGINT or SIGTERM: end cleanly; the second time, at once."""
        if self.interrupted or self.token is None:
            os._exit(128 + number)
        self.interrupted = True
        self.signalled = 128 + number
        self.token.run_sync_soon(self.stop, 128 + number)

    async def end_processes(self) -> None:
        """End those that are left; terminate clauses run, for a bounded time."""
        scheduler.ending = True
        for reason, seconds in ((PROGRAM_END, TERMINATE_SECONDS + 1), (KILLED, 1.0)):
            for process in list(PROCESSES.values()):
                process.interrupt(reason)
            with trio.move_on_after(seconds):
                if PROCESSES:
                    await self.empty.wait()
            if not PROCESSES:
                return

    async def flush(self) -> None:
        """Call what `at_shutdown` was given, and write what processes have printed."""
        await _call_all([async_stdio.drained, *scheduler.shutdown_hooks], _FLUSH_SECONDS)


def _tell_signal(reason: Reason) -> None:
    """Say what ended `main`, if it was an exit signal; of a panic the report has been made."""
    if reason.kind == "error":
        return
    origin = "" if reason.pid is None else f", by its link with {reason.pid}"
    write_error(
        f"Mesh program ended: main got the exit signal {reason.text}{origin}\n", report=True
    )


async def _call_all(hooks: list[Callable[[], Awaitable[object]]], seconds: float) -> None:
    """Await them all at once, for so long at most."""
    if hooks:
        with trio.move_on_after(seconds):
            async with trio.open_nursery() as nursery:
                for hook in hooks:
                    nursery.start_soon(_call, hook)


async def _call(hook: Callable[[], Awaitable[object]]) -> None:
    try:
        await hook()
    except Exception as failure:
        report(failure)


def run(main: Callable[..., Any], *, halt: bool = False) -> int:
    """Run `main(process)` as process 1 until the program stops, and return the exit status.

    `main` is a plain function or a generator function. The status is 0, or 1 if `main` failed, or
    130 and 143 after SIGINT and SIGTERM. With `halt`, holds do not keep the program alive."""
    program = _Program(main, halt)
    _reset()
    if _WATCHING & os.environ.keys():
        from meshrt.process.observe import mailbox_watch

        mailbox_watch.install()
    async_stdio.install()
    thread_offload.install()
    try:
        with _interpreter_settings():
            trio.run(program.root)
        status = program.status
    except BaseException as failure:
        status = _status_of(failure)
    finally:
        thread_offload.remove()
        async_stdio.remove()
        _reset()
    return status if _flush_output() else status or _CLOSED_OUTPUT


@contextmanager
def _interpreter_settings() -> Iterator[None]:
    """Set the recursion limit and tune the garbage collector for the duration of a run.

    In a background thread the runtime is a guest of a Python program. There it leaves the collector
    alone and never lowers the limit. A setting that Python code changes during the run stays."""
    depth, thresholds = sys.getrecursionlimit(), gc.get_threshold()
    if threading.current_thread() is threading.main_thread():
        set_collector()
        allow_recursion(_DEPTH)
    else:
        allow_recursion(_DEPTH, least=depth)
    own_depth, own_thresholds = sys.getrecursionlimit(), gc.get_threshold()
    try:
        yield
    finally:
        if sys.getrecursionlimit() == own_depth:
            sys.setrecursionlimit(depth)
        if gc.get_threshold() == own_thresholds:
            gc.set_threshold(*thresholds)


def _reset() -> None:
    """Discard the state of the last run."""
    clear_run_state()
    restart_numbers()
    # Last, because another thread may start the next run as soon as the token is gone.
    scheduler.reset()


def _status_of(failure: BaseException) -> int:
    """The exit status for what came out of Trio's loop; a defect is reported."""
    leaves = list(_leaves(failure))
    for leaf in leaves:
        if isinstance(leaf, SystemExit):
            code = leaf.code
            if code is None or isinstance(code, int):
                return code or 0
            # As Python has it for `sys.exit("…")`.
            write_error(f"{code}\n")
            return 1
    if any(isinstance(leaf, KeyboardInterrupt) for leaf in leaves):
        return 128 + signal.SIGINT
    for leaf in leaves:
        report(leaf)
    return 1


def _leaves(failure: BaseException) -> Iterator[BaseException]:
    if isinstance(failure, BaseExceptionGroup):
        for part in failure.exceptions:
            yield from _leaves(part)
    else:
        yield failure


def _flush_output() -> bool:
    """Write out what standard output still holds; False if nobody reads it any more."""
    if sys.stdout is None:
        return True
    try:
        sys.stdout.flush()
    except (OSError, ValueError):
        # Or the interpreter tries again when it ends, and complains.
        with suppress(OSError, ValueError):
            os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())
        return False
    return True


@contextmanager
def _signals(handler: Callable[[int, FrameType | None], None]) -> Iterator[None]:
    """Handle SIGINT and SIGTERM by `handler`, where there are signals to be had."""
    if threading.current_thread() is not threading.main_thread():
        yield
        return
    before = [(number, signal.signal(number, handler)) for number in _ENDING]
    try:
        yield
    finally:
        for number, previous in before:
            with suppress(TypeError):
                signal.signal(number, previous)


_ENDING: Final = (signal.SIGINT, signal.SIGTERM)
