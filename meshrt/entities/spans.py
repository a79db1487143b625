"""The spans of entity calls.

The caller's CLIENT span includes routing, retries and the commit. The SERVER span covers the turn.
Between nodes, the hint `trace NUMBER CONTEXT` precedes a request, and untraced nodes ignore it.
Stored messages have no field for a context, so their turns are not traced.
"""

from __future__ import annotations

from collections.abc import Generator
from typing import Any, Final

from meshrt.entities.driver import Driver
from meshrt.entities.rules import protocol
from meshrt.entities.rules.client import Call
from meshrt.entities.rules.host import Host
from meshrt.entities.rules.protocol import Item, Request
from meshrt.entities.rules.turn import Turn
from meshrt.observe.tracing.spans import (
    CLIENT,
    CURRENT,
    SERVER,
    Span,
    call_in,
    parse_context,
    run_in,
)
from meshrt.process.core.run_state import per_run
from meshrt.values.preemption_marks import preemptible_in_callback

_HINT: Final = "trace "

_plain_call, _plain_send, _plain_parse = Driver.call, Host._send, protocol.parse_batch
_plain_run, _plain_run_brief = Turn.run, Turn.run_brief

# The last hint from each node. Its request can be the first item of the next batch.
_hints: Final[dict[str, str]] = per_run({})


class _TracedRequest(Request):
    """A request with its caller's span, which is not one of the tuple's items."""

    parent: Span


def install() -> None:
    """Replace the functions that make, send, receive and run a call."""
    for owner, name, function in (
        (Driver, "call", _call),
        (Host, "_send", _send),
        (protocol, "parse_batch", _parse_batch),
        (Turn, "run", _run),
        (Turn, "run_brief", _run_brief),
    ):
        setattr(owner, name, function)


def _name(entity: str, handler: str) -> str:
    return f"{entity.removeprefix('Main.')}.{handler}"


def _call(driver: Driver, me: Any, call: Call) -> Generator[Any, Any, None]:
    parent = CURRENT.get(me)
    if parent is None:
        return _plain_call(driver, me, call)
    span = Span(parent, _name(call.fields[0], call.fields[2]), CLIENT)

    def steps() -> Generator[Any, Any, None]:
        yield from _plain_call(driver, me, call)
        if call.status != protocol.OK:
            span.fail(call.value)

    return run_in(span, steps)


def _send(host: Host, node: str | None, request: Request, call: Call, now: float) -> None:
    if (span := CURRENT.get(call.waiter)) is not None:
        if node is None:
            request = _traced(request, span)
        else:
            host._post(node, f"{_HINT}{request.number} {span.context}")
    _plain_send(host, node, request, call, now)


def _traced(request: Request, parent: Span) -> Request:
    traced = _TracedRequest(*request)
    traced.parent = parent
    return traced


def _parse_batch(batch: object) -> tuple[str, str, list[Item]] | None:
    parsed = _plain_parse(batch)
    if parsed is None:
        return None
    _, node, items = parsed
    hint = _hints.pop(node, "")
    for at, item in enumerate(items):
        if hint and isinstance(item, Request):
            number, _, context = hint.removeprefix(_HINT).partition(" ")
            if number == str(item.number) and (parent := parse_context(context)):
                items[at] = _traced(item, parent)
        hint = item if isinstance(item, str) and item.startswith(_HINT) else ""
    if hint:
        _hints[node] = hint
    return parsed


def _turn_span(request: _TracedRequest) -> Span:
    return Span(request.parent, _name(request.type, request.handler), SERVER)


@preemptible_in_callback
def _run(turn: Turn, me: Any) -> Generator[Any, Any, None]:
    if isinstance(turn.request, _TracedRequest):
        yield from run_in(_turn_span(turn.request), _plain_run, turn, me)
    else:
        yield from _plain_run(turn, me)


def _run_brief(turn: Turn) -> None:
    if isinstance(turn.request, _TracedRequest):
        call_in(_turn_span(turn.request), _plain_run_brief, turn)
    else:
        _plain_run_brief(turn)
