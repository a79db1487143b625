"""Threaded HTTP servers whose responses a test controls byte for byte."""

import socket
import ssl
import struct
from collections.abc import Callable
from socketserver import StreamRequestHandler, ThreadingTCPServer
from threading import Thread
from types import TracebackType
from typing import NamedTuple


class Received(NamedTuple):
    """A request that the server received.

    Attributes:
        headers: The headers in their original order and case.
        connection: The zero-based number of the connection that carried the request.
    """

    method: str
    target: str
    headers: list[tuple[str, str]]
    body: bytes
    connection: int

    def header(self, name: str) -> str | None:
        """Return the last value of a header, or None. The name is case-insensitive."""
        return {key.lower(): value for key, value in self.headers}.get(name.lower())


Answer = bytes | Callable[["Connection"], None]
"""The bytes of a response, or a function that handles the connection before it is closed."""


def answer(status: int = 200, body: bytes | str = b"", *headers: str) -> bytes:
    """Return a complete response that leaves the connection open."""
    content = body.encode() if isinstance(body, str) else body
    lines = (f"HTTP/1.1 {status} Reason", f"Content-Length: {len(content)}", *headers, "", "")
    return "\r\n".join(lines).encode() + content


def redirect(status: int, location: str) -> bytes:
    """Return a redirect response."""
    return answer(status, b"", f"Location: {location}")


def chunks(*pieces: bytes) -> bytes:
    """Return a response with a chunked body."""
    head = b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n"
    return head + b"".join(b"%x\r\n%s\r\n" % (len(piece), piece) for piece in (*pieces, b""))


def silence(connection: Connection) -> None:
    """Send no response, and wait until the client disconnects."""
    connection.rfile.read(1)


def reset(connection: Connection) -> None:
    """Abort the connection with a TCP reset."""
    linger = struct.pack("ii", 1, 0)
    connection.connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, linger)
    connection.rfile.close()
    connection.connection.close()


class Connection(StreamRequestHandler):
    """The handler for the requests of one connection."""

    server: Server

    def handle(self) -> None:
        number = self.server.connections
        self.server.connections += 1
        while line := self.rfile.readline():
            method, target, _ = line.decode().split(" ")
            headers = []
            while (field := self.rfile.readline().decode().strip()) != "":
                name, _, value = field.partition(":")
                headers.append((name, value.strip()))
            received = Received(method, target, headers, b"", number)
            body = self.rfile.read(int(received.header("content-length") or 0))
            received = received._replace(body=body)
            self.server.requests.append(received)
            given = self.server.respond(received)
            if not isinstance(given, bytes):
                given(self)
                return
            self.wfile.write(given)


class Server(ThreadingTCPServer):
    """An HTTP server that responds to each request with the result of `respond`.

    Use it as a context manager. To enable TLS, pass the paths of a certificate and its key as
    `files`. `requests` records every request received.
    """

    daemon_threads = True
    allow_reuse_address = True
    request_queue_size = 100

    def __init__(
        self, respond: Callable[[Received], Answer], files: tuple[str, str] | None = None
    ) -> None:
        super().__init__(("127.0.0.1", 0), Connection)
        self.respond = respond
        self.requests: list[Received] = []
        self.connections = 0
        self._context = None
        if files is not None:
            self._context = ssl.SSLContext(ssl.PROTOCOL_TLS_SERVER)
            self._context.load_cert_chain(*files)

    @property
    def port(self) -> int:
        port: int = self.server_address[1]
        return port

    @property
    def url(self) -> str:
        """The server's base URL, without a trailing slash."""
        scheme = "http" if self._context is None else "https"
        return f"{scheme}://localhost:{self.port}"

    def finish_request(self, request: object, client_address: object) -> None:
        """Perform the TLS handshake, if any, and serve the connection. Runs in its own thread."""
        assert isinstance(request, socket.socket)
        if self._context is None:
            Connection(request, client_address, self)
            return
        # The base class closes only `request`, from which `wrap_socket` takes the descriptor.
        with self._context.wrap_socket(request, server_side=True) as wrapped:
            Connection(wrapped, client_address, self)

    def handle_error(self, request: object, client_address: object) -> None:
        """Ignore errors, because clients may disconnect at any time."""

    def __enter__(self) -> Server:
        Thread(target=self.serve_forever, kwargs={"poll_interval": 0.01}, daemon=True).start()
        return self

    def __exit__(
        self,
        kind: type[BaseException] | None,
        error: BaseException | None,
        traceback: TracebackType | None,
    ) -> None:
        self.shutdown()
        self.server_close()
