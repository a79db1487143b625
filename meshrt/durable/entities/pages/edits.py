"""The search for the pages that a new version of a collection changes.

It compares only identities, so it runs no code of the program. A version that shares its buffer or
its dict with the stored one takes time in proportion to the updates between them. Any other version
is scanned.

| New version | Search |
|---|---|
| A list or a queue on the same buffer | The two bounds, and the leaves that are not shared |
| A map or a set on the same dict | The keys that the undo links name |
| Any other | The pages whose items are near their old distance from either end |

A nested collection continues the chain at the same field or key. In a list, it continues that of
the identical item, or else of the next replaced item. A wrong match costs only writes.
"""

from bisect import bisect_left, bisect_right
from collections.abc import Generator
from itertools import chain
from operator import attrgetter, is_
from typing import Final, NamedTuple

from meshrt.durable.entities.pages.codec import ITEM_BYTES, PAGE_BYTES
from meshrt.durable.entities.pages.shapes import Collection, list_of, parts_of
from meshrt.durable.entities.pages.tree import Chain, Page
from meshrt.values.collections.list import List
from meshrt.values.collections.list_overlay import differing_slots
from meshrt.values.collections.persistent_dict import PersistentDict
from meshrt.values.collections.undo_log import ABSENT

type Work[T] = Generator[int, None, T]
"""A computation that can be paused. It yields amounts of work, in which a serialized item is 1."""

# The number of pages that a scan compares in one call into C.
_BLOCK: Final = 64
# The number of parts among which a scan seeks a page that has moved.
_WINDOW: Final = 512

_start: Final = attrgetter("start")
_parts: Final = attrgetter("parts")


class Edit(NamedTuple):
    """The `parts` that replace the pages of a chain from index `first` up to `stop`."""

    first: int
    stop: int
    parts: list[object]


def from_versions(stored: Chain, new: Collection) -> Work[list[Edit] | None]:
    """Return the edits that follow from the updates of the stored version, or None."""
    old = stored.value
    if isinstance(old, PersistentDict) and isinstance(new, PersistentDict):
        return (yield from _from_dict_versions(stored, old, new))
    old_list = list_of(old)
    new_list = list_of(new)
    if old_list is None or new_list is None:
        return None
    return _from_list_versions(stored.pages, old_list, new_list)


def _from_list_versions(pages: list[Page], old: List, new: List) -> list[Edit] | None:
    low = max(old.start, new.start)
    high = min(old.stop, new.stop)
    if low >= high or (slots := differing_slots(old.items, new.items, low, high)) is None:
        return None
    changed = {bisect_right(pages, slot, key=_start) - 1 for slot in slots}
    if new.start != old.start:
        changed.update(range(bisect_right(pages, low, key=_start)))
    if new.stop != old.stop:
        changed.update(range(bisect_left(pages, high, key=_start) - 1, len(pages)))
    edits = []
    for run in _runs(changed):
        start = pages[run.start].start if run.start else new.start
        stop = pages[run.stop].start if run.stop < len(pages) else new.stop
        edits.append(Edit(run.start, run.stop, new.items[start:stop]))
    return edits


def _from_dict_versions(
    stored: Chain, old: PersistentDict, new: PersistentDict
) -> Work[list[Edit] | None]:
    if (updates := new.updates_since(old)) is None:
        return None
    touched, appended = updates
    pages = stored.pages
    width = stored.width
    # The dict must not stay referenced during a pause, because an update would then copy it.
    values = {key: new.own_entries().get(key, ABSENT) for key in touched}
    tail = [part for key in appended for part in (key, values[key])[:width]]
    values.update(dict.fromkeys(appended, ABSENT))
    yield len(values)
    homes = dict.fromkeys(map(stored.index.get, values))
    changed = {bisect_left(pages, page.start, key=_start) for page in homes if page is not None}
    if tail:
        changed.add(len(pages) - 1)
    edits = []
    for run in _runs(changed):
        parts: list[object] = []
        for page in pages[run.start : run.stop]:
            for at in range(0, len(page.parts), width):
                if (key := page.parts[at]) not in values:
                    parts += page.parts[at : at + width]
                elif values[key] is not ABSENT:
                    parts += (key, values[key])[:width]
            yield len(page.parts) // 8
        edits.append(Edit(run.start, run.stop, parts + tail if run.stop == len(pages) else parts))
    return edits


