"""Incremental layout: reuses the output of the layout pass after an edit.

At an item boundary the stack is empty, so the pass is in the same state as at the start of a file.
A run over edited source therefore starts at the last boundary before the edit. It stops at the
first later boundary after which the file is unchanged.
"""

from bisect import bisect_left
from typing import NamedTuple

from meshc.syntax.incremental_lexer import common_prefix_length
from meshc.syntax.lexer import Scan
from meshc.syntax.tokens import ItemBoundary, Recovery, Tokens

_LOOKAHEAD = 3
"""The maximum lookahead of the layout pass after a newline, in tokens."""


class KnownLayout(NamedTuple):
    """A finished layout run: its input, its output and its item boundaries."""

    text: str
    scan: Scan
    tokens: Tokens
    boundaries: list[ItemBoundary]


KnownLayouts = dict[Recovery | None, KnownLayout]
"""The latest runs over a file, keyed by their `recovery` argument."""


class Reuse:
    """The parts of an earlier run that are still valid for edited source.

    All output before the boundary `begin` is reusable. `rest` returns any reusable suffix.
    """

    def __init__(self, cached_layout: KnownLayout, text: str, scan: Scan) -> None:
        self._cached_layout = cached_layout
        self._scan = scan
        same = common_prefix_length(cached_layout.text, text)
        limit = min(len(text), len(cached_layout.text)) - same
        same_end = common_prefix_length(cached_layout.text[::-1][:limit], text[::-1][:limit])
        self._rest_from = len(text) - same_end
        self._token_shift = len(scan.kinds) - len(cached_layout.scan.kinds)
        self._offset_shift = len(text) - len(cached_layout.text)
        self._by_read = {boundary.read: boundary for boundary in cached_layout.boundaries}
        blamed = cached_layout.tokens.blamed
        self._last_blamed = max(blamed, default=-1)
        self.boundaries = self._unchanged_boundaries(
            same, min(blamed, default=len(cached_layout.tokens.kinds))
        )
        self.begin = self.boundaries[-1] if self.boundaries else ItemBoundary(0, 0, 0)

    def _unchanged_boundaries(self, same: int, blamed: int) -> list[ItemBoundary]:
        """Return the boundaries that precede both the first change and the first error."""
        old, new = self._cached_layout.scan, self._scan
        read = bisect_left(old.ends, same) - _LOOKAHEAD
        boundaries = [
            p for p in self._cached_layout.boundaries if p.read <= read and p.output_count <= blamed
        ]
        end = boundaries[-1].read + _LOOKAHEAD if boundaries else 0
        # The extent of an unterminated string depends on the source after it.
        is_same = old.kinds[:end] == new.kinds[:end] and old.ends[:end] == new.ends[:end]
        return boundaries if is_same else []

    def before(self) -> tuple[list[str], list[int], list[int], list[tuple[int, int]], list[int]]:
        """Return the output tokens, items and depths before `begin`."""
        tokens, (_, output_count, items) = self._cached_layout.tokens, self.begin
        return (
            list(tokens.kinds[:output_count]),
            tokens.starts[:output_count],
            tokens.ends[:output_count],
            tokens.items[:items],
            tokens.depths[:output_count],
        )

    def rest(self, boundary: ItemBoundary) -> tuple[Tokens, list[ItemBoundary]] | None:
        """Return the cached output and boundaries from `boundary` on, or None if they are stale."""
        if self._scan.starts[boundary.read] <= self._rest_from:
            return None
        same = self._by_read.get(boundary.read - self._token_shift)
        if same is None or same.output_count <= self._last_blamed:
            return None
        cached_layout, by, more = (
            self._cached_layout,
            self._offset_shift,
            boundary.output_count - same.output_count,
        )
        if cached_layout.scan.kinds[same.read :] != self._scan.kinds[boundary.read :]:
            return None
        tokens, start = cached_layout.tokens, same.output_count
        items = boundary.items - same.items
        boundaries = [
            ItemBoundary(read + self._token_shift, output_count + more, done + items)
            for read, output_count, done in cached_layout.boundaries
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
        return rest, boundaries
