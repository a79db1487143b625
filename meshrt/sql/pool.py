"""The database connection pool.

A pool has at most `max_size` connections. When all are in use, processes wait in FIFO order. The
first waiter receives the next connection that is checked in, or permission to open a replacement
for a lost one.

A checkout ends when the connection is checked in, when its process exits, or when its handle is
garbage-collected. Any open transaction is then rolled back.
"""

import os
import re
from math import inf
from time import monotonic
from typing import Any, Final
from weakref import WeakKeyDictionary, ref
lazy from collections.abc import Callable, Generator, Iterator, Sequence

from meshrt.process.core.key_role import key_role
from meshrt.process.core.run_state import per_run
from meshrt.process.observe import runtime_metrics as metrics
from meshrt.sql.handle import Handle, defer_close
from meshrt.sql.wait_queue import WaitQueue
from meshrt.values import Err, Ok, Variant
from meshrt.values.panic import Panic
from meshrt.values.preemption_marks import preemptible_in_callback
lazy from meshrt.process.api import Process
lazy from meshrt.sql.database import Connection, Dialect, Session
lazy from meshrt.sql.pool_transaction import in_transaction
lazy from meshrt.sql.postgres.lazy_open import is_conninfo, open_session
lazy from meshrt.sql.sqlite.session import connect

type Opener = Callable[[Process, float], Generator[Any, Any, Variant]]

# The lazy imports of this module, for `meshrt.cluster.node.preload`.
__mesh_preload__ = ("meshrt.sql.pool_transaction",)

_HEALTH_CHECK_AFTER: Final = 5.0
"""The idle time after which a pool checks a connection before using it.

Limit (databases, seconds): The pool replaces a connection that the network has dropped.

A close by the server is detected anyway, but a connection that a router has silently dropped is
not.
"""

_PATIENCE: Final = 1.0
"""The wait of a pool for the check of an idle connection. It is at most a quarter of the caller's
remaining timeout.

Limit (databases, seconds): The pool opens another connection. If that fails, it keeps waiting for
the check.
"""

# Connecting takes several round trips, so it gets the larger share of the caller's time.
_PATIENCE_SHARE: Final = 0.25

_CLOSED: Final = Err("pool is closed")
_TIMEOUT: Final = Err("pool checkout timeout")

_UNKNOWN: Final = Err(
    "URL must start with postgres:// or postgresql://, or be sqlite:PATH for a file"
)

_VACANCY: Final = type("Vacancy", (), {"__slots__": ()})()
"""The token that permits a waiter to open a connection. It also wakes all waiters on close."""

# The name of each pool in the metrics.
_names: Final[WeakKeyDictionary[Pool, str]] = per_run(WeakKeyDictionary())


class _Checkout(Handle):
    """The handle of a checked-out connection."""

    __slots__ = ("_pool",)

    def __init__(self, session: Session, pool: Pool) -> None:
        super().__init__(session, "PgConn")
        self._pool = pool

    @preemptible_in_callback
    def transact(self, me: Process, function: Callable[..., Any]) -> Generator[Any, Any, Variant]:
        """Run `Handle.transact`, and bar the process from the pool until it returns."""
        barred = set() if me in self._transacting else self._pool.barred
        barred.add(me)
        try:
            return (yield from super().transact(me, function))
        finally:
            barred.discard(me)

    def close(self) -> None:
        """Return the connection to the pool."""
        self._pool.end_checkout(self.detach())


_OUTSIDE_OF_TRANSACTION: Final = (
    "the function of a transaction has used the pool. That statement would not be part of the "
    "transaction. Use the function's connection"
)
_NEEDS_CONNECTION: Final = Err(
    "a pool cannot begin a transaction, because each statement can use another connection; use "
    "`Repo.transaction`"
)


