"""Selection, insertion, retry and removal of stored messages, outside of a member's commits.

A list of ids or keys has between one and a few hundred items.
"""

from collections.abc import Sequence
from typing import Final, NamedTuple

from meshrt.durable.store.interface import (
    DELETE,
    HELD,
    INTERNAL_PREFIX,
    NEVER,
    REWRITE,
    Address,
    Channel,
    Message,
)
from meshrt.durable.store.statements import Parameters, literals
from meshrt.durable.store.tables import CASTS_OF, IN_CHANNEL, STALLED, SqlStore

_STATUS: Final = f"""
CASE WHEN due = {HELD} THEN 'held' WHEN attempts <= 0 THEN 'pending'
    WHEN due = {NEVER} THEN 'set-aside' ELSE 'retrying' END"""

_STATUS_GROUPS: Final = {"any": "true", "failed": "attempts > 0"}


class Pending(NamedTuple):
    """A stored message, with the fields of `Message`.

    Attributes:
        error: The error of the last attempt.
        status: "pending" or "held" if it has not failed, and otherwise "retrying" or "set-aside".
    """

    id: int
    type: str
    key: bytes
    due: int
    timer: bytes | None
    handler: str
    arguments: bytes
    attempts: int
    error: str
    sender: bytes | None
    status: str


class Hold(NamedTuple):
    """The stalled casts of a `Channel`: the id of the first, and the number of those behind it."""

    type: str
    key: bytes
    sender: bytes
    holder: int
    held: int


class Match(NamedTuple):
    """A message that a scan has found, with the fields of `Pending` that identify its kind."""

    id: int
    type: str
    key: bytes
    timer: bytes | None
    handler: str
    status: str


class MessageFilter(NamedTuple):
    """The conditions that a message must all meet. An empty field matches every message.

    Attributes:
        status: A `Pending.status`, "failed" for "retrying" and "set-aside", or "any".
        error: A part of the last error.
        spares_internal: Whether to leave out the messages of internal types that have not failed.
    """

    status: str = "any"
    type: str = ""
    keys: Sequence[bytes] = ()
    ids: Sequence[int] = ()
    handler: str = ""
    timer: bytes = b""
    error: str = ""
    spares_internal: bool = False


def _select(store: SqlStore, kind: type[Pending | Match] = Pending) -> str:
    columns = store.message_columns(kind._fields[:-1])
    return f"SELECT {columns}, {_STATUS} AS status FROM _mesh_store_messages"


_IDS: Final = "SELECT id FROM _mesh_store_messages WHERE"
_REWRITES: Final = "WHERE type = $1 AND handler = $2 AND key BETWEEN $3 AND $4"


def _condition(store: SqlStore, criteria: MessageFilter, parameters: Parameters) -> str:
    """Return the SQL condition, and add its values to `parameters`."""
    parts = [
        _STATUS_GROUPS.get(criteria.status) or f"{_STATUS} = {parameters.add(criteria.status)}"
    ]
    for column in ("type", "handler", "timer"):
        if value := getattr(criteria, column):
            parts.append(f"{column} = {parameters.add(value)}")
    if criteria.keys:
        parts += [store.in_buckets(*criteria.keys), f"key IN ({parameters.add(*criteria.keys)})"]
    if criteria.ids:
        parts.append(store.has_id(criteria.ids))
    if criteria.error:
        # The databases have no common function that searches for a substring.
        parts.append(f"replace(error, {parameters.add(criteria.error)}, '') <> error")
    if criteria.spares_internal:
        parts.append(f"(attempts > 0 OR substr(type, 1, 1) <> '{INTERNAL_PREFIX}')")
    return " AND ".join(parts)


# Selection.


async def newest_id(store: SqlStore) -> int:
    """Return the greatest id of a stored message, or 0."""
    rows = await store.select(store.first_rows(f"{_IDS} true", "id DESC", 1))
    return rows[0][0] if rows else 0


async def id_after(store: SqlStore, after: int, skipped: int) -> int | None:
    """Return the id that follows the first `skipped` ids above `after`, or None."""
    first = store.first_rows(f"{_IDS} id > $1", "id", skipped + 1)
    sql = f"SELECT id FROM ({first}) AS ids ORDER BY id LIMIT 1 OFFSET {skipped}"
    rows = await store.select(sql, after)
    return rows[0][0] if rows else None


async def matches(store: SqlStore, criteria: MessageFilter, after: int, last: int) -> list[Match]:
    """Return the matching messages with an id above `after` and up to `last`, in that order."""
    parameters = Parameters([after, last])
    condition = _condition(store, criteria, parameters)
    sql = f"{_select(store, Match)} WHERE id > $1 AND id <= $2 AND {condition}"
    return sorted(await store.select_records(Match, sql, *parameters))


async def matching_ids(store: SqlStore, criteria: MessageFilter) -> list[int]:
    """Return the ids of all matching messages, in any order."""
    parameters = Parameters()
    sql = f"{_IDS} {_condition(store, criteria, parameters)}"
    return [id for (id,) in await store.select(sql, *parameters)]


async def read(store: SqlStore, ids: Sequence[int]) -> list[Pending]:
    """Return the messages with these ids that still exist, in any order."""
    return await store.select_records(Pending, f"{_select(store)} WHERE {store.has_id(ids)}")


async def messages_for(store: SqlStore, entity: Address, limit: int) -> list[Pending]:
    """Return the first `limit` casts and timers of an entity, by due time."""
    sql = f"""{_select(store)} WHERE {store.in_buckets(entity[1])} AND type = $1 AND key = $2
        ORDER BY due, id LIMIT $3"""
    return await store.select_records(Pending, sql, *entity, limit)


