"""The simulator's view of a store and its requests, with which it skips idle time.

The queries run directly on a member's connection, and raise `sqlite3.Error`.
"""

import sqlite3
from collections.abc import Sequence
from typing import Final

from meshrt.durable.store.sqlite.store import SqliteStore, translate
from meshrt.durable.store.statements import literals
from meshrt.durable.store.tables import FENCE, MEMBERS
lazy from meshrt.durable.store.sqlite.database import Step

# A heartbeat has only the statement that starts every commit.
_POLLS: Final = [
    translate(FENCE.format(guard="true")),
    MEMBERS.format(
        claims=SqliteStore.CLAIMS_VERSION, leases=SqliteStore.LEASES_VERSION, now=SqliteStore.NOW
    ),
]


def is_poll(steps: Sequence[Step]) -> bool:
    """Return whether a transaction is a heartbeat or a read of the members."""
    return len(steps) == 1 and steps[0][0] in _POLLS


def uses_messages(steps: Sequence[Step]) -> bool:
    """Return whether a transaction may read or change stored messages."""
    return any("_mesh_store_messages" in sql for sql, _ in steps)


def first_due(connection: sqlite3.Connection) -> int | None:
    """Return the earliest `Message.due`, or None if there is no message."""
    due: int | None = connection.execute("SELECT min(due) FROM _mesh_store_messages").fetchone()[0]
    return due


def work_times(
    connection: sqlite3.Connection, type: str, start: float, run_states: Sequence[str]
) -> list[int]:
    """Return a type's first due time from `start` on, and 0 if it has a run in `run_states`."""
    sql = f"""
        SELECT min(due) FROM _mesh_store_messages WHERE type = ?1 AND due >= ?2 UNION ALL
        SELECT 0 FROM _mesh_store_runs WHERE type = ?1 AND state IN ({literals(run_states)})
        LIMIT 2"""
    return [due for (due,) in connection.execute(sql, (type, start)).fetchall() if due is not None]
