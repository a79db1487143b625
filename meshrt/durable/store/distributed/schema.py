"""The tables of a store on distributed SQL.

They have the columns of `meshrt.durable.store.schema`, and generated ones that replace two
features:

* `bucket` is a hash of the entity's key. It precedes each column whose values may ascend: a time,
  or a key such as an order number. No single range thus receives all insertions (CockroachDB
  manual, "Hash-sharded Indexes"). `id_bucket` does the same for the ids of messages.
* A flag replaces the condition of a partial index. See `adapted`.

There are no foreign keys, because an eviction changes the dependent rows itself.

The table of a view's failures has no bucket, because only a fill writes it.
"""

import hashlib
import re
from typing import Final

from meshrt.durable.store.interface import LEASE_PREFIX
from meshrt.durable.store.schema import IS_STALLED

BUCKETS: Final = range(8)

_VALUES: Final = f"({', '.join(map(str, BUCKETS))})"

IN_ANY_BUCKET: Final = f"bucket IN {_VALUES}"
"""The condition that lets a query use an index whose `bucket` precedes a column that it bounds."""

BUCKET_OF: Final = f"(strpos('123456789abcdef', right(md5({{}}), 1)) % {len(BUCKETS)})"
"""The template of the SQL expression for `bucket_of`. The engines have no other hash in common."""

HISTORY: Final = 600
"""The time for which CockroachDB keeps the old versions of the store's rows.

Limit (store, seconds): A longer export, verification or interval between incremental backups can
fail. Raise `gc.ttlseconds` on the store's tables.

CockroachDB's default is 4 or 25 hours. But each poll reads past the deleted messages, and all
versions of a row must fit in one range.
"""

PLAIN_DDL: Final = """
SELECT set_config(name, 'off', true) FROM pg_settings WHERE name IN ('autocommit_before_ddl',
    'create_table_with_schema_locked')"""
"""The statement that precedes DDL in its transaction. A server skips the settings that it lacks.

CockroachDB would commit each table before its indexes (25.1), and lock it against them (26.1).
"""

_FLAGS: Final = {
    "due <= 0": "is_cast",
    "attempts > 0": "has_failed",
    IS_STALLED: "is_stalled",
    "state || '' IN ('ready', 'suspect', 'isolated')": "in_lane",
}

_BUCKET: Final = f"bucket bigint AS ({BUCKET_OF}) STORED CHECK ({IN_ANY_BUCKET})"
_KEY_BUCKET: Final = _BUCKET.format("key")

_STALLED_FLAG: Final = "is_stalled boolean AS (due > 0 AND sender IS NOT NULL) STORED"
_STALLED_INDEX: Final = """\
_mesh_store_stalled ON _mesh_store_messages (is_stalled, type, shard, key, sender, id)"""

