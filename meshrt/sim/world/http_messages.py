"""HTTP requests and responses on the in-memory network: their trace events, and their loss.

A message is recorded when its receiver has read all of it, or the head of a streamed response. It
is recorded as lost when that can no longer happen.

A request that a partition has held back can therefore arrive after its client has timed out, as it
can in TCP. `HttpSocket` recognizes the start of each message in the outgoing bytes. There it
reaches the boundaries `before request` and `before response`, and applies a pending `Sim.drop`.
"""

import re
import ssl
from typing import Any, Final

import trio

from meshrt.sim import boundaries
from meshrt.sim.fault_window import mark_fault
from meshrt.sim.kernel import Incarnation, sim
from meshrt.sim.world import network

_REQUEST_LINE: Final = re.compile(rb"([!-~]+) ([!-~]+) HTTP/1\.1\r\n")
_STATUS_LINE: Final = re.compile(rb"HTTP/1\.1 (?!100)(\d{3}) ")
_KEY: Final = re.compile(rb"(?i)\r\n((?:x-)?idempotency-key: [^\r]*)")

# The maximum number of characters of a target or a body in the trace, and of bytes that are read.
_PREVIEW: Final = 80
_EXAMINED: Final = 2000


def _shorten(text: str) -> str:
    from meshrt.system.redaction import abbreviate, hide_passwords

    return abbreviate(hide_passwords(text), _PREVIEW)


def _preview(body: bytes) -> str:
    text = " ".join(body[:_EXAMINED].decode(errors="replace").split())
    if "\ufffd" in text[:_PREVIEW] or not text.isprintable():
        return f"({len(body)} bytes)"
    return _shorten(text)


def request_text(method: str, target: str, body: bytes = b"", key: str = "") -> str:
    """Describe a request, without its secrets. `key` is the line of its idempotency key."""
    return " ".join(filter(None, (method, _shorten(target), _preview(body), key and f"({key})")))


def response_text(status: int, body: bytes) -> str:
    """Describe a response, without its secrets."""
    return f"{status} {_preview(body)}".rstrip()


def key_line(head: bytes) -> str:
    """Return the header line with the idempotency key of a request, or ""."""
    match = _KEY.search(head)
    return match[1].decode(errors="replace") if match else ""


def route_of(head: Any) -> str:
    """Return the method and the route pattern of a parsed request, or "" if no route matches."""
    return head.route and f"{head.method} {head.route}"


def record_message(text: str, source: str, target: str, *, is_poll: bool) -> None:
    """Record that a message from the machine `source` has reached the machine `target`."""
    sim.record(target, "message", text, source, target, is_poll=is_poll)


def record_loss(text: str, request: str, source: str, target: str, *, is_dropped: bool) -> None:
    """Record that a message from the machine `source` will never reach the machine `target`.

    `request` describes the request that the message answers, and is "" for a request.
    """
    subject = f"the response to {request} ({text})" if request else text
    reason = "the network dropped it" if is_dropped else "the connection is closed"
    sim.record(source, "lost", f"{subject} is lost: {reason}", source, target)


def take_drop(sender: Incarnation) -> int | None:
    """Use up the sender's next `Sim.drop` and return its milliseconds, or None if it has none."""
    if not sender.machine.drops:
        return None
    sim.coverage.struck["drop"] += 1
    mark_fault(object(), sender.machine.drops[0] / 1000)
    return sender.machine.drops.pop(0)


class HttpSocket(network.Socket):
    """One end of a connection that an HTTP, WebSocket or TCP client has opened.

    The HTTP client does not pipeline, so each end has at most one message in flight.

    Attributes:
        host: On the client, the host that the program has named.
        route: On the server, the result of `route_of` for the current request.
    """

    peer: HttpSocket
    spares_test = False

    def __init__(self, owner: Incarnation, *, is_client: bool) -> None:
        super().__init__(owner, is_client=is_client)
        self.host = self.route = ""
        # Whether the last request is from a condition of `Sim.eventually`.
        self._is_poll = False
        # On the server, the request that has no response yet.
        self._unanswered = ""
        # The incoming message, the request that it answers, and its unread bytes.
        self._incoming, self._request, self._missing = "", "", 0

    def before_request(self, data: bytes) -> None:
        """Observe the data that the client is about to send. A request must be in one piece."""
        if line := _REQUEST_LINE.match(data):
            method, target = line[1].decode(), line[2].decode()
            self.hold(boundaries.reach_operation(f"before request {method} {self.host}"))
            head, _, body = data.partition(b"\r\n\r\n")
            task = trio.lowlevel.current_task()
            is_poll = any(process.carrier.task is task for process in sim.pollers)
            self._is_poll = self.peer._is_poll = is_poll
            self.peer._unanswered = request_text(method, target)
            self._begin(request_text(method, target, body, key_line(head)), len(data))

    def before_response(self, data: bytes) -> None:
        """Observe the data that the server is about to send."""
        if self._unanswered and (line := _STATUS_LINE.match(data)):
            request, route = self._unanswered, self.route
            self._unanswered = self.route = ""
            if route:
                self.hold(boundaries.reach_operation(f"before response {route}"))
            text = response_text(int(line[1]), data.partition(b"\r\n\r\n")[2])
            self._begin(text, len(data), request)

    def _begin(self, text: str, size: int, request: str = "") -> None:
        peer = self.peer
        if (ms := take_drop(self.owner)) is not None:
            self.silence(ms / 1000)
        if self._is_silent or self._sent_fin or peer.closed:
            record_loss(text, request, self.owner.name, peer.owner.name, is_dropped=self._is_silent)
        else:
            peer._incoming, peer._missing, peer._request = text, size, request

    def send(self, data: bytes) -> int:
        try:
            return super().send(data)
        except ssl.SSLWantWriteError:
            raise BlockingIOError from None

    def recv(self, size: int, flags: int = 0) -> bytes:
        data = super().recv(size, flags)
        if self._incoming:
            self._missing -= len(data)
            if self._missing <= 0:
                source, target = self.peer.owner.name, self.owner.name
                record_message(self._incoming, source, target, is_poll=self._is_poll)
                self._incoming = ""
        return data

    def close(self) -> None:
        if self._incoming:
            source, target = self.peer.owner.name, self.owner.name
            record_loss(self._incoming, self._request, source, target, is_dropped=False)
            self._incoming = ""
        super().close()
