"""The deletion of entities that have no owner, and of the replies to their requests.

A deletion must not race with a member that claims the shard. Every claim first updates the row of
`_mesh_store`, so the deletion locks that row and requires the `claims_version` that its caller saw.
On distributed SQL, the same condition reads the members' counters in a serializable transaction.
"""

from collections.abc import Collection, Mapping, Sequence
from typing import Final

from meshrt.durable.store import view_tables
from meshrt.durable.store.interface import StateRow
from meshrt.durable.store.queries import view_catalogue
from meshrt.durable.store.statements import Parameters, Statement
from meshrt.durable.store.tables import CLEARED_TABLES, LIFE, SqlStore

_UNCHANGED_CLAIMS: Final = """
UPDATE _mesh_store SET claims_version = claims_version
WHERE {version} = $1 AND {{guard}} RETURNING 1"""

_HAS_NO_STATE: Final = """NOT EXISTS (
SELECT 1 FROM _mesh_store_states
WHERE {in_bucket} AND type = $1 AND key = request.key AND state IS NOT NULL)"""


async def delete_entities(
    store: SqlStore,
    type: str,
    keys: Sequence[bytes],
    tombstones: Mapping[bytes, StateRow],
    age: int,
    version: int,
) -> bool:
    """Delete the states, named timers, journals, run rows and view rows of some entities at once.

    Args:
        keys: Between one and a few hundred keys.
        tombstones: The rows that replace some of the states, by key.
        age: The `Member.age` at which the tombstones are written.
        version: A `Version.claims`. If the claims of shards have changed since, nothing is deleted
            and the result is false.
    """
    in_buckets = store.in_buckets(*keys)
    statements = [_removal("messages", type, keys, f"{in_buckets} AND timer IS NOT NULL")]
    statements += [_removal(table, type, keys, in_buckets) for table in CLEARED_TABLES]
    views = await view_catalogue.read(store)
    for view in {view.table: view for view in views}.values():
        if view.type == type and view.has_table:
            statements += view_tables.removal(view.table, view.key_type, keys, in_buckets)
    if rest := [key for key in keys if key not in tombstones]:
        statements.append(_removal("states", type, rest, in_buckets))
    if tombstones:
        statements.append(_replacement(type, tombstones.values(), age, in_buckets))
    is_unchanged = _UNCHANGED_CLAIMS.format(version=store.CLAIMS_VERSION)
    return await store.write_if((is_unchanged, [version]), *statements)


async def delete_requests(store: SqlStore, type: str, keys: Sequence[bytes], limit: int) -> bool:
    """Delete up to `limit` `RequestRow`s of `keys`, and return whether there were any.

    Empty `keys` select all entities of the type that have no state.
    """
    parameters = Parameters([type])
    scope = f"{store.in_buckets(*keys)} AND type = $1"
    if keys:
        scope += f" AND key IN ({parameters.add(*keys)})"
    condition = (
        "true" if keys else _HAS_NO_STATE.format(in_bucket=store.in_bucket_of("request.key"))
    )
    sql = f"""
        DELETE FROM _mesh_store_requests WHERE {{guard}} AND {scope} AND (key, id) IN (
            SELECT key, id FROM _mesh_store_requests AS request
            WHERE {scope} AND {condition} LIMIT {limit}) RETURNING 1"""
    return bool(await store.write(sql, *parameters))


def _removal(table: str, type: str, keys: Sequence[bytes], condition: str) -> Statement:
    parameters = Parameters([type])
    sql = f"""
        DELETE FROM _mesh_store_{table}
        WHERE {{guard}} AND type = $1 AND key IN ({parameters.add(*keys)}) AND {condition}"""
    return sql, parameters


def _replacement(
    type: str, tombstones: Collection[StateRow], age: int, in_buckets: str
) -> Statement:
    parameters = Parameters([type, age])
    rows = ", ".join(f"({parameters.add(t.key, t.replies, t.checksum)})" for t in tombstones)
    sql = f"""
        UPDATE _mesh_store_states SET state = NULL, deleted = 1, replies = column2,
            checksum = column3, life = coalesce({LIFE}, 0), age = $2
        FROM (VALUES {rows}) AS tombstones
        WHERE {{guard}} AND {in_buckets} AND type = $1 AND key = column1"""
    return sql, parameters
