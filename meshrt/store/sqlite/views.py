"""The SQL for the table and the relation of a view in SQLite."""

from __future__ import annotations

from functools import lru_cache
from typing import Final

from meshrt.sql.sqlite.time_columns import HAS_MICROSECONDS, MICROSECOND_INDEX
from meshrt.store import view_tables
from meshrt.store.interface import ViewChanges, ViewDefinition
from meshrt.store.statements import Row
from meshrt.store.view_tables import PREFIX, Conversions, Dialect, quote, table_name, timestamp


def _number(text: str) -> int | float:
    # SQLite's own conversion is not correctly rounded.
    integer_part, _, fraction = text.partition(".")
    if not fraction.strip("0") and -(2**63) <= int(integer_part) < 2**63:
        return int(integer_part)
    return float(text)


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
    WITHOUT_CATALOGUE = "WITH _mesh_store_views (id) AS (SELECT NULL) "
    _CONVERSIONS: Final[Conversions] = {"Decimal": _number, "DateTime": timestamp}
    _AS_READ = _CONVERSIONS

    def literal(self, text: str) -> str:
        return f"CAST(x'{text.encode().hex()}' AS text)"

    def auxiliary_indexes(self, id: int, definition: ViewDefinition) -> list[str]:
        table = table_name(id)
        names = view_tables.column_names(definition)
        return [
            f"CREATE INDEX IF NOT EXISTS {quote(MICROSECOND_INDEX.format(table, name))} "
            f"ON {table} ({quote(name)}) WHERE {HAS_MICROSECONDS.format(quote(name))}"
            for name, column in zip(names, definition.columns, strict=True)
            if column.type == "DateTime"
        ]

    def publication(self, id: int, definition: ViewDefinition, replaces: bool) -> list[str]:
        query = f"SELECT {view_tables.selection(definition)} FROM {table_name(id)}"
        creation = f"CREATE VIEW {quote(definition.name)} AS {query}"
        return [*self.withdrawal(definition.name), creation] if replaces else [creation]

    def withdrawal(self, name: str) -> list[str]:
        return [f"DROP VIEW IF EXISTS {quote(name)}"]

    def steps(self, view: ViewChanges) -> list[tuple[str, list[Row]]]:
        """Return the steps of a commit that write the view's rows."""
        rows, deleted = view_tables.split_changes(view, self._CONVERSIONS)
        return [
            (_upsert(view.id, view.definition), rows),
            (f"DELETE FROM {table_name(view.id)} WHERE key = ?", [(key,) for key in deleted]),
        ]


@lru_cache(maxsize=64)
def _upsert(id: int, definition: ViewDefinition) -> str:
    return view_tables.upsert_of(id, definition, f"VALUES (?, ?{', ?' * len(definition.columns)})")


SQLITE: Final = _Sqlite()