_TABLES: Final = f"""\
CREATE TABLE _mesh_store (
    schema_version bigint NOT NULL, identifier text NOT NULL, claims_version bigint NOT NULL,
    package text NOT NULL DEFAULT '', schemas_version bigint NOT NULL DEFAULT 0,
    controls_version bigint NOT NULL DEFAULT 0, leases_version bigint NOT NULL DEFAULT 0,
    last_message_id bigint NOT NULL DEFAULT 0, PRIMARY KEY (identifier));
CREATE TABLE _mesh_store_fences (id bigint PRIMARY KEY, seq bigint NOT NULL);
CREATE TABLE _mesh_store_members (
    id bigint PRIMARY KEY, node text NOT NULL, types text NOT NULL, leaving bigint NOT NULL,
    seq bigint NOT NULL, age bigint NOT NULL, life bigint NOT NULL, unreachable text NOT NULL,
    pins text NOT NULL, schema_digest text NOT NULL, claims_seq bigint NOT NULL DEFAULT 0,
    leases_seq bigint NOT NULL DEFAULT 0, schema_7 bigint NOT NULL);
CREATE TABLE _mesh_store_claims (
    name text NOT NULL, owner bigint, epoch bigint NOT NULL, released bigint NOT NULL,
    changed_by bigint NOT NULL DEFAULT 0, stamp bigint NOT NULL DEFAULT 0,
    is_lease boolean AS (substr(name, 1, {len(LEASE_PREFIX)}) = '{LEASE_PREFIX}') STORED,
    {_BUCKET.format("name")}, PRIMARY KEY (bucket, name));
CREATE INDEX _mesh_store_claims_by_owner ON _mesh_store_claims (owner, bucket, name);
CREATE INDEX _mesh_store_claims_by_stamp ON _mesh_store_claims (is_lease, changed_by, stamp);
CREATE TABLE _mesh_store_controls (name text PRIMARY KEY, value bigint NOT NULL);
CREATE TABLE _mesh_store_states (
    type text NOT NULL, key bytea NOT NULL, shard text NOT NULL, state_type text NOT NULL,
    state bytea, replies bytea NOT NULL, checksum bigint NOT NULL, life bigint NOT NULL,
    age bigint NOT NULL, deleted bigint NOT NULL DEFAULT 0, view_id bigint NOT NULL DEFAULT 0,
    {_KEY_BUCKET}, PRIMARY KEY (bucket, type, key));
CREATE INDEX _mesh_store_tombstones ON _mesh_store_states (deleted, shard);
CREATE TABLE _mesh_store_messages (
    id bigint NOT NULL, type text NOT NULL, key bytea NOT NULL, shard text NOT NULL,
    due bigint NOT NULL, timer bytea, handler text NOT NULL, signature text NOT NULL,
    arguments bytea NOT NULL, attempts bigint NOT NULL, checksum bigint NOT NULL,
    error text NOT NULL DEFAULT '', sent bigint NOT NULL DEFAULT 0,
    crashes bigint NOT NULL DEFAULT 0, trace text NOT NULL DEFAULT '', {_KEY_BUCKET},
    id_bucket bigint AS (abs(id % {len(BUCKETS)})) STORED CHECK (id_bucket IN {_VALUES}),
    is_cast boolean AS (due <= 0) STORED, has_failed boolean AS (attempts > 0) STORED,
    sender bytea, {_STALLED_FLAG}, PRIMARY KEY (id_bucket, id));
CREATE INDEX {_STALLED_INDEX};
CREATE INDEX _mesh_store_timers ON _mesh_store_messages (bucket, type, key, timer);
CREATE INDEX _mesh_store_casts ON _mesh_store_messages (is_cast, type, shard, key, id);
CREATE INDEX _mesh_store_failed ON _mesh_store_messages (has_failed, type, shard, key, id);
CREATE INDEX _mesh_store_due ON _mesh_store_messages (type, bucket, due);
CREATE INDEX _mesh_store_due_by_key ON _mesh_store_messages (bucket, type, key, due, id);
CREATE INDEX _mesh_store_due_by_shard ON _mesh_store_messages (shard, due, key, id);
CREATE TABLE _mesh_store_requests (
    type text NOT NULL, key bytea NOT NULL, id bytea NOT NULL, digest bytea NOT NULL,
    reply bytea NOT NULL, expiry bigint NOT NULL, checksum bigint NOT NULL,
    holder text NOT NULL DEFAULT '', {_KEY_BUCKET}, PRIMARY KEY (bucket, type, key, id));
CREATE INDEX _mesh_store_expiry ON _mesh_store_requests (bucket, expiry);
CREATE TABLE _mesh_store_journal (
    type text NOT NULL, key bytea NOT NULL, stream text NOT NULL, position bigint NOT NULL,
    data bytea NOT NULL, checksum bigint NOT NULL, {_KEY_BUCKET},
    PRIMARY KEY (bucket, type, key, stream, position));
CREATE INDEX _mesh_store_journal_by_stream
    ON _mesh_store_journal (bucket, stream, type, key, position);
CREATE TABLE _mesh_store_trims (
    type text NOT NULL, key bytea NOT NULL, stream text NOT NULL, start bigint NOT NULL,
    {_KEY_BUCKET}, PRIMARY KEY (bucket, type, key, stream));
CREATE TABLE _mesh_store_runs (
    type text NOT NULL, key bytea NOT NULL, shard text NOT NULL, state text NOT NULL,
    since bigint NOT NULL, member bigint NOT NULL, parent text NOT NULL,
    cohort text NOT NULL DEFAULT '', queue text NOT NULL DEFAULT '',
    priority bigint NOT NULL DEFAULT 5, failed bigint NOT NULL DEFAULT 0,
    expiry bigint NOT NULL DEFAULT 0, ticket bigint NOT NULL DEFAULT 0, {_KEY_BUCKET},
    in_lane boolean AS (state IN ('ready', 'suspect', 'isolated')) STORED,
    PRIMARY KEY (bucket, type, key));
CREATE INDEX _mesh_store_runs_by_state ON _mesh_store_runs (state, type, bucket, since, key);
CREATE INDEX _mesh_store_runs_by_key ON _mesh_store_runs (bucket, state, failed, type, key);
CREATE INDEX _mesh_store_runs_by_parent ON _mesh_store_runs (bucket, parent, type, key);
CREATE INDEX _mesh_store_runs_by_lane
    ON _mesh_store_runs (bucket, in_lane, type, state, queue, priority, since, ticket, key, shard);
CREATE INDEX _mesh_store_runs_by_limiter
    ON _mesh_store_runs (bucket, state, queue, priority, since, ticket, key);
CREATE INDEX _mesh_store_runs_by_expiry ON _mesh_store_runs (shard, expiry, key);
CREATE INDEX _mesh_store_runs_by_shard ON _mesh_store_runs (shard, state, expiry, key);
CREATE TABLE _mesh_store_schemas (
    digest text PRIMARY KEY, schema text NOT NULL, used bigint NOT NULL, absent text NOT NULL,
    checksum bigint NOT NULL);
CREATE TABLE _mesh_store_views (
    id bigint PRIMARY KEY, type text NOT NULL, name text NOT NULL, key_type text, version text,
    complete bigint NOT NULL, generation bigint NOT NULL, used bigint NOT NULL,
    problem text NOT NULL, layout text NOT NULL, table_id bigint NOT NULL, UNIQUE (type, version));
CREATE TABLE _mesh_store_view_hosts (
    member bigint NOT NULL, type text NOT NULL, view_id bigint NOT NULL, name text NOT NULL,
    PRIMARY KEY (member, type));
CREATE TABLE _mesh_store_view_failures (
    view_id bigint NOT NULL, key bytea NOT NULL, error text NOT NULL, PRIMARY KEY (view_id, key))"""

