"""Structural diff and patch of immutable values, which let a watch send only the changed parts.

`diff(old, new)` returns a list of changes, and `apply(old, changes)` rebuilds `new` from them. The
changes form a tree, in which an `EDIT` holds the changes of one part. If a card of a board gets a
new title, and another card is deleted, the changes are:

    [(EDIT, "cards", ((DELETE, "c2"), (EDIT, "c7", ((EDIT, "title", ((REPLACE, "Milk"),)),))))]

Changes apply in order. Those of a list have ascending indexes, so the step of each `EDIT` also
finds its part in `new`. Changes consist of tuples and Mesh values, and can be serialized as terms.

Identical parts are skipped. The changed items of a collection are found in one of three ways:

* Two lists or queues on one buffer differ at their bounds, and in the slots that `differing_slots`
  finds. A window that moves by one item thus costs a splice at each end.
* For two versions of one map or set, `updates_since` follows the undo links. The old version is not
  read, so the dict stays with the new one.
* Any others are scanned for common runs of items. That also happens when a collection moves to a
  new buffer or dict, whose cost is amortized.

`apply` uses the ordinary operations, so its results are versions of each other too. A collection
with too many changes is replaced whole (`_is_wasteful`).
"""

from collections.abc import Iterator, Sequence
from enum import IntEnum
from itertools import batched, compress
from operator import is_not
from typing import Any, Final, Literal

from meshrt.values.adt import Struct, Variant
from meshrt.values.builtin import Some
from meshrt.values.collections.list import EMPTY_LIST, List
from meshrt.values.collections.list_overlay import differing_slots
from meshrt.values.collections.persistent_dict import PersistentDict
from meshrt.values.collections.queue import Queue
from meshrt.values.collections.undo_log import ABSENT
from meshrt.values.sameness import (
    has_same_unknown_fields,
    is_reliable_key,
    is_same,
    reliable_updates,
)

__mesh_preemptible__ = True


class Kind(IntEnum):
    """The first element of a change. The numbers are part of the cluster protocol."""

    REPLACE = 0
    """`(REPLACE, value)` replaces the whole value."""
    EDIT = 1
    """`(EDIT, step, changes)` changes one part.

    The step is the wire name of a field, a key, an index, or None for the content of a `Some`.
    Consecutive changes can have the same step.
    """
    INSERT = 2
    """`(INSERT, key, value)` adds an entry at the end of a map, or of a set with None."""
    DELETE = 3
    """`(DELETE, key)` removes an entry of a map or a set."""
    SPLICE = 4
    """`(SPLICE, index, count, items)` replaces `count` items of a list or a queue with a `List`."""


type Change = (
    tuple[Literal[Kind.REPLACE], Any]
    | tuple[Literal[Kind.EDIT], Any, tuple["Change", ...]]
    | tuple[Literal[Kind.INSERT], Any, Any]
    | tuple[Literal[Kind.DELETE], Any]
    | tuple[Literal[Kind.SPLICE], int, int, List]
)

# A part at this depth is replaced whole, which bounds the recursion and the nesting of the changes.
_MAX_DEPTH: Final = 32
# The most changes in one `EDIT`, because a term cannot have a longer tuple.
_MAX_CHANGES: Final = 2048
# Changed slots of a list that are closer than this are compared together, which finds shifts.
_NEAR: Final = 32
# The number of items that one call into C compares. The process can be preempted between calls.
_MAX_STRIDE: Final = 4096

_DIVISIBLE: Final = (Struct, Variant, tuple, PersistentDict, List, Queue)


class InapplicableChange(Exception):
    """A change is malformed or does not fit the value. The message states the reason."""


# ---------------------------------------------------------------- comparing


def _unshared(old: list[Any], start: int, new: list[Any], new_start: int) -> Iterator[int]:
    """Yield each offset from the two starts at which the lists have different objects."""
    limit = min(len(old) - start, len(new) - new_start)
    done, stride = 0, 4
    while done < limit:
        stop = done + stride
        differs = map(
            is_not,
            old[start + done : start + stop],
            new[new_start + done : new_start + stop],
            strict=False,
        )
        yield from compress(range(done, stop), differs)
        done, stride = stop, min(4 * stride, _MAX_STRIDE)


def _common_length(old: list[Any], start: int, new: list[Any], new_start: int) -> int:
    """Return the number of consecutive items from the two starts that are the same."""
    for offset in _unshared(old, start, new, new_start):
        if not is_same(old[start + offset], new[new_start + offset]):
            return offset
    return max(0, min(len(old) - start, len(new) - new_start))


# ---------------------------------------------------------------- diff


def diff(old: Any, new: Any) -> list[Change]:
    """Return the changes that turn `old` into `new`, a storable value of the same type.

    The result is empty exactly if `is_same(old, new)`. Containers are compared part by part, and
    shared parts are not visited. A collection takes time in proportion to its updates if it is a
    version of the old one: it shares the buffer of a list, or the dict of a map or a set. Any other
    changed collection takes time in proportion to its length.
    """
    return _diff(old, new, 0)


