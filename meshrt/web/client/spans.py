"""The spans of outgoing requests, by OpenTelemetry's semantic conventions for HTTP clients."""

from copy import copy
from http import HTTPMethod

import httpx2

from meshrt.process.observe.tracing.spans import AWAITING, CLIENT, Span
from meshrt.web.client.instrument import INSTRUMENTS, Send
from meshrt.web.client.requests import Request


def install() -> None:
    """Listen to the requests of all pools."""
    INSTRUMENTS.append(_Tracer())


class _Tracer:
    """The `ClientInstrument` of tracing. A span lasts until the response's head has arrived."""

    async def request_started(self, send: Send, request: Request) -> httpx2.Response:
        parent = AWAITING.get()
        if parent is None:
            return await send(request)
        is_known = request.method in HTTPMethod.__members__
        span = Span(parent, request.method if is_known else "HTTP", CLIENT)
        span.set("http.request.method", request.method if is_known else "_OTHER")
        try:
            response = await send(_with_context(request, span))
        except BaseException as failure:
            # The message could contain the URL's password or query.
            span.fail(type(failure).__name__)
            raise
        else:
            url = response.url
            span.set("server.address", url.host)
            span.set("url.full", str(url.copy_with(userinfo=b"", query=None, fragment=None)))
            span.set("http.response.status_code", response.status_code)
            if response.status_code >= 400:
                span.fail(f"status {response.status_code}")
            return response
        finally:
            span.finish()


def _with_context(request: Request, span: Span) -> Request:
    """Return a copy with the trace headers, unless the program has set its own `traceparent`."""
    if any(name.lower() == "traceparent" for name, _ in request.headers):
        return request
    traced = copy(request)
    fields = zip(("traceparent", "tracestate"), span.context.split(" ", 1), strict=False)
    traced.headers = [*request.headers, *fields]
    return traced
