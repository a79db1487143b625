"""Requests that come from the program itself, for tests of its routes."""

from __future__ import annotations

from collections.abc import Generator
from typing import TYPE_CHECKING, Any

from meshrt.process.core.suspending import call
from meshrt.values import Map, Panic
from meshrt.values.preemption_marks import preemptible_in_callback
from meshrt.values.structs.http_response import HttpResponse
from meshrt.web.http.request_parser import HttpError, Request, RequestParser
from meshrt.web.http.response import Deferred, Response, WrongResponse
from meshrt.web.http.response_writer import SWITCHING, render
from meshrt.web.http.routes import Router, Routes

if TYPE_CHECKING:
    from meshrt.process.core.process import Process


class _Recorder:
    """Takes what a client would get."""

    address = ""
    closed = False
    unsent = b""
    streaming = False

    def __init__(self, body: str) -> None:
        self.data = b""
        self._body = body.encode("utf-8", "replace")

    def piece(self, _me: Process) -> Generator[Any, Any, bytes]:
        yield from ()
        piece, self._body = self._body, b""
        return piece

    def respond(self, request: Request, response: Response) -> None:
        self.send(render(response, request))

    def send(self, data: bytes) -> None:
        self.data += data

    def sent(self, _me: Process) -> Generator[Any, Any, None]:
        yield from ()

    def close(self) -> None:
        self.closed = True


@preemptible_in_callback
def dispatch(
    me: Process, router: Router, method: str, target: str, body: str, headers: Map | None = None
) -> Generator[Any, Any, HttpResponse]:
    """What a client would get. Fails with what it could not send, and as the handler does."""
    fields = {"Host": "localhost", **dict(headers.items() if headers is not None else ())}
    lines = "".join(f"{name}: {value}\r\n" for name, value in fields.items())
    head = f"{method} {target} HTTP/1.1\r\n{lines}\r\n"
    try:
        read = RequestParser(Routes(router).find).read(head.encode("utf-8", "replace"))
    except HttpError:
        read = None
    if read is None:
        raise Panic(f"HTTP.dispatch: {method} {target} is no request")
    asked, _ = read
    # Else the body might come in chunks.
    asked.old = True
    recorder: Any = _Recorder(body)
    request = Request(asked, recorder)
    request.body = body.encode()
    response = yield from call(me, asked.handler, request)
    try:
        if response.status == SWITCHING:
            # From here on it is no HTTP.
            return HttpResponse(SWITCHING, "", Map())
        if isinstance(response, Deferred):
            yield from response.follow(me, recorder, request)
        else:
            recorder.respond(request, response)
    except WrongResponse as wrong:
        raise Panic(f"HTTP.dispatch: {wrong}") from None
    start, _, rest = recorder.data.partition(b"\r\n\r\n")
    status, *rows = start.decode("utf-8", "replace").split("\r\n")
    pairs = [row.split(": ", 1) for row in rows if row != "Connection: close"]
    found = Map.from_pairs((name.lower(), value) for name, value in pairs)
    return HttpResponse(int(status.split(" ")[1]), rest.decode("utf-8", "replace"), found)
