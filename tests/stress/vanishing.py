"""HTTP load clients, some of which disconnect in the middle of a request or response.

A client that sends a complete request and keeps reading must receive exactly its own response.
"""

import os
import random
import re
import socket
import struct
import subprocess
import sys
from pathlib import Path
from threading import Thread
from typing import Final

import trio

from tests.support import forking

PROGRAM: Final = Path(__file__).with_name("web.mpl")

# The request paths and their relative frequencies.
_PATHS: Final = {"/quick": 10, "/echo": 4, "/panic": 1, "/count": 4, "/slow": 2, "/large": 1}

# The probability that a client disconnects instead of completing its next request.
_DISCONNECT_PROBABILITY: Final = 0.05

_HEAD: Final = re.compile(rb"HTTP/1\.1 (\d{3}) .*?\r\nContent-Length: (\d+)\r\n", re.S)


class BadResponse(Exception):
    """A missing response, or one that does not match its request."""


class Clients:
    """A load generator. `answered` counts responses, and `vanished` counts abrupt disconnects."""

    def __init__(self, port: int, seed: int) -> None:
        self.answered = 0
        self.vanished = 0
        self._port = port
        self._seed = seed

    async def run(self, count: int, seconds: float) -> None:
        """Send requests on `count` concurrent connections for `seconds`."""
        deadline = trio.current_time() + seconds
        async with trio.open_nursery() as nursery:
            for number in range(count):
                nursery.start_soon(self._client, random.Random(f"{self._seed} {number}"), deadline)

    async def _client(self, rng: random.Random, deadline: float) -> None:
        while trio.current_time() < deadline:
            stream = await trio.open_tcp_stream("127.0.0.1", self._port)
            async with stream:
                await self._converse(rng, stream, deadline)

    async def _converse(
        self, rng: random.Random, stream: trio.SocketStream, deadline: float
    ) -> None:
        rest = b""
        while trio.current_time() < deadline:
            tag = f"{rng.getrandbits(40):x}"
            (path,) = rng.choices(list(_PATHS), list(_PATHS.values()))
            body = b"b" * rng.choice((0, 10, 50_000)) if path == "/echo" else b""
            method = "POST" if path == "/echo" else "GET"
            request = (
                f"{method} {path}?id={tag} HTTP/1.1\r\nHost: x\r\n"
                f"Content-Length: {len(body)}\r\n\r\n"
            ).encode() + body
            if rng.random() < _DISCONNECT_PROBABILITY:
                await stream.send_all(request[: rng.randrange(len(request) + 1)])
                if rng.random() < 0.5:
                    # Close with a TCP reset instead of a FIN.
                    reset = struct.pack("ii", 1, 0)
                    stream.socket.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, reset)
                self.vanished += 1
                return
            await stream.send_all(request)
            while (found := _HEAD.match(rest)) is None or b"\r\n\r\n" not in rest:
                rest += await self._more(stream, tag)
            begin = rest.index(b"\r\n\r\n") + 4
            end = begin + int(found[2])
            while len(rest) < end:
                rest += await self._more(stream, tag)
            answer, rest = rest[begin:end], rest[end:]
            expected = b"Internal Server Error" if path == "/panic" else tag.encode()
            if not answer.startswith(expected) or (found[1] == b"500") != (path == "/panic"):
                raise BadResponse(f"{path} {tag}: {found[1].decode()} {answer[:100]!r}")
            self.answered += 1

    async def _more(self, stream: trio.SocketStream, tag: str) -> bytes:
        data = await stream.receive_some(65536)
        if not data:
            raise BadResponse(f"no response to {tag}")
        return bytes(data)


class Server:
    """The `web.mpl` server, running in its own OS process."""

    def __init__(self) -> None:
        self._process = forking.Popen(
            [sys.executable, "-m", "meshc", "run", str(PROGRAM)],
            env=os.environ | {"MESH_CRASH": "short"},
            stderr=subprocess.PIPE,
            text=True,
        )
        assert self._process.stderr is not None
        self.port = int(self._process.stderr.readline().rpartition(":")[2])
        self.panics = 0
        self._unexpected: list[str] = []
        Thread(target=self._read, daemon=True).start()

    def _read(self) -> None:
        assert self._process.stderr is not None
        for line in self._process.stderr:
            if line.endswith("it was asked for\n"):
                self.panics += 1
            elif summary := re.search(r"… and ([0-9,]+) more crash", line):
                self.panics += int(summary[1].replace(",", ""))
            else:
                self._unexpected.append(line)
        self._process.stderr.close()

    def memory(self) -> int:
        """Return the server's resident memory, in KiB."""
        fields = Path(f"/proc/{self._process.pid}/status").read_text()
        found = re.search(r"VmRSS:\s+(\d+)", fields)
        assert found
        return int(found[1])

    def end(self) -> list[str]:
        """Stop the server. Return any unexpected stderr lines and any unexpected exit status."""
        self._process.terminate()
        status = self._process.wait(60)
        return [*self._unexpected, *([] if status == 143 else [f"status {status}\n"])]
