"""The package name, the clock and the claimed names of a store.

The store refuses a program of another package than the one that it records.
"""

from meshrt.durable.store.tables import SqlStore


async def recorded_package(store: SqlStore) -> str:
    """Return the package name, or "" if the store has none."""
    return str((await store.select("SELECT package FROM _mesh_store"))[0][0])


async def replace_package(store: SqlStore, old: str, new: str) -> bool:
    """Record the package name `new` if the store still has `old`, and return whether it did."""
    sql = "UPDATE _mesh_store SET package = $2 WHERE package = $1 AND {guard} RETURNING 1"
    return bool(await store.write(sql, old, new))


async def current_time(store: SqlStore) -> int:
    """Return the time on the store's clock."""
    return int((await store.select(f"SELECT {store.NOW}"))[0][0])


async def claim_names(store: SqlStore) -> list[str]:
    """Return each `Claim.name`."""
    return [str(name) for (name,) in await store.select("SELECT name FROM _mesh_store_claims")]
