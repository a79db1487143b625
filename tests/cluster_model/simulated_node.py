"""A simulated node: the real state machines, driven over a simulated network.

`SimulatedNode` replaces `driver.Node`: it executes the effects of a real `Cluster`. Handshakes use
the real `Initiator` and `Acceptor`, and messages use the real codec and framing. Processes are
models that follow the rules of the process runtime.

A node continuously checks its guarantees to programs, and raises `Violation` if one fails.
"""

import hashlib
import sys
from collections import deque
from collections.abc import Callable
from typing import Any

from meshrt.cluster.remote.receiving import receive
from meshrt.cluster.state import effects as do
from meshrt.cluster.state.cluster import Cluster
from meshrt.cluster.state.session import Outcome, Session
from meshrt.cluster.state.settings import Settings
from meshrt.cluster.terms.codec import TermCodec
from meshrt.cluster.terms.primitives import PidTriple
from meshrt.cluster.wire.codec import MessageCodec
from meshrt.cluster.wire.handshake import Established, Identity
from meshrt.cluster.wire.messages import Call, Message, Request, Send, Spawn, WireReason
from tests.cluster_model.simulated_calls import SimulatedCalls
from tests.cluster_model.simulated_connection import SimulatedConnection
from tests.cluster_model.simulated_handshake import Accepting, Dialling, Discovering
from tests.cluster_model.simulated_network import Network, Stream
from tests.cluster_model.simulated_process import SimulatedProcess, Violation
from tests.cluster_model.simulated_services import SimulatedServices

COOKIE = "shared"
NORMAL = WireReason("normal", "normal")
CRASH = WireReason("error", "crash")


