"""Serialization of responses and cookies."""

import pytest

from meshrt.values import Panic
from meshrt.web.http import response_writer
from meshrt.web.http.cookies import cookie
from meshrt.web.http.request_parser import Head, Request
from meshrt.web.http.response import Response, WrongResponse
from meshrt.web.http.response_writer import render


def values(name: str, *fields: tuple[str, str], secure: bool = False) -> list[str]:
    """Return the values of the header `name` that are sent for a response with `fields`."""
    data = render(Response(200, "", fields), Request(Head("GET", "/"), None, secure))
    pairs = (line.partition(": ") for line in data.decode().split("\r\n"))
    return [value for key, _, value in pairs if key.lower() == name]


def test_date_follows_the_clock(monkeypatch: pytest.MonkeyPatch) -> None:
    for now, date in ((784111777.9, "08:49:37"), (784111778.0, "08:49:38")):
        monkeypatch.setattr(response_writer, "time", lambda now=now: now)
        assert values("date") == [f"Sun, 06 Nov 1994 {date} GMT"]


def test_explicit_date_header_replaces_the_default() -> None:
    assert values("date", ("date", "own")) == ["own"]


def test_every_cookie_is_secure_under_tls_only() -> None:
    cookies = ["a=secure; Path=/secure", "b=1; SECURE; Path=/"]
    fields = [("set-cookie", value) for value in cookies]
    assert values("set-cookie", *fields) == cookies
    assert values("set-cookie", *fields, secure=True) == [f"{cookies[0]}; Secure", cookies[1]]


@pytest.mark.parametrize(
    "response", [Response(200, "\ud800"), Response(200, "", (("A", "\udc80"),))]
)
def test_lone_surrogates_are_not_replaced(response: Response) -> None:
    with pytest.raises(WrongResponse, match="not valid Unicode"):
        render(response, Request(Head("GET", "/"), None))


def test_all_cookie_attributes() -> None:
    attributes = {
        "path": "/app",
        "Domain": "example.org",
        "Max-Age": "60",
        "Expires": "2030-01-01T01:00:00.000+01:00",
        "SameSite": "Strict",
        "HttpOnly": "false",
        "Secure": "true",
        "Partitioned": "true",
    }
    assert cookie("a", "1", -1, attributes.items()) == (
        "a=1; Path=/app; Domain=example.org; SameSite=Strict; Max-Age=60; "
        "Expires=Tue, 01 Jan 2030 00:00:00 GMT; Secure; Partitioned"
    )


@pytest.mark.parametrize(
    ("name", "attributes"),
    [
        ("a", {"SameSite": "None"}),
        ("a", {"Partitioned": "true"}),
        ("__Host-a", {}),
        ("__Secure-a", {}),
    ],
)
def test_secure_is_added_where_browsers_require_it(name: str, attributes: dict[str, str]) -> None:
    assert "; Secure" in cookie(name, "1", -1, attributes.items())
    with pytest.raises(Panic, match="need Secure"):
        cookie(name, "1", -1, {**attributes, "Secure": "false"}.items())


@pytest.mark.parametrize(
    ("name", "value", "attributes"),
    [
        ("a;b", "1", {}),
        ("a", "ü" * 700, {}),
        ("a", "\ud800", {}),
        ("__Host-a", "1", {"Domain": "example.org"}),
        ("a", "1", {"Path": "/;Domain=evil.org"}),
        ("a", "1", {"Path": "/\n"}),
        ("a", "1", {"Path": "app"}),
        ("a", "1", {"Domain": "a.org; Path=/"}),
        ("a", "1", {"SameSite": "Lax; Domain=evil.org"}),
        ("a", "1", {"Expires": "2030-01-01T00:00:00"}),
        ("a", "1", {"Expires": "2030-13-01T00:00:00Z"}),
        ("a", "1", {"Max-Age": "5"}),
        ("a", "1", {"Secure": "yes"}),
        ("a", "1", {"Domain=evil.org; Path": "/"}),
    ],
)
def test_invalid_cookie_panics(name: str, value: str, attributes: dict[str, str]) -> None:
    with pytest.raises(Panic, match=r"HTTP\.set_cookie: "):
        cookie(name, value, 60, attributes.items())
