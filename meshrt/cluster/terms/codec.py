"""Term serialization: Mesh values encoded as msgpack.

A msgpack **array is a tuple**, and int, float, str, bytes, bool and nil are encoded natively. Every
other value is a msgpack **map whose first key is a negative type tag**. The remaining keys are
positions or field names:

========  ===========================================================================
STRUCT    ``{-1: "Main.Rgb#x0Zq-a", "red": 1, "green": 2}``: type name, fields by name
VARIANT   ``{-2: "Option", 0: "Some", 1: value}``: type name, variant name, payload
LIST      ``{-3: [1, 2, 3]}``; past 2048 items ``{-3: [first 2048], 1: [next], …}``
MAP       ``{-4: [key, value, key, value]}``, continued in the same way
SET       ``{-5: [members]}``, continued in the same way
QUEUE     ``{-6: [items]}``, continued in the same way
RANGE     ``{-7: [start, stop]}``
ATOM      ``{-8: "ok"}``
PID       ``{-9: ["app@host:4000", creation, number]}``
DECIMAL   ``{-10: "1.50"}``
SQL       ``{-11: nil}``, ``{-11: ""}``, ``{-11: [data or type, text]}``: see `sql_strings`
INSTANT   ``{-12: microseconds}``: a DateTime with sub-millisecond precision
FUNCTION  ``{-13: [name, arity, types, result, bound]}``: only between nodes
KEY_PID   ``{-14: [service, key, ID]}``: the pid of a key of a sharded service
WIDE      ``{-18: ["U64", "42"]}``: a U64, U128 or I128
========  ===========================================================================

The name of a user-defined struct or variant has a suffix with a digest of its field types. Two
builds with different field types therefore reject each other's values, which their code could not
handle.

A field with a default or of type `Option` is *optional*. The digest excludes it, and its key has a
suffix of its own instead: `"language#Qm3x_a"`. The decoder fills in missing optional fields. It
rejects a known field with another suffix, because its type has changed.

An optional field that this build does not declare is *unknown*. The decoded value keeps it as
bytes (`meshrt.values.unknown_fields`), and the encoder writes it again. msgpack decodes a field
before its struct, so the decoder gives up when it meets such a field, sets all of them aside in a
second pass, and decodes the rest in a third.

Maps are used because msgpack processes them in one pass. The packer calls a hook only for unknown
objects and continues with its result, and the unpacker calls a hook only for maps. Extension types
would need a nested buffer and decoder at every level, which costs a microsecond per value and time
quadratic in the depth. A tuple of primitives takes one hook call to encode and is decoded entirely
in C. On CPython 3.11, `(7, 12345, "order:42")` takes about 0.3 µs each way, and each value that is
encoded as a map adds about 1 µs in total.

Input from peers is untrusted. msgpack executes no code, but it preallocates arrays from the length
in their header. Arrays are limited to 2048 items (longer collections are chunked), and msgpack
limits nesting to 1024 levels. A peer can therefore force at most 16 MiB of allocation without
sending the data. Extension types are rejected. So are integers of 2**63 and above, which msgpack
supports but Mesh does not. A byte search rules them out for almost every frame. The remaining
frames, and most long messages, are decoded with hooks that check every item.
"""

import ast
import itertools
import re
import sys
from collections.abc import Callable, Collection
from types import CodeType, FunctionType
from typing import Any, Final

import msgpack

from meshrt.cluster.terms.primitives import PidTriple, ProtocolError
from meshrt.process.core.pid import Pid
from meshrt.process.core.run_state import per_run
from meshrt.values import NONE, TYPES, Atom, Struct, Variant
from meshrt.values import call_error as call_error  # Registers the type for decoding.
from meshrt.values import db_value as db_value  # Registers the type for decoding.
from meshrt.values import frame as frame  # Registers the type for decoding.
from meshrt.values import name_error as name_error  # Registers the type for decoding.
from meshrt.values import stream_event as stream_event  # Registers the type for decoding.
from meshrt.values import workflow_error as workflow_error  # Registers the type for decoding.
from meshrt.values import workflow_state as workflow_state  # Registers the type for decoding.
from meshrt.values.adt import wire_name
from meshrt.values.calendar.civil import from_microseconds, in_range, to_microseconds
from meshrt.values.calendar.precise_instant import PreciseInstant
from meshrt.values.collections.list import List
from meshrt.values.collections.map import Map
from meshrt.values.collections.queue import Queue
from meshrt.values.collections.range import Range
from meshrt.values.collections.set import Set
from meshrt.values.decimal import Decimal, decimal_of, is_decimal
from meshrt.values.preemption_marks import preemptible, preemptible_passthrough
from meshrt.values.sql_strings import EMPTY, NULL, Blob, SqlString, Typed
from meshrt.values.structs import (  # noqa: F401 - registers the types for decoding
    bootstrap_status,
    bytes_error,
    continuity,
    form_part,
    http_client_metrics,
    http_response,
    typed_names,
    workflows,
    ws_message,
)
from meshrt.values.unknown_fields import EXTENDED_CLASSES, ExtendedConstructor
from meshrt.values.wide_integers import WIDE_INTEGERS, WideInteger

