"""Direct waiting: blocking on one peer's socket without an iteration of Trio's loop.

Sleeping in Trio takes about a fifth of the CPU time of a remote call. While a node only exchanges
messages with one peer, the reader therefore blocks in `poll` itself. Unlike busy polling, this
frees the CPU, so it also helps on a loaded machine, or if both nodes share a CPU.

The `poll` includes Trio's epoll descriptor, so any other I/O event or signal interrupts it. Timers,
and tasks that Trio has already selected for its current iteration, are not visible. They wait for
at most 2 ms: `TRIO_INTERVAL` plus the timeout of one `poll`.

Trio's run queue and epoll descriptor are private. tests/structure/test_private_apis.py checks both.
"""

from __future__ import annotations

import select
from collections.abc import Sized
from typing import Final

from trio._core._run import GLOBAL_RUN_CONTEXT

from meshrt.process.core.scheduler import scheduler

QUIET_TIME: Final = 0.01
"""The time in seconds for which the node must have had no other work."""

TRIO_INTERVAL: Final = 0.001
"""The time in seconds after which the reader sleeps in Trio once, so that timers can fire."""

_TIMEOUT_MS: Final = 1


def trio_work() -> tuple[Sized, int | None]:
    """Return Trio's run queue and its epoll descriptor, which is None except on Linux."""
    runner = GLOBAL_RUN_CONTEXT.runner
    epoll = getattr(runner.io_manager, "_epoll", None)
    return runner.runq, None if epoll is None else epoll.fileno()


class DirectWait:
    """The direct waits for the socket `descriptor`. Times are in monotonic seconds.

    Attributes:
        own_turns: The number of dispatcher turns that this socket's messages have caused. The
            reader increments it.
    """

    __slots__ = ("_other_turns", "_poll", "_quiet_at", "_ready", "_runnable", "_until", "own_turns")

    def __init__(self, descriptor: int) -> None:
        self.own_turns = self._other_turns = 0
        self._quiet_at = self._until = 0.0
        self._runnable, epoll = trio_work()
        self._poll = None
        if epoll is not None:
            watched = select.poll()
            watched.register(descriptor, select.POLLIN)
            watched.register(epoll, select.POLLIN)
            self._poll = watched.poll
            self._ready = [(descriptor, select.POLLIN)]

    def wait(self, now: float) -> bool:
        """Block for up to 1 ms if the node has no other work.

        Returns True if only this socket is ready. Otherwise the caller must sleep in Trio.
        """
        other_turns = scheduler.turn - self.own_turns
        if other_turns != self._other_turns or self._runnable or scheduler.parked is None:
            self._other_turns = other_turns
            self._quiet_at = now + QUIET_TIME
            return False
        if now < self._quiet_at or self._poll is None:
            return False
        if now > self._until:
            self._until = now + TRIO_INTERVAL
            return False
        return self._poll(_TIMEOUT_MS) == self._ready
