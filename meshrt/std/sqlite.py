"""`Sqlite`: connections to SQLite databases. See `Sql` for the types of values."""

lazy from collections.abc import Generator
lazy from typing import Any

from meshrt.library.functions import mesh
from meshrt.sql.rows import table_of
from meshrt.values import Err, Ok, Variant
lazy from meshrt.process.api import Process
lazy from meshrt.sql.handle import CLOSED, Handle
lazy from meshrt.sql.shared_session import SharedSession
lazy from meshrt.sql.sqlite.database import Database, open_database
lazy from meshrt.sql.sqlite.session import connect
lazy from meshrt.values.collections.list import List

__mesh_preemptible__ = True

# In a program without processes, a connection is a `Database` that is called directly.


def open_now(path: str) -> Variant:
    """Run `Sqlite.open` in a program without processes."""
    return open_database(path)


@mesh("Sqlite.open", "(String) -> Result<SqliteConn, String>", suspends=True, blocking=open_now)
def open_(me: Process, path: str) -> Generator[Any, Any, Variant]:
    """Open a database file, creating it if necessary.

    The path `":memory:"` opens a private in-memory database. The connection closes on
    `Sqlite.close`, or when no process refers to it. Processes may share a connection. Its
    statements run one at a time, and wait up to 5 seconds for the transaction of another process.

    The connection enforces foreign keys, as a pool does. `INSERT OR REPLACE` and `DROP TABLE`
    delete rows, so they also run actions such as `ON DELETE CASCADE`. To turn that off, execute
    `PRAGMA foreign_keys = OFF` outside a transaction.

    Example: let db = Sqlite.open(":memory:")?
    """
    result: Any = yield from connect(me, path)
    return Ok(Handle(SharedSession(result._0), "SqliteConn")) if result.__class__ is Ok else result


def close_now(db: Database) -> None:
    """Run `Sqlite.close` in a program without processes."""
    db.close()


@mesh("Sqlite.close", "(SqliteConn) -> ()", suspends=True, blocking=close_now)
def close(me: Process, db: Handle) -> Generator[Any, Any]:
    """Close a connection and roll back any open transaction. Closing it again has no effect.

    Example: Sqlite.close(db)
    """
    session: Any = db.detach()
    if session is not CLOSED:
        yield from session.finish(me)


def execute_now(db: Database, sql: str, params: List) -> Variant:
    """Run `Sqlite.execute` in a program without processes."""
    return db.execute(sql, params.to_python())


@mesh(
    "Sqlite.execute",
    "(SqliteConn, String, List<String>) -> Result<Int, String>",
    suspends=True,
    blocking=execute_now,
    binds=(-1,),
)
def execute(me: Process, db: Handle, sql: str, params: List) -> Generator[Any, Any, Variant]:
    """Run one statement and return the number of rows inserted, updated or deleted.

    `params` provides a value for each `?`, of any type that `Sql.value` accepts. An `Err` contains
    SQLite's message. Multiple statements are an error, and so is a parameter that cannot be
    compared with its operand.

    A list must be the value of a column in `VALUES` or `SET`, the operand of `IS NULL`, or the
    first argument of `json`, `json_each`, `json_tree`, `json_array_length`, `json_extract`,
    `json_type` or `json_valid`. `json_each` returns a Decimal as text. It returns Bytes as
    hexadecimal text, so select `unhex(value)`, which needs SQLite 3.41.

    Mesh converts the items to the type of the column in `column IN (SELECT value FROM
    json_each(?))` and its `NOT IN` form. Elsewhere, `1` does not equal `'1'`, so pass items of the
    column's type.

    Example: Sqlite.execute(db, "CREATE TABLE teas (name TEXT)", [])?
    """
    return (yield from db.execute(me, sql, params.to_python()))


def query_now(db: Database, sql: str, params: List) -> Variant:
    """Run `Sqlite.query` in a program without processes."""
    table_or_error = db.select(sql, params.to_python())
    return Ok(table_of(*table_or_error)) if isinstance(table_or_error, tuple) else table_or_error


@mesh(
    "Sqlite.query",
    "(SqliteConn, String, List<String>) -> Result<List<Map<String, String>>, String>",
    suspends=True,
    blocking=query_now,
    binds=(-1,),
)
def query(me: Process, db: Handle, sql: str, params: List) -> Generator[Any, Any, Variant]:
    """Run one query and return all rows, each as a map from column names to strings.

    `params` provides a value for each `?`. Parameters and errors are the same as for
    `Sqlite.execute`.

    Example: Sqlite.query(db, "SELECT upper(?) AS name", ["tea"])  # => Ok([%{"name" => "TEA"}])
    """
    return (yield from db.query(me, sql, params.to_python()))


def begin_now(db: Database) -> Variant:
    """Run `Sqlite.begin` in a program without processes."""
    return _discard_value(db.execute("BEGIN", ()))


@mesh("Sqlite.begin", "(SqliteConn) -> Result<(), String>", suspends=True, blocking=begin_now)
def begin(me: Process, db: Handle) -> Generator[Any, Any, Variant]:
    """Begin a transaction of the calling process. It is rolled back if that process exits.

    Example: Sqlite.begin(db)?
    """
    return (yield from db.run(me, "BEGIN"))


def commit_now(db: Database) -> Variant:
    """Run `Sqlite.commit` in a program without processes."""
    return _discard_value(db.execute("COMMIT", ()))


@mesh("Sqlite.commit", "(SqliteConn) -> Result<(), String>", suspends=True, blocking=commit_now)
def commit(me: Process, db: Handle) -> Generator[Any, Any, Variant]:
    """Commit the current transaction.

    Example: Sqlite.commit(db)?
    """
    return (yield from db.run(me, "COMMIT"))


def rollback_now(db: Database) -> Variant:
    """Run `Sqlite.rollback` in a program without processes."""
    return _discard_value(db.execute("ROLLBACK", ()))


@mesh("Sqlite.rollback", "(SqliteConn) -> Result<(), String>", suspends=True, blocking=rollback_now)
def rollback(me: Process, db: Handle) -> Generator[Any, Any, Variant]:
    """Roll back the current transaction, discarding its changes.

    Example: Sqlite.rollback(db)?
    """
    return (yield from db.run(me, "ROLLBACK"))


def _discard_value(result: Variant) -> Variant:
    return result if result.__class__ is Err else Ok(None)