STRUCT, VARIANT, LIST, MAP, SET, QUEUE, RANGE, ATOM, PID, DECIMAL, SQL, INSTANT = range(-1, -13, -1)
FUNCTION: Final = -13
KEY_PID: Final = -14
# Paged states use the tags from -15 to -17.
WIDE: Final = -18

MAX_ARRAY: Final = 2048
"""The items of a tuple that leaves its node.

Limit (clusters, items): The sender panics.

This is the maximum of any msgpack array or map. Collections are sent in pieces.
"""
MAX_ITEMS: Final = 1_000_000
"""The items of a collection that leaves its node.

Limit (clusters, items): The sender panics.
"""
TOO_MANY_ITEMS: Final = f"a collection of more than {MAX_ITEMS} items"
MAX_NESTING: Final = 1024
"""The nesting of an encoded value that leaves its node. A collection takes two levels.

Limit (clusters, levels): The sender panics.

msgpack enforces it.
"""

MAX_ATOM: Final = 255
"""The length of an atom that leaves its node.

Limit (clusters, characters): The sender panics.
"""
MAX_ATOMS: Final = 65_536
"""The distinct atoms that a node receives from other nodes, apart from those that its own program
has.

Limit (clusters, atoms): A message with a further new atom is dropped and logged.

Atoms are never freed.
"""
INT_MAX: Final = 2**63 - 1

DISUSED_FIELDS: Final[set[tuple[str, str]]] = per_run(set())
"""The fields that builds have recorded in the store, and that no running member declares.

They have the form of `RETIRED_FIELDS`. Only a program with a bound struct maintains the set.
"""

RETIRED_FIELDS: Final[set[tuple[str, str]]] = per_run(set())
"""The optional fields that earlier builds have stored and this build has removed.

Each is the stored name of a struct and the key of a field: `("Main.Cart", "note#Qm3x_a")`. Such a
key is an unknown field even if the struct now has a field of that name with another type. The set
belongs to a run, because the next run may use another store.
"""

_MAX_PLAIN_ITEMS: Final = 65_536
"""The array items in one protocol message from a client with a token. Its encoded arguments count
as one. The node closes the connection of a client that sends more.

An item takes at least one byte, so a full frame of small messages is within this limit.
"""

Encoded = bytes | memoryview
"""Serialized data. Only long data is a view."""

# From this many bytes, a copy or a search of the whole encoding would pause the scheduler.
_LONG_DATA: Final = 1 << 20

_unpack: Callable[..., Any] = msgpack.unpackb
# Converters for instances of subclasses, such as enums, which msgpack leaves to the hook.
_EXACT: Final[dict[type, Callable[[Any], Any]]] = {
    int: int,
    float: float,
    str: str.__str__,
    bytes: bytes,
}
_LONG_TUPLE: Final = f"a tuple of more than {MAX_ARRAY} items"
_LONG_ARRAY = re.compile(rb"\xdc(?!\x08\x00)[\x08-\xff]|\xdd")
_LARGE_INT = re.compile(rb"\xcf[\x80-\xff]")


# Trigger the lazy imports now, so that data from a peer never causes an import.
decimal_of(0)


class Unsendable(Exception):
    """A value cannot be serialized. `kind` describes it with an article, as in "a function"."""

    def __init__(self, kind: str) -> None:
        super().__init__(f"cannot send {kind} to another node")
        self.kind = kind


class UnknownType(Exception):
    """A received term contains the type `name`, which this program does not define."""

    def __init__(self, name: str) -> None:
        super().__init__(f"unknown type {name}")
        self.name = name


class _NeedsSeparation(ProtocolError):
    """A term may have unknown fields, which must be set aside before it is decoded."""


class _UnknownFields(bytes):
    """The unknown fields of a struct as a msgpack map. No term from a peer decodes to this."""


class _ExtendedStruct(dict[Any, Any]):
    """The undecoded entries of a struct. Those with the `unknown_keys` are unknown fields."""

    unknown_keys: list[str]


