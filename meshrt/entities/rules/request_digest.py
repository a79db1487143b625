"""Request digests, which detect the reuse of an `id:` for a different request.

A digest is the content digest (`meshrt.terms.digest`) and a hash of the reply type. A legacy digest
lacks that hash. For a type with `incarnation_of`, a mark and a hash of the incarnation come first.
"""

from __future__ import annotations

from functools import lru_cache
from typing import Any, Final

from meshrt.entities.rules.protocol import Request
from meshrt.node.wire.statuses import REUSED_REQUEST_ID
from meshrt.terms import codec as terms
from meshrt.terms.digest import (
    HASH_SIZE,
    LEGACY_SIZE,
    content_digest,
    hash_value,
    is_same_content,
    items_of,
    unpack,
)

_INCARNATION: Final = b"incarnation:"


def incarnation_prefix(incarnation: str) -> bytes:
    """Return the start of the stored digests of one incarnation of an entity."""
    return _INCARNATION + hash_value(incarnation)


def split_prefix(stored: bytes) -> tuple[bytes, bytes]:
    """Return the `incarnation_prefix` of a stored digest, which may be empty, and the rest."""
    size = len(_INCARNATION) + HASH_SIZE if stored.startswith(_INCARNATION) else 0
    return stored[:size], stored[size:]


def request_digest(request: Request) -> bytes:
    """Return the digest of the handler, the delay, the arguments and the reply type."""
    return _content_hashes(request, is_legacy=False) + hash_value(_reply_type(request.signature))


def mismatch(stored_digest: bytes, request: Request, stored_reply: bytes) -> str:
    """Return the reason why `request` cannot receive a stored reply, or "" if it can.

    Args:
        stored_digest: The digest of the first request with the same `id:`. It may be a legacy one.
        request: The repetition.
        stored_reply: The serialized reply to the first request.
    """
    is_legacy = len(stored_digest) == LEGACY_SIZE
    content = stored_digest if is_legacy else stored_digest[:-HASH_SIZE]
    if not is_same_content(content, _content_hashes(request, is_legacy=is_legacy)):
        advice = "each call of a step needs its own id, such as `Workflow.idempotency_key(name)`"
        return f"{advice}, but {REUSED_REQUEST_ID}" if request.holder else REUSED_REQUEST_ID
    expected = _reply_type(request.signature)
    if _fits(stored_reply, expected) if is_legacy else stored_digest.endswith(hash_value(expected)):
        return ""
    return (
        "the request has already taken effect, but its reply cannot be returned: "
        "the id was used by a build with another reply type"
    )


def _content_hashes(request: Request, *, is_legacy: bool) -> bytes:
    return content_digest(request.data, (request.handler, request.delay), is_legacy=is_legacy)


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
        pending = [(unpack(reply, dict), printed_type)]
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
        items = items_of(entries) if arguments else []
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
