"""The lines, words and other pieces of a text, for a loop that goes through them once
(`meshc.optimize.lazy_split`).

Those of a long text are cut off part by part: all at once they take three to ten times its memory,
and hold up other processes. A short text gives a list.
"""

from __future__ import annotations

from itertools import chain, islice

from meshrt.std.string import split_at_blanks, split_at_lines
from meshrt.values.collections.unboxed import without_head

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator

__mesh_preemptible__ = True

LONG = 1 << 20
"""Up to so many characters a text is cut at once, which takes a few per cent less time."""

PART = 1 << 16
"""Characters of a longer one whose pieces are made together."""


def each_piece(text: str, separator: str) -> Iterable[str]:
    """`String.split`; the separator is not empty."""
    if len(text) <= LONG:
        return text.split(separator)
    return chain.from_iterable(_pieces(text, separator))


def each_line(text: str) -> Iterable[str]:
    """`String.lines`."""
    if len(text) <= LONG:
        return split_at_lines(text)
    return chain.from_iterable(map(split_at_lines, _parts(text, "\n")))


def each_word(text: str) -> Iterable[str]:
    """`String.words`."""
    if len(text) <= LONG:
        return split_at_blanks(text)
    return chain.from_iterable(map(split_at_blanks, _parts(text, "\n ")))


def each_behind(pieces: Iterable[str], count: int) -> Iterable[str]:
    """`List.drop`; the count is not negative."""
    return islice(pieces, count, None)


def each_but_first(pieces: Iterable[str]) -> Iterable[str]:
    """`List.tail`, with its panic."""
    left = iter(pieces)
    without_head([*islice(left, 1)])
    return left


def _pieces(text: str, separator: str) -> Iterator[list[str]]:
    """Separators may overlap, so each part begins where a piece does."""
    start, size = 0, PART
    while start + size < len(text):
        pieces = text[start : start + size].split(separator)
        start += size - len(pieces.pop())
        size = PART if pieces else 2 * size
        yield pieces
    yield text[start:].split(separator)


def _parts(text: str, marks: str) -> Iterator[str]:
    """Parts of a text, of which all but the last end with one of some characters."""
    start = 0
    for stop in range(PART, len(text), PART):
        end = max(text.rfind(mark, stop - PART, stop) for mark in marks) + 1
        if end:
            yield text[start:end]
            start = end
    yield text[start:]
