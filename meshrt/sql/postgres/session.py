"""A PostgreSQL connection that processes can share.

Statements run sequentially, in FIFO order. The reactor reads the response and resumes the waiting
process within the same iteration of the event loop.

A connection is *taken* from the start of a statement until it is ready for the next. If the process
is killed during that time, the statement is cancelled, and the rest of the response is drained
before another process gets the connection.
"""

from collections.abc import Awaitable, Callable, Generator, Sequence
from contextlib import suppress
from time import monotonic
from typing import Any, Final, Literal

import trio
from psycopg import OperationalError, pq

from meshrt.process.api import Process, scheduler
from meshrt.process.core.quiescence import begin_work, end_work
from meshrt.process.sockets.reactor import NEVER, READ, WRITE, current_reactor
from meshrt.sql.instrument import Steps, instrumented
from meshrt.sql.parameters import scalar_parameter, type_of
from meshrt.sql.postgres.arrays import IS_ARRAY, encode_array, not_an_array
from meshrt.sql.postgres.connecting import cancel_request
from meshrt.sql.postgres.instants import WITH_TIME, align_decimals, separate_uses, times_of_day
from meshrt.sql.postgres.prepared_statements import STALE_PLAN_ERRORS, Plans
from meshrt.sql.postgres.results import BYTEA, count, rows
from meshrt.sql.wait_queue import WaitQueue
from meshrt.system.tracing_switch import is_tracing
from meshrt.values import Err, Ok, Variant
from meshrt.values.preemption_marks import preemptible_in_callback
from meshrt.values.sql_strings import NULL, Blob, Typed

_READ_TIMEOUT: Final = 30.0
"""The time for which a PostgreSQL server may send nothing during a statement.

Limit (databases, seconds): The statement returns `Err`, although it may have run. Migrations have
no such limit.
"""

# Timeouts in seconds: for a read after a cancellation, and for sending the cancel request.
_DRAIN_TIMEOUT: Final = 10.0
_CANCEL_TIMEOUT: Final = 3.0

_BAD: Final = int(pq.ConnStatus.BAD)
_IDLE: Final = int(pq.TransactionStatus.IDLE)
_ABORTED: Final = int(pq.TransactionStatus.INERROR)
_FAILED: Final = int(pq.ExecStatus.FATAL_ERROR)
_COMMAND: Final = int(pq.ExecStatus.COMMAND_OK)
_SYNC: Final = int(pq.ExecStatus.PIPELINE_SYNC)
_COPY_IN: Final = int(pq.ExecStatus.COPY_IN)
_COPY_OUT: Final = int(pq.ExecStatus.COPY_OUT)

_CLOSED: Final = Err("connection is closed")

# The error that the server would return for a NUL character, which libpq cannot send.
_NULL_BYTE: Final = Err('22021\t\t\t\tinvalid byte sequence for encoding "UTF8": 0x00')

# Floats are exact only if `extra_float_digits` is positive. The server does not report its changes.
_PROBE: Final = (
    "SELECT pg_catalog.pg_backend_pid()::text AS pid,"
    " pg_catalog.current_setting('extra_float_digits') AS digits"
)
EXACT_FLOATS: Final = b"SET extra_float_digits = 3"
_RESETS: Final = (b"RESET", b"DISCARD ALL")

_UTC: Final = (b"UTC", b"Etc/UTC", b"GMT")

# A DateTime takes its type from the context (`meshrt.sql.postgres.instants`).
_OIDS: Final = {"Bool": 16, "Int": 20, "Float": 701, "Decimal": 1700, "DateTime": 0}
_INTEGER: Final = 23

Result = pq.abc.PGresult


