"""The WebSocket client, for `Ws.connect` and `WsClient`.

The `websockets` package implements the protocol, with one Trio task for reading and one for
writing. `ClientLink` runs these tasks. For `Ws.connect`, its subclass is the transport of a
`meshrt.process.sockets.session`, which has the rules for the owner. `polled` is for `WsClient`.
"""

import logging
import ssl
import struct
from abc import ABC, abstractmethod
from collections.abc import Callable, Generator
from contextlib import suppress
from functools import partial
from math import inf
from typing import Any, Final, NamedTuple, override
from urllib.parse import urlsplit
from urllib.request import getproxies
from weakref import proxy as weak_proxy

import trio
from websockets.exceptions import (
    ConnectionClosed,
    InvalidProxy,
    InvalidStatus,
    InvalidURI,
    TooManyFragments,
)
from websockets.proxy import parse_proxy
from websockets.trio.client import ClientConnection, connect
from websockets.typing import Subprotocol
from websockets.uri import parse_uri

from meshrt.process.core.key_role import key_role
from meshrt.process.core.process import Process
from meshrt.process.core.run_state import per_run
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.unique_ids import new_id
from meshrt.process.sockets.connection import format_address, reset_on_close
from meshrt.process.sockets.progress import read_traffic, time_left
from meshrt.process.sockets.session import Session
from meshrt.system.tracebacks import drop_tracebacks
from meshrt.values import Err, Ok, Variant
from meshrt.web.client import errors
from meshrt.web.client.instrument import OBSERVERS
from meshrt.web.client.proxies import proxy_for
from meshrt.web.websocket import shutdown
from meshrt.web.websocket.backpressure import PEER_TIMEOUT, SLOW_PEER, report_slow_peer
from meshrt.web.websocket.connection import PING_INTERVAL
from meshrt.web.websocket.connection_ids import HIGH_WATER_MARK, encode
from meshrt.web.websocket.frames import LOST, CloseFrame, failure, fit_reason
from meshrt.web.websocket.options import Options
from meshrt.web.websocket.owned import open_session, own_closing
lazy from meshrt.web.client.pool import proxy_tls_context, shared_tls_context

# The lazy imports of this module, for `meshrt.cluster.node.preload`.
__mesh_preload__ = ("meshrt.web.client.pool",)

HANDSHAKE: Final = 30.0
"""The time for `Ws.connect` to connect and finish its handshake.

Limit (web, seconds): It returns an `Err` that starts with `TIMEOUT: `.
"""

HOLD: Final = "WebSocket connection"
"""The reason for which a connection keeps the program alive."""

# The connections whose tasks are running, each with the event of its close.
_open: Final[dict[ClientLink, trio.Event]] = per_run({})

# `websockets` parses all frames of one read without a checkpoint, and a frame may have 2 bytes.
_READ_SIZE: Final = 4096

# The header of a message in the outbox: whether it is text, and its length.
_HEADER: Final = struct.Struct("=?Q")

# The seconds between two checks of whether the kernel has sent the last messages.
_POLL_INTERVAL: Final = 0.05

# `websockets` logs lost connections. Disable that, because the owner already gets `Close`.
_silent: Final = logging.Logger("mesh")
_silent.disabled = True


class Timeouts(NamedTuple):
    """The seconds for the opening handshake, between a pong and the next ping, and for a pong."""

    handshake: float
    ping_interval: float
    pong: float


