"""Tests with malformed requests that have crashed other servers or enabled request smuggling.

Each is followed by a valid request, which the server must not run.
"""

import pytest

from tests.web.http_client import Client, parse_responses, request

LONG = "9" * 5000


def posted(fields: str, body: str = "") -> str:
    return f"POST /echo HTTP/1.1\r\nHost: x\r\n{fields}\r\n{body}"


def chunked(body: str) -> str:
    return posted("Transfer-Encoding: chunked\r\n", body)


def get_request(line: str, fields: str = "Host: x\r\n") -> str:
    return f"{line}\r\n{fields}\r\n"


MALFORMED = {
    "length and chunks": (
        400,
        posted("Content-Length: 3\r\nTransfer-Encoding: chunked\r\n", "0\r\n\r\n"),
    ),
    "two lengths": (400, posted("Content-Length: 3\r\nContent-Length: 3\r\n", "abc")),
    "a list of lengths": (400, posted("Content-Length: 3, 3\r\n", "abc")),
    **{
        f"length {length!r}": (400, posted(f"Content-Length: {length}\r\n", "abc"))
        for length in ("+3", "-3", "3 3", "3_0", "0x3", "3.0", "", "３", "³", '"3"')
    },
    "a length of thousands of digits": (413, posted(f"Content-Length: {LONG}\r\n")),
    "a length beyond the limit": (413, posted("Content-Length: 16777217\r\n")),
    "a repeated coding": (400, posted("Transfer-Encoding: chunked, chunked\r\n", "0\r\n\r\n")),
    "codings in two fields": (
        400,
        posted("Transfer-Encoding: chunked\r\nTransfer-Encoding: chunked\r\n", "0\r\n\r\n"),
    ),
    "an unknown coding": (501, posted("Transfer-Encoding: gzip\r\n", "0\r\n\r\n")),
    "a quoted coding": (400, posted('Transfer-Encoding: "chunked"\r\n', "0\r\n\r\n")),
    "a coding with parameters": (400, posted("Transfer-Encoding: chunked;a=b\r\n", "0\r\n\r\n")),
    "a coding with a Kelvin sign": (
        400,
        posted("Transfer-Encoding: chun\u212aed\r\n", "0\r\n\r\n"),
    ),
    "chunks in HTTP/1.0": (
        400,
        "POST /echo HTTP/1.0\r\nTransfer-Encoding: chunked\r\n\r\n0\r\n\r\n",
    ),
    "a space before the colon": (400, posted("Content-Length : 3\r\n", "abc")),
    "no name": (400, posted(": a\r\n")),
    "no colon": (400, posted("Content-Length\r\n")),
    "a name with invalid characters": (400, posted("Content(Length): 3\r\n")),
    "a folded line": (400, posted("X-Test: a\r\n b\r\n")),
    "a folded first field": (400, get_request("GET /echo HTTP/1.1", " Host: x\r\n")),
    "a lone LF after a field": (400, posted("X-Test: a\nContent-Length: 3\r\n")),
    "a lone CR in a field": (400, posted("X-Test: a\rContent-Length: 3\r\n")),
    "only LFs": (400, "GET /echo HTTP/1.1\nHost: x\n\n"),
    "a NUL in a field": (400, posted("X-Test: a\0b\r\n")),
    "a control character in a field": (400, posted("X-Test: a\x01b\r\n")),
    "a control character in the target": (400, get_request("GET /ec\x01ho HTTP/1.1")),
    "a chunk size with a sign": (400, chunked("+3\r\nabc\r\n0\r\n\r\n")),
    "a chunk size with a prefix": (400, chunked("0x3\r\nabc\r\n0\r\n\r\n")),
    "a chunk size with an underscore": (400, chunked("1_0\r\nabc\r\n0\r\n\r\n")),
    "a chunk without a size": (400, chunked("\r\nabc\r\n0\r\n\r\n")),
    "a chunk size that overflows": (413, chunked("FFFFFFFFFFFFFFFFF\r\nabc\r\n0\r\n\r\n")),
    "a chunk longer than declared": (400, chunked("3\r\nabcd\r\n0\r\n\r\n")),
    "a chunk shorter than declared": (400, chunked("5\r\nabc\r\n0\r\n\r\n")),
    "an LF after a chunk size": (400, chunked("3\nabc\r\n0\r\n\r\n")),
    "an LF after a chunk": (400, chunked("3\r\nabc\n0\r\n\r\n")),
    "a control character in an extension": (400, chunked("3;a\x01\r\nabc\r\n0\r\n\r\n")),
    "an LF in an extension": (400, chunked("3;a\nb\r\nabc\r\n0\r\n\r\n")),
    "an oversized extension": (400, chunked("3;" + "a" * 9000)),
    "too many extensions": (400, chunked(f"1;{'a' * 900}\r\na\r\n" * 10 + "0\r\n\r\n")),
    "too many trailers": (431, chunked("0\r\n" + "A: b\r\n" * 2000)),
    "a malformed trailer": (400, chunked("0\r\nA b\r\n\r\n")),
    "an oversized request line": (414, "GET /" + "a" * 10_000),
    "an oversized method": (414, "G" * 10_000),
    "an oversized header section": (431, "GET / HTTP/1.1\r\n" + "A: b\r\n" * 2000),
    "an oversized field": (431, "GET / HTTP/1.1\r\nA: " + "a" * 10_000),
    "too many fields": (431, get_request("GET / HTTP/1.1", "Host: x\r\n" + "A: b\r\n" * 101)),
    "too many empty lines": (400, "\r\n" * 5000),
    "no host": (400, get_request("GET /echo HTTP/1.1", "")),
    "two hosts": (400, get_request("GET /echo HTTP/1.1", "Host: x\r\nHost: y\r\n")),
    "a malformed host": (400, get_request("GET /echo HTTP/1.1", "Host: x/y\r\n")),
    "a host with a space": (400, get_request("GET /echo HTTP/1.1", "Host: x y\r\n")),
    "HTTP/2.0": (505, get_request("GET /echo HTTP/2.0")),
    "HTTP/2 by prior knowledge": (505, "PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"),
    "a garbled version": (400, get_request("GET /echo HTTP/1.x")),
    "no version": (400, get_request("GET /echo")),
    "a fragment after a long host": (400, get_request(f"GET http://{'a' * 8000}# HTTP/1.1")),
    "another protocol": (400, get_request("GET /echo RTSP/1.0")),
    "a coding before chunked": (400, posted("Transfer-Encoding: gzip, chunked\r\n", "0\r\n\r\n")),
    "two spaces": (400, get_request("GET  /echo HTTP/1.1")),
    "a tab instead of a space": (400, get_request("GET\t/echo HTTP/1.1")),
    "a target without a slash": (400, get_request("GET echo HTTP/1.1")),
    "a target with another scheme": (400, get_request("GET ftp://x/echo HTTP/1.1")),
    "a CONNECT target": (400, get_request("CONNECT x:80 HTTP/1.1")),
    "a TLS handshake": (400, "\x16\x03\x01\x02\x00\x01\x00\x01\xfc\x03\x03\r\n\r\n"),
}


