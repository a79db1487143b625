"""The processes of the keys on this node.

Each is an ordinary service process. A move is a request at the front of its mailbox, whose handler
serializes the state and exits. However the process exits, it returns its mailbox to the region.
"""

from __future__ import annotations

from collections import Counter, deque
from collections.abc import Callable, Generator
from functools import partial
from time import monotonic, time_ns
from typing import TYPE_CHECKING, Any, Final

from meshrt.cluster.remote.rpc_server import Caller
from meshrt.cluster.remote.service_requests import accept_delivery
from meshrt.cluster.sharding import migration
from meshrt.cluster.sharding.protocol.agreement import Agreement
from meshrt.cluster.sharding.protocol.ownership import SHARDS, Key, shard_of
from meshrt.cluster.sharding.protocol.region import Instance, Loss, Region
from meshrt.cluster.sharding.protocol.slots import DELIVER, FIND, MESSAGE, START, Entry, Snapshot
from meshrt.cluster.sharding.router import Router
from meshrt.cluster.sharding.services import Sharded
from meshrt.cluster.terms.codec import UnknownType, Unsendable
from meshrt.cluster.terms.primitives import ProtocolError, describe_unknown
from meshrt.cluster.wire.peer_log import Reporter
from meshrt.process.behaviours.call_failure import CallFailed
from meshrt.process.behaviours.service import STOP, Request, Server, StopHandler, accept, serve
from meshrt.process.core.dead_letters import DEAD_LETTERS
from meshrt.process.core.mailbox import EMPTY
from meshrt.process.core.process import Process
from meshrt.process.core.reason import ExitSignal, Reason
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.spawning import spawn_unowned
from meshrt.process.core.unique_ids import new_id
from meshrt.system.uptime import OFFSETS, uptime_ns
from meshrt.values.collections.list import List
from meshrt.values.preemption_marks import preemptible_in_callback

if TYPE_CHECKING:
    from meshrt.cluster.node.driver import Node

MOVED: Final = Reason("custom", "moved")
CONFLICT: Final = Reason("custom", "conflict")

MAX_STATE: Final = 32_000_000
"""The maximum size in bytes of a serialized state with its timers and monitors."""

# The number of keys that the search for idle ones visits before other processes run.
_SWEEP_BATCH: Final = 2000
# The seconds for which a restarted key must run before it gets the rest of a long backlog.
_BACKLOG_DELAY: Final = 0.02

_LOSSES: Final[dict[Loss, str]] = {
    "conflict": "another process ran for it during a partition, and has won",
    "incompatible": "this build cannot read it",
    "link": "its process has a link, and links do not move",
    "no_host": "no other node hosts the service",
    "timeout": "the move did not finish within the shutdown timeout",
    "unsendable": "it cannot be sent to another node",
}


class _KeyCaller(Caller):
    """The caller of `entry`, which can go back into a slot."""

    __slots__ = ("entry",)

    entry: Entry


