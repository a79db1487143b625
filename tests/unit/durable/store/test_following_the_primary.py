"""Tests that the store and its queries leave a frozen server. The servers are imitations."""

import socket
import struct
import threading
from collections.abc import Callable, Iterator
from contextlib import suppress
from socketserver import StreamRequestHandler, ThreadingTCPServer
from typing import Any

import pytest

pytest.importorskip("psycopg")

import trio

from meshrt.durable.store.interface import StoreUnavailable
from meshrt.durable.store.pools import PoolFactory
from meshrt.durable.store.postgres.connection import Connection
from meshrt.process.api import Process, spawn
from meshrt.program.startup import run
from meshrt.sql.postgres import connecting, failover
from meshrt.sql.read_only.session import Policy
from meshrt.values import Err

# The default tier has no psycopg. It runs `tests/unit/sql/test_failover_rules.py`.
pytestmark = pytest.mark.external


def _message(kind: bytes, body: bytes = b"") -> bytes:
    return kind + struct.pack("!i", len(body) + 4) + body


def _row(**values: bytes) -> bytes:
    """Return the result of a statement with one row of text."""
    count, text = struct.pack("!h", len(values)), struct.pack("!ihihih", 0, 0, 25, -1, -1, 0)
    names = b"".join(name.encode() + b"\0" + text for name in values)
    data = b"".join(struct.pack("!i", len(value)) + value for value in values.values())
    return _message(b"T", count + names) + _message(b"D", count + data) + _message(b"C", b"OK\0")


_READY = _message(b"Z", b"I")
_PARAMETERS = (
    *(b"server_version\x0015", b"server_encoding\0UTF8", b"client_encoding\0UTF8"),
    *(b"in_hot_standby\0off", b"default_transaction_read_only\0off"),
)
_LOGIN = (
    _message(b"R", bytes(4))
    + b"".join(_message(b"S", parameter + b"\0") for parameter in _PARAMETERS)
    + _message(b"K", struct.pack("!ii", 1, 1))
    + _READY
)


class _Backend(StreamRequestHandler):
    server: Primary

    def handle(self) -> None:
        server = self.server
        row = _row(pid=b"1", digits=b"1", name=server.name.encode())
        answers = {b"P": _message(b"1"), b"B": _message(b"2"), b"E": row, b"S": _READY}
        with suppress(OSError, struct.error):
            self._read_body()
            self._answer(_LOGIN)
            while kind := self.rfile.read(1):
                self._read_body()
                if server.drops_statements:
                    return
                self._answer(answers.get(kind, b""))

    def _read_body(self) -> None:
        self.rfile.read(struct.unpack("!i", self.rfile.read(4))[0] - 4)

    def _answer(self, data: bytes) -> None:
        if self.server.is_frozen:
            self.server.has_ignored.set()
        else:
            self.wfile.write(data)


class Primary(ThreadingTCPServer):
    """A server that claims to be the primary, and answers each statement with its `name`."""

    daemon_threads = True

    def __init__(self, name: str) -> None:
        super().__init__(("127.0.0.1", 0), _Backend)
        self.socket.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        self.name = name
        self.is_frozen = self.drops_statements = False
        self.has_ignored = threading.Event()
        threading.Thread(target=self.serve_forever, args=(0.01,), daemon=True).start()


def _url_of(*servers: Primary) -> str:
    hosts = ",".join(f"127.0.0.1:{server.server_address[1]}" for server in servers)
    return f"postgres://mesh@{hosts}/db?sslmode=disable&gssencmode=disable&connect_timeout=0"


@pytest.fixture
def servers() -> Iterator[tuple[Primary, str]]:
    """Yield the first of two servers, and the URL that lists both."""
    with Primary("old") as old, Primary("new") as new:
        yield old, _url_of(old, new)
        old.shutdown()
        new.shutdown()
    failover._failed.clear()


async def _server_of(connection: Connection) -> str:
    await connection.connect()
    return str((await connection.run("SELECT name", []))[0][-1])


async def _miss_deadline(connection: Connection) -> None:
    with trio.move_on_after(0.01) as scope:
        await connection.run("SELECT name", [])
    assert scope.cancelled_caught


def test_silent_server_delays_only_the_first_connection(
    servers: tuple[Primary, str], monkeypatch: pytest.MonkeyPatch
) -> None:
    old, url = servers
    old.is_frozen = True

    async def main() -> None:
        with monkeypatch.context() as patch, pytest.raises(StoreUnavailable):
            patch.setattr(connecting, "_timeout", lambda _options: 0.01)
            await Connection(_url_of(old), "the store", False, 0).connect()
        old.is_frozen = False
        connection = Connection(url, "the store", False, 0)
        assert await _server_of(connection) == "new"
        connection.close()

    trio.run(main)


def test_store_leaves_a_replaced_primary_that_still_accepts_connections(
    servers: tuple[Primary, str],
) -> None:
    old, url = servers

    async def main() -> None:
        connection = Connection(url, "the store", False, 0)
        assert await _server_of(connection) == "old"
        old.is_frozen = True
        await _miss_deadline(connection)
        old.is_frozen = False
        assert await _server_of(connection) == "new"
        connection.close()

    trio.run(main)


def test_store_leaves_a_pooler_without_a_server(servers: tuple[Primary, str]) -> None:
    old, url = servers
    old.drops_statements = True

    async def main() -> None:
        connection = Connection(url, "the store", False, 0)
        with pytest.raises(StoreUnavailable):
            await connection.connect()
        assert await _server_of(connection) == "new"
        connection.close()

    trio.run(main)


def _query_function(url: str) -> Callable[[Process], Any]:
    def report(_me: Process, query: Any) -> Any:
        return query.error
        yield

    policy = Policy(5, Err("refused"), Err("expired"), report)
    pool = PoolFactory(url, None, policy.timeout).create("store", 2, policy)

    def query(me: Process) -> Any:
        result = yield from pool.query(me, "SELECT name", ())
        return result if isinstance(result, Err) else result._0[0]["name"]

    return query


def test_query_on_a_frozen_server_is_repeated_when_the_store_has_moved(
    servers: tuple[Primary, str],
) -> None:
    old, url = servers
    query, store = _query_function(url), Connection(url, "the store", False, 0)
    results = []

    def follow(me: Process) -> Any:
        yield from me.trio(trio.to_thread.run_sync, old.has_ignored.wait)
        yield from me.trio(_miss_deadline, store)
        yield from me.trio(store.connect)

    def main(me: Process) -> Any:
        yield from me.trio(store.connect)
        results.append((yield from query(me)))
        old.is_frozen = True
        spawn(follow)
        results.append((yield from query(me)))

    run(main)
    store.close()
    assert results == ["old", "new"]


def test_queries_leave_a_pooler_without_a_server(servers: tuple[Primary, str]) -> None:
    old, url = servers
    old.drops_statements = True
    query, results = _query_function(url), []

    def main(me: Process) -> Any:
        results.append((yield from query(me)))

    run(main)
    assert results == ["new"]