class TermCodec:
    """The term encoder and decoder of one node. It is neither thread-safe nor reentrant.

    Args:
        to_triple: Converts a pid to a triple, and returns None for other values. It is called only
            for classes that have no other encoder.
        from_triple: Converts a received triple to a pid.
    """

    def __init__(
        self,
        to_triple: Callable[[Any], PidTriple | None],
        from_triple: Callable[[PidTriple], object],
    ) -> None:
        self.unknown: str | None = None
        """The last unknown type that the decoder encountered and replaced with None.

        Callers reset this before decoding and check it afterwards.
        """
        self._to_triple = to_triple
        self._from_triple = from_triple
        self._atoms: dict[str, Atom] = {}
        # The number of atoms that peers have created.
        self._new_atoms = 0
        self._encoders: dict[type, Callable[[Any], Any]] = {
            List: lambda value: pieces_of(LIST, value.to_python()),
            Map: _encode_map,
            Set: lambda value: pieces_of(SET, value.to_python()),
            Queue: lambda value: pieces_of(QUEUE, value.items.to_python()),
            Range: lambda value: {RANGE: [value.start, value.stop]},
            Atom: _encode_atom,
            Decimal: lambda value: {DECIMAL: value.text()},
            PreciseInstant: lambda value: {INSTANT: to_microseconds(value)},
            **dict.fromkeys(WIDE_INTEGERS.values(), _encode_wide_integer),
        }
        self._decoders: dict[Any, Callable[[list[tuple[Any, Any]]], Any]] = {
            STRUCT: self._struct,
            VARIANT: self._variant,
            LIST: lambda pairs: List.adopt(_join_pieces(pairs, MAX_ITEMS)),
            MAP: self._map,
            SET: self._set,
            QUEUE: lambda pairs: Queue(List.adopt(_join_pieces(pairs, MAX_ITEMS))),
            RANGE: _range,
            ATOM: self._known_atom,
            PID: self._pid,
            DECIMAL: _decimal,
            SQL: _sql_string,
            INSTANT: _instant,
            WIDE: _wide_integer,
        }
        self._exact_decoders: dict[type, Callable[[type, list[tuple[Any, Any]]], Any]] = {}
        self._packer = self._create_packer(autoreset=False)
        self.pack_raw: Callable[[Any], bytes] = self._create_packer(autoreset=True).pack
        """An unchecked `pack`, which may raise any exception.

        It does not check the length of lists, which matters only for results over 2048 bytes.
        """

    # ------------------------------------------------------------------- encoding

    def register_encoder(self, cls: type, encoder: Callable[[Any], Any]) -> None:
        """Encode instances of `cls` as the list or dict that `encoder` returns.

        A list must not have more than `MAX_ARRAY` items.
        """
        self._encoders[cls] = encoder

    def register_decoder(self, tag: int, decoder: Callable[[list[tuple[Any, Any]]], Any]) -> None:
        """Decode each map whose first key is `tag` by calling `decoder` with its pairs."""
        self._decoders[tag] = decoder

    def pack(self, value: object) -> bytes:
        """Serialize a value. Raises `Unsendable`.

        The runtime may pass a list instead of a tuple, if it has at most `MAX_ARRAY` items.
        """
        return bytes(self.pack_view(value))

    def pack_view(self, value: object) -> Encoded:
        """Like `pack`, but return a long result without copying it out of the packer."""
        packer = self._packer
        try:
            packer.pack(value)
            data: Encoded = packer.getbuffer()
            if len(data) < _LONG_DATA:
                data = packer.bytes()
                packer.reset()
            else:
                self._packer = self._create_packer(autoreset=False)
        except BaseException as error:
            # The next result must not start with this one, even after a `KeyboardInterrupt`.
            self._packer = self._create_packer(autoreset=False)
            if isinstance(error, ValueError):
                raise Unsendable(_refused_kind(error)) from None
            raise
        # msgpack packs a list without calling the hook. Only Python code can put one into a value.
        if len(data) > MAX_ARRAY and "meshrt.python" in sys.modules:
            # The check would copy the long strings and bytes of the value.
            is_exempt = len(data) >= _LONG_DATA and self._has_few_parts(value)
            if not is_exempt:
                _check_arrays(data)
        return data

    def _create_packer(self, *, autoreset: bool) -> Any:
        # Without `strict_types`, msgpack would write a database's NULL as an empty string.
        return msgpack.Packer(default=self._encode_other, strict_types=True, autoreset=autoreset)

    def _has_few_parts(self, value: object) -> bool:
        """Return whether a packed value has at most `MAX_ARRAY` parts, counting all levels."""
        parts: list[Any] = [value]
        for part in parts:
            cls = type(part)
            if cls is list or cls is tuple:
                parts += part
            elif cls is dict:
                parts += part.values()
            elif cls in self._encoders:
                parts.append(self._encoders[cls](part))
            if len(parts) > MAX_ARRAY:
                return False
        return True

    def _encode_other(self, value: Any) -> Any:
        cls = type(value)
        # Most messages are tuples, so avoid the call of `array_of`.
        if cls is tuple and len(value) <= MAX_ARRAY:
            return [*value]
        encoder = self._encoders.get(cls)
        if encoder is None:
            encoder = self._encoders[cls] = self._find_encoder(value)
        return encoder(value)

    def _find_encoder(self, value: Any) -> Callable[[Any], Any]:
        if isinstance(value, Struct):
            encode = _struct_encoder(value.__class__)
            if type(value) is value.__class__:
                return encode
            return lambda value: encode(value) | self.unknown_entries(value.mesh_constructor.data)
        if isinstance(value, Variant):
            return _variant_encoder(value.__class__)
        if isinstance(value, SqlString):
            return _encode_sql_string
        if isinstance(value, tuple):
            return array_of
        for base, exact in _EXACT.items():
            if isinstance(value, base) and type(value) is not base:
                return exact
        if self._to_triple(value) is None:
            raise Unsendable(kind_of(value))
        return self._encode_pid

    def unknown_entries(self, data: bytes) -> dict[str, Any]:
        """Return the entries to write for the unknown fields in an `ExtendedConstructor`."""
        entries: dict[str, Any] = _unpack(data, strict_map_key=False)
        return entries

    def _encode_pid(self, value: Any) -> dict[int, Any]:
        triple = self._to_triple(value)
        if triple is None:
            raise Unsendable(kind_of(value))
        return {PID: [triple.node, triple.creation, triple.number]}

    # ------------------------------------------------------------------- decoding

    @preemptible_passthrough
    def decode(self, data: bytes) -> Any:
        """Deserialize a value. Raises `ProtocolError` or `UnknownType`."""
        self.unknown = None
        (value,) = self.unpack(b"\x91" + data)
        if self.unknown is not None:
            raise UnknownType(self.unknown)
        return value

    @preemptible_passthrough
    def unpack(self, data: bytes | bytearray) -> Any:
        """Deserialize `data`, which must encode a tuple. Raises `ProtocolError`.

        Sets `unknown` if the tuple contains an unknown type outside the unknown fields.
        """
        # 0xCF starts an unsigned 64-bit integer, but can also occur inside other values.
        strict = b"\xcf" in data and (len(data) >= _LONG_DATA or bool(_LARGE_INT.search(data)))
        # Passing the keyword arguments as a dict would double the time for a small message.
        try:
            value = _unpack(
                data,
                use_list=False,
                strict_map_key=False,
                object_pairs_hook=self._decode_checked_map if strict else self._decode_map,
                list_hook=_checked_items if strict else None,
                ext_hook=_reject_extension,
                max_array_len=MAX_ARRAY,
                max_map_len=MAX_ARRAY,
                max_ext_len=0,
            )
        except Exception:
            # The cause may be inside an unknown field.
            pass
        else:
            if self.unknown is None:
                return value
        self.unknown = None
        return self._unpack_separated(bytes(data), strict)

    @preemptible_passthrough
    def _unpack_separated(self, data: bytes, strict: bool) -> Any:
        """Deserialize `data` without interpreting its unknown fields."""
        try:
            return _unpack(
                _replace_unknown_fields(data, _as_extension),
                use_list=False,
                strict_map_key=False,
                object_pairs_hook=self._decode_separated_map,
                list_hook=_checked_items if strict else None,
                # The first step has rejected all other extensions.
                ext_hook=lambda code, fields: _UnknownFields(fields),
            )
        except ProtocolError, UnknownType:
            raise
        except Exception as error:
            # Besides msgpack's errors, user code such as an `impl Eq` can fail on values that were
            # never type-checked.
            raise ProtocolError(f"malformed data: {error or type(error).__name__}") from None

    def split(self, data: bytes) -> list[bytes]:
        """Split an encoded array, which `unpack` has accepted, into its encoded items."""
        unpacker = msgpack.Unpacker(max_buffer_size=len(data))
        unpacker.feed(data)
        count = unpacker.read_array_header()
        ends = [unpacker.tell()]
        for _ in range(count):
            unpacker.skip()
            ends.append(unpacker.tell())
        return [data[start:end] for start, end in itertools.pairwise(ends)]

    # This takes effect only for the state of an entity, whose codec records nothing in `unknown`.
    # No other caller of `unpack` is preemptible.
    @preemptible
    def _decode_map(self, pairs: list[tuple[Any, Any]]) -> Any:
        try:
            decoder = self._decoders[pairs[0][0]]
        except IndexError, KeyError, TypeError:
            raise ProtocolError("map with an unknown type tag") from None
        return decoder(pairs)

    @preemptible
    def _decode_checked_map(self, pairs: list[tuple[Any, Any]]) -> Any:
        for pair in pairs:
            _checked_items(pair)
        return self._decode_map(pairs)

    @preemptible
    def _decode_separated_map(self, pairs: list[tuple[Any, Any]]) -> Any:
        if pairs and pairs[0][0] == ATOM:
            return self._atom(pairs)
        return self._decode_checked_map(pairs)

    def _struct(self, pairs: list[tuple[Any, Any]]) -> Any:
        name = pairs[0][1]
        if name.__class__ is not str:
            raise ProtocolError("struct without a type name")
        cls = TYPES.get(name)
        if cls is None or isinstance(cls, dict):
            return self._miss_struct(name)
        decode_exact = self._exact_decoders.get(cls)
        if decode_exact is None:
            decode_exact = self._exact_decoders[cls] = _exact_decoder(cls.mesh_keys)
        if (value := decode_exact(cls, pairs)) is not None:
            return value
        constructor: Callable[..., Any] = cls
        if pairs[-1][1].__class__ is _UnknownFields:
            constructor, pairs = ExtendedConstructor(cls, bytes(pairs[-1][1])), pairs[:-1]
        elif _unknown_keys(cls, [key for key, _ in pairs]):
            raise _NeedsSeparation("struct whose type was redefined during decoding")
        received_fields = {key: value for key, value in pairs[1:] if key.__class__ is str}
        if len(received_fields) != len(pairs) - 1:
            return self._miss_struct(name)
        parts = []
        for field, key in zip(cls.mesh_fields, cls.mesh_keys, strict=True):
            if key in received_fields:
                parts.append(received_fields.pop(key))
            elif field in cls.mesh_optional:
                parts.append(cls.mesh_defaults[field]() if field in cls.mesh_defaults else NONE)
            else:
                return self._miss_struct(name)
        for key in received_fields:
            field = key.partition("#")[0]
            if any(other.startswith(f"{field}#") for other in cls.mesh_keys):
                return self.on_unknown_type(
                    f"{cls.mesh_type} with a different type for field `{field}`"
                )
            return self._miss_struct(name)
        return constructor(*parts)

    def _variant(self, pairs: list[tuple[Any, Any]]) -> Any:
        if len(pairs) < 2:
            raise ProtocolError("variant without a name")
        type_name, name = pairs[0][1], pairs[1][1]
        if type_name.__class__ is not str or name.__class__ is not str:
            raise ProtocolError("variant without a type name")
        variants = TYPES.get(type_name)
        cls = variants.get(name) if isinstance(variants, dict) else None
        if cls is None or cls.mesh_arity != len(pairs) - 2:
            return self._miss_variant(type_name, name)
        if len(pairs) == 3:
            return cls(pairs[2][1])  # type: ignore[call-arg]
        return cls(*[value for _, value in pairs[2:]])

    def _map(self, pairs: list[tuple[Any, Any]]) -> Any:
        parts = _join_pieces(pairs, 2 * MAX_ITEMS)
        if len(parts) % 2:
            raise ProtocolError("map with a key and no value")
        halves = iter(parts)
        return self._build_hashed(Map.from_pairs, [*zip(halves, halves, strict=True)])

    def _set(self, pairs: list[tuple[Any, Any]]) -> Any:
        return self._build_hashed(Set.from_iterable, _join_pieces(pairs, MAX_ITEMS))

    def _build_hashed(self, make: Callable[[Any], Any], items: list[Any]) -> Any:
        """Build a hashed collection, and treat a failure as an unknown type.

        A user-defined `impl Hash` can fail on a value from a program that defines the type
        differently. Keys that differ only in an unknown field would be merged, which loses entries.
        """
        try:
            collection = make(items)
        except Exception as error:
            return self.on_unknown_type(f"collection whose keys cannot be hashed ({error})")
        # Keys of unknown types are all None, and have a better explanation already.
        if len(collection) != len(items) and self.unknown is None:
            return self.on_unknown_type("collection whose keys are equal in this build")
        return collection

    def _known_atom(self, pairs: list[tuple[Any, Any]]) -> Any:
        """Decode an atom, but do not create one, because it may be inside an unknown field."""
        name = pairs[0][1]
        if name in self._atoms and len(pairs) == 1:
            return self._atoms[name]
        if Atom.find(name) is None:
            raise _NeedsSeparation("new atom")
        return self._atom(pairs)

    def _atom(self, pairs: list[tuple[Any, Any]]) -> Any:
        name = pairs[0][1]
        if name.__class__ is not str or not 0 < len(name) <= MAX_ATOM or len(pairs) != 1:
            raise ProtocolError("malformed atom")
        atom = self._atoms.get(name)
        if atom is None:
            atom = Atom.find(name)
            if atom is None:
                if self._new_atoms >= MAX_ATOMS:
                    return self.on_unknown_type(f"atom :{name} (too many atoms received)")
                self._new_atoms += 1
                atom = Atom(name)
            self._atoms[name] = atom
        return atom

    def _pid(self, pairs: list[tuple[Any, Any]]) -> Any:
        return self._from_triple(triple_of(pairs[0][1]))

    def _miss_struct(self, wire: str) -> None:
        name, _, _ = wire.partition("#")
        local_type = TYPES.get(name)
        other = local_type is not None and not isinstance(local_type, dict)
        self.on_unknown_type(f"{name} with different fields" if other else name)

    def _miss_variant(self, type_name: str, wire: str) -> None:
        name, _, _ = wire.partition("#")
        variants = TYPES.get(type_name)
        other = isinstance(variants, dict) and any(
            v.mesh_stored_name == name for v in variants.values()
        )
        self.on_unknown_type(f"{type_name}.{name}{' with different fields' if other else ''}")

    def on_unknown_type(self, name: str) -> None:
        """Handle a value of the unknown type `name`, which the decoder replaces with None."""
        self.unknown = name


