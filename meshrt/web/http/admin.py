"""The admin routes `/metrics`, `/healthz` and `/readyz`, and the port that `MESH_ADMIN` opens."""

from __future__ import annotations

import json
import re
from collections.abc import Generator
from functools import partial
from typing import Any, Final

from meshrt import log
from meshrt.observe.extra import load_extra
from meshrt.observe.health import readiness
from meshrt.observe.timing import enable_timing
from meshrt.process import Process, Suspending
from meshrt.sockets.listener import announce
from meshrt.sockets.reactor import current_reactor
from meshrt.system.redaction import redact_data
from meshrt.values.panic import StartupFailure
from meshrt.web.http.connection import HttpConnection, Server
from meshrt.web.http.request_parser import Request, RequestParser
from meshrt.web.http.response import Response
from meshrt.web.http.routes import Router, Routes

_ADDRESS: Final = re.compile(r"(?:(?:([\w.-]+)|\[([\w:.%]*:[\w:.%]*)\]):)?(\d{1,5})", re.ASCII)

# The connections that the admin port accepts beyond the limit of the other servers. Otherwise an
# orchestrator would restart a program because it is busy.
_EXTRA_CONNECTIONS: Final = 8

_NO_STORE: Final = ("Cache-Control", "no-store")


def parse_address(text: str) -> tuple[str, int]:
    """Return the host and the port of `[HOST:]PORT`. Raises ValueError.

    The default host is 127.0.0.1. An IPv6 address is in brackets, which the result omits.
    """
    found = _ADDRESS.fullmatch(text)
    if found is None or int(found[3]) > 65535:
        raise ValueError(
            f"MESH_ADMIN must be PORT or HOST:PORT, such as 9464, 0.0.0.0:9464 or [::1]:9464, "
            f"but it is {json.dumps(text)}"
        )
    return found[1] or found[2] or "127.0.0.1", int(found[3])


def with_admin_routes(router: Router, switch: str) -> Router:
    """Return `router` with the admin routes, and start to measure.

    Raises `StartupFailure` if `prometheus_client` is missing. The error message names `switch`.
    """
    prometheus = load_extra(switch, "meshrt.observe.prometheus")
    enable_timing()

    def metrics(me: Process, _request: Request) -> Generator[Any, Any, Response]:
        text = yield from prometheus.scrape(me)
        return Response(200, text, (("Content-Type", prometheus.CONTENT_TYPE), _NO_STORE))

    return (
        router.with_route("GET", "/metrics", Suspending(metrics))
        .with_route("GET", "/healthz", _healthz)
        .with_route("GET", "/readyz", Suspending(_readyz))
    )


def _healthz(_request: Request) -> Response:
    return Response(200, '{"status":"alive"}', (_NO_STORE,))


def _readyz(me: Process, _request: Request) -> Generator[Any, Any, Response]:
    status, failing = yield from readiness(me)
    body = json.dumps({"status": status, "failing": redact_data(failing)}, separators=(",", ":"))
    return Response(200 if status == "ready" else 503, body, (_NO_STORE,))


def open_port(address: str) -> None:
    """Serve the admin routes at `[HOST:]PORT`. Reports an error and raises `StartupFailure`.

    Unlike `HTTP.serve`, the server does not keep the program alive, and it still responds while the
    other servers drain. The reactor closes its sockets when all processes have exited.
    """
    try:
        host, port = parse_address(address)
    except ValueError as error:
        log.report("error", "mesh.crash", str(error))
        raise StartupFailure from None
    routes = Routes(with_admin_routes(Router(), "MESH_ADMIN"))
    server = Server(current_reactor(), RequestParser(routes.find))
    connected = partial(HttpConnection, server)
    listener = announce("admin", host, server.reactor, port, connected, None, host, may_share=False)
    listener.extra_connections = _EXTRA_CONNECTIONS
