"""Fuzz target for the cluster state machine.

It applies a random sequence of peer messages, network events and local calls. The state machine
must not raise, must resolve every call exactly once, and must release all state of a lost peer.
"""

import random
import sys
from typing import Any

from meshrt.cluster.remote.receiving import Receiver, receive
from meshrt.cluster.state import effects as do
from meshrt.cluster.state.cluster import Cluster
from meshrt.cluster.state.session import Outcome
from meshrt.cluster.state.settings import Settings
from meshrt.cluster.terms.primitives import PidTriple, ProtocolError
from meshrt.cluster.wire.connection import Connection, PeerInfo
from meshrt.cluster.wire.framing import FrameReader
from meshrt.cluster.wire.messages import (
    Call,
    HomeReply,
    Meshed,
    Message,
    RegistrySync,
    Request,
    SpawnReply,
    WireReason,
)
from tests.fuzz import wellformed
from tests.fuzz.decoders import Broken, stream
from tests.fuzz.mutations import mutated
from tests.fuzz.wellformed import CREATIONS, NODES, OWN, OWN_CREATION, TEXTS

SETTINGS = Settings(ticktime=8.0)
PEERS = [name for name in NODES if name != OWN]
CRASH = WireReason("error", "crash")
REPLIES = (SpawnReply, HomeReply)
MAX_DEADLINES = 3000


class FuzzConnection:
    """A fake connection that buffers no data."""

    def __init__(self, name: str, creation: int, now: float, *, dialled: bool) -> None:
        self.peer = PeerInfo(name, creation, dialled=dialled)
        self.closed = self.full = False
        self.queued_bytes = self.received_bytes = self.sent_bytes = 0
        self.has_old_cookie = False
        self.last_received = self.last_sent = now

    def send(self, message: Message, sender: int | None = None) -> None:
        raise Broken("the state machine must send through effects")

    def push(self) -> None:
        return

    async def wait_drained(self) -> None:
        return

    def close(self, reason: str = "") -> None:
        self.closed = True

    def abort(self, reason: str = "") -> None:
        self.closed = True


class Mailbox(list[Any]):
    """A fake mailbox that collects messages and is never read."""

    send, send_all = list.append, list.extend


