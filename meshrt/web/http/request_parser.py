"""The head of a request: its line and its fields, from bytes, strictly (RFC 9112).

Where two programs read the same bytes differently, a request can be smuggled past one of them. So
whatever the standard does not allow is refused, also where the meaning seems clear.

Clients send the same heads again and again. So what a head means is kept under its very bytes, and
so are its two parts: a line, and a block of fields.
"""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Any, Final, NamedTuple, TypeVar

if TYPE_CHECKING:
    from collections.abc import Callable, Mapping

HEAD: Final = 8192
"""How many bytes a request's line and fields may have together."""

FIELDS: Final = 100
"""How many fields a request may have."""

BODY: Final = 16 << 20
"""How many bytes a request's body may have."""

CHUNKED: Final = -1
"""The length of a body that comes in chunks."""

# How many heads, lines, and blocks of fields, are remembered.
_REMEMBERED: Final = 1000

# `int`, `strip`, `isdigit` and `lower` know all of Unicode. These know what HTTP allows.
TOKEN: Final = re.compile(r"[!#$%&'*+\-.^_`|~0-9A-Za-z]+")
_LINE: Final = re.compile(
    r"([!#$%&'*+\-.^_`|~0-9A-Za-z]+) ([!-~\x80-\xff]+) HTTP/([0-9])(?:\.([0-9]))?"
)
_ABSOLUTE: Final = re.compile(r"https?://([^/?#]*)([^#]*)", re.I)
_HOST: Final = re.compile(r"(?:\[[0-9A-Fa-f:.]+\]|[A-Za-z0-9\-._~%!$&'()*+,;=]*)(?::[0-9]*)?")
_DIGITS: Final = re.compile(r"[0-9]+")
_ALLOWED: Final = bytes(c for c in range(256) if c in b"\t\r\n" or 32 <= c != 127)
_LONE: Final = re.compile(rb"(?<!\r)\n|\r(?=[^\n])")

_END: Final = b"\r\n\r\n"

_K = TypeVar("_K")
_T = TypeVar("_T")


class HttpError(Exception):
    """A request that is not served. `status` is the answer."""

    def __init__(self, status: int) -> None:
        self.status = status


class Target(NamedTuple):
    """What a path is for. `upload`: how many bytes a body may have that the handler takes piece by
    piece; 0 if it wants all at once."""

    handler: Any
    parameters: Mapping[str, str]
    upload: int = 0
    path: str = ""
    """How the route has read the path, if not letter by letter."""


NOWHERE: Final = Target(None, {})
"""For those who answer all requests alike."""


class Head:
    """What a head says; many requests share it. `fields` are by their names in lower case; `length`
    is that of the body, or `CHUNKED`; `closing` says that the client wants no second answer, `old`
    that it speaks HTTP/1.0, `expects` that it sends the body only when it is asked to. `handler`,
    `parameters` and `upload` are what the routes say of it (`Target`)."""

    __slots__ = (
        "closing",
        "expects",
        "fields",
        "handler",
        "length",
        "method",
        "old",
        "parameters",
        "path",
        "query",
        "upload",
    )

    def __init__(
        self,
        method: str,
        path: str,
        query: str = "",
        fields: Mapping[str, str] | None = None,
        *,
        target: Target = NOWHERE,
        length: int = 0,
        old: bool = False,
        closing: bool = False,
        expects: bool = False,
    ) -> None:
        self.method = method
        self.path = path
        self.query = query
        self.fields = {} if fields is None else fields
        self.handler, self.parameters, self.upload, _ = target
        self.length = length
        self.old = old
        self.closing = closing
        self.expects = expects


class Request:
    """A request. `body` is bytes until somebody asks for the text, `file` where an upload is;
    `closing` says that the connection ends after the answer; `origin` is the connection; `told` is
    called with the status of the answer."""

    __slots__ = ("body", "closing", "file", "head", "origin", "told")

    body: bytes | str
    file: str
    told: Callable[[int], object] | None

    def __init__(self, head: Head, origin: Any) -> None:
        self.head = head
        self.closing = head.closing
        self.origin = origin
        self.body = ""
        self.told = None

    def answered(self, status: int) -> None:
        """The client gets that status."""
        told, self.told = self.told, None
        if told is not None:
            told(status)

    @property
    def named(self) -> str:
        """What is asked, for a line that tells of it."""
        return f"{self.head.method} {self.head.path}"

    def mesh_display(self) -> str:
        """Its text form."""
        return f"#Request<{self.named}>"


class _Line(NamedTuple):
    """What a request line says. `host` is that of an absolute target, else empty."""

    method: str
    path: str
    query: str
    old: bool
    host: str
    target: Target


class _Fields(NamedTuple):
    """What a block of fields says. `fields` are all of them."""

    fields: Mapping[str, str]
    length: int
    has_host: bool
    closing: bool
    keeping: bool
    expects: bool


# Names that were seen and are valid, in lower case.
_names: dict[str, str] = {}


