"""The running step of a workflow, for the Python code that it calls."""

from collections.abc import Awaitable, Callable, Generator, Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field
from datetime import timedelta
from typing import Any, Final

from meshrt.library.run_options import number_problem
from meshrt.process.behaviours.running_step import step_of
from meshrt.process.behaviours.step_key import StepKey
from meshrt.process.core.process import Process
from meshrt.process.core.suspending import Suspending
from meshrt.python.calls.callers import Caller, acting_for
from meshrt.python.clients.stream_handle import StreamHandle
from meshrt.python.conversion.convert import to_str, wrong
from meshrt.python.conversion.timeouts import to_timeout
from meshrt.python.errors import NotInStep
from meshrt.python.steps.databases import Connection, finish, finish_async
from meshrt.values.panic import Panic, RetryRequested
from meshrt.values.structs.workflows import Stream
lazy from meshrt.python.hosting.inbound_calls import in_process, in_process_async, stopped_attempt
lazy from meshrt.python.steps.transaction_steps import transact


@dataclass(frozen=True, slots=True)
class Step:
    """One attempt of a step. Any thread may use it.

    Attributes:
        attempt: The number of the attempt, from 1, as `Workflow.attempt_number` returns it. It is
            greater in each later attempt, also after a crash or a deployment.
    """

    attempt: int
    _key: StepKey = field(repr=False)
    _caller: Caller = field(repr=False, compare=False)

    def idempotency_key(self, name: str | None = None) -> str:
        """Return the key of `Workflow.idempotency_key`, which is the same in every attempt.

        Args:
            name: The name of one of the step's effects. Each name has a key of its own.

        A step that another step has called has no key. This method then raises an exception and
        blocks the run, even if the caller catches that exception.

        Each read in a step returns the same key. Another system ignores a second effect with that
        key, so a step with several effects must pass a `name` for each.
        """
        try:
            return self._key.read(None if name is None else to_str(name))
        except Panic as refusal:
            self._caller.block(refusal.message)
            raise

    def transaction[T](self, connection: Connection, function: Callable[[], T]) -> T:
        """Call `function` in a transaction that takes effect once, however often the step runs.

        The transaction records the result under the step's idempotency key, and a later attempt
        returns that without calling `function`. An exception rolls back, and is raised again. A
        step can have one such transaction in each database.

        Args:
            connection: A connection of psycopg 3, SQLAlchemy, Django or `sqlite3`, or a session of
                SQLAlchemy, without an open transaction. Its database is PostgreSQL or SQLite.
            function: The work, which must use `connection`, and must not commit. Its result
                consists of built-in values, `Decimal`, `UUID` and the types of `datetime`, so
                return a primary key instead of a model.

        If the commit fails, this method raises an exception that fails the attempt. Do not catch
        it, because only the next attempt can find out whether the commit was applied.
        """
        result: T = finish(transact(connection, function, self._key, self._caller, is_async=False))
        return result

    async def atransaction[T](
        self, connection: Connection, function: Callable[[], Awaitable[T]]
    ) -> T:
        """Await `function()` like `transaction`, with an async connection or session."""
        steps = transact(connection, function, self._key, self._caller, is_async=True)
        result: T = await finish_async(steps)
        return result

    def emit[T](self, stream: StreamHandle[T], value: T) -> None:
        """Append a value to a stream of the step's run, like `Workflow.emit`.

        The call returns when the node has buffered the value. In a worker, that takes a round trip
        to the node, so a declaration with `:thread` is cheaper for many values.

        Raises:
            Mismatch: The value does not have the type of the stream.
            CallRejected: The attempt is over.
            MeshPanic: No workflow has called the step, its transaction is open, or the value is
                too large.
        """
        if call := self._emit_or_defer(stream, value):
            with acting_for(self._caller):
                in_process(bool, *call)

    async def aemit[T](self, stream: StreamHandle[T], value: T) -> None:
        """Like `emit`, but wait in asyncio or Trio."""
        if call := self._emit_or_defer(stream, value):
            with acting_for(self._caller):
                await in_process_async(bool, *call)

    def _emit_or_defer[T](self, stream: StreamHandle[T], value: T) -> tuple[Any, ...]:
        """Emit a value, or return the call with which a process must do so."""
        if not isinstance(stream, StreamHandle):
            wrong(stream, "Stream")
        self._key.check_emit()
        call = _EMIT, stream.stream, stream.to_mesh(value)
        if self._caller.emitted is not None:
            self._caller.emitted.append((stream, value))
        elif self._caller.is_here:
            call[0](*call[1:])
        elif not self._caller.offer(*call[1:]):
            return call
        return ()

    @property
    def emitted(self) -> list[tuple[StreamHandle[Any], Any]]:
        """The streams and the values that a `fake_step` has emitted. A real step keeps none."""
        return self._caller.emitted or []


def _emit(me: Process, stream: Stream, value: object) -> Generator[Any, Any]:
    if (step := step_of(me)) is None:
        raise stopped_attempt()
    return step.emit(me, stream, value)


_EMIT: Final = Suspending(_emit)


class Retry(RetryRequested):
    """Raise this in the Python code of a step to fail the attempt, like `Workflow.retry`.

    It passes through a declared `Result`, and is not logged as a crash.

    Args:
        reason: The error of the run until the next attempt.
        delay: The milliseconds before the next attempt, or None for the usual backoff.

    Raises:
        Mismatch: An argument has another type, such as a float.
        ValueError: The delay is negative, or longer than 31 years.
    """

    def __init__(self, reason: str, delay: int | timedelta | None = None) -> None:
        ms = None if delay is None else to_timeout(delay, "delay")
        if ms is not None and (problem := number_problem("delay", ms)):
            raise ValueError(problem)
        super().__init__(to_str(reason), ms)


def current_step() -> Step:
    """Return the step that has called this Python code. Raises `NotInStep` if there is none.

    It also works in the async tasks that the code starts, and in `asyncio.to_thread`.
    """
    # Simulated machines share the application's Python modules, but each has its own runtime.
    from meshrt.python.calls.callers import current_caller
    from meshrt.python.steps.context import Step

    caller = current_caller()
    if caller is None or caller.key is None:
        raise NotInStep(
            "no step has called this Python code. In a unit test, use "
            "`with meshrt.python.fake_step():`. A new thread does not inherit the step, so pass it "
            "the result of `current_step()`"
        )
    if caller.is_over():
        # A long-lived task would use the key of the step that started it for all later steps.
        raise NotInStep(
            "the step that started this task or thread is over. Call `current_step()` in the "
            "step's function, and pass on the result"
        )
    return Step(caller.attempt, caller.key, caller)


@contextmanager
def fake_step(key: str = "test-key", *, attempt: int = 1) -> Iterator[Step]:
    """Make `current_step` return a step with this idempotency key and attempt, for a unit test."""
    with acting_for(Caller(StepKey(key), attempt, {}, emitted=[])):
        yield current_step()
