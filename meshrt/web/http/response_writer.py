"""Responses, and their bytes."""

from __future__ import annotations

import re
from functools import lru_cache
from http import HTTPStatus
from typing import Final

from meshrt.web.http.request_parser import TOKEN, Head, Request
from meshrt.web.http.response import Fields, Response, WrongResponse, encoded

JSON: Final = "application/json; charset=utf-8"
"""What a body is if nobody says otherwise."""

PACKED: Final = (("Content-Encoding", "gzip"), ("Vary", "Accept-Encoding"))
"""The fields of a body that is compressed."""

REASONS: Final = {status.value: status.phrase for status in HTTPStatus}

_WRONG_VALUE: Final = re.compile(r"[\r\n\0]")

# These follow from the body and the connection, whatever a handler says.
_OWN: Final = frozenset({"content-length", "connection", "transfer-encoding"})

SWITCHING: Final = 101
"""The status after which a connection speaks another protocol."""

# Those whose answers have no body. 304 tells the length that there would be, if it tells one.
BODILESS: Final = frozenset({204, 304})


def plain(status: int) -> Response:
    """An answer of the server itself."""
    return Response(status, REASONS[status])


def render(response: Response, request: Request) -> bytes:
    """The bytes of a response to `request`. Raises `WrongResponse`."""
    status = response.status
    start = _start(status, request.closing, response.fields)
    if request.told is not None:
        request.answered(status)
    if status in BODILESS:
        return f"{start}\r\n".encode()
    body = response.body
    if isinstance(body, str):
        if body.isascii() and request.head.method != "HEAD":
            return f"{start}Content-Length: {len(body)}\r\n\r\n{body}".encode()
        body = encoded(body)
    end = f"{start}Content-Length: {len(body)}\r\n\r\n".encode()
    return end if request.head.method == "HEAD" else end + body


def start_of(response: Response, request: Request, field: str) -> bytes:
    """The head of a response whose body is not its text. `field` tells where that ends. Raises
    `WrongResponse`."""
    start = _start(response.status, request.closing, response.fields)
    request.answered(response.status)
    return f"{start}{field}\r\n\r\n".encode() if field else f"{start}\r\n".encode()


@lru_cache(1000)
def _start(status: int, closing: bool, fields: Fields) -> str:
    """The status line and the fields, but for the length."""
    # Those below 200 are followed by another one: for the client there would be no answer.
    if not 200 <= status <= 999:
        raise WrongResponse(f"there is no status {status}")
    lines = [f"HTTP/1.1 {status} {REASONS.get(status, 'Unknown')}"]
    names = set()
    own: list[str] = []
    for name, value in fields:
        if TOKEN.fullmatch(name) is None:
            raise WrongResponse(f"{name!r} is no name of a header")
        if _WRONG_VALUE.search(value):
            raise WrongResponse(f"header {name} has a line break or a NUL in it")
        lower = name.lower()
        names.add(lower)
        if lower not in _OWN:
            own.append(f"{name}: {value}")
    if "content-type" not in names and status not in BODILESS:
        lines.append(f"Content-Type: {JSON}")
    if closing:
        lines.append("Connection: close")
    start = "\r\n".join([*lines, *own, ""])
    return start if start.isascii() else start.encode("utf-8", "replace").decode()


def protocol_error_response(status: int) -> bytes:
    """The answer to what is no request, after which the connection ends."""
    request = Request(Head("GET", "/"), None)
    request.closing = True
    return render(plain(status), request)
