"""Bodies of requests, as they come in: of a known length, or in chunks (RFC 9112, section 7)."""

from __future__ import annotations

import re
from typing import Final

from meshrt.web.http.request_parser import BODY, HEAD, HttpError

# The longest line that says how long a chunk is.
_SIZE_LINE: Final = 1024

_SIZE: Final = re.compile(rb"([0-9A-Fa-f]+)((?:[ \t]*;[^\x00-\x08\x0a-\x1f\x7f]*)?)\r\n")
_UNFINISHED_SIZE: Final = re.compile(rb"[0-9A-Fa-f]*(?:[ \t]*(?:;[^\x00-\x08\x0a-\x1f\x7f]*)?)?\r?")
_TRAILERS: Final = re.compile(
    rb"(?:[!#$%&'*+\-.^_`|~0-9A-Za-z]+:[^\x00-\x08\x0a-\x1f\x7f]*\r\n)*\r\n"
)
_LONE: Final = re.compile(rb"(?<!\r)\n|\r(?=[^\n])")


class FixedLengthBody:
    """A body of `length` bytes. `take(data)` is given what has come, and says how much of that is
    the body's; `whole` says that all of it has come. `drain()` gives what nobody has taken yet."""

    __slots__ = ("_left", "_parts", "whole")

    def __init__(self, length: int) -> None:
        self._left = length
        self._parts: list[bytes] = []
        self.whole = not length

    def take(self, data: bytes) -> int:
        """How many bytes of `data` belong to the body."""
        part = data[: self._left] if len(data) > self._left else data
        self._parts.append(part)
        self._left -= len(part)
        self.whole = not self._left
        return len(part)

    def drain(self) -> bytes:
        """What has come of the body since the last time."""
        parts, self._parts = self._parts, []
        return parts[0] if len(parts) == 1 else b"".join(parts)


class Chunked:
    """A body in chunks, of `most` bytes at most: as `FixedLengthBody`. Trailers are dropped. Raises
    `HttpError`."""

    __slots__ = ("_body", "_extensions", "_left", "_most", "whole")

    def __init__(self, most: int = BODY) -> None:
        self._body = bytearray()
        self._most = most
        # Bytes of the chunk that are to come, with the line end behind it; -1 in the trailers.
        self._left = 0
        self._extensions = 0
        self.whole = False

    def take(self, data: bytes) -> int:
        """How many bytes of `data` were understood; the rest is to be given again, with more."""
        at = 0
        while self._left >= 0:
            if self._left:
                at, more = self._chunk(data, at)
            else:
                at, more = self._size(data, at)
            if not more:
                return at
        return self._trailers(data, at)

    def _chunk(self, data: bytes, at: int) -> tuple[int, bool]:
        """Take what there is of a chunk: where it ends, and whether what follows can be read."""
        if self._left > 2:
            part = data[at : at + self._left - 2]
            self._body += part
            at += len(part)
            self._left -= len(part)
            if self._left > 2:
                return at, False
        end = data[at : at + 2]
        if end == b"\r\n":
            self._left = 0
            return at + 2, True
        if end not in (b"", b"\r"):
            raise HttpError(400)
        return at, False

    def _size(self, data: bytes, at: int) -> tuple[int, bool]:
        found = _SIZE.match(data, at)
        if found is None:
            if len(data) - at > _SIZE_LINE or _UNFINISHED_SIZE.fullmatch(data, at) is None:
                raise HttpError(400)
            return at, False
        size, extension = found.groups()
        self._extensions += len(extension)
        if self._extensions > HEAD or len(size) > _SIZE_LINE:
            raise HttpError(400)
        length = int(size, 16)
        self._most -= length
        if self._most < 0:
            raise HttpError(413)
        self._left = length + 2 if length else -1
        return found.end(), True

    def _trailers(self, data: bytes, at: int) -> int:
        found = _TRAILERS.match(data, at)
        if found is None:
            if len(data) - at > HEAD:
                raise HttpError(431)
            if b"\r\n\r\n" in data[at:] or _LONE.search(data, at):
                raise HttpError(400)
            return at
        if found.end() - at > HEAD:
            raise HttpError(431)
        self.whole = True
        return found.end()

    def drain(self) -> bytes:
        """What has come of the body since the last time."""
        data = bytes(self._body)
        self._body.clear()
        return data
