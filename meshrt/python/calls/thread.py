"""Blocking Python calls in worker threads, so that only the calling process waits.

Some results are tied to their thread, such as `sqlite3` connections and thread-local state. After
the first call that may return such a result, the process is pinned to that thread until it exits.
All other calls use the idle thread that was busy last. Surplus threads therefore exit, which closes
their database connections.

A round trip through Trio's loop takes several times as long as a short call. If recent calls were
short, the dispatcher therefore first blocks on the result, for at most 0.2 ms.

Mesh code runs only in the dispatcher's thread. When Python code calls a Mesh callback from the
worker thread, the waiting process runs the callback.
"""

import sys
import threading
from collections import deque
from collections.abc import Callable, Generator, Iterator
from contextlib import suppress
from contextvars import Context
from functools import partial
from queue import Empty, SimpleQueue
from typing import Any, Final

import trio
from outcome import Error, Outcome, Value
from trio.lowlevel import TrioToken, current_trio_token

from meshrt.process.behaviours.running_step import RUNNING_STEPS, step_of
from meshrt.process.core.held_effects import HELD, release
from meshrt.process.core.process import Process
from meshrt.process.core.quiescence import begin_thread_work
from meshrt.process.core.run_state import per_run
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.suspending import Suspending
from meshrt.process.scheduling.gc_pacer import pacer
from meshrt.python.calls.callers import Caller, acting_for, caller_of
from meshrt.python.calls.django_support import release_connections
from meshrt.python.calls.thread_state import IDLE_TIMEOUT, THREAD
from meshrt.python.errors import exception_to_raise
from meshrt.python.exception_mapping import callback as callback_in_place
from meshrt.python.exception_mapping import name_of, own_panic, panic_of
from meshrt.system.forking import after_fork
from meshrt.system.tracing_switch import is_tracing
from meshrt.values.preemption_marks import preemptible_in_callback

_IS_TRACING = is_tracing()
if _IS_TRACING:
    from meshrt.process.observe.tracing.spans import for_thread

# The time for which the dispatcher blocks on a result, in seconds, and the number of calls that
# skip this wait after it has timed out.
_BLOCKING_WAIT: Final = 0.0002
_RETRY: Final = 32

# The GIL switch interval while threads are busy, in seconds. With the default, the dispatcher would
# wait at least 5 ms for the GIL each time it wakes up.
_SWITCH_INTERVAL: Final = 0.0005

_EXHAUSTED = sentinel("_EXHAUSTED")

_free: Final[list[Worker]] = []
_pinned: Final[dict[Process, Worker]] = per_run({})


class CallSite:
    """The state of one `@python` declaration.

    Attributes:
        pins: Whether a result may be tied to its thread, so that a call pins the process.
        skip: The number of upcoming calls that are expected to be slow.
    """

    __slots__ = ("pins", "skip")

    def __init__(self, pins: bool) -> None:
        self.pins = pins
        self.skip = 0


class _Request:
    """A request from the worker thread for the process to run a Mesh callback."""

    __slots__ = ("arguments", "function")

    def __init__(self, function: Callable[..., Any], arguments: tuple[Any, ...]) -> None:
        self.function = function
        self.arguments = arguments


def _outcome(function: Callable[[], Any], *, is_in_step: bool) -> Outcome[Any]:
    """Call `function` and capture its result, with any exception made safe to raise in a
    process.
    """
    try:
        return Value(function())
    except BaseException as error:
        return Error(exception_to_raise(error, is_in_step=is_in_step))


def _call_for(caller: Caller, function: Callable[[], Any]) -> Any:
    with acting_for(caller):
        return function()


class _Call:
    """One call that a worker thread runs for a process.

    A lock and a deque replace a queue here. `SimpleQueue.get` with a timeout blocks forever if a
    signal arrives just before the timeout, and `meshrt.process.scheduling.preemption` sends signals
    constantly.

    Attributes:
        messages: The thread's callback requests, followed by the outcome of the call.
        available: A lock that is released for each entry in `messages`.
        abandoned: Whether the process has exited.
        cancel: A function that cancels the operation for which the thread waits, or None.
    """

    __slots__ = (
        "abandoned",
        "available",
        "cancel",
        "function",
        "messages",
        "process",
        "replies",
        "token",
    )

    def __init__(self, function: Callable[[], Any], process: Process) -> None:
        self.function = function
        self.process = process
        self.messages: deque[_Request | Outcome[Any]] = deque()
        self.available = threading.Lock()
        self.available.acquire()
        self.replies: SimpleQueue[Outcome[Any] | None] = SimpleQueue()
        # Set while the process is suspended and waits through Trio's loop.
        self.token: TrioToken | None = None
        self.abandoned = False
        self.cancel: Callable[[], object] | None = None

    # These methods run in the worker thread.

    def make(self) -> None:
        """Run the call and report its outcome."""
        THREAD.call = self
        self._notify(_outcome(self.function, is_in_step=self.process in RUNNING_STEPS))
        THREAD.call = self.cancel = None

    def on_abandon(self, cancel: Callable[[], object]) -> None:
        """Call `cancel` if the process exits or has exited. It replaces the previous function."""
        self.cancel = cancel
        if self.abandoned:
            cancel()

    def run_in_process(self, function: Callable[..., Any], arguments: tuple[Any, ...]) -> Any:
        """Have the process run `function(*arguments)`, and return the result."""
        reply = None
        if not self.abandoned:
            self._notify(_Request(function, arguments))
            reply = self.replies.get()
        if reply is None:
            raise RuntimeError("the Mesh process that made this call has exited")
        try:
            return reply.unwrap()
        finally:
            # The traceback of an error refers to this frame.
            del reply

    def _notify(self, message: _Request | Outcome[Any]) -> None:
        self.messages.append(message)
        # If the call was abandoned, the previous entry may not have been consumed.
        if self.available.locked():
            self.available.release()
        token = self.token
        if token is not None:
            # The program may already have exited.
            with suppress(trio.RunFinishedError):
                token.run_sync_soon(self._arrive)

    # These methods run in the dispatcher's thread.

    def take(self, timeout: float = -1) -> _Request | Outcome[Any] | None:
        """Return the next entry of `messages`, or None after `timeout` seconds."""
        return self.messages.popleft() if self.available.acquire(timeout=timeout) else None

    def _arrive(self) -> None:
        # The entry that caused this notification may already have been consumed.
        if self.token is not None and self.messages:
            self.token = None
            _long_calls.add(-1)
            if self.abandoned:
                # The traceback of an error refers to this call.
                self.messages.clear()
            else:
                scheduler.operations -= 1
                self.process.resume(self, self.take())

    @preemptible_in_callback
    def wait(self) -> Generator[Any, Any, Any]:
        """Suspend the process until the next entry of `messages` arrives, and return it."""
        self.token = current_trio_token()
        if self.messages:
            # The entry arrived before the token was set.
            self.token = None
            return self.take()
        _long_calls.add(1)
        scheduler.operations += 1
        self.process.awaiting = self
        return (yield)

    def abandon(self) -> None:
        """Abandon the call because the process is exiting. The thread cannot be interrupted."""
        if self.token is not None:
            scheduler.operations -= 1
        self.abandoned = True
        self.replies.put(None)
        if (cancel := self.cancel) is not None:
            cancel()


