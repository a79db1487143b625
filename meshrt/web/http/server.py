"""An HTTP server."""

import signal
import ssl
from collections.abc import Generator
from contextlib import ExitStack
from functools import partial
from typing import Any

from meshrt.process.cluster_functions import DECLARED, offering
from meshrt.process.core.scheduler import scheduler
from meshrt.process.scheduling.server_output import become_server
from meshrt.process.shutdown_flag import SHUTDOWN_FLAG
from meshrt.process.sockets.listener import announce
from meshrt.process.sockets.reactor import current_reactor
from meshrt.system.tracing_switch import is_tracing
from meshrt.web.http.connection import HttpConnection, Server
from meshrt.web.http.drain import Drain, grace_period
from meshrt.web.http.metrics import measure
from meshrt.web.http.request_parser import RequestParser
from meshrt.web.http.routes import Router, Routes
from meshrt.web.http.watch_requests import probed_routes
lazy from meshrt.process.core.process import Process
lazy from meshrt.process.sockets.renewal import Renewable

_IS_TRACING = is_tracing()
if _IS_TRACING:
    from meshrt.web.http.spans import traced_routes


def serve(
    me: Process,
    router: Router,
    port: int,
    tls: Renewable[ssl.SSLContext] | None = None,
    address: str = "",
) -> Generator[Any, Any]:
    """Listen on `port` of `address`, or of all addresses, and serve until the program stops.

    Once the shutdown flag is set, drain and return. Raises `StartupFailure` if the port cannot be
    opened.
    """
    find = probed_routes(Routes(router).find)
    if _IS_TRACING:
        find = traced_routes(find)
    server = Server(current_reactor(), RequestParser(find), tls is not None)
    measure(server, find)
    kind = "HTTP" if tls is None else "HTTPS"
    connected = partial(HttpConnection, server)
    become_server()
    listener = announce(kind, "[::]", server.reactor, port, connected, tls, address)
    scheduler.hold("HTTP server")
    offers = ExitStack()
    offers.enter_context(offering(router.clustered_names()))
    DECLARED.begin()

    async def finish() -> None:
        offers.close()
        await Drain(server, listener, grace_period(scheduler.stop_signal)).run()

    scheduler.before_shutdown(finish)
    try:
        yield from SHUTDOWN_FLAG.wait(me)
        offers.close()
        # A call of `Process.request_shutdown` gets the short grace period of Ctrl-C.
        grace = grace_period(SHUTDOWN_FLAG.signal or signal.SIGINT)
        yield from me.trio(Drain(server, listener, grace).run_with_timeout)
    finally:
        offers.close()
        listener.close()
        scheduler.release("HTTP server")