async def casts_for(
    store: SqlStore, entity: Address, shard: str, handlers: Sequence[str], limit: int
) -> list[Pending]:
    """Return an entity's first `limit` casts for `handlers`, which the runtime itself defines."""
    type, key = entity
    sql = f"""
        {_select(store)} WHERE due <= 0 AND type = $1 AND shard = $2 AND key = $3
        AND handler IN ({literals(handlers)}) ORDER BY id LIMIT $4"""
    return await store.select_records(Pending, sql, type, shard, key, limit)


async def first_cast(store: SqlStore, type: str, shard: str, key: bytes) -> int | None:
    """Return the id of an entity's oldest cast, or None."""
    casts = CASTS_OF.format(type="$1", shard="$2", key="$3", guard="")
    rows = await store.select(f"SELECT id {casts} LIMIT 1", type, shard, key)
    return rows[0][0] if rows else None


async def holds(store: SqlStore, channels: Sequence[Channel]) -> list[Hold]:
    """Return the holds of those `channels` in which a stalled cast has others behind it."""
    sql = f"""
        SELECT type, key, sender, min(id) AS holder, count(*) - 1 AS held {STALLED} AND {IN_CHANNEL}
        GROUP BY type, key, sender HAVING count(*) > 1"""
    return sorted(await store.select_each(Hold, sql, [tuple(each) for each in channels]))


async def timers_set_after(
    store: SqlStore, type: str, time: int, after: bytes, limit: int
) -> list[bytes]:
    """Return the first keys above `after` whose named timers were stored later than `time`."""
    sql = """
        SELECT key FROM _mesh_store_messages
        WHERE type = $1 AND timer IS NOT NULL AND sent > $2 AND key > $3"""
    sql = store.first_rows(sql, "key", "$4")
    return [key for (key,) in await store.select(sql, type, time, after, limit)]


# Retry and removal.


async def make_due(store: SqlStore, criteria: MessageFilter, max_crashes: int) -> list[int]:
    """Make the matching messages due now, except for locked ones, and return their ids.

    Afterwards, each has fewer than `max_crashes` crashes.
    """
    # A due time of 0 would make the message a cast, which precedes the entity's newer casts.
    change = f"""
        UPDATE _mesh_store_messages SET due = CASE WHEN {store.NOW} > 0 THEN {store.NOW} ELSE 1 END,
        crashes = CASE WHEN crashes >= {max_crashes} THEN {max_crashes - 1} ELSE crashes END"""
    return await _change(store, change, criteria)


async def delete(store: SqlStore, criteria: MessageFilter) -> list[int]:
    """Delete the matching messages, except for locked ones, and return their ids."""
    return await _change(store, "DELETE FROM _mesh_store_messages", criteria)


async def _change(store: SqlStore, change: str, criteria: MessageFilter) -> list[int]:
    parameters = Parameters()
    condition = _condition(store, criteria, parameters)
    if store.SKIP_LOCKED:
        # A statement would keep its other rows locked while it waited for one row.
        condition = f"id IN ({_IDS} {condition} {store.SKIP_LOCKED})"
    sql = f"{change} WHERE {{guard}} AND {condition} RETURNING id"
    return [id for (id,) in await store.write(sql, *parameters)]


# An operator's requests.


async def insert_casts(store: SqlStore, casts: Sequence[Message]) -> dict[int, Address]:
    """Store casts with one handler and signature, and return their entities by message id."""
    parameters = Parameters()
    rows = [
        f"({parameters.add(cast.type, cast.key, cast.shard, cast.arguments)}, {cast.checksum})"
        for cast in casts
    ]
    handler = parameters.add(casts[0].handler, casts[0].signature)
    sql = f"""
        SELECT column1, column2, column3, 0, NULL, {handler}, column4, 0,
            column5, {store.NOW}, 0, ''
        FROM (VALUES {", ".join(rows)}) AS requests WHERE {{guard}}"""
    return {id_: (type_, key) for id_, type_, key in await store.insert_messages(sql, *parameters)}


async def deletion_ids(store: SqlStore, token: str) -> list[int]:
    """Return the ids of the remaining `DELETE` messages whose signature is `token`."""
    sql = "SELECT id FROM _mesh_store_messages WHERE handler = $1 AND signature = $2"
    return [id for (id,) in await store.select(sql, DELETE, token)]


async def insert_rewrites(
    store: SqlStore, type: str, first: bytes, last: bytes, state_type: str, arguments: bytes
) -> None:
    """Store a `REWRITE` message for each state with a key from `first` to `last`.

    Unless `state_type` is "", the states of other types are left out.
    """
    sql = f"""
        SELECT type, key, shard, 0, NULL, $2, '', $6, 0, 0, {store.NOW}, 0, ''
        FROM _mesh_store_states WHERE {store.in_buckets()} AND type = $1 AND key BETWEEN $3 AND $4
        AND $5 IN ('', state_type) AND state IS NOT NULL AND {{guard}}"""
    await store.insert_messages(sql, type, REWRITE, first, last, state_type, arguments)


async def read_rewrites(store: SqlStore, type: str, first: bytes, last: bytes) -> list[Pending]:
    """Return the `REWRITE` messages for the keys from `first` to `last`."""
    sql = f"{_select(store)} {_REWRITES} AND {store.in_buckets()}"
    return await store.select_records(Pending, sql, type, REWRITE, first, last)


async def delete_rewrites(store: SqlStore, type: str, first: bytes, last: bytes) -> None:
    """Delete the `REWRITE` messages for the keys from `first` to `last`."""
    sql = f"DELETE FROM _mesh_store_messages {_REWRITES} AND {store.in_buckets()} AND {{guard}}"
    await store.write(sql, type, REWRITE, first, last)
