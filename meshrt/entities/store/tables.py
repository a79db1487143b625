"""The store's schema, and the operations whose SQL is the same in SQLite and PostgreSQL.

The names of all tables and indexes start with `_mesh_store`, so the store can share a database
with an application. Booleans are stored as 0 and 1.
"""

from __future__ import annotations

import json
import secrets
from abc import ABC, abstractmethod
from collections.abc import Sequence
from functools import cache, lru_cache
from typing import Any, Final, NamedTuple, TypeVar, get_type_hints

from meshrt.entities.store.interface import (
    Claim,
    Commit,
    Member,
    Message,
    RequestRow,
    StateRow,
    Store,
    StoreError,
    StoreFailure,
    View,
)

Row = tuple[Any, ...]
Record = TypeVar("Record", bound=Row)

SCHEMA_VERSION: Final = 1

# Every later schema must keep `schema_version` and `identifier`, so that this one can reject it.
# There is no `IF NOT EXISTS`, because an empty table must never replace one that was lost.
_SCHEMA: Final = """\
CREATE TABLE _mesh_store (
    schema_version bigint NOT NULL, identifier text NOT NULL, claims_version bigint NOT NULL,
    PRIMARY KEY (identifier));
INSERT INTO _mesh_store VALUES ({version}, '{identifier}', 0);
CREATE TABLE _mesh_store_members (
    id bigint PRIMARY KEY, node text NOT NULL, types text NOT NULL, leaving bigint NOT NULL,
    seq bigint NOT NULL, age bigint NOT NULL, life bigint NOT NULL);
CREATE TABLE _mesh_store_claims (
    name text PRIMARY KEY, owner bigint REFERENCES _mesh_store_members ON DELETE SET NULL,
    epoch bigint NOT NULL, released bigint NOT NULL);
CREATE TABLE _mesh_store_states (
    type text NOT NULL, key {bytes} NOT NULL, shard text NOT NULL, state_type text NOT NULL,
    state {bytes}, replies {bytes} NOT NULL, checksum bigint NOT NULL, life bigint NOT NULL,
    age bigint NOT NULL, PRIMARY KEY (type, key));
CREATE INDEX _mesh_store_tombstones ON _mesh_store_states (shard) WHERE state IS NULL;
CREATE TABLE _mesh_store_messages (
    id {serial}, type text NOT NULL, key {bytes} NOT NULL, shard text NOT NULL,
    due bigint NOT NULL, timer {bytes}, handler text NOT NULL, signature text NOT NULL,
    arguments {bytes} NOT NULL, attempts bigint NOT NULL, checksum bigint NOT NULL,
    error text NOT NULL DEFAULT '');
CREATE INDEX _mesh_store_due ON _mesh_store_messages (due, id);
CREATE INDEX _mesh_store_timers ON _mesh_store_messages (type, key, timer) WHERE timer IS NOT NULL;
CREATE TABLE _mesh_store_requests (
    type text NOT NULL, key {bytes} NOT NULL, id {bytes} NOT NULL, digest {bytes} NOT NULL,
    reply {bytes} NOT NULL, expiry bigint NOT NULL, checksum bigint NOT NULL,
    PRIMARY KEY (type, key, id));
CREATE INDEX _mesh_store_expiry ON _mesh_store_requests (expiry)"""

PURGE_LIMIT: Final = 10_000
"""The maximum number of rows that one purge deletes from a table, which keeps a commit short."""

STATE_COLUMNS: Final = ", ".join(StateRow._fields)
REQUEST_COLUMNS: Final = ", ".join(RequestRow._fields)
MESSAGE_COLUMNS: Final = ", ".join(Message._fields[:-1])
"""The columns that the sender of a message provides, which are all except `id`."""

LIFE: Final = "(SELECT min(life) FROM _mesh_store_members)"
"""The identifier of the cluster's life, which all members share."""

# The templates below take their new rows as `{rows}`, and a further condition as `{guard}`.
JOIN: Final = f"""
INSERT INTO _mesh_store_members
SELECT $1, $2, $3, $4, $5, $6, coalesce({LIFE}, $1)
WHERE {{guard}} AND NOT EXISTS (
    SELECT 1 FROM _mesh_store_members WHERE id <> $1 AND (node = '' OR $2 = ''))
ON CONFLICT (id) DO UPDATE SET life = _mesh_store_members.life RETURNING life"""
FENCE: Final = """
UPDATE _mesh_store_members SET node = $2, types = $3, leaving = $4, seq = $5, age = $6
WHERE id = $1 AND seq = $5 - 1 RETURNING 1"""
EVICT: Final = "DELETE FROM _mesh_store_members WHERE id = $1 AND seq = $2 RETURNING 1"
CHANGE_CLAIMS: Final = "UPDATE _mesh_store SET claims_version = claims_version + 1"
WRITE_STATES: Final = f"""
INSERT INTO _mesh_store_states ({STATE_COLUMNS}, life, age) {{rows}}
ON CONFLICT (type, key) DO UPDATE SET
    shard = excluded.shard, state_type = excluded.state_type, state = excluded.state,
    replies = excluded.replies, checksum = excluded.checksum, life = excluded.life,
    age = excluded.age"""
