"""HTTP requests and responses as plain values, which go to other nodes."""

from __future__ import annotations

from typing import Any

from meshrt.values import Panic
from meshrt.web.http.request_parser import Head, Request, Target
from meshrt.web.http.response import Deferred, Response


class _Origin:
    """The connection of a request, as far as a handler elsewhere can ask of it."""

    __slots__ = ("address",)

    def __init__(self, address: str) -> None:
        self.address = address


def request_to_wire(request: Request) -> tuple[Any, ...]:
    """What a handler can ask of a request. The rest belongs to the connection."""
    head = request.head
    return (
        *(head.method, head.path, head.query, _text(request.body)),
        *(request.origin.address, tuple(head.fields.items())),
        tuple(head.parameters.items()),
    )


def request_of(values: Any) -> Request:
    """The request of these values."""
    method, path, query, body, address, fields, parameters = values
    target = Target(None, dict(parameters))
    request = Request(Head(method, path, query, dict(fields), target=target), _Origin(address))
    request.body = body
    return request


def response_to_wire(response: Response) -> tuple[Any, ...]:
    """A response as plain values. Fails with one that only its connection can send."""
    if isinstance(response, Deferred):
        raise Panic("HTTP.clustered: a file or a stream cannot be sent to another node")
    fields = tuple((_text(name), _text(value)) for name, value in response.fields)
    body = response.body
    if isinstance(body, bytes):
        return response.status, body.decode("latin-1"), True, fields
    return response.status, _text(body), False, fields


def response_of(values: Any, key: str) -> Response:
    """The response of these values, to the request that is known by `key`."""
    status, body, binary, fields = values
    return Response(status, body.encode("latin-1") if binary else body, (*fields, named(key)))


def named(key: str) -> tuple[str, str]:
    """The header that tells the key of a request."""
    return "X-Mesh-Continuity-Request-Key", key


def _text(text: str | bytes) -> str:
    """Text that can be sent: a program's may have halves of surrogate pairs in it."""
    data = text.encode("utf-8", "replace") if isinstance(text, str) else text
    return data.decode("utf-8", "replace")
