"""Parser for request heads (RFC 9112), based on httptools (llhttp).

A request can be smuggled past a proxy that reads it differently, so the parser rejects everything
that the standard does not allow.

llhttp parses the header fields. This module parses the request line itself, because llhttp
accepts lines that RFC 9112 forbids (`RTSP/1.0`, two spaces, no version) and rejects every method
that is not on its list.

A Python callback for each field costs three times as much as llhttp's own work. Therefore llhttp
first only validates the fields, and runs again with callbacks when the program reads a header.
"""

import re
from collections.abc import Callable, Mapping
from contextlib import suppress
from dataclasses import dataclass
from functools import lru_cache
from http import HTTPMethod
from typing import Any, Final
lazy from uuid import uuid4

from httptools import HttpParserError, HttpParserUpgrade, HttpRequestParser

from meshrt.values import Panic
from meshrt.values.byte_order_mark import without_mark

HEAD: Final = 8192
"""The size of the request line and the headers of an HTTP request, without cookies.

Limit (web, bytes): The server responds with 431, or with 414 if the request line alone is too long.
The same size limits the trailers and extensions of a chunked body, and a name in a URL-encoded
form.
"""

HEAD_WITH_COOKIES: Final = 768 << 10
"""The size of the request line and the headers of an HTTP request, with cookies.

Limit (web, bytes): The server responds with 431. The limit fits all 180 cookies that a browser
keeps for a site.

If the server rejected some of the cookies, the user could not even reach the route that deletes
them.
"""

FIELDS: Final = 100
"""The number of headers of an HTTP request. All `Cookie` headers count as one.

Limit (web, headers): The server responds with 431.
"""

BODY: Final = 16 << 20
"""The size of the body of an HTTP request.

Limit (web, bytes): The server responds with 413. A route of `HTTP.on_upload` sets its own limit,
but this one still applies to the text fields of `Request.form`.
"""

CHUNKED: Final = -1
"""The `length` of a body with chunked transfer coding."""

ANY_REQUEST_LINE: Final = b"POST / HTTP/1.1"
"""The request line that llhttp receives instead of the client's."""

STANDARD_METHODS: Final = frozenset(HTTPMethod.__members__)
"""The methods of RFC 9110, and `PATCH`."""

TOKEN: Final = re.compile(r"[!#$%&'*+\-.^_`|~0-9A-Za-z]+")
_CONTROL_CHARACTER: Final = re.compile(r"[\x00-\x1f\x7f]")
_VERSION: Final = re.compile(r"HTTP/([0-9])(?:\.([0-9]))?")
_ABSOLUTE: Final = re.compile(r"https?://([^/?#]+)((?:[/?][^#]*)?)", re.I | re.A)
_HOST: Final = re.compile(r"(?:\[[0-9A-Fa-f:.]+\]|[A-Za-z0-9\-._~%!$&'()*+,;=]*)(?::[0-9]*)?")
_LONE: Final = re.compile(rb"(?<!\r)\n|\r(?=[^\n])")

# Only a whole line matches, so that its removal cannot join a lone CR and a lone LF.
_COOKIE: Final = re.compile(rb"(?i)\r\ncookie:[ \t]*+([^\r\n]*+)(?=\r\n|\r?\Z)")

# Finds the fields that the server itself needs. The lookahead rejects most other lines faster than
# the alternatives would.
_CONTROL_FIELDS: Final = re.compile(
    rb"\n(?=[CEHTceht])(?i:host|connection|content-length|transfer-encoding|expect):.*+"
)

_END: Final = b"\r\n\r\n"


class HttpError(Exception):
    """A protocol error. The server responds with `status` and closes the connection."""

    def __init__(self, status: int) -> None:
        self.status = status


class BadRequest(Panic):
    """A request that cannot be decoded in the format that the handler requires.

    The server responds with `status` and the message. Outside of a handler, this is a panic.
    """

    def __init__(self, message: str, status: int = 400) -> None:
        super().__init__(message)
        self.status = status