@pytest.mark.parametrize("name", MALFORMED)
def test_malformed_request_is_rejected(http: int, name: str) -> None:
    status, data = MALFORMED[name]
    with Client(http) as client:
        client.send(
            data.encode("latin-1" if data.startswith("\x16") else "utf-8") + request("/after")
        )
        found = parse_responses(client.read_to_end())
    assert [code for code, _ in found] == [status]


@pytest.mark.parametrize("name", ["two lengths", "a chunk longer than declared"])
def test_valid_request_before_a_malformed_one_is_served(http: int, name: str) -> None:
    status, data = MALFORMED[name]
    with Client(http) as client:
        client.send(request("/after") + data.encode() + request("/after"))
        assert [code for code, _ in parse_responses(client.read_to_end())] == [200, status]


def test_unusual_but_valid_requests_are_accepted(http: int) -> None:
    with Client(http) as client:
        client.send(b"\r\n" + request("/after"))
        assert client.read_response().body == "after"
        # Methods are case-sensitive. `post` is not POST, but this route accepts any method.
        assert client.request("/echo", method="post").body == "post /echo 0 "
        assert client.request("*", method="OPTIONS").status == 404
        upgrade = "Upgrade: h2c, unheard-of\r\nConnection: upgrade\r\n"
        assert client.request("/echo", method="POST", body=b"a", fields=upgrade).status == 200


def test_idle_and_slow_clients_do_not_block_others(http: int) -> None:
    silent = [Client(http) for _ in range(300)]
    slow = [Client(http) for _ in range(100)]
    for client in slow:
        client.send(b"GET /after HT")
    with Client(http) as client:
        assert client.request("/after").body == "after"
    for other in slow:
        other.send(b"TP/1.1\r\nHost: x\r\n\r\n")
        assert other.read_response().body == "after"
    for other in silent + slow:
        other.socket.close()
