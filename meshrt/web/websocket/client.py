"""A connection to a WebSocket server, and the process that runs the program's callbacks for it.

`websockets` does the protocol, in a Trio task that reads and one that writes. What comes goes to
the process as on a server: `message_loop` there is told of nothing else.
"""

from __future__ import annotations

import logging
import ssl
from collections.abc import Callable, Generator
from time import monotonic
from typing import Any, Final

import trio
from websockets.exceptions import ConnectionClosed, InvalidStatus, InvalidURI
from websockets.trio.client import ClientConnection, connect

from meshrt.process.core.process import Process
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.spawning import spawn
from meshrt.process.core.suspending import call
from meshrt.values import Err, Ok, Variant
from meshrt.values.preemption_marks import preemptible_in_callback
from meshrt.web.client import errors
from meshrt.web.websocket import rooms, shutdown
from meshrt.web.websocket.backpressure import GIVEN_UP, PATIENCE, Backlog, tell
from meshrt.web.websocket.connection import QUIET, close_reason, message_loop, parameters
from meshrt.web.websocket.connection_ids import AHEAD, PEERS, enter
from meshrt.web.websocket.frames import MESSAGE, CloseFrame

HANDSHAKE: Final = 30.0
"""Seconds until a server must have agreed."""

_HOLD: Final = "WebSocket connection"

# `websockets` tells the log of connections that were lost. `on_close` tells the program.
_silent: Final = logging.Logger("mesh")
_silent.disabled = True


