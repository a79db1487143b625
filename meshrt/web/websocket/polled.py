"""The connections of `WsClient`, which have an Int handle and queue their messages for `recv`.

A connection has no owner, and any process of the node may use its handle. `close` frees it. An Int
has no finalizer, so a connection also counts as abandoned if all processes that have used it have
exited, or if the program has learnt that it is closed. It is then freed after `_GRACE` seconds
without a use, which leaves time to pass the handle on and to read the last messages.
"""

from collections import deque
from collections.abc import Generator
from time import monotonic
from typing import Any, Final, override

from websockets.exceptions import ProtocolError
from websockets.frames import Close

from meshrt.process.core.process import Process
from meshrt.process.core.run_state import per_run
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.timers import Timer
from meshrt.values import Err, Ok, Variant
from meshrt.values.structs.ws_message import WsMessage
from meshrt.web.websocket.backpressure import Backlog
from meshrt.web.websocket.client import HOLD, ClientLink, Timeouts
from meshrt.web.websocket.connection_ids import HIGH_WATER_MARK, encode
from meshrt.web.websocket.frames import LOST, TOO_BIG, CloseFrame, fit_reason
from meshrt.web.websocket.options import DEFAULTS
from meshrt.web.websocket.polled_options import PolledOptions
from meshrt.web.websocket.shutdown import AWAY

CONNECTIONS: Final[dict[int, PolledConnection]] = per_run({})
"""The connections that the program can use, by handle."""

_GRACE: Final = 60.0
"""The time for which a `WsClient` connection is kept without a call, once it is reported closed or
its users have exited.

Limit (web, seconds): The connection closes, and its handle and unread messages are freed.
"""

_CLOSED: Final = "the WebSocket is closed"
_POLICY_VIOLATION: Final = 1008


