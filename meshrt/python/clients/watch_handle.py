"""Watches for Python code, in a client or in a program that runs processes."""

import os
import threading
import weakref
from collections.abc import Callable, Generator
from concurrent.futures import Future
from contextlib import suppress
from datetime import timedelta
from typing import Any, NamedTuple, Self

import trio

from meshrt.cluster.clients.client.current import current_client
from meshrt.cluster.watches.client import start_stream
from meshrt.cluster.watches.definition import Watch
from meshrt.cluster.watches.streams import Receiver, Sender
from meshrt.process.core.process import Process
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.suspending import Suspending
from meshrt.python.clients.subscriptions import checkpoint
from meshrt.python.conversion.timeouts import to_timeout
from meshrt.python.errors import NotConnected
from meshrt.python.exception_mapping import to_python_exception
from meshrt.python.hosting.cluster_calls import in_cluster, in_cluster_async
from meshrt.python.hosting.embedding import check_can_wait
from meshrt.python.hosting.inbound_calls import SUBMIT_TO_NODE, await_future, submit
from meshrt.values.panic import Panic

# The results of a read that finds no value.
_EMPTY = sentinel("_EMPTY")
_CLOSED = sentinel("_CLOSED")


class _Stream(NamedTuple):
    """The subscription in one OS process. `lock` serializes its readers."""

    receiver: Receiver
    lock: threading.Lock


class _Subscribable[T]:
    """The part that the blocking and the async handle share. `to_python` converts a value."""

    def __init__(self, watch: Watch, to_python: Callable[[Any], T]) -> None:
        self._watch, self._to_python = watch, to_python
        self._is_closed = False
        # A forked child must not touch the locks of its parent's stream.
        self._streams: dict[int, _Stream] = {}
        weakref.finalize(self, _cancel, self._streams).atexit = False

    def _request(self, timeout: int | timedelta | None) -> tuple[Any, ...]:
        ms = None if timeout is None else to_timeout(timeout)
        return self._to_python, Suspending(_get), self._watch, ms

    def _stream(self) -> _Stream:
        """Return the stream of this OS process, and start it if necessary."""
        if (stream := self._streams.get(os.getpid())) is None:
            try:
                created = _Stream(self._start(), threading.Lock())
            except Panic as failure:
                raise to_python_exception(failure) from None
            stream = self._streams.setdefault(os.getpid(), created)
            # Another thread may have started or closed the subscription in the meantime.
            if stream is not created or self._is_closed:
                created.receiver.buffer.close()
        return stream

    def _start(self) -> Receiver:
        if (client := current_client()) is not None:
            return start_stream(client, self._watch)
        if self._streams:
            raise NotConnected("only a client's subscription survives a fork. Subscribe again")
        if SUBMIT_TO_NODE:
            raise TypeError("a worker cannot subscribe. Declare the Python function with `:thread`")
        return _start_local(self._watch)

    def _read(self) -> Any:
        """Return the next value, `_EMPTY` or `_CLOSED`."""
        if self._is_closed:
            return _CLOSED
        receiver, lock = self._stream()
        try:
            with lock:
                update = receiver.poll()
        except Panic as failure:
            raise to_python_exception(failure) from None
        return _EMPTY if update is None else self._to_python(update.value)

    def _unless_closed(self, value: T, stop: type[Exception]) -> T:
        if value is _CLOSED:
            raise stop
        return value

    @property
    def is_connected(self) -> bool:
        """Whether it has subscribed and not ended. It is false while a client has no node."""
        stream = self._streams.get(os.getpid())
        buffer = None if stream is None else stream.receiver.buffer
        return buffer is not None and not buffer.is_ended and buffer.is_connected()

    def close(self) -> None:
        """End the subscription and all iterations. It never waits."""
        self._is_closed = True
        if (stream := self._streams.get(os.getpid())) is not None:
            stream.receiver.buffer.close()

    def __iter__(self) -> Self:
        return self

    def __next__(self) -> T:
        check_can_wait()
        while (value := self._read()) is _EMPTY:
            readable = self._stream().receiver.buffer.readable()
            try:
                readable.result()
            finally:
                readable.cancel()
        return self._unless_closed(value, StopIteration)

    def __aiter__(self) -> Self:
        return self

    async def __anext__(self) -> T:
        # A reader that always finds a value must still let other tasks run.
        await checkpoint()
        while (value := self._read()) is _EMPTY:
            await await_future(self._stream().receiver.buffer.readable())
        return self._unless_closed(value, StopAsyncIteration)

    def __enter__(self) -> Self:
        if not self._is_closed:
            self._stream()
        return self

    def __exit__(self, *_exception: object) -> None:
        self.close()

    async def __aenter__(self) -> Self:
        return self.__enter__()

    async def __aexit__(self, *_exception: object) -> None:
        self.close()

    def __repr__(self) -> str:
        return self._watch.mesh_display()


class WatchHandle[T](_Subscribable[T]):
    """A watch of one key, for any thread or task. The generated function of a watch returns it.

    It is an iterator and a context manager, both also in the async form. It subscribes when it is
    first read or entered, and until it is closed or garbage-collected. The iterator yields the
    current value, and then the latest one whenever that differs. A cancelled read loses nothing.
    After the first value, a client receives only the changes, and only when it reads the next one.

    A read waits during an outage, and for a build that has the watch. It can raise:

    * `MeshCallError` if the watch panics, or if a token has reached its limits.
    * `PermissionDenied` if the token does not grant the watch.
    * `NotConnected` after `disconnect`, or `MeshPanic` after `stop`.
    """

    def get(self, *, timeout: int | timedelta | None = None) -> T:
        """Return the current value, which reflects every call that has returned.

        This does not subscribe. `timeout` is in milliseconds, with the default of a call.

        Raises:
            MeshCallError: The key is unreachable, or the watch has panicked.
            IncompatibleBuild: The nodes lack the watch, or have it with other types.
        """
        value: T = in_cluster(*self._request(timeout))
        return value


class AsyncWatchHandle[T](_Subscribable[T]):
    """The `WatchHandle` of the subpackage `aio`, whose `get` waits in asyncio or Trio."""

    async def get(self, *, timeout: int | timedelta | None = None) -> T:
        """Await the current value, like `WatchHandle.get`."""
        value: T = await in_cluster_async(*self._request(timeout))
        return value


def _get(me: Process, watch: Watch, ms: int | None) -> Generator[Any, Any, Any]:
    return watch.get(me, ms)


def _start_local(watch: Watch) -> Receiver:
    """Subscribe in a new process of this program."""
    receiver = Receiver(watch)
    sender, buffer = Sender(receiver.on_event), receiver.buffer

    def serve(me: Process) -> Generator[Any, Any]:
        me.label = f"Python's subscription to {watch.definition.title}"
        try:
            watch.definition.prepare(watch.key)
            yield from sender.run(me, watch)
        except Panic as failure:
            buffer.end(failure)

    def ask(wants_whole: bool) -> None:
        if (token := scheduler.token) is not None:
            with suppress(trio.RunFinishedError):
                token.run_sync_soon(sender.ask, wants_whole)

    future: Future[None] = submit(lambda _result: None, Suspending(serve))
    receiver.ask, buffer.cancel = ask, future.cancel
    future.add_done_callback(lambda _: buffer.end(Panic("the subscription's process has stopped")))
    return receiver


def _cancel(streams: dict[int, _Stream]) -> None:
    if (stream := streams.get(os.getpid())) is not None:
        stream.receiver.buffer.cancel()
