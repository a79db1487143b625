"""Read-only pools on the database of a store, for a program's own queries of views.

| Store | Connections |
|---|---|
| SQLite file | Threads open it with `mode=ro`, so they never take the write lock. |
| Memory | Each reads a copy, because SQLite has no snapshots in memory. |
| PostgreSQL | A query is one pipeline with its transaction, and leaves no setting behind. |
| Distributed SQL | The same, but on any server. A query with a conflict is repeated. |
"""

import re
from typing import Any, Final, NamedTuple
lazy from collections.abc import Generator, Iterable

from meshrt.durable.store.interface import StoreError
from meshrt.durable.store.opening import MemoryStore, existing_file, is_distributed, postgres_url
from meshrt.durable.store.view_tables import quote
from meshrt.sql.read_only.pool import ReadOnlyPool
from meshrt.sql.read_only.postgres import PrimaryOpener
from meshrt.sql.read_only.sqlite import CopyOpener, FileOpener
from meshrt.values import Err
lazy from meshrt.durable.store.interface import ViewDefinition
lazy from meshrt.process.api import Process
lazy from meshrt.sql.database import Dialect
lazy from meshrt.sql.instrument import Steps
lazy from meshrt.sql.pool import Opener, Pool
lazy from meshrt.sql.read_only.session import Policy

_CATALOGUE: Final = """
SELECT type, name, version, complete FROM _mesh_store_views WHERE version IS NOT NULL"""

# A server that is cut off from the others still answers a query that reads no table.
_QUORUM_CHECK: Final = "SELECT 1 FROM _mesh_store"

# The errors of a missing or an incomplete relation. PostgreSQL keeps the relation of the previous
# version during a fill, so a query can also fail for a column that is missing or has another type.
_SYMPTOM: Final = re.compile(r"no such (table|column): |(42P01|55000|42703|42883|42804|22P02)\t")

_SOURCE: Final = r"""(?:\b(?:from|join|table)\b|,)[\s(]*+(?:[\w"`]++\.)?["`\[]?{}\b"""
_WILDCARD: Final = re.compile(r"\*\s*+(?:,|from\b)|\.\*|\btable\b")


class ViewVersion(NamedTuple):
    """A version of the view `name` of the entity type `type`."""

    type: str
    name: str
    version: str


class PoolFactory:
    """The source of the pools on one store. They connect on first use, and create no store.

    Args:
        setting: A valid value of `MESH_STORE`, or None for the default.
        memory: The store of a test, which replaces that of `setting`, or None.
        timeout: The seconds that a query may take.
    """

    def __init__(self, setting: str | None, memory: MemoryStore | None, timeout: float) -> None:
        self._setting = setting
        self._timeout = timeout
        self._files: FileOpener | None = None
        self._dialect: Dialect = "sqlite"
        self._opener: Opener = self._open_file
        if memory is not None:
            self._opener = CopyOpener(memory.connection, timeout)
        elif (url := postgres_url(setting)) is not None:
            self._dialect = "postgresql"
            check = _QUORUM_CHECK if is_distributed(setting) else ""
            self._opener = PrimaryOpener(url, timeout, check)

    def create(self, name: str, size: int, policy: Policy) -> ReadOnlyPool:
        """Return a new pool of at most `size` connections."""
        return ReadOnlyPool(name, self._dialect, self._opener, size, policy)

    def _open_file(self, me: Process, seconds: float) -> Steps:
        if self._files is None:
            try:
                self._files = FileOpener(existing_file(self._setting), self._timeout)
            except StoreError as error:
                return Err(str(error))
        return (yield from self._files(me, seconds))


def read_views(me: Process, pool: Pool) -> Generator[Any, Any, dict[ViewVersion, bool] | None]:
    """Return whether each version is complete, or None if the catalogue cannot be read."""
    result: Any = yield from pool.query(me, _CATALOGUE, ())
    if isinstance(result, Err):
        return None
    return {ViewVersion(*row.values()[:3]): row["complete"] == "1" for row in result._0}


def may_lack_view(error: str) -> bool:
    """Return whether a missing or incomplete view can be the cause of a query's error."""
    return _SYMPTOM.match(error) is not None


def column_checks(definitions: Iterable[ViewDefinition], sql: str, dialect: str) -> list[str]:
    """Return queries that fail if `sql` could silently miss a column of one of these views.

    A relation lacks the columns that another running build does not write. `*` then omits them,
    and SQLite takes an unknown name in double quotes for a string.
    """
    text = sql.lower()
    checks = []
    for definition in definitions:
        name = definition.name
        if name not in text or not re.search(_SOURCE.format(re.escape(name)), text):
            continue
        columns = [column.name for column in definition.columns]
        if not _WILDCARD.search(text):
            columns = [c for c in columns if dialect == "sqlite" and quote(c).lower() in text]
        if columns:
            checks.append(column_check(name, columns))
    return checks


def column_check(relation: str, columns: Iterable[str]) -> str:
    """Return a query without rows that fails unless a relation has these columns."""
    selection = ", ".join(f"{quote(relation)}.{quote(column)}" for column in columns)
    return f"SELECT {selection} FROM {quote(relation)} LIMIT 0"


def lacks_relation(error: str, name: str) -> bool:
    """Return whether an error can mean that distributed SQL is replacing the relation `name`."""
    is_missing = error.startswith("42P01") and f'relation "{name}" does not exist' in error
    return is_missing or (error.startswith("22P02") and f"the view {name} is incomplete" in error)
