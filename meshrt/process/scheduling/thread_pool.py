"""The pool of threads for blocking calls: Python functions, files and long C calls.

A process takes a worker, runs a call in it, and returns it. It gets the idle worker that was busy
last, so surplus threads exit.

A round trip through Trio's loop takes several times as long as a short call. The dispatcher
therefore first blocks on the result, for at most 0.2 ms, and suspends the process only after that.
Four rules keep these brief waits from delaying other processes:

* The dispatcher does not wait if the previous call of the same site was slow.
* After a wait in vain, it prefers runnable processes to waiting, for ten times as long.
* A process yields its turn when the waits add up to half a time slice.
* Runnable processes share that time, so a crowd of them delays the others no longer than one does.

Mesh code runs only in the dispatcher's thread. A call that needs some sends a request, which the
waiting process runs.
"""

import threading
from collections.abc import Callable, Generator
from contextlib import suppress
from contextvars import Context
from time import perf_counter, sleep
from typing import Any, Final

from outcome import Error, Outcome, Value
from trio import RunFinishedError
from trio.lowlevel import TrioToken

from meshrt.process.core.held_effects import release
from meshrt.process.core.process import Process
from meshrt.process.core.quiescence import begin_thread_work
from meshrt.process.core.run_state import per_run
from meshrt.process.core.scheduler import QUEUE, scheduler
from meshrt.process.scheduling.preemption import PAUSE, TICK
from meshrt.system.forking import after_fork
from meshrt.system.thread_queue import FOREVER, IDLE_TIMEOUT, NOTHING, ThreadQueue, timeout_of
from meshrt.values.preemption_marks import preemptible_in_callback

# The durations of the rules, in seconds.
_BRIEF: Final = 0.0002
_REST: Final = 10 * _BRIEF
_TURN: Final = TICK / 2

_BRIEF_TIMEOUT: Final = timeout_of(_BRIEF)

# The seconds between two attempts to start a thread that the operating system has refused.
_START_RETRY: Final = 0.1

_free: Final[list[Worker]] = []


class Failure:
    """The exception that a call has raised."""

    __slots__ = ("error",)

    def __init__(self, error: BaseException) -> None:
        self.error = error


class Site:
    """A source of calls that tend to take equally long, such as one function.

    Attributes:
        is_slow: Whether its last call has taken longer than the dispatcher waits.
    """

    __slots__ = ("is_slow",)

    status = "operating"
    """The status of a process that waits for a call, as in `process_info.status`."""

    def __init__(self) -> None:
        self.is_slow = False

    def run(self, call: Call) -> Any:
        """Return the result of `call.function()`, or a `Failure`. This runs in the worker."""
        try:
            return call.function()
        except BaseException as error:
            return Failure(error)

    def count_long_calls(self, change: int) -> None:
        """Note that the dispatcher has left a call running (1), or that it has returned (-1)."""


class _Request:
    """A request from a worker for the process to run a function."""

    __slots__ = ("arguments", "function")

    def __init__(self, function: Callable[..., Any], arguments: tuple[Any, ...]) -> None:
        self.function = function
        self.arguments = arguments


