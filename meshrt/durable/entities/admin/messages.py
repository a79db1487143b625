"""Selection, retry and removal of stored messages.

Both changes are safe while nodes run. A commit is applied only if the messages that it consumes
still exist, so a discarded message changes no state, even if its handler is running.
"""

from collections.abc import AsyncGenerator, Awaitable, Callable, Sequence
from functools import partial
from itertools import batched
from typing import Final

import trio

from meshrt.durable.entities.rules.quarantine import MAX_CRASHES
from meshrt.durable.store.interface import Channel, StoreUnavailable
from meshrt.durable.store.pace import BATCH, PAGE, POLL_INTERVAL, Progress, yield_lock
from meshrt.durable.store.queries import message_table
from meshrt.durable.store.queries.message_table import Hold, Match, MessageFilter, Pending
from meshrt.durable.store.shards import shard_of
from meshrt.durable.store.tables import SqlStore

NO_ARGUMENTS: Final = b"\x90"
"""The serialized empty tuple."""

_LOCK_TIMEOUT: Final = 5.0
"""The wait of `meshc entities retry` or `discard` for a message that another transaction has
locked.

Limit (entities, seconds): The command fails. Run it again.
"""


async def scan(store: SqlStore, criteria: MessageFilter) -> AsyncGenerator[list[Match]]:
    """Yield the matching messages in the order of their ids, in pages that may be empty.

    The scan reads the whole table, unless the filter has ids. It omits messages that are newer
    than its start.
    """
    newest = await message_table.newest_id(store)
    after = 0
    while after < newest:
        following = None if criteria.ids else await message_table.id_after(store, after, PAGE)
        last = newest if following is None else min(following - 1, newest)
        yield await message_table.matches(store, criteria, after, last)
        after = last


async def read(store: SqlStore, ids: Sequence[int]) -> list[Pending]:
    """Return the messages with these ids that still exist, in the order of their ids."""
    messages = []
    for start in range(0, len(ids), BATCH):
        messages += await message_table.read(store, ids[start : start + BATCH])
    return sorted(messages)


async def holds(store: SqlStore, messages: Sequence[Pending]) -> list[Hold]:
    """Return the holds in which any of `messages` has failed or is held."""
    channels = {
        Channel(each.type, shard_of(each.type, each.key), each.key, each.sender)
        for each in messages
        if each.sender is not None and each.due > 0
    }
    parts = batched(sorted(channels), BATCH, strict=False)
    return [hold for part in parts for hold in await message_table.holds(store, part)]


async def retry(
    store: SqlStore, ids: Sequence[int], criteria: MessageFilter, progress: Progress
) -> None:
    """Make the messages among `ids` that still match `criteria` due now.

    A message that was set aside runs once more in isolation.
    """
    change = partial(message_table.make_due, max_crashes=MAX_CRASHES)
    await _change(store, change, ids, criteria, progress)


async def discard(
    store: SqlStore,
    ids: Sequence[int],
    criteria: MessageFilter,
    progress: Progress = lambda _: None,
) -> set[int]:
    """Delete the messages among `ids` that still match `criteria`, and return their ids."""
    return await _change(store, message_table.delete, ids, criteria, progress)


async def _change(
    store: SqlStore,
    change: Callable[[SqlStore, MessageFilter], Awaitable[list[int]]],
    ids: Sequence[int],
    criteria: MessageFilter,
    progress: Progress,
) -> set[int]:
    changed: set[int] = set()
    for start in range(0, len(ids), BATCH):
        left = ids[start : start + BATCH]
        due = trio.current_time() + _LOCK_TIMEOUT
        while left:
            changed.update(await change(store, criteria._replace(ids=left)))
            progress(len(changed))
            if left := [id for id in left if id not in changed]:
                left = await message_table.matching_ids(store, criteria._replace(ids=left))
            if left and trio.current_time() > due:
                raise StoreUnavailable(
                    f"another transaction keeps the message {left[0]} locked. Run the command again"
                )
            await (trio.sleep(POLL_INTERVAL) if left else yield_lock())
    return changed
