"""Reversible changes to the dict that the versions of a `PersistentDict` share.

A *change* consists of a key, its new value or `ABSENT` to delete it, and its former *place* or
None.

Undoing a deletion puts the key at the end of the dict, so the log records the order from the first
deletion on. It lists the keys of that moment without hashing them, and appends each key that is
inserted later. The place of such a key is its index in the list. All earlier keys have the place
`_LISTED`. If `{a, b}` loses `a`, gets `c`, and gets `a` again, the list is `[a, b, c, a]`, and the
places are `{c: 2, a: 3}`. The first `a` counts again if those changes are undone.
"""

lazy from collections.abc import Iterable, Iterator
lazy from typing import Any, Final

lazy from meshrt.values.collections.custom_keys import Tokens

ABSENT = sentinel("ABSENT")

_LISTED: Final = -1


class UndoLog:
    """The bookkeeping that all versions of one dict share.

    Attributes:
        changes: The number of changes since the dict was created, plus `left`.
        left: The number of changes that may be applied before the limit is checked again.
        moves: The number of rerooting steps since the last copy.
        places: The places of the keys. A missing key has `_LISTED`. None until the first deletion,
            while the dict's own order is sufficient.
        order: The keys at the first deletion, and those inserted since. Set with `places`.
        listed: The number of keys at the first deletion. Set with `places`.
        sorted: Whether the dict is currently in insertion order.
        tokens: The tokens of computed keys, or None if the dict has no such keys. Copies of
            the log share them, because a token is registered without the claim.
    """

    __slots__ = ("changes", "left", "listed", "moves", "order", "places", "sorted", "tokens")

    listed: int
    order: list[Any]

    def __init__(self, tokens: Tokens | None = None) -> None:
        self.changes = 0
        self.left = 0
        self.moves = 0
        self.places: dict[Any, int] | None = None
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
        self.order = list(entries)
        self.listed = len(entries)
        self.places = {}

    def ordered_copy(self, entries: dict[Any, Any]) -> dict[Any, Any]:
        """Return a compact copy of the dict in insertion order."""
        if self.sorted:
            return entries.copy()
        return {key: entries[key] for key in self._keys_at(range(len(self.order)), entries)}

    def reversed_keys(self, entries: dict[Any, Any]) -> Iterator[Any]:
        """Iterate over the keys of the dict from the last one inserted, without sorting it."""
        if self.sorted:
            return reversed(entries.keys())
        return self._keys_at(reversed(range(len(self.order))), entries)

    def _keys_at(self, indexes: Iterable[int], entries: dict[Any, Any]) -> Iterator[Any]:
        """Yield the keys of the dict that currently belong at these indexes of `order`."""
        order, listed, places = self.order, self.listed, self.places or {}
        for index in indexes:
            key = order[index]
            if key in entries and places.get(key, _LISTED) == (
                _LISTED if index < listed else index
            ):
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
            new_log.places = _copy_during_write(places)
            new_log.order = self.order.copy()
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
        that reason a deleted key stays in `places` and `order` until the dict gets a new log.
        """
        if value is ABSENT:
            entries.pop(key, None)
            return
        if self.places is not None and key not in entries:
            if place is None:
                place = len(self.order)
                self.order.append(key)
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
