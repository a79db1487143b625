"""The standalone WebSocket server."""

import ssl
from typing import Any, Final

import trio

from meshrt.process.core.scheduler import scheduler
from meshrt.process.scheduling.server_output import become_server
from meshrt.process.sockets.listener import announce
from meshrt.process.sockets.reactor import READ, current_reactor
from meshrt.web.http.drain import grace_period
from meshrt.web.websocket.connection import Callbacks, Server, WebSocketConnection
lazy from meshrt.process.sockets.renewal import Renewable

# The seconds between two checks of the handshakes during a shutdown.
_INTERVAL: Final = 0.02


def serve(callbacks: Callbacks, port: int, tls: Renewable[ssl.SSLContext] | None = None) -> None:
    """Start listening on `port`. Raises `StartupFailure` if the port cannot be opened."""
    server = Server(current_reactor(), callbacks)

    def on_connect(stream: Any) -> None:
        connection = WebSocketConnection(server, stream)
        server.opening[connection] = None
        # The handshake has usually arrived already, so read without waiting for an event.
        connection.ready(READ)

    kind = "WebSocket" if tls is None else "WebSocket TLS"
    become_server()
    listener = announce(kind, "0.0.0.0", server.reactor, port, on_connect, tls)
    scheduler.hold("WebSocket server")

    async def finish() -> None:
        """Complete the pending handshakes, so that their clients get a close frame."""
        deadline = trio.current_time() + grace_period(scheduler.stop_signal)
        while True:
            # A listener at the connection limit needs several attempts.
            scheduler.hooks.in_turn(listener.close_when_empty)
            is_pending = server.opening or not listener.is_finished
            has_time = is_pending and trio.current_time() < deadline
            if not has_time and not any(connection.process for connection in server.opening):
                break
            await trio.sleep(_INTERVAL)
        listener.close()
        for handshake in list(listener.handshakes):
            scheduler.hooks.in_turn(handshake.close)
        for connection in list(server.opening):
            scheduler.hooks.in_turn(connection.close)

    scheduler.before_shutdown(finish)
