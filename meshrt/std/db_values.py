"""`execute_values` and `query_values` of `Sqlite`, `Pg` and `Pool`, which use `DbValue`."""

lazy from collections.abc import Generator
lazy from typing import Any

from meshrt.library.functions import mesh
from meshrt.std import pg, sqlite
from meshrt.std import pool as pools
from meshrt.values import List, Map, Ok, Variant
from meshrt.values.db_value import Binary, Null, Text
from meshrt.values.sql_strings import NULL, Blob
lazy from meshrt.process.api import Process
lazy from meshrt.sql.handle import Handle
lazy from meshrt.sql.pool import Pool
lazy from meshrt.sql.sqlite.database import Database

__mesh_preemptible__ = True

type _Running = Generator[Any, Any, Variant]

_COUNT = "String, List<DbValue>) -> Result<Int, String>"
_ROWS = "String, List<DbValue>) -> Result<List<Map<String, DbValue>>, String>"


def _parameter(value: Variant) -> str:
    if isinstance(value, Text):
        # The String may come from a row, where it stood for NULL or for binary data.
        return str(value._0)
    return Blob(value._0) if isinstance(value, Binary) else NULL


def _parameters(values: List) -> List:
    return List.adopt([_parameter(value) for value in values])


def _value(column: str) -> Variant:
    if column is NULL:
        return Null
    return Binary(column.data) if isinstance(column, Blob) else Text(str(column))


def _row(row: Map) -> Map:
    return Map.from_pairs([(name, _value(column)) for name, column in row.pairs()])


def _rows(result: Variant) -> Variant:
    return Ok(List.adopt([_row(row) for row in result._0])) if isinstance(result, Ok) else result


def sqlite_execute_now(db: Database, sql: str, params: List) -> Variant:
    """Run `Sqlite.execute_values` in a program without processes."""
    return sqlite.execute_now(db, sql, _parameters(params))


@mesh("Sqlite.execute_values", f"(SqliteConn, {_COUNT}", suspends=True, blocking=sqlite_execute_now)
def sqlite_execute(me: Process, db: Handle, sql: str, params: List) -> _Running:
    """Run a statement like `Sqlite.execute`, with `Text`, `Binary` or `Null` for each parameter.

    `Sqlite.execute` takes Strings, Bytes and Options directly.

    Example: Sqlite.execute_values(db, "SELECT ?, ?", [Text("tea"), Null])?
    """
    return (yield from sqlite.execute(me, db, sql, _parameters(params)))


def sqlite_query_now(db: Database, sql: str, params: List) -> Variant:
    """Run `Sqlite.query_values` in a program without processes."""
    return _rows(sqlite.query_now(db, sql, _parameters(params)))


@mesh("Sqlite.query_values", f"(SqliteConn, {_ROWS}", suspends=True, blocking=sqlite_query_now)
def sqlite_query(me: Process, db: Handle, sql: str, params: List) -> _Running:
    """Run a query like `Sqlite.query`, with a `DbValue` for each parameter and each column.

    A BLOB is read as `Binary`, NULL as `Null`, and any other value as `Text`. Where no type is
    expected, `Text` and `Binary` belong to `Frame`, so write `DbValue.Text`.

    Example: Sqlite.query_values(db, "SELECT ? AS a, 7 AS b", [Null])
             # => Ok([%{"a" => Null, "b" => Text("7")}])
    """
    return _rows((yield from sqlite.query(me, db, sql, _parameters(params))))


@mesh("Pg.execute_values", f"(PgConn, {_COUNT}", suspends=True)
def pg_execute(me: Process, conn: Handle, sql: str, params: List) -> _Running:
    """Run a statement like `Pg.execute`, with `Text`, `Binary` or `Null` for each parameter.

    `Pg.execute` takes Strings, Bytes and Options directly.

    Example: Pg.execute_values(conn, "DELETE FROM beds WHERE crop = $1", [Text("leek")])  # => Ok(1)
    """
    return (yield from pg.execute(me, conn, sql, _parameters(params)))


@mesh("Pg.query_values", f"(PgConn, {_ROWS}", suspends=True)
def pg_query(me: Process, conn: Handle, sql: str, params: List) -> _Running:
    """Run a query like `Pg.query`, with a `DbValue` for each parameter and each column.

    A `bytea` is read as `Binary`, NULL as `Null`, and any other value as `Text`. Where no type is
    expected, `Text` and `Binary` belong to `Frame`, so write `DbValue.Text`.

    Example: Pg.query_values(conn, "SELECT crop FROM beds WHERE id = $1", [Text("1")])
             # => Ok([%{"crop" => Text("leek")}])
    """
    return _rows((yield from pg.query(me, conn, sql, _parameters(params))))


@mesh("Pool.execute_values", f"(PoolHandle, {_COUNT}", suspends=True)
def pool_execute(me: Process, pool: Pool, sql: str, params: List) -> _Running:
    """Run a statement like `Pg.execute_values`, on a connection from the pool.

    Example: Pool.execute_values(pool, "UPDATE beds SET width = $1", [Null])  # => Ok(2)
    """
    return (yield from pools.execute(me, pool, sql, _parameters(params)))


@mesh("Pool.query_values", f"(PoolHandle, {_ROWS}", suspends=True)
def pool_query(me: Process, pool: Pool, sql: str, params: List) -> _Running:
    """Run a query like `Pg.query_values`, on a connection from the pool.

    Example: Pool.query_values(pool, "SELECT crop FROM beds WHERE id = $1", [Text("1")])
             # => Ok([%{"crop" => Text("leek")}])
    """
    return _rows((yield from pools.query(me, pool, sql, _parameters(params))))
