"""The admin routes `/metrics`, `/healthz` and `/readyz`, and the port that `MESH_ADMIN` opens."""

import json
from collections.abc import Generator
from functools import partial
from typing import Any, Final

from meshrt.cluster.admin.host_check import ADMIN_REFUSAL, is_local_host
from meshrt.cluster.wire.names import is_loopback
from meshrt.process.api import Process, Suspending
from meshrt.process.core.suspending import call
from meshrt.process.observe.extra import load_extra
from meshrt.process.observe.health import readiness
from meshrt.process.observe.timing import enable_timing
from meshrt.process.sockets.listener import announce
from meshrt.process.sockets.reactor import current_reactor
from meshrt.system import settings
from meshrt.system.redaction import redact_data
from meshrt.web.http.connection import HttpConnection, Server
from meshrt.web.http.request_parser import Request, RequestParser
from meshrt.web.http.response import Response
from meshrt.web.http.routes import Handler, Router, Routes

_EXTRA_CONNECTIONS: Final = 8
"""The connections that the admin port still accepts when the other servers have used up the file
descriptors that they may have.

Limit (operating, connections): Further clients, including probes, wait until a connection closes.

Without them, an orchestrator would restart a program because it is busy.
"""

_NO_STORE: Final = ("Cache-Control", "no-store")


def with_admin_routes(router: Router, switch: str) -> Router:
    """Return `router` with the admin routes, and start to measure.

    Raises `StartupFailure` if `prometheus_client` is missing. The error message names `switch`.
    """
    prometheus = load_extra(switch, "meshrt.process.observe.prometheus")
    enable_timing()

    def metrics(me: Process, _request: Request) -> Generator[Any, Any, Response]:
        text = yield from me.trio(prometheus.render)
        return Response(200, text, (("Content-Type", prometheus.CONTENT_TYPE), _NO_STORE))

    return (
        router.with_route("GET", "/metrics", Suspending(metrics))
        .with_route("GET", "/healthz", _healthz)
        .with_route("GET", "/readyz", Suspending(_readyz))
    )


def _healthz(_request: Request) -> Response:
    return Response(200, '{"status":"alive"}', (_NO_STORE,))


def _readyz(me: Process, _request: Request) -> Generator[Any, Any, Response]:
    health = yield from readiness(me)
    document = {"status": health.status, "failing": health.failing}
    if health.not_ready:
        document["reason"] = health.not_ready.reason
    body = json.dumps(redact_data(document), separators=(",", ":"))
    return Response(200 if health.status == "ready" else 503, body, (_NO_STORE,))


def open_port(host: str, port: int) -> None:
    """Serve the admin routes at this address. Reports an error and raises `StartupFailure`.

    Unlike `HTTP.serve`, the server does not keep the program alive, and it still responds while the
    other servers drain. The reactor closes its sockets when all processes have exited.
    """

    def check_host(me: Process, request: Request, route: Handler) -> Generator[Any, Any, object]:
        # A probe that speaks HTTP/1.0 may omit the field, but a browser never does.
        field = request.head.fields.get("host", "localhost")
        if is_loopback(listener.address) and not is_local_host(field, host):
            return Response(421, ADMIN_REFUSAL, (("Content-Type", "text/plain"),))
        return (yield from call(me, route, request))

    router = Router().with_middleware(Suspending(check_host))
    routes = Routes(with_admin_routes(router, settings.ADMIN.name))
    server = Server(current_reactor(), RequestParser(routes.find))
    connected = partial(HttpConnection, server)
    listener = announce("admin", host, server.reactor, port, connected, None, host, may_share=False)
    listener.extra_connections = _EXTRA_CONNECTIONS
