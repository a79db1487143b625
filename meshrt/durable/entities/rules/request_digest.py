"""Request digests, which detect the reuse of an `id:` for a different request.

A digest is the content digest (`meshrt.cluster.terms.digest`) and a hash of the reply type.
For a type with `incarnation_of`, a mark and a hash of the incarnation come first.
"""

from functools import lru_cache
from typing import Final

from meshrt.cluster.terms.digest import HASH_SIZE, content_digest, hash_value, is_same_content
from meshrt.cluster.wire.statuses import REUSED_REQUEST_ID
from meshrt.durable.entities.rules.protocol import Request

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
    return _content_hashes(request) + hash_value(_reply_type(request.signature))


def mismatch(stored_digest: bytes, request: Request) -> str:
    """Return the reason why `request` cannot receive a stored reply, or "" if it can.

    Args:
        stored_digest: The digest of the first request with the same `id:`.
        request: The repetition.
    """
    if not is_same_content(stored_digest[:-HASH_SIZE], _content_hashes(request)):
        advice = "each call of a step needs its own id, such as `Workflow.idempotency_key(name)`"
        return f"{advice}, but {REUSED_REQUEST_ID}" if request.holder else REUSED_REQUEST_ID
    if stored_digest.endswith(hash_value(_reply_type(request.signature))):
        return ""
    return (
        "the request has already taken effect, but its reply cannot be returned: "
        "the id was used by a build with another reply type"
    )


def _content_hashes(request: Request) -> bytes:
    return content_digest(request.data, (request.handler, request.delay))


@lru_cache(maxsize=256)
def _reply_type(signature: str) -> str:
    """Return the reply type in a signature such as `(Int) -> Bool`, or "" if it has none."""
    return "".join(_split(signature, " -> ")[1:])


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
