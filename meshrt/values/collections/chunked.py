"""Bulk operations that run in chunks, so that the process can be preempted in between.

No other process can run during a call into C code, and sorting two million Ints takes a second. An
input of up to two chunks is processed in a single call.
"""

from itertools import islice
lazy from bisect import bisect_left
lazy from collections.abc import Callable, Iterable, Sequence
lazy from typing import Any

__mesh_preemptible__ = True

CHUNK_SIZE = 1 << 15
"""The number of elements in a chunk, which takes a few milliseconds to process."""

_STEP = 1 << 8


def list_in_chunks(items: Iterable[Any], length: int) -> list[Any]:
    """Return `list(items)`. `length` is the approximate number of items."""
    if length <= 2 * CHUNK_SIZE:
        return list(items)
    result: list[Any] = []
    left = iter(items)
    while piece := list(islice(left, CHUNK_SIZE)):
        result += piece
    return result


def build_dict(pairs: Iterable[tuple[Any, Any]], length: int) -> dict[Any, Any]:
    """Return `dict(pairs)`. `length` is the number of pairs."""
    return dict(pairs) if length <= 2 * CHUNK_SIZE else update_dict({}, pairs, length)


def update_dict(
    result: dict[Any, Any], pairs: Iterable[tuple[Any, Any]], length: int
) -> dict[Any, Any]:
    """Call `result.update(pairs)` and return `result`. `length` is the number of pairs."""
    left = iter(pairs)
    for _ in range(0, length, CHUNK_SIZE):
        result.update(islice(left, CHUNK_SIZE))
    return result


def dict_from_keys(keys: Sequence[Any]) -> dict[Any, None]:
    """Return `dict.fromkeys(keys)`."""
    if len(keys) <= 2 * CHUNK_SIZE:
        return dict.fromkeys(keys)
    result: dict[Any, None] = {}
    for at in range(0, len(keys), CHUNK_SIZE):
        result.update(dict.fromkeys(keys[at : at + CHUNK_SIZE]))
    return result


def join_values(text: Callable[[Any], str], values: Sequence[Any], separator: str = ", ") -> str:
    """Return `separator.join(map(text, values))`."""
    if len(values) <= 2 * CHUNK_SIZE:
        return separator.join(map(text, values))
    starts = range(0, len(values), CHUNK_SIZE)
    return separator.join(
        [separator.join(map(text, values[at : at + CHUNK_SIZE])) for at in starts]
    )


def join(strings: list[str], separator: str) -> str:
    """Return `separator.join(strings)`."""
    if len(strings) <= 2 * CHUNK_SIZE:
        return separator.join(strings)
    starts = range(0, len(strings), CHUNK_SIZE)
    return separator.join([separator.join(strings[at : at + CHUNK_SIZE]) for at in starts])


def convert_text(convert: Callable[[str], str], text: str) -> str:
    """Return `convert(text)`, for a function that converts each character independently."""
    if len(text) <= 2 * CHUNK_SIZE:
        return convert(text)
    return "".join([convert(text[at : at + CHUNK_SIZE]) for at in range(0, len(text), CHUNK_SIZE)])


def translate_text(text: str, table: dict[int, str]) -> str:
    """Return `text.translate(table)`."""
    if len(text) <= 2 * CHUNK_SIZE:
        return text.translate(table)
    return convert_text(lambda piece: piece.translate(table), text)


def stripped_start(text: str, characters: str) -> str:
    """Return `text.lstrip(characters)`."""
    if len(text) <= CHUNK_SIZE:
        return text.lstrip(characters)
    for at in range(0, len(text), CHUNK_SIZE):
        piece = text[at : at + CHUNK_SIZE]
        if rest := piece.lstrip(characters):
            return text[at + len(piece) - len(rest) :]
    return ""


def stripped_end(text: str, characters: str) -> str:
    """Return `text.rstrip(characters)`."""
    if len(text) <= CHUNK_SIZE:
        return text.rstrip(characters)
    for at in reversed(range(0, len(text), CHUNK_SIZE)):
        if rest := text[at : at + CHUNK_SIZE].rstrip(characters):
            return text[: at + len(rest)]
    return ""


def strip_text(text: str, characters: str) -> str:
    """Return `text.strip(characters)`."""
    if len(text) <= CHUNK_SIZE:
        return text.strip(characters)
    return stripped_end(stripped_start(text, characters), characters)


def sorted_in_chunks(values: Sequence[Any], key: Callable[[Any], Any] | None = None) -> list[Any]:
    """Return `sorted(values, key=key)`, for keys that Python compares natively.

    A long list uses a sample sort. Each chunk is sorted separately. Pivots sampled from the sorted
    chunks then divide the values into buckets of about one chunk each. Sorting a bucket is fast,
    because it consists of runs that are already sorted.
    """
    if len(values) <= 2 * CHUNK_SIZE:
        return sorted(values, key=key)
    runs = [
        sorted(values[at : at + CHUNK_SIZE], key=key) for at in range(0, len(values), CHUNK_SIZE)
    ]
    sample = [value for run in runs for value in run[::_STEP]]
    keys = sorted(sample if key is None else map(key, sample))
    begins = [0] * len(runs)
    result: list[Any] = []
    for bound in [*keys[CHUNK_SIZE // _STEP :: CHUNK_SIZE // _STEP], None]:
        part: list[Any] = []
        for number, run in enumerate(runs):
            begin = begins[number]
            end = len(run) if bound is None else bisect_left(run, bound, begin, key=key)
            part += run[begin:end]
            begins[number] = end
        part.sort(key=key)
        result += part
    return result
