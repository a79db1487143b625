"""The global name table, which is replicated on every node.

Each entry has one *home*, the node of its process. Only the home adds or removes the entry, and
other nodes learn of changes directly from the home over a single ordered session. A removal can
therefore neither overtake the addition nor be undone by an older snapshot from a third node. When a
session is lost, its home's entries are removed only locally, because each node detects the loss
itself.

Two nodes that connect may each have a process with the same name. The table holds both entries
until one is withdrawn, and `whereis` returns the older registration, using an order that is the
same on all nodes. This is a state-based replica in the sense of Shapiro et al., "Conflict-free
Replicated Data Types" (2011): the table is a function of the homes' entries, so nodes that are
connected to the same homes agree.
"""

from collections.abc import Iterator
from dataclasses import replace
from itertools import islice

from meshrt.cluster.terms.primitives import PidTriple
from meshrt.cluster.wire.messages import Entry

MAX_NAME_LENGTH = 4096
"""The size of a global name. A typed name also counts its type and 7 more bytes.

Limit (clusters, bytes): `Name.register` panics, and `Global.register` fails.

Snapshots of the table must fit into messages.
"""


def is_global_name(name: str) -> bool:
    """Return whether `name` is a valid global name."""
    try:
        return 0 < len(name) <= MAX_NAME_LENGTH and len(name.encode()) <= MAX_NAME_LENGTH
    except UnicodeError:
        return False


def conflict_order(entry: Entry) -> tuple[int, str, int]:
    """Return the sort key for conflicting entries. The smallest entry wins."""
    return (entry.time, entry.home, entry.registration)


class NameTable:
    """A table of entries by name. `home` is this node's name."""

    def __init__(self, home: str) -> None:
        self.home = home
        self._by_name: dict[str, dict[str, Entry]] = {}
        self._by_home: dict[str, dict[str, Entry]] = {}
        self._own_names: dict[int, set[str]] = {}

    def whereis(self, name: str) -> Entry | None:
        """Return the winning entry for `name`, or None."""
        entries = self._by_name.get(name)
        if entries is None:
            return None
        if len(entries) == 1:
            return next(iter(entries.values()))
        return min(entries.values(), key=conflict_order)

    def __iter__(self) -> Iterator[str]:
        return iter(self._by_name)

    def __len__(self) -> int:
        return len(self._by_name)

    def some(self, limit: int) -> list[tuple[str, PidTriple]]:
        """Return up to `limit` (name, pid) pairs, sorted by name."""
        chosen = sorted(islice(self._by_name, limit))
        entries = [(name, self.whereis(name)) for name in chosen]
        return [(name, entry.pid) for name, entry in entries if entry is not None]

    def own_entry(self, name: str) -> Entry | None:
        """Return this node's own entry for `name`, even if it has lost a conflict."""
        return self._by_home.get(self.home, {}).get(name)

    def own_entries(self) -> list[Entry]:
        """Return the entries of local processes."""
        return list(self._by_home.get(self.home, {}).values())

    def names_of(self, number: int) -> list[str]:
        """Return the names of the local process `number`, sorted."""
        return sorted(self._own_names.get(number, ()))

    def add(self, entry: Entry) -> None:
        """Add an entry that its home node has registered."""
        self._by_name.setdefault(entry.name, {})[entry.home] = entry
        self._by_home.setdefault(entry.home, {})[entry.name] = entry
        if entry.home == self.home:
            self._own_names.setdefault(entry.pid.number, set()).add(entry.name)

    def remove(self, home: str, name: str, registration: int) -> Entry | None:
        """Remove and return one registration of `home`. A newer one with the same name stays."""
        entry = self._by_home.get(home, {}).get(name)
        if entry is None or entry.registration != registration:
            return None
        self._forget(entry)
        return entry

    def remove_home(self, home: str) -> None:
        """Remove all entries of the node `home`."""
        for entry in list(self._by_home.get(home, {}).values()):
            self._forget(entry)

    def rename_home(self, home: str, creation: int) -> None:
        """Change this node's name and incarnation, preserving the names of its processes."""
        entries = self.own_entries()
        self.remove_home(self.home)
        self.home = home
        for entry in entries:
            pid = PidTriple(home, creation, entry.pid.number)
            self.add(replace(entry, pid=pid, home=home, registrar=home))

    def _forget(self, entry: Entry) -> None:
        named = self._by_name[entry.name]
        del named[entry.home]
        if not named:
            del self._by_name[entry.name]
        at_home = self._by_home[entry.home]
        del at_home[entry.name]
        if not at_home:
            del self._by_home[entry.home]
        if entry.home == self.home:
            names = self._own_names[entry.pid.number]
            names.discard(entry.name)
            if not names:
                del self._own_names[entry.pid.number]
