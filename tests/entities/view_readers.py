"""Plain SQL clients of the view of `warehouse`, which use no code of the runtime."""

import re
import sqlite3
import threading
import time
from collections import Counter
from collections.abc import Callable, Iterator
from contextlib import closing, contextmanager
from typing import Any

import msgpack

from tests.cluster.mesh_programs import TIMEOUT
from tests.cluster.store_cluster import wait_until

_Row = tuple[int, ...]

_STATES = "SELECT key, state FROM _mesh_store_states WHERE type = 'Main.Item' AND deleted = 0"
_ROWS = "SELECT * FROM stocked"

_INCOMPLETE = re.compile(
    'no such table: stocked|relation "stocked" does not exist|the view stocked is incomplete'
)

FAILED = "failed"
"""The outcome of a query of an incomplete view."""


def _first_view(stock: dict[Any, Any]) -> _Row | None:
    return (stock["units"],) if stock["units"] % 4 else None


def _second_view(stock: dict[Any, Any]) -> _Row | None:
    # The key of a field with a default has a suffix.
    shelf = {str(key).partition("#")[0]: value for key, value in stock["shelf"].items()}
    return (shelf.get("moves", 7), 25 * stock["units"]) if stock["units"] % 5 else None


# For the columns of each version, the name of its build and its function.
_VERSIONS: dict[tuple[str, ...], tuple[str, Callable[[dict[Any, Any]], _Row | None]]] = {
    ("key", "units"): ("first view", _first_view),
    ("key", "moves", "cents"): ("second view", _second_view),
}


def _connect(url: str) -> Any:
    if url.startswith("sqlite:"):
        return sqlite3.connect(
            f"file:{url.removeprefix('sqlite:')}?mode=ro", timeout=TIMEOUT, uri=True
        )
    import psycopg

    options = r"-c default_transaction_isolation=repeatable\ read"
    return psycopg.connect(url, autocommit=True, target_session_attrs="primary", options=options)


def _compare(connection: Any) -> str:
    """Assert that the rows equal the view of the states in a transaction. Return their version."""
    states = connection.execute(_STATES).fetchall()
    cursor = connection.execute(_ROWS)
    rows = cursor.fetchall()
    version, view = _VERSIONS[tuple(column[0] for column in cursor.description)]
    expected = [
        (int.from_bytes(key[1:]) - 2**63, *row)
        for key, state in states
        if (row := view(msgpack.unpackb(state, strict_map_key=False))) is not None
    ]
    assert expected, "the store has no items"
    extra, missing = Counter(rows) - Counter(expected), Counter(expected) - Counter(rows)
    assert not (extra or missing), (
        f"the {version} has {len(extra)} wrong rows, such as {list(extra)[:5]}, "
        f"and lacks {len(missing)}, such as {list(missing)[:5]}"
    )
    return version


class Reader:
    """A thread that keeps comparing the view with the states, each time in one snapshot.

    Attributes:
        outcomes: The version that each query has seen, or `FAILED`.
        may_disconnect: Whether the server may be unreachable.
    """

    def __init__(self, url: str) -> None:
        self.outcomes: list[str] = []
        self.may_disconnect = False
        self._url = url
        self._error: Exception | None = None
        self._is_closed = threading.Event()
        self._thread = threading.Thread(target=self._run, daemon=True)
        self._thread.start()

    def _run(self) -> None:
        pause = 0.0
        while not self._is_closed.wait(pause):
            started_at = time.thread_time()
            try:
                with closing(_connect(self._url)) as connection:
                    connection.execute("BEGIN")
                    self.outcomes.append(_compare(connection))
            except Exception as error:
                if _INCOMPLETE.match(str(error)):
                    self.outcomes.append(FAILED)
                elif not self.may_disconnect or isinstance(error, AssertionError):
                    self._error = error
                    return
            # The proxies of the nodes are threads of this OS process too.
            pause = 0.03 + 4 * (time.thread_time() - started_at)

    def wait_for(self, outcome: str, timeout: float = TIMEOUT) -> None:
        """Wait for a query with `outcome` that begins after this call."""
        first = len(self.outcomes) + 1

        def has_outcome() -> bool:
            self._raise_error()
            return outcome in self.outcomes[first:]

        wait_until(has_outcome, f"a query has the outcome `{outcome}`", timeout)

    def close(self) -> None:
        """Stop the thread, and raise the error of a wrong query."""
        self._is_closed.set()
        self._thread.join()
        self._raise_error()

    def _raise_error(self) -> None:
        if self._error is not None:
            raise self._error


@contextmanager
def open_transaction(url: str) -> Iterator[None]:
    """Keep a transaction open that has read the view. At the end, it must see the same version."""
    with closing(_connect(url)) as connection:
        connection.execute("BEGIN")
        version = _compare(connection)
        yield
        assert _compare(connection) == version


@contextmanager
def slow_query(url: str) -> Iterator[None]:
    """Keep a query of the view running."""
    with closing(_connect(url)) as connection:
        if isinstance(connection, sqlite3.Connection):
            cursor = connection.execute(_ROWS)
            yield
            assert cursor.fetchall()
            return
        connection.pgconn.send_query(b"SELECT pg_sleep(3600) FROM stocked")
        try:
            yield
            connection.pgconn.consume_input()
            assert connection.pgconn.is_busy(), "the slow query was interrupted"
        finally:
            connection.cancel()
