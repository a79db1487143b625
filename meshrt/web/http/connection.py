"""A client's connection, and the process that answers its requests.

The process begins with the first whole request, not with the connection: a client that says nothing
costs a socket and a small object. It answers one request after the other and waits in between.
"""

from __future__ import annotations

import types
from collections.abc import Generator
from time import monotonic
from typing import TYPE_CHECKING, Any, Final

import trio

from meshrt.process.core.process import Process
from meshrt.process.core.reason import SHUTDOWN
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.spawning import spawn
from meshrt.process.core.suspending import Suspending
from meshrt.sockets.connection import CHUNK, STALLED, Connection
from meshrt.sockets.reactor import NEVER, READ
from meshrt.system.stdio import write_error
from meshrt.values.preemption_marks import preemptible_in_callback
from meshrt.web.http.body_parser import Body, Chunked, FixedLengthBody
from meshrt.web.http.request_parser import BODY, CHUNKED, HttpError, Request
from meshrt.web.http.response import Deferred, Response, WrongResponse
from meshrt.web.http.response_writer import failure_response, plain, protocol_error_response, render

if TYPE_CHECKING:
    from meshrt.sockets.reactor import Reactor
    from meshrt.web.http.request_parser import RequestParser

IDLE: Final = 30.0
"""Seconds that a client may be silent before its first byte, or between two requests."""

WHOLE: Final = 60.0
"""Seconds that a head may take from its first byte, and the rest of a body, however steadily they
trickle."""

# How many requests that were sent ahead are answered before others have a turn.
_IN_A_ROW: Final = 32

_GENERATOR: Final = types.GeneratorType

# What a process waits for whose answer has not been sent, or which wants more of a body.
_SENT: Final = object()
_MORE: Final = object()


class Server:
    """The state that the connections of a server share.

    Attributes:
        secure: Whether the server uses TLS.
        ended: None while the server accepts connections. Set when the last one has closed.
    """

    __slots__ = ("connections", "ended", "parser", "reactor", "secure")

    def __init__(self, reactor: Reactor, parser: RequestParser, secure: bool = False) -> None:
        self.reactor = reactor
        self.parser = parser
        self.secure = secure
        self.connections: set[HttpConnection] = set()
        self.ended: trio.Event | None = None

    async def finish(self) -> None:
        """Answer the requests that are under way, and no others."""
        self.ended = trio.Event()
        for connection in list(self.connections):
            if connection.idle or connection.streaming:
                connection.close()
        if self.connections:
            await self.ended.wait()


