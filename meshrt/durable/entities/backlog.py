"""Censuses of the store, for metrics such as the backlog of stored messages.

A census reads many rows, so it runs only when the metrics are read. It takes a page at a time
between the other operations of the writer, and rests for a multiple of the time that it took.
"""

from collections import Counter
from collections.abc import Callable, Iterator
from math import inf
from typing import Final, Protocol, cast

from meshrt.durable.entities.rules.membership import Membership
from meshrt.durable.entities.writer import Clock, Writer
from meshrt.durable.store.interface import Store
from meshrt.durable.store.queries import message_counts
from meshrt.durable.store.tables import SqlStore
from meshrt.process.observe import runtime_metrics as metrics

_MIN_REST: Final = 1.0
"""The interval between two counts of the stored casts, timers or runs for the metrics. It is at
least 20 times the duration of a count.

Limit (operating, seconds): The next scrape counts again. An earlier one reports the previous
counts.
"""

_REST_FACTOR: Final = 20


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


class MessageTally:
    """The `Tally` of the stored messages that are due, have failed or are held."""

    def __init__(self, membership: Membership, clock: Clock) -> None:
        self._membership = membership
        self._clock = clock
        self._count: message_counts.Count | None = None
        self._waiting: Counter[str] = Counter()
        self._failing: Counter[str] = Counter()
        self._set_aside: Counter[str] = Counter()
        self._held: Counter[str] = Counter()
        self._oldest: dict[str, float] = {}

    async def count_page(self, store: Store, should_count: Callable[[str], bool]) -> bool:
        count = self._count = self._count or message_counts.Count(self._clock.wall(), should_count)
        if not await count.read_page(cast("SqlStore", store)):
            return False
        self._count = None
        for totals in self._waiting, self._failing, self._set_aside, self._held, self._oldest:
            totals.clear()
        for due in count.due:
            self._waiting[due.type] += due.size
            self._oldest[due.type] = min(self._oldest.get(due.type, inf), due.oldest)
        for failed in count.failed:
            self._failing[failed.type] += failed.size - failed.set_aside
            self._set_aside[failed.type] += failed.set_aside
        for held in count.held:
            self._held[held.type] += held.size
        return True

    def samples(self, age: Callable[[float], float]) -> Iterator[metrics.Sample]:
        for name in dict.fromkeys([*self._membership.me.types, *self._waiting, *self._failing]):
            yield metrics.ENTITY_BACKLOG, (name,), self._waiting[name]
            yield metrics.ENTITY_BACKLOG_AGE, (name,), age(self._oldest.get(name, inf))
            yield metrics.ENTITY_FAILING, (name,), self._failing[name]
            yield metrics.ENTITY_SET_ASIDE, (name,), self._set_aside[name]
            yield metrics.ENTITY_HELD, (name,), self._held[name]


class SnapshotTally:
    """The `Tally` of the age of the database's oldest snapshot.

    The database may hide when a snapshot was taken. Its age is then the time since this member
    first saw it.
    """

    def __init__(self, clock: Clock) -> None:
        self._clock = clock
        self._horizon = ""
        self._seen_at = 0.0
        self._age: float | None = None

    async def count_page(self, store: Store, should_count: Callable[[str], bool]) -> bool:
        if snapshot := await cast("SqlStore", store).oldest_snapshot():
            now = self._clock.now()
            if snapshot.horizon != self._horizon:
                self._horizon = snapshot.horizon
                self._seen_at = now
            self._age = max(snapshot.age / 1000, now - self._seen_at)
        return True

    def samples(self, age: Callable[[float], float]) -> Iterator[metrics.Sample]:
        if self._age is not None:
            yield metrics.STORE_SNAPSHOT_AGE, (), self._age
