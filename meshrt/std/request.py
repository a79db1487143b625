"""`Request`: accessors for the request that an HTTP handler receives."""

lazy from collections.abc import Generator
lazy from typing import Any

from meshrt.library.functions import mesh
from meshrt.values import NONE, List, Map, Some, Variant
lazy from meshrt.process.api import Process
lazy from meshrt.web.http import forms
lazy from meshrt.web.http.cookies import find
lazy from meshrt.web.http.request_parser import Request
lazy from meshrt.web.http.targets import query_value, query_values


@mesh("Request.method", "(Request) -> String", process=True, reads=True)
def method(request: Request) -> str:
    """Return the request method as the client sent it, such as `GET`.

    Example: Request.method(request)  # => "POST"
    """
    return request.head.method


@mesh("Request.path", "(Request) -> String", process=True, reads=True)
def path(request: Request) -> str:
    """Return the path without the query string, in the canonical spelling that chose the route.

    Letters, digits and `-._~!$&'()*+,:;=@` have no escape, and every other byte has one in upper
    case. Repeated slashes count as one, so `/caf%c3%a9` and `//%63afé` are both `/caf%C3%A9`. The
    access log and traces have the same spelling. A path with the segment `.` or `..` gets 400.

    A route with parameters and no wildcard ignores a final slash. The path then loses it, and the
    route is chosen again, so `/users/login/` reaches `/users/login` rather than `/users/:id`.

    An encoded slash does not separate segments. In a wildcard route, split the path at `/` before
    you call `Url.decode`, whose result can contain a slash, a backslash or NUL.

    Example: Request.path(request)  # => "/users/7"
    """
    return request.head.path


@mesh("Request.body", "(Request) -> String", process=True, reads=True)
def body(request: Request) -> str:
    """Return the body as a string, which is empty if there is no body.

    If the body is not UTF-8, the handler stops and the server responds with 400. A byte order mark
    is dropped, so verify a signature against `Request.body_bytes`.

    Example: Request.body(request)  # => "tea=earl+grey"
    """
    return request.text()


@mesh("Request.body_bytes", "(Request) -> Bytes", process=True, reads=True)
def body_bytes(request: Request) -> bytes:
    """Return the body exactly as the client sent it.

    Example: Request.body_bytes(request).length()  # => 13
    """
    return request.body


@mesh("Request.form", "(Request) -> Map<String, String>", suspends=True)
def form(me: Process, request: Request) -> Generator[Any, Any, Map]:
    """Return the text fields of a URL-encoded or multipart form.

    Of several fields with one name, the last wins; `Request.parts` returns all of them, and the
    files. Fails like `Request.parts`, and with 400 if a field is not UTF-8.

    Example: Request.form(request)  # => %{"tea" => "earl grey"}
    """
    return forms.text_fields((yield from forms.parts(me, request)))


@mesh("Request.parts", "(Request) -> List<FormPart>", suspends=True)
def parts(me: Process, request: Request) -> Generator[Any, Any, List]:
    """Return the fields and files of a multipart (RFC 7578) or URL-encoded form, in order.

    A `FormPart` has `name`, `filename :: Option<String>`, `content_type` and `body :: Bytes`. The
    client chooses `filename`, so never use it as a path. Each call parses the body again. The
    handler stops and the server responds with 400 if the form is malformed, with 413 if it has more
    than 10,000 parts, and with 415 if the body is not a form.

    Example: Request.parts(request).map(fn part -> part.name end)  # => ["tea"]
    """
    return List.adopt((yield from forms.parts(me, request)))


@mesh("Request.header", "(Request, String) -> Option<String>", process=True, reads=True)
def header(request: Request, name: str) -> Variant:
    """Return the header with that name, ignoring case, or `None` if it is absent.

    If its value is not UTF-8, the handler stops and the server responds with 400.

    Example: Request.header(request, "Accept")  # => Some("text/html")
    """
    return _option(request.header(name))


@mesh("Request.query", "(Request, String) -> Option<String>", process=True, reads=True)
def query(request: Request, name: str) -> Variant:
    """Return the decoded value of a query parameter, or `None` if it is absent.

    The name and the value are decoded once. `+` is a space, a `%` that starts no escape is text,
    and a name without `=` has the value `""`. If the name is repeated, the last value wins. If the
    value is not UTF-8, the handler stops and the server responds with 400.

    Example: Request.query(request, "page")  # => Some("2")
    """
    return _option(query_value(request.head.query, name))


@mesh("Request.query_params", "(Request) -> Map<String, String>", process=True)
def query_params(request: Request) -> Map:
    """Return the parameters of the query string, each as `Request.query` returns it.

    If a name or a value is invalid, the handler stops and the server responds with 400.

    Example: Request.query_params(request)  # => %{"page" => "2"}
    """
    return Map(query_values(request.head.query))


@mesh("Request.param", "(Request, String) -> Option<String>", process=True, reads=True)
def param(request: Request, name: str) -> Variant:
    """Return the decoded path segment that matched `:name` in the route, or `None`.

    The segment is decoded once, so `%2540` is `%40`. `+` is a plus, and a `%` that starts no escape
    is text. The server responds with 400 if a parameter is `.` or `..`, or contains a slash, a
    backslash, NUL or invalid UTF-8. Such a request passes through the middleware without
    parameters, and its handler does not run.

    Example: Request.param(request, "id")  # => Some("7")
    """
    return _option(request.head.parameters.get(name))


@mesh("Request.cookie", "(Request, String) -> Option<String>", process=True, reads=True)
def cookie(request: Request, name: str) -> Variant:
    """Return the percent-decoded value of a cookie, or `None` if it is absent.

    If the value is not UTF-8, the handler stops and the server responds with 400.

    Example: Request.cookie(request, "theme")  # => Some("dark")
    """
    return _option(find(request.head.fields.get("cookie", ""), name))


@mesh("Request.address", "(Request) -> String", process=True, reads=True)
def address(request: Request) -> str:
    """Return the IP address of the client.

    If the request came through a proxy, this is the proxy's address.

    Example: Log.info("request from ${Request.address(request)}")
    """
    client_address: str = request.origin.address
    return client_address


@mesh("Request.file", "(Request) -> String", process=True, reads=True)
def file(request: Request) -> str:
    """Return the path of the file that holds the body in an `HTTP.on_upload` route.

    Returns `""` in other routes.

    Example: File.copy(Request.file(request), "video.mp4")?
    """
    return getattr(request, "file", "")


def _option(value: str | None) -> Variant:
    return NONE if value is None else Some(value)
