"""Request digests, which detect the reuse of an `id:` for a different request.

A repetition can come from another build, whose structs have their fields in another order or have
other optional fields. A digest therefore consists of three hashes: of the required fields, of those
and the names of the optional fields, and of everything.
"""

from __future__ import annotations

from collections.abc import Callable
from hashlib import blake2b
from typing import Any, Final

import msgpack

from meshrt.entities.protocol import Request
from meshrt.node.wire.terms import MAX_ARRAY, STRUCT

_Fields = list[tuple[Any, Any]]

_SIZE: Final = 16

# The key of an optional field has a suffix that starts with `#`.
_SELECTIONS: Final[tuple[Callable[[_Fields], _Fields], ...]] = (
    lambda fields: [(key, value) for key, value in fields if "#" not in key],
    lambda fields: [(key, None if "#" in key else value) for key, value in fields],
    lambda fields: fields,
)


def request_digest(request: Request) -> bytes:
    """Return the digest of the handler, the delay and the arguments."""
    head = request.handler, request.delay
    return b"".join(_hash((head, _canonical(request.data, select))) for select in _SELECTIONS)


def is_same_request(first: bytes, second: bytes) -> bool:
    """Compare two digests. Optional fields count only if both requests have the same ones."""
    if first[: 2 * _SIZE] == second[: 2 * _SIZE]:
        return first == second
    return first[:_SIZE] == second[:_SIZE]


def _canonical(data: bytes, select: Callable[[_Fields], _Fields]) -> bytes:
    """Return bytes that identify an encoded term, with the selected fields of each struct."""

    def hash_map(entries: _Fields) -> bytes:
        if entries and entries[0][0] == STRUCT:
            entries = [entries[0], *sorted(select(entries[1:]))]
        return _hash(entries)

    try:
        term = msgpack.unpackb(
            data,
            strict_map_key=False,
            object_pairs_hook=hash_map,
            max_array_len=MAX_ARRAY,
            max_map_len=MAX_ARRAY,
            max_ext_len=0,
        )
        return _hash(term)
    except (ValueError, TypeError):
        # The owner refuses malformed arguments when it decodes them.
        return data


def _hash(value: object) -> bytes:
    return blake2b(msgpack.packb(value), digest_size=_SIZE).digest()
