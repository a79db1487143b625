"""The trace context that a client sends with a request."""

import sys
from typing import Final

from meshrt.system.tracing_switch import is_tracing

_IS_TRACING: Final = is_tracing()

if _IS_TRACING:
    from meshrt.process.observe.tracing.spans import CURRENT


def current_context(process: object) -> str:
    """Return the caller's span in the form of `Span.context`, or "" if it has none.

    `process` is None for a Python thread or task, whose span is that of OpenTelemetry's API.
    """
    if process is not None:
        return span.context if _IS_TRACING and (span := CURRENT.get(process)) else ""
    # A program that has not imported the API has no span. Another thread may be importing it.
    get_span = getattr(sys.modules.get("opentelemetry.trace"), "get_current_span", None)
    if get_span is None or not (context := get_span().get_span_context()).is_valid:
        return ""
    traceparent = f"00-{context.trace_id:032x}-{context.span_id:016x}-{context.trace_flags:02x}"
    return f"{traceparent} {context.trace_state.to_header()}".rstrip()
