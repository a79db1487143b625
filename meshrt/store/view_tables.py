"""The SQL for the table and the relation of a view, in both databases.

Each version of a view has a table, and the *relation* is a read-only SQL view over one of them.
The table's columns are numbered, so that no field collides with `key` or `address`.
"""

from __future__ import annotations

from abc import ABC, abstractmethod
from collections.abc import Callable, Mapping, Sequence
from datetime import UTC, datetime, timedelta
from decimal import Decimal
from functools import lru_cache
from typing import Any, Final

from meshrt.calendar.civil import from_microseconds
from meshrt.calendar.iso8601 import format_instant
from meshrt.store.interface import ViewChanges, ViewDefinition, decode_key
from meshrt.store.schema import POSTGRES_NAMESPACE
from meshrt.store.statements import Row, Statement
from meshrt.store.tables import SqlStore

PREFIX: Final = "_mesh_store_view_"
"""The start of the name of a view's table. Its id follows."""

_Conversions = Mapping[str, Callable[[Any], Any]]

_POSTGRES_CHECK: Final = """
CREATE FUNCTION {table}_check(complete bigint) RETURNS boolean
LANGUAGE plpgsql STABLE PARALLEL SAFE AS $check$BEGIN
    IF complete = 1 THEN RETURN true; END IF;
    RAISE 'the view % is incomplete', {name} USING ERRCODE = 'object_not_in_prerequisite_state',
        HINT = 'Its entity type has changed. `meshc entities views` shows the progress.';
END$check$"""

# The planner removes the union, but it makes the relation read-only, and keeps `FOR UPDATE` from
# locking rows that commits write. The filter runs once, with the snapshot of the rows.
_POSTGRES_QUERY: Final = """
SELECT {columns} FROM (SELECT * FROM {table} UNION ALL SELECT * FROM {table} WHERE false) AS stored
WHERE {table}_check((SELECT complete FROM _mesh_store_views WHERE id = {id}))"""

# `OR REPLACE` keeps grants and dependent objects, but can only append columns. A new relation
# gets the default privileges of its creator, which a user may have revoked from the old one.
_POSTGRES_REPLACE: Final = """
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

_POSTGRES_GRANTEE: Final = "CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END"


def table_name(id: int) -> str:
    """Return the name of a view's table."""
    return f"{PREFIX}{id}"


def quote(name: str) -> str:
    """Quote an identifier."""
    return '"' + name.replace('"', '""') + '"'


def row_key(key: bytes, key_type: str | None) -> str | int | None:
    """Return the primary key of an entity's row, or None if the entity cannot have a row."""
    try:
        value = decode_key(key)
        if key_type == "String":
            # Encoding rejects lone surrogates.
            return value if isinstance(value, str) and b"\0" not in value.encode() else None
    except ValueError:
        return None
    if key_type == "Int":
        return value if isinstance(value, int) else None
    return 0 if value is None else None


def removal(id: int, key_type: str | None, keys: Sequence[bytes]) -> list[Statement]:
    """Return the statements for `write_if` that delete the rows of some entities."""
    values = [value for key in keys if (value := row_key(key, key_type)) is not None]
    marks = ", ".join(f"${number}" for number in range(1, len(values) + 1))
    sql = f"DELETE FROM {table_name(id)} WHERE {{guard}} AND key IN ({marks})"
    return [(sql, values)] if values else []


def column_names(definition: ViewDefinition) -> list[str]:
    """Return the names that a view's columns have in its table."""
    # The number keeps a name unique if PostgreSQL truncates it.
    return [f"c{n}_{column.name}" for n, column in enumerate(definition.columns, 1)]


def _columns(definition: ViewDefinition) -> dict[str, str]:
    """Return the quoted name in the table for each name in the relation."""
    pairs = zip(definition.columns, column_names(definition), strict=True)
    names = {column.name: quote(name) for column, name in pairs}
    return names if definition.key_type is None else {"key": "key", **names}


def _selection(definition: ViewDefinition) -> str:
    return ", ".join(f"{column} AS {quote(name)}" for name, column in _columns(definition).items())


def _upsert(id: int, definition: ViewDefinition, rows: str) -> str:
    columns = ["address", *[name for name in _columns(definition).values() if name != "key"]]
    changes = ", ".join(f"{column} = excluded.{column}" for column in columns)
    return f"INSERT INTO {table_name(id)} {rows} ON CONFLICT (key) DO UPDATE SET {changes}"


