"""A long transaction on a PostgreSQL database. It keeps no state in its session."""

from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from itertools import count
from typing import Any, Final

import psycopg
import trio

from meshrt.durable.store.bulk.contents import TABLES, Table
from meshrt.durable.store.bulk.transaction import Transaction
from meshrt.durable.store.interface import StoreError, StoreUnavailable
from meshrt.durable.store.postgres.connection import Connection, statement_error
from meshrt.durable.store.postgres.store import FIND_SCHEMA, PostgresStore, creation
from meshrt.durable.store.postgres.watchdog import STATEMENT_TIMEOUT, Watchdog
from meshrt.durable.store.statements import Row

# A busy server may stop reading for longer than a node would wait.
OPTIONS: Final = {
    "tcp_user_timeout": "60000",
    "keepalives_idle": "30",
    "keepalives_interval": "10",
    "keepalives_count": "3",
}

# The transaction is idle while it waits for a pipe. Without `row_security`, a policy would hide
# rows instead of causing an error. A scan of the table does not depend on the state of an index.
_SETTINGS: Final = f"""
SET LOCAL statement_timeout = '{STATEMENT_TIMEOUT:.0f}s';
SET LOCAL idle_in_transaction_session_timeout = 0; SET LOCAL row_security = off;
SET LOCAL enable_seqscan = on; SET LOCAL enable_indexscan = off; SET LOCAL timezone = UTC"""

_USE_INDEXES: Final = """
SET LOCAL enable_seqscan = off; SET LOCAL enable_indexscan = on; SET LOCAL jit = off"""

_SEQUENCE: Final = "pg_get_serial_sequence('_mesh_store_messages', 'id')"

# A page has only the rows up to this size in bytes, and the locations of the larger ones.
PAGE_ROWS: Final = 500
_MAX_PAGED_SIZE: Final = 16 << 10

_TYPES: Final = {str: "text", int: "int8", bytes: "bytea"}


class ServerTransaction(Transaction):
    """A transaction on a blocking connection to a server that has PostgreSQL's protocol."""

    _connection: psycopg.Connection[Row]
    _is_open = False

    def _attach(self, connection: psycopg.pq.abc.PGconn, url: str) -> None:
        self._connection = psycopg.Connection(connection)
        self._watchdog = Watchdog(self._connection, url)
        self._is_open = True
        self._connection.autocommit = True
        self._connection.prepare_threshold = None

    @contextmanager
    def _errors(self) -> Iterator[None]:
        try:
            with self._watchdog.watching():
                yield
        except psycopg.Error as error:
            reason = error.diag.message_primary or str(error).strip().partition("\n")[0]
            if self._watchdog.has_fired:
                reason = "the server has stopped responding"
            # An error without a code is a lost connection, or a value that psycopg cannot convert.
            state = error.sqlstate or ("22" if isinstance(error, psycopg.DataError) else "08")
            raise self._error(state, reason) from None

    def _error(self, state: str, reason: str) -> StoreError:
        return statement_error(self.store.name, state, reason)

    def _run_script(self, statements: str) -> None:
        with self._errors():
            self._connection.execute(statements.encode())

    def query(self, sql: str, *parameters: Any) -> list[Row]:
        with self._errors(), psycopg.RawCursor(self._connection) as cursor:
            cursor.execute(sql.encode(), parameters, binary=True)
            return cursor.fetchall() if cursor.description else []

    def _read(self, sql: str, *parameters: Any) -> list[Row]:
        """Run a query whose failure leaves the transaction and the other cursors usable."""
        self._run_script("SAVEPOINT reading")
        try:
            return self.query(sql, *parameters)
        finally:
            is_failed = self._connection.info.transaction_status.name == "INERROR"
            if not self._connection.closed:
                rollback = "ROLLBACK TO reading; " if is_failed else ""
                self._run_script(f"{rollback}RELEASE reading")

    def count(self, table: Table) -> int:
        return int(self._read(f"SELECT count(*) FROM {table.sql_name}")[0][0])

    def close(self) -> None:
        if self._is_open:
            self._is_open = False
            # The server would notice the closed connection only later, and keep its locks so long.
            with suppress(psycopg.Error), self._watchdog.watching():
                self._connection.rollback()
            self._connection.close()
            self._watchdog.close()


