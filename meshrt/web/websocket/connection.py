"""A client's WebSocket connection, and the process that runs the program's callbacks for it.

The reactor's side reads frames, and answers pings and closes by itself; the process takes messages,
and the end of the connection, from one list in order.
"""

from __future__ import annotations

import os
from collections.abc import Callable, Generator
from time import monotonic
from typing import TYPE_CHECKING, Any, Final, Protocol

from meshrt.crash_report import report
from meshrt.process.core.process import Process
from meshrt.process.core.scheduler import ready as run
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.spawning import spawn
from meshrt.process.core.suspending import Suspending, call
from meshrt.sockets.connection import CHUNK, Connection
from meshrt.sockets.reactor import READ
from meshrt.sockets.tls import EncryptedSocket
from meshrt.system.stdio import write_error
from meshrt.values import Map
from meshrt.values.preemption_marks import preemptible_in_callback
from meshrt.web.http.request_parser import NOWHERE, Head, HttpError, RequestParser
from meshrt.web.http.response_writer import protocol_error_response
from meshrt.web.websocket import handshake, rooms, shutdown
from meshrt.web.websocket.backpressure import GIVEN_UP, PATIENCE, Backlog, tell
from meshrt.web.websocket.connection_ids import PEERS, encode, enter
from meshrt.web.websocket.frames import (
    BINARY,
    LOST,
    MESSAGE,
    PING,
    SHORT_TEXT,
    TEXT,
    CloseFrame,
    Decoder,
    Inbox,
    ProtocolError,
    close_frame,
    failure,
    frame,
    memory_size,
    short_text,
)
from meshrt.web.websocket.options import DEFAULTS, Options

if TYPE_CHECKING:
    from meshrt.sockets.reactor import Reactor

HANDSHAKE: Final = 5.0
"""Seconds that a handshake may take."""

QUIET: Final = 30.0
"""Seconds between two pings."""

# Python has room for so many bytes at hand; for more it asks the system, and gives back what is
# left.
_LITTLE: Final = 448


class Callbacks:
    """The program's callbacks and options for a server or a route.

    `connect` takes the connection, and optionally the target and the headers. `close` takes the
    connection, and optionally a code and a reason."""

    __slots__ = ("close", "connect", "message", "options", "short_close", "short_connect")

    def __init__(self, connect: Any, message: Any, close: Any, options: Options = DEFAULTS) -> None:
        self.options = options
        self.connect = connect
        self.message = message
        self.close = close
        self.short_connect = parameters(connect) == 1
        self.short_close = parameters(close) == 1


def parameters(function: Callable[..., Any]) -> int:
    """How many arguments a function value takes."""
    from inspect import signature

    if function.__class__ is Suspending:
        return parameters(function.generator) - 1
    return sum(
        one.kind is not one.KEYWORD_ONLY and one.default is one.empty
        for one in signature(function).parameters.values()
    )


def report_refusal(reason: str) -> None:
    """Report a rejected handshake on standard error."""
    write_error(f"[mesh-rt] WS upgrade failed: {reason}\n", report=True)


class Server:
    """What the connections of a server have in common."""

    __slots__ = ("callbacks", "parser", "reactor")

    def __init__(self, reactor: Reactor, callbacks: Callbacks) -> None:
        self.reactor = reactor
        self.callbacks = callbacks
        self.parser = RequestParser(lambda _method, _path: NOWHERE)


