"""The statements of a commit.

The first locks the member's row of `_mesh_store_fences`, which makes an eviction wait for a slow
commit. Only the last writes its row of `_mesh_store_members`, because every view reads that row and
would wait for the whole transaction. Both check the commit number.

No statement writes a row that the members share. A member instead stamps each claim that it changes
with its id and its commit number, and records that number in its own row.

Only a statement with one constant row has `ON CONFLICT`. For any other, CockroachDB scans a table
that its statistics show as small, and the commit then waits for those of all other members.
"""

from collections.abc import Iterator, Sequence
from itertools import batched
from typing import Final

from meshrt.durable.store import tables
from meshrt.durable.store.distributed.expiry import Purge
from meshrt.durable.store.distributed.schema import BUCKETS
from meshrt.durable.store.distributed.statements import (
    NOW,
    required,
    with_buckets,
    with_keyed_rows,
    with_rows,
)
from meshrt.durable.store.interface import LEASE_PREFIX, NEVER, Commit, Message
from meshrt.durable.store.statements import Row, Statement, via
lazy from meshrt.durable.store.distributed.views import PLAIN

_DROPPED_PER_STATEMENT: Final = 1000

_LOCK: Final = """
INSERT INTO _mesh_store_fences VALUES ($1, $2) ON CONFLICT (id) DO UPDATE SET seq = excluded.seq"""
_IS_NEXT: Final = "SELECT 1 FROM _mesh_store_members WHERE id = $1 AND seq = $2 - 1"

_DELETE_MESSAGES: Final = "DELETE FROM _mesh_store_messages WHERE"
_DELETE_TIMERS: Final = f"DELETE FROM _mesh_store_messages{via('timers')} WHERE"
_CHANGE_MESSAGES: Final = """
UPDATE _mesh_store_messages SET {changes} FROM (VALUES {{rows}}) AS changed
WHERE id_bucket = column1 AND id = column2 AND (id_bucket, id) IN ({keys})"""

_DELETE_ROWS: Final = "DELETE FROM _mesh_store_{} WHERE (bucket, type, key) IN ({})"
_RUNS: Final = (
    _DELETE_ROWS.format("runs", "{keys}"),
    f"INSERT INTO _mesh_store_runs ({tables.RUN_COLUMNS}) VALUES {{rows}}",
)
_STATES: Final = (
    _DELETE_ROWS.format("states", "{keys}"),
    f"""INSERT INTO _mesh_store_states ({tables.STATE_COLUMNS}, life, age, deleted, view_id)
    SELECT type, key, shard, state_type, state::bytea, replies, checksum,
        (SELECT life FROM _mesh_store_members WHERE id = $1), $2, (state IS NULL)::int, view_id
    FROM (VALUES {{rows}}) AS written ({tables.STATE_COLUMNS}, view_id)""",
)
_WRITTEN_REQUESTS: Final = f"""(
    SELECT type, key, id, digest, reply, checksum,
        {tables.EXPIRY.format(expiry="expiry", now=NOW)}, holder
    FROM (VALUES {{rows}}) AS given ({tables.REQUEST_COLUMNS})
) AS written ({tables.REQUEST_COLUMNS})"""
_IS_WRITTEN_REQUEST: Final = """(stored.bucket, stored.type, stored.key, stored.id) IN ({keys})
    AND stored.type = written.type AND stored.key = written.key AND stored.id = written.id"""
_ADD_REQUESTS: Final = f"""
INSERT INTO _mesh_store_requests ({tables.REQUEST_COLUMNS}) SELECT * FROM {_WRITTEN_REQUESTS}
WHERE NOT EXISTS (SELECT 1 FROM _mesh_store_requests AS stored WHERE {_IS_WRITTEN_REQUEST})"""
_CHANGE_REQUESTS: Final = f"""
UPDATE _mesh_store_requests AS stored SET digest = written.digest, reply = written.reply,
    expiry = written.expiry, checksum = written.checksum,
    holder = coalesce(nullif(written.holder, ''), stored.holder)
FROM {_WRITTEN_REQUESTS} WHERE {_IS_WRITTEN_REQUEST}"""
# The conversion to text keeps the planner from using the index of owners.
_CLAIMS: Final = (
    """UPDATE _mesh_store_claims SET owner = $1, epoch = column2, released = 0
    FROM (VALUES {rows}) AS claimed WHERE (bucket, name) IN ({keys}) AND name = column1
    AND owner::text IS NULL AND epoch + 1 = column2""",
    """INSERT INTO _mesh_store_claims (name, owner, epoch, released)
    SELECT column1, $1, column2, 0 FROM (VALUES {rows}) AS claimed WHERE NOT EXISTS (
        SELECT 1 FROM _mesh_store_claims WHERE (bucket, name) IN ({keys}) AND name = column1)""",
)
_TRIM: Final = """
DELETE FROM _mesh_store_journal
WHERE bucket = $1 AND type = $2 AND key = $3 AND stream = $4 AND position < $5"""
_WRITE_JOURNAL: Final = tables.WRITE_JOURNAL.format(rows="VALUES {rows}")
_DELETE_PAGES: Final = """
DELETE FROM _mesh_store_journal WHERE (bucket, type, key, stream, position) IN ({rows})"""
_IS_LISTED_REQUEST: Final = "(bucket, type, key, id) IN ({rows})"
_STAMP: Final = """
UPDATE _mesh_store_claims SET changed_by = $1, stamp = $2
WHERE owner + 0 = $1 AND (bucket, name) IN ({rows})"""


