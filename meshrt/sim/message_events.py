"""Trace events for messages, calls and replies, and for peers that join or leave.

A message is recorded on the machine where it arrives. Its source and its target are each a machine,
followed by a space and a pid or an entity if that is known. A message from another node does not
name its sender, and a message from the runtime, such as a timer's, has none.
"""

from __future__ import annotations

import re
import sys
from collections.abc import Iterable
from functools import cache
from importlib import import_module
from typing import Any, Final

from meshrt.sim import environment, patches, workflow_events
from meshrt.sim.kernel import Incarnation, sim

# The machine whose messages an incarnation is delivering now.
_origins: Final[dict[Incarnation, str]] = {}

# The host and the number of a remote pid. In full, a pid would fill an arrow of the diagram.
_REMOTE_PID: Final = re.compile(r"<[\w-]+@([\w.-]+?)(?::\d+)?\.(\d+)\.\d+>")


def _show(values: Iterable[object]) -> str:
    from meshrt.observe.value_preview import preview

    try:
        return _REMOTE_PID.sub(r"<\1.\2>", preview(values))
    except Exception:
        # Tracing must not change the program, even if a type's own `Debug` panics.
        return "(unprintable)"


def _record(text: str, sender: object = None, receiver: object = None) -> None:
    machine_name = sim.running.name
    source = f"{machine_name} {sender}" if sender else _origins.get(sim.running, machine_name)
    sim.record(
        machine_name,
        "message",
        text,
        source,
        f"{machine_name} {receiver}" if receiver else machine_name,
    )


@cache
def _machine_of(node: str) -> str:
    """Return the machine in a node name, or the name itself if it has another host."""
    from meshrt.node.wire import names

    try:
        return environment.locate(names.parse(node).host)[0]
    except OSError:
        return node


def _call_text(owner: str, function: str, arguments: Iterable[object]) -> str:
    return f"{owner}.{function}({_show(arguments)})".removeprefix("Main.")


def record_send(process: object, message: object) -> None:
    """Record a message or a request for a local process."""
    service = sys.modules["meshrt.process.behaviours.service"]
    sender = service.scheduler.running
    if isinstance(message, service.Request):
        text = _call_text(message.handler.service.name, message.handler.name, message.arguments)
    else:
        text = _show((message,))
    _record(text, sender if sender.__class__ is process.__class__ else None, process)


def record_reply(reply: object, service: object, caller: object) -> None:
    """Record the reply of a service to a local caller."""
    _record(f"reply {_show((reply,))}", service, caller)


@patches.each_copy("meshrt.observe.interception")
def _trace_sends(interception: Any) -> None:
    import_module("meshrt.process.behaviours.service")
    interception.set_observer(record_send)


@patches.each_copy("meshrt.process.behaviours.service")
def _trace_local_replies(service: Any) -> None:
    # This module calls `ready` to hand a request to an idle service, or a reply to its caller.
    def ready(process: Any) -> None:
        if isinstance(process.resume_value, service.Request):
            record_send(process, process.resume_value)
        else:
            record_reply(process.resume_value, service.scheduler.running, process)
        real(process)

    real = patches.replace(service, "ready", ready)


@patches.each_copy("meshrt.node.driver")
def _trace_remote_messages(driver: Any) -> None:
    def receive(node: object, connection: Any, messages: list[Any]) -> None:
        _origins[sim.running] = _machine_of(connection.peer.name)
        for message in messages:
            if isinstance(message, driver.CallReply):
                reply = _show((message.value,)) if message.ok else f"failed: {message.text}"
                _record(f"reply {reply}")
            elif isinstance(message, driver.Call | driver.Spawn):
                verb = "call" if isinstance(message, driver.Call) else "spawn"
                name = message.name.removeprefix("Main.")
                _record(f"{verb} {name}({_show(message.args)})")
        real(node, connection, messages)
        del _origins[sim.running]

    real = patches.replace(driver, "receive", receive)


@patches.once
def _trace_peers() -> None:
    from meshrt.node.state.cluster import Cluster
    from meshrt.node.state.session import Sessions

    def ready(cluster: object, session: Any, now: float) -> None:
        sim.record(sim.running.name, "peer", f"{_machine_of(session.name)} joined")
        real_ready(cluster, session, now)

    def lose(sessions: object, relation: Any, now: float) -> None:
        if relation.session.ready:
            reason = relation.reason or relation.cause.value
            sim.record(sim.running.name, "peer", f"lost {_machine_of(relation.name)}: {reason}")
        real_lose(sessions, relation, now)

    real_ready = patches.replace(Cluster, "session_ready", ready)
    real_lose = patches.replace(Sessions, "_lose", lose)


@patches.each_copy("meshrt.entities.rules.instrument")
def _trace_entity_calls(_module: object) -> None:
    from meshrt.entities.rules.client import Call
    from meshrt.entities.rules.instrument import INSTRUMENTS, EntityInstrument, Steps
    from meshrt.entities.rules.placement import WORKFLOW_PREFIX
    from meshrt.entities.rules.protocol import OK, REDIRECTED, Item, Reply, Request
    from meshrt.entities.rules.serialization import decode_term
    from meshrt.entities.rules.source_names import handler_name, type_title
    from meshrt.entities.store.interface import decode_key

    def entity(type_: str, key: bytes) -> str:
        name = type_title(type_).removeprefix(WORKFLOW_PREFIX).removeprefix("Main.")
        return f"{name}({_show((decode_key(key),)) if key else ''})"

    # These are generators, so that `_show` handles data that cannot be decoded.
    def arguments(request: Request) -> Iterable[object]:
        yield from decode_term(request.data)

    def decode_reply(reply: Any) -> Iterable[object]:
        yield reply.value if reply.data is None else decode_term(reply.data)

    def request_text(type_: str, key: bytes, handler: str, values: Iterable[Any]) -> str:
        if type_.startswith(WORKFLOW_PREFIX):
            (fields,) = values
            return entity(type_, key) + workflow_events.request_text(handler, fields, _show)
        return _call_text(entity(type_, key), handler_name(type_, handler) or "send", values)

    def reply_text(call: Call | None, reply: Any) -> str:
        if call is not None and call.address[0].startswith(WORKFLOW_PREFIX):
            (value,) = decode_reply(reply)
            return workflow_events.reply_text(call.fields[2], value, _show)
        return _show(decode_reply(reply))

    class Recorder(EntityInstrument):
        def call_started(self, me: object, call: Call, steps: Steps) -> Steps:
            target = entity(*call.address)
            values = arguments(Request(*call.fields)) if call.arguments is None else call.arguments
            _record(request_text(*call.address, call.fields[2], values), me, target)
            yield from steps
            reply = reply_text(call, call) if call.status == OK else f"failed: {call.value}"
            _record(f"reply {reply}", target, me)

        def batch_received(self, node: str, items: list[Item]) -> None:
            from meshrt.entities.runtime import running_driver

            driver = running_driver()
            for item in items:
                if isinstance(item, Request):
                    text = request_text(item.type, item.key, item.handler, arguments(item))
                    _record(text, None, entity(item.type, item.key))
                elif isinstance(item, Reply) and item.status == OK:
                    call = driver.host.client.calls.get(item.number) if driver else None
                    _record(f"entity reply {reply_text(call, item) if call else '(too late)'}")
                elif isinstance(item, Reply):
                    outcome = "redirected" if item.status == REDIRECTED else "failed"
                    _record(f"entity call {outcome}")

    INSTRUMENTS.append(Recorder())
