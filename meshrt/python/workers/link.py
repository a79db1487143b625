"""The node's sockets to one Python worker. The reactor serves them, and no operation blocks."""

import marshal
import socket
from collections import deque
from collections.abc import Callable
from contextlib import suppress
from typing import Any, Final

import trio

from meshrt.process.multicore.fork_server import Connection
from meshrt.process.multicore.protocol import HEADER, frame_parts
from meshrt.process.sockets.reactor import NEVER, READ, WRITE, current_reactor

_READ_SIZE: Final = 1 << 16

_STOP_TIMEOUT: Final = 3.0
"""The time in which a stopping worker joins its threads and runs its `atexit` handlers.

Limit (python, seconds): The worker is killed.
"""


class Link:
    """A connection that passes each message of its worker to `on_message(tag, *fields)`.

    `deadline` is cancelled when the worker has had enough time to stop.
    """

    due = NEVER

    def __init__(self, connection: Connection, on_message: Callable[..., None]) -> None:
        self.connection = connection
        self.deadline = trio.CancelScope()
        self._socket = connection.socket
        self._on_message = on_message
        self._input = bytearray()
        self._output: deque[memoryview] = deque()
        self._is_open = self._can_send = True
        self._reactor = current_reactor()
        self._reactor.add(self._socket.fileno(), self, READ)

    def send(self, *message: Any) -> None:
        """Send a message, or discard it if the worker is stopping or has exited."""
        if self._can_send:
            was_empty = not self._output
            self._output += map(memoryview, frame_parts(message))
            if was_empty and not self._flush():
                self._reactor.change(self._socket.fileno(), READ | WRITE)

    def _flush(self) -> bool:
        output = self._output
        try:
            while output:
                output[0] = output[0][self._socket.send(output[0]) :]
                if output[0]:
                    break
                output.popleft()
        except BlockingIOError:
            pass
        except OSError:
            # The lifeline reports the exit.
            output.clear()
        return not output

    def ready(self, events: int) -> None:
        """Write until the socket is full, and read as much as one system call allows."""
        if events & WRITE and self._flush():
            self._reactor.change(self._socket.fileno(), READ)
        self._read()

    def _read(self) -> bool:
        try:
            data = self._socket.recv(_READ_SIZE)
        except BlockingIOError:
            return False
        except OSError:
            data = b""
        if not data:
            self.close()
        buffer = self._input
        buffer += data
        while len(buffer) >= (end := HEADER + int.from_bytes(buffer[:HEADER], "little")):
            message = marshal.loads(memoryview(buffer)[HEADER:end])
            del buffer[:end]
            self._on_message(*message)
        return bool(data)

    def overdue(self, now: float) -> None:
        """Do nothing, because a link has no deadline in the reactor."""

    def stop(self) -> None:
        """Ask the worker to exit. Its remaining messages are still delivered."""
        if self._can_send:
            self._can_send = False
            self.deadline.deadline = trio.current_time() + _STOP_TIMEOUT
            with suppress(OSError):
                self._socket.shutdown(socket.SHUT_WR)

    def close(self) -> None:
        """Leave the reactor, and ask the worker to exit."""
        if self._is_open:
            self._is_open = False
            self._reactor.remove(self._socket.fileno())
            self.stop()

    def finish(self) -> None:
        """Deliver the last messages of a worker that has exited."""
        while self._read():
            pass
        self.close()
