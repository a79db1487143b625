"""Helpers for the modules that record trace events: values as text, and the context of an event."""

import re
import sys
from collections.abc import Iterable
from functools import cache
from typing import Any, Final

from meshrt.sim import addresses
from meshrt.sim.events.watch_events import unwrapped
from meshrt.sim.kernel import mesh_position, sim
lazy from meshrt.cluster.wire import names

# The host and the number of a remote pid. The rest would only make a report longer.
_REMOTE_PID: Final = re.compile(r"<[\w-]+@([\w.-]+?)(?::\d+)?\.(\d+)\.\d+>")


def show(values: Iterable[object]) -> str:
    """Return the values as in source code, separated by commas. This never raises."""
    from meshrt.process.observe.value_preview import preview

    try:
        return _REMOTE_PID.sub(r"<\1.\2>", preview(unwrapped([*values])))
    except Exception:
        # Tracing must not change the program, even if a type's own `Debug` panics.
        return "(unprintable)"


def call_text(owner: str, function: str, arguments: Iterable[object]) -> str:
    """Return a call as in source code, such as `Till.add(1)`."""
    return f"{owner}.{function}({show(arguments)})".removeprefix("Main.")


def message_text(message: Any) -> str:
    """Return a message of a mailbox, which may be a request to a service."""
    from meshrt.process.behaviours.service import Request

    if isinstance(message, Request):
        return call_text(message.handler.service.name, message.handler.name, message.arguments)
    return show((message,))


def title_of(process: object) -> str:
    """Return the name of the key that a process runs, such as `Room("red")`, or ""."""
    return getattr(getattr(process, "role", None), "title", "")


def name_of(process: object) -> str:
    """Return the name of a process in an event, which is its key or else its pid."""
    return title_of(process) or str(process)


def entity_text(type_: str, key: bytes) -> str:
    """Return the name of an entity or a run, such as `Account("ann")`."""
    from meshrt.durable.schema.source_names import type_title
    from meshrt.durable.store.interface import decode_key
    from meshrt.durable.store.shards import WORKFLOW_PREFIX

    name = type_title(type_).removeprefix(WORKFLOW_PREFIX).removeprefix("Main.")
    return f"{name}({show((decode_key(key),)) if key else ''})"


def run_text(address: tuple[str, str] | None) -> str:
    """Return the name of the run with a type and an id, or "" for None."""
    from meshrt.durable.store.interface import encode_key

    if address is None:
        return ""
    type_, id_ = address
    return entity_text(type_, encode_key(id_))


def group_text(key: str | tuple[str, str]) -> str:
    """Return the name of a group or a room."""
    return f"the group {show((key if isinstance(key, str) else key[0],))}"


@cache
def machine_of(node: str) -> str:
    """Return the machine in a node name, or the name itself if it has another host."""
    try:
        return addresses.locate(names.parse(node).host)[0]
    except OSError:
        return node


def current_subject() -> str:
    """Return the key, entity or run whose handler or step the running process executes, or ""."""
    from meshrt.process.core.scheduler import scheduler

    # Importing these modules would change the machine.
    if "meshrt.durable.entities.rules.turn" in sys.modules:
        from meshrt.durable.entities.rules.turn import enclosing_turn

        if turn := enclosing_turn(scheduler.running):
            return entity_text(turn.request.type, turn.request.key)
    if "meshrt.durable.workflows.engine.steps" in sys.modules:
        from meshrt.durable.workflows.engine.steps import current_context

        if context := current_context():
            return run_text(context.run)
    return title_of(scheduler.running)


def is_polling() -> bool:
    """Return whether the running process works for a condition of `Sim.eventually`."""
    return sys.modules["meshrt.process.core.scheduler"].scheduler.running in sim.pollers


def record(kind: str, text: str, source: str = "", target: str = "", **fields: Any) -> int:
    """Record an event of the running code, with its subject and its position in the program.

    The arguments are fields of `Event`. Returns the index of the event.
    """
    context = {"subject": current_subject(), "position": mesh_position(sys._getframe())}
    fields.setdefault("is_poll", kind == "send" and is_polling())
    return sim.record(sim.running.name, kind, text, source, target, **context | fields)
