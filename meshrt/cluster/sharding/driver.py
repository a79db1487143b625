"""The driver, which connects the protocol of sharded services to the node and to the clock.

A program has one driver, from its first request or from the start of its node. Outside a cluster,
the agreement has no peers, and all shards are open.
"""

from collections.abc import Container
from contextlib import suppress
from dataclasses import dataclass, replace
from math import inf
from time import monotonic
from typing import TYPE_CHECKING, Any, Final, NamedTuple

from meshrt.cluster.remote.rpc_server import Caller
from meshrt.cluster.sharding.admission import Admission
from meshrt.cluster.sharding.background_work import hand_over_timers
from meshrt.cluster.sharding.departure import Departure
from meshrt.cluster.sharding.estimate import estimate
from meshrt.cluster.sharding.instances import Instances
from meshrt.cluster.sharding.moves import ArrivedMoves, SentMoves
from meshrt.cluster.sharding.operation_codec import decode_operation
from meshrt.cluster.sharding.pids import KeyPids
from meshrt.cluster.sharding.protocol import publications
from meshrt.cluster.sharding.protocol.agreement import Agreement
from meshrt.cluster.sharding.protocol.entries import Entry, Invoke, Operation
from meshrt.cluster.sharding.protocol.ownership import Key, shard_of
from meshrt.cluster.sharding.protocol.publications import Group, Handover, Published
from meshrt.cluster.sharding.renames import check_names
from meshrt.cluster.sharding.router import Router
from meshrt.cluster.sharding.samples import check_sample
from meshrt.cluster.sharding.services import SERVICES
from meshrt.cluster.sharding.transfer import SlotReceiver, SlotSender
from meshrt.cluster.sharding.trial import Trial
from meshrt.cluster.state.joins import abbreviate_nodes
from meshrt.cluster.terms.primitives import ProtocolError
from meshrt.cluster.wire import messages as wire
from meshrt.cluster.wire.peer_log import Reporter
from meshrt.process.core.key_pid import KEY_ROUTER
from meshrt.process.core.process import OPEN_CALL_ADDRESS
from meshrt.process.core.scheduler import scheduler
from meshrt.process.groups import KEY_RECEIVER
from meshrt.process.observe.health import JOIN_STATUS, NotReady
from meshrt.process.observe.runtime_metrics import SHARDED_ROUNDS
from meshrt.system.settings import SHUTDOWN_TIMEOUT_MS
from meshrt.system.tracing_switch import is_tracing
from meshrt.values.collections.list import List
from meshrt.values.failure import Cause, Failure
lazy from meshrt.cluster.node.driver import Node
lazy from meshrt.cluster.wire.connection import Connection
lazy from meshrt.process.core.timers import Timer

# A dataclass would resolve a lazy import, even in quotes.
if TYPE_CHECKING:
    from meshrt.cluster.state.session import Session

# The seconds between two attempts to send slots on a busy connection.
_SEND_INTERVAL: Final = 0.002
# The seconds between two checks whether a new node has met all others.
_JOIN_INTERVAL: Final = 0.02
# The first and the longest pause between two checks of a new node's readiness, in seconds.
_FIRST_CHECK, _LAST_CHECK = 0.01, 0.5
# The seconds without a moved slot after which the remaining ones no longer delay the next step.
_STUCK_AFTER: Final = 0.25
# The seconds between two estimates, and the largest part of the time that they may take.
_ESTIMATE_INTERVAL, _ESTIMATE_SHARE = 10.0, 0.002


@dataclass(slots=True)
class Parts:
    """The classes of a driver's parts. Tracing and the simulator substitute subclasses."""

    router: type[Router] = Router
    host: type[Instances] = Instances


PARTS: Final = Parts()
if is_tracing():
    from meshrt.cluster.sharding.spans import TracedRouter

    PARTS.router = TracedRouter


@dataclass(slots=True)
class _Peer:
    """A connected node. `serial` is the number of its last publication that has arrived."""

    session: "Session"
    incarnation: wire.Incarnation
    sender: SlotSender
    receiver: SlotReceiver
    serial: int = 0


class _LostFloor(NamedTuple):
    """The last publication of a lost node outside the view. Others may get it until `expiry`."""

    serial: int
    expiry: float


