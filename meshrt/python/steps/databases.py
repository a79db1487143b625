"""One interface for the connections of psycopg, SQLAlchemy, Django and `sqlite3`.

None of these libraries is imported here, because a program that has a connection has imported its
library. The methods are generators that serve blocking and async connections alike: they yield
only what an awaitable of the connection yields. `finish` and `finish_async` drive them.
"""

import re
import sys
from abc import ABC, abstractmethod
from collections.abc import Callable, Generator
from inspect import isawaitable
from types import coroutine
from typing import Any, Final, Protocol

from meshrt.python.conversion.convert import wrong
from meshrt.python.errors import InvalidTransaction, Mismatch

type Steps[T] = Generator[Any, Any, T]

SERVER_DIALECTS: Final = ("postgresql", "cockroachdb")
"""The values of `Database.dialect` with the SQL of PostgreSQL."""

_PLACEHOLDER: Final = re.compile(r"\$([0-9]+)")

_IS_OPEN: Final = (
    "the connection is already in a transaction. Move its statements into the function"
)
_HAS_AUTOCOMMIT: Final = "the connection has the isolation level AUTOCOMMIT. Use another level"


class Connection(Protocol):
    """A connection of psycopg 3, SQLAlchemy, Django or `sqlite3`, or a session of SQLAlchemy."""

    def commit(self) -> object: ...

    def rollback(self) -> object: ...


class Database(ABC):
    """A `Connection`. The methods raise the exceptions of its library."""

    def __init__(self, connection: Any) -> None:
        self._connection = connection

    @property
    @abstractmethod
    def dialect(self) -> str:
        """The kind of the database, such as "postgresql" or "sqlite"."""

    @abstractmethod
    def query(self, sql: str, *parameters: object) -> Steps[list[Any]]:
        """Run a statement with the parameters `$1`, `$2`, …, and return its rows."""

    @abstractmethod
    def transact[T](self, work: Callable[[], Steps[T]]) -> Steps[T]:
        """Call `work` in a new transaction, and commit unless it raises an exception.

        Raises `InvalidTransaction` if that would not be a transaction of its own.
        """

    def flush(self) -> Steps[None]:
        """Send the changes that the library has buffered."""
        yield from ()


class _Psycopg(Database):
    dialect = "postgresql"

    def query(self, sql: str, *parameters: object) -> Steps[list[Any]]:
        # The connection's own factories may use other placeholders, or return dictionaries.
        psycopg = sys.modules["psycopg"]
        is_async = isinstance(self._connection, psycopg.AsyncConnection)
        cursor = psycopg.AsyncCursor if is_async else psycopg.Cursor
        opened = cursor(self._connection, row_factory=psycopg.rows.tuple_row)
        return _fetch(opened, sql, "%s", parameters)

    def transact[T](self, work: Callable[[], Steps[T]]) -> Steps[T]:
        if self._connection.info.transaction_status.name in ("INTRANS", "INERROR"):
            raise InvalidTransaction(_IS_OPEN)
        return _within(self._connection.transaction(), work)


class _SqlAlchemy(Database):
    @property
    def _is_session(self) -> bool:
        return hasattr(self._connection, "get_bind")

    @property
    def dialect(self) -> str:
        bind = self._connection.get_bind() if self._is_session else self._connection
        return str(bind.dialect.name)

    def _connect(self) -> Steps[Any]:
        if self._is_session:
            return (yield from resolve(self._connection.connection()))
        return self._connection

    def query(self, sql: str, *parameters: object) -> Steps[list[Any]]:
        statement = sys.modules["sqlalchemy"].text(_PLACEHOLDER.sub(r":p\1", sql))
        values = {f"p{number}": value for number, value in enumerate(parameters, 1)}
        result = yield from resolve((yield from self._connect()).execute(statement, values))
        return [*result] if result.returns_rows else []

    def transact[T](self, work: Callable[[], Steps[T]]) -> Steps[T]:
        def checked() -> Steps[T]:
            connection = yield from self._connect()
            pooled = getattr(connection, "sync_connection", connection).connection
            if getattr(pooled.dbapi_connection, "autocommit", None) is True:
                raise InvalidTransaction(_HAS_AUTOCOMMIT)
            if self.dialect == "sqlite" and not pooled.driver_connection.in_transaction:
                # `sqlite3` begins late or never, depending on its `isolation_level`.
                yield from self.query("BEGIN")
            return (yield from work())

        if self._connection.in_transaction():
            raise InvalidTransaction(_IS_OPEN)
        return _within(self._connection.begin(), checked)

    def flush(self) -> Steps[None]:
        if self._is_session:
            yield from resolve(self._connection.flush())