class RequestParser:
    """Reads heads. `route(method, path)` tells what a path is for."""

    def __init__(self, route: Callable[[str, str], Target]) -> None:
        self._route = route
        self._heads: dict[bytes, Head] = {}
        self._lines: dict[bytes, _Line] = {}
        self._blocks: dict[bytes, _Fields] = {}

    def read(self, data: bytes) -> tuple[Head, int] | None:
        """The head that `data` begins with, and where it ends; None if there is more to come.
        Raises `HttpError`."""
        if data.endswith(_END):
            # Most of the time a head is all there is, and was seen before.
            known = self._heads.get(data)
            if known is not None:
                return known, len(data)
        end = data.find(_END)
        if end < 0 or end > HEAD:
            _check_beginning(data)
            return None
        end += 4
        # A slice of all is no copy.
        whole = data[:end]
        head = self._heads.get(whole)
        if head is None:
            if data.startswith(b"\r\n"):
                # An empty line before a request is allowed, one.
                if data.startswith(_END):
                    raise HttpError(400)
                found = self.read(data[2:])
                return None if found is None else (found[0], found[1] + 2)
            head = self._read(whole)
            remember(self._heads, whole, head)
        return head, end

    def _read(self, data: bytes) -> Head:
        begin = data.find(b"\r\n")
        line = data[:begin]
        known = self._lines.get(line)
        if known is None:
            known = self._read_line(line)
            remember(self._lines, line, known)
        block = data[begin + 2 :]
        meaning = self._blocks.get(block)
        if meaning is None:
            meaning = _read_fields(block)
            remember(self._blocks, block, meaning)
        method, path, query, old, host, target = known
        fields, length, has_host, closing, keeping, expects = meaning
        if length > (target.upload or BODY):
            raise HttpError(413)
        if old:
            if length == CHUNKED:
                raise HttpError(400)
            closing = closing or not keeping
            expects = False
        elif not has_host:
            raise HttpError(400)
        if host:
            fields = {**fields, "host": host}
        return Head(
            *(method, path, query, fields),
            target=target,
            length=length,
            old=old,
            closing=closing,
            expects=expects,
        )

    def _read_line(self, line: bytes) -> _Line:
        text = line.decode("latin-1")
        found = _LINE.fullmatch(text)
        if found is None:
            raise HttpError(400)
        method, target, major, minor = found.groups()
        if major != "1":
            raise HttpError(505)
        if minor is None:
            raise HttpError(400)
        host = ""
        if not target.startswith("/"):
            absolute = _ABSOLUTE.fullmatch(target)
            if absolute is not None:
                host, target = absolute.groups()
                if not host or _HOST.fullmatch(host) is None:
                    raise HttpError(400)
                if not target.startswith("/"):
                    target = "/" + target
            elif target != "*" or method != "OPTIONS":
                raise HttpError(400)
        path, _, query = target.partition("?")
        meant = self._route(method, _utf8(path))
        return _Line(method, meant.path or _utf8(path), _utf8(query), minor == "0", host, meant)


def remember(known: dict[_K, _T], data: _K, meaning: _T) -> None:
    """Keep what `data` means, and forget all when that is too much."""
    if len(known) >= _REMEMBERED:
        known.clear()
    known[data] = meaning


def _utf8(text: str) -> str:
    """What was decoded as Latin-1, whose bytes stand for themselves."""
    return text if text.isascii() else text.encode("latin-1").decode("utf-8", "replace")


def _check_beginning(data: bytes) -> None:
    """Refuse a head whose end has not come within the limit if it never can be right."""
    if data.startswith(_END) or _LONE.search(data, 0, HEAD):
        raise HttpError(400)
    if len(data) > HEAD:
        raise HttpError(431 if 0 < data.find(b"\r\n") < HEAD else 414)


def _read_fields(block: bytes) -> _Fields:
    if block.translate(None, _ALLOWED):
        raise HttpError(400)
    text = block.decode("latin-1")
    lines = text.split("\r\n")
    ends = len(lines) - 1
    if text.count("\r") != ends or text.count("\n") != ends:
        raise HttpError(400)
    if ends > FIELDS + 1:
        raise HttpError(431)
    fields: dict[str, str] = {}
    for line in lines[:-2]:
        name, colon, value = line.partition(":")
        lower = _names.get(name)
        if lower is None:
            if TOKEN.fullmatch(name) is None:
                raise HttpError(400)
            lower = name.lower()
            if len(_names) < _REMEMBERED:
                _names[name] = lower
        if not colon:
            raise HttpError(400)
        value = value.strip(" \t")
        if lower in fields:
            separator = "; " if lower == "cookie" else ", "
            value = f"{fields[lower]}{separator}{value}"
        fields[lower] = value
    return _meaning(fields)


def _meaning(fields: dict[str, str]) -> _Fields:
    """What the fields say of the connection and the body."""
    length = 0
    announced, coding = fields.get("content-length"), fields.get("transfer-encoding")
    if announced is not None:
        # Of several lengths a list was made, which is no number.
        if coding is not None or _DIGITS.fullmatch(announced) is None:
            raise HttpError(400)
        if len(announced) > 18:
            raise HttpError(413)
        length = int(announced)
    if coding is not None:
        if coding.lower() != "chunked":
            raise HttpError(501 if TOKEN.fullmatch(coding) else 400)
        length = CHUNKED
    host = fields.get("host")
    if host is not None and _HOST.fullmatch(host) is None:
        raise HttpError(400)
    options = [option.strip(" \t").lower() for option in fields.get("connection", "").split(",")]
    return _Fields(
        {name: _utf8(value) for name, value in fields.items()},
        length,
        host is not None,
        "close" in options,
        "keep-alive" in options,
        fields.get("expect", "").lower() == "100-continue",
    )
