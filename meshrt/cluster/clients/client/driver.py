"""The driver of a client, which keeps a connection to one node and runs `OpenRequests` on Trio.

Only `submit` and `close` may be called from other threads.
"""

import secrets
import time
from collections import deque
from collections.abc import Callable
from concurrent.futures import Future, InvalidStateError
from contextlib import suppress
from functools import partial
from math import inf
from typing import Final

import trio

from meshrt.cluster.clients.client.requests import OpenRequests, Outcome, Request, Time
from meshrt.cluster.clients.client.target import ConnectFailed, Dialler, Target
from meshrt.cluster.wire.connection import Connection
from meshrt.cluster.wire.cookie_watcher import CookieWatcher
from meshrt.cluster.wire.messages import (
    ClientEvent,
    ClientReply,
    Goodbye,
    Incarnation,
    Message,
    Ping,
    Pong,
)
from meshrt.cluster.wire.peer_log import printable
from meshrt.cluster.wire.statuses import UNAVAILABLE
from meshrt.system import log
from meshrt.system.threads import ReentrantFuture

# The seconds of silence after which the client sends a ping: while it waits, and while it is idle.
_PING_INTERVAL: Final = 1.0
_IDLE_PING_INTERVAL: Final = 15.0

_PING_TIMEOUT: Final = 4.0
"""The wait for a node's reply to a ping, which a client sends after 1 s of silence, or after 15 s
without open requests.

Limit (clients, seconds): The client closes the connection, and connects again.

The cluster evicts a node that hangs at about the same time, so its entities are available again
when the client has moved.
"""

_LEAVE_TIMEOUT: Final = 4.0
"""The wait of a client for the replies of a node that is stopping.

Limit (clients, seconds): The client moves to another node. Its unanswered requests to services
raise `CallInDoubt`.
"""

_CLOSE_TIMEOUT: Final = 2.0
"""The wait for open requests when a client disconnects or exits.

Limit (clients, seconds): The requests fail, but may still take effect. Closing the connection can
take as long again.
"""

# The first pause between two rounds of connection attempts, in seconds.
_FIRST_PAUSE: Final = 0.02

_MAX_PAUSE: Final = 1.0
"""The pause after a client has failed to connect to all of its addresses, which doubles from 20 ms.

Limit (clients, seconds): The pause stops growing. Each pause is shortened by a random part of up to
half.
"""

# The shortest and the longest time between two checks of the timers, in seconds.
_MIN_TICK: Final = 0.01
_MAX_TICK: Final = 1.0

# The seconds in which a client that was suspended reads the replies that are waiting for it.
_CATCH_UP: Final = 0.25

_STALE_AFTER: Final = 40.0
"""The time for which a client can be suspended, as on a sleeping laptop.

Limit (clients, seconds): The client opens a new connection before its next request.

The node or a NAT device may have dropped the connection without notice, and a ping would need 5 s
to show that.
"""

_CLOSED: Final = "the client was closed"


def write_log(level: str, text: str) -> None:
    """Log a line about the client's connection."""
    log.write(level, f"client: {text}", logger="mesh.client")


