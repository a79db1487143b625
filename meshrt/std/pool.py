"""`Pool`: database connections that processes borrow from one another."""

from __future__ import annotations

from meshrt.library import mesh
from meshrt.values.preemption_marks import preemptible_in_callback

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Callable, Generator
    from typing import Any

    from meshrt.process import Process
    from meshrt.sql.handle import Handle
    from meshrt.sql.pool import Pool
    from meshrt.values import Variant
    from meshrt.values.collections.list import List


@mesh("Pool.open", "(String, Int, Int, Int) -> Result<PoolHandle, String>", suspends=True)
def open_(
    me: Process, url: str, min: int, max: int, timeout_ms: int
) -> Generator[Any, Any, Variant]:
    """Makes a pool of at least `min` connections, which are opened now, and at most `max`. Who
    finds none free waits for `timeout_ms` milliseconds at most. The URL is that of a PostgreSQL
    database, as for `Pg.connect`, or `sqlite:` and the path of a file; `sqlite::memory:` has one
    connection.

    Example: Pool.query(Pool.open("sqlite::memory:", 1, 1, 1000)?, "SELECT 1 AS n", [])?
        == [%{"n" => "1"}]
    """
    from meshrt.sql.pool import open_pool

    return (yield from open_pool(me, url, min, max, timeout_ms))


@mesh("Pool.close", "(PoolHandle) -> ()", process=True)
def close(pool: Pool) -> None:
    """Closes a pool: connections that are lent are closed when they come back.

    Example: Pool.close(pool()?) == ()
    """
    pool.close()


@mesh("Pool.checkout", "(PoolHandle) -> Result<PgConn, String>", suspends=True)
def checkout(me: Process, pool: Pool) -> Generator[Any, Any, Variant]:
    """Borrows a connection, for the functions of `Pg`. It goes back by `Pool.checkin`, or when the
    process ends.

    Example: Pg.query(Pool.checkout(pool()?)?, "SELECT 1 AS n", [])? == [%{"n" => "1"}]
    """
    return (yield from pool.checkout(me))


@mesh("Pool.checkin", "(PoolHandle, PgConn) -> ()", suspends=True)
def checkin(me: Process, pool: Pool, conn: Handle) -> Generator[Any, Any, None]:
    """Gives a connection back; a transaction that is open is rolled back. To do it again is
    harmless.

    Example: Pool.checkin(pool()?, db()?) == ()
    """
    yield from pool.checkin(me, conn)


@mesh("Pool.execute", "(PoolHandle, String, List<String>) -> Result<Int, String>", suspends=True)
def execute(me: Process, pool: Pool, sql: str, params: List) -> Generator[Any, Any, Variant]:
    """`Pg.execute` on a connection that is borrowed for it.

    Example: Pool.execute(pool()?, "CREATE TABLE tea (name TEXT)", [])? == 0
    """
    return (yield from pool.execute(me, sql, params.to_python()))


@mesh(
    "Pool.query",
    "(PoolHandle, String, List<String>) -> Result<List<Map<String, String>>, String>",
    suspends=True,
)
def query(me: Process, pool: Pool, sql: str, params: List) -> Generator[Any, Any, Variant]:
    """`Pg.query` on a connection that is borrowed for it.

    Example: Pool.query(pool()?, "SELECT $1 AS tea", ["green"])? == [%{"tea" => "green"}]
    """
    return (yield from pool.query(me, sql, params.to_python()))


@mesh(
    "Pool.query_as",
    "(PoolHandle, String, List<String>, (Map<String, String>) -> Result<T, String>)"
    " -> Result<List<Result<T, String>>, String>",
    suspends=True,
)
@preemptible_in_callback
def query_as(
    me: Process, pool: Pool, sql: str, params: List, from_row: Callable[..., Any]
) -> Generator[Any, Any, Variant]:
    """`Pg.query_as` on a connection that is borrowed for it.

    Example: Pool.query_as(pool()?, "SELECT 1 AS n", [], fn row -> Ok(Map.get(row, "n")) end)?
        == [Ok("1")]
    """
    from meshrt.sql.rows import converted

    return converted((yield from pool.query(me, sql, params.to_python())), from_row)
