"""Reversible changes to the dict that the versions of a `PersistentDict` share."""

from __future__ import annotations

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Final, TypeAlias

    from meshrt.values.collections.custom_keys import Tokens

    Change: TypeAlias = tuple[Any, Any, Any]
    """A key, its new value or `ABSENT` to delete it, and its former entry in `places` or None."""

ABSENT: Final = type("Absent", (), {"__slots__": ()})()


class UndoLog:
    """The bookkeeping that all versions of one dict share.

    Attributes:
        changes: The number of changes since the dict was created, plus `left`.
        left: The number of changes that may be applied before the limit is checked again.
        moves: The number of rerooting steps since the last copy.
        places: Maps each key to its insertion sequence number and the original key object. None
            until the first deletion, while the dict's own order is sufficient.
        next: The next sequence number.
        sorted: Whether the dict is currently in insertion order.
        tokens: The tokens of computed keys, or None if the dict has no such keys.
    """

    __slots__ = ("changes", "left", "moves", "next", "places", "sorted", "tokens")

    def __init__(self, tokens: Tokens | None = None) -> None:
        self.changes = 0
        self.left = 0
        self.moves = 0
        self.places: dict[Any, tuple[int, Any]] | None = None
        self.next = 0
        self.sorted = True
        self.tokens = tokens

    def number(self, entries: dict[Any, Any]) -> None:
        """Assign sequence numbers to the keys, unless they already have them."""
        if self.places is None:
            self.places = dict(zip(entries, enumerate(entries), strict=True))
            self.next = len(entries)

    def sort(self, entries: dict[Any, Any]) -> None:
        """Sort the dict into insertion order."""
        places = self.places
        assert places is not None
        keys = sorted(entries, key=places.__getitem__)
        refill(entries, {key: entries[key] for key in keys})
        self.sorted = True

    def copy_with_entries(self, entries: dict[Any, Any]) -> tuple[dict[Any, Any], UndoLog]:
        """Return a copy of the dict, to which the same changes apply, and a new log for it."""
        new_log = UndoLog()
        if self.tokens is not None:
            new_log.tokens = {number: bucket[:] for number, bucket in self.tokens.items()}
        if self.places is not None:
            new_log.places = {key: self.places[key] for key in entries}
            new_log.next = self.next
            new_log.sorted = self.sorted
        return entries.copy(), new_log

    def apply(self, entries: dict[Any, Any], change: Change) -> Change:
        """Apply a change and return its inverse.

        The dict changes in the last step, so a stack overflow or Ctrl-C leaves it as it was. For
        that reason a deleted key stays in `places` until the dict is next copied.
        """
        key, value, place = change
        places = self.places
        before = entries.get(key, ABSENT)
        if value is ABSENT:
            place = None if places is None else places[key]
            del entries[key]
            return (key if place is None else place[1], before, place)
        if before is ABSENT and places is not None:
            if place is None:
                place = (self.next, key)
                self.next += 1
            else:
                self.sorted = False
            places[key] = place
        entries[key] = value
        return (key, before, None)


def refill(entries: dict[Any, Any], content: dict[Any, Any]) -> None:
    """Replace the content of `entries`. Ctrl-C cannot leave the dict empty."""
    try:
        entries.clear()
    finally:
        entries.update(content)
