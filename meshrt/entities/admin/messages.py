"""Selection, retry and removal of stored messages.

Both changes are safe while nodes run. A commit is applied only if the messages that it consumes
still exist, so a discarded message changes no state, even if its handler is running.
"""

from __future__ import annotations

from collections.abc import AsyncGenerator, Sequence
from typing import Final, NamedTuple

import trio

from meshrt.entities.admin.pace import BATCH, PAGE, POLL_INTERVAL, Progress, has_id, yield_lock
from meshrt.entities.rules.quarantine import MAX_CRASHES
from meshrt.store.interface import INTERNAL_PREFIX, NEVER, Address, StoreUnavailable
from meshrt.store.statements import Parameters
from meshrt.store.tables import SqlStore

NO_ARGUMENTS: Final = b"\x90"
"""The serialized empty tuple."""

# The seconds for which a change waits for a message that another transaction has locked.
_LOCK_TIMEOUT: Final = 5.0

_STATUS: Final = f"""
CASE WHEN attempts <= 0 THEN 'pending' WHEN due = {NEVER} THEN 'set-aside' ELSE 'retrying' END"""
_STATUS_GROUPS: Final = {"any": "true", "failed": "attempts > 0"}


class Pending(NamedTuple):
    """A stored message, with the fields of `Message`.

    Attributes:
        error: The error of the last attempt.
        status: "pending" if it has not failed, "retrying", or "set-aside".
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
    status: str


class Match(NamedTuple):
    """A message that a scan has found, with the fields of `Pending` that identify its kind."""

    id: int
    type: str
    key: bytes
    timer: bytes | None
    handler: str
    status: str


def _select(kind: type[Pending | Match]) -> str:
    columns = ", ".join(kind._fields[:-1])
    return f"SELECT {columns}, {_STATUS} AS status FROM _mesh_store_messages"


PENDING: Final = _select(Pending)
"""The start of a query for `Pending` records."""


class Filter(NamedTuple):
    """The conditions that a message must all meet. An empty field matches every message.

    Attributes:
        status: A `Pending.status`, "failed" for all except "pending", or "any".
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

    def condition(self, parameters: Parameters) -> str:
        """Return the SQL condition, and add its values to `parameters`."""
        parts = [_STATUS_GROUPS.get(self.status) or f"{_STATUS} = {parameters.add(self.status)}"]
        for column in ("type", "handler", "timer"):
            if value := getattr(self, column):
                parts.append(f"{column} = {parameters.add(value)}")
        if self.keys:
            parts.append(f"key IN ({parameters.add(*self.keys)})")
        if self.ids:
            parts.append(has_id(self.ids))
        if self.error:
            # The two databases have no common function that searches for a substring.
            parts.append(f"replace(error, {parameters.add(self.error)}, '') <> error")
        if self.spares_internal:
            parts.append(f"(attempts > 0 OR substr(type, 1, 1) <> '{INTERNAL_PREFIX}')")
        return " AND ".join(parts)


async def scan(store: SqlStore, criteria: Filter) -> AsyncGenerator[list[Match], None]:
    """Yield the matching messages in the order of their ids, in pages that may be empty.

    The scan reads the whole table, unless the filter has ids. It omits messages that are newer
    than its start.
    """
    ((newest,),) = await store.select("SELECT coalesce(max(id), 0) FROM _mesh_store_messages")
    boundary = (
        f"SELECT id FROM _mesh_store_messages WHERE id > $1 ORDER BY id LIMIT 1 OFFSET {PAGE}"
    )
    after = 0
    while after < newest:
        following = [] if criteria.ids else await store.select(boundary, after)
        last = min(following[0][0] - 1, newest) if following else newest
        parameters = Parameters([after, last])
        sql = f"{_select(Match)} WHERE id > $1 AND id <= $2 AND {criteria.condition(parameters)}"
        yield sorted(await store.select_records(Match, sql, *parameters))
        after = last


async def read(store: SqlStore, ids: Sequence[int]) -> list[Pending]:
    """Return the messages with these ids that still exist, in the order of their ids."""
    messages = []
    for start in range(0, len(ids), BATCH):
        sql = f"{PENDING} WHERE {has_id(ids[start : start + BATCH])}"
        messages += await store.select_records(Pending, sql)
    return sorted(messages)


async def messages_for(store: SqlStore, entity: Address, limit: int) -> list[Pending]:
    """Return the first `limit` casts and timers of an entity, by due time."""
    sql = f"{PENDING} WHERE type = $1 AND key = $2 ORDER BY due, id LIMIT $3"
    return await store.select_records(Pending, sql, *entity, limit)


async def retry(store: SqlStore, ids: Sequence[int], criteria: Filter, progress: Progress) -> None:
    """Make the messages among `ids` that still match `criteria` due now.

    A message that was set aside runs once more in isolation.
    """
    # A due time of 0 would make the message a cast, which precedes the entity's newer casts.
    change = f"""
        UPDATE _mesh_store_messages SET due = CASE WHEN {store.NOW} > 0 THEN {store.NOW} ELSE 1 END,
        crashes = CASE WHEN crashes >= {MAX_CRASHES} THEN {MAX_CRASHES - 1} ELSE crashes END"""
    await _change(store, change, ids, criteria, progress)


async def discard(
    store: SqlStore, ids: Sequence[int], criteria: Filter, progress: Progress = lambda _: None
) -> set[int]:
    """Delete the messages among `ids` that still match `criteria`, and return their ids."""
    return await _change(store, "DELETE FROM _mesh_store_messages", ids, criteria, progress)


async def _change(
    store: SqlStore, change: str, ids: Sequence[int], criteria: Filter, progress: Progress
) -> set[int]:
    changed: set[int] = set()
    for start in range(0, len(ids), BATCH):
        left, due = ids[start : start + BATCH], trio.current_time() + _LOCK_TIMEOUT
        while left:
            # A statement that waited for one row would keep its other rows locked meanwhile.
            query, parameters = _matching(left, criteria)
            sql = f"{change} WHERE {{guard}} AND id IN ({query} {store.SKIP_LOCKED}) RETURNING id"
            changed.update(id for (id,) in await store.write(sql, *parameters))
            progress(len(changed))
            if left := [id for id in left if id not in changed]:
                query, parameters = _matching(left, criteria)
                left = [id for (id,) in await store.select(query, *parameters)]
            if left and trio.current_time() > due:
                raise StoreUnavailable(
                    f"another transaction keeps the message {left[0]} locked. Run the command again"
                )
            await (trio.sleep(POLL_INTERVAL) if left else yield_lock())
    return changed


def _matching(ids: Sequence[int], criteria: Filter) -> tuple[str, Parameters]:
    parameters = Parameters()
    condition = criteria._replace(ids=ids).condition(parameters)
    return f"SELECT id FROM _mesh_store_messages WHERE {condition}", parameters