def _split(view: ViewChanges, conversions: _Conversions) -> tuple[list[Row], list[str | int]]:
    """Return the rows of the table to write, and the keys to delete."""
    definition = view.definition
    converted = [
        (position, conversions[column.type])
        for position, column in enumerate(definition.columns, 2)
        if column.type in conversions
    ]
    rows, deleted = [], []
    for address, values in view.rows:
        key = row_key(address, definition.key_type)
        if values is not None:
            row = [key, address, *values]
            for position, convert in converted:
                if (value := row[position]) is not None:
                    row[position] = convert(value)
            rows.append(tuple(row))
        elif key is not None:
            deleted.append(key)
    return rows, deleted


def _timestamp(microseconds: int) -> str:
    # `Sql.from_datetime` has the same form, so SQLite finds a parameter equal to the column.
    return format_instant(from_microseconds(microseconds))


def _datetime(microseconds: int) -> datetime:
    return datetime(1970, 1, 1, tzinfo=UTC) + timedelta(microseconds=microseconds)


def _number(text: str) -> int | float:
    # SQLite's own conversion is not correctly rounded.
    integer_part, _, fraction = text.partition(".")
    if not fraction.strip("0") and -(2**63) <= int(integer_part) < 2**63:
        return int(integer_part)
    return float(text)


class Dialect(ABC):
    """The statements about views that differ between the databases.

    Attributes:
        TYPES: The SQL type for each `Column.type`.
        HAS_TABLE: The template of the condition that the table `{table}` exists.
        RELATION: The template of the id of the view whose table the relation `{name}` shows. The
            value is 0 for any other object of that name, and NULL if there is none.
        DROPS_IN_PAGES: Whether dropping a large table would delay commits.
    """

    TYPES: Mapping[str, str]
    HAS_TABLE: str
    RELATION: str
    DROPS_IN_PAGES: bool
    _STORAGE = ""
    _AS_READ: _Conversions

    def as_read(self, definition: ViewDefinition, values: Row) -> list[Any]:
        """Convert a result of `View.row` to the values that the database's driver returns."""
        conversions = [self._AS_READ.get(column.type) for column in definition.columns]
        return [
            value if convert is None or value is None else convert(value)
            for convert, value in zip(conversions, values, strict=True)
        ]

    @abstractmethod
    def literal(self, text: str) -> str:
        """Return an SQL expression for a string, without any character that needs escaping."""

    def creation(self, id: int, definition: ViewDefinition) -> list[str]:
        """Return the statements that create a view's table.

        Its column `address` has the key as `_mesh_store_states` does.
        """
        table, names = table_name(id), _columns(definition)
        columns = [
            f"key {self.TYPES[definition.key_type or 'Int']} NOT NULL PRIMARY KEY",
            f"address {self.TYPES['Bytes']} NOT NULL",
        ]
        for name, type, is_nullable in definition.columns:
            columns.append(f"{names[name]} {self.TYPES[type]}{'' if is_nullable else ' NOT NULL'}")
        statements = [f"CREATE TABLE {table} ({', '.join(columns)}) {self._STORAGE}"]
        for number, index in enumerate(definition.indexes, 1):
            indexed = ", ".join(names[name] for name in index)
            statements.append(f"CREATE INDEX {table}_{number} ON {table} ({indexed})")
        return statements

    @abstractmethod
    def publication(self, id: int, definition: ViewDefinition, replaces: bool) -> list[str]:
        """Return the statements that create the relation, or replace that of another version."""

    @abstractmethod
    def withdrawal(self, name: str) -> list[str]:
        """Return the statements that make queries of an incomplete view's relation fail."""

    def destruction(self, id: int) -> list[str]:
        """Return the statements that undo `creation`."""
        return [f"DROP TABLE IF EXISTS {table_name(id)}"]


