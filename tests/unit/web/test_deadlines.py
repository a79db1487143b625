"""Tests for timeouts of idle and slow clients. Deadlines are triggered manually."""

import signal
import socket
from collections.abc import Collection, Iterator
from time import monotonic
from typing import Any
from unittest.mock import Mock

import pytest

from meshrt.process.sockets.reactor import Handler
from meshrt.system.settings import HTTP_DRAIN_MS
from meshrt.web.client.pool import KEEP_ALIVE
from meshrt.web.http.connection import IDLE, REQUEST_TIMEOUT, HttpConnection, Server
from meshrt.web.http.drain import Drain, grace_period
from meshrt.web.http.request_parser import RequestParser
from meshrt.web.http.routes import Router, Routes
from meshrt.web.websocket.backpressure import PEER_TIMEOUT, SLOW_PEER
from meshrt.web.websocket.connection import Callbacks, WebSocketConnection
from meshrt.web.websocket.connection import Server as WebSocketServer
from tests.support.websocket_frames import client_frame
from tests.web.websocket_client import handshake as opening_request


class FakeReactor:
    """A fake reactor that never polls. The test delivers all events."""

    def __init__(self) -> None:
        self.watched: dict[int, Handler] = {}
        self.before_close: dict[object, None] = {}

    def descriptors(self) -> Collection[int]:
        return self.watched.keys()

    def add(self, descriptor: int, who: Handler, _events: int) -> None:
        self.watched[descriptor] = who

    def change(self, descriptor: int, _events: int) -> None:
        assert descriptor in self.watched

    def remove(self, descriptor: int) -> None:
        del self.watched[descriptor]


@pytest.fixture
def endpoints() -> Iterator[tuple[Any, socket.socket]]:
    """Yield a server-side HTTP connection and the client's socket."""
    ours, theirs = socket.socketpair()
    ours.setblocking(False)
    hub: Any = FakeReactor()
    with ours, theirs:
        yield HttpConnection(Server(hub, RequestParser(Routes(Router()).find)), ours), theirs


def time_left(connection: Any) -> float:
    return float(connection.due - monotonic())


def idle_seconds(connection: Any) -> int:
    """Trigger each deadline until the connection closes, and return the time of the last one."""
    began = monotonic()
    while not connection.closed:
        due = connection.due
        connection.overdue(due)
    return round(float(due - began) / 5) * 5


