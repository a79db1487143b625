"""Tests for the HTTP client against scripted servers, including faulty and hostile ones."""

import errno
import gzip
import logging
import os
import socket
import sys
import threading
import zlib
from collections.abc import Iterator
from pathlib import Path
from time import thread_time
from types import AsyncGeneratorType

import httpx2
import pytest
import trio
from hypothesis import given as for_all
from hypothesis import settings
from hypothesis import strategies as st

from meshrt.values import Err, Ok, Variant
from meshrt.values.structs.http_response import HttpResponse
from meshrt.web.client import exchange, network, pool, redirects
from meshrt.web.client.pool import Pool
from meshrt.web.client.requests import Request
from tests.support.certificates import TestAuthority
from tests.support.cpu_time import scaled
from tests.support.scripted_server import (
    Answer,
    Connection,
    Received,
    Server,
    answer,
    chunks,
    redirect,
    reset,
    silence,
)
from tests.support.tiers import examples


@pytest.fixture(autouse=True)
def no_proxies(monkeypatch: pytest.MonkeyPatch) -> None:
    for name in list(os.environ):
        if name.lower().endswith("_proxy"):
            monkeypatch.delenv(name)


def send(request: Request, connections: Pool | None = None) -> Variant:
    """Send a request and return the same result as `Http.send`."""
    return trio.run(exchange.send, connections or Pool(max_idle=0), request)


def response(request: Request) -> HttpResponse:
    outcome = send(request)
    assert isinstance(outcome, Ok), outcome
    assert isinstance(outcome._0, HttpResponse)
    return outcome._0


def failure(request: Request) -> str:
    outcome = send(request)
    assert isinstance(outcome, Err), outcome
    return str(outcome._0)


def fetch(given: Answer) -> Variant:
    """Return the result of a GET request to a server that responds with `given`."""
    with Server(lambda _request: given) as server:
        return send(Request("GET", server.url))


# ---------------------------------------------------------------- requests


def test_method_target_headers_and_body_are_sent() -> None:
    with Server(lambda _request: answer()) as server:
        request = Request("PATCH", f"{server.url}/a b/ä")
        request.add_query("q", "tea & cake")
        request.headers += [("X-One", " 1 "), ("X-One", "2"), ("Content-Length", "99")]
        request.put_json('{"a":"ä"}')
        response(request)
    (received,) = server.requests
    assert received.method == "PATCH"
    assert received.target == "/a%20b/%C3%A4?q=tea%20%26%20cake"
    assert received.body == '{"a":"ä"}'.encode()
    assert [value for name, value in received.headers if name == "X-One"] == ["1", "2"]
    assert received.header("content-length") == "10"
    assert received.header("content-type") == "application/json"
    assert received.header("user-agent") == "Mesh"


@pytest.mark.parametrize("method", ["GET", "DELETE", "OPTIONS", "PUT"])
def test_every_method_may_have_a_body(method: str) -> None:
    with Server(lambda _request: answer()) as server:
        request = Request(method, server.url)
        request.body = "text"
        response(request)
    assert [(received.method, received.body) for received in server.requests] == [(method, b"text")]


@pytest.mark.parametrize(
    "url",
    [
        "",
        "file.txt",
        "//host/",
        "http://",
        "http:///path",
        "ftp://host/",
        "http://[::1",
        "http://h:x",
    ],
)
def test_invalid_url_is_rejected(url: str) -> None:
    assert failure(Request("GET", url)).startswith("invalid URL: ")


def test_out_of_range_port_does_not_wrap_around() -> None:
    with Server(lambda _request: answer()) as server:
        base, _, port = server.url.rpartition(":")
        larger = int(port.rstrip("/")) + 65536
        assert failure(Request("GET", f"{base}:{larger}/")) == f"invalid URL: {base}:{larger}/"
    assert server.requests == []


def test_redirect_to_an_out_of_range_port_is_rejected() -> None:
    with Server(lambda _request: redirect(302, "http://localhost:65536/")) as server:
        assert failure(Request("GET", server.url)) == "invalid URL: http://localhost:65536/"