class PlainCodec(TermCodec):
    """A codec that decodes only primitives and tuples, which run no code and create no atoms."""

    def __init__(self) -> None:
        super().__init__(lambda _value: None, lambda triple: triple)

    def unpack(self, data: bytes | bytearray) -> Any:
        """Deserialize at most `_MAX_PLAIN_ITEMS` items. Raises `ProtocolError`."""
        room = _MAX_PLAIN_ITEMS

        def count(items: tuple[Any, ...]) -> tuple[Any, ...]:
            nonlocal room
            room -= len(items)
            if room < 0:
                raise ProtocolError(f"more than {_MAX_PLAIN_ITEMS} items")
            return _checked_items(items)

        try:
            return _unpack(
                data,
                use_list=False,
                list_hook=count,
                object_pairs_hook=_reject_map,
                ext_hook=_reject_extension,
                max_array_len=MAX_ARRAY,
                max_map_len=0,
                max_ext_len=0,
            )
        except ValueError, msgpack.UnpackException:
            raise ProtocolError("malformed data, or a value that is not plain") from None


def _reject_map(_pairs: object) -> None:
    raise ProtocolError("a value that is not plain")


class CodecPool:
    """Codecs for code that any thread can run. `create` makes a further one if all are in use.

    A codec for each thread would not do. A signal handler or a finalizer can make a call while its
    thread is serializing another one, and the arguments of both would then be mixed up.
    """

    def __init__(self, create: Callable[[], TermCodec]) -> None:
        self._create = create
        self._idle: list[TermCodec] = []

    def pack(self, value: object) -> bytes:
        """Serialize a value, like `TermCodec.pack`."""
        try:
            codec = self._idle.pop()
        except IndexError:
            codec = self._create()
        try:
            return codec.pack(value)
        finally:
            self._idle.append(codec)

    @preemptible_passthrough
    def decode(self, data: bytes) -> Any:
        """Deserialize a value, like `TermCodec.decode`."""
        try:
            codec = self._idle.pop()
        except IndexError:
            codec = self._create()
        try:
            return codec.decode(data)
        finally:
            self._idle.append(codec)


