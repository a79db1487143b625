"""Flow control for the entity calls and the reads of watches of one `Budget`, without I/O.

A request is small, but its reply may not be. Without a limit, a client that never reads could make
the cluster compute gigabytes before the first reply shows that. Each call therefore needs credit,
and none starts while many replies are unread. As in TCP's slow start (RFC 5681, section 3.1), the
credit begins low and grows with the replies. Time also adds some, so that slow calls do not block
unrelated ones, except after a large reply: the store is then the reason why calls are slow.
"""

from collections import OrderedDict
from collections.abc import Iterator
from typing import Any, Final

INITIAL_CREDIT: Final = 32
"""The number of calls that may start at once, at first and after a large reply."""

MAX_CREDIT: Final = 256
"""The entity calls and `Watch.get` requests that a node starts at once for one token name, or for
one client with the cookie.

Limit (clients, calls): Further calls wait for earlier replies, or start gradually. The limit begins
at 32, and grows to this value while the replies are small.
"""

TICK: Final = 0.02
"""The seconds between two calls of `Window.tick` while calls wait."""

_CREDIT_PER_TICK: Final = 8
_LARGE_REPLY: Final = 64 << 10
_PAUSE: Final = 2.0


class Window:
    """The credit. `waiting` has the arrival time of each held call, by its client and number."""

    def __init__(self) -> None:
        self._credit = INITIAL_CREDIT
        self.waiting: OrderedDict[tuple[Any, int], float] = OrderedDict()
        self._paused_until = 0.0
        self.is_ticking = False

    def take(self, is_full: bool) -> bool:
        """Take the credit for a new call, and return True. Otherwise the call must wait."""
        if self.waiting or is_full or not self._credit:
            return False
        self._credit -= 1
        return True

    def on_reply(self, size: int, now: float) -> None:
        """Add the credit for a reply of `size` bytes."""
        if size < _LARGE_REPLY:
            self._credit = min(self._credit + 2, MAX_CREDIT)
        else:
            self._credit = min(self._credit + 1, INITIAL_CREDIT)
            self.pause(now)

    def pause(self, now: float) -> None:
        """Let time add no credit for a while."""
        self._paused_until = now + _PAUSE

    def tick(self, now: float) -> None:
        """Add the credit for `TICK` seconds without a reply."""
        if now >= self._paused_until:
            self._credit = max(self._credit, _CREDIT_PER_TICK)

    def release(self) -> Iterator[tuple[tuple[Any, int], float]]:
        """Remove and yield the waiting calls that have credit."""
        while self.waiting and self._credit:
            self._credit -= 1
            yield self.waiting.popitem(last=False)