class KeyServer(Server):
    """The role of a key's process, which is the region's `Instance`.

    Attributes:
        has_state: Whether `init` has returned.
        clock_offset: The nanoseconds by which the key's `Timer.now_ms` is ahead of the node's.
        init_casts: The requests that `init` has sent to its own key.
        is_used: Whether a request has arrived since the last search for idle keys.
        data, mailbox: The parts of its `Snapshot`, once the process is exiting.
    """

    __slots__ = (
        *("born", "data", "has_state", "host", "id", "is_closing", "is_used", "key", "mailbox"),
        *("clock_offset", "init_casts", "process", "side"),
    )
    is_movable = True

    process: Process

    def __init__(self, host: Instances, key: Key) -> None:
        super().__init__(host.sharded.service, None)
        self.starter = None
        self.host = host
        self.key = key
        self.id = new_id()
        self.born = time_ns()
        self.side = self.clock_offset = 0
        self.has_state = self.is_closing = False
        self.is_used = True
        self.init_casts: tuple[Request, ...] = ()
        self.data: bytes | None = None
        self.mailbox: list[Entry] | None = None

    @property
    def title(self) -> str:
        return self.host.sharded.title(self.key)

    @property
    def is_idle(self) -> bool:
        """Whether the key has no unanswered or unread request. Its timers may keep it busy."""
        has_casts = any(isinstance(message, Request) for message in self.process.mailbox)
        return self.has_state and not (self.is_closing or self.requests or has_casts)

    def move(self) -> None:
        """Exit with a snapshot of the state, after the current handler."""
        self.process.send_first(Request(self.host.move_handler, (), None))

    def discard(self) -> None:
        """Exit now, without running `terminate`."""
        self.process.on_terminate = None
        self.process.interrupt(CONFLICT)

    def stop_self(self, me: Process, request: Request) -> None:
        """Stop after the current handler. The next process gets the queued requests."""
        self.is_closing = True
        if self.has_state:
            me.send_first(request)
        else:
            # The request that has started the key would start it again, without end.
            me.send(request)

    def shrink(self) -> None:
        """Free the queues of the first request, which take a fifth of the memory of a key."""
        if self.process.waiting and self.process.mailbox.__class__ is deque:
            self.process.mailbox = EMPTY
            self.init_casts = ()
            self.requests = {**self.requests}

    def take_mailbox(self) -> None:
        """Keep the unread messages for the next process, and prevent their calls from failing."""
        self.is_closing, self.mailbox = True, []
        for message in self.process.mailbox:
            if not isinstance(message, Request):
                self.mailbox.append(migration.message_entry(message))
            elif message in self.init_casts and not self.data:
                # The next `init` sends it again, so one that crashes the key would never end.
                continue
            elif not isinstance(handler := message.handler, StopHandler):
                arguments = message.arguments[handler.hidden :]
                context = handler.record_requeue(message.arguments)
                entry = Entry(0, "", 0, 0, handler.full_name, arguments, context)
                if isinstance(caller := getattr(message, "client", None), _KeyCaller):
                    entry = caller.entry
                    entry.round = 0
                    entry.context = context or entry.context
                    if message not in self.requests:
                        entry.request = 0
                    message.abandon()
                    self.forget(message)
                self.mailbox.append(entry)

    def stop(self) -> None:
        """Stop as if the process had called `Service.stop(self())`."""
        self.stop_self(self.process, Request(self.service.handlers[STOP[0]], (), None))

    def on_exit(self, process: Process) -> None:
        """Fail the calls that the process has begun, and return the rest to the region."""
        super().on_exit(process)
        self.host.region.on_exit(self.key, self.data, self.mailbox or [])
        self.host.on_change()


def _clock_offset() -> int:
    server = getattr(scheduler.running, "role", None)
    return server.clock_offset if server.__class__ is KeyServer else 0


OFFSETS.append(_clock_offset)


