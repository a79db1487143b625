"""Reversible changes to the dict that the versions of a `PersistentDict` share.

A *change* consists of a key, its new value or `ABSENT` to delete it, and its former entry in
`UndoLog.places` or None.
"""

lazy from typing import Any

lazy from meshrt.values.collections.custom_keys import Tokens

ABSENT = sentinel("ABSENT")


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
        tokens: The tokens of computed keys, or None if the dict has no such keys. Copies of
            the log share them, because a token is registered without the claim.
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

    def count_change(self, size: int) -> bool:
        """Count a change to a dict of `size` keys. Return False if it must go to a copy instead."""
        count = self.changes - self.left + 1
        limit = 64 + 2 * size
        if count > limit:
            self.changes = self.left = 0
            return False
        self.changes = limit
        self.left = limit - count
        return True

    def number(self, entries: dict[Any, Any]) -> None:
        """Assign sequence numbers to the keys."""
        self.next = len(entries)
        self.places = dict(zip(entries, enumerate(entries), strict=True))

    def ordered_copy(self, entries: dict[Any, Any]) -> dict[Any, Any]:
        """Return a compact copy of the dict in insertion order."""
        if self.sorted or self.places is None:
            return entries.copy()
        return {key: entries[key] for key in sorted(entries, key=self.places.__getitem__)}

    def copy(self, entries: dict[Any, Any]) -> tuple[dict[Any, Any], UndoLog]:
        """Return a copy of the dict, to which the same changes apply, and a new log for it."""
        # First, because numbers that another thread assigns later may lack a key of the copy.
        places = self.places
        entries = _copy_during_write(entries)
        new_log = UndoLog(self.tokens)
        new_log.changes = self.changes - self.left
        new_log.moves = self.moves
        if places is not None:
            new_log.places = {key: places[key] for key in entries}
            new_log.next = self.next
            new_log.sorted = self.sorted
        return entries, new_log

    def link(
        self, entries: dict[Any, Any], key: Any, value: Any, target: Any
    ) -> tuple[Any, Any, Any, Any]:
        """Return the change that will undo setting `key` to `value`, followed by `target`."""
        before = entries.get(key, ABSENT)
        if value is not ABSENT or before is ABSENT or self.places is None:
            return key, before, None, target
        place = self.places[key]
        return place[1], before, place, target

    def apply(self, entries: dict[Any, Any], key: Any, value: Any, place: Any = None) -> None:
        """Apply a change, unless the dict already has it.

        The dict changes in the last step, so a stack overflow or Ctrl-C leaves it as it was. For
        that reason a deleted key stays in `places` until the dict is next copied.
        """
        if value is ABSENT:
            entries.pop(key, None)
            return
        if self.places is not None and key not in entries:
            if place is None:
                place = (self.next, key)
                self.next += 1
            else:
                self.sorted = False
            self.places[key] = place
        entries[key] = value


def _copy_during_write(entries: dict[Any, Any]) -> dict[Any, Any]:
    """Copy a dict that may still receive the one write whose check has already passed.

    `dict.copy` is not atomic, because it may call the `__eq__` of keys.
    """
    size = len(entries)
    try:
        copy = entries.copy()
    except RuntimeError:
        return entries.copy()
    return copy if len(entries) == size else entries.copy()
