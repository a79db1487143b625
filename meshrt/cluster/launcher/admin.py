"""The launcher's admin port, which serves the probes and the metrics of all nodes.

The runtime's HTTP server needs a scheduler, which the launcher cannot have because it forks. This
server therefore reads only the request line and `Host`, and closes each connection after one
response. It never blocks, and its clients are untrusted.

The checks and the metrics are requested over the nodes' socket pairs. Concurrent clients share one
request, and a node has at most one unanswered request of each kind.
"""

import math
import re
import socket
from dataclasses import dataclass, field
from http import HTTPStatus
from selectors import EVENT_READ, EVENT_WRITE
from typing import Final

from meshrt.cluster.admin.host_check import ADMIN_REFUSAL, is_local_host
from meshrt.cluster.launcher.health import health_json, merged_metrics, overall_status
from meshrt.cluster.launcher.reporter import HEALTH, METRICS
from meshrt.cluster.launcher.supervision import Supervision
from meshrt.system.descriptors import is_exhausted

MAX_CLIENTS: Final = 64
"""The connections to the launcher's admin port.

Limit (local clusters, connections): A new connection replaces an old one, preferably an idle one.
"""
CLIENT_SECONDS: Final = 10.0
"""The time for a client of the launcher's admin port to send its request and read the response.

Limit (local clusters, seconds): The connection is closed.
"""
_HEALTH_SECONDS: Final = 1.5
"""The wait of the launcher's `/readyz` for the checks of a node.

Limit (local clusters, seconds): The node counts as `unresponsive`.

A check times out after 1 second.
"""
_METRICS_SECONDS: Final = 5.0
"""The wait of the launcher's `/metrics` for a node.

Limit (local clusters, seconds): The node's metrics are left out, and its `mesh_ready` is 0.
"""
REPLY_SECONDS: Final = {HEALTH: _HEALTH_SECONDS, METRICS: _METRICS_SECONDS}
"""The time for which a response waits for the nodes."""

_MAX_HEAD: Final = 8192
"""The size of the request line and the headers of a request to the launcher's admin port.

Limit (local clusters, bytes): The launcher responds with 431.
"""

_REQUEST_LINE: Final = re.compile(rb"([A-Z]+) ([^ ?]+)(?:\?[^ ]*)? HTTP/1\.[01]\r?\n")
_HOST_FIELD: Final = re.compile(r"\nhost:(.*)", re.IGNORECASE)
_KINDS: Final = {b"/readyz": HEALTH, b"/metrics": METRICS}
_JSON: Final = "application/json"
_PROMETHEUS: Final = "text/plain; version=0.0.4; charset=utf-8"


@dataclass
class _Client:
    """A connection. It reads its request, may wait for replies of `kind`, and writes `unsent`."""

    stream: socket.socket
    deadline: float
    head: bytes = b""
    kind: str = ""
    unsent: list[memoryview] = field(default_factory=list)

    def respond(self, code: int, body: bytes = b"", content_type: str = _JSON) -> None:
        head = (
            f"HTTP/1.1 {code} {HTTPStatus(code).phrase}\r\nContent-Type: {content_type}\r\n"
            f"Content-Length: {len(body)}\r\nAllow: GET, HEAD\r\nCache-Control: no-store\r\n"
            "Connection: close\r\n\r\n"
        )
        self.kind, self.unsent = "", [memoryview(head.encode())]
        if body and not self.head.startswith(b"HEAD "):
            self.unsent.append(memoryview(body))


