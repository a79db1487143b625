"""The search for expired requests and old tombstones.

It precedes the commit that deletes them. Within that transaction, it would conflict with the writes
of every other member.
"""

import re
from collections.abc import Sequence
from typing import Final, NamedTuple

from meshrt.durable.store import tables
from meshrt.durable.store.distributed.schema import IN_ANY_BUCKET
from meshrt.durable.store.distributed.statements import NOW
from meshrt.durable.store.interface import BODY_ID_PREFIX, RUN_KEY_SUFFIX, STEP_UID, Commit
from meshrt.durable.store.statements import Parameters, Row, via
from meshrt.durable.store.tables import SqlStore

PURGE_ROWS: Final = 1000
"""See `Store.PURGE_ROWS`. A purge delays the member's heartbeat by about a millisecond per row."""

IS_OWNER: Final = "shard IN (SELECT name FROM _mesh_store_claims WHERE owner = $1)"
"""See `SqlStore.IS_OWNER`."""

_EXPIRED: Final = f"""
SELECT type, key, id, holder FROM _mesh_store_requests{via("expiry")}
WHERE {IN_ANY_BUCKET} AND expiry < $1 LIMIT {PURGE_ROWS}"""
_TOMBSTONES: Final = f"""
SELECT type, key FROM _mesh_store_states{via("tombstones")}
WHERE {tables.OLD_TOMBSTONES.format(age="$2")} AND {IS_OWNER} LIMIT {PURGE_ROWS}"""
_LAST_POSITIONS: Final = f"""
SELECT stream, max(position) FROM _mesh_store_journal{via("journal_by_stream")}
WHERE {IN_ANY_BUCKET} AND stream IN ({{}}) GROUP BY stream"""


class Purge(NamedTuple):
    """The primary keys of the requests to delete and to renew, and of the tombstones to delete."""

    expired: Sequence[Row] = ()
    held: Sequence[Row] = ()
    tombstones: Sequence[Row] = ()


async def find_purge(store: SqlStore, commit: Commit) -> Purge:
    """Return the rows that `commit` purges. Raises `StoreError`."""
    if commit.purge is None:
        return Purge()
    # CockroachDB 19.2 uses an index only for a constant bound.
    ((now,),) = await store.select(f"SELECT {NOW}")
    requests = await store.select(_EXPIRED, now)
    verdicts = await are_held(store, [(id, holder) for _, _, id, holder in requests])
    return Purge(
        [row[:3] for row, is_held in zip(requests, verdicts, strict=True) if not is_held],
        [row[:3] for row, is_held in zip(requests, verdicts, strict=True) if is_held],
        await store.select(_TOMBSTONES, commit.member.id, commit.purge),
    )


async def are_held(store: SqlStore, requests: Sequence[tuple[bytes, str]]) -> list[bool]:
    """Apply `tables.IS_HELD` to requests, each given as id and holder. Raises `StoreError`."""
    texts = [
        holder or ("" if id.startswith(BODY_ID_PREFIX) else id.decode(errors="replace"))
        for id, holder in requests
    ]
    uids = [match[0] if (match := re.search(STEP_UID, text)) else "" for text in texts]
    pending: dict[str, str] = {}
    if wanted := sorted(set(uids) - {""}):
        rows = await store.select(_LAST_POSITIONS.format(Parameters().add(*wanted)), *wanted)
        pending = {uid: f"{uid}-{position + 1}" for uid, position in rows}
    return [
        uid in pending and (pending[uid] in text or uid + RUN_KEY_SUFFIX in text)
        for uid, text in zip(uids, texts, strict=True)
    ]
