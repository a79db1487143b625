"""Superseded lists: versions that have handed their buffer over to a newer version.

Most programs never read a list again after `List.set`. If no other object refers to the buffer,
`List.with_item` therefore writes into it, and moves it to the new version. The old version keeps
only a *link*: the new version, the slot and its former item (Baker, "Shallow binding makes
functional arrays fast", 1991). The write takes O(1), and the newest version remains a Python list.

A superseded version has no attribute `items`, so reading that calls `restore`. It undoes the writes
and takes the buffer back, and the newest version gets an overlay. The result is the same as if
each write had used an overlay. If the buffer has other readers by then, the old versions get
overlays instead. A version is superseded at most once, and each link is followed at most twice, so
restoring takes amortized O(log n) for each write.

Another thread may run between any two bytecodes. Two rules make that safe without a lock:

1. **A buffer never changes while a reader refers to it.** A writer first takes the buffer away from
   its version, and then checks the reference count. Iterators, overlays and other versions on the
   same buffer all count as readers.
2. **A link or overlay is correct both before and after the write**, because it has the items of the
   slots that change.

The rows of a grid remain Python lists, even without the optimizer. Rows that share a buffer, as
after `List.repeat(row, n)`, start with overlays, and get their own buffers once the writes have
paid for a copy.
"""

from sys import getrefcount
lazy from typing import Any, Final

from meshrt.values.collections.list_overlay import patch_slot

TYPE_CHECKING = False
if TYPE_CHECKING:
    from typing import Protocol

    class Version(Protocol):
        """The attributes of a `List` that this module changes."""

        items: Any
        link: Link | int | None


type Link = tuple[Version, int, Any]

SOLE_HOLDER: Final = 2
"""The result of `getrefcount(buffer)` if only that local variable and one object refer to it."""


def restore(version: Version) -> Any:
    """Restore the buffer of a superseded version, and return it."""
    path: list[tuple[Version, int, Any]] = []
    newest = version
    while (buffer := _buffer_of(newest)) is None:
        # The link is gone if another thread has just restored this version.
        if isinstance(link := newest.link, tuple):
            path.append((newest, link[1], link[2]))
            newest = link[0]
    path.reverse()
    # The first test also excludes a writer that has yet to store its item.
    if path and buffer.__class__ is list and getrefcount(buffer) == SOLE_HOLDER:
        newest.items = _pinned(buffer, [slot for _, slot, _ in path])
        if getrefcount(buffer) == SOLE_HOLDER:
            for _, slot, item in path:
                buffer[slot] = item
            version.items = buffer
            version.link = None
            return buffer
    for older, slot, item in path:
        older.items = buffer = patch_slot(buffer, slot, item)
        older.link = None
    return buffer


def _buffer_of(version: Version) -> Any:
    """Return the buffer of a version, or None if it is superseded."""
    try:
        return object.__getattribute__(version, "items")
    except AttributeError:
        return None


def _pinned(buffer: list[Any], slots: list[int]) -> Any:
    """Return an overlay with the items of `buffer`, which a write to `slots` does not affect."""
    overlay: Any = buffer
    for slot in slots:
        overlay = patch_slot(overlay, slot, buffer[slot])
    return overlay
