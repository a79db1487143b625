"""Trace events for messages and work that are lost, and for calls and waits that fail.

The runtime drops a message silently, as Erlang does. To notice that, this module lists the messages
that are in flight on each connection, and inspects the processes of a machine that crashes.
"""

from __future__ import annotations

import sys
from collections import deque
from collections.abc import Generator
from dataclasses import dataclass, field
from typing import Any, Final

from meshrt.node.wire.messages import Call, CallReply, Request, Send, SendMany
from meshrt.sim import patches
from meshrt.sim.events.recording import (
    call_text,
    group_text,
    machine_of,
    message_text,
    record,
    show,
)
from meshrt.sim.kernel import Incarnation, mesh_position, on_kill, sim
from meshrt.sim.results import Position

# The number of messages of one mailbox that an event lists.
_LISTED: Final = 3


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
_inbound: Final[dict[Any, _Inbound]] = {}

# For each incarnation that has joined a group, its `MEMBERS`.
_groups: Final[dict[Incarnation, dict[Any, Any]]] = {}

# The milliseconds and the position of the last `receive … after` of each process.
_timeouts: Final[dict[tuple[Incarnation, int], tuple[int, Position | None]]] = {}


def _address(message: object) -> tuple[str, int] | None:
    """Return the queue in which a message keeps its order, or None if it is not the program's."""
    if isinstance(message, Send):
        return "send", message.number
    if isinstance(message, CallReply):
        return "reply", message.request
    if isinstance(message, Request):
        return "request", message.number
    return ("call", message.request) if isinstance(message, Call) else None


def _inbound_at(sock: object) -> _Inbound:
    return _inbound.get(sock) or _inbound.setdefault(sock, _Inbound())


def _record_send(connection: Any, address: tuple[str, int], text: str) -> None:
    sock, name = connection._stream._socket.peer, sim.running.name
    index = record("send", text, name, sock.owner.name, start=len(sim.trace), is_detail=True)
    inbound = _inbound_at(sock)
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
    inbound = _inbound_at(sock)
    inbound.loss = inbound.loss or reason
    for index in sorted(index for sends in inbound.sends.values() for index in sends):
        _record_loss(index, inbound.loss)
    inbound.sends.clear()


def _take(sends: dict[tuple[str, int], deque[int]], address: tuple[str, int], index: int) -> None:
    sends[address].remove(index)
    if not sends[address]:
        del sends[address]


def record_arrivals(node: Any, connection: Any, messages: list[Any]) -> None:
    """Record that `messages` have arrived on a connection, or that they have no receiver."""
    sends = _inbound_at(connection._stream._socket).sends
    session = node.cluster.sessions.of(connection)
    for message in messages:
        addresses = [_address(message)]
        if isinstance(message, SendMany):
            counts = zip(message.receivers[::2], message.receivers[1::2], strict=True)
            addresses = [("send", number) for number, count in counts for _ in range(count)]
        for address in addresses:
            if address is None or address not in sends:
                continue
            index, (kind, number) = sends[address][0], address
            _take(sends, address, index)
            if session is None:
                _record_loss(index, "the connection has closed")
            elif kind == "reply" and number not in node.cluster.calls._calls:
                _record_loss(index, "the caller no longer waits for it")
            elif kind in ("send", "request") and number and node.find(number) is None:
                _record_loss(index, f"the process <{sim.running.name}.{number}> has exited")
            else:
                text = sim.trace[index].text
                sim.record(sim.running.name, "arrival", text, start=index, is_detail=True)


def _record_unroutable(pid: Any, text: str) -> None:
    """Record the loss of a message for a remote pid whose node has no session."""
    cluster, node = pid.router.cluster, pid.triple.node
    target = machine_of(node)
    if node == cluster.name or cluster.sessions.find(node) is not None:
        reason = f"the pid {show((pid,))} is from before the restart of {target}"
    else:
        reason = f"the node of {show((pid,))} is not connected"
    record("lost", f"{text} is lost: {reason}", sim.running.name, target)


