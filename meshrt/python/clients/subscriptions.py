"""Subscriptions of Python code to groups, in a client or in a program that runs processes."""

import os
import threading
import weakref
from collections.abc import Generator
from concurrent.futures import wait
from contextlib import suppress
from datetime import timedelta
from math import inf
from time import monotonic
from typing import Any, Self
lazy import asyncio

import trio
from sniffio import current_async_library

from meshrt.cluster.clients.client import groups as client_groups
from meshrt.cluster.clients.client.current import current_client
from meshrt.cluster.clients.client.event_buffer import CAPACITY, EventBuffer, Gap
from meshrt.cluster.clients.client.isolation import IS_LOCAL, mark_passive, reject_if_isolated
from meshrt.process import groups
from meshrt.process.behaviours.group_relay import relay
from meshrt.process.core.process import Process
from meshrt.process.core.reason import KILLED
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.spawning import spawn
from meshrt.process.core.suspending import Suspending
from meshrt.python.clients.group_handle import GroupHandle
from meshrt.python.conversion.convert import wrong
from meshrt.python.conversion.timeouts import to_timeout
from meshrt.python.errors import MessagesMissed, NotConnected, unit_advice
from meshrt.python.exception_mapping import to_python_exception
from meshrt.python.hosting.cluster_calls import in_cluster, in_cluster_async
from meshrt.python.hosting.embedding import check_can_wait
from meshrt.python.hosting.inbound_calls import await_future
from meshrt.values.panic import Panic

# The results of a read that finds no message.
_EMPTY = sentinel("_EMPTY")
_CLOSED = sentinel("_CLOSED")


def subscribe[T](
    group: GroupHandle[T], *, timeout: int | timedelta = 5000, capacity: int = CAPACITY
) -> Subscription[T]:
    """Join a group. The subscription gets every message that is published after this returns.

    Args:
        group: The result of a `pub fn` that returns a `Group<T>`.
        timeout: The milliseconds for which a client tries to reach a node.
        capacity: The number of unread messages from which further ones are dropped. A client also
            drops them from 16 MiB.

    Raises:
        MeshCallError: A client cannot reach a node.
        IncompatibleBuild: The node lacks the type of the messages, or has it with other fields.
    """
    subscription = Subscription(group, capacity)
    in_cluster(_discard, Suspending(subscription._start), to_timeout(timeout) / 1000)
    return subscription


async def asubscribe[T](
    group: GroupHandle[T], *, timeout: int | timedelta = 5000, capacity: int = CAPACITY
) -> Subscription[T]:
    """Like `subscribe`, but wait in asyncio or Trio."""
    subscription = Subscription(group, capacity)
    await in_cluster_async(_discard, Suspending(subscription._start), to_timeout(timeout) / 1000)
    return subscription


