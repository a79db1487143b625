"""The `hash()` method of Mesh values: 64-bit FNV-1a (Fowler, Noll, Vo; RFC 9923).

The language defines these values, unlike the hash that dicts use (`structural_hash`). A composite
value starts with the hash of its first part, or of its tag for a variant. FNV-1a then continues
over the eight bytes of each further part's hash. Maps and sets sum the hashes of their entries,
because their equality ignores order. The traversal uses an explicit stack, so it handles any depth.

A value has the same hash in every run. A class without `mesh_parts` whose `__hash__` involves
strings therefore defines `mesh_hashed_parts`, and all values that are compared by identity have the
same hash. Only a Python object with its own `__hash__` is outside this guarantee.
"""

lazy import struct
lazy from collections.abc import Iterator
lazy from typing import Any

from meshrt.values.atom import Atom
from meshrt.values.collections.map import Map
from meshrt.values.collections.set import Set
from meshrt.values.number import wrap

__mesh_preemptible__ = True

_BASIS = 0xCBF29CE484222325
_PRIME = 0x100000001B3
_MASK = (1 << 64) - 1


def _continue(state: int, data: bytes) -> int:
    for byte in data:
        state = (state ^ byte) * _PRIME & _MASK
    return state


def _combine(state: int, part: int) -> int:
    return _continue(state, part.to_bytes(8, "little"))


def _leaf(value: Any) -> int:
    cls = value.__class__
    if cls is int:
        data = (value & _MASK).to_bytes(8, "little")
    elif cls is str:
        data = value.encode("utf-8", "surrogatepass")
    elif cls is float:
        # `-0.0` equals `0.0`, and the addition turns it into that.
        data = struct.pack("<d", value + 0.0)
    elif cls is bool:
        data = b"\1" if value else b"\0"
    elif cls is Atom:
        data = value.name.encode("utf-8", "surrogatepass")
    elif cls is bytes:
        data = value
    elif value is None or cls.__hash__ is object.__hash__ or callable(value):
        # Python would hash the address, which differs between runs.
        data = b""
    else:
        data = (hash(value) & _MASK).to_bytes(8, "little")
    return _continue(_BASIS, data)


def _parts(value: Any) -> tuple[int | None, Any] | None:
    """Return the initial state and the parts of a composite value, or None for a leaf.

    A state of None means that the hash of the first part is the initial state.
    """
    cls = value.__class__
    if cls is tuple:
        return None, value
    if cls is Map or cls is Set:
        items = value.pairs() if cls is Map else value.to_python()
        total = _BASIS
        for item in items:
            total += hash_value(item)
        return total & _MASK, ()
    parts_of = getattr(cls, "mesh_parts", None) or getattr(cls, "mesh_hashed_parts", None)
    if parts_of is None:
        return None
    tag = getattr(cls, "mesh_tag", None)
    return (None if tag is None else _leaf(tag)), parts_of(value)


def hash_value(value: Any) -> int:
    """Return `value.hash()` as a signed 64-bit Int.

    Equal values have equal hashes, including maps and sets in different orders.
    """
    # For each composite value in progress, the hash so far and the remaining parts.
    states: list[int | None] = []
    pending: list[Iterator[Any]] = []
    result: int | None = None
    current = value
    while True:
        user_hash = getattr(current.__class__, "mesh_hash", None)
        composite = None if user_hash is not None else _parts(current)
        if composite is not None:
            states.append(composite[0])
            pending.append(iter(composite[1]))
            result = None
        else:
            result = user_hash(current) & _MASK if user_hash is not None else _leaf(current)
        while True:
            if result is not None:
                if not pending:
                    return wrap(result)
                state = states[-1]
                states[-1] = result if state is None else _combine(state, result)
            try:
                current = next(pending[-1])
                break
            except StopIteration:
                pending.pop()
                state = states.pop()
                result = _BASIS if state is None else state
