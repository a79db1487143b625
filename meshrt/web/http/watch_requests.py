"""Requests that ask a route whether it still serves a watch, without subscribing.

The server repeats the request of each open watch (`meshrt.web.watches.authorization`).

The script of a page sends a *probe* after a failed WebSocket handshake, because a browser hides the
status of that. A probe is a HEAD request that accepts the type `PROBE`.
"""

from collections.abc import Callable, Generator
from functools import partial
from http import HTTPStatus
from typing import Any, Final

from meshrt.process.core.suspending import Suspending, call
from meshrt.values.preemption_marks import preemptible_in_callback
from meshrt.web.http.request_parser import HttpError, Request
from meshrt.web.http.response import Response
from meshrt.web.http.response_writer import failure_response
lazy from meshrt.process.core.process import Process
lazy from meshrt.web.http.request_parser import Target

PROBE: Final = "application/x-mesh-probe"
"""The media type in the `Accept` header of a probe."""

_TRANSIENT: Final = (HTTPStatus.REQUEST_TIMEOUT, HTTPStatus.TOO_MANY_REQUESTS)


class RepeatedRequest(Request):
    """A copy of a request whose response is never sent. It has no log line, metric or span."""

    __slots__ = ()

    def __init__(self, original: Request) -> None:
        super().__init__(original.head, original.origin, original.secure)
        self.body = original.body
        self.id = original.identify()

    def report_status(self, status: int) -> None:
        """Do nothing, because no client receives the status."""

    @property
    def log_label(self) -> str:
        """The method and the path, for the report of a panic."""
        return f"{super().log_label}, repeated for an open watch"


@preemptible_in_callback
def run_route(
    me: Process, handler: Callable[..., Any], request: Request
) -> Generator[Any, Any, Response]:
    """Return the response of `handler`, or the response to its failure. Report a panic."""
    try:
        response: Response = yield from call(me, handler, request)
    except HttpError as rejection:
        return Response(rejection.status, "")
    except Exception as failure:
        return failure_response(failure, request)
    return response


def probed_routes(find: Callable[[str, str], Target]) -> Callable[[str, str], Target]:
    """Wrap a routing function so that it answers probes. Only HEAD requests pay for this."""

    def find_probed(method: str, path: str) -> Target:
        target = find(method, path)
        if method != "HEAD":
            return target
        return target.with_handler(Suspending(partial(_handle_head, target.handler)))

    return find_probed


@preemptible_in_callback
def _handle_head(
    handler: Callable[..., Any], me: Process, request: Request
) -> Generator[Any, Any, Any]:
    head = request.head
    if PROBE not in head.fields.get("accept", ""):
        return (yield from call(me, handler, request))
    # Middleware that rejects all methods but GET would make a lost connection look like a refusal.
    head.method = "GET"
    try:
        response = yield from run_route(me, handler, request)
    finally:
        head.method = "HEAD"
    origin = head.fields.get("origin")
    return response if origin is None else _for_other_origin(response, origin)


def _for_other_origin(response: Response, origin: str) -> Response:
    """Return a response from which a page of `origin` can learn that it has no access.

    Middleware refuses a request before the route names its allowed origins, so any site may be
    asking. Unless the program has shared the response with that site (CORS), every refusal becomes
    an empty 403. The site then cannot tell whether the user is logged in, or the path exists.
    """
    sharing = {"access-control-allow-origin": origin, "access-control-allow-credentials": "true"}
    fields = {name.lower(): value for name, value in response.fields}
    status = response.status
    is_final = status // 100 in (2, 4) and status not in _TRANSIENT
    if response.serves_watch or not is_final or sharing.items() <= fields.items():
        return response
    return Response(
        HTTPStatus.FORBIDDEN.value, "", (*sharing.items(), ("Cache-Control", "no-store"))
    )
