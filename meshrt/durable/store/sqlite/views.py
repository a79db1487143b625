"""The SQL for the table and the relation of a view in SQLite."""

from functools import lru_cache
from typing import Final

from meshrt.durable.store import view_tables
from meshrt.durable.store.interface import ViewChanges, ViewLayout
from meshrt.durable.store.statements import Row
from meshrt.durable.store.view_tables import (
    PREFIX,
    Conversions,
    Dialect,
    Introspect,
    quote,
    table_name,
    timestamp,
)
from meshrt.sql.timestamps import sqlite_timestamp


def _number(text: str) -> int | float:
    # SQLite's own conversion is not correctly rounded.
    integer_part, _, fraction = text.partition(".")
    if not fraction.strip("0") and -(2**63) <= int(integer_part) < 2**63:
        return int(integer_part)
    return float(text)


def _timestamp(microseconds: int) -> str:
    return sqlite_timestamp(timestamp(microseconds))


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
            AND object.sql LIKE '% {PREFIX}' || id), 0)
        FROM sqlite_master AS object
        WHERE object.name = {{name}} COLLATE NOCASE AND object.type <> 'trigger')"""
    COLUMNS = "SELECT name FROM pragma_table_info('{table}') ORDER BY cid"
    DROPS_IN_PAGES = True
    _CONVERSIONS: Final[Conversions] = {"Decimal": _number, "DateTime": _timestamp}

    def literal(self, text: str) -> str:
        return f"CAST(x'{text.encode().hex()}' AS text)"

    def destruction(self, id: int) -> list[str]:
        # `view_indexes` creates the other two.
        return [f"DROP TABLE IF EXISTS {table_name(id)}{end}" for end in ("", "_copy", "_old")]

    async def publication(
        self, introspect: Introspect, id: int, layout: ViewLayout, shown: int | None
    ) -> list[str]:
        definition = layout.definition
        # `RELATION` finds the version by the alias.
        source = f"{table_name(layout.table)} AS {table_name(id)}"
        query = f"SELECT {view_tables.selection(layout)} FROM {source}"
        creation = f"CREATE VIEW {quote(definition.name)} AS {query}"
        return [*self.withdrawal(definition.name), creation] if shown else [creation]

    def withdrawal(self, name: str) -> list[str]:
        return [f"DROP VIEW IF EXISTS {quote(name)}"]

    def steps(self, view: ViewChanges) -> list[tuple[str, list[Row]]]:
        """Return the steps of a commit that write the view's rows."""
        rows, deleted = view_tables.split_changes(view, self._CONVERSIONS)
        table = table_name(view.layout.table)
        return [
            (_upsert(view.layout, view.others), rows),
            (f"DELETE FROM {table} WHERE key = ?", [(key,) for key in deleted]),
        ]


@lru_cache(maxsize=64)
def _upsert(layout: ViewLayout, others: tuple[str, ...]) -> str:
    marks = ", ?" * len(layout.definition.columns)
    return view_tables.upsert_of(
        layout, others, f"VALUES (?, ?{marks}{{unused}})", "({old}) IS NOT ({new})"
    )


SQLITE: Final = _Sqlite()
