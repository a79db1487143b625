"""The reactor: a single event loop for all server and database sockets.

With one Trio task per connection, every request would spend 40 µs or more on waiting, waking and
switching tasks. Instead, a single task polls `epoll`, calls the handler of each ready socket, and
runs the processes that become runnable within the same iteration of Trio's loop. Sockets are
registered once and are level-triggered.

On systems without `epoll`, each socket has its own Trio task. This is slower but behaves the same.

Connections have no timers. Instead, the reactor checks the `due` time of each handler once a
second. An exception in a handler is logged, and closes only its connection.
"""

import select
from collections.abc import Awaitable, Callable, Collection, Iterable
from math import inf
from time import monotonic
from typing import Any, Final, Protocol

import trio

from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.timers import Timer
from meshrt.process.scheduling import preemption
from meshrt.process.sockets.busy_polling import Polling
from meshrt.system.crash.report import report
from meshrt.system.forking import close_on_fork

READ: Final = 1
WRITE: Final = 4
BROKEN: Final = 8 | 16
"""EPOLLERR or EPOLLHUP: the connection is lost or fully shut down. Always reported."""

NEVER: Final = inf

# The maximum time in seconds between two checkpoints, at which timers and other Trio tasks run.
_TIME_SLICE: Final = 0.002

# Seconds between two scans for expired deadlines.
_SWEEP: Final = 1.0


class Handler(Protocol):
    """The owner of a socket that is registered with the reactor.

    `due` is the monotonic time, in seconds, at which `overdue` is called.
    """

    due: float

    def ready(self, events: int) -> None:
        """Handle a readable, writable or broken socket. Spurious calls are possible."""

    def overdue(self, now: float) -> None:
        """Handle the expiry of `due`. The call is at most one second late."""

    def close(self) -> None:
        """Close the socket. Called at shutdown, or after an exception in a callback is reported."""


class Reactor:
    """The event dispatcher for the sockets of one program run, keyed by file descriptor.

    Attributes:
        before_close: The hooks that `close` awaits first, so that connections can flush.
    """

    def __init__(self) -> None:
        self.before_close: dict[Callable[[], Awaitable[None]], None] = {}
        self._watched: dict[int, Handler] = {}
        self._waiting: _Epoll | _Tasks = _Epoll(self) if hasattr(select, "epoll") else _Tasks(self)
        self._sweeping: Timer | None = None
        self._paused: set[int] = set()
        close_on_fork(self)

    def descriptors(self) -> Collection[int]:
        """Return a live view of the file descriptors of all registered sockets."""
        return self._watched.keys()

    def add(self, descriptor: int, handler: Handler, events: int) -> None:
        """Register a socket, so that `handler` is called whenever it is ready for `events`."""
        self._watched[descriptor] = handler
        self._waiting.add(descriptor, events)
        if self._sweeping is None:
            self._sweep_later()

    def change(self, descriptor: int, events: int) -> None:
        """Set the events to wait for on a registered socket."""
        self._waiting.change(descriptor, events)

    def remove(self, descriptor: int) -> None:
        """Unregister a socket. It must still be open."""
        del self._watched[descriptor]
        self._waiting.remove(descriptor)
        while self._paused:
            if (listener := self._paused.pop()) != descriptor:
                self._waiting.change(listener, READ)

    def pause(self, descriptor: int) -> None:
        """Ignore a listening socket until any socket is removed, or until `change` is called."""
        self._waiting.change(descriptor, 0)
        self._paused.add(descriptor)

    def serve(self, events: Iterable[tuple[int, int]]) -> None:
        """Dispatch each `(descriptor, event mask)` pair to its handler."""
        watched = self._watched
        for descriptor, event in events:
            handler = watched.get(descriptor)
            if handler is not None:
                try:
                    handler.ready(event)
                except Exception as failure:
                    _fail(handler, failure)

    def _sweep_later(self) -> None:
        self._sweeping = scheduler.timers.start(monotonic() + _SWEEP, self._sweep)

    def _sweep(self, _timer: Timer) -> None:
        self._sweeping = None
        now = monotonic()
        for handler in [handler for handler in self._watched.values() if handler.due <= now]:
            try:
                handler.overdue(now)
            except Exception as failure:
                _fail(handler, failure)
        if self._watched:
            self._sweep_later()

    async def close(self) -> None:
        """Close all registered sockets at shutdown."""
        try:
            async with trio.open_nursery() as nursery:
                for hook in self.before_close:
                    nursery.start_soon(hook)
        finally:
            for handler in list(self._watched.values()):
                handler.close()


