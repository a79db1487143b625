"""The reading of paged states, between the load of a root and the activation.

A reading first *waits* until the cache has room for its pages. Once *started*, it gets its pages
from several statements, so that a large state delays no other operation. It is then *complete*, and
the entity is activated when the writer has checked that the member was not evicted in between.
"""

from collections import Counter
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, field
from itertools import islice
from typing import Final, NamedTuple

from meshrt.durable.entities.pages.terms import Extent
from meshrt.durable.entities.rules.activation import Activation
from meshrt.durable.store.checksums import is_intact
from meshrt.durable.store.interface import PAGES, READ_BYTES, JournalRange, JournalRow, StateRow

LARGE_STATE: Final = 1 << 20
"""The stored bytes above which an entity is *large*: its activation takes a noticeable time."""

# The maximum number of entities in one read.
_READ_LIMIT: Final = 512


class Room(NamedTuple):
    """A group of entities that compete for memory: the large ones of a type, or its other ones."""

    type: str
    is_large: bool


@dataclass(slots=True, eq=False, repr=False)
class Reading:
    """The progress of one entity.

    Attributes:
        missing: The number of pages that are still to be read.
        position: The lowest id that they can have.
        pages: The data of the intact pages that have arrived, by id.
        has_failed: Whether the store has refused to read these pages alone.
    """

    entity: Activation
    root: StateRow
    extent: Extent
    missing: int
    position: int = 0
    pages: dict[int, bytes] = field(default_factory=dict)
    has_failed: bool = False

    @property
    def size(self) -> int:
        """The stored bytes of the whole state."""
        return self.root.size + self.extent.bytes

    @property
    def room(self) -> Room:
        """The group in which the entity needs room."""
        return Room(self.root.type, self.size > LARGE_STATE)

    @property
    def page_bytes(self) -> int:
        """The average bytes of a page."""
        return self.extent.bytes // self.extent.pages


class PageRead(NamedTuple):
    """A part of one `Store.read_journals`."""

    reading: Reading
    range: JournalRange


class PageReads:
    """The readings of one member.

    Attributes:
        waiting: The readings that have not started, oldest first. No group is empty.
        root_bytes: The bytes of their roots, for each type.
        started: The other readings.
    """

    def __init__(self) -> None:
        self.waiting: dict[Room, dict[Activation, Reading]] = {}
        self.root_bytes: Counter[str] = Counter()
        self.started: dict[Activation, Reading] = {}
        self._limit = _READ_LIMIT

    def add(self, entity: Activation, root: StateRow, extent: Extent) -> None:
        """Let an entity wait for the pages of its intact `root`."""
        reading = Reading(entity, root, extent, extent.pages)
        self.waiting.setdefault(reading.room, {})[entity] = reading
        self.root_bytes[root.type] += root.size

    def cancel(self, entity: Activation) -> None:
        """Forget the reading of an entity, if it has one."""
        self.started.pop(entity, None)
        for room, readings in list(self.waiting.items()):
            if (reading := readings.pop(entity, None)) is not None:
                self.root_bytes[room.type] -= reading.root.size
                if not readings:
                    del self.waiting[room]

    def waiting_entities(self) -> list[Activation]:
        """Return the entities whose readings have not started."""
        return [entity for readings in self.waiting.values() for entity in readings]

    def start(self, has_room: Callable[[Room], bool]) -> Iterator[Reading]:
        """Start and yield readings while there is room. The caller must count each one at once."""
        for room, readings in list(self.waiting.items()):
            while readings and has_room(room):
                # A fill or an upgrade may have queued minutes of work, and a call would time out.
                called = filter(_has_call, readings if room.is_large else ())
                reading = readings[next(called, None) or next(iter(readings))]
                self.cancel(reading.entity)
                self.started[reading.entity] = reading
                yield reading

    def next_reads(self) -> list[PageRead]:
        """Return about `READ_BYTES` of the pages to read. The shortest readings go first."""
        incomplete = [reading for reading in self.started.values() if reading.missing]
        incomplete.sort(key=lambda reading: (reading.has_failed, reading.missing))
        reads: list[PageRead] = []
        room = READ_BYTES
        for reading in islice(incomplete, self._limit):
            # The store would examine further rows only to leave them out.
            count = min(reading.missing, room // reading.page_bytes + 1)
            wanted = JournalRange(*reading.entity.address, PAGES, reading.position, count)
            reads.append(PageRead(reading, wanted))
            room -= count * reading.page_bytes
            if room <= 0:
                break
        return reads

    def on_read(self, reads: Sequence[PageRead], results: Sequence[Sequence[JournalRow]]) -> None:
        """Take the store's results. The decoder reports a page that is missing or damaged."""
        self._limit = min(2 * self._limit, _READ_LIMIT)
        for (reading, _), rows in zip(reads, results, strict=False):
            reading.pages.update([(row.position, row.data) for row in rows if is_intact(row)])
            if rows:
                reading.missing -= len(rows)
                reading.position = rows[-1].position + 1
            else:
                reading.missing = 0

    def read_failed(self, reads: Sequence[PageRead]) -> Activation | None:
        """Read for fewer entities next time. Return the one that cannot be read, if it is known."""
        self._limit = len(reads) // 2 or _READ_LIMIT
        if len(reads) > 1:
            return None
        ((reading, _),) = reads
        reading.has_failed = True
        return reading.entity

    def complete(self) -> list[Reading]:
        """Return the readings that miss no page."""
        return [reading for reading in self.started.values() if not reading.missing]


def _has_call(entity: Activation) -> bool:
    return any(turn.request.number for turn in entity.queue or ())
