"""The node driver, which runs the cluster state machine on Trio and executes its effects.

A running program has one `Node`, created on the first use of `Node` or `Global`. Until
`Node.start`, it has no tasks or peers, only the table of global names. Events come from three
sources: calls from processes (in the dispatcher), connections (in their own tasks), and a timer
task. Each event is handled synchronously up to `flush`, so the state needs no locks.

Related modules are `sending` (outgoing messages and backpressure), `receiving` (incoming messages),
`pending_requests` (requests that wait for a reply) and `rpc_server` (work on behalf of other
nodes).
"""

import math
import secrets
import time
from collections.abc import Awaitable, Callable, Iterator
from contextlib import contextmanager
from functools import cached_property, partial
from typing import Any

import trio

from meshrt.cluster.admin.admin_server import AdminServer
from meshrt.cluster.admin.metrics import measure
from meshrt.cluster.clients.client.current import IS_SERVER, is_client
from meshrt.cluster.clients.gateway import services as services  # Registers its operations.
from meshrt.cluster.clients.gateway.server import ClientServer
from meshrt.cluster.formation.bootstrap import LAUNCHED, bind_address, describe_bind_failure
from meshrt.cluster.formation.discovery_task import DiscoveryTask, configured_discovery, outcome_of
from meshrt.cluster.formation.isolation import Obstacles
from meshrt.cluster.formation.static_peers import StaticPeers, configured_peers
from meshrt.cluster.node.main_exit import report_losses
from meshrt.cluster.node.preload import preload
from meshrt.cluster.remote.group_events import GroupEvents
from meshrt.cluster.remote.groups import SERVICE, Groups
from meshrt.cluster.remote.instrument import INSTRUMENTS
from meshrt.cluster.remote.pending_requests import Requests
from meshrt.cluster.remote.receiving import receive, receive_instrumented
from meshrt.cluster.remote.remote_pid import (
    pid_to_triple,
    reason_from_wire,
    reason_to_wire,
    shutdown_timeout,
    triple_to_pid,
)
from meshrt.cluster.remote.responsiveness import Responsiveness
from meshrt.cluster.remote.rpc_server import (
    OpenCalls,
    reject_call,
    serve,
    start_call,
    start_process,
)
from meshrt.cluster.remote.sending import Sender, unsendable_message
from meshrt.cluster.remote.service_requests import DELIVERY, serve_delivery
from meshrt.cluster.remote.sharding_interface import ON_NODE_START, SHARDING, stored_types
from meshrt.cluster.state import effects as do
from meshrt.cluster.state.cluster import Cluster
from meshrt.cluster.state.session import Outcome
from meshrt.cluster.state.settings import Settings
from meshrt.cluster.terms.primitives import PidTriple, describe_unknown
from meshrt.cluster.wire import names
from meshrt.cluster.wire.connection import TRACING
from meshrt.cluster.wire.cookies import CookieFiles
from meshrt.cluster.wire.messages import (
    Call,
    CallReply,
    CallStatus,
    Message,
    Request,
    ShardOperation,
    Spawn,
)
from meshrt.cluster.wire.peer_log import PREFIX, Reporter
from meshrt.process.behaviours.ask import ASK
from meshrt.process.behaviours.group_relay import report_gap
from meshrt.process.behaviours.stopping import shut_down
from meshrt.process.behaviours.subscriptions import FEEDS, NODES
from meshrt.process.behaviours.supervisor import supervisor_state
from meshrt.process.core.current_node import CURRENT_NODE
from meshrt.process.core.entity_runtime import ENTITIES
from meshrt.process.core.process import (
    NULL_PID,
    ON_MAIN_EXIT,
    PROCESSES,
    Process,
    find_address,
    local,
)
from meshrt.process.core.reason import GLOBAL_CONFLICT
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.system_messages import NO_REPLACEMENT, system_message
from meshrt.process.scheduling.server_output import become_server
from meshrt.system import log
from meshrt.system.allocator import reuse_large_buffers
from meshrt.system.platforms import require_posix
from meshrt.system.run_mode import RUN_MODE
from meshrt.system.settings import CLUSTER_NAME, DISCOVERY_SEED, REVOKED_TOKENS_FILE
from meshrt.system.tracing_switch import is_tracing
from meshrt.values import Atom
lazy from meshrt.cluster.formation.handshake_errors import rejection_for, rejection_of_client
lazy from meshrt.cluster.state.session import Session
lazy from meshrt.cluster.terms.codec import TermCodec
lazy from meshrt.cluster.terms.functions import with_functions
lazy from meshrt.cluster.terms.key_pids import with_key_pids
lazy from meshrt.cluster.wire.ca_certificates import Contexts, configured_authority
lazy from meshrt.cluster.wire.codec import MessageCodec
lazy from meshrt.cluster.wire.connection import Connection, PeerInfo
lazy from meshrt.cluster.wire.cookie_watcher import CookieWatcher
lazy from meshrt.cluster.wire.dialling import (
    HANDSHAKE_DEADLINE,
    DialFailed,
    Listener,
    TransportConfig,
    bind,
    dial,
)
lazy from meshrt.cluster.wire.handshake import Identity, Rejection
lazy from meshrt.cluster.wire.self_signed import client_context, make_credentials
lazy from meshrt.cluster.wire.transport import TlsConnection
lazy from meshrt.process.core.pid import Pid
lazy from meshrt.process.sockets.renewal import Renewable

