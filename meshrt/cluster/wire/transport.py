"""The TLS transport, which carries messages after the handshake. See `dialling` for the setup.

Each connection has a reader task and a writer task (`TlsConnection.run`). `send` serializes and
queues a message. If the queue was empty, the first message of a dispatcher turn is written
immediately. A second message wakes the writer, which sends everything that is queued by the next
iteration of Trio's loop, in writes of up to 64 KiB. A single message thus needs no wakeup, and a
burst of thousands costs two system calls. Calls and replies are also written after every
`PIPELINE_DEPTH` messages, so that the peer works on one batch while this node prepares the next.
While a received burst is handled, the first message is not written immediately, because more
responses will follow.

The reader polls briefly, once per iteration of Trio's loop, if that has recently paid off
(`meshrt.process.sockets.busy_polling`). Then it sleeps.

For backpressure, a connection is `full` above `HIGH_WATER` queued bytes, and senders that can block
should call `wait_drained`. OTP similarly suspends a sender whose distribution buffer is busy.
Messages from other senders are queued without limit, so a peer is never disconnected just for being
slow. It is disconnected if it accepts no data for `write_timeout`, or for a shorter time while the
connection is closing. If the deadline passes because this program or its machine was suspended, the
timeout restarts.
"""

from collections.abc import Awaitable, Callable
from time import monotonic
from typing import Final

import trio
from trio.lowlevel import ParkingLot

from meshrt.cluster.terms.primitives import ProtocolError, describe_unknown
from meshrt.cluster.wire.codec import MessageCodec
from meshrt.cluster.wire.connection import ConnectionOwner, PeerInfo
from meshrt.cluster.wire.framing import FrameReader, FrameWriter
from meshrt.cluster.wire.messages import CookieProofs, Message, Send
from meshrt.cluster.wire.outbox import Outbox
from meshrt.cluster.wire.peer_log import Reporter
from meshrt.cluster.wire.reauthentication import Reauthentication
from meshrt.cluster.wire.tls import StreamBroken, TlsStream
from meshrt.process.core.scheduler import scheduler
from meshrt.process.sockets.busy_polling import Polling

HIGH_WATER: Final = 1024 * 1024
"""The data that is queued for another node before its queue counts as full.

Limit (clusters, bytes): A process that sends or publishes to that node blocks until the queue
drains.

A message that is being fragmented does not count.
"""
LOW_WATER: Final = 256 * 1024
"""The number of queued bytes at which blocked senders continue."""

PIPELINE_DEPTH: Final = 64
"""The number of messages after which a burst is written without waiting for the writer.

A `Send` does not count, because its sender does not wait for a reply.
"""

RECEIVED_BURST: Final = 8
"""The number of messages in one read from which their responses are written together."""

_WRITE_TIMEOUT: Final = 60.0
_LINGER: Final = 5.0
_OPERATIONS_PER_CHECKPOINT: Final = 4
_DROPS_REPORTED: Final = 100

ON_SEND: Final[list[Callable[[TlsConnection, Message], None]]] = []
"""Hooks that see each message that `send` has queued, or dropped on a closed connection."""


