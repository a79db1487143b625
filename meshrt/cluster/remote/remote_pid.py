"""Remote pids: the `Pid` implementation for processes on other nodes.

On the wire, a pid is the triple (node name, creation, number). It can be stored, compared,
forwarded to third nodes and sent back. On the node and incarnation that created it, it resolves to
the local process. A pid from an earlier incarnation of this node behaves like a dead process.
"""

from functools import lru_cache
from typing import Any, Protocol, cast
lazy from collections.abc import Callable, Generator

from meshrt.cluster.remote.instrument import INSTRUMENTS
from meshrt.cluster.terms.primitives import PidTriple
from meshrt.cluster.wire.messages import WireReason
from meshrt.cluster.wire.outbox import NO_OUTBOX, SMALL_TERM
from meshrt.process.core.dead_letters import record_dead_letter
from meshrt.process.core.instrument import preemption_point
from meshrt.process.core.message_types import without_type
from meshrt.process.core.pid import Pid, SendStatus
from meshrt.process.core.process import NULL_PID, Process, local
from meshrt.process.core.reason import KINDS, PROGRAM_END, Kind, Reason
from meshrt.system.redaction import abbreviate
from meshrt.values.failure import Failure
lazy from meshrt.cluster.state.cluster import Cluster

MAX_REASON_LENGTH = 4096
"""The length of an exit reason that reaches another node.

Limit (clusters, characters): The reason is truncated.

The reason is copied to every link and monitor, and there may be thousands of them.
"""

# The kind of the exit signal with which a supervisor stops a remote child.
_STOP = "stop"


class Router(Protocol):
    """The part of the node that remote pids use."""

    cluster: "Cluster"

    def send(self, pid: RemotePid, message: object) -> None:
        """Send a message on behalf of the running process."""

    def check(self, pid: RemotePid, message: object) -> None:
        """Panic if `message` cannot be serialized."""

    def admit(self, pid: RemotePid, message: object) -> bool:
        """Prepare a held send. See `Pid.admit`."""

    def cast(self, pid: RemotePid, handler: tuple[str, str, str], args: tuple[Any, ...]) -> None:
        """Send a cast on behalf of the running process."""

    def request(
        self,
        me: Process,
        pid: RemotePid,
        handler: tuple[str, str, str],
        args: tuple[Any, ...],
        ms: int | None,
    ) -> Generator[Any, Any, tuple[Any, Failure | None]]:
        """Call a remote service. See `Pid.call`."""

    def flush(self) -> None:
        """Execute the cluster's pending effects."""


def _instrumented[Send: Callable[..., None]](plain: Send) -> Send:
    """Add the event to `send` only if it has a listener, because even a test would slow it down."""

    def send(pid: RemotePid, message: object) -> None:
        plain(pid, message)
        for instrument in INSTRUMENTS:
            instrument.message_sent(pid.router.cluster, pid, pid.triple, without_type(message))

    return cast("Send", send) if INSTRUMENTS else plain


