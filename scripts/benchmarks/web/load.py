"""A client that asks as fast as it is answered, over many connections at once.

    python -m scripts.benchmarks.web.load PORT CONNECTIONS SECONDS TASK

It prints how many answers came in how many seconds, and the median and the 99th percentile of the
time that one took, in microseconds.
"""

from __future__ import annotations

import select
import socket
import sys
from time import perf_counter

from tests.support.websocket_frames import client_frame

_BODY = b"x" * 10_240

REQUESTS = {
    "hello": b"GET /hello HTTP/1.1\r\nHost: localhost\r\nUser-Agent: bench\r\nAccept: */*\r\n\r\n",
    "item": (
        b"GET /items/42 HTTP/1.1\r\nHost: localhost\r\nUser-Agent: bench\r\nAccept: */*\r\n\r\n"
    ),
    "echo": b"POST /echo HTTP/1.1\r\nHost: localhost\r\nContent-Type: text/plain\r\n"
    b"Content-Length: %d\r\n\r\n%b" % (len(_BODY), _BODY),
    "new": b"GET /hello HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n",
    "ws": client_frame(1, b"x" * 32),
}
"""What is sent again and again. `new` takes a connection for each request."""

_HANDSHAKE = (
    b"GET / HTTP/1.1\r\nHost: localhost\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
    b"Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\nSec-WebSocket-Version: 13\r\n\r\n"
)


def connect(port: int, task: str) -> tuple[socket.socket, int]:
    """A connection, and how long each answer will be: all are alike."""
    stream = socket.create_connection(("127.0.0.1", port), 10)
    stream.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    if task == "ws":
        stream.sendall(_HANDSHAKE)
        answer = b""
        while b"\r\n\r\n" not in answer:
            answer += stream.recv(4096)
        return stream, 34
    stream.sendall(REQUESTS[task])
    answer = b""
    while b"\r\n\r\n" not in answer:
        answer += stream.recv(65536)
    head, _, body = answer.partition(b"\r\n\r\n")
    if not head.startswith(b"HTTP/1.1 200"):
        raise SystemExit(f"answered with {head!r}")
    fields = dict(line.lower().split(b": ", 1) for line in head.split(b"\r\n")[1:])
    length = int(fields[b"content-length"])
    while len(body) < length:
        body += stream.recv(65536)
    return stream, len(head) + 4 + length


def ask(port: int, connections: int, seconds: float, task: str) -> list[float]:
    """The times that answers took."""
    data = REQUESTS[task]
    poll = select.epoll()
    open_: dict[int, list[object]] = {}
    times: list[float] = []
    for _ in range(connections):
        stream, length = connect(port, task)
        stream.setblocking(False)
        open_[stream.fileno()] = [stream, 0, perf_counter()]
        poll.register(stream, select.EPOLLIN)
        stream.send(data)
    end = perf_counter() + seconds
    while (now := perf_counter()) < end:
        for number, _event in poll.poll(1):
            state = open_[number]
            stream = state[0]
            state[1] += len(stream.recv(65536))  # type: ignore[attr-defined,operator]
            if state[1] >= length:  # type: ignore[operator]
                now = perf_counter()
                times.append(now - state[2])  # type: ignore[operator]
                state[1], state[2] = 0, now
                stream.send(data)  # type: ignore[attr-defined]
    return times


def ask_anew(port: int, seconds: float) -> list[float]:
    """As `ask`, with a new connection each time, sixteen at once."""
    data = REQUESTS["new"]
    poll = select.epoll()
    open_: dict[int, tuple[socket.socket, float]] = {}
    times: list[float] = []

    def begin() -> None:
        stream = socket.socket()
        stream.setblocking(False)
        stream.connect_ex(("127.0.0.1", port))
        open_[stream.fileno()] = (stream, perf_counter())
        poll.register(stream, select.EPOLLOUT)

    for _ in range(16):
        begin()
    end = perf_counter() + seconds
    while perf_counter() < end:
        for number, event in poll.poll(1):
            stream, since = open_[number]
            if event & select.EPOLLOUT:
                stream.send(data)
                poll.modify(stream, select.EPOLLIN)
            elif not stream.recv(65536):
                times.append(perf_counter() - since)
                del open_[number]
                poll.unregister(stream)
                stream.close()
                begin()
    return times


def main(arguments: list[str]) -> None:
    """Measure, and print what came of it."""
    port, connections, seconds, task = arguments
    if task == "new":
        times = ask_anew(int(port), float(seconds))
    else:
        times = ask(int(port), int(connections), float(seconds), task)
    times.sort()
    half, most = (times[int(len(times) * part)] * 1e6 for part in (0.5, 0.99))
    print(f"[{len(times)}, {seconds}, {half:.0f}, {most:.0f}]")


if __name__ == "__main__":
    main(sys.argv[1:])
