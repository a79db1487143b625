"""The half of a process that takes messages. `receive` is emitted inline; docs/architecture.md
shows its shape.

A message for a process in `receive` is the value of its `yield`: it never enters the mailbox.
"""

from __future__ import annotations

from collections import deque
from collections.abc import Generator, Sequence
from functools import partial
from time import monotonic
from typing import Any, Final

from meshrt.process.core.mailbox import EMPTY
from meshrt.process.core.pid import Pid
from meshrt.process.core.scheduler import BUDGET, Posted, ready, scheduler
from meshrt.process.core.timers import Timer

# A longer wait than this many milliseconds (300 years) is as good as for ever.
LONGEST: Final = 10**13


class _Timeout:
    """The type of `TIMEOUT`."""

    __slots__ = ()

    def __repr__(self) -> str:
        return "TIMEOUT"


TIMEOUT: Final = _Timeout()


class Receiver(Pid):
    """The base of `Process`, which sets these fields too: one more call would slow down every
    spawn."""

    __slots__ = ("_timer", "budget", "mailbox", "out", "passed", "waiting")

    # What a selective `receive` that is under way has looked at.
    passed: Sequence[object]
    waiting: bool
    budget: int
    # What its `yield` is to give.
    out: Any
    _timer: Timer | None

    def send(self, message: object) -> None:
        if self.waiting:
            self.waiting = False
            self.out = message
            ready(self)
        else:
            try:
                self.mailbox.append(message)
            except AttributeError:
                self.mailbox = deque((message,))

    def send_all(self, messages: tuple[Any, ...]) -> None:
        """`send` each of them."""
        if self.waiting and messages:
            self.send(messages[0])
            messages = messages[1:]
        try:
            self.mailbox.extend(messages)
        except AttributeError:
            if messages:
                self.mailbox = deque(messages)

    def yield_turn(self) -> bool:
        """`yield` the result to let all others go on first: the budget is used up."""
        self.budget = BUDGET
        return True

    def skip(self, message: object) -> list[object]:
        """The first message that a selective `receive` does not want: the list for those that
        follow."""
        self.passed = passed = [message]
        return passed

    def restore_skipped(self, passed: list[object]) -> None:
        """That `receive` is over: the messages wait again, before those that came since."""
        self.passed = ()
        if self.mailbox is EMPTY:
            self.mailbox = deque(passed)
        else:
            self.mailbox.extendleft(reversed(passed))

    @property
    def unread(self) -> int:
        """How many messages wait."""
        return len(self.mailbox) + len(self.passed)

    def start_timer(self, ms: int) -> None:
        """Let the `receive` that is under way end with `TIMEOUT` after `ms` milliseconds; 0:
        after everything that is runnable now; negative: never. The first call counts."""
        if self._timer is not None or ms < 0:
            return
        if ms:
            due = monotonic() + min(ms, LONGEST) / 1000
            self._timer = scheduler.timers.start(due, self._expire, awaited=True)
        else:
            self._timer = Timer(0.0, None)
            ready(Posted(partial(self._expire, self._timer)))

    def stop_timer(self) -> None:
        """The `receive` is over."""
        if self._timer is not None:
            scheduler.timers.cancel(self._timer)
            self._timer = None

    def _expire(self, timer: Timer) -> None:
        if self._timer is not timer:
            return
        if self.waiting:
            self.waiting = False
            self._timer = None
            self.out = TIMEOUT
            ready(self)
        else:
            # It has a message to look at first; if that does not match, it waits again.
            ready(Posted(partial(self._expire, timer)))

    def receive(self) -> Generator[Any, Any, Any]:
        """The next message, for a process of the runtime."""
        if not self.mailbox:
            self.waiting = True
            return (yield)
        if self.budget:
            self.budget -= 1
        else:
            yield self.yield_turn()
        return self.mailbox.popleft()
