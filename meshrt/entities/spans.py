"""The spans of entity calls.

The caller's CLIENT span includes routing, retries and the commit. The SERVER span covers the turn.
Between nodes, the hint `trace NUMBER CONTEXT` precedes a request, and untraced nodes ignore it.
Stored messages have no field for a context, so their turns are not traced.
"""

from __future__ import annotations

from collections.abc import Callable
from functools import partial
from typing import Final

from meshrt.entities.rules import protocol
from meshrt.entities.rules.client import Call
from meshrt.entities.rules.instrument import INSTRUMENTS, EntityInstrument, Steps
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
from meshrt.process.core.pid import Pid
from meshrt.process.core.run_state import per_run
from meshrt.values.preemption_marks import preemptible_in_callback

_HINT: Final = "trace "

# The last hint from each node. Its request can be the first item of the next batch.
_hints: Final[dict[str, str]] = per_run({})


class _TracedRequest(Request):
    """A request with its caller's span, which is not one of the tuple's items."""

    parent: Span


def install() -> None:
    """Listen to all entity calls."""
    INSTRUMENTS.append(_Tracer())


class _Tracer(EntityInstrument):
    def call_started(self, me: Pid, call: Call, steps: Steps) -> Steps:
        parent = CURRENT.get(me)
        if parent is None:
            return steps
        span = Span(parent, _name(call.fields[0], call.fields[2]), CLIENT)

        def record_status() -> Steps:
            yield from steps
            if call.status != protocol.OK:
                span.fail(call.value)

        return run_in(span, record_status)

    def local_request_sent(self, request: Request, call: Call) -> Request:
        span = CURRENT.get(call.waiter)
        return request if span is None else _with_parent_span(request, span)

    def remote_request_sent(self, request: Request, call: Call) -> str | None:
        span = CURRENT.get(call.waiter)
        return None if span is None else f"{_HINT}{request.number} {span.context}"

    def batch_received(self, node: str, items: list[Item]) -> None:
        hint = _hints.pop(node, "")
        for at, item in enumerate(items):
            if hint and isinstance(item, Request):
                number, _, context = hint.removeprefix(_HINT).partition(" ")
                if number == str(item.number) and (parent := parse_context(context)):
                    items[at] = _with_parent_span(item, parent)
            hint = item if isinstance(item, str) and item.startswith(_HINT) else ""
        if hint:
            _hints[node] = hint

    def turn_started(self, turn: Turn, run: Callable[[Pid], Steps]) -> Callable[[Pid], Steps]:
        request = turn.request
        if not isinstance(request, _TracedRequest):
            return run

        @preemptible_in_callback
        def run_in_span(me: Pid) -> Steps:
            yield from run_in(_turn_span(request), run, me)

        return run_in_span

    def inline_turn_started(self, turn: Turn, run: Callable[[], None]) -> Callable[[], None]:
        if not isinstance(turn.request, _TracedRequest):
            return run
        return partial(call_in, _turn_span(turn.request), run)


def _name(entity: str, handler: str) -> str:
    return f"{entity.removeprefix('Main.')}.{handler}"


def _with_parent_span(request: Request, parent: Span) -> Request:
    traced = _TracedRequest(*request)
    traced.parent = parent
    return traced


def _turn_span(request: _TracedRequest) -> Span:
    return Span(request.parent, _name(request.type, request.handler), SERVER)
