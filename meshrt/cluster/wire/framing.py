"""Framing: batching and fragmentation of messages on a byte stream, without I/O.

A frame consists of a kind (u8), a payload length (u32, big-endian) and up to 64 KiB of payload:

=========  =====================================================================
ONE        one encoded message
MANY       a msgpack array of encoded messages, each below 1 KiB, or a `SendMany`
PIECE      a fragment of a message that is too long for one frame; more follow
LAST       the last fragment of such a message
=========  =====================================================================

When the stream is writable, queued messages are sent in one write of up to 64 KiB. Small messages
share a frame, so they need no header of their own and the receiver decodes them in one call. The
array adds a level of nesting, but a message below 1 KiB cannot be near the decoder's depth limit.
Consecutive small messages to processes are merged into one `SendMany` (see `outbox`).

Other messages may be interleaved with the fragments of a long message. This avoids head-of-line
blocking on a slow link and false heartbeat timeouts, which is also why OTP fragments its messages.
Heartbeats and proofs are sent immediately, and every second write carries messages from other
processes. Ordering is guaranteed per sender, so later messages from the long message's sender wait
for its last fragment. Node-wide messages, such as those for global names, wait too, along with
everything queued after them. Publications also stay in order with each other, because the receiver
uses their serial numbers to place them among the requests for a key that moves.

A receiver buffers at most one frame, plus the fragments that have actually arrived, up to
`MAX_MESSAGE`. It rejects a frame longer than 64 KiB as soon as it reads the header.
"""

import struct
from collections import deque
from collections.abc import Callable
from typing import Any

from meshrt.cluster.terms.codec import MAX_ARRAY, Encoded
from meshrt.cluster.terms.primitives import ProtocolError
from meshrt.cluster.wire.codec import MessageCodec, known_length, message_of
from meshrt.cluster.wire.messages import (
    Call,
    CallReply,
    CookieProofs,
    Demonitor,
    Exit,
    Link,
    Message,
    Monitor,
    MonitorExit,
    Ping,
    Pong,
    Request,
    Send,
    SendMany,
    ShardEntries,
    ShardGroups,
    ShardOperation,
    ShardPart,
    ShardSlot,
    ShardStates,
    Spawn,
    SpawnReply,
    TracedCall,
    TracedRequest,
    TypedSend,
    Unlink,
    Unlinked,
)
from meshrt.cluster.wire.outbox import SMALL_TERM, Batch, Outbox

ONE, MANY, PIECE, LAST = 0, 1, 2, 3

MAX_PAYLOAD = 65_536 - 5
"""The maximum payload size. With its header, a full frame is 64 KiB."""

SMALL = 1024
"""Messages below this many bytes share a frame."""

Lane = int | str | tuple[str, object] | None

_HEADER = struct.Struct(">BI")
_ARRAY_16 = struct.Struct(">BH")

# Upper bounds in bytes for the fixed part of a `SendMany`, and for the average item of `receivers`
# (9 for a process number and 3 for a count).
_MANY_FIXED = 16
_MANY_RECEIVER = 6


