"""Backlogs: the first runs of a queue, in the order in which they are served.

The index of runs is the queue, whether they wait for a slot, a role or a permit. A backlog has only
its front, so neither its size nor the cost of an operation depends on the length of the queue.
"""

from bisect import insort
from collections.abc import Iterable, Sequence
from typing import Final, NamedTuple

from meshrt.durable.store.interface import decode_key, encode_key
from meshrt.durable.workflows.rules.record import Address, Record


class Rank(NamedTuple):
    """The place of a run in its queue, with the fields of `RunRow`. The least goes first."""

    priority: int
    since: int
    ticket: int
    key: bytes


START: Final = Rank(-1, 0, 0, b"")
"""A rank before that of any run."""


class Waiter(NamedTuple):
    """A run in a queue. The runs with one `group` other than 0 take turns with the others."""

    priority: int
    since: int
    ticket: int
    key: bytes
    type: str
    group: int = 0

    @property
    def rank(self) -> Rank:
        """The place of the run."""
        return Rank(self.priority, self.since, self.ticket, self.key)

    @property
    def address(self) -> Address:
        """The address of the run."""
        return Address(self.type, str(decode_key(self.key)))


def waiter_of(address: Address, record: Record, group: int = 0) -> Waiter:
    """Return the entry of a run in the queue that it waits in."""
    key = encode_key(address.id)
    return Waiter(record.start.priority, record.since, record.sequence, key, address.type, group)


class Backlog:
    """The known runs of a queue. A run may have left the queue since, so its record decides.

    Attributes:
        front: The runs, in order.
        cursor: The rank from which the index may have further runs, or None if it has none.
    """

    def __init__(self, front: Iterable[Waiter] = (), cursor: Rank | None = None) -> None:
        self.front = [*front]
        self.cursor = cursor

    def __bool__(self) -> bool:
        return bool(self.front) or self.cursor is not None

    @property
    def head(self) -> Waiter | None:
        """The first run, or None if there is none or the index may have an earlier one."""
        return self.front[0] if self.front and self._is_covered(self.front[0]) else None

    def _is_covered(self, waiter: Waiter) -> bool:
        return self.cursor is None or waiter[:4] < self.cursor

    def add(self, waiter: Waiter) -> None:
        """Add a run whose row is committed, unless a later page will have it."""
        if self._is_covered(waiter):
            self.insert([waiter])

    def insert(self, waiters: Iterable[Waiter]) -> None:
        """Add runs, whatever the cursor is."""
        known = {waiter[:5] for waiter in self.front}
        for waiter in waiters:
            if waiter[:5] not in known:
                insort(self.front, waiter)

    def extend(self, page: Sequence[Waiter], size: int) -> None:
        """Take the result of a read of at most `size` runs from the cursor on, in order of rank."""
        self.cursor = page[-1].rank if len(page) == size else None
        self.insert(filter(self._is_covered, page))

    def pop(self) -> Waiter:
        """Remove and return `head`."""
        waiter = self.front.pop(0)
        if waiter.group:
            self.front.sort(key=lambda other: (other.priority, other.group == waiter.group))
        return waiter

    def truncate(self, size: int) -> None:
        """Leave all but the first `size` runs to the index."""
        if len(self.front) > size:
            rank = sorted(self.front)[size].rank
            self.cursor = min(rank, self.cursor or rank)
            self.front = [waiter for waiter in self.front if waiter[:4] < rank]
