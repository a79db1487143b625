"""Request digests, which detect the reuse of an `id:` for a different request.

Arguments that are equal under the built-in `==` have the same digest. All NaNs count as one value,
because a repetition must match its original. An `impl Eq` is ignored, because it defines no
canonical form that could be hashed.

A repetition can come from another build, whose structs have their fields in another order or have
other optional fields. A digest therefore starts with three hashes: of the required fields, of those
and the names of the optional fields, and of everything. The second does not look into optional
fields, which can contain structs. With any optional field, the *layout* of each struct type
therefore follows. A last hash covers the reply type.

Mesh 0.2.0 stored *legacy* digests. They have only the three hashes, and depend on the
representation of the arguments, such as the insertion order of a map.
"""

from __future__ import annotations

from collections.abc import Callable
from functools import lru_cache
from hashlib import blake2b
from typing import Any, Final

import msgpack

from meshrt.entities.rules.protocol import Request
from meshrt.node.wire.statuses import REUSED_REQUEST_ID
from meshrt.terms import codec as terms

_Entries = list[tuple[Any, Any]]

_SIZE: Final = 16
_LEGACY_SIZE: Final = 3 * _SIZE

# A layout is a hash of a struct's name and a hash of its keys, each of this size.
_LAYOUT_PART: Final = 4

_pack: Final = msgpack.Packer().pack

# The fields of a struct for the first two hashes. An optional field has a `#` in its key.
_SELECTIONS: Final[tuple[Callable[[_Entries], _Entries], ...]] = (
    lambda fields: [(key, value) for key, value in fields if "#" not in key],
    lambda fields: [(key, None if "#" in key else value) for key, value in fields],
)


def request_digest(request: Request) -> bytes:
    """Return the digest of the handler, the delay, the arguments and the reply type."""
    return _content_hashes(request, is_legacy=False) + _hash(_reply_type(request.signature))


def mismatch(stored_digest: bytes, request: Request, stored_reply: bytes) -> str:
    """Return the reason why `request` cannot receive a stored reply, or "" if it can.

    Args:
        stored_digest: The digest of the first request with the same `id:`. It may be a legacy one.
        request: The repetition.
        stored_reply: The serialized reply to the first request.
    """
    is_legacy = len(stored_digest) == _LEGACY_SIZE
    content = stored_digest if is_legacy else stored_digest[:-_SIZE]
    if not is_same_content(content, _content_hashes(request, is_legacy=is_legacy)):
        return REUSED_REQUEST_ID
    expected = _reply_type(request.signature)
    if _fits(stored_reply, expected) if is_legacy else stored_digest.endswith(_hash(expected)):
        return ""
    return (
        "the request has already taken effect, but its reply cannot be returned: "
        "the id was used by a build with another reply type"
    )


# ---------------------------------------------------------------- arguments


def content_digest(data: bytes, head: object = None, *, is_legacy: bool = False) -> bytes:
    """Return the hashes of serialized arguments, and of the plain value `head`."""

    def hash_of(select: Callable[[_Entries], _Entries], structs: list[_Entries]) -> bytes:
        return _hash((head, _canonical(data, select, structs, is_legacy)))

    structs: list[_Entries] = []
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
    has_same_fields = first[: 2 * _SIZE] == second[: 2 * _SIZE] and all(
        keys == theirs.get(name, keys) for name, keys in ours.items()
    )
    size = _LEGACY_SIZE if has_same_fields else _SIZE
    return first[:size] == second[:size]


def _layouts(structs: list[_Entries]) -> bytes:
    """Return the layout of each struct type. Values of one type can differ in unknown fields."""
    keys: dict[str, set[tuple[str, ...]]] = {}
    for (_, name), *fields in structs:
        keys.setdefault(str(name), set()).add(tuple(sorted([str(key) for key, _ in fields])))
    return b"".join(
        _hash(name)[:_LAYOUT_PART] + _hash(sorted(keys[name]))[:_LAYOUT_PART]
        for name in sorted(keys)
    )


def _split_layouts(digest: bytes) -> dict[bytes, bytes]:
    starts = range(_LEGACY_SIZE, len(digest), _LAYOUT_PART)
    parts = [digest[start : start + _LAYOUT_PART] for start in starts]
    return dict(zip(parts[::2], parts[1::2], strict=False))


def _content_hashes(request: Request, *, is_legacy: bool) -> bytes:
    return content_digest(request.data, (request.handler, request.delay), is_legacy=is_legacy)


def _canonical(
    data: bytes, select: Callable[[_Entries], _Entries], structs: list[_Entries], is_legacy: bool
) -> bytes:
    """Return bytes that identify an encoded term, with the selected fields of each struct.

    The entries of each struct are appended to `structs`.
    """

    def reduce_map(entries: _Entries) -> object:
        if entries and entries[0][0] == terms.STRUCT:
            structs.append(entries)
            entries = [entries[0], *sorted(select(entries[1:]))]
        return _hash(entries) if is_legacy else _reduce_value(entries)

    try:
        return _hash(_unpack(data, reduce_map, None if is_legacy else _normalize_floats))
    except (ValueError, TypeError):
        # The owner refuses malformed arguments when it decodes them.
        return data


