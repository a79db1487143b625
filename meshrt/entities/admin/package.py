"""The package name that the store records. The store refuses a program of another package."""

from __future__ import annotations

from meshrt.store.tables import SqlStore


async def recorded_package(store: SqlStore) -> str:
    """Return the name, or "" if the store has none."""
    return str((await store.select("SELECT package FROM _mesh_store"))[0][0])


async def replace_package(store: SqlStore, old: str, new: str) -> bool:
    """Record the name `new` if the store still has `old`, and return whether it did."""
    sql = "UPDATE _mesh_store SET package = $2 WHERE package = $1 AND {guard} RETURNING 1"
    return bool(await store.write(sql, old, new))
