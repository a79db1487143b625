"""Serialization of the states, arguments and replies that entities and workflows store.

The format is the term encoding of the cluster protocol (`meshrt.cluster.terms.codec`), without
pids.
"""

from typing import Any, Final

import msgpack

from meshrt.cluster.terms.codec import (
    KEY_PID,
    PID,
    STRUCT,
    TOO_MANY_ITEMS,
    CodecPool,
    TermCodec,
    UnknownType,
    Unsendable,
    unknown_keys_of,
)
from meshrt.cluster.terms.primitives import PidTriple, ProtocolError
from meshrt.values import TYPES, Struct
from meshrt.values.containers import container_of
from meshrt.values.panic import Panic
from meshrt.values.preemption_marks import preemptible, preemptible_passthrough
from meshrt.values.unknown_fields import EXTENDED_CLASSES

TOO_LARGE_REMEDY: Final = "Keep large data in a file or an object store, and pass on only its name"
"""The end of an error about the size of a stored value."""

LARGE_REPLY_REMEDY: Final = (
    "Return a part of the data, such as one page, or the name of a file that holds it"
)
"""The end of the error about the size of a reply, which is often a whole large collection."""

TOO_MANY_REMEDY: Final = "Pack the elements into `Bytes` or a `:data` value, such as a NumPy array"
"""The end of each error about the number of its elements."""

_MAX_REASON_LENGTH = 400
_PID_TAGS = msgpack.packb(PID), msgpack.packb(KEY_PID)


class UnreadableState(Exception):
    """Stored data is corrupt, or this build cannot represent it. The message states the reason."""


class StoredTermCodec(TermCodec):
    """A codec that raises an exception at the first unknown type.

    Decoding can run a program's `impl Hash`, where the process can be preempted. The shared codec
    must therefore not record failures in an attribute.
    """

    def __init__(self) -> None:
        super().__init__(lambda value: None, _reject_pid)

    def on_unknown_type(self, name: str) -> None:
        raise UnknownType(name)

    def unknown_entries(self, data: bytes) -> dict[str, Any]:
        """Leave out the fields with pids, which a value can have if it came in a message."""
        entries = super().unknown_entries(data)
        if not any(tag in data for tag in _PID_TAGS):
            return entries
        return {key: term for key, term in entries.items() if not _contains_pid(term)}


def _contains_pid(term: object) -> bool:
    """Return whether an undecoded term contains a pid."""
    pending = [term]
    for part in pending:
        if isinstance(part, dict):
            if PID in part or KEY_PID in part:
                return True
            pending += part.values()
        elif isinstance(part, list):
            pending += part
    return False


def _reject_pid(triple: PidTriple) -> object:
    raise ProtocolError("a pid cannot be stored")


_CODECS = CodecPool(StoredTermCodec)

encode_term: Final = _CODECS.pack
"""Serialize arguments or a reply. Raises `Unsendable`, also for a pid."""


def encode_state(state: object) -> bytes:
    """Serialize a state. Raises `Unsendable`."""
    # The extra level makes a state that is nested too deeply for `decode` fail here.
    return encode_term([state])[1:]


@preemptible_passthrough
def decode_state(data: bytes) -> Any:
    """Deserialize a state. Raises `UnreadableState`, which names the field of a struct."""
    try:
        return decode_term(data)
    except UnreadableState:
        outermost = _split_struct(data)
        if outermost is None:
            raise
        cls, entries = outermost
        for field, key in zip(cls.mesh_fields, cls.mesh_keys, strict=True):
            try:
                if key in entries:
                    # An entry is a key and a value, which this header turns into a pair.
                    decode_term(b"\x92" + entries[key])
            except UnreadableState as error:
                raise UnreadableState(f"{error}, in field `{field}` of {cls.mesh_type}") from None
        raise


@preemptible_passthrough
def decode_term(data: bytes, codecs: CodecPool = _CODECS) -> Any:
    """Deserialize the result of `encode_term`. Raises `UnreadableState`."""
    try:
        return codecs.decode(data)
    except UnknownType as error:
        raise UnreadableState(_printable(f"this build does not know {error.name}")) from None
    except ProtocolError as error:
        raise UnreadableState(_printable(f"the stored data is corrupt ({error})")) from None


def serialize(value: object, description: str, limit: int, advice: str = TOO_LARGE_REMEDY) -> bytes:
    """Serialize a value of at most `limit` bytes.

    `description` names the value in a `Panic`, and `advice` follows the error about its size.
    """
    try:
        # The decoder allows one level less than the encoder, and a journal may add `Some` or `Ok`.
        data = encode_term([[value]])[2:]
    except Unsendable as error:
        remedy = f". {TOO_MANY_REMEDY}" if error.kind == TOO_MANY_ITEMS else ""
        raise Panic(f"{description} cannot be serialized: found {error.kind}{remedy}") from None
    if len(data) > limit:
        text = f"{description} would take {len(data)} bytes, but the limit is {limit}"
        raise Panic(f"{text}. {advice}")
    return data


@preemptible
def unknown_fields_of(value: object) -> set[tuple[str, str]]:
    """Return the struct and the key of each unknown field in `value`, as in `RETIRED_FIELDS`."""
    fields: set[tuple[str, str]] = set()
    pending = [value] if EXTENDED_CLASSES else []
    while pending:
        part = pending.pop()
        if isinstance(part, Struct):
            fields.update([(part.mesh_type, key) for key in unknown_keys_of(part)])
        if container := container_of(type(part)):
            pending += container.parts(part)
    return fields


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
    except ValueError, TypeError, msgpack.UnpackException:
        return None
    return (cls, entries) if len(entries) == count and unpacker.tell() == len(data) else None


def _printable(text: str) -> str:
    """Shorten and escape a message that contains untrusted names from the store."""
    if len(text) > _MAX_REASON_LENGTH:
        text = text[:_MAX_REASON_LENGTH] + "…"
    return text if text.isprintable() else repr(text)[1:-1]