def statements(commit: Commit, ids: Sequence[int], purge: Purge) -> Iterator[Statement]:
    """Yield the transaction of `commit`, whose new messages get `ids`."""
    member = commit.member
    marks = {view.type: view.id for view in commit.views}
    states = [(*row, marks.get(row.type, 0)) for row in commit.states]
    # Deletions come first, because they must not affect the rows that this commit writes.
    yield from [
        (_LOCK, (member.id, member.seq)),
        required((_IS_NEXT, (member.id, member.seq))),
        *_message_changes(commit),
        *_deletions(commit, purge),
    ]
    yield from _page_changes(commit)
    yield from [
        *with_rows(_WRITE_JOURNAL, commit.journal),
        *with_keyed_rows(_RUNS, commit.runs, 2),
        *with_keyed_rows(_STATES, states, 2, member.id, member.age),
        *_view_rows(commit),
        # A message has a limited size, so it contains each reply only once.
        *with_keyed_rows([_ADD_REQUESTS], [r._replace(reply=b"") for r in commit.requests], 3),
        *with_keyed_rows([_CHANGE_REQUESTS], commit.requests, 3),
        *insertion(commit.messages, ids),
        *_claim_changes(commit),
        required((tables.FENCE.format(guard="true"), tables.member_parameters(member))),
    ]


def insertion(messages: Sequence[Message], ids: Sequence[int]) -> list[Statement]:
    """Return the statement that stores `messages` with `ids`, if there are any."""
    # A command also stores messages in the previous schema, which has no senders.
    columns = Message._fields[: -1 if any(each.sender for each in messages) else -2]
    sql = f"INSERT INTO _mesh_store_messages ({', '.join(columns)}, id) VALUES {{rows}}"
    rows = [(*each[: len(columns)], id) for each, id in zip(messages, ids, strict=True)]
    return with_rows(sql, rows)


def with_id_buckets(rows: Sequence[Row]) -> list[Row]:
    """Prefix rows that start with the id of a message with the rest of its primary key."""
    return [(abs(row[0]) % len(BUCKETS), *row) for row in rows]


def _page_changes(commit: Commit) -> Iterator[Statement]:
    # A commit may rewrite a whole state, which is too large for one statement.
    for dropped in batched(commit.dropped_pages, _DROPPED_PER_STATEMENT, strict=False):
        yield from with_rows(_DELETE_PAGES, with_buckets(dropped))
    for pages in tables.page_batches(commit.pages):
        yield from with_rows(_DELETE_PAGES, with_buckets(page[:4] for page in pages))
        yield from with_rows(_WRITE_JOURNAL, pages)


def _view_rows(commit: Commit) -> list[Statement]:
    if not commit.views:
        return []
    return [statement for view in commit.views for statement in PLAIN.writes(view)]


def _message_changes(commit: Commit) -> list[Statement]:
    consume = f"{_DELETE_MESSAGES} (id_bucket, id, checksum) IN ({{rows}}) RETURNING 1"
    changes = [
        required(deletion, len(commit.consumed))
        for deletion in with_rows(consume, with_id_buckets(commit.consumed))
    ]
    cancel = f"{_DELETE_TIMERS} (bucket, type, key, timer) IN ({{rows}})"
    changes += with_rows(cancel, with_buckets(commit.cancelled))
    clear = f"{_DELETE_TIMERS} (bucket, type, key) IN ({{rows}}) AND timer IS NOT NULL"
    changes += with_rows(clear, with_buckets(commit.cleared))
    retry = "due = column3, attempts = column4, error = column5, crashes = column6"
    for columns, rows in ((retry, commit.retries), ("crashes = column3", commit.crashes)):
        # The list of keys keeps a planner with outdated statistics from scanning the table.
        keyed = with_id_buckets(rows)
        keys = ", ".join(f"({bucket}, {id})" for bucket, id, *_ in keyed)
        changes += with_rows(_CHANGE_MESSAGES.format(changes=columns, keys=keys), keyed)
    return changes


def _deletions(commit: Commit, purge: Purge) -> list[Statement]:
    # The additions keep the planner from using the index of expiries.
    is_expired = f"{_IS_LISTED_REQUEST} AND expiry + 0 < {NOW}"
    is_retained = f"{_IS_LISTED_REQUEST} AND expiry + 0 = {NEVER}"
    changes: list[tuple[str, Sequence[Row]]] = [
        (_DELETE_ROWS.format("journal", "{rows}"), commit.cleared),
        (_DELETE_ROWS.format("runs", "{rows}"), commit.cleared),
        (f"DELETE FROM _mesh_store_requests WHERE {is_expired}", purge.expired),
        (tables.RESET_EXPIRY.format(now=NOW, guard=is_expired), purge.held),
        (tables.RESET_EXPIRY.format(now=NOW, guard=is_retained), commit.released_requests),
        (_DELETE_ROWS.format("states", "{rows}") + " AND state IS NULL", purge.tombstones),
    ]
    return [
        *[(_TRIM, trim) for trim in with_buckets(commit.trims)],
        *[statement for sql, rows in changes for statement in with_rows(sql, with_buckets(rows))],
    ]


def _claim_changes(commit: Commit) -> list[Statement]:
    member = commit.member
    names = sorted((*commit.claim, *commit.release))
    if not names:
        return []
    release = tables.RELEASE.format(guard="(bucket, name) IN ({rows})")
    kinds = {"leases" if name.startswith(LEASE_PREFIX) else "claims" for name in names}
    counters = ", ".join(f"{kind}_seq = $2" for kind in sorted(kinds))
    return [
        *with_keyed_rows(_CLAIMS, sorted(commit.claim.items()), 1, member.id),
        *with_rows(_STAMP, with_buckets(zip(names), 0), member.id, member.seq),
        *with_rows(release, with_buckets(zip(commit.release), 0), member.id),
        (f"UPDATE _mesh_store_members SET {counters} WHERE id = $1", (member.id, member.seq)),
    ]
