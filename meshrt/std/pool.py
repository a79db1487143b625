"""`Pool`: database connection pools for PostgreSQL and SQLite."""

lazy from collections.abc import Callable, Generator
lazy from typing import Any

from meshrt.library.functions import mesh
from meshrt.values.preemption_marks import preemptible_in_callback
lazy from meshrt.process.api import Process
lazy from meshrt.sql.handle import Handle
lazy from meshrt.sql.pool import Pool, open_pool
lazy from meshrt.sql.rows import convert_rows
lazy from meshrt.values import Variant
lazy from meshrt.values.collections.list import List


@mesh("Pool.open", "(String, Int, Int, Int) -> Result<PoolHandle, String>", suspends=True)
def open_(
    me: Process, url: str, min: int, max: int, timeout_ms: int
) -> Generator[Any, Any, Variant]:
    """Open a pool of `min` to `max` connections.

    The first `min` are opened immediately. When all connections are in use, a caller waits for at
    most `timeout_ms` milliseconds. `url` is a PostgreSQL URL as for `Pg.connect`, or `sqlite:`
    followed by a file path. A `sqlite::memory:` pool has a single connection.

    A connection that has been idle for 5 seconds gets a health check before use. If the server has
    not answered after one second, or after a quarter of the timeout if that is shorter, the pool
    opens a replacement. If the check is still unanswered then, it also closes the connections that
    have been idle for longer. If no replacement opens, the pool waits for the check until the
    timeout, so a slow server keeps its connections.

    Example: let pool = Pool.open("sqlite::memory:", 1, 1, 1000)?
    """
    return (yield from open_pool(me, url, min, max, timeout_ms))


@mesh("Pool.close", "(PoolHandle) -> ()", process=True)
def close(pool: Pool) -> None:
    """Close a pool. Connections that are checked out are closed when they are returned.

    Example: Pool.close(pool)
    """
    pool.close()


@mesh("Pool.checkout", "(PoolHandle) -> Result<PgConn, String>", suspends=True)
def checkout(me: Process, pool: Pool) -> Generator[Any, Any, Variant]:
    """Check out a connection for use with the `Pg` functions.

    It returns to the pool on `Pool.checkin`, or when the calling process exits.

    Example: let conn = Pool.checkout(pool)?
    """
    return (yield from pool.checkout(me))


@mesh("Pool.checkin", "(PoolHandle, PgConn) -> ()", suspends=True)
def checkin(me: Process, pool: Pool, conn: Handle) -> Generator[Any, Any]:
    """Return a connection to the pool, rolling back any open transaction.

    Returning it again has no effect.

    Example: Pool.checkin(pool, conn)
    """
    yield from pool.checkin(me, conn)


@mesh(
    "Pool.execute",
    "(PoolHandle, String, List<String>) -> Result<Int, String>",
    suspends=True,
    binds=(-1,),
)
def execute(me: Process, pool: Pool, sql: str, params: List) -> Generator[Any, Any, Variant]:
    """Run a statement like `Pg.execute`, on a connection from the pool.

    Example: Pool.execute(pool, "DELETE FROM beds WHERE crop = $1", ["leek"])  # => Ok(1)
    """
    return (yield from pool.execute(me, sql, params.to_python()))


@mesh(
    "Pool.query",
    "(PoolHandle, String, List<String>) -> Result<List<Map<String, String>>, String>",
    suspends=True,
    binds=(-1,),
)
def query(me: Process, pool: Pool, sql: str, params: List) -> Generator[Any, Any, Variant]:
    """Run a query like `Pg.query`, on a connection from the pool.

    Example: Pool.query(pool, "SELECT crop FROM beds WHERE id = $1", [1])
             # => Ok([%{"crop" => "leek"}])
    """
    return (yield from pool.query(me, sql, params.to_python()))


@mesh(
    "Pool.query_as",
    "(PoolHandle, String, List<String>, (Map<String, String>) -> Result<T, String>)"
    " -> Result<List<Result<T, String>>, String>",
    suspends=True,
    binds=(-2,),
)
@preemptible_in_callback
def query_as(
    me: Process, pool: Pool, sql: str, params: List, from_row: Callable[..., Any]
) -> Generator[Any, Any, Variant]:
    """Run a query and convert its rows like `Pg.query_as`, on a connection from the pool.

    Example: Pool.query_as(pool, "SELECT * FROM beds", [], fn row -> Ok(row.get("crop")) end)?
             # => [Ok("leek"), Ok("kale")]
    """
    return convert_rows((yield from pool.query(me, sql, params.to_python())), from_row)
