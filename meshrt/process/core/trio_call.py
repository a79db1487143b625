"""Calls of Trio functions from a process.

The dispatcher steps a process as long as it only sends, receives and computes. For an operation
that needs Trio, such as socket, file or thread I/O, control passes to the process's carrier task
and returns afterwards. The process thus has its own `current_task()`, cancel scopes and context
variables.
"""

from collections.abc import Callable, Generator
from contextvars import copy_context
from typing import Any

import outcome
import trio
from trio.lowlevel import reschedule

from meshrt.process.core.carrier import park
from meshrt.process.core.quiescence import begin_work, end_work, when_quiescent
from meshrt.process.core.reason import ExitSignal
from meshrt.process.core.scheduler import ready, scheduler
lazy from meshrt.process.core.process import Process


async def exit_of(process: Process) -> None:
    """Wait in a Trio task until `process` has exited."""
    exited = trio.Event()
    process.at_exit(lambda _process: exited.set())
    await exited.wait()


async def quiescence_of(process: Process) -> None:
    """Wait in a Trio task until `process` has exited and its jobs and threads have finished."""
    finished = trio.Event()
    when_quiescent(process, lambda _process: finished.set())
    await finished.wait()


def await_trio(
    process: Process, function: Callable[..., Any], arguments: tuple[Any, ...]
) -> Generator[Any, Any, Any]:
    """Return the result of `await function(*arguments)`. `process` delegates to this generator."""
    if process.nested:
        return (yield from _await_in_own_task(process, function, arguments))
    carrier = process.carrier
    if carrier.context_owner != process.number:
        # A pooled task still has the context variables that its previous process has set.
        carrier.context_owner = process.number
        carrier.task.context = copy_context()
    scope = process.operation = trio.CancelScope()
    scheduler.operations += 1
    reschedule(carrier.task)
    yield
    result = None
    try:
        with scope:
            result = yield from function(*arguments).__await__()
    finally:
        process.operation = None
        scheduler.operations -= 1
        ready(process)
        scheduler.wake()
        yield park(carrier)
    if process.pending_exit is not None:
        raise ExitSignal(process.pending_exit)
    return result


def _await_in_own_task(
    process: Process, function: Callable[..., Any], arguments: tuple[Any, ...]
) -> Generator[Any, Any, Any]:
    # The carrier's coroutine is on a greenlet's stack below non-suspending code, so Trio cannot
    # step it. Run the operation in a separate task.
    scope = trio.CancelScope()
    token = process.awaiting = object()

    async def run() -> None:
        result: outcome.Outcome[Any] = outcome.Value(None)
        try:
            with scope:
                result = await outcome.acapture(function, *arguments)
        finally:
            scheduler.operations -= 1
            end_work(process)
            process.resume(token, result)
            del result
            scheduler.wake()

    scheduler.operations += 1
    # A killed process does not wait for the task, which may be shielded or in a thread.
    begin_work(process)
    scheduler.nursery.start_soon(run, name="operation")
    try:
        result = yield
    except ExitSignal:
        scope.cancel()
        raise
    try:
        return result.unwrap()
    finally:
        # The traceback of an error refers to this frame.
        del result
