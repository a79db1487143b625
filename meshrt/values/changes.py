"""Structural diff and patch of immutable values, which let a watch send only the changed parts.

`diff(old, new)` returns a list of changes, and `apply(old, changes)` rebuilds `new` from them. The
changes form a tree, in which an `EDIT` holds the changes of one part. If a card of a board gets a
new title, and another card is deleted, the changes are:

    [(EDIT, "cards", ((DELETE, "c2"), (EDIT, "c7", ((EDIT, "title", ((REPLACE, "Milk"),)),))))]

Changes apply in order. Those of a list have ascending indexes, so the step of each `EDIT` also
finds its part in `new`. Changes consist of tuples and Mesh values, and can be serialized as terms.
"""

from collections.abc import Iterator, Sequence
from enum import IntEnum
from itertools import compress
from math import copysign
from operator import is_not
from typing import Any, Final, Literal

from meshrt.values.adt import Struct
from meshrt.values.builtin import Some
from meshrt.values.collections.list import EMPTY_LIST, List
from meshrt.values.collections.map import Map
from meshrt.values.collections.range import Range
from meshrt.values.collections.undo_log import ABSENT
from meshrt.values.containers import container_of
from meshrt.values.decimal import Decimal
from meshrt.values.sql_strings import Blob, Typed
from meshrt.values.structural import OWN_EQUALITY

__mesh_preemptible__ = True


class Kind(IntEnum):
    """The first element of a change. The numbers are part of the cluster protocol."""

    REPLACE = 0
    """`(REPLACE, value)` replaces the whole value."""
    EDIT = 1
    """`(EDIT, step, changes)` changes one part.

    The step is the wire name of a field, a key, an index, or None for the content of a `Some`.
    """
    INSERT = 2
    """`(INSERT, key, value)` adds an entry at the end of a map."""
    DELETE = 3
    """`(DELETE, key)` removes an entry of a map."""
    SPLICE = 4
    """`(SPLICE, index, count, items)` replaces `count` items of a list with the `List` `items`."""


type Change = (
    tuple[Literal[Kind.REPLACE], Any]
    | tuple[Literal[Kind.EDIT], Any, tuple["Change", ...]]
    | tuple[Literal[Kind.INSERT], Any, Any]
    | tuple[Literal[Kind.DELETE], Any]
    | tuple[Literal[Kind.SPLICE], int, int, List]
)

# A part at this depth is replaced whole, which bounds the recursion and the nesting of the changes.
_MAX_DEPTH: Final = 32
# A collection with more changes is replaced whole, because a term cannot have a longer tuple.
_MAX_CHANGES: Final = 2048
# The number of items that one call into C compares. The process can be preempted between calls.
_MAX_STRIDE: Final = 4096

_EXACT: Final = frozenset({int, str, bool, bytes})
_DIVISIBLE: Final = (Struct, Map, List, Some)


class InapplicableChange(Exception):
    """A change is malformed or does not fit the value. The message states the reason."""


# ---------------------------------------------------------------- comparing


def is_same(old: Any, new: Any) -> bool:
    """Return whether no program can tell two storable values apart.

    Unlike `==`, this ignores an `impl Eq`, equates NaN with itself, and distinguishes the two
    zeros, the scales of a Decimal, and the orders of a map or a set.
    """
    pending = [(old, new)]
    while pending:
        old, new = pending.pop()
        if old is new:
            continue
        cls = type(old)
        if cls is not type(new):
            return False
        container = None if cls in _EXACT else container_of(cls)
        if container is None:
            if not _is_same_leaf(old, new):
                return False
            continue
        if cls is not old.__class__ and not _has_same_unknown_fields(old, new):
            return False
        if container.item_size and len(old) != len(new):
            return False
        # Two versions of a map share a dict, so they must not be read alternately.
        before, after = list(container.parts(old)), list(container.parts(new))
        if len(before) != len(after):
            return False
        for pair in zip(before, after, strict=True):
            if pair[0] is not pair[1]:
                if type(pair[0]) in _EXACT and pair[0] != pair[1]:
                    return False
                pending.append(pair)
    return True


def _is_same_leaf(old: Any, new: Any) -> bool:
    """Compare two values of one class that is not a container."""
    if isinstance(old, float):
        if old != old:
            return bool(new != new)
        return bool(old == new) and copysign(1, old) == copysign(1, new)
    if isinstance(old, Decimal):
        return bool(old.text() == new.text())
    if isinstance(old, Range):
        return bool(old.mesh_parts() == new.mesh_parts())
    if isinstance(old, Blob) and old.data != new.data:
        return False
    if isinstance(old, Typed) and old.type_name != new.type_name:
        return False
    return bool(old == new)


def _has_same_unknown_fields(old: Struct, new: Struct) -> bool:
    return getattr(old.mesh_constructor, "data", b"") == getattr(new.mesh_constructor, "data", b"")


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

    The result is empty exactly if `is_same(old, new)`, and has at most 2,048 changes. Structs,
    maps, lists and options are compared part by part, and other values are replaced whole. Shared
    parts are not visited. A map that derives from `old` by `put` and `delete` takes time in
    proportion to those updates, and any other changed collection to its length.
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
    elif isinstance(new, Some):
        changes = _edit(None, old._0, new._0, depth)
    elif isinstance(new, Struct):
        changes = _diff_struct(old, new, depth)
    else:
        changes = (
            _diff_map(old, new, depth) if isinstance(new, Map) else _diff_list(old, new, depth)
        )
        if changes and _is_wasteful(changes, len(new)):
            changes = None
    return [(Kind.REPLACE, new)] if changes is None else changes


