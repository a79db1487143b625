"""HTTP server connections, and the process that handles the requests of each.

The process is spawned when the first complete request arrives, so an idle client costs only a
socket and a small object. The process handles requests sequentially and waits between them.

Each handler has its own message type. After one has used `self()`, a late message could reach the
next handler, so the process exits and the next request starts another.
"""

import types
from collections.abc import Callable, Generator
from time import monotonic
from typing import Any, Final

lazy import trio

from meshrt.process.cluster_functions import DECLARED
from meshrt.process.core.process import Process
from meshrt.process.core.reason import SHUTDOWN
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.spawning import spawn
from meshrt.process.core.suspending import Suspending
from meshrt.process.sockets.connection import CHUNK, STALLED, Connection
from meshrt.process.sockets.reactor import NEVER, READ
from meshrt.system import log
from meshrt.system.descriptors import connection_limit
from meshrt.system.settings import HTTP_IDLE_MS
from meshrt.values.preemption_marks import preemptible_in_callback
from meshrt.web.http.body_parser import Body, Chunked, FixedLengthBody
from meshrt.web.http.request_parser import BODY, CHUNKED, Head, HttpError, PartialHead, Request
from meshrt.web.http.response import Deferred, Response, WrongResponse
from meshrt.web.http.response_writer import failure_response, plain, protocol_error_response, render
lazy from meshrt.process.sockets.reactor import Reactor
lazy from meshrt.web.http.request_parser import RequestParser

IDLE: Final = 30.0
"""The idle time of an HTTP connection before its first byte, or while the servers have 90 % of the
connections that `ulimit -n` allows them.

Limit (web, seconds): The server closes the connection. At other times, `MESH_HTTP_IDLE_MS` applies.

A long timeout thus does not keep new clients waiting.
"""

# The share of the connection limit from which `IDLE` applies, and the seconds between two checks.
_CROWDED: Final = 0.9
_CROWD_INTERVAL: Final = 5.0

REQUEST_TIMEOUT: Final = 60.0
"""The time to receive the headers of an HTTP request, and again its body.

Limit (web, seconds): The server responds with 408. A body gets more time while it arrives at the
minimum rate of an upload.

The time starts with the first byte. The rate is `MIN_INPUT_RATE`.
"""

_NEXT_WRITE: Final = 5.0
"""The time for which a streaming response may write nothing once its client has closed its side of
the connection.

Limit (web, seconds): The server resets the connection, and stops the handler.
"""

# The number of pipelined requests that are handled before yielding to other processes.
_PIPELINE_BATCH: Final = 32

_GENERATOR: Final = types.GeneratorType

# Values of `Process.awaiting`: the process waits for the output to be flushed, or for more of a
# request body.
_SENT = sentinel("_SENT")
_MORE = sentinel("_MORE")

ON_HEAD: Final[list[Callable[[Connection, Head], None]]] = []
"""Hooks that see the head of each request, once it has been parsed and routed."""


class Server:
    """The state that the connections of a server share.

    Attributes:
        secure: Whether the server uses TLS.
        idle_timeout: The seconds for which a connection may be idle between two requests.
        short_idle_timeout: The smaller of that and `IDLE`.
        on_rejection: A callback that receives the status of a request that reaches no handler.
        all_closed: None until the server drains. Set when the last connection has closed.
        pipeline_deadline: The monotonic time at which a draining server stops handling pipelined
            requests.
    """

    __slots__ = (
        "all_closed",
        "connections",
        "idle_timeout",
        "on_rejection",
        "parser",
        "pipeline_deadline",
        "reactor",
        "secure",
        "short_idle_timeout",
    )

    def __init__(self, reactor: Reactor, parser: RequestParser, secure: bool = False) -> None:
        self.reactor = reactor
        self.parser = parser
        self.secure = secure
        self.idle_timeout = HTTP_IDLE_MS.seconds()
        self.short_idle_timeout = min(IDLE, self.idle_timeout)
        self.on_rejection: Callable[[int], object] | None = None
        self.connections: dict[HttpConnection, None] = {}
        self.all_closed: trio.Event | None = None
        self.pipeline_deadline = NEVER


