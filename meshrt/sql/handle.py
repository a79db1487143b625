"""What a program has of a connection: `SqliteConn` and `PgConn`.

The connection itself is a session, which a pool may lend to one program part after the other. A
handle stands for it until it is closed or given back; from then on it is of no use to anybody.
"""

from __future__ import annotations

from typing import TYPE_CHECKING, Any, Final, Protocol

from meshrt.crash_report import report
from meshrt.process import Suspending
from meshrt.process.core.scheduler import Posted, ready
from meshrt.values import Err, Ok, Variant
from meshrt.values.preemption_marks import preemptible_in_callback

if TYPE_CHECKING:
    from collections.abc import Callable, Generator, Sequence

    from meshrt.process import Process
    from meshrt.sql.database import Connection, Dialect


class Session(Protocol):
    """A connection, which runs one statement after the other."""

    @property
    def dialect(self) -> Dialect: ...

    @property
    def usable(self) -> bool:
        """Whether the database may still answer."""
        ...

    @property
    def in_transaction(self) -> bool:
        """Whether a transaction is open, or may be when all that was asked for has been done."""
        ...

    @property
    def aborted(self) -> bool:
        """Whether there is a transaction that can only be rolled back."""
        ...

    def query(
        self, me: Process, sql: str, parameters: Sequence[str]
    ) -> Generator[Any, Any, Variant]:
        """As `Connection.query`."""
        ...

    def execute(
        self, me: Process, sql: str, parameters: Sequence[str]
    ) -> Generator[Any, Any, Variant]:
        """As `Connection.execute`."""
        ...

    def test(self, me: Process, seconds: float) -> Generator[Any, Any, bool]:
        """Whether the database answers within so many seconds."""
        ...

    def reset(self) -> None:
        """Roll back what is open, before the next statement."""
        ...

    def end(self) -> None:
        """Close the connection when the statements that wait have run."""
        ...

    def close(self) -> None:
        """Close the connection now, if that is possible."""
        ...


class _Closed:
    """The session of a handle that has none any more."""

    dialect: Dialect = "sqlite"
    usable = in_transaction = aborted = False

    def query(
        self, _me: Process, _sql: str, _parameters: Sequence[str]
    ) -> Generator[Any, Any, Variant]:
        return Err("connection is closed")
        yield

    execute = query

    def test(self, _me: Process, _seconds: float) -> Generator[Any, Any, bool]:
        return False
        yield

    def reset(self) -> None:
        """There is nothing to roll back."""

    def end(self) -> None:
        """It has ended."""

    close = end


CLOSED: Final = _Closed()


def defer_close(
    close: Callable[[], None],
    ready: Callable[[Posted], None] = ready,
    posted: type[Posted] = Posted,
) -> None:
    """Close in the dispatcher's turn what Python has collected: that may be in another thread, and
    in the middle of anything. When the interpreter ends, a module has no other names than
    arguments."""
    ready(posted(close))


