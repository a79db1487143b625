"""Changes to the indexes of views' tables in CockroachDB, whose DDL is always online.

The catalogue lacks an index until it is complete. A restarted member can therefore create it a
second time, and then drops the duplicate.
"""

from collections.abc import Sequence
from typing import Final, override

from meshrt.durable.store.interface import Index
from meshrt.durable.store.postgres.view_indexes import IndexBuilder
from meshrt.durable.store.statements import Row
from meshrt.durable.store.view_tables import index_creation, quote

_INDEXES: Final = """
SELECT index_name, column_name FROM information_schema.statistics
WHERE table_schema = current_schema() AND table_name = '{table}' AND implicit = 'NO'
AND storing = 'NO' AND index_name ~ '^{table}_[0-9]+$' ORDER BY index_name, seq_in_index"""


class CockroachIndexBuilder(IndexBuilder):
    """An `IndexBuilder` with the statements of CockroachDB."""

    @override
    async def _indexes(self) -> Sequence[Row] | None:
        indexes: dict[str, list[str]] = {}
        for name, column in await self._store.introspect(_INDEXES.format(table=self._table)):
            indexes.setdefault(name, []).append(column)
        return [(name, True, columns) for name, columns in indexes.items()]

    @override
    def _stored_name(self, column: str) -> str:
        return column

    @override
    def _creation(self, name: str, index: Index) -> str:
        return index_creation(name, self._table, index)

    @override
    def _removal(self, name: str) -> str:
        return f"DROP INDEX IF EXISTS {self._table}@{quote(name)}"
