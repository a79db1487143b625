"""A watchdog for a blocking connection to a PostgreSQL server.

A frozen server neither enforces its statement timeout nor fails the TCP keepalive, which its kernel
answers. A statement can also take long legitimately, so the watchdog tests the server instead.
"""

import os
import socket
import threading
import time
from collections.abc import Iterator
from contextlib import contextmanager, suppress
from typing import Any, Final

import psycopg

STATEMENT_TIMEOUT: Final = 3600.0
"""The duration of a statement of `meshc store` on PostgreSQL.

Limit (store, seconds): The command fails. It fails after about a minute if the server answers no
new connection either.

Such a statement can read a whole table.
"""

# The seconds between two tests during a statement, and the seconds for which a test waits.
_INTERVAL: Final = 10.0
_CONNECT_TIMEOUT: Final = 30

# The server's own timeout has the better message, so it comes first.
_DEADLINE: Final = STATEMENT_TIMEOUT + 60


class Watchdog:
    """A thread that disconnects `connection` if its server freezes during a statement.

    Attributes:
        has_fired: Whether it has done so.
    """

    def __init__(self, connection: psycopg.Connection[Any], url: str) -> None:
        self.has_fired = False
        info = connection.info
        # The URL can have several hosts.
        self._url = psycopg.conninfo.make_conninfo(
            url, host=info.host, hostaddr=info.hostaddr, port=info.port
        )
        # libpq can close its own descriptor at any time, and another file may then get the number.
        self._socket = socket.socket(fileno=os.dup(connection.fileno()))
        self._started_at: float | None = None
        self._is_closed = threading.Event()
        threading.Thread(target=self._run, name="store watchdog", daemon=True).start()

    @contextmanager
    def watching(self) -> Iterator[None]:
        """Mark the time during which the caller waits for the server."""
        self._started_at = time.monotonic()
        try:
            yield
        finally:
            self._started_at = None

    def close(self) -> None:
        """Stop watching."""
        self._is_closed.set()
        self._socket.close()

    def _run(self) -> None:
        while not self._is_closed.wait(_INTERVAL):
            started_at = self._started_at
            if started_at is None or (age := time.monotonic() - started_at) < _INTERVAL:
                continue
            if (age >= _DEADLINE or self._is_frozen()) and self._started_at == started_at:
                self.has_fired = True
                with suppress(OSError):
                    self._socket.shutdown(socket.SHUT_RDWR)

    def _is_frozen(self) -> bool:
        try:
            psycopg.connect(self._url, connect_timeout=_CONNECT_TIMEOUT).close()
        except psycopg.Error as error:
            # A server that refuses the connection has answered.
            return isinstance(error, psycopg.errors.ConnectionTimeout)
        return False