class _Django(Database):
    @property
    def dialect(self) -> str:
        return str(self._connection.vendor)

    def query(self, sql: str, *parameters: object) -> Steps[list[Any]]:
        return _fetch(self._connection.cursor(), sql, "%s", parameters)

    def transact[T](self, work: Callable[[], Steps[T]]) -> Steps[T]:
        if self._connection.in_atomic_block or not self._connection.get_autocommit():
            raise InvalidTransaction(_IS_OPEN)
        return _within(sys.modules["django.db.transaction"].atomic(self._connection.alias), work)


class _Sqlite(Database):
    dialect = "sqlite"

    def query(self, sql: str, *parameters: object) -> Steps[list[Any]]:
        cursor = self._connection.cursor()
        cursor.row_factory = None
        return _fetch(cursor, sql, "?", parameters)

    def transact[T](self, work: Callable[[], Steps[T]]) -> Steps[T]:
        if self._connection.in_transaction:
            raise InvalidTransaction(_IS_OPEN)
        yield from self.query("BEGIN")
        try:
            result = yield from work()
            yield from self.query("COMMIT")
            return result
        finally:
            if self._connection.in_transaction:
                self._connection.execute("ROLLBACK")


# The module and the name of each supported class, its adapter, and whether it is async.
_CLASSES: Final[list[tuple[str, str, Callable[[Any], Database], bool]]] = [
    ("psycopg", "Connection", _Psycopg, False),
    ("psycopg", "AsyncConnection", _Psycopg, True),
    ("sqlalchemy.engine", "Connection", _SqlAlchemy, False),
    ("sqlalchemy.orm", "Session", _SqlAlchemy, False),
    ("sqlalchemy.orm", "scoped_session", lambda scoped: _SqlAlchemy(scoped()), False),
    ("sqlalchemy.ext.asyncio", "AsyncConnection", _SqlAlchemy, True),
    ("sqlalchemy.ext.asyncio", "AsyncSession", _SqlAlchemy, True),
    ("sqlalchemy.ext.asyncio", "async_scoped_session", lambda scoped: _SqlAlchemy(scoped()), True),
    ("django.db.backends.base.base", "BaseDatabaseWrapper", _Django, False),
    ("django.utils.connection", "ConnectionProxy", _Django, False),
    ("sqlite3", "Connection", _Sqlite, False),
]


def database_of(connection: object, *, is_async: bool, alternative: str) -> Database:
    """Return the adapter of a connection. Raises `Mismatch`.

    `alternative` is the function that takes the connections for which `is_async` is wrong.
    """
    for module, name, adapter, has_awaitables in _CLASSES:
        if isinstance(connection, getattr(sys.modules.get(module), name, ())):
            if has_awaitables != is_async:
                kind = "async" if has_awaitables else "not async"
                raise Mismatch(f"the connection is {kind}, so use {alternative}")
            return adapter(connection)
    wrong(connection, "a connection of psycopg 3, SQLAlchemy or Django, or a SQLAlchemy session")


def _fetch(cursor: Any, sql: str, mark: str, parameters: tuple[object, ...]) -> Steps[list[Any]]:
    """Run a statement on a cursor whose placeholder is `mark`, and close the cursor."""
    values = [parameters[int(number) - 1] for number in _PLACEHOLDER.findall(sql)]
    try:
        yield from resolve(cursor.execute(_PLACEHOLDER.sub(mark, sql), values))
        # In psycopg's pipeline mode, a cursor has no description until its rows are fetched.
        has_rows = "RETURNING" in sql or sql.lstrip().startswith("SELECT")
        return [*(yield from resolve(cursor.fetchall()))] if has_rows else []
    finally:
        yield from resolve(cursor.close())


def _within[T](manager: Any, work: Callable[[], Steps[T]]) -> Steps[T]:
    """Call `work` in a blocking or an async context manager."""

    async def run() -> T:
        async with manager:
            return await finish_async(work())

    result: T
    if hasattr(manager, "__aenter__"):
        result = yield from resolve(run())
    else:
        with manager:
            result = yield from work()
    return result


def resolve(value: Any) -> Steps[Any]:
    """Return `value`, or its result if it is an awaitable."""
    return (yield from value.__await__()) if isawaitable(value) else value


def finish[T](steps: Steps[T]) -> T:
    """Return the result of the operations on a blocking connection."""
    try:
        next(steps)
    except StopIteration as end:
        result: T = end.value
        return result
    raise AssertionError("a blocking connection has waited for an event loop")


@coroutine
def finish_async[T](steps: Steps[T]) -> Generator[Any, Any, T]:
    """Await the result of the operations on an async connection."""
    return (yield from steps)
