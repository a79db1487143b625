"""The SQL for the table and the relation of a view in PostgreSQL.

Dropping the relation of a withdrawn view would wait for every transaction that has read it. The
relation instead has a filter, which reads the catalogue with the query's snapshot, and raises `the
view NAME is incomplete` (SQLSTATE 55000). A `UNION ALL` with an empty branch makes the relation
read-only, and keeps `FOR UPDATE` from locking rows.

Statements that need an exclusive lock give up almost at once, because the node's commits use the
same connection. A new version keeps the grants on the relation and on its remaining columns, and
gets no default privileges. It keeps a user's SQL views and comments only if it appends columns.
"""

from collections.abc import Sequence
from functools import lru_cache
from typing import Any, Final

from meshrt.durable.store import view_tables
from meshrt.durable.store.interface import ViewChanges, ViewLayout
from meshrt.durable.store.schema import POSTGRES_NAMESPACE
from meshrt.durable.store.view_tables import (
    PREFIX,
    Conversions,
    Dialect,
    Introspect,
    quote,
    table_name,
    timestamp,
)

_CHECK: Final = """
CREATE FUNCTION {version}_check(complete bigint) RETURNS boolean
LANGUAGE plpgsql STABLE PARALLEL SAFE AS $check$BEGIN
    IF complete = 1 THEN RETURN true; END IF;
    RAISE 'the view % is incomplete', {name} USING ERRCODE = 'object_not_in_prerequisite_state',
        HINT = 'Its entity type has changed. `meshc entities views` shows the progress.';
END$check$"""

# The planner removes the union, but it makes the relation read-only, and keeps `FOR UPDATE` from
# locking rows that commits write. The filter runs once, with the snapshot of the rows.
_QUERY: Final = """
SELECT {columns} FROM (SELECT * FROM {table} UNION ALL SELECT * FROM {table} WHERE false) AS stored
WHERE {version}_check((SELECT complete FROM _mesh_store_views WHERE id = {id}))"""

# `OR REPLACE` keeps grants and dependent objects, but can only append columns. A new relation
# gets the default privileges of its creator, which a user may have revoked from the old one.
_REPLACE: Final = """
DECLARE
    relation regclass := (
        SELECT oid FROM pg_class WHERE relname = {text}::name AND relnamespace = {namespace});
    grants text[] := ARRAY(
        SELECT format('GRANT %s %s ON %I TO %s %s', privilege_type, target, {text}, {grantee},
            CASE WHEN is_grantable THEN 'WITH GRANT OPTION' END)
        FROM (
            SELECT '' AS target, relacl AS acl FROM pg_class WHERE oid = relation
            UNION ALL SELECT format('(%I)', attname), attacl FROM pg_attribute
            WHERE attrelid = relation AND attname IN ({columns})
        ) AS targets, aclexplode(acl));
    statement text;
BEGIN
    CREATE OR REPLACE VIEW {name} AS {query};
EXCEPTION WHEN invalid_table_definition THEN
    EXECUTE format('DROP VIEW %s', relation);
    CREATE VIEW {name} AS {query};
    FOREACH statement IN ARRAY ARRAY(
        SELECT format('REVOKE %s ON %I FROM %s', privilege_type, relname, {grantee})
        FROM pg_class, aclexplode(relacl)
        WHERE relname = {text}::name AND relnamespace = {namespace} AND grantee <> relowner
    ) || grants LOOP EXECUTE statement; END LOOP;
END"""

# Unlike `=`, this operator tells the decimals 1.5 and 1.50 apart.
_DIFFERS: Final = "ROW({old})::record *<> ROW({new})::record"

_GRANTEE: Final = "CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END"