class Instances:
    """The `Host` of one service's region. It calls `on_change` after a process has exited.

    Attributes:
        losses: The number of keys that have lost their state on this node, by reason.
    """

    def __init__(
        self,
        node: Node,
        agreement: Agreement,
        router: Router,
        sharded: Sharded,
        on_change: Callable[[], None],
    ) -> None:
        self.sharded = sharded
        self.region = Region(agreement, agreement.table(sharded.identity), self)
        self.losses = Counter[Loss]()
        self.on_change = on_change
        self.move_handler = StopHandler(sharded.service, "move", self._move, "", False, False)
        self._node = node
        self._router = router
        self._report = Reporter()
        self._is_sweeping = False

    # ---------------------------------------------------------------------------- start and exit

    def start(self, key: Key, snapshot: Snapshot | None) -> KeyServer:
        """Start a process from `snapshot`. Without a usable one, it runs `init` with a new ID."""
        server = KeyServer(self, key)
        restored = self._decode(key, snapshot.data) if snapshot and snapshot.data else None
        if snapshot is not None and restored is not None:
            server.id, server.born = snapshot.id, snapshot.born
        process = server.process = spawn_unowned(self._run, server, restored)
        process.role = server
        process.at_exit(server.on_exit)
        if self.sharded.idle and not self._is_sweeping:
            self._schedule_sweep()
        return server

    def _servers(self) -> list[KeyServer]:
        servers = (server for shard in self.region.running for server in shard.values())
        return [server for server in servers if isinstance(server, KeyServer)]

    def redefine(self, sharded: Sharded) -> None:
        """Adopt a definition from the REPL. The running keys have other code, so they stop."""
        if sharded is not self.sharded:
            self.sharded = sharded
            for server in self._servers():
                server.stop()

    def fail_remote_calls(self) -> None:
        """Fail all waiting requests, and the calls of other nodes that have not been answered."""
        self.region.fail_waiting("noconnection")
        for server in self._servers():
            for request in server.pending:
                caller = getattr(request, "client", None)
                if isinstance(caller, _KeyCaller) and caller.entry.node:
                    caller.fail("noconnection")

    def _decode(self, key: Key, data: bytes) -> migration.Moved | None:
        """Return the process in `data`, or None if this build cannot use them."""
        try:
            match self._node.terms.decode(data):
                case (self.sharded.types, state, None | List() as resources, int(up), int(at)):
                    return migration.Moved(state, resources, up, at)
            detail = "the type of the state or of the messages has changed"
        except UnknownType as error:
            detail = describe_unknown(error.name)
        except ProtocolError as error:
            detail = str(error)
        self.state_lost(key, "incompatible", detail)
        return None

    @preemptible_in_callback
    def _run(
        self, me: Process, server: KeyServer, restored: migration.Moved | None
    ) -> Generator[Any, Any, None]:
        # If `init` fails, the queued calls fail with it, so that it is not retried in a loop.
        if restored is None:
            server.state = yield from self.sharded.init(me, server.key)
        else:
            server.state = restored.state
            # The state may contain readings of the clock, which must not go back.
            transit = max(0, time_ns() - restored.wall_time)
            server.clock_offset = restored.uptime + transit - uptime_ns()
            if restored.resources is not None:
                migration.restore(me, restored.resources, self._router)
            del restored, transit
        server.has_state = True
        server.install_terminate(me)
        if me.mailbox:
            scheduler.post(server.shrink)
        try:
            yield from serve(me, server)
        except (Exception, ExitSignal):
            server.take_mailbox()
            raise

    def _move(self, me: Process, state: object) -> object:
        """Serialize the state and exit. This is the handler of a move."""
        server = me.role
        assert isinstance(server, KeyServer)
        if any(isinstance(getattr(item, "handler", None), StopHandler) for item in me.mailbox):
            # A process that is about to stop has no state to keep.
            return state
        server.data = b""
        if me.links and not me.trap_exit:
            self.state_lost(server.key, "link")
            raise ExitSignal(MOVED)
        try:
            parts = [self.sharded.types, state, migration.capture(me), uptime_ns(), time_ns()]
            data = self._node.terms.pack(parts)
            if len(data) > MAX_STATE:
                raise Unsendable(f"{len(data)} bytes, of which at most {MAX_STATE} can move")
        except Unsendable as error:
            self.state_lost(server.key, "unsendable", f"it has {error.kind}")
            raise ExitSignal(MOVED) from None
        for pid in me.links:
            # Both ends of a link see the move, as they see the loss of a connection.
            me.send(server.exit_message(pid, MOVED, True))
        server.data, me.on_terminate = data, None
        raise ExitSignal(MOVED)

    def state_lost(self, key: Key, loss: Loss, detail: str = "") -> None:
        """Count and log that the state of `key` is discarded."""
        self.losses[loss] += 1
        text = f"{self.sharded.title(key)} loses its state, because {_LOSSES[loss]}"
        self._report(f"{text}: {detail}" if detail else text)

    def report_remaining(self, loss: Loss) -> None:
        """Count and log that all keys on this node lose their state, because it is stopping."""
        if count := len(set(self.region.keys())):
            self.losses[loss] += count
            keys = "1 key loses its" if count == 1 else f"{count} keys lose their"
            # The rate limit of the other reports must not suppress this one.
            Reporter()(f"{self.sharded.name}: {keys} state, because {_LOSSES[loss]}")

    # ---------------------------------------------------------------------------------- requests

    def accept(self, instance: Instance | None, entry: Entry) -> None:
        """Deliver a request or a message. `instance` is None only for `FIND`."""
        if not isinstance(instance, KeyServer):
            self._caller(entry, 0).reply(None)
            return
        process, name = instance.process, entry.handler[1]
        if name == MESSAGE:
            migration.redeliver(process, entry)
        elif name in (FIND, START):
            self._caller(entry, process.number).reply((process, instance.id))
        elif name == DELIVER:
            instance.is_used = True
            if (reason := accept_delivery(process, entry.arguments, entry.context)) is None:
                self._caller(entry, process.number).reply(None)
            else:
                self.refuse(entry, reason)
        else:
            instance.is_used = True
            handler = instance.service.handlers.get(name)
            # A call whose caller has left has no number, and its reply goes nowhere.
            is_call = entry.request or (handler is not None and handler.replies)
            caller = self._caller(entry, process.number) if is_call else None
            reason = accept(process, entry.handler, entry.arguments, caller, entry.context)
            if reason is not None:
                self.refuse(entry, reason)
            elif caller is not None and not caller.number:
                self._node.cancel_call(None, 0)
            elif scheduler.running is process and not instance.has_state and process.mailbox:
                instance.init_casts += (process.mailbox[-1],)

    def resume_later(self, key: Key) -> None:
        """Call `Region.resume` soon, unless the process of `key` has exited by then."""
        running = self.region.running[shard_of(key)]
        instance = running.get(key)

        def resume(_timer: object) -> None:
            if running.get(key) is instance and key in self.region.slots:
                self.region.resume(key)
                self.on_change()

        scheduler.timers.start(monotonic() + _BACKLOG_DELAY, resume, awaited=True)

    def refuse(self, entry: Entry, reason: str) -> None:
        """Fail a call with `reason`, or report that a cast or a message is dropped."""
        if entry.request:
            self._caller(entry, 0).fail(reason)
        else:
            DEAD_LETTERS["key_refused"] += 1
            name = entry.handler[1]
            subject = "message" if name == MESSAGE else f"request `{name}`"
            self._report(f"{self.sharded.name}: {subject} dropped: {CallFailed(reason).text}")

    def _caller(self, entry: Entry, number: int) -> _KeyCaller:
        """Return the caller of `entry` for the process `number`. It has the number 0 if it left."""
        connection = self._router.connections.get(entry.node)
        is_connected = connection is not None and connection.peer.creation == entry.creation
        if entry.request and (is_connected or not entry.node):
            caller = _KeyCaller(self._node, connection, entry.request, number)
        else:
            caller = _KeyCaller(self._node, None, 0, 0)
        caller.entry = entry
        return caller

    # --------------------------------------------------------------------------------- idle keys

    def _schedule_sweep(self) -> None:
        self._is_sweeping = True
        scheduler.timers.start(monotonic() + self.sharded.idle / 1000, lambda _: self._sweep(0))

    def _sweep(self, first: int) -> None:
        """Stop the keys from the shard `first` on that had no request since the previous sweep."""
        visited = 0
        for shard in range(first, SHARDS):
            if visited > _SWEEP_BATCH:
                scheduler.post(partial(self._sweep, shard))
                return
            visited += len(self.region.running[shard])
            for server in self.region.running[shard].values():
                assert isinstance(server, KeyServer)
                if not server.is_used and server.is_idle:
                    server.stop()
                server.is_used = False
        self._is_sweeping = False
        if self.region.count and self.sharded.idle:
            self._schedule_sweep()
