"""Isolation of the transactions on a connection that processes can share.

A transaction belongs to the process that began it. A statement of another process would otherwise
become part of it, and be rolled back after it has returned `Ok`. The same applies to the next
handler of a key that has survived a panic, so such a panic rolls the transaction back.
"""

import re
from time import monotonic
from typing import Any, Final
lazy from collections.abc import Generator, Sequence

from meshrt.process.api import scheduler
from meshrt.process.core.key_role import key_role
from meshrt.process.core.reason import NORMAL
from meshrt.sql.handle import CLOSED
from meshrt.sql.wait_queue import WaitQueue
from meshrt.values import Err, Variant
from meshrt.values.preemption_marks import preemptible_in_callback
lazy from meshrt.process.api import Process
lazy from meshrt.sql.database import Dialect, Session
lazy from meshrt.system import log

# Any statement can follow a comment.
_MAY_BEGIN: Final = re.compile(r"[\s;]*(?:begin|start|savepoint|--|/\*)", re.IGNORECASE)

_WAIT_SECONDS: Final = 5.0
"""The wait for another process's transaction on a shared connection of `Pg.connect` or
`Sqlite.open`.

Limit (databases, seconds): The statement returns `Err`.

This is also the time for which SQLite waits for the transaction of another connection.
"""

_BUSY: Final = Err(
    "the connection is in a transaction of another process, which has not finished in 5 seconds. "
    "Run the whole transaction in one process, or use a `Pool`"
)


class SharedSession:
    """A session wrapper that makes other processes wait while one has a transaction.

    `in_transaction`, `is_aborted` and `reset` refer to the transaction of the running process.
    """

    def __init__(self, session: Session) -> None:
        self._session = session
        self.dialect: Dialect = session.dialect
        self.test = session.test
        self._owner: Process | None = None
        # The lock also stays taken while it passes from one owner to the next.
        self._is_taken = False
        self._waiters: WaitQueue[SharedSession] = WaitQueue(SharedSession._pass_on)

    @property
    def usable(self) -> bool:
        return self._session.usable

    @property
    def in_transaction(self) -> bool:
        return self._owner is not None and self._owner is scheduler.running

    @property
    def is_aborted(self) -> bool:
        return self.in_transaction and self._session.is_aborted

    @property
    def has_timed_out(self) -> bool:
        return self._session.has_timed_out

    def query(
        self, me: Process, sql: str, parameters: Sequence[str]
    ) -> Generator[Any, Any, Variant]:
        if self._is_taken or _MAY_BEGIN.match(sql):
            return self._run_locked(me, sql, parameters, is_query=True)
        return self._session.query(me, sql, parameters)

    def execute(
        self, me: Process, sql: str, parameters: Sequence[str]
    ) -> Generator[Any, Any, Variant]:
        if self._is_taken or _MAY_BEGIN.match(sql):
            return self._run_locked(me, sql, parameters, is_query=False)
        return self._session.execute(me, sql, parameters)

    @preemptible_in_callback
    def _run_locked(
        self, me: Process, sql: str, parameters: Sequence[str], *, is_query: bool
    ) -> Generator[Any, Any, Variant]:
        """Run a statement under the lock, and keep the lock if a transaction is then open."""
        if self._owner is not me:
            if self._is_taken and not (
                yield from self._waiters.wait(me, monotonic() + _WAIT_SECONDS)
            ):
                return _BUSY
            self._is_taken = True
            self._owner = me
            me.at_exit(self._on_owner_exit)
            if role := key_role(me):
                role.at_panic(self._on_owner_panic)
        run = self._session.query if is_query else self._session.execute
        try:
            return (yield from run(me, sql, parameters))
        finally:
            if self._owner is me and not self._session.in_transaction:
                self._release()

    def _release(self) -> None:
        if self._owner is not None:
            self._owner.cancel_at_exit(self._on_owner_exit)
            if role := key_role(self._owner):
                role.cancel_at_panic(self._on_owner_panic)
            self._pass_on()

    def _pass_on(self) -> None:
        self._owner = None
        self._is_taken = self._waiters.wake_first(self)

    def _on_owner_exit(self, owner: Process) -> None:
        if owner.exit_reason == NORMAL:
            text = f"{owner} has exited before its COMMIT, so the transaction is "
            log.report("warning", "mesh.sql", text + "rolled back")
        self._session.reset()
        self._pass_on()

    def _on_owner_panic(self, _owner: Process) -> None:
        self._session.reset()
        self._release()

    def reset(self) -> None:
        if self.in_transaction:
            self._session.reset()
            self._release()

    def _detach(self) -> Any:
        """Return the session. The statements that wait for the lock then fail."""
        session, self._session = self._session, CLOSED
        self._release()
        return session

    def end(self) -> None:
        self._detach().end()

    def close(self) -> None:
        self._detach().close()

    def finish(self, me: Process) -> Generator[Any, Any]:
        """Close a SQLite database, and wait until it is closed."""
        yield from self._detach().finish(me)
