"""WebSocket server connections that are pids, for `Ws.upgrade`.

`meshrt.process.sockets.session` has the rules for the owner. This module is its transport.
"""

from collections.abc import Callable, Generator
from functools import partial
from time import monotonic
from typing import Any, Final

from meshrt.process.cluster_functions import DECLARED
from meshrt.process.core.process import Process
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.suspending import Suspending, call
from meshrt.process.sockets.connection import CHUNK, Connection
from meshrt.process.sockets.reactor import READ
from meshrt.process.sockets.session import INTERNAL_ERROR, Session, Transport
from meshrt.system.crash.report import report
from meshrt.system.tracing_switch import is_tracing
from meshrt.values.preemption_marks import preemptible_in_callback
from meshrt.web.websocket import shutdown
from meshrt.web.websocket.backpressure import PEER_TIMEOUT
from meshrt.web.websocket.connection import SMALL_READ, Server, WebSocketConnection
from meshrt.web.websocket.frames import MESSAGE, PING, CloseFrame, failure, frame, short_text

_IS_TRACING: Final = is_tracing()
if _IS_TRACING:
    from meshrt.web.websocket.spans import trace_frame


def open_session(transport: Transport, label: str, wrap: Callable[..., Any]) -> Session:
    """Return the session of a server's or a client's connection."""
    return Session(transport, label, wrap, trace_frame if _IS_TRACING else None)


def own_closing(code: int, reason: str) -> CloseFrame:
    """Return the close event for `Transport.disconnect`. A shutdown replaces 1000 with 1001."""
    return failure(shutdown.AWAY if scheduler.draining and code != INTERNAL_ERROR else code, reason)


class OwnedConnection(WebSocketConnection):
    """A server's connection that passes its messages to a session instead of keeping an inbox."""

    __slots__ = ("_closing", "_is_paused", "_is_released", "_owner", "session")

    def __init__(self, server: Server, stream: Any, wrap: Callable[..., Any]) -> None:
        # The close event that has ended the input. The reply waits until the owner has read it.
        self._closing: CloseFrame | None = None
        self._is_paused = self._is_released = False
        self._owner: object = None
        super().__init__(server, stream)
        self.session = open_session(self, self.label("WebSocket"), wrap)
        self.process = self.session.socket

    @preemptible_in_callback
    def start(self, me: Process, start: Callable[..., Any]) -> Generator[Any, Any]:
        """Call the program's function that starts the owner, in the process `me`."""
        shutdown.begin(self)
        try:
            yield from self.session.start(me, Suspending(partial(self._start_owner, start)))
        except Exception as error:
            DECLARED.handler_panicked()
            report(error, title="[mesh-rt] Ws.upgrade could not start the owner")

    @preemptible_in_callback
    def _start_owner(
        self, start: Callable[..., Any], me: Process, socket: Process
    ) -> Generator[Any, Any, object]:
        self._owner = yield from call(me, start, socket)
        return self._owner

    def ready(self, events: int) -> None:
        """Handle socket events, with a fast path for one short text message."""
        if events != READ or self._events != READ or self._needs_decoder or self._discard:
            Connection.ready(self, events)
            return
        receive = self.receive
        try:
            data = receive(self._expected)
        except BlockingIOError:
            return
        except OSError:
            self.close()
            return
        text = short_text(data)
        if text is not None:
            self.session.receive(text)
            return
        if len(data) >= SMALL_READ:
            self._expected = CHUNK
        self.handle_read(data)

    def _wake(self) -> None:
        messages, self.inbox = self.inbox, []
        if self.size > MESSAGE and self._closing is None:
            self.watch(True)
        self.size = 0
        for message in messages:
            if isinstance(message, CloseFrame):
                closing = self.reported(message)
                self._closing = self._closing or closing
                self.session.end(closing.text)
            else:
                self.session.receive(message)
        self._unregister_if_flushed()

    def watch(self, reading: bool) -> None:
        """Resume or pause reading. A closing connection only reads in order to discard."""
        accepts_input = not self._is_paused and self._closing is None
        super().watch(reading and (accepts_input or self.finishing))

    def set_reading(self, is_reading: bool) -> None:
        """Pause reading because the owner is behind, or resume it."""
        self._is_paused = not is_reading
        self.watch(is_reading)
        if self._ping:
            # The pong follows the messages that have not been read.
            self.due = max(self.due, monotonic() + PEER_TIMEOUT)

    def overdue(self, now: float) -> None:
        """Handle a timeout. Without reading, only a write reveals that the client has gone."""
        if self._is_paused and not (self._leaving or self.unsent):
            self.due = now + PEER_TIMEOUT
            self.send(frame(PING, self._ping))
        else:
            super().overdue(now)

    @property
    def is_idle(self) -> bool:
        """Whether the session has delivered all frames, and the owner waits in `receive`."""
        owner, session = self._owner, self.session
        return isinstance(owner, Process) and owner.waiting and session.socket.awaiting is session

    def abort(self) -> None:
        """Reset the connection."""
        self.reset()

    def leave(self, code: int, reason: str) -> None:
        """Start the closing handshake, unless the close frame already has another cause."""
        if self._closing is None:
            super().leave(code, reason)

    def disconnect(self, code: int, reason: str) -> None:
        """Send the close frame if it is due, and close the connection after the pending output."""
        if self._closing is None or code == INTERNAL_ERROR:
            self._closing = own_closing(code, reason)
        self.session.end(self._closing.text)
        self.end(self._closing.reply_payload)

    def release(self) -> None:
        """Let a shutdown continue as soon as the output is flushed."""
        self._is_released = True
        # The connection may linger, and must not keep the owner's memory.
        self._owner = None
        self._unregister_if_flushed()

    def finish(self, lingering: bool = True) -> None:
        """Close gracefully. If output is still pending, this is called again after the flush."""
        super().finish(lingering)
        self._unregister_if_flushed()

    def _unregister_if_flushed(self) -> None:
        if self._is_released and not self.unsent:
            shutdown.over(self)
