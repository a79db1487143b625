"""`PersistentDict`: an immutable dict that keeps its order, as a version of a shared mutable one.
`Map` and `Set` are tables.

This is Baker's trick ("Shallow binding makes functional arrays fast", 1991) on Python's dict. The
newest version has the dict; every older version knows the one change that leads back to it from the
version after it. So `put`, `delete` and `get` on the newest version cost one operation on a
dict, where a hash trie in Python costs ten, and programs use almost nothing but newest versions. A
version that is read and does not have the dict takes it over:

* by undoing the changes on the way, each one turned round so that the versions left behind stay
  reachable;
* or, when the way is long, or the dict has been moved about for as long as a copy takes, on a copy.
  Two versions that are used by turns are thereby separated after O(size) work.

A dict is also copied after a number of changes proportional to its size, so that an old version
that stays alive holds no more than O(size) changes; a small one with every change, which is
cheaper. Amortised, every operation on a newest version is O(1).

Undoing a deletion puts the key at the dict's end. Therefore keys are numbered from the first
deletion on (`UndoLog.places`), and who asks for the order has them sorted first.

Nothing here must be interrupted by another actor that shares the dict, so this module does not
allow pre-emption. But to hash and to compare keys may take the program's own code (`impl Hash`,
`impl Eq`), which may run for long, or wait. Such keys are *computed*: the dict has a token for each
(`meshrt.values.collections.custom_keys`).

Keys are compared as Mesh compares them; NaN is never equal to a key. A NaN inside a key is found by
identity, as Python's dict does it: under `(nan, 1)` a map finds what was put there with that same
tuple, or another one of that same NaN, though `==` says that it is equal to nothing. To look for it
in every key found makes `get` take 2.2 times as long with tuples.
"""

from __future__ import annotations

from itertools import chain, filterfalse, islice

from meshrt.values.collections.chunked import PIECE, mapped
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

# Up to so many entries are copied with every change: as quick as a change that can be undone.
_SMALL = 12

# Up to so many are copied for a loop that changes them.
_SHORT = 128

# How many entries are copied at a time for those who go through a table, at first and at least
# later.
_FIRST_CHUNK = 64
_LARGE_CHUNK = 1 << 16

_new = object.__new__


