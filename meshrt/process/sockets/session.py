"""Sockets as pids: the part that WebSockets and TCP share.

A `Session` connects a `Transport`, which does the I/O, to the *owner*, a process of the program:

    peer --> transport --receive(data)--> session --wrap(frame)--> owner
    peer <-- transport <--send_message--- socket  <--send(frame)-- any process

The *socket* is an ordinary process, so links, monitors, groups, timers and other nodes need no
special case. Its mailbox queues nothing, but passes each frame to the transport. The process itself
only calls `wrap`, which is user code and may wait or panic. If `wrap` is a constructor and the
owner is waiting, the reactor hands it the frame directly. Otherwise the owner gets a mailbox that
counts unread frames and resumes reading.

A transport creates a session, and sets its owner with `start` on a server, or with `own` on a
client. It then calls `receive` for each message, and `end` when no more can arrive. The owner gets
the frames in order, and then exactly one `Close`. Reading pauses while `WINDOW` frames or
`WINDOW_BYTES` are unread.

After `end`, the owner may still have frames to answer, so the socket stays open until the owner has
read `Close`. It closes earlier if the owner exits (code 1000, or 1011 after a crash), if an exit
signal terminates the socket, or if `wrap` panics. A server stops a dedicated owner (see `owners`)
that has no other socket and still runs `GRACE` seconds after it has read `Close`.

An owner that has unread frames, or that can still reply to a half-closed peer, may have work left.
It loses the socket only after `PATIENCE` seconds without reading or sending, with a warning and a
reset.
"""

from collections import deque
from collections.abc import Callable, Generator
from sys import getsizeof
from time import monotonic
from typing import Any, Final, Protocol

from meshrt.process.behaviours.bounded_mailbox import BoundedMailbox, send_counted
from meshrt.process.behaviours.flow_control import Window
from meshrt.process.core.dead_letters import record_dead_letter
from meshrt.process.core.key_pid import KeyPid
from meshrt.process.core.key_role import ORIGINS, key_role
from meshrt.process.core.pid import Pid
from meshrt.process.core.process import Process
from meshrt.process.core.reason import NORMAL, SHUTDOWN, error, linked_reason
from meshrt.process.core.scheduler import scheduler
from meshrt.process.core.sendable import sendable
from meshrt.process.core.spawning import spawn
from meshrt.process.core.suspending import Suspending, call
from meshrt.process.core.timers import Timer
from meshrt.process.core.unwinding import throw
from meshrt.process.sockets.connection import UNSENT, report_cut
from meshrt.process.sockets.owners import OwnedSockets
from meshrt.system import log
from meshrt.system.crash.report import report
from meshrt.values import Panic
from meshrt.values.frame import Binary, Close, Text
from meshrt.values.preemption_marks import preemptible_in_callback

WINDOW: Final = 32
"""The number of frames of a WebSocket or a TCP socket that its owner has not read.

Limit (web, frames): The socket stops reading until the owner catches up.

A frame that is handed to a waiting owner counts as read. If it is skipped, there can be one more.
"""

WINDOW_BYTES: Final = 16 << 20
"""The memory of the frames of a WebSocket or a TCP socket that its owner has not read.

Limit (web, bytes): The socket stops reading until the owner catches up.

A character takes up to 4 bytes.
"""

GRACE: Final = 5.0
"""The time for the process of a WebSocket or TCP server's connection to exit, after it has received
the `Close` of its last socket. After `Tcp.connect`, it is the time to start a last reply.

Limit (web, seconds): The server stops the process. A socket from `Tcp.connect` closes.
"""

PATIENCE: Final = 60.0
"""The idle time of a half-closed TCP socket or WebSocket: its peer has stopped sending, and its
owner neither reads the remaining frames nor replies.

Limit (tcp, seconds): The socket closes, and unread input is lost.

It does not apply in a shutdown.
"""

NORMAL_CLOSURE: Final = 1000
INTERNAL_ERROR: Final = 1011


class Transport(Protocol):
    """The connection of a session. No method waits, and each must accept a closed connection."""

    @property
    def unsent(self) -> object:
        """A value that is true while output waits. It is cheaper to read than `behind`."""

    @property
    def behind(self) -> int:
        """The number of bytes that wait to be written."""

    @property
    def closed(self) -> bool:
        """Whether the connection is closed. The transport calls `Session.end` when it closes."""

    def send_message(self, message: str | bytes, /) -> object:
        """Send the content of a `Text` or a `Binary`, unless `leave` was called. May panic."""

    def set_reading(self, is_reading: bool, /) -> None:
        """Pause or resume reading. Timeouts for input must not expire during a pause."""

    def drop_slow_peer(self) -> None:
        """Close the connection at once, because more than `UNSENT` bytes wait to be written."""

    def abort(self) -> None:
        """Make sure that the peer sees no normal close, because the owner has run out of time."""

    def leave(self, code: int, reason: str, /) -> None:
        """Start to close, with 1000 for a `Close(reason)`, or with 1011 if a send has panicked.

        The transport flushes its output, and calls `Session.end` at once or within a deadline.
        """

    def disconnect(self, code: int, reason: str, /) -> None:
        """Flush the output and close, within a deadline, because the socket's process has exited.

        This is called once, also after `leave`. `code` is 1000 or 1011.
        """

    def release(self) -> None:
        """Note that the owner needs no more time, for a graceful shutdown.

        This is called once, after `disconnect`: when the owner has exited or has used up its grace
        period, or when a client's owner has read `Close`.
        """


