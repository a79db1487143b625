"""Trace events for messages, calls and replies, for global names, and for peers.

A message is recorded on the machine where it arrives. Its source and its target are each a machine,
followed by a space and a pid or an entity if that is known. A message from another node does not
name its sender, and a message from the runtime, such as a timer's, has none.
"""

from __future__ import annotations

import sys
from collections.abc import Generator
from importlib import import_module
from typing import Any, Final

from meshrt.sim import patches
from meshrt.sim.events import loss_events
from meshrt.sim.events.recording import group_text, machine_of, message_text, record, show
from meshrt.sim.kernel import Incarnation, Machine, mesh_position, sim
from meshrt.values import Ok, Variant

# The machine whose messages an incarnation is delivering now.
_origins: Final[dict[Incarnation, str]] = {}

# The description of the group whose publication an incarnation is delivering now.
_groups: Final[dict[Incarnation, str]] = {}


def record_message(text: str, sender: object = None, receiver: object = None, **fields: Any) -> int:
    """Record a message that arrives on the running machine, and return the index of its event.

    `sender` and `receiver` are local pids or entities, and `fields` are those of `Event`.
    """
    name = sim.running.name
    source = f"{name} {sender}" if sender else _origins.get(sim.running, name)
    target = f"{name} {receiver}" if receiver else name
    return sim.record(name, "message", text, source, target, **fields)


def trace_call_on(
    machine: Machine, call: Generator[Any, Any, Variant]
) -> Generator[Any, Any, Variant]:
    """Perform `call`, which is a `Sim.on` for `machine`, and record its start and its result."""
    name, was_up = machine.name, machine.incarnation.alive
    start = sim.record_start(name, "on", "Sim.on starts")
    result: Any = yield from call
    if result.__class__ is Ok:
        sim.record(name, "on", f"Sim.on returns {show((result._0,))}", start=start)
    else:
        # A client that finds a machine down has lost nothing.
        text = f"Sim.on fails: {result._0}"
        position = mesh_position(sys._getframe())
        sim.record(name, "failure", text, position=position, start=start, is_detail=not was_up)
    return result  # type: ignore[no-any-return]


def record_send(process: Any, message: object) -> None:
    """Record a message or a request for a local process."""
    running = sys.modules["meshrt.process.core.scheduler"].scheduler.running
    sender = running if running.__class__ is process.__class__ else None
    if process.alive or sender is None:
        record_message(message_text(message) + _groups.get(sim.running, ""), sender, process)
    else:
        reason = f"the process {process} has exited" if process.number else "the pid is null"
        record("lost", f"{message_text(message)} is lost: {reason}")


def record_reply(reply: object, service: object, caller: object) -> None:
    """Record the reply of a service to a local caller."""
    record_message(f"reply {show((reply,))}", service, caller)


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
        _origins[sim.running] = machine_of(connection.peer.name)
        loss_events.record_arrivals(node, connection, messages)
        for message in messages:
            if isinstance(message, driver.CallReply):
                reply = show((message.value,)) if message.ok else f"failed: {message.text}"
                record_message(f"reply {reply}")
            elif isinstance(message, driver.Call | driver.Spawn):
                verb = "call" if isinstance(message, driver.Call) else "spawn"
                name = message.name.removeprefix("Main.")
                record_message(f"{verb} {name}({show(message.args)})")
        real(node, connection, messages)
        del _origins[sim.running]

    real = patches.replace(driver, "receive", receive)


@patches.once
def _trace_peers() -> None:
    from meshrt.node.state.cluster import Cluster
    from meshrt.node.state.session import Sessions

    def ready(cluster: object, session: Any, now: float) -> None:
        sim.record(sim.running.name, "peer", f"{machine_of(session.name)} joined")
        real_ready(cluster, session, now)

    def lose(sessions: object, relation: Any, now: float) -> None:
        if relation.session.ready:
            reason = relation.reason or relation.cause.value
            name, peer = sim.running.name, machine_of(relation.name)
            # Both ends of the connection have this reason.
            if reason == "the program is exiting":
                from meshrt.process import scheduler

                reason = f"{name if scheduler.exiting else peer} is exiting"
            sim.record(name, "peer", f"lost {peer}: {reason}")
        real_lose(sessions, relation, now)

    real_ready = patches.replace(Cluster, "session_ready", ready)
    real_lose = patches.replace(Sessions, "_lose", lose)


@patches.each_copy("meshrt.process.groups")
def _trace_group_deliveries(groups: Any) -> None:
    def deliver(key: Any, message: object) -> None:
        _groups[sim.running] = f" in {group_text(key)}"
        try:
            real(key, message)
        finally:
            _groups.pop(sim.running, None)

    real = patches.replace(groups, "deliver", deliver)


@patches.each_copy("meshrt.node.api")
def _trace_names(api: Any) -> None:
    def register(me: object, name: str, pid: object) -> Generator[Any, Any, Any]:
        if not (code := (yield from real(me, name, pid))):
            record("name", f"registers the global name {show((name,))} for {show((pid,))}")
        return code

    real = patches.replace(api, "register", register)
