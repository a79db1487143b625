"""What the layout pass made of a file before it changed.

Where an item begins and nothing is open, what follows is read as at the beginning of a file. So a
run over a changed text begins at the last such place before the change, and ends at the first one
behind it from which the file is as it was.
"""

from __future__ import annotations

from bisect import bisect_left
from typing import NamedTuple

from meshc.syntax.incremental_lexer import common
from meshc.syntax.lexer import Scan
from meshc.syntax.tokens import Place, Recovery, Tokens

_AHEAD = 3
"""So many tokens behind a line end the pass looks at, at most."""


class KnownLayout(NamedTuple):
    """A run over a text: what it read, what it wrote, and where items begin."""

    text: str
    scan: Scan
    tokens: Tokens
    places: list[Place]


KnownLayouts = dict[Recovery | None, KnownLayout]
"""The last runs over a file, by what each was told of its structure."""


class Reuse:
    """What can be taken from an earlier run for that over another text: all before the item that
    begins at `begin`, and perhaps a `rest`."""

    def __init__(self, known: KnownLayout, text: str, scan: Scan) -> None:
        self._known = known
        self._scan = scan
        same = common(known.text, text)
        limit = min(len(text), len(known.text)) - same
        same_end = common(known.text[::-1][:limit], text[::-1][:limit])
        self._rest_from = len(text) - same_end
        self._further = len(scan.kinds) - len(known.scan.kinds)
        self._moved = len(text) - len(known.text)
        self._by_read = {place.read: place for place in known.places}
        blamed = known.tokens.blamed
        self._last_blamed = max(blamed, default=-1)
        self.places = self._unchanged(same, min(blamed, default=len(known.tokens.kinds)))
        self.begin = self.places[-1] if self.places else Place(0, 0, 0)

    def _unchanged(self, same: int, blamed: int) -> list[Place]:
        """The places before which everything is as it was, and sound."""
        old, new = self._known.scan, self._scan
        read = bisect_left(old.ends, same) - _AHEAD
        found = [p for p in self._known.places if p.read <= read and p.written <= blamed]
        end = found[-1].read + _AHEAD if found else 0
        # Where a text without its closing quote ends depends on what comes behind it.
        is_same = old.kinds[:end] == new.kinds[:end] and old.ends[:end] == new.ends[:end]
        return found if is_same else []

    def before(self) -> tuple[list[str], list[int], list[int], list[tuple[int, int]], list[int]]:
        """The tokens, items and depths before `begin`."""
        tokens, (_, written, items) = self._known.tokens, self.begin
        return (
            list(tokens.kinds[:written]),
            tokens.starts[:written],
            tokens.ends[:written],
            tokens.items[:items],
            tokens.depths[:written],
        )

    def rest(self, place: Place) -> tuple[Tokens, list[Place]] | None:
        """What the run will write from a place on, if that is known, and the places in it."""
        if self._scan.starts[place.read] <= self._rest_from:
            return None
        same = self._by_read.get(place.read - self._further)
        if same is None or same.written <= self._last_blamed:
            return None
        known, by, more = self._known, self._moved, place.written - same.written
        if known.scan.kinds[same.read :] != self._scan.kinds[place.read :]:
            return None
        tokens, start = known.tokens, same.written
        items = place.items - same.items
        places = [
            Place(read + self._further, written + more, done + items)
            for read, written, done in known.places
            if read > same.read
        ]
        rest = Tokens(
            tokens.kinds[start:],
            [at + by for at in tokens.starts[start:]],
            [at + by for at in tokens.ends[start:]],
            [(first + more, last + more) for first, last in tokens.items[same.items :]],
            tokens.depths[start:],
            [],
        )
        return rest, places
