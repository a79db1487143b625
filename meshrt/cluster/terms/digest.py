"""Content digests, which compare the serialized arguments of a request and of its repetition.

Arguments that are equal under the built-in `==` have the same digest. All NaNs count as one value,
because a repetition must match its original. An `impl Eq` is ignored, because it defines no
canonical form that could be hashed.

A repetition can come from another build, whose structs have their fields in another order or have
other optional fields. A digest therefore starts with three hashes: of the required fields, of those
and the names of the optional fields, and of everything. The second does not look into optional
fields, which can contain structs. With any optional field, the *layout* of each struct type
therefore follows. If the layouts differ, only the first hash can be compared, so `field_hashes`
can add a hash for each optional field.
"""

from collections import Counter
from collections.abc import Callable
from hashlib import blake2b
from typing import Any, Final

import msgpack

from meshrt.cluster.terms import codec as terms

# The digest of a million elements takes seconds.
__mesh_preemptible__ = True

Entries = list[tuple[Any, Any]]

HASH_SIZE: Final = 16

MIN_DIGEST_SIZE: Final = 3 * HASH_SIZE
"""The bytes of the three hashes with which every digest starts."""

# A layout is a hash of a struct's name and a hash of its keys, each of this size.
_LAYOUT_PART: Final = 4

# The result of `field_hashes` has pairs of the same size, and starts with this one.
_SEPARATOR: Final = bytes(_LAYOUT_PART)

_pack: Final = msgpack.Packer().pack

# The fields of a struct for the first two hashes. An optional field has a `#` in its key.
_SELECTIONS: Final[tuple[Callable[[Entries], Entries], ...]] = (
    lambda fields: [(key, value) for key, value in fields if "#" not in key],
    lambda fields: [(key, None if "#" in key else value) for key, value in fields],
)


def content_digest(data: bytes, head: object = None) -> bytes:
    """Return the hashes of serialized arguments, and of the plain value `head`."""

    def hash_of(select: Callable[[Entries], Entries], structs: list[Entries]) -> bytes:
        return hash_value((head, _canonical(data, select, structs)))

    structs: list[Entries] = []
    complete = hash_of(list, structs)
    if all(isinstance(key, str) and "#" not in key for _, *rest in structs for key, _ in rest):
        # There is no optional field, so all selections are the same.
        return 3 * complete
    hashes = b"".join([*(hash_of(select, []) for select in _SELECTIONS), complete])
    return hashes + _layouts(structs)


def field_hashes(data: bytes) -> bytes:
    """Return a suffix for `content_digest` with a hash of the values of each optional field.

    `data` must be well-formed, and have no unknown fields. A field has a separate hash for each set
    of optional fields that enclose it, because another build may lack one of those.
    """
    # Each reduced value with its entries. The former keeps its `id` from being reused.
    maps: dict[int, tuple[object, Entries]] = {}

    def reduce_map(entries: Entries) -> object:
        is_struct = entries[0][0] == terms.STRUCT
        required = [entries[0], *sorted(_SELECTIONS[0](entries[1:]))] if is_struct else entries
        value = _reduce_value(required)
        maps[id(value)] = value, entries
        return value

    sums: Counter[frozenset[tuple[str, str]]] = Counter()
    stack = [(_unpack(data, reduce_map, _normalize_floats), b"", frozenset[tuple[str, str]]())]
    while stack:
        value, place, enclosing = stack.pop()
        entries = maps[id(value)][1] if type(value) is msgpack.ExtType else [(terms.LIST, value)]
        tag, name = entries[0]
        for label, part in _labelled_parts(entries):
            fields = enclosing
            if tag == terms.STRUCT and "#" in label:
                fields |= {(name, label)}
                # A sum does not depend on the order of fields, or on that of a map's entries.
                sums[fields] += int.from_bytes(hash_value(_normalize_floats([place, label, part])))
            if type(part) in (list, msgpack.ExtType):
                stack.append((part, hash_value((place, label)), fields))
    pairs = (
        hash_value(sorted(fields))[:_LAYOUT_PART] + (total % 2**32).to_bytes(_LAYOUT_PART)
        for fields, total in sums.items()
    )
    return b"".join([2 * _SEPARATOR, *sorted(pairs)])


