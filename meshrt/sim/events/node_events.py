"""Trace events and boundaries for messages between nodes, for peers and for global names.

The runtime drops a message silently, as Erlang does. To notice that, this module lists the messages
that are in flight on each connection.
"""

import sys
from collections import defaultdict, deque
from collections.abc import Container, Iterable
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any, Final, cast

from meshrt.cluster.wire.messages import (
    Call,
    CallReply,
    Message,
    Request,
    Send,
    SendMany,
    ShardEntries,
    ShardOperation,
    ShardSlot,
    ShardStates,
    Spawn,
)
from meshrt.sim import patches
from meshrt.sim.boundaries import reach
from meshrt.sim.events.message_events import ORIGINS, record_message
from meshrt.sim.events.recording import (
    call_text,
    group_text,
    machine_of,
    record,
    show,
)
from meshrt.sim.kernel import Incarnation, sim
lazy from meshrt.cluster.state.cluster import Cluster
lazy from meshrt.cluster.state.session import Session
lazy from meshrt.cluster.terms.primitives import PidTriple

if TYPE_CHECKING:
    from meshrt.cluster.remote.instrument import Exchange, HandlerName
    from meshrt.cluster.wire.connection import Connection
    from meshrt.cluster.wire.transport import TlsConnection
    from meshrt.process.api import Pid
    from meshrt.process.groups import Key


@dataclass
class _Inbound:
    """The messages of the program that are on their way to one end of a connection.

    Attributes:
        sends: The indexes of their `send` events, in order, by `_address`.
        loss: The reason why no message can arrive any more, or "".
    """

    sends: dict[tuple[str, int], deque[int]] = field(default_factory=dict)
    loss: str = ""


# These are keyed by the receiving socket.
_inbound: Final[dict[Any, _Inbound]] = defaultdict(_Inbound)

_CALLER_LEFT: Final = "the caller no longer waits for it"

# The kinds of operations on keys that the runtime sends for its own purposes.
_CONTROL: Final = ("start", "cancel", "down", "monitor")

GROUPS: Final[dict[Incarnation, Iterable[Container[Key]]]] = {}
"""For each incarnation that has joined a group, its tables of the groups that have members."""

KEY_CALLS: Final[dict[Incarnation, Container[int]]] = {}
"""For each incarnation with sharded services, the numbers of its pending calls of keys."""


def _socket_of(connection: Connection) -> Any:
    """Return the in-memory socket below a connection."""
    return cast("TlsConnection", connection)._stream._socket


def _address(message: object) -> tuple[str, int] | None:
    """Return the queue in which a message keeps its order, or None if it is not the program's."""
    if isinstance(message, Send):
        return "send", message.number
    if isinstance(message, CallReply):
        return "reply", message.request
    if isinstance(message, Request):
        return "request", message.number
    if isinstance(message, ShardSlot | ShardStates):
        return ("move", 0) if _moved_keys(message) else None
    if isinstance(message, ShardEntries):
        return ("entries", 0) if _count_entries(message) else None
    if isinstance(message, ShardOperation):
        return None if message.kind in _CONTROL else ("operation", 0)
    return ("call", message.request) if isinstance(message, Call) else None


def _moved_keys(message: ShardSlot | ShardStates) -> tuple[Any, ...]:
    """Return the keys whose states a message carries."""
    if isinstance(message, ShardStates):
        return message.keys
    return (message.key,) if message.snapshot and message.snapshot.data else ()


def _count_entries(message: ShardEntries) -> int:
    return sum(entry.kind not in _CONTROL for entry in message.entries)


def _record_send(connection: Connection, address: tuple[str, int], text: str) -> None:
    sock = _socket_of(connection).peer
    name = sim.running.name
    index = record("send", text, name, sock.owner.name, start=len(sim.trace), is_detail=True)
    inbound = _inbound[sock]
    if inbound.loss:
        _record_loss(index, inbound.loss)
    else:
        inbound.sends.setdefault(address, deque()).append(index)


def _record_loss(index: int, reason: str) -> None:
    """Record that the message of the `send` event at `index` is lost."""
    send = sim.trace[index]
    age = f", sent at {send.time:.3f}," if sim.now - send.time > 0.001 else ""
    text = f"{send.text}{age} is lost: {reason}"
    fields = {"subject": send.subject, "position": send.position, "start": index}
    sim.record(send.machine, "lost", text, send.source, send.target, **fields)


def _close(sock: object, reason: str) -> None:
    inbound = _inbound[sock]
    inbound.loss = inbound.loss or reason
    for index in sorted(index for sends in inbound.sends.values() for index in sends):
        _record_loss(index, inbound.loss)
    inbound.sends.clear()


