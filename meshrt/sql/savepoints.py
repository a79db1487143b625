"""Transactions within a transaction."""

from __future__ import annotations

from typing import TYPE_CHECKING

from meshrt.sql.handle import Handle

if TYPE_CHECKING:
    from collections.abc import Sequence

    from meshrt.process import Process
    from meshrt.sql.database import Connection, Dialect
    from meshrt.sql.execute import Running
    from meshrt.sql.handle import Session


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

    def execute(self, me: Process, sql: str, parameters: Sequence[str]) -> Running:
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


def give_back(me: Process, connection: Connection) -> Running:
    """Take the session of a nested transaction away, and undo what is open of it."""
    session = connection.detach() if isinstance(connection, Handle) else None
    if session is not None and session.in_transaction:
        yield from session.execute(me, "ROLLBACK", ())
