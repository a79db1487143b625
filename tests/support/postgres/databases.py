"""A PostgreSQL database for each test."""

import os
import subprocess
import sys
import time
from collections.abc import Iterator
from contextlib import contextmanager
from itertools import count
from pathlib import Path
from typing import Any

ROOT = Path(__file__).parents[3]

# The time in seconds to wait for a server to accept connections.
_CONNECT_TIMEOUT = 60

_numbers = count(1)

# A server outlives its caller on purpose, and a `Popen` warns if it is freed while it runs.
_servers: list[subprocess.Popen[str]] = []


class Unavailable(Exception):
    """No PostgreSQL server is available. The message has the reason."""


def server(shared: Path, owner: int) -> str:
    """Return the URL of a server that runs until the process with pid `owner` exits.

    Callers that pass the same `shared` folder get the same server. Raises `Unavailable`.
    """
    named = os.environ.get("MESH_TEST_DATABASE_URL")
    if named:
        return named
    import fcntl

    with (shared / "postgres-server").open("a+") as file:
        fcntl.flock(file, fcntl.LOCK_EX)
        file.seek(0)
        line = file.read()
        if not line:
            line = _start(owner)
            file.write(line)
    if line.startswith("missing: "):
        raise Unavailable(line.removeprefix("missing: "))
    return line


def _start(owner: int) -> str:
    command = [sys.executable, "-m", "tests.support.postgres.server", str(owner)]
    process = subprocess.Popen(
        command, cwd=ROOT, stdout=subprocess.PIPE, text=True, start_new_session=True
    )
    _servers.append(process)
    assert process.stdout is not None
    with process.stdout as output:
        return output.readline().strip() or "missing: the server could not be started"


def connect(url: str) -> Any:
    """Return a libpq connection, retrying while the server starts."""
    from psycopg import pq

    until = time.monotonic() + _CONNECT_TIMEOUT
    while True:
        connection = pq.PGconn.connect(url.encode())
        if connection.status == pq.ConnStatus.OK:
            return connection
        message = connection.error_message.decode()
        if time.monotonic() > until:
            raise Unavailable(f"cannot connect to {url}: {message}")
        time.sleep(0.02)


def run(connection: Any, sql: str) -> None:
    """Execute statements that return no rows, and assert that they succeed."""
    result = connection.exec_(sql.encode())
    assert not result.error_message, result.error_message.decode()


@contextmanager
def database(connection: Any, url: str) -> Iterator[str]:
    """Create a database on the server of `connection`, yield its URL, and drop it afterwards."""
    name = f"mesh_test_{os.getpid()}_{next(_numbers)}"
    run(connection, f"CREATE DATABASE {name} TEMPLATE template0")
    try:
        address, _, options = url.partition("?")
        yield f"{address.rpartition('/')[0]}/{name}{'?' if options else ''}{options}"
    finally:
        run(connection, f"DROP DATABASE {name} WITH (FORCE)")
