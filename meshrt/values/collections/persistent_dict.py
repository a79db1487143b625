"""`PersistentDict`: an ordered, immutable dict whose versions share one mutable dict.

It is the base class of `Map` and `Set`, and an instance is also called a *table*.

The newest version owns the dict, and older versions can get it back
(`meshrt.values.collections.dict_versions`). `put`, `delete` and `get` on the newest version
therefore cost one dict operation, where a hash trie in Python would cost ten, and programs rarely
use older versions.

The dict is copied after a number of changes proportional to its size, so that a surviving old
version retains at most O(size) changes. A small dict is copied on every change, which is cheaper.
Every operation on the newest version takes amortized O(1).

Undoing a deletion puts the key at the end of the dict. From the first deletion on, the order is
therefore recorded (`UndoLog.places`), and the dict is sorted before it is read in order.

This module is not preemptible, because a preempted update would force other processes to copy the
dict. However, hashing and comparing some keys calls user code (`impl Hash`, `impl Eq`), which can
run for a long time or block. Such keys are *computed*, and the dict stores a token for each
(`meshrt.values.collections.custom_keys`). All other keys are *native*.

Keys use Mesh equality, so NaN never matches a key. A NaN nested inside a key matches by identity,
as in Python's dict: a lookup of `(nan, 1)` finds an entry with the same NaN object, although `==`
is false. Checking every match for NaN would make `get` 2.2 times slower for tuple keys.
"""

from itertools import chain, islice
from sys import getrefcount
lazy from collections.abc import Iterable, Iterator
lazy from typing import Any, Self

from meshrt.values.collections.chunked import CHUNK_SIZE, build_dict
from meshrt.values.collections.dict_versions import WRITER_REFERENCES, DictVersion
from meshrt.values.collections.unboxed import end_items
from meshrt.values.collections.undo_log import ABSENT, UndoLog
from meshrt.values.native import are_plain
from meshrt.values.preemption_marks import (
    preemptible,
    preemptible_in_callback,
    preemptible_passthrough,
)
from meshrt.values.structural import OWN_EQUALITY, PLAIN, distinct, is_computed
lazy from meshrt.values.collections.custom_keys import KeyHandle

# Up to this size, copying the dict on every change is as fast as logging the change.
_SMALL = 12

# Iteration copies entries in chunks that double from the first size to the second, and then grow in
# proportion to the number of entries read.
_FIRST_CHUNK = 64
_LARGE_CHUNK = 1 << 16

_new = object.__new__


