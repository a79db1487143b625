"""Batched writes, which keep a message to many sockets from pausing the node.

A reply to one client is written at once. A publication only appends its bytes to the output of each
connection, and adds the connection to the open *batch*. When the sender's turn is over, the batch
writes each connection once, in short time slices. Ten publications to 10,000 sockets thus need ten
encodings and 10,000 system calls. Each connection has a single queue, which keeps the order.

Other messages join a batch only in the cases that suggest a fan-out: the message is large, the turn
has already written many, or many processes are runnable. Output that waits for a batch is `unsent`,
but the peer is not `behind` by it, so it starts no timeout and causes no disconnect.

The queues refer to the encoded bytes. A slow client has its own copy only of short messages, and of
one joined write. TLS still encrypts for each client, but holds only one record. `Ws.connect` has
its own queue, and takes no part in batches.

Queuing cannot be preempted, so a publisher is preempted only between two publications. Publications
that arrive in one read from another node, or that one commit releases, are queued without a break.
"""

from collections import deque
from collections.abc import Callable
from time import monotonic
from typing import Any, Final

from meshrt.process.core.run_state import per_run
from meshrt.process.core.scheduler import QUEUE, Posted, ready, scheduler
from meshrt.process.scheduling.preemption import PAUSE

# The number of direct writes in one turn of the dispatcher. Further ones are probably a fan-out.
_DIRECT_WRITES: Final = 32

# With this many runnable processes, such as the subscribers of a watch, no write is direct.
_CROWD: Final = 256

# The seconds for which a batch writes before other processes run.
_TIME_SLICE: Final = 0.002

# The bytes of encoded messages above which a batch forgets them.
_MAX_CACHED: Final = 64 << 20


class Batch:
    """The connections whose output waits for the end of a turn. It starts by itself."""

    def __init__(self) -> None:
        self.connections: deque[Any] = deque()
        # An entry keeps its message alive, so that no other message gets the same `id`.
        self._cache: dict[tuple[int, object], tuple[object, bytes]] = {}
        self._cached = self._delays = 0
        # The process that has sent since the last call of `_start`.
        self._sender: Any = None
        scheduler.post(self._start)

    def encode(self, message: str | bytes, encode: Callable[[Any], bytes]) -> bytes:
        """Return `encode(message)`, which all connections share."""
        self._sender = scheduler.running
        entry = self._cache.get((id(message), encode))
        if entry is None:
            if self._cached > _MAX_CACHED:
                self._cache, self._cached = {}, 0
            entry = self._cache[id(message), encode] = message, encode(message)
            self._cached += len(message)
        return entry[1]

    def _start(self) -> None:
        sender, self._sender = self._sender, None
        # A preempted sender may be inside a burst. More connections justify a longer wait for it.
        if sender in scheduler.background and self._delays < 8 + len(self.connections) // 200:
            self._delays += 1
            scheduler.background[Posted(self._start)] = None
            return
        WRITES.batch = None
        self._cache.clear()
        self._write()

    def _write(self) -> None:
        connections, end = self.connections, monotonic() + _TIME_SLICE
        try:
            while connections and monotonic() < end:
                connections.popleft().write_batched()
        finally:
            if connections:
                ready(PAUSE)
                scheduler.post(self._write)


class _Writes:
    """The open batch, and the count of the direct writes in the current turn."""

    __slots__ = ("_left", "_turn", "batch")

    def __init__(self) -> None:
        self.clear()

    def clear(self) -> None:
        self.batch: Batch | None = None
        self._turn, self._left = -1, 0

    def admit(self) -> bool:
        """Count a message, and return whether it may be written at once."""
        if scheduler.publishing:
            return False
        if scheduler.turn != self._turn:
            self._turn = scheduler.turn
            self._left = _DIRECT_WRITES if len(QUEUE) < _CROWD else 0
        self._left -= 1
        return self._left >= 0


WRITES: Final = per_run(_Writes())