class Call:
    """The exchange between a process and a worker. The worker's next call reuses it.

    Attributes:
        messages: The worker's requests, followed by the result or the `Failure` of the call.
        replies: The outcomes of the requests, and the work that the process adds during one.
        token: The token of Trio's loop while the process is suspended, or None.
        began: The time at which the worker began or continued the call.
        abandoned: Whether the process has exited.
        cancel: A function that cancels the operation for which the worker waits, or None.
    """

    __slots__ = (
        "abandoned",
        "began",
        "cancel",
        "function",
        "messages",
        "process",
        "replies",
        "site",
        "token",
    )

    function: Callable[[], Any]
    process: Process
    site: Site

    def __init__(self) -> None:
        self.messages = ThreadQueue()
        self.replies = ThreadQueue()
        self.token: TrioToken | None = None
        self.began = 0.0
        self.abandoned = False
        self.cancel: Callable[[], object] | None = None

    # These methods run in the worker.

    def make(self) -> None:
        """Run the call and report its result."""
        self.began = perf_counter()
        result = self.site.run(self)
        self.cancel = None
        self.site.is_slow = perf_counter() - self.began > _BRIEF
        # The process may continue before this thread does, and must hold the last references.
        del self.function
        self.messages.items.append(result)
        del result
        self._wake()

    def on_abandon(self, cancel: Callable[[], object]) -> None:
        """Call `cancel` if the process exits or has exited. It replaces the previous function."""
        self.cancel = cancel
        if self.abandoned:
            cancel()

    def run_in_process(self, function: Callable[..., Any], arguments: tuple[Any, ...]) -> Any:
        """Have the process run `function(*arguments)`. Raises RuntimeError if it has exited."""
        reply = None
        if not self.abandoned:
            self.site.is_slow = perf_counter() - self.began > _BRIEF
            self.messages.items.append(_Request(function, arguments))
            self._wake()
            while callable(reply := self.replies.take(FOREVER)):
                reply()
            self.began = perf_counter()
        if reply is None:
            raise RuntimeError("the Mesh process that made this call has exited")
        try:
            return reply.unwrap()
        finally:
            # The traceback of an error refers to this frame.
            del reply

    def _wake(self) -> None:
        if (token := self.token) is None:
            self.messages.wake(True)
        else:
            # The program may already have exited.
            with suppress(RunFinishedError):
                token.run_sync_soon(self._arrive)

    # These methods run in the dispatcher's thread.

    def _arrive(self) -> None:
        # The message that caused this notification may already have been consumed.
        if self.token is not None and self.messages.items:
            self.token = None
            self.site.count_long_calls(-1)
            if self.abandoned:
                # The traceback of an error refers to this call.
                self.messages.items.clear()
            else:
                scheduler.operations -= 1
                self.process.resume(self, self.messages.items.popleft())

    @preemptible_in_callback
    def wait(self) -> Generator[Any, Any, Any]:
        """Suspend the process until the next message arrives, and return it."""
        self.token = scheduler.token
        if self.messages.items:
            # The message arrived before the token was set.
            self.token = None
            return self.messages.items.popleft()
        self.site.count_long_calls(1)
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


class _Waits:
    """The account of the dispatcher's brief waits.

    Attributes:
        seconds: Their duration since a process last yielded its turn for them.
        rested_at: The time until which runnable processes have priority over a wait.
        caller: The number of the last process that `has_used_its_share` was asked about.
        caller_seconds: Their duration in the turn of that process.
    """

    __slots__ = ("caller", "caller_seconds", "rested_at", "seconds")

    def __init__(self) -> None:
        self.clear()

    def clear(self) -> None:
        """Forget the waits of the previous run."""
        self.seconds = self.rested_at = self.caller_seconds = 0.0
        self.caller = 0

    def is_worthwhile(self, site: Site, now: float) -> bool:
        """Return whether the dispatcher should wait for a call of `site`."""
        return not (site.is_slow or (QUEUE and now < self.rested_at))


_waits: Final = per_run(_Waits())


def has_used_its_share(me: Process) -> bool:
    """Return whether `me` must yield its turn before its next call.

    It must do so before it takes a worker, or each runnable process would occupy a thread.
    """
    waits = _waits
    is_same = waits.caller == me.number
    if is_same and waits.caller_seconds * (len(QUEUE) + 1) <= _TURN:
        return False
    waits.caller, waits.caller_seconds = me.number, 0.0
    return is_same


