"""SQLite: the real library on real files, without threads and child processes.

A request runs after one virtual delay, and its answer arrives after another. A crash can therefore
lose either the request or only the answer. A paused machine keeps its locks. A crash closes its
connections, which rolls back their transactions. So does an outage, which can also replace the
answer of a request that has run with an error.
"""

import sqlite3
import sys
from collections import deque
from collections.abc import Callable, Generator, Sequence
from dataclasses import dataclass
from datetime import UTC, datetime
from functools import cache, partial
from types import SimpleNamespace
from typing import Any, Final
from urllib.parse import unquote, urlsplit

import outcome

from meshrt.sim import outages, patches, scheduling
from meshrt.sim.events import sql_events
from meshrt.sim.kernel import mesh_position, sim
from meshrt.sim.world import files, guard, trio_loop
from meshrt.sim.world.threads import delay

# The number of arguments that precede the time value of each date and time function.
_DATE_FUNCTIONS: Final = {
    **dict.fromkeys(("date", "time", "datetime", "julianday", "unixepoch", "timediff"), 0),
    "strftime": 1,
}

# The virtual seconds for which an inline query blocks its machine.
_INLINE_QUERY: Final = 0.0002

# The longest interval between two attempts to get a lock, in seconds, as in SQLite's busy handler.
_MAX_RETRY_INTERVAL: Final = 0.1

# A program sets up its schema when it starts, and can always give up a transaction.
_UNAFFECTED_BY_OUTAGES: Final = ("CREATE", "ALTER", "DROP", "PRAGMA", "ROLLBACK")


class Connection(sqlite3.Connection):
    """A connection with the machine's clock and random numbers, which never waits for a lock.

    Attributes:
        busy_timeout: The time for which the caller should retry a locked statement, in seconds.
    """

    def __init__(self, path: str, timeout: float, **options: Any) -> None:
        self.file = _check_path(path)
        super().__init__(path, timeout=0, **options)
        self.busy_timeout, self.committed_changes = timeout, 0
        entropy = sim.running.entropy
        for name in _DATE_FUNCTIONS:
            self.create_function(name, -1, partial(_at_virtual_time, name), deterministic=True)
        for name, like in (("date", "date"), ("time", "time"), ("timestamp", "datetime")):
            self.create_function(f"current_{name}", 0, partial(_at_virtual_time, like))
        self.create_function("random", 0, lambda: entropy.getrandbits(64) - 2**63)
        self.create_function("randomblob", 1, lambda size: entropy.randbytes(_blob_size(size)))
        self.set_authorizer(self._authorize)
        sim.running.resources.append(self)

    def _authorize(self, action: int, name: str | None, value: str | None, *_: object) -> int:
        if action == sqlite3.SQLITE_ATTACH:
            if name is None:
                guard.reject("attaching a database whose path is not a literal")
            _check_path(name)
        elif action == sqlite3.SQLITE_PRAGMA and value and f"{name}".lower() == "busy_timeout":
            self.busy_timeout = _evaluate("CAST(? AS INTEGER)", value) / 1000
            return sqlite3.SQLITE_IGNORE
        elif action == sqlite3.SQLITE_PRAGMA and value and name in ("synchronous", "fullfsync"):
            # Power failures are not simulated, and the files may be on a disk.
            return sqlite3.SQLITE_IGNORE
        return sqlite3.SQLITE_OK


def _check_path(path: str) -> str | None:
    if path.startswith("file:"):
        path = unquote(urlsplit(path).path)
    file = None if path in ("", ":memory:") else files.check_access(path, writes=True)
    files.note_change(file)
    return file


@cache
def _scratch() -> sqlite3.Connection:
    return sqlite3.Connection(":memory:")


def _evaluate(expression: str, *arguments: object) -> Any:
    return _scratch().execute(f"SELECT {expression}", arguments).fetchone()[0]


def _blob_size(size: object) -> int:
    return max(1, int(_evaluate("length(zeroblob(?))", size)))


def _at_virtual_time(name: str, *arguments: object) -> Any:
    """Call a built-in date and time function, with the machine's wall clock for `'now'`."""
    moment = datetime.fromtimestamp(sim.wall_time(sim.running.machine), UTC)
    now, first = moment.isoformat(timespec="milliseconds"), _DATE_FUNCTIONS[name]
    values = [*arguments[:first]]
    for value in arguments[first:] or ["now"]:
        word = value.lower() if isinstance(value, str) else ""
        if word in ("subsec", "subsecond") and len(values) == first:
            values.append(now)
        values.append(now if word == "now" else value)
    return _evaluate(f"{name}({','.join('?' * len(values))})", *values)


