"""The metrics of HTTP servers: active requests, and the duration of requests by route.

Timing replaces a server's parser with one whose routes have measuring handlers. Requests therefore
pay nothing while it is off.
"""

from collections.abc import Callable, Iterator
from functools import partial
from time import monotonic
from typing import Any, Final

from meshrt.process.core.process import Process
from meshrt.process.core.run_state import per_run
from meshrt.process.core.suspending import Suspending
from meshrt.process.observe.runtime_metrics import (
    HTTP_ACTIVE,
    HTTP_DURATION,
    Sample,
    batches,
    collector,
)
from meshrt.process.observe.timing import follow_timing
from meshrt.values.preemption_marks import preemptible_in_callback
from meshrt.web.http.connection import Server
from meshrt.web.http.request_parser import STANDARD_METHODS, Request, RequestParser, Target

Find = Callable[[str, str], Target]

_servers: Final[list[Server]] = per_run([])


def measure(server: Server, find: Find) -> None:
    """Include `server`, whose parser routes with `find(method, path)`, in the metrics."""
    parsers = {False: server.parser, True: RequestParser(partial(_find_timed, find))}

    def switch(is_on: bool) -> None:
        server.parser = parsers[is_on]
        server.on_rejection = _record_rejection if is_on else None

    follow_timing(switch)
    _servers.append(server)


def _record_rejection(status: int) -> None:
    HTTP_DURATION.observe(("_OTHER", "", str(status)), 0.0)


def _find_timed(find: Find, method: str, path: str) -> Target:
    target = find(method, path)
    if method not in STANDARD_METHODS:
        method = "_OTHER"
    return target.with_handler(Suspending(partial(_handle_timed, method, target)))


@preemptible_in_callback
def _handle_timed(method: str, target: Target, me: Process, request: Request) -> Any:
    handler, route = target.handler, target.route
    started_at = monotonic()
    request.on_status = lambda status: HTTP_DURATION.observe(
        (method, route, str(status)), monotonic() - started_at
    )
    if handler.__class__ is Suspending:
        return handler.generator(me, request)
    return handler(request)


@collector
def _active_requests() -> Iterator[Sample | None]:
    for server in _servers:
        for batch in batches(list(server.connections)):
            yield HTTP_ACTIVE, (), sum(connection.is_handling for connection in batch)
            yield None
