"""`Sqlite`: databases in files. Values are Strings; see `Sql` for NULL and bytes."""

from __future__ import annotations

from meshrt.library import mesh
from meshrt.sql.rows import sqlite_table
from meshrt.values import Err, Ok, Variant

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Generator
    from typing import Any

    from meshrt.process import Process
    from meshrt.sql.handle import Handle
    from meshrt.sql.sqlite.database import Database
    from meshrt.values.collections.list import List

__mesh_preemptible__ = True

# A program without processes has a `Database` for a connection, and calls it itself.


def open_now(path: str) -> Variant:
    """`Sqlite.open`."""
    from meshrt.sql.sqlite.database import open_database

    return open_database(path)


@mesh("Sqlite.open", "(String) -> Result<SqliteConn, String>", suspends=True, alone=open_now)
def open_(me: Process, path: str) -> Generator[Any, Any, Variant]:
    """Opens the database in a file, which is made if there is none. `":memory:"` is a new one that
    only this connection has. It is closed by `Sqlite.close`, or when nobody has the connection any
    more. Several processes may use one connection: statements run one after the other, and a
    transaction is everybody's, which is why servers use a `Pool`. Foreign keys are off, as SQLite
    has them.

    Example: Sqlite.query(Sqlite.open(":memory:")?, "SELECT 1 + 1 AS n", [])? == [%{"n" => "2"}]
    """
    from meshrt.sql.handle import Handle
    from meshrt.sql.sqlite.session import connect

    result: Any = yield from connect(me, path)
    return Ok(Handle(result._0, "SqliteConn")) if result.__class__ is Ok else result


def close_now(db: Database) -> None:
    """`Sqlite.close`."""
    db.close()


@mesh("Sqlite.close", "(SqliteConn) -> ()", suspends=True, alone=close_now)
def close(me: Process, db: Handle) -> Generator[Any, Any, None]:
    """Closes a connection; a transaction that is open is rolled back. To close it again is
    harmless.

    Example: Sqlite.close(Sqlite.open(":memory:")?) == ()
    """
    from meshrt.sql.handle import CLOSED

    session: Any = db.detach()
    if session is not CLOSED:
        yield from session.finish(me)


def execute_now(db: Database, sql: str, params: List) -> Variant:
    """`Sqlite.execute`."""
    return db.execute(sql, params.to_python())


@mesh(
    "Sqlite.execute",
    "(SqliteConn, String, List<String>) -> Result<Int, String>",
    suspends=True,
    alone=execute_now,
)
def execute(me: Process, db: Handle, sql: str, params: List) -> Generator[Any, Any, Variant]:
    """Runs one statement, with a parameter for each `?`, and returns the number of rows that it
    inserted, changed or deleted. The error is SQLite's message. Several statements are an `Err`.

    Example: Sqlite.execute(Sqlite.open(":memory:")?, "CREATE TABLE tea (name TEXT)", [])? == 0
    """
    return (yield from db.execute(me, sql, params.to_python()))


def query_now(db: Database, sql: str, params: List) -> Variant:
    """`Sqlite.query`."""
    found = db.select(sql, params.to_python())
    return Ok(sqlite_table(*found)) if isinstance(found, tuple) else found


@mesh(
    "Sqlite.query",
    "(SqliteConn, String, List<String>) -> Result<List<Map<String, String>>, String>",
    suspends=True,
    alone=query_now,
)
def query(me: Process, db: Handle, sql: str, params: List) -> Generator[Any, Any, Variant]:
    """Runs one statement, with a parameter for each `?`, and returns all rows, each as a map from
    column names to values. Parameters are TEXT, also where a number is compared
    with no column; write `CAST(? AS INTEGER)` there.

    Example: Sqlite.query(Sqlite.open(":memory:")?, "SELECT ? AS a", ["x"])? == [%{"a" => "x"}]
    """
    return (yield from db.query(me, sql, params.to_python()))


def begin_now(db: Database) -> Variant:
    """`Sqlite.begin`."""
    return _done(db.execute("BEGIN", ()))


@mesh("Sqlite.begin", "(SqliteConn) -> Result<(), String>", suspends=True, alone=begin_now)
def begin(me: Process, db: Handle) -> Generator[Any, Any, Variant]:
    """Begins a transaction: what follows on this connection counts when it is committed.

    Example: Sqlite.begin(Sqlite.open(":memory:")?) == Ok(())
    """
    return (yield from db.run(me, "BEGIN"))


def commit_now(db: Database) -> Variant:
    """`Sqlite.commit`."""
    return _done(db.execute("COMMIT", ()))


@mesh("Sqlite.commit", "(SqliteConn) -> Result<(), String>", suspends=True, alone=commit_now)
def commit(me: Process, db: Handle) -> Generator[Any, Any, Variant]:
    """Ends the transaction: all that was done in it is kept.

    Example: Sqlite.commit(Sqlite.open(":memory:")?)
        == Err("cannot commit - no transaction is active")
    """
    return (yield from db.run(me, "COMMIT"))


def rollback_now(db: Database) -> Variant:
    """`Sqlite.rollback`."""
    return _done(db.execute("ROLLBACK", ()))


@mesh("Sqlite.rollback", "(SqliteConn) -> Result<(), String>", suspends=True, alone=rollback_now)
def rollback(me: Process, db: Handle) -> Generator[Any, Any, Variant]:
    """Ends the transaction: nothing that was done in it is kept.

    Example: Sqlite.rollback(Sqlite.open(":memory:")?)
        == Err("cannot rollback - no transaction is active")
    """
    return (yield from db.run(me, "ROLLBACK"))


def _done(result: Variant) -> Variant:
    return result if result.__class__ is Err else Ok(None)