SQLITE3: Final = SimpleNamespace(**{**vars(sqlite3), "connect": Connection})


class RequestQueue:
    """The requests of one connection, which run in FIFO order.

    `lock_timeout(result)` returns the seconds for which to retry a request with this result.
    `connection()` returns the connection, or None if it is not open.

    Attributes:
        after_run: A function that the running request has left to be called once it is complete.
            It may return the seconds by which to delay the answer.
        lateness: The seconds by which to delay the next request.
    """

    def __init__(
        self, lock_timeout: Callable[[Any], float], connection: Callable[[], Connection | None]
    ) -> None:
        self._lock_timeout, self._connection = lock_timeout, connection
        self._owner = sim.running
        self.after_run: Callable[[], float | None] | None = None
        self.lateness = 0.0
        self._requests: deque[tuple[Callable[[], Any], Callable[[Any], object], Any]] = deque()

    def submit(
        self, call: Callable[[], Any], on_reply: Callable[[Any], object], *, in_place: bool = False
    ) -> None:
        """Run `call()` later, and even later pass its outcome to `on_reply`.

        With `in_place`, both may happen before this returns. It is for a task that waits anyway.
        """
        position = None if in_place else mesh_position(sys._getframe())
        self._requests.append((call, on_reply, position))
        if len(self._requests) == 1:
            self._later(delay(self._owner), self._run, 0.0, in_place=in_place)

    def _later(
        self, seconds: float, action: Callable[[Any], object], value: Any, *, in_place: bool = False
    ) -> None:
        """Call `action(value)` after a delay. With `in_place`, the caller must then return."""
        due = sim.now + seconds
        if in_place and trio_loop.wait_in_place(due):
            action(value)
        else:
            sim.at(due, partial(self._owner.post, partial(action, value)))

    def _run(self, waited: float) -> None:
        if self.lateness:
            lateness, self.lateness = self.lateness, 0.0
            self._later(lateness, self._run, waited)
            return
        call, _, guard.CALLER[0] = self._requests[0]
        self.after_run = None
        result = outcome.capture(call)
        guard.CALLER[0] = None
        left = self._lock_timeout(getattr(result, "value", None)) - waited
        if left > 0:
            interval = min(max(waited, 0.001), _MAX_RETRY_INTERVAL)
            self._later(interval, self._run, waited + interval)
            return
        self._note_commit()
        lateness = (self.after_run and self.after_run()) or 0.0
        self._later(delay(self._owner) + lateness, self._finish, result, in_place=True)

    def _note_commit(self) -> None:
        connection = self._connection()
        if connection is None or connection.in_transaction:
            return
        if connection.committed_changes != connection.total_changes:
            connection.committed_changes = connection.total_changes
            files.note_change(connection.file)

    def _finish(self, result: object) -> None:
        _, on_reply, _ = self._requests.popleft()
        if self._requests:
            self._later(delay(self._owner), self._run, 0.0)
        on_reply(result)


@patches.once
def _reject_other_connections() -> None:
    def on_connect(path: object) -> None:
        if path != ":memory:" and sys._getframe(2).f_globals is not globals():
            guard.reject("a database file that Python code opens with `sqlite3`")

    guard.AUDITED["sqlite3.connect"] = on_connect


@patches.each_copy("meshrt.sql.sqlite.database")
def _patch_database(module: Any) -> None:
    patches.replace(module, "sqlite3", SQLITE3)

    def run(
        database: Any, sql: str, parameters: Sequence[str], wants_rows: bool, is_inline: bool
    ) -> Any:
        connection = database._connection
        if database._busy_timeout is None:
            # SQLite would report the real timeout, which is 0.
            database._busy_timeout = round(connection.busy_timeout * 1000)
        if not is_inline:
            return real(database, sql, parameters, wants_rows, is_inline)
        if not sim.options.uses_fast_paths or database.closed or database.in_transaction:
            return None
        # A shared file stands for a database server, which no query reaches inline. Faults and
        # lock waits are injected in the worker, so all writes go there.
        is_query = wants_rows and database._plans[sql].statement.selects
        if files.is_shared(connection.file) or not is_query:
            return None
        if (result := real(database, sql, parameters, wants_rows, is_inline)) is not None:
            # The worker announces a query that does not run here. A query changes nothing, so a
            # fault that follows it has the same effect as one that precedes it.
            sql_events.before_statement(sql)
            sql_events.after_statement(sql, parameters, result)
            # A loop that polls the database waits, as it does without this fast path.
            sim.running.suspend(sim.now + _INLINE_QUERY)
            scheduling.charge_step()
        return result

    real = patches.replace(module.Database, "_run", run)