def _runs(numbers: set[int]) -> list[range]:
    """Return the longest ranges of consecutive numbers, in ascending order."""
    runs: list[range] = []
    for number in sorted(numbers):
        start = runs.pop().start if runs and runs[-1].stop == number else number
        runs.append(range(start, number + 1))
    return runs


def by_scan(stored: Chain, new: Collection) -> Work[list[Edit]]:
    """Return the edits that keep each page whose parts occur in `new`.

    A page is sought where it would be if the items before it had only been replaced, at its former
    distance from the end, and among the next parts that no page has claimed. That covers a filter,
    a map that returns most of its items, and insertions.
    """
    pages = stored.pages
    parts = parts_of(new)
    yield len(parts) // 256
    edits: list[Edit] = []
    # The parts before `done` and the pages before `first` are settled.
    done = first = expected = 0
    remaining = sum(map(len, map(_parts, pages)))
    window: dict[int, int] | None = None
    number = next_block = 0
    while number < len(pages):
        count = 1
        old = pages[number].parts
        found = None
        if number == first >= next_block:
            next_block = min(number + _BLOCK, len(pages))
            block = [*chain.from_iterable(map(_parts, pages[number:next_block]))]
            yield len(block) // 64
            if _occurs(block, parts, done):
                count = next_block - number
                old = block
                found = done
        if found is None:
            places = (at for at in (expected, len(parts) - remaining) if at >= done)
            found = next((at for at in places if _occurs(old, parts, at)), None)
            yield 1 + len(old) // 64
        if found is None:
            if window is None:
                near = range(done, min(done + _WINDOW, len(parts)), stored.width)
                window = {id(parts[at]): at for at in reversed(near)}
                yield len(near) // 32
            if (at := window.get(id(old[0]))) is not None and _occurs(old, parts, at):
                found = at
        if found is None:
            expected += len(old)
        else:
            if found > done or first < number:
                edits.append(Edit(first, number, parts[done:found]))
            done = expected = found + len(old)
            first = number + count
            window = None
        remaining -= len(old)
        number += count
    if done < len(parts) or first < len(pages):
        edits.append(Edit(first, len(pages), parts[done:]))
    return edits


def _occurs(old: list[object], parts: list[object], at: int) -> bool:
    stop = at + len(old)
    return stop <= len(parts) and all(map(is_, old, parts[at:stop], strict=True))


def balanced(pages: list[Page], edits: list[Edit]) -> list[Edit]:
    """Extend the edits of a chain by their neighbours, so that each replaces a page and has parts.

    The first new page can then keep the id that its predecessor refers to. An edit that would leave
    less than a quarter of a page also takes the next one, unless that holds a large item.
    """
    result: list[Edit] = []
    for first, stop, parts in edits:
        _append(result, Edit(first, stop, parts))
        first, stop, parts = result.pop()
        is_incomplete = first == stop or not parts
        if stop < len(pages) and (is_incomplete or _should_merge(pages, first, stop, len(parts))):
            parts += pages[stop].parts
            stop += 1
        elif is_incomplete and first:
            first -= 1
            parts[:0] = pages[first].parts
        _append(result, Edit(first, stop, parts))
    return result


def _append(edits: list[Edit], edit: Edit) -> None:
    """Add an edit, and join it with the previous one if they are adjacent."""
    if edits and edits[-1].stop == edit.first:
        earlier = edits.pop()
        earlier.parts.extend(edit.parts)
        edit = Edit(earlier.first, edit.stop, earlier.parts)
    edits.append(edit)


def _should_merge(pages: list[Page], first: int, stop: int, count: int) -> bool:
    """Return whether `count` parts like those of the replaced pages should join the next page."""
    replaced = pages[first]
    item_size = max(replaced.size / len(replaced.parts), ITEM_BYTES)
    return count * item_size < PAGE_BYTES / 4 and pages[stop].size < 2 * PAGE_BYTES