class HttpConnection(Connection):
    """A client that speaks HTTP. `process` answers it, once there is one; `streaming` says that it
    is writing an answer of which nobody knows how long it takes."""

    __slots__ = ("_begun", "_body", "_expected", "_request", "process", "server", "streaming")

    process: Process | None
    _request: Request | None
    _body: Body | None

    def __init__(self, server: Server, stream: Any) -> None:
        super().__init__(server.reactor, stream, IDLE)
        self.server = server
        self.process = None
        self._request = None
        self._body = None
        # Whether a head has begun to come; whether the client waits to be asked for the body.
        self._begun = False
        self._expected = False
        self.streaming = False
        server.connections.add(self)
        # It has nearly always been sent by now.
        self.ready(1)

    # The reactor's side.

    def received(self) -> None:
        """More of a request has come."""
        process = self.process
        if process is not None and (awaiting := process.awaiting) is not self:
            if awaiting is _MORE:
                process.answer(_MORE, None)
            elif len(self.buffer) >= CHUNK:
                self.watch(False)
            return
        try:
            request = self._next()
        except HttpError as refusal:
            self.refuse(refusal.status)
            return
        if request is None:
            return
        self.due = NEVER
        if process is None:
            self.process = spawn(answer, self, request)
        else:
            process.answer(self, request)

    def finished(self) -> None:
        """The client sends no more, but wants the answers to what it has asked. Only of an answer
        that may never end it would not want half: then it has left."""
        process = self.process
        if process is None or process.awaiting is self or self.streaming:
            self.close()
        else:
            process.answer(_MORE, None)

    def flushed(self) -> None:
        """An answer has been sent."""
        if self.process is not None:
            self.process.answer(_SENT, None)

    def overdue(self, now: float) -> None:
        """The client has been silent, or slow, for too long."""
        if self.unsent or (self._request is None and not self.buffer):
            self.close()
        else:
            self.refuse(408)

    def lost(self) -> None:
        """The socket is closed."""
        self._forget()
        self._release()
        if self.streaming and self.process is not None:
            # It may wait for something that will not come, or not soon.
            self.process.interrupt(SHUTDOWN)

    @property
    def address(self) -> str:
        """The client's IP address; empty if it is gone."""
        try:
            address: str = self.socket.getpeername()[0]
        except OSError:
            return ""
        return address.removeprefix("::ffff:")

    @property
    def body_left(self) -> bool:
        """Whether there is more of a body that nobody has wanted."""
        return self._request is not None

    @property
    def idle(self) -> bool:
        """Whether nothing has come of a request that was not answered."""
        busy = self.process is not None and self.process.awaiting is not self
        return not (busy or self.buffer or self._request or self.unsent)

    def detach(self) -> Any:
        """As `Connection` does it; the server has one less."""
        self._forget()
        return super().detach()

    def _forget(self) -> None:
        server = self.server
        server.connections.discard(self)
        if server.ended is not None and not server.connections:
            server.ended.set()

    def refuse(self, status: int) -> None:
        """Say why what came is not served, and end the connection, unless that is under way."""
        if self.finishing:
            return
        self.send(protocol_error_response(status))
        self._request = None
        self._release()
        self.finish()

    def _release(self) -> None:
        """The process that waits for this connection has nothing more to wait for."""
        process = self.process
        if process is not None:
            process.answer(self, None)
            process.answer(_SENT, None)
            process.answer(_MORE, None)

    # Requests.

    def _next(self) -> Request | None:
        """The next request, whole unless its handler takes the body piece by piece; None if there
        is more to come. Raises `HttpError`."""
        request = self._request
        if request is None:
            if not self.buffer:
                return None
            found = self.server.parser.read(self.buffer)
            if found is None:
                if not self._begun:
                    self._begun = True
                    self.due = monotonic() + WHOLE
                return None
            self._begun = False
            head, end = found
            request = Request(head, self, self.server.secure)
            length = head.length
            if not length:
                self.buffer = self.buffer[end:]
                return request
            if length > 0 and len(self.buffer) >= end + length and not head.upload:
                # All of it came at once.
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
            self.due = monotonic() + WHOLE
            self._encourage()
        assert self._body is not None
        self.buffer = self.buffer[self._body.take(self.buffer) :]
        if not self._body.whole:
            return None
        request.body = self._body.drain()
        self._request = self._body = None
        return request

    def _encourage(self) -> None:
        """Tell a client that waits for it to send the body."""
        if self._expected and not self.buffer:
            self.send(b"HTTP/1.1 100 Continue\r\n\r\n")
        self._expected = False

    def piece(self, me: Process) -> Generator[Any, Any, bytes]:
        """The next piece of a body that is taken piece by piece; empty when all of it has been.
        Raises `HttpError`, also when the client does not send the rest."""
        while self._request is not None:
            assert self._body is not None
            self._encourage()
            self.buffer = self.buffer[self._body.take(self.buffer) :]
            data = self._body.drain()
            if self._body.whole:
                self._request = self._body = None
            if data:
                return data
            if self._request is not None:
                if self.ended or self.closed:
                    raise HttpError(400)
                self.due = monotonic() + WHOLE
                self.watch(True)
                me.awaiting = _MORE
                yield
                self.due = NEVER
                if self.finishing:
                    raise HttpError(408)
        return b""

    # The process's side.

    def respond(self, request: Request, response: Any) -> None:
        """Send the answer to a request."""
        try:
            self.send(render(response, request))
        except WrongResponse as wrong:
            self.respond_wrong(request, wrong)

    def respond_wrong(self, request: Request, wrong: WrongResponse) -> None:
        """The program has given an answer that cannot be sent."""
        write_error(f"[mesh-rt] HTTP response refused: {wrong}\n", report=True)
        self.send(render(plain(500), request))

    def sent(self, me: Process) -> Generator[Any, Any, None]:
        """Wait until the client has taken what it was sent, or is gone."""
        while self.unsent:
            self.due = monotonic() + STALLED
            me.awaiting = _SENT
            yield
        self.due = NEVER

    def following(self) -> Request | None:
        """The request after the one that was answered, if it has come; else it is waited for."""
        if self.buffer or self._request is not None:
            try:
                request = self._next()
            except HttpError as refusal:
                self.refuse(refusal.status)
                return None
            if request is not None:
                return request
        if self.ended:
            self.close()
        else:
            if not self._begun and self._request is None:
                self.due = monotonic() + IDLE
            if self._events != READ:
                self.watch(True)
        return None


@preemptible_in_callback
def answer(me: Process, connection: HttpConnection, request: Request) -> Generator[Any, Any, None]:
    """What a process does that answers a client's requests, of which this is the first."""
    ahead = 0
    server = connection.server
    try:
        while True:
            handler = request.head.handler
            try:
                if handler.__class__ is Suspending:
                    response = handler.generator(me, request)
                    if response.__class__ is _GENERATOR:
                        response = yield from response
                else:
                    response = handler(request)
            except HttpError as refusal:
                request.answered(refusal.status)
                connection.refuse(refusal.status)
                return
            except Exception as failure:
                response = failure_response(failure, request)
            if server.ended is not None or connection.body_left:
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
            if connection.unsent:
                yield from connection.sent(me)
            if request.closing:
                connection.finish(lingering=connection.expecting)
                return
            following = connection.following()
            if following is not None:
                ahead += 1
                if ahead % _IN_A_ROW == 0:
                    yield me.yield_turn()
            else:
                if connection.closed:
                    return
                me.awaiting = connection
                following = yield
                if following is None:
                    return
            request = following
    except BaseException:
        # Somebody has ended the process, perhaps while it answered a request.
        if connection.idle:
            connection.close()
        else:
            status = 503 if scheduler.ending else 500
            request.answered(status)
            connection.refuse(status)
        raise