def _edit(step: Any, old: Any, new: Any, depth: int) -> list[Change]:
    changes = _diff(old, new, depth + 1)
    return [(Kind.EDIT, step, tuple(changes))] if changes else []


def _is_wasteful(changes: list[Change], size: int) -> bool:
    """Return whether to send a collection of `size` items in place of its changes."""
    removals = sum(change[0] in (Kind.DELETE, Kind.SPLICE) for change in changes)
    return not size or len(changes) > _MAX_CHANGES or removals > 8 + size // 4


def _diff_struct(old: Struct, new: Struct, depth: int) -> list[Change] | None:
    if not _has_same_unknown_fields(old, new):
        return None
    cls = new.__class__
    fields = zip(cls.mesh_keys, cls.mesh_parts(old), cls.mesh_parts(new), strict=True)
    return [change for key, before, after in fields for change in _edit(key, before, after, depth)]


def _diff_map(old: Map, new: Map, depth: int) -> list[Change] | None:
    changes = _diff_versions(old, new, depth)
    if changes is not None:
        return changes
    old_keys, old_values = old.keys(), old.values()
    new_keys, new_values = new.keys(), new.values()
    # An insertion goes to the end, so only a prefix of the new keys can keep its entries.
    changes = []
    at = kept = 0
    while at < len(old_keys):
        if len(changes) > _MAX_CHANGES:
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
    return changes if all(_is_reliable_key(change[1]) for change in changes) else None


def _diff_versions(old: Map, new: Map, depth: int) -> list[Change] | None:
    """Compare maps by the updates between them. Return None if those do not tell the changes."""
    updates = new.updates_since(old)
    if updates is None or not new or not new.is_plain():
        return None
    earlier, last = updates
    placed = set(last)
    changes: list[Change] = []
    for key, before in earlier.items():
        if before is ABSENT:
            continue
        if key in placed or key not in new:
            changes.append((Kind.DELETE, key))
        else:
            changes += _edit(key, before, new[key], depth)
    return changes + [(Kind.INSERT, key, new[key]) for key in last]


def _is_reliable_key(key: Any) -> bool:
    """Return whether a copy of `key` is certain to find its entry, which NaN does not."""
    parts = [key]
    for part in parts:
        cls = part.__class__
        if cls in OWN_EQUALITY or (cls is float and part != part):
            return False
        if container := container_of(cls):
            parts += container.parts(part)
    return True


def _diff_list(old_list: List, new_list: List, depth: int) -> list[Change] | None:
    old, new = old_list.to_python(), new_list.to_python()
    at = new_at = _common_length(old, 0, new, 0)
    if suffix := _common_length(old[at:][::-1], 0, new[at:][::-1], 0):
        del old[-suffix:], new[-suffix:]
    changes: list[Change] = []
    while at < len(old) or new_at < len(new):
        if len(changes) > _MAX_CHANGES:
            return None
        common, removed, added = _next_match(old, at, new, new_at)
        # An item that takes the place of another one is probably an update of it.
        edited = min(removed, added)
        if edited > _MAX_CHANGES or (edited and not isinstance(new[new_at], _DIVISIBLE)):
            edited = 0
        for offset in range(edited):
            changes += _edit(new_at + offset, old[at + offset], new[new_at + offset], depth)
        if removed > edited or added > edited:
            items = List.adopt(new[new_at + edited : new_at + added])
            changes.append((Kind.SPLICE, new_at + edited, removed - edited, items))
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

    This takes time in proportion to the changes, except that a splice in the middle of a list
    copies the list. Raises `InapplicableChange`.
    """
    match changes:
        case []:
            return value
        case [(Kind.REPLACE, new)]:
            return new
        case [(Kind.EDIT, None, inner)] if isinstance(value, Some):
            return Some(apply(value._0, inner))
        case [*_] if isinstance(value, Struct):
            return _apply_to_struct(value, changes)
        case [*_] if isinstance(value, Map):
            return _apply_to_map(value, changes)
        case [*_] if isinstance(value, List):
            return _apply_to_list(value, changes)
    raise InapplicableChange(f"a change does not fit a value of type {type(value).__name__}")


def _apply_to_struct(value: Struct, changes: Sequence[Change]) -> Any:
    cls = value.__class__
    parts = list(cls.mesh_parts(value))
    for change in changes:
        match change:
            case (Kind.EDIT, key, inner) if key in cls.mesh_keys:
                at = cls.mesh_keys.index(key)
                parts[at] = apply(parts[at], inner)
            case _:
                raise InapplicableChange(f"a change fits no field of {cls.mesh_type} in this build")
    return value.mesh_constructor(*parts)


def _apply_to_map(value: Map, changes: Sequence[Change]) -> Map:
    for change in changes:
        match change:
            case (Kind.EDIT, key, inner) if key in value:
                value = value.put(key, apply(value[key], inner))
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
                done = done.concat(rest.take(at)).concat(items)
                rest = rest.drop(at + count)
            case _:
                raise InapplicableChange("a change does not fit the length of a list")
    return done.concat(rest)
