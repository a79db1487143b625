"""Plain SQL clients of the view of `warehouse`, which use no code of the runtime."""

import re
import sqlite3
import threading
import time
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
    units = stock["units"]
    return (shelf.get("moves", 7), 25 * units, units) if units % 5 else None


def _second_view_in_part(stock: dict[Any, Any]) -> _Row | None:
    return (row := _second_view(stock)) and row[2:]


# For the columns of the relation, the functions that can have computed its rows.
_VERSIONS: dict[tuple[str, ...], dict[str, Callable[[dict[Any, Any]], _Row | None]]] = {
    ("key", "units"): {
        "first view": _first_view,
        "second view without its new columns": _second_view_in_part,
    },
    ("key", "moves", "cents", "units"): {"second view": _second_view},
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
    """Assert that each row is a view of its state, in a transaction. Return their version."""
    states = {
        int.from_bytes(key[1:]) - 2**63: msgpack.unpackb(state, strict_map_key=False)
        for key, state in connection.execute(_STATES).fetchall()
    }
    cursor = connection.execute(_ROWS)
    found = cursor.fetchall()
    rows = {key: tuple(values) for key, *values in found}
    views = _VERSIONS[tuple(column[0] for column in cursor.description)]
    assert states and len(rows) == len(found) and rows.keys() <= states.keys()
    wrong = {
        version: {key for key, state in states.items() if rows.get(key) != view(state)}
        for version, view in views.items()
    }
    impossible = set.intersection(*wrong.values())
    assert not impossible, f"no build has the rows of the keys {sorted(impossible)[:5]}"
    return next((version for version in views if not wrong[version]), "both views")


class Reader:
    """A thread that keeps comparing the view with the states, each time in one snapshot.

    Attributes:
        outcomes: The version that each query has seen, or `FAILED`.
        may_disconnect: Whether the server may be unreachable.
        may_see_both_views: Whether a build with the second view has started.
    """

    def __init__(self, url: str) -> None:
        self.outcomes: list[str] = []
        self.may_disconnect = self.may_see_both_views = False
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
                    version = _compare(connection)
                    assert version == "first view" or self.may_see_both_views, version
                    self.outcomes.append(version)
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
