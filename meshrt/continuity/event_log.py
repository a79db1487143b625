"""A ring buffer of recent clustered-work events, for operators."""

from __future__ import annotations

from collections import deque
from typing import Final, NamedTuple

from meshrt.process.core.run_state import per_run

CAPACITY: Final = 256


class Entry(NamedTuple):
    """An event: its sequence number, its kind (`what`) and the key of the affected work."""

    number: int
    what: str
    key: str
    metadata: tuple[tuple[str, str], ...]


class EventLog:
    """The most recent events. `total` also counts those that have been discarded."""

    def __init__(self) -> None:
        self.clear()

    def clear(self) -> None:
        """Discard all events."""
        self.entries: deque[Entry] = deque(maxlen=CAPACITY)
        self.total = 0

    def note(self, what: str, key: str, **metadata: str) -> None:
        """Append an event."""
        self.total += 1
        self.entries.append(Entry(self.total, what, key, tuple(metadata.items())))


EVENTS: Final = per_run(EventLog())
"""The events of this node."""