class HttpConnection(Connection):
    """The server's side of an HTTP connection.

    Attributes:
        process: The process that handles the requests, or None until a request needs one.
        streaming: Whether a streamed response, which may last indefinitely, is being written.
        is_endless: Whether that response never finishes, so that a shutdown need not wait for it.
    """

    __slots__ = (
        *("_body", "_expected", "_flushers", "_idle_since", "_partial", "_request"),
        *("is_endless", "process", "server", "streaming"),
    )

    process: Process | None
    _request: Request | None
    _body: Body | None
    _partial: PartialHead | None

    def __init__(self, server: Server, stream: Any) -> None:
        super().__init__(server.reactor, stream, server.short_idle_timeout)
        self.server = server
        self.process = None
        self._request = None
        self._body = None
        self._partial = None
        # Whether the client waits for `100 Continue`.
        self._expected = False
        # The monotonic time at which the last response was sent.
        self._idle_since = -NEVER
        self.streaming = self.is_endless = False
        # The processes in `wait_flushed`. Any process can call the `write` function of a stream.
        self._flushers: tuple[Process, ...] = ()
        server.connections[self] = None
        # The request has usually arrived already, so read without waiting for an event.
        self.ready(1)

    # Reactor callbacks.

    def on_data(self) -> None:
        """Parse new input, and pass a complete request to the process."""
        process = self.process
        if process is not None and (awaiting := process.awaiting) is not self:
            if awaiting is _MORE:
                process.resume(_MORE, None)
            elif len(self.buffer) >= CHUNK:
                self.watch(False)
            return
        try:
            request = self._next()
        except HttpError as rejection:
            self._reject(rejection.status)
            return
        if request is None:
            return
        self.due = NEVER
        if process is None:
            self.start_process(request)
        else:
            process.resume(self, request)

    def start_process(self, request: Request) -> None:
        """Start a process that handles `request` and the following requests."""
        self.process = spawn(handle_requests, self, request)
        self.process.label = self.label("HTTP")

    def on_eof(self) -> None:
        """Handle EOF from the client.

        A client that half-closes the connection still receives its pending responses. Only a write
        reveals whether it has disconnected instead, so a streamed response must write soon.
        """
        process = self.process
        if process is None or process.awaiting is self or self.is_endless:
            self.close()
        else:
            if self.streaming and not self.unsent:
                self.due = monotonic() + _NEXT_WRITE
            process.resume(_MORE, None)

    def on_flushed(self) -> None:
        """Resume the processes that wait for the output to be flushed."""
        for process in self._flushers:
            process.resume(_SENT, None)

    def overdue(self, now: float) -> None:
        """Handle a timeout: respond with 408 to a partial request, and otherwise close."""
        if (self.unsent or self._request is not None) and self.postpone(now):
            return
        if self.unsent:
            self.drop_slow_peer()
        elif self.streaming:
            self.reset()
        elif self._request is None and not self.buffer:
            self._close_unless_kept_alive(now)
        elif self.is_handling:
            # The handler of the upload reports the status.
            self.refuse(408)
        else:
            self._reject(408)

    def _close_unless_kept_alive(self, now: float) -> None:
        deadline = self._idle_since + self.server.idle_timeout
        is_crowded = len(self._reactor.descriptors()) >= _CROWDED * connection_limit()
        if now >= deadline or is_crowded or self.finishing:
            self.close()
        else:
            self.due = min(deadline, now + _CROWD_INTERVAL)

    def on_closed(self) -> None:
        """Unregister the closed connection and wake its process."""
        self._forget()
        self._release()
        if self.streaming and self.process is not None:
            # The streaming handler could otherwise stay blocked indefinitely.
            self.process.interrupt(SHUTDOWN)

    @property
    def address(self) -> str:
        """The client's IP address, or "" if the client has disconnected."""
        try:
            address: str = self.socket.getpeername()[0]
        except OSError:
            return ""
        return address.removeprefix("::ffff:")

    @property
    def body_left(self) -> bool:
        """Whether part of the request body is still unread."""
        return self._request is not None

    @property
    def is_handling(self) -> bool:
        """Whether the connection's process is handling a request or writing its response."""
        process = self.process
        return process is not None and process.alive and process.awaiting is not self

    @property
    def idle(self) -> bool:
        """Whether no request is being received, handled or responded to."""
        busy = self.process is not None and self.process.awaiting is not self
        return not (busy or self.buffer or self._request or self.unsent)

    def detach(self) -> Any:
        """Remove the connection from the server and the reactor, and return its open socket."""
        self._forget()
        return super().detach()

    def _forget(self) -> None:
        server = self.server
        server.connections.pop(self, None)
        if server.all_closed is not None and not server.connections:
            server.all_closed.set()

    def refuse(self, status: int) -> None:
        """Send an error response and close the connection, unless it is already closing."""
        if self.finishing:
            return
        self.send(protocol_error_response(status))
        self._request = None
        self._release()
        self.finish()

    def _reject(self, status: int) -> None:
        """Refuse a request that has not reached its handler, and report the status."""
        if self.server.on_rejection is not None and not self.finishing:
            self.server.on_rejection(status)
        self.refuse(status)

    def _release(self) -> None:
        """Resume the process if it is waiting for any event on this connection."""
        process = self.process
        if process is not None:
            process.resume(self, None)
            process.resume(_MORE, None)
        if self._flushers:
            self.on_flushed()

    # Request parsing.

    def _next(self) -> Request | None:
        """Return the next request, or None if it is incomplete. Raises `HttpError`.

        The request includes its body, unless the route is an upload, which reads it incrementally.
        """
        request = self._request
        if request is None:
            if not self.buffer:
                return None
            if self._partial is not None:
                self.buffer, is_due = self._partial.add(self.buffer)
                if not is_due:
                    return None
            parsed_head = self.server.parser.read(self.buffer)
            if parsed_head is None:
                if self._partial is None:
                    self._partial = PartialHead()
                    self.due = monotonic() + REQUEST_TIMEOUT
                return None
            self._partial = None
            head, end = parsed_head
            if ON_HEAD:
                for hook in ON_HEAD:
                    hook(self, head)
            request = Request(head, self, self.server.secure)
            length = head.length
            if not length:
                self.buffer = self.buffer[end:]
                return request
            if length > 0 and len(self.buffer) >= end + length and not head.upload:
                # Fast path: the whole body is already in the buffer.
                request.body = self.buffer[end : end + length]
                self.buffer = self.buffer[end + length :]
                return request
            self.buffer = self.buffer[end:]
            self._request = request
            self._expected = head.expects
            if length == CHUNKED:
                self._body = Chunked(head.upload or BODY)
            else:
                self._body = FixedLengthBody(length)
            if head.upload:
                return request
            self.due = monotonic() + REQUEST_TIMEOUT
            self._send_continue()
        assert self._body is not None
        self.buffer = self.buffer[self._body.take(self.buffer) :]
        if not self._body.is_complete:
            return None
        request.body = self._body.drain()
        self._request = self._body = None
        return request

    def _send_continue(self) -> None:
        """Send `100 Continue` if the client is waiting for it."""
        if self._expected and not self.buffer:
            self.send(b"HTTP/1.1 100 Continue\r\n\r\n")
        self._expected = False

    def piece(self, me: Process) -> Generator[Any, Any, bytes]:
        """Return the next chunk of an upload's body, or `b""` at its end.

        Raises `HttpError` if the body is invalid, or if the client disconnects or times out.
        """
        while self._request is not None:
            assert self._body is not None
            self._send_continue()
            self.buffer = self.buffer[self._body.take(self.buffer) :]
            data = self._body.drain()
            if self._body.is_complete:
                self._request = self._body = None
            if data:
                return data
            if self._request is not None:
                if self.at_eof or self.closed:
                    raise HttpError(400)
                self.due = monotonic() + REQUEST_TIMEOUT
                self.watch(True)
                me.awaiting = _MORE
                yield
                self.due = NEVER
                if self.finishing:
                    raise HttpError(408)
        return b""

    # Methods for the connection's process.

    def respond(self, request: Request, response: Any) -> None:
        """Send the response to `request`, or status 500 if the response is invalid."""
        try:
            self.send(render(response, request))
        except WrongResponse as wrong:
            self.respond_wrong(request, wrong)

    def respond_wrong(self, request: Request, wrong: WrongResponse) -> None:
        """Log an invalid response from the program, and send status 500 instead."""
        log.report("error", "mesh.http", f"invalid HTTP response: {wrong}", prefix=log.PREFIX)
        self.send(render(plain(500), request))

    def wait_flushed(self, me: Process) -> Generator[Any, Any]:
        """Wait until the output is flushed or the connection is closed."""
        self._flushers += (me,)
        try:
            while self.unsent:
                self.due = monotonic() + STALLED
                me.awaiting = _SENT
                yield
        finally:
            self._flushers = tuple(process for process in self._flushers if process is not me)
        self.due = NEVER

    def continues_pipeline(self) -> bool:
        """Return whether another request has arrived that a draining server will handle."""
        if monotonic() >= self.server.pipeline_deadline:
            return False
        if not self.buffer:
            self.watch(True)
            self.ready(READ)
        # Some clients send an empty line after a body.
        return bool(self.buffer.strip(b"\r\n"))

    def next_request(self) -> Request | None:
        """Return the next request if it is already buffered. Otherwise resume reading."""
        if self.buffer or self._request is not None:
            try:
                request = self._next()
            except HttpError as rejection:
                self._reject(rejection.status)
                return None
            if request is not None:
                return request
        if self.at_eof:
            self.close()
        else:
            if self._partial is None and self._request is None:
                self._idle_since = now = monotonic()
                self.due = now + self.server.short_idle_timeout
            if self._events != READ:
                self.watch(True)
        return None


