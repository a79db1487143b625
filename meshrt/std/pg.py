"""`Pg`: connections to PostgreSQL servers. See `Sql` for the types of values."""

lazy from collections.abc import Callable, Generator
lazy from typing import Any

from meshrt.library.functions import mesh
from meshrt.values import Ok, Variant
from meshrt.values.preemption_marks import preemptible_in_callback
lazy from meshrt.process.api import Pid, Process
lazy from meshrt.sql.handle import Handle
lazy from meshrt.sql.postgres.lazy_open import open_session
lazy from meshrt.sql.postgres.listener import start_listener
lazy from meshrt.sql.rows import convert_rows
lazy from meshrt.sql.shared_session import SharedSession
lazy from meshrt.values.collections.list import List


@mesh("Pg.connect", "(String) -> Result<PgConn, String>", suspends=True)
def connect(me: Process, url: str) -> Generator[Any, Any, Variant]:
    """Connect to a database.

    `url` is a connection string as for `psql`: either
    `postgres://user:password@host:port/database?option=value` or `host=db dbname=shop`. The `PG*`
    environment variables, the service file and the password file supply the rest. Use
    `sslmode=verify-full` to require TLS and to verify the server. Processes may share the
    connection. Its statements run one at a time, and wait up to 5 seconds for the transaction of
    another process. It closes on `Pg.close`, or when no process refers to it. An `Err` never
    contains the password.

    The connection sends a TCP keepalive after 60 idle seconds, so that routers do not drop it. The
    option `keepalives_idle` changes that time.

    Example: let conn = Pg.connect("postgres://ada@localhost/shop")?
    """
    result: Any = yield from open_session(me, url)
    return Ok(Handle(SharedSession(result._0), "PgConn")) if result.__class__ is Ok else result


@mesh("Pg.close", "(PgConn) -> ()", process=True)
def close(conn: Handle) -> None:
    """Close a connection and roll back any open transaction. Closing it again has no effect.

    Example: Pg.close(conn)
    """
    conn.close()


@mesh(
    "Pg.execute",
    "(PgConn, String, List<String>) -> Result<Int, String>",
    suspends=True,
    binds=(-1,),
)
def execute(me: Process, conn: Handle, sql: str, params: List) -> Generator[Any, Any, Variant]:
    """Run one statement and return the number of rows inserted, updated or deleted.

    `params` provides the values for `$1`, `$2` and so on, of any type that `Sql.value` accepts. A
    server error is an `Err` with five tab-separated fields: SQLSTATE, constraint, table, column and
    message.

    A list of Strings or DateTimes takes its type from the statement, so it can hold UUIDs or the
    labels of an enum. That type must be an array, so pass `Json.encode(list)` for `json` and
    `jsonb`. Any other list has the type of its literal, such as `integer[]` for small Ints. Add a
    cast where the server needs another type, as in `ids @> $1::bigint[]`.

    Example: Pg.execute(conn, "DELETE FROM beds WHERE crop = $1", ["leek"])  # => Ok(1)
    """
    return (yield from conn.execute(me, sql, params.to_python()))


@mesh(
    "Pg.query",
    "(PgConn, String, List<String>) -> Result<List<Map<String, String>>, String>",
    suspends=True,
    binds=(-1,),
)
def query(me: Process, conn: Handle, sql: str, params: List) -> Generator[Any, Any, Variant]:
    """Run one query and return all rows, each as a map from column names to strings.

    `params` provides the values for `$1`, `$2` and so on. Errors are the same as for `Pg.execute`.

    Example: Pg.query(conn, "SELECT crop FROM beds WHERE id = $1", [1])
             # => Ok([%{"crop" => "leek"}])
    """
    return (yield from conn.query(me, sql, params.to_python()))


@mesh(
    "Pg.query_as",
    "(PgConn, String, List<String>, (Map<String, String>) -> Result<T, String>)"
    " -> Result<List<Result<T, String>>, String>",
    suspends=True,
    binds=(-2,),
)
@preemptible_in_callback
def query_as(
    me: Process, conn: Handle, sql: str, params: List, from_row: Callable[..., Any]
) -> Generator[Any, Any, Variant]:
    """Run a query like `Pg.query`, and convert each row with `from_row`.

    This is usually the `from_row` function of a type that derives Row. A row that cannot be
    converted becomes an `Err` in the list.

    Example: Pg.query_as(conn, "SELECT * FROM beds", [], fn row -> Ok(row.get("crop")) end)?
             # => [Ok("leek"), Ok("kale")]
    """
    return convert_rows((yield from conn.query(me, sql, params.to_python())), from_row)


@mesh(
    "Pg.listen",
    "(String, List<String>, Pid<T>, (Result<(String, String), String>) -> T)"
    " -> Result<Pid<()>, String>",
    suspends=True,
)
def listen(
    me: Process, url: str, channels: List, receiver: Pid, to_message: Callable[..., Any]
) -> Generator[Any, Any, Variant]:
    """Subscribe `receiver` to the notifications on `channels`, over a dedicated connection to
    `url`.

    For each notification, the receiver gets `to_message(Ok((channel, payload)))`. If the connection
    is lost, it gets `to_message(Err(reason))`, and the subscription stops. Returns the listener
    process, which is linked to the receiver and exits with it. Returns `Err` if notifications
    cannot arrive, for example through a connection pooler in transaction mode.

    Example: let listener = Pg.listen("postgres://localhost/shop", ["orders"], self(), Notice)?
    """
    return (yield from start_listener(me, url, channels.to_python(), receiver, to_message))


@mesh("Pg.unlisten", "(Pid<()>) -> ()", process=True)
def unlisten(listener: Pid) -> None:
    """Stop a listener that `Pg.listen` returned, and close its connection.

    Notifications that arrived before are still delivered. It does nothing if the listener has
    exited.

    Example: Pg.unlisten(listener)
    """
    listener.send(None)


@mesh("Pg.begin", "(PgConn) -> Result<(), String>", suspends=True)
def begin(me: Process, conn: Handle) -> Generator[Any, Any, Variant]:
    """Begin a transaction on the connection.

    Example: Pg.begin(conn)?
    """
    return (yield from conn.run(me, "BEGIN"))


@mesh("Pg.commit", "(PgConn) -> Result<(), String>", suspends=True)
def commit(me: Process, conn: Handle) -> Generator[Any, Any, Variant]:
    """Commit the transaction.

    If a statement in it has failed, PostgreSQL can only roll it back, and the result is an `Err`.

    Example: Pg.commit(conn)?
    """
    return (yield from conn.run(me, "COMMIT"))


@mesh("Pg.rollback", "(PgConn) -> Result<(), String>", suspends=True)
def rollback(me: Process, conn: Handle) -> Generator[Any, Any, Variant]:
    """Roll back the current transaction, discarding its changes.

    Example: Pg.rollback(conn)?
    """
    return (yield from conn.run(me, "ROLLBACK"))


@mesh(
    "Pg.transaction",
    "(PgConn, (PgConn) -> Result<T, String>) -> Result<T, String>",
    suspends=True,
)
@preemptible_in_callback
def transaction(
    me: Process, conn: Handle, body: Callable[..., Any]
) -> Generator[Any, Any, Variant]:
    """Run `body` in a transaction and return its result.

    The transaction commits if `body` returns `Ok`, and rolls back if it returns `Err` or panics.
    After a panic, the result is `Err("transaction aborted: panic in callback")`.

    Example: Pg.transaction(conn, fn tx -> Pg.execute(tx, "DELETE FROM beds", []) end)  # => Ok(2)
    """
    return (yield from conn.transact(me, body))
