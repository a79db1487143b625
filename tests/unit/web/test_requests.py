"""Tests for the HTTP request parser, including split and malformed input."""

from collections.abc import Iterator

import pytest
from hypothesis import given
from hypothesis import strategies as st

from meshrt.web.http.body_parser import Chunked, FixedLengthBody
from meshrt.web.http.request_parser import (
    CHUNKED,
    HEAD_WITH_COOKIES,
    HttpError,
    PartialHead,
    Request,
    RequestParser,
    Target,
)


def heads() -> RequestParser:
    return RequestParser(lambda _method, _path: Target(None, {}))


def read(pieces: Iterator[bytes]) -> list[tuple[str, str, dict[str, str], bytes]]:
    """Parse a byte stream and return each request's method, path, headers and body."""
    found: list[tuple[str, str, dict[str, str], bytes]] = []
    reader, buffer = heads(), b""
    request: Request | None = None
    body: FixedLengthBody | Chunked | None = None
    for piece in pieces:
        buffer += piece
        while True:
            if request is None:
                got = reader.read(buffer)
                if got is None:
                    break
                request, end = got
                buffer = buffer[end:]
                body = Chunked() if request.length == CHUNKED else FixedLengthBody(request.length)
            assert body is not None
            buffer = buffer[body.take(buffer) :]
            if not body.is_complete:
                break
            found.append((request.method, request.path, dict(request.fields), body.drain()))
            request = None
    return found


def chunks(parts: list[bytes]) -> bytes:
    return (
        b"".join(b"%x;a=b\r\n%b\r\n" % (len(part), part) for part in parts if part) + b"0\r\n\r\n"
    )


@given(
    bodies=st.lists(st.lists(st.binary(max_size=40), max_size=4), min_size=1, max_size=3),
    chunked=st.booleans(),
    cuts=st.lists(st.integers(1, 40), min_size=1, max_size=10),
)
def test_parsing_is_independent_of_read_boundaries(
    bodies: list[list[bytes]], chunked: bool, cuts: list[int]
) -> None:
    data = b""
    for parts in bodies:
        body = b"".join(parts)
        coding = b"Transfer-Encoding: chunked" if chunked else b"Content-Length: %d" % len(body)
        data += b"PUT /a?b HTTP/1.1\r\nHost: x\r\n" + coding + b"\r\n\r\n"
        data += chunks(parts) if chunked else body
    pieces, at = [], 0
    while at < len(data):
        size = cuts[len(pieces) % len(cuts)]
        pieces.append(data[at : at + size])
        at += size
    found = read(iter(pieces))
    assert [(method, path, body) for method, path, _, body in found] == [
        ("PUT", "/a", b"".join(parts)) for parts in bodies
    ]


PARTS = [
    *(b"GET ", b"/ ", b"HTTP/1.1", b"\r\n", b"\r", b"\n", b"Host: x\r\n", b"a: b\r\n", b" "),
    *(b"Content-Length: ", b"Transfer-Encoding: chunked\r\n", b"5", b"0\r\n", b"\0", b"\xff"),
    *(b"http://", b"[", b"%zz", b";", b","),
]


@given(st.lists(st.sampled_from(PARTS) | st.binary(max_size=5), max_size=30))
def test_arbitrary_bytes_are_parsed_or_rejected(parts: list[bytes]) -> None:
    try:
        read(iter(parts))
    except HttpError as refusal:
        assert 400 <= refusal.status < 600


CHUNKED_HEAD = b"PUT / HTTP/1.1\r\nHost: x\r\nTransfer-Encoding: chunked\r\n\r\n"


@pytest.mark.parametrize("content", [b"a", b"\r\n\r\n", b"0\r\n\r\n"])
def test_python_work_does_not_grow_with_the_number_of_chunks(
    content: bytes, monkeypatch: pytest.MonkeyPatch
) -> None:
    pieces: list[bytes] = []
    feed = Chunked._feed
    monkeypatch.setattr(Chunked, "_feed", lambda *args: (pieces.append(args[1]), feed(*args)))
    data = CHUNKED_HEAD + chunks([content] * 50_000)
    found = read(iter([data * 2]))
    assert [body for *_, body in found] == [content * 50_000] * 2
    assert len(pieces) < 5000


def test_chunked_body_is_limited() -> None:
    assert Chunked(5).take(chunks([b"abc", b"de"]))
    with pytest.raises(HttpError) as refusal:
        Chunked(5).take(chunks([b"abc", b"def"]))
    assert refusal.value.status == 413


def test_absolute_target_replaces_the_host_field() -> None:
    data = b"GET http://a:1?q HTTP/1.1\r\nA: 1\r\nHOST: b\r\nB: 2\r\n\r\n"
    assert read(iter([data])) == [("GET", "/", {"host": "a:1", "a": "1", "b": "2"}, b"")]


