"""A mutable view of a shared map or set, for use in a loop (`PersistentDict.open`).

Copying a large table up front could cost more than the loop itself.
"""

from __future__ import annotations

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

    from meshrt.values.collections.persistent_dict import PersistentDict

__mesh_preemptible__ = True


class TransientMap:
    """A dict-like wrapper for a table with native keys.

    Writes create persistent versions at first. Once they have cost as much as a copy, the entries
    are copied to `private_copy` and updated in place.
    """

    __slots__ = ("_left", "private_copy", "table")

    def __init__(self, table: PersistentDict) -> None:
        self.table = table
        self.private_copy: dict[Any, Any] | None = None
        self._left = len(table) >> 4

    def get(self, key: Any, default: Any) -> Any:
        if self.private_copy is None:
            return (self.table.entries or self.table).get(key, default)
        return self.private_copy.get(key, default)

    def __contains__(self, key: Any) -> bool:
        return key in (
            (self.table.entries or self.table) if self.private_copy is None else self.private_copy
        )

    def __len__(self) -> int:
        return len(self.table if self.private_copy is None else self.private_copy)

    def __setitem__(self, key: Any, value: Any) -> None:
        private_copy = self.private_copy or self._copy()
        if private_copy is None:
            self.table = self.table.put(key, value)
        else:
            private_copy[key] = value

    def pop(self, key: Any, default: None) -> None:
        private_copy = self.private_copy or self._copy()
        if private_copy is None:
            self.table = self.table.delete(key)
        else:
            private_copy.pop(key, default)

    def _copy(self) -> dict[Any, Any] | None:
        """Count a write, and return the private copy, or None if it is too early to create it."""
        self._left -= 1
        if self.private_copy is None and self._left < 0:
            self.private_copy = self.table.copy_entries()
        return self.private_copy