@pytest.mark.parametrize(
    "url",
    [
        "htps://ci:secret@localhost/",
        "ci:secret@localhost/",
        "http://ci:secret/x@localhost/",
        "http://ci:secret#@localhost/",
        "http://ci:secret@[::1/",
        "http://ci:secret@localhost:99999/",
        "http://ci:secret@localhost/\0",
    ],
)
def test_errors_hide_the_password(url: str, monkeypatch: pytest.MonkeyPatch) -> None:
    message = failure(Request("GET", url))
    assert message.startswith("invalid URL: ") and "secret" not in message
    if "\0" not in url:
        monkeypatch.setenv("HTTP_PROXY", url)
        assert "secret" not in failure(Request("GET", "http://localhost:1/"))


def test_credentials_in_the_url_are_sent_but_not_logged(caplog: pytest.LogCaptureFixture) -> None:
    caplog.set_level(logging.INFO)
    with Server(lambda r: redirect(302, "/b") if r.target == "/" else answer()) as server:
        response(Request("GET", server.url.replace("//", "//ci:secret%40@")))
    assert [r.header("authorization") for r in server.requests] == ["Basic Y2k6c2VjcmV0QA=="] * 2
    assert server.url in caplog.text and "secret" not in caplog.text


def test_lone_surrogates_are_rejected_instead_of_replaced() -> None:
    with Server(lambda _request: answer()) as server:
        body, header, query = (Request("POST", server.url) for _ in range(3))
        body.body = "\udcff"
        header.headers.append(("a", "\udcff"))
        query.add_query("a", "\udcff")
        assert "not valid Unicode" in failure(body)
        assert "not valid Unicode" in failure(header)
        assert failure(query).startswith("invalid URL: ")
    assert server.requests == []


def test_a_url_that_is_too_long_is_not_quoted() -> None:
    request = Request("GET", "http://localhost/")
    request.add_query("a", "ä" * 70_000)
    assert failure(request) == "invalid URL: longer than 65536 characters"


_BREAK = "the header a has a line break or a control character in its value"


@pytest.mark.parametrize(
    ("name", "value", "text"),
    [
        ("a b", "c", '"a b" is not a valid header name'),
        ("", "c", '"" is not a valid header name'),
        ("a\r\nb", "c", '"a  b" is not a valid header name'),
        ("ä", "c", '"ä" is not a valid header name'),
        ("a", "b\r\nc: d", _BREAK),
        ("a", "\0", _BREAK),
        ("a", "b\vc", _BREAK),
    ],
)
def test_invalid_header_is_rejected(name: str, value: str, text: str) -> None:
    with Server(lambda _request: answer()) as server:
        request = Request("GET", server.url)
        request.headers.append((name, value))
        assert failure(request) == text
    assert server.requests == []


# ---------------------------------------------------------------- responses


def test_response_has_status_body_and_merged_headers() -> None:
    given = answer(404, "gone", "X-Two: 1", "x-two: 2", "Content-Type: text/plain")
    outcome = fetch(given)
    assert isinstance(outcome, Ok)
    found = outcome._0
    assert (found.status, found.body) == (404, "gone")
    assert found.headers.get("x-two") == "1, 2"
    assert found.headers.get("content-type") == "text/plain"


def test_every_set_cookie_header_is_preserved() -> None:
    outcome = fetch(answer(200, "", "Set-Cookie: a=1; Expires=Mon, 1 Jan", "Set-Cookie: b=2"))
    assert isinstance(outcome, Ok)
    assert outcome._0.headers.get("set-cookie") == "a=1; Expires=Mon, 1 Jan\nb=2"


def test_chunked_compressed_and_close_delimited_bodies_are_read() -> None:
    text = "tea " * 1000
    packed = gzip.compress(text.encode())

    def unlimited(connection: Connection) -> None:
        connection.wfile.write(b"HTTP/1.1 200 OK\r\n\r\n" + text.encode())

    for given in (
        chunks(text[:7].encode(), text[7:].encode()),
        answer(200, packed, "Content-Encoding: gzip"),
        unlimited,
    ):
        outcome = fetch(given)
        assert isinstance(outcome, Ok), outcome
        assert outcome._0.body == text


