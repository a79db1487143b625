"""Export and import of a store.

Each action is one long transaction on its own connection. The transaction of an import also creates
the tables, or locks those of an empty store, so a node sees all rows or none.

Nothing durable depends on the store's identifier, which nodes only compare with each other. The ids
of old members remain in runs and in kept replies, where they count as evicted.
"""

from collections.abc import Callable, Iterable, Iterator
from contextlib import closing, contextmanager, nullcontext
from typing import Final

from meshrt.durable.store.bulk import contents
from meshrt.durable.store.bulk.contents import CLAIMS, SCHEMAS, STATES, TABLES, Table
from meshrt.durable.store.bulk.export_format import Header, InvalidExport, Line, Writer
from meshrt.durable.store.bulk.transaction import Transaction
from meshrt.durable.store.distributed.store import DistributedStore
from meshrt.durable.store.interface import StoreFailure
from meshrt.durable.store.postgres.store import PostgresStore
from meshrt.durable.store.schema import SCHEMA_VERSION, STAMP_SHARDS
from meshrt.durable.store.sqlite.store import SqliteStore
from meshrt.durable.store.sqlite.transaction import SqliteTransaction
from meshrt.durable.store.statements import Row
from meshrt.durable.store.tables import HEADER, SqlStore
from meshrt.sql.postgres.lazy_open import NOT_INSTALLED

# The bytes of lines whose rows one statement inserts.
_BATCH_BYTES: Final = 2 << 20

# A program that has started once leaves rows in the other tables, although it has stored nothing.
_DATA: Final = [table for table in TABLES if table not in (SCHEMAS, CLAIMS)]

# The greater epoch keeps the tokens increasing, and a holder in either store makes the next wait.
_MERGE_LEASE: Final = """
INSERT INTO _mesh_store_claims AS claim (name, epoch, released) VALUES ($1, $2, $3)
ON CONFLICT (name) DO UPDATE SET
    epoch = CASE WHEN claim.epoch < $2 THEN $2 ELSE claim.epoch END,
    released = CASE WHEN $3 = 0 THEN 0 ELSE claim.released END"""

_REMEDY: Final = "set MESH_STORE to a new file or an empty database"


def _transaction(store: SqlStore) -> Transaction:
    if isinstance(store, SqliteStore):
        return SqliteTransaction(store)
    try:
        from meshrt.durable.store.distributed.transaction import DistributedTransaction
        from meshrt.durable.store.postgres.transaction import PostgresTransaction
    except ImportError:
        raise StoreFailure(NOT_INSTALLED) from None
    if isinstance(store, DistributedStore):
        return DistributedTransaction(store)
    assert isinstance(store, PostgresStore)
    return PostgresTransaction(store)


@contextmanager
def snapshot_of(store: SqlStore) -> Iterator[Transaction]:
    """Yield a snapshot of a store that `existing_store` has opened. Raises `StoreError`."""
    with closing(_transaction(store)) as snapshot:
        snapshot.begin_reading()
        _package(snapshot)
        yield snapshot


def members(transaction: Transaction) -> list[str]:
    """Return the names of the programs that are running, or that have not stopped cleanly."""
    rows = transaction.query("SELECT node FROM _mesh_store_members")
    return sorted(str(node or "a program that is not a node") for (node,) in rows)


def _package(transaction: Transaction) -> str:
    """Check the version of the schema, and return the package name."""
    store = transaction.store
    store.header_of(transaction.query(HEADER))
    ((package,),) = transaction.query("SELECT package FROM _mesh_store")
    if not (isinstance(package, str) and contents.is_text(package)):
        raise store.corrupt("the package name is invalid")
    return package


def export_lines(snapshot: Transaction, writer: Writer, counts: dict[str, int]) -> Iterator[bytes]:
    """Yield the lines of an export, without the trailer. Raises `StoreError` or `InvalidExport`.

    `counts` has the result of `snapshot.count` for each table.
    """
    yield writer.header(Header(_package(snapshot), snapshot.last_message_id()))
    for table in TABLES:
        yield from writer.rows(table, snapshot.current_rows(table))
        if writer.counts[table.name] != counts[table.name]:
            raise StoreFailure(
                f"an index of {table.sql_name} in {snapshot.store.name} is damaged, so the export "
                "would lack rows. Run the SQL statement REINDEX, or restore a backup"
            )