class _Outbox(BoundedMailbox):
    """The mailbox of a socket, which is always empty. `Process.limit` thus has no effect on it."""

    __slots__ = ("_session", "transport")

    def __init__(self, process: Process, session: Session, transport: Transport) -> None:
        super().__init__(process)
        self._session = session
        self.transport = transport

    def append(self, message: Any) -> None:
        # An untyped pid accepts anything, and an error here would reach the sender.
        kind = message.__class__
        transport = self.transport
        if (kind is Text and message._0.__class__ is str) or (
            kind is Binary and message._0.__class__ is bytes
        ):
            # This comes first, so that a fast peer can get one larger message.
            if transport.unsent and transport.behind > UNSENT:
                transport.drop_slow_peer()
                return
            self._session.has_sent = True
            try:
                transport.send_message(message._0)
            except Panic as failure:
                # The peer must not get the later frames without this one.
                transport.leave(INTERNAL_ERROR, "internal error")
                self.process.interrupt(error(report(failure)))
        elif kind is Close and message._0.__class__ is str:
            self._session.leave(message._0)
        else:
            record_dead_letter(self.process, "not_a_frame")


def transport_of(pid: Process) -> Transport | None:
    """Return the connection of an open socket, or None for any other process."""
    return pid.mailbox.transport if isinstance(pid.mailbox, _Outbox) else None


