"""WebSocket frame encoding and strict parsing (RFC 6455, section 5)."""

from codecs import IncrementalDecoder, getincrementaldecoder
from typing import Final, NamedTuple


def mask_in_python(data: bytes, mask: bytes) -> bytes:
    """Return the XOR of `data` and the repeated 4 bytes of `mask` (RFC 6455, section 5.3)."""
    size = len(data)
    repeated = (mask * (size // 4 + 1))[:size]
    return (int.from_bytes(data, "little") ^ int.from_bytes(repeated, "little")).to_bytes(
        size, "little"
    )


try:
    # The package is optional, but its C extension is faster.
    from websockets.speedups import apply_mask
except ImportError:
    apply_mask = mask_in_python  # type: ignore[assignment]

MESSAGE: Final = 16 << 20
"""The size of a received WebSocket message.

Limit (web, bytes): The socket closes with code 1009. `Ws.max_message_size` lowers the limit.

It counts all frames of the message.
"""

TOO_BIG: Final = 1009
"""The close code for a message that exceeds the limit."""

CONTINUATION, TEXT, BINARY, CLOSE, PING, PONG = 0, 1, 2, 8, 9, 10

_KINDS: Final = {CONTINUATION, TEXT, BINARY, CLOSE, PING, PONG}

_UTF8: Final = getincrementaldecoder("utf-8")


class ProtocolError(Exception):
    """A protocol violation by the peer. The connection closes with this code and reason."""

    def __init__(self, code: int, reason: str) -> None:
        self.code = code
        self.reason = reason


class CloseFrame(NamedTuple):
    """The close event of a connection.

    `code` and `reason` are reported to the program. `reply_payload` is the body of the close frame
    that is sent to the peer.
    """

    code: int
    reason: str
    reply_payload: bytes

    @property
    def text(self) -> str:
        """The content of the `Close` that the owner of a socket receives."""
        return f"{self.code} {self.reason}" if self.reason else str(self.code)


def failure(code: int, reason: str) -> CloseFrame:
    """Return a close event that reports the same code and reason to the peer and the program."""
    return CloseFrame(code, reason, code.to_bytes(2, "big") + reason.encode())


LOST: Final = CloseFrame(1006, "", b"")
"""The connection broke without a close frame. The code is never sent (section 7.4.1)."""

Inbox = list[str | bytes | CloseFrame]
"""Text messages, binary messages and the close event, in order of arrival."""


def short_text(data: bytes) -> str | None:
    """Decode `data` if it is exactly one short text frame, the common case. Else return None."""
    size = len(data) - 6
    if 0 < size < 126 and data[1] == 128 + size and data[0] == 128 | TEXT:
        try:
            return apply_mask(data[6:], data[2:6]).decode()
        except UnicodeDecodeError:
            pass
    return None


class Decoder:
    """An incremental parser for the frames that a client sends, in messages of `limit` bytes.

    Attributes:
        pongs: Encoded replies to the client's pings. The caller sends and clears them.
    """

    __slots__ = ("_fragments", "_held", "_kind", "_limit", "_missing", "_validator", "pongs")

    def __init__(self, limit: int = MESSAGE) -> None:
        self._limit = limit
        # The start of an incomplete frame, and a lower bound of the bytes that it lacks. With
        # bytearrays, neither time nor memory depends on how finely the client splits its data.
        self._held = bytearray()
        self._missing = 0
        # The opcode and the payload so far of a fragmented message, or 0.
        self._kind = 0
        self._fragments = bytearray()
        self._validator: IncrementalDecoder | None = None
        self.pongs = b""

    @property
    def inside(self) -> bool:
        """Whether a frame or a fragmented message is partially received."""
        return bool(self._held or self._kind)

    @property
    def needs_next_read(self) -> bool:
        """Whether `short_text`, which has no state and no limit, must not get the next input."""
        return self.inside or self._limit < len(SHORT_TEXT)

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
            if kind < CLOSE and size + len(self._fragments) > self._limit:
                raise ProtocolError(TOO_BIG, "message too big")
            end = begin + 4 + size
            if have < end:
                self._missing = end - have
                break
            payload = apply_mask(data[begin + 4 : end], data[begin : begin + 4]) if size else b""
            at = end
            if kind == PING:
                self.pongs += frame(PONG, payload)
            elif kind == CLOSE:
                messages.append(_closing(payload))
                return
            elif kind != PONG:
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
    # All other codes are unassigned, or are reserved and must not appear in a close frame.
    valid = 1000 <= code <= 1003 or 1007 <= code <= 1014 or 3000 <= code <= 4999
    if len(payload) == 1 or not valid:
        raise ProtocolError(1002, "protocol error")
    return CloseFrame(code, _text(payload[2:]), payload[:2])


# Precomputed headers of short text frames, indexed by payload length.
SHORT_TEXT: Final = [bytes((128 | TEXT, size)) for size in range(126)]


def frame(kind: int, payload: bytes) -> bytes:
    """Encode an unfragmented, unmasked server frame with the opcode `kind`."""
    size = len(payload)
    if size < 126:
        return (SHORT_TEXT[size] if kind == TEXT else bytes((128 | kind, size))) + payload
    if size < 65536:
        return b"%c\x7e%b%b" % (128 | kind, size.to_bytes(2, "big"), payload)
    return b"%c\x7f%b%b" % (128 | kind, size.to_bytes(8, "big"), payload)


def close_frame(code: int, reason: str) -> bytes:
    """Encode a close frame, whose reason is shortened if necessary."""
    return frame(CLOSE, code.to_bytes(2, "big") + fit_reason(reason).encode())


def fit_reason(reason: str) -> str:
    """Return a reason that fits in a close frame: at most 123 bytes, with `…` after a cut."""
    data = reason.encode("utf-8", "replace")
    return data.decode() if len(data) <= 123 else f"{data[:120].decode('utf-8', 'ignore')}…"
