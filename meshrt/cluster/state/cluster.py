"""The cluster state of a node, and its transitions on connections, messages, calls and time.

`Cluster` composes the other modules of this package. It performs no I/O and reads no clock. The
time is an argument, in seconds on the connections' clock, and `take_effects` returns the resulting
actions in order. Messages for processes, calls and replies bypass this class (see
`meshrt.cluster.remote.receiving`).

When a session closes, all observers see the same order of events. First, the peer and its global
names disappear. Then exit signals and DOWN messages are delivered, and finally `(:nodedown, …)`.
"""

from collections.abc import Callable
from typing import TYPE_CHECKING

from meshrt.cluster.state.calls import CallRequests
from meshrt.cluster.state.duplicate_nodes import DuplicateNodes
from meshrt.cluster.state.effects import (
    Announce,
    Close,
    Effect,
    MembershipChanged,
    Report,
    Resolve,
    StartProcess,
    Transmit,
)
from meshrt.cluster.state.heartbeat import Heartbeat
from meshrt.cluster.state.joins import Joins
from meshrt.cluster.state.links import Links
from meshrt.cluster.state.membership import Membership
from meshrt.cluster.state.name_registration import GlobalNames
from meshrt.cluster.state.node_monitors import NodeMonitors
from meshrt.cluster.state.session import (
    CONNECTED,
    NOT_STARTED,
    Cause,
    Rejection,
    Session,
    Sessions,
)
from meshrt.cluster.state.settings import Settings
from meshrt.cluster.state.spawns import SpawnRequests
from meshrt.cluster.state.status_requests import StatusRequests
from meshrt.cluster.terms.primitives import PidTriple
from meshrt.cluster.wire.messages import (
    Demonitor,
    Exit,
    Goodbye,
    Leaving,
    Link,
    LostPeer,
    Meshed,
    Message,
    Monitor,
    MonitorExit,
    NodeInfo,
    PeerList,
    Ping,
    Pong,
    Spawn,
    SpawnReply,
    Unlink,
    Unlinked,
    WireReason,
)

if TYPE_CHECKING:
    from meshrt.cluster.wire.connection import Connection

NO_NODE = "nonode@nohost"
"""The node name that is used for global names until the node is started."""
DISCONNECT = "disconnect"
"""The `Goodbye` reason for an explicit `Node.disconnect`."""
PARTITION = "partition"
"""The `Goodbye` reason for a peer that is dropped because other members cannot reach it."""

_DEPARTURES = {
    Cause.LOST: "the connection was lost",
    Cause.LEFT: "it disconnected",
    Cause.STOPPED: "it stopped",
    Cause.CLOSED: "this node disconnected",
    Cause.RESTARTED: "it restarted",
}


