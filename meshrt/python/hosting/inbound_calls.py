"""Calls from Python threads to Mesh functions that need a process.

Each call runs in a new process. That process also converts the result, because only the scheduler's
thread may read shared Mesh values. The call of a step is a job of that step, and stops with it.

`meshc.effects.bound_to_processes` finds these functions. All others run in the calling thread.
"""

from collections.abc import Callable, Generator
from concurrent.futures import Future, InvalidStateError
from contextlib import suppress
from typing import Any, Final
lazy import asyncio

import trio
from outcome import capture
from sniffio import current_async_library
from trio.lowlevel import Abort, current_trio_token, reschedule, wait_task_rescheduled

from meshrt.process import lazy_globals
from meshrt.process.behaviours import job
from meshrt.process.behaviours.running_step import step_of
from meshrt.process.core.entity_runtime import ENTITIES
from meshrt.process.core.process import Process
from meshrt.process.core.reason import KILLED, ExitSignal
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.spawning import spawn
from meshrt.process.core.suspending import Suspending, call
from meshrt.process.core.test_mode import TEST_MODE
from meshrt.python.calls.callers import CALLER
from meshrt.python.calls.thread_state import WAITING_THREAD
from meshrt.python.errors import CallRejected, MeshPanic
from meshrt.python.exception_mapping import in_place, to_python_exception
from meshrt.python.hosting.embedding import LAST_ANSWERED, check_can_wait, enable_preemption, ensure
from meshrt.values.preemption_marks import preemptible_in_callback

_STOPPED_MESSAGE: Final = "the Mesh runtime has stopped"

SUBMIT_TO_NODE: Final[list[Callable[[Callable[..., Any], tuple[Any, ...]], Future[Any]]]] = []
"""In a worker, the function that passes a call to the node. It does not convert the result."""


def submit[R](
    convert: Callable[[Any], R], function: Callable[..., Any], *arguments: Any
) -> Future[R]:
    """Run `convert(function(*arguments))` in a new process. Cancelling the future kills it."""
    future: Future[R] = Future()
    future.add_done_callback(_preempt_if_cancelled)
    token = ensure()
    if scheduler.thread in WAITING_THREAD.get():
        raise RuntimeError("a `:here` function cannot wait for Mesh processes; remove `:here`")
    caller = CALLER.get()
    # Like `main`, a call in a program that hosts entities starts after all top-level `let`s.
    # A test serves no other program, and may lack the settings of the code that it does not call.
    needs_lets = (
        lazy_globals.is_incomplete()
        and ENTITIES.runtime is not None
        and ENTITIES.runtime.will_host()
        and not TEST_MODE.is_active
    )
    task = caller and caller.process, caller is not None, convert, function, arguments, needs_lets
    with suppress(trio.RunFinishedError):
        token.run_sync_soon(scheduler.hooks.in_turn, begin, future, *task)
        return future
    return submit(convert, function, *arguments)


def _preempt_if_cancelled(future: Future[Any]) -> None:
    if future.cancelled():
        enable_preemption()


def stopped_attempt() -> CallRejected:
    """Return the error for Python code that has outlived its step."""
    return CallRejected("the attempt of the step that made this call is over", "Refused")


def begin(future: Future[Any], owner: Process | None, needs_ids: bool, *task: Any) -> None:
    """Spawn the process for a call. This runs in the scheduler's thread.

    Args:
        future: The receiver of the result.
        owner: The process of the calling step, if that is known.
        needs_ids: Whether a retry can repeat the call. See `job.NEEDS_IDS`.
        task: The last arguments of `_work`.
    """
    if future.cancelled():
        return
    if scheduler.exiting:
        _finish(future, MeshPanic(_STOPPED_MESSAGE))
        return
    if owner is None:
        process = spawn(_work, future, *task)
    elif owner.pending_exit is None and step_of(owner) is not None:
        process = job.start(owner, Suspending(_work), future, *task)
        # A job can be killed before it starts.
        process.at_exit(lambda _process: _finish(future, stopped_attempt()))
    else:
        _finish(future, stopped_attempt())
        return
    if needs_ids:
        job.require_ids(process)
    token = scheduler.token
    assert token is not None

    def on_done(future: Future[Any]) -> None:
        if future.cancelled():
            with suppress(trio.RunFinishedError):
                token.run_sync_soon(process.interrupt, KILLED)

    future.add_done_callback(on_done)


@preemptible_in_callback
def _work(
    me: Process,
    future: Future[Any],
    convert: Callable[[Any], Any],
    function: Callable[..., Any],
    arguments: tuple[Any, ...],
    needs_lets: bool,
) -> Generator[Any, Any]:
    try:
        try:
            if needs_lets:
                lazy_globals.evaluate_all()
            result = convert((yield from call(me, function, *arguments)))
        finally:
            LAST_ANSWERED.value = me.number
    except ExitSignal as signal:
        _finish(future, MeshPanic(signal.reason.text))
        raise
    except SystemExit as request:
        _finish(future, request)
        raise
    except Exception as failure:
        _finish(future, to_python_exception(failure))
    else:
        with suppress(InvalidStateError):
            future.set_result(result)


def _finish(future: Future[Any], failure: BaseException) -> None:
    # The caller may have cancelled the future.
    with suppress(InvalidStateError):
        future.set_exception(failure)


def in_process[R](convert: Callable[[Any], R], function: Callable[..., Any], *arguments: Any) -> R:
    """Submit a call like `submit`, and block until its result is available."""
    if SUBMIT_TO_NODE:
        return _converted(convert, _result_of(SUBMIT_TO_NODE[0](function, arguments)))
    check_can_wait()
    return _result_of(submit(convert, function, *arguments))


def _converted[R](convert: Callable[[Any], R], value: object) -> R:
    result: R = in_place(convert, lambda: value)
    return result


def _result_of[R](future: Future[R]) -> R:
    try:
        return future.result()
    except BaseException:
        future.cancel()
        raise


async def in_process_async[R](
    convert: Callable[[Any], R], function: Callable[..., Any], *arguments: Any
) -> R:
    """Submit a call like `submit`, and await its result in asyncio or Trio."""
    if SUBMIT_TO_NODE:
        return _converted(convert, await await_future(SUBMIT_TO_NODE[0](function, arguments)))
    return await await_future(submit(convert, function, *arguments))


async def await_future[R](future: Future[R]) -> R:
    """Await a concurrent future in asyncio or Trio. Cancelling the wait cancels the future."""
    if current_async_library() == "asyncio":
        return await asyncio.wrap_future(future)
    task, token = trio.lowlevel.current_task(), current_trio_token()
    waits = True

    def wake() -> None:
        if waits:
            reschedule(task, capture(future.result))

    def on_done(_future: Future[R]) -> None:
        with suppress(trio.RunFinishedError):
            token.run_sync_soon(wake)

    def leave(_cancel: object) -> Abort:
        nonlocal waits
        waits = False
        future.cancel()
        return Abort.SUCCEEDED

    future.add_done_callback(on_done)
    result: R = await wait_task_rescheduled(leave)
    return result