def import_rows(
    store: SqlStore,
    header: Header,
    lines: Iterable[Line],
    progress: Callable[[int], None],
    before_commit: Callable[[], None],
) -> None:
    """Fill a missing or empty store. After an exception, no program can see any of the rows.

    `progress` receives the number of rows so far. Raises `StoreError` or `InvalidExport`.
    """
    store.package = header.package
    with closing(_transaction(store)) as transaction:
        transaction.begin_writing()
        # On distributed SQL, the store is always new.
        with nullcontext() if isinstance(store, DistributedStore) else _reusing(transaction):
            for batch in _batches(lines):
                _insert(transaction, batch)
                progress(batch[-1].number - 1)
                batch.clear()
        transaction.skip_message_ids(header.last_message_id)
        transaction.prepare_commit(TABLES)
        before_commit()
        transaction.commit()


@contextmanager
def _reusing(transaction: Transaction) -> Iterator[None]:
    """Lock and clear a store that programs may have opened. Afterwards, restore their leases."""
    store = transaction.store
    if not transaction.query(HEADER):
        raise StoreFailure(
            f"{store.name} has the tables of a store, but _mesh_store has no row, as in a copy "
            f"without data. An import creates the tables itself, so {_REMEDY}"
        )
    # The first check keeps the locks away from a store that is in use.
    _require_empty(transaction, store.package)
    transaction.exclude_writers()
    _require_empty(transaction, store.package)
    leases = _reset(transaction, store.package)
    yield
    for lease in leases:
        transaction.query(_MERGE_LEASE, *lease)
    transaction.query(STAMP_SHARDS)


def _require_empty(transaction: Transaction, package: str) -> None:
    name = transaction.store.name
    recorded = _package(transaction)
    for table in _DATA:
        if transaction.query(f"SELECT 1 FROM {table.sql_name} LIMIT 1"):
            raise StoreFailure(
                f"{name} already has data (in {table.sql_name}). An import neither merges nor "
                f"replaces data, so {_REMEDY}"
            )
    if transaction.store.version < SCHEMA_VERSION:
        raise StoreFailure(f"{name} was created by an older version of Mesh, so {_REMEDY}")
    if names := members(transaction):
        raise StoreFailure(
            f"{name} is in use ({', '.join(names)}). Stop all programs that use it. If they have "
            f"crashed, {_REMEDY}"
        )
    if recorded and package and recorded != package:
        raise StoreFailure(
            f"{name} belongs to the package {recorded!r}, but the export is from {package!r}. "
            f"To import it, {_REMEDY}"
        )


def _reset(transaction: Transaction, package: str) -> list[Row]:
    """Remove the traces of programs that have stored nothing, and return their leases."""
    leases = transaction.query(
        f"SELECT {CLAIMS.sql_columns} FROM _mesh_store_claims WHERE name LIKE 'lease:%'"
    )
    for name in ("claims", "schemas", "trims"):
        transaction.query(f"DELETE FROM _mesh_store_{name}")
    _withdraw_views(transaction)
    # A node that waits to join must not rely on anything that it has read.
    transaction.query(
        """UPDATE _mesh_store SET package = coalesce(nullif($1, ''), package),
        claims_version = claims_version + 1, schemas_version = schemas_version + 1,
        controls_version = controls_version + 1""",
        package,
    )
    return leases


def _batches(lines: Iterable[Line]) -> Iterator[list[Line]]:
    """Group the rows of each table. A damaged row is alone in its group."""
    batch: list[Line] = []
    size = 0
    for line in lines:
        if batch and (line.table is not batch[0].table or line.is_damaged):
            yield batch
            batch = []
            size = 0
        batch.append(line)
        size += line.size
        if size >= _BATCH_BYTES or line.is_damaged:
            yield batch
            batch = []
            size = 0
            del line
    if batch:
        yield batch


def _insert(transaction: Transaction, batch: list[Line]) -> None:
    first = batch[0]
    last = batch[-1]
    table: Table = first.table
    rows = [line.row for line in batch]
    if table is STATES:
        table = contents.STORED_STATES
        rows = list(map(contents.with_derived_columns, rows))
    try:
        if not first.is_damaged:
            transaction.insert(table, rows)
        elif not transaction.insert_damaged(table, rows[0]):
            raise InvalidExport(
                f"line {first.number}: the row has a damaged value, which "
                f"{transaction.store.name} cannot hold. Find it in the old store with `meshc store "
                "verify`, repair or remove it, and export again"
            )
    except StoreFailure as error:
        raise StoreFailure(f"lines {first.number} to {last.number}: {error}") from None


def _withdraw_views(transaction: Transaction) -> None:
    """Make all views incomplete, as `view_catalogue.withdraw` does. No member may exist."""
    dialect = transaction.store.view_dialect()
    relation = dialect.RELATION.format(name="entry.name")
    sql = f"SELECT name FROM _mesh_store_views AS entry WHERE {relation} = entry.id"
    for (name,) in transaction.query(sql):
        for statement in dialect.withdrawal(name):
            transaction.query(statement)
    transaction.query("UPDATE _mesh_store_views SET complete = 0, generation = generation + 1")