def _fail(handler: Handler, failure: Exception) -> None:
    report(failure)
    handler.close()


class _Epoll:
    """The backend that waits for all sockets with one `epoll` instance."""

    def __init__(self, reactor: Reactor) -> None:
        self._reactor = reactor
        self._poll = select.epoll()
        preemption.watch_sockets(self)
        self.add = self._poll.register
        self.change = self._poll.modify
        self.remove = self._poll.unregister
        scheduler.nursery.start_soon(self._run, name="sockets")

    async def _run(self) -> None:
        try:
            await self._serve()
        finally:
            preemption.watch_sockets(None)
            self._poll.close()

    async def _serve(self) -> None:
        poll = self._poll.poll
        serve = self._reactor.serve
        descriptor = self._poll.fileno()
        polling = Polling()
        due = 0.0
        while True:
            events = poll(0)
            if not events:
                # Busy-poll briefly before sleeping, as connections between nodes do.
                started_at = now = monotonic()
                end = polling.end(now)
                while now < end and not events:
                    events = poll(0)
                    now = monotonic()
                if events:
                    polling.record_hit()
                else:
                    if end > started_at:
                        polling.record_miss(now)
                    await trio.lowlevel.wait_readable(descriptor)
                    now = monotonic()
                    polling.slept(now - started_at)
                    due = now + _TIME_SLICE
                    continue
            scheduler.hooks.in_turn(serve, events)
            if scheduler.parked is None or monotonic() > due:
                await trio.lowlevel.checkpoint()
                due = monotonic() + _TIME_SLICE

    def pending(self) -> object:
        """Return a true value if any socket is ready."""
        return self._poll.poll(0, 1)

    def poll(self) -> None:
        """Poll once without blocking, and dispatch the events."""
        events = self._poll.poll(0)
        if events:
            self._reactor.serve(events)


class _Tasks:
    """The fallback backend, which waits for each socket in a separate Trio task."""

    def __init__(self, reactor: Reactor) -> None:
        self._reactor = reactor
        self._scopes: dict[int, list[trio.CancelScope]] = {}

    def add(self, descriptor: int, events: int) -> None:
        scopes = self._scopes[descriptor] = []
        for event, wait in (
            (READ, trio.lowlevel.wait_readable),
            (WRITE, trio.lowlevel.wait_writable),
        ):
            if events & event:
                scope = trio.CancelScope()
                scopes.append(scope)
                scheduler.nursery.start_soon(self._run, descriptor, event, wait, scope)

    def change(self, descriptor: int, events: int) -> None:
        self.remove(descriptor)
        self.add(descriptor, events)

    def remove(self, descriptor: int) -> None:
        for scope in self._scopes.pop(descriptor):
            scope.cancel()

    async def _run(self, descriptor: int, event: int, wait: Any, scope: trio.CancelScope) -> None:
        with scope:
            # A task that is cancelled before it starts must not wait. Its successor may already be
            # waiting, and Trio allows only one task for each direction of a socket.
            while not scope.cancel_called:
                try:
                    await wait(descriptor)
                except trio.ClosedResourceError, OSError:
                    return
                if scope.cancel_called:
                    return
                scheduler.hooks.in_turn(self._reactor.serve, ((descriptor, event),))


_reactor: trio.lowlevel.RunVar[Reactor] = trio.lowlevel.RunVar("sockets")


def current_reactor() -> Reactor:
    """Return the reactor of the running program, creating it on first use."""
    try:
        return _reactor.get()
    except LookupError:
        reactor = Reactor()
        _reactor.set(reactor)
        scheduler.at_shutdown(reactor.close)
        return reactor
