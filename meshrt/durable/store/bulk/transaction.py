"""A long transaction on a store. Every method raises `StoreError`."""

from abc import ABC, abstractmethod
from collections.abc import Iterator, Sequence
from typing import Any, Final, NamedTuple

from meshrt.durable.store.bulk.contents import MESSAGES, PREVIOUS_MESSAGES, Table
from meshrt.durable.store.interface import PAGES, Address, JournalRow, StateRow
from meshrt.durable.store.schema import SCHEMA_VERSION
from meshrt.durable.store.statements import Row
from meshrt.durable.store.tables import JOURNAL_COLUMNS, STATE_COLUMNS, SqlStore

_HIDDEN_ENTRIES: Final = """
SELECT type, key, stream, start FROM _mesh_store_trims AS trimmed WHERE EXISTS (
    SELECT 1 FROM _mesh_store_journal WHERE type = trimmed.type AND key = trimmed.key
    AND stream = trimmed.stream AND position < trimmed.start) LIMIT 1000"""


class WrongTrim(NamedTuple):
    """A stream of a journal that still has rows below its recorded `start`."""

    type: str
    key: bytes
    stream: str
    start: int

    @property
    def reason(self) -> str:
        """The description for an operator."""
        return f"_mesh_store_trims hides its rows below the position {self.start}"


class Transaction(ABC):
    """A connection to the database of `store`, for one transaction.

    Call `begin_reading` or `begin_writing` first, and `close` in any case.
    """

    def __init__(self, store: SqlStore) -> None:
        self.store = store

    @abstractmethod
    def begin_reading(self) -> None:
        """Take a snapshot, which delays no commit."""

    @abstractmethod
    def begin_writing(self) -> None:
        """Create the store if it is missing. No other program can use it before `commit`."""

    @abstractmethod
    def exclude_writers(self) -> None:
        """Make every other program that writes to the store wait until the transaction is over."""

    @abstractmethod
    def query(self, sql: str, *parameters: Any) -> list[Row]:
        """Return the rows of a statement with parameters `$1`, `$2`, …."""

    def look_up(self, sql: str, *parameters: Any) -> list[Row]:
        """Return the rows of a query that needs an index. Its failure affects no other query."""
        return self.query(sql, *parameters)

    def state_row(self, address: Address) -> StateRow | None:
        """Return the row of an entity, if it has one."""
        sql = f"SELECT {STATE_COLUMNS} FROM _mesh_store_states WHERE {self._is_at(address)}"
        return next(iter(self.store.records(StateRow, self.look_up(sql, *address))), None)

    def pages(self, address: Address, start: int, limit: int) -> list[JournalRow]:
        """Return the first `limit` pages of an entity from the id `start` on."""
        sql = f"""SELECT {JOURNAL_COLUMNS} FROM _mesh_store_journal WHERE {self._is_at(address)}
            AND stream = $3 AND position >= {start:d} ORDER BY position LIMIT {limit:d}"""
        return self.store.records(JournalRow, self.look_up(sql, *address, PAGES))

    def _is_at(self, address: Address) -> str:
        return f"{self.store.in_buckets(address[1])} AND type = $1 AND key = $2"

    @abstractmethod
    def count(self, table: Table) -> int:
        """Return the number of rows, without relying on an index."""

    @abstractmethod
    def rows(self, table: Table) -> Iterator[Row]:
        """Yield the rows in the byte order of their keys, whatever the database's collation is.

        Several of these iterators can be open, and a `StoreFailure` in one does not affect another.
        """

    def current_rows(self, table: Table) -> Iterator[Row]:
        """Yield the `rows` of a table, and fill in the columns that the previous schema lacks."""
        if table is MESSAGES and self.store.version < SCHEMA_VERSION:
            return ((*row, None) for row in self.rows(PREVIOUS_MESSAGES))
        return self.rows(table)

    @abstractmethod
    def insert(self, table: Table, rows: Sequence[Row]) -> None:
        """Insert rows that have no damaged value."""

    def insert_damaged(self, table: Table, row: Row) -> bool:
        """Insert a row with a damaged value, and return whether the database has kept it as is."""
        return False

    @abstractmethod
    def last_message_id(self) -> int:
        """Return the greatest id that a message has had, or 0."""

    @abstractmethod
    def skip_message_ids(self, last: int) -> None:
        """Make the ids of new messages greater than `last`."""

    def wrong_trims(self) -> list[WrongTrim]:
        """Return up to a thousand streams that have rows which no read would find."""
        return [WrongTrim(*row) for row in self.look_up(_HIDDEN_ENTRIES)]

    def structural_damage(self) -> list[str]:
        """Return the faults that the database finds in its own pages and indexes."""
        return []

    @abstractmethod
    def prepare_commit(self, tables: Sequence[Table]) -> None:
        """Do the work that remains after the last row was inserted into `tables`."""

    @abstractmethod
    def commit(self) -> None:
        """Make the changes durable and visible."""

    @abstractmethod
    def close(self) -> None:
        """Abandon any uncommitted changes, and close the connection. It never raises."""
