"""The driver, which connects the protocol of sharded services to the node and to the clock.

A program has one driver, from its first request or from the start of its node. Outside a cluster,
the agreement has no peers, and all shards are open.
"""

from __future__ import annotations

from contextlib import suppress
from dataclasses import dataclass, replace
from math import inf
from time import monotonic
from typing import TYPE_CHECKING, Final

import trio

from meshrt.cluster.remote.rpc_server import DRAIN_SHARE, Caller
from meshrt.cluster.sharding.instances import Instances
from meshrt.cluster.sharding.protocol.agreement import KEYS_PER_STEP, Agreement
from meshrt.cluster.sharding.protocol.ownership import Key, shard_of
from meshrt.cluster.sharding.protocol.slots import KEYS, MESSAGE, Entry
from meshrt.cluster.sharding.router import Router
from meshrt.cluster.sharding.services import SERVICES
from meshrt.cluster.sharding.transfer import Transfer
from meshrt.cluster.state.joins import abbreviate_nodes
from meshrt.cluster.terms.codec import MAX_ARRAY
from meshrt.cluster.terms.primitives import ProtocolError
from meshrt.cluster.wire import messages as wire
from meshrt.process.behaviours.call_failure import Refusal
from meshrt.process.core.scheduler import scheduler
from meshrt.process.observe.health import Readiness
from meshrt.process.observe.runtime_metrics import SHARDED_MOVES, SHARDED_ROUNDS
from meshrt.system.settings import SHUTDOWN_TIMEOUT_MS
from meshrt.system.tracing_switch import is_tracing
from meshrt.values.collections.list import List

if TYPE_CHECKING:
    from meshrt.cluster.node.driver import Node
    from meshrt.cluster.state.session import Session
    from meshrt.cluster.wire.connection import Connection
    from meshrt.process.core.timers import Timer

# The seconds between two attempts to send slots on a busy connection.
_SEND_INTERVAL: Final = 0.002
# The seconds between two checks whether a new node has met all others.
_JOIN_INTERVAL: Final = 0.02
# The first and the longest pause between two checks of the program's readiness, in seconds.
_FIRST_CHECK, _LAST_CHECK = 0.01, 0.5
# The seconds in which the requests of keys that the shutdown has stopped can still move.
_LAST_MOVE: Final = 1.0


@dataclass(slots=True)
class Parts:
    """The classes of a driver's parts. Tracing and the simulator substitute subclasses."""

    router: type[Router] = Router
    host: type[Instances] = Instances


PARTS: Final = Parts()
if is_tracing():
    from meshrt.cluster.sharding.spans import TracedRouter

    PARTS.router = TracedRouter