class ClientLink(ABC):
    """A connection to a WebSocket server. The process `caller` waits until it is established.

    Attributes:
        unsent: The number of bytes that wait to be written.
        has_input: Whether any bytes have been read, or left unread, since the last ping.
    """

    def __init__(self, caller: Process, options: Options, timeouts: Timeouts) -> None:
        self.options = options
        self.timeouts = timeouts
        self.protocol: str | None = None
        # Exists while reading is paused.
        self._resumed: trio.Event | None = None
        self.has_input = False
        # Whether a ping has found the connection closed, so that its close frame must be reached.
        self._is_lost = False
        # A list of short messages would take many times the bytes that `unsent` counts.
        self._outbox = bytearray()
        self._last_frame: CloseFrame | None = None
        self.unsent = 0
        # The time on Trio's clock at which the current write times out.
        self._write_due = inf
        # The TCP socket, once the handshake is complete.
        self._stream: Any = None
        # The cause of a close without the server's close frame.
        self._failure = LOST
        self._outbox_ready = trio.Event()
        self._is_leaving = self.closed = False
        self._caller = caller
        # The connection's number and process in the log.
        self._number = new_id()
        self._process = caller
        self._is_established = False
        # `start` takes the hold.
        self._has_hold = True
        self.scope = trio.CancelScope()

    # Events for subclasses.

    @abstractmethod
    def _on_open(self, url: str) -> object:
        """Handle the completed handshake, and return the value for the caller."""

    @abstractmethod
    def _on_message(self, message: str | bytes) -> None:
        """Handle a text or binary message."""

    @abstractmethod
    def _on_close(self, received: CloseFrame | None) -> None:
        """Handle the server's close frame, or else `_failure`, on an established connection."""

    def _on_written(self) -> None:  # noqa: B027 - optional
        """Handle a decrease of `unsent`."""

    def _on_silence(self) -> None:
        """Handle a ping without an answer."""
        self.abort()

    def on_program_exit(self) -> None:  # noqa: B027 - optional
        """Begin to close, if the exit of all processes has not had that effect."""

    def _release_hold(self) -> None:
        if self._has_hold:
            self._has_hold = False
            scheduler.release(HOLD)

    # The Trio tasks.

    async def run(self, url: str) -> None:
        """Connect to `url`, and exchange messages until the connection closes."""
        close_frame: CloseFrame | None = None
        problem = "cancelled"
        try:
            with self.scope:
                async with _connect(url, self) as socket, trio.open_nursery() as nursery:
                    self.protocol = socket.subprotocol
                    self._stream = _tcp_socket(socket.stream)
                    self._caller.resume(self, Ok(self._on_open(url)))
                    self._is_established = True
                    nursery.start_soon(self._write, socket)
                    nursery.start_soon(self._time_writes)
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
            if self._is_established:
                self._on_close(close_frame)
            else:
                self._caller.resume(self, Err(problem))
            # Reference cycles inside `websockets` may keep this frame, and thus the connection.
            self._stream = None
            self._outbox.clear()
            self.unsent = 0
            _open.pop(self).set()
            self._release_hold()

    async def _ping(self, socket: ClientConnection) -> None:
        # The heartbeat of `websockets` would miss a pong that is behind unread messages.
        with suppress(ConnectionClosed):
            while True:
                await trio.sleep(self.timeouts.ping_interval)
                self.has_input = self._resumed is not None
                pong = await socket.ping(ack_on_close=True)
                await self._await_pong(pong)
        self._is_lost = True
        self.set_reading(True)

    async def _await_pong(self, pong: trio.Event) -> None:
        """Abort the connection unless input arrives, or the output before the ping still flows."""
        traffic, seconds = read_traffic(self._stream), self.timeouts.pong
        while seconds > 0:
            with trio.move_on_after(seconds):
                await pong.wait()
            if pong.is_set() or self.has_input:
                return
            before, traffic = traffic, read_traffic(self._stream)
            seconds = time_left(before, traffic, self.timeouts.pong, counts_input=True)
        self._on_silence()

    async def _time_writes(self) -> None:
        """Drop a server that stops reading, for which `websockets` has no timeout."""
        traffic = read_traffic(self._stream)
        while True:
            await trio.sleep_until(min(self._write_due, trio.current_time() + PEER_TIMEOUT))
            if (now := trio.current_time()) >= self._write_due:
                before, traffic = traffic, read_traffic(self._stream)
                seconds = time_left(before, traffic, PEER_TIMEOUT, counts_input=True)
                if seconds <= 0:
                    self.drop_slow_peer()
                    return
                self._write_due = now + seconds

    async def _read(self, socket: ClientConnection) -> CloseFrame | None:
        """Read all messages. Return the server's close frame, or set `_failure`."""
        try:
            while True:
                message = await socket.recv()
                self.has_input = True
                self._on_message(message)
                del message
                if self._resumed is not None and not self._is_lost:
                    await self._resumed.wait()
        except ConnectionClosed as closed:
            if (violation := _violation(closed)) is not None:
                self._failure = violation
            elif closed.rcvd is not None:
                # 1005 represents a close frame without a code.
                code = 1000 if closed.rcvd.code == 1005 else int(closed.rcvd.code)
                return CloseFrame(code, closed.rcvd.reason, b"")
            return None

    async def _write(self, socket: ClientConnection) -> None:
        with suppress(ConnectionClosed):
            while self._outbox or self._last_frame is None:
                if self._outbox:
                    await self._write_message(socket)
                else:
                    self._outbox_ready = trio.Event()
                    await self._outbox_ready.wait()
            # The timeout of the closing handshake must not include the upload.
            self._write_due = trio.current_time() + PEER_TIMEOUT
            while read_traffic(self._stream).waiting:
                await trio.sleep(_POLL_INTERVAL)
            self._write_due = inf
            await socket.aclose(self._last_frame.code, self._last_frame.reason)

    async def _write_message(self, socket: ClientConnection) -> None:
        """Write the first message of the outbox."""
        is_text, size = _HEADER.unpack_from(self._outbox)
        end = _HEADER.size + size
        payload = self._outbox[_HEADER.size : end]
        del self._outbox[:end]
        # A large message gets more time, because not every kernel reveals progress.
        self._write_due = trio.current_time() + PEER_TIMEOUT * (1 + size // HIGH_WATER_MARK)
        try:
            await socket.send(payload, text=is_text)
        finally:
            self._write_due = inf
        self.unsent -= end
        self._on_written()

    # Methods for the program's side.

    def send_message(self, message: str | bytes) -> bool:
        """Send a text or binary message, and return whether the connection accepted it."""
        if self._is_leaving:
            return False
        payload = encode(message) if isinstance(message, str) else message
        self.unsent += _HEADER.size + len(payload)
        self._outbox += _HEADER.pack(isinstance(message, str), len(payload))
        self._outbox += payload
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
            report_slow_peer(self._number, self._process)
            self._failure = SLOW_PEER
            self.abort()

    def abort(self) -> None:
        """Reset the connection."""
        reset_on_close(self._stream)
        self.scope.cancel()

    def leave(self, code: int, reason: str) -> None:
        """Close the connection after the pending messages have been sent."""
        if not self._is_leaving:
            self._is_leaving = True
            self._last_frame = CloseFrame(code, fit_reason(reason), b"")
            self._outbox_ready.set()


class OutboundConnection(ClientLink):
    """A connection that is the transport of a session, whose owner is the process `owner`."""

    def __init__(self, owner: Process, wrap: Callable[..., Any], options: Options) -> None:
        super().__init__(owner, options, Timeouts(HANDSHAKE, PING_INTERVAL, PEER_TIMEOUT))
        self._wrap = wrap
        # Exists once the handshake is complete.
        self._session: Session | None = None

    @override
    async def run(self, url: str) -> None:
        try:
            await super().run(url)
        finally:
            # Reference cycles inside `websockets` may keep the connection.
            del self._wrap

    @override
    def _on_open(self, url: str) -> Process:
        self._session = open_session(self, _label(url), self._wrap)
        self._session.own(self._caller)
        self._process = self._session.socket
        shutdown.begin(self)
        return self._process

    @override
    def _on_message(self, message: str | bytes) -> None:
        assert self._session is not None
        self._session.receive(message)

    @override
    def _on_close(self, received: CloseFrame | None) -> None:
        assert self._session is not None
        self._session.end((received or self._failure).text)

    def depart(self) -> None:
        """Send `Close` to the owner because the program is shutting down."""
        assert self._session is not None
        # A key closes its sockets when it moves, so that it can connect again on the next node.
        if (key := key_role(self._caller)) is None or not key.can_move:
            self._session.end(failure(shutdown.AWAY, "").text)

    def disconnect(self, code: int, reason: str) -> None:
        """Close the connection after the pending messages."""
        assert self._session is not None
        closing = own_closing(code, reason)
        self._session.end(closing.text)
        # The session discards further messages, which may precede the server's close frame.
        self.set_reading(True)
        self.leave(closing.code, closing.reason)

    def release(self) -> None:
        """Let a shutdown continue. Its last step waits for the pending output."""
        shutdown.over(self)


def _label(url: str) -> str:
    """Return the name of a connection's process. It omits the URL's password and query."""
    parsed = parse_uri(url)
    return f"WebSocket to {format_address(parsed.host, parsed.port)}"


def _tcp_socket(stream: Any) -> Any:
    """Return the socket below any layers of TLS."""
    while isinstance(stream, trio.SSLStream):
        stream = stream.transport_stream
    return stream.socket


def _violation(closed: ConnectionClosed) -> CloseFrame | None:
    """Return the code and the reason if the client has rejected the server's input."""
    # The server's close frame may already have arrived when an earlier message is rejected.
    if isinstance(closed.__cause__, UnicodeDecodeError):
        return CloseFrame(1007, "invalid UTF-8", b"")
    if isinstance(closed.__cause__, TooManyFragments):
        return CloseFrame(1009, "too many fragments", b"")
    if closed.rcvd is None and closed.sent is not None and closed.sent.code in (1002, 1007, 1009):
        return CloseFrame(int(closed.sent.code), closed.sent.reason, b"")
    return None


def _check_url(url: str) -> None:
    """Reject an invalid URL before `websockets` quotes its password in an error."""
    try:
        if len(url) > errors.MAX_URL or len(urlsplit(url).hostname or "") > errors.MAX_HOST:
            raise InvalidURI(url, "too long")
        parse_uri(url)
    except InvalidURI, ValueError:
        raise errors.RequestError(errors.invalid_url(url)) from None


class _ProxiedConnect(connect):
    """A handshake that chooses its proxy as the HTTP client does, also after a redirect."""

    async def open_tcp_stream(self) -> trio.abc.Stream:
        uri = self.ws_uri
        proxy = proxy_for(getproxies(), "wss" if uri.secure else "ws", uri.host, uri.port)
        try:
            if proxy is not None:
                parse_proxy(proxy)
        except InvalidProxy, ValueError:
            # The exception quotes the password.
            raise errors.RequestError(errors.INVALID_PROXY) from None
        self.proxy, self.proxy_ssl = proxy, proxy_tls_context(proxy)
        return await super().open_tcp_stream()


async def _receive(link: ClientLink, receive_some: Callable[..., Any]) -> Any:
    data = await receive_some(_READ_SIZE)
    link.has_input = True
    return data


def _create_connection(
    link: ClientLink, nursery: trio.Nursery, stream: Any, *rest: Any, **options: Any
) -> Any:
    # A bound method would form a reference cycle with the stream.
    receive_some = partial(type(stream).receive_some, weak_proxy(stream))
    stream.receive_some = partial(_receive, link, receive_some)
    return ClientConnection(nursery, stream, *rest, **options)


def _connect(url: str, link: ClientLink) -> connect:
    _check_url(url)
    options = link.options
    context: ssl.SSLContext | None = None
    if url[:4].lower() == "wss:":
        context = shared_tls_context()
    return _ProxiedConnect(
        url,
        ssl=context,
        subprotocols=[Subprotocol(name) for name in options.protocols] or None,
        create_connection=partial(_create_connection, weak_proxy(link)),  # type: ignore[arg-type]
        # Without compression, the declared length of a frame is its real size.
        compression=None,
        user_agent_header="Mesh",
        open_timeout=link.timeouts.handshake,
        ping_interval=None,
        close_timeout=PEER_TIMEOUT,
        max_size=options.max_message_size,
        # This queue counts frames of any size, and precedes the window of the session.
        max_queue=1,
        logger=_silent,
    )


def _text_of(error: Exception) -> str:
    if isinstance(error, InvalidURI):
        return errors.invalid_url(error.uri)
    if isinstance(error, InvalidStatus):
        return f"http status: {error.response.status_code}"
    return errors.text_of(error)


def start(me: Process, url: str, link: ClientLink) -> Generator[Any, Any, Variant]:
    """Connect `link` to a server. Return `Ok` with the socket or the handle, or `Err(message)`."""
    for observer in OBSERVERS:
        observer.stream_requested()
    # The task releases this. Until it starts, the program would seem to have finished.
    scheduler.hold(HOLD)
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
    for link in _open:
        link.on_program_exit()
    while _open:
        await next(iter(_open.values())).wait()
