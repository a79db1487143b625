"""`Request`: accessors for the request that an HTTP handler receives."""

from __future__ import annotations

from meshrt.library.functions import mesh
from meshrt.values import NONE, List, Map, Some, Variant

TYPE_CHECKING = False
if TYPE_CHECKING:
    from collections.abc import Generator
    from typing import Any

    from meshrt.process.api import Process
    from meshrt.web.http.request_parser import Request


@mesh("Request.method", "(Request) -> String", process=True, reads=True)
def method(request: Request) -> str:
    """Return the request method as the client sent it, such as `GET`.

    Example: HTTP.dispatch(HTTP.route(HTTP.router(), "/u/:id",
        fn r -> HTTP.response(200, Request.method(r)) end), "GET", "/u/7?q=1", "").body == "GET"
    """
    return request.head.method


@mesh("Request.path", "(Request) -> String", process=True, reads=True)
def path(request: Request) -> str:
    """Return the path without the query string. It is not percent-decoded.

    Example: HTTP.dispatch(HTTP.route(HTTP.router(), "/u/:id",
        fn r -> HTTP.response(200, Request.path(r)) end), "GET", "/u/7?q=1", "").body == "/u/7"
    """
    return request.head.path


@mesh("Request.body", "(Request) -> String", process=True, reads=True)
def body(request: Request) -> str:
    """Return the body as a string, which is empty if there is no body.

    If the body is not UTF-8, the handler stops and the server responds with 400.

    Example: HTTP.dispatch(HTTP.route(HTTP.router(), "/u/:id",
        fn r -> HTTP.response(200, Request.body(r)) end), "POST", "/u/7", "hi").body == "hi"
    """
    return request.text()


@mesh("Request.body_bytes", "(Request) -> Bytes", process=True, reads=True)
def body_bytes(request: Request) -> bytes:
    """Return the body exactly as the client sent it.

    Example: HTTP.dispatch_bytes(HTTP.route(HTTP.router(), "/", fn r -> HTTP.response_bytes(200,
        Request.body_bytes(r)) end), "PUT", "/", Bytes.from_list([255])).body
        == Bytes.from_list([255])
    """
    return request.body


@mesh("Request.form", "(Request) -> Map<String, String>", suspends=True)
def form(me: Process, request: Request) -> Generator[Any, Any, Map]:
    """Return the text fields of a URL-encoded or multipart form.

    Of several fields with one name, the last wins; `Request.parts` returns all of them, and the
    files. Fails like `Request.parts`, and with 400 if a field is not UTF-8.

    Example: HTTP.dispatch(HTTP.route(HTTP.router(), "/", fn r -> HTTP.response(200,
        Map.get(Request.form(r), "tea")) end), "POST", "/", "tea=earl+grey").body == "earl grey"
    """
    from meshrt.web.http import forms

    return forms.text_fields((yield from forms.parts(me, request)))


@mesh("Request.parts", "(Request) -> List<FormPart>", suspends=True)
def parts(me: Process, request: Request) -> Generator[Any, Any, List]:
    """Return the fields and files of a multipart (RFC 7578) or URL-encoded form, in order.

    A `FormPart` has `name`, `filename :: Option<String>`, `content_type` and `body :: Bytes`. The
    client chooses `filename`, so never use it as a path. Each call parses the body again. The
    handler stops and the server responds with 400 if the form is malformed, with 413 if it has more
    than 10,000 parts, and with 415 if the body is not a form.

    Example: HTTP.dispatch(HTTP.route(HTTP.router(), "/", fn r -> HTTP.response(200,
        List.head(Request.parts(r)).name) end), "POST", "/", "tea=green").body == "tea"
    """
    from meshrt.web.http import forms

    return List.adopt((yield from forms.parts(me, request)))


@mesh("Request.header", "(Request, String) -> Option<String>", process=True, reads=True)
def header(request: Request, name: str) -> Variant:
    """Return the header with that name, ignoring case, or `None` if it is absent.

    If its value is not UTF-8, the handler stops and the server responds with 400.

    Example: HTTP.dispatch(HTTP.route(HTTP.router(), "/u/:id", fn r -> HTTP.response(200,
        "${Request.header(r, "X-Own")}") end), "GET", "/u/7?q=1", "").body == "None"
    """
    return _option(request.header(name))


@mesh("Request.query", "(Request, String) -> Option<String>", process=True, reads=True)
def query(request: Request, name: str) -> Variant:
    """Return the value of a query parameter, or `None` if it is absent.

    The value is not percent-decoded. If the name is repeated, the last value wins.

    Example: HTTP.dispatch(HTTP.route(HTTP.router(), "/u/:id", fn r -> HTTP.response(200,
        "${Request.query(r, "q")}") end), "GET", "/u/7?q=1", "").body == "Some(1)"
    """
    prefix = name + "="
    for piece in reversed(request.head.query.split("&")):
        if piece.startswith(prefix):
            return Some(piece[len(prefix) :])
    return NONE


@mesh("Request.param", "(Request, String) -> Option<String>", process=True, reads=True)
def param(request: Request, name: str) -> Variant:
    """Return the path segment that matched `:name` in the route, or `None`.

    The value is not percent-decoded.

    Example: HTTP.dispatch(HTTP.route(HTTP.router(), "/u/:id", fn r -> HTTP.response(200,
        "${Request.param(r, "id")}") end), "GET", "/u/7?q=1", "").body == "Some(7)"
    """
    return _option(request.head.parameters.get(name))


@mesh("Request.cookie", "(Request, String) -> Option<String>", process=True, reads=True)
def cookie(request: Request, name: str) -> Variant:
    """Return the percent-decoded value of a cookie, or `None` if it is absent.

    If the value is not UTF-8, the handler stops and the server responds with 400.

    Example: HTTP.dispatch(HTTP.route(HTTP.router(), "/", fn r -> HTTP.response(200,
        "${Request.cookie(r, "id")}") end), "GET", "/", "").body == "None"
    """
    from meshrt.web.http.cookies import find

    return _option(find(request.head.fields.get("cookie", ""), name))


@mesh("Request.address", "(Request) -> String", process=True, reads=True)
def address(request: Request) -> str:
    """Return the IP address of the client.

    If the request came through a proxy, this is the proxy's address.

    Example: HTTP.dispatch(HTTP.route(HTTP.router(), "/",
        fn r -> HTTP.response(200, Request.address(r)) end), "GET", "/", "").body == ""
    """
    client_address: str = request.origin.address
    return client_address


@mesh("Request.file", "(Request) -> String", process=True, reads=True)
def file(request: Request) -> str:
    """Return the path of the file that holds the body in an `HTTP.on_upload` route.

    Returns `""` in other routes.

    Example: HTTP.dispatch(HTTP.route(HTTP.router(), "/",
        fn r -> HTTP.response(200, Request.file(r)) end), "GET", "/", "").body == ""
    """
    return getattr(request, "file", "")


def _option(value: str | None) -> Variant:
    return NONE if value is None else Some(value)
