"""Reversible changes to the dict that the versions of a `PersistentDict` share.

A *change* consists of a key, its new value or `ABSENT` to delete it, and its former *place* or
None.

Undoing a deletion puts the key at the end of the dict, so the log records the order from the first
deletion on. It lists the keys of that moment without hashing them, and they all have the place
`_LISTED`. The place of a key that is inserted later is a sequence number together with the key. If
`{a, b}` loses `a`, gets `c`, and gets `a` again, the list is `[a, b]`, and the later places are
`(0, c)` and `(1, a)`. The listed `a` counts again if those changes are undone.

A copy of the log has only the places of the keys in its dict, and a change brings its own place
back. A version from which many others are derived therefore does not accumulate their keys.
"""

from _operator import itemgetter
from itertools import chain
lazy from bisect import bisect_left
lazy from collections.abc import Iterable, Iterator
lazy from typing import Any, Final

lazy from meshrt.values.collections.custom_keys import Tokens

ABSENT = sentinel("ABSENT")

type Place = tuple[int, Any]

_LISTED: Final[Place] = (-1, None)

_number: Final = itemgetter(0)


class UndoLog:
    """The bookkeeping that all versions of one dict share.

    Attributes:
        changes: The number of changes since the dict was created, plus `left`.
        left: The number of changes that may be applied before the limit is checked again.
        moves: The number of rerooting steps since the last copy.
        places: The places of the keys. A missing key has `_LISTED`. None until the first deletion,
            while the dict's own order is sufficient.
        listed: The keys at the first deletion. It never changes. Set with `places`.
        inserted: The other places in ascending order, some of them obsolete. Set with `places`.
        next: The next sequence number. Set with `places`.
        sorted: Whether the dict is currently in insertion order.
        tokens: The tokens of computed keys, or None if the dict has no such keys. Copies of
            the log share them, because a token is registered without the claim.
    """

    __slots__ = (
        *("changes", "inserted", "left", "listed", "moves"),
        *("next", "places", "sorted", "tokens"),
    )

    inserted: list[Place]
    listed: list[Any]
    next: int

    def __init__(self, tokens: Tokens | None = None) -> None:
        self.changes = 0
        self.left = 0
        self.moves = 0
        self.places: dict[Any, Place] | None = None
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

    def record_order(self, entries: dict[Any, Any]) -> None:
        """Start to record the order of the keys. This is faster than a copy of the dict."""
        self.listed = list(entries)
        self.inserted = []
        self.next = 0
        self.places = {}

    def ordered_copy(self, entries: dict[Any, Any]) -> dict[Any, Any]:
        """Return a compact copy of the dict in insertion order."""
        if self.sorted:
            return entries.copy()
        keys = chain(
            self._listed_keys(self.listed, entries), self._inserted_keys(self.inserted, entries)
        )
        return {key: entries[key] for key in keys}

    def reversed_keys(self, entries: dict[Any, Any]) -> Iterator[Any]:
        """Iterate over the keys of the dict from the last one inserted, without sorting it."""
        if self.sorted:
            return reversed(entries.keys())
        return chain(
            self._inserted_keys(reversed(self.inserted), entries),
            self._listed_keys(reversed(self.listed), entries),
        )

    def _listed_keys(self, keys: Iterable[Any], entries: dict[Any, Any]) -> Iterator[Any]:
        """Yield those of the listed `keys` that the dict has in their first place."""
        places = self.places or {}
        return (key for key in keys if key in entries and places.get(key, _LISTED) is _LISTED)

    def _inserted_keys(self, inserted: Iterable[Place], entries: dict[Any, Any]) -> Iterator[Any]:
        """Yield the keys of the dict that currently have one of the `inserted` places."""
        places = self.places or {}
        for place in inserted:
            if (key := place[1]) in entries and places.get(key) is place:
                yield key

    def copy(self, entries: dict[Any, Any]) -> tuple[dict[Any, Any], UndoLog]:
        """Return a copy of the dict, to which the same changes apply, and a new log for it."""
        # First, because an order that another thread records later may lack a key of the copy.
        places = self.places
        entries = _copy_during_write(entries)
        new_log = UndoLog(self.tokens)
        new_log.changes = self.changes - self.left
        new_log.moves = self.moves
        if places is not None:
            # `apply` writes in the opposite order, so no copy refers to something that is missing.
            keys = self._inserted_keys(self.inserted.copy(), entries)
            new_log.places = {key: places[key] for key in keys}
            new_log.inserted = [*new_log.places.values()]
            new_log.next = self.next
            new_log.listed = self.listed
            new_log.sorted = self.sorted
        return entries, new_log

    def link(
        self, entries: dict[Any, Any], key: Any, value: Any, target: Any
    ) -> tuple[Any, Any, Any, Any]:
        """Return the change that will undo setting `key` to `value`, followed by `target`."""
        before = entries.get(key, ABSENT)
        if value is not ABSENT or before is ABSENT or self.places is None:
            return key, before, None, target
        return key, before, self.places.get(key, _LISTED), target

    def apply(self, entries: dict[Any, Any], key: Any, value: Any, place: Any = None) -> None:
        """Apply a change, unless the dict already has it.

        The dict changes in the last step, so a stack overflow or Ctrl-C leaves it as it was. For
        that reason a deleted key stays in `places` and `inserted` until the log is next copied.
        """
        if value is ABSENT:
            entries.pop(key, None)
            return
        if self.places is not None and key not in entries:
            if place is None:
                place = (self.next, key)
                self.next += 1
                self.inserted.append(place)
            else:
                self.sorted = False
                self._restore(place)
            self.places[key] = place
        entries[key] = value

    def _restore(self, place: Place) -> None:
        """Put a place back into `inserted` if a copy has left it out."""
        if place is not _LISTED:
            inserted = self.inserted
            at = bisect_left(inserted, _number(place), key=_number)
            if at == len(inserted) or inserted[at] is not place:
                inserted.insert(at, place)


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
