"""One object that waits for all sockets of servers and databases.

A Trio task for each connection would pay Trio for every request: to wait, to be woken and to
switch take 40 µs and more. So there is one task for all, which learns from `epoll` which sockets
are ready, lets each of them read, and steps the processes that this makes runnable in the same turn
of Trio's loop. Sockets are registered once, level-triggered.

Where there is no `epoll`, each socket has a Trio task that waits for it: slower, and otherwise the
same.
"""

from __future__ import annotations

import select
from collections.abc import Iterable
from math import inf
from time import monotonic
from typing import Any, Final, Protocol

import trio

from meshrt.crash_report import report
from meshrt.node.wire.busy_polling import Polling
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.timers import Timer
from meshrt.process.scheduling import preemption

READ: Final = 1
WRITE: Final = 4
BROKEN: Final = 8 | 16
"""Both sides have ended, or the connection is lost. Told whether one asks for it or not."""

NEVER: Final = inf

# Seconds after which Trio's other tasks have a turn: timers are among them.
_WAIT: Final = 0.002

# Seconds between two looks at who has waited too long.
_SWEEP: Final = 1.0


class Handler(Protocol):
    """What has a socket in the reactor. `due`: when `overdue` is to be called (seconds,
    monotonic)."""

    due: float

    def ready(self, events: int) -> None:
        """The socket can be read or written, or is broken. May be called in vain."""

    def overdue(self, now: float) -> None:
        """`due` has passed, at most a second ago."""

    def close(self) -> None:
        """The program ends, or one of the above raised an exception, which has been reported."""


class Reactor:
    """The sockets of one program run, by their descriptors."""

    def __init__(self) -> None:
        self._watched: dict[int, Handler] = {}
        self._waiting: _Epoll | _Tasks = _Epoll(self) if hasattr(select, "epoll") else _Tasks(self)
        self._sweeping: Timer | None = None

    def add(self, descriptor: int, who: Handler, events: int) -> None:
        """Tell `who` when the socket is ready for `events`, until `remove`."""
        self._watched[descriptor] = who
        self._waiting.add(descriptor, events)
        if self._sweeping is None:
            self._sweep_later()

    def change(self, descriptor: int, events: int) -> None:
        """From now on, tell of these."""
        self._waiting.change(descriptor, events)

    def replace(self, descriptor: int, who: Handler) -> None:
        """From now on, tell `who`."""
        self._watched[descriptor] = who

    def remove(self, descriptor: int) -> None:
        """Forget a socket, which is still open."""
        del self._watched[descriptor]
        self._waiting.remove(descriptor)

    def serve(self, events: Iterable[tuple[int, int]]) -> None:
        """Tell those whose sockets are ready."""
        watched = self._watched
        for descriptor, event in events:
            who = watched.get(descriptor)
            if who is not None:
                try:
                    who.ready(event)
                except Exception as failure:
                    _fail(who, failure)

    def _sweep_later(self) -> None:
        self._sweeping = scheduler.timers.start(monotonic() + _SWEEP, self._sweep)

    def _sweep(self, _timer: Timer) -> None:
        self._sweeping = None
        now = monotonic()
        for who in [who for who in self._watched.values() if who.due <= now]:
            try:
                who.overdue(now)
            except Exception as failure:
                _fail(who, failure)
        if self._watched:
            self._sweep_later()

    async def close(self) -> None:
        """The program ends."""
        for who in list(self._watched.values()):
            who.close()


def _fail(who: Handler, failure: Exception) -> None:
    report(failure)
    who.close()


class _Epoll:
    """Waits for all sockets at once."""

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
                # As a node does that talks with another.
                began = now = monotonic()
                end = polling.end(now)
                while now < end and not events:
                    events = poll(0)
                    now = monotonic()
                if events:
                    polling.worthwhile()
                else:
                    if end > began:
                        polling.in_vain(now)
                    await trio.lowlevel.wait_readable(descriptor)
                    now = monotonic()
                    polling.slept(now - began)
                    due = now + _WAIT
                    continue
            scheduler.hooks.in_turn(serve, events)
            if scheduler.parked is None or monotonic() > due:
                await trio.lowlevel.checkpoint()
                due = monotonic() + _WAIT

    def pending(self) -> object:
        """Whether a socket is ready."""
        return self._poll.poll(0, 1)

    def look(self) -> None:
        """Tell those whose sockets are ready."""
        events = self._poll.poll(0)
        if events:
            self._reactor.serve(events)


class _Tasks:
    """Waits for each socket in a Trio task of its own."""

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
            while True:
                try:
                    await wait(descriptor)
                except (trio.ClosedResourceError, OSError):
                    return
                if scope.cancel_called:
                    return
                scheduler.hooks.in_turn(self._reactor.serve, ((descriptor, event),))


_reactor: trio.lowlevel.RunVar[Reactor] = trio.lowlevel.RunVar("sockets")


def current_reactor() -> Reactor:
    """The reactor of the running program."""
    try:
        return _reactor.get()
    except LookupError:
        made = Reactor()
        _reactor.set(made)
        scheduler.at_shutdown(made.close)
        return made
