"""Connection draining: the graceful shutdown of an HTTP server.

A client may be sending a request at the moment that the server closes an idle connection, and it
cannot tell whether that request was handled (RFC 9112, section 9.5). The server therefore keeps
idle connections open for a grace period, and answers with `Connection: close`.

Envoy's drain time and nginx's `keepalive_min_timeout` have the same purpose. Go's `Server.Shutdown`
closes idle connections at once, and relies on clients that retry.

The connections are polled, so that handling a request needs no bookkeeping for the shutdown. Each
one that is announced as closing gets a lingering close, because a reset could discard the unread
response.
"""

import signal
from time import monotonic
from typing import Final

import trio

from meshrt.process.core.scheduler import FINISHING_SECONDS, scheduler
from meshrt.process.sockets.reactor import READ
from meshrt.system.settings import HTTP_DRAIN_MS
lazy from meshrt.process.sockets.listener import Listener
lazy from meshrt.process.sockets.tls import Handshake
lazy from meshrt.web.http.connection import HttpConnection, Server

# The maximum grace period after Ctrl-C, in seconds. A browser keeps idle connections open, and
# would otherwise delay every restart during development.
_INTERACTIVE_GRACE: Final = 0.5

_PIPELINE_SECONDS: Final = 5.0
"""The time for which an HTTP server that shuts down still handles pipelined requests.

Limit (web, seconds): The connection closes after its current response.

The rest of the shutdown's timeout is left for the last request.
"""

# The seconds between two checks of the connections.
_INTERVAL: Final = 0.05


def grace_period(signal_number: int) -> float:
    """Return the seconds for which idle connections stay open. 0 means no signal."""
    if not signal_number:
        return 0.0
    seconds = HTTP_DRAIN_MS.seconds()
    return min(seconds, _INTERACTIVE_GRACE) if signal_number == signal.SIGINT else seconds


class Drain:
    """The shutdown of one server, with a grace period of `grace` seconds.

    The period applies to each TLS handshake, idle connection and streamed response, from the time
    at which the drain first sees it in that state.
    """

    def __init__(self, server: Server, listener: Listener, grace: float) -> None:
        self._server = server
        self._listener = listener
        self._grace = grace
        self._deadlines: dict[tuple[HttpConnection | Handshake, str], float] = {}

    async def run(self) -> None:
        """Return when all connections have closed. The caller provides the timeout."""
        server, listener = self._server, self._listener
        server.pipeline_deadline = monotonic() + _PIPELINE_SECONDS
        server.all_closed = trio.Event()
        while True:
            # A listener at the connection limit needs several attempts.
            scheduler.hooks.in_turn(listener.close_when_empty)
            scheduler.hooks.in_turn(self.close_expired, monotonic())
            if listener.is_finished and not server.connections:
                return
            server.all_closed = trio.Event()
            with trio.move_on_after(_INTERVAL):
                await server.all_closed.wait()

    async def run_with_timeout(self) -> None:
        """Drain while the program continues, and close the connections that outlast the timeout."""
        with trio.move_on_after(FINISHING_SECONDS):
            await self.run()
        scheduler.hooks.in_turn(self._close_all)

    def _close_all(self) -> None:
        for handshake in list(self._listener.handshakes):
            handshake.close()
        for connection in list(self._server.connections):
            connection.close()

    def close_expired(self, now: float) -> None:
        """Close the connections whose grace period is over at the monotonic time `now`."""
        previous, self._deadlines = self._deadlines, {}

        def has_expired(connection: HttpConnection | Handshake, state: str) -> bool:
            deadline = previous.get((connection, state), now + self._grace)
            self._deadlines[connection, state] = deadline
            return deadline <= now

        for handshake in list(self._listener.handshakes):
            if has_expired(handshake, "handshake"):
                handshake.close()
        for connection in list(self._server.connections):
            if connection.streaming:
                if connection.is_endless or has_expired(connection, "streaming"):
                    connection.close()
            elif _awaits_request(connection) and has_expired(connection, "idle"):
                # A request may have arrived since the reactor last polled.
                connection.ready(READ)
                if _awaits_request(connection):
                    connection.close()


def _awaits_request(connection: HttpConnection) -> bool:
    return connection.idle and not connection.finishing
