"""Serialization of HTTP requests and responses for clustered routes."""

from collections.abc import Callable, Generator
from itertools import chain
from types import GeneratorType, SimpleNamespace
from typing import Any, Final

from meshrt.cluster.wire.statuses import is_reused_id
from meshrt.process.behaviours.call_failure import CallFailed
from meshrt.values import Panic
from meshrt.values.preemption_marks import preemptible_in_callback
from meshrt.web.http.request_parser import BadRequest, Head, Request, Target
from meshrt.web.http.response import Deferred, Response, encode_text
from meshrt.web.http.response_writer import failure_response, rejection
lazy from meshrt.process.core.process import Process

# The id of a request travels as a path parameter, because the nodes of earlier releases expect a
# fixed number of values. No pattern can have a parameter with a slash in its name.
_ID: Final = "/id"


def request_to_wire(request: Request) -> tuple[Any, ...]:
    """Serialize the parts of a request that a handler can read."""
    head = request.head
    parameters = (*head.parameters.items(), (_ID, request.identify()))
    return (
        *(head.method, head.path, head.query, request.body),
        *(request.origin.address, head.field_lines, parameters),
    )


def request_of(values: Any) -> Request:
    """Rebuild a request from the result of `request_to_wire`."""
    method, path, query, body, address, field_lines, pairs = values
    parameters = dict(pairs)
    request_id = parameters.pop(_ID, None)
    head = Head(method, path, query, field_lines, Target(None, parameters))
    # The stand-in for the client's connection provides only the remote address.
    request = Request(head, SimpleNamespace(address=address))
    request.body = body
    if request_id is not None:
        request.id = request_id
    return request


@preemptible_in_callback
def handle_request(
    me: Process, handler: Callable[..., Any], values: Any
) -> Generator[Any, Any, Any]:
    """Return the response of `handler(me, request)` to the result of `request_to_wire`."""
    request = request_of(values)
    try:
        response = handler(me, request)
        return (yield from response) if response.__class__ is GeneratorType else response
    except BadRequest as error:
        return rejection(error)
    except CallFailed as failure:
        if not is_reused_id(failure.failure):
            raise
        # Other panics get 503 from the forwarding node, which a client would repeat in vain.
        return failure_response(failure, request)


def response_to_wire(response: Response) -> tuple[Any, ...]:
    """Serialize a response. Panics if it is a file or a stream, or is not valid Unicode."""
    if isinstance(response, Deferred):
        raise Panic("HTTP.clustered: a file or a stream cannot be sent to another node")
    for text in (response.body, *chain.from_iterable(response.fields)):
        encode_text(text)
    return response.status, response.body, response.fields


def response_of(values: Any, key: str) -> Response:
    """Rebuild the response to the request `key` from the result of `response_to_wire`."""
    status, body, fields = values
    return Response(status, body, (*fields, request_key_header(key)))


def request_key_header(key: str) -> tuple[str, str]:
    """Return the response header that carries the request's key."""
    return "X-Mesh-Continuity-Request-Key", key
