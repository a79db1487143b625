"""The linked processes of a key, and the backoff between its runs of `resume`."""

from math import inf
from time import monotonic
from typing import Final

from meshrt.process.behaviours.stopping import shut_down
from meshrt.process.core.process import Process

LINK_TIMEOUT: Final = 5000
"""The time in which a linked process must exit when its key moves or stops.

Limit (sharded services, milliseconds): The process is killed. A service can use the first half for
its queued requests.
"""

_MAX_DELAY: Final = 5.0
"""The delay before `resume` runs again after repeated failures, which doubles from 100 ms.

Limit (sharded services, seconds): The delay stops growing. Ten seconds without a failure reset it.
"""

# The first delay, and the time without a failure that resets it, in seconds.
_FIRST_DELAY: Final = 0.1
_RESET_AFTER: Final = 10.0


class Backoff:
    """The delay before a key's next `resume`. `due` is the monotonic time at which it may run."""

    __slots__ = ("_delay", "_failed_at", "due")

    def __init__(self) -> None:
        self._delay = 0.0
        self._failed_at = self.due = -inf

    def on_failure(self) -> None:
        """Record a panic in `resume`, or the crash of a linked process. The first has no delay."""
        now = monotonic()
        if now - self._failed_at >= _RESET_AFTER:
            self._delay = 0.0
        else:
            self._delay = min(max(2 * self._delay, _FIRST_DELAY), _MAX_DELAY)
        self._failed_at, self.due = now, now + self._delay


def stop_linked(me: Process) -> list[Process]:
    """Unlink and stop the linked processes of the key `me`. Return those on this node.

    A service first handles its queued requests, because the key may have relied on its casts.
    """
    linked = me.links
    for pid in linked:
        me.unlink(pid)
    for pid in linked:
        if isinstance(pid, Process):
            shut_down(pid, me, LINK_TIMEOUT, drains=True)
        else:
            pid.shut_down(me, LINK_TIMEOUT)
    return [pid for pid in linked if isinstance(pid, Process)]