def without_unknown_fields(data: bytes) -> bytes:
    """Return a term that this OS process has encoded, without its unknown fields at any depth."""
    return _replace_unknown_fields(data, lambda name, fields: {}) if EXTENDED_CLASSES else data


def unknown_keys_of(value: Struct) -> list[str]:
    """Return the keys of the unknown fields of a struct value."""
    is_extended = type(value) is not value.__class__
    return [*_unpack(value.mesh_constructor.data, strict_map_key=False)] if is_extended else []


def _unknown_keys(cls: type[Struct], keys: Collection[Any]) -> list[str]:
    """Return those of a struct's `keys` that belong to unknown fields."""
    others = [
        key for key in keys if key.__class__ is str and "#" in key and key not in cls.mesh_keys
    ]
    if not others:
        return others
    declared = {key.partition("#")[0]: key for key in cls.mesh_keys}
    present = {key for key in cls.mesh_keys if key in keys}
    return [
        key
        for key in others
        # A key with the name of a declared field could be that field with another type.
        if (namesake := declared.get(key.partition("#")[0])) is None
        or namesake in present
        or (cls.mesh_type, key) in RETIRED_FIELDS
    ]


@preemptible_passthrough
def _replace_unknown_fields(
    data: bytes, replace: Callable[[str, dict[str, Any]], dict[Any, Any]]
) -> bytes:
    """Replace the unknown fields of each struct with other entries, in linear time.

    `replace` gets the stored name of the struct and the undecoded fields. It is not called for
    structs inside those fields. Raises `ProtocolError` or one of msgpack's errors.
    """

    @preemptible
    def split(struct: _ExtendedStruct) -> dict[Any, Any]:
        entries = dict(struct)
        fields = {key: entries.pop(key) for key in struct.unknown_keys}
        return entries | replace(entries[STRUCT].partition("#")[0], fields)

    tree = _unpack(
        data,
        strict_map_key=False,
        object_pairs_hook=_undecoded_map,
        ext_hook=_reject_extension,
        max_array_len=MAX_ARRAY,
        max_map_len=MAX_ARRAY,
        max_ext_len=0,
    )
    # The packer works from the outside in, and passes each instance of a subclass to the hook.
    replaced: bytes = msgpack.Packer(default=split, strict_types=True).pack(tree)
    return replaced


