"""`PersistentDict`: an ordered, immutable dict whose versions share one mutable dict.

It is the base class of `Map` and `Set`, and an instance is also called a *table*.

The technique is Baker's rerooting ("Shallow binding makes functional arrays fast", 1991). The
newest version owns the dict. Every older version stores the one change that restores it from its
successor. `put`, `delete` and `get` on the newest version therefore cost one dict operation, where
a hash trie in Python would cost ten, and programs rarely use older versions. When an older version
is read, it obtains the dict in one of two ways:

* It *reroots*: it undoes the changes along the path, and records their inverses so that the other
  versions stay reachable.
* If the path is long, or rerooting has already cost as much as a copy, it applies the changes to a
  copy. Two versions that are used alternately are thus separated after O(size) work.

The dict is also copied after a number of changes proportional to its size, so that a surviving old
version retains at most O(size) changes. A small dict is copied on every change, which is cheaper.
Every operation on the newest version takes amortized O(1).

Undoing a deletion puts the key at the end of the dict. From the first deletion on, keys therefore
get sequence numbers (`UndoLog.places`), and the dict is sorted before it is read in order.

This module is not preemptible, because another process may share the dict. However, hashing and
comparing some keys calls user code (`impl Hash`, `impl Eq`), which can run for a long time or
block. Such keys are *computed*, and the dict stores a token for each
(`meshrt.values.collections.custom_keys`). All other keys are *native*.

Keys use Mesh equality, so NaN never matches a key. A NaN nested inside a key matches by identity,
as in Python's dict: a lookup of `(nan, 1)` finds an entry with the same NaN object, although `==`
is false. Checking every match for NaN would make `get` 2.2 times slower for tuple keys.
"""

from __future__ import annotations

from itertools import chain, filterfalse, islice

from meshrt.values.collections.chunked import CHUNK_SIZE, build_dict
from meshrt.values.collections.transient_map import TransientMap
from meshrt.values.collections.undo_log import ABSENT, UndoLog, refill
from meshrt.values.native import are_plain
from meshrt.values.preemption_marks import (
    preemptible,
    preemptible_in_callback,
    preemptible_passthrough,
)
from meshrt.values.structural import OWN_EQUALITY, PLAIN, distinct, is_computed

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Iterable, Iterator
    from typing import Any, Self

    from meshrt.values.collections.custom_keys import KeyHandle
    from meshrt.values.collections.undo_log import Change

# Up to this size, copying the dict on every change is as fast as logging the change.
_SMALL = 12

# Up to this size, the dict is copied immediately for a loop that updates it.
_SHORT = 128

# Iteration copies entries in chunks that double from the first size to the second, and then grow in
# proportion to the number of entries read.
_FIRST_CHUNK = 64
_LARGE_CHUNK = 1 << 16

_new = object.__new__