class AdminPort:
    """The server on `listener`. Times are in the seconds of an `AwakeClock`.

    `loopback_name` is the host in `MESH_ADMIN` if `listener` is on loopback, and otherwise "".
    """

    def __init__(
        self, listener: socket.socket, supervision: Supervision, loopback_name: str = ""
    ) -> None:
        self._loopback_name = loopback_name
        listener.setblocking(False)
        self._listener = listener
        self._supervision = supervision
        self._nodes = supervision.nodes
        self._clients: dict[socket.socket, _Client] = {}
        # The deadlines of the requests to the nodes, by kind. Concurrent clients share a request,
        # so their number does not determine the load on the nodes.
        self._rounds: dict[str, float] = {}
        self._paused_until = 0.0

    def close(self) -> None:
        """Close all sockets. In a forked node, this does not affect the launcher's clients."""
        for stream in (self._listener, *self._clients):
            stream.close()

    def interests(self, now: float) -> dict[socket.socket, int]:
        """Return the sockets to wait for, and their `selectors` events."""
        events = {self._listener: EVENT_READ} if now >= self._paused_until else {}
        for stream, client in self._clients.items():
            if not client.kind:
                events[stream] = EVENT_WRITE if client.unsent else EVENT_READ
        return events

    def next_due(self) -> float:
        """Return the time at which `serve` must be called even if no socket is ready."""
        return min(self._rounds.values(), default=math.inf)

    def serve(self, ready: set[object], now: float) -> None:
        """Handle the sockets that are `ready`, the replies of the nodes, and the timeouts."""
        for stream, client in list(self._clients.items()):
            if now >= client.deadline or (stream in ready and not self._transfer(client, now)):
                self._drop(client)
        if self._listener in ready:
            self._accept(now)
        for kind, deadline in list(self._rounds.items()):
            if now >= deadline or not any(node.owes_reply(kind, now) for node in self._nodes):
                del self._rounds[kind]
                response = self._readiness(now) if kind == HEALTH else self._metrics(now)
                for client in self._clients.values():
                    if client.kind == kind:
                        client.respond(*response)

    def _accept(self, now: float) -> None:
        try:
            stream, _ = self._listener.accept()
        except OSError as error:
            if is_exhausted(error):
                # The event would repeat at once.
                self._paused_until = now + 1
            return
        if len(self._clients) >= MAX_CLIENTS:
            # Idle connections must not lock out a probe, so drop the oldest of them.
            self._drop(min(self._clients.values(), key=lambda client: bool(client.kind)))
        stream.setblocking(False)
        self._clients[stream] = _Client(stream, now + CLIENT_SECONDS)

    def _drop(self, client: _Client) -> None:
        del self._clients[client.stream]
        client.stream.close()

    def _transfer(self, client: _Client, now: float) -> bool:
        """Read or write once, and return whether the connection stays open."""
        try:
            if client.unsent:
                client.unsent[0] = client.unsent[0][client.stream.send(client.unsent[0]) :]
                client.unsent = [part for part in client.unsent if part]
                return bool(client.unsent)
            data = client.stream.recv(_MAX_HEAD)
        except OSError as error:
            return isinstance(error, BlockingIOError)
        client.head += data
        if len(client.head) > _MAX_HEAD:
            client.respond(431)
        elif b"\n\r\n" in client.head or b"\n\n" in client.head:
            self._route(client, now)
        return bool(data)

    def _route(self, client: _Client, now: float) -> None:
        request = _REQUEST_LINE.match(client.head)
        if request is None:
            client.respond(400)
        elif self._is_misdirected(client.head):
            client.respond(421, ADMIN_REFUSAL.encode(), "text/plain")
        elif request[1] not in (b"GET", b"HEAD"):
            client.respond(405)
        elif request[2] == b"/healthz":
            client.respond(200, health_json("alive", [node.health(now) for node in self._nodes]))
        elif request[2] not in _KINDS:
            client.respond(404)
        elif (kind := _KINDS[request[2]]) == HEALTH and self._supervision.status is not None:
            client.respond(*self._readiness(now))
        else:
            client.kind = kind
            if kind not in self._rounds:
                self._rounds[kind] = now + REPLY_SECONDS[kind]
                for node in self._nodes:
                    if node.run:
                        node.run.request(kind, now + REPLY_SECONDS[kind])

    def _is_misdirected(self, head: bytes) -> bool:
        name, fields = self._loopback_name, _HOST_FIELD.findall(head.decode("latin-1"))
        return bool(name) and not all(is_local_host(field.strip(), name) for field in fields)

    def _readiness(self, now: float) -> tuple[int, bytes, str]:
        nodes = [node.health(now) for node in self._nodes]
        status = overall_status(nodes, is_stopping=self._supervision.status is not None)
        return 200 if status == "ready" else 503, health_json(status, nodes), _JSON

    def _metrics(self, now: float) -> tuple[int, bytes, str]:
        runs = {index: node.run for index, node in enumerate(self._nodes) if node.run}
        replies = {index: run.metrics for index, run in runs.items() if run.metrics}
        return 200, merged_metrics([node.health(now) for node in self._nodes], replies), _PROMETHEUS
