"""A TCP proxy that injects network faults, which would otherwise need root privileges."""

import select
import socket
import threading
import time
from collections import Counter
from contextlib import suppress

_BUFFER_SIZE = 1 << 16


class Proxy:
    """A proxy from its own `port` to the port `target`, both on the loopback interface.

    Attributes:
        dropped_answer: Set once the proxy has dropped the answer that `drop_answer` selects.
        allowance: The bytes that it forwards before it closes one connection, or None. It is None
            again afterwards.
        latency: The seconds by which it delays each request, and thus each round trip.
    """

    def __init__(self, target: int) -> None:
        self.target = target
        self._listener = socket.create_server(("127.0.0.1", 0))
        self.port: int = self._listener.getsockname()[1]
        self.dropped_answer = threading.Event()
        self.allowance: int | None = None
        self.latency = 0.0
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
        with suppress(OSError), client, self._connect() as server:
            self._sockets += (client, server)
            doomed = threading.Event()
            answers = threading.Thread(
                target=self._forward, args=(server, client, doomed, False), daemon=True
            )
            answers.start()
            self._forward(client, server, doomed, True)
            answers.join()

    def _connect(self) -> socket.socket:
        return socket.create_connection(("127.0.0.1", self.target))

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
                if (allowance := self.allowance) is not None:
                    self.allowance = allowance - len(data) if allowance >= len(data) else None
                    if self.allowance is None:
                        break
                if is_request and self.latency:
                    time.sleep(self.latency)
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


class Balancer(Proxy):
    """A TCP load balancer, which connects to its targets in turn.

    With `skips_refusals`, it tries the next target if one refuses the connection.
    """

    def __init__(self, *, skips_refusals: bool = False) -> None:
        self._skips_refusals = skips_refusals
        self._targets: list[int] = []
        self._servers: list[tuple[socket.socket, int]] = []
        self._lock = threading.Lock()
        super().__init__(0)

    def add(self, port: int) -> None:
        """Send new connections to `port` too."""
        with self._lock:
            self._targets.append(port)

    def remove(self, port: int) -> None:
        """Send no new connections to `port`. Some may still be in its accept queue."""
        with self._lock:
            self._targets.remove(port)

    def connections(self) -> Counter[int]:
        """Return the number of open connections to each target."""
        with self._lock:
            return Counter(port for server, port in self._servers if server.fileno() != -1)

    def _connect(self) -> socket.socket:
        with self._lock:
            for _ in range(len(self._targets) if self._skips_refusals else 1):
                self._targets.append(port := self._targets.pop(0))
                with suppress(ConnectionRefusedError):
                    server = socket.create_connection(("127.0.0.1", port))
                    self._servers.append((server, port))
                    return server
        raise ConnectionRefusedError