def _take(sends: dict[tuple[str, int], deque[int]], address: tuple[str, int], index: int) -> None:
    sends[address].remove(index)
    if not sends[address]:
        del sends[address]


def _is_for_key(request: int) -> bool:
    return request in KEY_CALLS.get(sim.running, ())


def _record_arrivals(cluster: Cluster, connection: Connection, messages: list[Message]) -> None:
    """Record that `messages` have arrived on a connection, or that they have no receiver."""
    from meshrt.process.core.process import CALL_ADDRESS, local

    sends = _inbound[_socket_of(connection)].sends
    session = cluster.sessions.of(connection)
    for message in messages:
        parts: Iterable[Message] = [message]
        if isinstance(message, SendMany):
            parts = message.iter_sends()
        elif isinstance(message, ShardStates):
            parts = [message] * len(message.keys)
        for address in map(_address, parts):
            if address is None or address not in sends:
                continue
            index, (kind, number) = sends[address][0], address
            _take(sends, address, index)
            if session is None:
                _record_loss(index, "the connection has closed")
            elif kind == "move":
                send = sim.trace[index]
                key = send.text.removeprefix("the state of ")
                record("key", f"{key} moves", send.source, send.target, subject=key, start=index)
            elif kind == "reply" and not (cluster.calls.is_pending(number) or _is_for_key(number)):
                _record_loss(index, _CALLER_LEFT)
            elif kind in ("send", "request") and number and not local(number).alive:
                exited = f"the process <{sim.running.name}.{number}> has exited"
                _record_loss(index, _CALLER_LEFT if number >= CALL_ADDRESS else exited)
            else:
                text = sim.trace[index].text
                sim.record(sim.running.name, "arrival", text, start=index, is_detail=True)


def _record_unroutable(cluster: Cluster, pid: Pid, node: str, text: str) -> None:
    """Record the loss of a message for a remote pid whose node has no session."""
    target = machine_of(node)
    if node == cluster.name or cluster.sessions.find(node) is not None:
        reason = f"the pid {show((pid,))} is from before the restart of {target}"
    else:
        reason = f"the node of {show((pid,))} is not connected"
    record("lost", f"{text} is lost: {reason}", sim.running.name, target)


def record_crash(incarnation: Incarnation) -> None:
    """Record the loss of the messages that are on their way to an incarnation that has died."""
    for sock in [*filter(lambda sock: sock.owner is incarnation, _inbound)]:
        _close(sock, f"{incarnation.name} has gone down")


def _record_request(connection: Connection, message: Message) -> None:
    # A `Send` can bypass the connection's `send`, and may belong to the runtime.
    if isinstance(message, ShardSlot | ShardStates):
        for key in _moved_keys(message):
            text = f"the state of {_key_title(message.service, (key,))}"
            _record_send(connection, ("move", 0), text)
        return
    if isinstance(message, ShardEntries):
        count, key = _count_entries(message), _key_title(message.service, (message.key,))
        text = f"the backlog of {key} ({count} request{'s' if count > 1 else ''})"
    elif isinstance(message, ShardOperation):
        text = _operation_text(message)
    elif isinstance(message, Request):
        key = _key_title(message.service, message.args)
        text = call_text(key or message.service, message.handler, message.args[bool(key) :])
    elif isinstance(message, Call):
        text = f"call {_function_text(message)}"
    elif isinstance(message, CallReply):
        text = f"reply {show((message.value,))}" if message.ok else f"reply {message.text}"
    else:
        return
    if not connection.peer.is_tool and (address := _address(message)):
        _record_send(connection, address, text)


def _operation_text(message: ShardOperation) -> str:
    key = _key_title(message.service, (message.key,))
    match message.kind, message.fields:
        case ("message", (_, content, _)) | ("ask", (_, (content, *_))):
            return f"{show((content,))} for {key}"
        case "delivery", (_, (None, (content, *_))):
            return f"{show((content,))} for {key}"
        case "client_cast", (((_, handler, _), arguments),):
            return call_text(key, handler, arguments)
    return f"the {message.kind} request for {key}"


def _key_title(service: str, arguments: tuple[Any, ...]) -> str:
    """Return the name of the key that is the first argument, or "" if `service` is not sharded."""
    module = sys.modules.get("meshrt.cluster.sharding.services")
    sharded = module and module.SERVICES.get(service)
    return sharded.title(arguments[0]) if sharded else ""


def _function_text(message: Call | Spawn) -> str:
    return f"{message.name.removeprefix('Main.')}({show(message.args)})"


def _qualified(owner: str, function: str) -> str:
    return f"{owner}.{function}".removeprefix("Main.")


