"""`Map`: an immutable map that preserves insertion order."""

lazy from collections.abc import Iterable, Iterator
lazy from typing import Any, ClassVar, Self

from meshrt.values.adt import CURSORS
from meshrt.values.collections.chunked import CHUNK_SIZE, build_dict
from meshrt.values.collections.persistent_dict import PersistentDict
from meshrt.values.collections.undo_log import ABSENT
from meshrt.values.native import are_plain, is_plain
from meshrt.values.panic import Panic
from meshrt.values.preemption_marks import preemptible, preemptible_in_callback
from meshrt.values.structural import equal
from meshrt.values.to_string import error_text

_new = object.__new__


class KeyNotFound(Panic, KeyError):
    """The panic for a missing key, which Python code can also catch as a KeyError."""

    @staticmethod
    @preemptible_in_callback
    def of(key: object) -> KeyNotFound:
        return KeyNotFound(f"Map.get: key not found: {error_text(key)} (`get_or` takes a default)")


class Map(PersistentDict):
    """An immutable Mesh map.

    `Map()` is empty; build others with `put` or `from_pairs`. `Map(entries)` takes ownership of a
    dict, which must not have Floats or computed keys as keys.

    A *deferred* map, such as a row of a query, builds its dict on first use. Until then, `entries`
    is None as in an old version, and the content is `layout.entries_of(record)`. Afterwards,
    `record` is None. Other maps do not have these two attributes.
    """

    __slots__ = ("layout", "record")

    layout: Any
    record: Any

    mesh_hash: ClassVar[None] = None

    @staticmethod
    @preemptible  # The maps are not shared until they are complete.
    def deferred(layout: Any, records: Iterable[Any]) -> list[Map]:
        """Return a deferred map for each record. `layout.entries_of` must not fail or block."""
        maps = []
        for record in records:
            deferred = _new(Map)
            deferred.entries = deferred._undo_log = deferred._link = None
            deferred._is_idle = True
            deferred.layout = layout
            deferred.record = record
            maps.append(deferred)
        return maps

    def own_entries(self) -> dict[Any, Any]:
        if self.entries is None and self._link is None:
            self._build()
        return self.entries or super().own_entries()

    def _claim(self) -> Self:
        if self.entries is None and self._link is None:
            self._build()
        return super()._claim()

    def _build(self) -> None:
        """Build the dict if this is a deferred map."""
        if (record := getattr(self, "record", None)) is not None:
            entries = self.layout.entries_of(record)
            # Another thread may have been faster, and its dict may already have newer versions.
            if self.record is not None:
                self.record, self.entries = None, entries

    @staticmethod
    @preemptible  # The map is not shared until it is complete.
    def of_list(pairs: list[tuple[Any, Any]]) -> Map:
        """Create a map like `from_pairs`, but faster, from pairs of the same static type."""
        if not pairs or pairs[0][0].__class__ is str or is_plain(pairs[0][0]):
            return Map(dict(pairs) if len(pairs) <= CHUNK_SIZE else build_dict(pairs, len(pairs)))
        return Map.from_pairs(pairs)

    @preemptible_in_callback
    def __getitem__(self, key: Any) -> Any:
        """Return the value for `key`. Raises KeyNotFound if the key is missing."""
        if key.__class__ is str or key.__class__ is int:
            # Fast path for the most common key types.
            try:
                return (self.entries or self.own_entries())[key]
            except KeyError:
                pass
        value = self.get(key, ABSENT)
        if value is ABSENT:
            raise KeyNotFound.of(key)
        return value

    def with_values(self, values: list[Any]) -> Map:
        """Return a map with the same keys and new `values`, which are in key order."""
        return self._fresh(dict(zip(self.ordered_entries(), values, strict=True)))

    def __iter__(self) -> Iterator[Any]:
        """Iterate over the keys, as Python code expects. Mesh code iterates over pairs."""
        return self.iterate_keys()

    def __reduce__(self) -> tuple[Any, ...]:
        return Map.from_pairs, (self.pairs(),)

    # ------------------------------------------------------------------ equality, hashing, display

    @preemptible_in_callback
    def __eq__(self, other: object) -> bool:
        if other.__class__ is not Map:
            # Python code may compare a Mesh map with a dict.
            return other.__class__ is dict and dict(self.pairs()) == other
        return equal(self, other)

    @preemptible_in_callback
    def __hash__(self) -> int:
        """Hash only the keys, ignoring their order."""
        return hash(frozenset(self.keys()))

    def __repr__(self) -> str:
        return f"Map.from_pairs({self.pairs()!r})"

    @preemptible_in_callback
    def mesh_pairs(self, other: Map) -> list[tuple[Any, Any]] | None:
        if len(self) != len(other):
            return None
        if len(self) <= CHUNK_SIZE and self.is_plain() and are_plain(self.values()):
            # Copy first, because the other version may need the same dict.
            return [] if self.copy_entries() == other.own_entries() else None
        matched = []
        for key, value in self.pairs():
            value_there = other.get(key, ABSENT)
            if value_there is ABSENT:
                return None
            matched.append((value, value_there))
        return matched

    def mesh_tokens(self) -> list[Any]:
        tokens: list[Any] = ["%{"]
        for key, value in self.pairs():
            tokens += (key, " => ", value, ", ")
        if len(tokens) == 1:
            return ["%{}"]
        tokens[-1] = "}"
        return tokens


CURSORS[Map] = Map.items