class RemotePid(Pid):
    """A process on another node, or on an earlier incarnation of this node.

    `outbox` caches the outbox of the connection that carried the last message.
    """

    __slots__ = ("outbox", "router", "triple")

    def __init__(self, triple: PidTriple, router: Router) -> None:
        self.triple = triple
        self.router = router
        self.outbox = NO_OUTBOX

    def __str__(self) -> str:
        triple = self.triple
        return f"<{triple.node}.{triple.number}.{triple.creation}>"

    __repr__ = __str__

    def __eq__(self, other: object) -> bool:
        return other.__class__ is RemotePid and other.triple == self.triple

    def __hash__(self) -> int:
        return hash(self.triple)

    def mesh_hashed_parts(self) -> tuple[str]:
        return (str(self),)

    @property
    def remote_node(self) -> str:
        return self.triple.node

    @property
    def is_node_leaving(self) -> bool:
        session = self.router.cluster.session_with(self.triple)
        return session is None or session.is_leaving

    @property
    def maybe_alive(self) -> bool:
        return self.router.cluster.session_with(self.triple) is not None

    @preemption_point
    @_instrumented
    def send(self, message: object) -> None:
        outbox = self.outbox
        if outbox.room:
            try:
                data = outbox.pack(message)
            except Exception:
                # The slow path sends a `TypedMessage`, and reports an error.
                self.router.send(self, message)
                return
            if len(data) < SMALL_TERM:
                outbox.room -= 1
                if outbox.to is not self:
                    outbox.turn(self, self.triple.number)
                outbox.add(data)
                return
        self.router.send(self, message)

    def send_status(self) -> SendStatus:
        session = self.router.cluster.session_with(self.triple)
        if session is None:
            return SendStatus.NO_PROCESS if self._has_restarted() else SendStatus.NODE_UNAVAILABLE
        return SendStatus.WRITE_FAILED if session.connection.closed else SendStatus.QUEUED

    def record_drop(self, site: str = "") -> None:
        has_restarted = self._has_restarted()
        record_dead_letter(self, "old_incarnation" if has_restarted else "not_connected", site)

    def _has_restarted(self) -> bool:
        """Return whether another incarnation of the node is known, given that this one is not."""
        cluster, node = self.router.cluster, self.triple.node
        return node == cluster.name or cluster.sessions.find(node) is not None

    def check(self, message: object) -> None:
        self.router.check(self, message)

    def admit(self, message: object) -> bool:
        return self.router.admit(self, message)

    def cast(self, handler: tuple[str, str, str], arguments: tuple[Any, ...]) -> None:
        self.router.cast(self, handler, arguments)
        for instrument in INSTRUMENTS:
            instrument.cast_sent(self.router.cluster, self, self.triple, handler, arguments)

    def call(
        self, me: Pid, handler: tuple[str, str, str], arguments: tuple[Any, ...], ms: int | None
    ) -> Generator[Any, Any, tuple[Any, Failure | None]]:
        assert isinstance(me, Process)
        return self.router.request(me, self, handler, arguments, ms)

    def link(self, other: Pid) -> None:
        assert isinstance(other, Process)
        self.router.cluster.links.link(other.number, self.triple)
        self.router.flush()

    def unlink(self, other: Pid) -> None:
        assert isinstance(other, Process)
        self.router.cluster.links.unlink(other.number, self.triple)
        self.router.flush()

    def exit(self, sender: Pid, reason: Reason, *, linked: bool) -> None:
        if isinstance(sender, Process):
            wire = reason_to_wire(reason, self.router.cluster)
            self.router.cluster.links.exit(sender.number, self.triple, wire, linked)
            self.router.flush()

    def shut_down(self, sender: Pid, ms: int) -> None:
        assert isinstance(sender, Process)
        wire = WireReason(_STOP, str(ms), None)
        self.router.cluster.links.exit(sender.number, self.triple, wire, False)
        self.router.flush()

    def monitor(self, ref: int, watcher: Pid) -> None:
        if isinstance(watcher, Process):
            self.router.cluster.links.monitor(watcher.number, ref, self.triple)
            self.router.flush()

    def demonitor(self, ref: int, watcher: Pid) -> None:
        if isinstance(watcher, Process):
            self.router.cluster.links.demonitor(watcher.number, ref, self.triple)
            self.router.flush()

    def down(self, ref: int, target: Pid, reason: Reason) -> None:
        if isinstance(target, Process):
            wire = reason_to_wire(reason, self.router.cluster)
            self.router.cluster.links.down(target.number, ref, self.triple, wire)
            self.router.flush()


def pid_to_triple(pid: object, cluster: Cluster) -> PidTriple | None:
    """Convert a pid to a triple. Return None for any other value."""
    if pid.__class__ is RemotePid:
        return pid.triple
    if isinstance(pid, Process):
        return cluster.own_pid(pid.number)
    return None


def triple_to_pid(triple: PidTriple, router: Router) -> Pid:
    """Convert a triple to a local or remote pid."""
    cluster = router.cluster
    if triple.number == 0:
        return NULL_PID
    if triple.node == cluster.name and triple.creation == cluster.creation:
        return local(triple.number)
    return RemotePid(triple, router)


def reason_to_wire(reason: Reason, cluster: Cluster) -> WireReason:
    """Serialize an exit reason."""
    pid = None if reason.pid is None else pid_to_triple(reason.pid, cluster)
    # To other nodes, a program's shutdown is the loss of a node rather than an orderly exit.
    kind = "noconnection" if reason is PROGRAM_END else reason.kind
    return WireReason(kind, text_to_wire(reason.text), pid)


def text_to_wire(text: str) -> str:
    """Truncate the text of an exit reason, and replace any invalid Unicode."""
    return text if text.isascii() and len(text) <= MAX_REASON_LENGTH else _fitting(text)


@lru_cache(maxsize=1)
def _fitting(text: str) -> str:
    # Cached, because the same reason is sent to every link and monitor.
    return abbreviate(text, MAX_REASON_LENGTH).encode(errors="replace").decode()


def shutdown_timeout(reason: WireReason) -> int | None:
    """Return the timeout in milliseconds if `reason` is a valid stop request, or None."""
    text = reason.text
    valid = reason.kind == _STOP and text.isascii() and text.isdigit() and len(text) < 20
    return int(text) if valid else None


def reason_from_wire(reason: WireReason, router: Router) -> Reason:
    """Deserialize an exit reason. An unknown kind becomes `error`."""
    kind = reason.kind if reason.kind in KINDS else "error"
    pid = None if reason.pid is None else triple_to_pid(reason.pid, router)
    return Reason(cast(Kind, kind), reason.text[:MAX_REASON_LENGTH], pid)