class Pool:
    """The Mesh type `PoolHandle`. Create it with `open_pool`. `name` labels its metrics.

    Attributes:
        barred: The processes in the function of a transaction, which must use its connection.
    """

    def __init__(
        self,
        name: str,
        dialect: Dialect,
        opener: Opener,
        min_size: int,
        max_size: int,
        timeout: int,
    ) -> None:
        _names[self] = name
        self.dialect: Final[Dialect] = dialect
        self.checkouts: dict[Session, tuple[Process, ref[_Checkout]]] = {}
        self.barred: set[Process] = set()
        self._open = opener
        self._min_size = min_size
        self._max_size = max_size
        self._seconds = timeout / 1000
        self._count = 0
        self._closed = False
        self._idle: list[tuple[Session, float]] = []
        self._waiters: WaitQueue[Any] = WaitQueue(self._return)
        self._borrowers: set[Process] = set()

    def __str__(self) -> str:
        return "PoolHandle"

    def __del__(self, defer_close: Callable[[Callable[[], None]], None] = defer_close) -> None:
        defer_close(self.close)

    # Single statements.

    @preemptible_in_callback
    def query(
        self, me: Process, sql: str, parameters: Sequence[str]
    ) -> Generator[Any, Any, Variant]:
        """Run `Connection.query` on a temporarily checked-out connection."""
        if self.barred and me in self.barred:
            raise Panic(_OUTSIDE_OF_TRANSACTION)
        session = self._take_idle() or (yield from self._take(me))
        if isinstance(session, Err):
            return session
        try:
            result = yield from session.query(me, sql, parameters)
        finally:
            has_begun = self._return(session)
        return _NEEDS_CONNECTION if has_begun and isinstance(result, Ok) else result

    def execute(
        self, me: Process, sql: str, parameters: Sequence[str]
    ) -> Generator[Any, Any, Variant]:
        """Run `Connection.execute` on a temporarily checked-out connection."""
        if self.barred and me in self.barred:
            raise Panic(_OUTSIDE_OF_TRANSACTION)
        session = self._take_idle() or (yield from self._take(me))
        if isinstance(session, Err):
            return session
        try:
            result = yield from session.execute(me, sql, parameters)
        finally:
            has_begun = self._return(session)
        return _NEEDS_CONNECTION if has_begun and isinstance(result, Ok) else result

    def run(self, _me: Process, sql: str) -> Generator[Any, Any, Variant]:
        """Reject BEGIN, COMMIT and ROLLBACK, which need a specific connection."""
        return Err(f"{sql}: expected a connection, not a pool; use `Repo.transaction`")
        yield

    @preemptible_in_callback
    def transact(self, me: Process, function: Callable[..., Any]) -> Generator[Any, Any, Variant]:
        """Run `Handle.transact` on a temporarily checked-out connection."""
        result: Variant = yield from in_transaction(me, self, function)
        return result

    # Checkouts.

    def checkout(self, me: Process) -> Generator[Any, Any, Variant]:
        """Return `Ok` with a connection for exclusive use until it is checked in, or `Err`."""
        if self.barred and me in self.barred:
            raise Panic(_OUTSIDE_OF_TRANSACTION)
        session = self._take_idle() or (yield from self._take(me))
        if isinstance(session, Err):
            return session
        if me not in self._borrowers:
            self._borrowers.add(me)
            me.at_exit(self._on_borrower_exit)
            if role := key_role(me):
                role.at_panic(self._on_borrower_panic)
        checkout = _Checkout(session, self)
        self.checkouts[session] = me, ref(checkout)
        return Ok(checkout)

    def checkin(self, me: Process, connection: Connection) -> Generator[Any, Any]:
        """Return a connection to the pool. Ignores repeated calls and other pools' connections."""
        if isinstance(connection, _Checkout) and connection._pool is self:
            connection.close()
        return
        yield

    def end_checkout(self, session: Session) -> None:
        """Take back `session` if it is checked out."""
        if self.checkouts.pop(session, None) is not None:
            self._return(session)

    def _on_borrower_exit(self, process: Process) -> None:
        """Check in all connections that an exited process still holds."""
        self._borrowers.discard(process)
        for borrower, checkout in [*self.checkouts.values()]:
            handle = checkout()
            if borrower is process and handle is not None:
                handle.close()

    def _on_borrower_panic(self, process: Process) -> None:
        """Roll back the transactions of a key. Its state may still hold their connections."""
        for session, (borrower, _) in self.checkouts.items():
            if borrower is process and session.in_transaction:
                session.reset()

    # Connections.

    def _take_idle(self) -> Session | None:
        """Take the most recently used idle connection, if it needs no health check."""
        if self._idle:
            session, since = self._idle[-1]
            if session.usable and monotonic() - since < _HEALTH_CHECK_AFTER:
                self._idle.pop()
                return session
        return None

    def _take(self, me: Process) -> Generator[Any, Any, Session | Err]:
        """Return a working connection, waiting for one or opening one within the pool's timeout."""
        due = monotonic() + self._seconds
        while not self._closed:
            if self._idle:
                session, since = self._idle.pop()
                if (checked := (yield from self._check(me, session, since, due))) is not None:
                    return checked
                continue
            if self._count < self._max_size:
                self._count += 1
            else:
                handoff: Any = yield from self._waiters.wait(me, due)
                if handoff is None:
                    return self._timed_out()
                if handoff is not _VACANCY:
                    granted: Session = handoff
                    return granted
                if self._closed:
                    break
            return (yield from self._open_reserved(me, due))
        return _CLOSED

    def _check(
        self, me: Process, session: Session, since: float, due: float
    ) -> Generator[Any, Any, Session | Err | None]:
        """Return an idle connection if it works, None if it is closed, or else its replacement."""
        result: Session | Err | None = None
        try:
            now = monotonic()
            patience = min(_PATIENCE, (due - now) * _PATIENCE_SHARE)
            if session.usable and (
                now - since < _HEALTH_CHECK_AFTER or (yield from session.test(me, patience))
            ):
                result = session
            elif session.usable:
                result = yield from self._replace(me, session, since, due)
        finally:
            if result is not session:
                session.close()
            if result is None or isinstance(result, Err):
                self._vacate()
        return result

    def _replace(
        self, me: Process, silent: Session, since: float, due: float
    ) -> Generator[Any, Any, Session | Err]:
        """Open a connection while the health check of `silent` is pending. Return one that works.

        Silence alone does not tell a dropped connection from a slow server. `silent` therefore
        stays open until it has a replacement, which a slow server may not provide in time.
        """
        result: Any = yield from self._open(me, due - monotonic())
        is_pending = silent.in_transaction
        if isinstance(result, Ok):
            if is_pending:
                # The server is quick, so the network has probably dropped the older ones too.
                self._close_idle(since)
            opened: Session = result._0
            return opened
        if silent.usable and (not is_pending or (yield from silent.test(me, due - monotonic()))):
            return silent
        return self._connect_error(result._0, due)

    def _open_reserved(self, me: Process, due: float) -> Generator[Any, Any, Session | Err]:
        """Open a connection for a slot that the caller has reserved."""
        session: Session | None = None
        try:
            result: Any = yield from self._open(me, due - monotonic())
            if isinstance(result, Ok):
                opened: Session = result._0
                session = opened
                return opened
        finally:
            if session is None:
                self._vacate()
        return self._connect_error(result._0, due)

    def _connect_error(self, reason: str, due: float) -> Err:
        return self._timed_out() if monotonic() >= due else Err(f"pool connect: {reason}")

    def _timed_out(self) -> Err:
        metrics.POOL_TIMEOUTS.add((_names.get(self, ""),))
        return _TIMEOUT

    def _return(self, session: Any) -> bool:
        """Release a connection or a reserved slot, passing it to the first waiter if there is any.

        Return whether a transaction had to be rolled back.
        """
        if session is _VACANCY:
            self._vacate()
            return False
        was_open: bool = session.in_transaction
        if was_open:
            session.reset()
        has_waiters = bool(self._waiters)
        # After a timeout, the network may have dropped it, and the next statement would fail too.
        is_dropped = was_open and session.has_timed_out
        # Without waiters, defer the `usable` check until checkout. In SQLite it costs a syscall.
        if self._closed or is_dropped or (has_waiters and not session.usable):
            session.end()
            self._vacate()
        elif not (has_waiters and self._waiters.wake_first(session)):
            self._idle.append((session, monotonic()))
        return was_open

    def _vacate(self) -> None:
        """Free the slot of a connection, or pass it to the first waiter."""
        if self._closed or not self._waiters.wake_first(_VACANCY):
            self._count -= 1

    # Lifecycle.

    def fill(self, me: Process) -> Generator[Any, Any, Err | None]:
        """Open the minimum number of connections. Return None on success, and otherwise `Err`."""
        for _ in range(self._min_size):
            result: Any = yield from self._open(me, self._seconds)
            if isinstance(result, Err):
                self.close()
                return Err(f"pool open: {result._0}")
            self._count += 1
            self._idle.append((result._0, monotonic()))
        return None

    def _close_idle(self, since: float = inf) -> None:
        """Close the connections that were already idle at the monotonic time `since`."""
        while self._idle and self._idle[0][1] <= since:
            self._idle.pop(0)[0].end()
            self._count -= 1

    def close(self) -> None:
        """Close the idle connections now, and the others when they are checked in."""
        self._closed = True
        self._close_idle()
        while self._waiters.wake_first(_VACANCY):
            pass