@pytest.mark.parametrize(
    ("charset", "body", "text"),
    [
        ("", "ä€".encode(), "ä€"),
        ('; a=";charset=utf-16"; CHARSET=latin1', b"\xe4", "ä"),
        ("; charset=ISO-8859-1", b"\xe4", "ä"),
        ('; charset="windows-1252"', b"\x80", "€"),
        ("; charset=no-such-thing", "ä".encode(), "ä"),
        ("; charset=hex", b"61", "61"),
        ("; charset=utf-16", "ä".encode("utf-16-le"), "ä"),
        ("; charset=utf-16", b"\xfe\xff\x00\xe4", "ä"),
    ],
)
def test_body_is_decoded_with_its_charset(charset: str, body: bytes, text: str) -> None:
    outcome = fetch(answer(200, body, f"Content-Type: text/plain{charset}"))
    assert isinstance(outcome, Ok)
    assert outcome._0.body == text


@pytest.mark.parametrize(
    ("charset", "body", "codec"),
    [
        ("utf-8", b"a\xffb", "utf-8"),
        ("utf-8", b"a\xc3", "utf-8"),
        ("unknown", b"\xe4", "utf-8"),
        ("us-ascii", b"\xe4", "ascii"),
        ("utf-16", b"a", "utf-16"),
        ("utf-8-sig", b"\xef", "utf-8-sig"),
        ("iso-2022-jp-2", b"\x1b.J\x1bNa", "iso2022_jp_2"),
    ],
)
def test_a_body_that_is_invalid_in_its_charset_is_an_error(
    charset: str, body: bytes, codec: str
) -> None:
    outcome = fetch(answer(200, body, f"Content-Type: text/plain; charset={charset}"))
    assert isinstance(outcome, Err)
    assert outcome._0.startswith(f"the body is not valid {codec}; ")


@pytest.mark.parametrize(
    ("coding", "body", "message"),
    [
        ("gzip", gzip.compress(b"tea")[:-1], "truncated gzip data in the body"),
        ("deflate", zlib.compress(b"tea")[:-1], "truncated deflate data in the body"),
        ("deflate", zlib.compress(b"tea") + b"x", "invalid deflate data in the body"),
        ("br", b"tea", "unsupported content coding: br"),
        ("gzip, gzip, gzip", b"tea", "the body has more than 2 content codings"),
    ],
    ids=["gzip", "deflate", "trailing", "brotli", "nested"],
)
def test_a_body_that_cannot_be_decompressed_is_an_error(
    coding: str, body: bytes, message: str
) -> None:
    assert fetch(answer(200, body, f"Content-Encoding: {coding}")) == Err(message)


@pytest.mark.parametrize(
    "given",
    [
        b"SSH-2.0-OpenSSH_9.2\r\n\r\n",
        b"HTTP/1.1 200 OK\r\nContent-Length: x\r\n\r\n",
        b"HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\nzz\r\n",
        answer(200, b"no gzip", "Content-Encoding: gzip"),
        reset,
        lambda _connection: None,
        lambda connection: connection.wfile.write(answer(200, "whole")[:-1]),
    ],
    ids=["not HTTP", "length", "chunk", "gzip", "reset", "no response", "truncated"],
)
def test_malformed_response_is_an_error(given: Answer) -> None:
    outcome = fetch(given)
    assert isinstance(outcome, Err)
    assert outcome._0
    assert not outcome._0.startswith(("TIMEOUT", "DNS", "TLS"))


def test_arbitrary_bytes_produce_a_response_or_an_error() -> None:
    given = answer()
    beginnings = (
        b"",
        b"HTTP/1.1 200 OK\r\n",
        b"HTTP/1.1 302 Found\r\nLocation: ",
        answer(200, "x"),
    )

    with Server(lambda _request: lambda connection: connection.wfile.write(given)) as server:
        request = Request("GET", server.url)
        request.timeout = 1000

        @settings(max_examples=examples(50))
        @for_all(st.sampled_from(beginnings), st.binary())
        def check(beginning: bytes, rest: bytes) -> None:
            nonlocal given
            given = beginning + rest
            outcome = send(request)
            assert isinstance(outcome, Ok) or outcome._0

        check()


