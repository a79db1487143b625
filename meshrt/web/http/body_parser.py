"""Incremental parsers for request bodies (RFC 9112, sections 6 and 7)."""

from functools import partial
from types import SimpleNamespace
from typing import Final, NoReturn

from httptools import HttpParserCallbackError, HttpParserError, HttpRequestParser

from meshrt.web.http.request_parser import ANY_REQUEST_LINE, BODY, HEAD, HttpError

# The number of bytes that llhttp parses between two checks of the limits.
_WINDOW: Final = 2048

# The framing of a chunk without extensions: at most 16 digits and two line breaks.
_CHUNK_FRAMING: Final = 20


class Body:
    """A body that is being received. `is_complete` is true after its last byte."""

    __slots__ = ("_data", "is_complete")

    def __init__(self) -> None:
        self._data = bytearray()
        self.is_complete = False

    def take(self, data: bytes) -> int:
        """Consume the start of `data` that belongs to the body, and return its length.

        Raises `HttpError` if the body is malformed or exceeds a limit.
        """
        raise NotImplementedError

    def drain(self) -> bytes:
        """Return the content that has arrived since the last call."""
        data = bytes(self._data)
        self._data.clear()
        return data


class FixedLengthBody(Body):
    """A body of `length` bytes."""

    __slots__ = ("_left",)

    def __init__(self, length: int) -> None:
        super().__init__()
        self._left = length

    def take(self, data: bytes) -> int:
        part = data[: self._left]
        self._data += part
        self._left -= len(part)
        self.is_complete = not self._left
        return len(part)


class Chunked(Body):
    """A chunked body with at most `limit` bytes of content.

    Chunk extensions and trailers are dropped, and may have about `HEAD` bytes together.

    httptools does not report where a message ends, and a pipelined request may follow. So a second
    parser, the scout, reads each window first. The window in which it finds the end is then parsed
    line by line.
    """

    __slots__ = ("_events", "_in_trailers", "_overhead", "_parser", "_remaining", "_scout")

    def __init__(self, limit: int = BODY) -> None:
        super().__init__()
        self._remaining = limit
        self._overhead = 0
        self._in_trailers = False
        # Fragments of content, and b"" for each chunk header. The callbacks are built-in functions,
        # so that a flood of tiny chunks runs no Python code for each chunk.
        self._events: list[bytes] = []
        self._parser = _chunk_parser(
            on_body=self._events.append, on_chunk_header=partial(self._events.append, b"")
        )
        self._scout = _chunk_parser()

    def take(self, data: bytes) -> int:
        taken = 0
        while taken < len(data):
            pieces = [data[taken : taken + _WINDOW]]
            try:
                self._scout.feed_data(pieces[0])
            except HttpParserError:
                pieces = pieces[0].splitlines(keepends=True)
            for piece in pieces:
                self._feed(piece)
                taken += len(piece)
                if self.is_complete:
                    return taken
        return taken

    def _feed(self, piece: bytes) -> None:
        try:
            self._parser.feed_data(piece)
        except HttpParserCallbackError:
            self.is_complete = True
        except HttpParserError as error:
            raise HttpError(413 if "size overflow" in str(error) else 400) from None
        events = self._events
        content = b"".join(events)
        self._data += content
        self._remaining -= len(content)
        self._overhead += len(piece) - len(content) - _CHUNK_FRAMING * events.count(b"")
        # Unused framing allowance does not accumulate, apart from a chunk's final line break.
        self._overhead = max(self._overhead, -_CHUNK_FRAMING)
        if self._remaining < 0:
            raise HttpError(413)
        if self._overhead > HEAD:
            raise HttpError(431 if self._in_trailers and not events else 400)
        if events:
            # Only the last chunk has a header and no content.
            self._in_trailers = not events[-1]
            events.clear()


def _chunk_parser(**callbacks: object) -> HttpRequestParser:
    """Return a parser for one chunked body. It raises `HttpParserCallbackError` at the end."""
    parser = HttpRequestParser(SimpleNamespace(on_message_complete=_stop, **callbacks))
    parser.feed_data(ANY_REQUEST_LINE + b"\r\nTransfer-Encoding: chunked\r\n\r\n")
    return parser


def _stop() -> NoReturn:
    raise EOFError
