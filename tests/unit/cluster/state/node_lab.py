"""Test harness for one node's `Cluster` state: tests act as the peers and inspect the effects."""

import sys
from typing import Any

from meshrt.cluster.remote.receiving import receive
from meshrt.cluster.state import effects as do
from meshrt.cluster.state.cluster import Cluster
from meshrt.cluster.state.session import Rejection
from meshrt.cluster.state.settings import Settings
from meshrt.cluster.terms.primitives import PidTriple
from meshrt.cluster.wire.connection import Connection, PeerInfo
from meshrt.cluster.wire.messages import Call, Entry, Meshed, Message, RegistrySync, Request

NAME = "m@h"
CREATION = 100
SETTINGS = Settings(ticktime=8.0, connect_time=10.0, spawn_time=10.0, register_time=5.0)


class FakeConnection:
    """A connection to a peer that performs no I/O."""

    def __init__(self, name: str, creation: int, now: float, *, dialled: bool = False) -> None:
        self.peer = PeerInfo(name, creation, dialled=dialled)
        self.closed = False
        self.full = False
        self.queued_bytes = self.received_bytes = self.sent_bytes = 0
        self.has_old_cookie = False
        self.last_received = self.last_sent = now

    def send(self, message: Message) -> None:
        raise AssertionError("the state machine must send through effects")

    def push(self) -> None:
        return

    async def wait_drained(self) -> None:
        return

    def close(self, reason: str = "") -> None:
        self.closed = True

    def abort(self, reason: str = "") -> None:
        self.closed = True


class Mailbox:
    """A fake process that appends `(number, message)` to `delivered` for each message."""

    def __init__(self, number: int, delivered: list[tuple[int, Any]]) -> None:
        self._number = number
        self._delivered = delivered

    def send(self, message: Any) -> None:
        self._delivered.append((self._number, message))

    def send_all(self, messages: tuple[Any, ...]) -> None:
        for message in messages:
            self.send(message)


class Lab:
    """The node `m@h` under test.

    Attributes:
        now: The virtual time, in seconds.
        alive: The numbers of the live local processes.
        delivered: The messages that these processes have received.
    """

    def __init__(self, settings: Settings = SETTINGS) -> None:
        self.now = 1000.0
        self.alive = {1, 2, 3}
        self.cluster = Cluster(settings, self.alive.__contains__)
        self.cluster.start(NAME, CREATION, self.now)
        self.delivered: list[tuple[int, Any]] = []
        self.served: list[tuple[Connection, Request | Call]] = []
        self._keys = 0

    def own(self, number: int) -> PidTriple:
        return PidTriple(NAME, CREATION, number)

    def names(self) -> dict[str, PidTriple]:
        """Return all global names."""
        return dict(self.cluster.names.table.some(sys.maxsize))

    def find(self, number: int) -> Mailbox | None:
        return Mailbox(number, self.delivered) if number in self.alive else None

    def serve(self, connection: Connection, request: Request) -> None:
        self.served.append((connection, request))

    def cancel_call(self, connection: Connection, request: int) -> None:
        return

    def receive_group_message(self, connection: Connection, message: object) -> None:
        return

    def start_call(self, connection: Connection, call: Call) -> None:
        self.served.append((connection, call))

    def resolve(self, key: int, value: object) -> None:
        """Queue the result like an effect, so that `results` returns it."""
        self.cluster._emit(do.Resolve(key, value))

    # ------------------------------------------------------------------------- effects

    def flush(self) -> None:
        """Do nothing. Effects stay queued until the test calls `take`."""

    def push(self) -> None:
        return

    def take(self) -> list[do.Effect]:
        """Drain the queued effects, and return them in order."""
        effects = self.cluster.take_effects()
        for effect in effects:
            if isinstance(effect, do.Close):
                effect.connection.close(effect.reason)
        return effects

    def every[E: do.Effect](self, kind: type[E]) -> list[E]:
        """Drain the queued effects, and return those of the given class."""
        return [effect for effect in self.take() if isinstance(effect, kind)]

    def sent[M: Message](self, kind: type[M], to: FakeConnection | None = None) -> list[M]:
        """Drain the queued effects, and return the sent messages of the given class."""
        return [
            effect.message
            for effect in self.every(do.Transmit)
            if isinstance(effect.message, kind) and (to is None or effect.connection is to)
        ]

    def results(self) -> dict[int, Any]:
        """Drain the queued effects, and return the results of completed calls by key."""
        return {effect.key: effect.value for effect in self.every(do.Resolve)}

    def key(self) -> int:
        self._keys += 1
        return self._keys

    # --------------------------------------------------------------------------- events

    def connection(self, name: str, creation: int = 1, *, dialled: bool = False) -> FakeConnection:
        """Add a connection that has completed the handshake, and return it."""
        if not dialled:
            assert self.cluster.sessions.admit(name, creation) is None
            assert self.cluster.confirm(name, creation, self.now) is None
        connection = FakeConnection(name, creation, self.now, dialled=dialled)
        self.cluster.connection_up(connection, self.now)
        return connection

    def peer(
        self, name: str, creation: int = 1, *entries: Entry, dialled: bool = False
    ) -> FakeConnection:
        """Add a fully connected peer that owns the global names `entries`."""
        connection = self.connection(name, creation, dialled=dialled)
        self.hear(connection, RegistrySync(entries, True), Meshed())
        self.take()
        return connection

    def hear(self, connection: FakeConnection, *messages: Message) -> None:
        """Deliver messages from a peer."""
        connection.last_received = self.now
        receive(self, connection, [*messages])

    def lose(self, connection: FakeConnection, reason: str = "reset") -> None:
        """Simulate the loss of a connection."""
        connection.closed = True
        self.cluster.connection_lost(connection, reason, self.now)

    def connect(self, name: str) -> int:
        """Simulate `Node.connect`, and return the key of the call."""
        key = self.key()
        self.cluster.connect(name, key, self.now)
        return key

    def register(self, name: str, number: int) -> int:
        key = self.key()
        self.cluster.names.register(name, self.own(number), key, self.now)
        return key

    def refuses(self, name: str, creation: int = 1) -> Rejection | None:
        """Return why an unauthenticated peer that claims `name` is rejected, or None."""
        return self.cluster.sessions.admit(name, creation)

    def wait(self, seconds: float) -> None:
        """Advance the clock, firing every timer that becomes due."""
        end = self.now + seconds
        while (due := self.cluster.next_deadline(self.now)) is not None and due <= end:
            self.now = max(self.now, due)
            self.cluster.tick(self.now)
        self.now = end


def entry(name: str, home: str, number: int = 1, *, registration: int = 1, time: int = 1) -> Entry:
    """Build a registry entry for a process on the node `home`, whose creation is 1."""
    return Entry(name, PidTriple(home, 1, number), home, home, registration, time)
