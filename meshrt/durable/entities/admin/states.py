"""The known entity types, and the sizes and upgrades of their stored states."""

from collections.abc import Sequence
from typing import Final

import trio

from meshrt.durable.entities.admin.messages import NO_ARGUMENTS
from meshrt.durable.entities.pages.terms import extent_of
from meshrt.durable.store.interface import StoreUnavailable
from meshrt.durable.store.pace import POLL_INTERVAL
from meshrt.durable.store.queries import header, message_table
from meshrt.durable.store.queries.message_table import Pending
from meshrt.durable.store.queries.state_table import Entity, has_rows, list_states
from meshrt.durable.store.shards import shards_of
from meshrt.durable.store.tables import SqlStore

# The number of rows that an upgrade queues at a time.
_BATCH: Final = 500


async def is_known(store: SqlStore, type: str) -> bool:
    """Return whether a program has hosted `type`, or the store has a state or message of it."""
    was_hosted = not set(shards_of(type)).isdisjoint(await header.claim_names(store))
    return was_hosted or await has_rows(store, type)


def stored_size(entity: Entity) -> int:
    """Return the bytes of a state, including its pages."""
    extent = extent_of(entity.head)
    return entity.size + (extent.bytes if extent else 0)


async def upgrade_states(
    store: SqlStore, type: str, state_type: str, timeout: float
) -> tuple[int, list[Pending]]:
    """Make the owners rewrite the entities that have `state_type`, if it is an old type.

    The requests are stored messages, so they also reach a program that is not a node. The work
    stops when an owner leaves a row unchanged, which means that `state_type` is its current type.

    Returns the number of upgraded entities and the failed requests. Raises `StoreUnavailable` if
    the owners handle no request for `timeout` seconds.
    """
    upgraded = 0
    failures = []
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
        after = keys[-1]
        limit = _BATCH
    return upgraded, failures


async def rewrite_states(store: SqlStore, type: str, timeout: float) -> tuple[int, list[Pending]]:
    """Make the owners rewrite every entity of `type`. The rest is as in `upgrade_states`."""
    rewritten = 0
    failures = []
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
    key_range = type, keys[0], keys[-1]
    try:
        await message_table.insert_rewrites(store, *key_range, state_type, NO_ARGUMENTS)
        waiting = -1
        due = 0.0
        while True:
            pending = await message_table.read_rewrites(store, *key_range)
            before = waiting
            waiting = sum(request.attempts == 0 for request in pending)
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
        with trio.move_on_after(timeout, shield=True):
            await message_table.delete_rewrites(store, *key_range)
