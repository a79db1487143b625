"""A worker's asyncio loop, which records the work that an async call starts beside its own task.

Cancellation stops neither a thread nor a subprocess, and a failed `asyncio.gather` leaves its other
tasks running. A retry must not run beside such work.
"""

import asyncio
import sys
from collections.abc import Callable
from concurrent.futures import Executor
from contextlib import suppress
from contextvars import ContextVar
from traceback import walk_tb
from typing import Any, Final

from meshrt.python.calls.event_loop import ExpiringExecutor

_EXECUTOR_THREADS: Final = 256
"""The threads that the async calls of a worker share for `asyncio.to_thread` and DNS.

Limit (python, threads): Further functions wait for a thread.

asyncio's default is 4 more than the cores.
"""


class CallWork:
    """The work of the current task, and of the tasks that it starts."""

    def __init__(self) -> None:
        self.task = asyncio.current_task()
        self.gathered: dict[asyncio.Task[Any], None] = {}
        self.threads: set[object] = set()
        self.children: list[asyncio.SubprocessTransport] = []
        _WORK.set(self)

    def note_failure(self, failure: BaseException) -> None:
        """Record the thread that AnyIO abandons if `failure` has cancelled the wait for it.

        Such a thread does not use the loop's executors, and gives no sign when it returns. The call
        therefore lasts until the node has stopped the worker.
        """
        functions = (frame.f_code.co_name for frame, _ in walk_tb(failure.__traceback__))
        if isinstance(failure, asyncio.CancelledError) and "run_sync_in_worker_thread" in functions:
            self.threads.add(object())

    async def finish(self, is_cancelled: Callable[[], bool], *, has_failed: bool) -> None:
        """Cancel the gathered tasks of a failed call, and wait until interrupted work is over.

        Other work may belong to a client that later calls share, so it continues.
        """
        is_interrupted = has_failed and bool(self.gathered)
        for task in self.gathered if has_failed else ():
            if not task.cancelling():
                task.cancel()
        while (is_interrupted and (self.gathered or self.threads)) or (
            is_cancelled() and (self.threads or self.running_children())
        ):
            with suppress(asyncio.CancelledError):
                await asyncio.sleep(0.01)

    def running_children(self) -> list[asyncio.SubprocessTransport]:
        """Return the subprocesses that have not exited."""
        return [child for child in self.children if child.get_returncode() is None]


_WORK: Final[ContextVar[CallWork | None]] = ContextVar("mesh call work", default=None)


class TrackingLoop(asyncio.SelectorEventLoop):
    """An event loop that fills the `CallWork` of the current context."""

    def __init__(self) -> None:
        super().__init__()
        self.set_default_executor(ExpiringExecutor(self, _EXECUTOR_THREADS))

    def set_default_executor(self, executor: Any) -> None:
        super().set_default_executor(executor)
        self._executor: Executor = executor

    def run_in_executor(self, executor: Any, func: Any, *args: Any) -> Any:  # type: ignore[override]
        future = (executor or self._executor).submit(func, *args)
        if (work := _WORK.get()) is not None:
            work.threads.add(future)
            future.add_done_callback(work.threads.discard)
        return asyncio.wrap_future(future, loop=self)

    def create_task(self, *arguments: Any, **options: Any) -> Any:
        task = super().create_task(*arguments, **options)
        # `gather` calls this through `ensure_future`, and offers no other sign of its tasks.
        caller = sys._getframe(1).f_back
        if caller and caller.f_code is asyncio.gather.__code__ and (work := _WORK.get()):
            parent = asyncio.current_task(self)
            if parent is work.task or parent in work.gathered:
                work.gathered[task] = None
                task.add_done_callback(work.gathered.pop)
        return task

    async def subprocess_exec(self, *arguments: Any, **options: Any) -> Any:
        return _record_child(await super().subprocess_exec(*arguments, **options))

    async def subprocess_shell(self, *arguments: Any, **options: Any) -> Any:
        return _record_child(await super().subprocess_shell(*arguments, **options))


def _record_child(pair: tuple[asyncio.SubprocessTransport, object]) -> object:
    if (work := _WORK.get()) is not None:
        work.children = [*work.running_children(), pair[0]]
    return pair