WRITE_REQUESTS: Final = f"""
INSERT INTO _mesh_store_requests ({REQUEST_COLUMNS}) {{rows}}
ON CONFLICT (type, key, id) DO UPDATE SET
    digest = excluded.digest, reply = excluded.reply, expiry = excluded.expiry,
    checksum = excluded.checksum"""
WRITE_MESSAGES: Final = f"INSERT INTO _mesh_store_messages ({MESSAGE_COLUMNS}) {{rows}}"
CLAIM: Final = """
INSERT INTO _mesh_store_claims AS claim {rows}
ON CONFLICT (name) DO UPDATE SET owner = excluded.owner, epoch = claim.epoch + 1, released = 0
WHERE claim.owner IS NULL"""

# The statistics of a queue are always outdated. The unusual forms of the conditions and the limit
# make PostgreSQL read the index in order, instead of joining and sorting a whole backlog.
_DUE: Final = f"""
SELECT * FROM (
    SELECT {MESSAGE_COLUMNS}, id FROM _mesh_store_messages
    WHERE {{due}} AND {{guard}}
    AND (shard IN (SELECT name FROM _mesh_store_claims WHERE owner = $1)) IS TRUE
    ORDER BY due, id LIMIT (SELECT $3)) AS found"""

DUE_MESSAGES: Final = " UNION ALL ".join(
    _DUE.format(due=due, guard="{guard}")
    for due in ("(due, id) >= (1, 0) AND due <= $2", "due <= 0")
)
"""The query for `due_messages`. Its parameters are the member, the time and the limit."""

# Without the limit, PostgreSQL assumes a thousand rows and compiles the query with its JIT.
_MEMBERS: Final = """
SELECT claims_version, id, node, types, leaving, seq, age
FROM (SELECT claims_version FROM _mesh_store LIMIT 1) AS store
LEFT JOIN _mesh_store_members ON true ORDER BY id"""


class _Header(NamedTuple):
    schema_version: int
    identifier: str


class _Key(NamedTuple):
    key: bytes


class _MemberRow(NamedTuple):
    id: int
    node: str
    types: str
    leaving: int
    seq: int
    age: int


class _ClaimRow(NamedTuple):
    name: str
    owner: int | None
    epoch: int
    released: int


