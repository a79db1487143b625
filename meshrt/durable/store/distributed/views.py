"""The SQL for the table and the relation of a view on distributed SQL.

Any statement may be the last one before a crash, or may race with those of another member. That
cannot cause a wrong result, because each SQL view fails unless its own version is complete.

There is no portable way to replace an SQL view. Each version therefore has a *spare name*, under
which its SQL view gets the grants of the relation. Two renamings then exchange them. A renaming
fails if its target exists, so only one of several members moves the old version away.

The relation is missing between the two renamings, so it is replaced only if its columns change. On
CockroachDB, a read of the system catalogue waits for every open transaction with DDL, in any
database. The member's reads of it therefore have a high priority.
"""

from collections.abc import Iterable, Mapping
from typing import Final

from meshrt.durable.store import view_tables
from meshrt.durable.store.distributed import schema
from meshrt.durable.store.distributed.statements import required, with_rows
from meshrt.durable.store.interface import Column, ViewChanges, ViewLayout
from meshrt.durable.store.postgres.views import PostgresDialect
from meshrt.durable.store.statements import Statement
from meshrt.durable.store.view_tables import PREFIX, Introspect, quote, table_name

# A cast is the only portable way to raise an error with a message. The subquery runs before the
# scan, so it also fails for an empty table. The union makes the relation read-only.
# `RELATION` finds the version by the alias.
_QUERY: Final = """
SELECT {names} FROM (
    SELECT {columns} FROM {table} WHERE {in_any_bucket}
    UNION ALL SELECT {columns} FROM {table} WHERE false) AS {version}_shown
WHERE (
    SELECT CAST(CASE WHEN max(complete) = 1 THEN 'true' ELSE {error} END AS boolean)
    FROM _mesh_store_views WHERE id = {id})"""

_GRANTS: Final = """
SELECT table_name::text, privilege_type::text, grantee::text
FROM information_schema.table_privileges
WHERE table_schema = current_schema() AND table_name IN ({names})"""

_ID_IN_NAME: Final = f"'^{PREFIX}([0-9]+)$'"
# A relation of 0.6.0 has no alias, and shows the version that has created its table.
_ID_IN_ALIAS: Final = f"'{PREFIX}([0-9]+)_shown'"

ORPHANS: Final = f"""
SELECT id FROM (
    SELECT substring(tablename::text FROM {_ID_IN_NAME})::bigint AS id FROM pg_tables
    WHERE schemaname = current_schema()
) AS tables WHERE id IS NOT NULL AND id NOT IN (SELECT table_id FROM _mesh_store_views)"""
"""The query of the ids of the tables whose creation has lost a race, crashed or not finished."""


def spare_name(id: int) -> str:
    """Return the name of a version's SQL view while it is not the relation."""
    return f"{table_name(id)}_spare"


def sweep(orphans: Iterable[int]) -> list[str]:
    """Return the statements that drop the tables of `ORPHANS`, if they still are orphans."""
    statements = []
    for id in orphans:
        versions = f"SELECT 1 FROM _mesh_store_views WHERE table_id = {id}"
        statements.append(_check(f"NOT EXISTS ({versions})"))
        statements.append(f"DROP TABLE IF EXISTS {table_name(id)}")
    return statements


def _check(condition: str) -> str:
    """Return a statement that stops a change of the schema unless `condition` holds."""
    return required((f"SELECT 1 WHERE {condition}", ()))[0]


