"""Blocking Python calls in worker threads, so that only the calling process waits.

Some results are tied to their thread, such as `sqlite3` connections and thread-local state. After
the first call that may return such a result, the process is pinned to that thread until it exits.
All other calls use the idle thread that was busy last. Surplus threads therefore exit, which closes
their database connections. Context variables follow their process from thread to thread.

The threads are those of `meshrt.process.scheduling.thread_pool`. When Python code calls a Mesh
callback from such a thread, the waiting process runs the callback.
"""

import sys
import threading
from collections.abc import Callable, Generator, Iterator
from contextvars import Context
from functools import partial
from typing import Any, Final

from meshrt.process.behaviours.running_step import RUNNING_STEPS, step_of
from meshrt.process.core.exit_callbacks import cleanup
from meshrt.process.core.held_effects import HELD, release
from meshrt.process.core.process import Process
from meshrt.process.core.run_state import per_run
from meshrt.process.core.scheduler import QUEUE, scheduler
from meshrt.process.core.suspending import Suspending
from meshrt.process.scheduling.gc_pacer import pacer
from meshrt.process.scheduling.thread_pool import (
    Call,
    Failure,
    Site,
    Worker,
    has_used_its_share,
    start_soon,
    take_worker,
)
from meshrt.python.calls.callers import Caller, acting_for, caller_of
from meshrt.python.calls.django_support import release_connections
from meshrt.python.calls.thread_state import THREAD
from meshrt.python.errors import exception_to_raise
from meshrt.python.exception_mapping import callback as callback_in_place
from meshrt.python.exception_mapping import name_of, own_panic, panic_of
from meshrt.system.tracing_switch import is_tracing
from meshrt.values.preemption_marks import preemptible_in_callback

_IS_TRACING = is_tracing()
if _IS_TRACING:
    from meshrt.process.observe.tracing.spans import for_thread

# The GIL switch interval while threads are busy, in seconds. With the default, the dispatcher would
# wait at least 5 ms for the GIL each time it wakes up.
_SWITCH_INTERVAL: Final = 0.0005

_EXHAUSTED = sentinel("_EXHAUSTED")

_pinned: Final[dict[Process, Worker]] = per_run({})

# The context variables that the calls of each process have set, if there are any.
_variables: Final[dict[Process, Context]] = per_run({})


class CallSite(Site):
    """The state of one `@python` declaration.

    Attributes:
        pins: Whether a result may be tied to its thread, so that a call pins the process.
    """

    __slots__ = ("pins",)

    status = "waiting"

    def __init__(self, pins: bool) -> None:
        super().__init__()
        self.pins = pins

    def run(self, call: Call) -> Any:
        """Return the result of the call, or a `Failure` that is safe to raise in a process."""
        outer, THREAD.call = THREAD.call, call
        is_in_step = bool(RUNNING_STEPS) and call.process in RUNNING_STEPS
        try:
            return call.function()
        except BaseException as error:
            return Failure(exception_to_raise(error, is_in_step=is_in_step))
        finally:
            THREAD.call = outer

    def count_long_calls(self, change: int) -> None:
        """Adjust the interpreter to Python code that runs beside the dispatcher."""
        _long_calls.add(change)


def _call_for(caller: Caller, function: Callable[[], Any]) -> Any:
    with acting_for(caller):
        return function()


class _LongCalls:
    """The number of long calls in threads. The switch interval is short while there are any."""

    def __init__(self) -> None:
        self.count = 0
        self.usual_interval = 0.0

    def __len__(self) -> int:
        return self.count

    def add(self, change: int) -> None:
        """Add `change` to the number."""
        if not self.count:
            self.usual_interval = sys.getswitchinterval()
        self.count += change
        sys.setswitchinterval(_SWITCH_INTERVAL if self.count else self.usual_interval)
        pacer.follow_threads(self.count > 0)

    def clear(self) -> None:
        """Forget the calls that outlive the run."""
        if self.count:
            self.add(-self.count)


_long_calls: Final = per_run(_LongCalls())


def _leave(worker: Worker) -> None:
    if "django.db" in sys.modules:
        worker.calls.put(release_connections)
    worker.leave()


@cleanup
def _unpin(process: Process) -> None:
    _leave(_pinned.pop(process))


@cleanup
def _forget_variables(process: Process) -> None:
    del _variables[process]


