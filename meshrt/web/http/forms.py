"""HTML forms: `multipart/form-data` (RFC 7578) and URL-encoded bodies (WHATWG URL, section 5)."""

import re
from collections.abc import Generator
from contextlib import ExitStack
from io import BytesIO
from typing import Any, BinaryIO, Final

from multipart import (  # type: ignore[import-untyped]
    MultipartError,
    MultipartSegment,
    ParserLimitReached,
    PushMultipartParser,
    parse_options_header,
)

from meshrt.process.scheduling.thread_offload import in_pool, thread_resources
from meshrt.values import NONE, Map, Panic, Some, Variant
from meshrt.values.byte_order_mark import without_mark
from meshrt.values.structs.form_part import FormPart
from meshrt.web.http.request_parser import BODY, HEAD, BadRequest, Request, valid_text
lazy from meshrt.process.core.process import Process

PARTS: Final = 10_000
"""The number of fields and files in a form.

Limit (web, parts): The handler stops, and the server responds with 413.
"""

_PART_HEADERS: Final = 8
"""The number of headers of one part of a multipart form.

Limit (web, headers): The handler stops, and the server responds with 413.
"""

_PART_HEADER_BYTES: Final = 4096 + 128
"""The size of one header of a part of a multipart form.

Limit (web, bytes): The handler stops, and the server responds with 413.
"""

# The number of bytes to parse before yielding to other processes. This takes a few ms at worst.
_WINDOW: Final = 4 << 10

# The number of bytes that are read at a time from the file of an upload.
_READ: Final = 1 << 20

_URL_ENCODED: Final = "application/x-www-form-urlencoded"
_TEXT: Final = "text/plain"

_EXTENDED_FILENAME: Final = re.compile(r"; *filename\*=([\w-]+)'[\w-]*'([^;\"]*)(?:;|$)", re.I)
_ESCAPE: Final = re.compile(rb"%(?=[0-9A-Fa-f]{2})")


def parts(me: Process, request: Request) -> Generator[Any, Any, list[FormPart]]:
    """Return the fields and files of the form in the body of `request`, in order.

    Raises `BadRequest` with status 400 if the form is malformed, 413 if it exceeds a limit, and 415
    if the body is not a form.
    """
    kind, options = parse_options_header(request.header("Content-Type") or _URL_ENCODED)
    if (request.header("Content-Encoding") or "identity").lower() != "identity":
        raise BadRequest("a form must not have a Content-Encoding", 415)
    parser: _UrlEncoded | _Multipart
    try:
        if kind == _URL_ENCODED:
            parser = _UrlEncoded()
        elif kind == "multipart/form-data":
            parser = _Multipart(options.get("boundary", ""))
        else:
            raise BadRequest("the request body is not a form", 415)
        if hasattr(request, "file"):
            with thread_resources(me) as opened:
                file = yield from in_pool(me, _open, request.file, opened)
                while data := (yield from in_pool(me, file.read, _READ)):
                    yield from _feed(me, parser, data)
        else:
            yield from _feed(me, parser, request.body)
        parser.close()
    except MultipartError as error:
        status = 413 if isinstance(error, ParserLimitReached) else 400
        raise BadRequest(f"invalid multipart form: {error.args[0]}", status) from None
    except OSError as error:
        raise Panic(f"cannot read the form from {request.file}: {error.strerror}") from None
    return parser.parts


def text_fields(form_parts: list[FormPart]) -> Map:
    """Return the parts that are not files. Raises `BadRequest` if one is not UTF-8."""
    fields = [part for part in form_parts if part.filename is NONE]
    # The body of an upload can be so large that decoding it would stall other processes.
    if sum(len(part.body) for part in fields) > BODY:
        raise BadRequest("the text fields of the form are too large", 413)
    return Map.from_pairs(
        (part.name, without_mark(valid_text(part.body, "a form field"))) for part in fields
    )


def _open(path: str, opened: ExitStack) -> BinaryIO:
    return opened.enter_context(open(path, "rb"))


def _feed(me: Process, parser: _UrlEncoded | _Multipart, data: bytes) -> Generator[Any, Any]:
    for start in range(0, len(data), _WINDOW):
        if start:
            yield me.yield_turn()
        parser.feed(data[start : start + _WINDOW])
        _check_count(parser.parts)


