"""The turns that fill a view, and their pace.

Each member rewrites the stale entities of its own shards. The turns are neither calls nor stored
messages, so a crash leaves nothing behind: the marks of the states tell what remains to be done.

A turn writes the state's row again with the new mark, or a tombstone for a row without a state. It
writes no page unless it has applied an `upgrade`. A marked state thus has the state type of its
version, which is why the digests of columns omit the upgrades. While the member has other requests,
the batches are smaller, and the fill rests for as long as a batch took. The quarantine does not
cover these turns.
"""

from collections import deque
from collections.abc import Iterable
from math import inf
from typing import Final

from meshrt.durable.entities.rules.host import Host
from meshrt.durable.entities.rules.protocol import OK, REDIRECTED, Request
from meshrt.durable.entities.rules.turn import Turn
from meshrt.durable.store.interface import REWRITE, Address

# The number of turns in a batch, while the member has no other requests and while it has some.
_IDLE_BATCH: Final = 256
_BUSY_BATCH: Final = 64


class Rewrites:
    """The rewrites of `host`, one batch at a time. It is valid for one membership.

    Attributes:
        waiting: The entities for the next batches.
        failures: The entities of the last batch whose turns have failed, with the reasons.
        successes: The number of turns that have been committed.
    """

    def __init__(self, host: Host) -> None:
        self._host = host
        host.on_rewritten = self._on_rewritten
        self.waiting: deque[Address] = deque()
        self.failures: list[tuple[Address, str]] = []
        self.successes = 0
        # The open turns. Each entity that one of them has activated has its time of last use.
        self._open: dict[Address, float | None] = {}
        self._activated: list[tuple[Address, float]] = []
        self._started_at: float | None = None
        self._is_busy = False

    @property
    def is_running(self) -> bool:
        """Whether a turn of the batch has no outcome yet."""
        return bool(self._open)

    def add(self, addresses: Iterable[Address]) -> None:
        """Queue the entities that this member serves."""
        self.waiting += filter(self._host.owner.serves, addresses)

    def start_batch(self, now: float) -> None:
        """Start the turns of the next entities."""
        host = self._host
        owner = self._host.owner
        self._started_at = now
        self._is_busy = self._has_requests()
        for _ in range(min(len(self.waiting), _BUSY_BATCH if self._is_busy else _IDLE_BATCH)):
            name, key = address = self.waiting.popleft()
            if owner.serves(address):
                self._open[address] = None if address in owner.entities else now
                request = Request(name, key, REWRITE, "", b"")
                owner.enqueue(Turn(host.types[name], request, inf, arguments=()), now)

    def _has_requests(self) -> bool:
        host = self._host
        return bool(host.owner.uncommitted or host.caller.calls or host.inbox.busy)

    def _on_rewritten(self, turn: Turn) -> None:
        address = turn.request.type, turn.request.key
        if address not in self._open:
            return
        if (used_at := self._open.pop(address)) is not None:
            self._activated.append((address, used_at))
        if turn.status == OK:
            self.successes += 1
        elif turn.status != REDIRECTED:
            self.failures.append((address, turn.data.decode(errors="replace")))

    def finish_batch(self, now: float) -> float:
        """Passivate the entities that only the last batch has used. Return the seconds to rest.

        The fill takes at most half of the time of a member that has other requests.
        """
        owner = self._host.owner
        for address, used_at in self._activated:
            entity = owner.entities.get(address)
            if entity is not None and entity.used_at == used_at and not entity.pending:
                owner.cache.remove(entity)
        self._activated.clear()
        started_at = self._started_at
        self._started_at = None
        if started_at is None or not (self._is_busy or self._has_requests()):
            return 0.0
        return min(now - started_at, self._host.settings.heartbeat)
