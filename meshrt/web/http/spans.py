"""The spans of HTTP requests, by OpenTelemetry's semantic conventions for HTTP servers."""

from collections.abc import Callable, Generator
from functools import partial
from typing import Any

from meshrt.process.core.suspending import Suspending, call
from meshrt.process.observe.tracing.spans import SERVER, Span, parse_headers, run_in, start_trace
from meshrt.values.preemption_marks import preemptible_in_callback
from meshrt.web.http.forwarded import reports_https
from meshrt.web.http.request_parser import STANDARD_METHODS, HttpError
from meshrt.web.http.response_writer import failure_response
from meshrt.web.http.watch_requests import RepeatedRequest
lazy from meshrt.process.core.process import Process
lazy from meshrt.web.http.request_parser import Request, Target


def traced_routes(find: Callable[[str, str], Target]) -> Callable[[str, str], Target]:
    """Wrap a routing function so that its handlers and middleware run in a SERVER span."""

    def find_traced(method: str, path: str) -> Target:
        target = find(method, path)
        is_known = method in STANDARD_METHODS
        name = f"{method if is_known else 'HTTP'} {target.route}".strip()
        handler = partial(_trace, target, name, method if is_known else "_OTHER")
        return target.with_handler(Suspending(handler))

    return find_traced


def _trace(target: Target, name: str, method: str, me: Process, request: Request) -> Any:
    if isinstance(request, RepeatedRequest):
        return call(me, target.handler, request)
    head, parent = request.head, None
    # Parsing the header fields would cost more than the span.
    if b"traceparent" in head.field_lines.lower():
        parent = parse_headers(*(head.fields.get(key, "") for key in ("traceparent", "tracestate")))
    span = start_trace(parent, name, SERVER)
    if span.trace[1]:
        span.set("http.request.method", method)
        span.set("url.scheme", "https" if request.secure or reports_https(head) else "http")
        span.set("url.path", head.path)
        if target.route:
            span.set("http.route", target.route)
    return run_in(span, _respond, me, span, request, target.handler)


@preemptible_in_callback
def _respond(
    me: Process, span: Span, request: Request, handler: Callable[..., Any]
) -> Generator[Any, Any, Any]:
    try:
        response = yield from call(me, handler, request)
    except HttpError:
        raise
    except Exception as failure:
        # The crash report gets the trace's identifier only inside the span.
        response = failure_response(failure, request)
    span.set("http.response.status_code", response.status)
    if response.status >= 500:
        span.fail(f"status {response.status}")
    return response
