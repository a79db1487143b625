"""Stored casts that an application inserts in a transaction of its own, on a database server.

A failed statement would abort the application's transaction. Each statement here therefore relies
only on what the previous ones have checked, and the first reads only the catalogue. They lock no
row, and the locks on the tables conflict only with an import.

Each function takes a `Query` on the application's connection, and passes on its exceptions.
"""

import time
from collections.abc import Generator
from typing import Any, Final, NamedTuple, Protocol

from meshrt.durable.store.checksums import with_checksum
from meshrt.durable.store.distributed.schema import bucket_of
from meshrt.durable.store.distributed.store import DistributedStore, id_after
from meshrt.durable.store.interface import Message, StoreFailure
from meshrt.durable.store.postgres.store import PostgresStore
from meshrt.durable.store.queries.schema_table import SchemaRow
from meshrt.durable.store.statements import Parameters
from meshrt.durable.store.tables import SqlStore, check_version


class Query(Protocol):
    """A function that runs a statement with the parameters `$1`, `$2`, …, and returns its rows."""

    def __call__(self, sql: str, *parameters: object) -> Generator[Any, Any, list[Any]]: ...


# Only distributed SQL needs the last one.
_PRIVILEGES: Final = (
    ("_mesh_store", "SELECT"),
    ("_mesh_store_members", "SELECT"),
    ("_mesh_store_schemas", "SELECT"),
    ("_mesh_store_messages", "INSERT"),
    ("_mesh_store_messages", "SELECT"),
)

_TABLE: Final = "FROM pg_class WHERE relname = '{}' AND pg_table_is_visible(oid)"
_GRANTED: Final = ", ".join(
    f"(SELECT has_table_privilege(oid, '{right}') {_TABLE.format(table)})"
    for table, right in _PRIVILEGES
)

# Two statements have the same value only if they belong to one transaction.
_TRANSACTION: Final = "CAST(transaction_timestamp() AS text)"

# A restored copy of a store has the same identifier, but not the same table.
_IDENTITY: Final = """identifier || ' ' || current_database() || ' '
    || CAST(CAST(CAST('_mesh_store' AS regclass) AS bigint) AS text)"""

_CATALOGUE: Final = f"""
SELECT {_TRANSACTION}, current_database(), current_user, current_setting('transaction_read_only'),
    (SELECT min(quote_ident(nspname)) FROM pg_class, pg_namespace
        WHERE relname = '_mesh_store' AND relnamespace = pg_namespace.oid),
    version(), current_setting('transaction_priority', true),
    EXISTS (SELECT 1 {_TABLE.format("_mesh_store_fences")}), {_GRANTED}"""
_HEADER: Final = f"SELECT {_TRANSACTION}, schema_version, {_IDENTITY} FROM _mesh_store"
_BUILDS: Final = """
SELECT package, digest FROM _mesh_store, _mesh_store_schemas
WHERE used = (SELECT max(used) FROM _mesh_store_schemas) {running} ORDER BY digest"""
_IS_RUNNING: Final = "OR digest IN (SELECT schema_digest FROM _mesh_store_members)"
_LAST_ID: Final = """
SELECT max(id) FROM _mesh_store_messages WHERE bucket = $1 AND type = $2 AND key = $3"""
_SCHEMA: Final = "SELECT digest, schema, checksum FROM _mesh_store_schemas WHERE digest = $1"


class Build(NamedTuple):
    """A build that the store has admitted: the store's package, and the digest of the schema."""

    package: str
    digest: str


class Location(NamedTuple):
    """The store of a connection: its `identity`, and whether it is that for distributed SQL."""

    identity: str
    is_distributed: bool


async def identity(store: SqlStore) -> str:
    """Return the text by which `locate` recognizes a store, or "" if it is not on a server."""
    if not isinstance(store, PostgresStore | DistributedStore):
        return ""
    return str((await store.introspect(f"SELECT {_IDENTITY} FROM _mesh_store"))[0][0])


def locate(query: Query) -> Generator[Any, Any, Location]:
    """Return the store that the connection's transaction can write to.

    Raises `StoreFailure` if there is none. The transaction then remains usable.
    """
    (row,) = yield from query(_CATALOGUE)
    began_at, database, role, is_read_only, namespace, engine, priority, has_fences, *granted = row
    place = f"the database `{database}`"
    is_cockroach = engine.startswith("CockroachDB")
    if is_cockroach:
        # It hides the tables on which the role has no privilege.
        granted = [bool(has) for has in granted]
    elif not has_fences:
        granted.pop()
    if namespace is None:
        hint = f", or grant `{role}` privileges on it and on its tables" if is_cockroach else ""
        raise StoreFailure(
            f"{place} has no Mesh store. Set MESH_STORE of the nodes to it, and start one of "
            f"them{hint}"
        )
    if granted[0] is None:
        raise StoreFailure(
            f"the store in {place} is in the schema {namespace}. Add that schema to the "
            f"connection's search path, and grant USAGE on it to `{role}`"
        )
    grants = zip(_PRIVILEGES, granted, strict=False)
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
    check_version(f"the store in {place}", version)
    if None in granted:
        raise StoreFailure(f"the store in {place} has lost a table. Restore it from a backup")
    if is_cockroach and priority.lower() != "low":
        raise StoreFailure(
            "on CockroachDB, the nodes would wait for the open transaction. Make `SET TRANSACTION "
            "PRIORITY LOW` its first statement"
        )
    return Location(str(found), is_cockroach or has_fences)


def current_builds(query: Query, store: Location) -> Generator[Any, Any, list[Build]]:
    """Return the build that was admitted last, and on PostgreSQL those of the members."""
    # On distributed SQL, a read of the members would conflict with each of their commits.
    sql = _BUILDS.format(running="" if store.is_distributed else _IS_RUNNING)
    return [Build(*row) for row in (yield from query(sql))]


def read_schemas(query: Query, digest: str) -> Generator[Any, Any, list[SchemaRow]]:
    """Return the recorded schema with `digest`, if it exists."""
    return [SchemaRow(*row) for row in (yield from query(_SCHEMA, digest))]


def insert(query: Query, store: Location, message: Message) -> Generator[Any, Any]:
    """Store a cast in the store that `locate` has found."""
    fields = with_checksum(message)._asdict()
    del fields["id"], fields["sent"], fields["sender"]
    expressions = {"sent": PostgresStore.NOW}
    if store.is_distributed:
        ((last,),) = yield from query(_LAST_ID, bucket_of(message.key), *message.address)
        now = time.time_ns()
        expressions = {"sent": str(now // 1_000_000), "id": str(id_after(max(now, last or 0)))}
    parameters = Parameters()
    expressions |= {column: parameters.add(value) for column, value in fields.items()}
    columns = ", ".join(expressions)
    values = ", ".join(expressions.values())
    yield from query(f"INSERT INTO _mesh_store_messages ({columns}) VALUES ({values})", *parameters)