class ClientDriver:
    """A client of `target`. It connects when `run` is called, and again whenever it has to.

    `write` takes the level and the text of each log line.
    """

    def __init__(self, target: Target, write: Callable[[str, str], None] = write_log) -> None:
        self.target = target
        self._write = write
        self._final = Outcome(UNAVAILABLE, _CLOSED)
        self._open = OpenRequests(secrets.randbits(62) or 1, _deliver)
        # Requests to start, and requests whose callers have cancelled them.
        self._queue: deque[Request] = deque()
        self._token: trio.lowlevel.TrioToken | None = None
        self._connection: Connection | None = None
        self._cookie_watcher: CookieWatcher | None = None
        self._scope = trio.CancelScope()
        self._alarm = trio.CancelScope()
        self._failure = f"no node at {target} has answered in time"
        self._pinged_at = self._leave_at = self._close_at = inf
        self._acknowledged_at = 0.0
        # The number of calls of `_take_queued`, and its value before the last wake-up.
        self._turn, self._woken_turn = 0, -1
        self._awake_at = Time(inf, inf)
        self._is_closing = self._is_stopped = self._has_connected = self._has_warned = False
        self._is_rejected = False

    # Any thread.

    @property
    def gateway(self) -> str | None:
        """The name of the node to which the client is connected, if there is one."""
        connection = self._connection
        return None if connection is None else connection.peer.name

    def submit(self, request: Request) -> Future[Outcome]:
        """Send a request, and return its outcome. Cancelling the future ends the request."""
        future: Future[Outcome] = ReentrantFuture()
        request.waiter = future
        future.add_done_callback(partial(self._on_future_done, request))
        self._queue.append(request)
        self._wake()
        if self._is_stopped:
            self._fail_queued()
        return future

    def close(self) -> None:
        """Make `run` return, after a short wait for the requests that have an effect."""
        self._is_closing = True
        self._wake()

    def abandon(self, outcome: Outcome) -> None:
        """Fail all requests, also later ones, because `run` has returned or will not be called."""
        self._final, self._is_stopped = outcome, True
        self._open.fail_all(*outcome)
        self._fail_queued()

    def _on_future_done(self, request: Request, future: Future[Outcome]) -> None:
        # This also breaks the reference cycle between the request and its future.
        request.waiter = None
        if future.cancelled():
            self._queue.append(request)
            self._wake()

    def _wake(self) -> None:
        # Each wake-up costs a system call, so the requests of a burst share one.
        turn = self._turn
        if self._token is not None and self._woken_turn != turn:
            with suppress(trio.RunFinishedError):
                self._token.run_sync_soon(self._take_queued, idempotent=True)
            # Last, because Ctrl-C can interrupt the caller before the wake-up.
            self._woken_turn = turn

    def _fail_queued(self) -> None:
        with suppress(IndexError):
            while True:
                _deliver(self._queue.popleft(), self._final)

    # Trio's thread.

    async def run(self) -> None:
        """Serve the requests until `close` is called. Those that are still open then fail."""
        self._token = trio.lowlevel.current_trio_token()
        try:
            self._take_queued()
            with self._scope:
                async with trio.open_nursery() as nursery:
                    nursery.start_soon(self._run_timer)
                    await self._stay_connected()
                    self._scope.cancel()
        finally:
            self.abandon(self._final)

    def _take_queued(self) -> None:
        self._turn += 1
        if self._is_stopped:
            return
        now = self._check_suspension()
        # Other threads can append faster than this one removes.
        for _ in range(len(self._queue)):
            request = self._queue.popleft()
            if request.waiter is None:
                self._open.close(request)
            elif self._close_at < inf:
                _deliver(request, Outcome(UNAVAILABLE, _CLOSED))
            else:
                self._open.start(request, now)
                if request.due < self._alarm.deadline:
                    self._alarm.deadline = request.due
        self._open.send_large(now)
        if self._is_closing and self._close_at == inf:
            self._close_at = now.monotonic + _CLOSE_TIMEOUT
            self._scope.deadline = self._close_at + _CLOSE_TIMEOUT
        self._leave_if_done(now.monotonic)

    def _check_suspension(self) -> Time:
        """Return the time, and move to a new connection if the program was suspended for long."""
        now, before = _now(), self._awake_at
        if now.since(before) >= _STALE_AFTER:
            self._open.is_leaving = True
        self._awake_at = now
        return now

    async def _stay_connected(self) -> None:
        dialler, pause, rejections = Dialler(self.target), _FIRST_PAUSE, 0
        while True:
            try:
                connection = await dialler.dial()
            except ConnectFailed as failure:
                # A node that crashes during the handshake looks like one that rejects the client.
                rejections = 0 if failure.status == UNAVAILABLE else rejections + 1
                self._on_connect_failed(failure, is_certain=rejections > 1)
            else:
                connected_at, rejections = trio.current_time(), 0
                self._cookie_watcher = dialler.cookie_watcher
                self._on_connected(connection)
                await connection.run(self)
                if self._close_at < inf and not self._open.has_effects:
                    return
                if trio.current_time() - connected_at >= _MAX_PAUSE:
                    pause = _FIRST_PAUSE
            if not dialler.has_untried or pause == _FIRST_PAUSE:
                # The jitter spreads the clients of a failed node over time.
                await trio.sleep(pause * (1 + secrets.randbelow(1000) / 1000) / 2)
                pause = min(2 * pause, _MAX_PAUSE)

    def _on_connect_failed(self, failure: ConnectFailed, *, is_certain: bool) -> None:
        if self._has_connected and self._failure != str(failure):
            self._warn(str(failure))
        self._failure = str(failure)
        if is_certain and (failure.is_final or not self._has_connected):
            self._open.fail_all(failure.status, self._failure)
        if is_certain and self._has_connected and not self._is_rejected:
            # The warning about the lost connection does not tell the operator to act.
            self._is_rejected = self._has_warned = True
            self._write("error", self._failure)

    def _on_connected(self, connection: Connection) -> None:
        if self._has_warned:
            self._write("info", f"connected to {connection.peer.name}")
        self._connection, self._has_connected, self._has_warned = connection, True, False
        self._is_rejected = False
        self._pinged_at = self._leave_at = inf
        self._open.on_connected(connection.send, _now())

    def _warn(self, text: str) -> None:
        if not self._has_warned:
            self._has_warned = True
            # A node that has asked the client to leave is expected to be away.
            self._write("info" if self._open.is_leaving else "warning", text)

    def _leave_if_done(self, now: float) -> None:
        """Close the connection of a client that moves or closes, once its requests allow that."""
        connection, requests = self._connection, self._open
        if self._close_at < inf and (now >= self._close_at or not requests.has_effects):
            requests.fail_all(UNAVAILABLE, _CLOSED)
            if connection is None:
                self._scope.cancel()
            else:
                requests.acknowledge(is_final=True)
                connection.close(_CLOSED)
        elif connection is not None and requests.is_leaving:
            self._leave_at = min(self._leave_at, now + _LEAVE_TIMEOUT)
            if requests.can_leave or now >= self._leave_at:
                connection.abort("the client is moving to a new connection")

    async def _run_timer(self) -> None:
        while True:
            now = trio.current_time()
            due = min((request.due for request in self._open.requests.values()), default=inf)
            with trio.move_on_at(min(max(due, now + _MIN_TICK), now + _MAX_TICK)) as self._alarm:
                await trio.sleep_forever()
            if self._check_suspension().monotonic - now > 2 * _MAX_TICK:
                self._pinged_at = inf
                await trio.sleep(_CATCH_UP)
            self._tick(trio.current_time())

    def _tick(self, now: float) -> None:
        connection = self._connection
        self._open.expire(now, self._failure if connection is None else "")
        if connection is not None:
            self._check_heartbeat(connection, now)
            if now - self._acknowledged_at >= _MAX_TICK:
                self._acknowledged_at = now
                self._open.acknowledge()
                if self._cookie_watcher is not None:
                    self._cookie_watcher.check()
        # A KeyboardInterrupt may have ended `_wake` before its wake-up.
        self._take_queued()

    def _check_heartbeat(self, connection: Connection, now: float) -> None:
        if self._pinged_at == inf:
            interval = _PING_INTERVAL if self._open.requests else _IDLE_PING_INTERVAL
            is_silent = now - connection.last_received >= interval
            if is_silent or now - connection.last_sent >= _IDLE_PING_INTERVAL:
                self._pinged_at = now
                connection.send(Ping(0))
        elif now - max(self._pinged_at, connection.last_received) >= _PING_TIMEOUT:
            connection.abort(f"no response within {_PING_TIMEOUT:g} s")

    # The events of the connection.

    def messages_received(self, connection: Connection, messages: list[Message]) -> None:
        """Handle the node's messages."""
        for message in messages:
            if message.__class__ is ClientReply:
                self._open.on_reply(message)
            elif message.__class__ is ClientEvent:
                self._open.on_event(message)
            elif message.__class__ is Pong:
                self._pinged_at = inf
            elif message.__class__ is Goodbye:
                self._open.is_leaving = True
            else:
                connection.abort(f"unexpected message {message.__class__.__name__}")
                return
        now = _now()
        self._open.send_large(now)
        self._leave_if_done(now.monotonic)

    def message_dropped(self, connection: Connection, message: Message, name: str) -> None:
        """Abort the connection, because a node serializes the program's values separately."""
        connection.abort(f"unexpected type {name}")

    def connection_lost(self, connection: Connection, reason: str) -> None:
        """Prepare the requests for the next connection."""
        peer, reason = connection.peer, printable(reason)
        self._connection = None
        self._failure = f"the connection to {peer.name} was lost: {reason}"
        if not (self._open.is_leaving or self._is_closing or self._scope.cancel_called):
            self._warn(self._failure)
        self._open.on_lost(Incarnation(peer.name, peer.creation), reason)


def _now() -> Time:
    return Time(trio.current_time(), time.time())


def _deliver(request: Request, outcome: Outcome) -> None:
    if (future := request.waiter) is not None:
        # The caller may be cancelling the future in another thread.
        with suppress(InvalidStateError):
            future.set_result(outcome)
