"""`Url` and `Html`: hostile input, and comparisons with Python's standard library."""

from html import unescape
from urllib.parse import quote, urlsplit

import pytest
from hypothesis import given
from hypothesis import strategies as st

from meshrt.std import html, url
from meshrt.values import Err, Map, Ok


@given(st.text())
def test_percent_encoding_round_trips(text: str) -> None:
    encoded = url.encode(text)
    assert encoded == quote(text, safe="")
    assert url.decode(encoded) == Ok(text)
    entries = Map({text: text})
    assert url.decode_query(url.encode_query(entries)) == entries


@pytest.mark.parametrize(
    ("text", "error"),
    [
        ("%", "percent-encoding"),
        ("%4", "percent-encoding"),
        ("%+1", "percent-encoding"),
        ("%C3", "utf-8"),
    ],
)
def test_decode_rejects_invalid_escapes(text: str, error: str) -> None:
    assert url.decode(text) == Err(f"invalid {error}")


def test_decode_query_keeps_escapes_that_it_cannot_decode() -> None:
    decoded = url.decode_query("%FF=%C3%A9%E9+%2B&%FE=100%&&flag")
    assert decoded == Map({"%FF": "é%E9 +", "%FE": "100%", "flag": ""})


@given(st.lists(st.sampled_from(["a", "b:", "/", "//", "?", "#", "@"]), max_size=8).map("".join))
def test_parse_splits_as_urlsplit_does(text: str) -> None:
    parsed, expected = url.parse(text), urlsplit(text)
    if isinstance(parsed, Err):
        with pytest.raises(ValueError, match="Port"):
            _ = expected.port
        return
    parts = dict(parsed._0.items())
    for name in ("scheme", "path", "query", "fragment"):
        assert parts.get(name, "") == getattr(expected, name)
    assert parts.get("host") == expected.hostname


@pytest.mark.parametrize(
    "text",
    ["java\nscript:x", "http://a\t.b/", "http://a/b\rc", "http://" + "\u0301" * 5000],
    ids=len,
)
def test_parse_rejects_line_breaks_and_huge_hosts(text: str) -> None:
    assert url.parse(text) == Err("invalid URL")


@given(st.text("<>&\"';#amp39é"))
def test_escaped_html_has_no_markup_and_round_trips(text: str) -> None:
    escaped = html.escape(text)
    assert not set(escaped) & set("<>\"'")
    assert unescape(escaped) == text
