"""The spans of calls and casts between nodes, and of the requests of clients.

Only peers with the flag `TRACING` get a context.
"""

from collections.abc import Callable, Generator
from dataclasses import fields
from functools import partial
from typing import Any

from meshrt.cluster.remote.pending_requests import Requests
from meshrt.cluster.remote.sending import Sender
from meshrt.cluster.wire.connection import TRACING
from meshrt.cluster.wire.messages import (
    Call,
    CallReply,
    ClientRequest,
    Message,
    Request,
    TracedCall,
    TracedRequest,
)
from meshrt.process.core.scheduler import scheduler
from meshrt.process.observe.tracing.spans import (
    CLIENT,
    CURRENT,
    SERVER,
    Span,
    clip,
    parse_context,
    run_in,
    start_trace,
)
lazy from meshrt.cluster.remote.remote_pid import RemotePid
lazy from meshrt.cluster.state.session import Session
lazy from meshrt.process.core.process import Process


class TracedRequests(Requests):
    """Pending requests that record a CLIENT span for each call in a trace."""

    def _exchange(
        self, me: Process, session: Session | None, message: Call | Request, timeout: float
    ) -> Generator[Any, Any, CallReply]:
        exchange = super()._exchange
        parent = CURRENT.get(me)
        if parent is None:
            return exchange(me, session, message, timeout)
        name = message.name if isinstance(message, Call) else f"{message.service}.{message.handler}"
        span = Span(parent, name.removeprefix("Main."), CLIENT)
        if session is not None:
            span.set("mesh.peer", session.name)

        def steps() -> Generator[Any, Any, CallReply]:
            reply = yield from exchange(me, session, _with_context(message, span, session), timeout)
            if not reply.ok:
                span.fail(reply.text)
            return reply

        return run_in(span, steps)


class TracedSender(Sender):
    """A send path that adds the sender's context to casts."""

    def _send(self, pid: RemotePid, message: Message) -> None:
        if isinstance(message, Request) and (span := CURRENT.get(scheduler.running)):
            session = self._host.cluster.session_with(pid.triple)
            if session is not None:
                message = _with_context(message, span, session)
        super()._send(pid, message)


def _with_context(message: Call | Request, span: Span, session: Session | None) -> Call | Request:
    if session is not None and TRACING not in session.connection.peer.features:
        return message
    traced: Any = TracedCall if isinstance(message, Call) else TracedRequest
    values = (getattr(message, field.name) for field in fields(message))
    return traced(*values, span.context)  # type: ignore[no-any-return]


def traced_function(call: TracedCall, function: Callable[..., Any]) -> Callable[..., Any]:
    """Wrap the function that `call` requests in a SERVER span."""
    parent = parse_context(call.context)
    if parent is None:
        return function
    return partial(run_in, Span(parent, clip(call.name), SERVER), function)


def traced_operation(request: ClientRequest, function: Callable[..., Any]) -> Callable[..., Any]:
    """Wrap the operation that a client requests in a SERVER span."""
    parent = parse_context(request.trace)
    if parent is None:
        return function
    span = start_trace(parent, f"client {clip(request.operation)}", SERVER)
    return partial(run_in, span, function)