@dataclass(slots=True, eq=False)
class _Request:
    """A call for a worker. `process` waits for it, or else `abandoned_by` has exited during it."""

    process: Any
    call: Callable[..., Any]
    arguments: tuple[Any, ...]
    abandoned_by: Any = None
    should_run: bool = True
    is_answered: bool = False


@patches.each_copy("meshrt.sql.sqlite.session")
def _patch_session(module: Any) -> None:
    from meshrt.process.core.quiescence import begin_work, end_work

    class Worker(module._Worker):  # type: ignore[misc]
        """A worker without a thread. `_has_lock` is true once a transaction has used the file."""

        database: Any

        def __init__(self) -> None:
            self.database, self.waiting, self._has_lock = None, 0, False
            self._queue = RequestQueue(self._lock_timeout, self._connection)
            self._unanswered: deque[_Request] = deque()

        def _connection(self) -> Any:
            return None if not self.database or self.database.closed else self.database._connection

        def request(
            self, me: Any, call: Callable[..., Any], *arguments: Any, **_options: bool
        ) -> Generator[Any, Any, Any]:
            request = me.awaiting = _Request(me, call, arguments)
            module.scheduler.operations += 1
            self._put(request)
            try:
                return (yield).unwrap()
            finally:
                module.scheduler.operations -= 1
                if not request.is_answered:
                    self._abandon(request)

        def post(self, call: Callable[..., Any], *arguments: Any) -> None:
            self._put(_Request(None, call, arguments))

        def _put(self, request: _Request) -> None:
            # The other requests open, reset or close the connection.
            sql = request.arguments[0] if len(request.arguments) == 2 else ""
            was_open = False

            def call() -> Any:
                nonlocal was_open
                self._operation = sql_events.operation(sql)
                if not request.should_run:
                    return None
                was_open = bool(sql) and self.database.in_transaction
                result = self._outage_error(sql, was_open) or request.call(*request.arguments)
                if sql:
                    event = partial(sql_events.after_statement, sql, request.arguments[1], result)
                    self._queue.after_run = event
                return result

            def deliver_result(result: Any) -> None:
                if request.should_run and (error := self._outage_error(sql, was_open)):
                    if getattr(result, "value", None) != error:
                        sql_events.result_lost(sql)
                    result = outcome.Value(error)
                self._unanswered.popleft().is_answered = True
                self.waiting -= 1
                if request.process is not None:
                    request.process.resume(request, result)
                elif request.abandoned_by is not None:
                    end_work(request.abandoned_by)
                module.scheduler.wake()

            if sql:
                self._queue.lateness += sql_events.before_statement(sql)
            self.waiting += 1
            self._unanswered.append(request)
            self._queue.submit(call, deliver_result)

        def _outage_error(self, sql: str, was_open: bool) -> Any:
            """Roll back and return an error if an outage fails `sql`. Otherwise return None."""
            machine = sim.running.machine
            if machine.is_external and (connection := self._connection()) is not None:
                machine.uses_database |= files.is_shared(connection.file)
            connection = self._connection() if outages.ACTIVE and sql else None
            if (
                connection is None
                or not files.is_shared(connection.file)
                or self._operation in _UNAFFECTED_BY_OUTAGES
                or not outages.fails_request(sim.running.name)
            ):
                return None
            connection.rollback()
            if was_open:
                outages.note_rollback()
            # The rest of the transaction must not run on its own.
            self.database._aborted = was_open and self._operation not in ("COMMIT", "END")
            return module.Err(outages.ERROR)

        def _lock_timeout(self, result: Any) -> float:
            connection = self._connection()
            if not isinstance(result, module.Err) or result._0 != "database is locked":
                is_open = connection is not None and connection.in_transaction
                self._has_lock = is_open and self._operation not in ("BEGIN", "SAVEPOINT")
                return 0
            # SQLite does not wait to upgrade a read lock, because that could deadlock.
            waits = not self._has_lock or self._operation in ("COMMIT", "END", "RELEASE")
            return float(connection.busy_timeout) if waits and connection else 0

        def _abandon(self, request: _Request) -> None:
            me, request.process = request.process, None
            if request is self._unanswered[0]:
                # The database has received the statement, which therefore outlives its process.
                request.abandoned_by = me
                begin_work(me)
            else:
                request.should_run = False

        def stop(self) -> None:
            self.post(lambda: self.database and self.database.close())

    patches.replace(module, "_Worker", Worker)