def _labelled_parts(entries: Entries) -> Entries:
    """Return the parts of a value, with labels that do not depend on its representation."""
    match entries[0][0]:
        case terms.STRUCT | terms.VARIANT:
            return entries[1:]
        case terms.LIST | terms.QUEUE:
            return [*enumerate(_items_of(entries))]
        case terms.SET:
            return [(item, item) for item in _normalize_floats(_items_of(entries))]
        case terms.MAP:
            items = _normalize_floats(_items_of(entries))
            return [((items[at & ~1], at & 1), item) for at, item in enumerate(items)]
    return []


def is_same_content(first: bytes, second: bytes) -> bool:
    """Return whether two results of `content_digest` have equal arguments."""
    (layouts, fields), (other_layouts, other_fields) = _split(first), _split(second)
    is_comparable = first[: 2 * HASH_SIZE] == second[: 2 * HASH_SIZE]
    if is_comparable and _agree(layouts, other_layouts):
        return first[:MIN_DIGEST_SIZE] == second[:MIN_DIGEST_SIZE]
    return first[:HASH_SIZE] == second[:HASH_SIZE] and _agree(fields, other_fields)


def has_replaced_fields(first: bytes, second: bytes) -> bool:
    """Return whether each of two digests with `field_hashes` has a field that the other lacks."""
    (_, ours), (_, theirs) = _split(first), _split(second)
    return bool(ours.keys() - theirs.keys() and theirs.keys() - ours.keys())


def _agree(first: dict[bytes, bytes], second: dict[bytes, bytes]) -> bool:
    return all(value == second.get(key, value) for key, value in first.items())


def _layouts(structs: list[Entries]) -> bytes:
    """Return the layout of each struct type. Values of one type can differ in unknown fields."""
    keys: dict[str, set[tuple[str, ...]]] = {}
    for (_, name), *fields in structs:
        keys.setdefault(str(name), set()).add(tuple(sorted([str(key) for key, _ in fields])))
    return b"".join(
        hash_value(name)[:_LAYOUT_PART] + hash_value(sorted(keys[name]))[:_LAYOUT_PART]
        for name in sorted(keys)
    )


def _split(digest: bytes) -> tuple[dict[bytes, bytes], dict[bytes, bytes]]:
    """Return the layouts of a digest, and the hashes of its optional fields."""
    starts = range(MIN_DIGEST_SIZE, len(digest), _LAYOUT_PART)
    parts = [digest[start : start + _LAYOUT_PART] for start in starts]
    pairs = [*zip(parts[::2], parts[1::2], strict=False)]
    count = parts.index(_SEPARATOR) // 2 if _SEPARATOR in parts else len(pairs)
    return dict(pairs[:count]), dict(pairs[count + 1 :])


def _canonical(data: bytes, select: Callable[[Entries], Entries], structs: list[Entries]) -> bytes:
    """Return bytes that identify an encoded term, with the selected fields of each struct.

    The entries of each struct are appended to `structs`.
    """

    def reduce_map(entries: Entries) -> object:
        if entries and entries[0][0] == terms.STRUCT:
            structs.append(entries)
            entries = [entries[0], *sorted(select(entries[1:]))]
        return _reduce_value(entries)

    try:
        return hash_value(_unpack(data, reduce_map, _normalize_floats))
    except ValueError, TypeError:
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
            content = terms.SET, sorted(map(_pack, _items_of(entries)))
        case [(terms.MAP, _), *_]:
            items = _items_of(entries)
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


def _items_of(entries: Entries) -> list[Any]:
    """Return the items of a collection, which the encoder may have split into pieces."""
    return [item for _, piece in entries for item in piece]


def _unpack(data: bytes, map_hook: Callable[[Entries], object], list_hook: Any) -> Any:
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