@preemptible
def _undecoded_map(pairs: list[tuple[Any, Any]]) -> dict[Any, Any]:
    entries = dict(pairs)
    if len(entries) != len(pairs):
        raise ProtocolError("map with a repeated key")
    name = pairs[0][1] if pairs and pairs[0][0] == STRUCT else None
    cls = TYPES.get(name) if name.__class__ is str else None
    if not isinstance(cls, type) or not (keys := _unknown_keys(cls, entries)):
        return entries
    # The encoder adds the optional fields that are missing, and the result must be readable.
    if len(keys) + len(cls.mesh_keys) >= MAX_ARRAY:
        raise ProtocolError("struct with too many fields")
    struct = _ExtendedStruct(entries)
    struct.unknown_keys = keys
    return struct


def _as_extension(name: str, fields: dict[str, Any]) -> dict[Any, Any]:
    return {"#": msgpack.ExtType(0, msgpack.packb(fields))}


def triple_of(fields: Any) -> PidTriple:
    """Validate a received pid and return its triple. Raises `ProtocolError`."""
    if fields.__class__ is not tuple or len(fields) < 3:
        raise ProtocolError("malformed pid")
    node, creation, number = fields[0], fields[1], fields[2]
    if (
        node.__class__ is not str
        or len(node) > 255
        or creation.__class__ is not int
        or not 0 <= creation < 2**32
        or number.__class__ is not int
        or not 0 <= number <= INT_MAX
    ):
        raise ProtocolError("malformed pid")
    return PidTriple(node, creation, number)


