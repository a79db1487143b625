"""What a loop that changes a table has in its place (`PersistentDict.open`): a dict, or this, where
others have the table too and a copy may cost more than the loop."""

from __future__ import annotations

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Any

    from meshrt.values.collections.persistent_dict import PersistentDict

__mesh_preemptible__ = True


class TransientMap:
    """Used like a dict whose keys are plain. The first changes make versions of the table; when
    there have been so many that a copy costs no more than they did, there is one: `own`."""

    __slots__ = ("_left", "own", "table")

    def __init__(self, table: PersistentDict) -> None:
        self.table = table
        self.own: dict[Any, Any] | None = None
        self._left = len(table) >> 4

    def get(self, key: Any, default: Any) -> Any:
        if self.own is None:
            return (self.table.entries or self.table).get(key, default)
        return self.own.get(key, default)

    def __contains__(self, key: Any) -> bool:
        return key in ((self.table.entries or self.table) if self.own is None else self.own)

    def __len__(self) -> int:
        return len(self.table if self.own is None else self.own)

    def __setitem__(self, key: Any, value: Any) -> None:
        own = self.own or self._copy()
        if own is None:
            self.table = self.table.put(key, value)
        else:
            own[key] = value

    def pop(self, key: Any, default: None) -> None:
        own = self.own or self._copy()
        if own is None:
            self.table = self.table.delete(key)
        else:
            own.pop(key, default)

    def _copy(self) -> dict[Any, Any] | None:
        """The entries, from now on this loop's own, if there have been enough changes."""
        self._left -= 1
        if self.own is None and self._left < 0:
            self.own = self.table.copied()
        return self.own