@pytest.mark.parametrize(("setting", "seconds"), [("", 95), ("620000", 620), ("10000", 10)])
def test_idle_timeout_between_requests_follows_the_setting(
    setting: str, seconds: int, request: pytest.FixtureRequest, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setenv("MESH_HTTP_IDLE_MS", setting)
    connection, _ = request.getfixturevalue("endpoints")
    connection.next_request()
    assert idle_seconds(connection) == seconds


def test_idle_timeout_is_short_near_the_connection_limit(
    endpoints: tuple[Any, socket.socket], monkeypatch: pytest.MonkeyPatch
) -> None:
    connection, _ = endpoints
    connection.next_request()
    monkeypatch.setattr("meshrt.web.http.connection.connection_limit", lambda: 1)
    assert idle_seconds(connection) == IDLE


def test_closing_connection_is_not_kept_alive(endpoints: tuple[Any, socket.socket]) -> None:
    connection, _ = endpoints
    connection.next_request()
    connection.finish()
    connection.overdue(connection.due)
    assert connection.closed


def test_connection_without_a_request_times_out(endpoints: tuple[Any, socket.socket]) -> None:
    connection, client = endpoints
    assert IDLE - 5 < time_left(connection) <= IDLE
    connection.overdue(connection.due)
    assert client.recv(100) == b""


@pytest.mark.parametrize(
    "beginning",
    [b"GET / HT", b"POST / HTTP/1.1\r\nHost: x\r\nContent-Length: 5\r\n\r\nabc"],
)
def test_slow_request_times_out_with_408(
    endpoints: tuple[Any, socket.socket], beginning: bytes
) -> None:
    connection, client = endpoints
    client.sendall(beginning)
    connection.ready(1)
    due = connection.due
    assert IDLE < time_left(connection) <= REQUEST_TIMEOUT
    client.sendall(b"a")
    connection.ready(1)
    assert connection.due == due
    connection.overdue(due)
    assert client.recv(1000).startswith(b"HTTP/1.1 408 Request Timeout\r\n")
    # The client gets time to read the response before the connection closes.
    assert not connection.closed
    connection.overdue(connection.due)
    assert connection.closed


@pytest.mark.parametrize("is_streaming", [False, True])
def test_drain_closes_a_connection_and_a_handshake_after_the_grace_period(
    endpoints: tuple[Any, socket.socket], is_streaming: bool
) -> None:
    connection, handshake = endpoints[0], Mock()
    connection.streaming = is_streaming
    drain = Drain(connection.server, Mock(handshakes=[handshake]), 3)
    for now, is_closed in ((10, False), (12.9, False), (13, True)):
        drain.close_expired(now)
        assert connection.closed is handshake.close.called is is_closed


def test_drain_reads_once_more_before_it_closes(endpoints: tuple[Any, socket.socket]) -> None:
    connection, client = endpoints
    client.sendall(b"GET / HT")
    Drain(connection.server, Mock(handshakes=[]), 0).close_expired(0)
    assert not connection.closed


def test_grace_period_depends_on_the_signal(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.delenv("MESH_HTTP_DRAIN_MS")
    assert [*map(grace_period, (signal.SIGTERM, signal.SIGINT, 0))] == [3, 0.5, 0]


def test_client_stops_reusing_a_connection_before_a_draining_server_closes_it() -> None:
    assert HTTP_DRAIN_MS.default / 1000 > KEEP_ALIVE


def test_unhandled_websocket_messages_pause_reading(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("meshrt.web.websocket.connection.MESSAGE", 1000)
    ours, client = socket.socketpair()
    hub: Any = FakeReactor()
    callbacks = Callbacks(lambda _: 1, lambda _number, _text: 1, lambda _: 1)
    with ours, client:
        connection = WebSocketConnection(WebSocketServer(hub, callbacks), ours)
        connection.process = Mock()
        # The whole message counts, not only the read that completes it.
        message = client_frame(1, b"a" * 600)
        for is_reading in (True, False):
            connection.handle_read(message[:-1])
            connection.handle_read(message[-1:])
            assert connection.reading is is_reading


def test_websocket_client_is_disconnected_when_it_stops_reading(
    capfd: pytest.CaptureFixture[str],
) -> None:
    ours, client = socket.socketpair()
    ours.setblocking(False)
    hub: Any = FakeReactor()
    callbacks = Callbacks(lambda _: 1, lambda _number, _text: 1, lambda _: 1)
    with ours, client:
        connection = WebSocketConnection(WebSocketServer(hub, callbacks), ours)
        connection.number = 7
        assert connection.send_message("x" * (4 << 20))
        connection.write_batched()
        assert PEER_TIMEOUT - 5 < time_left(connection) <= PEER_TIMEOUT
        for _ in range(5):
            # A slow client stays connected as long as it reads something.
            assert client.recv(1 << 17)
            connection.overdue(connection.due)
            assert not connection.closed
        connection.overdue(connection.due)
        assert connection.closed
        assert connection.inbox[0] is SLOW_PEER
    assert "WebSocket connection 7 dropped" in capfd.readouterr().err


@pytest.mark.parametrize("is_websocket", [False, True])
def test_slow_head_with_large_cookies_is_not_parsed_after_each_piece(
    is_websocket: bool, monkeypatch: pytest.MonkeyPatch
) -> None:
    spawn = Mock()
    monkeypatch.setattr("meshrt.web.http.connection.spawn", spawn)
    monkeypatch.setattr("meshrt.web.websocket.connection.spawn", spawn)
    monkeypatch.setattr("meshrt.web.websocket.connection.enter", Mock())
    hub: Any = FakeReactor()
    server: Any = (
        WebSocketServer(hub, Callbacks(len, len, len))
        if is_websocket
        else Server(hub, RequestParser(Routes(Router()).find))
    )
    server.parser = Mock(wraps=server.parser)
    cookies = "a=" + "v" * 700_000
    data = opening_request(Cookie=cookies)
    ours, theirs = socket.socketpair()
    ours.setblocking(False)
    with ours, theirs:
        connection = (WebSocketConnection if is_websocket else HttpConnection)(server, ours)
        for at in range(0, len(data), 5000):
            theirs.sendall(data[at : at + 5000])
            connection.ready(1)
    received = spawn.call_args.args[2]
    assert (received if is_websocket else received.head).fields["cookie"] == cookies
    assert server.parser.read.call_count < 12
