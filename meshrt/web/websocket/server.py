"""The standalone WebSocket server."""

from __future__ import annotations

import ssl
from typing import TYPE_CHECKING, Any

from meshrt.process.core.scheduler import scheduler
from meshrt.process.scheduling.server_output import become_server
from meshrt.sockets.listener import announce
from meshrt.sockets.reactor import READ, current_reactor
from meshrt.web.websocket.connection import Callbacks, Server, WebSocketConnection

if TYPE_CHECKING:
    from meshrt.sockets.renewal import Renewable


def serve(callbacks: Callbacks, port: int, tls: Renewable[ssl.SSLContext] | None = None) -> None:
    """Start listening on `port`. Raises `StartupFailure` if the port cannot be opened."""
    server = Server(current_reactor(), callbacks)

    def on_connect(stream: Any) -> None:
        # The handshake has usually arrived already, so read without waiting for an event.
        WebSocketConnection(server, stream).ready(READ)

    kind = "WebSocket" if tls is None else "WebSocket TLS"
    become_server()
    listener = announce(kind, "0.0.0.0", server.reactor, port, on_connect, tls)
    scheduler.hold("WebSocket server")

    async def finish() -> None:
        listener.close()

    scheduler.before_shutdown(finish)