class PostgresDialect(Dialect):
    """The dialect of PostgreSQL, whose types distributed SQL has too."""

    TYPES = {  # noqa: RUF012
        "Int": "bigint",
        "Float": "double precision",
        "Bool": "boolean",
        "String": "text",
        "Decimal": "numeric",
        "DateTime": "timestamptz",
        "Bytes": "bytea",
    }
    HAS_TABLE = f"""EXISTS (
        SELECT FROM pg_class
        WHERE relname = ({{table}})::name AND relnamespace = {POSTGRES_NAMESPACE})"""
    # `pg_get_viewdef` would take locks. Only a relation of the store depends on a view's function.
    RELATION = f"""(
        SELECT coalesce((
            SELECT substring(proname FROM '^{PREFIX}([0-9]+)_check$')::bigint
            FROM pg_rewrite, pg_depend, pg_proc WHERE ev_class = object.oid
            AND classid = 'pg_rewrite'::regclass AND objid = pg_rewrite.oid
            AND refclassid = 'pg_proc'::regclass AND refobjid = pg_proc.oid LIMIT 1), 0)
        FROM pg_class AS object
        WHERE relname = ({{name}})::name AND relnamespace = {POSTGRES_NAMESPACE})"""
    COLUMNS = """
        SELECT attname::text FROM pg_attribute WHERE attrelid = to_regclass('{table}')
        AND attnum > 0 ORDER BY attnum"""
    EXCLUSION = "PERFORM pg_advisory_xact_lock('_mesh_store_views'::regclass::oid::int, 0);"
    # Commits can queue behind the statement, and they wait for 100 ms.
    PATIENCE: Sequence[str] = ("SET LOCAL lock_timeout = 50",)
    DROPS_IN_PAGES = False
    # Free space lets an update that changes no indexed column be heap-only.
    _STORAGE = "WITH (fillfactor = 90)"
    _CONVERSIONS: Final[Conversions] = {"Float": repr, "Bool": str, "DateTime": timestamp}

    def literal(self, text: str) -> str:
        return f"convert_from(decode('{text.encode().hex()}', 'hex'), 'UTF8')"

    def filter_creation(self, id: int, name: str) -> list[str]:
        return [
            _CHECK.format(version=table_name(id), name=self.literal(name)),
            f"GRANT EXECUTE ON FUNCTION {table_name(id)}_check TO PUBLIC",
        ]

    async def publication(
        self, introspect: Introspect, id: int, layout: ViewLayout, shown: int | None
    ) -> list[str]:
        name = quote(layout.definition.name)
        text = self.literal(layout.definition.name)
        query = _QUERY.format(
            columns=view_tables.selection(layout),
            table=table_name(layout.table),
            version=table_name(id),
            id=id,
        )
        if shown is None:
            return [f"CREATE VIEW {name} AS {query}"]
        return [
            _REPLACE.format(
                name=name,
                text=text,
                query=query,
                columns=", ".join(map(self.literal, view_tables.stored_names(layout))),
                grantee=_GRANTEE,
                namespace=POSTGRES_NAMESPACE,
            )
        ]

    def withdrawal(self, name: str) -> list[str]:
        # DDL would wait for slow queries. The relation's filter reads the catalogue instead.
        return []

    def filter_destruction(self, id: int) -> list[str]:
        return [f"DROP FUNCTION IF EXISTS {table_name(id)}_check"]

    def parts(self, view: ViewChanges, first: int, guard: str) -> tuple[str, str, list[Any]]:
        """Return the two parts of a commit that write the view's rows, and their parameters.

        The parameters are numbered from `first`. Both parts have the condition `guard`.
        """
        rows, deleted = view_tables.split_changes(view, self._CONVERSIONS)
        upsert, deletion, kinds = _parts(view.layout, view.others, first, guard)
        columns = zip(*rows, strict=True) if rows else [()] * len(kinds)
        return upsert, deletion, [(kinds[0], deleted), *zip(kinds, columns, strict=True)]


@lru_cache(maxsize=128)
def _parts(
    layout: ViewLayout, others: tuple[str, ...], first: int, guard: str
) -> tuple[str, str, list[type]]:
    definition = layout.definition
    types = [definition.key_type or "Int", "Bytes", *[c.type for c in definition.columns]]
    arrays = ", ".join(f"${first + n}::{POSTGRES.TYPES[t]}[]" for n, t in enumerate(types, 1))
    rows = f"SELECT *{{unused}} FROM unnest({arrays}) WHERE {guard}"
    return (
        view_tables.upsert_of(layout, others, rows, _DIFFERS),
        f"DELETE FROM {table_name(layout.table)} WHERE {guard} AND key = ANY(${first})",
        [{"Int": int, "Bytes": bytes}.get(name, str) for name in types],
    )


POSTGRES: Final = PostgresDialect()
