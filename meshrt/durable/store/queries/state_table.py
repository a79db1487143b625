"""Counts and lists of stored states. None of these queries returns the states themselves."""

from collections.abc import Sequence
from typing import Final, NamedTuple

from meshrt.durable.store.interface import PAGES
from meshrt.durable.store.statements import Parameters
from meshrt.durable.store.tables import SqlStore

_ENTITIES: Final = """
SELECT key, state_type, length(state) AS size, checksum, {head} AS head
FROM _mesh_store_states WHERE type = $1 AND state IS NOT NULL"""

# The limit bounds the time if there are many tombstones.
_HAS_STATE: Final = """
SELECT 1 FROM (
    SELECT deleted FROM _mesh_store_states WHERE {in_buckets} AND type = $1 LIMIT 1000
) AS first_rows WHERE deleted = 0 LIMIT 1"""


class StateCount(NamedTuple):
    """The number of stored entities of one type that have one state type."""

    type: str
    state_type: str
    entities: int


class Entity(NamedTuple):
    """The row of a stored entity.

    Attributes:
        size: The bytes of its state, without the pages.
        checksum: A number that shows a change of the row.
        head: The first 24 bytes of the state, which record the pages of a large one.
    """

    key: bytes
    state_type: str
    size: int
    checksum: int
    head: bytes


def _entities(store: SqlStore) -> str:
    return _ENTITIES.format(head=store.HEAD.format(data="state", length=24))


async def count_states(store: SqlStore) -> list[StateCount]:
    """Return the numbers of stored entities, sorted. This reads the whole table."""
    sql = """
        SELECT type, state_type, count(*) FROM _mesh_store_states WHERE state IS NOT NULL
        GROUP BY type, state_type"""
    return sorted(store.records(StateCount, await store.select(sql)))


async def list_states(
    store: SqlStore, type: str, after: bytes | None, limit: int, state_type: str = ""
) -> list[Entity]:
    """Return the first `limit` entities with a key above `after`, optionally of one state type."""
    sql = (
        f"{_entities(store)} AND key {'>=' if after is None else '>'} $2 AND $3 IN ('', state_type)"
    )
    sql = store.first_rows(sql, "key", "$4")
    return await store.select_records(Entity, sql, type, after or b"", state_type, limit)


async def list_entities(
    store: SqlStore, type: str, start: bytes, limit: int, keys: Sequence[bytes], prefix: bytes
) -> list[Entity]:
    """Return the first `limit` entities from the key `start` on, which begins with `prefix`.

    Unless they are empty, `keys` and the start of a string key, `prefix`, restrict the result.
    """
    parameters = Parameters([type])
    sql = f"{_entities(store)} AND key >= {parameters.add(start)}"
    if keys:
        sql += f" AND key IN ({parameters.add(*keys)})"
    if prefix:
        # The byte 255 does not occur in UTF-8.
        sql += f" AND key < {parameters.add(prefix + bytes([255]))}"
    return await store.select_records(Entity, store.first_rows(sql, "key", limit), *parameters)


async def keys_between(
    store: SqlStore, type: str, after: bytes, before: bytes, limit: int
) -> list[bytes]:
    """Return the first `limit` keys of the entities between two keys, in order."""
    sql = store.first_rows(f"{_entities(store)} AND key > $2 AND key < $3", "key", limit)
    return sorted(row.key for row in await store.select_records(Entity, sql, type, after, before))


async def find_entities(store: SqlStore, type: str, keys: Sequence[bytes]) -> list[Entity]:
    """Return those of one to a few hundred entities that have a state."""
    parameters = Parameters([type])
    sql = f"{_entities(store)} AND {store.in_buckets(*keys)} AND key IN ({parameters.add(*keys)})"
    return await store.select_records(Entity, sql, *parameters)


async def checksum_of_pages(store: SqlStore, type: str, key: bytes) -> int:
    """Return a number that shows a change of an entity's pages. The database reads all of them."""
    sql = f"""SELECT CAST(coalesce(sum(checksum), 0) AS bigint) FROM _mesh_store_journal
        WHERE {store.in_buckets(key)} AND type = $1 AND key = $2 AND stream = $3"""
    return int((await store.select(sql, type, key, PAGES))[0][0])


async def entity_types(store: SqlStore) -> set[str]:
    """Return the entity types that have a state or a tombstone. This reads only an index."""
    return set(await store.distinct_types("_mesh_store_states", "true"))


async def has_state(store: SqlStore, type: str) -> bool:
    """Return whether any of the first thousand rows of a type is not a tombstone."""
    return bool(await store.select(_HAS_STATE.format(in_buckets=store.in_buckets()), type))


async def has_rows(store: SqlStore, type: str) -> bool:
    """Return whether a type has a state, a tombstone or a stored message."""
    sql = f"""
        SELECT 1 WHERE EXISTS (
            SELECT 1 FROM _mesh_store_states WHERE {store.in_buckets()} AND type = $1)
        OR EXISTS (SELECT 1 FROM _mesh_store_messages WHERE type = $1)"""
    return bool(await store.select(sql, type))