def array_of(items: tuple[Any, ...]) -> list[Any]:
    """Return a tuple as the list that the packer needs. Raises `Unsendable` if it is too long."""
    if len(items) > MAX_ARRAY:
        raise Unsendable(_LONG_TUPLE)
    return [*items]


def _check_arrays(data: Encoded) -> None:
    """Raise `Unsendable` if `data` contains an oversized array."""
    if isinstance(data, bytes) and not (
        (b"\xdc" in data or b"\xdd" in data) and _LONG_ARRAY.search(data)
    ):
        return
    try:
        _unpack(data, strict_map_key=False, object_pairs_hook=len, max_array_len=MAX_ARRAY)
    except ValueError:
        raise Unsendable(_LONG_TUPLE) from None


def kind_of(value: object) -> str:
    """Describe an unsendable value for the message `cannot send … to another node`."""
    if callable(value):
        return "a function"
    if value.__class__ is int:
        return "an integer beyond 64 bits"
    if isinstance(value, Pid):
        return "a pid"
    name = getattr(value, "mesh_name", None) or type(value).__name__
    return f"a value of type {name}"


def _refused_kind(error: ValueError) -> str:
    if isinstance(error, UnicodeError):
        return "a string that is not valid Unicode"
    if "recursion limit" in str(error):
        return "a value nested too deeply"
    return "a value that is too large"


def _encode_atom(value: Atom) -> dict[int, str]:
    if not 0 < len(value.name) <= MAX_ATOM:
        raise Unsendable(f"an atom of {len(value.name)} characters")
    return {ATOM: value.name}


def _struct_encoder(cls: type[Struct]) -> Callable[[Any], dict[Any, Any]]:
    head = {STRUCT: wire_name(cls.mesh_type, cls.mesh_shape)}
    return _fields_encoder(head, dict(zip(cls.mesh_keys, cls.__match_args__, strict=True)))


def _variant_encoder(cls: type[Variant]) -> Callable[[Any], dict[Any, Any]]:
    head = {VARIANT: cls.mesh_type, 0: wire_name(cls.mesh_stored_name, cls.mesh_shape)}
    if cls.mesh_arity == 0:
        return lambda value: head
    return _fields_encoder(head, dict(enumerate(cls.__match_args__, 1)))


def _fields_encoder(head: dict[int, str], slots: dict[Any, str]) -> Callable[[Any], dict[Any, Any]]:
    """Return the function `lambda value: {**head, key: value.slot, …}` for the items of `slots`.

    A dict display is three times as fast as `dict(zip(…))`.
    """
    value = ast.Name("value", ast.Load())
    display = ast.Dict(
        [ast.Constant(key) for key in (*head, *slots)],
        [
            *(ast.Constant(name) for name in head.values()),
            *(ast.Attribute(value, slot, ast.Load()) for slot in slots.values()),
        ],
    )
    return _compiled(["value"], display)