class FrameWriter:
    """A queue that accepts messages and produces frames.

    `queued_bytes` excludes frame headers and the contents of an open `outbox`. `fragmented_bytes`
    is the part of a long message that has been written, and stays in memory with the rest.
    """

    def __init__(self, codec: MessageCodec) -> None:
        self.outbox = Outbox(codec.terms.pack_raw)
        self._outbox_used = False
        self.queued_bytes = self.fragmented_bytes = 0
        self._codec = codec
        self._queue: deque[bytes | Batch] = deque()
        self._urgent: deque[bytes | Batch] = deque()
        # The state of the message that is being fragmented: its unsent bytes, and the number of
        # queue entries that precede it. `_waiting` holds the messages that must not overtake it.
        self._fragmenting: memoryview | None = None
        self._before = 0
        self._turn = False
        self._waiting: deque[tuple[Encoded, set[Lane]]] = deque()
        self._lanes: set[Lane] = set()

    @property
    def backlog(self) -> int:
        """`queued_bytes` without the message that is being fragmented, which others can
        overtake.
        """
        long = self._fragmenting
        return self.queued_bytes if long is None else self.queued_bytes - len(long)

    def put(self, message: Message, sender: int | None = None) -> None:
        """Queue a message from the process number `sender`.

        Raises `Unsendable` or `TooLarge`, in which case nothing is queued.
        """
        data = self._codec.encode(message)
        size = len(data)
        if (
            self._queue
            and message.__class__ is Send
            and self._fragmenting is None
            and size < SMALL
            and self._put_in_outbox(message, data)
        ):
            return
        self.queued_bytes += size
        if message.__class__ in _URGENT:
            self._urgent.append(bytes(data))
            return
        if self._outbox_used:
            self.close_outbox()
        if self._fragmenting is None and size <= MAX_PAYLOAD and isinstance(data, bytes):
            # This is the common case.
            self._queue.append(data)
        else:
            self._arrange(data, _lanes(message, sender))

    def _put_in_outbox(self, message: Send, data: Encoded) -> bool:
        """Add a message with the encoding `data` to the outbox. Return False if it is too large."""
        outbox = self.outbox
        term = self._codec.term_of(message, data)
        if len(term) >= SMALL_TERM:
            return False
        if not outbox.room or outbox.creation != message.creation:
            self.close_outbox()
            outbox.open(message.creation)
            self._outbox_used = True
        outbox.room -= 1
        outbox.turn(None, message.number)
        outbox.add(term)
        return True

    def close_outbox(self) -> None:
        """Move the contents of the outbox to the queue."""
        self._outbox_used = False
        batch = self.outbox.close()
        if batch is not None:
            self._queue.append(batch)
            self.queued_bytes += len(batch.data)

    def _arrange(self, data: Encoded, lanes: set[Lane]) -> None:
        """Queue a message that needs fragmentation, or that arrives while another is fragmented."""
        if self._fragmenting is None:
            if len(data) <= MAX_PAYLOAD:
                self._queue.append(bytes(data))
                return
            self._fragmenting = memoryview(data)
            self._before = len(self._queue)
            self._turn = False
            self._lanes = lanes
        elif lanes & self._lanes or None in lanes or None in self._lanes or len(data) > MAX_PAYLOAD:
            self._waiting.append((data, lanes))
            self._lanes |= lanes
        else:
            self._queue.append(bytes(data))

    def _finish_fragmented(self) -> None:
        self._fragmenting = None
        self.fragmented_bytes = 0
        self._lanes = set()
        waiting = self._waiting
        while waiting and self._fragmenting is None:
            self._arrange(*waiting.popleft())
        if None in self._lanes:
            # Nothing may overtake a node-wide message, so the remaining messages stay in order.
            return
        self._waiting = deque()
        for data, lanes in waiting:
            self._arrange(data, lanes)

    def discard_long_messages(self) -> None:
        """Free the memory of the long messages, because nothing more will be written."""
        self._fragmenting = None
        self._waiting.clear()

    def next_write(self) -> bytes:
        """Return up to 64 KiB of whole frames to write next, or b"" if nothing is queued."""
        if self._outbox_used:
            self.close_outbox()
        elif len(self._queue) == 1 and not self._urgent and self._fragmenting is None:
            # Fast path for a single message, where latency matters most.
            sole_message = self._queue[0]
            if not isinstance(sole_message, Batch):
                self._queue.popleft()
                self.queued_bytes -= len(sole_message)
                return _HEADER.pack(ONE, len(sole_message)) + sole_message
        frames: list[bytes] = []
        room = MAX_PAYLOAD + _HEADER.size
        self._turn = not self._turn
        while room > 0:
            frame = self._next_frame(room)
            if not frame:
                break
            frames.append(frame)
            room -= len(frame)
        return b"".join(frames)

    def _next_frame(self, room: int) -> bytes:
        queue = self._urgent
        if not queue:
            queue = self._queue
            if self._fragmenting is not None and not self._before and (self._turn or not queue):
                return self._piece(self._fragmenting, room)
            if not queue:
                return b""
        waiting = len(queue)
        frame = self._build_whole_frame(queue, room)
        if self._before and queue is self._queue:
            self._before = max(0, self._before - waiting + len(queue))
        return frame

    def _build_whole_frame(self, queue: deque[bytes | Batch], room: int) -> bytes:
        """Build a frame of whole messages from `queue`. Return b"" if the first does not fit."""
        first = queue[0]
        if isinstance(first, Batch) or len(first) < SMALL:
            return self._many(queue, room - _HEADER.size - _ARRAY_16.size)
        if len(first) > room - _HEADER.size:
            return b""
        self.queued_bytes -= len(first)
        queue.popleft()
        return _HEADER.pack(ONE, len(first)) + first

    def _many(self, queue: deque[bytes | Batch], room: int) -> bytes:
        due = [b""]
        size = count = 0
        while queue and count < MAX_ARRAY:
            data = queue[0]
            if isinstance(data, bytes):
                length = len(data)
                if length >= SMALL or size + length > room:
                    break
                self.queued_bytes -= length
                queue.popleft()
            else:
                data = self._take_batches(queue, room - size)
                length = len(data)
                if not length:
                    break
            due.append(data)
            size += length
            count += 1
        if count == 0:
            return b""
        if count == 1:
            due[0] = _HEADER.pack(ONE, size)
        else:
            due[0] = _HEADER.pack(MANY, size + 3) + _ARRAY_16.pack(0xDC, count)
        return b"".join(due)

    def _take_batches(self, queue: deque[bytes | Batch], room: int) -> bytes:
        """Merge the batches at the front of `queue` into a `SendMany`. Return b"" if none fits."""
        batch = queue[0]
        assert isinstance(batch, Batch)
        creation = batch.creation
        receivers: list[int] = []
        terms = [b"", b""]
        room -= _MANY_FIXED
        count = size = 0
        while isinstance(batch, Batch) and batch.creation == creation:
            more = len(batch.data) + _MANY_RECEIVER * len(batch.receivers)
            if size + more > room or count + batch.length > MAX_ARRAY:
                break
            if len(receivers) + len(batch.receivers) > MAX_ARRAY:
                break
            queue.popleft()
            self.queued_bytes -= len(batch.data)
            if receivers and receivers[-2] == batch.receivers[0]:
                receivers[-1] += batch.receivers[1]
                receivers += batch.receivers[2:]
            else:
                receivers += batch.receivers
            terms.append(batch.data)
            count += batch.length
            size += more
            if not queue:
                break
            batch = queue[0]
        if count == 0:
            return b""
        terms[0] = self._codec.head_of_many(creation, receivers)
        terms[1] = _ARRAY_16.pack(0xDC, count)
        return b"".join(terms)

    def _piece(self, rest: memoryview, room: int) -> bytes:
        size = min(len(rest), room - _HEADER.size)
        if size <= 0:
            return b""
        self.queued_bytes -= size
        if size < len(rest):
            self._fragmenting = rest[size:]
            self.fragmented_bytes += size
            return _HEADER.pack(PIECE, size) + rest[:size]
        self._finish_fragmented()
        return _HEADER.pack(LAST, size) + rest[:size]