class Cluster:
    """The cluster state of one node.

    Args:
        alive: Returns whether the local process with a given number is alive.
        epoch: The offset in nanoseconds from event time to Unix time.
    """

    def __init__(self, settings: Settings, alive: Callable[[int], bool], epoch: int = 0) -> None:
        self.settings = settings
        self.name = NO_NODE
        self.creation = 0
        self.is_leaving = False
        self.alive = alive
        self._effects: list[Effect] = []
        emit = self._effects.append
        self._emit = emit
        self.sessions = Sessions(emit, self, settings.connect_time)
        self._membership = Membership(emit, self.sessions, settings)
        self._joins = Joins(emit, self.sessions, settings.connect_time / 2)
        self._heartbeat = Heartbeat(settings.ticktime)
        self._duplicates = DuplicateNodes(emit, settings.ticktime)
        # Called with the name of a peer that has failed, as opposed to one that has left.
        self.on_loss: Callable[[str], object] = lambda _name: None
        # Called with the name of a peer that a starting node need not wait for any more, because
        # its session has become ready or it has stopped gracefully.
        self.on_met: Callable[[str], object] = lambda _name: None
        self.names = GlobalNames(emit, self.sessions, alive, epoch, settings.register_time)
        self.names.rename(NO_NODE, 0, 0.0)
        self.links = Links(emit, self)
        self.spawns = SpawnRequests(emit, self.sessions, self.own_pid, settings.spawn_time)
        self.calls = CallRequests(emit)
        self.node_monitors = NodeMonitors(emit)
        self._status_requests = StatusRequests(emit)
        self._heartbeat_at: float | None = None

    def take_effects(self) -> list[Effect]:
        """Remove and return the pending effects, in execution order."""
        effects = self._effects[:]
        self._effects.clear()
        return effects

    # ---------------------------------------------------------------- node lifecycle

    @property
    def is_started(self) -> bool:
        """Whether the node has been started."""
        return self.creation != 0

    def start(self, name: str, creation: int, now: float) -> None:
        """Start the node as `name`, with the non-zero incarnation number `creation`."""
        self.name, self.creation = name, creation
        self.sessions.own_name = name
        self.names.rename(name, creation, now)

    def announce_stop(self) -> None:
        """Leave the peers' `Node.list()`. Call this before a graceful stop affects any process.

        The notice precedes the exit signals on each connection, so a supervisor on another node
        does not choose this node for the restart.
        """
        if self.is_started and not self.is_leaving:
            self.is_leaving = True
            for session in self.sessions.all():
                self._emit(Transmit(session.connection, Leaving()))

    def stop(self, reason: str, now: float) -> None:
        """Send `Goodbye` to all peers and stop the node."""
        self._joins.clear()
        for session in self.sessions.all():
            self._leave(session, reason, now, stops=True)
        self.calls.session_closed(None)
        self._membership.clear()
        self.sessions.clear()
        self.name, self.creation, self.is_leaving = NO_NODE, 0, False
        self.sessions.own_name = ""
        self.names.rename(NO_NODE, 0, now)

    def nodes(self) -> list[str]:
        """Return the names of the connected nodes that are not leaving, sorted."""
        return sorted(session.name for session in self.sessions.all() if session.is_listed)

    def nodes_with_role(self, role: str) -> list[str]:
        """Return the sorted names of the listed nodes with `role`, which may include this node."""
        names = [peer.name for peer in self.sessions.all() if peer.is_listed and role in peer.roles]
        if self.is_started and not self.is_leaving and role in self.settings.roles:
            names.append(self.name)
        return sorted(names)

    def pending_peers(self) -> list[str]:
        """Return the nodes that are about to be dialled, are connecting or are being synced."""
        syncing = [session.name for session in self.sessions.all() if not session.ready]
        return [*self._membership.untried_nodes(), *self.sessions.connecting(), *syncing]

    def connect(self, name: str, key: int, now: float) -> None:
        """Connect to `name`, and resolve `key` with the code for `Node.connect`."""
        if not self.is_started:
            self._emit(Report("connect: this node is not started"))
            self._emit(Resolve(key, NOT_STARTED))
        elif name == self.name:
            self._emit(Resolve(key, CONNECTED))
        else:
            self.sessions.want(name, now, key)

    def join(self, name: str, now: float) -> None:
        """Make `name` a static peer, which is dialled in the background whenever it is missing."""
        if self.is_started and name != self.name:
            self._membership.add_static_peer(name, now)

    def introduce(self, name: str, now: float) -> None:
        """Dial a node that another source, such as the store of entities, lists as a member.

        The call does nothing if `name` is invalid, or if the nodes are disconnected on purpose: by
        `Node.disconnect`, or to keep the groups of a partition disjoint. A failed dial is not
        retried, so the caller may repeat the call at intervals.
        """
        if self.is_started and name != self.name:
            self._membership.introduce(name, now)

    def disconnect(self, name: str, now: float) -> bool:
        """Close the session with `name` and do not reconnect. Return False if not connected."""
        self._membership.forget(name)
        session = self.sessions.find(name)
        if session is None:
            return False
        self._leave(session, DISCONNECT, now)
        return True

    def _leave(self, session: Session, reason: str, now: float, *, stops: bool = False) -> None:
        self._emit(Transmit(session.connection, Goodbye(reason, stops)))
        self.sessions.end(session, Cause.CLOSED, reason, now)

    # --------------------------------------------------------- events from connections

    def confirm(self, name: str, creation: int, now: float) -> Rejection | None:
        """Repeat `Sessions.admit` after authentication. If it succeeds, `connection_up` follows."""
        rejection = self.sessions.admit(name, creation)
        session = self.sessions.find(name)
        if rejection is None and session is not None and not session.connection.closed:
            rejection = self._duplicates.refuse(session, creation, now)
            if rejection is None:
                self._on_session_lost(
                    session, "unresponsive, and replaced by a restarted node", now
                )
        if rejection is None and self.is_started:
            self.sessions.on_admitted(name, now)
        return rejection

    def connection_up(self, connection: Connection, now: float) -> None:
        """Handle a connection that has completed the handshake."""
        if self.is_started:
            self.sessions.on_connected(connection, now)
        else:
            # The node stopped during the handshake.
            self._emit(Close(connection, "the node has stopped", abort=True))

    def connection_lost(self, connection: Connection, reason: str, now: float) -> None:
        """Handle a closed connection, after all of its messages have been received."""
        session = self.sessions.of(connection)
        if session is not None:
            self._on_session_lost(session, reason, now)

    def meet(self, name: str, creation: int, now: float) -> int | None:
        """Record that a discovery dial has reached `name`. See `Sessions.meet`.

        Returns the dial's attempt number. Returns None if the connection is not needed, or if a
        partial partition has put the two nodes in different groups.
        """
        if self._membership.is_separated(name, creation):
            return None
        return self.sessions.meet(name, now)

    def dial_answered(self, name: str, creation: int, attempt: int) -> bool:
        """Record that a dial has reached `name`. Return whether to complete the handshake.

        A probe stops here. So does a dial that lost to the peer's own, because it must not undo a
        later `Node.disconnect`.
        """
        self._membership.on_answer(name, creation)
        return self.sessions.is_dialling(name, attempt)

    def receive(self, connection: Connection, message: Message, now: float) -> None:
        """Handle a control message, which is addressed to the node rather than to a process."""
        session = self.sessions.of(connection)
        if session is None:
            return
        match message:
            case Ping():
                # On a full connection, the queued data already serves as a heartbeat.
                if not connection.full:
                    self._emit(Transmit(connection, Pong(message.token)))
            case Pong():
                self._status_requests.pong(session, message.token, now)
                self._membership.partitions.on_pong(session, now)
            case Goodbye():
                session.has_stopped = message.stops
                cause = Cause.STOPPED if message.stops else Cause.LEFT
                self.sessions.end(session, cause, message.reason, now)
                if message.reason == DISCONNECT:
                    self._membership.forget(session.name)
                elif message.reason == PARTITION:
                    self._membership.dropped_by(session, now)
            case Leaving():
                if session.is_listed:
                    self._emit(MembershipChanged(session.name, has_joined=False))
                session.is_leaving = True
            case PeerList():
                expected = self._membership.peers_of(session, message.names, now)
                self._joins.on_peer_list(session, expected)
            case NodeInfo():
                self._membership.on_node_info(session, message)
            case Meshed():
                self._joins.on_meshed(session, now)
            case LostPeer():
                self._membership.lost_by(session, message, now)
                self._joins.on_lost_peer(session, message.name, now)
            case Link() | Unlink() | Unlinked() | Exit() | Monitor() | Demonitor() | MonitorExit():
                self.links.receive(session, message)
            case Spawn(requester=requester):
                if (requester.node, requester.creation) == (session.name, session.creation):
                    self._emit(StartProcess(connection, message))
                else:
                    self.process_started(
                        connection, message, None, "the requester is on a different node"
                    )
            case SpawnReply():
                self.spawns.on_reply(session, message, now)
            case _:
                self.names.receive(session, message, now)

    def _on_session_lost(self, session: Session, reason: str, now: float) -> None:
        self._emit(Report(f"lost {session.name}: {reason}"))
        self.sessions.end(session, Cause.LOST, reason, now)

    # --------------------------------------------------------------- session callbacks

    def session_opened(self, session: Session, now: float) -> None:
        self._joins.on_session_opened(session)
        self._membership.on_session_opened(session)
        if self.is_leaving:
            self._emit(Transmit(session.connection, Leaving()))
        self.names.on_session_opened(session)

    def session_synced(self, session: Session, now: float) -> None:
        self._joins.on_synced(session, now)

    def session_ready(self, session: Session, now: float) -> None:
        self.node_monitors.notify(session.name, connected=True)
        if session.is_listed:
            self._emit(MembershipChanged(session.name, has_joined=True))
        self.on_met(session.name)
        self._emit(Announce(f"{session.name} joined", session.name, True))

    def session_closed(self, session: Session, cause: Cause, now: float) -> None:
        self.names.on_session_closed(session, now)
        self.links.session_closed(session)
        self.spawns.session_closed(session)
        self.calls.session_closed(session)
        self._status_requests.session_closed(session)
        if session.is_listed:
            self._emit(MembershipChanged(session.name, has_joined=False))
        if session.is_synced:
            # Messages flow during the join barrier already, so monitors must see this loss too.
            self.node_monitors.notify(session.name, connected=True)
        self.node_monitors.notify(session.name, connected=False)
        if cause is Cause.STOPPED:
            self.on_met(session.name)
        if session.ready:
            if cause in (Cause.LOST, Cause.RESTARTED):
                self.on_loss(session.name)
            text = f"{session.name} left: {_DEPARTURES[cause]}"
            self._emit(Announce(text, session.name, cause in (Cause.STOPPED, Cause.CLOSED)))
        self._membership.on_session_closed(session, cause, now)
        self._joins.on_session_closed(session, now)

    def dial_failed(self, name: str, now: float, *, name_in_use: bool, was_slow: bool) -> None:
        self._membership.dial_failed(name, now, name_in_use=name_in_use, was_slow=was_slow)

    # ------------------------------------------------------------- pids

    def session_with(self, pid: PidTriple) -> Session | None:
        """Return the session with the node and incarnation of `pid`, or None."""
        session = self.sessions.find(pid.node)
        return session if session is not None and session.creation == pid.creation else None

    def own_pid(self, number: int) -> PidTriple:
        """Return the triple of the local process `number`."""
        return PidTriple(self.name, self.creation, number)

    # ----------------------------------------------------------------------- spawning

    def link_before_start(self, connection: Connection, spawn: Spawn, number: int) -> None:
        """Link the new process `number` to its requester. Call this before the process runs."""
        session = self.sessions.of(connection)
        if session is not None:
            session.links.add_link(number, spawn.requester.number)

    def process_started(
        self, connection: Connection, spawn: Spawn, number: int | None, text: str
    ) -> None:
        """Reply to a spawn request with the new process's number, or with None and an error."""
        if number is None:
            self._emit(Report(f"spawn for {spawn.requester.node} refused: {text}"))
        reply = SpawnReply(spawn.request, number is not None, number or 0, text)
        self._emit(Transmit(connection, reply))

    # ------------------------------------------------------- node monitors, global names

    def monitor_node(self, number: int, name: str, was_connected: bool = True) -> None:
        """Subscribe the local process `number` to `nodeup` and `nodedown` events for `name`.

        It gets an event at once if the node's state differs from `was_connected`.
        """
        session = self.sessions.find(name)
        # The peer may be ready first, and its processes may have sent messages already.
        connected = name == self.name or (session is not None and session.is_synced)
        self.node_monitors.add(number, name, connected=connected, was_connected=was_connected)

    def whereis(self, name: str) -> PidTriple | None:
        """Return the process with this global name, or None."""
        entry = self.names.table.whereis(name)
        return entry.pid if entry is not None else None

    def request_status(self, connection: Connection, request: int, now: float) -> None:
        """Handle an admin status request: ping all peers, and then emit `SendStatus`."""
        self._status_requests.start(connection, request, self.sessions.all(), now)

    def process_exited(self, number: int, reason: WireReason, now: float) -> None:
        """Clean up after a local process. Call this before its links and monitors are notified."""
        self.names.process_exited(number, now)
        self.node_monitors.process_exited(number)
        self.spawns.process_exited(number, reason)

    # --------------------------------------------------------------------------- time

    def tick(self, now: float) -> None:
        """Send heartbeats, detect failed peers and process expired deadlines."""
        if self._heartbeat.was_stalled(now):
            for session in self.sessions.all():
                session.alive_from = now
        for session in self.sessions.all():
            reason = self._heartbeat.loss_reason(session, now)
            if reason is not None:
                self._on_session_lost(session, reason, now)
            elif self._heartbeat.wants_ping(session, now):
                session.pinged_at = now
                self._emit(Transmit(session.connection, Ping(0)))
        self._joins.tick(now)
        self.sessions.tick(now)
        for session in self._membership.tick(now):
            self._leave(session, PARTITION, now)
        self.names.tick(now)
        self.spawns.tick(now)
        self.calls.tick(now)
        self._status_requests.tick(now)
        self._heartbeat_at = self._heartbeat.schedule(self.sessions.all(), now)

    def next_deadline(self, now: float) -> float | None:
        """Return the time at which `tick` must next run, or None if there is no deadline."""
        if self._heartbeat_at is None and self.sessions.all():
            self._heartbeat_at = self._heartbeat.schedule(self.sessions.all(), now)
        times = [
            self._heartbeat_at,
            self.sessions.next_deadline(),
            self._joins.next_deadline(),
            self._membership.next_deadline(),
            self.names.next_deadline(),
            self.spawns.next_deadline(),
            self.calls.next_deadline(),
            self._status_requests.next_deadline(),
        ]
        return min((time for time in times if time is not None), default=None)
