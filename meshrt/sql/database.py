"""What a connection and a pool are to those who run statements.

Statements are texts with the placeholders `$1`, `$2` …, which both dialects know; parameters and
results are texts. All functions are generators that a process steps (`yield from`): only that
process waits. They give `Err(text)` for what fails, and raise nothing for it.
"""

from __future__ import annotations

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Generator, Sequence
    from typing import Any, Literal, Protocol

    from meshrt.process import Process
    from meshrt.values import Variant

    Dialect = Literal["postgresql", "sqlite"]

    class Connection(Protocol):
        """Runs one statement after the other: a second process that uses it waits for the first.

        An error of a PostgreSQL server is `SQLSTATE⇥constraint⇥table⇥column⇥message`, one of
        SQLite its message alone, as is what fails on this side."""

        @property
        def dialect(self) -> Dialect: ...

        def query(
            self, me: Process, sql: str, parameters: Sequence[str]
        ) -> Generator[Any, Any, Variant]:
            """`Ok` of a `List` of rows: each a `Map` from column names to texts, in the order of
            the columns; NULL is `sql_strings.NULL`. Also of what `RETURNING` gives."""
            ...

        def execute(
            self, me: Process, sql: str, parameters: Sequence[str]
        ) -> Generator[Any, Any, Variant]:
            """`Ok` of the number of rows that were changed; 0 of a statement that changes none."""
            ...

    class Pool(Connection, Protocol):
        """Connections that are lent. `query` and `execute` borrow one for a single statement."""

        def checkout(self, me: Process) -> Generator[Any, Any, Variant]:
            """`Ok` of a `Connection` that nobody else has until it is given back. It is given back
            too when the process that has it ends."""
            ...

        def checkin(self, me: Process, connection: Connection) -> Generator[Any, Any, None]:
            """Gives a connection back; a transaction that is open on it is rolled back."""
            ...