class PostgresSession:
    """A connection. Call `start` before the first statement.

    Attributes:
        usable: False after the connection is closed or lost.
        has_timed_out: Whether a statement has exceeded `read_timeout`.
        read_timeout: The maximum time without data from the server during a statement, in seconds.
        pooled: Whether the connection passes through a connection pooler or another proxy.
        subscriber: A function that receives `Ok((channel, payload))` for each notification, and
            `Err(reason)` when the connection closes.
    """

    __slots__ = (
        "_abandoned_by",
        "_array_types",
        "_close_requested",
        "_connection",
        "_copying",
        "_floats_in_doubt",
        "_in_flight",
        "_is_cockroach",
        "_number",
        "_plans",
        "_process",
        "_reactor",
        "_result",
        "_results",
        "_rolling_back",
        "_rounds_floats",
        "_stopping",
        "_taken",
        "_waiters",
        "due",
        "has_timed_out",
        "pooled",
        "read_timeout",
        "subscriber",
        "usable",
    )

    dialect: Literal["postgresql"] = "postgresql"

    def __init__(self, connection: pq.abc.PGconn) -> None:
        self._connection = connection
        self._number = connection.socket
        self._is_cockroach = connection.parameter_status(b"crdb_version") is not None
        self._plans = Plans()
        # The OIDs that the catalogue has confirmed as array types.
        self._array_types: set[int] = set()
        self._waiters: WaitQueue[bool] = WaitQueue(lambda _turn: self._settle())
        self._taken = False
        # Whether a request is in flight. `_process` waits for its `_result`.
        self._in_flight = False
        self._process: Process | None = None
        self._result: Result | None = None
        # The results so far, if the request is a pipeline.
        self._results: list[Result] = []
        self._copying = False
        # The process that no longer waits for the request in flight, which may still commit.
        self._abandoned_by: Process | None = None
        # Cleanup that must finish before another process gets the connection.
        self._stopping = False
        self._rolling_back = False
        self._close_requested = False
        self.pooled = False
        self._floats_in_doubt = False
        self._rounds_floats = False
        self.subscriber: Callable[[Variant], object] | None = None
        self.usable = True
        self.has_timed_out = False
        self.read_timeout = _READ_TIMEOUT
        self.due = NEVER
        self._reactor = current_reactor()
        self._reactor.add(self._number, self, READ)

    # Methods for Mesh processes.

    def start(self, me: Process, seconds: float) -> Generator[Any, Any, Variant]:
        """Probe the server's settings within `seconds`. Return `Ok(self)` or `Err`."""
        usual, self.read_timeout = self.read_timeout, min(seconds, self.read_timeout)
        probe_result: Any = yield from self.query(me, _PROBE, ())
        self.read_timeout = usual
        if isinstance(probe_result, Err):
            # A server that lacks these functions, such as PgBouncer's console, is still usable.
            self.pooled = True
            return Ok(self) if self.usable and "\t" in probe_result._0 else probe_result
        # A pooler invents the process ID that it announces. It may run each transaction on another
        # server connection, so this session must not leave prepared statements or settings there.
        self.pooled = probe_result._0[0]["pid"] != str(self._connection.backend_pid)
        rounds = int(probe_result._0[0]["digits"]) < 1
        self._rounds_floats = rounds and self.pooled
        self._floats_in_doubt = rounds and not self.pooled
        return Ok(self)

    def query(self, me: Process, sql: str, parameters: Sequence[str]) -> Steps:
        """Run a statement and return `Ok(rows)` or `Err`."""
        return instrumented(me, "postgresql", sql, self._query(me, sql, parameters))

    @preemptible_in_callback
    def _query(self, me: Process, sql: str, parameters: Sequence[str]) -> Steps:
        result = yield from self._run(me, sql, parameters)
        if isinstance(result, Err):
            return result
        return rows(result, self._rounds_floats, self._is_cockroach)

    def execute(self, me: Process, sql: str, parameters: Sequence[str]) -> Steps:
        """Run a statement and return `Ok(number of affected rows)` or `Err`."""
        return instrumented(me, "postgresql", sql, self._execute(me, sql, parameters))

    def _execute(self, me: Process, sql: str, parameters: Sequence[str]) -> Steps:
        result = yield from self._run(me, sql, parameters)
        return result if isinstance(result, Err) else count(result)

    @property
    def in_transaction(self) -> bool:
        """Whether a transaction is open, or may be open once the pending statements have run."""
        return self.usable and self._connection.transaction_status != _IDLE

    @property
    def is_aborted(self) -> bool:
        """Whether the current transaction has failed and can only be rolled back."""
        return self.usable and self._connection.transaction_status == _ABORTED

    def test(self, me: Process, seconds: float, sql: str = "SELECT 1") -> Generator[Any, Any, bool]:
        """Run a health check, and return whether the server responds within `seconds`.

        A late check stays pending. If a request is already pending, its response counts instead.
        """
        if self.usable and not self._taken:
            self._taken = True
            try:
                self._submit(sql, self._connection.send_query_params, sql.encode(), [])
                self._send(self.read_timeout)
            except OperationalError as error:
                self._lose(first_line(error))
                self._settle()
        if not self.usable or not (yield from self._waiters.wait(me, monotonic() + seconds)):
            return False
        self._settle()
        return self.usable

    def reset(self) -> None:
        """Roll back any open transaction before the next statement runs."""
        self._rolling_back = True
        if not self._taken:
            self._taken = True
            self._settle()

    def end(self) -> None:
        """Close the connection after the queued statements have run."""
        self._close_requested = True
        if not self._taken:
            self.close()

    # Statement execution.

    def _run(
        self, me: Process, sql: str, parameters: Sequence[str]
    ) -> Generator[Any, Any, Result | Err]:
        """Acquire the connection, run a statement, and return the libpq result or `Err`."""
        if self._taken:
            yield from self._waiters.wait(me)
        self._taken = True
        try:
            if not self.usable:
                return _CLOSED
            if "\0" in sql:
                return Err("send query: SQL contains null byte")
            connection = self._connection
            parameters = [*map(scalar_parameter, parameters)]
            if parameters and connection.parameter_status(b"TimeZone") not in _UTC:
                sql, parameters = separate_uses(sql, parameters)
            values: list[bytes | None] = []
            types = None
            # The indexes of the lists whose type the server infers.
            lists: list[int] = []
            for text in align_decimals(sql, parameters):
                if isinstance(text, Blob):
                    types = types or [0] * len(parameters)
                    types[len(values)] = BYTEA
                    values.append(text.data)
                elif "\0" in text:
                    return _NULL_BYTE
                else:
                    if isinstance(text, Typed):
                        types = types or [0] * len(parameters)
                        if text.type_name not in Typed.LISTS:
                            types[len(values)] = _type_of(text)
                        else:
                            text, types[len(values)] = encode_array(text)
                            if "\0" in text:
                                return _NULL_BYTE
                            if not types[len(values)]:
                                lists.append(len(values))
                    values.append(None if text is NULL else text.encode())
            for setting in self._wrong_settings():
                connection.send_query_params(setting, [])
                self._await_response(me)
                reply: Result | Err = yield
                if isinstance(reply, Err) or reply.status != _COMMAND:
                    return reply
                if setting is EXACT_FLOATS:
                    # A rollback would undo it.
                    self._floats_in_doubt = connection.transaction_status != _IDLE
            if types and (inferred := times_of_day(sql, parameters) + lists):
                description = yield from self._describe(me, sql, types)
                if isinstance(description, Err) or description.status == _FAILED:
                    return description
                for at in lists:
                    if (error := (yield from self._check_array(me, description, at))) is not None:
                        return error
                for at in inferred:
                    if type_of(parameters[at]) != "String[]":
                        types[at] = WITH_TIME.get(description.param_type(at), 0)
            name = self._plans.names.get(_plan_key(sql, types))
            if name is None or connection.transaction_status != _IDLE:
                return (yield from self._run_unprepared(me, sql, values, types))
            self._submit(sql, connection.send_query_prepared, name, values)
            self._await_response(me)
            result: Result | Err = yield
            state = _state(result)
            if state.startswith(STALE_PLAN_ERRORS):
                result = yield from self._run_unprepared(me, sql, values, types)
                if _state(result) != state:
                    self._plans.forget()
            return result
        except OperationalError as error:
            # An incomplete pipeline would block the next statement.
            if self._connection.status == _BAD or self._connection.pipeline_status:
                self.close()
            return Err(f"send query: {first_line(error)}")
        except UnicodeEncodeError:
            return Err("send query: the statement or a parameter is not valid Unicode")
        finally:
            if self._in_flight:
                self._abandoned_by = me
                begin_work(me)
            self._settle()

    def _wrong_settings(self) -> list[bytes]:
        """Return the statements that restore the settings on which exact results depend."""
        connection = self._connection
        wrong = []
        # The server reports changes to these two settings, and a pooler tracks them per client.
        if not (connection.parameter_status(b"DateStyle") or b"ISO").startswith(b"ISO"):
            wrong.append(b"SET DateStyle = ISO")
        if connection.parameter_status(b"client_encoding") not in (b"UTF8", None):
            wrong.append(b"SET client_encoding = UTF8")
        if self._floats_in_doubt:
            wrong.append(EXACT_FLOATS)
        return wrong if wrong and connection.transaction_status != _ABORTED else []

    def _run_unprepared(
        self, me: Process, sql: str, values: list[bytes | None], types: list[int] | None
    ) -> Generator[Any, Any, Result | Err]:
        """Run a statement unprepared. If it is used often, also prepare it for later.

        `types` has the OID of each typed or binary parameter, and 0 for each String.
        """
        connection = self._connection
        is_idle = connection.transaction_status == _IDLE
        if not self.pooled and is_idle and self._plans.due(_plan_key(sql, types)):
            last = yield from self._prepare(me, sql, types)
            if isinstance(last, Err):
                return last
        formats = types and [int(oid == BYTEA) for oid in types]
        self._submit(sql, connection.send_query_params, sql.encode(), values, types, formats)
        self._await_response(me)
        result: Result | Err = yield
        if not isinstance(result, Err) and result.status == _COMMAND:
            tag = result.command_status or b""
            self._plans.on_command_complete(tag)
            if tag in _RESETS or (tag == b"SET" and "extra_float_digits" in sql.lower()):
                self._floats_in_doubt = not self.pooled
        return result

    def _submit(self, _sql: str, send: Callable[..., None], *arguments: Any) -> None:
        """Queue the program's statement, which `send(*arguments)` passes to libpq."""
        send(*arguments)

    def _submit_pipeline(self, _sql: str, send: Callable[[], None]) -> None:
        """Queue several messages as one request, which a pooler passes to a single server."""
        self._connection.enter_pipeline_mode()
        send()
        self._connection.pipeline_sync()

    def _describe(
        self, me: Process, sql: str, types: list[int]
    ) -> Generator[Any, Any, Result | Err]:
        """Return the parameter types that the server infers, or its error.

        The result is not cached, because another client can change the type of a column.
        """
        connection, text = self._connection, sql.encode()

        def send() -> None:
            connection.send_prepare(b"", text, types)
            connection.send_describe_prepared(b"")

        self._submit_pipeline(sql, send)
        self._await_response(me)
        description: Result | Err = yield
        return description

    def _check_array(
        self, me: Process, description: Result, at: int
    ) -> Generator[Any, Any, Result | Err | None]:
        """Return an error unless the server has inferred an array for the parameter `at`."""
        oid = description.param_type(at)
        if oid not in self._array_types:
            self._submit("", self._connection.send_query_params, IS_ARRAY, [b"%d" % oid])
            self._await_response(me)
            found: Result | Err = yield
            if isinstance(found, Err) or found.status == _FAILED:
                return found
            if not found.ntuples:
                return not_an_array(at + 1)
            self._array_types.add(oid)
        return None

    def _prepare(
        self, me: Process, sql: str, types: list[int] | None
    ) -> Generator[Any, Any, Result | Err]:
        """Try to prepare `sql`, and return the server's last response."""
        connection = self._connection
        plans = self._plans
        if plans.discarded:
            plans.discarded = False
            connection.send_query_params(b"DEALLOCATE ALL", [])
            self._await_response(me)
            cleared: Result | Err = yield
            if isinstance(cleared, Err):
                return cleared
        name = plans.new_name()
        connection.send_prepare(name, sql.encode(), types)
        self._await_response(me)
        prepared: Result | Err = yield
        if isinstance(prepared, Err) or prepared.status != _COMMAND:
            return prepared
        connection.send_describe_prepared(name)
        self._await_response(me)
        result: Result | Err = yield
        if not isinstance(result, Err) and result.status == _COMMAND:
            plans.record_prepared(
                _plan_key(sql, types), name, map(result.param_type, range(result.nparams))
            )
        return result

    def _await_response(self, me: Process) -> None:
        """Flush the queued request. The process receives the response from its next `yield`."""
        self._send(self.read_timeout)
        self._process = me
        me.awaiting = self
        scheduler.operations += 1

    def _send(self, seconds: float) -> None:
        """Flush libpq's output buffer, and set a read timeout of `seconds`."""
        self._in_flight = True
        self.due = monotonic() + seconds
        if self._connection.flush():
            self._reactor.change(self._number, READ | WRITE)

    def _resume_waiter(self, reply: Result | Err | None) -> None:
        """Resume the waiting process, if any, with `reply`."""
        process, self._process = self._process, None
        if process is not None:
            scheduler.operations -= 1
            process.resume(self, reply)

    def _settle(self) -> None:
        """Run the next cleanup step after a statement, or pass the connection to the next
        waiter.
        """
        if self._process is not None:
            # The process was killed while it waited for the response.
            self._resume_waiter(None)
        if self._abandoned_by is not None and not self._in_flight:
            end_work(self._abandoned_by)
            self._abandoned_by = None
        if self._in_flight:
            if not self._stopping and self.usable:
                self._stopping = True
                self.due = monotonic() + _DRAIN_TIMEOUT
                scheduler.nursery.start_soon(self._stop, cancel_request(self._connection))
        elif self._stopping:
            # The cancel request is still in flight, and must not hit another statement.
            return
        elif self._rolling_back and self.usable:
            self._rolling_back = False
            if self._connection.transaction_status != _IDLE:
                self._roll_back()
            else:
                self._settle()
        elif not self._waiters.wake_first(True):
            self._taken = False
            if self._close_requested:
                self.close()

    async def _stop(self, send: Callable[[], Awaitable[None]]) -> None:
        """Send a cancel request for the running statement, even during shutdown."""
        with suppress(OperationalError), trio.move_on_after(_CANCEL_TIMEOUT) as scope:
            scope.shield = True
            await send()
        scheduler.hooks.in_turn(self._on_cancel_sent)

    def _on_cancel_sent(self) -> None:
        self._stopping = False
        if not self._in_flight:
            self._settle()

    def _roll_back(self) -> None:
        self._in_flight = True
        try:
            self._connection.send_query_params(b"ROLLBACK", [])
            self._send(_DRAIN_TIMEOUT)
        except OperationalError as error:
            self._lose(first_line(error))

    # Reactor callbacks.

    def ready(self, events: int) -> None:
        connection = self._connection
        try:
            if events & WRITE and not connection.flush():
                self._reactor.change(self._number, READ)
            connection.consume_input()
            if connection.pipeline_status:
                self._read_pipeline()
                return
            while not connection.is_busy():
                if self._copying and not self._skip_copy():
                    return
                result = connection.get_result()
                if result is None:
                    self._pass_notifications()
                    if self._in_flight:
                        self._on_reply()
                    return
                if self._result is None:
                    self._result = result
                if result.status == _COPY_IN:
                    connection.put_copy_end(b"not supported")
                    connection.flush()
                self._copying = result.status == _COPY_OUT
            if self._in_flight:
                self.due = monotonic() + self.read_timeout
        except OperationalError as error:
            self._lose(first_line(error))
        except UnicodeDecodeError:
            self._lose("a notification is not valid UTF-8")

    def _read_pipeline(self) -> None:
        connection = self._connection
        self.due = monotonic() + self.read_timeout
        while not connection.is_busy():
            if connection.status == _BAD:
                raise OperationalError("connection lost")
            # None only separates the results of two statements.
            result = connection.get_result()
            if result is not None and result.status == _SYNC:
                self._on_pipeline_end()
                return
            if result is not None:
                self._results.append(result)

    def _on_pipeline_end(self) -> None:
        """Reply with the description of the parameters, or else with the first result."""
        self._connection.exit_pipeline_mode()
        results, self._results = self._results, []
        self._result = next((r for r in results if r.nparams or r.status == _FAILED), results[0])
        self._on_reply()

    def _pass_notifications(self) -> None:
        """Empty libpq's queue of notifications, which would otherwise grow without a limit."""
        while (notification := self._connection.notifies()) is not None:
            if self.subscriber is not None:
                self.subscriber(Ok((notification.relname.decode(), notification.extra.decode())))

    def _skip_copy(self) -> bool:
        """Discard COPY data. Return False if more is still to arrive."""
        while True:
            size, _ = self._connection.get_copy_data(1)
            if size <= 0:
                return size < 0

    def _on_reply(self) -> None:
        result, self._result = self._result, None
        self._in_flight = False
        self.due = NEVER
        if self._process is None:
            self._settle()
        else:
            self._resume_waiter(result)

    def overdue(self, now: float) -> None:
        if self._process is None:
            self._lose("the server is not responding")
        else:
            # The resumed process releases the connection, which cancels the statement.
            self.due = now + _DRAIN_TIMEOUT
            self.has_timed_out = True
            self._resume_waiter(Err("read query: timed out"))

    def close(self) -> None:
        self._lose("connection is closed")

    def _lose(self, reason: str) -> None:
        """Close the connection, and report `reason` to the waiting process and the subscriber."""
        if not self.usable:
            return
        self.usable = False
        self.due = NEVER
        # If the connection was lost, libpq has already closed the socket.
        with suppress(OSError):
            self._reactor.remove(self._number)
        if self.subscriber is not None:
            # Notifications may have arrived together with the end of the connection.
            with suppress(OperationalError, UnicodeDecodeError):
                self._pass_notifications()
            self.subscriber(Err(reason))
        self._connection.finish()
        was_in_flight, self._in_flight = self._in_flight, False
        if self._process is not None:
            self._resume_waiter(Err(f"read query: {reason}"))
        elif was_in_flight:
            self._settle()


def _type_of(parameter: Typed) -> int:
    """Return the OID of a parameter. A small Int is an `integer`, as the same literal would be."""
    if parameter.type_name == "Int" and -(2**31) <= int(parameter) < 2**31:
        return _INTEGER
    return _OIDS[parameter.type_name]


def _plan_key(sql: str, types: list[int] | None) -> str:
    return f"{sql}\0{types}" if types else sql


def _state(result: Result | Err) -> bytes:
    """Return the SQLSTATE of a server error, or `b""` for any other result."""
    if isinstance(result, Err) or result.status != _FAILED:
        return b""
    return result.error_field(pq.DiagnosticField.SQLSTATE) or b""


def first_line(error: OperationalError) -> str:
    """Return the first line of a libpq error, without psycopg's prefix or the hints after it."""
    line = str(error).strip().partition("\n")[0]
    return line.partition(" failed: ")[2] or line


if is_tracing():
    from meshrt.sql import spans

    spans.install()
