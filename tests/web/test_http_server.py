"""What a server answers, over sockets."""

from __future__ import annotations

import pytest

from tests.web.http_client import Client, answers, request


def test_a_connection_stays_open(http: int) -> None:
    with Client(http) as client:
        first = client.ask("/echo", method="POST", body=b"abc")
        assert (first.status, first.body) == (200, "POST /echo 3 abc")
        assert first.fields == {
            "content-type": "application/json; charset=utf-8",
            "content-length": "16",
        }
        assert client.ask("/after").body == "after"


@pytest.mark.parametrize(
    ("target", "fields", "body"),
    [
        ("/field", "x-TEST:  a b \t\r\n", "[a b]"),
        ("/field", "X-Test: a\r\nX-Test: b\r\n", "[a, b]"),
        ("/field", "X-Test: grün\r\n", "[grün]"),
        ("/field", "", "none"),
        ("/field", "X_Test: a\r\n", "none"),
        ("/query?q=a%20+b&q&r=1", "", "[a%20+b]"),
        ("/query?q=1&q=2", "", "[2]"),
        ("/query?q", "", "none"),
        ("/captured", "", "captured"),
        ("http://example.org/after?x", "", "after"),
        ("/echo?x=1", "", "GET /echo 0 "),
        ("/echo/", "", "Not Found"),
        ("/status/%2F%00..", "", "no number"),
        ("/grün", "", "Not Found"),
        ("/a" + "/.." * 500, "", "Not Found"),
    ],
)
def test_requests(http: int, target: str, fields: str, body: str) -> None:
    with Client(http) as client:
        assert client.ask(target, fields=fields).body == body


def test_chunks_and_trailers(http: int) -> None:
    chunks = b"5;x=y\r\nhello\r\n006\r\n world\r\n0\r\nX-Test: no\r\n\r\n"
    with Client(http) as client:
        head = request("/echo", method="POST", fields="Transfer-Encoding: chunked\r\n")
        client.send(head + chunks)
        assert client.answer().body == "POST /echo 11 hello world"
        assert client.ask("/field").body == "none"


def test_a_byte_at_a_time(http: int) -> None:
    data = request("/echo", method="POST", body="grün".encode())
    with Client(http) as client:
        client.socket.setsockopt(6, 1, 1)
        for at in range(len(data)):
            client.send(data[at : at + 1])
        assert client.answer().body == "POST /echo 4 grün"


def test_pipelined_requests_are_answered_in_order(http: int) -> None:
    with Client(http) as client:
        client.send(b"".join(request(f"/query?q={n}") for n in range(1000)) + request("/slow"))
        assert [client.answer().body for _ in range(1000)] == [f"[{n}]" for n in range(1000)]
        assert client.answer().body == "slow"


@pytest.mark.parametrize("status", [204, 304])
def test_answers_without_a_body(http: int, status: int) -> None:
    with Client(http) as client:
        answer = client.ask(f"/status/{status}")
        assert (answer.status, answer.fields) == (status, {})
        assert client.ask("/after").body == "after"


def test_head_has_the_fields_of_get(http: int) -> None:
    with Client(http) as client:
        answer = client.ask("/after", method="HEAD")
        assert (answer.status, answer.fields["content-length"], answer.body) == (200, "5", "")
        assert client.ask("/after").body == "after"


def test_wrong_responses_are_errors(http: int) -> None:
    with Client(http) as client:
        for target in ("/boom", "/split", "/status/7", "/status/101", "/status/1000"):
            answer = client.ask(target)
            assert (answer.status, answer.body) == (500, "Internal Server Error")
            assert "x-evil" not in answer.fields
        assert client.ask("/after").body == "after"


def test_fields_of_a_response(http: int) -> None:
    with Client(http) as client:
        fields = client.ask("/plain").fields
    assert fields == {"content-type": "text/plain", "content-length": "5", "x-own": "ü"}


@pytest.mark.parametrize(
    ("line", "fields", "closed"),
    [
        ("GET /after HTTP/1.1", "Host: x\r\nConnection: close\r\n", True),
        ("GET /after HTTP/1.0", "", True),
        ("GET /after HTTP/1.0", "Connection: Keep-Alive\r\n", False),
    ],
)
def test_when_a_connection_ends(http: int, line: str, fields: str, closed: bool) -> None:
    with Client(http) as client:
        client.send(f"{line}\r\n{fields}\r\n".encode())
        answer = client.answer()
        assert answer.body == "after"
        assert (answer.fields.get("connection") == "close") == closed
        if closed:
            assert client.rest() == b""
        else:
            assert client.ask("/after").body == "after"


def test_what_stands_behind_the_last_request_is_not_run(http: int) -> None:
    with Client(http) as client:
        client.send(request("/after", fields="Connection: close\r\n") + request("/after"))
        assert answers(client.rest()) == [(200, "after")]


def test_expecting_to_be_told_to_continue(http: int) -> None:
    with Client(http) as client:
        expect = "Expect: 100-continue\r\nContent-Length: 3\r\n"
        client.send(request("/echo", method="POST", fields=expect))
        assert client.head() == (100, {})
        client.send(b"abc")
        assert client.answer().body == "POST /echo 3 abc"


def test_a_client_that_sends_no_more_is_answered(http: int) -> None:
    with Client(http) as client:
        client.send(request("/slow") + request("/after"))
        client.end()
        assert answers(client.rest()) == [(200, "slow"), (200, "after")]


def test_a_request_that_is_cut_off_is_not_run(http: int) -> None:
    with Client(http) as client:
        client.send(request("/echo", method="POST", body=b"abcd")[:-1])
        client.end()
        assert client.rest() == b""


def test_a_large_answer_for_a_slow_reader(http: int) -> None:
    with Client(http) as slow, Client(http) as other:
        slow.send(request("/big") + request("/after"))
        assert other.ask("/after").body == "after"
        assert slow.answer().body == "0123456789" * (1 << 20)
        assert slow.answer().body == "after"


def test_clients_that_vanish(http: int) -> None:
    for target in ("/big", "/slow", "/echo"):
        for _ in range(20):
            with Client(http) as client:
                client.socket.setsockopt(1, 13, b"\1\0\0\0\0\0\0\0")
                client.send(request(target) * 3)
    with Client(http) as client:
        assert client.ask("/after").body == "after"
