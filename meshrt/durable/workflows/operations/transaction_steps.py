"""`Workflow.transaction`: transaction steps in Mesh. `meshrt.sql.step_results` has the protocol.

An `Err` is recorded too, without the changes. Otherwise an overlapping attempt could still commit
after the run had continued with the `Err`. Each repetition of a compensation's step may add a row,
which it reaches only if all earlier rows have an `Err`.

A row names the last attempt that has used it, which reveals a second transaction of one attempt. A
committed row without a result reveals a function that has committed by itself. A row also names its
store, because only that store knows the step. After an import, only an operator knows whether the
old store is still in use, and can hand its rows over.
"""

from base64 import b64decode, b64encode
from collections.abc import Callable, Sequence
from functools import partial
from typing import Any, Final

from meshrt.cluster.terms.stored import UnreadableState, decode_term
from meshrt.durable.workflows.engine.steps import current_context
from meshrt.durable.workflows.rules.journal import serialize_value
from meshrt.process.behaviours.step_key import KeyRefused
from meshrt.process.core.process import Process
from meshrt.process.core.suspending import Suspending, call
from meshrt.sql.handle import Handle, Nested, message
from meshrt.sql.step_results import Steps, Undecided, run_once
from meshrt.values import Err, Ok
from meshrt.values.panic import Panic, RetryRequested
lazy from meshrt.sql.database import Pool, Session

__mesh_preemptible__ = True


# The starts of the SQLSTATEs that do not depend on the statement: a lost connection, a deadlock or
# a serialization failure, a lack of resources, a lock timeout, and a shutdown or a timeout.
_TRANSIENT_STATES: Final = ("08", "40", "53", "55P03", "57")

_UNSUPPORTED: Final = "0A000"
_NO_SAVEPOINTS: Final = (
    "`Workflow.transaction` needs savepoints, which the database lacks. Upgrade it to "
    "CockroachDB 20.1 or later"
)


class _Failed(Exception):
    """A statement of the protocol has returned `Err`."""


def _unwrap(outcome: Any) -> Any:
    if outcome.__class__ is Err:
        raise _Failed(message(outcome._0))
    return outcome._0


class _Database:
    """The `step_results.Database` of a pool. `connection` is that of the open transaction."""

    connection: Handle

    def __init__(self, me: Process, pool: Pool) -> None:
        self._me = me
        self._pool = pool

    def query(self, sql: str, *parameters: object) -> Steps[list[Any]]:
        rows = _unwrap((yield from self.connection.query(self._me, sql, [*map(str, parameters)])))
        return [(*row.values(),) for row in rows]

    def transact[T](self, work: Callable[[], Steps[T]]) -> Steps[T]:
        me = self._me
        failures: list[Exception] = []

        def catching(_me: Process, _connection: Handle) -> Steps[Any]:
            # `Handle.transact` would turn a panic into an `Err`, which a step does not retry.
            try:
                return Ok((yield from work()))
            except Exception as failure:
                failures.append(failure)
                return Err("")

        connection = self.connection = _unwrap((yield from self._pool.checkout(me)))
        outcome = yield from connection.transact(me, Suspending(catching))
        yield from self._pool.checkin(me, connection)
        if failures:
            raise failures.pop()
        result: T = _unwrap(outcome)
        return result


class _Watched(Nested):
    """The session of the step's function. `conflict` is its last transient error, or ""."""

    def __init__(self, session: Session) -> None:
        super().__init__(session)
        self.in_transaction = True
        self.conflict = ""

    def query(self, me: Process, sql: str, parameters: Sequence[str]) -> Steps[Any]:
        return self._watch(super().query(me, sql, parameters))

    def execute(self, me: Process, sql: str, parameters: Sequence[str]) -> Steps[Any]:
        outcome = yield from self._watch(super().execute(me, sql, parameters))
        self.in_transaction = True
        return outcome

    def _watch(self, statement: Steps[Any]) -> Steps[Any]:
        outcome = yield from statement
        if outcome.__class__ is Err and outcome._0.startswith(_TRANSIENT_STATES):
            self.conflict = message(outcome._0)
        return outcome


def transaction(me: Process, pool: Pool, function: Callable[..., Any]) -> Steps[Any]:
    """Implement `Workflow.transaction`."""
    context = current_context()
    if context is None:
        raise Panic("`Workflow.transaction` can be used only in a step")
    if isinstance(pool, Handle) and pool.session.in_transaction:
        raise Panic("`Workflow.transaction` cannot run within another transaction. Pass the pool")
    database = _Database(me, pool)

    def body() -> Steps[str]:
        session = _Watched(database.connection.session)
        connection = Handle(session, "PgConn")
        try:
            outcome = yield from database.connection.query(me, "SAVEPOINT step", [])
            if outcome.__class__ is Err and outcome._0.startswith(_UNSUPPORTED):
                raise KeyRefused(_NO_SAVEPOINTS)
            _unwrap(outcome)
            outcome = yield from call(me, function, connection)
            if outcome.__class__ is Err:
                if session.conflict:
                    raise _Failed(session.conflict)
                yield from database.query("ROLLBACK TO SAVEPOINT step")
        except _Failed as failure:
            raise RetryRequested(f"the step's transaction has failed: {failure}") from None
        finally:
            connection.detach()
        return b64encode(serialize_value(outcome, "the result of the transaction")).decode()

    find_pending = partial(context.pending_keys, me)
    try:
        for repetition in range(context.key.repetitions + 1):
            recorded = yield from run_once(database, context.key, body, find_pending, repetition)
            if (result := _decode(recorded)).__class__ is not Err:
                break
    except KeyRefused as refusal:
        context.block(refusal.message)
        raise
    except Undecided as failure:
        raise RetryRequested(failure.message) from None
    return result


def _decode(recorded: str) -> Any:
    try:
        return decode_term(b64decode(recorded))
    except (UnreadableState, ValueError) as error:
        raise Panic(f"the recorded result of the transaction is unreadable: {error}") from None
