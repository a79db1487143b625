"""Serialization of the states, arguments and replies that entities store.

The format is the term encoding of the cluster protocol (`meshrt.node.wire.terms`).
"""

from __future__ import annotations

from typing import Any

from meshrt.node.wire.messages import PidTriple, ProtocolError
from meshrt.node.wire.terms import TermCodec, UnknownType


class UnreadableState(Exception):
    """Stored data is corrupt, or this build cannot represent it. The message gives the reason."""


def _reject_pid(triple: PidTriple) -> object:
    raise ProtocolError("a pid cannot be stored")


_CODEC = TermCodec(lambda value: None, _reject_pid)


def encode_state(state: object, unknown_fields: object) -> bytes:
    """Serialize a state with the `unknown_fields` from `decode_state`. Raises `Unsendable`."""
    return _CODEC.pack(state)


def decode_state(data: bytes) -> tuple[Any, object]:
    """Return a stored state and its unknown fields, or None for those. Raises `UnreadableState`."""
    return decode_term(data), None


def encode_term(value: object, codec: TermCodec = _CODEC) -> bytes:
    """Serialize arguments or a reply. Raises `Unsendable`.

    The default codec rejects pids. Pass the node's codec to allow them.
    """
    return codec.pack(value)


def decode_term(data: bytes, codec: TermCodec = _CODEC) -> Any:
    """Deserialize the result of `encode_term`. Raises `UnreadableState`."""
    try:
        return codec.decode(data)
    except (ProtocolError, UnknownType) as error:
        raise UnreadableState(str(error)) from None