class PolledConnection(ClientLink):
    """A connection that queues its messages. The process `caller` waits until it is established."""

    def __init__(self, caller: Process, options: PolledOptions) -> None:
        half = options.heartbeat_timeout / 2000
        super().__init__(
            caller,
            DEFAULTS.with_max_message_size(options.max_message_bytes),
            Timeouts(handshake=options.connect_timeout / 1000, ping_interval=half, pong=half),
        )
        self._limits = options
        self._inbox: deque[WsMessage] = deque()
        # The result of `recv` after the inbox, once no further message can arrive.
        self._last: Variant | None = None
        self._reader: Process | None = None
        self._senders = Backlog()
        # The living processes that have used the connection, by number.
        self._users: dict[int, Process] = {}
        self._is_close_reported = False
        self._expiry: Timer | None = None

    # Events of the connection.

    @override
    def _on_open(self, url: str) -> int:
        CONNECTIONS[self._number] = self
        self._use(self._caller)
        # Only a process that waits for the connection keeps the program alive.
        self._release_hold()
        return self._number

    @override
    def _on_message(self, message: str | bytes) -> None:
        if self._last is not None:
            return
        capacity = self._limits.queue_capacity
        # The first message for a waiting reader counts as read.
        if len(self._inbox) >= capacity + (self._reader is not None):
            self._end(Err(f"BACKPRESSURE: more than {capacity} WebSocket messages are unread"))
            self.leave(_POLICY_VIOLATION, "too many unread messages")
            return
        kind, data = ("text", message.encode()) if isinstance(message, str) else ("binary", message)
        self._inbox.append(WsMessage(kind, data, 0, ""))
        self._wake_reader()

    @override
    def _on_written(self) -> None:
        if self.unsent <= HIGH_WATER_MARK:
            self._senders.clear()

    @override
    def _on_silence(self) -> None:
        ms = self._limits.heartbeat_timeout
        self._end(Err(f"TIMEOUT: no WebSocket heartbeat within {ms} ms"))
        self.abort()

    @override
    def _on_close(self, received: CloseFrame | None) -> None:
        if received is not None:
            self._end(Ok(WsMessage("close", b"", received.code, received.reason)))
        elif self._failure is LOST:
            self._end(Err("the WebSocket connection was lost"))
        elif self._failure.code == TOO_BIG:
            self._end(self._too_big())
        else:
            self._end(Err(f"the WebSocket connection failed: {self._failure.text}"))
        self._senders.clear()

    @override
    def on_program_exit(self) -> None:
        self.leave(AWAY, "")

    def _end(self, last: Variant) -> None:
        if self._last is None:
            self._last = last
            self._wake_reader()

    def _wake_reader(self) -> None:
        if self._reader is not None:
            self._reader.resume(self._inbox, None)

    def _too_big(self) -> Variant:
        return Err(f"the message is larger than {self._limits.max_message_bytes} bytes")

    # Functions of the program.

    def send(self, me: Process, message: str | bytes) -> Generator[Any, Any, Variant]:
        """Queue a message, and wait before that while the output buffer is full."""
        self._use(me)
        size = len(encode(message) if isinstance(message, str) else message)
        if size > self._limits.max_message_bytes:
            return self._too_big()
        # The connection's timeout for writes ends this wait.
        while self.unsent > HIGH_WATER_MARK and not self._is_leaving:
            yield from _holding(self._senders.wait(me))
        if self.send_message(message):
            return Ok(None)
        self._report_close()
        return self._last if isinstance(self._last, Err) else Err(_CLOSED)

    def receive(self, me: Process, ms: int) -> Generator[Any, Any, Variant]:
        """Return the next message, or wait for it for at most `ms` milliseconds."""
        self._use(me)
        if ms < 0:
            return Err("WsClient.recv: the timeout must not be negative")
        if self._reader is not None:
            return Err("another process is already receiving from the WebSocket")
        if ms and not self._inbox and self._last is None:
            yield from _holding(self._wait(me, ms))
        if self._inbox:
            return Ok(self._inbox.popleft())
        if (last := self._last) is None:
            return Err("TIMEOUT: WebSocket receive")
        if isinstance(last, Ok):
            self._last = Err(_CLOSED)
        self._report_close()
        return last

    def _wait(self, me: Process, ms: int) -> Generator[Any, Any]:
        timer = scheduler.start_timeout(monotonic() + ms / 1000, self._wake_reader)
        self._reader, me.awaiting = me, self._inbox
        try:
            yield
        finally:
            self._reader = None
            scheduler.timers.cancel(timer)

    def close(self, code: int, reason: str) -> Variant:
        """Close the connection after the pending messages, and free its handle."""
        try:
            Close(code, reason).check()
        except ProtocolError:
            return Err(f"WsClient.close: {code} is not a valid close code")
        if fit_reason(reason) != reason:
            return Err("WsClient.close: the reason must be at most 123 bytes of UTF-8")
        self._free(code, reason)
        return Ok(None)

    # Lifetime.

    def _use(self, me: Process) -> None:
        if me.number not in self._users:
            self._users[me.number] = me
            me.at_exit(self._on_user_exit)
        if self._expiry is not None:
            self._restart_expiry()

    def _on_user_exit(self, user: Process) -> None:
        self._users.pop(user.number, None)
        self._restart_expiry()

    def _report_close(self) -> None:
        self._is_close_reported = True
        self._restart_expiry()

    def _restart_expiry(self) -> None:
        if self._expiry is not None:
            scheduler.timers.cancel(self._expiry)
            self._expiry = None
        if self._number in CONNECTIONS and (self._is_close_reported or not self._users):
            self._expiry = scheduler.timers.start(monotonic() + _GRACE, self._expire)

    def _expire(self, _timer: Timer) -> None:
        self._free(AWAY, "")

    def _free(self, code: int, reason: str) -> None:
        del CONNECTIONS[self._number]
        self._restart_expiry()
        while self._users:
            self._users.popitem()[1].cancel_at_exit(self._on_user_exit)
        self._inbox.clear()
        self._end(Ok(WsMessage("close", b"", code, reason)))
        self.leave(code, reason)
        self._senders.clear()


def _holding(wait: Generator[Any, Any]) -> Generator[Any, Any]:
    """Run `wait`, while the program stays alive and the scheduler serves Trio's tasks promptly."""
    scheduler.hold(HOLD)
    try:
        yield from wait
    finally:
        scheduler.release(HOLD)