class WebSocketConnection(Connection):
    """A client that speaks WebSocket. `number` is by which programs know it; 0 before the handshake
    and after the end. `inbox` is what its process has not taken, of about `size` bytes; `departing`
    says that it takes no further message."""

    __slots__ = (
        "_decoder",
        "_expected",
        "_inside",
        "_leaving",
        "_ping",
        "backlog",
        "departing",
        "inbox",
        "number",
        "process",
        "protocol",
        "server",
        "size",
    )

    stalled = PATIENCE
    process: Process | None

    def __init__(self, server: Server, stream: Any) -> None:
        super().__init__(server.reactor, stream, HANDSHAKE)
        self.server = server
        self.process = None
        self.number = 0
        self.protocol: str | None = None
        self.inbox: Inbox = []
        self.size = 0
        self.backlog = Backlog()
        self.departing = False
        self._decoder = Decoder()
        # How many bytes are asked for where a message begins.
        self._expected = _LITTLE
        # Whether a frame or message has begun to come.
        self._inside = False
        # The ping that was not answered yet.
        self._ping = b""
        # Whether a close frame was sent.
        self._leaving = False

    # The reactor's side.

    def ready(self, events: int) -> None:
        """As `Connection` does it, and without a detour what is done for nearly every message: it
        is a short text, has come alone, and the process waits for it."""
        process = self.process
        if (
            events != READ
            or self._events != READ
            or process is None
            or process.awaiting is not self
            or self._inside
        ):
            super().ready(events)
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
        if text is None:
            if len(data) >= _LITTLE:
                self._expected = CHUNK
            self.came(data)
            return
        process.awaiting = None
        process.out = text
        run(process)
        if scheduler.parked is not None:
            scheduler.wake()

    def received(self) -> None:
        """More has come: of the handshake, or frames."""
        process = self.process
        if process is None:
            self._shake_hands()
            process = self.process
            if process is None or not self.buffer:
                return
        data = self.buffer
        self.buffer = b""
        decoder = self._decoder
        inbox = self.inbox
        before = len(inbox)
        try:
            decoder.read(data, inbox)
            self._inside = decoder.inside
        except ProtocolError as broken:
            inbox.append(failure(broken.code, broken.reason))
        if decoder.pongs:
            self.send(decoder.pongs)
            decoder.pongs = b""
            if len(self.unsent) > CHUNK:
                # Who asks for signs of life has to read them.
                self.watch(False)
        if self._ping and decoder.pong == self._ping:
            self._ping = b""
            self.due = monotonic() + QUIET
        if len(inbox) > before:
            self.size += sum(map(memory_size, inbox[before:]))
            if self.size > MESSAGE or inbox[-1].__class__ is CloseFrame:
                self.watch(False)
            process.answer(self, None)

    def _shake_hands(self) -> None:
        try:
            found = self.server.parser.read(self.buffer)
        except HttpError as refused:
            self._refuse("malformed request", protocol_error_response(refused.status))
            return
        if found is None:
            return
        head, end = found
        is_tls = isinstance(self.socket, EncryptedSocket)
        refusal = handshake.check(head, self.server.callbacks.options, is_tls)
        if refusal is not None:
            self._refuse(refusal.reason, refusal.response())
            return
        self.buffer = self.buffer[end:]
        self.begin(head)
        self.process = spawn(run_connection, self, head)

    def begin(self, head: Head, lines: bytes = b"") -> None:
        """Accept the handshake `head`, and add the header `lines` to the response."""
        self.protocol = handshake.select_protocol(head, self.server.callbacks.options)
        self.send(handshake.accept_response(head, self.protocol, lines))
        self.due = monotonic() + QUIET
        self.number = enter(self)

    def _refuse(self, reason: str, answer: bytes) -> None:
        report_refusal(reason)
        self.send(answer)
        self.finish()

    def _wake(self) -> None:
        if self.process is not None:
            self.process.answer(self, None)

    def flushed(self) -> None:
        """The client has read what it was sent."""
        if self.size <= MESSAGE and not self._leaving:
            self.watch(True)
            # It has to read that first, before it can answer a ping.
            self.due = monotonic() + QUIET
        self.backlog.clear()

    def finished(self) -> None:
        """Handle the end of the client's data, which came without a close frame."""
        if self.process is None:
            self.close()
        else:
            self.inbox.append(LOST)
            self._wake()

    def lost(self) -> None:
        """The socket is closed."""
        self.inbox.append(LOST)
        self._wake()
        self.backlog.clear()

    def overdue(self, now: float) -> None:
        """A ping is due, or its answer was; or the client reads nothing, or has not done its part
        of the end."""
        if not self.number or self._leaving:
            self.close()
        elif self.unsent:
            # The system tells of room only when there is much of it.
            self._flush()
            if self.due > now:
                return
            if self.backlog.since:
                self.give_up()
            else:
                self._fall_behind()
        elif self._ping and self.reading:
            self.inbox.append(CloseFrame(LOST.code, "pong timeout", b"\x03\xe9pong timeout"))
            self.due = now + PATIENCE
            self._wake()
        elif self.reading:
            self._ping = os.urandom(4)
            self.due = now + PATIENCE
            self.send(frame(PING, self._ping))
        else:
            # What the client has sent is not read at present.
            self.due = now + PATIENCE

    def _fall_behind(self) -> None:
        """From now on the client has to read."""
        self.backlog.since = now = monotonic()
        self.due = now + PATIENCE

    def finish(self, lingering: bool = True) -> None:
        """As `Connection` does it; then all has been sent, or it is called again."""
        super().finish(lingering)
        if not self.unsent:
            self.backlog.clear()

    # The program's side.

    def say(self, message: str | bytes) -> bool:
        """Send a text or binary message, and return whether the connection accepted it."""
        if self._leaving or self._events < 0:
            return False
        if isinstance(message, str):
            kind, payload = TEXT, encode(message)
        else:
            kind, payload = BINARY, message
        size = len(payload)
        if size >= 126 or kind == BINARY or self.unsent:
            data = frame(kind, payload)
        else:
            data = SHORT_TEXT[size] + payload
            transmit = self.transmit
            try:
                sent = transmit(data)
            except OSError:
                # `send` meets it again, and knows what it means.
                sent = 0
            if sent == size + 2:
                return True
            data = data[sent:]
        self.send(data)
        if self.unsent and not self.backlog.since:
            self._fall_behind()
        return self._events >= 0

    @property
    def behind(self) -> int:
        """How many bytes the client has yet to take."""
        return len(self.unsent)

    def give_up(self) -> None:
        """The client does not read, or too slowly: close the connection."""
        if not self.closed:
            tell(self.number)
            self.inbox.append(GIVEN_UP)
            self.close()

    def depart(self) -> None:
        """The program ends: no further message is taken."""
        self.departing = True
        self.inbox = shutdown.last(self.inbox)
        self._wake()

    def leave(self, code: int, reason: str) -> None:
        """End the connection: the client answers, and then it is closed."""
        if not self._leaving and not self.closed:
            self.send(close_frame(code, reason))
            self._leaving = True
            self.due = monotonic() + PATIENCE

    def taken(self) -> Inbox:
        """What has come. From now on more may."""
        messages, self.inbox = self.inbox, []
        self.size = 0
        if not self.reading:
            self.watch(True)
        return messages

    def end(self, answer: bytes) -> None:
        """It is over for the program; `answer` is for the client, if it is still there."""
        if self.number:
            del PEERS[self.number]
            rooms.leave_all(self.number)
            self.number = 0
            self.backlog.clear()
        if self.closed:
            return
        if not self._leaving:
            self._leaving = True
            self.send(frame(8, answer))
        self.finish()


