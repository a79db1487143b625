"""The store's schema.

The names of all tables and indexes start with `_mesh_store`, so the store can share a database
with an application. Booleans are stored as 0 and 1, and lists as JSON.

Everything about views is derived from the states, and a copy of the data leaves it out: the column
`view_id`, whose default marks a state as not filled, and all tables whose names start with
`_mesh_store_view`. A program that writes states outside of a commit must make all views incomplete
in the same transaction, as an import does.

| Table | Contents |
|---|---|
| `_mesh_store` | The schema version, an identifier, the package name, and counters of changes |
| `…_members` | The running programs: commit number, unreachable members, pins and schema digest |
| `…_claims`, `…_stamps` | The owner and the epoch of each shard and lease, and its last change |
| `…_controls` | Named integers that an operator sets |
| `…_states` | The state of each entity, and the replies that deduplicate retries |
| `…_messages` | Stored casts and timers |
| `…_requests` | The replies to requests with an `id:` |
| `…_journal`, `…_trims` | Journals and pages, and on PostgreSQL the start of each trimmed stream |
| `…_schemas` | The schema of each admitted build |
| `…_runs` | The state, executor and parent of each run |
| `…_views`, `…_view_ID` | The catalogue of the versions of views, and their rows |
| `…_view_hosts`, `…_view_failures` | The view that each member writes, and the failures of fills |

The first program creates all tables in one transaction. A missing table is never created again,
because an empty one would hide the loss. The store checks the version, the identifier and the
package name at each join and after each failure, so a program never continues on a different store.

Keys are bytes in the natural order of the keys, so they can contain NUL and no collation affects
them. The indexes of messages let a member read neither future timers nor those of other members. No
index covers a column that a normal update of a state changes.

Timers have three indexes. The poll reads one entry of each type by due time, scans and counts go by
shard and due time, and a fetch goes by key. The queries of workflows select journal rows by the
type of a run or by the form of a stream's name, so they never see the page of a large state.
"""

import secrets
from typing import Final

SCHEMA_VERSION: Final = 7
"""The version of the tables and of the formats of their rows.

`meshrt.durable.store.migration` describes how to change it.
"""

PREVIOUS_SCHEMA: Final = 6
"""The version of Mesh 0.5.0 and 0.6.0, which commands accept and programs migrate."""

IS_STALLED: Final = "due + 0 > 0 AND sender IS NOT NULL"
"""The condition of the casts that have failed or are held. The addition excludes other indexes."""

_STALLED_INDEX: Final = f"""\
CREATE INDEX _mesh_store_stalled ON _mesh_store_messages (type, shard, key, sender, id)
    WHERE {IS_STALLED}"""

BAR_PREVIOUS: Final = "ALTER TABLE _mesh_store_members ADD COLUMN schema_7 bigint NOT NULL"
"""The statement after which the join of an earlier release fails. The table must be empty."""

POSTGRES_NAMESPACE: Final = (
    "(SELECT relnamespace FROM pg_class WHERE oid = '_mesh_store'::regclass)"
)
"""The PostgreSQL schema of the store. Another one may have become the first of the search path."""

# Every later schema must keep `schema_version` and `identifier`, so that this one can reject it.
# There is no `IF NOT EXISTS`, because an empty table must never replace one that was lost.
_MEMBERSHIP: Final = """\
CREATE TABLE _mesh_store (
    schema_version bigint NOT NULL, identifier text NOT NULL, claims_version bigint NOT NULL,
    package text NOT NULL DEFAULT '', schemas_version bigint NOT NULL DEFAULT 0,
    controls_version bigint NOT NULL DEFAULT 0, leases_version bigint NOT NULL DEFAULT 0,
    PRIMARY KEY (identifier));
INSERT INTO _mesh_store VALUES ({version}, '{identifier}', 0, '', 0, 0, 0);
CREATE TABLE _mesh_store_members (
    id bigint PRIMARY KEY, node text NOT NULL, types text NOT NULL, leaving bigint NOT NULL,
    seq bigint NOT NULL, age bigint NOT NULL, life bigint NOT NULL, unreachable text NOT NULL,
    pins text NOT NULL, schema_digest text NOT NULL, schema_7 bigint NOT NULL);
CREATE TABLE _mesh_store_claims (
    name text PRIMARY KEY, owner bigint REFERENCES _mesh_store_members ON DELETE SET NULL,
    epoch bigint NOT NULL, released bigint NOT NULL);
CREATE INDEX _mesh_store_claims_by_owner ON _mesh_store_claims (owner);
CREATE TABLE _mesh_store_stamps (name text PRIMARY KEY, version bigint NOT NULL);
CREATE INDEX _mesh_store_stamps_by_version ON _mesh_store_stamps (version);
CREATE TABLE _mesh_store_controls (name text PRIMARY KEY, value bigint NOT NULL)"""

