"""Mesh processes inside of a Python program.

With `run(function)` they run in the main thread, where a timer signal preempts them. Otherwise they
run in a background thread, and are preempted only after `enable_preemption`.
"""

import atexit
import threading
from collections.abc import Awaitable, Callable, Iterator
from concurrent.futures import Future
from contextlib import closing, contextmanager, suppress
from typing import Any, Final

import trio
from trio.lowlevel import TrioToken

from meshrt.cluster.clients.client.isolation import IS_LOCAL
from meshrt.process.core.entity_runtime import is_node_or_host
from meshrt.process.core.process import PROCESSES, Process
from meshrt.process.core.run_state import RunLocal
from meshrt.process.core.scheduler import scheduler
from meshrt.process.lifecycle import discard_run
from meshrt.process.observe import log_context
from meshrt.process.scheduling.thread_preemption import Ticker
from meshrt.program.startup import check_host_settings
from meshrt.program.startup import run as run_processes
from meshrt.system.forking import after_fork, notice_fork
from meshrt.system.threads import check_thread_can_wait, start_thread

# The name of the hold that prevents the scheduler from exiting while it is idle.
_HOLD = "python"

# The handlers of a Python host receive the process in each record, whatever the log format.
log_context.install()

_starting = threading.Lock()
_thread: threading.Thread | None = None
_started: Future[TrioToken] = Future()
_ticker: Ticker | None = None

# Whether this is a forked child that has lost processes or resources of its parent's run.
_forked = False

# The number of shutdown hooks at the start of the run. Each open database or pool adds one.
_idle_hook_count = 0

LAST_ANSWERED: Final[RunLocal[int]] = RunLocal()
"""The number of the last process to answer a call. The caller can fork before that has exited."""


def _is_idle() -> bool:
    """Return whether the run in the background has nothing that a forked child would miss."""
    exiting = LAST_ANSWERED.value
    return (
        _thread is not None
        and len(scheduler.shutdown_hooks) == _idle_hook_count
        and not is_node_or_host()
        and all(
            process is scheduler.main or process.number == exiting for process in PROCESSES.values()
        )
    )


def _note_fork() -> None:
    """Let a forked child start a run of its own, if the parent had none or an idle one."""
    global _forked, _starting, _thread
    if scheduler.token is not None and _is_idle():
        discard_run()
    if _thread is not None:
        # A new thread of the child can get the identifier that the scheduler's thread had.
        scheduler.thread = 0
    _forked = scheduler.token is not None
    _starting, _thread = threading.Lock(), None


after_fork(_note_fork)


def _reject_forked_child() -> None:
    notice_fork()
    if _forked:
        raise RuntimeError(
            "Mesh processes do not survive a fork, and the parent had processes or connections. "
            "Call `meshrt.python.stop()` before the fork, or use multiprocessing's `spawn`"
        )


def ensure() -> TrioToken:
    """Return the scheduler's Trio token, starting the scheduler in a thread if necessary.

    Raises `InvalidSetting`, which is a ValueError, if an environment variable is invalid.
    """
    global _started, _thread
    _reject_forked_child()
    token = scheduler.token
    if token is not None:
        return token
    with _starting:
        if scheduler.token is not None:
            return scheduler.token
        # The thread is still starting if Ctrl-C interrupted the caller that started it.
        if _thread is None or _started.done():
            check_host_settings()
            _started = Future()
            _thread = threading.Thread(target=_run, args=(_started,), name="mesh", daemon=True)
            atexit.unregister(stop)
            atexit.register(stop)
            try:
                start_thread(_thread)
            except RuntimeError:
                _thread = None
                raise
        return _started.result()


def _run(started: Future[TrioToken]) -> None:
    global _thread, _ticker

    def main(_me: Process) -> None:
        global _idle_hook_count
        _idle_hook_count = len(scheduler.shutdown_hooks)
        scheduler.hold(_HOLD)
        assert scheduler.token is not None
        started.set_result(scheduler.token)

    try:
        _ticker = Ticker()
        with closing(_ticker):
            run_processes(main)
    finally:
        if not started.done():
            _thread = None
            started.set_exception(RuntimeError("Mesh could not start. The log has the reason"))


def enable_preemption() -> None:
    """Preempt processes in the background thread for the rest of the run.

    Without this, a CPU-bound process prevents all requests from reaching the scheduler.
    """
    if _ticker is not None:
        _ticker.start()


def stop() -> None:
    """Stop the processes in the background thread, if it is running, and wait for them to exit.

    Their `terminate` clauses run. A process that is computing is interrupted.
    """
    global _thread
    notice_fork()
    thread = _thread
    if thread is None:
        return
    check_can_wait()
    _started.result()
    _end()
    enable_preemption()
    thread.join()
    _thread = None


def _end() -> None:
    """Request a graceful shutdown, after the messages that were already sent are delivered."""
    if scheduler.token is not None:
        with suppress(trio.RunFinishedError):
            scheduler.token.run_sync_soon(scheduler.post, lambda: scheduler.hooks.end(0))


@contextmanager
def running() -> Iterator[None]:
    """Run the scheduler in a background thread for the duration of a `with` block."""
    ensure()
    IS_LOCAL.value = True
    try:
        yield
    finally:
        stop()


def check_can_wait() -> None:
    """Raise RuntimeError if a blocking wait would deadlock, as in the scheduler's thread."""
    check_thread_can_wait()
    notice_fork()
    if scheduler.token is not None and threading.get_ident() == scheduler.thread:
        raise RuntimeError(
            "this thread runs the Mesh processes and cannot wait for them. Remove `:here` from "
            "the function's declaration, or use the package's `aio` module in a `:trio` function"
        )


def run[R](
    function: Callable[..., R], *arguments: Any, stop: Callable[[], object] | None = None
) -> R:
    """Run the scheduler in the main thread, and `function(*arguments)` in another thread.

    Call this from the main thread. When `function` finishes, the processes are stopped. `run` then
    returns the function's result or raises its exception.

    Ctrl-C and SIGTERM stop the processes and exit with status 130 or 143. If `stop` is given, it is
    called first, in a separate thread, and `function` has 10 seconds to return.

    Raises `InvalidSetting`, which is a ValueError, if an environment variable is invalid.
    """
    _reject_forked_child()
    if scheduler.token is not None:
        raise RuntimeError("Mesh processes are already running: call `run` before using them")
    check_host_settings()
    result: Future[R] = Future()

    def work() -> None:
        try:
            result.set_result(function(*arguments))
        except BaseException as failure:
            result.set_exception(failure)
        _end()

    def main(_me: Process) -> None:
        scheduler.hold(_HOLD)
        IS_LOCAL.value = True
        if stop is not None:
            scheduler.before_shutdown(_finishing(stop, result))
        threading.Thread(target=work, name="python", daemon=True).start()

    status = run_processes(main)
    if status or not result.done():
        raise SystemExit(status)
    return result.result()


def _finishing(stop: Callable[[], object], result: Future[Any]) -> Callable[[], Awaitable[object]]:
    """Return a shutdown hook that calls `stop` and waits for `result`."""

    def finish() -> None:
        if not result.done():
            stop()
            with suppress(BaseException):
                result.result()

    return lambda: trio.to_thread.run_sync(finish, abandon_on_cancel=True)
