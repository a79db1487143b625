"""A client that sends bytes as they are."""

from __future__ import annotations

import re
import socket
import ssl
from contextlib import suppress
from dataclasses import dataclass

from tests.cluster.mesh_programs import Program

SECONDS = 30.0
"""How long a test waits for a server before it fails."""


def port_of(program: Program) -> int:
    """Where a server listens that is starting."""
    return int(program.error(r"server listening on .*:(\d+)$").group(1))


@dataclass
class Answer:
    """What a server has answered. `fields` by their names in lower case."""

    status: int
    fields: dict[str, str]
    body: str


class Client:
    """A connection, over TLS if there is a `context`."""

    def __init__(self, port: int, context: ssl.SSLContext | None = None) -> None:
        self.socket = socket.create_connection(("127.0.0.1", port), SECONDS)
        if context is not None:
            self.socket = context.wrap_socket(self.socket, server_hostname="localhost")
        self._rest = b""

    def __enter__(self) -> Client:
        return self

    def __exit__(self, *_: object) -> None:
        self.socket.close()

    def send(self, data: bytes) -> None:
        """Send it. A server that does not like it may have closed by now."""
        with suppress(BrokenPipeError, ConnectionResetError):
            self.socket.sendall(data)

    def end(self) -> None:
        """Say that nothing more will come."""
        self.socket.shutdown(socket.SHUT_WR)

    def rest(self) -> bytes:
        """Everything until the server closes the connection."""
        while data := self.socket.recv(65536):
            self._rest += data
        rest, self._rest = self._rest, b""
        return rest

    def head(self) -> tuple[int, dict[str, str]]:
        """Return the status and the fields of the next response.

        Every response except `100 Continue` must have a `Date`. It varies, so the result
        leaves it out.
        """
        while b"\r\n\r\n" not in self._rest:
            data = self.socket.recv(65536)
            assert data, f"the connection ended after {self._rest!r}"
            self._rest += data
        head, _, self._rest = self._rest.partition(b"\r\n\r\n")
        first, *lines = head.decode().split("\r\n")
        found = re.fullmatch(r"HTTP/1\.1 (\d{3}) .+", first)
        assert found, first
        fields = [line.split(": ", 1) for line in lines]
        names = [name.lower() for name, _ in fields]
        assert len(set(names)) == len(names), lines
        status, by_name = int(found[1]), {name.lower(): value for name, value in fields}
        date = by_name.pop("date", "")
        assert status == 100 or re.fullmatch(r"\w{3}, \d\d \w{3} \d{4} [\d:]{8} GMT", date), lines
        return status, by_name

    def take(self, size: int) -> bytes:
        """The next bytes, so many."""
        while len(self._rest) < size:
            data = self.socket.recv(1 << 20)
            assert data, f"the connection ended after {self._rest!r}"
            self._rest += data
        taken, self._rest = self._rest[:size], self._rest[size:]
        return taken

    def answer(self, *, bodiless: bool = False) -> Answer:
        """The next answer."""
        status, fields = self.head()
        length = 0 if bodiless else int(fields.get("content-length", 0))
        body = self.take(length)
        return Answer(status, fields, body.decode())

    def ask(
        self, target: str, *, method: str = "GET", body: bytes = b"", fields: str = ""
    ) -> Answer:
        """What is answered to a request."""
        self.send(request(target, method=method, body=body, fields=fields))
        return self.answer(bodiless=method == "HEAD")


def request(target: str, *, method: str = "GET", body: bytes = b"", fields: str = "") -> bytes:
    """The bytes of a request. `fields`: lines, each with its end."""
    length = f"Content-Length: {len(body)}\r\n" if body else ""
    return f"{method} {target} HTTP/1.1\r\nHost: x\r\n{length}{fields}\r\n".encode() + body


def answers(data: bytes) -> list[tuple[int, str]]:
    """Status and body of all answers in what a server has sent."""
    found = []
    while data:
        head, _, data = data.partition(b"\r\n\r\n")
        length = re.search(rb"(?i)content-length: (\d+)", head)
        size = int(length[1]) if length else 0
        found.append((int(head.split(b" ")[1]), data[:size].decode()))
        data = data[size:]
    return found