class OutboundConnection:
    """A connection to a server. `starter` waits until it is there. `number` is by which programs
    know it; 0 before the handshake and after the end. `inbox` is what its process has not taken,
    `unsent` how much is to be written; `departing` says that it takes no further message."""

    def __init__(self, starter: Process, on_message: Any, on_close: Any) -> None:
        self.number = 0
        self.inbox: list[str | CloseFrame] = []
        self._size = 0
        self._taken = trio.Event()
        self._outbox: list[str | bytes | CloseFrame] = []
        self.unsent = 0
        self.backlog = Backlog()
        self.departing = False
        self._failure = CloseFrame(1006, "", b"")
        self._written = trio.Event()
        self._is_leaving = False
        self._starter = starter
        self._callbacks = on_message, on_close
        self._process: Process | None = None
        self.scope = trio.CancelScope()

    # The tasks.

    async def run(self, url: str) -> None:
        """The life of the connection."""
        scheduler.hold(_HOLD)
        ending: CloseFrame | None = None
        failure = "cancelled"
        try:
            with self.scope:
                async with _connect(url) as socket, trio.open_nursery() as nursery:
                    self._begin()
                    nursery.start_soon(self._write, socket)
                    await self._read(socket)
                    # Without a status there was a close frame nevertheless.
                    code = 1000 if socket.close_code == 1005 else socket.close_code or 1006
                    ending = CloseFrame(code, socket.close_reason or "", b"")
                    nursery.cancel_scope.cancel()
        except Exception as error:
            failure = _text_of(error)
        finally:
            self._is_leaving = True
            if self._process is None:
                self._starter.answer(self, Err(failure))
            else:
                self._deliver(ending or self._failure)
            self.unsent = 0
            self.backlog.clear()
            scheduler.release(_HOLD)

    def _begin(self) -> None:
        self.number = enter(self)
        self._process = spawn(_talk, self, *self._callbacks)
        self._starter.answer(self, Ok(self.number))

    async def _read(self, socket: ClientConnection) -> None:
        try:
            while True:
                message = await socket.recv()
                text = message if isinstance(message, str) else message.decode(errors="replace")
                self._size += len(text)
                self._deliver(text)
                while self._size > MESSAGE:
                    self._taken = trio.Event()
                    await self._taken.wait()
        except ConnectionClosed:
            pass

    def _deliver(self, message: str | CloseFrame) -> None:
        self.inbox.append(message)
        if self._process is not None:
            self._process.answer(self, None)

    async def _write(self, socket: ClientConnection) -> None:
        try:
            while True:
                messages, self._outbox = self._outbox, []
                for message in messages:
                    if isinstance(message, CloseFrame):
                        await socket.aclose(message.code, message.reason)
                        return
                    # The library does not notice a server that stops reading meanwhile.
                    with trio.move_on_after(PATIENCE * (1 + len(message) // AHEAD)) as patience:
                        await socket.send(message)
                    if patience.cancelled_caught:
                        self.give_up()
                        return
                    self.unsent -= len(message)
                    if not self.unsent:
                        self.backlog.clear()
                if not self._outbox:
                    self._written = trio.Event()
                    await self._written.wait()
        except ConnectionClosed:
            pass

    # The program's side.

    def say(self, text: str, binary: bool = False) -> bool:
        """Send a message: whether the connection could take it."""
        if self._is_leaving:
            return False
        message = text.encode(errors="replace") if binary else text
        if not self.unsent:
            self.backlog.since = monotonic()
        self.unsent += len(message)
        self._outbox.append(message)
        self._written.set()
        return True

    @property
    def behind(self) -> int:
        """How much the server has yet to take, in characters or bytes."""
        return self.unsent

    def give_up(self) -> None:
        """The server does not read, or too slowly: end the connection at once."""
        if not self.scope.cancel_called:
            tell(self.number)
            self._failure = GIVEN_UP
            self.scope.cancel()

    def depart(self) -> None:
        """The program ends: no further message is taken."""
        self.departing = True
        self.inbox = shutdown.last(self.inbox)
        if self._process is not None:
            self._process.answer(self, None)

    def leave(self, code: int, reason: str) -> None:
        """End the connection, when all that was said has been sent."""
        if not self._is_leaving:
            self._is_leaving = True
            self._outbox.append(CloseFrame(code, reason, b""))
            self._written.set()

    def taken(self) -> list[str | CloseFrame]:
        """What has come. From now on more may."""
        messages, self.inbox = self.inbox, []
        self._size = 0
        self._taken.set()
        return messages

    def end(self, code: int, reason: str) -> None:
        """It is over for the program."""
        if self.number:
            del PEERS[self.number]
            rooms.leave_all(self.number)
            self.number = 0
        self.leave(code, reason)


def _connect(url: str) -> connect:
    context: ssl.SSLContext | None = None
    if url[:4].lower() == "wss:":
        from meshrt.web.client.pool import trusted

        context = trusted()
    return connect(
        url,
        ssl=context,
        # Without compression a frame is as large as it says.
        compression=None,
        user_agent_header="Mesh",
        open_timeout=HANDSHAKE,
        ping_interval=QUIET,
        ping_timeout=PATIENCE,
        close_timeout=PATIENCE,
        max_size=MESSAGE,
        logger=_silent,
    )


def _text_of(error: Exception) -> str:
    if isinstance(error, InvalidURI):
        return f"invalid URL: {error.uri}"
    if isinstance(error, InvalidStatus):
        return f"http status: {error.response.status_code}"
    return errors.text_of(error)


def start(
    me: Process, url: str, on_message: Callable[..., Any], on_close: Callable[..., Any]
) -> Generator[Any, Any, Variant]:
    """Connect to a server: `Ok` with the number of the connection, or `Err(text)`."""
    link = OutboundConnection(me, on_message, on_close)
    scheduler.nursery.start_soon(link.run, url)
    me.awaiting = link
    try:
        outcome: Variant = yield
    except BaseException:
        link.scope.cancel()
        raise
    return outcome


@preemptible_in_callback
def _talk(
    me: Process,
    link: OutboundConnection,
    on_message: Callable[..., Any],
    on_close: Callable[..., Any],
) -> Generator[Any, Any, None]:
    number = link.number
    shutdown.begin(link)
    try:
        ending = yield from message_loop(me, link, number, on_message)
        link.end(ending.code, ending.reason)
        if parameters(on_close) == 1:
            yield from call(me, on_close, number)
        else:
            yield from call(me, on_close, number, ending.code, ending.reason)
        if link.departing and link.unsent:
            # The program would end without it.
            yield from link.backlog.wait(me)
    except BaseException as end:
        link.end(*close_reason(end))
        raise
    finally:
        shutdown.over(link)