class SimulatedNode:
    """One incarnation of a node. Process 1 traps exits and monitors all other nodes."""

    def __init__(
        self,
        network: Network,
        name: str,
        creation: int,
        settings: Settings,
        find: Callable[[str], SimulatedNode | None],
        log: Callable[[str], None],
    ) -> None:
        self.network = network
        self.name = name
        self.creation = creation
        self.settings = settings
        self.running = True
        self.paused = False
        self.slowness = 0.0
        self.processes: dict[int, SimulatedProcess] = {}
        self.cluster = Cluster(settings, lambda number: number in self.processes, 10**18)
        self.codec = MessageCodec(TermCodec(lambda value: None, lambda triple: triple))
        self.streams: dict[Stream, None] = {}
        self.reports: list[str] = []
        self.node_events: dict[str, list[str]] = {}
        self.met: set[tuple[str, int]] = set()
        self._find = find
        self._log = log
        self.identity = Identity(name, creation, COOKIE)
        self.certificate = hashlib.sha256(f"{name} {creation}".encode()).digest()
        self._numbers = 0
        self._references = 0
        self._keys = 0
        self.open_calls: dict[int, str] = {}
        self._calls: dict[int, tuple[int | None, Callable[[Any], None]]] = {}
        self._sent: dict[tuple[int, int, PidTriple], int] = {}
        self._received: dict[tuple[int, PidTriple, int], int] = {}
        self._deferred: list[Callable[[], None]] = []
        self._backlog: deque[Callable[[], None]] = deque()
        self._alarm: float | None = None
        self._resolved: set[int] = set()
        self._flushing = False
        self.calls = SimulatedCalls(self)
        self.services = SimulatedServices(self)
        self.serve = self.services.serve
        self.start_call = self.calls.start
        self._source: SimulatedConnection | None = None
        self._actions: dict[type[do.Effect], Callable[[Any], None]] = {
            do.Transmit: lambda e: e.connection.send(e.message),
            do.Dial: self._dial,
            do.Close: self._close,
            do.Notify: self._notify,
            do.MembershipChanged: lambda _effect: None,
            do.AddLink: self._add_link,
            do.DropLink: self._drop_link,
            do.SignalExit: self._signal_exit,
            do.AddMonitor: self._add_monitor,
            do.DropMonitor: self._drop_monitor,
            do.SignalDown: self._signal_down,
            do.StartProcess: self._start_process,
            do.Resolve: lambda e: self.resolve(e.key, e.value),
            do.Report: lambda e: self.reports.append(e.text),
            do.Announce: lambda _effect: None,
        }
        self.cluster.start(name, creation, self.now)
        self.watcher = self.spawn(trap=True)

    def __str__(self) -> str:
        return f"{self.name}#{self.creation}"

    # ---------------------------------------------------------------------------- time

    @property
    def now(self) -> float:
        return self.network.clock.now

    def later(self, delay: float, action: Callable[[], None]) -> None:
        """Schedule `action` in `delay` seconds, subject to the rules of `when_awake`."""
        self.network.clock.after(delay, lambda: self.when_awake(action))

    def when_awake(self, action: Callable[[], None]) -> None:
        """Run `action` now, or on resume if the node is suspended. Drop it if the node is dead.

        A slow node queues its actions and runs one every `slowness` seconds.
        """
        if self.paused:
            self._deferred.append(action)
        elif not self.running:
            return
        elif self.slowness or self._backlog:
            self._backlog.append(action)
            if len(self._backlog) == 1:
                self.network.clock.after(self.slowness, self._work)
        else:
            action()

    def _work(self) -> None:
        """Run the next action in the backlog, or all of them if the node is no longer slow."""
        if self.paused:
            self.network.clock.after(1.0, self._work)
            return
        while self._backlog:
            # Leave the action in the backlog while it runs, so that new actions are queued last.
            self._backlog[0]()
            if self._backlog:
                self._backlog.popleft()
            if self.slowness and self._backlog:
                self.network.clock.after(self.slowness, self._work)
                return

    def pause(self) -> None:
        """Suspend the node, like SIGSTOP. Incoming data is buffered."""
        self.paused = True

    def resume(self) -> None:
        """Resume the node, like SIGCONT. Only the order within each stream is guaranteed."""
        self.paused = False
        deferred, self._deferred = self._deferred, []
        self._set_alarm()
        for action in deferred:
            self.when_awake(action)

    def _set_alarm(self) -> None:
        due = self.cluster.next_deadline(self.now)
        if due is None or (self._alarm is not None and self._alarm <= due):
            return
        self._alarm = max(due, self.now)
        self.later(self._alarm - self.now, self._tick)

    def _tick(self) -> None:
        if self._alarm is None or self._alarm > self.now:
            return
        self._alarm = None
        self.cluster.tick(self.now)
        self.flush()

    # ------------------------------------------------------------------------- lifecycle

    def crash(self, *, silently: bool) -> None:
        """Kill the node. Its connections are reset, unless `silently` simulates a host failure."""
        self.running = False
        self._deferred.clear()
        self._backlog.clear()
        self.paused = False
        for stream in self.streams:
            if silently:
                stream.vanish()
            else:
                stream.close()

    def stop(self) -> None:
        """Shut down gracefully and notify the peers, as an exiting program does."""
        self.cluster.announce_stop()
        for number in list(self.processes):
            self.exit(number, WireReason("shutdown", "shutdown"))
        self.cluster.stop("stop", self.now)
        self.flush()

    # ----------------------------------------------------------------------- program API

    def call(
        self,
        what: str,
        begin: Callable[[int], object],
        then: Callable[[Any], None],
        number: int | None = None,
    ) -> None:
        """Start an asynchronous operation by calling `begin` with a new key.

        When the cluster resolves the key, `then` receives the result, unless the process `number`
        has exited by then.
        """
        self._keys += 1
        self._calls[self._keys] = (number, then)
        self.open_calls[self._keys] = what
        begin(self._keys)
        self.flush()

    def send_call(self, session: Session | None, message: Call | Request, end: float) -> None:
        """Send a call with the deadline `end`. `session` is None for a call to this node."""
        self.cluster.calls.expect(message.request, session, end)
        if session is not None:
            session.connection.send(message)
        else:
            assert isinstance(message, Call)
            self.start_call(None, message)

    def connect(self, name: str, then: Callable[[int], None] = lambda code: None) -> None:
        begin = lambda key: self.cluster.connect(name, key, self.now)  # noqa: E731
        self.call(f"connect {name}", begin, then)

    def register(self, name: str, pid: PidTriple, then: Callable[[int], None]) -> None:
        begin = lambda key: self.cluster.names.register(name, pid, key, self.now)  # noqa: E731
        self.call(f"register {name} {pid.node} {pid.number}", begin, then)

    def unregister(self, name: str, then: Callable[[int], None] = lambda code: None) -> None:
        begin = lambda key: self.cluster.names.unregister(name, key, self.now)  # noqa: E731
        self.call(f"unregister {name}", begin, then)

    def names(self) -> dict[str, PidTriple]:
        """Return this node's view of all global names."""
        return dict(self.cluster.names.table.some(sys.maxsize))

    def watch_node(self, name: str) -> None:
        """Subscribe process 1 to the nodeup and nodedown events of a node."""
        self.cluster.monitor_node(1, name)
        self.flush()

    def pid(self, number: int) -> PidTriple:
        return self.cluster.own_pid(number)

    def spawn(self, *, trap: bool) -> SimulatedProcess:
        self._numbers += 1
        number = self._numbers
        process = SimulatedProcess(
            number, lambda message: self._deliver(number, message), trap=trap
        )
        self.processes[number] = process
        return process

    def spawn_there(self, node: str, requester: int, *, linked: bool) -> None:
        self.call(
            f"spawn at {node}",
            lambda key: self.cluster.spawns.start(
                key, node, requester, linked, ("f", 0, "()"), (), self.now
            ),
            lambda _child: None,
            requester,
        )

    def send(self, number: int, pid: PidTriple, text: str = "") -> None:
        """Send `text` from the process `number` to `pid`, with a per-session sequence number."""
        session = self.cluster.session_with(pid)
        if session is None:
            return
        connection: Any = session.connection
        serial = connection.stream.serial
        key = (serial, number, pid)
        count = self._sent[key] = self._sent.get(key, 0) + 1
        message = (self.name, self.creation, number, serial, count, text)
        connection.send(Send(pid.number, pid.creation, message), number)

    def sent(self, number: int, pid: PidTriple, session: Session) -> int:
        """Return the number of messages sent from the process `number` to `pid` in `session`."""
        connection: Any = session.connection
        return self._sent.get((connection.stream.serial, number, pid), 0)

    def heard(self, sender: PidTriple, number: int, connection: SimulatedConnection) -> int:
        """Return how many messages the process `number` received from `sender` on `connection`."""
        return self._received.get((connection.stream.serial, sender, number), 0)

    def link(self, number: int, pid: PidTriple) -> None:
        links = self.processes[number].links
        if pid not in links:
            links.add(pid)
            self.cluster.links.link(number, pid)
            self.flush()

    def unlink(self, number: int, pid: PidTriple) -> None:
        links = self.processes[number].links
        if pid in links:
            links.discard(pid)
            self.cluster.links.unlink(number, pid)
            self.flush()

    def monitor(self, number: int, pid: PidTriple) -> int:
        self._references += 1
        self.processes[number].monitors[self._references] = pid
        self.cluster.links.monitor(number, self._references, pid)
        self.flush()
        return self._references

    def demonitor(self, number: int, ref: int) -> None:
        pid = self.processes[number].monitors.pop(ref, None)
        if pid is not None:
            self.cluster.links.demonitor(number, ref, pid)
            self.flush()

    def exit(self, number: int, reason: WireReason) -> None:
        """Exit a process: remove its names, then signal its links, then notify its monitors."""
        process = self.processes.pop(number)
        process.alive, process.reason = False, reason
        for key in [key for key, (caller, _) in self._calls.items() if caller == number]:
            del self._calls[key], self.open_calls[key]
        self.calls.process_exited(number, reason)
        self.cluster.process_exited(number, reason, self.now)
        self.flush()
        for pid in sorted(process.links, key=str):
            self.cluster.links.exit(number, pid, reason, True)
        for ref, pid in process.monitors.items():
            self.cluster.links.demonitor(number, ref, pid)
        for watcher, ref in sorted(process.watchers, key=str):
            self.cluster.links.down(number, ref, watcher, reason)
        self.flush()

    def resolve(self, key: int, value: object) -> None:
        if key in self._resolved:
            raise Violation(f"{self}: a call was resolved twice: {value}")
        self._resolved.add(key)
        if key in self._calls:
            what = self.open_calls.pop(key)
            self._log(f"{self}: {what} returned {value}")
            _, then = self._calls.pop(key)
            then(value)

    # ----------------------------------------------------------------------- connections

    def messages_received(self, connection: SimulatedConnection, messages: list[Message]) -> None:
        self._source = connection
        receive(self, connection, messages)

    def find(self, number: int) -> SimulatedProcess | None:
        return self.processes.get(number)

    def push(self) -> None:
        """Do nothing, because queued messages are already sent without any virtual delay."""

    def connection_lost(self, connection: SimulatedConnection, reason: str) -> None:
        self.streams.pop(connection.stream, None)
        self.cluster.connection_lost(connection, reason, self.now)
        self.flush()

    def connected(self, stream: Stream, event: Established) -> None:
        connection = SimulatedConnection(self, stream, event.peer)
        self.cluster.connection_up(connection, self.now)
        self.flush()
        if self.cluster.sessions.of(connection) is None:
            self.streams.pop(stream)
            stream.close()
        else:
            connection.run(event.trailing)

    def _dial(self, effect: do.Dial) -> None:
        deadline = self.now + self.settings.connect_time

        def fail(outcome: Outcome, text: str) -> None:
            self.cluster.sessions.dial_failed(effect.name, effect.attempt, outcome, text, self.now)
            self.flush()

        def attempt() -> None:
            if self.now >= deadline:
                fail(Outcome.NO_ANSWER, "no answer")
            elif not self.network.reachable(self.name, effect.name):
                self.later(min(1.0, max(deadline - self.now, 0.0)), attempt)
            else:
                self.later(2 * self.network.delay(), reach)

        def reach() -> None:
            peer = self._find(effect.name)
            if peer is None or not peer.cluster.is_started:
                fail(Outcome.NO_ANSWER, "connection refused")
            else:
                here, there = self.network.connect(self.name, effect.name)
                Accepting(peer, there)
                Dialling(self, here, peer.certificate, effect, fail)

        attempt()

    def introduce(self, names: list[str]) -> None:
        """Dial the members that are not connected, as the entity runtime does."""
        for name in names:
            if self.cluster.sessions.find(name) is None:
                self.cluster.introduce(name, self.now)
        self.flush()

    def discover(self, name: str) -> None:
        """Dial a node's address without expecting a particular name, as DNS discovery does."""
        peer = self._find(name)
        if peer and peer.cluster.is_started and self.network.reachable(self.name, name):
            here, there = self.network.connect(self.name, name)
            Accepting(peer, there)
            Discovering(self, here, peer.certificate)

    def find_lost_message(self, peer: SimulatedNode) -> str | None:
        """Describe a message to a live process on `peer` that was lost within an open session.

        Return None if all such messages have arrived.
        """
        session = self.cluster.sessions.find(peer.name)
        connection: Any = session.connection if session is not None else None
        for (serial, number, pid), sent in self._sent.items():
            if connection is None or serial != connection.stream.serial:
                continue
            if pid.creation != peer.creation or pid.number not in peer.processes:
                continue
            sender = PidTriple(self.name, self.creation, number)
            heard = peer._received.get((serial, sender, pid.number), 0)
            if heard != sent:
                return f"{heard} of {sent} messages from {sender} reached {pid}"
        return None

    # --------------------------------------------------------------------------- effects

    def flush(self) -> None:
        if self._flushing:
            return
        self._flushing = True
        while effects := self.cluster.take_effects():
            for effect in effects:
                self._actions[effect.__class__](effect)
        self._flushing = False
        self._set_alarm()

    def _close(self, effect: do.Close) -> None:
        if effect.abort:
            effect.connection.abort(effect.reason)
        else:
            effect.connection.close(effect.reason)

    def _deliver(self, receiver: int, message: Any) -> None:
        """Check that an incoming message is in sequence and arrived on the right connection."""
        name, creation, number, serial, position, _ = message
        sender = PidTriple(name, creation, number)
        assert self._source is not None
        if self._source.stream.serial != serial:
            raise Violation(f"{self}: a message sent on connection {serial} arrived on another")
        key = (serial, sender, receiver)
        expected = self._received.get(key, 0) + 1
        if position != expected:
            raise Violation(f"{self}: message {position} from {sender} instead of {expected}")
        self._received[key] = expected

    def _notify(self, effect: do.Notify) -> None:
        process = self.processes.get(effect.number)
        if process is None:
            return
        process.mailbox.append((effect.kind, effect.name))
        if effect.kind == "global_conflict":
            return
        self._log(f"{self} receives {effect.kind} {effect.name}")
        events = self.node_events.setdefault(effect.name, [])
        if events and events[-1] == effect.kind:
            raise Violation(f"{self}: duplicate {effect.kind} for {effect.name}")
        events.append(effect.kind)
        session = self.cluster.sessions.find(effect.name)
        if session is not None:
            self.met.add((session.name, session.creation))
        if effect.kind == "nodedown" and len(events) > 1:
            self._check_nothing_left_of(effect.name)

    def _check_nothing_left_of(self, name: str) -> None:
        """Check that nodedown is delivered after all other effects of losing the node."""
        session = self.cluster.sessions.find(name)
        gone = None if session is None else session.creation
        if session is not None and session.ready:
            raise Violation(f"{self}: nodedown for {name}, which is still connected")
        for process in self.processes.values():
            for pid in (*process.links, *process.monitors.values()):
                if pid.node == name and pid.creation != gone:
                    raise Violation(f"{self}: nodedown for {name} before the signal from {pid}")
        for pid in self.names().values():
            if pid.node == name and pid.creation != gone:
                raise Violation(f"{self}: nodedown for {name} before its names were removed")

    def _add_link(self, effect: do.AddLink) -> None:
        process = self.processes.get(effect.number)
        if process is not None:
            process.links.add(effect.remote)
        else:
            self.cluster.links.exit(effect.number, effect.remote, do.NOPROC, True)

    def _drop_link(self, effect: do.DropLink) -> None:
        process = self.processes.get(effect.number)
        if process is not None:
            process.links.discard(effect.remote)

    def _signal_exit(self, effect: do.SignalExit) -> None:
        process = self.processes.get(effect.number)
        if process is None:
            return
        if effect.linked:
            if effect.sender not in process.links:
                return
            process.links.discard(effect.sender)
        if process.trap:
            process.mailbox.append(("exit", effect.sender, effect.reason.text))
        elif effect.reason.kind not in ("normal", "shutdown"):
            self.exit(effect.number, WireReason("linked", effect.reason.text, effect.sender))

    def _add_monitor(self, effect: do.AddMonitor) -> None:
        self.processes[effect.number].watchers.add((effect.watcher, effect.ref))

    def _drop_monitor(self, effect: do.DropMonitor) -> None:
        process = self.processes.get(effect.number)
        if process is not None:
            process.watchers.discard((effect.watcher, effect.ref))

    def _signal_down(self, effect: do.SignalDown) -> None:
        process = self.processes.get(effect.number)
        if process is not None and process.monitors.pop(effect.ref, None) is not None:
            process.mailbox.append(("down", effect.ref, effect.target, effect.reason.text))

    def _start_process(self, effect: do.StartProcess) -> None:
        request: Spawn = effect.spawn
        process = self.spawn(trap=False)
        if request.linked:
            process.links.add(request.requester)
            self.cluster.link_before_start(effect.connection, request, process.number)
        self.cluster.process_started(effect.connection, request, process.number, "")
