"""A watch over a WebSocket, with one JSON Patch in each text message.

The process of the HTTP connection sends the patches. It takes the next value only when the previous
patch has left the buffer, so a slow client skips values.
"""

from collections.abc import Generator
from contextlib import closing
from functools import partial
from typing import Any, Final

from meshrt.process.core.reason import SHUTDOWN
from meshrt.process.core.scheduler import scheduler
from meshrt.process.sockets.reactor import current_reactor
from meshrt.process.sockets.session import INTERNAL_ERROR
from meshrt.values.preemption_marks import preemptible_in_callback
from meshrt.web.http.response import Deferred
from meshrt.web.http.response_writer import SWITCHING
from meshrt.web.watches.messages import Patches
from meshrt.web.watches.socket_options import configure
from meshrt.web.websocket import shutdown
from meshrt.web.websocket.connection import Server, WebSocketConnection
from meshrt.web.websocket.frames import CloseFrame, failure
from meshrt.web.websocket.route import take_over
lazy from meshrt.cluster.watches.definition import Watch
lazy from meshrt.process.core.process import Process
lazy from meshrt.values.json.encode import Encoder
lazy from meshrt.web.http.connection import HttpConnection
lazy from meshrt.web.http.request_parser import Request
lazy from meshrt.web.websocket.options import Options

_FAILED: Final = failure(INTERNAL_ERROR, "internal error")


class WatchSocket(Deferred):
    """The response that accepts a handshake and sends the values of `watch`."""

    __slots__ = ("_encode", "_watch", "options")

    def __init__(self, watch: Watch, encode: Encoder, options: Options) -> None:
        super().__init__(SWITCHING, "")
        self._watch = watch
        self._encode = encode
        self.options = options

    @preemptible_in_callback
    def follow(
        self, me: Process, connection: HttpConnection, request: Request
    ) -> Generator[Any, Any, object]:
        """Accept the handshake, and send patches until the socket closes."""
        server = Server(current_reactor(), self)
        configure(connection.socket)
        with closing(Patches(me, self._watch, self._encode)) as patches:
            if socket := take_over(self, connection, request, partial(_Socket, server, me)):
                yield from socket.serve(me, patches)
        return True


class _Socket(WebSocketConnection):
    """A connection that discards the client's messages, and stops its process when it closes.

    A page cannot see a ping, so an empty patch follows each one as a heartbeat. The server sends
    them in batches. Answering a heartbeat of each page instead would wake it for each one.
    """

    __slots__ = ("_has_sent",)

    def __init__(self, server: Server, process: Process, stream: Any) -> None:
        super().__init__(server, stream)
        self.process = process
        self._has_sent = False
        process.label = self.label("WebSocket")

    @preemptible_in_callback
    def serve(self, me: Process, patches: Patches) -> Generator[Any, Any]:
        try:
            shutdown.begin(self)
            while (patch := (yield from patches.take(me))) is not None:
                self._has_sent = True
                self.send_message(patch)
                # An idle connection must not keep its last message.
                del patch
                if self.unsent:
                    yield from self.backlog.wait(me)
        finally:
            self._stop(failure(shutdown.AWAY, "") if scheduler.exiting else _FAILED)
            shutdown.over(self)

    def depart(self) -> None:
        """Close at once for a shutdown, because no message of the client can be lost."""
        self.end_input()

    def _wake(self) -> None:
        messages, self.inbox, self.size = self.inbox, [], 0
        event = next((message for message in messages if isinstance(message, CloseFrame)), None)
        if event is not None:
            if self.process is not None:
                self.process.interrupt(SHUTDOWN)
            self._stop(event)
        elif not self.behind:
            # Otherwise the flush resumes reading.
            self.watch(True)

    def _send_ping(self) -> None:
        super()._send_ping()
        if self._has_sent:
            self.send_message("[]")

    def _stop(self, event: CloseFrame) -> None:
        # The connection may linger, and must not keep the memory of the process.
        self.process = None
        self.end(event.reply_payload)