class FrameReader:
    """An incremental parser that converts received bytes to messages.

    A message that contains an unknown type is dropped and passed to `on_unknown(name, message)`,
    with None replacing the unknown values. Parsing then continues.
    """

    def __init__(self, codec: MessageCodec, on_unknown: Callable[[str, Message], None]) -> None:
        self._terms = codec.terms
        self._max_message = codec.max_received
        self._on_unknown = on_unknown
        self._buffer = b""
        self.pieces = bytearray()

    def receive(self, data: bytes) -> list[Message]:
        """Consume `data` and return the messages that it completes, in order.

        Raises `ProtocolError`, after which the stream is unusable.
        """
        buffer = self._buffer + data if self._buffer else data
        messages: list[Message] = []
        at = 0
        end = len(buffer)
        while end - at >= 5:
            kind, size = _HEADER.unpack_from(buffer, at)
            if size > MAX_PAYLOAD:
                raise ProtocolError(f"frame of {size} bytes")
            if kind > LAST:
                raise ProtocolError("unknown kind of frame")
            if end - at - 5 < size:
                break
            payload = buffer[at + 5 : at + 5 + size]
            at += 5 + size
            if kind == MANY:
                self._many(payload, messages)
            elif kind == ONE:
                self._decode_message(payload, messages)
            else:
                self._piece(kind, payload, messages)
        self._buffer = buffer[at:] if at else buffer
        return messages

    def _decode_message(self, payload: bytes | bytearray, messages: list[Message]) -> None:
        terms = self._terms
        terms.unknown = None
        message = message_of(terms.unpack(payload))
        if terms.unknown is None:
            messages.append(message)
            return
        unknown, parts, length = terms.unknown, terms.split(bytes(payload)), known_length(message)
        if len(parts) > length:
            # The unknown type may be in a field of a later release, which must have no effect.
            self._decode_message(_ARRAY_16.pack(0xDC, length) + b"".join(parts[:length]), messages)
        elif message.__class__ is SendMany:
            self._split_send_many(parts[-1], message, messages)
        else:
            self._on_unknown(unknown, message)

    def _split_send_many(self, array: bytes, message: SendMany, messages: list[Message]) -> None:
        """Split the `array` of terms of a `SendMany`, and drop only those with an unknown type."""
        terms = self._terms
        for send, part in zip(message.iter_sends(), terms.split(array), strict=True):
            terms.unknown = None
            # Decode each message separately to find out whether it is affected.
            terms.unpack(b"\x91" + part)
            if terms.unknown is None:
                messages.append(send)
            else:
                self._on_unknown(terms.unknown, send)

    def _many(self, payload: bytes, messages: list[Message]) -> None:
        terms = self._terms
        terms.unknown = None
        arrays: Any = terms.unpack(payload)
        if arrays.__class__ is not tuple:
            raise ProtocolError("not an array of messages")
        if terms.unknown is None:
            messages += map(message_of, arrays)
        else:
            for part in terms.split(payload):
                self._decode_message(part, messages)

    def _piece(self, kind: int, payload: bytes, messages: list[Message]) -> None:
        if len(self.pieces) + len(payload) > self._max_message:
            raise ProtocolError("message too long")
        if not payload:
            raise ProtocolError("empty fragment")
        self.pieces += payload
        if kind == LAST:
            reassembled, self.pieces = self.pieces, bytearray()
            self._decode_message(reassembled, messages)


