"""Closed-loop load generator: each connection sends a request as soon as it has a response.

    python -m scripts.benchmarks.web.load PORT CONNECTIONS SECONDS TASK

Prints the number of responses, the duration in seconds, and the median and 99th percentile latency
in microseconds.
"""

import select
import socket
import sys
from itertools import count
from time import perf_counter

from tests.support.websocket_frames import client_frame

_BODY = b"x" * 10_240

BROWSER_FIELDS = (
    "Host: localhost",
    'sec-ch-ua: "Chromium";v="131", "Not_A Brand";v="24"',
    "sec-ch-ua-mobile: ?0",
    'sec-ch-ua-platform: "Linux"',
    "User-Agent: Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 (KHTML, like Gecko) "
    "Chrome/131.0.0.0 Safari/537.36",
    "Accept: */*",
    "Sec-Fetch-Site: same-origin",
    "Sec-Fetch-Mode: cors",
    "Sec-Fetch-Dest: empty",
    "Referer: http://localhost/teas",
    "Accept-Encoding: gzip, deflate, br, zstd",
    "Accept-Language: en-US,en;q=0.9",
    "Cookie: theme=dark; session=########",
)
"""The header fields of a `fetch` call in Chromium. `request` replaces the `#` signs."""


def _template(line: str, *fields: str, body: bytes = b"") -> list[bytes]:
    head = "\r\n".join([f"{line} HTTP/1.1", *BROWSER_FIELDS, *fields, "\r\n"])
    return (head.encode() + body).split(b"########")


_KEEP_ALIVE = "Connection: keep-alive"

_TEMPLATES = {
    "hello": _template("GET /hello", _KEEP_ALIVE),
    "item": _template("GET /items/########", _KEEP_ALIVE),
    "echo": _template(
        "POST /echo",
        *(_KEEP_ALIVE, "Content-Type: text/plain", f"Content-Length: {len(_BODY)}"),
        body=_BODY,
    ),
    "new": _template("GET /hello", "Connection: close"),
    "ws": [client_frame(1, b"x" * 32)],
}

_numbers = count()


def request(task: str) -> bytes:
    """Return the next request of `task`: hello, item, echo, new or ws.

    No two HTTP requests are equal, so a cache of request heads gains nothing. `new` needs a
    connection for each request.
    """
    return (b"%08x" % next(_numbers)).join(_TEMPLATES[task])


_HANDSHAKE = (
    b"GET / HTTP/1.1\r\nHost: localhost\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
    b"Sec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\nSec-WebSocket-Version: 13\r\n\r\n"
)


def connect(port: int, task: str) -> tuple[socket.socket, int]:
    """Open a connection and return it with the response length, which is constant for a task."""
    stream = socket.create_connection(("127.0.0.1", port), 10)
    stream.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
    if task == "ws":
        stream.sendall(_HANDSHAKE)
        response = b""
        while b"\r\n\r\n" not in response:
            response += stream.recv(4096)
        return stream, 34
    stream.sendall(request(task))
    response = b""
    while b"\r\n\r\n" not in response:
        response += stream.recv(65536)
    head, _, body = response.partition(b"\r\n\r\n")
    if not head.startswith(b"HTTP/1.1 200"):
        raise SystemExit(f"unexpected response: {head!r}")
    fields = dict(line.lower().split(b": ", 1) for line in head.split(b"\r\n")[1:])
    length = int(fields[b"content-length"])
    while len(body) < length:
        body += stream.recv(65536)
    return stream, len(head) + 4 + length


def run_persistent(port: int, connections: int, seconds: float, task: str) -> list[float]:
    """Send requests over persistent connections and return their latencies in seconds."""
    poll = select.epoll()
    open_: dict[int, list[object]] = {}
    times: list[float] = []
    # A request that was sent while the others connect would be served before the clock starts.
    streams = [connect(port, task) for _ in range(connections)]
    end = perf_counter() + seconds
    length = streams[0][1]
    for stream, _ in streams:
        stream.setblocking(False)
        open_[stream.fileno()] = [stream, 0, perf_counter()]
        poll.register(stream, select.EPOLLIN)
        stream.send(request(task))
    while (now := perf_counter()) < end or not times:
        for number, _event in poll.poll(1):
            state = open_[number]
            stream = state[0]
            state[1] += len(stream.recv(65536))  # type: ignore[attr-defined,operator]
            if state[1] >= length:  # type: ignore[operator]
                now = perf_counter()
                times.append(now - state[2])  # type: ignore[operator]
                state[1], state[2] = 0, now
                stream.send(request(task))  # type: ignore[attr-defined]
    return times


def run_reconnecting(port: int, seconds: float) -> list[float]:
    """Send each request on a new connection, 16 at a time, and return the latencies in seconds."""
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
    # On a busy machine, a short run can end before the first response.
    while perf_counter() < end or not times:
        for number, event in poll.poll(1):
            stream, since = open_[number]
            if event & select.EPOLLOUT:
                stream.send(request("new"))
                poll.modify(stream, select.EPOLLIN)
            elif not stream.recv(65536):
                times.append(perf_counter() - since)
                del open_[number]
                poll.unregister(stream)
                stream.close()
                begin()
    return times


def main(arguments: list[str]) -> None:
    """Generate the load and print the results as JSON."""
    port, connections, seconds, task = arguments
    if task == "new":
        times = run_reconnecting(int(port), float(seconds))
    else:
        times = run_persistent(int(port), int(connections), float(seconds), task)
    times.sort()
    p50, p99 = (times[int(len(times) * part)] * 1e6 for part in (0.5, 0.99))
    print(f"[{len(times)}, {seconds}, {p50:.0f}, {p99:.0f}]")


if __name__ == "__main__":
    main(sys.argv[1:])