class PersistentDict:
    """An immutable table. The constructor takes over a dict whose keys are plain and no NaN."""

    __slots__ = ("_change", "_next", "_undo_log", "entries")

    entries: dict[Any, Any] | None
    """None in an older version. Emitted code looks plain keys up in it, with no call in between:
    another process might take the dict away meanwhile. It changes it where it is the only owner of
    a table that never had other versions."""
    _undo_log: UndoLog | None
    _next: Any  # Of the same class.
    _change: Change

    def __init__(self, entries: dict[Any, Any] | None = None) -> None:
        self.entries = {} if entries is None else entries
        self._undo_log = None

    @classmethod
    @preemptible  # Nobody else has the table before it is complete.
    def from_pairs(cls, pairs: Iterable[tuple[Any, Any]]) -> Self:
        """Later duplicates win, in the place of the first."""
        entries: dict[Any, Any] = {}
        left = iter(pairs)
        for key, value in left:
            if key.__class__ is float:
                key = distinct(key)
            elif OWN_EQUALITY and key.__class__ not in PLAIN and is_computed(key):
                made = cls(entries)
                made._undo_log = UndoLog({})
                return made._fill(chain(((key, value),), left))
            entries[key] = value
        return cls(entries)

    @preemptible_in_callback
    def _fill(self, pairs: Iterable[tuple[Any, Any]]) -> Self:
        """This table, which nobody else has yet, changed to have computed keys too."""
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
        """The hash of a computed key, and what stands for it in `entries` if it is there."""
        number = hash(key)
        undo_log = self._undo_log
        if undo_log is None or undo_log.tokens is None:
            return number, self._find_among_plain(key)
        bucket = undo_log.tokens.get(number)
        if bucket is not None:
            entries = self.entries or self.own_entries()
            # What has been found there is true for good, whatever happens to the dict meanwhile.
            for token in [token for token in bucket if token in entries]:
                if token.key is key or token.key == key:
                    return number, token
        return number, None

    def _find_among_plain(self, key: Any) -> Any:
        # A constant that was made before the module with the first such impl was imported.
        return key if key in self.own_entries() else None

    def _token(self, key: Any, number: int) -> KeyHandle:
        """A new token for a computed key."""
        # Not at the top, because most programs have no computed keys.
        from meshrt.values.collections.custom_keys import KeyHandle

        token = KeyHandle(key)
        assert self._undo_log is not None
        assert self._undo_log.tokens is not None
        self._undo_log.tokens.setdefault(number, []).append(token)
        return token

    @preemptible_in_callback
    def _put_computed(self, key: Any, value: Any) -> Self:
        number, found = self._find(key)
        if found is not None:
            return self._successor(found, value)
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
        number, found = self._find(key)
        entries = self.entries or self.own_entries()
        if found is None:
            found = self._token(key, number)
        self._undo_log.apply(entries, (found, value, None))
        return self

    # ------------------------------------------------------------------ versions

    def own_entries(self) -> dict[Any, Any]:
        """The dict of this version, taken over if need be. Computed keys are tokens in it.
        `entries or own_entries()` is quicker."""
        return self._taken_over() if self.entries is None else self.entries

    def _taken_over(self) -> dict[Any, Any]:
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
            entries, own = undo_log.copied(entries)
            for older in reversed(path):
                own.apply(entries, older._change)
            self.entries = entries
            self._undo_log = own
            del self._next, self._change
            return entries
        for older in reversed(path):
            version._change = undo_log.apply(entries, older._change)
            version._next = older
            version.entries = None
            older.entries = entries
            older._undo_log = undo_log  # Not what it was, if the dict has been copied since.
            del older._next, older._change
            version = older
        return entries

    def _fresh(self, entries: dict[Any, Any]) -> Self:
        """The table of a copy of the entries, which may have been changed. It shares nothing, and
        has no places and no tokens that it does not need."""
        undo_log = self._undo_log
        table = self.__class__(entries)
        if undo_log is not None and undo_log.tokens is not None:
            buckets = {n: [t for t in kept if t in entries] for n, kept in undo_log.tokens.items()}
            table._undo_log = UndoLog({number: kept for number, kept in buckets.items() if kept})
        return table

    def _successor(self, key: Any, value: Any) -> Self:
        """The version after the change, which it makes: it has the entries from now on. A computed
        key is given by its token; `value` is ABSENT to delete the key, which is there."""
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
        made = undo_log.changes - undo_log.left + 1
        most = 64 + 2 * len(entries)
        if made > most:
            entries = self.copied()
            UndoLog().apply(entries, (key, value, None))
            undo_log.changes = undo_log.left = 0
            return self._fresh(entries)
        undo_log.changes = most
        undo_log.left = most - made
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

    # ------------------------------------------------------------------ in a loop

    def open(self) -> dict[Any, Any] | TransientMap:
        """Return a mutable mapping of the entries for a loop. The keys must be plain.

        This version stays unchanged. `closed` converts the mapping back to a table."""
        return self.copied() if len(self) <= _SHORT else TransientMap(self)

    @classmethod
    def closed(cls, entries: dict[Any, Any] | TransientMap) -> Self:
        if isinstance(entries, dict):
            return cls(entries)
        return entries.table if entries.own is None else cls(entries.own)  # type: ignore[return-value]

    def copied(self) -> dict[Any, Any]:
        """A new dict of the entries. Computed keys are tokens."""
        return self.ordered().copy()

    # ------------------------------------------------------------------ changing

    @preemptible_passthrough
    def put(self, key: Any, value: Any) -> Self:
        """This table with `value` under `key`, which keeps its place if it is there."""
        if key.__class__ is float:
            key = distinct(key)
        elif OWN_EQUALITY and key.__class__ not in PLAIN and is_computed(key):
            return self._put_computed(key, value)
        undo_log = self._undo_log
        entries = self.entries
        if entries is None or undo_log is None or undo_log.places is not None or not undo_log.left:
            return self._successor(key, value)
        # What that does, without the call and the questions.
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
        """This table without `key`."""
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
        """`put`, by the only owner of a table whose plain keys never had other versions."""
        if OWN_EQUALITY and key.__class__ not in PLAIN and is_computed(key):
            return self._put_computed_in_place(key, value)
        self.entries[distinct(key) if key.__class__ is float else key] = value  # type: ignore[index]
        return self

    @preemptible_passthrough
    def delete_in_place(self, key: Any) -> Self:
        """`delete`, likewise."""
        if OWN_EQUALITY and key.__class__ not in PLAIN and is_computed(key):
            return self.delete(key)
        if key.__class__ is not float or key == key:
            self.entries.pop(key, None)  # type: ignore[union-attr]
        return self

    @preemptible  # What it has read of a table is a copy.
    def merge(self, other: Self) -> Self:
        """Both; `other` wins, its new keys come behind. O(len(other)), and faster where that is
        most of it."""
        size = len(self)
        if not size:
            return other
        if 4 * len(other) > size and self.is_plain() and other.is_plain():
            if (both := size + len(other)) > 2 * PIECE:
                return self.__class__(mapped(chain(self.pairs(), other.pairs()), both))
            entries = self.ordered().copy()
            entries.update(other.ordered())
            return self.__class__(entries)
        merged = self
        for key, value in other.pairs():
            merged = merged.put(key, value)
        return merged

    @preemptible  # As above, and nobody else has this one.
    def merge_in_place(self, other: Self) -> Self:
        """`merge`, by the only owner of a table whose plain keys never had other versions."""
        if len(other) <= PIECE and self.is_plain() and other.is_plain():
            self.own_entries().update(other.copied())
        else:
            for key, value in other.pairs():
                self.put_in_place(key, value)
        return self

    def is_plain(self) -> bool:
        """Whether C code finds the keys, and there are neither Floats nor tokens among them."""
        entries = self.entries or self.own_entries()
        for key in entries:
            return are_plain((key,)) and (self._undo_log is None or self._undo_log.tokens is None)
        return True

    # ------------------------------------------------------------------ reading

    def ordered(self) -> dict[Any, Any]:
        """The entries, in order of insertion; not to be changed. Computed keys are tokens."""
        entries = self.entries
        if entries is None:
            entries = self._taken_over()
        undo_log = self._undo_log
        if undo_log is not None and not undo_log.sorted:
            undo_log.sort(entries)
        elif entries.__sizeof__() >> 10 > len(entries):
            # Nearly all is gone, and to go through a dict takes as long as it has ever been.
            refill(entries, entries.copy())
        return entries

    @preemptible_passthrough
    def get(self, key: Any, default: Any = None) -> Any:
        """The value under `key`, else `default`."""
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
        """The keys in order, as a new Python list."""
        keys = list(self.ordered())
        return keys if self._undo_log is None else self._uncovered(keys)

    def _uncovered(self, keys: list[Any]) -> list[Any]:
        """The keys themselves in place of their tokens."""
        if self._undo_log is None or self._undo_log.tokens is None:
            return keys
        from meshrt.values.collections.custom_keys import KeyHandle

        return [key.key if key.__class__ is KeyHandle else key for key in keys]

    def chosen(self, other: Self, *, there: bool) -> list[Any]:
        """The keys that are in the other table, or are not, where both are plain."""
        # Copied first: to look into one version may take the dict away from the other.
        keys = self.keys()
        found = other.own_entries().__contains__
        return list(filter(found, keys) if there else filterfalse(found, keys))

    def values(self) -> list[Any]:
        """The values in order, as a new Python list."""
        return list(self.ordered().values())

    def pairs(self) -> list[tuple[Any, Any]]:
        """Keys with values in order, as a new Python list."""
        if self._undo_log is None or self._undo_log.tokens is None:
            return list(self.ordered().items())
        return list(zip(self.keys(), self.values(), strict=True))

    def items(self) -> Iterator[tuple[Any, Any]]:
        """Keys with values in order, each pair made when it is asked for: who stops early has
        copied no more than a little beyond that."""
        return chain.from_iterable(self._chunks(True))

    def iterate_keys(self) -> Iterator[Any]:
        """The keys in order, copied as `items` does."""
        return chain.from_iterable(self._chunks(False))

    def _chunks(self, pairs: bool) -> Iterator[Iterable[Any]]:
        """The keys, or the pairs, of more and more entries at a time. The order of a version stays
        what it is, whatever happens to the dict between two chunks."""
        start, count = 0, _FIRST_CHUNK
        while True:
            entries = self.ordered()
            stop = start + count
            keys = self._uncovered(list(islice(entries, start, stop)))
            if not keys:
                return
            if pairs:
                yield zip(keys, list(islice(entries.values(), start, stop)), strict=True)
            else:
                yield keys
            start = stop
            count = max(min(2 * count, _LARGE_CHUNK), start >> 3)