@preemptible_in_callback
def handle_requests(
    me: Process, connection: HttpConnection, request: Request | None
) -> Generator[Any, Any]:
    """Run the process of a connection: handle `request` and all subsequent requests."""
    ahead = 0
    me.is_exposed = False
    server = connection.server
    try:
        while True:
            if request is None:
                return
            handler = request.head.handler
            try:
                if handler.__class__ is Suspending:
                    response = handler.generator(me, request)
                    if response.__class__ is _GENERATOR:
                        response = yield from response
                else:
                    response = handler(request)
            except HttpError as rejection:
                DECLARED.handler_panicked()
                request.report_status(rejection.status)
                connection.refuse(rejection.status)
                return
            except Exception as failure:
                response = failure_response(failure, request)
            if connection.body_left or (
                server.all_closed is not None and not connection.continues_pipeline()
            ):
                request.closing = True
            if response.__class__ is Response:
                connection.respond(request, response)
            elif isinstance(response, Deferred):
                try:
                    if (yield from response.follow(me, connection, request)):
                        return
                except WrongResponse as wrong:
                    connection.respond_wrong(request, wrong)
            else:
                connection.respond(request, response)
            if DECLARED.is_used:
                DECLARED.handler_returned()
            if connection.unsent:
                yield from connection.wait_flushed(me)
            if request.closing:
                # During a drain, the client did not expect the close and may still be sending.
                connection.finish(lingering=connection.expecting or server.all_closed is not None)
                return
            next_request = connection.next_request()
            if me.is_exposed:
                connection.process = None
                if next_request is not None:
                    connection.start_process(next_request)
                return
            if next_request is not None:
                ahead += 1
                if ahead % _PIPELINE_BATCH == 0:
                    yield me.yield_turn()
            else:
                if connection.closed:
                    return
                me.awaiting = connection
                # An idle connection must not keep its last exchange.
                request = response = None
                next_request = yield
            request = next_request
    except BaseException:
        # The process was terminated, possibly in the middle of a request.
        if connection.idle:
            connection.close()
        else:
            status = 503 if scheduler.exiting else 500
            if request is not None:
                request.report_status(status)
            connection.refuse(status)
        raise