class PersistentDict:
    """One version of an ordered, immutable dict.

    The constructor takes ownership of a dict whose keys are native and not NaN.
    """

    __slots__ = ("_change", "_next", "_undo_log", "entries")

    entries: dict[Any, Any] | None
    """The dict, or None if another version owns it.

    Generated code looks up native keys in it directly. No call may occur between reading the
    attribute and the lookup, because another process could reroot the dict. Generated code also
    mutates it if it is the only owner of a table that never had other versions.
    """
    _undo_log: UndoLog | None
    _next: Any  # The next version towards the owner of the dict.
    _change: Change

    def __init__(self, entries: dict[Any, Any] | None = None) -> None:
        self.entries = {} if entries is None else entries
        self._undo_log = None

    @classmethod
    @preemptible  # The table is not shared until it is complete.
    def from_pairs(cls, pairs: Iterable[tuple[Any, Any]]) -> Self:
        """Create a table. A duplicate key gets its last value and its first position."""
        entries: dict[Any, Any] = {}
        left = iter(pairs)
        for key, value in left:
            if key.__class__ is float:
                key = distinct(key)
            elif OWN_EQUALITY and key.__class__ not in PLAIN and is_computed(key):
                table = cls(entries)
                table._undo_log = UndoLog({})
                return table._fill(chain(((key, value),), left))
            entries[key] = value
        return cls(entries)

    @preemptible_in_callback
    def _fill(self, pairs: Iterable[tuple[Any, Any]]) -> Self:
        """Add pairs, which may have computed keys, in place. The table must not be shared yet."""
        entries = self.entries or self.own_entries()
        for key, value in pairs:
            if key.__class__ in PLAIN or not is_computed(key):
                entries[distinct(key)] = value
            else:
                number, token = self._find(key)
                entries[self._token(key, number) if token is None else token] = value
        return self

    # ------------------------------------------------------------------ computed keys

    @preemptible_in_callback
    def _find(self, key: Any) -> tuple[int, KeyHandle | None]:
        """Return the hash of a computed key and its token in `entries`, or None if it is absent."""
        number = hash(key)
        undo_log = self._undo_log
        if undo_log is None or undo_log.tokens is None:
            return number, self._find_among_plain(key)
        bucket = undo_log.tokens.get(number)
        if bucket is not None:
            entries = self.entries or self.own_entries()
            # This snapshot of the tokens stays valid even if the dict is rerooted during a
            # comparison.
            for token in [token for token in bucket if token in entries]:
                if token.key is key or token.key == key:
                    return number, token
        return number, None

    def _find_among_plain(self, key: Any) -> Any:
        # The table may be a constant that was created before the first Eq or Hash impl was
        # imported.
        return key if key in self.own_entries() else None

    def _token(self, key: Any, number: int) -> KeyHandle:
        """Create and register a token for a computed key whose hash is `number`."""
        # Imported late, because most programs have no computed keys.
        from meshrt.values.collections.custom_keys import KeyHandle

        token = KeyHandle(key)
        assert self._undo_log is not None
        assert self._undo_log.tokens is not None
        self._undo_log.tokens.setdefault(number, []).append(token)
        return token

    @preemptible_in_callback
    def _put_computed(self, key: Any, value: Any) -> Self:
        number, token = self._find(key)
        if token is not None:
            return self._successor(token, value)
        if not len(self):
            first = self.__class__()
            first._undo_log = UndoLog({})
            first.own_entries()[first._token(key, number)] = value
            return first
        if self._undo_log is None or self._undo_log.tokens is None:
            return self.from_pairs([*self.pairs(), (key, value)])
        return self._successor(self._token(key, number), value)

    @preemptible_in_callback
    def _put_computed_in_place(self, key: Any, value: Any) -> Self:
        if self._undo_log is None or self._undo_log.tokens is None:
            return self._put_computed(key, value)
        number, token = self._find(key)
        entries = self.entries or self.own_entries()
        if token is None:
            token = self._token(key, number)
        self._undo_log.apply(entries, (token, value, None))
        return self

    # ------------------------------------------------------------------ versions

    def own_entries(self) -> dict[Any, Any]:
        """Return this version's dict, rerooting it if necessary.

        Computed keys appear as tokens. `entries or own_entries()` is faster than calling this
        directly.
        """
        return self._reroot() if self.entries is None else self.entries

    def _reroot(self) -> dict[Any, Any]:
        path: list[Any] = [self]
        version = self._next
        while version.entries is None:
            path.append(version)
            version = version._next
        entries: dict[Any, Any] = version.entries
        undo_log: UndoLog = version._undo_log
        undo_log.moves += len(path)
        if undo_log.moves > 32 + len(entries):
            undo_log.moves = 0
            entries, copied_log = undo_log.copy_with_entries(entries)
            for older in reversed(path):
                copied_log.apply(entries, older._change)
            self.entries = entries
            self._undo_log = copied_log
            del self._next, self._change
            return entries
        for older in reversed(path):
            version._change = undo_log.apply(entries, older._change)
            version._next = older
            version.entries = None
            older.entries = entries
            older._undo_log = undo_log  # It differs if the dict has been copied since.
            del older._next, older._change
            version = older
        return entries

    def _fresh(self, entries: dict[Any, Any]) -> Self:
        """Return an independent table for `entries`, a possibly modified copy of this table's
        dict.

        It has no sequence numbers and only the tokens that it needs.
        """
        undo_log = self._undo_log
        table = self.__class__(entries)
        if undo_log is not None and undo_log.tokens is not None:
            buckets = {
                n: [t for t in bucket if t in entries] for n, bucket in undo_log.tokens.items()
            }
            table._undo_log = UndoLog(
                {number: bucket for number, bucket in buckets.items() if bucket}
            )
        return table

    def _successor(self, key: Any, value: Any) -> Self:
        """Apply one change and return the new version, which becomes the owner of the dict.

        Pass a computed key as its token. A `value` of ABSENT deletes the key, which must exist.
        """
        entries = self.entries or self.own_entries()
        newer = _new(self.__class__)
        undo_log = self._undo_log
        if undo_log is None:
            if len(entries) <= _SMALL:
                newer.entries = entries = entries.copy()
                newer._undo_log = None
                if value is ABSENT:
                    del entries[key]
                else:
                    entries[key] = value
                return newer
            undo_log = self._undo_log = UndoLog()
        if value is ABSENT:
            undo_log.number(entries)
        change_count = undo_log.changes - undo_log.left + 1
        limit = 64 + 2 * len(entries)
        if change_count > limit:
            entries = self.copy_entries()
            UndoLog().apply(entries, (key, value, None))
            undo_log.changes = undo_log.left = 0
            return self._fresh(entries)
        undo_log.changes = limit
        undo_log.left = limit - change_count
        newer.entries = entries
        newer._undo_log = undo_log
        if undo_log.places is None:
            self._change = (key, entries.get(key, ABSENT), None)
            entries[key] = value
        else:
            self._change = undo_log.apply(entries, (key, value, None))
        self._next = newer
        self.entries = None
        return newer

    # ------------------------------------------------------------------ transient updates in loops

    def open(self) -> dict[Any, Any] | TransientMap:
        """Return a mutable mapping of the entries for a loop. The keys must be native.

        This version stays unchanged. `from_transient` converts the mapping back to a table.
        """
        return self.copy_entries() if len(self) <= _SHORT else TransientMap(self)

    @classmethod
    def from_transient(cls, entries: dict[Any, Any] | TransientMap) -> Self:
        if isinstance(entries, dict):
            return cls(entries)
        return entries.table if entries.private_copy is None else cls(entries.private_copy)  # type: ignore[return-value]

    def copy_entries(self) -> dict[Any, Any]:
        """Return an ordered copy of the dict. Computed keys appear as tokens."""
        return self.ordered_entries().copy()

    # ------------------------------------------------------------------ updates

    @preemptible_passthrough
    def put(self, key: Any, value: Any) -> Self:
        """Return this table with `key` set to `value`. An existing key retains its position."""
        if key.__class__ is float:
            key = distinct(key)
        elif OWN_EQUALITY and key.__class__ not in PLAIN and is_computed(key):
            return self._put_computed(key, value)
        undo_log = self._undo_log
        entries = self.entries
        if entries is None or undo_log is None or undo_log.places is not None or not undo_log.left:
            return self._successor(key, value)
        # The common case of `_successor`, inlined.
        undo_log.left -= 1
        newer = _new(self.__class__)
        newer.entries = entries
        newer._undo_log = undo_log
        self._change = (key, entries.get(key, ABSENT), None)
        # First, because Ctrl-C may interrupt the key's `__hash__`.
        entries[key] = value
        self._next = newer
        self.entries = None
        return newer

    @preemptible_passthrough
    def delete(self, key: Any) -> Self:
        """Return this table without `key`."""
        if OWN_EQUALITY and key.__class__ not in PLAIN and is_computed(key):
            _, key = self._find(key)
            if key is None:
                return self
        elif key != key or key not in (self.entries or self.own_entries()):
            return self
        return self._successor(key, ABSENT)

    remove = delete

    @preemptible_in_callback
    def put_in_place(self, key: Any, value: Any = None) -> Self:
        """Apply `put` in place.

        The caller must be the only owner, and a table with native keys must never have had other
        versions.
        """
        if OWN_EQUALITY and key.__class__ not in PLAIN and is_computed(key):
            return self._put_computed_in_place(key, value)
        self.entries[distinct(key) if key.__class__ is float else key] = value  # type: ignore[index]
        return self

    @preemptible_passthrough
    def delete_in_place(self, key: Any) -> Self:
        """Apply `delete` in place, with the same requirements as `put_in_place`."""
        if OWN_EQUALITY and key.__class__ not in PLAIN and is_computed(key):
            return self.delete(key)
        if key.__class__ is not float or key == key:
            self.entries.pop(key, None)  # type: ignore[union-attr]
        return self

    @preemptible  # It reads only copies of shared dicts.
    def merge(self, other: Self) -> Self:
        """Return this table updated with the entries of `other`, with new keys at the end.

        This takes O(len(other)), and uses a faster bulk copy if `other` is relatively large.
        """
        size = len(self)
        if not size:
            return other
        if 4 * len(other) > size and self.is_plain() and other.is_plain():
            if (both := size + len(other)) > 2 * CHUNK_SIZE:
                return self.__class__(build_dict(chain(self.pairs(), other.pairs()), both))
            entries = self.ordered_entries().copy()
            entries.update(other.ordered_entries())
            return self.__class__(entries)
        merged = self
        for key, value in other.pairs():
            merged = merged.put(key, value)
        return merged

    @preemptible  # It reads only copies of `other`, and this table is not shared.
    def merge_in_place(self, other: Self) -> Self:
        """Apply `merge` in place, with the same requirements as `put_in_place`."""
        if len(other) <= CHUNK_SIZE and self.is_plain() and other.is_plain():
            self.own_entries().update(other.copy_entries())
        else:
            for key, value in other.pairs():
                self.put_in_place(key, value)
        return self

    def is_plain(self) -> bool:
        """Return whether the keys are Ints, Strings, Bools or tuples of these, and never tokens."""
        entries = self.entries or self.own_entries()
        for key in entries:
            return are_plain((key,)) and (self._undo_log is None or self._undo_log.tokens is None)
        return True

    # ------------------------------------------------------------------ reading

    def ordered_entries(self) -> dict[Any, Any]:
        """Return the dict in insertion order, for reading only. Computed keys appear as tokens."""
        entries = self.entries
        if entries is None:
            entries = self._reroot()
        undo_log = self._undo_log
        if undo_log is not None and not undo_log.sorted:
            undo_log.sort(entries)
        elif entries.__sizeof__() >> 10 > len(entries):
            # Compact a nearly empty dict, because iteration takes time proportional to its peak
            # size.
            refill(entries, entries.copy())
        return entries

    @preemptible_passthrough
    def get(self, key: Any, default: Any = None) -> Any:
        """Return the value for `key`, or `default` if the key is missing."""
        if key.__class__ is float:
            if key != key:
                return default
        elif OWN_EQUALITY and key.__class__ not in PLAIN and is_computed(key):
            _, key = self._find(key)
            if key is None:
                return default
        return (self.entries or self.own_entries()).get(key, default)

    @preemptible_passthrough
    def __contains__(self, key: Any) -> bool:
        if OWN_EQUALITY or key.__class__ is float:
            return self.get(key, ABSENT) is not ABSENT
        return key in (self.entries or self.own_entries())

    def __len__(self) -> int:
        return len(self.entries or self.own_entries())

    def keys(self) -> list[Any]:
        """Return the keys in order, as a new Python list."""
        keys = list(self.ordered_entries())
        return keys if self._undo_log is None else self._unwrap_tokens(keys)

    def _unwrap_tokens(self, keys: list[Any]) -> list[Any]:
        """Return `keys` with each token replaced by its key."""
        if self._undo_log is None or self._undo_log.tokens is None:
            return keys
        from meshrt.values.collections.custom_keys import KeyHandle

        return [key.key if key.__class__ is KeyHandle else key for key in keys]

    def filter_keys(self, other: Self, *, is_present: bool) -> list[Any]:
        """Return the keys that are in `other` if `is_present`, and otherwise those that are not.

        Both tables must satisfy `is_plain`.
        """
        # Copy first, because reading the other version may reroot the shared dict.
        keys = self.keys()
        is_in_other = other.own_entries().__contains__
        return list(filter(is_in_other, keys) if is_present else filterfalse(is_in_other, keys))

    def values(self) -> list[Any]:
        """Return the values in order, as a new Python list."""
        return list(self.ordered_entries().values())

    def pairs(self) -> list[tuple[Any, Any]]:
        """Return the key-value pairs in order, as a new Python list."""
        if self._undo_log is None or self._undo_log.tokens is None:
            return list(self.ordered_entries().items())
        return list(zip(self.keys(), self.values(), strict=True))

    def items(self) -> Iterator[tuple[Any, Any]]:
        """Iterate lazily over the key-value pairs in order.

        A caller that stops early pays for copying only slightly more than it has read.
        """
        return chain.from_iterable(self._chunks(True))

    def iterate_keys(self) -> Iterator[Any]:
        """Iterate lazily over the keys in order, like `items`."""
        return chain.from_iterable(self._chunks(False))

    def _chunks(self, pairs: bool) -> Iterator[Iterable[Any]]:
        """Yield the keys or the pairs in chunks of growing size.

        A version's order is stable even if the dict is rerooted between two chunks.
        """
        start, count = 0, _FIRST_CHUNK
        while True:
            entries = self.ordered_entries()
            stop = start + count
            keys = self._unwrap_tokens(list(islice(entries, start, stop)))
            if not keys:
                return
            if pairs:
                yield zip(keys, list(islice(entries.values(), start, stop)), strict=True)
            else:
                yield keys
            start = stop
            count = max(min(2 * count, _LARGE_CHUNK), start >> 3)
