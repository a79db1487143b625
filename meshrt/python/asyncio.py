"""Async functions of libraries for asyncio. There is one loop for the whole program, in a thread of
its own, so that what a library keeps between calls, such as connections, stays usable."""

from __future__ import annotations

import asyncio
import threading
from collections.abc import Awaitable, Callable, Generator
from contextlib import suppress
from typing import Any, Final

import trio
from outcome import Error, Outcome, Value, capture
from trio.lowlevel import Abort, current_task, current_trio_token, reschedule, wait_task_rescheduled

from meshrt.process.core.process import Process
from meshrt.python.errors import carried

# Seconds that a task has to clean up after its process was told to end; then nobody waits for it
# any more.
_GRACE: Final = 0.25

_loop: asyncio.AbstractEventLoop | None = None


def loop() -> asyncio.AbstractEventLoop:
    """The program's loop, which runs."""
    global _loop
    if _loop is None:
        _loop = asyncio.new_event_loop()
        threading.Thread(target=_run, args=(_loop,), name="mesh-asyncio", daemon=True).start()
    return _loop


def _run(loop: asyncio.AbstractEventLoop) -> None:
    while True:
        # A task that ends with one of these ends the loop as well; who waits for it has been told.
        with suppress(SystemExit, KeyboardInterrupt):
            loop.run_forever()


def by_asyncio(me: Process, call: Callable[[], Awaitable[Any]]) -> Generator[Any, Any, Any]:
    """What `await call()` gives, in that loop. An exit signal cancels the task."""
    return me.trio(_Call(call).wait)


class _Call:
    """One call, between the Trio task that waits for it and its own task."""

    def __init__(self, call: Callable[[], Awaitable[Any]]) -> None:
        self.call = call
        self.cancelled: Callable[[], Any] | None = None
        self.is_over = False

    async def wait(self) -> Any:
        """In Trio: the result."""
        self.waiting = current_task()
        self.token = current_trio_token()
        self.loop = loop()
        self.loop.call_soon_threadsafe(self.start)
        return await wait_task_rescheduled(self.abort)

    def abort(self, raise_cancel: Callable[[], Any]) -> Abort:
        """In Trio: the process is to end."""
        self.cancelled = raise_cancel
        self.loop.call_soon_threadsafe(self.cancel)
        return Abort.FAILED

    def resume(self, result: Outcome[Any]) -> None:
        """In Trio: end the wait, unless it has ended."""
        if not self.is_over:
            self.is_over = True
            reschedule(self.waiting, capture(self.cancelled) if self.cancelled else result)

    # -- in the thread of the loop

    def start(self) -> None:
        self.task = self.loop.create_task(self.run())
        self.task.add_done_callback(self.tell)

    async def run(self) -> Outcome[Any]:
        try:
            return Value(await self.call())
        except asyncio.CancelledError:
            raise
        except BaseException as failure:
            return Error(carried(failure))

    def cancel(self) -> None:
        self.task.cancel()
        self.loop.call_later(_GRACE, self.tell, self.task)

    def tell(self, task: asyncio.Task[Outcome[Any]]) -> None:
        """The task is done, or nobody waits for it any longer."""
        result: Outcome[Any] = Error(RuntimeError("the asyncio task was cancelled"))
        if task.done() and not task.cancelled():
            result = task.result()
        # Unless the program has ended.
        with suppress(trio.RunFinishedError):
            self.token.run_sync_soon(self.resume, result)
