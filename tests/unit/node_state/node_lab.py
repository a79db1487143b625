"""One node's state with hand-made peers: tests say what peers do and see what the node does."""

from __future__ import annotations

import sys
from typing import Any, TypeVar

from meshrt.node.receiving import receive
from meshrt.node.state import effects as do
from meshrt.node.state.cluster import Cluster
from meshrt.node.state.session import Rejection
from meshrt.node.state.settings import Settings
from meshrt.node.wire.connection import Connection, PeerInfo
from meshrt.node.wire.messages import Entry, Message, PidTriple, RegistrySync, Request

E = TypeVar("E", bound=do.Effect)
M = TypeVar("M", bound=Message)

NAME = "m@h"
CREATION = 100
SETTINGS = Settings(
    ticktime=8.0, connect_time=10.0, spawn_time=10.0, register_time=5.0, disjoint=True, heal=True
)


class FakeConnection:
    """A connection to a peer, without a network."""

    def __init__(self, name: str, creation: int, now: float, *, dialled: bool = False) -> None:
        self.peer = PeerInfo(name, creation, dialled=dialled)
        self.closed = False
        self.full = False
        self.queued_bytes = self.received_bytes = self.sent_bytes = 0
        self.last_received = self.last_sent = now

    def send(self, message: Message) -> None:
        raise AssertionError("the state half sends by effects")

    def push(self) -> None:
        return

    async def drained(self) -> None:
        return

    def close(self, reason: str = "") -> None:
        self.closed = True

    def abort(self, reason: str = "") -> None:
        self.closed = True


class Mailbox:
    """What messages for a process do: they are `delivered`, with its number."""

    def __init__(self, number: int, delivered: list[tuple[int, Any]]) -> None:
        self._number = number
        self._delivered = delivered

    def send(self, message: Any) -> None:
        self._delivered.append((self._number, message))

    def send_all(self, messages: tuple[Any, ...]) -> None:
        for message in messages:
            self.send(message)


class Lab:
    """The node `m@h`, its clock `now`, the numbers of its processes, and what they got."""

    def __init__(self, settings: Settings = SETTINGS) -> None:
        self.now = 1000.0
        self.alive = {1, 2, 3}
        self.cluster = Cluster(settings, self.alive.__contains__)
        self.cluster.start(NAME, CREATION, self.now)
        self.delivered: list[tuple[int, Any]] = []
        self.served: list[tuple[Connection, Request]] = []
        self._keys = 0

    def own(self, number: int) -> PidTriple:
        return PidTriple(NAME, CREATION, number)

    def names(self) -> dict[str, PidTriple]:
        """All global names."""
        return dict(self.cluster.some_names(sys.maxsize)[0])

    def find(self, number: int) -> Mailbox | None:
        return Mailbox(number, self.delivered) if number in self.alive else None

    def serve(self, connection: Connection, request: Request) -> None:
        self.served.append((connection, request))

    # ------------------------------------------------------------------------- effects

    def flush(self) -> None:
        """They wait for `take`."""

    def push(self) -> None:
        return

    def take(self) -> list[do.Effect]:
        """The effects since the last time, in order."""
        effects = self.cluster.take_effects()
        for effect in effects:
            if isinstance(effect, do.Close):
                effect.connection.close(effect.reason)
        return effects

    def every(self, kind: type[E]) -> list[E]:
        """The effects of one kind since the last time; the others are forgotten."""
        return [effect for effect in self.take() if isinstance(effect, kind)]

    def sent(self, kind: type[M], to: FakeConnection | None = None) -> list[M]:
        """The messages of one kind sent since the last time; all else is forgotten."""
        return [
            effect.message
            for effect in self.every(do.Transmit)
            if isinstance(effect.message, kind) and (to is None or effect.connection is to)
        ]

    def results(self) -> dict[int, Any]:
        """What calls have returned since the last time, by key; all else is forgotten."""
        return {effect.key: effect.value for effect in self.every(do.Resolve)}

    def key(self) -> int:
        self._keys += 1
        return self._keys

    # --------------------------------------------------------------------------- events

    def connection(self, name: str, creation: int = 1, *, dialled: bool = False) -> FakeConnection:
        """A connection that has passed the handshake."""
        if not dialled:
            assert self.cluster.admit(name, creation) is None
            assert self.cluster.confirm(name, creation, self.now) is None
        connection = FakeConnection(name, creation, self.now, dialled=dialled)
        self.cluster.connection_up(connection, self.now)
        return connection

    def peer(
        self, name: str, creation: int = 1, *entries: Entry, dialled: bool = False
    ) -> FakeConnection:
        """A peer that is connected, with its global names."""
        connection = self.connection(name, creation, dialled=dialled)
        self.hear(connection, RegistrySync(entries, True))
        self.take()
        return connection

    def hear(self, connection: FakeConnection, *messages: Message) -> None:
        """Messages arrive."""
        connection.last_received = self.now
        receive(self, connection, [*messages])

    def lose(self, connection: FakeConnection, reason: str = "reset") -> None:
        """The connection ends."""
        connection.closed = True
        self.cluster.connection_lost(connection, reason, self.now)

    def connect(self, name: str) -> int:
        """The program connects: the key of the call."""
        key = self.key()
        self.cluster.connect(name, key, self.now)
        return key

    def register(self, name: str, number: int) -> int:
        key = self.key()
        self.cluster.register(name, self.own(number), key, self.now)
        return key

    def refuses(self, name: str, creation: int = 1) -> Rejection | None:
        """What a stranger who claims to be `name` is told."""
        return self.cluster.admit(name, creation)

    def wait(self, seconds: float) -> None:
        """Let time pass, with every deadline in it."""
        end = self.now + seconds
        while (due := self.cluster.next_deadline(self.now)) is not None and due <= end:
            self.now = max(self.now, due)
            self.cluster.tick(self.now)
        self.now = end


def entry(name: str, home: str, number: int = 1, *, registration: int = 1, time: int = 1) -> Entry:
    """A registration as its home announces it; the creation of homes is 1."""
    return Entry(name, PidTriple(home, 1, number), home, home, registration, time)
