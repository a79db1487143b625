"""Stand-ins for undecoded terms, which let a build divide a field that it does not declare.

A stand-in converts its own parts only when they are used, so creating one takes constant time.

An unknown field with chains is joined when it is loaded, so that it can leave the entity. It keeps
its pages while its struct stays in place, and is otherwise divided again.
"""

from collections.abc import Mapping
from itertools import chain
from typing import Any, Final

from meshrt.cluster.terms.codec import LIST, MAP, QUEUE, SET, STRUCT, VARIANT

type Entries = Mapping[Any, object]
"""A map of a term, as msgpack unpacks it."""

_COLLECTIONS: Final = (LIST, MAP, SET, QUEUE)


class RawRecord:
    """A struct, a variant, or the unknown fields of a struct."""

    __slots__ = ("entries",)

    def __init__(self, entries: Entries) -> None:
        self.entries = entries

    def parts(self) -> list[object]:
        """Return the values of all entries, including the names of the type."""
        return [*map(stand_in, self.entries.values())]

    def with_parts(self, *parts: object) -> RawRecord:
        """Return a record with the same keys and other values."""
        return RawRecord(dict(zip(self.entries, parts, strict=True)))


class RawCollection:
    """A collection with the tag `kind`, whose parts are divided among the arrays `pieces`."""

    __slots__ = ("kind", "pieces")

    def __init__(self, kind: int, pieces: list[list[object]]) -> None:
        self.kind = kind
        self.pieces = pieces

    def __len__(self) -> int:
        return sum(map(len, self.pieces)) // (2 if self.kind == MAP else 1)

    def parts(self) -> list[object]:
        """Return the items. The keys and values of a map alternate."""
        return [*map(stand_in, chain.from_iterable(self.pieces))]


def stand_in(term: object) -> object:
    """Return a value that serializes to `term`, and that has parts if the term has any."""
    if isinstance(term, list):
        return tuple(map(stand_in, term))
    if not isinstance(term, dict):
        return term
    tag = next(iter(term), None)
    if tag in (STRUCT, VARIANT):
        return RawRecord(term)
    if tag in _COLLECTIONS and all(isinstance(piece, list) for piece in term.values()):
        return RawCollection(tag, [*term.values()])
    return term