def test_oversized_body_is_an_error(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(exchange, "MAX_BODY", 1 << 20)
    bomb = answer(200, gzip.compress(bytes(2 << 20)), "Content-Encoding: gzip")
    assert fetch(bomb) == Err("the body is larger than 1 MiB")
    assert isinstance(fetch(answer(200, bytes(1 << 20))), Ok)


def test_abandoned_body_leaves_no_generator_open(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr(exchange, "MAX_BODY", 1)

    async def fetch_part(url: str) -> None:
        started: list[AsyncGeneratorType[object, None]] = []
        # Trio restores the previous hooks when it exits.
        sys.set_asyncgen_hooks(firstiter=started.append)
        assert isinstance(await exchange.send(Pool(max_idle=0), Request("GET", url)), Err)
        assert started
        assert [generator for generator in started if generator.ag_frame is not None] == []

    with Server(lambda _request: chunks(b"first", b"second")) as server:
        trio.run(fetch_part, server.url)


# ---------------------------------------------------------------- limits and failures


def test_stalled_response_times_out() -> None:
    def half(connection: Connection) -> None:
        connection.wfile.write(answer(200, "whole")[:-1])
        silence(connection)

    for given in (silence, half):
        with Server(lambda _request, given=given: given) as server:
            request = Request("GET", server.url)
            request.timeout = 20
            assert failure(request) == "TIMEOUT: no response within 20 ms"
    request.timeout = 0
    assert failure(request) == "TIMEOUT: no response within 0 ms"


def test_the_timeout_interrupts_decompression() -> None:
    # 50 KB that arrive in one read and contain a million empty gzip members.
    members = gzip.compress(gzip.compress(b"") * 10_000) * 100
    with Server(lambda _request: answer(200, members, "Content-Encoding: gzip, gzip")) as server:
        request = Request("GET", server.url)
        request.timeout = 50
        start = thread_time()
        assert failure(request) == "TIMEOUT: no response within 50 ms"
        assert thread_time() - start < scaled(0.5)


_OK = b"HTTP/1.1 200 OK\r\n"
_END = b"\r\nContent-Length: 1\r\n\r\na"


@pytest.mark.parametrize(
    ("given", "expected"),
    [
        (_OK + b"a:" + b" " * 30_000 + b"\0" + _END, "illegal header line"),
        (chunks()[:-5] + b"1;" + b" " * 60_000 + b"\nx\r\n", "illegal chunk header"),
        (_OK + b"a:\n" * 30_000 + b"b:" + _END, "more than 1000 header lines"),
        (_OK + b'Content-Type: a; b="' + b";" * 90_000 + _END, "a"),
        (_OK + b"Content-Type: a; charset*=punycode''a-" + b"b" * 90_000 + _END, "a"),
    ],
    ids=["header spaces", "chunk spaces", "header lines", "parameters", "punycode"],
)
def test_hostile_headers_take_linear_time(given: bytes, expected: str) -> None:
    start = thread_time()
    outcome = fetch(given)
    assert thread_time() - start < scaled(0.5)
    assert (outcome._0.body if isinstance(outcome, Ok) else outcome._0) == expected


def test_negative_timeout_disables_the_timeout() -> None:
    with Server(lambda _request: answer(200, "late")) as server:
        request = Request("GET", server.url)
        request.timeout = -1
        assert response(request).body == "late"


def test_connection_refused_is_reported() -> None:
    with Server(lambda _request: answer()) as server:
        url = server.url
    assert failure(Request("GET", url)) == f"Connection refused (os error {errno.ECONNREFUSED})"


def test_dns_failure_is_reported(monkeypatch: pytest.MonkeyPatch) -> None:
    def unknown(*_what: object) -> None:
        raise socket.gaierror(socket.EAI_NONAME, "Name or service not known")

    monkeypatch.setattr(socket, "getaddrinfo", unknown)
    assert failure(Request("GET", "http://nowhere/")) == "DNS_FAILURE: Name or service not known"


def test_http_proxy_variable_is_used(monkeypatch: pytest.MonkeyPatch) -> None:
    with Server(lambda _request: answer(200, "by proxy")) as server:
        monkeypatch.setenv("HTTP_PROXY", server.url)
        assert response(Request("GET", "http://elsewhere.invalid/x")).body == "by proxy"
    assert [request.target for request in server.requests] == ["http://elsewhere.invalid/x"]
    for unusable in ("gopher://localhost", "socks5://localhost:1"):
        monkeypatch.setenv("HTTP_PROXY", unusable)
        assert failure(Request("GET", "http://elsewhere.invalid/x"))


# ---------------------------------------------------------------- redirects


def test_redirects_are_followed() -> None:
    def respond(request: Received) -> bytes:
        number = int(request.target[1:])
        return redirect(302, f"/{number - 1}") if number else answer(200, "arrived")

    with Server(respond) as server:
        assert response(Request("GET", f"{server.url}/10")).body == "arrived"
        assert failure(Request("GET", f"{server.url}/11")) == "more than 10 redirects"


@pytest.mark.parametrize(
    ("status", "method", "body"),
    [
        (301, "GET", b""),
        (302, "GET", b""),
        (303, "GET", b""),
        (307, "POST", b"x"),
        (308, "POST", b"x"),
    ],
)
def test_only_307_and_308_redirects_preserve_a_post(status: int, method: str, body: bytes) -> None:
    with Server(lambda r: redirect(status, "/b") if r.target == "/a" else answer()) as server:
        request = Request("POST", f"{server.url}/a")
        request.body = "x"
        response(request)
    assert (server.requests[1].method, server.requests[1].body) == (method, body)


@pytest.mark.parametrize("status", [301, 302])
def test_a_redirect_does_not_turn_a_put_into_a_get(status: int) -> None:
    with Server(lambda r: redirect(status, "/b") if r.target == "/a" else answer()) as server:
        request = Request("PUT", f"{server.url}/a")
        request.body = "x"
        response(request)
    assert (server.requests[1].method, server.requests[1].body) == ("PUT", b"x")


@pytest.mark.parametrize(
    ("target", "is_forwarded"),
    [
        ("http://A.example:80/b", True),
        ("https://a.example/", False),
        ("http://a.example:81/", False),
        ("http://b.a.example/", False),
    ],
)
def test_only_the_same_origin_gets_custom_headers(target: str, is_forwarded: bool) -> None:
    first = httpx2.Request("GET", "http://a.example/", headers={"X-Key": "k", "Range": "bytes=1-"})
    second = redirects.redirect(first, 307, httpx2.URL(target))
    assert ("x-key" in second.headers) is is_forwarded
    assert second.headers["range"] == "bytes=1-"
    assert second.headers["host"] == second.url.netloc.decode()


def test_credentials_are_not_forwarded_to_another_origin() -> None:
    secrets = [("Authorization", "Bearer x"), ("Cookie", "id=1"), ("X-Api-Key", "k")]
    with (
        Server(lambda _request: answer(200, "b", "Set-Cookie: other=2")) as other,
        Server(lambda r: redirect(302, "/b" if r.target == "/a" else f"{other.url}/c")) as server,
    ):
        request = Request("GET", f"{server.url}/a")
        request.headers += secrets
        response(request)
        response(Request("GET", other.url))
    same, elsewhere = server.requests[1], other.requests[0]
    assert [same.header(name) for name, _ in secrets] == ["Bearer x", "id=1", "k"]
    assert [elsewhere.header(name) for name, _ in secrets] == [None, None, None]
    assert other.requests[1].header("cookie") is None


def test_redirect_to_ftp_fails_and_304_is_not_followed() -> None:
    assert isinstance(fetch(redirect(302, "ftp://host/")), Err)
    outcome = fetch(answer(304))
    assert isinstance(outcome, Ok)
    assert outcome._0.status == 304


# ---------------------------------------------------------------- TLS


@pytest.fixture
def authority(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> Iterator[TestAuthority]:
    """Return a certificate authority that the client trusts."""
    authority = TestAuthority(tmp_path)
    monkeypatch.setenv("SSL_CERT_FILE", str(authority.path))
    pool.shared_tls_context.cache_clear()
    yield authority
    pool.shared_tls_context.cache_clear()


def test_https_works_directly_and_after_a_redirect(authority: TestAuthority) -> None:
    with Server(lambda _request: answer(200, "safe"), authority.files("localhost")) as server:
        assert response(Request("GET", server.url)).body == "safe"
        with Server(lambda _request: redirect(302, server.url)) as plain:
            assert response(Request("GET", plain.url)).body == "safe"


def test_redirect_from_https_to_http_is_rejected(authority: TestAuthority) -> None:
    with (
        Server(lambda _request: answer()) as plain,
        Server(lambda _request: redirect(307, plain.url), authority.files("localhost")) as server,
    ):
        message = failure(Request("POST", server.url))
    assert message == f"refused a redirect from HTTPS to {plain.url}"
    assert plain.requests == []


def test_untrusted_or_mismatched_certificate_is_rejected(
    authority: TestAuthority, tmp_path: Path
) -> None:
    stranger = TestAuthority(tmp_path / "stranger", "stranger")
    for files in (authority.files("elsewhere"), stranger.files("localhost")):
        with Server(lambda _request: answer(), files) as server:
            text = failure(Request("GET", server.url))
            assert text.startswith("TLS_ERROR: certificate verify failed: ")
            with Server(lambda _request, url=server.url: redirect(302, url)) as plain:
                assert failure(Request("GET", plain.url)) == text
        assert server.requests == []


def test_https_to_a_plaintext_server_is_a_tls_error(authority: TestAuthority) -> None:
    with Server(lambda _request: answer()) as server:
        url = f"https://localhost:{server.port}/"
        assert failure(Request("GET", url)).startswith("TLS_ERROR: ")


@pytest.mark.parametrize(
    ("first", "connections"),
    [
        (answer(), [0, 0]),
        (answer() + answer(200, "unasked"), [0, 1]),
        (chunks(b"a") + b"more", [0, 1]),
    ],
)
def test_connection_with_trailing_bytes_is_not_reused(first: bytes, connections: list[int]) -> None:
    async def ask_twice(url: str) -> Variant:
        kept = Pool(max_idle=1)
        await exchange.send(kept, Request("GET", f"{url}/a"))
        second = await exchange.send(kept, Request("GET", f"{url}/b"))
        await kept.close()
        return second

    with Server(lambda request: first if request.target == "/a" else answer(200, "b")) as server:
        outcome = trio.run(ask_twice, server.url)
    assert isinstance(outcome, Ok), outcome
    assert outcome._0.body == "b"
    assert [request.connection for request in server.requests] == connections


def test_request_fails_if_httpx2_hides_its_parser(monkeypatch: pytest.MonkeyPatch) -> None:
    monkeypatch.setattr("meshrt.web.client.trailing_bytes._PARSER", lambda body: body.moved)
    with Server(lambda _request: answer()) as server:
        assert "pip install 'httpx2<2.19'" in failure(Request("GET", server.url))


def test_method_is_never_replaced() -> None:
    with Server(lambda request: answer(200, request.method)) as server:
        assert response(Request("PROPFIND", server.url)).body == "PROPFIND"
        for method in ("CONNECT", "É"):
            assert failure(Request(method, server.url)) == f"unsupported method: {method}"


@pytest.mark.parametrize("host", ["localhost", "127.0.0.1"])
def test_body_that_exceeds_the_socket_buffer_is_sent_whole(host: str) -> None:
    with Server(lambda request: answer(200, request.body)) as server:
        request = Request("POST", f"http://{host}:{server.port}")
        request.body = "0123456" * 2_000_000
        assert response(request).body == request.body


def test_connection_refused_by_an_address_is_reported() -> None:
    with socket.socket() as bound:
        bound.bind(("127.0.0.1", 0))
        error = failure(Request("GET", f"http://127.0.0.1:{bound.getsockname()[1]}"))
    assert error == f"Connection refused (os error {errno.ECONNREFUSED})"


def test_connection_that_the_server_has_closed_is_not_reused() -> None:
    received, closed = threading.Event(), threading.Event()

    def answer_and_close(connection: Connection) -> None:
        connection.wfile.write(answer())
        assert received.wait(30)
        connection.connection.shutdown(socket.SHUT_RDWR)
        closed.set()

    async def ask_twice(url: str) -> Variant:
        kept = Pool(max_idle=1)
        await exchange.send(kept, Request("GET", f"{url}/a"))
        received.set()
        assert closed.wait(30)
        second = await exchange.send(kept, Request("GET", f"{url}/b"))
        await kept.close()
        return second

    with Server(lambda r: answer_and_close if r.target == "/a" else answer()) as server:
        assert isinstance(trio.run(ask_twice, server.url), Ok)


def test_closing_a_pool_fails_the_request_in_flight() -> None:
    arrived = threading.Event()

    async def close_on_arrival(kept: Pool) -> None:
        assert await trio.to_thread.run_sync(arrived.wait, 30)
        await kept.close()

    async def ask(url: str) -> Variant:
        kept = Pool(max_idle=1)
        async with trio.open_nursery() as nursery:
            nursery.start_soon(close_on_arrival, kept)
            return await exchange.send(kept, Request("GET", url))

    with Server(lambda _request: arrived.set() or silence) as server:
        assert trio.run(ask, server.url) == Err("client is closed")


def test_header_of_the_program_replaces_the_default() -> None:
    with Server(lambda _request: answer()) as server:
        request = Request("GET", server.url)
        request.headers = [("user-agent", "Till")]
        response(request)
    assert server.requests[0].headers == [
        ("Host", f"localhost:{server.port}"),
        ("Accept", "*/*"),
        ("Connection", "keep-alive"),
        ("Accept-Encoding", "gzip, deflate"),
        ("user-agent", "Till"),
    ]


@pytest.mark.parametrize(
    ("location", "target"),
    [
        ("../c?d", "http://a.example/c?d"),
        ("//b.example/c", "http://b.example/c"),
        ("https:/c", "https://a.example/c"),
        ("http://b.example:port/", None),
    ],
)
def test_location_is_resolved_against_the_request(location: str, target: str | None) -> None:
    request = httpx2.Request("GET", "http://a.example/x/y")
    moved = httpx2.Response(302, headers={"Location": location}, request=request)
    assert redirects.redirect_location(moved) == target


@pytest.mark.parametrize("host", ["localhost", "127.0.0.1"])
def test_connection_is_closed_in_a_forked_child(host: str, monkeypatch: pytest.MonkeyPatch) -> None:
    registered: list[socket.socket] = []
    monkeypatch.setattr("meshrt.web.client.network.close_on_fork", registered.append)
    with Server(lambda _request: answer(200, str(registered[0].getpeername()[1]))) as server:
        assert response(Request("GET", f"http://{host}:{server.port}")).body == str(server.port)


@pytest.mark.parametrize("has_tls", [False, True])
def test_request_that_is_cancelled_as_it_connects_leaves_no_connection(
    authority: TestAuthority, monkeypatch: pytest.MonkeyPatch, has_tls: bool
) -> None:
    owner, name = (trio.SSLStream, "do_handshake") if has_tls else (network, "_connect")
    connect, scope = getattr(owner, name), trio.CancelScope()
    sockets: list[socket.socket] = []

    async def connect_and_cancel(*arguments: object) -> object:
        connected = await connect(*arguments)
        scope.cancel()
        return connected

    async def ask(url: str) -> list[int]:
        kept = Pool(max_idle=1)
        with scope:
            await exchange.send(kept, Request("GET", url))
        descriptors = [sock.fileno() for sock in sockets]
        await kept.close()
        return descriptors

    monkeypatch.setattr(owner, name, connect_and_cancel)
    monkeypatch.setattr(network, "close_on_fork", sockets.append)
    files = authority.files("localhost") if has_tls else None
    with Server(lambda _request: answer(), files) as server:
        assert trio.run(ask, server.url) == [-1]