def _reduce_value(entries: _Entries) -> object:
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
            content = terms.SET, sorted(map(_pack, _items(entries)))
        case [(terms.MAP, _), *_]:
            items = _items(entries)
            pairs = zip(items[::2], items[1::2], strict=True)
            content = terms.MAP, sorted(map(_pack, pairs))
        case _:
            content = [_normalize_floats([*entry]) for entry in entries]
    # A term cannot contain an extension type, so the result differs from every `Bytes` value.
    return msgpack.ExtType(0, _hash(content))


def _normalize_floats(items: list[Any]) -> list[Any]:
    """Replace -0.0 with 0.0, and every NaN with the same one."""
    if float not in map(type, items):
        return items
    return [(x + 0.0 if x == x else float("nan")) if type(x) is float else x for x in items]


def _items(entries: _Entries) -> list[Any]:
    """Return the items of a collection, which the encoder may have split into pieces."""
    return [item for _, piece in entries for item in piece]


def _unpack(data: bytes, map_hook: Callable[[_Entries], object], list_hook: Any = None) -> Any:
    return msgpack.unpackb(
        data,
        strict_map_key=False,
        object_pairs_hook=map_hook,
        list_hook=list_hook,
        max_array_len=terms.MAX_ARRAY,
        max_map_len=terms.MAX_ARRAY,
        max_ext_len=0,
    )


def _hash(value: object) -> bytes:
    return blake2b(_pack(value), digest_size=_SIZE).digest()


# ---------------------------------------------------------------- reply types

# The printed types that each msgpack primitive, or each map with a type tag, can represent.
_PRIMITIVE_TYPES: Final[dict[type, tuple[str, ...]]] = {
    type(None): ("()",),
    bool: ("Bool",),
    int: ("Int", "DateTime"),
    float: ("Float",),
    str: ("String", "Json"),
    bytes: ("Bytes",),
}
_TAGGED_TYPES: Final = {
    terms.LIST: ("List",),
    terms.MAP: ("Map",),
    terms.SET: ("Set",),
    terms.QUEUE: ("Queue",),
    terms.RANGE: ("Range",),
    terms.ATOM: ("Atom",),
    terms.DECIMAL: ("Decimal",),
    terms.SQL: ("String", "Json"),
    terms.INSTANT: ("DateTime",),
}


@lru_cache(maxsize=256)
def _reply_type(signature: str) -> str:
    """Return the reply type in a signature such as `(Int) -> Bool`, or "" if it has none."""
    return "".join(_split(signature, " -> ")[1:])


def _fits(reply: bytes, printed_type: str) -> bool:
    """Return whether a serialized reply is a value of the type. Any reply fits the type "".

    For a struct or a user-defined variant, only the name of the type is compared. The caller's
    decoder checks the declared types of its fields, but not its type arguments.
    """
    if not printed_type:
        return True
    try:
        pending = [(_unpack(reply, dict), printed_type)]
        while pending:
            parts = _typed_parts(*pending.pop())
            if parts is None:
                return False
            pending += parts
    except (ValueError, TypeError, LookupError):
        return False
    return True


def _typed_parts(term: Any, printed_type: str) -> list[tuple[Any, str]] | None:
    """Return the parts of a term with their expected types, or None if it has another type."""
    name, arguments = _parse_type(printed_type)
    if isinstance(term, list):
        return None if name else [*zip(term, arguments, strict=True)]
    if not isinstance(term, dict):
        return [] if printed_type in _PRIMITIVE_TYPES[type(term)] else None
    entries = [*term.items()]
    tag, head = entries[0]
    if tag not in (terms.STRUCT, terms.VARIANT):
        if name not in _TAGGED_TYPES[tag]:
            return None
        # The keys and values of a map alternate, as its two type arguments do.
        items = _items(entries) if arguments else []
        return [(item, arguments[at % len(arguments)]) for at, item in enumerate(items)]
    if str(head).partition("#")[0] != name:
        return None
    if name in ("Option", "Result") and 1 in term:
        return [(term[1], arguments[term[0] == "Err"])]
    return []


@lru_cache(maxsize=256)
def _parse_type(printed_type: str) -> tuple[str, list[str]]:
    """Return the name and the arguments of a type. A tuple has the name ""."""
    if printed_type.startswith("("):
        return "", _split(printed_type[1:-1], ", ")
    name, bracket, rest = printed_type.partition("<")
    return name, _split(rest[:-1], ", ") if bracket else []


def _split(text: str, separator: str) -> list[str]:
    """Split printed types at each `separator` that is outside all brackets."""
    parts: list[str] = []
    depth = 0
    for piece in text.split(separator):
        if depth:
            parts[-1] += separator + piece
        else:
            parts.append(piece)
        depth += piece.count("(") + piece.count("<") + piece.count("->")
        depth -= piece.count(")") + piece.count(">")
    return parts
