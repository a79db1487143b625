"""A TCP proxy that can be closed to simulate a server outage."""

from __future__ import annotations

import socket
import threading
from contextlib import suppress


class Gate:
    """A proxy that forwards connections from the local `port` to a server."""

    def __init__(self, host: str, port: int) -> None:
        self._target = host, port
        self._passing: list[socket.socket] = []
        self._entrance = socket.create_server(("127.0.0.1", 0))
        self.port: int = self._entrance.getsockname()[1]
        threading.Thread(target=self._admit, args=(self._entrance,), daemon=True).start()

    def shut(self) -> None:
        """Drop all connections and stop listening."""
        # `shutdown` interrupts the `accept` call in the other thread.
        self._entrance.shutdown(socket.SHUT_RDWR)
        self._entrance.close()
        for end in self._passing:
            with suppress(OSError):
                end.shutdown(socket.SHUT_RDWR)
        self._passing.clear()

    def open(self) -> None:
        """Accept connections again, on the same port."""
        self._entrance = socket.create_server(("127.0.0.1", self.port))
        threading.Thread(target=self._admit, args=(self._entrance,), daemon=True).start()

    def _admit(self, entrance: socket.socket) -> None:
        with suppress(OSError):
            while True:
                near, _ = entrance.accept()
                far = socket.create_connection(self._target)
                self._passing += (near, far)
                for source, sink in ((near, far), (far, near)):
                    threading.Thread(target=_pass_on, args=(source, sink), daemon=True).start()


def _pass_on(source: socket.socket, sink: socket.socket) -> None:
    with suppress(OSError):
        while data := source.recv(65536):
            sink.sendall(data)
    with suppress(OSError):
        sink.shutdown(socket.SHUT_RDWR)
