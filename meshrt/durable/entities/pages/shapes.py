"""The parts of the values that pages can divide: collections, and the records that contain them.

A *record* is a struct, a variant or a tuple. The unknown fields of a struct are one further part of
it, which is a record itself.
"""

from collections.abc import Callable, Sequence
from typing import NamedTuple

from meshrt.cluster.terms.codec import STRUCT
from meshrt.durable.entities.pages.codec import KINDS, encode_whole, unknown_fields
from meshrt.durable.entities.pages.raw import RawCollection, RawRecord
from meshrt.values.adt import Struct, Variant, wire_name
from meshrt.values.collections.list import List
from meshrt.values.collections.map import Map
from meshrt.values.collections.queue import Queue
from meshrt.values.collections.set import Set
from meshrt.values.unknown_fields import ExtendedConstructor

__mesh_preemptible__ = True

type Collection = List | Queue | Map | Set | RawCollection


class Record(NamedTuple):
    """The contents of a record.

    Attributes:
        rebuild: Creates a value of the same kind from other parts.
        name: The wire name of a struct, or "".
        keys: The wire names of the first parts of a struct.
    """

    parts: Sequence[object]
    rebuild: Callable[..., object]
    name: object = ""
    keys: Sequence[object] = ()

    def guard(self, index: int) -> str:
        """Return the addition to the `guards` of the pages in a part."""
        is_optional = index < len(self.keys) and "#" in str(self.keys[index])
        return f"{self.name}\0{self.keys[index]}\0" if is_optional else ""


def record_of(value: object) -> Record | None:
    """Return the contents of a value, or None if it is not a record."""
    if isinstance(value, Struct):
        cls = value.__class__
        name = wire_name(cls.mesh_type, cls.mesh_shape)
        if value.mesh_constructor is cls:
            return Record(cls.mesh_parts(value), cls, name, cls.mesh_keys)
        parts = (*cls.mesh_parts(value), value.mesh_constructor)
        return Record(parts, lambda *new: new[-1](*new[:-1]), name, cls.mesh_keys)
    if isinstance(value, Variant):
        return Record(value.__class__.mesh_parts(value), value.__class__)
    if isinstance(value, tuple):
        return Record(value, lambda *new: new)
    if isinstance(value, RawRecord):
        entries = value.entries
        return Record(value.parts(), value.with_parts, entries.get(STRUCT, ""), [*entries])
    if isinstance(value, ExtendedConstructor):
        return _unknown_record(value)
    return None


def _unknown_record(constructor: ExtendedConstructor) -> Record:
    cls = constructor.cls
    fields = RawRecord(unknown_fields(constructor))
    return Record(
        fields.parts(),
        lambda *new: ExtendedConstructor(cls, encode_whole(fields.with_parts(*new))),
        wire_name(cls.mesh_type, cls.mesh_shape),
        [*fields.entries],
    )


def kind_of(collection: Collection) -> int:
    """Return the tag of a collection."""
    return collection.kind if isinstance(collection, RawCollection) else KINDS[type(collection)]


def list_of(collection: Collection | None) -> List | None:
    """Return the list that holds the items of a list or a queue, and None for other values."""
    if isinstance(collection, Queue):
        return collection.items
    return collection if isinstance(collection, List) else None


def parts_of(collection: Collection) -> list[object]:
    """Return the items. Keys are those of the dict, and alternate with the values of a map."""
    if isinstance(collection, RawCollection):
        return collection.parts()
    if isinstance(collection, List | Queue):
        return collection.mesh_parts()
    entries = collection.ordered_entries()
    if isinstance(collection, Set):
        return [*entries]
    parts: list[object] = [None] * (2 * len(entries))
    parts[::2] = entries
    parts[1::2] = entries.values()
    return parts
