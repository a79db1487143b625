"""Exact comparison of storable values, which skips the parts that two versions share."""

from math import copysign
from typing import Any, Final

from meshrt.values.adt import Struct
from meshrt.values.collections.custom_keys import KeyHandle
from meshrt.values.collections.list import List
from meshrt.values.collections.list_overlay import differing_slots
from meshrt.values.collections.persistent_dict import PersistentDict
from meshrt.values.collections.queue import Queue
from meshrt.values.collections.range import Range
from meshrt.values.collections.undo_log import ABSENT
from meshrt.values.containers import container_of
from meshrt.values.decimal import Decimal
from meshrt.values.sql_strings import Blob, Typed
from meshrt.values.structural import OWN_EQUALITY

__mesh_preemptible__ = True

_EXACT: Final = frozenset({int, str, bool, bytes})

# A collection of up to this many items is compared in one pass.
_FEW: Final = 128


def is_same(old: Any, new: Any, *, ignores_unknown_fields: bool = False) -> bool:
    """Return whether no program can tell two storable values apart.

    Unlike `==`, this ignores an `impl Eq`, equates NaN with itself, and distinguishes the two
    zeros, the scales of a Decimal, and the orders of a map or a set. Two versions of a large
    collection take time in proportion to the updates between them.
    """
    pending = [(old, new)]
    while pending:
        old, new = pending.pop()
        if old is new:
            continue
        # A struct with unknown fields has a subclass, which `__class__` hides.
        cls = type(old)
        if cls is not type(new) and not (
            isinstance(old, Struct) and old.__class__ is new.__class__
        ):
            return False
        container = None if cls in _EXACT else container_of(cls)
        if container is None:
            if not _is_same_leaf(old, new):
                return False
            continue
        is_extended = cls is not old.__class__ or cls is not type(new)
        if is_extended and not (ignores_unknown_fields or has_same_unknown_fields(old, new)):
            return False
        if container.item_size:
            if len(new) > _FEW and (pairs := _deciding_pairs(old, new)) is not None:
                pending += pairs
                continue
            if len(old) != len(new):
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


def _deciding_pairs(old: Any, new: Any) -> list[tuple[Any, Any]] | None:
    """Return pairs that are all the same exactly if two large collections are, or None."""
    if isinstance(new, Queue):
        return [(old.items, new.items)]
    if isinstance(new, List):
        if len(old) != len(new):
            return None
        is_aligned = old.start == new.start
        slots = differing_slots(old.items, new.items, new.start, new.stop) if is_aligned else None
        if slots is None:
            # The last pair is compared first, and a window that has moved differs in it.
            return [(old.drop(_FEW), new.drop(_FEW)), (old.take(_FEW), new.take(_FEW))]
        return [(old.items[slot], new.items[slot]) for slot in slots]
    if (updates := reliable_updates(old, new)) is None:
        return None
    earlier, last = updates
    pairs = [(before, new.get(key, ABSENT)) for key, before in earlier.items()]
    if last and all((before is ABSENT) == (after is ABSENT) for before, after in pairs):
        # Keys have moved to the end, where they may have been before.
        pairs.append((tuple(old.last_keys(len(last))), tuple(last)))
    return pairs


def reliable_updates(
    old: PersistentDict, new: PersistentDict
) -> tuple[dict[Any, Any], list[Any]] | None:
    """Return `new.updates_since(old)`, or None if a key in it is not reliable."""
    updates = new.updates_since(old)
    return updates if updates is not None and all(map(is_reliable_key, updates[0])) else None


def is_reliable_key(key: Any) -> bool:
    """Return whether a copy of `key` is certain to find its entry, which NaN does not."""
    if key.__class__ in _EXACT:
        return True
    parts = [key]
    for part in parts:
        cls = part.__class__
        if cls in OWN_EQUALITY or cls is KeyHandle or (cls is float and part != part):
            return False
        if container := container_of(cls):
            parts += container.parts(part)
    return True


def has_same_unknown_fields(old: Struct, new: Struct) -> bool:
    """Return whether two values of one struct have the same fields of other builds."""
    return getattr(old.mesh_constructor, "data", b"") == getattr(new.mesh_constructor, "data", b"")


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
