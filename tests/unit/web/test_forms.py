"""Parsing of URL-encoded and multipart forms."""

from types import SimpleNamespace
from typing import Any
from urllib.parse import parse_qsl

import pytest
from hypothesis import given
from hypothesis import strategies as st

from meshrt.values import Some
from meshrt.web.http import forms
from meshrt.web.http.request_parser import BadRequest, Head, Request

URL_ENCODED = "application/x-www-form-urlencoded"
MULTIPART = "multipart/form-data; boundary=x"
PART = b'--x\r\nContent-Disposition: form-data; name="a"\r\n\r\n1\r\n'
END = b"--x--\r\n"


def parse(content_type: str, body: bytes, field: str = "body") -> tuple[list[tuple[str, Any]], int]:
    """Return the name and `field` of each part, and how often other processes got a turn."""
    lines = f"\r\nContent-Type: {content_type}\r\n\r\n".encode()
    request = Request(Head("POST", "/", "", lines), None)
    request.body = body
    me: Any = SimpleNamespace(yield_turn=lambda: True)
    steps, turns = forms.parts(me, request), 0
    try:
        while True:
            next(steps)
            turns += 1
    except StopIteration as end:
        return [(part.name, getattr(part, field)) for part in end.value], turns


@given(st.text("a1=&%+26\\x\n", max_size=30), st.integers(1, 5))
def test_url_encoded_form_matches_urllib_for_any_window_size(text: str, window: int) -> None:
    pairs = parse_qsl(text, keep_blank_values=True, encoding="latin-1")
    with pytest.MonkeyPatch.context() as patch:
        patch.setattr(forms, "_WINDOW", window)
        if all(name.isascii() for name, _ in pairs):
            expected = [(name, value.encode("latin-1")) for name, value in pairs]
            assert parse(URL_ENCODED, text.encode())[0] == expected
        else:
            with pytest.raises(BadRequest):
                parse(URL_ENCODED, text.encode())


@pytest.mark.parametrize(
    ("content_type", "body"),
    [
        (URL_ENCODED, b"a=" + b"%" * 100_000),
        (URL_ENCODED, b"&" * 100_000),
        (MULTIPART, PART * 2000 + END),
    ],
    ids=["escapes", "separators", "parts"],
)
def test_other_processes_run_while_a_form_is_parsed(content_type: str, body: bytes) -> None:
    assert parse(content_type, body)[1] >= len(body) // 5000


def test_part_with_an_extended_filename_is_a_file() -> None:
    part = PART.replace(b'"a"', b"a; filename*=UTF-8''%C3%A9+.txt")
    assert parse(MULTIPART, part + END, "filename")[0] == [("a", Some("é+.txt"))]


REJECTED = {
    "compressed": (415, f"{URL_ENCODED}\r\nContent-Encoding: gzip", b"a=1"),
    "base64": (
        400,
        MULTIPART,
        PART.replace(b'"a"', b"a\r\nContent-Transfer-Encoding: base64") + END,
    ),
    "not a form": (415, "application/json", b"{}"),
    "too many fields": (413, URL_ENCODED, b"a&" * forms.PARTS + b"a"),
    "long field name": (413, URL_ENCODED, b"a" * 9000),
    "too many parts": (413, MULTIPART, PART * (forms.PARTS + 1) + END),
    "long header": (413, MULTIPART, PART.replace(b'"a"', b"a" * 5000) + END),
    "no boundary": (400, "multipart/form-data", PART + END),
    "other boundary": (400, "multipart/form-data; boundary=y", PART + END),
    "empty": (400, MULTIPART, b""),
    "truncated": (400, MULTIPART, PART),
    "no name": (400, MULTIPART, PART.replace(b'; name="a"', b"") + END),
    "no disposition": (400, MULTIPART, b"--x\r\n\r\n1\r\n" + END),
    "name is not UTF-8": (400, MULTIPART, PART.replace(b'"a"', b'"\xff"') + END),
}


@pytest.mark.parametrize("name", REJECTED)
def test_invalid_form_is_rejected(name: str) -> None:
    status, content_type, body = REJECTED[name]
    with pytest.raises(BadRequest) as rejected:
        parse(content_type, body)
    assert rejected.value.status == status
