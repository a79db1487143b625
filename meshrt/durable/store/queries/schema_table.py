"""The table of the schemas that builds have recorded. The store does not interpret their texts.

`_mesh_store.schemas_version` changes with each write, which is a compare-and-swap on it.
"""

from collections.abc import Mapping, Sequence
from typing import Final, NamedTuple

from meshrt.durable.store.statements import Parameters
from meshrt.durable.store.tables import SqlStore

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


class IndexRow(NamedTuple):
    """A row without its schema.

    Attributes:
        schemas_version: The number of writes to the table.
        used: A number that is greater for a schema with which a member was admitted later.
        absent: The evidence that the stored data is known to lack, as JSON.
        members: The number of members that have the schema.
    """

    schemas_version: int
    digest: str
    used: int
    absent: str
    members: int


class SchemaRow(NamedTuple):
    """A schema as JSON. The store does not verify the checksum."""

    digest: str
    schema: str
    checksum: int


class _MemberRow(NamedTuple):
    id: int
    digest: str


async def read_index(store: SqlStore) -> list[IndexRow]:
    """Return all rows without their schemas. An empty table has one row with the digest ""."""
    return await store.select_records(IndexRow, _INDEX)


async def read(store: SqlStore, digests: Sequence[str]) -> list[SchemaRow]:
    """Return the rows that exist for one or more digests."""
    sql = _SCHEMAS.format(Parameters().add(*digests))
    return await store.select_records(SchemaRow, sql, *digests)


async def record(
    store: SqlStore, version: int, member: int, row: SchemaRow, used: int, absent: Mapping[str, str]
) -> bool:
    """Insert or replace `row`, and record that the member with the id `member` has that schema.

    `absent` has new values of `IndexRow.absent` by digest, including that of `row`. Returns false,
    and changes nothing, unless `version` is still the `IndexRow.schemas_version`.
    """
    return await store.write_if(
        (_SWAP, (version,)),
        (_RECORD, (row.digest, row.schema, used, row.checksum, absent[row.digest])),
        (_MARK_MEMBER, (member, row.digest)),
        *[(_MARK_ABSENT, (other, text)) for other, text in absent.items() if other != row.digest],
    )


async def member_digests(store: SqlStore) -> dict[int, str]:
    """Return the digest of each member's schema, or "" if it has none, by the member's id."""
    return dict(await store.select_records(_MemberRow, _MEMBERS))