def test_upgrade_request_keeps_its_fields_and_its_chunked_body() -> None:
    head = CHUNKED_HEAD[:-2] + b"Connection: upgrade\r\nUpgrade: h2c\r\n\r\n"
    ((_, _, fields, body),) = read(iter([head + chunks([b"abc"])]))
    assert (fields["upgrade"], body) == ("h2c", b"abc")


def test_chunked_body_needs_http_1_1() -> None:
    head = b"POST / HTTP/1.%d\r\nHost: a\r\nTransfer-Encoding: chunked\r\n\r\n"
    assert heads().read(head % 1)
    with pytest.raises(HttpError) as error:
        heads().read(head % 0)
    assert error.value.status == 400


START = b"GET / HTTP/1.1\r\nHost: x\r\n"

# As many cookies as a browser keeps for a site, each of the largest size.
COOKIES = [f"{number:03}={'v' * 4093}" for number in range(180)]


@pytest.mark.parametrize("separator", ["; ", "\r\ncookie: "])
def test_head_may_have_all_cookies_of_a_browser(separator: str) -> None:
    data = START + f"Cookie: {separator.join(COOKIES)}\r\nA: {'a' * 8000}\r\n\r\n".encode()
    fields = {"host": "x", "cookie": "; ".join(COOKIES), "a": "a" * 8000}
    assert read(iter([data[:9000], data[9000:]])) == [("GET", "/", fields, b"")]


@pytest.mark.parametrize(
    ("rest", "status"),
    [
        pytest.param(b"v" * HEAD_WITH_COOKIES, 431, id="cookie"),
        pytest.param(b"v" * HEAD_WITH_COOKIES + b"\r\n\r\n", 431, id="complete cookie"),
        pytest.param(b"\r\nA: " + b"a" * 8192, 431, id="other field"),
        pytest.param(b"\r\nExpect: " + b"a" * 8192 + b"\r\n\r\n", 431, id="cached field"),
        pytest.param(b"\r\nA: b" * 100 + b"\r\n\r\n", 431, id="count"),
        pytest.param(b"\0\r\n\r\n", 400, id="NUL"),
        pytest.param(b"\r\n folded\r\n\r\n", 400, id="folded"),
        pytest.param(b"\r\nA: b\r\r\nCookie: c\nB: c\r\n\r\n", 400, id="lone CR and LF"),
    ],
)
def test_large_cookie_lifts_no_other_rule(rest: bytes, status: int) -> None:
    with pytest.raises(HttpError) as caught:
        heads().read(START + b"Cookie: a=" + b"v" * 9000 + rest)
    assert caught.value.status == status


@pytest.mark.parametrize("size", [1, 2, 3, 1000])
def test_long_head_is_parsed_only_when_it_has_doubled_or_is_complete(size: int) -> None:
    data = START + b"Cookie: a=" + b"v" * 40_000 + b"\r\n\r\n"
    partial = PartialHead()
    buffer = data[:9000]
    parsed = []
    for at in range(9000, len(data), size):
        buffer, is_due = partial.add(buffer + data[at : at + size])
        if is_due:
            parsed.append(buffer)
    assert len(parsed) <= 4
    assert parsed[-1] == data


def test_head_is_not_held_back_beyond_the_limit() -> None:
    partial = PartialHead()
    buffer, _ = partial.add(b"v" * HEAD_WITH_COOKIES)
    assert partial.add(buffer + b"v")[1]


@pytest.mark.parametrize(
    ("line", "status"),
    [
        (b"GET  HTTP/1.1", 400),
        (b"GET  / HTTP/1.1", 400),
        (b" / HTTP/1.1", 400),
        (b"G(T / HTTP/1.1", 400),
        (b"GET /\ta HTTP/1.1", 400),
        (b"GET /\x7f HTTP/1.1", 400),
        (b"GET /\xff HTTP/1.1", 400),
        (b"GET / HTTP/1", 400),
        (b"GET / HTTP/1.10", 400),
        (b"GET / RTSP/1.0", 400),
        (b"GET / HTTP/2", 505),
    ],
)
def test_invalid_request_line_is_rejected(line: bytes, status: int) -> None:
    with pytest.raises(HttpError) as caught:
        heads().read(line + b"\r\nHost: x\r\n\r\n")
    assert caught.value.status == status


def test_request_line_may_have_any_method_and_unprintable_text() -> None:
    data = "PURGE /\u00a0 HTTP/1.2\r\nHost: x\r\n\r\n".encode()
    assert read(iter([data])) == [("PURGE", "/\u00a0", {"host": "x"}, b"")]
