"""The spans of entity calls and stored messages.

The caller's CLIENT span includes routing, retries and the commit. The SERVER span covers the turn.
Between nodes, the hint `trace NUMBER CONTEXT` precedes a request, and untraced nodes ignore it.

A stored message has the context of the span that cast it, and a CONSUMER span covers each of its
attempts. A trace ends after `MAX_HOPS` stored messages in a row, because a timer may set itself
forever. The count is the entry `mesh` of the `tracestate`, so it also survives a loop that passes
through calls, jobs or other systems.
"""

import re
from collections.abc import Callable
from functools import partial
from typing import Final

from meshrt.durable.entities.rules import protocol
from meshrt.durable.entities.rules.caller import Call
from meshrt.durable.entities.rules.instrument import INSTRUMENTS, EntityInstrument, Steps
from meshrt.durable.entities.rules.protocol import Item, Request
from meshrt.durable.entities.rules.turn import Cast, Turn
from meshrt.durable.schema.source_names import handler_title
from meshrt.durable.store.interface import Message
from meshrt.process.core.pid import Pid
from meshrt.process.core.run_state import per_run
from meshrt.process.core.scheduler import scheduler
from meshrt.process.observe.tracing.spans import (
    CLIENT,
    CONSUMER,
    CURRENT,
    SERVER,
    Span,
    call_in,
    parse_context,
    run_in,
)
from meshrt.values.preemption_marks import preemptible_in_callback

MAX_HOPS: Final = 32
"""The stored casts and timers in one trace that follow from each other. The same number limits the
traced attempts of one message.

Limit (operating, messages): Further ones have no span in that trace.
"""

NAMERS: Final[list[Callable[[str, str], str | None]]] = []
"""Functions of higher layers that name the spans of their entity types' handlers.

They take the type and the handler, and return "" for no span, or None for a type of another layer.
"""

_HOPS: Final = re.compile(r"(?:^|,) *mesh=([0-9]{1,9}) *(?:,|$)")

# The limits of a `tracestate`, beyond which a receiver discards all of it.
_MAX_STATE_ENTRIES: Final = 32

_MAX_STATE_LENGTH: Final = 512
"""The length of a `tracestate` header.

Limit (operating, characters): A received header is ignored. A stored cast or timer loses the last
entries, and keeps at most 32.
"""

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
        parent = _current_span(me, call)
        if parent is None:
            return steps
        span = Span(parent, _name(call.fields.type, call.fields.handler), CLIENT)

        def record_status() -> Steps:
            yield from steps
            if call.status != protocol.OK:
                span.fail(call.value)

        return run_in(span, record_status)

    def local_request_sent(self, request: Request, call: Call) -> Request:
        span = _current_span(call.waiter, call)
        return request if span is None else _with_parent_span(request, span)

    def remote_request_sent(self, request: Request, call: Call) -> str | None:
        span = _current_span(call.waiter, call)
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
        # A turn without a parent needs this too, because its handler may start a trace.
        turn.before_cast = _with_current_context
        parent = _parent_span(turn)
        if parent is None:
            return run

        @preemptible_in_callback
        def run_in_span(me: Pid) -> Steps:
            yield from run_in(_start_turn_span(turn, parent), run, me)

        return run_in_span

    def inline_turn_started(self, turn: Turn, run: Callable[[], None]) -> Callable[[], None]:
        turn.before_cast = _with_current_context
        parent = _parent_span(turn)
        return run if parent is None else partial(call_in, _start_turn_span(turn, parent), run)


def _current_span(caller: object, call: Call) -> Span | None:
    """Return the span of the caller, unless its call is hidden."""
    span = CURRENT.get(caller)
    return span if span is not None and _name(call.fields.type, call.fields.handler) else None


def _name(entity: str, handler: str) -> str:
    for namer in NAMERS:
        if (name := namer(entity, handler)) is not None:
            return name
    return handler_title(entity, handler)


def _with_parent_span(request: Request, parent: Span) -> Request:
    traced = _TracedRequest(*request)
    traced.parent = parent
    return traced


def _parent_span(turn: Turn) -> Span | None:
    if (message := turn.message) is not None:
        is_traced = message.trace and message.attempts < MAX_HOPS
        return parse_context(message.trace) if is_traced else None
    return turn.request.parent if isinstance(turn.request, _TracedRequest) else None


def _start_turn_span(turn: Turn, parent: Span) -> Span:
    kind = SERVER if turn.message is None else CONSUMER
    span = Span(parent, _name(turn.request.type, turn.label), kind)
    if turn.casts:
        # The owner itself has cast the message of a request with `after:`.
        turn.casts = [Cast(_with_context(message, span), delay) for message, delay in turn.casts]
    return span


def _with_current_context(message: Message) -> Message:
    span = CURRENT.get(scheduler.running)
    return message if span is None else _with_context(message, span)


def _with_context(message: Message, span: Span) -> Message:
    """Return `message` with the context of `span` and one more hop, unless that is too many."""
    if hops_of(span) >= MAX_HOPS or not _name(message.type, message.handler):
        return message
    return message._replace(trace=next_hop(span))


def hops_of(span: Span) -> int:
    """Return the number of hops that precede a span in its trace."""
    return int(match[1]) if (match := _HOPS.search(span.trace[2])) else 0


def next_hop(span: Span) -> str:
    """Return the context of a span with one more hop."""
    traceparent, _, state = span.context.partition(" ")
    hops = hops_of(span)
    # W3C Trace Context puts a changed entry first, and drops entries from the end.
    others = [entry for entry in map(str.strip, state.split(",")) if entry]
    entries = [f"mesh={hops + 1}", *(entry for entry in others if not entry.startswith("mesh="))]
    while len(entries) > _MAX_STATE_ENTRIES or len(",".join(entries)) > _MAX_STATE_LENGTH:
        entries.pop()
    return f"{traceparent} {','.join(entries)}"
