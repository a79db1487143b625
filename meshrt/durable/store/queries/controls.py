"""Operator controls: named integers that every member receives with its membership snapshot.

The store does not interpret the names. A control can be written while no member runs. Each write
advances `_mesh_store.controls_version`, which tells the members to read the table again.
"""

from collections.abc import Mapping
from typing import Final

from meshrt.durable.store.tables import SqlStore

_CHANGE: Final = """
UPDATE _mesh_store SET controls_version = controls_version + 1 WHERE {guard} RETURNING 1"""
_SET: Final = """
INSERT INTO _mesh_store_controls SELECT $1, $2 WHERE {guard}
ON CONFLICT (name) DO UPDATE SET value = excluded.value"""
_REMOVE: Final = "DELETE FROM _mesh_store_controls WHERE name = $1 AND {guard}"


async def write(store: SqlStore, values: Mapping[str, int | None]) -> None:
    """Set each control to a 64-bit integer, or remove it for None, in one transaction.

    A name must be valid Unicode without NUL. Running members see the change within a heartbeat.
    """
    changes = [
        (_REMOVE, (name,)) if value is None else (_SET, (name, value))
        for name, value in values.items()
    ]
    await store.write_if((_CHANGE, ()), *changes)