class PostgresTransaction(ServerTransaction):
    """A transaction on the database of `store`."""

    store: PostgresStore

    def __init__(self, store: PostgresStore) -> None:
        super().__init__(store)
        self._cursor_numbers = count()

    def _begin(self, mode: str, *, read_only: bool) -> None:
        store = self.store
        opener = Connection(store.url, store.name, read_only, store.lock_timeout, OPTIONS)
        self._attach(trio.run(opener.detach), store.url)
        self._run_script(f"BEGIN ISOLATION LEVEL {mode}; {opener.preamble(0)}; {_SETTINGS}")

    def begin_reading(self) -> None:
        self._begin("REPEATABLE READ READ ONLY", read_only=True)
        self._lock("ACCESS SHARE")

    def begin_writing(self) -> None:
        self._begin("READ COMMITTED", read_only=False)
        if not self.store.finds_tables(self.query(FIND_SCHEMA)):
            self._run_script(creation())

    def exclude_writers(self) -> None:
        self._lock("EXCLUSIVE")

    def _lock(self, mode: str) -> None:
        names = ["_mesh_store", "_mesh_store_members", *(table.sql_name for table in TABLES)]
        self._run_script(f"LOCK TABLE {', '.join(names)} IN {mode} MODE")

    def look_up(self, sql: str, *parameters: Any) -> list[Row]:
        self._run_script(f"SAVEPOINT lookup; {_USE_INDEXES}")
        try:
            return self.query(sql, *parameters)
        finally:
            if not self._connection.closed:
                # This also restores the settings.
                self._run_script("ROLLBACK TO lookup; RELEASE lookup")

    def rows(self, table: Table) -> Iterator[Row]:
        cursor = f"rows_{next(self._cursor_numbers)}"
        keys, columns = paged_columns(table, ' COLLATE "C"', "ctid::text")
        sql = f"SELECT {columns} FROM {table.sql_name} ORDER BY {keys}"
        self._read(f"DECLARE {cursor} NO SCROLL CURSOR FOR {sql}")
        large_row = f"SELECT {table.sql_columns} FROM {table.sql_name} WHERE ctid = $1::text::tid"
        while page := self._read(f"FETCH {PAGE_ROWS} FROM {cursor}"):
            for row in page:
                yield row[:-1] if row[-1] is None else self._read(large_row, row[-1])[0]
        self._read(f"CLOSE {cursor}")

    def insert(self, table: Table, rows: Sequence[Row]) -> None:
        # libpq would buffer a single COPY without limit if the server were slower than the reader.
        sql = f"COPY {table.sql_name} ({table.sql_columns}) FROM STDIN (FORMAT binary)"
        with self._errors(), self._connection.cursor() as cursor, cursor.copy(sql.encode()) as copy:
            copy.set_types([_TYPES[column.type] for column in table.columns])
            for row in rows:
                copy.write_row(row)

    def last_message_id(self) -> int:
        # A sequence ignores the snapshot, so it can only be ahead.
        sql = f"""
            SELECT greatest(0, (SELECT max(id) FROM _mesh_store_messages),
                CASE WHEN has_sequence_privilege({_SEQUENCE}, 'SELECT, USAGE')
                THEN pg_sequence_last_value({_SEQUENCE}::regclass) END)"""
        return int(self.query(sql)[0][0])

    def skip_message_ids(self, last: int) -> None:
        if last := max(last, self.last_message_id()):
            self.query(f"SELECT setval({_SEQUENCE}, $1)", last)

    def prepare_commit(self, tables: Sequence[Table]) -> None:
        # The first nodes would otherwise plan their statements for empty tables.
        self._run_script(f"ANALYZE {', '.join(table.sql_name for table in tables)}")

    def commit(self) -> None:
        try:
            self._run_script("COMMIT")
        except StoreUnavailable as error:
            raise unknown_outcome(error) from None


def unknown_outcome(error: StoreUnavailable) -> StoreUnavailable:
    """Return the error of an import whose commit has failed."""
    return StoreUnavailable(
        f"{error}. The store has either all rows or none. Run the command again, which refuses a "
        "store with data"
    )


def paged_columns(table: Table, collation: str, location: str) -> tuple[str, str]:
    """Return the sort key and the select list of a page, whose text keys have `collation`.

    A large row has only its key, and the expression `location` in a further column.
    """
    keys = [
        f'"{column.name}"' + (collation if column.type is str else "")
        for column in table.columns[: table.key_length]
    ]
    others = table.columns[table.key_length :]
    sizes = [
        f'coalesce(octet_length("{column.name}"), 0)::bigint'
        for column in others
        if column.type in (str, bytes)
    ]
    is_small = f"{' + '.join(sizes) or 0} <= {_MAX_PAGED_SIZE}"
    values = [f'CASE WHEN {is_small} THEN "{column.name}" END' for column in others]
    values.append(f"CASE WHEN NOT {is_small} THEN {location} END")
    return ", ".join(keys), ", ".join([*keys, *values])
