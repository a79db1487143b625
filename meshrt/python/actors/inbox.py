"""Mailboxes that Python code reads, and processes that run async Python functions."""

import threading
import weakref
from collections import deque
from collections.abc import Awaitable, Callable, Generator
from concurrent.futures import Future, wait
from contextlib import suppress
from datetime import timedelta
from queue import Empty
from typing import Any

import trio

from meshrt.process.core.message_types import python_actor
from meshrt.process.core.pid import Pid
from meshrt.process.core.process import Process
from meshrt.process.core.reason import KILLED
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.spawning import spawn_entry
from meshrt.process.core.system_messages import content_of
from meshrt.python.actors.async_actor import MESSAGE_TYPES, read_message
from meshrt.python.actors.trio import by_trio
from meshrt.python.conversion.marshalling import handle_of
from meshrt.python.conversion.pid_handle import PidHandle
from meshrt.python.conversion.timeouts import to_timeout
from meshrt.python.exception_mapping import panic_of
from meshrt.python.hosting.embedding import check_can_wait
from meshrt.python.hosting.inbound_calls import await_future, in_process


class Inbox:
    """A mailbox that Python code can read from any thread.

    Senders address it by `pid`. Its process exits when this object is garbage-collected.
    """

    def __init__(self) -> None:
        self._post = _Post()
        self.pid: PidHandle = in_process(handle_of, spawn_entry, self._post.collect)
        self._types: list[Any] = []
        self.pid.message_types = self._types
        weakref.finalize(self, _end, self.pid.pid).atexit = False

    def get(self, timeout: int | timedelta | None = None) -> Any:
        """Return the next message as a Python value. An interrupted call consumes no message.

        `timeout` is in milliseconds or a `timedelta`, and None waits without limit. Raises
        `queue.Empty` if no message arrives in time.
        """
        check_can_wait()
        seconds = None if timeout is None else to_timeout(timeout) / 1000
        message = self._post.take()
        try:
            if not wait([message], seconds).done:
                raise Empty
        except BaseException:
            self._post.withdraw(message)
            raise
        return read_message(self.pid.pid, message.result(), self._types)

    async def aget(self) -> Any:
        """Await the next message in asyncio or Trio. A cancelled call consumes no message."""
        message = self._post.take()
        try:
            await await_future(message)
        except BaseException:
            self._post.withdraw(message)
            raise
        return read_message(self.pid.pid, message.result(), self._types)


class _Post:
    """A thread-safe queue of unread messages and of the readers that wait for them."""

    def __init__(self) -> None:
        self.lock = threading.Lock()
        self.messages: deque[Any] = deque()
        self.waiting: deque[Future[Any]] = deque()

    def take(self) -> Future[Any]:
        message: Future[Any] = Future()
        with self.lock:
            if self.messages:
                message.set_result(self.messages.popleft())
            else:
                self.waiting.append(message)
        return message

    def withdraw(self, request: Future[Any]) -> None:
        """Cancel a request of `take`. If it has its message already, put that back."""
        with self.lock:
            if request in self.waiting:
                self.waiting.remove(request)
        if not request.cancel():
            self.put(request.result(), first=True)

    def put(self, message: Any, *, first: bool = False) -> None:
        with self.lock:
            while self.waiting:
                waiting = self.waiting.popleft()
                if waiting.set_running_or_notify_cancel():
                    waiting.set_result(message)
                    return
            self.messages.insert(0 if first else len(self.messages), message)

    @python_actor
    def collect(self, me: Process) -> Generator[Any, Any]:
        """Run the inbox's process, which moves each message into this queue."""
        while True:
            if me.mailbox:
                message = me.mailbox.popleft()
            else:
                me.waiting = True
                message = yield
            self.put(content_of(message))


def _end(process: Pid) -> None:
    assert isinstance(process, Process)
    if scheduler.token is not None:
        with suppress(trio.RunFinishedError):
            scheduler.token.run_sync_soon(process.interrupt, KILLED)


def start(function: Callable[..., Awaitable[Any]], *arguments: Any) -> PidHandle:
    """Start a process that runs an async Python function on Trio, and return its pid.

    The function reads its messages with `receive()`. An exception becomes the exit reason.
    """
    types: list[Any] = []

    async def run() -> Any:
        before = MESSAGE_TYPES.set(types)
        try:
            return await function(*arguments)
        finally:
            MESSAGE_TYPES.reset(before)

    @python_actor
    def entry(me: Process) -> Generator[Any, Any, Any]:
        try:
            return (yield from by_trio(me, run))
        except Exception as failure:
            raise panic_of(failure, function.__name__) from None

    handle = in_process(handle_of, spawn_entry, entry)
    handle.message_types = types
    return handle