class Driver:
    """The sharded services of the running program.

    Attributes:
        hosts: The keys of each service, by stored name.
        move_seconds: The estimated time in which all keys of this node would move.
    """

    def __init__(self, node: Node) -> None:
        agreement = self.agreement = Agreement(self, node.cluster.name)
        self.router = PARTS.router(node, agreement)
        self.on_reply = self.router.on_reply
        self.hosts: dict[str, Instances] = {}
        self.move_seconds = 0.0
        self._node = node
        self._peers: dict[Connection, _Peer] = {}
        self._admission = Admission(node)
        self._trial = Trial(node, agreement, self._schedule)
        self._departure = Departure(node, agreement, self.hosts, self._schedule, self._send_early)
        self._sent = SentMoves()
        self._arrived = ArrivedMoves()
        self._log = publications.PublicationLog()
        self._lost_floors: dict[wire.Incarnation, _LostFloor] = {}
        self._timer: Timer | None = None
        self._is_posted = self._is_polling = self._is_too_slow = False
        self._warn_at = inf
        self._estimated_at = -inf
        # The slots in transit at the last step, the time since when, and those that seem stuck.
        self._in_transit, self._in_transit_since, self._stuck = 0, 0.0, 0
        KEY_ROUTER.value = KeyPids(node, self.router, self.hosts)
        KEY_RECEIVER.value = self._publish
        OPEN_CALL_ADDRESS.value = self.router.open_address
        JOIN_STATUS.value = self._join_status
        scheduler.before_shutdown(self.leave)

    @property
    def key_count(self) -> int:
        """The number of keys on this node, including the stopped ones that have request ids."""
        return sum(host.key_count for host in self.hosts.values())

    def busy_key(self) -> str:
        """Return the title of a key of this node that does not wait for a message, or ""."""
        servers = (server for host in self.hosts.values() for server in host.servers())
        return next((server.title for server in servers if not server.process.waiting), "")

    # ------------------------------------------------------------------------ events of the node

    def configure(self) -> None:
        """Adopt the program's services, and the name, roles and phase of the node."""
        node, agreement = self._node, self.agreement
        cluster, hosted = node.cluster, []
        for name, sharded in SERVICES.items():
            host = self.hosts.get(name)
            if host is None or host.sharded.identity != sharded.identity:
                host = PARTS.host(node, agreement, self.router, self._trial, sharded, self._on_exit)
            self.hosts.get(name, host).redefine(sharded)
            self.hosts[name], self.router.regions[name] = host, host.region
            if not cluster.is_started or sharded.role in ("", *cluster.settings.roles):
                hosted.append(sharded.identity)
        before = agreement.member
        member = wire.ShardMember(cluster.name, 0, False, tuple(sorted(hosted)))
        if before.name == cluster.name:
            member = replace(before, services=member.services)
        agreement.update(member)
        if cluster.is_started and not self._is_polling:
            self._is_polling = True
            scheduler.timers.start(monotonic() + _FIRST_CHECK, lambda _: self._poll(_FIRST_CHECK))
        self._advance()

    def connection_opened(self, session: Session) -> None:
        """Send the current marker to a new node, unless this node is new itself and must wait."""
        node, agreement, connection = self._node, self.agreement, session.connection
        peer = self._peers[connection] = _Peer(
            session,
            wire.Incarnation(session.name, session.creation),
            SlotSender(node, connection, self._sent),
            SlotReceiver(node, session.name, self._log),
        )
        for confirmation in self._arrived.on_connected(peer.incarnation):
            connection.send(confirmation)
        self._estimate()
        # The admission counts only held sessions, so a node that holds one must hold all.
        is_member = self._trial.has_passed and not (agreement.is_new or self._admission.is_waiting)
        if self.router.connections or is_member:
            self._send_first_marker(session)
        else:
            self._admission.hold(session)
            agreement.is_joining = True
            if agreement.is_new:
                # The cluster may run any key already.
                agreement.close_all()
        self._schedule()

    def _send_first_marker(self, session: Session) -> None:
        """Let a peer take part in the rounds. A node without sharded services ignores them."""
        keys = self.key_count
        self.agreement.on_connected(monotonic(), keys)
        self.router.connections[session.name] = session.connection
        session.connection.send(self.agreement.marker(keys))
        if session.shard_view is not None:
            with suppress(ProtocolError):
                self._on_view(session, session.shard_view)

    def _on_view(self, session: Session, marker: wire.ShardView) -> None:
        """Handle a peer's marker, and let a new host test its build. Raises `ProtocolError`."""
        is_first = session.name not in self.agreement.peers
        self.agreement.on_view(session.name, marker)
        # A peer that remembers its last connection has settled all doubts before its first marker.
        self._sent.give_up(session.name)
        member = self.agreement.peers[session.name].member
        for host in self.hosts.values() if is_first and not member.level else ():
            if host.sharded.identity in member.services:
                self._peers[session.connection].sender.send_samples(host)

    def connection_closed(self, connection: Connection) -> None:
        """Remove a node from the view, and fail the calls that it may have held."""
        if (peer := self._peers.pop(connection, None)) is None:
            return
        name, has_stopped = peer.session.name, peer.session.has_stopped
        self._admission.on_closed(connection)
        self._arrived.on_lost(peer.incarnation)
        self._sent.on_lost(name)
        self.router.connections.pop(name, None)
        self._schedule()
        if name not in self.agreement.peers:
            if peer.serial:
                expiry = monotonic() + 2 * self._node.cluster.settings.ticktime
                self._lost_floors[peer.incarnation] = _LostFloor(peer.serial, expiry)
            return
        lost_calls = self.router.lost_calls(name, has_stopped)
        self.agreement.on_lost(name, has_stopped, monotonic(), self.key_count)
        for host in self.hosts.values():
            host.region.on_lost(name, has_stopped)
        for call in lost_calls:
            self.router.fail_lost(call)

    def unreachable(self, name: str) -> None:
        """Note that a dial has not reached the node `name`."""
        self.agreement.on_unreachable(name)
        self._admission.on_unreachable(name)
        self._schedule()

    async def leave(self) -> None:
        """Move all keys to the other hosts, within 80 % of the shutdown timeout."""
        if self._node.cluster.is_started:
            self._estimate()
            await self._departure.leave(self.move_seconds)
            hand_over_timers(self.router)

    def node_stopping(self) -> None:
        """Fail the unanswered calls, while their callers are still connected."""
        for host in self.hosts.values():
            host.fail_remote_calls()

    # ---------------------------------------------------------------------------- peers' messages

    def serve(self, connection: Connection, request: wire.Request) -> None:
        """Handle a peer's call or cast for a key."""
        arguments = request.args
        invoke = Invoke((request.service, request.handler, request.types), arguments[1:])
        context = request.context if request.__class__ is wire.TracedRequest else ""
        key = arguments[0] if arguments else None
        self._deliver(connection, request.service, key, invoke, request.request or None, context)

    def _deliver(
        self,
        connection: Connection,
        service: str,
        key: Any,
        operation: Operation,
        request: int | None,
        context: str,
    ) -> None:
        peer, host = self._peers[connection], self.hosts.get(service)
        member = self.agreement.peers.get(peer.incarnation.name)
        try:
            if host is None or member is None:
                raise ProtocolError(f"this node has no sharded service {service}")
            shard = _shard_of(host, key)
        except ProtocolError as error:
            self._node.report(f"request from {peer.incarnation.name} refused: {error}")
            if request is not None:
                failure = Failure(Cause.INCOMPATIBLE, str(error))
                Caller(self._node, connection, request, 0).fail(failure)
            return
        number = member.marker.round
        entry = Entry(operation, peer.incarnation, request, number, peer.serial, context)
        host.region.deliver(key, shard, entry)

    def receive(self, session: Session, message: wire.ShardMessage) -> None:
        """Handle a message of the protocol. Raises `ProtocolError` if it is invalid."""
        agreement, name, connection = self.agreement, session.name, session.connection
        if isinstance(message, wire.ShardOperation):
            operation = decode_operation(message.kind, message.fields)
            request, context = message.request, message.context
            self._deliver(connection, message.service, message.key, operation, request, context)
            return
        if isinstance(message, wire.ShardCallMoved):
            self.router.on_call_moved(message.request, name)
            return
        peer = self._peers[connection]
        if isinstance(message, wire.ShardArrived):
            self._sent.on_arrived(name, message)
        elif isinstance(message, wire.ShardView):
            if session.shard_view is None and name not in agreement.peers:
                check_names(self._node, name, message)
            if connection in self._admission:
                session.shard_view = message
            else:
                self._on_view(session, message)
                self._admission.on_marker()
        elif name not in agreement.peers:
            raise ProtocolError(f"{message.__class__.__name__} before the first ShardView")
        elif isinstance(message, wire.ShardDone):
            for host in self.hosts.values():
                host.region.on_done(name)
            agreement.on_done(name, message.round, monotonic())
            self._arrived.on_done(peer.incarnation, message.round)
        elif message.service not in self.hosts:
            raise ProtocolError("keys of an unknown sharded service")
        elif isinstance(message, wire.ShardQuery):
            keys = List.adopt(self.hosts[message.service].region.listed_keys())
            Caller(self._node, connection, message.request, 0).reply(keys)
        elif isinstance(message, wire.ShardPart):
            _shard_of(self.hosts[message.service], message.key)
            self._peers[connection].receiver.on_part(message)
        elif isinstance(message, wire.ShardSample):
            host = self.hosts[message.service]
            _shard_of(host, message.key)
            data = self._peers[connection].receiver.whole_image(message, message.data)
            check_sample(host, message.key, data)
        elif isinstance(message, wire.ShardKeys):
            host = self.hosts[message.service]
            if not all(host.region.expects(name, key) for key in _checked(host, message.keys)):
                self._trial.on_arrival()
            early_round = agreement.peers[name].marker.round if message.is_early else 0
            host.region.on_announced(name, message.keys, early_round, is_stopped=message.is_stopped)
        else:
            host, marker = self.hosts[message.service], agreement.peers[name].marker
            self._trial.on_arrival()
            peer.receiver.receive(host, message, marker)
            if isinstance(message, wire.ShardSlot | wire.ShardStates):
                # No key has run yet, so the confirmation precedes their replies.
                round_ = agreement.round
                connection.send(self._arrived.add(peer.incarnation, message.number, round_))
        self._schedule()

    def _publish(self, group: Group, message: object, serial: int, origin: Any) -> None:
        """Pass a publication to the keys of this node, and log it for those on their way here."""
        agreement = self.agreement
        if origin is None:
            self.router.serial = serial
            published = Published(group, message, None, agreement.round, serial)
        else:
            peer = self._peers[origin]
            peer.serial = max(peer.serial, serial)
            member = agreement.peers.get(peer.incarnation.name)
            # A node has sent nothing but publications before its first round.
            number = 1 if member is None else member.marker.round
            published = Published(group, message, peer.incarnation, number, serial)
        if agreement.peers and self._may_get_keys():
            self._log.add(published, agreement.round)
            if len(self._log) >= publications.TRIM_LENGTH and agreement.is_settled:
                agreement.request_round()
                self._schedule()
        for host in self.hosts.values():
            if host.memberships:
                host.memberships.deliver(published)

    def _may_get_keys(self) -> bool:
        return not self.agreement.is_settled or any(
            keys for host in self.hosts.values() for keys in host.region.expected.values()
        )

    # -------------------------------------------------------------------- events of the agreement

    def round_started(self, marker: wire.ShardView) -> None:
        """Send `marker` on all connections."""
        SHARDED_ROUNDS.add()
        self.router.on_new_view()
        now, lost = monotonic(), self._lost_floors
        self._lost_floors = {node: floor for node, floor in lost.items() if floor.expiry > now}
        # A node that has stopped loses its peers one by one, and they need not follow its views.
        for connection in self.router.connections.values() if self._node.cluster.is_started else ():
            connection.send(marker)
        for host in self.hosts.values():
            host.region.outgoing = {}

    def agreed(self) -> None:
        """Announce the keys that must move, and then send `ShardDone` to each peer."""
        connections = self.router.connections
        for host in self.hosts.values():
            for owner, keys in host.region.on_agreed().items():
                self._peers[connections[owner]].sender.announce(host, keys)
        for name in self.agreement.peers:
            connections[name].send(wire.ShardDone(self.agreement.round))

    def opened(self, number: int) -> None:
        """Resume the keys whose shards have opened."""
        self._warn_at = inf
        self._departure.on_round_finished()
        self._sent.give_up_all()
        self._log.trim(number)
        for host in self.hosts.values():
            host.memberships.on_opened(number)
            host.region.on_opened()
        # The next round may be due before `_advance` runs.
        self._send_slots()

    # ------------------------------------------------------------------------------------ progress

    def _on_exit(self) -> None:
        if self.agreement.peers:
            self._schedule()

    def _schedule(self, _timer: object = None) -> None:
        """Advance after the processes that are runnable now, such as those that must move."""
        if not self._is_posted:
            self._is_posted = True
            scheduler.post(self._advance)

    def _advance(self) -> None:
        node, agreement, now = self._node, self.agreement, monotonic()
        self._is_posted = False
        for session in self._admission.take_sessions():
            self._send_first_marker(session)
        agreement.is_joining = node.is_joining or self._admission.is_waiting
        if node.cluster.is_started and not (self._trial.has_passed or scheduler.draining):
            self._trial.update_level()
        sessions = (peer.session for peer in self._peers.values())
        if not all(session.ready for session in sessions if session.name in agreement.peers):
            # A round cannot succeed before the new node has connected to all others.
            agreement.postpone(now + _JOIN_INTERVAL)
        agreement.advance(now, self.key_count)
        has_backlog = self._send_slots()
        due = now + _SEND_INTERVAL if has_backlog else inf
        if agreement.is_settled:
            due = min(due, self._continue_moves(now, has_backlog))
        else:
            self._warn_if_stalled(now)
        if self._admission.is_waiting:
            due = min(due, now + _JOIN_INTERVAL)
        if self._log and not self._may_get_keys():
            self._log.clear()
        self._evaluate_trial()
        self._set_timer(min(due, agreement.next_deadline(), self._warn_at))
        self._departure.on_progress()

    def _continue_moves(self, now: float, has_backlog: bool) -> float:
        """Start the next round or step if one is needed. Return when to check again."""
        agreement, hosts = self.agreement, self.hosts.values()
        # A round restarts the sending, so the groups of the keys that have left can wait for it.
        has_departed = not has_backlog and any(host.memberships.needs_round for host in hosts)
        if has_departed or any(host.region.needs_round for host in hosts):
            agreement.request_round()
        in_transit = sum(host.region.in_transit for host in hosts)
        if in_transit != self._in_transit:
            self._in_transit, self._in_transit_since = in_transit, now
        elif not has_backlog and now >= self._in_transit_since + _STUCK_AFTER:
            # These keys wait for their handlers, which may never return.
            self._stuck = in_transit
        self._stuck = min(self._stuck, in_transit)
        if in_transit - self._stuck >= 1.5 * agreement.step_size:
            return self._in_transit_since + _STUCK_AFTER if not has_backlog else inf
        agreement.step_level(self.key_count)
        return inf

    def _send_slots(self) -> bool:
        """Send the slots for which there is room. Return whether any others could be sent."""
        agreement, has_backlog = self.agreement, False
        queues = [
            (host, owner, queue)
            for host in self.hosts.values()
            for owner, queue in host.region.outgoing.items()
            if queue
        ]
        if not queues or not agreement.is_finished:
            return False
        handover, floors = Handover.at(agreement.marker(0)), self._floors(agreement.peers)
        for host, owner, queue in queues:
            self._peers[self.router.connections[owner]].sender.send(host, handover, floors)
            has_backlog |= bool(queue)
        return has_backlog

    def _send_early(self) -> None:
        """Send the slots of a stopping node to the peers that answer, during a stalled round."""
        agreement, nodes = self.agreement, self.agreement.current_peers()
        if not agreement.awaits_host:
            self._sent.give_up_all()
        handover, floors = Handover.at(agreement.marker(0)), self._floors(nodes)
        for host in self.hosts.values():
            successors = [
                name for name in agreement.successors(host.sharded.identity) if name in nodes
            ]
            if successors:
                host.region.release_keys()
                for name, keys in host.region.early_keys(successors).items():
                    sender = self._peers[self.router.connections[name]].sender
                    sender.send_early(host, keys, handover, floors)
                    agreement.request_round()
        self._schedule()

    def _floors(self, current: Container[str]) -> publications.Floors:
        """Return the last publication of each node, except for the peers `current`."""
        serials = {node: floor.serial for node, floor in self._lost_floors.items()}
        serials |= {peer.incarnation: peer.serial for peer in self._peers.values()}
        return {node: serial for node, serial in serials.items() if node.name not in current}

    def _warn_if_stalled(self, now: float) -> None:
        patience = 2 * self._node.cluster.settings.ticktime
        if now >= self._warn_at and (names := self.agreement.awaited_nodes()):
            self._node.report(
                f"sharded services cannot move keys, because {abbreviate_nodes(names)} and this "
                "node are not connected to the same nodes"
            )
        if not now < self._warn_at < inf:
            self._warn_at = now + patience

    def _set_timer(self, due: float) -> None:
        if self._timer is not None:
            if self._timer.due == due and self._timer.action is not None:
                return
            scheduler.timers.cancel(self._timer)
        self._timer = scheduler.timers.start(due, self._schedule) if due < inf else None
        scheduler.wake()

    # ------------------------------------------------------------------- readiness and estimates

    def _evaluate_trial(self) -> NotReady | None:
        if self._trial.has_passed or not self._node.cluster.is_started or scheduler.draining:
            return None
        regions = (host.region for host in self.hosts.values())
        admission = self._admission
        obstacle = admission.obstacle() or ("it is joining" if admission.is_waiting else "")
        return self._trial.evaluate(regions, obstacle)

    def _join_status(self) -> NotReady | None:
        if not self._trial.has_passed and self._node.cluster.is_started and not scheduler.draining:
            self._trial.update_level()
            self._schedule()
        return self._evaluate_trial()

    def _poll(self, pause: float) -> None:
        """Check the readiness until the node has been ready, and then renew the estimate."""
        if not self._node.cluster.is_started or scheduler.draining:
            self._is_polling = False
            return
        started = monotonic()
        if self._trial.has_passed:
            self._estimate()
            pause = max(_ESTIMATE_INTERVAL, (monotonic() - started) / _ESTIMATE_SHARE)
        else:
            # A health check runs only on request, so there is no event to wait for.
            self._schedule()
            pause = min(2 * pause, _LAST_CHECK)
        scheduler.timers.start(started + pause, lambda _: self._poll(pause))

    def _estimate(self) -> None:
        """Adapt the steps to the size of the states, and warn if a stop would take too long."""
        if monotonic() < self._estimated_at + _STUCK_AFTER:
            return
        result = estimate(self.hosts.values())
        self.move_seconds = 0.0 if result is None else result.seconds
        if result is not None:
            self.agreement.keys_per_step, self._estimated_at = result.keys_per_step, monotonic()
        limit = SHUTDOWN_TIMEOUT_MS.seconds() / 2
        if self.move_seconds > limit and not self._is_too_slow:
            Reporter()(
                f"a graceful stop would need about {self.move_seconds:.0f} s to move this node's "
                f"{self.key_count} keys, which is over half of {SHUTDOWN_TIMEOUT_MS}. Raise that "
                "timeout or add nodes, or the stop may lose states"
            )
        # An estimate near the limit must not repeat the warning all the time.
        self._is_too_slow = self.move_seconds > (limit / 2 if self._is_too_slow else limit)


def _checked(host: Instances, keys: tuple[Any, ...]) -> tuple[Key, ...]:
    """Return a peer's keys. Raises `ProtocolError` if one is invalid."""
    for key in keys:
        _shard_of(host, key)
    return keys


def _shard_of(host: Instances, key: Key) -> int:
    """Return the shard of a peer's key. Raises `ProtocolError`."""
    try:
        if not host.sharded.is_key(key):
            raise ValueError(f"it is not a {host.sharded.key_type}")
        return shard_of(key)
    except ValueError as error:
        raise ProtocolError(f"invalid key of {host.sharded.name}: {error}") from None