# The column `deleted` repeats `state IS NULL`. If an index named `state`, PostgreSQL could not
# update a state without adding index entries (its manual calls that a heap-only update).
_ENTITIES: Final = """\
CREATE TABLE _mesh_store_states (
    type text NOT NULL, key {bytes} NOT NULL, shard text NOT NULL, state_type text NOT NULL,
    state {bytes}, replies {bytes} NOT NULL, checksum bigint NOT NULL, life bigint NOT NULL,
    age bigint NOT NULL, deleted bigint NOT NULL DEFAULT 0,
    view_id bigint NOT NULL DEFAULT 0, PRIMARY KEY (type, key));
CREATE INDEX _mesh_store_tombstones ON _mesh_store_states (shard) WHERE deleted = 1;
CREATE TABLE _mesh_store_messages (
    id {serial}, type text NOT NULL, key {bytes} NOT NULL, shard text NOT NULL,
    due bigint NOT NULL, timer {bytes}, handler text NOT NULL, signature text NOT NULL,
    arguments {bytes} NOT NULL, attempts bigint NOT NULL, checksum bigint NOT NULL,
    error text NOT NULL DEFAULT '', sent bigint NOT NULL DEFAULT 0,
    crashes bigint NOT NULL DEFAULT 0, trace text NOT NULL DEFAULT '', sender {bytes});
CREATE INDEX _mesh_store_timers ON _mesh_store_messages (type, key, timer) WHERE timer IS NOT NULL;
CREATE INDEX _mesh_store_casts ON _mesh_store_messages (type, shard, key, id) WHERE due <= 0;
CREATE INDEX _mesh_store_due ON _mesh_store_messages (type, due, id) WHERE due > 0;
CREATE INDEX _mesh_store_due_by_key ON _mesh_store_messages (type, key, due, id) WHERE due > 0;
CREATE INDEX _mesh_store_due_by_shard ON _mesh_store_messages (shard, due, key, id) WHERE due <> 0;
CREATE INDEX _mesh_store_failed ON _mesh_store_messages (type, shard, key, id) WHERE attempts > 0;
CREATE TABLE _mesh_store_requests (
    type text NOT NULL, key {bytes} NOT NULL, id {bytes} NOT NULL, digest {bytes} NOT NULL,
    reply {bytes} NOT NULL, expiry bigint NOT NULL, checksum bigint NOT NULL,
    holder text NOT NULL DEFAULT '', PRIMARY KEY (type, key, id));
CREATE INDEX _mesh_store_expiry ON _mesh_store_requests (expiry)"""

