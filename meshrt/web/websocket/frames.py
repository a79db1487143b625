"""Frames of WebSocket, strictly (RFC 6455, section 5)."""

from __future__ import annotations

from codecs import IncrementalDecoder, getincrementaldecoder
from typing import Final

try:
    from websockets.speedups import apply_mask
except ImportError:
    # There is no wheel with C code for this machine.
    from websockets.utils import apply_mask

MESSAGE: Final = 16 << 20
"""How many bytes a message may have, in one frame or many."""

CONTINUATION, TEXT, BINARY, CLOSE, PING, PONG = 0, 1, 2, 8, 9, 10

_KINDS: Final = {CONTINUATION, TEXT, BINARY, CLOSE, PING, PONG}

_UTF8: Final = getincrementaldecoder("utf-8")


class ProtocolError(Exception):
    """The peer broke the protocol: the connection ends with this code and reason."""

    def __init__(self, code: int, reason: str) -> None:
        self.code = code
        self.reason = reason


class CloseFrame:
    """The closing of a connection.

    `code` and `reason` are for the program. `answer` is the payload of the close frame that the
    peer gets."""

    __slots__ = ("answer", "code", "reason")

    def __init__(self, code: int, reason: str, answer: bytes) -> None:
        self.code = code
        self.reason = reason
        self.answer = answer


def failure(code: int, reason: str) -> CloseFrame:
    """Return a closing that tells the peer and the program the same code and reason."""
    return CloseFrame(code, reason, code.to_bytes(2, "big") + reason.encode())


LOST: Final = CloseFrame(1006, "", b"")
"""The connection broke without a close frame. The code is never sent (section 7.4.1)."""

Inbox = list[str | bytes | CloseFrame]
"""Text messages, binary messages and the closing, in order of arrival."""


def memory_size(message: str | bytes | CloseFrame) -> int:
    """Estimate the bytes that an entry of an inbox occupies. An empty message counts too."""
    return 64 if isinstance(message, CloseFrame) else 64 + len(message)


def short_text(data: bytes) -> str | None:
    """The text of a short message, if `data` is that and nothing else, as most of the time."""
    size = len(data) - 6
    if 0 < size < 126 and data[1] == 128 + size and data[0] == 128 | TEXT:
        try:
            return apply_mask(data[6:], data[2:6]).decode()
        except UnicodeDecodeError:
            pass
    return None


class Decoder:
    """Reads the frames of a client. `pongs` are answers to its pings, to be sent and taken away;
    `pong` is what its last pong said."""

    __slots__ = ("_fragments", "_held", "_kind", "_missing", "_validator", "pong", "pongs")

    def __init__(self) -> None:
        # The start of an incomplete frame, and a lower bound of the bytes that it lacks. With
        # bytearrays, neither time nor memory depends on how finely the client splits its data.
        self._held = bytearray()
        self._missing = 0
        # The opcode and the payload so far of a fragmented message, or 0.
        self._kind = 0
        self._fragments = bytearray()
        self._validator: IncrementalDecoder | None = None
        self.pongs = b""
        self.pong = b""

    @property
    def inside(self) -> bool:
        """Whether a frame, or a message of several, has begun and not ended."""
        return bool(self._held or self._kind)

    def read(self, data: bytes, messages: Inbox) -> None:
        """Append the messages that `data` completes to `messages`.

        Raises `ProtocolError`, after appending the messages that precede the error."""
        if self._held:
            self._held += data
            self._missing -= len(data)
            if self._missing > 0:
                return
            data = bytes(self._held)
            self._held.clear()
        at = 0
        have = len(data)
        self._missing = 1
        while have - at >= 2:
            first, second = data[at], data[at + 1]
            kind = first & 15
            size = second & 127
            if first & 0x70 or kind not in _KINDS or second < 128:
                raise ProtocolError(1002, "protocol error")
            if kind >= CLOSE and (size > 125 or first < 128):
                raise ProtocolError(1002, "protocol error")
            begin = at + 2
            if size > 125:
                begin += 2 if size == 126 else 8
                if have < begin:
                    break
                shortest = 126 if size == 126 else 65536
                size = int.from_bytes(data[at + 2 : begin], "big")
                if size < shortest or size >> 63:
                    raise ProtocolError(1002, "protocol error")
            if kind < CLOSE and size + len(self._fragments) > MESSAGE:
                raise ProtocolError(1009, "message too big")
            end = begin + 4 + size
            if have < end:
                self._missing = end - have
                break
            payload = apply_mask(data[begin + 4 : end], data[begin : begin + 4]) if size else b""
            at = end
            if kind == PING:
                self.pongs += frame(PONG, payload)
            elif kind == PONG:
                self.pong = payload
            elif kind == CLOSE:
                messages.append(_closing(payload))
                return
            else:
                message = self._message(kind, first >= 128, payload)
                if message is not None:
                    messages.append(message)
        if at < have:
            self._held += data[at:]

    def _message(self, kind: int, last: bool, payload: bytes) -> str | bytes | None:
        """Return the message that this frame completes, or None."""
        if (kind == CONTINUATION) != bool(self._kind):
            raise ProtocolError(1002, "protocol error")
        if kind != CONTINUATION:
            if last:
                return _text(payload) if kind == TEXT else payload
            self._kind = kind
            self._validator = _UTF8() if kind == TEXT else None
        self._fragments += payload
        if last:
            message = _text(self._fragments) if self._kind == TEXT else bytes(self._fragments)
            self._fragments.clear()
            self._kind = 0
            return message
        if self._validator is not None:
            # Invalid text fails with its fragment, not at the end of the message.
            try:
                self._validator.decode(payload)
            except UnicodeDecodeError:
                raise ProtocolError(1007, "invalid UTF-8") from None
        return None


def _text(payload: bytes | bytearray) -> str:
    try:
        return payload.decode()
    except UnicodeDecodeError:
        raise ProtocolError(1007, "invalid UTF-8") from None


def _closing(payload: bytes) -> CloseFrame:
    if not payload:
        return CloseFrame(1000, "", b"")
    code = int.from_bytes(payload[:2], "big")
    # Others are no codes, or only tell why there was no close frame.
    valid = 1000 <= code <= 1003 or 1007 <= code <= 1014 or 3000 <= code <= 4999
    if len(payload) == 1 or not valid:
        raise ProtocolError(1002, "protocol error")
    try:
        return CloseFrame(code, payload[2:].decode(), payload[:2])
    except UnicodeDecodeError:
        raise ProtocolError(1007, "invalid UTF-8") from None


# The beginnings of short frames with text.
SHORT_TEXT: Final = [bytes((128 | TEXT, size)) for size in range(126)]


def frame(kind: int, payload: bytes) -> bytes:
    """A frame of a server: whole and unmasked."""
    size = len(payload)
    if size < 126:
        return (SHORT_TEXT[size] if kind == TEXT else bytes((128 | kind, size))) + payload
    if size < 65536:
        return b"%c\x7e%b%b" % (128 | kind, size.to_bytes(2, "big"), payload)
    return b"%c\x7f%b%b" % (128 | kind, size.to_bytes(8, "big"), payload)


def close_frame(code: int, reason: str) -> bytes:
    """The frame that ends a connection."""
    return frame(CLOSE, code.to_bytes(2, "big") + reason.encode("utf-8", "replace")[:123])