def _diff(old: Any, new: Any, depth: int) -> list[Change]:
    if old is new:
        return []
    changes: list[Change] | None
    if old.__class__ is not new.__class__:
        changes = None
    elif depth == _MAX_DEPTH or not isinstance(new, _DIVISIBLE):
        changes = [] if is_same(old, new) else None
    elif isinstance(new, Queue):
        return [
            (Kind.REPLACE, new) if change[0] is Kind.REPLACE else change
            for change in _diff(old.items, new.items, depth)
        ]
    elif isinstance(new, List | PersistentDict):
        changes = (
            _diff_list(old, new, depth) if isinstance(new, List) else _diff_map(old, new, depth)
        )
        removals = sum(change[0] in (Kind.DELETE, Kind.SPLICE) for change in changes or ())
        # A window of equal items can move without a change, and so can the last key of a map.
        if removals and is_same(old, new):
            return []
        if changes and _is_wasteful(len(changes), removals, len(new)):
            changes = None
    else:
        changes = _diff_fields(old, new, depth)
    return [(Kind.REPLACE, new)] if changes is None else changes


def _edit(step: Any, old: Any, new: Any, depth: int) -> list[Change]:
    if old is new:
        return []
    batches = batched(_diff(old, new, depth + 1), _MAX_CHANGES, strict=False)
    return [(Kind.EDIT, step, changes) for changes in batches]


def _is_wasteful(count: int, removals: int, size: int) -> bool:
    """Return whether to send a collection of `size` items in place of `count` changes."""
    return not size or count > _most_changes(size) or removals > 8 + size // 4


