"""Serialization of the states, arguments and replies that entities store.

The format is the term encoding of the cluster protocol (`meshrt.node.wire.terms`). Arguments and
replies are decoded like messages. A state is written back after each change, so skipping a field
would delete it. The unknown fields of the outermost struct are therefore kept, and an unknown field
anywhere else makes the state unreadable.
"""

from __future__ import annotations

from typing import Any, NamedTuple

import msgpack

from meshrt.node.wire.messages import PidTriple, ProtocolError
from meshrt.node.wire.terms import STRUCT, TermCodec, UnknownType, is_unknown_field
from meshrt.values import TYPES, Struct
from meshrt.values.preemption_marks import preemptible_passthrough

_MAX_REASON_LENGTH = 400


class UnreadableState(Exception):
    """Stored data is corrupt, or this build cannot represent it. The message states the reason."""


class UnknownFields(NamedTuple):
    """The fields that another build has stored in a struct of type `mesh_type`.

    `entries` maps the wire name of each field to its encoded key and value.
    """

    mesh_type: str
    entries: dict[str, bytes]

    def __str__(self) -> str:
        names = ", ".join(f"`{key.partition('#')[0]}`" for key in self.entries)
        return _printable(f"fields of {self.mesh_type} that this build does not know: {names}")


class _StoredTermCodec(TermCodec):
    """A codec that raises an exception at the first unknown type.

    Decoding can run a program's `impl Hash`, where the process can be preempted. The shared codec
    must therefore not record failures in an attribute.
    """

    def on_unknown_type(self, name: str) -> None:
        raise UnknownType(name)


class _StateCodec(_StoredTermCodec):
    """A codec that never skips a field."""

    def skip_field(self, cls: type[Struct], field: str) -> None:
        raise UnknownType(f"{cls.mesh_type} with the additional field `{field}`")

    def without_unknown_fields(self, data: bytes) -> None:
        return None


def _reject_pid(triple: PidTriple) -> object:
    raise ProtocolError("a pid cannot be stored")


_TERMS = _StoredTermCodec(lambda value: None, _reject_pid)
_STATES = _StateCodec(lambda value: None, _reject_pid)


def encode_state(state: object, unknown_fields: UnknownFields | None) -> bytes:
    """Serialize a state, and append the `unknown_fields` from `decode_state` unchanged.

    Raises:
        Unsendable: The state contains a value that cannot be serialized.
        UnreadableState: The state's type cannot hold `unknown_fields`, for example after an
            upgrade to another type.
    """
    # The extra level makes a state that is nested too deeply for `decode` fail here.
    data = _STATES.pack([state])[1:]
    if unknown_fields is None:
        return data
    mesh_type, entries = unknown_fields
    if not (
        isinstance(state, Struct)
        and state.mesh_type == mesh_type
        and all(is_unknown_field(type(state), key) for key in entries)
    ):
        raise UnreadableState(f"the new state would lose {unknown_fields}")
    entry_count = len(state.mesh_fields) + 1
    return _map_header(entry_count + len(entries)) + b"".join(
        [data[len(_map_header(entry_count)) :], *entries.values()]
    )


@preemptible_passthrough
def decode_state(data: bytes) -> tuple[Any, UnknownFields | None]:
    """Return a stored state, and its unknown fields or None. Raises `UnreadableState`."""
    try:
        return decode_term(data, _STATES), None
    except UnreadableState:
        outermost = _split_struct(data)
        if outermost is None:
            raise
    cls, entries = outermost
    unknown = {key: entry for key, entry in entries.items() if is_unknown_field(cls, key)}
    declared_entries = {key: entry for key, entry in entries.items() if key not in unknown}
    try:
        state = decode_term(
            _map_header(len(declared_entries)) + b"".join(declared_entries.values()), _STATES
        )
    except UnreadableState:
        for field, key in zip(cls.mesh_fields, cls.mesh_keys, strict=True):
            try:
                if key in declared_entries:
                    # An entry is a key and a value, which this header turns into a pair.
                    decode_term(b"\x92" + declared_entries[key], _STATES)
            except UnreadableState as error:
                raise UnreadableState(f"{error}, in field `{field}` of {cls.mesh_type}") from None
        raise
    return state, UnknownFields(cls.mesh_type, unknown) if unknown else None


def encode_term(value: object) -> bytes:
    """Serialize arguments or a reply. Raises `Unsendable`, also for a pid."""
    return _TERMS.pack(value)


@preemptible_passthrough
def decode_term(data: bytes, codec: TermCodec = _TERMS) -> Any:
    """Deserialize the result of `encode_term`. Raises `UnreadableState`."""
    try:
        return codec.decode(data)
    except UnknownType as error:
        raise UnreadableState(_printable(f"this build does not know {error.name}")) from None
    except ProtocolError as error:
        raise UnreadableState(_printable(f"the stored data is corrupt ({error})")) from None


def _split_struct(data: bytes) -> tuple[type[Struct], dict[Any, bytes]] | None:
    """Return the class of an encoded struct, and its encoded entries by key.

    Return None if `data` is not exactly one struct of a known shape with distinct keys.
    """
    # The limits prevent allocations for keys that claim to be long collections.
    unpacker = msgpack.Unpacker(max_buffer_size=len(data), max_array_len=0, max_map_len=0)
    try:
        unpacker.feed(data)
        count = unpacker.read_map_header()
        start = unpacker.tell()
        cls = TYPES.get(unpacker.unpack()) if count and unpacker.unpack() == STRUCT else None
        if not isinstance(cls, type):
            return None
        entries: dict[Any, bytes] = {STRUCT: data[start : unpacker.tell()]}
        for _ in range(count - 1):
            start, key = unpacker.tell(), unpacker.unpack()
            unpacker.skip()
            entries[key] = data[start : unpacker.tell()]
    except (ValueError, TypeError, msgpack.UnpackException):
        return None
    return (cls, entries) if len(entries) == count and unpacker.tell() == len(data) else None


def _map_header(count: int) -> bytes:
    header: bytes = msgpack.Packer().pack_map_header(count)
    return header


def _printable(text: str) -> str:
    """Shorten and escape a message that contains untrusted names from the store."""
    if len(text) > _MAX_REASON_LENGTH:
        text = text[:_MAX_REASON_LENGTH] + "…"
    return text if text.isprintable() else repr(text)[1:-1]