@dataclass(slots=True)
class Target:
    """The result of routing a request. Requests share it, so it must not be modified.

    Attributes:
        handler: The handler, wrapped in the middleware.
        parameters: The decoded path parameters by name.
        upload: The maximum size in bytes of a body that the handler reads incrementally, or 0 if
            the handler needs the whole body.
        path: The canonical path, or "" if the path of the request is already canonical.
        route: The pattern of the route, or "" if none matched.
    """

    handler: Any
    parameters: Mapping[str, str]
    upload: int = 0
    path: str = ""
    route: str = ""

    def with_handler(self, handler: Any) -> Target:
        """Return a copy with another handler."""
        return Target(handler, self.parameters, self.upload, self.path, self.route)


NOWHERE: Final = Target(None, {})
"""The target for a server that has no routes."""


@dataclass(frozen=True, slots=True)
class Framing:
    """The meaning of the fields that control the body and the connection. See `Head`."""

    length: int = 0
    old: bool = False
    closing: bool = False
    expects: bool = False


_NO_BODY: Final = Framing()


class Head:
    """A parsed request head.

    Attributes:
        field_lines: The validated header fields, from the line break after the request line up to
            and including the empty line.
        handler, parameters, upload, route: See `Target`.
        length: The length of the body in bytes, or `CHUNKED`.
        old: Whether the client speaks HTTP/1.0.
        closing: Whether the client wants the connection closed after the response.
        expects: Whether the client waits for `100 Continue` before it sends the body.
    """

    __slots__ = (
        "_fields",
        "closing",
        "expects",
        "field_lines",
        "handler",
        "length",
        "method",
        "old",
        "parameters",
        "path",
        "query",
        "route",
        "upload",
    )

    def __init__(
        self,
        method: str,
        path: str,
        query: str = "",
        field_lines: bytes = _END,
        target: Target = NOWHERE,
        framing: Framing = _NO_BODY,
    ) -> None:
        self.method = method
        self.path = path
        self.query = query
        self.field_lines = field_lines
        self._fields: Mapping[str, str] | None = None
        self.handler = target.handler
        self.parameters = target.parameters
        self.upload = target.upload
        self.route = target.route
        self.length = framing.length
        self.old = framing.old
        self.closing = framing.closing
        self.expects = framing.expects

    @property
    def fields(self) -> Mapping[str, str]:
        """The header fields by lower-case name, with the values of a repeated field joined.

        Bytes that are not UTF-8 are escaped as surrogates. Pass a value through `valid_text` before
        the program sees it.
        """
        if self._fields is None:
            self._fields = collector = _FieldCollector()
            with suppress(HttpParserUpgrade):
                HttpRequestParser(collector).feed_data(ANY_REQUEST_LINE + self.field_lines)
        return self._fields


class _FieldCollector(dict[str, str]):
    """The httptools protocol that builds `Head.fields`."""

    __slots__ = ()

    def on_header(self, name: bytes, value: bytes) -> None:
        key = name.decode().lower()
        text = value.rstrip().decode("utf-8", "surrogateescape")
        if key in self:
            text = f"{self[key]}{'; ' if key == 'cookie' else ', '}{text}"
        self[key] = text


def valid_text(value: str | bytes, subject: str) -> str:
    """Return `value` as a string. If it is not UTF-8, raise `BadRequest` naming `subject`."""
    try:
        return (value.encode() if isinstance(value, str) else value).decode()
    except UnicodeError:
        raise BadRequest(f"{subject} is not valid UTF-8") from None


