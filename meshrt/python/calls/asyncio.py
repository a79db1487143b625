"""Calls with the option `:asyncio`, which run on the asyncio loop and need no thread."""

import asyncio
from collections.abc import Awaitable, Callable, Generator
from contextlib import suppress
from typing import Any, Final

import trio
from outcome import Error, Outcome, Value, capture
from trio.lowlevel import Abort, current_task, current_trio_token, reschedule, wait_task_rescheduled

from meshrt.process.core.process import Process
from meshrt.process.core.quiescence import begin_thread_work
from meshrt.python.calls.callers import CALLER, caller_of
from meshrt.python.calls.event_loop import loop
from meshrt.python.errors import exception_to_raise

_GRACE: Final = 0.25
"""The time in which an async Python call outside a worker can clean up after its cancellation.

Limit (python, seconds): Mesh stops waiting for the call, which may keep running.
"""


def by_asyncio(me: Process, call: Callable[[], Awaitable[Any]]) -> Generator[Any, Any, Any]:
    """Return the result of `await call()` in the asyncio loop. An exit signal cancels the task."""
    return me.trio(_Call(me, call).wait)


class _Call:
    """A bridge between an asyncio task and the Trio task that waits for it."""

    def __init__(self, process: Process, call: Callable[[], Awaitable[Any]]) -> None:
        self.process = process
        self.call = call
        self.caller = caller_of(process)
        self.cancelled: Callable[[], Any] | None = None
        self.is_over = False

    async def wait(self) -> Any:
        """Start the asyncio task and wait for its result. Runs in Trio."""
        self.waiting = current_task()
        self.token = current_trio_token()
        self.loop = loop()
        self.loop.call_soon_threadsafe(self.start)
        return await wait_task_rescheduled(self.abort)

    def abort(self, raise_cancel: Callable[[], Any]) -> Abort:
        """Forward a cancellation to the asyncio task. Runs in Trio."""
        self.cancelled = raise_cancel
        self.loop.call_soon_threadsafe(self.cancel, begin_thread_work(self.process))
        return Abort.FAILED

    def resume(self, result: Outcome[Any]) -> None:
        """Wake the waiting task, unless that has already happened. Runs in Trio."""
        if not self.is_over:
            self.is_over = True
            reschedule(self.waiting, capture(self.cancelled) if self.cancelled else result)

    # These methods run in the asyncio thread.

    def start(self) -> None:
        self.task = self.loop.create_task(self.run())
        self.task.add_done_callback(self.report)

    async def run(self) -> Outcome[Any]:
        CALLER.set(self.caller)
        try:
            return Value(await self.call())
        except asyncio.CancelledError:
            raise
        except BaseException as failure:
            return Error(exception_to_raise(failure, is_in_step=self.caller is not None))

    def cancel(self, end_work: Callable[[], None]) -> None:
        # The task may outlive its grace period, and so its process.
        self.task.add_done_callback(lambda _task: end_work())
        self.task.cancel()
        self.loop.call_later(_GRACE, self.report, self.task)

    def report(self, task: asyncio.Task[Outcome[Any]]) -> None:
        """Pass the result to Trio when the task finishes or its grace period expires."""
        result: Outcome[Any] = Error(RuntimeError("the asyncio task was cancelled"))
        if task.done() and not task.cancelled():
            result = task.result()
        # The program may already have exited.
        with suppress(trio.RunFinishedError):
            self.token.run_sync_soon(self.resume, result)
