"""The connection limit of listeners. The tests deliver all events."""

import select
import socket
from collections.abc import Iterator
from contextlib import ExitStack
from unittest.mock import Mock

import pytest

from meshrt.process.sockets import listener, reactor
from meshrt.process.sockets.connection import Connection
from meshrt.process.sockets.reactor import READ, Reactor


class Site:
    """A listener with three clients in its accept queue, and room for two."""

    def __init__(self, stack: ExitStack, monkeypatch: pytest.MonkeyPatch) -> None:
        self.limit = 3
        self.events: dict[int, int] = {}
        self.accepted: list[Connection] = []
        put = self.events.__setitem__
        backend = Mock(add=put, change=put, remove=self.events.pop)
        for name in ("_Epoll", "_Tasks"):
            monkeypatch.setattr(reactor, name, lambda _reactor: backend)
        for name in ("scheduler", "close_on_fork"):
            monkeypatch.setattr(reactor, name, Mock())
        monkeypatch.setattr(listener, "connection_limit", lambda: self.limit)
        self.log = Mock()
        monkeypatch.setattr(listener.log, "report", self.log)
        hub = Reactor()

        def connected(stream: socket.socket) -> None:
            self.accepted.append(Connection(hub, stream, 60))
            stack.callback(stream.close)

        self.socket = stack.enter_context(listener.listen(0, "127.0.0.1"))
        self.listener = listener.Listener(hub, self.socket, connected)
        for _ in range(3):
            stack.enter_context(socket.create_connection(self.socket.getsockname()))

    def accept(self, count: int) -> None:
        """Deliver events until the listener pauses, and check that it has accepted `count`."""
        while self.events[self.socket.fileno()] == READ:
            waiting = select.poll()
            waiting.register(self.socket, select.POLLIN)
            assert waiting.poll(30_000)
            self.listener.ready(READ)
        assert len(self.accepted) == count


@pytest.fixture
def site(monkeypatch: pytest.MonkeyPatch) -> Iterator[Site]:
    with ExitStack() as stack:
        yield Site(stack, monkeypatch)


def test_extra_connections_are_accepted_beyond_the_limit(site: Site) -> None:
    site.limit = 2
    site.listener.extra_connections = 2
    site.accept(3)


def test_waiting_client_is_accepted_as_soon_as_a_connection_closes(site: Site) -> None:
    site.accept(2)
    site.accepted[0].close()
    site.accept(3)
    site.log.assert_called_once()
    assert "connection limit of 3 reached" in site.log.call_args.args[2]


def test_raised_limit_applies_to_a_running_server(site: Site) -> None:
    site.accept(2)
    site.limit = 4
    site.listener.overdue(site.listener.due)
    site.accept(3)


def test_paused_listener_can_be_closed(site: Site) -> None:
    site.accept(2)
    site.listener.close()
    for connection in site.accepted:
        connection.close()
    assert not site.events


def test_closing_listener_accepts_its_queue_as_room_becomes_available(site: Site) -> None:
    site.listener.close_when_empty()
    assert (len(site.accepted), site.listener.is_finished) == (2, False)
    for connection in site.accepted:
        connection.close()
    site.listener.ready(READ)
    assert (len(site.accepted), site.listener.is_finished) == (3, True)