def open_pool(
    me: Process,
    url: str,
    min_size: int,
    max_size: int,
    timeout: int,
    *,
    no_read_timeout: bool = False,
    no_foreign_keys: bool = False,
) -> Generator[Any, Any, Variant]:
    """Open a pool for a PostgreSQL URL or for `sqlite:PATH`. Return `Ok(pool)` or `Err`.

    `timeout` is the checkout timeout in milliseconds. With `no_read_timeout`, statements may run
    indefinitely. With `no_foreign_keys`, SQLite ignores foreign keys.
    """
    min_size = max(min_size, 0)
    max_size = max(max_size, min_size, 1)
    dialect: Dialect
    if url.startswith("sqlite:"):
        path = url.removeprefix("sqlite:")
        if path in ("", ":memory:"):
            # Each connection would have a separate database.
            min_size = max_size = 1
        dialect, opener = "sqlite", _sqlite(path, no_foreign_keys)
    else:
        dialect, opener = "postgresql", _postgres(url, no_read_timeout)
    pool = Pool(_name_of(url), dialect, opener, min_size, max_size, max(timeout, 100))
    failure = yield from pool.fill(me)
    return Ok(pool) if failure is None else failure


def _name_of(url: str) -> str:
    """Return `HOST:PORT/DATABASE` or `sqlite:FILE`, without credentials or directories."""
    if url.startswith("sqlite:"):
        return "sqlite:" + os.path.basename(url.removeprefix("sqlite:"))
    # A URL with an `@` anywhere else may have a part of its password where the host should be.
    match = re.fullmatch(r"postgres(?:ql)?://(?:[^@/?]*@)?([^@?]+)(?:\?[^@]*)?", url)
    return "postgresql" if match is None else match[1]


@metrics.collector
def _samples() -> Iterator[metrics.Sample]:
    for pool, name in list(_names.items()):
        if not pool._closed:
            idle = len(pool._idle)
            yield metrics.POOL_CONNECTIONS, (name, "idle"), idle
            yield metrics.POOL_CONNECTIONS, (name, "used"), pool._count - idle
            yield metrics.POOL_PENDING, (name,), len(pool._waiters)
            yield metrics.POOL_TIMEOUTS, (name,), 0


def _sqlite(path: str, no_foreign_keys: bool) -> Opener:
    def opener(me: Process, _seconds: float) -> Generator[Any, Any, Variant]:
        opened = yield from connect(me, path, strict=True)
        if no_foreign_keys and isinstance(opened, Ok):
            yield from opened._0.execute(me, "PRAGMA foreign_keys = OFF", ())
        return opened

    return opener


def _postgres(url: str, no_read_timeout: bool) -> Opener:
    def opener(me: Process, seconds: float) -> Generator[Any, Any, Variant]:
        if not is_conninfo(url):
            return _UNKNOWN
        opened = yield from open_session(me, url, seconds)
        if no_read_timeout and isinstance(opened, Ok):
            opened._0.read_timeout = inf
        return opened

    return opener
