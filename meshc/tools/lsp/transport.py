"""Messages in and out: JSON with a header that tells its length, on two file descriptors.

A thread of its own reads, so that the server sees at any time all that has come. It reads with
`os.read`: a thread that waits in `sys.stdin.buffer` makes Python abort at its end.
"""

from __future__ import annotations

import json
import os
from queue import Empty, SimpleQueue
from threading import Thread
from typing import Any

Message = dict[str, Any]

PARSE_ERROR = -32700
_PIECE = 1 << 16


class Transport:
    """The connection with an editor."""

    def __init__(self, reading: int, writing: int) -> None:
        self._reading = reading
        self._writing = writing
        self._inbox: SimpleQueue[Message | None] = SimpleQueue()
        Thread(target=self._read, name="reader", daemon=True).start()

    def receive(self) -> list[Message | None]:
        """All messages that have come, at least one; None stands for the end of the input."""
        found = [self._inbox.get()]
        found += self.waiting()
        return found

    def waiting(self) -> list[Message | None]:
        """The messages that have come by now."""
        found: list[Message | None] = []
        while True:
            try:
                found.append(self._inbox.get_nowait())
            except Empty:
                return found

    def has_more(self) -> bool:
        """Whether further messages wait."""
        return not self._inbox.empty()

    def send(self, message: Message) -> None:
        """Write one message."""
        body = json.dumps({"jsonrpc": "2.0", **message}, separators=(",", ":")).encode()
        data = memoryview(b"Content-Length: %d\r\n\r\n" % len(body) + body)
        while data:
            data = data[os.write(self._writing, data) :]

    def _read(self) -> None:
        buffer = b""
        while True:
            header, found, rest = buffer.partition(b"\r\n\r\n")
            length = _length(header) if found else None
            if length is not None and len(rest) >= length:
                buffer = rest[length:]
                self._take(rest[:length])
                continue
            try:
                piece = os.read(self._reading, _PIECE)
            except OSError:
                piece = b""
            if not piece:
                self._inbox.put(None)
                return
            buffer += piece

    def _take(self, body: bytes) -> None:
        try:
            message = json.loads(body)
        except ValueError:
            message = None
        if isinstance(message, dict):
            self._inbox.put(message)
        else:
            error = {"code": PARSE_ERROR, "message": "this is no message"}
            self.send({"id": None, "error": error})


def _length(header: bytes) -> int:
    for line in header.split(b"\r\n"):
        name, _, value = line.partition(b":")
        if name.strip().lower() == b"content-length" and value.strip().isdigit():
            return int(value)
    return 0