TABLE_NAMES: Final[list[str]] = re.findall(r"CREATE TABLE (\w+)", _TABLES)


def bucket_of(key: bytes | str) -> int:
    """Return the `bucket` of the rows of an entity's key, or of a claim's name."""
    data = key.encode(errors="replace") if isinstance(key, str) else key
    return hashlib.md5(data, usedforsecurity=False).digest()[-1] % len(BUCKETS)


def creation(is_cockroach: bool) -> list[str]:
    """Return the statements that create the missing tables and indexes, without any row."""
    sql = re.sub("CREATE (TABLE|INDEX)", r"\g<0> IF NOT EXISTS", _TABLES)
    return _with_generated_columns(sql, is_cockroach).split(";\n")


def additions(is_cockroach: bool) -> list[str]:
    """Return the repeatable statements of a migration that do not disturb the previous release."""
    add = "ALTER TABLE _mesh_store_messages ADD COLUMN IF NOT EXISTS"
    return [
        f"{add} sender bytea",
        f"{add} {_with_generated_columns(_STALLED_FLAG, is_cockroach)}",
        f"CREATE INDEX IF NOT EXISTS {_STALLED_INDEX}",
    ]


def view_key(is_cockroach: bool) -> str:
    """Return the declarations of the `bucket` and the primary key of a view's table."""
    bucket = _with_generated_columns(_BUCKET.format("address"), is_cockroach)
    return f"{bucket}, PRIMARY KEY (bucket, key)"


def _with_generated_columns(sql: str, is_cockroach: bool) -> str:
    # CockroachDB 19.2 has only the short form, and PostgreSQL has only the standard one.
    generated = "NOT NULL AS (" if is_cockroach else "NOT NULL GENERATED ALWAYS AS ("
    return sql.replace("AS (", generated)


def short_history(table: str) -> str:
    """Return CockroachDB's statement that applies `HISTORY` to a table."""
    return f"ALTER TABLE {table} CONFIGURE ZONE USING gc.ttlseconds = {HISTORY}"


def adapted(sql: str, is_cockroach: bool) -> str:
    """Return an equivalent statement that uses the indexes of this schema.

    A shared query repeats the condition of a partial index word for word, as the other databases
    require, so the flag can replace it. The comments of `statements.via` become index hints.
    """
    if is_cockroach:
        sql = re.sub(r"/\*(@\w+)\*/", r"\1", sql)
    else:
        # PostgreSQL takes seconds for a list of thousands of rows, unless it can join with them.
        sql = re.sub(r"\) IN \((?=\([$\d])", ") IN (VALUES ", sql)
    for condition, flag in _FLAGS.items():
        sql = sql.replace(condition, flag)
    return sql.replace("state || ''", "state")
