"""The migrations that a database has seen: what `meshc migrate` does there.

A migration and the row that records it are one transaction. In it each statement still fails for
itself alone, and transactions that the migration makes are parts of it, as savepoints. What cannot
be done in a transaction, such as `CREATE INDEX CONCURRENTLY`, is done without one.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any, NamedTuple

from meshrt.process import Suspending
from meshrt.process import run as run_process
from meshrt.sql import execute as running
from meshrt.sql.fragment import parameter
from meshrt.sql.handle import Handle, Nested, give_back, message
from meshrt.sql.pool import open_pool
from meshrt.values import Err, Ok

if TYPE_CHECKING:
    from collections.abc import Callable, Generator, Sequence

    from meshrt.process import Process
    from meshrt.sql.database import Connection, Dialect
    from meshrt.sql.database import Pool as AnyPool
    from meshrt.sql.execute import Running
    from meshrt.sql.handle import Session
    from meshrt.sql.pool import Pool

    Work = Callable[[Process, Pool], Running]

_TIMEOUT = 5_000
_TABLE = (
    "CREATE TABLE IF NOT EXISTS _mesh_migrations "
    "(version BIGINT PRIMARY KEY, name TEXT NOT NULL, applied_at "
)
# Of all who migrate this database one at a time has it, until its transaction ends.
_LOCK = "SELECT pg_advisory_xact_lock(6095741)"
_SEEN = "SELECT version FROM _mesh_migrations WHERE version = $1"
_TIME = {
    "postgresql": "TIMESTAMPTZ NOT NULL DEFAULT now())",
    "sqlite": "TEXT NOT NULL DEFAULT CURRENT_TIMESTAMP)",
}


class Migration(NamedTuple):
    """`name` is what follows the version in the name of the file."""

    version: int
    name: str

    def __str__(self) -> str:
        return f"{self.version}_{self.name}"


class MigrationFailed(Exception):
    """The message says why; it is empty if the runtime has reported that already."""


def applied(url: str) -> list[Migration]:
    """The migrations that the database has seen, in order. Raises MigrationFailed."""

    def ask(me: Process, pool: Pool) -> Running:
        sql = "SELECT version, name FROM _mesh_migrations ORDER BY version"
        return (yield from pool.query(me, sql, ()))

    return [Migration(int(row.get("version")), row.get("name")) for row in _run(url, ask)]


def apply(url: str, migration: Migration, up: Callable[..., Any]) -> bool:
    """Call `up` and record the migration; False if another program has done so. Raises
    MigrationFailed."""
    values = (*parameter(str(migration.version)), ", ", *parameter(migration.name))
    record = ("INSERT INTO _mesh_migrations (version, name) VALUES (", *values, ")")
    return _run(url, _step(up, record, migration, applied=False)) is not None


def undo(url: str, migration: Migration, down: Callable[..., Any]) -> bool:
    """Call `down` and forget the migration; False if another program has done so. Raises
    MigrationFailed."""
    record = ("DELETE FROM _mesh_migrations WHERE version = ", *parameter(str(migration.version)))
    return _run(url, _step(down, record, migration, applied=True)) is not None


def _run(url: str, work: Work) -> Any:
    """Do something with a database in a process: the value of the `Ok` that it gives."""
    results: list[Any] = []

    def main(me: Process) -> Generator[Any, Any, None]:
        opened: Any = yield from open_pool(me, url, 1, 2, _TIMEOUT, patient=True)
        if opened.__class__ is Err:
            results.append(opened)
            return
        pool = opened._0
        result = yield from pool.execute(me, _TABLE + _TIME[pool.dialect], ())
        if result.__class__ is Err:
            # PostgreSQL fails where two make it at once, though it is made only if there is none.
            result = yield from pool.execute(me, _TABLE + _TIME[pool.dialect], ())
        if result.__class__ is not Err:
            result = yield from work(me, pool)
        results.append(result)
        pool.close()

    run_process(main)
    if not results:
        raise MigrationFailed
    if results[0].__class__ is Err:
        raise MigrationFailed(message(results[0]._0))
    return results[0]._0


def _step(
    function: Callable[..., Any], record: Any, migration: Migration, *, applied: bool
) -> Work:
    """Call a function of a migration, then run the statement that records it. `applied`: whether it
    was applied before. Another program that does the same is waited for, and then there is nothing
    to do."""

    def alone(me: Process, session: Session) -> Running:
        if session.dialect == "postgresql":
            yield from session.query(me, _LOCK, ())
        seen = yield from session.query(me, _SEEN, (str(migration.version),))
        if seen.__class__ is not Err and bool(seen._0) is not applied:  # type: ignore[attr-defined]
            return Ok(None)
        return (yield from step(me, _OneTransaction(session)))

    def step(me: Process, pool: AnyPool) -> Running:
        result = yield from _call(me, function, pool)
        return result if result.__class__ is Err else (yield from running.execute(me, pool, record))

    def work(me: Process, pool: Pool) -> Running:
        lent: Any = yield from pool.checkout(me)
        if lent.__class__ is Err:
            return lent
        session = lent._0.session
        if session.dialect == "sqlite":
            # To make a table anew is to drop the old one, which would take with it what refers to
            # its rows.
            yield from session.execute(me, "PRAGMA foreign_keys = OFF", ())
        inside = Suspending(lambda me, _: alone(me, session))
        result = yield from lent._0.transact(me, inside)
        yield from pool.checkin(me, lent._0)
        if result.__class__ is Err and _needs_no_transaction(result._0):
            return (yield from step(me, pool))
        return result

    return work


def _call(me: Process, function: Callable[..., Any], pool: Any) -> Running:
    if isinstance(function, Suspending):
        return (yield from function.generator(me, pool))
    return function(pool)


def _needs_no_transaction(error: str) -> bool:
    """Whether a statement was refused because it was in a transaction."""
    return error.startswith("25001\t") or "from within a transaction" in error


class _OneTransaction:
    """A pool for a migration: its only connection has the transaction open."""

    def __init__(self, session: Session) -> None:
        self._session = session
        self.dialect: Dialect = session.dialect

    def query(self, me: Process, sql: str, parameters: Sequence[str]) -> Running:
        return (yield from self._alone(me, self._session.query(me, sql, parameters)))

    def execute(self, me: Process, sql: str, parameters: Sequence[str]) -> Running:
        return (yield from self._alone(me, self._session.execute(me, sql, parameters)))

    def _alone(self, me: Process, statement: Running) -> Running:
        """Run a statement whose failure spoils nothing but itself."""
        nested = Nested(self._session)
        yield from nested.execute(me, "BEGIN", ())
        result = yield from statement
        failed = result.__class__ is Err
        yield from nested.execute(me, "ROLLBACK" if failed else "COMMIT", ())
        return result

    def checkout(self, me: Process) -> Running:
        return Ok(Handle(Nested(self._session), "PgConn"))
        yield

    def checkin(self, me: Process, connection: Connection) -> Running:
        yield from give_back(me, connection)

    def close(self) -> None:
        """Who has opened the connection closes it."""
