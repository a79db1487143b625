"""The WebSocket client: outbound connections and the processes that run their callbacks.

The `websockets` package implements the protocol, with one Trio task for reading and one for
writing. Incoming messages reach the process through the same `message_loop` as on a server,
or the owner through a session.
"""

from __future__ import annotations

import logging
import ssl
from collections.abc import Callable, Generator
from contextlib import suppress
from functools import partial
from time import monotonic
from typing import Any, Final
from urllib.parse import urlsplit
from weakref import proxy as weak_proxy

import trio
from websockets.exceptions import (
    ConnectionClosed,
    InvalidProxy,
    InvalidStatus,
    InvalidURI,
    TooManyFragments,
)
from websockets.proxy import get_proxy, parse_proxy
from websockets.trio.client import ClientConnection, connect
from websockets.typing import Subprotocol
from websockets.uri import parse_uri

from meshrt.process.core.process import Process
from meshrt.process.core.run_state import per_run
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.spawning import spawn
from meshrt.process.core.suspending import call
from meshrt.process.sockets.connection import format_address
from meshrt.process.sockets.session import Session
from meshrt.system.tracebacks import drop_tracebacks
from meshrt.values import Err, Ok, Variant
from meshrt.values.preemption_marks import preemptible_in_callback
from meshrt.web.client import errors
from meshrt.web.client.instrument import OBSERVERS
from meshrt.web.websocket import rooms, shutdown
from meshrt.web.websocket.backpressure import PEER_TIMEOUT, SLOW_PEER, Backlog, report_slow_peer
from meshrt.web.websocket.connection import PING_INTERVAL, close_reason, message_loop, parameters
from meshrt.web.websocket.connection_ids import HIGH_WATER_MARK, PEERS, encode, enter
from meshrt.web.websocket.frames import (
    LOST,
    MESSAGE,
    CloseFrame,
    Inbox,
    failure,
    fit_reason,
    memory_size,
)
from meshrt.web.websocket.options import Options
from meshrt.web.websocket.owned import open_session, own_closing

# The lazy imports of this module, for `meshrt.cluster.node.preload`.
__mesh_preload__ = ("meshrt.web.client.pool",)

HANDSHAKE: Final = 30.0
"""The timeout for the opening handshake, in seconds."""

_HOLD: Final = "WebSocket connection"

# The connections whose tasks are running, each with the event of its close.
_open: Final[dict[OutboundConnection, trio.Event]] = per_run({})

# `websockets` parses all frames of one read without a checkpoint, and a frame may have 2 bytes.
_READ_SIZE: Final = 4096

# `websockets` logs lost connections. Disable that, because `on_close` already reports them.
_silent: Final = logging.Logger("mesh")
_silent.disabled = True