class TlsConnection:
    """An authenticated connection to one node, which implements `connection.Connection`.

    Messages may be queued immediately, but are not transferred until `run` is called. A connection
    that will not be run must be aborted, which notifies no owner. `trailing` holds the bytes that
    arrived with the last handshake message. If `pace` is set, received bytes wait until it returns.
    """

    def __init__(
        self,
        stream: TlsStream,
        peer: PeerInfo,
        reauthentication: Reauthentication,
        codec: MessageCodec,
        report: Reporter,
        *,
        trailing: bytes = b"",
        write_timeout: float = _WRITE_TIMEOUT,
    ) -> None:
        self.peer = peer
        self.reauthentication = reauthentication
        self._now = trio.lowlevel.current_clock().current_time
        self.last_received = self.last_sent = self._now()
        self.received_bytes = self.sent_bytes = 0
        self.pace: Callable[[TlsConnection], Awaitable[None]] | None = None
        self._stream = stream
        self._report = report
        self._trailing = trailing
        self._write_timeout = write_timeout
        self._writer = FrameWriter(codec)
        self._reader: FrameReader | None = FrameReader(codec, self._on_unknown)
        self._polling = Polling()
        self._owner: ConnectionOwner | None = None
        self._in_flight = 0
        self._unsent = b""
        self._close_reason: str | None = None
        self._running = False
        # The last dispatcher turn in which a message was written immediately.
        self._turn = -1
        # The progress of the current burst towards `PIPELINE_DEPTH`.
        self._burst = 0
        # Whether a received burst is being handled.
        self._corked = False
        self._unknown_types: set[str] = set()
        self._scope = trio.CancelScope()
        self._write_scope = trio.CancelScope()
        self._writer_parked = ParkingLot()
        self._drain_waiters = ParkingLot()

    @property
    def address(self) -> str:
        """The peer's IP address, or "" if the connection is closed."""
        return self._stream.peer_address

    @property
    def closed(self) -> bool:
        return self._close_reason is not None

    @property
    def has_old_cookie(self) -> bool:
        return self.reauthentication.has_old_cookie

    @property
    def queued_bytes(self) -> int:
        return self._writer.queued_bytes + self._writer.outbox.size + self._in_flight

    @property
    def retained_bytes(self) -> int:
        """The size of the messages that are not completely sent, or 0 after the close."""
        return 0 if self.closed else self.queued_bytes + self._writer.fragmented_bytes

    @property
    def partial_bytes(self) -> int:
        """The bytes that have arrived of a fragmented message."""
        return 0 if self._reader is None else len(self._reader.pieces)

    @property
    def full(self) -> bool:
        writer = self._writer
        return writer.queued_bytes > HIGH_WATER and writer.backlog > HIGH_WATER

    @property
    def outbox(self) -> Outbox:
        return self._writer.outbox

    def send(self, message: Message, sender: int | None = None) -> None:
        """Queue a message. Raises `Unsendable` or `TooLarge`; a closed connection drops it."""
        if self._close_reason is None:
            self._writer.put(message, sender)
            if self._writer_parked and not self._corked:
                self._burst = 0
                self._send_or_queue()
            elif not isinstance(message, Send):
                self._burst += 1
                if self._burst == PIPELINE_DEPTH:
                    self._burst = 0
                    self.push()
        if ON_SEND:
            for hook in ON_SEND:
                hook(self, message)

    def _send_or_queue(self) -> None:
        """Write the first message of a dispatcher turn immediately, and batch any further ones.

        Most turns send only one message. A second message wakes the writer, which sends all queued
        data in the next iteration of Trio's loop.
        """
        if self._turn == scheduler.turn:
            self._writer_parked.unpark()
            return
        self._turn = scheduler.turn
        self._write_now()
        if self._unsent or self._writer.queued_bytes:
            self._writer_parked.unpark()

    def push(self) -> None:
        """Write as much queued data as the socket accepts now, unless a write is in progress."""
        if self._running and not self._in_flight and self.queued_bytes:
            self._write_now()
            self._wake_if_drained()

    def _wake_if_drained(self) -> None:
        if self._drain_waiters and self._writer.backlog <= LOW_WATER:
            self._drain_waiters.unpark_all()

    def _write_now(self) -> None:
        # The writer task sends whatever the socket does not accept.
        data = self._writer.next_write()
        sent = self._stream.send_now(data)
        if sent:
            self.sent_bytes += sent
            self.last_sent = self._now()
        if sent < len(data):
            self._unsent = data[sent:]
            self._in_flight = len(self._unsent)

    async def wait_drained(self) -> None:
        """Wait until at most `LOW_WATER` bytes are queued or the connection is closed."""
        while self._close_reason is None and self._writer.backlog > LOW_WATER:
            await self._drain_waiters.park()

    def close(self, reason: str = "closed") -> None:
        """Close the connection after flushing its queue. Further calls have no effect."""
        if self._close_reason is not None:
            return
        self._end(reason)
        self._write_scope.deadline = min(self._write_scope.deadline, self._now() + _LINGER)
        self._writer_parked.unpark_all()

    def abort(self, reason: str = "aborted") -> None:
        """Close the connection immediately and discard queued data."""
        self._end(reason)
        self._writer.discard_long_messages()
        if self._running:
            self._scope.cancel()
        else:
            self._stream.close()

    async def run(self, owner: ConnectionOwner) -> None:
        """Transfer messages and report events to `owner` until the connection closes.

        Returns after `owner.connection_lost` has been called.
        """
        self._owner = owner
        self._running = True
        try:
            with self._scope:
                async with trio.open_nursery() as nursery:
                    nursery.start_soon(self._write_until_closed)
                    nursery.start_soon(self._read_until_closed)
        finally:
            self._end("the node is stopping")
            self._running = False
            self._stream.close()
            owner.connection_lost(self, self._close_reason or "")

    # ------------------------------------------------------------------- both directions

    def _end(self, reason: str) -> None:
        if self._close_reason is None:
            self._close_reason = reason
            self._writer.close_outbox()
        # Break the reference cycle through the reader. The garbage collector rarely scans old
        # objects, so each closed connection would otherwise retain 10 KB, mostly in OpenSSL.
        self._reader = None
        self._drain_waiters.unpark_all()

    def _lose(self, reason: str) -> None:
        self._end(reason)
        self._scope.cancel()

    async def _write_until_closed(self) -> None:
        try:
            await self._write()
        except StreamBroken as broken:
            self._lose(str(broken))
            return
        # Closing a socket with unread data sends a reset, which can discard the data that we just
        # sent. Wait for the peer to close its side.
        self._stream.end_sending()
        await trio.sleep(_LINGER)
        self._scope.cancel()

    async def _write(self) -> None:
        in_a_row = 0
        while True:
            data, self._unsent = self._unsent or self._writer.next_write(), b""
            if not data:
                if self._close_reason is not None:
                    return
                in_a_row = 0
                await self._writer_parked.park()
                continue
            self._in_flight = len(data)
            rest = memoryview(data)
            while rest:
                rest = rest[await self._send_some(rest) :]
                self.last_sent = self._now()
            # Even an empty view keeps the data.
            del rest
            self._in_flight = 0
            self.sent_bytes += len(data)
            self._wake_if_drained()
            in_a_row += 1
            if in_a_row == _OPERATIONS_PER_CHECKPOINT:
                in_a_row = 0
                await trio.lowlevel.checkpoint()

    async def _send_some(self, data: memoryview) -> int:
        """Send a prefix of `data` and return its length. Raises `StreamBroken` on a write
        timeout.
        """
        timeout = self._write_timeout
        if self._close_reason is not None:
            timeout = min(timeout, _LINGER)
        sent = 0
        with trio.move_on_after(timeout) as self._write_scope:
            sent = await self._stream.send_some(data)
        if sent == 0 and self._now() - self._write_scope.deadline < timeout / 4:
            raise StreamBroken("write timeout")
        return sent

    async def _read_until_closed(self) -> None:
        try:
            await self._read()
            self._lose("closed by the peer")
        except StreamBroken as broken:
            self._lose(str(broken))
        except ProtocolError as error:
            self._report(f"connection to {self.peer.name} closed: {error}")
            self._lose(f"protocol error: {error}")

    async def _read(self) -> None:
        receive = self._stream.receive_now
        in_a_row = 0
        while True:
            data, self._trailing = self._trailing or receive(), b""
            if data is None:
                in_a_row = 0
                data = await self._next()
            if not data:
                return
            self.last_received = self._now()
            self.received_bytes += len(data)
            if self.pace is not None:
                await self.pace(self)
            self._deliver(data)
            in_a_row += 1
            if in_a_row == _OPERATIONS_PER_CHECKPOINT:
                in_a_row = 0
                await trio.lowlevel.checkpoint()

    async def _next(self) -> bytes:
        """Wait for the peer's next bytes. Return b"" if it has closed the connection."""
        polling, receive = self._polling, self._stream.receive_now
        started_at = now = monotonic()
        end = polling.end(now)
        while now < end:
            await trio.lowlevel.checkpoint()
            data = receive()
            now = monotonic()
            if now >= end:
                polling.record_miss(now)
            elif data is not None:
                polling.record_hit()
            if data is not None:
                return data
        data = await self._stream.receive_later()
        polling.slept(monotonic() - started_at)
        return data

    def _deliver(self, data: bytes) -> None:
        reader = self._reader
        if reader is None:
            return
        messages = reader.receive(data)
        for message in messages:
            if message.__class__ is CookieProofs:
                messages = self._consume_proofs(messages)
                break
        if not messages or self._owner is None:
            return
        if len(messages) < RECEIVED_BURST:
            self._owner.messages_received(self, messages)
            return
        if self._writer_parked:
            self._burst = 0
        self._corked = True
        self._owner.messages_received(self, messages)
        self._corked = False
        if self.queued_bytes:
            # The writer runs after the next reads, so small batches merge again.
            self._writer_parked.unpark()

    def _consume_proofs(self, messages: list[Message]) -> list[Message]:
        """Handle the `CookieProofs` in `messages`, and return the rest. Raises `ProtocolError`."""
        for message in messages:
            if message.__class__ is CookieProofs:
                self.reauthentication.receive(message)
        return [message for message in messages if message.__class__ is not CookieProofs]

    def _on_unknown(self, name: str, message: Message) -> None:
        if name not in self._unknown_types and len(self._unknown_types) < _DROPS_REPORTED:
            self._unknown_types.add(name)
            self._report(f"message from {self.peer.name} dropped: {describe_unknown(name)}")
        if self._owner is not None:
            self._owner.message_dropped(self, message, name)