def _check_count(form_parts: list[FormPart]) -> None:
    if len(form_parts) > PARTS:
        raise BadRequest(f"the form has more than {PARTS} fields", 413)


class _Multipart:
    """An incremental parser for `multipart/form-data`. Raises `MultipartError`."""

    def __init__(self, boundary: str) -> None:
        self.parts: list[FormPart] = []
        self._parser = PushMultipartParser(
            boundary, max_header_size=_PART_HEADER_BYTES, max_header_count=_PART_HEADERS
        )
        self._segment: Any = None
        self._body = BytesIO()

    def feed(self, data: bytes) -> None:
        for event in self._parser.parse(data):
            if isinstance(event, MultipartSegment):
                if not event.name:
                    raise MultipartError("A part has no name")
                # RFC 7578, section 4.7. The program would treat the encoded body as the content.
                coding = event.header("Content-Transfer-Encoding", "binary").lower()
                if coding not in ("binary", "8bit", "7bit"):
                    raise MultipartError("A part has a Content-Transfer-Encoding")
                self._segment, self._body = event, BytesIO()
            elif event is not None:
                self._body.write(event)
            else:
                segment = self._segment
                filename = _filename(segment)
                kind = segment.header("Content-Type", _TEXT)
                self.parts.append(FormPart(segment.name, filename, kind, self._body.getvalue()))

    def close(self) -> None:
        self._parser.close()


def _filename(segment: Any) -> Variant:
    """Return the filename of a part as an Option. Raises `MultipartError` and `BadRequest`."""
    if segment.filename is not None:
        return Some(segment.filename)
    # RFC 7578 forbids this parameter (RFC 8187), but some libraries send it for non-ASCII names.
    match = _EXTENDED_FILENAME.search(segment.header("Content-Disposition"))
    if match is None:
        return NONE
    if match[1].lower() != "utf-8":
        raise MultipartError("A filename is not in UTF-8")
    return Some(valid_text(_unquote(match[2].replace("+", "%2B").encode()), "a filename"))


class _UrlEncoded:
    """An incremental parser for `application/x-www-form-urlencoded`. Raises `BadRequest`."""

    def __init__(self) -> None:
        self.parts: list[FormPart] = []
        # The end of the input so far, if it may be an incomplete percent-escape.
        self._rest = b""
        # The name of the current field once its `=` has arrived, and the text after that.
        self._name: bytes | None = None
        self._text = BytesIO()

    def feed(self, data: bytes) -> None:
        data = self._rest + data
        cut = data.rfind(b"%", -2)
        data, self._rest = (data, b"") if cut < 0 else (data[:cut], data[cut:])
        *complete, last = re.split(rb"&+", data)
        for piece in complete:
            self._append(piece)
            self._end_field()
        self._append(last)

    def close(self) -> None:
        # Separators end the last field, and show that `_rest` is not the start of an escape.
        self.feed(b"&&")
        _check_count(self.parts)

    def _append(self, piece: bytes) -> None:
        if self._name is None:
            name, equals, piece = piece.partition(b"=")
            self._text.write(_unquote(name))
            if self._text.tell() > HEAD:
                raise BadRequest("the name of a form field is too long", 413)
            if not equals:
                return
            self._name, self._text = self._text.getvalue(), BytesIO()
        self._text.write(_unquote(piece))

    def _end_field(self) -> None:
        text = self._text.getvalue()
        if text or self._name is not None:
            name, value = (text, b"") if self._name is None else (self._name, text)
            self.parts.append(FormPart(valid_text(name, "a form field"), NONE, _TEXT, value))
            self._name, self._text = None, BytesIO()


def _unquote(text: bytes) -> bytes:
    """Decode `+` and percent-escapes. A `%` that starts no escape stays as it is."""
    # `urllib` runs Python code for each `%`, which takes up to 1 s for each MiB. This runs in C.
    escaped = _ESCAPE.sub(rb"\\x", text.replace(b"+", b" ").replace(b"\\", b"\\\\"))
    return escaped.decode("unicode_escape").encode("latin-1")
