"""The asyncio loop of a program or a worker, and blocking waits for it.

All async Python code shares one loop in a dedicated thread. State that a library retains between
calls, such as connections, therefore stays usable.
"""

import asyncio
import sys
import threading
from collections.abc import Awaitable, Callable
from concurrent.futures import Future, ThreadPoolExecutor
from contextlib import suppress
from functools import partial
from inspect import CO_COROUTINE
from traceback import walk_stack
from typing import Any, Final

from meshrt.python.calls.django_support import release_connections
from meshrt.python.calls.thread_state import THREAD, WAITING_THREAD
from meshrt.system.forking import after_fork
from meshrt.system.thread_queue import IDLE_TIMEOUT

_THREAD_NAME: Final = "mesh-asyncio"

_loop: asyncio.AbstractEventLoop | None = None
_starting = threading.Lock()

# The loop has only weak references to its tasks.
_tasks: Final[set[asyncio.Task[None]]] = set()

_Request = tuple[Callable[[], Awaitable[Any]], Future[Any]]


class ExpiringExecutor(ThreadPoolExecutor):
    """A default executor for `loop` that regularly replaces its pool of at most `size` threads.

    The threads of a `ThreadPoolExecutor` never exit, and would keep their database connections.
    """

    def __init__(self, loop: asyncio.AbstractEventLoop, size: int | None = None) -> None:
        super().__init__()
        self._loop = loop
        self._size = size
        self._pool: ThreadPoolExecutor | None = None

    def submit(self, function: Any, /, *arguments: Any, **options: Any) -> Future[Any]:
        if self._pool is None:
            self._pool = ThreadPoolExecutor(self._size, "asyncio")
            self._loop.call_later(IDLE_TIMEOUT, self._expire, self._pool)
        return self._pool.submit(_offloaded, partial(function, *arguments, **options))

    def _expire(self, pool: ThreadPoolExecutor) -> None:
        self._pool = None
        pool.shutdown(wait=False)


def _offloaded(function: Callable[[], Any]) -> Any:
    try:
        return function()
    finally:
        release_connections()


def _new_loop() -> asyncio.AbstractEventLoop:
    new = asyncio.new_event_loop()
    new.set_default_executor(ExpiringExecutor(new))
    return new


def loop(create: Callable[[], asyncio.AbstractEventLoop] = _new_loop) -> asyncio.AbstractEventLoop:
    """Return the loop, which `create` makes on first use. Any thread may call this."""
    global _loop
    with _starting:
        if _loop is None:
            new = create()
            threading.Thread(
                target=_run, args=(new, _tasks), name=_THREAD_NAME, daemon=True
            ).start()
            _loop = new
        return _loop


def running_line() -> str:
    """Return the function and the line of the coroutine that occupies the loop, or ""."""
    thread = next(thread for thread in threading.enumerate() if thread.name == _THREAD_NAME)
    for frame, line in walk_stack(sys._current_frames()[thread.ident or 0]):
        if frame.f_code.co_flags & CO_COROUTINE:
            return f"`{frame.f_code.co_name}` at {frame.f_code.co_filename}:{line}"
    return ""


def discard_closed_loop() -> None:
    """Unset this thread's event loop if it is closed, so that a later call does not get it."""
    # `get_event_loop` would create a loop in the main thread, which forked children would share.
    policy = getattr(asyncio.events, "_event_loop_policy", None)
    current = getattr(getattr(policy, "_local", None), "_loop", None)
    if current is not None and current.is_closed():
        asyncio.set_event_loop(None)


def _forget_loop() -> None:
    global _loop, _starting
    _loop = None
    _starting = threading.Lock()


after_fork(_forget_loop)


def _run(loop: asyncio.AbstractEventLoop, _retained: object) -> None:
    # This frame outlives the module, so that the program's exit reports no destroyed task.
    while True:
        # These exceptions also stop the loop. The task's caller has been notified, so restart it.
        with suppress(SystemExit, KeyboardInterrupt):
            loop.run_forever()


class Portal:
    """One asyncio task that runs async functions for blocking code, until it is closed.

    Task groups, timeouts and context variables require that all parts of an async generator or
    context manager run in the same task. The task inherits its creator's context variables.
    It awaits `finish()` after its last request.
    """

    def __init__(self, finish: Callable[[], Awaitable[Any]] | None = None) -> None:
        self._finish = finish
        self._finished: Future[Any] = Future()
        self._loop = loop()
        self._requests: asyncio.Queue[_Request | None] = asyncio.Queue()
        self._waiting: list[int] = []
        self._is_closed = False
        self._loop.call_soon_threadsafe(self._start)

    def call(self, function: Callable[[], Awaitable[Any]]) -> Any:
        """Return `await function()`. The exit of the process that this thread serves cancels it."""
        if threading.current_thread().name == _THREAD_NAME:
            raise RuntimeError("async code cannot block on other async code; await it in Python")
        result: Future[Any] = Future()
        self._waiting.append(threading.get_ident())
        self._loop.call_soon_threadsafe(self._submit, function, result)
        # The second hop lets the task take the request first.
        cancel = partial(
            self._loop.call_soon_threadsafe, self._loop.call_soon, self._cancel, result
        )
        if THREAD.call is not None:
            THREAD.call.on_abandon(cancel)
        try:
            return result.result()
        finally:
            self._waiting.clear()
            if not result.done():
                cancel()
            # The traceback of an error refers to this frame.
            del result, cancel

    def close(self) -> None:
        """Let the task finish."""
        self._loop.call_soon_threadsafe(self._stop)

    def join(self) -> None:
        """Close the portal, and block until `finish` has returned. Raises its exception."""
        self.close()
        self._finished.result()

    # These methods run in the asyncio thread.

    def _start(self) -> None:
        WAITING_THREAD.set(self._waiting)
        self._task = self._loop.create_task(self._serve())
        _tasks.add(self._task)
        self._task.add_done_callback(_tasks.discard)

    def _submit(self, function: Callable[[], Awaitable[Any]], result: Future[Any]) -> None:
        # The task would never take this request, and the caller's thread would wait forever.
        if self._is_closed:
            result.set_exception(RuntimeError("the step that opened this async generator is over"))
        else:
            self._requests.put_nowait((function, result))

    def _stop(self) -> None:
        self._is_closed = True
        self._requests.put_nowait(None)

    def _cancel(self, result: Future[Any]) -> None:
        if not result.done():
            self._task.cancel()

    async def _serve(self) -> None:
        while True:
            # A context manager can cancel its task while the Mesh code of its body runs.
            with suppress(asyncio.CancelledError):
                if (request := await self._requests.get()) is None:
                    break
                await _complete(*request)
        if self._finish is not None:
            await _complete(self._finish, self._finished)


async def _complete(function: Callable[[], Awaitable[Any]], result: Future[Any]) -> None:
    try:
        result.set_result(await function())
    except BaseException as failure:
        result.set_exception(failure)