class Request:
    """A request.

    Attributes:
        body: The body as the client sent it.
        file: The path of the file that holds the body of an upload.
        id: The result of `identify`. It is unset until a program needs it.
        closing: Whether the connection closes after the response.
        origin: The connection.
        secure: Whether the connection uses TLS.
        on_status: A callback that receives the status of the response.
    """

    __slots__ = ("body", "closing", "file", "head", "id", "on_status", "origin", "secure")

    file: str
    id: str
    on_status: Callable[[int], object] | None

    def __init__(self, head: Head, origin: Any, secure: bool = False) -> None:
        self.head = head
        self.closing = head.closing
        self.origin = origin
        self.secure = secure
        self.body = b""
        self.on_status = None

    def text(self) -> str:
        """Return the body as a string. Raises `BadRequest` if it is not UTF-8."""
        return without_mark(valid_text(self.body, "the request body"))

    def header(self, name: str) -> str | None:
        """Return the header `name`, ignoring case. Raises `BadRequest` if it is not UTF-8."""
        value = self.head.fields.get(name.lower())
        return value and valid_text(value, f"the header {name}")

    def identify(self) -> str:
        """Return the unique id of this request, which the first call generates."""
        if not hasattr(self, "id"):
            self.id = str(uuid4())
        return self.id

    def report_status(self, status: int) -> None:
        """Report the status that the client receives."""
        on_status, self.on_status = self.on_status, None
        if on_status is not None:
            on_status(status)

    @property
    def log_label(self) -> str:
        """The method and the path, for log lines."""
        return f"{self.head.method} {self.head.path}"

    def mesh_contents(self) -> dict[str, Any]:
        """Return the parts that a snapshot shows."""
        head = self.head
        target = {"method": head.method, "path": head.path, "query": head.query}
        return {**target, "headers": tuple(head.fields.items()), "body": self.body}

    def mesh_display(self) -> str:
        """Return the display string."""
        return f"#Request<{self.log_label}>"


class RequestParser:
    """A parser for request heads, which also routes them with `route(method, path)`."""

    def __init__(self, route: Callable[[str, str], Target]) -> None:
        self._route = route

    def read(self, data: bytes) -> tuple[Head, int] | None:
        """Return the head at the start of `data` and its end offset, or None if it is incomplete.

        Raises `HttpError` if the head is malformed or exceeds a limit.
        """
        end = data.find(_END)
        if not 0 < end <= HEAD:
            _check_start(data if end <= 0 else data[:end])
            if end < 0:
                return None
        end += 4
        # One empty line may precede a request (RFC 9112, section 2.2).
        line_end = data.find(b"\r\n", 1)
        method, path, query, old, host = _parse_line(data[:line_end])
        route = self._route
        target = route(method, path)
        lines = data[line_end:end]
        # `replace` searches with `memchr`, which takes half the time of `count`.
        if end > HEAD or len(lines) - len(lines.replace(b"\n", b"")) > FIELDS + 2:
            lines = _join_cookies(lines)
            if lines.count(b"\n") > FIELDS + 2:
                raise HttpError(431)
        framing = _framing(old, b"".join(_CONTROL_FIELDS.findall(lines)))
        try:
            HttpRequestParser(None).feed_data(ANY_REQUEST_LINE + lines)
        except HttpParserUpgrade:
            # The route decides whether the connection is upgraded.
            pass
        except HttpParserError:
            raise HttpError(400) from None
        if framing.length > (target.upload or BODY):
            raise HttpError(413)
        if host:
            # The host of an absolute target replaces the field (RFC 9112, section 3.2.2).
            lines = b"\r\nHost: " + host.encode() + re.sub(rb"(?i)\r\nhost:[^\r]*", b"", lines)
        return Head(method, target.path or path, query, lines, target, framing), end