@patches.each_copy("meshrt.node.remote_pid")
def _trace_sends(module: Any) -> None:
    def send(pid: Any, message: object) -> None:
        plain_send(pid, message)
        if (session := pid.router.cluster.session_with(pid.triple)) is None:
            _record_unroutable(pid, show((message,)))
        else:
            _record_send(session.connection, ("send", pid.triple.number), show((message,)))

    def cast(pid: Any, handler: tuple[str, str, str], arguments: tuple[Any, ...]) -> None:
        plain_cast(pid, handler, arguments)
        if pid.router.cluster.session_with(pid.triple) is None:
            _record_unroutable(pid, call_text(*handler[:2], arguments))

    plain_send = patches.replace(module.RemotePid, "send", send)
    plain_cast = patches.replace(module.RemotePid, "cast", cast)


@patches.each_copy("meshrt.node.wire.transport")
def _trace_requests(module: Any) -> None:
    def send(connection: Any, message: object, sender: int | None = None) -> None:
        plain(connection, message, sender)
        # A `Send` can bypass this method, and may belong to the runtime.
        if isinstance(message, Request):
            text = call_text(message.service, message.handler, message.args)
        elif isinstance(message, Call):
            text = f"call {message.name.removeprefix('Main.')}({show(message.args)})"
        elif isinstance(message, CallReply):
            text = f"reply {show((message.value,))}" if message.ok else f"reply {message.text}"
        else:
            return
        if not connection.peer.is_tool and (address := _address(message)):
            _record_send(connection, address, text)

    plain = patches.replace(module.TlsConnection, "send", send)


@patches.each_copy("meshrt.node.driver")
def _trace_undeliverable_messages(module: Any) -> None:
    def connection_lost(node: object, connection: Any, reason: str) -> None:
        _close(connection._stream._socket, f"the connection has closed ({reason})")
        plain(node, connection, reason)

    def message_dropped(node: object, connection: Any, message: object, name: str) -> None:
        sends = _inbound_at(connection._stream._socket).sends
        if (address := _address(message)) is not None and address in sends:
            # The earlier messages of the same read have not been delivered yet.
            queue, type_ = sends[address], name.rpartition(".")[2]
            index = next((index for index in queue if type_ in sim.trace[index].text), queue[0])
            _take(sends, address, index)
            _record_loss(index, f"the build of {sim.running.name} does not know {name}")
        plain_dropped(node, connection, message, name)

    plain = patches.replace(module.Node, "connection_lost", connection_lost)
    plain_dropped = patches.replace(module.Node, "message_dropped", message_dropped)


@patches.each_copy("meshrt.process.groups")
def _collect_members(module: Any) -> None:
    class Joined(dict[Any, Any]):
        def __setitem__(self, process: object, keys: object) -> None:
            _groups[sim.running] = module.MEMBERS
            super().__setitem__(process, keys)

    patches.replace(module, "_joined", Joined())


@patches.each_copy("meshrt.node.groups")
def _trace_publications(module: Any) -> None:
    def forward(groups: Any, key: Any, message: object) -> None:
        plain(groups, key, message)
        text = f"the publication of {show((message,))} in {group_text(key)}"
        connections = {machine_of(peer.name): peer.connection for peer in groups._sessions()}
        for connection in connections.values():
            _record_send(connection, ("send", 0), text)
        for target, members in _groups.items():
            is_missed = target is not sim.running and target.name not in connections
            if is_missed and target.alive and key in members:
                reason = f"{target.name} has members, but is not connected"
                record("lost", f"{text} is lost: {reason}", sim.running.name, target.name)

    plain = patches.replace(module.Groups, "forward", forward)


@patches.each_copy("meshrt.node.pending_requests")
def _trace_failed_remote_calls(module: Any) -> None:
    def request(requests: object, me: object, pid: Any, *call: Any) -> Generator[Any, Any, Any]:
        reply, reason = yield from plain_request(requests, me, pid, *call)
        if reason is not None:
            (service, handler, _), arguments, _ = call
            text = f"{call_text(service, handler, arguments)} to {show((pid,))} failed: {reason}"
            record("failure", text)
        return reply, reason

    def call_function(
        requests: object, me: object, session: Any, *call: Any
    ) -> Generator[Any, Any, Any]:
        reply = yield from plain_call(requests, me, session, *call)
        if not reply.ok:
            (name, *_), arguments, _ = call
            node = machine_of(session.name) if session else sim.running.name
            text = f"{name.removeprefix('Main.')}({show(arguments)}) on {node}"
            record("failure", f"the call of {text} failed: {reply.text}")
        return reply

    plain_request = patches.replace(module.Requests, "request", request)
    plain_call = patches.replace(module.Requests, "call_function", call_function)