class PersistentDict(DictVersion):
    """One version of an ordered, immutable dict.

    The constructor takes ownership of a dict whose keys are native and not NaN. Computed keys
    appear in `entries` as tokens.
    """

    __slots__ = ()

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
            tokens = [token for token in bucket if token in entries]
            del entries  # Other processes may update the table during a comparison.
            for token in tokens:
                if token.key is key or token.key == key:
                    return number, token
        return number, None

    def _find_among_plain(self, key: Any) -> Any:
        # The table may be a constant that was created before the first Eq or Hash impl was
        # imported.
        return key if key in self.own_entries() else None

    def _token(self, key: Any, number: int) -> KeyHandle:
        """Create and register a token for a computed key whose hash is `number`."""
        token = KeyHandle(key)
        assert self._undo_log is not None
        assert self._undo_log.tokens is not None
        self._undo_log.tokens.setdefault(number, []).append(token)
        return token

    @preemptible_in_callback
    def _put_computed(self, key: Any, value: Any) -> Self:
        number, token = self._find(key)
        if not len(self):
            first = self.__class__()
            first._undo_log = UndoLog({})
            first.own_entries()[first._token(key, number)] = value
            return first
        if self._undo_log is None or self._undo_log.tokens is None:
            return self.from_pairs([*self.pairs(), (key, value)])
        return _put(self, self._token(key, number) if token is None else token, value)

    @preemptible_in_callback
    def _put_computed_in_place(self, key: Any, value: Any) -> Self:
        if self._undo_log is None or self._undo_log.tokens is None:
            return self._put_computed(key, value)
        number, token = self._find(key)
        entries = self.entries or self.own_entries()
        if token is None:
            token = self._token(key, number)
        self._undo_log.apply(entries, token, value)
        return self

    def _fresh(self, entries: dict[Any, Any]) -> Self:
        """Return an independent table for `entries`, a possibly modified copy of this table's
        dict.

        It has no recorded order and only the tokens that it needs.
        """
        undo_log = self._undo_log
        table = self.__class__(entries)
        if undo_log is not None and undo_log.tokens is not None:
            tokens = undo_log.tokens.copy()  # Another thread may register a token.
            buckets = {n: [t for t in bucket if t in entries] for n, bucket in tokens.items()}
            table._undo_log = UndoLog(
                {number: bucket for number, bucket in buckets.items() if bucket}
            )
        return table

    def copy_entries(self) -> dict[Any, Any]:
        """Return an ordered copy of the dict. Computed keys appear as tokens."""
        return self.ordered_entries().copy()

    # ------------------------------------------------------------------ updates

    @preemptible_passthrough
    def put(self, key: Any, value: Any) -> Self:
        """Return this table with `key` set to `value`. An existing key retains its position.

        This is the only persistent update. Other methods pass a token as `key`, or `ABSENT` as
        `value` to delete a key that exists.
        """
        if key.__class__ is float:
            key = distinct(key)
        elif (
            OWN_EQUALITY and key.__class__ not in PLAIN and value is not ABSENT and is_computed(key)
        ):
            return self._put_computed(key, value)
        newer = _new(self.__class__)
        entries: Any = self.entries
        owner: Any = self
        if entries is None:
            owner = self._claim()
        elif self._undo_log is None and len(entries) <= _SMALL:
            newer.entries = entries = entries.copy()
            newer._undo_log = None
            newer._is_idle = True
            if value is ABSENT:
                del entries[key]
            else:
                entries[key] = value
            return newer
        else:
            try:
                del self._is_idle
            except AttributeError:
                entries = None
                owner = self._claim()
        try:
            newer.entries = entries = owner.entries
            undo_log = owner._undo_log
            if undo_log is None:
                undo_log = owner._undo_log = UndoLog()
            newer._undo_log = undo_log
            if undo_log.left and undo_log.places is None and value is not ABSENT:
                # The common case of the next branch, inlined.
                undo_log.left -= 1
                owner._link = (key, entries.get(key, ABSENT), None, newer)
            elif undo_log.count_change(len(entries)):
                if value is ABSENT and undo_log.places is None:
                    undo_log.record_order(entries)
                owner._link = undo_log.link(entries, key, value, newer)
            else:
                entries = undo_log.ordered_copy(entries)
                UndoLog().apply(entries, key, value)
                return self._fresh(entries)
            owner.entries = None
            owner = newer
            if getrefcount(newer.entries) > WRITER_REFERENCES:
                entries, undo_log = newer._leave_readers()
            if undo_log.places is None:
                entries[key] = value
            else:
                undo_log.apply(entries, key, value)
            return newer
        finally:
            owner._is_idle = True

    @preemptible_passthrough
    def delete(self, key: Any) -> Self:
        """Return this table without `key`."""
        if OWN_EQUALITY and key.__class__ not in PLAIN and is_computed(key):
            _, key = self._find(key)
            if key is None:
                return self
        elif key != key or key not in (self.entries or self.own_entries()):
            return self
        return _put(self, key, ABSENT)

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
    def put_in_row(self, key: Any, value: Any = None) -> Self:
        """Apply `put` with a native key, in place if only one container refers to this table.

        The caller must drop that reference next, and must not have this table in a variable.
        """
        if getrefcount(self) == 2 and self._undo_log is None and getrefcount(self.entries) == 2:
            self.entries[key] = value  # type: ignore[index]
            return self
        return self.put(key, value)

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
        size = len(self.entries or self.own_entries())
        if not size:
            return other
        added = len(other.entries or other.own_entries())
        if 4 * added > size and self.matches_natively(other):
            if size + added > 2 * CHUNK_SIZE:
                return self.__class__(build_dict(chain(self.pairs(), other.pairs()), size + added))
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

    def matches_natively(self, other: Self) -> bool:
        """Return whether this table's keys can be looked up directly in the dict of `other`."""
        if OWN_EQUALITY:
            return self.is_plain() and other.is_plain()
        for key in self.entries or self.own_entries():
            # Two tables may share a NaN, which a dict would match by identity.
            return key.__class__ is not float
        return True

    def is_plain(self) -> bool:
        """Return whether the keys are Ints, Strings, Bools or tuples of these, and never tokens."""
        entries = self.entries or self.own_entries()
        for key in entries:
            return are_plain((key,)) and (self._undo_log is None or self._undo_log.tokens is None)
        return True

    # ------------------------------------------------------------------ reading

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

    def keys(self, count: int | None = None, backwards: bool = False) -> list[Any]:
        """Return the keys in order, as a new Python list.

        With `count`, return at most that many, from the last one if `backwards` is true.
        """
        entries = self.ordered_entries()
        keys = list(entries) if count is None else end_items(entries, count, backwards)
        return keys if self._undo_log is None else self._unwrap_tokens(keys)

    def _unwrap_tokens(self, keys: list[Any]) -> list[Any]:
        """Return `keys` with each token replaced by its key."""
        if self._undo_log is None or self._undo_log.tokens is None:
            return keys
        return [key.key if key.__class__ is KeyHandle else key for key in keys]

    def values(self, count: int | None = None, backwards: bool = False) -> list[Any]:
        """Return the values that belong to `keys(count, backwards)`, as a new Python list."""
        values = self.ordered_entries().values()
        return list(values) if count is None else end_items(values, count, backwards)

    def pairs(self, count: int | None = None, backwards: bool = False) -> list[tuple[Any, Any]]:
        """Return the key-value pairs of `keys(count, backwards)`, as a new Python list."""
        if self._undo_log is None or self._undo_log.tokens is None:
            pairs = self.ordered_entries().items()
            return list(pairs) if count is None else end_items(pairs, count, backwards)
        return list(zip(self.keys(count, backwards), self.values(count, backwards), strict=True))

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
            stop = start + count
            # No variable refers to the dict, because an update between two chunks would copy it.
            keys = self._unwrap_tokens(list(islice(self.ordered_entries(), start, stop)))
            if not keys:
                return
            if pairs:
                values = list(islice(self.ordered_entries().values(), start, stop))
                yield zip(keys, values, strict=True)
            else:
                yield keys
            start = stop
            count = max(min(2 * count, _LARGE_CHUNK), start >> 3)


# `Set` overrides `put`.
_put = PersistentDict.put
