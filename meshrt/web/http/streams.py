"""Answers that are written piece by piece, such as server-sent events.

The program's function runs in the process of the connection and is given one with which it writes.
That waits while the client reads more slowly; when the client is gone the process ends.
"""

from __future__ import annotations

from collections.abc import Callable, Generator
from typing import TYPE_CHECKING, Any, Final

from meshrt.crash_report import report
from meshrt.process.core.suspending import Suspending, call
from meshrt.values.preemption_marks import preemptible_in_callback
from meshrt.web.http.response import BODILESS, Deferred, Fields, Response, encoded
from meshrt.web.http.response_writer import start_of

if TYPE_CHECKING:
    from meshrt.process.core.process import Process
    from meshrt.web.http.connection import HttpConnection
    from meshrt.web.http.request_parser import Request

# How much may wait to be sent before the program has to.
_AHEAD: Final = 65536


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
        """Send the head, then what the function writes. A client that speaks HTTP/1.0 knows no
        chunks: for it the end of the connection is that of the body."""
        if self.status in BODILESS:
            connection.respond(request, Response(self.status, "", self.fields))
            return False
        chunked = not request.head.old
        if not chunked:
            request.closing = True
        connection.send(start_of(self, request, "Transfer-Encoding: chunked" if chunked else ""))
        if request.head.method == "HEAD":
            return False

        def write(me: Process, piece: str | bytes) -> Generator[Any, Any, bool]:
            data = encoded(piece)
            if data:
                connection.send(b"%x\r\n%b\r\n" % (len(data), data) if chunked else data)
            if len(connection.unsent) > _AHEAD:
                yield from connection.sent(me)
            return not connection.closed

        connection.streaming = True
        try:
            yield from call(me, self._function, Suspending(write))
        except Exception as failure:
            # The client has to see that something is missing.
            report(failure, title=f"[mesh-rt] HTTP handler panicked ({request.named})")
            connection.close()
            return True
        finally:
            connection.streaming = False
        if chunked:
            connection.send(b"0\r\n\r\n")
        return connection.closed
