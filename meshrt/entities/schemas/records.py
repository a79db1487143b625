"""The table of the schemas that builds have written to a store.

`_mesh_store.schemas_version` changes with each write. A build is recorded by a compare-and-swap on
it, so of two builds that start at the same time, the second is checked against the first.
"""

from __future__ import annotations

from collections.abc import Iterable, Mapping, Sequence
from contextlib import suppress
from functools import partial
from typing import Final, NamedTuple

from meshrt.entities.rules.checksums import MISMATCH, schema_checksum
from meshrt.entities.schemas.tasks import Task
from meshrt.schema.evidence import Evidence, evidence_from_json, evidence_to_json
from meshrt.schema.model import InvalidSchema, Schema
from meshrt.schema.record import UNRELATED, Record
from meshrt.store.statements import Statement
from meshrt.store.tables import SqlStore

# The first version of the store's own schema that has the table.
_FIRST_VERSION: Final = 4

# The number of schemas that one statement reads.
_PAGE: Final = 8

_INDEX: Final = """
SELECT schemas_version, coalesce(digest, '') AS digest, coalesce(used, 0) AS used,
    coalesce(absent, '') AS absent,
    (SELECT count(*) FROM _mesh_store_members WHERE schema_digest = digest) AS members
FROM (SELECT schemas_version FROM _mesh_store LIMIT 1) AS store
LEFT JOIN _mesh_store_schemas ON true"""
_MEMBERS: Final = "SELECT id, coalesce(schema_digest, '') AS digest FROM _mesh_store_members"
_SCHEMAS: Final = "SELECT digest, schema, checksum FROM _mesh_store_schemas WHERE digest IN ({})"
_SWAP: Final = """
UPDATE _mesh_store SET schemas_version = $1 + 1
WHERE schemas_version = $1 AND {guard} RETURNING 1"""
_RECORD: Final = """
INSERT INTO _mesh_store_schemas SELECT $1, $2, $3, $5, $4 WHERE {guard}
ON CONFLICT (digest) DO UPDATE SET
    schema = excluded.schema, used = excluded.used, absent = excluded.absent,
    checksum = excluded.checksum"""
_MARK_MEMBER: Final = "UPDATE _mesh_store_members SET schema_digest = $2 WHERE id = $1 AND {guard}"
_MARK_ABSENT: Final = "UPDATE _mesh_store_schemas SET absent = $2 WHERE digest = $1 AND {guard}"


class Entry(NamedTuple):
    """A row of the table, without its schema.

    Attributes:
        used: A number that is greater for a schema with which a member was admitted later.
        absent: As in `Record`.
        members: The number of members that have the schema.
    """

    digest: str
    used: int
    absent: frozenset[Evidence]
    members: int


class _IndexRow(NamedTuple):
    schemas_version: int
    digest: str
    used: int
    absent: str
    members: int


class _SchemaRow(NamedTuple):
    digest: str
    schema: str
    checksum: int


class _MemberRow(NamedTuple):
    id: int
    digest: str


class History:
    """The records of `store`, as `read` last found them.

    Attributes:
        entries: All rows, the least recently used one first.
        schemas: The schemas by digest. `read` does not load one that is already here.
        damaged: The reason why a row's schema cannot be read, by digest.
    """

    def __init__(self, store: SqlStore) -> None:
        self._store = store
        self._version = 0
        self.entries: list[Entry] = []
        self.schemas: dict[str, Schema] = {}
        self.damaged: dict[str, str] = {}

    @property
    def readable(self) -> list[Entry]:
        """The `entries` that are not damaged."""
        return [entry for entry in self.entries if entry.digest in self.schemas]

    def records(self) -> list[Record]:
        """Return the record of each `readable` entry."""
        return [
            Record(self.schemas[entry.digest], entry.members > 0, entry.absent)
            for entry in self.readable
        ]

    def read(self) -> Task[None]:
        """Read the table."""
        store = self._store
        if store.version < _FIRST_VERSION:
            return
        rows: list[_IndexRow] = yield partial(store.select_records, _IndexRow, _INDEX)
        self._version = rows[0].schemas_version if rows else 0
        self.entries = [
            Entry(row.digest, row.used, _parse_absent(row.absent), row.members)
            for row in sorted(rows, key=lambda row: (row.used, row.digest))
            if row.digest
        ]
        loaded = self.schemas.keys() | self.damaged.keys()
        missing = [entry.digest for entry in self.entries if entry.digest not in loaded]
        for start in range(0, len(missing), _PAGE):
            yield from self._load(missing[start : start + _PAGE])

    def _load(self, digests: Sequence[str]) -> Task[None]:
        marks = ", ".join(f"${number + 1}" for number in range(len(digests)))
        sql = _SCHEMAS.format(marks)
        for row in (yield partial(self._store.select_records, _SchemaRow, sql, *digests)):
            try:
                self.schemas[row.digest] = parse_schema(*row)
            except InvalidSchema as error:
                self.damaged[row.digest] = str(error)
            yield 0.0
        for digest in digests:
            if digest not in self.schemas:
                self.damaged.setdefault(digest, "its digest is damaged")

    def add(
        self, build: Schema, member: int, absent: Mapping[str, Iterable[Evidence]]
    ) -> Task[bool]:
        """Record that `member` uses `build`, and add `absent` to the entries with those digests.

        The entry of `build` keeps only its marks of the kind `UNRELATED`.
        Returns false, and changes nothing, if the table has changed since `read`.
        """
        digest, text = build.digest, build.to_json()
        used = max((entry.used for entry in self.entries), default=0) + 1
        remaining = set(absent.get(digest, ())).union(
            mark
            for entry in self.entries
            for mark in sorted(entry.absent)
            if entry.digest == digest and mark.kind == UNRELATED
        )
        checksum = schema_checksum(digest, text)
        statements: list[Statement] = [
            (_RECORD, (digest, text, used, checksum, evidence_to_json(remaining))),
            (_MARK_MEMBER, (member, digest)),
        ]
        statements += [
            (_MARK_ABSENT, (entry.digest, evidence_to_json(entry.absent.union(evidence))))
            for entry in self.entries
            if entry.digest != digest and (evidence := absent.get(entry.digest))
        ]
        return bool((yield partial(self._store.write_if, (_SWAP, (self._version,)), *statements)))


async def member_digests(store: SqlStore) -> dict[int, str]:
    """Return the digest of each member's schema, or "" if it has none, by the member's id."""
    return dict(await store.select_records(_MemberRow, _MEMBERS))


async def read_schema(store: SqlStore, digest: str) -> Schema | None:
    """Return the schema with `digest`, or None if its record is missing or damaged."""
    for row in await store.select_records(_SchemaRow, _SCHEMAS.format("$1"), digest):
        with suppress(InvalidSchema):
            return parse_schema(*row)
    return None


def parse_schema(digest: str, text: str, checksum: int) -> Schema:
    """Return the schema in a row of the table. Raises `InvalidSchema`."""
    if checksum != schema_checksum(digest, text):
        raise InvalidSchema(MISMATCH)
    return Schema.from_json(text)


def _parse_absent(text: str) -> frozenset[Evidence]:
    try:
        return evidence_from_json(text)
    except InvalidSchema:
        # Without the list, the check searches more and refutes fewer renames.
        return frozenset()