class SqlStore(Store, ABC):
    """The base class of the stores.

    Attributes:
        name: The store's name in messages, such as "the store /srv/store.db". It has no password.
        may_create: Whether `open` creates a missing store. It is false once a store has been open.
    """

    def __init__(self, name: str) -> None:
        self.name = name
        self.may_create = True
        self._identifier = ""
        self._verified = False

    @abstractmethod
    async def _query(self, sql: str, *parameters: Any) -> list[Row]:
        """Run a statement with parameters `$1`, `$2`, …, connecting first if necessary.

        After a failure, the implementation must reset `_verified`.
        """

    @abstractmethod
    async def _has_tables(self) -> bool:
        """Return whether the table `_mesh_store` exists."""

    @abstractmethod
    async def _create_tables(self) -> None:
        """Run the statements of `schema` in one transaction."""

    @abstractmethod
    async def _apply(self, commit: Commit) -> bool:
        """Apply `commit` if its fence passes, and return whether it did."""

    async def open(self) -> str:
        if not await self._has_tables():
            if not self.may_create:
                raise StoreFailure(f"{self.name} has no entity tables. Check MESH_STORE")
            try:
                await self._create_tables()
            except StoreError:
                # Another node may have created them at the same time.
                if not await self._has_tables():
                    raise
        rows = await self._query("SELECT schema_version, identifier FROM _mesh_store")
        if len(rows) != 1:
            raise self.corrupt("the table _mesh_store must have one row")
        ((version, identifier),) = self.records(_Header, rows)
        if version > SCHEMA_VERSION:
            raise StoreFailure(
                f"{self.name} was written by a newer version of Mesh (schema {version}; this "
                f"version supports {SCHEMA_VERSION}). Upgrade Mesh"
            )
        if version != SCHEMA_VERSION or not identifier:
            raise self.corrupt("the schema version or the identifier is invalid")
        if self._identifier not in ("", identifier):
            raise StoreFailure(
                f"{self.name} was replaced by another store while the program ran. Put the "
                "original back, or restart all nodes to use the new one"
            )
        self._identifier, self._verified, self.may_create = identifier, True, False
        return identifier

    async def _verify(self) -> None:
        """Check the version and the identifier again if the connection may be new."""
        if not self._verified:
            await self.open()

    async def select(self, sql: str, *parameters: Any) -> list[Row]:
        """Return the rows of a statement with parameters `$1`, `$2`, …. Raises `StoreError`."""
        await self._verify()
        return await self._query(sql, *parameters)

    async def view(self, version: object) -> View:
        rows = await self.select(_MEMBERS)
        if not rows or rows[0][0] is None:
            raise self.corrupt("the table _mesh_store must have one row")
        # The claims may be newer than `current`, which only makes the caller read them again.
        current, claims = rows[0][0], None
        if current != version:
            rows = await self.select("SELECT * FROM _mesh_store_claims ORDER BY name")
            claims = [Claim(*row[:3], bool(row.released)) for row in self.records(_ClaimRow, rows)]
            rows = await self.select(_MEMBERS)
        found = self.records(_MemberRow, [row[1:] for row in rows if row[1] is not None])
        return View([self._member(row) for row in found], current, claims)

    def _member(self, row: _MemberRow) -> Member:
        try:
            types = json.loads(row.types)
        except (ValueError, RecursionError):
            types = None
        if not isinstance(types, list) or not all(isinstance(name, str) for name in types):
            raise self.corrupt("a member has an invalid list of entity types")
        return Member(row.id, row.node, tuple(types), bool(row.leaving), row.seq, row.age)

    async def commit(self, commit: Commit) -> bool:
        await self._verify()
        if commit.retries:
            # A panic's message may contain characters that a text column rejects.
            retries = [each._replace(error=_storable(each.error)) for each in commit.retries]
            commit = commit._replace(retries=retries)
        # The check is a separate statement. If this commit waited for an earlier transmission of
        # itself, its snapshot is too old to show that one's result.
        return await self._apply(commit) or await self.is_current(
            commit.member.id, commit.member.seq
        )

    async def is_current(self, member: int, seq: int) -> bool:
        sql = "SELECT 1 FROM _mesh_store_members WHERE id = $1 AND seq = $2"
        return bool(await self.select(sql, member, seq))

    async def keys(self, type: str, after: bytes | None, limit: int) -> Sequence[bytes]:
        sql = f"""
            SELECT key FROM _mesh_store_states
            WHERE type = $1 AND key {">=" if after is None else ">"} $2 AND state IS NOT NULL
            ORDER BY key LIMIT $3"""
        rows = await self.select(sql, type, after or b"", limit)
        return [row.key for row in self.records(_Key, rows)]

    def records(self, kind: type[Record], rows: Sequence[Row]) -> list[Record]:
        """Convert rows to named tuples. Raises `StoreFailure` if a value has the wrong type."""
        types = field_types(kind)
        for row in rows:
            if len(row) != len(types) or not all(map(isinstance, row, types)):
                raise self.corrupt("a column has a value of the wrong type")
        return [kind(*row) for row in rows]

    def _messages(self, rows: Sequence[Row]) -> list[Message]:
        """Convert the result of `DUE_MESSAGES`. SQL does not define the order of a union."""
        return sorted(self.records(Message, rows), key=lambda m: (m.due == 0, m.due, m.id))

    def corrupt(self, reason: str) -> StoreFailure:
        """Return the error for a damaged store."""
        return StoreFailure(f"{self.name} is corrupt ({reason}). Restore it from a backup")


def schema(bytes_type: str, serial_type: str) -> str:
    """Return the statements that create a store with a new identifier, separated by `;`."""
    identifier = secrets.token_hex(16)
    return _SCHEMA.format(
        bytes=bytes_type, serial=serial_type, version=SCHEMA_VERSION, identifier=identifier
    )


def member_parameters(member: Member) -> Row:
    """Return the six parameters of `JOIN` and `FENCE`."""
    types = _encode_types(member.types)
    return member.id, member.node, types, int(member.leaving), member.seq, member.age


@lru_cache(maxsize=1)
def _encode_types(types: tuple[str, ...]) -> str:
    return json.dumps(types)


@cache
def field_types(kind: type) -> tuple[Any, ...]:
    """Return the types of a record's fields."""
    return tuple(get_type_hints(kind).values())


def _storable(text: str) -> str:
    return text.replace("\0", "\\0").encode("utf-8", "backslashreplace").decode()
