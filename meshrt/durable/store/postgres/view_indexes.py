"""Changes to the indexes of views' tables in PostgreSQL, which block neither commits nor queries.

Each is a statement with `CONCURRENTLY` on a connection of its own. The server finishes it even if
the program exits. An interrupted one leaves an invalid index, which a later step drops.

All builds share the table. Once it has an index, PostgreSQL therefore also rejects a value that is
too large for that index from a build that does not declare it.
"""

import secrets
from collections.abc import Collection, Sequence
from typing import Final

import trio

from meshrt.durable.store.interface import Index, StoreError, StoreUnavailable
from meshrt.durable.store.statements import Row
from meshrt.durable.store.tables import SqlStore
from meshrt.durable.store.view_tables import index_creation, quote
lazy from meshrt.durable.store.postgres.connection import Connection

# The seconds for which opening the connection may delay the member's commits.
_CONNECT_TIMEOUT: Final = 1.0
_MAX_NAME_BYTES: Final = 63

_IS_BUILDING: Final = """
SELECT FROM pg_stat_progress_create_index
WHERE relid = to_regclass($1) AND datname = current_database()"""

_INDEXES: Final = """
SELECT relname::text, indisvalid, ARRAY(
    SELECT attname::text FROM unnest(indkey) WITH ORDINALITY AS part (number, n), pg_attribute
    WHERE attrelid = indrelid AND attnum = number ORDER BY n)
FROM pg_index, pg_class WHERE indrelid = to_regclass($1) AND pg_class.oid = indexrelid
AND NOT indisprimary AND relname ~ ('^' || $1 || '_[0-9]+$') ORDER BY 1"""


class IndexBuilder:
    """The changes to the indexes of `table` in `store`, through a separate `connection`."""

    def __init__(self, store: SqlStore, connection: Connection, table: str) -> None:
        self._store = store
        self._table = table
        self._connection = connection
        self._failure: StoreError | None = None

    async def advance(self, wanted: Collection[Index]) -> bool:
        """Implement `SqlStore.change_indexes`."""
        try:
            if self._connection.is_running():
                return False
        except StoreError as error:
            if self._failure is not None:
                self._failure = None
                raise
            # Commits may have to update the invalid index, so it is dropped before the report.
            self._failure = error
        if (indexes := await self._indexes()) is None:
            return False
        prefix = self._store.view_dialect().INDEX_PREFIX
        missing = {tuple(map(self._stored_name, prefix + index)) for index in wanted}
        surplus = []
        for name, is_valid, columns in indexes:
            if not is_valid:
                await self._start(self._removal(name))
                return False
            if tuple(columns) not in missing:
                surplus.append(name)
            missing.discard(tuple(columns))
        if (failure := self._failure) is not None:
            self._failure = None
            raise failure
        # Queries may use the old index until its replacement exists.
        if missing:
            await self._start(self._creation(f"{self._table}_{secrets.randbits(47)}", min(missing)))
        elif surplus:
            await self._start(self._removal(surplus[0]))
        return not missing and not surplus

    async def _indexes(self) -> Sequence[Row] | None:
        """Return the name, the validity and the columns of each index, or None during a build."""
        if await self._store.select(_IS_BUILDING, self._table):
            return None
        return await self._store.select(_INDEXES, self._table)

    def _stored_name(self, column: str) -> str:
        return column.encode()[:_MAX_NAME_BYTES].decode(errors="ignore")

    def _creation(self, name: str, index: Index) -> str:
        return index_creation(f"CONCURRENTLY {name}", self._table, index)

    def _removal(self, name: str) -> str:
        return f"DROP INDEX CONCURRENTLY IF EXISTS {quote(name)}"

    async def _start(self, sql: str) -> None:
        with trio.move_on_after(_CONNECT_TIMEOUT):
            await self._connection.start(sql)
            return
        self.close()
        raise StoreUnavailable(f"{self._store.name} is unavailable: connection timed out")

    def close(self) -> None:
        """Close the connection."""
        self._connection.close()
