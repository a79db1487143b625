"""JSON-RPC transport with `Content-Length` framing, over two file descriptors.

A dedicated thread reads the input, so the server can always see all pending messages. The thread
uses `os.read`, because Python aborts at exit if a thread is blocked in `sys.stdin.buffer`.
"""

import json
import os
from queue import Empty, SimpleQueue
from threading import Thread
from typing import Any

Message = dict[str, Any]

PARSE_ERROR = -32700
_CHUNK_BYTES = 1 << 16


class Transport:
    """The connection to an editor."""

    def __init__(self, reading: int, writing: int) -> None:
        self._reading = reading
        self._writing = writing
        self._inbox: SimpleQueue[Message | None] = SimpleQueue()
        Thread(target=self._read, name="reader", daemon=True).start()

    def receive(self) -> list[Message | None]:
        """Wait for at least one message, and return all pending ones. None marks the end of
        input.
        """
        messages = [self._inbox.get()]
        messages += self.waiting()
        return messages

    def waiting(self) -> list[Message | None]:
        """Return the pending messages without blocking."""
        messages: list[Message | None] = []
        while True:
            try:
                messages.append(self._inbox.get_nowait())
            except Empty:
                return messages

    def has_more(self) -> bool:
        """Return whether any messages are pending."""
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
            header, separator, rest = buffer.partition(b"\r\n\r\n")
            length = _length(header) if separator else None
            if length is not None and len(rest) >= length:
                buffer = rest[length:]
                self._take(rest[:length])
                continue
            try:
                chunk = os.read(self._reading, _CHUNK_BYTES)
            except OSError:
                chunk = b""
            if not chunk:
                self._inbox.put(None)
                return
            buffer += chunk

    def _take(self, body: bytes) -> None:
        try:
            message = json.loads(body)
        except ValueError:
            message = None
        if isinstance(message, dict):
            self._inbox.put(message)
        else:
            error = {"code": PARSE_ERROR, "message": "invalid JSON-RPC message"}
            self.send({"id": None, "error": error})


def _length(header: bytes) -> int:
    for line in header.split(b"\r\n"):
        name, _, value = line.partition(b":")
        if name.strip().lower() == b"content-length" and value.strip().isdigit():
            return int(value)
    return 0