def _parse_line(line: bytes) -> tuple[str, str, str, bool, str]:
    """Return the method, path, query, whether it is HTTP/1.0, and any host. Raises `HttpError`."""
    try:
        method, target, version = line.removeprefix(b"\r\n").decode().split(" ")
    except ValueError:
        raise HttpError(400) from None
    if method not in STANDARD_METHODS and TOKEN.fullmatch(method) is None:
        raise HttpError(400)
    if not target or (not target.isprintable() and _CONTROL_CHARACTER.search(target)):
        raise HttpError(400)
    old = version != "HTTP/1.1" and _minor_version(version) == "0"
    host = ""
    if target[0] != "/":
        absolute = _ABSOLUTE.fullmatch(target)
        if absolute is not None and _HOST.fullmatch(absolute[1]):
            host, target = absolute[1], "/" + absolute[2].removeprefix("/")
        elif target != "*" or method != "OPTIONS":
            raise HttpError(400)
    path, _, query = target.partition("?")
    return method, path, query, old, host


def _minor_version(version: str) -> str:
    """Return the last digit of `HTTP/1.x`. Raises `HttpError` for any other text."""
    match = _VERSION.fullmatch(version)
    if match is not None and match[1] != "1":
        raise HttpError(505)
    if match is None or match[2] is None:
        raise HttpError(400)
    return match[2]


class PartialHead:
    """The start of a head that arrives in pieces.

    Cookies can make a head too long to copy and check after each piece. Above `HEAD` bytes, this
    class holds it back until it is complete or has doubled, which keeps the total cost linear.
    """

    __slots__ = ("_checked", "_held")

    def __init__(self) -> None:
        self._held = bytearray()
        self._checked = 0

    def add(self, buffer: bytes) -> tuple[bytes, bool]:
        """Return the new content of a connection's `buffer`, and whether to parse it now."""
        size = len(self._held) + len(buffer)
        is_early = self._checked > HEAD and size <= min(2 * self._checked, HEAD_WITH_COOKIES)
        if is_early and _END not in buffer:
            # The last bytes may be the start of the empty line.
            self._held += buffer[:-3]
            return buffer[-3:], False
        buffer = bytes(self._held) + buffer
        self._held.clear()
        self._checked = size
        return buffer, True


def _check_start(data: bytes) -> None:
    """Raise `HttpError` if no further input can turn `data` into a valid head."""
    if data.startswith(_END) or _LONE.search(data, 0, HEAD):
        raise HttpError(400)
    if len(data) > HEAD_WITH_COOKIES or len(_COOKIE.sub(b"", data)) > HEAD:
        raise HttpError(431 if 0 < data.find(b"\r\n") < HEAD else 414)


def _join_cookies(lines: bytes) -> bytes:
    """Return the fields with a single `Cookie`, which a proxy for HTTP/2 may have split."""
    values = _COOKIE.findall(lines)
    return b"\r\nCookie: " + b"; ".join(values) + _COOKIE.sub(b"", lines) if values else lines


@lru_cache(256)
def _framing(old: bool, lines: bytes) -> Framing:
    """Interpret the lines that `_CONTROL_FIELDS` found. Raises `HttpError`.

    The result is cached because these few lines rarely differ between requests. llhttp rejects a
    request that has both a length and a transfer coding.
    """
    fields: dict[str, str] = {}
    for line in lines.lower().split(b"\n")[1:]:
        name, _, value = line.decode("latin-1").partition(":")
        value = value.strip(" \t\r")
        fields[name] = f"{fields[name]}, {value}" if name in fields else value
    if _HOST.fullmatch(fields.get("host", "")) is None or not (old or "host" in fields):
        raise HttpError(400)
    digits = fields.get("content-length", "0")
    if not (digits.isascii() and digits.isdigit()):
        raise HttpError(400)
    if len(digits) > 18:
        raise HttpError(413)
    length = int(digits)
    coding = fields.get("transfer-encoding")
    if coding is not None:
        if old or TOKEN.fullmatch(coding) is None:
            raise HttpError(400)
        if coding != "chunked":
            raise HttpError(501)
        length = CHUNKED
    options = [option.strip(" \t") for option in fields.get("connection", "").split(",")]
    closing = "close" in options or (old and "keep-alive" not in options)
    return Framing(length, old, closing, not old and fields.get("expect") == "100-continue")
