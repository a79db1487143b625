"""Round-robin accepting from a socket that the nodes of a launcher share.

The kernel gives a connection to the first node that asks. A node that is awake would therefore take
a whole burst before the others have woken up, and persistent connections would stay on one core.
"""

import mmap
from typing import Final

PORTS: Final = 65536

PATIENCE: Final = 0.02
"""The seconds that a node waits for other nodes in each second, before it accepts out of turn."""


def shared_times(nodes: int) -> memoryview[float]:
    """Return memory that forked children share. `[port::PORTS]` is a `Rotation`'s `times`."""
    # The OS allocates only the pages that are used.
    return memoryview(mmap.mmap(-1, PORTS * nodes * 8)).cast("d")


def remove_node(times: memoryview[float], index: int) -> None:
    """Remove node `index`, which has exited, from the rotations of all ports."""
    times[index * PORTS : (index + 1) * PORTS] = shared_times(1)


class Rotation:
    """The place of node `index` among the nodes that listen on one port.

    `times` holds the monotonic time at which each node last accepted a connection, or 0 if it does
    not listen. The node with the oldest time is next.
    """

    def __init__(self, times: memoryview[float], index: int, now: float) -> None:
        self._times = times
        self._index = index
        self._awaited = self._checked_at = self._waited = self._renew_at = 0.0
        self.record_accept(now)

    def may_accept(self, now: float) -> bool:
        """Return whether this node may accept a pending connection. If not, it must ask again."""
        oldest = min(filter(None, self._times), default=0.0)
        if oldest == self._awaited:
            self._waited += now - self._checked_at
        if now >= self._renew_at:
            self._waited, self._renew_at = 0.0, now + 1
        self._awaited, self._checked_at = oldest, now
        return self._times[self._index] <= oldest or self._waited >= PATIENCE

    def record_accept(self, now: float) -> None:
        """Move this node to the end of the rotation."""
        self._times[self._index] = now

    def leave(self) -> None:
        """Remove this node from the rotation."""
        self._times[self._index] = 0.0