# Only PostgreSQL needs rows in `_mesh_store_trims`. See `postgres.store._journal_changes`.
# `_mesh_store_journal_by_uid` finds the journal of a run by its `uid`. See `tables.IS_HELD`.
_WORKFLOWS: Final = """\
CREATE TABLE _mesh_store_journal (
    type text NOT NULL, key {bytes} NOT NULL, stream text NOT NULL, position bigint NOT NULL,
    data {bytes} NOT NULL, checksum bigint NOT NULL, PRIMARY KEY (type, key, stream, position));
CREATE INDEX _mesh_store_journal_by_tag ON _mesh_store_journal (stream, type, key)
    WHERE substr(stream, 1, 1) = '#';
CREATE INDEX _mesh_store_journal_by_uid ON _mesh_store_journal (stream, position)
    WHERE length(stream) = 32;
CREATE TABLE _mesh_store_trims (
    type text NOT NULL, key {bytes} NOT NULL, stream text NOT NULL, start bigint NOT NULL,
    PRIMARY KEY (type, key, stream));
CREATE TABLE _mesh_store_runs (
    type text NOT NULL, key {bytes} NOT NULL, shard text NOT NULL, state text NOT NULL,
    since bigint NOT NULL, member bigint NOT NULL, parent text NOT NULL,
    cohort text NOT NULL DEFAULT '', queue text NOT NULL DEFAULT '',
    priority bigint NOT NULL DEFAULT 5, failed bigint NOT NULL DEFAULT 0,
    expiry bigint NOT NULL DEFAULT 0, ticket bigint NOT NULL DEFAULT 0, PRIMARY KEY (type, key));
CREATE INDEX _mesh_store_runs_by_state ON _mesh_store_runs (state, type, since, key);
CREATE INDEX _mesh_store_runs_by_parent ON _mesh_store_runs (parent, type, key)
    WHERE parent <> '';
CREATE INDEX _mesh_store_runs_by_lane
    ON _mesh_store_runs (type, state, queue, priority, since, ticket, key)
    WHERE state || '' IN ('ready', 'suspect', 'isolated');
CREATE INDEX _mesh_store_runs_by_limiter ON _mesh_store_runs (queue, priority, since, ticket, key)
    WHERE state || '' = 'queued';
CREATE INDEX _mesh_store_runs_by_expiry ON _mesh_store_runs (shard, expiry, key) WHERE expiry <> 0;
CREATE INDEX _mesh_store_runs_by_shard ON _mesh_store_runs (shard, (state || ''), key)
    WHERE expiry = 0;
CREATE INDEX _mesh_store_runs_by_key ON _mesh_store_runs (state, failed, type, key)"""

_SCHEMAS_AND_VIEWS: Final = """\
CREATE TABLE _mesh_store_schemas (
    digest text PRIMARY KEY, schema text NOT NULL, used bigint NOT NULL, absent text NOT NULL,
    checksum bigint NOT NULL);
CREATE TABLE _mesh_store_views (
    id bigint PRIMARY KEY, type text NOT NULL, name text NOT NULL, key_type text, version text,
    complete bigint NOT NULL, generation bigint NOT NULL, used bigint NOT NULL,
    problem text NOT NULL, layout text NOT NULL, table_id bigint NOT NULL, UNIQUE (type, version));
CREATE TABLE _mesh_store_view_hosts (
    member bigint REFERENCES _mesh_store_members ON DELETE CASCADE, type text NOT NULL,
    view_id bigint NOT NULL, name text NOT NULL, PRIMARY KEY (member, type));
CREATE TABLE _mesh_store_view_failures (
    view_id bigint NOT NULL, key {bytes} NOT NULL, error text NOT NULL,
    PRIMARY KEY (view_id, key))"""

STAMP_SHARDS: Final = """\
INSERT INTO _mesh_store_stamps SELECT name, 1 FROM _mesh_store_claims
WHERE substr(name, 1, 6) <> 'lease:' ON CONFLICT (name) DO UPDATE SET version = 1"""
"""The statement that shows the claims of an import to the members that join."""


RAISE_VERSION: Final = f"""
UPDATE _mesh_store SET schema_version = {SCHEMA_VERSION} WHERE schema_version = {PREVIOUS_SCHEMA}"""
"""The write that changes a row unless another program has migrated the store."""


def migration(bytes_type: str) -> list[str]:
    """Return the statements that follow `RAISE_VERSION` in its transaction."""
    return [
        "DELETE FROM _mesh_store_members",
        BAR_PREVIOUS,
        f"ALTER TABLE _mesh_store_messages ADD COLUMN sender {bytes_type}",
        _STALLED_INDEX,
    ]


def creation(bytes_type: str, serial_type: str) -> str:
    """Return the statements that create a store with a new identifier, separated by `;`."""
    parts = _MEMBERSHIP, _ENTITIES, _STALLED_INDEX, _WORKFLOWS, _SCHEMAS_AND_VIEWS
    return "; ".join(parts).format(
        bytes=bytes_type,
        serial=serial_type,
        version=SCHEMA_VERSION,
        identifier=secrets.token_hex(16),
    )
