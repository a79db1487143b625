"""Streamed responses, such as server-sent events.

The program's callback runs in the connection's process and receives a `write` function. `write`
blocks while the client is reading too slowly. The process exits if the client disconnects.
"""

from collections.abc import Callable, Generator
from typing import Any, Final

from meshrt.process.cluster_functions import DECLARED
from meshrt.process.core.suspending import Suspending, call
from meshrt.process.sockets.reactor import NEVER
from meshrt.system.crash.report import report
from meshrt.values.preemption_marks import preemptible_in_callback
from meshrt.web.http.response import BODILESS, Deferred, Fields, Response, encode_text
from meshrt.web.http.response_writer import start_of
lazy from meshrt.process.core.process import Process
lazy from meshrt.web.http.connection import HttpConnection
lazy from meshrt.web.http.request_parser import Request

_HIGH_WATER_MARK: Final = 65536
"""The output of a streaming response that waits for its client.

Limit (web, bytes): The write blocks until the client catches up.
"""


def start_stream(response: Response, connection: HttpConnection, request: Request) -> bool:
    """Send the head of a response of unknown length, and return whether its body is chunked.

    HTTP/1.0 has no chunked coding, so for such a client, closing the connection ends the body.
    """
    chunked = not request.head.old
    if not chunked:
        request.closing = True
    connection.send(start_of(response, request, "Transfer-Encoding: chunked" if chunked else ""))
    return chunked


def chunk(data: bytes) -> bytes:
    """Return `data` in the chunked coding. An empty chunk ends the body."""
    return b"%x\r\n%b\r\n" % (len(data), data)


class Streamed(Deferred):
    """A response whose body `function(write)` writes, as bytes if `binary` and else as strings."""

    __slots__ = ("_function",)

    def __init__(
        self, status: int, fields: Fields, function: Callable[..., Any], binary: bool = False
    ) -> None:
        super().__init__(status, b"" if binary else "", fields)
        self._function = function

    @preemptible_in_callback
    def follow(
        self, me: Process, connection: HttpConnection, request: Request
    ) -> Generator[Any, Any, object]:
        """Send the head, and then the body that the callback writes."""
        if self.status in BODILESS:
            connection.respond(request, Response(self.status, "", self.fields))
            return False
        chunked = start_stream(self, connection, request)
        if request.head.method == "HEAD":
            return False

        def write(me: Process, piece: str | bytes) -> Generator[Any, Any, bool]:
            data = encode_text(piece)
            if data:
                connection.due = NEVER
                connection.send(chunk(data) if chunked else data)
            if connection.unsent > _HIGH_WATER_MARK:
                yield from connection.wait_flushed(me)
            return not connection.closed

        connection.streaming = True
        if not chunked:
            # A normal close would mark the body as complete.
            connection.set_incomplete(True)
        try:
            yield from call(me, self._function, Suspending(write))
        except Exception as failure:
            DECLARED.handler_panicked()
            # Close without the final chunk, so that the client sees an incomplete body.
            report(failure, title=f"[mesh-rt] HTTP handler panicked ({request.log_label})")
            connection.close()
            return True
        finally:
            connection.streaming = False
        connection.due = NEVER
        if chunked:
            connection.send(chunk(b""))
        else:
            connection.set_incomplete(False)
        return connection.closed
