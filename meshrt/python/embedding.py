"""Mesh processes inside of a Python program.

With `run(function)` they run in the main thread, where a timer signal preempts them. Otherwise they
run in a background thread, and are preempted only after `enable_preemption`.
"""

from __future__ import annotations

import atexit
import os
import threading
from collections.abc import Awaitable, Callable, Iterator
from concurrent.futures import Future
from contextlib import closing, contextmanager, suppress
from typing import Any, TypeVar

import trio
from trio.lowlevel import TrioToken

from meshrt.process import run as run_processes
from meshrt.process.core.process import Process
from meshrt.process.core.scheduler import scheduler
from meshrt.process.scheduling.thread_preemption import Ticker

R = TypeVar("R")

# What keeps processes alive while nobody in the Python program waits for one.
_HOLD = "python"

_starting = threading.Lock()
_thread: threading.Thread | None = None
_started: Future[TrioToken] = Future()
_ticker: Ticker | None = None

# Whether this program is the copy of one with processes, without the thread that ran them.
_forked = False


def _note_fork() -> None:
    global _forked, _thread
    _forked = scheduler.token is not None
    _thread = None


if hasattr(os, "register_at_fork"):
    os.register_at_fork(after_in_child=_note_fork)


def _refuse_in_fork() -> None:
    if _forked:
        raise RuntimeError(
            "Mesh processes do not go on in a forked program: start others with "
            "multiprocessing's `spawn`, or fork before the first call that needs processes"
        )


def ensure() -> TrioToken:
    """Return the token of the loop that runs processes. Start it in a thread if there is none."""
    global _started, _thread
    _refuse_in_fork()
    token = scheduler.token
    if token is not None:
        return token
    with _starting:
        if scheduler.token is not None:
            return scheduler.token
        # The thread is still starting if Ctrl-C interrupted the caller that started it.
        if _thread is None or _started.done():
            _started = Future()
            _thread = threading.Thread(target=_run, args=(_started,), name="mesh", daemon=True)
            atexit.unregister(stop)
            atexit.register(stop)
            _thread.start()
        return _started.result()


def _run(started: Future[TrioToken]) -> None:
    global _ticker

    def main(_me: Process) -> None:
        scheduler.hold(_HOLD)
        assert scheduler.token is not None
        started.set_result(scheduler.token)

    _ticker = Ticker()
    with closing(_ticker):
        run_processes(main)


def enable_preemption() -> None:
    """Preempt processes in the background thread for the rest of the run.

    Until then, a process that computes keeps every request from reaching the scheduler."""
    if _ticker is not None:
        _ticker.start()


def stop() -> None:
    """Stop the processes in the background thread, if there is one, and wait for them to exit.

    Their `terminate` clauses run. A process that is computing is interrupted."""
    global _thread
    thread = _thread
    if thread is None:
        return
    not_in_their_thread()
    _started.result()
    _end()
    enable_preemption()
    thread.join()
    _thread = None


def _end() -> None:
    """Let the program of the processes end as after `main`. What they have been sent comes
    first."""
    if scheduler.token is not None:
        with suppress(trio.RunFinishedError):
            scheduler.token.run_sync_soon(scheduler.post, lambda: scheduler.hooks.end(0))


@contextmanager
def running() -> Iterator[None]:
    """Processes run while the block does, in a thread of their own."""
    ensure()
    try:
        yield
    finally:
        stop()


def not_in_their_thread() -> None:
    """Raise RuntimeError where waiting for a process would last for ever."""
    if scheduler.token is not None and threading.get_ident() == scheduler.thread:
        raise RuntimeError("this thread runs the Mesh processes and cannot wait for them")


def run(function: Callable[..., R], *arguments: Any, stop: Callable[[], object] | None = None) -> R:
    """Run processes in this thread, which is to be the main one, and `function(*arguments)` in
    another. When that has returned the processes end, and then `run` gives its result, or raises
    what it has raised.

    Ctrl-C and SIGTERM end the processes and then the program, with status 130 or 143. With `stop`
    they call that first, in a thread of its own, and `function` has 10 seconds to return.
    """
    _refuse_in_fork()
    if scheduler.token is not None:
        raise RuntimeError("Mesh processes run already: call `run` before what needs them")
    result: Future[R] = Future()

    def work() -> None:
        try:
            result.set_result(function(*arguments))
        except BaseException as failure:
            result.set_exception(failure)
        _end()

    def main(_me: Process) -> None:
        scheduler.hold(_HOLD)
        if stop is not None:
            scheduler.before_shutdown(_finishing(stop, result))
        threading.Thread(target=work, name="python", daemon=True).start()

    status = run_processes(main)
    if status or not result.done():
        raise SystemExit(status)
    return result.result()


def _finishing(stop: Callable[[], object], result: Future[Any]) -> Callable[[], Awaitable[object]]:
    """What is awaited before processes are told to end."""

    def finish() -> None:
        if not result.done():
            stop()
            with suppress(BaseException):
                result.result()

    return lambda: trio.to_thread.run_sync(finish, abandon_on_cancel=True)