class _Sqlite(Dialect):
    # The affinities convert the parameters of queries, which are strings.
    TYPES = {  # noqa: RUF012
        "Int": "INTEGER",
        "Float": "REAL",
        "Bool": "BOOLEAN",
        "String": "TEXT",
        "Decimal": "NUMERIC",
        "DateTime": "TEXT",
        "Bytes": "BLOB",
    }
    HAS_TABLE = "EXISTS (SELECT 1 FROM sqlite_master WHERE name = {table})"
    RELATION = f"""(
        SELECT coalesce((
            SELECT id FROM _mesh_store_views WHERE object.type = 'view'
            AND object.sql LIKE '% FROM {PREFIX}' || id), 0)
        FROM sqlite_master AS object
        WHERE object.name = {{name}} COLLATE NOCASE AND object.type <> 'trigger')"""
    DROPS_IN_PAGES = True
    _CONVERSIONS: Final[_Conversions] = {"Decimal": _number, "DateTime": _timestamp}
    _AS_READ = _CONVERSIONS

    def literal(self, text: str) -> str:
        return f"CAST(x'{text.encode().hex()}' AS text)"

    def publication(self, id: int, definition: ViewDefinition, replaces: bool) -> list[str]:
        query = f"SELECT {_selection(definition)} FROM {table_name(id)}"
        creation = f"CREATE VIEW {quote(definition.name)} AS {query}"
        return [*self.withdrawal(definition.name), creation] if replaces else [creation]

    def withdrawal(self, name: str) -> list[str]:
        return [f"DROP VIEW IF EXISTS {quote(name)}"]

    def steps(self, view: ViewChanges) -> list[tuple[str, list[Row]]]:
        """Return the steps of a commit that write the view's rows."""
        rows, deleted = _split(view, self._CONVERSIONS)
        return [
            (_sqlite_upsert(view.id, view.definition), rows),
            (f"DELETE FROM {table_name(view.id)} WHERE key = ?", [(key,) for key in deleted]),
        ]


@lru_cache(maxsize=64)
def _sqlite_upsert(id: int, definition: ViewDefinition) -> str:
    return _upsert(id, definition, f"VALUES (?, ?{', ?' * len(definition.columns)})")


class _Postgres(Dialect):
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
    DROPS_IN_PAGES = False
    # Free space lets an update that changes no indexed column be heap-only.
    _STORAGE = "WITH (fillfactor = 90)"
    _CONVERSIONS: Final[_Conversions] = {"Float": repr, "Bool": str, "DateTime": _timestamp}
    _AS_READ = {"Decimal": Decimal, "DateTime": _datetime}  # noqa: RUF012

    def literal(self, text: str) -> str:
        return f"convert_from(decode('{text.encode().hex()}', 'hex'), 'UTF8')"

    def creation(self, id: int, definition: ViewDefinition) -> list[str]:
        table = table_name(id)
        return [
            *super().creation(id, definition),
            _POSTGRES_CHECK.format(table=table, name=self.literal(definition.name)),
            f"GRANT EXECUTE ON FUNCTION {table}_check TO PUBLIC",
        ]

    def publication(self, id: int, definition: ViewDefinition, replaces: bool) -> list[str]:
        name, text = quote(definition.name), self.literal(definition.name)
        query = _POSTGRES_QUERY.format(columns=_selection(definition), table=table_name(id), id=id)
        if not replaces:
            return [f"CREATE VIEW {name} AS {query}"]
        return [
            _POSTGRES_REPLACE.format(
                name=name,
                text=text,
                query=query,
                columns=", ".join(map(self.literal, _columns(definition))),
                grantee=_POSTGRES_GRANTEE,
                namespace=POSTGRES_NAMESPACE,
            )
        ]

    def withdrawal(self, name: str) -> list[str]:
        # DDL would wait for slow queries. The relation's filter reads the catalogue instead.
        return []

    def destruction(self, id: int) -> list[str]:
        return [*super().destruction(id), f"DROP FUNCTION IF EXISTS {table_name(id)}_check"]

    def parts(self, view: ViewChanges, first: int, guard: str) -> tuple[str, str, list[Any]]:
        """Return the two parts of a commit that write the view's rows, and their parameters.

        The parameters are numbered from `first`. Both parts have the condition `guard`.
        """
        rows, deleted = _split(view, self._CONVERSIONS)
        upsert, deletion, kinds = _postgres_parts(view.id, view.definition, first, guard)
        columns = zip(*rows, strict=True) if rows else [()] * len(kinds)
        return upsert, deletion, [(kinds[0], deleted), *zip(kinds, columns, strict=True)]


@lru_cache(maxsize=128)
def _postgres_parts(
    id: int, definition: ViewDefinition, first: int, guard: str
) -> tuple[str, str, list[type]]:
    types = [definition.key_type or "Int", "Bytes", *[c.type for c in definition.columns]]
    arrays = ", ".join(f"${first + n}::{POSTGRES.TYPES[t]}[]" for n, t in enumerate(types, 1))
    return (
        _upsert(id, definition, f"SELECT * FROM unnest({arrays}) WHERE {guard}"),
        f"DELETE FROM {table_name(id)} WHERE {guard} AND key = ANY(${first})",
        [{"Int": int, "Bytes": bytes}.get(name, str) for name in types],
    )


SQLITE: Final = _Sqlite()
POSTGRES: Final = _Postgres()


def dialect_of(store: SqlStore) -> Dialect:
    """Return the dialect of a store's database."""
    return SQLITE if store.DIALECT == "sqlite" else POSTGRES
