"""`Entity.database()`: a read-only pool on the database of the store.

Its connections are separate from the writer's, so a slow query delays no commit. The pool neither
creates a store nor joins one. Only a program that hosts entity types may first start its runtime.
"""

from typing import Any, Final
lazy from collections.abc import Callable, Generator, Sequence

from meshrt.durable.entities import runtime
from meshrt.durable.entities.view_waits import ViewWaits
from meshrt.durable.store.pools import PoolFactory, column_checks
from meshrt.process.core.run_state import RunLocal
from meshrt.process.core.test_mode import TEST_MODE
from meshrt.sql.read_only.pool import ReadOnlyPool
from meshrt.sql.read_only.session import FailedQuery, Policy
from meshrt.system.settings import QUERY_TIMEOUT_MS, STORE, InvalidSetting
from meshrt.values import Err
from meshrt.values.panic import Panic
from meshrt.values.preemption_marks import preemptible_in_callback
lazy from meshrt.process.api import Process
lazy from meshrt.sql.database import Connection, Dialect
lazy from meshrt.sql.instrument import Steps

_CONNECTIONS: Final = 8
"""The connections of a node's `Entity.database()`.

Limit (views, connections): A query waits for a connection, for up to `MESH_QUERY_TIMEOUT_MS`.
"""

_READ_ONLY: Final = Err(
    "`Entity.database()` is read-only, and accepts only queries, such as SELECT. To change an "
    "entity, call it. To write other tables, use `Pool.open`"
)


class _Reader:
    """The pool of a run, or of the test that has the store `sandbox`. Raises `InvalidSetting`."""

    def __init__(self, sandbox: runtime.Sandbox | None) -> None:
        self.sandbox = sandbox
        timeout = QUERY_TIMEOUT_MS.seconds()
        pools = PoolFactory(STORE.get(), sandbox.store if sandbox else None, timeout)
        expiry = Err(
            f"the query or its transaction did not finish within {QUERY_TIMEOUT_MS.get()} ms "
            f"({QUERY_TIMEOUT_MS})"
        )
        policy = Policy(timeout, _READ_ONLY, expiry, _report)
        # Waiting transactions may hold all connections of the main pool.
        self._catalogue = pools.create("store catalogue", 1, policy)
        self._views = ViewWaits(self._catalogue, timeout)
        policy = policy._replace(recover=self._views.recover, checks=_column_checks)
        self.pool = pools.create("store", _CONNECTIONS, policy)

    @preemptible_in_callback
    def run(self, me: Process, method: Callable[..., Steps], *arguments: Any) -> Steps:
        """Call a method of the pool, once the store has the views of this program."""
        is_prepared = self._views.prepared_types == runtime.TYPES
        if not is_prepared and (failure := (yield from self._views.prepare(me))) is not None:
            return failure
        return (yield from method(self.pool, me, *arguments))

    def close(self) -> None:
        """Close the connections."""
        self.pool.close()
        self._catalogue.close()


def _column_checks(sql: str, dialect: Dialect) -> list[str]:
    views = [type.view.definition for type in runtime.TYPES.values() if type.view is not None]
    return column_checks(views, sql, dialect)


def _report(_me: Process, query: FailedQuery) -> Generator[Any, Any, Err]:
    return query.error
    yield


_reader: Final[RunLocal[_Reader]] = RunLocal()


def _current_reader() -> _Reader:
    """Return the reader of the run or of the test. Panics if a setting is invalid."""
    if TEST_MODE.cluster is not None:
        TEST_MODE.cluster.check_access("`Entity.database()`")
    sandbox = runtime.sandbox() if TEST_MODE.is_active else None
    reader = _reader.value
    if reader is None or reader.sandbox is not sandbox:
        if reader is not None:
            reader.close()
        runtime.require_store()
        try:
            reader = _reader.value = _Reader(sandbox)
        except InvalidSetting as error:
            raise Panic(str(error)) from None
    return reader


class StoreDatabase:
    """The `PoolHandle` for the store. `meshrt.sql.pool.Pool` describes its methods.

    It has no state, so a top-level `let` can hold it across the tests, which have separate stores.
    """

    __slots__ = ()

    def __str__(self) -> str:
        return "PoolHandle"

    def __reduce__(self) -> str:
        """Serialize the handle by name, so that `Sim` can copy it to a machine."""
        return "DATABASE"

    @property
    def dialect(self) -> Dialect:
        return _current_reader().pool.dialect

    def query(self, me: Process, sql: str, parameters: Sequence[str]) -> Steps:
        return _current_reader().run(me, ReadOnlyPool.query, sql, parameters)

    def execute(self, me: Process, sql: str, parameters: Sequence[str]) -> Steps:
        return _current_reader().run(me, ReadOnlyPool.execute, sql, parameters)

    def run(self, me: Process, sql: str) -> Steps:
        return _current_reader().pool.run(me, sql)

    def transact(self, me: Process, function: Callable[..., Any]) -> Steps:
        return _current_reader().run(me, ReadOnlyPool.transact, function)

    def checkout(self, me: Process) -> Steps:
        return _current_reader().run(me, ReadOnlyPool.checkout)

    def checkin(self, me: Process, connection: Connection) -> Generator[Any, Any]:
        return _current_reader().pool.checkin(me, connection)

    def close(self) -> None:
        """Do nothing, because other parts of the program use the same pool."""


DATABASE: Final = StoreDatabase()