_IS_TRACING = is_tracing()
if _IS_TRACING:
    from meshrt.cluster.remote.spans import TracedRequests, TracedSender

STARTED, ALREADY_STARTED, CANNOT_BIND, BAD_NAME = 0, -1, -2, -3
"""The return codes of `Node.start`."""

HOLD = "node"


class Node:
    """The local node. `nursery` runs the program's background tasks."""

    def __init__(self, nursery: trio.Nursery) -> None:
        self.nursery = nursery
        CURRENT_NODE.value = self
        self.report = Reporter()
        # The OS may preempt this thread between the two clock reads, so take the best of five
        # samples.
        epoch = max(time.time_ns() - int(trio.current_time() * 1e9) for _ in range(5))
        self.cluster = Cluster(Settings.from_environment(), self.watch_exit, epoch)
        self.cluster.sessions.instruments = INSTRUMENTS
        self.find = PROCESSES.get
        self._attended: set[int] = set()
        # The replacement of `nodedown` for each node monitor, by process number and node name.
        self.monitor_messages: dict[int, dict[str, object]] = {}
        self._flushing = False
        self.is_starting = False
        # The reason why `start` has last returned `CANNOT_BIND`.
        self.bind_failure = ""
        # Whether `Node.start_from_env` is waiting for the node's peers.
        self.is_joining = False
        # Whether `stop` has been called since the last start.
        self.has_left = False
        # The functions that `stop` awaits while the node is still connected, by their process.
        self.before_stop: dict[Process, Callable[[], Awaitable[None]]] = {}
        # The instances of singletons get no exit signal, because their singleton stops them.
        self.lost_names: dict[Process, set[str]] = {}
        self._wire: TransportConfig | None = None
        self._listener: Listener | None = None
        self.discovery: DiscoveryTask | None = None
        self._static_peers = StaticPeers((), 0.0, self.report)
        self._obstacles = Obstacles()
        # The nodes of a launcher start and stop together, which is news only after a failure.
        self._quiet_peers = {peer for plan in LAUNCHED for peer in plan.peers}
        self._changed: trio.Event | None = None
        self._serving = trio.CancelScope()
        self._alarm = trio.CancelScope()
        self.alarm_at = math.inf
        self.started_at = 0.0
        self._connections: dict[Connection, Session | None] = {}
        # The connections with control messages queued since the last `push`.
        self._unpushed: dict[Connection, None] = {}
        self._all_closed = trio.Event()
        self._sender = TracedSender(self) if _IS_TRACING else Sender(self)
        self._admin_server = AdminServer(self)
        self.clients = ClientServer(self.report)
        measure(self.cluster, self.clients)
        self.responsiveness = Responsiveness(self)
        self.send = self._sender.send
        self.check = self._sender.check
        self.admit = self._sender.admit
        self.cast = self._sender.cast
        self.wait_for_room = self._sender.wait_for_room
        self._requests = TracedRequests(self) if _IS_TRACING else Requests(self)
        self.call = self._requests.call
        self.spawn = self._requests.spawn
        self.call_function = self._requests.call_function
        self.request = self._requests.request
        self.resolve = self._requests.resolve
        self.new_request_number = self._requests.new_number
        self.groups = Groups(self, self._requests, self.responsiveness)
        self.group_events = GroupEvents(self)
        self.receive_group_message = self.group_events.receive
        self.start_call = partial(start_call, self)
        self.open_calls = OpenCalls()
        self.cancel_call = self.open_calls.cancel
        ON_MAIN_EXIT.value = partial(report_losses, self)
        self._actions: dict[type[do.Effect], Callable[[Any], None]] = {
            do.Transmit: self._transmit,
            do.Dial: self._dial_soon,
            do.Close: self._close,
            do.Notify: self._notify,
            do.MembershipChanged: _update_node_feed,
            do.AddLink: lambda e: local(e.number).add_link(self.pid(e.remote)),
            do.DropLink: lambda e: local(e.number).remove_link(self.pid(e.remote)),
            do.SignalExit: self._signal_exit,
            do.AddMonitor: lambda e: local(e.number).monitor(e.ref, self.pid(e.watcher)),
            do.DropMonitor: lambda e: local(e.number).demonitor(e.ref, self.pid(e.watcher)),
            do.SignalDown: self._signal_down,
            do.StartProcess: lambda e: start_process(self, e),
            do.Resolve: lambda e: self.resolve(e.key, e.value),
            do.SendStatus: lambda e: self._admin_server.send_status(e.connection, e.request),
            do.Report: lambda e: self.report(e.text),
            do.Announce: self._log_membership,
        }

    @property
    def now(self) -> float:
        """The current time in seconds, on Trio's clock, which the connections also use."""
        return trio.current_time()

    @property
    def codec(self) -> MessageCodec:
        """The message codec. The node must be started."""
        assert self._wire is not None
        return self._wire.codec

    @property
    def cookie(self) -> str:
        """The current cookie. The node must be started."""
        assert self._wire is not None
        return self._wire.with_current_secrets().identity.cookie

    @cached_property
    def terms(self) -> TermCodec:
        """The codec for the values of peers. It is also valid after the node has stopped."""
        return with_functions(self._new_codec())

    def _new_codec(self) -> TermCodec:
        return with_key_pids(TermCodec(lambda v: pid_to_triple(v, self.cluster), self.pid))

    @property
    def client_terms(self) -> TermCodec:
        """The started node's codec for the values of clients, which rejects functions."""
        assert self._wire is not None and self._wire.tool_codec is not None
        return self._wire.tool_codec.terms

    def pid(self, triple: PidTriple) -> Pid:
        """Convert a triple to a pid."""
        return triple_to_pid(triple, self)

    # ------------------------------------------------------------------ start and stop

    async def start(self, text: str, cookie: str, cookie_file: str = "") -> int:
        """Start the node with the name `text`, and return the code for `Node.start`.

        If `cookie` was read from `cookie_file`, the node follows the changes of that file.
        """
        if self.cluster.is_started or self.is_starting:
            self.report("start: this node is already started")
            return ALREADY_STARTED
        if is_client():
            self.report("start: this program is a client, so it cannot be a node")
            return ALREADY_STARTED
        require_posix("a node")
        self.is_starting = True
        try:
            return await self._start(text, cookie, cookie_file)
        finally:
            self.is_starting = False

    async def _start(self, text: str, cookie: str, cookie_file: str) -> int:
        # The simulator preloads once for all machines, and they share one allocator.
        if not RUN_MODE.is_simulated:
            preload()
            reuse_large_buffers()
        creation = secrets.randbits(32) or 1
        try:
            name = names.parse(text, allow_port_zero=True)
            cluster_name = CLUSTER_NAME.get()
            peers = [peer.text for peer in configured_peers()]
            # Validate the identity now, with a placeholder if the port is not known yet.
            Identity(name.with_port(1).text if name.port == 0 else text, creation, cookie)
        except ValueError as error:
            self.report(f"start: {error}")
            return BAD_NAME
        if REVOKED_TOKENS_FILE.is_set() and (problem := self.clients.tokens.read()):
            self.report(f"start: {problem}")
            return BAD_NAME
        try:
            (credentials, context), certificates = await trio.to_thread.run_sync(_make_credentials)
        except ValueError as error:
            self.report(f"start: {error}")
            return BAD_NAME
        try:
            listener = await trio.to_thread.run_sync(bind, bind_address(name))
        except (OSError, names.InvalidName) as error:
            self.bind_failure = describe_bind_failure(name, error)
            self.report(f"start: {self.bind_failure}")
            return CANNOT_BIND
        if name.port == 0:
            name = name.with_port(listener.port)
        features = frozenset([TRACING] if _IS_TRACING else [])
        identity = Identity(name.text, creation, cookie, cluster=cluster_name, features=features)
        ticktime = self.cluster.settings.ticktime
        files = CookieFiles(cookie_file, cookie, Reporter(), self._warn_if_weak)
        self._wire = TransportConfig(
            identity,
            credentials,
            MessageCodec(self.terms),
            self.report,
            HANDSHAKE_DEADLINE,
            write_timeout=ticktime,
            report_unauthenticated=Reporter(),
            client_context=context,
            certificates=certificates,
            cookie_watcher=CookieWatcher(files, Reporter()) if cookie_file else None,
            tool_codec=MessageCodec(self._new_codec()),
        )
        self._listener = listener
        self._warn_if_weak(cookie)
        self.clients.reopen()
        self._expect_peers(name.host, DISCOVERY_SEED.get())
        self._serving = trio.CancelScope()
        self.started_at = self.now
        self.has_left = False
        self.cluster.start(name.text, creation, self.started_at)
        log.CONTEXT["node"] = lambda: {"node": name.text} if self.cluster.is_started else {}
        scheduler.hold(HOLD)
        become_server()
        for listener_of_start in ON_NODE_START:
            listener_of_start()
        self.discovery = configured_discovery(self, self._wire)
        if self.discovery is not None:
            self.discovery.on_change = self.announce_change
        self._obstacles = Obstacles()
        for peer in peers:
            self._expect_peer(peer)
        self._configure_sharding()
        self.nursery.start_soon(self._serve, self._wire, listener, self._serving)
        self.nursery.start_soon(self._run_timer)
        due = self.started_at + self.cluster.settings.join_time
        self._static_peers = StaticPeers(peers, due, self.report)
        for peer in peers:
            self.cluster.join(peer, self.now)
        self.flush()
        IS_SERVER.value = True
        if ENTITIES.runtime is not None:
            ENTITIES.runtime.node_started()
        return STARTED

    def join(self, peer: str) -> None:
        """Dial the node `peer` now, and whenever it is missing."""
        self._expect_peer(peer)
        self.cluster.join(peer, self.now)
        self.flush()

    def _expect_peer(self, peer: str) -> None:
        if peer != self.cluster.name and self.cluster.sessions.find(peer) is None:
            self._obstacles.expect(peer)

    def disconnect(self, peer: str) -> bool:
        """Disconnect from `peer`, and stop dialling it. Return False if it is not connected."""
        self._obstacles.remove(peer)
        was_connected = self.cluster.disconnect(peer, self.now)
        self.flush()
        return was_connected

    def reason_for_isolation(self) -> str:
        """Return why the cluster may have nodes that this node cannot connect to, or "".

        The result is a clause for operators about "it", the node. See `formation.isolation`.

        The caller is expected to poll. A call dials the rejecting peers again when their backoff
        has passed, so a failed `Node.connect` is repeated only while its result matters.
        """
        if not self.cluster.is_started:
            return ""
        if due := self._obstacles.due_for_redial(self.now):
            for peer in due:
                self.cluster.sessions.want(peer, self.now)
            self.flush()
        discovered = "" if self.discovery is None else self.discovery.reason_for_isolation()
        return self._obstacles.reason() or discovered

    @contextmanager
    def joining(self) -> Iterator[None]:
        """Mark the time in which the node expects peers that it has not met yet."""
        self.is_joining = True
        try:
            yield
        finally:
            self.is_joining = False
            self._configure_sharding()

    def _configure_sharding(self) -> None:
        if SHARDING.value is not None:
            SHARDING.value.configure()

    def _warn_if_weak(self, cookie: str) -> None:
        if self._listener is not None and (warning := self._listener.cookie_warning(cookie)):
            # The rate limit of `report` could suppress this line, which is not repeated.
            log.report("warning", "mesh.node", warning, prefix=PREFIX)

    def _expect_peers(self, *hosts: str) -> None:
        """Warn if `hosts` suggest a cluster of several machines that cannot reach this node."""
        if self._listener is not None and (warning := self._listener.loopback_warning(*hosts)):
            self.report(warning)

    def announce_stop(self) -> None:
        """Leave the peers' `Node.list()`, at the start of a graceful stop."""
        self.cluster.announce_stop()
        self.flush()
        self.push()

    async def stop(self, reason: str, stopper: Process | None = None) -> bool:
        """Finish the peers' calls, send `Goodbye`, flush queued messages and stop the node.

        `stopper` is the process that waits for the stop. Returns False if the node is not started.
        """
        if self.cluster.is_started:
            self.announce_stop()
            self.has_left = True
            await self.open_calls.drain(stopper)
            await self.clients.drain()
            if SHARDING.value is not None:
                await SHARDING.value.leave()
            for hook in reversed([*self.before_stop.values()]):
                await hook()
        if self.cluster.is_started and ENTITIES.runtime is not None:
            await ENTITIES.runtime.node_stopping()
        if not self.cluster.is_started:
            return False
        if SHARDING.value is not None:
            SHARDING.value.node_stopping()
        self._wire = None
        self._serving.cancel()
        self._admin_server.close()
        if self._listener is not None:
            self._listener.close()
        self.cluster.stop(reason, self.now)
        self.open_calls.connection_closed(None)
        self.flush()
        self._configure_sharding()
        self._alarm.cancel()
        scheduler.release(HOLD)
        while self._connections:
            self._all_closed = trio.Event()
            await self._all_closed.wait()
        return True

    @property
    def unauthenticated_count(self) -> int:
        """The number of incoming connections that have not authenticated yet."""
        return 0 if self._listener is None else self._listener.unauthenticated_count

    async def _serve(
        self, wire: TransportConfig, listener: Listener, scope: trio.CancelScope
    ) -> None:
        with scope:
            async with trio.open_nursery() as nursery:
                if self.discovery is not None:
                    nursery.start_soon(self.discovery.run)
                if wire.certificates is not None:
                    nursery.start_soon(wire.certificates.watch)
                if wire.cookie_watcher is not None:
                    nursery.start_soon(wire.cookie_watcher.run)
                if REVOKED_TOKENS_FILE.is_set():
                    nursery.start_soon(self.clients.tokens.watch)
                await listener.serve(wire, self._decide, self._welcome, self._confirm)

    async def wait_for_change(self) -> None:
        """Wait until the state of the cluster or of discovery may have changed."""
        if self._changed is None:
            self._changed = trio.Event()
        await self._changed.wait()

    def announce_change(self) -> None:
        """Wake the tasks in `wait_for_change`."""
        if self._changed is not None:
            self._changed.set()
            self._changed = None

    async def _run_timer(self) -> None:
        """Call the cluster's `tick` at each of its deadlines."""
        while self.cluster.is_started:
            with trio.CancelScope() as self._alarm:
                self._set_alarm()
                await trio.sleep_forever()
            if self.cluster.is_started:
                self.cluster.tick(self.now)
                self.flush()
                scheduler.wake()

    def _set_alarm(self) -> None:
        due = self.cluster.next_deadline(self.now)
        if due is None:
            due = math.inf
        self.alarm_at = due
        if due != self._alarm.deadline:
            self._alarm.deadline = due

    # -------------------------------------------------------- local processes

    def serve(self, connection: Connection, request: Request) -> None:
        """Deliver a peer's request to a service or a key, or answer its query about a group."""
        if not request.number and request.service == SERVICE:
            self.groups.serve(connection, request)
        elif not request.number and SHARDING.value is not None:
            SHARDING.value.serve(connection, request)
        elif request.service == DELIVERY[0] and request.handler in (DELIVERY[1], ASK[1]):
            is_current = request.creation == self.cluster.creation
            serve_delivery(local(request.number) if is_current else NULL_PID, connection, request)
        else:
            serve(self, connection, request)

    def handle_call(
        self, connection: Connection | None, reply: CallReply, number: int
    ) -> str | None:
        """Send the reply of the local process `number`, or of the node itself if that is 0.

        If `connection` is None, the caller is local. Returns None on success, and otherwise the
        reason why the value cannot be sent.
        """
        if connection is None:
            self._on_reply(None, reply)
            return None
        try:
            connection.send(reply, number)
        except Exception as error:
            return unsendable_message(error)
        return None

    def _on_reply(self, session: Session | None, reply: CallReply) -> None:
        if self.cluster.calls.finish(session, reply.request):
            self.resolve(reply.request, reply)
        elif SHARDING.value is not None:
            SHARDING.value.on_reply(reply)

    def watch_exit(self, number: int) -> bool:
        """Arrange to notify the cluster when a local process exits. Return False if it already
        has.
        """
        process = PROCESSES.get(number) or find_address(number)
        if process is None:
            return False
        if number not in self._attended:
            self._attended.add(number)
            process.at_exit(self._process_exited)
        return True

    def _process_exited(self, process: Process) -> None:
        self._attended.discard(process.number)
        self.monitor_messages.pop(process.number, None)
        reason = do.NOPROC
        if process.exit_reason is not None:
            reason = reason_to_wire(process.exit_reason, self.cluster)
        self.cluster.process_exited(process.number, reason, self.now)
        self.flush()

    # ---------------------------------------------------------------------- connections

    def _decide(self, peer: PeerInfo) -> tuple[Rejection, str] | None:
        if peer.is_tool:
            return None
        return rejection_for(
            self.cluster.sessions.admit(peer.name, peer.creation), self.cluster.name
        )

    def _confirm(self, peer: PeerInfo) -> tuple[Rejection, str] | None:
        if peer.is_tool:
            return rejection_of_client(self.clients, peer) if peer.is_client else None
        decision = self.cluster.confirm(peer.name, peer.creation, self.now)
        self.flush()
        return rejection_for(decision, self.cluster.name)

    async def _welcome(self, connection: TlsConnection) -> None:
        if connection.peer.is_client:
            self.nursery.start_soon(self.clients.serve, connection)
        elif connection.peer.is_tool:
            self.nursery.start_soon(self._admin_server.serve, connection)
        else:
            self.adopt_connection(connection)

    def adopt_connection(self, connection: TlsConnection) -> None:
        """Adopt a connection that has completed the handshake."""
        self.cluster.connection_up(connection, self.now)
        self._connections[connection] = self.cluster.sessions.of(connection)
        self.flush()
        if (session := self.cluster.sessions.of(connection)) is None:
            self._connections.pop(connection, None)
        else:
            self.nursery.start_soon(connection.run, self)
            self._static_peers.on_connected(connection.peer.name)
            self._obstacles.remove(connection.peer.name)
            self.group_events.connection_opened(connection)
            if (types := stored_types()) is not None:
                connection.send(types)
            if SHARDING.value is not None:
                SHARDING.value.connection_opened(session)
            if ENTITIES.runtime is not None:
                ENTITIES.runtime.connections_changed()
            report_gap(f"the node {connection.peer.name} was not connected until now")
        scheduler.wake()

    def messages_received(self, connection: Connection, messages: list[Message]) -> None:
        """Deliver messages from a connection's reader task."""
        deliver = receive_instrumented if INSTRUMENTS else receive
        scheduler.hooks.in_turn(deliver, self, connection, messages)

    def push(self) -> None:
        """Write queued control messages now, as far as the sockets accept them."""
        while self._unpushed:
            self._unpushed.popitem()[0].push()

    def message_dropped(self, connection: Connection, message: Message, name: str) -> None:
        """Fail the request or reply `message`, which contained the unknown type `name`."""
        for instrument in INSTRUMENTS:
            instrument.message_dropped(connection, message, name)
        unknown = describe_unknown(name)
        if isinstance(message, Spawn):
            text = f"{unknown} in an argument of {message.name}"
            self.cluster.process_started(connection, message, None, text)
            self.flush()
        elif isinstance(message, Call):
            reject_call(
                self, connection, message, CallStatus.BAD_ARGUMENT, f"{unknown} in an argument"
            )
        elif isinstance(message, Request | ShardOperation):
            if message.request:
                text = f"refused: {unknown} in an argument"
                reply = CallReply(message.request, CallStatus.BAD_ARGUMENT, None, text)
                self.handle_call(connection, reply, 0)
        elif isinstance(message, CallReply) and (session := self.cluster.sessions.of(connection)):
            text = f"refused: {unknown} in the result"
            self._on_reply(session, CallReply(message.request, CallStatus.FAILED, None, text))

    def connection_lost(self, connection: Connection, reason: str) -> None:
        """Handle a closed connection. Its task calls this after delivering all messages."""
        for instrument in INSTRUMENTS:
            instrument.connection_lost(connection, reason)
        session = self._connections.pop(connection, None)
        self._unpushed.pop(connection, None)
        self.cluster.connection_lost(connection, reason, self.now)
        self.flush()
        if ENTITIES.runtime is not None:
            ENTITIES.runtime.connections_changed()
        event = "has stopped" if session and session.has_stopped else "has disconnected"
        report_gap(f"the node {connection.peer.name} {event}")
        if not self._connections:
            self._all_closed.set()
        scheduler.wake()

    async def _dial(self, wire: TransportConfig, name: str, attempt: int) -> None:
        def inspect(peer: PeerInfo) -> str | None:
            is_needed = self.cluster.dial_answered(name, peer.creation, attempt)
            return None if is_needed else "no connection is needed"

        target = names.parse(name)
        self._expect_peers(target.host)
        try:
            connection = await dial(wire, target, inspect=inspect)
        except DialFailed as failure:
            if self._wire is wire:
                self.dial_failed(name, attempt, failure)
            return
        if self._wire is wire:
            self.adopt_connection(connection)
        else:
            connection.abort("the node has stopped")

    def dial_failed(self, name: str, attempt: int, failure: DialFailed) -> None:
        """Report a failed dial to the cluster."""
        outcome = outcome_of(failure)
        if self.cluster.sessions.is_dialling(name, attempt):
            self._static_peers.on_dial_failed(name, outcome, failure.reason, self.now)
            self._obstacles.on_dial_failed(name, failure, self.now)
            if outcome is Outcome.NO_ANSWER and SHARDING.value is not None:
                SHARDING.value.unreachable(name)
        self.cluster.sessions.dial_failed(name, attempt, outcome, failure.reason, self.now)
        self.flush()
        scheduler.wake()

    # -------------------------------------------------------------------------- effects

    def flush(self) -> None:
        """Execute the cluster's pending effects, including any that they trigger."""
        if self._flushing:
            return
        self._flushing = True
        try:
            while effects := self.cluster.take_effects():
                for effect in effects:
                    self._actions[effect.__class__](effect)
        finally:
            self._flushing = False
        self.announce_change()
        if self.cluster.is_started:
            self._set_alarm()

    def _transmit(self, effect: do.Transmit) -> None:
        message = effect.message
        self._unpushed[effect.connection] = None
        try:
            effect.connection.send(message)
        except Exception as error:
            text = unsendable_message(error)
            if message.__class__ is Spawn:
                self._sender.fail(text)
            else:
                # For example an exit reason that is not valid Unicode.
                self.report(f"{message.__class__.__name__} not sent: {text}")

    def _dial_soon(self, effect: do.Dial) -> None:
        if self._wire is not None:
            self.nursery.start_soon(self._dial, self._wire, effect.name, effect.attempt)

    def _close(self, effect: do.Close) -> None:
        self.group_events.connection_closed(effect.connection)
        self.open_calls.connection_closed(effect.connection)
        if SHARDING.value is not None:
            SHARDING.value.connection_closed(effect.connection)
        if effect.abort:
            effect.connection.abort(effect.reason)
        else:
            effect.connection.close(effect.reason)

    def _log_membership(self, effect: do.Announce) -> None:
        if not effect.is_routine:
            self._quiet_peers.discard(effect.peer)
        elif self.cluster.sessions.find(effect.peer) is None:
            self._static_peers.on_stopped(effect.peer)
        level = "debug" if effect.peer in self._quiet_peers else "info"
        log.report(level, "mesh.node", effect.text, prefix=PREFIX)

    def _notify(self, effect: do.Notify) -> None:
        process = local(effect.number)
        if effect.kind == "global_conflict":
            self._signal_lost_name(process, effect.name)
            return
        replacement = self.monitor_messages.get(effect.number, {}).get(effect.name, NO_REPLACEMENT)
        if effect.kind == "nodedown" or replacement is NO_REPLACEMENT:
            process.send(system_message(Atom(effect.kind), effect.name, replacement=replacement))

    def _signal_lost_name(self, process: Process, name: str) -> None:
        """Send an exit signal to the loser of a name conflict, as OTP's `global` does."""
        # A supervisor traps exits too, but has no user code that could handle the message.
        if process.trap_exit and supervisor_state(process) is None:
            process.send(system_message(Atom("global_conflict"), name))
        elif process in self.lost_names:
            self.lost_names[process].add(name)
        elif process is not scheduler.main:
            process.exit(process, GLOBAL_CONFLICT, linked=False)

    def _signal_exit(self, effect: do.SignalExit) -> None:
        if not effect.linked and (ms := shutdown_timeout(effect.reason)) is not None:
            shut_down(local(effect.number), self.pid(effect.sender), ms)
            return
        reason = reason_from_wire(effect.reason, self)
        local(effect.number).exit(self.pid(effect.sender), reason, linked=effect.linked)

    def _signal_down(self, effect: do.SignalDown) -> None:
        reason = reason_from_wire(effect.reason, self)
        local(effect.number).down(effect.ref, self.pid(effect.target), reason)


def _update_node_feed(effect: do.MembershipChanged) -> None:
    if NODES in FEEDS:
        FEEDS[NODES].update((effect.name,), effect.has_joined)


def _make_credentials() -> tuple[Contexts, Renewable[Contexts] | None]:
    """Return this node's TLS contexts and, with mutual TLS, their source. Raises ValueError."""
    authority = configured_authority()
    if authority is None:
        return (make_credentials(), client_context()), None
    # A separate rate limit prevents other log lines from suppressing an expiry warning.
    certificates = authority.renewable(Reporter())
    return certificates.contexts, certificates