class DistributedDialect(PostgresDialect):
    """The dialect on PostgreSQL, and the base of CockroachDB's."""

    HAS_TABLE = (
        "{table} IN (SELECT tablename::text FROM pg_tables WHERE schemaname = current_schema())"
    )
    # `pg_views` would take locks.
    RELATION = f"""(
        SELECT coalesce((
            SELECT max(coalesce(
                substring(ev_action::text FROM {_ID_IN_ALIAS}),
                substring(used.relname FROM {_ID_IN_NAME}))::bigint)
            FROM pg_rewrite, pg_depend, pg_class AS used WHERE ev_class = object.oid
            AND classid = 'pg_rewrite'::regclass AND objid = pg_rewrite.oid
            AND refclassid = 'pg_class'::regclass AND refobjid = used.oid), 0)
        FROM pg_class AS object, pg_namespace WHERE relname = ({{name}})::name
        AND relnamespace = pg_namespace.oid AND nspname = current_schema())"""
    COLUMNS = """
        SELECT column_name::text FROM information_schema.columns
        WHERE table_schema = current_schema() AND table_name = '{table}'
        ORDER BY ordinal_position"""
    EXCLUSION = ""
    PATIENCE = ()
    IS_TRANSACTIONAL = False
    UPDATES_ROWS = False
    INDEX_PREFIX = ("bucket",)
    _STORAGE = ""
    _PRIMARY_KEY = schema.view_key(is_cockroach=False)

    def extension(self, table: int, columns: Mapping[str, Column]) -> list[str]:
        # A default would make CockroachDB rewrite all rows.
        return [
            f"ALTER TABLE {table_name(table)} ADD IF NOT EXISTS {quote(name)} "
            f"{self.TYPES[column.type]}"
            for name, column in columns.items()
        ]

    def filter_creation(self, id: int, name: str) -> list[str]:
        return []

    def filter_destruction(self, id: int) -> list[str]:
        return [f"DROP VIEW IF EXISTS {spare_name(id)}"]

    async def publication(
        self, introspect: Introspect, id: int, layout: ViewLayout, shown: int | None
    ) -> list[str]:
        name = layout.definition.name
        spare = spare_name(id)
        former = spare_name(shown or 0)
        grants: dict[str, set[tuple[str, str]]] = {}
        names = ", ".join(f"{self.literal(each)}::name" for each in (name, spare, former))
        for relation, privilege, role in await introspect(_GRANTS.format(names=names)):
            # The database may have truncated the name of the relation.
            key = relation if relation in (spare, former) else name
            grants.setdefault(key, set()).add((privilege, _role(role)))
        if spare not in grants:
            # The next attempt can read the default privileges that a spare view has got.
            statements = [self._view_creation(spare if shown else name, id, layout)]
        else:
            statements = []
            if shown:
                wanted = grants.get(name, set())
                statements = [
                    *[f"REVOKE {p} ON {spare} FROM {r}" for p, r in sorted(grants[spare] - wanted)],
                    *[f"GRANT {p} ON {spare} TO {r}" for p, r in sorted(wanted - grants[spare])],
                    # A member that has lost the race for the last publication may have created it.
                    *([f"DROP VIEW {former}"] if former in grants else []),
                    f"ALTER VIEW {quote(name)} RENAME TO {former}",
                ]
            statements.append(f"ALTER VIEW {spare} RENAME TO {quote(name)}")
        # A crash after the last renaming leaves the generation unchanged for a late message.
        return [self._shows(name, shown), *statements, self._shows(name, id)]

    def _view_creation(self, name: str, id: int, layout: ViewLayout) -> str:
        query = _QUERY.format(
            names=", ".join(map(quote, view_tables.stored_names(layout))),
            columns=view_tables.selection(layout),
            table=table_name(layout.table),
            version=table_name(id),
            in_any_bucket=schema.IN_ANY_BUCKET,
            error=self.literal(f"the view {layout.definition.name} is incomplete"),
            id=id,
        )
        return f"CREATE VIEW {quote(name)} AS {query}"

    def _shows(self, name: str, id: int | None) -> str:
        relation = self.RELATION.format(name=self.literal(name))
        return _check(f"{relation} IS NULL" if id is None else f"{relation} = {id}")

    def unpublication(self, id: int, name: str) -> list[str]:
        return [self._shows(name, id), *super().unpublication(id, name)]

    def writes(self, view: ViewChanges) -> list[Statement]:
        """Return the statements of a commit that write the view's rows."""
        rows, _ = view_tables.split_changes(view, self._CONVERSIONS)
        deletion = f"DELETE FROM {table_name(view.layout.table)} WHERE (bucket, key) IN ({{rows}})"
        keys = [
            (schema.bucket_of(address), key)
            for address, _ in view.rows
            if (key := view_tables.row_key(address, view.layout.definition.key_type)) is not None
        ]
        unused = view_tables.unused_values(view.layout)
        rows = [(*row, *unused) for row in rows]
        # See `commits` for the reason why no row is updated.
        return [
            *with_rows(deletion, keys),
            *with_rows(view_tables.insertion_of(view.layout, "VALUES {rows}"), rows),
        ]


class _Cockroach(DistributedDialect):
    # Version 19.2 has no rows for views in `pg_depend`.
    RELATION = f"""(
        SELECT coalesce(max(coalesce(
            substring(view_definition FROM {_ID_IN_ALIAS}),
            substring(view_definition FROM '{PREFIX}([0-9]+)'))::bigint), 0)
        FROM information_schema.tables LEFT JOIN information_schema.views
        USING (table_catalog, table_schema, table_name)
        WHERE table_schema = current_schema() AND table_name = {{name}} HAVING count(*) > 0)"""
    # A subquery would read all states of the type for each page.
    WITH_STATE = f"""
        SELECT found.*, {{value}} AS of_state FROM (
            SELECT *, {schema.BUCKET_OF.format("address")} AS state_bucket FROM ({{rows}}) AS given
        ) AS found LEFT LOOKUP JOIN _mesh_store_states AS stored
        ON bucket = state_bucket AND type = $1 AND stored.key = address"""
    _PRIMARY_KEY = schema.view_key(is_cockroach=True)

    def creation(self, layout: ViewLayout) -> list[str]:
        return [*super().creation(layout), schema.short_history(table_name(layout.table))]


def _role(name: str) -> str:
    return name if name == "PUBLIC" else quote(name)


PLAIN: Final = DistributedDialect()
COCKROACH: Final = _Cockroach()
