"""The interfaces of database connections and pools.

Statements use the placeholders `$1`, `$2` and so on in both dialects. Parameters and results are
strings, including those of `meshrt.values.sql_strings`. Generated code also passes an `int` or a
`float` as a parameter, which means the same as its `Typed` string.

All methods are generators that a process runs with `yield from`, so only that process
blocks. They return `Err(message)` on failure instead of raising.
"""

from typing import Any, Literal, Protocol
lazy from collections.abc import Generator, Sequence

lazy from meshrt.process.api import Process
lazy from meshrt.values import Variant

type Dialect = Literal["postgresql", "sqlite"]


class Connection(Protocol):
    """A connection that runs statements sequentially. Concurrent callers wait in a queue.

    A PostgreSQL server error has the form `SQLSTATE⇥constraint⇥table⇥column⇥message`. The
    columns of a violated key are separated by `, `. SQLite errors and client-side errors consist of
    only the message.
    """

    @property
    def dialect(self) -> Dialect: ...

    def query(
        self, me: Process, sql: str, parameters: Sequence[str]
    ) -> Generator[Any, Any, Variant]:
        """Return `Ok` with a `List` of the result rows, including those from `RETURNING`.

        Each row is a `Map` from column names to strings, in column order. NULL is
        `sql_strings.NULL`.
        """
        ...

    def execute(
        self, me: Process, sql: str, parameters: Sequence[str]
    ) -> Generator[Any, Any, Variant]:
        """Return `Ok` with the number of affected rows, which may be 0."""
        ...


class Session(Connection, Protocol):
    """A driver's connection, which runs statements sequentially."""

    @property
    def usable(self) -> bool:
        """Whether the connection is still believed to work."""
        ...

    @property
    def in_transaction(self) -> bool:
        """Whether a transaction is open, or may be open after the pending statements."""
        ...

    @property
    def is_aborted(self) -> bool:
        """Whether the current transaction has failed and can only be rolled back."""
        ...

    @property
    def has_timed_out(self) -> bool:
        """Whether a statement has failed because the server sent nothing for too long."""
        ...

    def test(self, me: Process, seconds: float) -> Generator[Any, Any, bool]:
        """Run a health check, and return whether the database responds within `seconds`.

        A late check is a pending statement for `in_transaction`, and the next call waits for it.
        """
        ...

    def reset(self) -> None:
        """Roll back any open transaction before the next statement runs."""
        ...

    def end(self) -> None:
        """Close the connection after the queued statements have run."""
        ...

    def close(self) -> None:
        """Close the connection immediately, if the driver supports that."""
        ...


class Pool(Connection, Protocol):
    """A connection pool. `query` and `execute` check out a connection for one statement."""

    def checkout(self, me: Process) -> Generator[Any, Any, Variant]:
        """Return `Ok` with a `Connection` for exclusive use until it is checked in.

        The connection is checked in automatically when the process exits.
        """
        ...

    def checkin(self, me: Process, connection: Connection) -> Generator[Any, Any]:
        """Return a connection to the pool, rolling back any open transaction."""
        ...