class Session:
    """A socket and its owner.

    Args:
        transport: The connection.
        label: The name of the socket in `Process.info` and in tools, such as "TCP 10.0.0.7:51234".
        wrap: The program's function from a `Frame` to a message of the owner.
        on_frame: A function that is called with the owner when it takes a frame, for tracing.

    Attributes:
        socket: The `Pid<Frame>`.
        has_sent: Whether a frame was sent since the grace period last started.
    """

    __slots__ = (
        *("_deadline", "_has_left", "_is_half_open", "_is_paused", "_is_released"),
        *("_is_server", "_is_trivial", "_owner", "_pending", "_reason", "_transport", "_window"),
        *("_active_at", "_is_replying", "_on_frame", "_pending_size", "_sockets", "_wrap"),
        *("has_sent", "socket"),
    )

    def __init__(
        self,
        transport: Transport,
        label: str,
        wrap: Callable[..., Any],
        on_frame: Callable[[Process], None] | None = None,
    ) -> None:
        self._transport = transport
        self._wrap = wrap
        # A constructor cannot wait or panic, so it needs no process.
        self._is_trivial = isinstance(wrap, type) and on_frame is None
        self._on_frame = on_frame
        self._owner: Process | None = None
        self._sockets: OwnedSockets | None = None
        self._window = Window(self._on_read)
        # The frames that the transport has read and the owner has not been sent.
        self._pending: deque[Text | Binary] | None = None
        self._pending_size = 0
        # The content of `Close`, once the input has ended.
        self._reason: str | None = None
        # The grace period, which starts when the owner is sent `Close`.
        self._deadline: Timer | None = None
        self._active_at = 0.0
        # Whether the program has sent to a half-closed peer.
        self._is_replying = self.has_sent = False
        self._is_server = self._is_paused = self._is_half_open = False
        self._has_left = self._is_released = False
        self.socket = socket = spawn(self._run)
        socket.label = label
        socket.mailbox = _Outbox(socket, self, transport)
        socket.at_exit(self._on_socket_exit)

    # Methods for the transport.

    @preemptible_in_callback
    def start(self, me: Process, start: Callable[..., Any]) -> Generator[Any, Any]:
        """Call a server's `start` function in the process `me`, and make its result the owner.

        If that panics or `me` is terminated, the socket closes with 1011 and the exception
        propagates. `me` is not needed afterwards.
        """
        self._is_server = True
        try:
            self.own((yield from call(me, start, self.socket)), acceptor=me)
        except BaseException:
            self.socket.interrupt(error("the socket has no owner"))
            self.socket.at_exit(self._release)
            raise

    def own(self, owner: Pid, acceptor: Process | None = None) -> None:
        """Deliver the frames to `owner`. Panics if it is on another node or is the pid of a key.

        `acceptor` is the process that a server has started for the connection.
        """
        if isinstance(owner, KeyPid):
            raise Panic(
                f"{owner} is a key, which cannot own the socket of a server. "
                "Spawn a process that forwards the frames"
            )
        if not isinstance(owner, Process):
            raise Panic(
                f"the owner of a socket must run on the socket's node, but {owner} does not. "
                "Spawn a local process that forwards the frames"
            )
        self._owner = owner
        self._sockets = OwnedSockets.add(owner, acceptor)
        owner.at_exit(self._on_owner_exit)
        if (key := key_role(owner)) is not None:
            key.attach(self)
            if self.socket.alive:
                ORIGINS[self.socket.number] = owner.key_pid
        if self.socket.alive:
            self._wake()
        else:
            self._close_without_socket()

    def receive(self, data: str | bytes) -> None:
        """Pass a message to the owner, as `Text` or `Binary`. Does nothing after `end`."""
        if self._reason is not None:
            return
        frame = Text(data) if data.__class__ is str else Binary(data)  # type: ignore[arg-type]
        owner = self._owner
        if self._pending is not None:
            self._pending.append(frame)
        elif self._is_trivial and owner is not None and owner.waiting and not owner.skipped:
            # The owner has no unread message, so there is nothing to count.
            owner.send(self._wrap(frame))
            if scheduler.parked is not None:
                scheduler.wake()
            return
        else:
            self._pending = deque((frame,))
            self._wake()
        self._pending_size += getsizeof(data)
        if (
            len(self._pending) + self._window.unread >= WINDOW
            or self._pending_size + self._window.size >= WINDOW_BYTES
        ):
            self._set_paused(True)

    def end(self, reason: str, *, is_half_open: bool = False) -> None:
        """Send the remaining frames and `Close(reason)` to the owner. The first reason counts.

        With `is_half_open`, the owner can still send after it has read `Close`: until it exits or
        sends `Close`, or until the grace period is over.
        """
        if self._reason is None:
            self._reason = reason
            self._is_half_open = is_half_open
        self._wake()

    # The socket's process.

    def leave(self, reason: str) -> None:
        """Handle `Close(reason)`, which a process has sent to the socket."""
        if not self._has_left:
            self._has_left = True
            self._transport.leave(NORMAL_CLOSURE, reason)
            self._wake()

    def _wake(self) -> None:
        self.socket.resume(self, None)

    def _set_paused(self, is_paused: bool) -> None:
        if is_paused != self._is_paused:
            self._is_paused = is_paused
            self._transport.set_reading(not is_paused)

    @preemptible_in_callback
    def _run(self, me: Process) -> Generator[Any, Any]:
        window = self._window
        while self._owner is None or self._reason is None or self._pending:
            # After `end`, a selective `receive` must be able to reach `Close`.
            has_room = window.unread < WINDOW or self._reason is not None
            if self._owner is not None and self._pending and has_room:
                size = getsizeof(self._pending[0]._0)
                yield from self._deliver(me, self._pending.popleft(), size)
                self._pending_size -= size
                if me.budget:
                    me.budget -= 1
                else:
                    yield me.yield_turn()
                continue
            # The transport may call `receive` or `end` when it resumes reading.
            me.awaiting = self
            if not self._pending:
                self._pending = None
                self._set_paused(not has_room or window.size >= WINDOW_BYTES)
            yield
        yield from self._deliver_close(me)
        while (window.unread or self._is_half_open) and not (
            self._has_left or self._transport.closed
        ):
            me.awaiting = self
            yield

    @preemptible_in_callback
    def _deliver(self, me: Process, frame: object, size: int = 0) -> Generator[Any, Any]:
        assert self._owner is not None
        if self._wrap.__class__ is Suspending:
            message = yield from _without_mailbox(me, call(me, self._wrap, frame))
        else:
            message = self._wrap(frame)
        message = message if self._is_trivial else sendable(message)
        send_counted(self._owner, message, self._window, size)

    @preemptible_in_callback
    def _deliver_close(self, me: Process) -> Generator[Any, Any]:
        assert self._reason is not None
        yield from self._deliver(me, Close(self._reason))
        self._restart_grace_period()
        self._detach()

    def _detach(self) -> None:
        """Tell an owner that is a key that no further frame will arrive."""
        if (key := key_role(self._owner)) is not None:
            key.detach(self)

    def _on_read(self) -> None:
        if self._on_frame is not None and self._owner is not None:
            self._on_frame(self._owner)
        if self._deadline is not None:
            self._restart_grace_period()
            self._wake()
            self._release_client()
        elif self._is_paused or self._pending:
            self._wake()

    # Termination.

    @property
    def _is_shared(self) -> bool:
        """Whether the owner has another socket, or is a process that a server has not started."""
        assert self._sockets is not None
        return self._sockets.count > 1 or (self._is_server and not self._sockets.is_dedicated)

    def _on_socket_exit(self, socket: Process) -> None:
        assert socket.exit_reason is not None
        owner = self._owner
        # A process that has never existed has no reason.
        reason = socket.exit_reason if owner is None or owner.alive else owner.exit_reason
        self._pending = None
        if reason is None or reason.crashing or socket.exit_reason.crashing:
            self._transport.disconnect(INTERNAL_ERROR, "internal error")
        else:
            self._transport.disconnect(NORMAL_CLOSURE, "")
        self.end(socket.exit_reason.text)
        if owner is None:
            return
        if not owner.alive:
            self._release()
        elif self._deadline is None:
            self._close_without_socket()
        else:
            self._release_client()

    def _close_without_socket(self) -> None:
        """Send `Close` from a new process, because the socket has exited before it could."""

        def on_exit(process: Process) -> None:
            assert self._owner is not None
            assert process.exit_reason is not None
            if self._deadline is None and (self._owner.key_pid is not None or self._is_shared):
                owner = self._owner.key_pid or self._owner
                text = f"{owner} gets no `Close` from its socket {self.socket.label}"
                log.report("warning", "mesh.runtime", f"{text}: {process.exit_reason.text}")
                self._restart_grace_period()
                self._detach()
            elif self._deadline is None:
                # The owner would wait for `Close` forever, even if it traps exits.
                self._owner.interrupt(linked_reason(process, process.exit_reason))
            self._release_client()

        if not self._is_released:
            spawn(self._deliver_close).at_exit(on_exit)

    def _on_owner_exit(self, _owner: Process) -> None:
        if self.socket.alive:
            self.socket.interrupt(NORMAL)
        else:
            self._release()

    def _restart_grace_period(self, *, is_active: bool = True) -> None:
        self.has_sent = False
        if is_active:
            self._active_at = monotonic()
        if self._deadline is not None:
            scheduler.timers.cancel(self._deadline)
        if not self._is_released:
            self._deadline = scheduler.timers.start(monotonic() + GRACE, self._expire)

    def _expire(self, _timer: Timer) -> None:
        owner = self._owner
        assert owner is not None
        transport = self._transport
        is_open = self.socket.alive and not (self._has_left or transport.closed)
        can_reply = self._is_half_open and is_open
        self._is_replying |= can_reply and self.has_sent
        must_exit = self._is_server and not self._is_shared
        if self._window.unread or (can_reply and (self._is_server or self._is_replying)):
            # The transport has its own timeout for output that waits.
            is_active = can_reply and bool(self.has_sent or transport.unsent)
            if not scheduler.draining and (is_active or monotonic() < self._active_at + PATIENCE):
                self._restart_grace_period(is_active=is_active)
                return
            # The silence of an owner that outlives its sockets does not mean that it is stuck.
            if must_exit or self._is_replying or (self._is_server and self._window.unread):
                cause = "its owner has not finished in time after the input ended"
                report_cut(self.socket.label, f"{cause} (unread frames: {self._window.unread})")
                transport.abort()
        if must_exit:
            # This lets a `terminate` clause run, which has a deadline of its own.
            owner.interrupt(SHUTDOWN)
        else:
            self.socket.interrupt(NORMAL)
            self.socket.at_exit(self._release)

    def _release_client(self) -> None:
        if not (self._is_server or self.socket.alive or self._window.unread):
            self._release()

    def _release(self, _socket: object = None) -> None:
        if self._is_released:
            return
        self._is_released = True
        if self._deadline is not None:
            scheduler.timers.cancel(self._deadline)
        if self._owner is not None and self._owner.alive:
            self._owner.cancel_at_exit(self._on_owner_exit)
        if self._sockets is not None:
            self._sockets.remove(GRACE)
        self._transport.release()
        # Both refer to the session, which would need the cycle collector.
        self._window.on_read = lambda: None
        del self._transport


@preemptible_in_callback
def _without_mailbox(me: Process, steps: Generator[Any, Any, Any]) -> Generator[Any, Any, Any]:
    """Delegate to `steps`, but panic if they `receive`, which would take the socket's frames."""
    try:
        yielded = next(steps)
        while True:
            try:
                if me.waiting:
                    me.waiting = False
                    raise Panic(
                        "the function that wraps the frames of a socket cannot use `receive`"
                    )
                value = yield yielded
            except BaseException as signal:
                yielded = throw(steps, signal)
            else:
                yielded = steps.send(value)
    except StopIteration as end:
        return end.value
