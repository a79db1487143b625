"""Stored casts that an application inserts in a transaction of its own, on PostgreSQL.

A failed statement would abort the application's transaction. Each statement here therefore relies
only on what the previous ones have checked, and the first reads only the catalogue. They lock no
row, and the locks on the tables conflict only with a migration or an import.

Each function takes a `Query` on the application's connection, and passes on its exceptions.
"""

from __future__ import annotations

from collections.abc import Generator
from typing import Any, Final, NamedTuple, Protocol

from meshrt.store import tables
from meshrt.store.checksums import with_checksum
from meshrt.store.interface import Message, StoreFailure
from meshrt.store.postgres.store import PostgresStore
from meshrt.store.queries.schema_table import SchemaRow
from meshrt.store.schema import SCHEMA_VERSION
from meshrt.store.statements import Parameters
from meshrt.store.tables import SqlStore


class Query(Protocol):
    """A function that runs a statement with the parameters `$1`, `$2`, …, and returns its rows."""

    def __call__(self, sql: str, *parameters: object) -> Generator[Any, Any, list[Any]]: ...


_PRIVILEGES: Final = {
    "_mesh_store": "SELECT",
    "_mesh_store_members": "SELECT",
    "_mesh_store_schemas": "SELECT",
    "_mesh_store_messages": "INSERT",
}

# Two statements have the same value only if they belong to one transaction.
_TRANSACTION: Final = "CAST(transaction_timestamp() AS text)"

# A restored copy of a store has the same identifier, but not the same table.
_IDENTITY: Final = "identifier || ' ' || current_database() || ' ' || CAST(tableoid AS text)"

_CATALOGUE: Final = f"""
SELECT {_TRANSACTION}, current_database(), current_user, current_setting('transaction_read_only'),
    (SELECT min(CAST(CAST(relnamespace AS regnamespace) AS text)) FROM pg_class
        WHERE relname = '_mesh_store'),
    {", ".join(f"has_table_privilege(to_regclass('{t}'), '{p}')" for t, p in _PRIVILEGES.items())}
"""
_HEADER: Final = f"SELECT {_TRANSACTION}, schema_version, {_IDENTITY} FROM _mesh_store"
_BUILDS: Final = """
SELECT package, digest FROM _mesh_store, _mesh_store_schemas
WHERE digest IN (SELECT schema_digest FROM _mesh_store_members)
OR used = (SELECT max(used) FROM _mesh_store_schemas) ORDER BY digest"""
_SCHEMA: Final = "SELECT digest, schema, checksum FROM _mesh_store_schemas WHERE digest = $1"


class Build(NamedTuple):
    """A build that the store has admitted: the store's package, and the digest of the schema."""

    package: str
    digest: str


async def identity(store: SqlStore) -> str:
    """Return the text by which `locate` recognizes a store, or "" if it is not in PostgreSQL."""
    if not isinstance(store, PostgresStore):
        return ""
    return str((await store.select(f"SELECT {_IDENTITY} FROM _mesh_store"))[0][0])


def locate(query: Query) -> Generator[Any, Any, str]:
    """Return the `identity` of the store that the connection's transaction can write to.

    Raises `StoreFailure` if there is none. The transaction then remains usable.
    """
    ((began_at, database, role, is_read_only, namespace, *granted),) = yield from query(_CATALOGUE)
    place = f"the database `{database}`"
    if namespace is None:
        raise StoreFailure(
            f"{place} has no Mesh store. Set MESH_STORE of the nodes to it, and start one of them"
        )
    if granted[0] is None:
        raise StoreFailure(
            f"the store in {place} is in the schema {namespace}. Add that schema to the "
            f"connection's search path, and grant USAGE on it to `{role}`"
        )
    grants = zip(_PRIVILEGES.items(), granted, strict=True)
    if missing := [f"{right} on {table}" for (table, right), has in grants if has is False]:
        raise StoreFailure(f"the role `{role}` cannot use the store. Grant it {', '.join(missing)}")
    if is_read_only == "on":
        raise StoreFailure("the transaction is read-only, or its server is a standby")
    header = yield from query(_HEADER)
    if not header:
        raise StoreFailure(f"the store in {place} is newer than the transaction. Repeat it")
    still_began_at, version, found = header[0]
    if still_began_at != began_at:
        raise StoreFailure(
            "the connection is in autocommit mode, and has no open transaction. Begin one, for "
            "example with Django's `transaction.atomic()` or psycopg's `connection.transaction()`"
        )
    if version != SCHEMA_VERSION:
        remedy = "Upgrade Mesh here" if version > SCHEMA_VERSION else "Upgrade the nodes first"
        raise StoreFailure(
            f"the store in {place} has schema {version}, but this version of Mesh needs "
            f"{SCHEMA_VERSION}. {remedy}"
        )
    if None in granted:
        raise StoreFailure(f"the store in {place} has lost a table. Restore it from a backup")
    return str(found)


def current_builds(query: Query) -> Generator[Any, Any, list[Build]]:
    """Return the builds of the members, and the one that was admitted last."""
    return [Build(*row) for row in (yield from query(_BUILDS))]


def read_schemas(query: Query, digest: str) -> Generator[Any, Any, list[SchemaRow]]:
    """Return the recorded schema with `digest`, if it exists."""
    return [SchemaRow(*row) for row in (yield from query(_SCHEMA, digest))]


def insert(query: Query, message: Message) -> Generator[Any, Any, None]:
    """Store a cast in the store that `locate` has found."""
    parameters = Parameters()
    values = [
        PostgresStore.NOW if column == "sent" else parameters.add(value)
        for column, value in zip(Message._fields, with_checksum(message), strict=True)
        if column != "id"
    ]
    yield from query(
        tables.WRITE_MESSAGES.format(rows=f"VALUES ({', '.join(values)})"), *parameters
    )
