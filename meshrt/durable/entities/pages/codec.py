"""The serialization of the parts of roots and pages.

An attempt to serialize a value gives up after a number of items, so a test whether a value is small
never takes long. The encoder runs no code of the program, and only the scheduler's thread uses it.

`PAGE_BYTES` has not been tuned: no other size of a page has been measured.
"""

from collections.abc import Callable, Sized
from typing import Any, Final

from meshrt.cluster.terms.codec import (
    LIST,
    MAP,
    MAX_ITEMS,
    QUEUE,
    SET,
    CodecPool,
    Unsendable,
    pieces_of,
)
from meshrt.cluster.terms.stored import StoredTermCodec, decode_term
from meshrt.durable.entities.pages.raw import RawCollection, RawRecord
from meshrt.durable.entities.pages.terms import PAGE, REFERENCE, ROOT, Reference
from meshrt.values.collections.custom_keys import KeyHandle
from meshrt.values.collections.list import List
from meshrt.values.collections.map import Map
from meshrt.values.collections.queue import Queue
from meshrt.values.collections.set import Set
from meshrt.values.preemption_marks import preemptible_passthrough
from meshrt.values.unknown_fields import ExtendedConstructor

KINDS: Final[dict[type, int]] = {List: LIST, Map: MAP, Set: SET, Queue: QUEUE}
"""The tag of each collection that can have pages."""

PAGE_BYTES: Final = 1280
"""The bytes at which a page is closed."""

ITEM_BYTES: Final = 8
"""The bytes that an item takes at least when a page is filled."""

PAGE_ITEMS: Final = PAGE_BYTES // ITEM_BYTES

GROWTH: Final = 1.5
"""The factor by which a page can grow before it is split."""

SMALL_BYTES: Final = 8192
"""The size up to which a state has no pages, unless it has more than `_SMALL_ITEMS` items."""

_SMALL_ITEMS: Final = 2048


class _NoRoom(Exception):
    """The collections of a value have more items than the encoder has room for."""


class _PageCodec(StoredTermCodec):
    """A codec for terms with references. It counts `room` down by the items that it encodes."""

    def __init__(self) -> None:
        super().__init__()
        self.room = 0
        for cls in KINDS:
            self.register_encoder(cls, self._counting(self._encoders[cls]))
        self.register_encoder(
            RawCollection, self._counting(lambda raw: pieces_of(raw.kind, raw.parts()))
        )
        self.register_encoder(RawRecord, lambda raw: raw.with_parts(*raw.parts()).entries)
        self.register_encoder(ExtendedConstructor, lambda fields: self.unknown_entries(fields.data))
        self.register_encoder(KeyHandle, lambda token: self._encode_other(token.key))
        self.register_encoder(Reference, lambda value: {REFERENCE: [value.kind, value.first]})
        self.register_decoder(REFERENCE, lambda pairs: Reference(*pairs[0][1]))
        self.register_decoder(ROOT, lambda pairs: pairs[1][1])
        self.register_decoder(PAGE, lambda pairs: (pairs[1][1], pairs[2][1]))

    def _counting[T: Sized](self, encode: Callable[[T], object]) -> Callable[[T], object]:
        def encode_if_room(value: T) -> object:
            self.room -= len(value)
            if self.room < 0:
                raise _NoRoom
            return encode(value)

        return encode_if_room

    def unknown_entries(self, data: bytes) -> dict[str, Any]:
        """Count the fields by their size, because their items are not visible."""
        self.room -= len(data) // ITEM_BYTES
        if self.room < 0:
            raise _NoRoom
        return super().unknown_entries(data)


_ENCODER: Final = _PageCodec()
_DECODERS: Final = CodecPool(_PageCodec)


def encode_small(state: object) -> bytes | None:
    """Return the result of `encode_state`, or None if it needs pages. Raises `Unsendable`."""
    _ENCODER.room = _SMALL_ITEMS
    try:
        data = _ENCODER.pack([state])
    except _NoRoom:
        return None
    return data[1:] if len(data) <= SMALL_BYTES + 1 else None


def encode_undivided(value: object) -> bytes | None:
    """Serialize a value that fits into a page or has no items. Raises `Unsendable`.

    Return None for any other value, whose collections may need pages.
    """
    data = _encode_item(value, PAGE_ITEMS)
    return data if data and (len(data) <= PAGE_BYTES or _ENCODER.room == PAGE_ITEMS) else None


def encode_page(parts: list[object], count: int) -> bytes | None:
    """Serialize the parts of `count` items as an array, if they fit into one grown page.

    Raises `Unsendable`.
    """
    if count > GROWTH * PAGE_ITEMS:
        return None
    data = _encode_item(parts, PAGE_BYTES)
    return data if data and len(data) <= GROWTH * PAGE_BYTES else None


def encode_whole(value: object) -> bytes:
    """Serialize a value without dividing it. Raises `Unsendable`."""
    if (data := _encode_item(value, MAX_ITEMS)) is None:
        raise Unsendable(f"a part that cannot be divided and has more than {MAX_ITEMS} items")
    return data


def _encode_item(value: object, room: int) -> bytes | None:
    _ENCODER.room = room
    try:
        # The decoder meets an item at this depth, and limits the nesting.
        return _ENCODER.pack([[[value]]])[3:]
    except _NoRoom:
        return None


def unknown_fields(constructor: ExtendedConstructor) -> dict[str, object]:
    """Return the undecoded fields that a struct from `constructor` is stored with."""
    return StoredTermCodec.unknown_entries(_ENCODER, constructor.data)


@preemptible_passthrough
def decode_row(data: bytes) -> object:
    """Return the state in a root, or the next page and the parts of a page.

    Raises `UnreadableState`.
    """
    return decode_term(data, _DECODERS)