class World:
    """The simulated environment of one node: its processes, connections and pending calls."""

    def __init__(self, rng: random.Random) -> None:
        self.rng = rng
        self.now = 1000.0
        self.alive = {1, 2, 3, 4, 5}
        # The highest process number so far. Numbers are never reused.
        self.numbers = 5
        self.cluster = Cluster(SETTINGS, self.alive.__contains__, 10**18)
        self.codec = wellformed.codec()
        self.connections: list[FuzzConnection] = []
        self.dials: list[do.Dial] = []
        self.keys = 0
        # The calling process of each pending call, by key. 0 means no particular process.
        self.open: dict[int, int] = {}
        self.cluster.start(OWN, OWN_CREATION, self.now)
        self.flush()

    # Effects

    def flush(self) -> None:
        """Check and apply all pending effects."""
        while effects := self.cluster.take_effects():
            for effect in effects:
                self._do_one(effect)

    def push(self) -> None:
        return

    def find(self, number: int) -> Receiver | None:
        return Mailbox() if number in self.alive else None

    def serve(self, connection: Connection, request: Request) -> None:
        return

    def cancel_call(self, connection: Connection, request: int) -> None:
        return

    def receive_group_message(self, connection: Connection, message: object) -> None:
        return

    def start_call(self, connection: Connection, call: Call) -> None:
        return

    def resolve(self, key: int, value: object) -> None:
        if key not in self.open:
            raise Broken(f"call {key} was resolved twice")
        del self.open[key]

    def _do_one(self, effect: do.Effect) -> None:
        match effect:
            case do.Transmit(connection=connection, message=message):
                # A reply may be produced after its connection has closed.
                if connection.closed and not isinstance(message, REPLIES):
                    raise Broken(f"{message} was sent on a closed connection")
                self.codec.encode(message)
            case do.Dial():
                self.dials.append(effect)
            case do.Close(connection=connection):
                connection.close()
            case do.Resolve(key=key, value=value):
                self.resolve(key, value)
            case do.AddMonitor(number=number):
                if number not in self.alive:
                    raise Broken(f"a monitor was added for the exited process {number}")
            case do.StartProcess(connection=connection, spawn=spawn):
                peer = connection.peer
                if (spawn.requester.node, spawn.requester.creation) != (peer.name, peer.creation):
                    raise Broken("a process was spawned for a requester on another node")
                self._start(effect)
            case _:
                pass

    def _start(self, effect: do.StartProcess) -> None:
        connection, spawn = effect.connection, effect.spawn
        if self.rng.random() < 0.3:
            self.cluster.process_started(connection, spawn, None, "no")
            return
        self.numbers += 1
        number = self.numbers
        self.alive.add(number)
        if spawn.linked:
            self.cluster.link_before_start(connection, spawn, number)
        self.cluster.process_started(connection, spawn, number, "")

    def key(self, caller: int = 0) -> int:
        """Register a pending call and return its key."""
        self.keys += 1
        self.open[self.keys] = caller
        return self.keys

    # Events

    def accept_peer(self) -> None:
        """Simulate an incoming connection from a peer that knows the cookie."""
        rng, cluster = self.rng, self.cluster
        name, creation = rng.choice(PEERS), rng.choice((1, 1, 2))
        if cluster.sessions.admit(name, creation) is not None or rng.random() < 0.05:
            return
        if cluster.confirm(name, creation, self.now) is None:
            self._up(name, creation, dialled=False)

    def finish_dial(self) -> None:
        """Complete a pending dial with success or failure."""
        rng = self.rng
        if not self.dials:
            return
        dial = self.dials.pop(rng.randrange(len(self.dials)))
        if rng.random() < 0.6 and dial.name != OWN:
            self._up(dial.name, rng.choice((1, 1, 2)), dialled=True)
        else:
            outcome = rng.choice(list(Outcome))
            self.cluster.sessions.dial_failed(dial.name, dial.attempt, outcome, "no", self.now)

    def _up(self, name: str, creation: int, *, dialled: bool) -> None:
        connection = FuzzConnection(name, creation, self.now, dialled=dialled)
        self.connections.append(connection)
        self.cluster.connection_up(connection, self.now)
        if self.rng.random() < 0.7:
            self.cluster.receive(connection, RegistrySync((), True), self.now)
            self.cluster.receive(connection, Meshed(), self.now)

    def deliver_message(self) -> None:
        """Deliver a random message from a peer. Some messages are corrupted first."""
        rng = self.rng
        if not self.connections:
            return
        connection = rng.choice(self.connections)
        message = wellformed.message(rng)
        messages = [message]
        if rng.random() < 0.2:
            data = mutated(rng, stream([message]), [b"\0"])
            try:
                messages = FrameReader(self.codec, lambda name, dropped: None).receive(data)
            except ProtocolError:
                return
        connection.last_received = self.now
        receive(self, connection, messages)

    def drop_connection(self) -> None:
        """Drop a random connection."""
        if self.connections:
            connection = self.connections.pop(self.rng.randrange(len(self.connections)))
            connection.closed = True
            self.cluster.connection_lost(connection, "reset", self.now)

    def advance_time(self) -> None:
        """Advance the clock and run a tick, which may be late."""
        self.now += self.rng.choice((0.0, 0.01, 0.3, 2.0, 5.0, 20.0))
        self.cluster.tick(self.now)

    def call_locally(self) -> None:
        """Make a random cluster call on behalf of the local program."""
        rng, cluster, now = self.rng, self.cluster, self.now
        number = rng.choice(sorted(self.alive)) if self.alive else 1
        name = rng.choice(TEXTS)
        pid = wellformed.pid(rng)
        own = cluster.own_pid(number)
        other = PidTriple(rng.choice(PEERS), rng.choice(CREATIONS[:4]), pid.number)
        function = (name, 1, "()")
        match rng.randrange(16):
            case 0:
                cluster.connect(rng.choice(NODES), self.key(), now)
            case 1 | 2:
                cluster.names.register(name, rng.choice((own, own, other, pid)), self.key(), now)
            case 3:
                cluster.names.unregister(name, self.key(), now)
            case 4:
                cluster.spawns.start(
                    self.key(number), other.node, number, rng.random() < 0.5, function, (), now
                )
            case 5:
                cluster.calls.expect(self.key(), None, now + 3.0)
            case 6:
                cluster.links.link(number, other)
            case 7:
                cluster.links.unlink(number, other)
            case 8:
                cluster.links.monitor(number, rng.randrange(9), other)
            case 9:
                cluster.links.demonitor(number, rng.randrange(9), other)
            case 10:
                self._exit(number)
            case 11:
                cluster.monitor_node(number, rng.choice(NODES))
            case 12:
                cluster.disconnect(rng.choice(PEERS), now)
            case 13 if self.connections:
                cluster.request_status(rng.choice(self.connections), 1, now)
            case 15 if sessions := cluster.sessions.all():
                cluster.calls.expect(self.key(), rng.choice(sessions), now + 3.0)
            case 14 if rng.random() < 0.1:
                cluster.stop("stop", now)
                cluster.start(OWN, OWN_CREATION, now)
            case _:
                cluster.whereis(name)

    def _exit(self, number: int) -> None:
        if len(self.alive) > 1:
            self.alive.discard(number)
            self.cluster.process_exited(number, CRASH, self.now)
            self.cluster.links.exit(number, wellformed.pid(self.rng), CRASH, True)

    # Final checks

    def check_cleanup(self) -> None:
        """Disconnect all peers, let all deadlines expire, and check that no state is leaked."""
        cluster = self.cluster
        while self.connections:
            self.drop_connection()
            self.flush()
        if cluster.nodes() or cluster.sessions.all():
            raise Broken(f"sessions without connections: {cluster.nodes()}")
        for _ in range(MAX_DEADLINES):
            while self.dials:
                dial = self.dials.pop()
                cluster.sessions.dial_failed(
                    dial.name, dial.attempt, Outcome.NO_ANSWER, "no", self.now
                )
                self.flush()
            due = cluster.next_deadline(self.now)
            if due is None:
                break
            self.now = max(self.now, due)
            cluster.tick(self.now)
            self.flush()
        else:
            raise Broken("the deadlines never stop")
        waiting = {key: caller for key, caller in self.open.items() if caller in (0, *self.alive)}
        if waiting:
            raise Broken(f"unresolved calls: {waiting}")
        known = cluster.names.table.some(sys.maxsize)
        stale = [pid for _, pid in known if pid.node != OWN or pid.number not in self.alive]
        if stale:
            raise Broken(f"leaked names of exited processes: {stale}")
        names: Any = cluster.names
        if (
            names._locks._holders
            or names._locks._queues
            or names._ballots
            or names._forwarded._requests
        ):
            raise Broken("leaked locks or ballots")


def states(rng: random.Random) -> None:
    """Run a node through up to 40 random events, and then check for leaked state."""
    world = World(rng)
    events = [
        world.accept_peer,
        world.finish_dial,
        world.deliver_message,
        world.drop_connection,
        world.advance_time,
        world.call_locally,
    ]
    for event in rng.choices(events, [4, 4, 14, 1, 2, 6], k=rng.randint(1, 40)):
        event()
        world.flush()
    world.check_cleanup()