def _most_changes(size: int) -> int:
    return max(_MAX_CHANGES, size // 4)


def _fields(value: Any) -> tuple[Sequence[Any], Sequence[Any]]:
    """Return the steps and the parts of a struct, a variant or a tuple."""
    parts = value if isinstance(value, tuple) else value.__class__.mesh_parts(value)
    if isinstance(value, Struct):
        return value.mesh_keys, parts
    return (None,) if isinstance(value, Some) else range(len(parts)), parts


def _diff_fields(old: Any, new: Any, depth: int) -> list[Change] | None:
    (steps, before), (_, after) = _fields(old), _fields(new)
    if len(before) != len(after):
        return None
    if isinstance(new, Struct) and not has_same_unknown_fields(old, new):
        return None
    fields = zip(steps, before, after, strict=True)
    return [change for step, one, other in fields for change in _edit(step, one, other, depth)]


def _diff_map(old: PersistentDict, new: PersistentDict, depth: int) -> list[Change] | None:
    if (updates := reliable_updates(old, new)) is not None:
        return _diff_versions(new, *updates, depth)
    old_keys, old_values = old.keys(), old.values()
    new_keys, new_values = new.keys(), new.values()
    # An insertion goes to the end, so only a prefix of the new keys can keep its entries.
    changes: list[Change] = []
    at = kept = 0
    while at < len(old_keys):
        if len(changes) > _most_changes(len(new_keys)):
            return None
        if length := _common_length(old_keys, at, new_keys, kept):
            before, after = old_values[at : at + length], new_values[kept : kept + length]
            for offset in _unshared(before, 0, after, 0):
                changes += _edit(new_keys[kept + offset], before[offset], after[offset], depth)
            at, kept = at + length, kept + length
        else:
            changes.append((Kind.DELETE, old_keys[at]))
            at += 1
    if changes and not kept:
        return None
    for key, value in zip(new_keys[kept:], new_values[kept:], strict=True):
        changes.append((Kind.INSERT, key, value))
    return changes if all(is_reliable_key(change[1]) for change in changes) else None


def _diff_versions(
    new: PersistentDict, earlier: dict[Any, Any], last: list[Any], depth: int
) -> list[Change]:
    """Return the changes for the result of `updates_since`."""
    placed = set(last)
    changes: list[Change] = []
    for key, before in earlier.items():
        if before is ABSENT:
            continue
        if key in placed or key not in new:
            changes.append((Kind.DELETE, key))
        else:
            changes += _edit(key, before, new.get(key), depth)
    return changes + [(Kind.INSERT, key, new.get(key)) for key in last]


def _diff_list(old: List, new: List, depth: int) -> list[Change] | None:
    changes: list[Change] = []
    limit = _most_changes(len(new))
    for index, before, after in _unshared_ranges(old, new):
        found = _diff_items(before, after, index, limit - len(changes), depth)
        if found is None:
            return None
        changes += found
    return changes


def _unshared_ranges(old: List, new: List) -> Iterator[tuple[int, list[Any], list[Any]]]:
    """Yield each range that may differ: its index in `new`, and its items in both lists."""
    low, high = max(old.start, new.start), min(old.stop, new.stop)
    slots = differing_slots(old.items, new.items, low, high) if low < high else None
    old_start, start = old.start, new.start
    if slots is not None:
        stop = low
        for slot in (*slots, high):
            if slot - stop > _NEAR:
                yield start - new.start, old.items[old_start:stop], new.items[start:stop]
                old_start = start = slot
            stop = slot + 1
    yield start - new.start, old.items[old_start : old.stop], new.items[start : new.stop]


def _diff_items(
    old: list[Any], new: list[Any], index: int, limit: int, depth: int
) -> list[Change] | None:
    """Return the changes of a range that starts at `index`, or None if they exceed `limit`."""
    at = new_at = _common_length(old, 0, new, 0)
    if suffix := _common_length(old[at:][::-1], 0, new[at:][::-1], 0):
        del old[-suffix:], new[-suffix:]
    changes: list[Change] = []
    while at < len(old) or new_at < len(new):
        if len(changes) > limit:
            return None
        common, removed, added = _next_match(old, at, new, new_at)
        # An item that takes the place of another one is probably an update of it.
        edited = min(removed, added)
        if edited > limit or (edited and not isinstance(new[new_at], _DIVISIBLE)):
            edited = 0
        for offset in range(edited):
            changes += _edit(index + new_at + offset, old[at + offset], new[new_at + offset], depth)
        if removed > edited or added > edited:
            items = List.adopt(new[new_at + edited : new_at + added])
            changes.append((Kind.SPLICE, index + new_at + edited, removed - edited, items))
        at, new_at = at + removed + common, new_at + added + common
    return changes


def _next_match(old: list[Any], at: int, new: list[Any], new_at: int) -> tuple[int, int, int]:
    """Find the nearest common run after a difference. Return its length and its two offsets.

    The search assumes that items were only removed, only added, or only replaced. It therefore
    takes linear time, unlike a search for the shortest edit script.
    """
    old_left, new_left = len(old) - at, len(new) - new_at
    for distance in range(1, max(old_left, new_left) if old_left and new_left else 0):
        matches = [
            (_common_length(old, at + removed, new, new_at + added), removed, added)
            for removed, added in ((distance, distance), (distance, 0), (0, distance))
            if removed < old_left
            and added < new_left
            and is_same(old[at + removed], new[new_at + added])
        ]
        if matches:
            return max(matches)
    return 0, old_left, new_left


# ---------------------------------------------------------------- apply


def apply(value: Any, changes: Sequence[Change]) -> Any:
    """Return `value` with the result of `diff` applied. Unchanged parts are shared.

    This takes time in proportion to the changes, except that an insertion or a removal within a
    list copies the list. Raises `InapplicableChange`.
    """
    match changes:
        case []:
            return value
        case [(Kind.REPLACE, new)]:
            return new
        case [*_] if isinstance(value, PersistentDict):
            return _apply_to_map(value, changes)
        case [*_] if isinstance(value, List):
            return _apply_to_list(value, changes)
        case [*_] if isinstance(value, Queue):
            return Queue(_apply_to_list(value.items, changes))
        case [*_] if isinstance(value, _DIVISIBLE):
            return _apply_to_fields(value, changes)
    raise InapplicableChange(f"a change does not fit a value of type {type(value).__name__}")


def _apply_to_fields(value: Any, changes: Sequence[Change]) -> Any:
    steps, (*parts,) = _fields(value)
    for change in changes:
        match change:
            case (Kind.EDIT, step, inner) if step in steps:
                at = steps.index(step)
                parts[at] = apply(parts[at], inner)
            case _:
                name = value.__class__.__name__
                raise InapplicableChange(f"a change fits no field of {name} in this build")
    if isinstance(value, tuple):
        return tuple(parts)
    return (value.mesh_constructor if isinstance(value, Struct) else value.__class__)(*parts)


def _apply_to_map(value: PersistentDict, changes: Sequence[Change]) -> PersistentDict:
    for change in changes:
        match change:
            case (Kind.EDIT, key, inner) if key in value:
                value = value.put(key, apply(value.get(key), inner))
            case (Kind.INSERT, key, item) if key not in value:
                value = value.put(key, item)
            case (Kind.DELETE, key) if key in value:
                value = value.delete(key)
            case _:
                raise InapplicableChange("a change does not fit the keys of a map")
    return value


def _apply_to_list(rest: List, changes: Sequence[Change]) -> List:
    # Items move from `rest` to `done` only once, however many splices there are.
    done = EMPTY_LIST
    for change in changes:
        match change:
            case (Kind.EDIT, int(index), inner) if 0 <= (at := index - len(done)) < len(rest):
                rest = rest.with_item(at, apply(rest[at], inner))
            case (Kind.SPLICE, int(index), int(count), List() as items) if (
                0 <= (at := index - len(done)) <= at + count <= len(rest)
            ):
                if count == len(items) and count * _NEAR < at:
                    # A few writes cost less than a copy of the items before them.
                    for offset, item in enumerate(items):
                        rest = rest.with_item(at + offset, item)
                else:
                    done = done.concat(rest.take(at)).concat(items)
                    rest = rest.drop(at + count)
            case _:
                raise InapplicableChange("a change does not fit the length of a list")
    return done.concat(rest)
