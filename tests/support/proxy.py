"""A TCP proxy that injects network faults, which would otherwise need root privileges."""

from __future__ import annotations

import select
import socket
import threading
from contextlib import suppress

_BUFFER_SIZE = 1 << 16


class Proxy:
    """A proxy from its own `port` to the port `target`, both on the loopback interface.

    Attributes:
        dropped_answer: Set once the proxy has dropped the answer that `drop_answer` selects.
    """

    def __init__(self, target: int) -> None:
        self._target = target
        self._listener = socket.create_server(("127.0.0.1", 0))
        self.port: int = self._listener.getsockname()[1]
        self.dropped_answer = threading.Event()
        self._marker: bytes | None = None
        self._connected = threading.Event()
        self._connected.set()
        self._closed = False
        self._sockets: list[socket.socket] = []
        threading.Thread(target=self._accept, daemon=True).start()

    def cut(self) -> None:
        """Stop forwarding, but keep connections open, like a network that drops all packets."""
        self._connected.clear()

    def heal(self) -> None:
        """Forward again. As in TCP, delayed data arrives only if its sender is still connected."""
        self._connected.set()

    def disconnect(self) -> None:
        """Close all connections. Data that a cut has delayed is lost."""
        while self._sockets:
            with suppress(OSError):
                self._sockets.pop().shutdown(socket.SHUT_RDWR)

    def drop_answer(self, marker: bytes) -> None:
        """Forward the next request that contains `marker`, and disconnect instead of answering."""
        self.dropped_answer.clear()
        self._marker = marker

    def close(self) -> None:
        """Stop listening. Each connection closes when one of its ends does."""
        self._closed = True
        self.heal()
        # A connection wakes the thread in `accept` on every platform.
        socket.create_connection(("127.0.0.1", self.port)).close()

    def _accept(self) -> None:
        with self._listener:
            while True:
                client, _ = self._listener.accept()
                if self._closed:
                    client.close()
                    return
                threading.Thread(target=self._serve, args=(client,), daemon=True).start()

    def _serve(self, client: socket.socket) -> None:
        self._connected.wait()
        with suppress(OSError), client, socket.socket() as server:
            self._connect(server)
            self._sockets += (client, server)
            doomed = threading.Event()
            answers = threading.Thread(
                target=self._forward, args=(server, client, doomed, False), daemon=True
            )
            answers.start()
            self._forward(client, server, doomed, True)
            answers.join()

    def _connect(self, server: socket.socket) -> None:
        server.connect(("127.0.0.1", self._target))

    def _forward(
        self, source: socket.socket, sink: socket.socket, doomed: threading.Event, is_request: bool
    ) -> None:
        with suppress(OSError):
            sink.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
            while data := self._receive(source):
                if is_request and self._marker is not None and self._marker in data:
                    self._marker = None
                    doomed.set()
                elif not is_request and doomed.is_set():
                    self.dropped_answer.set()
                    break
                sink.sendall(data)
        self._connected.wait()
        with suppress(OSError):
            sink.shutdown(socket.SHUT_RDWR)

    def _receive(self, source: socket.socket) -> bytes:
        """Return the next data once it may be forwarded, or no data if the sender has gone."""
        data = source.recv(_BUFFER_SIZE)
        if not self._connected.is_set():
            self._connected.wait()
            poller = select.poll()
            poller.register(source, select.POLLIN)
            while poller.poll(0):
                if not (more := source.recv(_BUFFER_SIZE)):
                    return b""
                data += more
        return data
