"""Delayed casts, which wait in their target key.

A cast stays in the table until its handler starts, and not only until it is due. The key can thus
cancel or replace a named timer whose request is already in the mailbox, and a move finds each cast
in one place.

As with an entity, a cast that is not due yet does not keep the program alive.

In a test, a cast has a second timer, which `Entity.advance` fires. Only that one counts while the
test's clock is stopped.
"""

from collections.abc import Callable, Generator, Iterator
from functools import partial
from math import ceil
from time import monotonic
from typing import Any

from meshrt.cluster.sharding.images import DelayedCast
from meshrt.cluster.sharding.protocol.entries import Entry, Invoke, InvokeWithOptions
from meshrt.cluster.sharding.stand_in import StandIn
from meshrt.process.behaviours.service import Handler, accept
from meshrt.process.behaviours.token_backlog import Charge, label_of
from meshrt.process.core.key_role import key_role
from meshrt.process.core.process import Process
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.test_mode import TEST_MODE
from meshrt.process.core.timers import Timer
from meshrt.system.wall_clock import wall_clock
from meshrt.values.failure import Failure
from meshrt.values.preemption_marks import preemptible_in_callback


class DelayedCasts:
    """The delayed casts of the key's `process`. `refuse` reports one that this build lacks."""

    __slots__ = ("_charges", "_named", "_process", "_refuse", "_test_timers", "_timers")

    def __init__(self, process: Process, refuse: Callable[[Entry, Failure], None]) -> None:
        self._process = process
        self._refuse = refuse
        self._timers: dict[DelayedCast, Timer] = {}
        self._test_timers: dict[DelayedCast, Timer] = {}
        self._charges: dict[DelayedCast, Charge] = {}
        self._named: dict[str, DelayedCast] = {}

    def __len__(self) -> int:
        return len(self._timers)

    def __iter__(self) -> Iterator[DelayedCast]:
        return iter(self._timers)

    def add(self, cast: DelayedCast, delay: int | None = None) -> None:
        """Start the timer of `cast`, in place of any timer with the same name.

        `delay` is its `after:` in milliseconds, or None if it comes from another node.
        """
        if delay is not None and (role := key_role(self._process)) is not None:
            role.mark_changed()
        if cast.name is not None:
            self.cancel(cast.name)
            self._named[cast.name] = cast
        if label := label_of(cast.arguments):
            self._charges[cast] = Charge(label)
        self._timers[cast] = scheduler.timers.start(cast.due, partial(self._on_due, cast))
        if TEST_MODE.is_active and delay is not None:
            due = wall_clock.advanced + max(delay, 0)
            self._test_timers[cast] = TEST_MODE.timers.start(due, partial(self._deliver, cast))
        scheduler.wake()

    def cancel(self, name: str) -> None:
        """Cancel the named timer, if there is one."""
        if name in self._named:
            self.take(self._named[name])

    def take(self, cast: DelayedCast) -> bool:
        """Remove `cast`, and return whether it was still pending."""
        if (timer := self._timers.pop(cast, None)) is None:
            return False
        scheduler.timers.cancel(timer)
        self._charges.pop(cast, None)
        if cast in self._test_timers:
            TEST_MODE.timers.cancel(self._test_timers.pop(cast))
        if cast.name is not None:
            del self._named[cast.name]
        return True

    def close(self) -> None:
        """Cancel all timers, because the process has exited."""
        for cast in [*self]:
            self.take(cast)

    def after_deletion(self) -> Iterator[Entry]:
        """Yield the entries that pass the remaining casts of a deleted key to its next process."""
        now = monotonic()
        for cast in self:
            if cast.outlives_deletion:
                delay = max(ceil((cast.due - now) * 1000), 0)
                if wall_clock.is_stopped:
                    delay = self._test_delay(cast, delay)
                yield Entry(InvokeWithOptions(cast.handler, cast.arguments, None, delay))

    def _test_delay(self, cast: DelayedCast, default: int) -> int:
        """Return the milliseconds by which a test must advance its clock until `cast` is due."""
        timer = self._test_timers.get(cast)
        return default if timer is None else max(int(timer.due) - wall_clock.advanced, 0)

    def _on_due(self, cast: DelayedCast, timer: Timer) -> None:
        if not (wall_clock.is_stopped and self._test_delay(cast, 0)):
            self._deliver(cast, timer)

    def _deliver(self, cast: DelayedCast, _timer: Timer) -> None:
        wrap = partial(DueCast, self, cast)
        reason = accept(self._process, cast.handler, cast.arguments, None, wrap=wrap)
        if reason is not None:
            self.take(cast)
            self._refuse(Entry(Invoke(cast.handler, cast.arguments)), reason)


class DueCast(StandIn):
    """The handler of a cast that is due. It does nothing if the cast has been cancelled since."""

    ignores_limit = True

    def __init__(self, casts: DelayedCasts, cast: DelayedCast, plain: Handler) -> None:
        super().__init__(plain)
        self._casts = casts
        self._cast = cast

    @preemptible_in_callback
    def function(self, me: Any, state: object, *arguments: Any) -> Generator[Any, Any, Any]:
        if not self._casts.take(self._cast):
            return state
        me.role.is_used = True
        return (yield from super().function(me, state, *arguments))
