"""`meshc observe --web`: serve the dashboard."""

import argparse
from functools import partial

from meshc.cli.node_client import cookie_source, exit_on_interrupt
from meshc.cli.output.text import failure, try_write
from meshc.tools.dashboard.monitor import Monitor
from meshc.tools.dashboard.server import Server
from meshrt.cluster.admin.admin_client import AdminRequestError
from meshrt.cluster.wire.cookies import NoCookie


def serve(options: argparse.Namespace) -> int:
    """Run `meshc observe --web` until Ctrl-C. Return the exit status if it cannot start."""
    exit_on_interrupt()
    try:
        monitor = Monitor(cookie_source(options, options.target), max(options.timeout_ms, 1) / 1000)
        monitor.start(options.target)
    except (NoCookie, AdminRequestError) as error:
        return failure("observe", str(error))
    try:
        server = Server(
            monitor,
            options.port or 0,
            partial(failure, "observe"),
            allows_control=options.control,
            shows_values=options.show_values,
        )
    except OSError as error:
        return failure("observe", f"cannot listen on port {options.port or 0}: {error.strerror}")
    with server:
        try_write(f"http://127.0.0.1:{server.server_address[1]}/#token={server.token}\n")
        server.serve_forever()
    return 0
