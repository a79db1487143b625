"""Lines of standard input and of files, read bit by bit.

What reads is a thread while processes run. It puts what it has read into a buffer, so nothing is
lost when the process that waits for it is killed. (Python's own buffered reader will not do: at the
end of the program a thread that still waits in it holds its lock, which the interpreter takes for
fatal.)
"""

from __future__ import annotations

import os
from _thread import allocate_lock

from meshrt.crash_report import system_text
from meshrt.library import parks
from meshrt.system.offload import OFFLOAD
from meshrt.values import Panic

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections import deque
    from collections.abc import Callable, Iterator
    from typing import Any

    # A line that is not UTF-8 stays bytes.
    Line = str | bytes
else:
    # Without the Python part of `collections`, which costs a program 2 ms at its start.
    from _collections import deque

__mesh_preemptible__ = True

NOT_UTF8 = "stream did not contain valid UTF-8"

_CHUNK = 1 << 18


def _nothing() -> None:
    pass


class LineReader:
    """The lines of what `read(size)` gives bit by bit, until that is b""; then `close` is called.
    Several processes may read: each gets other lines. Who waits for one is a function of the
    library that says `parks=True`."""

    __slots__ = ("_close", "_come", "_ended", "_last", "_reading", "_reads", "read")

    def __init__(
        self, read: Callable[[int], bytes], close: Callable[[], object] = _nothing
    ) -> None:
        self.read = read
        self._close = close
        # Whole lines that have come, and those of them that nobody has taken yet.
        self._come: tuple[bytes, deque[Line]] = (b"", deque())
        # What has come of the next line.
        self._last = bytearray()
        self._reads = 0
        self._ended = False
        self._reading = allocate_lock()

    def next(self) -> Line | None:
        """The next line without its end, `\\n` or `\\r\\n`; None at the end. Raises OSError."""
        while True:
            # In this order, for a thread may be adding lines.
            reads, ended = self._reads, self._ended
            try:
                return self._come[1].popleft()
            except IndexError:
                if ended:
                    return None
            OFFLOAD.wait(self._fill, reads)

    def ahead(self) -> str | None:
        """The next line, which is not taken, if it has come already."""
        come = self._come[1]
        return readable(come[0]) if come else None

    def texts_come(self) -> Iterator[str]:
        """Iterate over the buffered lines without waiting for more.

        The iterator raises IndexError after the last one, and ValueError at invalid UTF-8."""
        come = self._come[1]
        # C code takes each line when it is asked for.
        lines: Iterator[Any] = iter(come.popleft, None)
        return map(text_of, lines) if bytes in set(map(type, come)) else lines

    def rest(self) -> str:
        """Return the remaining input unchanged. Raises OSError, and ValueError at invalid UTF-8."""
        return text_of(_text_or_bytes(self.rest_as_bytes()))

    def rest_as_bytes(self) -> bytes:
        """Return the remaining input unchanged. Raises OSError."""
        pieces: list[bytes] = []
        while True:
            reads, ended = self._reads, self._ended
            pieces.append(self._rest_of_come())
            if ended:
                return b"".join(pieces)
            OFFLOAD.wait(self._fill, reads)

    def _rest_of_come(self) -> bytes:
        """The bytes of the lines that have come, which are taken."""
        data, lines = self._come
        pieces = data.split(b"\n")
        taken = len(pieces) - data.endswith(b"\n") - len(lines)
        lines.clear()
        return b"\n".join(pieces[taken:])

    def _fill(self, reads_seen: int) -> None:
        """Read what comes next, unless another thread has read something since the caller saw
        `_reads` at `reads_seen`, and no lines."""
        with self._reading:
            if self._reads != reads_seen:
                return
            chunk = self.read(_CHUNK)
            end = chunk.rfind(b"\n") + 1
            if end or not chunk:
                self._last += chunk[:end]
                data = bytes(self._last)
                self._last.clear()
                self._come = data, deque(_lines_of(data))
            self._last += chunk[end:]
            if not chunk:
                self._ended = True
                self._close()
            self._reads += 1


@parks
def texts_of(reader: LineReader, name: str) -> Iterator[str]:
    """Yield the remaining lines. A read error or invalid UTF-8 is a panic of function `name`."""
    try:
        while (line := reader.next()) is not None:
            yield text_of(line)
            try:  # noqa: SIM105 - contextlib costs every program 3 ms at its start
                yield from reader.texts_come()
            except IndexError:
                pass
    except (OSError, ValueError) as error:
        raise Panic(f"{name}: {system_text(error)}") from None


def text_of(line: Line) -> str:
    """Return the line as a string. Raises ValueError if it is not UTF-8."""
    if isinstance(line, bytes):
        raise ValueError(NOT_UTF8)
    return line


def readable(line: Line) -> str:
    """Return the line with U+FFFD in place of invalid UTF-8, for interactive commands."""
    return line.decode("utf-8", "replace") if isinstance(line, bytes) else line


def _lines_of(data: bytes) -> list[Line]:
    """The lines of whole ones, without their ends."""
    if not data:
        return []
    if b"\r" in data:  # which is found out ten times as fast as what is replaced
        data = data.replace(b"\r\n", b"\n")
    data = data.removesuffix(b"\n")
    try:
        return [*data.decode().split("\n")]
    except UnicodeDecodeError:
        return [_text_or_bytes(line) for line in data.split(b"\n")]


def _text_or_bytes(line: bytes) -> Line:
    try:
        return line.decode()
    except UnicodeDecodeError:
        return line


def _read_standard_input(size: int) -> bytes:
    return os.read(0, size)


STANDARD_INPUT = LineReader(_read_standard_input)