@preemptible_in_callback
def run_connection(
    me: Process, connection: WebSocketConnection, head: Head
) -> Generator[Any, Any, None]:
    """What the process of a connection does."""
    callbacks = connection.server.callbacks
    number = connection.number
    shutdown.begin(connection)
    try:
        try:
            if callbacks.short_connect:
                yield from call(me, callbacks.connect, number)
                accepted: object = True
            else:
                target = f"{head.path}?{head.query}" if head.query else head.path
                headers = Map.from_pairs(head.fields.items())
                accepted = yield from call(me, callbacks.connect, number, target, headers)
        except Exception as error:
            report(error, title="[mesh-rt] WS on_connect panicked")
            connection.end(b"\x03\xf3internal error")
            return
        if accepted.__class__ is int and accepted == 0:
            connection.end(b"\x03\xf0rejected")
            return
        ending = yield from message_loop(
            me, connection, number, callbacks.message, callbacks.options
        )
        connection.end(ending.answer)
        if callbacks.short_close:
            yield from call(me, callbacks.close, number)
        else:
            yield from call(me, callbacks.close, number, ending.code, ending.reason)
        if connection.departing and connection.unsent:
            # The program would end without it.
            yield from connection.backlog.wait(me)
    except BaseException as end:
        code, reason = close_reason(end)
        connection.end(code.to_bytes(2, "big") + reason.encode())
        raise
    finally:
        shutdown.over(connection)


def close_reason(end: BaseException) -> tuple[int, str]:
    """Code and reason for the other side of a connection whose process ends by an exception: the
    program ends, or somebody has ended the process, or `on_close` has failed."""
    leaving = scheduler.ending or isinstance(end, SystemExit)
    return (1001, "") if leaving else (1011, "internal error")


class Messages(Protocol):
    """What a connection has for its process. One that waits is answered with a message, or with
    None when there is something in `inbox`. `departing`: no further message is to be taken."""

    inbox: Inbox
    departing: bool

    def taken(self) -> Inbox:
        """What has come."""


@preemptible_in_callback
def message_loop(
    me: Process, connection: Messages, number: int, on_message: Callable[..., Any], options: Options
) -> Generator[Any, Any, CloseFrame]:
    """Pass each message to its callback, in order, and return how the connection closes."""
    waits = on_message.__class__ is Suspending
    try:
        while True:
            if not connection.inbox:
                me.awaiting = connection
                message = yield
                if message is not None:
                    if waits:
                        yield from call(me, on_message, number, message)
                    else:
                        on_message(number, message)
                    continue
            for message in connection.taken():
                if message.__class__ is CloseFrame:
                    return message
                if message.__class__ is bytes:
                    if options.on_bytes is None:
                        return failure(1003, "binary messages are not accepted")
                    yield from call(me, options.on_bytes, number, message)
                elif waits:
                    yield from call(me, on_message, number, message)
                else:
                    on_message(number, message)
                if connection.departing:
                    break
    except Exception as error:
        report(error, title="[mesh-rt] WS on_message panicked")
        return failure(1011, "internal error")