def _reach_arrival(message: Message) -> None:
    # A network fault at this point loses or delays only the reply.
    if isinstance(message, Request):
        reach(f"before call {_qualified(message.service, message.handler)}")
    elif isinstance(message, Call | Spawn):
        reach(f"before call {message.name.removeprefix('Main.')}")
    elif isinstance(message, CallReply):
        reach("after reply")
    elif isinstance(message, Send | SendMany) or (
        isinstance(message, ShardOperation) and message.kind == "message"
    ):
        reach("before receive")


class _Recorder:
    """The `NodeInstrument` of a machine. It records a send before a fault can follow it."""

    def peer_joined(self, name: str) -> None:
        sim.record(sim.running.name, "peer", f"{machine_of(name)} joined")

    def peer_lost(self, name: str, reason: str) -> None:
        from meshrt.process.api import scheduler

        peer = machine_of(name)
        # Both ends of the connection have this reason.
        if reason == "the program is exiting":
            reason = f"{sim.running.name if scheduler.exiting else peer} is exiting"
        sim.record(sim.running.name, "peer", f"lost {peer}: {reason}")

    def message_sent(self, cluster: Cluster, pid: Pid, to: PidTriple, message: object) -> None:
        if (session := cluster.session_with(to)) is None:
            _record_unroutable(cluster, pid, to.node, show((message,)))
        else:
            _record_send(session.connection, ("send", to.number), show((message,)))
        reach(f"after send {getattr(message, 'mesh_name', '')}".rstrip())

    def cast_sent(
        self, cluster: Cluster, pid: Pid, to: PidTriple, handler: HandlerName, args: tuple[Any, ...]
    ) -> None:
        if cluster.session_with(to) is None:
            _record_unroutable(cluster, pid, to.node, call_text(*handler[:2], args))
        reach(f"after send {_qualified(*handler[:2])}")

    def publication_sent(self, sessions: list[Session], key: Key, message: object) -> None:
        record("publication", f"publishes {show((message,))} in {group_text(key)}")
        text = f"the publication of {show((message,))} in {group_text(key)}"
        connections = {machine_of(peer.name): peer.connection for peer in sessions}
        for connection in connections.values():
            _record_send(connection, ("send", 0), text)
        for target, groups in GROUPS.items():
            is_missed = target is not sim.running and target.name not in connections
            if is_missed and target.alive and any(key in table for table in groups):
                reason = f"{target.name} has members, but is not connected"
                record("lost", f"{text} is lost: {reason}", sim.running.name, target.name)

    def function_called(self, session: Session | None, call: Call, steps: Exchange) -> Exchange:
        reply = yield from steps
        if not reply.ok:
            node = machine_of(session.name) if session else sim.running.name
            record("failure", f"the call of {_function_text(call)} on {node} failed: {reply.text}")
        return reply

    def call_failed(
        self, pid: Pid, handler: HandlerName, args: tuple[Any, ...], reason: str
    ) -> None:
        record("failure", f"{call_text(*handler[:2], args)} to {show((pid,))} failed: {reason}")

    def batch_received(
        self, cluster: Cluster, connection: Connection, batch: list[Message]
    ) -> None:
        for message in batch:
            _reach_arrival(message)
        ORIGINS[sim.running] = machine_of(connection.peer.name)
        _record_arrivals(cluster, connection, batch)
        for message in batch:
            if isinstance(message, CallReply) and not _is_for_key(message.request):
                reply = show((message.value,)) if message.ok else f"failed: {message.text}"
                record_message(f"reply {reply}")
            elif isinstance(message, Call | Spawn):
                verb = "call" if isinstance(message, Call) else "spawn"
                record_message(f"{verb} {_function_text(message)}")

    def batch_delivered(self) -> None:
        del ORIGINS[sim.running]

    def message_dropped(self, connection: Connection, message: Message, name: str) -> None:
        sends = _inbound[_socket_of(connection)].sends
        if (address := _address(message)) is not None and address in sends:
            # The earlier messages of the same read have not been delivered yet.
            queue = sends[address]
            type_ = name.rpartition(".")[2]
            index = next((index for index in queue if type_ in sim.trace[index].text), queue[0])
            _take(sends, address, index)
            _record_loss(index, f"the build of {sim.running.name} does not know {name}")

    def connection_lost(self, connection: Connection, reason: str) -> None:
        _close(_socket_of(connection), f"the connection has closed ({reason})")

    def name_registered(self, name: str, pid: Pid) -> None:
        record("name", f"registers the global name {show((name,))} for {show((pid,))}")


@patches.each_copy("meshrt.cluster.remote.instrument")
def _install(_module: object) -> None:
    from meshrt.cluster.remote.instrument import INSTRUMENTS

    INSTRUMENTS.append(_Recorder())


@patches.each_copy("meshrt.cluster.wire.transport")
def _observe_connections(_module: object) -> None:
    from meshrt.cluster.wire.transport import ON_SEND

    ON_SEND.append(_record_request)