@patches.each_copy("meshrt.process.behaviours.service")
def _trace_failed_local_calls(module: Any) -> None:
    def fail(request: Any, reason: str) -> None:
        if request.caller is not None:
            sim.record(sim.running.name, "failure", f"{message_text(request)} failed: {reason}")
        plain_fail(request, reason)

    def not_served(pid: object, service: str) -> Any:
        reason = plain_not_served(pid, service)
        record("failure", f"a call of {service.removeprefix('Main.')} at {pid} failed: {reason}")
        return reason

    plain_fail = patches.replace(module.Request, "fail", fail)
    plain_not_served = patches.replace(module, "_not_served", not_served)


@patches.each_copy("meshrt.process.core.process")
def _trace_processes(module: Any) -> None:
    def start_timer(process: Any, ms: int, awaited: bool = True) -> None:
        if process._timer is None:
            _timeouts[sim.running, process.number] = ms, mesh_position(sys._getframe())
        plain_start_timer(process, ms, awaited)

    def expire(process: Any, timer: object) -> None:
        if process._timer is timer and process.waiting:
            ms, position = _timeouts.pop((sim.running, process.number))
            if ms and position:
                name, text = sim.running.name, f"`receive` in {process} timed out after {ms} ms"
                sim.record(name, "timeout", text, f"{name} {process}", position=position)
        plain_expire(process, timer)

    def close(process: Any) -> None:
        reason = process.exit_reason
        if process.unread and reason.kind != "normal" and not module.scheduler.exiting:
            text = f"{process} exited ({reason.text}) with {_unread_text(process)}"
            sim.record(sim.running.name, "lost", text)
        plain_close(process)

    def interrupt(process: Any, reason: object) -> None:
        is_first = process.exit_reason is None and process.pending_exit is None
        if is_first and module.scheduler.exiting and (work := _interrupted_work(process)):
            sim.record(sim.running.name, "lost", f"{work[0]} at the shutdown", position=work[1])
        plain_interrupt(process, reason)

    plain_interrupt = patches.replace(module.Process, "interrupt", interrupt)
    plain_start_timer = patches.replace(module.Process, "start_timer", start_timer)
    plain_expire = patches.replace(module.Process, "_expire", expire)
    plain_close = patches.replace(module.Process, "close", close)


def _unread_text(process: Any) -> str:
    messages = [*process.skipped, *process.mailbox]
    listed = [*map(message_text, messages[:_LISTED]), *["…"][: len(messages) > _LISTED]]
    return f"{len(messages)} unread message{'s' * (len(messages) > 1)}: {', '.join(listed)}"


@on_kill
def _trace_crash(incarnation: Incarnation) -> None:
    incarnation.enter()
    try:
        from meshrt.process import PROCESSES

        for text, position in filter(None, map(_interrupted_work, PROCESSES.values())):
            sim.record(incarnation.name, "lost", text, position=position)
    finally:
        if sim.current is not None:
            sim.current.enter()
    for sock in [*filter(lambda sock: sock.owner is incarnation, _inbound)]:
        _close(sock, f"{incarnation.name} has gone down")


def _interrupted_work(process: Any) -> tuple[str, Position] | None:
    """Describe a process that dies with its machine. Return None if nothing of note is lost."""
    from meshrt.process import scheduler

    timers = scheduler.timers.by_receiver.get(process, ())
    if not (process.unread or timers) and process is scheduler.main:
        return None
    from meshrt.observe.process_info import position

    function, file, line = position(process)
    if not function:
        return None
    losses = [_unread_text(process)] if process.unread else []
    if timers:
        losses.append(f"{len(timers)} pending timer{'s' * (len(timers) > 1)}")
    text = f"the process {process} died in {function}"
    return text + (f" with {' and '.join(losses)}" if losses else ""), (file, line)
