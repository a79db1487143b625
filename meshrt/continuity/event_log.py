"""What has happened of late, for operators."""

from __future__ import annotations

from collections import deque
from typing import Final, NamedTuple

CAPACITY: Final = 256


class Entry(NamedTuple):
    """`what` happened with the work `key`, as the `number`th event."""

    number: int
    what: str
    key: str
    metadata: tuple[tuple[str, str], ...]


class EventLog:
    """The last events; `total` is how many there have been."""

    def __init__(self) -> None:
        self.entries: deque[Entry] = deque(maxlen=CAPACITY)
        self.total = 0

    def note(self, what: str, key: str, **metadata: str) -> None:
        """Something has happened."""
        self.total += 1
        self.entries.append(Entry(self.total, what, key, tuple(metadata.items())))
