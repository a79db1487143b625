"""Counts, lists and upgrades of stored states."""

from __future__ import annotations

from collections.abc import Sequence
from typing import Final, NamedTuple

import trio

from meshrt.entities.admin.messages import NO_ARGUMENTS, PENDING, Pending
from meshrt.entities.admin.pace import POLL_INTERVAL
from meshrt.entities.rules.placement import shards_of
from meshrt.store.interface import REWRITE, StoreUnavailable
from meshrt.store.tables import MESSAGE_COLUMNS, SqlStore

# The number of rows that an upgrade queues at a time.
_BATCH: Final = 500


class StateCount(NamedTuple):
    """The number of stored entities of one type that have one state type."""

    type: str
    state_type: str
    entities: int


class Summary(NamedTuple):
    """A stored entity without its state. `size` is the size of the state in bytes."""

    key: bytes
    state_type: str
    size: int


async def count_states(store: SqlStore) -> list[StateCount]:
    """Return the numbers of stored entities, sorted. This reads the whole table."""
    sql = """
        SELECT type, state_type, count(*) FROM _mesh_store_states WHERE state IS NOT NULL
        GROUP BY type, state_type"""
    return sorted(store.records(StateCount, await store.select(sql)))


async def is_known(store: SqlStore, type: str) -> bool:
    """Return whether a program has hosted `type`, or the store has a state or message of it."""
    # `view` needs the current schema, and a command also reads the previous one.
    claims = await store.select("SELECT name FROM _mesh_store_claims")
    if not set(shards_of(type)).isdisjoint(name for (name,) in claims):
        return True
    sql = """
        SELECT 1 WHERE EXISTS (SELECT 1 FROM _mesh_store_states WHERE type = $1)
        OR EXISTS (SELECT 1 FROM _mesh_store_messages WHERE type = $1)"""
    return bool(await store.select(sql, type))


async def list_states(
    store: SqlStore, type: str, after: bytes | None, limit: int, state_type: str = ""
) -> list[Summary]:
    """Return the first `limit` entities with a key above `after`, optionally of one state type."""
    sql = f"""
        SELECT key, state_type, length(state) FROM _mesh_store_states
        WHERE type = $1 AND key {">=" if after is None else ">"} $2 AND state IS NOT NULL
        AND $3 IN ('', state_type) ORDER BY key LIMIT $4"""
    return store.records(Summary, await store.select(sql, type, after or b"", state_type, limit))


async def upgrade_states(
    store: SqlStore, type: str, state_type: str, timeout: float
) -> tuple[int, list[Pending]]:
    """Make the owners rewrite the entities that have `state_type`, if it is an old type.

    The requests are stored messages, so they also reach a program that is not a node. The work
    stops when an owner leaves a row unchanged, which means that `state_type` is its current type.

    Returns the number of upgraded entities and the failed requests. Raises `StoreUnavailable` if
    the owners handle no request for `timeout` seconds.
    """
    upgraded, failures = 0, []
    after: bytes | None = None
    limit = 1
    while batch := await list_states(store, type, after, limit, state_type):
        keys = [row.key for row in batch]
        failed = await _rewrite(store, type, state_type, keys, timeout)
        left = {row.key for row in await list_states(store, type, after, limit, state_type)}
        unchanged = left.intersection(keys)
        upgraded += len(keys) - len(unchanged)
        failures += failed
        if unchanged.difference(request.key for request in failed):
            break
        after, limit = keys[-1], _BATCH
    return upgraded, failures


async def rewrite_states(store: SqlStore, type: str, timeout: float) -> tuple[int, list[Pending]]:
    """Make the owners rewrite every entity of `type`. The rest is as in `upgrade_states`."""
    rewritten, failures = 0, []
    after: bytes | None = None
    while keys := await store.keys(type, after, _BATCH):
        failed = await _rewrite(store, type, "", keys, timeout)
        rewritten += len(keys) - len(failed)
        failures += failed
        after = keys[-1]
    return rewritten, failures


async def _rewrite(
    store: SqlStore, type: str, state_type: str, keys: Sequence[bytes], timeout: float
) -> list[Pending]:
    """Queue a request for each row in the range of `keys`, and return those that fail."""
    ours = "WHERE type = $1 AND handler = $2 AND key BETWEEN $3 AND $4"
    parameters = type, REWRITE, keys[0], keys[-1]
    try:
        await store.write(
            f"""INSERT INTO _mesh_store_messages ({MESSAGE_COLUMNS})
            SELECT type, key, shard, 0, NULL, $2, '', $6, 0, 0, {store.NOW}, 0, ''
            FROM _mesh_store_states WHERE type = $1 AND key BETWEEN $3 AND $4
            AND $5 IN ('', state_type) AND state IS NOT NULL AND {{guard}}""",
            *parameters,
            state_type,
            NO_ARGUMENTS,
        )
        waiting, due = -1, 0.0
        while True:
            pending = store.records(Pending, await store.select(f"{PENDING} {ours}", *parameters))
            before, waiting = waiting, sum(request.attempts == 0 for request in pending)
            if not waiting:
                return sorted(pending, key=lambda request: request.key)
            if waiting != before:
                due = trio.current_time() + timeout
            elif trio.current_time() > due:
                raise StoreUnavailable(
                    f"no program handled a request for {type} within {timeout:g} s. Start the "
                    "program, and run the command again"
                )
            await trio.sleep(POLL_INTERVAL)
    finally:
        with trio.move_on_after(timeout) as scope:
            scope.shield = True
            await store.write(f"DELETE FROM _mesh_store_messages {ours} AND {{guard}}", *parameters)