_URGENT = frozenset((Ping, Pong, CookieProofs))


def _lanes(message: Message, sender: int | None) -> set[Lane]:
    """Return the lanes of a message. Messages that share a lane stay in order.

    A message in the lane None stays in order with all other messages.
    """
    if message.__class__ is Send and message.number == 0:
        return {sender, "publications"}
    if message.__class__ in _OF_SENDER:
        return {sender}
    get_process = _PROCESS_OF.get(message.__class__)
    return {None if get_process is None else get_process(message)}


# For these messages, the caller supplies the sending process.
_OF_SENDER = frozenset((Send, TypedSend, SendMany, CallReply))

# For these messages, a field identifies the sending process.
_PROCESS_OF: dict[type[Message], Callable[[Any], Lane]] = {
    Link: lambda m: m.sender.number,
    Unlink: lambda m: m.sender.number,
    Unlinked: lambda m: m.sender.number,
    Exit: lambda m: m.sender.number,
    Monitor: lambda m: m.watcher.number,
    Demonitor: lambda m: m.watcher.number,
    MonitorExit: lambda m: m.target.number,
    Spawn: lambda m: m.requester.number,
    # Messages from the new process must not overtake the reply that announces it.
    SpawnReply: lambda m: m.number,
    Call: lambda m: m.requester,
    Request: lambda m: m.requester,
    TracedCall: lambda m: m.requester,
    TracedRequest: lambda m: m.requester,
    ShardOperation: lambda m: m.requester,
    # The state of a key must not delay the other keys.
    ShardEntries: lambda m: (m.service, m.key),
    ShardGroups: lambda m: (m.service, m.key),
    ShardPart: lambda m: (m.service, m.key),
    ShardStates: lambda m: (m.service, None),
    ShardSlot: lambda m: (m.service, m.key),
}
