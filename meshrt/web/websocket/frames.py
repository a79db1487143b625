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

# How many fragments are kept apart: empty ones would cost memory without end.
_FRAGMENTS: Final = 1024


_UTF8: Final = getincrementaldecoder("utf-8")


class ProtocolError(Exception):
    """The peer broke the protocol: the connection ends with this code and reason."""

    def __init__(self, code: int, reason: str) -> None:
        self.code = code
        self.reason = reason


class CloseFrame:
    """The peer ends the connection. `answer`: what its close frame is answered with."""

    __slots__ = ("answer", "code", "reason")

    def __init__(self, code: int, reason: str, answer: bytes) -> None:
        self.code = code
        self.reason = reason
        self.answer = answer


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

    __slots__ = ("_held", "_kind", "_missing", "_parts", "_size", "_text", "pong", "pongs")

    def __init__(self) -> None:
        # The beginning of a frame, and how many bytes it lacks, as far as that is known.
        self._held: list[bytes] = []
        self._missing = 0
        # The message whose fragments are coming, if one is: its kind, what they say, and their
        # size.
        self._kind = 0
        self._parts: list[str] = []
        self._size = 0
        self._text: IncrementalDecoder | None = None
        self.pongs = b""
        self.pong = b""

    @property
    def inside(self) -> bool:
        """Whether a frame, or a message of several, has begun and not ended."""
        return bool(self._held or self._kind)

    def read(self, data: bytes, messages: list[str | CloseFrame]) -> None:
        """Put what the frames in `data` say into `messages`. Raises `ProtocolError`; what came
        before that is in `messages`."""
        if self._held:
            self._held.append(data)
            self._missing -= len(data)
            if self._missing > 0:
                return
            data = b"".join(self._held)
            self._held = []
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
            if size + self._size > MESSAGE:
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
                text = self._message(kind, first >= 128, payload)
                if text is not None:
                    messages.append(text)
        if at < have:
            self._held.append(data[at:] if at else data)

    def _message(self, kind: int, last: bool, payload: bytes) -> str | None:
        """The message that is whole with this frame, if it is."""
        if (kind == CONTINUATION) != bool(self._kind):
            raise ProtocolError(1002, "protocol error")
        kind = kind or self._kind
        if last and self._text is None:
            return _text(payload) if kind == TEXT else payload.decode("utf-8", "replace")
        if self._text is None:
            self._text = _UTF8("strict" if kind == TEXT else "replace")
        # What is no text is refused with the fragment that has it, not when all have come.
        try:
            self._parts.append(self._text.decode(payload, last))
        except UnicodeDecodeError:
            raise ProtocolError(1007, "invalid UTF-8") from None
        if last:
            text = "".join(self._parts)
            self._parts, self._text = [], None
            self._kind = self._size = 0
            return text
        self._kind = kind
        self._size += len(payload)
        if len(self._parts) >= _FRAGMENTS:
            self._parts = ["".join(self._parts)]
        return None


def _text(payload: bytes) -> str:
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