class Driver:
    """The sharded services of the running program. `hosts` has their keys, by stored name."""

    def __init__(self, node: Node) -> None:
        self.agreement = Agreement(self, node.cluster.name)
        self.router = PARTS.router(node, self.agreement)
        self.on_reply = self.router.on_reply
        self.hosts: dict[str, Instances] = {}
        self._node = node
        self._sessions: dict[Connection, Session] = {}
        self._transfers: dict[str, Transfer] = {}
        self._timer: Timer | None = None
        self._is_posted = False
        self._changed = trio.Event()
        # The last round in which this node has sent a slot.
        self._sent_round = 0
        self._warn_at = self._leave_by = inf
        scheduler.before_shutdown(self.leave)

    @property
    def key_count(self) -> int:
        """The number of keys that run on this node."""
        return sum(host.region.count for host in self.hosts.values())

    # ------------------------------------------------------------------------ events of the node

    def configure(self) -> None:
        """Adopt the program's services, and the name, roles and phase of the node."""
        node, agreement = self._node, self.agreement
        cluster, hosted = node.cluster, []
        for name, sharded in SERVICES.items():
            host = self.hosts.get(name)
            if host is None or host.sharded.identity != sharded.identity:
                host = PARTS.host(node, agreement, self.router, sharded, self._on_exit)
            self.hosts.get(name, host).redefine(sharded)
            self.hosts[name], self.router.regions[name] = host, host.region
            if not cluster.is_started or sharded.role in ("", *cluster.settings.roles):
                hosted.append(sharded.identity)
        before = agreement.member
        member = wire.ShardMember(cluster.name, 0, False, tuple(sorted(hosted)))
        if before.name == cluster.name:
            member = replace(before, services=member.services)
        agreement.update(member)
        agreement.is_joining = node.is_joining
        if cluster.is_started:
            self._check_readiness(_FIRST_CHECK)
        self._advance()

    def _check_readiness(self, pause: float) -> None:
        # A health check runs only on request, so there is no event to wait for.
        if self.agreement.is_ready or scheduler.draining:
            return
        if Readiness().result()[0] == "ready":
            self.agreement.is_ready = True
            self._schedule()
        else:
            next_pause = min(2 * pause, _LAST_CHECK)
            scheduler.timers.start(monotonic() + pause, lambda _: self._check_readiness(next_pause))

    def connection_opened(self, session: Session) -> None:
        """Send the current marker to a new node. A node without sharded services ignores it."""
        connection, keys = session.connection, self.key_count
        self.agreement.on_connected(monotonic(), keys)
        self._sessions[connection] = session
        self._transfers[session.name] = Transfer(self._node, connection)
        self.router.connections[session.name] = connection
        connection.send(self.agreement.marker(keys))
        if session.shard_view is not None:
            # The program has loaded its first sharded service after the nodes had connected.
            with suppress(ProtocolError):
                self.agreement.on_view(session.name, session.shard_view)
        self._schedule()

    def connection_closed(self, connection: Connection) -> None:
        """Remove a node from the view, and fail the calls that it may have held."""
        if (session := self._sessions.pop(connection, None)) is None:
            return
        name = session.name
        del self._transfers[name], self.router.connections[name]
        if name not in self.agreement.peers:
            return
        lost_calls = self.router.lost_calls(name, session.has_stopped)
        self.agreement.on_lost(name, session.has_stopped, monotonic(), self.key_count)
        for host in self.hosts.values():
            host.region.on_lost(name, session.has_stopped)
        for number in lost_calls:
            self.on_reply(
                wire.CallReply(number, wire.CallStatus.NO_CONNECTION, None, "noconnection")
            )
        self._schedule()

    def unreachable(self, name: str) -> None:
        """Note that a dial has not reached the node `name`."""
        self.agreement.on_unreachable(name)
        self._schedule()

    # ---------------------------------------------------------------------------- peers' messages

    def serve(self, connection: Connection, request: wire.Request) -> None:
        """Handle a peer's request for a key, or its query for all keys."""
        sender, arguments = connection.peer, request.args
        host, peer = self.hosts.get(request.service), self.agreement.peers.get(sender.name)
        try:
            if host is None or peer is None or not arguments or request.handler == MESSAGE:
                raise ProtocolError(f"this node has no sharded service {request.service}")
            if request.handler == KEYS:
                keys = List.adopt([*host.region.keys()])
                Caller(self._node, connection, request.request, 0).reply(keys)
                return
            shard = _shard_of(host, arguments[0])
        except ProtocolError as error:
            self._node.report(f"request from {sender.name} refused: {error}")
            Caller(self._node, connection, request.request, 0).fail(Refusal(f"refused: {error}"))
            return
        entry = Entry(
            peer.marker.round,
            sender.name,
            sender.creation,
            request.request,
            (request.service, request.handler, request.types),
            arguments[1:],
            request.context if request.__class__ is wire.TracedRequest else "",
        )
        host.region.deliver(arguments[0], shard, entry)

    def receive(self, session: Session, message: wire.ShardMessage) -> None:
        """Handle a message of the protocol. Raises `ProtocolError` if it is invalid."""
        agreement, name = self.agreement, session.name
        if isinstance(message, wire.ShardView):
            agreement.on_view(name, message)
        elif name not in agreement.peers:
            raise ProtocolError(f"{message.__class__.__name__} before the first ShardView")
        elif isinstance(message, wire.ShardDone):
            for host in self.hosts.values():
                host.region.on_done(name)
            agreement.on_done(name, message.round, monotonic())
        elif message.service not in self.hosts:
            raise ProtocolError("keys of an unknown sharded service")
        elif isinstance(message, wire.ShardKeys):
            host = self.hosts[message.service]
            for key in message.keys:
                _shard_of(host, key)
            host.region.on_announced(name, message.keys)
        else:
            host, key = self.hosts[message.service], message.key
            if not host.sharded.is_key(key) or not host.region.expects(name, key):
                raise ProtocolError("slot of a key that was not announced")
            match message:
                case wire.ShardRequests():
                    self._transfers[name].on_requests(host, key, message)
                case wire.ShardSlot():
                    host.region.on_slot(name, key, self._transfers[name].on_slot(key, message))
                    if message.data:
                        SHARDED_MOVES.add((host.sharded.service.name, "in"))
        self._schedule()

    # -------------------------------------------------------------------- events of the agreement

    def round_started(self, marker: wire.ShardView) -> None:
        """Send `marker` on all connections."""
        SHARDED_ROUNDS.add()
        self.router.on_new_view()
        # A node that has stopped loses its peers one by one, and they need not follow its views.
        for connection in self._sessions if self._node.cluster.is_started else ():
            connection.send(marker)
        for host in self.hosts.values():
            host.region.outgoing = {}

    def agreed(self) -> None:
        """Announce the keys that must move, and then send `ShardDone` to each peer."""
        connections = self.router.connections
        for service, host in self.hosts.items():
            for owner, keys in host.region.on_agreed().items():
                for at in range(0, len(keys), MAX_ARRAY):
                    connections[owner].send(wire.ShardKeys(service, (*keys[at : at + MAX_ARRAY],)))
        for name in self.agreement.peers:
            connections[name].send(wire.ShardDone(self.agreement.round))

    def opened(self) -> None:
        """Resume the keys whose shards have opened."""
        self._warn_at = inf
        for host in self.hosts.values():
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
        agreement, now, keys = self.agreement, monotonic(), self.key_count
        regions = [host.region for host in self.hosts.values()]
        self._is_posted = False
        if not all(session.ready for session in self._sessions.values()):
            # A round cannot succeed before the new node has connected to all others.
            agreement.postpone(now + _JOIN_INTERVAL)
        agreement.advance(now, keys)
        has_backlog = self._send_slots()
        if agreement.is_settled:
            # A leaving node needs one more round to know that its slots have arrived.
            is_unconfirmed = self._sent_round == agreement.round and not has_backlog
            if any(region.needs_round for region in regions) or (
                is_unconfirmed and agreement.member.is_leaving
            ):
                agreement.request_round()
            if sum(region.in_transit for region in regions) < 1.5 * KEYS_PER_STEP:
                agreement.step_level(keys)
        else:
            self._warn_if_stalled(now)
        due = min(agreement.next_deadline(), self._warn_at)
        self._set_timer(min(due, now + _SEND_INTERVAL) if has_backlog else due)
        self._changed.set()

    def _send_slots(self) -> bool:
        """Send the slots for which there is room. Return whether any others could be sent."""
        has_backlog = False
        for host in self.hosts.values():
            for owner, queue in host.region.outgoing.items():
                if queue and self._transfers[owner].send(host):
                    self._sent_round = self.agreement.round
                has_backlog |= bool(queue)
        return has_backlog and self.agreement.is_finished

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

    # ------------------------------------------------------------------------------- graceful stop

    async def leave(self) -> None:
        """Move all keys to the other hosts, within 80 % of the shutdown timeout."""
        agreement = self.agreement
        if not self._node.cluster.is_started:
            return
        is_first = not agreement.member.is_leaving
        if is_first:
            agreement.update(replace(agreement.member, is_leaving=True))
            self._leave_by = trio.current_time() + DRAIN_SHARE * SHUTDOWN_TIMEOUT_MS.seconds()
            self._schedule()
        deadline = trio.current_time() + _LAST_MOVE if scheduler.exiting else self._leave_by
        # The shield extends the time that a shutdown allows for requests.
        with trio.move_on_at(deadline, shield=True):
            while not self._has_left():
                if self._changed.is_set():
                    self._changed = trio.Event()
                await self._changed.wait()
        for host in self.hosts.values() if is_first else ():
            if agreement.has_successor(host.sharded.identity):
                host.report_remaining("timeout")
            elif scheduler.draining:
                host.report_remaining("no_host")

    def _has_left(self) -> bool:
        """Return whether no key can move any more, and no request waits on this node."""
        agreement = self.agreement
        if any(host.region.slots for host in self.hosts.values()):
            return False
        # A successor may be about to reconnect.
        is_shared = agreement.awaits_host and self.key_count > 0
        for host in self.hosts.values():
            service = host.sharded.identity
            if service in agreement.member.services:
                has_shards = host.region.count or agreement.member.level
                if has_shards and agreement.has_successor(service):
                    return False
                # If all hosts stop, a key that is on its way must still arrive and terminate.
                is_shared |= len(host.region.table.owners.hosts) > 1
        return not is_shared or (agreement.is_settled and self._sent_round < agreement.round)

    def node_stopping(self) -> None:
        """Fail the unanswered calls, while their callers are still connected."""
        for host in self.hosts.values():
            host.fail_remote_calls()


def _shard_of(host: Instances, key: Key) -> int:
    """Return the shard of a peer's key. Raises `ProtocolError`."""
    try:
        if not host.sharded.is_key(key):
            raise ValueError(f"it is not a {host.sharded.key_type}")
        return shard_of(key)
    except ValueError as error:
        raise ProtocolError(f"invalid key of {host.sharded.name}: {error}") from None
