"""Line splitting for byte streams, without I/O."""

from typing import Final

MAX_LINE: Final = 1 << 20
"""The length of a line with `lines: true`, without its ending.

Limit (tcp, bytes): The owner receives `Close("line longer than 1 MiB")`, and Mesh logs and resets
the connection.
"""


class LineError(Exception):
    """A line is too long or is not UTF-8. The argument is the reason for the program."""


class LineSplitter:
    """A buffer that splits its input at each LF or CRLF, in linear time for any size of chunks."""

    __slots__ = ("_buffer", "_searched")

    def __init__(self) -> None:
        self._buffer = bytearray()
        # The length of the prefix that is known to contain no LF.
        self._searched = 0

    def __bool__(self) -> bool:
        """Return whether any input is buffered."""
        return bool(self._buffer)

    def feed(self, data: bytes) -> None:
        """Append input."""
        self._buffer += data

    def next_line(self, *, at_eof: bool) -> str | None:
        """Remove and return the next line without its ending, or None if it is incomplete.

        With `at_eof`, the last line needs no ending. Raises `LineError`, for a long line as soon as
        it has exceeded `MAX_LINE`.
        """
        buffer = self._buffer
        newline = buffer.find(b"\n", self._searched)
        end = len(buffer) if newline < 0 else newline
        is_last = newline < 0 and at_eof
        # A CR at the end of an incomplete line may be the start of its ending.
        length = end - (not is_last and buffer.endswith(b"\r", 0, end))
        if length > MAX_LINE:
            raise LineError("line longer than 1 MiB")
        if newline < 0 and not (at_eof and buffer):
            self._searched = end
            return None
        try:
            line = buffer[:length].decode()
        except UnicodeDecodeError:
            raise LineError("invalid UTF-8") from None
        # This is cheap, because a bytearray drops a prefix without moving the remaining bytes.
        del buffer[: end + 1]
        self._searched = 0
        return line
