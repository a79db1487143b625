"""`Trace`: spans of the program's own, and the propagation of a trace through messages."""

from functools import cache
lazy from collections.abc import Callable, Generator
lazy from typing import Any

from meshrt.library.functions import mesh
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.suspending import call
from meshrt.system.tracing_switch import is_tracing
from meshrt.values.preemption_marks import preemptible_passthrough
lazy from meshrt.process.api import Process
lazy from meshrt.process.observe.tracing import spans as spans_module


@cache
def _spans() -> Any:
    """Return the module `spans`, or None if tracing is off. The compiler must not load it."""
    return spans_module if is_tracing() else None


@mesh("Trace.span", "(String, () -> T) -> T", suspends=True)
@preemptible_passthrough
def span(me: Process, name: str, function: Callable[..., Any]) -> Generator[Any, Any, Any]:
    """Call a function in a new span with this name, and return its result.

    The span is a child of the current span. If there is none, it starts a trace. A panic marks the
    span as an error. If tracing is off, this only calls the function.

    Example: Trace.span("add", fn -> 2 + 3 end)  # => 5
    """
    if (spans := _spans()) is None:
        return (yield from call(me, function))
    parent, name = spans.CURRENT.get(me), spans.clip(name)
    started = spans.Span(parent, name) if parent else spans.start_trace(None, name, spans.INTERNAL)
    return (yield from spans.run_in(started, call, me, function))


@mesh("Trace.set", "(String, String) -> ()", process=True)
def set_(name: str, value: str) -> None:
    """Set an attribute of the current span. Outside of a trace, this does nothing.

    A span keeps 128 attributes, and abbreviates strings of more than 2,048 characters.

    Example: Trace.set("shop.items", "3")
    """
    if (spans := _spans()) and (current := spans.CURRENT.get(scheduler.running)):
        current.set(name, value)


@mesh("Trace.context", "() -> String", process=True)
def context() -> str:
    """Return the context of the current span for `Trace.resume`, or "" outside of a trace.

    Example: let context = Trace.context()
    """
    if (spans := _spans()) and (current := spans.CURRENT.get(scheduler.running)):
        return str(current.context)
    return ""


@mesh("Trace.resume", "(String, String, () -> T) -> T", suspends=True)
@preemptible_passthrough
def resume(
    me: Process, context: str, name: str, function: Callable[..., Any]
) -> Generator[Any, Any, Any]:
    """Call a function in a new span with this name, as a child of the span that `context` names.

    The context is a result of `Trace.context` or a W3C `traceparent`. If it is empty or invalid, or
    if tracing is off, this only calls the function.

    Example: Trace.resume(Trace.context(), "add", fn -> 2 + 3 end)  # => 5
    """
    if (spans := _spans()) and (parent := spans.parse_context(context)):
        started = spans.Span(parent, spans.clip(name), spans.CONSUMER)
        return (yield from spans.run_in(started, call, me, function))
    return (yield from call(me, function))
