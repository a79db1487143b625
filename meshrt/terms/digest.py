"""Content digests, which compare the serialized arguments of a request and of its repetition.

Arguments that are equal under the built-in `==` have the same digest. All NaNs count as one value,
because a repetition must match its original. An `impl Eq` is ignored, because it defines no
canonical form that could be hashed.

A repetition can come from another build, whose structs have their fields in another order or have
other optional fields. A digest therefore starts with three hashes: of the required fields, of those
and the names of the optional fields, and of everything. The second does not look into optional
fields, which can contain structs. With any optional field, the *layout* of each struct type
therefore follows.

Mesh 0.2.0 stored *legacy* digests. They have only the three hashes, and depend on the
representation of the arguments, such as the insertion order of a map.
"""

from __future__ import annotations

from collections.abc import Callable
from hashlib import blake2b
from typing import Any, Final

import msgpack

from meshrt.terms import codec as terms

Entries = list[tuple[Any, Any]]

HASH_SIZE: Final = 16
LEGACY_SIZE: Final = 3 * HASH_SIZE

# A layout is a hash of a struct's name and a hash of its keys, each of this size.
_LAYOUT_PART: Final = 4

_pack: Final = msgpack.Packer().pack

# The fields of a struct for the first two hashes. An optional field has a `#` in its key.
_SELECTIONS: Final[tuple[Callable[[Entries], Entries], ...]] = (
    lambda fields: [(key, value) for key, value in fields if "#" not in key],
    lambda fields: [(key, None if "#" in key else value) for key, value in fields],
)


def content_digest(data: bytes, head: object = None, *, is_legacy: bool = False) -> bytes:
    """Return the hashes of serialized arguments, and of the plain value `head`."""

    def hash_of(select: Callable[[Entries], Entries], structs: list[Entries]) -> bytes:
        return hash_value((head, _canonical(data, select, structs, is_legacy)))

    structs: list[Entries] = []
    complete = hash_of(list, structs)
    if all(isinstance(key, str) and "#" not in key for _, *rest in structs for key, _ in rest):
        # There is no optional field, so all selections are the same.
        return 3 * complete
    hashes = b"".join([*(hash_of(select, []) for select in _SELECTIONS), complete])
    return hashes if is_legacy else hashes + _layouts(structs)


def is_same_content(first: bytes, second: bytes) -> bool:
    """Return whether two results of `content_digest` have equal arguments."""
    # Optional fields count only if both have the same ones.
    ours, theirs = _split_layouts(first), _split_layouts(second)
    has_same_fields = first[: 2 * HASH_SIZE] == second[: 2 * HASH_SIZE] and all(
        keys == theirs.get(name, keys) for name, keys in ours.items()
    )
    size = LEGACY_SIZE if has_same_fields else HASH_SIZE
    return first[:size] == second[:size]


def _layouts(structs: list[Entries]) -> bytes:
    """Return the layout of each struct type. Values of one type can differ in unknown fields."""
    keys: dict[str, set[tuple[str, ...]]] = {}
    for (_, name), *fields in structs:
        keys.setdefault(str(name), set()).add(tuple(sorted([str(key) for key, _ in fields])))
    return b"".join(
        hash_value(name)[:_LAYOUT_PART] + hash_value(sorted(keys[name]))[:_LAYOUT_PART]
        for name in sorted(keys)
    )


def _split_layouts(digest: bytes) -> dict[bytes, bytes]:
    starts = range(LEGACY_SIZE, len(digest), _LAYOUT_PART)
    parts = [digest[start : start + _LAYOUT_PART] for start in starts]
    return dict(zip(parts[::2], parts[1::2], strict=False))


def _canonical(
    data: bytes, select: Callable[[Entries], Entries], structs: list[Entries], is_legacy: bool
) -> bytes:
    """Return bytes that identify an encoded term, with the selected fields of each struct.

    The entries of each struct are appended to `structs`.
    """

    def reduce_map(entries: Entries) -> object:
        if entries and entries[0][0] == terms.STRUCT:
            structs.append(entries)
            entries = [entries[0], *sorted(select(entries[1:]))]
        return hash_value(entries) if is_legacy else _reduce_value(entries)

    try:
        return hash_value(unpack(data, reduce_map, None if is_legacy else _normalize_floats))
    except (ValueError, TypeError):
        # The owner refuses malformed arguments when it decodes them.
        return data


def _reduce_value(entries: Entries) -> object:
    """Return the canonical form of a value that is encoded as a map. Its parts have theirs."""
    content: object
    match entries:
        case [(terms.SQL, None | "")]:
            return ""
        case [(terms.SQL, [_, text])]:
            return text
        case [(terms.DECIMAL, str(digits))]:
            content = terms.DECIMAL, digits.rstrip("0").rstrip(".") if "." in digits else digits
        case [(terms.SET, _), *_]:
            content = terms.SET, sorted(map(_pack, items_of(entries)))
        case [(terms.MAP, _), *_]:
            items = items_of(entries)
            pairs = zip(items[::2], items[1::2], strict=True)
            content = terms.MAP, sorted(map(_pack, pairs))
        case _:
            content = [_normalize_floats([*entry]) for entry in entries]
    # A term cannot contain an extension type, so the result differs from every `Bytes` value.
    return msgpack.ExtType(0, hash_value(content))


def _normalize_floats(items: list[Any]) -> list[Any]:
    """Replace -0.0 with 0.0, and every NaN with the same one."""
    if float not in map(type, items):
        return items
    return [(x + 0.0 if x == x else float("nan")) if type(x) is float else x for x in items]


def items_of(entries: Entries) -> list[Any]:
    """Return the items of a collection, which the encoder may have split into pieces."""
    return [item for _, piece in entries for item in piece]


def unpack(data: bytes, map_hook: Callable[[Entries], object], list_hook: Any = None) -> Any:
    """Decode a term without its types. The hooks convert each map and each array."""
    return msgpack.unpackb(
        data,
        strict_map_key=False,
        object_pairs_hook=map_hook,
        list_hook=list_hook,
        max_array_len=terms.MAX_ARRAY,
        max_map_len=terms.MAX_ARRAY,
        max_ext_len=0,
    )


def hash_value(value: object) -> bytes:
    """Return the hash of a value that msgpack can serialize."""
    return blake2b(_pack(value), digest_size=HASH_SIZE).digest()
