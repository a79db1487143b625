"""In-place updates of the maps and sets in the state of a plain service or an actor.

A handler *claims* each table that it may update, before it does anything else
(`meshc.optimize.ownership.service_state`). The reference counts show whether anything but the state
refers to the table, such as an earlier reply, a message, a closure or Python code. A table without
such an alias loses its undo log, and is updated in place. Any other table gets an undo log, and its
updates are persistent. Those take amortized O(1) too, and the state soon has a version without
aliases again.

The keys of a claimed table are always native.
"""

from sys import _getframemodulename, getrefcount
lazy from typing import Any, Final

from meshrt.values.collections.undo_log import UndoLog
lazy from meshrt.values.collections.persistent_dict import PersistentDict

UNALIASED: Final = 2
"""The result of `getrefcount(holder.part)` if only `holder` refers to the part.

It is also the count of a handler's parameter that only the service refers to.
"""

# A handler that runs in its caller is repeated after a stack overflow, so it must not update in
# place on a deep stack. Every overflow needs more frames than this.
_DEEP: Final = 500


def claim_table(is_unaliased: bool, table: PersistentDict) -> None:
    """Decide whether the running handler updates `table` in place.

    `is_unaliased` tells whether the table and each value around it have one reference. Every other
    version of a table refers to the version that has the dict, so it counts as an alias.
    """
    undo_log = table._undo_log
    if is_unaliased and getrefcount(table.entries) == UNALIASED and not _getframemodulename(_DEEP):
        if undo_log is not None and undo_log.sorted:
            table._undo_log = None
    elif undo_log is None:
        undo_log = UndoLog()
        # Another thread may have updated the table during that call.
        table._undo_log = table._undo_log or undo_log


def put_claimed(table: PersistentDict, key: Any, value: Any = None) -> PersistentDict:
    """Implement `Map.put` and `Set.add` for a claimed table that the handler does not use again."""
    if table._undo_log is not None:
        return table.put(key, value)
    table.entries[key] = value  # type: ignore[index]
    return table


def delete_claimed(table: PersistentDict, key: Any) -> PersistentDict:
    """Implement `Map.delete` and `Set.remove`, with the same requirements as `put_claimed`."""
    if table._undo_log is not None:
        return table.delete(key)
    table.entries.pop(key, None)  # type: ignore[union-attr]
    return table
