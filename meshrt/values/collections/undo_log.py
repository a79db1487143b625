"""Changes of a dict that versions of a table share, which can be undone
(`meshrt.values.collections.persistent_dict`)."""

from __future__ import annotations

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any, Final, TypeAlias

    from meshrt.values.collections.custom_keys import Tokens

    Change: TypeAlias = tuple[Any, Any, Any]
    """This key gets this value, `ABSENT` for none; its place, if it had one."""

ABSENT: Final = type("Absent", (), {"__slots__": ()})()


class UndoLog:
    """What the versions that share a dict have in common.

    `changes` counts them since the dict was made, with those that are `left` before somebody has to
    ask whether they are too many. `moves` counts the steps between versions. `places` has for each
    key a number that grows in order of insertion, and the key itself; None while the dict's order
    is that. `sorted` says whether it still is. `tokens` are those of computed keys, if there are
    any.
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
        """Give the keys their places, if they have none yet."""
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

    def copied(self, entries: dict[Any, Any]) -> tuple[dict[Any, Any], UndoLog]:
        """Return a copy of the dict, to which the same changes apply, and a new log for it."""
        own = UndoLog()
        if self.tokens is not None:
            own.tokens = {number: bucket[:] for number, bucket in self.tokens.items()}
        if self.places is not None:
            own.places = {key: self.places[key] for key in entries}
            own.next = self.next
            own.sorted = self.sorted
        return entries.copy(), own

    def apply(self, entries: dict[Any, Any], change: Change) -> Change:
        """Make the change and return its inverse.

        The dict changes in the last step, so a stack overflow or Ctrl-C leaves it as it was. For
        that reason a deleted key stays in `places` until the dict is next copied."""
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