class Worker:
    """A thread that runs calls sequentially.

    Attributes:
        calls: The functions that the thread will call, followed by None if it must exit.
        abandoned: Whether it may still be running a call whose process has exited.
        context: The context variables for its calls, or None for those of the thread.
    """

    __slots__ = ("_spare", "abandoned", "calls", "context")

    def __init__(self, start: Callable[[Callable[[], None]], None]) -> None:
        calls = self.calls = ThreadQueue()
        self.abandoned = False
        self.context: Context | None = None
        self._spare: Call | None = None
        start(lambda: self._work(calls))

    def _work(self, calls: ThreadQueue) -> None:
        timeout = timeout_of(IDLE_TIMEOUT)
        while (make := calls.take(timeout)) is not None:
            if make is NOTHING:
                # A worker that is not in the list is pinned, or has just been taken.
                with suppress(ValueError):
                    _free.remove(self)
                    return
            elif (context := self.context) is None:
                make()
            else:
                context.run(make)
            # Release the call's objects while the thread is idle.
            make = context = None

    @preemptible_in_callback
    def run(self, me: Process, site: Site, function: Callable[[], Any]) -> Generator[Any, Any, Any]:
        """Run `function()` in the thread, and return its result or raise its exception.

        An exit signal terminates the process immediately, without waiting for the thread. The
        process is not quiescent until the thread has returned. The call is queued before any other
        process runs, so processes that share a worker are served in order.
        """
        waits = _waits
        call = self._spare or Call()
        self._spare = None
        call.process, call.site, call.function = me, site, function
        began = perf_counter()
        will_wait = waits.is_worthwhile(site, began)
        self.calls.put(call.make, will_wait)
        try:
            if waits.seconds > _TURN:
                waits.seconds = 0.0
                QUEUE.appendleft(PAUSE)
                yield me.yield_turn()
                began = perf_counter()
            while True:
                if not will_wait:
                    message = yield from call.wait()
                else:
                    message = call.messages.take(_BRIEF_TIMEOUT)
                    now = perf_counter()
                    waits.seconds += now - began
                    waits.caller_seconds += now - began
                    if message is NOTHING:
                        site.is_slow = True
                        waits.rested_at = now + _REST
                        message = yield from call.wait()
                if message.__class__ is not _Request:
                    break
                reply = self._answer(call, message)
                # The thread may wait for the answer to a message that the function has sent.
                release()
                began = perf_counter()
                will_wait = waits.is_worthwhile(site, began)
                call.replies.put(reply, will_wait)
                # Break the reference cycle between this frame and an exception's traceback.
                del reply
        except BaseException:
            call.abandon()
            self.abandoned = True
            self.calls.put(begin_thread_work(me))
            raise
        del call.process
        self._spare = call
        if message.__class__ is not Failure:
            return message
        try:
            raise message.error
        finally:
            # The traceback of the error refers to this frame.
            del message

    @preemptible_in_callback
    def _answer(self, call: Call, request: _Request) -> Outcome[Any]:
        # The function may call this worker again, whose thread is waiting for the reply.
        calls, self.calls = self.calls, call.replies
        try:
            return Value(request.function(*request.arguments))
        except Exception as failure:
            return Error(failure)
        finally:
            self.calls = calls

    def leave(self) -> None:
        """Return the worker to the pool, or stop it if it has an abandoned call."""
        if self.abandoned:
            self.calls.put(None)
        else:
            _free.append(self)


def start_now(work: Callable[[], None]) -> None:
    """Run `work` in a new thread. Raises RuntimeError if the operating system refuses."""
    # Use a daemon thread, so that it does not delay the program's exit.
    threading.Thread(target=work, name="mesh-pool", daemon=True).start()


# The work for which the helper thread starts threads, or None if there is no such thread.
_starts: ThreadQueue | None = None


def start_soon(work: Callable[[], None]) -> None:
    """Run `work` in a new thread, as soon as the operating system allows one.

    Starting a thread blocks for about 0.25 ms, which adds up for a thousand threads. A helper
    thread therefore starts them.
    """
    global _starts
    if _starts is None:
        starts = ThreadQueue()
        start_now(lambda: _start_others(starts))
        _starts = starts
    _starts.put(work)


def _start_others(starts: ThreadQueue) -> None:
    while True:
        work = starts.take(FOREVER)
        try:
            start_now(work)
        except RuntimeError:
            starts.put(work)
            sleep(_START_RETRY)
        del work


def take_worker(start: Callable[[Callable[[], None]], None]) -> Worker:
    """Return an idle worker, or a new one with a thread from `start_now` or `start_soon`.

    The caller must call its `leave` afterwards.
    """
    try:
        worker = _free.pop()
    except IndexError:
        return Worker(start)
    worker.context = None
    return worker


def _forget_threads() -> None:
    global _starts
    _starts = None
    _free.clear()


after_fork(_forget_threads)