class OutboundConnection:
    """A connection to a WebSocket server. The process `starter` waits until it is established.

    Attributes:
        number: The connection ID, or 0 before the handshake and after the close.
        inbox: The messages that the connection's process has not taken yet.
        unsent: The number of bytes that wait to be written.
        departing: Whether the program is shutting down, so that no more messages are delivered.
    """

    def __init__(self, starter: Process, callbacks: tuple[Any, ...], options: Options) -> None:
        self.number = 0
        self.options = options
        self.protocol: str | None = None
        self.inbox: Inbox = []
        self._size = 0
        # Exists while reading is paused.
        self._resumed: trio.Event | None = None
        # Whether messages have been read, or left unread, since the last ping.
        self._has_input = False
        # Whether a ping has found the connection closed, so that its close frame must be reached.
        self._is_lost = False
        # Each message is a payload, and whether it is text.
        self._outbox: list[tuple[bytes, bool] | CloseFrame] = []
        self.unsent = 0
        self.backlog = Backlog()
        self.departing = False
        self._failure = LOST
        self._outbox_ready = trio.Event()
        self._is_leaving = self.closed = False
        self._starter = starter
        self._callbacks = callbacks
        self._process: Process | None = None
        self.scope = trio.CancelScope()

    # The Trio tasks.

    async def run(self, url: str) -> None:
        """Connect to `url`, and exchange messages until the connection closes."""
        close_frame: CloseFrame | None = None
        problem = "cancelled"
        try:
            with self.scope:
                async with _connect(url, self.options) as socket, trio.open_nursery() as nursery:
                    self.protocol = socket.subprotocol
                    self.number = enter(self)
                    self._starter.resume(self, Ok(self._begin(url)))
                    nursery.start_soon(self._write, socket)
                    nursery.start_soon(self._ping, socket)
                    close_frame = await self._read(socket)
                    # If an invalid message is followed by a full queue, the reader task of
                    # `websockets` stays paused and would never exit by itself.
                    self.scope.cancel()
        except Exception as error:
            problem = _text_of(error)
            drop_tracebacks(error)
        finally:
            self._is_leaving = self.closed = True
            if self._process is None:
                self._starter.resume(self, Err(problem))
            else:
                self._deliver(close_frame or self._failure)
            # Reference cycles inside `websockets` may keep this frame, and thus the connection.
            del self._callbacks
            self._outbox.clear()
            self.unsent = 0
            self.backlog.clear()
            _open.pop(self).set()
            scheduler.release(_HOLD)

    def _begin(self, url: str) -> object:
        """Start the connection's process, and return the value that identifies the connection."""
        self._process = spawn(_run_callbacks, self, *self._callbacks)
        self._process.label = _label(url)
        return self.number

    async def _ping(self, socket: ClientConnection) -> None:
        # The heartbeat of `websockets` would miss a pong that is behind unread messages.
        with suppress(ConnectionClosed):
            while True:
                await trio.sleep(PING_INTERVAL)
                self._has_input = self._resumed is not None
                pong = await socket.ping(ack_on_close=True)
                with trio.move_on_after(PEER_TIMEOUT):
                    await pong.wait()
                if not pong.is_set() and not self._has_input:
                    self.scope.cancel()
        self._is_lost = True
        self.set_reading(True)

    async def _read(self, socket: ClientConnection) -> CloseFrame:
        try:
            while True:
                message = await socket.recv()
                self._has_input = True
                if not self.number:
                    # The process accepts no more messages. Skip them to reach the close frame.
                    continue
                self._deliver(message)
                del message
                if self._resumed is not None and not self._is_lost:
                    await self._resumed.wait()
        except ConnectionClosed as closed:
            return _closing(closed)

    def _deliver(self, message: str | bytes | CloseFrame) -> None:
        self.inbox.append(message)
        self._size += memory_size(message)
        if self._size > MESSAGE:
            self.set_reading(False)
        if self._process is not None:
            self._process.resume(self, None)

    async def _write(self, socket: ClientConnection) -> None:
        with suppress(ConnectionClosed):
            while await self._write_outbox(socket):
                if not self._outbox:
                    self._outbox_ready = trio.Event()
                    await self._outbox_ready.wait()

    async def _write_outbox(self, socket: ClientConnection) -> bool:
        """Write the queued messages, and return whether the connection stays open."""
        messages, self._outbox = self._outbox, []
        for message in messages:
            if isinstance(message, CloseFrame):
                await socket.aclose(message.code, message.reason)
                return False
            payload, is_text = message
            # `websockets` has no timeout for a server that stops reading during a send.
            timeout = PEER_TIMEOUT * (1 + len(payload) // HIGH_WATER_MARK)
            with trio.move_on_after(timeout) as deadline:
                await socket.send(payload, text=is_text)
            if deadline.cancelled_caught:
                self.drop_slow_peer()
                return False
            self.unsent -= len(payload)
            if not self.unsent:
                self.backlog.clear()
        return True

    # Methods for Mesh processes.

    def send_message(self, message: str | bytes) -> bool:
        """Send a text or binary message, and return whether the connection accepted it."""
        if self._is_leaving:
            return False
        payload = encode(message) if isinstance(message, str) else message
        if not self.unsent:
            self.backlog.since = monotonic()
        self.unsent += len(payload)
        self._outbox.append((payload, isinstance(message, str)))
        self._outbox_ready.set()
        return True

    def set_reading(self, is_reading: bool) -> None:
        """Pause or resume reading."""
        if not is_reading and self._resumed is None:
            self._resumed = trio.Event()
        elif is_reading and self._resumed is not None:
            self._resumed.set()
            self._resumed = None

    @property
    def behind(self) -> int:
        """The number of bytes that wait to be written."""
        return self.unsent

    def drop_slow_peer(self) -> None:
        """Abort the connection because the server reads too slowly or not at all."""
        if not self.scope.cancel_called:
            report_slow_peer(self.number, self._process)
            self._failure = SLOW_PEER
            self.scope.cancel()

    def depart(self) -> None:
        """Stop delivering messages because the program is shutting down."""
        self.departing = True
        self.inbox = shutdown.last(self.inbox)
        if self._process is not None:
            self._process.resume(self, None)

    def leave(self, code: int, reason: str) -> None:
        """Close the connection after the pending messages have been sent."""
        if not self._is_leaving:
            self._is_leaving = True
            self._outbox.append(CloseFrame(code, fit_reason(reason), b""))
            self._outbox_ready.set()

    def take_inbox(self) -> Inbox:
        """Remove and return the contents of the inbox, and resume reading."""
        messages, self.inbox = self.inbox, []
        self._size = 0
        self.set_reading(True)
        return messages

    def end(self, code: int, reason: str) -> None:
        """Unregister the connection, and close it after the pending messages."""
        if self.number:
            del PEERS[self.number]
            rooms.leave_all(self.number)
            self.number = 0
            self.take_inbox()
        self.leave(code, reason)


class OwnedOutboundConnection(OutboundConnection):
    """A connection that is a pid. Its only callback is `wrap`, and `starter` is its owner."""

    _session: Session

    def _begin(self, url: str) -> object:
        self._session = open_session(self, _label(url), *self._callbacks)
        self._process = self._session.socket
        self._session.own(self._starter)
        shutdown.begin(self)
        return self._process

    def _deliver(self, message: str | bytes | CloseFrame) -> None:
        if isinstance(message, CloseFrame):
            self._session.end(message.text)
        else:
            self._session.receive(message)

    def depart(self) -> None:
        """Send `Close` to the owner because the program is shutting down."""
        self._deliver(failure(shutdown.AWAY, ""))

    def disconnect(self, code: int, reason: str) -> None:
        """Close the connection after the pending messages."""
        closing = own_closing(code, reason)
        self._session.end(closing.text)
        self.end(closing.code, closing.reason)

    def release(self) -> None:
        """Let a shutdown continue. Its last step waits for the pending output."""
        shutdown.over(self)


def _label(url: str) -> str:
    """Return the name of a connection's process. It omits the URL's password and query."""
    parsed = parse_uri(url)
    return f"WebSocket to {format_address(parsed.host, parsed.port)}"


def _closing(closed: ConnectionClosed) -> CloseFrame:
    """Return the code and the reason that the program gets for a closed connection."""
    # The server's close frame may already have arrived when an earlier message is rejected.
    if isinstance(closed.__cause__, UnicodeDecodeError):
        return CloseFrame(1007, "invalid UTF-8", b"")
    if isinstance(closed.__cause__, TooManyFragments):
        return CloseFrame(1009, "too many fragments", b"")
    if closed.rcvd is not None:
        # 1005 represents a close frame without a code.
        code = 1000 if closed.rcvd.code == 1005 else int(closed.rcvd.code)
        return CloseFrame(code, closed.rcvd.reason, b"")
    if closed.sent is not None and closed.sent.code in (1002, 1007, 1009):
        return CloseFrame(int(closed.sent.code), closed.sent.reason, b"")
    return LOST


def _check_url(url: str) -> None:
    """Reject an invalid URL or proxy before `websockets` quotes its password in an error."""
    try:
        if len(url) > errors.MAX_URL or len(urlsplit(url).hostname or "") > errors.MAX_HOST:
            raise InvalidURI(url, "too long")
        parsed = parse_uri(url)
    except (InvalidURI, ValueError):
        raise errors.RequestError(errors.invalid_url(url)) from None
    try:
        if proxy := get_proxy(parsed):
            parse_proxy(proxy)
    except (InvalidProxy, ValueError):
        raise errors.RequestError(errors.INVALID_PROXY) from None


def _create_connection(nursery: trio.Nursery, stream: Any, *rest: Any, **options: Any) -> Any:
    # A bound method would form a reference cycle with the stream.
    stream.receive_some = partial(type(stream).receive_some, weak_proxy(stream), _READ_SIZE)
    return ClientConnection(nursery, stream, *rest, **options)


def _connect(url: str, options: Options) -> connect:
    _check_url(url)
    context: ssl.SSLContext | None = None
    if url[:4].lower() == "wss:":
        from meshrt.web.client.pool import shared_tls_context

        context = shared_tls_context()
    return connect(
        url,
        ssl=context,
        subprotocols=[Subprotocol(name) for name in options.protocols] or None,
        create_connection=_create_connection,  # type: ignore[arg-type]
        # Without compression, the declared length of a frame is its real size.
        compression=None,
        user_agent_header="Mesh",
        open_timeout=HANDSHAKE,
        ping_interval=None,
        close_timeout=PEER_TIMEOUT,
        max_size=MESSAGE,
        logger=_silent,
    )


def _text_of(error: Exception) -> str:
    if isinstance(error, InvalidURI):
        return errors.invalid_url(error.uri)
    if isinstance(error, InvalidStatus):
        return f"http status: {error.response.status_code}"
    return errors.text_of(error)


def start(me: Process, url: str, link: OutboundConnection) -> Generator[Any, Any, Variant]:
    """Connect `link` to a server. Return `Ok(socket or connection ID)` or `Err(message)`."""
    for observer in OBSERVERS:
        observer.stream_requested()
    # The task releases this. Until it starts, the program would seem to have finished.
    scheduler.hold(_HOLD)
    _open[link] = trio.Event()
    if _wait_until_closed not in scheduler.shutdown_hooks:
        scheduler.at_shutdown(_wait_until_closed)
    scheduler.nursery.start_soon(link.run, url)
    me.awaiting = link
    try:
        outcome: Variant = yield
    except BaseException:
        link.scope.cancel()
        raise
    return outcome


async def _wait_until_closed() -> None:
    """Let the connections write their last messages, also after `exit`."""
    while _open:
        await next(iter(_open.values())).wait()


@preemptible_in_callback
def _run_callbacks(
    me: Process,
    link: OutboundConnection,
    on_message: Callable[..., Any],
    on_close: Callable[..., Any],
) -> Generator[Any, Any, None]:
    number = link.number
    shutdown.begin(link)
    try:
        close_frame = yield from message_loop(me, link, number, on_message, link.options)
        link.end(close_frame.code, close_frame.reason)
        if parameters(on_close) == 1:
            yield from call(me, on_close, number)
        else:
            yield from call(me, on_close, number, close_frame.code, close_frame.reason)
    except BaseException as end:
        link.end(*close_reason(end))
        raise
    finally:
        shutdown.over(link)