def _exact_decoder(keys: tuple[str, ...]) -> Callable[[type, list[tuple[Any, Any]]], Any]:
    """Return the function `lambda cls, pairs: cls(pairs[1][1], …)` for a struct with `keys`.

    It returns None unless the pairs after the first have exactly those keys, in order. Indexing is
    twice as fast as `zip(*pairs)`.
    """
    pairs = ast.Name("pairs")

    def part(index: int, half: int) -> ast.expr:
        return ast.Subscript(ast.Subscript(pairs, ast.Constant(index)), ast.Constant(half))

    found = [ast.Call(ast.Name("len"), [pairs]), *(part(at + 1, 0) for at in range(len(keys)))]
    result: ast.expr = ast.Call(ast.Name("cls"), [part(at + 1, 1) for at in range(len(keys))])
    expected = [ast.Constant(len(keys) + 1), *map(ast.Constant, keys)]
    tests: list[ast.expr] = [
        ast.Compare(left, [ast.Eq()], [right]) for left, right in zip(found, expected, strict=True)
    ]
    is_exact = ast.BoolOp(ast.And(), tests) if keys else tests[0]
    return _compiled(["cls", "pairs"], ast.IfExp(is_exact, result, ast.Constant(None)))


def _compiled(names: list[str], body: ast.expr) -> FunctionType:
    """Return a lambda with these parameters. An AST ensures that no name is parsed as code."""
    parameters = ast.arguments(args=[*map(ast.arg, names)])
    tree = ast.fix_missing_locations(ast.Expression(ast.Lambda(parameters, body)))
    constants = compile(tree, __file__, "eval").co_consts
    return FunctionType(
        next(constant for constant in constants if isinstance(constant, CodeType)), globals()
    )


def _encode_map(value: Map) -> dict[int, Any]:
    return pieces_of(MAP, [part for pair in value.pairs() for part in pair])


def _encode_sql_string(text: SqlString) -> dict[int, Any]:
    if isinstance(text, Blob):
        return {SQL: [text.data, str(text)]}
    if isinstance(text, Typed):
        return {SQL: [text.type_name, str(text)]}
    return {SQL: None if text is NULL else ""}


def _sql_string(pairs: list[tuple[Any, Any]]) -> str:
    match pairs[0][1]:
        case None:
            return NULL
        case "":
            return EMPTY
        case (bytes(data), str(text)):
            return Blob(data, text)
        case (str(type_name), str(text)) if type_name in Typed.TYPE_NAMES:
            return Typed(text, type_name)
    raise ProtocolError("malformed SQL value")


def pieces_of(kind: int, items: list[Any]) -> dict[int, Any]:
    """Return the term of a collection with the tag `kind`. Raises `Unsendable`."""
    count = len(items)
    if count <= MAX_ARRAY:
        return {kind: items}
    if count > (2 * MAX_ITEMS if kind == MAP else MAX_ITEMS):
        raise Unsendable(TOO_MANY_ITEMS)
    pieces = {at // MAX_ARRAY: items[at : at + MAX_ARRAY] for at in range(0, count, MAX_ARRAY)}
    return {kind: pieces.pop(0)} | pieces


def _join_pieces(pairs: list[tuple[Any, Any]], limit: int) -> list[Any]:
    items: list[Any] = []
    for _, piece in pairs:
        if piece.__class__ is not tuple:
            raise ProtocolError("malformed collection")
        items += piece
    if len(items) > limit:
        raise ProtocolError(f"collection of more than {MAX_ITEMS} items")
    return items


def _range(pairs: list[tuple[Any, Any]]) -> Range:
    bounds = pairs[0][1]
    if (
        bounds.__class__ is not tuple
        or len(bounds) != 2
        or bounds[0].__class__ is not int
        or bounds[1].__class__ is not int
    ):
        raise ProtocolError("malformed range")
    return Range(*bounds)


def _decimal(pairs: list[tuple[Any, Any]]) -> Decimal:
    digits = pairs[0][1]
    if digits.__class__ is not str or not is_decimal(digits):
        raise ProtocolError("malformed decimal")
    return decimal_of(digits)


def _encode_wide_integer(value: WideInteger) -> dict[int, list[str]]:
    return {WIDE: [value.__class__.__name__, str(value)]}


def _wide_integer(pairs: list[tuple[Any, Any]]) -> WideInteger:
    match pairs:
        case [(_, (str(name), str(digits)))] if name in WIDE_INTEGERS:
            value = WIDE_INTEGERS[name].parse(digits)
            # Digests of terms rely on each number having only one form.
            if value is not None and str(value) == digits:
                return value
    raise ProtocolError("malformed wide integer")


def _instant(pairs: list[tuple[Any, Any]]) -> object:
    count = pairs[0][1]
    if count.__class__ is not int or not in_range(instant := from_microseconds(count)):
        raise ProtocolError("malformed instant")
    return instant


def _checked_items(items: tuple[Any, ...]) -> tuple[Any, ...]:
    for item in items:
        if item.__class__ is int and item > INT_MAX:
            raise ProtocolError("integer beyond 64 bits")
    return items


def _reject_extension(code: int, data: bytes) -> Any:
    raise ProtocolError("extension type in a term")