class Handle:
    """A connection as programs have it. When nobody has it any more, it is closed."""

    __slots__ = ("__weakref__", "_name", "_transacting", "session")

    session: Session

    def __init__(self, session: Session, name: str) -> None:
        self.session = session
        self._name = name
        self._transacting: set[Process] = set()

    def __str__(self) -> str:
        return self._name

    def __del__(self, defer_close: Callable[[Callable[[], None]], None] = defer_close) -> None:
        defer_close(self.close)

    @property
    def dialect(self) -> Dialect:
        return self.session.dialect

    def query(
        self, me: Process, sql: str, parameters: Sequence[str]
    ) -> Generator[Any, Any, Variant]:
        """As `Connection.query`."""
        return self.session.query(me, sql, parameters)

    def execute(
        self, me: Process, sql: str, parameters: Sequence[str]
    ) -> Generator[Any, Any, Variant]:
        """As `Connection.execute`."""
        return self.session.execute(me, sql, parameters)

    def run(self, me: Process, sql: str) -> Generator[Any, Any, Variant]:
        """Run BEGIN, COMMIT or ROLLBACK. Return `Ok(())` or `Err`."""
        # PostgreSQL answers the COMMIT of an aborted transaction with a rollback, and no error.
        lost = sql == "COMMIT" and self.session.aborted
        result = yield from self.session.execute(me, "ROLLBACK" if lost else sql, ())
        if lost:
            return Err("current transaction is aborted, and has been rolled back")
        return Err(message(result._0)) if isinstance(result, Err) else Ok(None)

    @preemptible_in_callback
    def transact(self, me: Process, function: Callable[..., Any]) -> Generator[Any, Any, Variant]:
        """What `function(self)` gives, within a transaction: `Ok` commits it, `Err` and a panic
        roll it back, as does the end of the process."""
        if me in self._transacting:
            # PostgreSQL would only warn, and commit the outer one with the inner.
            return Err("BEGIN: cannot start a transaction within a transaction")
        session = self.session
        begun = yield from session.execute(me, "BEGIN", ())
        if isinstance(begun, Err):
            return Err(f"BEGIN: {message(begun._0)}")
        ended = False
        self._transacting.add(me)
        try:
            result = yield from _call(me, function, self)
            if not isinstance(result, Err):
                failure = yield from _commit(me, session)
                ended = failure is None
                result = failure or result
            if not ended:
                yield from session.execute(me, "ROLLBACK", ())
                ended = True
            return result
        finally:
            self._transacting.discard(me)
            if not ended:
                session.reset()

    def checkout(self, _me: Process) -> Generator[Any, Any, Variant]:
        """As `Pool.checkout`: this connection, on which transactions are parts of the one that is
        open."""
        session = Nested(self.session) if self.session.in_transaction else self.session
        return Ok(Handle(session, self._name))
        yield

    def checkin(self, me: Process, connection: Handle) -> Generator[Any, Any, None]:
        """As `Pool.checkin`."""
        yield from give_back(me, connection)

    def close(self) -> None:
        """Close the connection. To do it again is harmless."""
        self.detach().end()

    def detach(self) -> Session:
        """Take the session away: for this handle, the connection is closed."""
        session, self.session = self.session, CLOSED
        return session


@preemptible_in_callback
def _call(
    me: Process, function: Callable[..., Any], connection: Handle
) -> Generator[Any, Any, Variant]:
    """What a function of the program gives; a panic in it is reported."""
    try:
        if isinstance(function, Suspending):
            result = yield from function.generator(me, connection)
        else:
            result = function(connection)
        return result  # type: ignore[no-any-return]
    except Exception as failure:
        report(failure)
        return Err("transaction aborted: panic in callback")


def _commit(me: Process, session: Session) -> Generator[Any, Any, Err | None]:
    """End the transaction; why it could not be done."""
    if session.aborted:
        # The server would roll it back, and not call that an error.
        return Err("COMMIT: current transaction is aborted")
    result = yield from session.execute(me, "COMMIT", ())
    return Err(f"COMMIT: {message(result._0)}") if isinstance(result, Err) else None


def message(error: str) -> str:
    """The message of an error that may have the five fields of a PostgreSQL server's."""
    return error.split("\t", 4)[-1]


class Nested:
    """A session whose transactions are savepoints of the one that is open."""

    _STATEMENTS = {  # noqa: RUF012
        "BEGIN": "SAVEPOINT nested",
        "COMMIT": "RELEASE SAVEPOINT nested",
        "ROLLBACK": "ROLLBACK TO SAVEPOINT nested",
    }

    def __init__(self, session: Session) -> None:
        self._session = session
        self.in_transaction = False
        self.dialect: Dialect = session.dialect
        self.query = session.query
        self.test = session.test
        self.reset = session.reset

    @property
    def usable(self) -> bool:
        return self._session.usable

    @property
    def aborted(self) -> bool:
        return self._session.aborted

    def execute(
        self, me: Process, sql: str, parameters: Sequence[str]
    ) -> Generator[Any, Any, Variant]:
        if sql in self._STATEMENTS:
            self.in_transaction = sql == "BEGIN"
        result = yield from self._session.execute(me, self._STATEMENTS.get(sql, sql), parameters)
        if sql == "ROLLBACK":
            # The savepoint is still there, and would be taken for that of the transaction around
            # it.
            yield from self._session.execute(me, self._STATEMENTS["COMMIT"], ())
        return result

    def end(self) -> None:
        """The connection stays open."""

    close = end


def give_back(me: Process, connection: Connection) -> Generator[Any, Any, None]:
    """Take the session of a nested transaction away, and undo what is open of it."""
    session = connection.detach() if isinstance(connection, Handle) else None
    if session is not None and session.in_transaction:
        yield from session.execute(me, "ROLLBACK", ())