# The work for which the helper thread starts threads, or None if there is no such thread.
_starts: SimpleQueue[Callable[[], None]] | None = None


def _forget_threads() -> None:
    global _starts
    _starts = None
    _free.clear()


after_fork(_forget_threads)


def _start(work: Callable[[], None]) -> None:
    """Run `work` in a new thread.

    Starting a thread blocks for about 0.25 ms, which adds up for a thousand threads. A helper
    thread therefore starts them.
    """
    global _starts
    if _starts is None:
        starts = _starts = SimpleQueue()
        _start_now(lambda: _start_others(starts))
    _starts.put(work)


def _start_others(starts: SimpleQueue[Callable[[], None]]) -> None:
    while True:
        _start_now(starts.get())


def _start_now(work: Callable[[], None]) -> None:
    # Use a daemon thread, so that it does not delay the program's exit.
    threading.Thread(target=work, name="mesh-python", daemon=True).start()


class Worker:
    """A thread that runs calls sequentially.

    `abandoned` is true if it may still be running a call whose process has exited. `context` has
    the context variables of a step, which must not pass to the next user of the thread.
    """

    __slots__ = ("abandoned", "calls", "context")

    def __init__(self) -> None:
        self.calls: SimpleQueue[Callable[[], object] | None] = SimpleQueue()
        self.abandoned = False
        self.context: Context | None = None
        _start(self._work)

    def _work(self) -> None:
        while (make := self._next()) is not None:
            if (context := self.context) is None:
                make()
            else:
                context.run(make)
            # Release the call's objects while the thread is idle.
            del make, context

    def _next(self) -> Callable[[], object] | None:
        while True:
            with suppress(Empty):
                return self.calls.get(timeout=IDLE_TIMEOUT)
            # A thread that is not in the list is pinned, or has just been taken.
            with suppress(ValueError):
                _free.remove(self)
                return None

    def leave(self) -> None:
        """Return the thread to the idle list, or stop it if it has an abandoned call."""
        if "django.db" in sys.modules:
            self.calls.put(release_connections)
        if self.abandoned:
            self.calls.put(None)
        else:
            _free.append(self)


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


def _release(process: Process) -> None:
    _pinned.pop(process).leave()


def worker_of(process: Process, *, pins: bool) -> tuple[Worker, bool]:
    """Return the process's pinned thread or an idle thread, and whether it is now pinned."""
    worker = _pinned.get(process)
    if worker is not None:
        return worker, True
    try:
        worker = _free.pop()
    except IndexError:
        worker = Worker()
    worker.context = None
    if RUNNING_STEPS and (step := step_of(process)) is not None:
        # Two jobs of an attempt could not enter the same context at once.
        worker.context = step.workers.variables = step.workers.variables.copy()
    if pins:
        _pinned[process] = worker
        process.at_exit(_release)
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
    worker, is_pinned = worker_of(me, pins=site.pins)
    if (caller := caller_of(me)) is not None:
        function = partial(_call_for, caller, function)
    call = _Call(for_thread(me, function) if _IS_TRACING else function, me)
    worker.calls.put(call.make)
    try:
        while True:
            message: Any = None
            if site.skip:
                site.skip -= 1
            else:
                message = call.take(_BLOCKING_WAIT)
                if message is None:
                    site.skip = _RETRY
            if message is None:
                message = yield from call.wait()
            if message.__class__ is not _Request:
                break
            try:
                reply: Outcome[Any] = Value(message.function(*message.arguments))
            except Exception as failure:
                reply = Error(own_panic(failure))
            # The thread may wait for the answer to a message that the callback has sent.
            release()
            call.replies.put(reply)
            # Break the reference cycle between this frame and an exception's traceback.
            del reply
    except BaseException:
        call.abandon()
        worker.abandoned = True
        worker.calls.put(begin_thread_work(me))
        raise
    finally:
        if not is_pinned:
            worker.leave()
    try:
        return message.unwrap()
    finally:
        # The traceback of an error refers to this frame.
        del message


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
        return active_call.run_in_process(function, arguments)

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
