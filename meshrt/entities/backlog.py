"""Censuses of the store, for metrics such as the backlog of stored messages.

A census reads many rows, so it runs only when the metrics are read. It takes a page at a time
between the other operations of the writer, and rests for a multiple of the time that it took.
"""

from __future__ import annotations

from collections.abc import Callable, Iterator
from math import inf
from typing import Final, Protocol

from meshrt.entities.rules.membership import Membership
from meshrt.entities.writer import Clock, Writer
from meshrt.observe import runtime_metrics as metrics
from meshrt.store.interface import Store

_MIN_REST: Final = 1.0
_REST_FACTOR: Final = 20

# A page that spans fewer ids is the last. On a busy member, no page would be empty.
_FULL_PAGE: Final = 2000


class Tally(Protocol):
    """The rows that a census counts, and their totals."""

    async def count_page(self, store: Store, should_count: Callable[[str], bool]) -> bool:
        """Count the next page, but only the shards for which `should_count` is true.

        After the last page, publish the results, rewind and return True.
        """

    def samples(self, age: Callable[[float], float]) -> Iterator[metrics.Sample]:
        """Yield the published results. `age` converts a stored time to its age in seconds."""


class Census:
    """A count of rows in the shards of one member. The sum of all members has each row once.

    Attributes:
        is_running: Whether a count is in progress.
    """

    def __init__(self, tally: Tally, membership: Membership, writer: Writer, clock: Clock) -> None:
        self._tally = tally
        self._membership = membership
        self._writer = writer
        self._clock = clock
        self.is_running = False
        self._counted_at = 0
        self._seconds = self._rests_until = 0.0

    def refresh(self) -> None:
        """Start a count, unless the last one is recent."""
        if not self.is_running and self._clock.now() >= self._rests_until:
            self.is_running = True
            self._seconds = 0.0
            self._writer.queries[self._continue] = None

    async def _continue(self, store: Store) -> bool:
        clock = self._clock
        started_at = clock.now()
        is_complete = await self._tally.count_page(store, self._should_count)
        self._seconds += clock.now() - started_at
        if is_complete:
            self.is_running = False
            self._counted_at = clock.wall()
            self._rests_until = clock.now() + max(_MIN_REST, _REST_FACTOR * self._seconds)
        return is_complete

    def _should_count(self, shard: str) -> bool:
        # The member with the lowest id also counts the shards that have no owner.
        membership = self._membership
        claim = membership.claims.get(shard)
        return membership.me.id == ((claim and claim.owner) or min(membership.members, default=0))

    def _age(self, time: float) -> float:
        """Return the seconds from a wall-clock time in milliseconds to the last complete count."""
        return max(self._counted_at - time, 0) / 1000

    def samples(self) -> Iterator[metrics.Sample]:
        """Yield the results of the last complete count."""
        return self._tally.samples(self._age)


class _Totals:
    """The messages of one entity type. The attributes are those of `MessageCount`."""

    def __init__(self) -> None:
        self.waiting = self.failing = self.set_aside = 0
        self.oldest = inf


class MessageTally:
    """The `Tally` of the stored messages."""

    def __init__(self, membership: Membership, clock: Clock) -> None:
        self._membership = membership
        self._clock = clock
        self._totals: dict[str, _Totals] = {}
        self._partial: dict[str, _Totals] = {}
        self._last_id = 0

    async def count_page(self, store: Store, should_count: Callable[[str], bool]) -> bool:
        counts = await store.count_messages(self._last_id, self._clock.wall())
        for count in counts:
            if should_count(count.shard):
                totals = self._partial.setdefault(count.type, _Totals())
                totals.waiting += count.waiting
                totals.failing += count.failing
                totals.set_aside += count.set_aside
                if count.oldest is not None:
                    totals.oldest = min(totals.oldest, count.oldest)
        start = self._last_id
        self._last_id = max((count.last_id for count in counts), default=0)
        if self._last_id - start >= _FULL_PAGE:
            return False
        self._totals = self._partial
        self._partial = {}
        self._last_id = 0
        return True

    def samples(self, age: Callable[[float], float]) -> Iterator[metrics.Sample]:
        for name in dict.fromkeys([*self._membership.me.types, *self._totals]):
            totals = self._totals.get(name) or _Totals()
            yield metrics.ENTITY_BACKLOG, (name,), totals.waiting
            yield metrics.ENTITY_BACKLOG_AGE, (name,), age(totals.oldest)
            yield metrics.ENTITY_FAILING, (name,), totals.failing
            yield metrics.ENTITY_SET_ASIDE, (name,), totals.set_aside
