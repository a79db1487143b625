"""Trace events for messages, calls and replies.

A message is recorded on the machine where it arrives. Its source and its target are each a machine,
followed by a space and a pid or an entity if that is known. A message from another node does not
name its sender, and a message from the runtime, such as a timer's, has none.
"""

import sys
from collections.abc import Generator
from importlib import import_module
from typing import TYPE_CHECKING, Any, Final

from meshrt.sim import patches
from meshrt.sim.events import call_cycles
from meshrt.sim.events.recording import (
    call_text,
    is_polling,
    message_text,
    name_of,
    record,
    show,
    title_of,
)
from meshrt.sim.kernel import Incarnation, Machine, mesh_position, sim
from meshrt.values import Ok, Variant

if TYPE_CHECKING:
    from meshrt.process.api import Process

_SERVICE: Final = "meshrt.process.behaviours.service"

ORIGINS: Final[dict[Incarnation, str]] = {}
"""The machine whose messages an incarnation is delivering now."""

PUBLICATIONS: Final[dict[Incarnation, str]] = {}
"""The description of the group whose publication an incarnation is delivering now, or ""."""

KEY_REQUESTS: Final[dict[object, str]] = {}
"""The name of the key of each request that a local caller has sent on the fast path."""


def record_message(text: str, sender: object = None, receiver: object = None, **fields: Any) -> int:
    """Record a message that arrives on the running machine, and return the index of its event.

    `sender` and `receiver` are local pids or entities, and `fields` are those of `Event`.
    """
    name = sim.running.name
    source = f"{name} {name_of(sender)}" if sender else ORIGINS.get(sim.running, name)
    target = f"{name} {name_of(receiver)}" if receiver else name
    fields.setdefault("subject", title_of(receiver))
    fields["is_poll"] = sender in sim.pollers or receiver in sim.pollers
    return sim.record(name, "message", text, source, target, **fields)


def trace_call_on(
    machine: Machine, call: Generator[Any, Any, Variant]
) -> Generator[Any, Any, Variant]:
    """Perform `call`, which is a `Sim.on` for `machine`, and record its start and its result."""
    name, was_up = machine.name, machine.incarnation.alive
    fields: dict[str, Any] = {"is_poll": is_polling()}
    fields["start"] = sim.record_start(name, "on", "Sim.on starts", **fields)
    result: Any = yield from call
    if result.__class__ is Ok:
        sim.record(name, "on", f"Sim.on returns {show((result._0,))}", **fields)
    else:
        # A client that finds a machine down has lost nothing.
        text = f"Sim.on fails: {result._0}"
        position = mesh_position(sys._getframe())
        sim.record(name, "failure", text, position=position, is_detail=not was_up, **fields)
    return result  # type: ignore[no-any-return]


def record_send(process: Process, message: object) -> None:
    """Record a message or a request for a local process."""
    request: Any = message if isinstance(message, sys.modules[_SERVICE].Request) else None
    if request:
        call_cycles.on_request(process, request)
    if request and (title := title_of(process)):
        # `key_events` records a request that has been an entry. It has no local caller.
        if request.caller is not None:
            KEY_REQUESTS[request] = title
            text = call_text(title, request.handler.name, request.arguments)
            record_message(text, request.caller, process)
        return
    running = sys.modules["meshrt.process.core.scheduler"].scheduler.running
    sender = running if running.__class__ is process.__class__ else None
    if process.alive or sender is None:
        record_message(message_text(message) + PUBLICATIONS.get(sim.running, ""), sender, process)
    else:
        reason = f"the process {process} has exited" if process.number else "the pid is null"
        record("lost", f"{message_text(message)} is lost: {reason}")


def record_reply(reply: object, service: object, caller: object) -> None:
    """Record the reply of a service to a local caller."""
    record_message(f"reply {show((reply,))}", service, caller)


@patches.each_copy("meshrt.process.observe.interception")
def _install(_module: object) -> None:
    from meshrt.process.observe.interception import set_observer

    # `message_text` needs this module, and recording must not import anything.
    import_module(_SERVICE)
    set_observer(record_send)