class Subscription[T]:
    """The messages of a group, for any thread or task. `subscribe` creates it.

    It is an iterator and a context manager, both also in the async form. It ends when it is closed
    or garbage-collected. A forked child of a client subscribes again with its first read.

    Every read can raise these exceptions:

    * `MessagesMissed`, once at the place of each gap. The next read continues after the gap.
    * `NotConnected` after `disconnect`, or `MeshPanic` after `stop`, when the buffer is empty.
    * `IncompatibleBuild`, if a client has moved to a node with another type for the messages.
    * `NotConnected` instead of waiting, if the program has not connected and runs no processes.
    """

    def __init__(self, group: GroupHandle[T], capacity: int) -> None:
        if not isinstance(group, GroupHandle):
            wrong(group, "Group")
        if capacity.__class__ is not int or capacity < 1:
            raise ValueError(f"the capacity must be a positive integer, not {capacity!r}")
        self._group = group
        self._capacity = capacity
        self._is_serialized = self._is_closed = False
        # The buffer of each OS process. A child must not touch the locks of its parent's.
        self._buffers = {os.getpid(): EventBuffer(capacity)}
        weakref.finalize(self, _cancel, self._buffers).atexit = False

    def _start(self, me: Process | None, timeout: float) -> Generator[Any, Any]:
        group, buffer = self._group.group, self._buffer()
        if (client := current_client()) is None:
            assert me is not None
            mark_passive(me)
            _start_relay((group.text, group.type), buffer)
        else:
            self._is_serialized = True
            yield from client_groups.subscribe(me, client, group, buffer, timeout)

    def _buffer(self) -> EventBuffer:
        """Return the buffer of this OS process."""
        if (buffer := self._buffers.get(os.getpid())) is not None:
            return buffer
        client = current_client() if self._is_serialized else None
        if client is None:
            raise NotConnected("only a client's subscription survives a fork. Subscribe again")
        created = EventBuffer(self._capacity)
        created.has_joined, created.rejoin_reason = True, "the program has forked or reconnected"
        if (buffer := self._buffers.setdefault(os.getpid(), created)) is created:
            client_groups.start_subscription(client, self._group.group, buffer)
        return buffer

    def _read(self) -> Any:
        """Return the next message, `_EMPTY` or `_CLOSED`."""
        if self._is_closed:
            return _CLOSED
        buffer = self._buffer()
        # A message can arrive between a failed `take` and the end.
        failure = buffer.failure
        try:
            item = buffer.take()
        except IndexError:
            if failure is not None:
                raise to_python_exception(failure) from None
            if not self._is_serialized:
                self._reject_if_isolated()
            return _EMPTY
        if self._is_serialized:
            item = client_groups.unpack(item)
        if item.__class__ is Gap:
            raise MessagesMissed(f"messages of {self._group} were missed: {item.reason}")
        return self._group.to_python(item)

    def _reject_if_isolated(self) -> None:
        try:
            reject_if_isolated(f"nothing can publish to {self._group}")
        except Panic as failure:
            raise to_python_exception(failure) from None

    def _next(self, timeout: float) -> Any:
        check_can_wait()
        end = monotonic() + timeout
        while (message := self._read()) is _EMPTY:
            if (left := end - monotonic()) <= 0:
                ms = round(timeout * 1000)
                raise TimeoutError(f"no message of {self._group} within {ms} ms{unit_advice(ms)}")
            readable = self._buffer().readable()
            try:
                wait([readable], min(left, threading.TIMEOUT_MAX))
            finally:
                readable.cancel()
        return message

    async def _anext(self) -> Any:
        # A reader that always finds a message must still let other tasks run.
        await checkpoint()
        while (message := self._read()) is _EMPTY:
            await await_future(self._buffer().readable())
        return message

    def get(self, timeout: int | timedelta | None = None) -> T:
        """Return the next message, and wait for it up to `timeout` milliseconds or without limit.

        Raises:
            TimeoutError: No message has arrived in time.
            ValueError: The subscription is closed.
        """
        return self._unless_closed(
            self._next(inf if timeout is None else to_timeout(timeout) / 1000)
        )

    async def aget(self) -> T:
        """Await the next message in asyncio or Trio. A cancelled call consumes no message."""
        return self._unless_closed(await self._anext())

    def _unless_closed(self, message: T, error: type[Exception] = ValueError) -> T:
        if message is _CLOSED:
            raise error(f"the subscription to {self._group} is closed")
        return message

    @property
    def is_connected(self) -> bool:
        """Whether messages can arrive. It is false while a client has no node, and after the end.

        A read waits during an outage. It raises `MessagesMissed` only after the reconnect, because
        state that is reloaded earlier could miss further messages.
        """
        if self._is_closed:
            return False
        buffer = self._buffer()
        return not buffer.is_ended and buffer.is_connected()

    def close(self) -> None:
        """Leave the group, discard the unread messages, and end all iterations. It never waits."""
        self._is_closed = True
        if (buffer := self._buffers.get(os.getpid())) is not None:
            buffer.close()

    def __iter__(self) -> Self:
        return self

    def __next__(self) -> T:
        return self._unless_closed(self._next(inf), StopIteration)

    def __aiter__(self) -> Self:
        return self

    async def __anext__(self) -> T:
        return self._unless_closed(await self._anext(), StopAsyncIteration)

    def __enter__(self) -> Self:
        return self

    def __exit__(self, *_exception: object) -> None:
        self.close()

    async def __aenter__(self) -> Self:
        return self

    async def __aexit__(self, *_exception: object) -> None:
        self.close()

    def __repr__(self) -> str:
        return f"Subscription({self._group})"


def _start_relay(key: groups.Key, buffer: EventBuffer) -> None:
    """Fill `buffer` from a group of this program. This runs in the scheduler's thread."""

    def forward(message: object) -> None:
        IS_LOCAL.value = True
        buffer.put(message)

    process = spawn(relay, key, forward, buffer.notify)
    mark_passive(process)
    # A publisher may run before the relay does.
    groups.join(key, process)
    process.at_exit(lambda _process: buffer.end(Panic("the subscription's process has stopped")))
    token = scheduler.token
    assert token is not None

    def cancel() -> None:
        with suppress(trio.RunFinishedError):
            token.run_sync_soon(process.interrupt, KILLED)

    buffer.cancel = cancel


def _cancel(buffers: dict[int, EventBuffer]) -> None:
    if (buffer := buffers.get(os.getpid())) is not None:
        buffer.cancel()


async def checkpoint() -> None:
    """Let the other tasks of asyncio or Trio run."""
    if current_async_library() == "asyncio":
        await asyncio.sleep(0)
    else:
        await trio.lowlevel.checkpoint()


def _discard(_result: object) -> None:
    return None
