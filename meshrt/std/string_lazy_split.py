"""Splitting of strings into lines, words and fields.

A long string is split in chunks, so that other processes can run in between. The `each_` functions
are lazy, for a loop that reads the result once (`meshc.optimize.lazy_split`). The whole list would
take three to ten times the memory of the string.
"""

from itertools import chain, islice
lazy from collections.abc import Iterable, Iterator

from meshrt.values.collections.chunked import convert_text, list_in_chunks, translate_text
from meshrt.values.collections.unboxed import without_head
from meshrt.values.to_string import WHITE_SPACE

__mesh_preemptible__ = True

LONG = 1 << 20
"""The length up to which a string is split in one call, which is a few per cent faster."""

PART = 1 << 16
"""The chunk size for longer strings, in characters."""

_TO_SPACES = dict.fromkeys(map(ord, WHITE_SPACE), " ")


def split_at(text: str, separator: str) -> list[str]:
    """Return `String.split` as a Python list."""
    if not separator:
        return list_in_chunks(chain([""], text, [""]), len(text))
    return text.split(separator) if len(text) <= LONG else _flatten(_pieces(text, separator))


def split_at_lines(text: str) -> list[str]:
    """Return `String.lines` as a Python list."""
    return _lines(text) if len(text) <= LONG else _flatten(map(_lines, _parts(text, "\n")))


def split_at_whitespace(text: str) -> list[str]:
    """Return `String.words` as a Python list."""
    return _words(text) if len(text) <= LONG else _flatten(map(_words, _parts(text, WHITE_SPACE)))


def replace_long(text: str, old: str, new: str) -> str:
    """Return `text.replace(old, new)`, computed in chunks."""
    if not old:
        return new + convert_text(lambda part: new.join(part) + new, text) if text else new
    return new.join([new.join(pieces) for pieces in _pieces(text, old) if pieces])


def each_split(text: str, separator: str) -> Iterable[str]:
    """Return `String.split` lazily. The separator must not be empty."""
    if len(text) <= LONG:
        return text.split(separator)
    return chain.from_iterable(_pieces(text, separator))


def each_line(text: str) -> Iterable[str]:
    """Return `String.lines` lazily."""
    if len(text) <= LONG:
        return _lines(text)
    return chain.from_iterable(map(_lines, _parts(text, "\n")))


def each_word(text: str) -> Iterable[str]:
    """Return `String.words` lazily."""
    if len(text) <= LONG:
        return _words(text)
    return chain.from_iterable(map(_words, _parts(text, WHITE_SPACE)))


def each_after(pieces: Iterable[str], count: int) -> Iterable[str]:
    """Apply `List.drop` lazily. The count must not be negative."""
    return islice(pieces, count, None)


def each_but_first(pieces: Iterable[str]) -> Iterable[str]:
    """Apply `List.tail` lazily. Panics if `pieces` is empty."""
    left = iter(pieces)
    without_head([*islice(left, 1)])
    return left


def _lines(text: str) -> list[str]:
    split_lines = text.replace("\r\n", "\n").split("\n")
    if not split_lines[-1]:
        split_lines.pop()
    return split_lines


def _words(text: str) -> list[str]:
    if "\x1c" in text or "\x1d" in text or "\x1e" in text or "\x1f" in text:
        # Python's `split` treats these characters as whitespace, and Mesh does not.
        return [word for word in translate_text(text, _TO_SPACES).split(" ") if word]
    return text.split()


def _flatten(lists: Iterable[list[str]]) -> list[str]:
    result: list[str] = []
    for strings in lists:
        result += strings
    return result


def _pieces(text: str, separator: str) -> Iterator[list[str]]:
    """Yield the fields of `text`, in lists of at most PART items."""
    start, size = 0, PART
    while True:
        # Separators may overlap, so each part starts where a field does.
        part = text[start : start + size]
        pieces = part.split(separator, PART)
        if start + size >= len(text) and len(pieces) <= PART:
            yield pieces
            return
        start += len(part) - len(pieces.pop())
        size = PART if pieces else 2 * size
        yield pieces


def _parts(text: str, marks: str) -> Iterator[str]:
    """Yield chunks of `text`, each but the last ending in one of the characters `marks`."""
    start = 0
    for stop in range(PART, len(text), PART):
        end = max(text.rfind(mark, stop - PART, stop) for mark in marks) + 1
        if end:
            yield text[start:end]
            start = end
    yield text[start:]
