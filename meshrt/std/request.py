"""`Request`: what a client has asked an HTTP server."""

from __future__ import annotations

from meshrt.library import mesh
from meshrt.values import NONE, Some, Variant

TYPE_CHECKING = False
if TYPE_CHECKING:
    from meshrt.web.http.request_parser import Request


@mesh("Request.method", "(Request) -> String", process=True, reads=True)
def method(request: Request) -> str:
    """The method, as it came: `GET`.

    Example: HTTP.dispatch(HTTP.route(HTTP.router(), "/u/:id",
        fn r -> HTTP.response(200, Request.method(r)) end), "GET", "/u/7?q=1", "").body == "GET"
    """
    return request.head.method


@mesh("Request.path", "(Request) -> String", process=True, reads=True)
def path(request: Request) -> str:
    """The path, without the query. Nothing is decoded.

    Example: HTTP.dispatch(HTTP.route(HTTP.router(), "/u/:id",
        fn r -> HTTP.response(200, Request.path(r)) end), "GET", "/u/7?q=1", "").body == "/u/7"
    """
    return request.head.path


@mesh("Request.body", "(Request) -> String", process=True, reads=True)
def body(request: Request) -> str:
    """Returns the body as a string, which is empty if there is no body. If the body is not UTF-8,
    the handler stops and the server responds with 400.

    Example: HTTP.dispatch(HTTP.route(HTTP.router(), "/u/:id",
        fn r -> HTTP.response(200, Request.body(r)) end), "POST", "/u/7", "hi").body == "hi"
    """
    return request.text()


@mesh("Request.body_bytes", "(Request) -> Bytes", process=True, reads=True)
def body_bytes(request: Request) -> bytes:
    """Returns the body exactly as the client sent it.

    Example: HTTP.dispatch_bytes(HTTP.route(HTTP.router(), "/", fn r -> HTTP.response_bytes(200,
        Request.body_bytes(r)) end), "PUT", "/", Bytes.from_list([255])).body
        == Bytes.from_list([255])
    """
    return request.body


@mesh("Request.header", "(Request, String) -> Option<String>", process=True, reads=True)
def header(request: Request, name: str) -> Variant:
    """Returns the header with that name, ignoring case. If its value is not UTF-8, the handler stops
    and the server responds with 400.

    Example: HTTP.dispatch(HTTP.route(HTTP.router(), "/u/:id", fn r -> HTTP.response(200,
        "${Request.header(r, "X-Own")}") end), "GET", "/u/7?q=1", "").body == "None"
    """
    return _option(request.header(name))


@mesh("Request.query", "(Request, String) -> Option<String>", process=True, reads=True)
def query(request: Request, name: str) -> Variant:
    """What stands in the query after `name=`, as it came; of several the last.

    Example: HTTP.dispatch(HTTP.route(HTTP.router(), "/u/:id", fn r -> HTTP.response(200,
        "${Request.query(r, "q")}") end), "GET", "/u/7?q=1", "").body == "Some(1)"
    """
    wanted = name + "="
    for piece in reversed(request.head.query.split("&")):
        if piece.startswith(wanted):
            return Some(piece[len(wanted) :])
    return NONE


@mesh("Request.param", "(Request, String) -> Option<String>", process=True, reads=True)
def param(request: Request, name: str) -> Variant:
    """The segment of the path that stands where the route has `:name`, as it came.

    Example: HTTP.dispatch(HTTP.route(HTTP.router(), "/u/:id", fn r -> HTTP.response(200,
        "${Request.param(r, "id")}") end), "GET", "/u/7?q=1", "").body == "Some(7)"
    """
    return _option(request.head.parameters.get(name))


@mesh("Request.cookie", "(Request, String) -> Option<String>", process=True, reads=True)
def cookie(request: Request, name: str) -> Variant:
    """Returns the percent-decoded value of a cookie. If the value is not UTF-8, the handler stops and
    the server responds with 400.

    Example: HTTP.dispatch(HTTP.route(HTTP.router(), "/", fn r -> HTTP.response(200,
        "${Request.cookie(r, "id")}") end), "GET", "/", "").body == "None"
    """
    from meshrt.web.http.cookies import find

    return _option(find(request.head.fields.get("cookie", ""), name))


@mesh("Request.address", "(Request) -> String", process=True, reads=True)
def address(request: Request) -> str:
    """The IP address that the request came from: behind a proxy, that of the proxy.

    Example: HTTP.dispatch(HTTP.route(HTTP.router(), "/",
        fn r -> HTTP.response(200, Request.address(r)) end), "GET", "/", "").body == ""
    """
    found: str = request.origin.address
    return found


@mesh("Request.file", "(Request) -> String", process=True, reads=True)
def file(request: Request) -> str:
    """Where the body is that a route of `HTTP.on_upload` has received; empty for other routes.

    Example: HTTP.dispatch(HTTP.route(HTTP.router(), "/",
        fn r -> HTTP.response(200, Request.file(r)) end), "GET", "/", "").body == ""
    """
    return getattr(request, "file", "")


def _option(value: str | None) -> Variant:
    return NONE if value is None else Some(value)