def _keep_variables(process: Process, context: Context) -> None:
    """Pass the variables of a call to the next call of its process. A step keeps its own."""
    if step_of(process) is None:
        is_first = process not in _variables
        _variables[process] = context
        if is_first:
            process.at_exit(_forget_variables)


def worker_of(process: Process, *, pins: bool) -> tuple[Worker, bool]:
    """Return the process's pinned thread or an idle thread, and whether it is now pinned."""
    if _pinned and (worker := _pinned.get(process)) is not None:
        return worker, True
    worker = take_worker(start_soon)
    # Variables must not pass to the next user of the thread. The context is a copy, because the
    # thread of another call may still be in the original.
    if RUNNING_STEPS and (step := step_of(process)) is not None:
        worker.context = step.workers.variables = step.workers.variables.copy()
    else:
        worker.context = _variables[process].copy() if process in _variables else Context()
    if pins:
        _pinned[process] = worker
        process.at_exit(_unpin)
    return worker, pins


@preemptible_in_callback
def in_thread(me: Process, site: CallSite, function: Callable[[], Any]) -> Generator[Any, Any, Any]:
    """Run `function()` in a worker thread and return its result.

    An exit signal terminates the process immediately, without waiting for the thread. The process
    is not quiescent until the thread has returned.
    """
    if HELD:
        release()
    if RUNNING_STEPS and (step := step_of(me)) is not None:
        step.note_thread()
        if (caller := caller_of(me)) is not None:
            function = partial(_call_for, caller, function)
    if _IS_TRACING:
        function = for_thread(me, function)
    if QUEUE and has_used_its_share(me):
        yield me.yield_turn()
    worker, is_pinned = worker_of(me, pins=site.pins)
    try:
        return (yield from worker.run(me, site, function))
    finally:
        if not is_pinned:
            if worker.context:
                _keep_variables(me, worker.context)
            _leave(worker)


@preemptible_in_callback
def _call_back(function: Callable[..., Any], *arguments: Any) -> Any:
    try:
        return function(*arguments)
    except Exception as failure:
        raise own_panic(failure)  # noqa: B904  # `from None` would drop the cause of a panic.


def callback(function: Callable[..., Any]) -> Callable[..., Any]:
    """Wrap a Mesh function as a callback for Python code.

    It may be called from the dispatcher's thread, or from a worker thread during a call from Mesh.
    """
    in_place = callback_in_place(function)

    def call(*arguments: Any) -> Any:
        if threading.get_ident() == scheduler.thread:
            return in_place(*arguments)
        active_call = THREAD.call
        if active_call is None:
            raise RuntimeError(
                "a Mesh function cannot be called from this thread; "
                "give Python a Pid and send to it"
            )
        return active_call.run_in_process(_call_back, (function, *arguments))

    return call


def aside(
    function: Callable[..., Any],
    convert_arguments: Callable[..., tuple[Any, ...]],
    convert: Callable[[Any], Any],
) -> Suspending:
    """Wrap a Python function as a Mesh function that computes `convert(function(*given(…)))`.

    It runs in a thread, because it may be slow or may call Mesh code that needs processes. An
    exception becomes a panic in the caller.
    """
    site = CallSite(False)

    def steps(me: Process, *values: Any) -> Generator[Any, Any, Any]:
        arguments = convert_arguments(*values)
        try:
            return (yield from in_thread(me, site, lambda: convert(function(*arguments))))
        except Exception as failure:
            raise panic_of(failure, name_of(function))  # noqa: B904  # The panic has its cause.

    return Suspending(steps)


def pull_items(iterator: Iterator[Any], function: str) -> Iterator[Any]:
    """Yield the items of a Python iterator, advancing it in the process's pinned thread.

    An exception becomes a panic that names `function`, which returned the iterator. Reading ahead
    would be faster, but would lose the items of a queue if the consumer stopped early.
    """
    site = CallSite(True)
    pull = Suspending(lambda me: in_thread(me, site, partial(next, iterator, _EXHAUSTED)))
    while True:
        try:
            item = pull()
        except Exception as failure:
            raise panic_of(failure, function)  # noqa: B904  # The panic has its cause.
        if item is _EXHAUSTED:
            return
        yield item


def await_cleanup(wait: Callable[[], object], me: Process) -> Generator[Any, Any]:
    """Call `wait` in a thread, as an entry of `WorkerUse.cleanups`. Panics if it raises."""
    try:
        yield from in_thread(me, CallSite(False), wait)
    except Exception as failure:
        raise panic_of(failure, "the clean-up of an async generator")  # noqa: B904  # It has its cause.
