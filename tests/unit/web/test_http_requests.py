"""Tests for building client requests and for decoding response bodies."""

import gzip
import re
import zlib
from urllib.parse import parse_qsl, urlsplit

import pytest
from hypothesis import given
from hypothesis import strategies as st

from meshrt.web.client.charsets import TextDecoder
from meshrt.web.client.content_codings import Decompressor
from meshrt.web.client.errors import RequestError
from meshrt.web.client.requests import Request, Requests, escape

TEXTS = st.text(st.characters(exclude_categories=["Cs"]))


@given(st.lists(st.tuples(TEXTS, TEXTS), min_size=1))
def test_query_parameters_round_trip(pairs: list[tuple[str, str]]) -> None:
    request = Request("GET", "http://host/path")
    for name, value in pairs:
        request.add_query(name, value)
    query = urlsplit(request.url).query
    assert parse_qsl(query, keep_blank_values=True) == pairs
    assert re.fullmatch(r"([A-Za-z0-9\-_.~=&]|%[0-9A-F]{2})*", query)


def test_query_parameter_is_appended_and_the_fragment_dropped() -> None:
    request = Request("GET", "http://host/?a=1#end")
    request.add_query("b", "x y")
    assert request.url == "http://host/?a=1&b=x%20y"
    assert escape("Az09-_.~/+") == "Az09-_.~%2F%2B"


def test_custom_method_is_preserved() -> None:
    assert [Request(name, "").method for name in ("PUT", "BREW")] == ["PUT", "BREW"]


def test_a_second_json_body_replaces_the_first() -> None:
    request = Request("POST", "")
    request.headers.append(("content-type", "text/plain"))
    request.put_json("1")
    request.put_json("2")
    assert (request.headers, request.body) == ([("Content-Type", "application/json")], "2")


def test_least_recently_sent_requests_are_evicted() -> None:
    requests = Requests(max_sent_bytes=10_000)
    template, never_sent = (requests.add(Request("GET", "")) for _ in range(2))
    others = [requests.add(Request("GET", "")) for _ in range(100)]
    for other in others:
        assert requests.take(template) is not None
        assert requests.take(other) is not None
    assert requests.get(never_sent) is not None
    known = [other for other in others if requests.get(other) is not None]
    assert known == others[-len(known) :]
    assert 5 < len(known) < 10
    assert requests.take(others[0]) is None
    assert requests.take(404) is None


def test_a_large_request_may_be_sent_again() -> None:
    requests = Requests(max_sent_bytes=10_000)
    request = Request("POST", "")
    request.body = "x" * 20_000
    handle = requests.add(request)
    assert requests.take(handle) is requests.take(handle) is request


CHARSETS = st.sampled_from(
    [
        *("utf-8", "latin-1", "cp1252", "shift_jis", "gb18030", "utf-16", "utf-32", "utf-7"),
        *("idna", "punycode", "undefined", "unicode_escape", "hex", "zlib", "rot13", "\0", ""),
    ]
)


def decode(charset: str, body: bytes, size: int) -> str | None:
    """Decode `body` in chunks of `size` bytes. Return None if it is invalid."""
    decoder = TextDecoder(f"text/plain; charset={charset}")
    try:
        parts = [decoder.decode(body[at : at + size], False) for at in range(0, len(body), size)]
        return "".join(parts) + decoder.decode(b"", True)
    except RequestError:
        return None


@given(CHARSETS | st.text(), st.binary(), st.integers(1, 5))
def test_decoding_is_independent_of_chunk_boundaries(charset: str, body: bytes, size: int) -> None:
    text = decode(charset, body, len(body) + 1)
    assert decode(charset, body, size) == text
    assert text is None or not re.search("[\ud800-\udfff]", text)


def test_a_byte_order_mark_may_be_split() -> None:
    assert decode("utf-16", b"\xfe\xff\x00\xe4", 1) == "ä"


@pytest.mark.parametrize(
    ("coding", "body"),
    [
        ("GZIP", gzip.compress(b"green tea")),
        ("deflate", zlib.compress(b"green tea")),
        ("deflate", zlib.compress(b"green tea", wbits=-15)),
        ("deflate, identity, x-gzip", gzip.compress(zlib.compress(b"green tea"))),
    ],
    ids=["gzip", "zlib", "raw deflate", "nested"],
)
def test_every_truncation_of_a_compressed_body_is_detected(coding: str, body: bytes) -> None:
    decompressor = Decompressor(coding)
    output = b""
    for at in range(len(body) - 1):
        output += b"".join(decompressor.feed(body[at : at + 1]))
        with pytest.raises(RequestError, match="truncated"):
            decompressor.finish()
    assert output + b"".join(decompressor.feed(body[-1:])) == b"green tea"
    decompressor.finish()


def test_gzip_may_have_several_members_and_padding() -> None:
    body = gzip.compress(b"green ") + gzip.compress(b"tea") + bytes(9)
    assert b"".join(Decompressor("gzip").feed(body)) == b"green tea"
